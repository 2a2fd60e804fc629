"""Generates reference/commands.md from the --help of every program and subcommand."""
import dataclasses
import pathlib
import re
import subprocess
from collections.abc import Iterator

import man_page

from .pages import ROOT, GenerationError, capitalize, escape

PAGE = ROOT / "docs/reference/commands.md"
# The introduction mentions these once.
UNIVERSAL_FLAGS = {"--config", "--help", "--version"}
EXAMPLES = r"(?m)^Examples?\b.*:\n(?:(?: .*)?\n)*"
# Options that many commands take together, each with a command that has no others.
OPTION_GROUPS = {"Protector options": "holdfast protection check", "Instance options": "holdfast resume"}


@dataclasses.dataclass(frozen=True)
class Option:
    flag: str
    value: str
    text: str


@dataclasses.dataclass(frozen=True)
class Command:
    name: str  # as typed, such as "holdfast keys import"
    summary: str
    usage: str  # empty if the help has no usage line
    options: list[Option]
    subcommands: dict[str, str]  # name: summary
    notes: str  # examples, exit codes and any other text after the lists


def programs() -> list[str]:
    """The names of the installed programs."""
    found = re.search(r"set\(HOLDFAST_PROGRAMS\s([^)]*)\)", (ROOT / "cmake/modules.cmake").read_text(encoding="utf-8"))
    if not found:
        raise GenerationError("cmake/modules.cmake does not set HOLDFAST_PROGRAMS")
    return found[1].split()


def parse_option(entry: str, text: str) -> Option:
    flags, _, value = entry.partition(" ")
    if not text and value.startswith("TEXT "):  # CLI11 leaves only one space after a name that fills its column
        value, _, text = value.partition(" ")
    # holdfast-sim prints CLI11's notation: TYPE:CONSTRAINT=DEFAULT Excludes: FLAG.
    if cli11 := re.fullmatch(r"(TEXT|U?INT|FLOAT)(?::([^=]+?))?(?:=(\S+))?(?: (?:Excludes|Needs): .*)?", value):
        value, constraint, default = cli11.groups()
        limits = re.sub(r"\w+ in \[(\S+) - (\S+)\]", r"\1 to \2", constraint or "").strip("{}").replace(",", ", ")
        remarks = "; ".join(remark for remark in (limits, default and f"default: {default}") if remark)
        text = f"{text} ({remarks})".strip() if remarks else text
    return Option(flags.split(",")[-1], value, text)


def parse_help(name: str, text: str) -> Command:
    summary, entries, rest = man_page.parts_of(text)
    usage = re.search(r"(?m)^Usage: (.+)$", text)
    return Command(name, summary, usage[1] if usage else "",
                   [parse_option(entry, does) for entry, does in entries if entry.startswith("-")],
                   {entry: does for entry, does in entries if not entry.startswith("-")},
                   re.sub(r"(?m)^.* COMMAND --help\b.*$", "", rest).strip("\n"))


def read_commands(directory: pathlib.Path) -> list[Command]:
    """Every program in the directory, each followed by its subcommands."""
    def walk(program: str, *words: str) -> Iterator[Command]:
        name = " ".join([program, *words])
        try:
            command = parse_help(name, man_page.help_of([str(directory / program), *words]))
        except (OSError, subprocess.CalledProcessError) as error:
            raise GenerationError(f"cannot run `{name} --help`: {error}. Build the programs or set HOLDFAST_BIN") from error
        yield command
        for subcommand in command.subcommands:
            yield from walk(program, *words, subcommand)

    return [command for program in programs() for command in walk(program)]


def link(name: str, text: str = "") -> str:
    label = f"the {name.lower()}" if name in OPTION_GROUPS else f"`{text or name}`"
    return f"[{label}](#{name.lower().replace(' ', '-')})"


def specific_options(command: Command) -> list[Option]:
    return [option for option in command.options if option.flag not in UNIVERSAL_FLAGS]


def inherited(command: Command, bases: list[Command]) -> tuple[list[str], list[Option]]:
    """A list item for the first base that shares over two thirds of its options with the command, and the remaining options."""
    options = specific_options(command)
    for base in bases:
        missing = [option.flag for option in specific_options(base) if option not in options]
        if base is command or 3 * len(missing) >= len(specific_options(base)):
            continue
        absent = ", ".join(f"`{flag}`" for flag in missing if all(option.flag != flag for option in options))
        name = link(base.name) if base.name in OPTION_GROUPS else f"the options of {link(base.name)}"
        item = f"- All {name}" + (f", except {absent}" if absent else "")
        return [item], [option for option in options if option not in base.options]
    return [], options


def option_list(command: Command, bases: list[Command]) -> str:
    """The command's own options, then a link to the group of options that it shares with other commands."""
    base_item, options = inherited(command, bases)
    own = [f"- `{f'{option.flag} {option.value}'.strip()}`: {escape(option.text)}" for option in options]
    return "\n".join(own + base_item)


def section(command: Command, bases: list[Command]) -> Iterator[str]:
    yield f"{'#' * (2 + command.name.count(' '))} {command.name}"
    yield escape(capitalize(command.summary)) + ("" if command.summary.endswith((".", "?")) else ".")
    if command.usage.removeprefix(command.name).strip() not in ("[OPTIONS]", "COMMAND [OPTIONS]"):
        yield f"`{command.usage}`"
    if command.subcommands:
        yield "Subcommands: " + ", ".join(link(f"{command.name} {name}", name) for name in command.subcommands)
    yield option_list(command, bases)
    yield escape(re.sub(EXAMPLES, "", command.notes + "\n").replace(", 2 usage error.", ".").strip())


def render(commands: list[Command]) -> str:
    groups = [dataclasses.replace(command, name=name) for name, example in OPTION_GROUPS.items()
              for command in commands if command.name == example]
    # `holdfast run` and the secondary take their options from the primary.
    bases = [command for command in commands if command.name == "holdfast-primary"] + groups
    blocks = ["Programs: " + ", ".join(link(command.name) for command in commands if " " not in command.name)]
    for group in groups:
        blocks += [f"## {group.name}", option_list(group, [])]
    blocks += [block for command in commands for block in section(command, bases) if block]
    return "\n\n".join(blocks)
