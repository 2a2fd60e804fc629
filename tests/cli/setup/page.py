"""Compares docs/start/setup.md with the real output of the commands."""
import os
import re

from harness.cluster import ROOT


def shown(command):
    """Returns the lines that the page shows after `$ command ...`. A line "..." stands for any number of lines."""
    with open(os.path.join(ROOT, "docs", "start/setup.md"), encoding="utf-8") as file:
        blocks = re.findall(r"^```\n(\$ .*?)^```", file.read(), re.MULTILINE | re.DOTALL)
    for block in blocks:
        for part in re.split(r"^\$ ", block, flags=re.MULTILINE):
            if part.startswith(command):
                # A command may continue on the next line.
                return re.sub(r"\\\n", "", part).splitlines()[1:]
    raise AssertionError(f"docs/start/setup.md does not show '{command}'")


def recipe():
    """Returns the commands under "Without a terminal", one line each."""
    with open(os.path.join(ROOT, "docs", "start/setup.md"), encoding="utf-8") as file:
        block = re.search(r"(?s)## Without a terminal.*?```sh\n(.*?)```", file.read())[1]
    return re.sub(r"\\\n\s*", "", block).splitlines()


def shape(line, root=""):
    """Normalizes the parts of a line that vary between runs: numbers, hexadecimal digits, URLs and the root folder."""
    line = line.replace(root, "") if root else line
    line = re.sub(r"0x[0-9a-f]+(\.\.\.)?", "0x", line)
    line = re.sub(r"https?://[^\s,;)]+", "URL", line)
    line = re.sub(r"\d+(\.\d+)*", "0", line)
    return re.sub(r"\s+", " ", line).strip()


def compare(test, command, output, root="", without=None):
    """Asserts that every line on the page was printed, in order. Lines that contain `without` are skipped."""
    printed = [shape(line, root) for line in output.splitlines()]
    for line in shown(command):
        if not line.strip() or line.strip() == "..." or (without and without in line):
            continue
        wanted = shape(line)
        test.assertIn(wanted, printed, f"docs/start/setup.md, '{command}': this line is missing or out of order: {line}\n{output}")
        printed = printed[printed.index(wanted) + 1:]
