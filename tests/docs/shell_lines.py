"""Finds the invocations of Holdfast's programs in shell text, and checks them against the programs' help."""
import re
from collections.abc import Iterator, Mapping

from manual.commands import Command

SHELL_LANGUAGES = {"", "sh", "bash", "shell", "console"}
WORD = r"""(?:"[^"]*"|'[^']*'|[^\s|;&()<>])+"""
# Commands that run another command: their options that take a value, and the number of operands before that command.
WRAPPERS: dict[tuple[str, ...], tuple[set[str], int]] = {
    **{(word,): (set(), 0)
       for word in ("$", "do", "then", "else", "if", "until", "while", "!", "exec", "time", "env", "nohup")},
    ("sudo",): ({"-u", "-g"}, 0),
    ("ssh",): ({"-i", "-p"}, 1),
    ("docker", "exec"): ({"-u", "-e", "-w"}, 1),
    ("docker", "compose", "exec"): ({"-u", "-e", "-w"}, 1),
}


def shell_blocks(markdown: str) -> Iterator[str]:
    """The fenced blocks that are marked as shell, or not marked at all."""
    for language, body in re.findall(r"(?ms)^ *```(\w*)[^\n]*\n(.*?)^ *```", markdown):
        if language in SHELL_LANGUAGES:
            yield body


def help_examples(notes: str) -> str:
    """The indented lines of a help text, without the descriptions in their second column."""
    return "\n".join(re.split(r" {2,}(?!--|\\| )", line.strip())[0] for line in notes.splitlines() if line.startswith(" "))


def unwrap(words: list[str]) -> list[str]:
    """The command without variable assignments, sudo and the like."""
    if words and re.match(r"\w+=", words[0]):
        return unwrap(words[1:])
    if words[:1] == ["kubectl"] and "--" in words:
        return unwrap(words[words.index("--") + 1:])
    for wrapper, (with_value, operands) in WRAPPERS.items():
        if tuple(words[:len(wrapper)]) == wrapper:
            rest = words[len(wrapper):]
            while rest and rest[0].startswith("-"):
                rest = rest[2 if rest[0] in with_value else 1:]
            return unwrap(rest[operands:])
    return words


def invocations(script: str) -> Iterator[list[str]]:
    """Each command whose program is named holdfast or holdfast-*, as a list of words."""
    for line in script.replace("\\\n", " ").splitlines():
        simple_commands: list[list[str]] = [[]]
        for token in re.findall(rf"#.*|{WORD}|[|;&()]", line):
            if token in "|;&()":
                simple_commands.append([])
            elif not token.startswith("#"):
                simple_commands[-1].append(token)
        for words in map(unwrap, simple_commands):
            if words and (program := re.fullmatch(r"(?:\S*bin/|\./)?(holdfast(?:-[a-z]+)*)", words[0])):
                yield [program[1], *words[1:]]


def resolve(words: list[str], commands: Mapping[str, Command]) -> tuple[Command, list[str]]:
    """The subcommand that the words select, and its arguments."""
    command, rest = commands[words[0]], words[1:]
    while rest and rest[0] in command.subcommands:
        command, rest = commands[f"{command.name} {rest[0]}"], rest[1:]
    return command, rest


def problems(script: str, commands: Mapping[str, Command]) -> Iterator[str]:
    for words in invocations(script):
        if words[0] not in commands:
            yield f"there is no program {words[0]}"
            continue
        command, arguments = resolve(words, commands)
        # A word in capitals is a placeholder.
        if command.subcommands and arguments and arguments[0][0].islower():
            yield f"`{command.name}` has no subcommand {arguments[0]}"
            continue
        known = {option.flag for option in command.options} | {"--help", "--version"}
        for flag in (argument.strip("[]").partition("=")[0] for argument in arguments):
            if flag.startswith("--") and flag not in known:
                yield f"`{command.name}` has no option {flag}"
