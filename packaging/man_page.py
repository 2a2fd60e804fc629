"""man_page.py PROGRAM SECTION VERSION [EMULATOR...]: prints the program's manual page, made of its --help and that of each of
its commands. EMULATOR is the command that runs a program of another architecture."""
import os
import re
import subprocess
import sys

FOOT = "The manual is in /usr/share/doc/holdfast: start with index.md."


def escaped(text):
    """As plain text for roff."""
    text = text.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq")
    return "\\&" + text if text.startswith(".") else text


def help_of(words):
    return subprocess.run([*words, "--help", "--all"], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, check=True).stdout


def parts_of(text):
    """(summary, [(option or command, what it does)], what follows)."""
    entries, rest = [], []
    first, *lines = text.splitlines()
    summary = re.sub(r"^holdfast.*? [0-9][\w.+]*: ", "", first)
    in_list = False
    for line in lines:
        found = re.match(r" {2}((?:-|[a-z]).*?)(?: {2,}(.*))?$", line) if in_list else None
        if line.startswith("Usage: "):
            continue
        if line in ("Options:", "Commands:"):
            in_list = True
        elif found:
            entries.append((found[1], found[2] or ""))
        elif in_list and line.startswith("   ") and entries:
            name, does = entries[-1]
            entries[-1] = (name, f"{does} {line.strip()}".strip())
        else:
            in_list = in_list and not line.strip() and not entries
            rest.append(line)
    return summary, entries, "\n".join(rest).strip("\n")


def usage_of(text):
    """The usage line, with the command in bold."""
    command, arguments = re.search(r"(?m)^Usage: (holdfast\S*(?: [a-z]\S*)*) (.*)$", text).groups()
    return f"\\fB{escaped(command)}\\fR {escaped(arguments)}"


def listed(entries):
    for name, does in entries:
        flag, _, value = name.partition(" ")
        yield ".TP"
        yield f"\\fB{escaped(flag)}\\fR" + (f" \\fI{escaped(value)}\\fR" if value else "")
        yield escaped(does) or "\\&"


def as_typed(text):
    if text:
        yield from (".PP", ".nf", *(escaped(line) for line in text.splitlines()), ".fi")


def commands(words, typed):
    """The commands below `words`, and those below them. One may have options of its own and commands below it."""
    for name, _ in parts_of(help_of(words))[1]:
        if name.startswith("-"):
            continue
        inner = help_of([*words, name])
        summary, entries, rest = parts_of(inner)
        options = [entry for entry in entries if entry[0].startswith("-") and entry[0] not in ("--version", "--help")]
        if options:
            yield f".SS {escaped(f'{typed} {name}')}"
            yield from (usage_of(inner), ".PP")
            yield escaped(summary[:1].upper() + summary[1:]) + ("" if summary.endswith("?") else ".")
            yield from listed(options)
            yield from as_typed(rest)
        if "\nCommands:\n" in inner:
            yield from commands([*words, name], f"{typed} {name}")


def page(program, section, version, *emulator):
    name = os.path.basename(program)
    text = help_of([*emulator, program])
    summary, entries, rest = parts_of(text)
    yield f'.TH {escaped(name.upper())} {section} "" "Holdfast {version}" "Holdfast"'
    yield from (".SH NAME", f"{escaped(name)} \\- {escaped(summary)}", ".SH SYNOPSIS", usage_of(text))
    if "\nCommands:\n" in text:
        yield ".SH COMMANDS"
        yield from commands([*emulator, program], name)
    else:
        yield ".SH OPTIONS"
        yield from listed(entries)
    if rest:
        yield from (".SH EXAMPLES AND NOTES", *as_typed(rest))
    yield from (".SH SEE ALSO", escaped(FOOT))


def main():
    if len(sys.argv) < 4:
        print("man_page.py: name a program, a section of the manual, such as 8, and a version", file=sys.stderr)
        return 2
    print("\n".join(page(*sys.argv[1:])))
    return 0


if __name__ == "__main__":
    sys.exit(main())
