"""A user's interactive shell on a booted machine."""
import re
import sys
import time
from collections.abc import Mapping

from .debian import Machine
from .processes import ProcessError
from .terminal import Terminal

_PROMPT = r"\[exit (\d+)\]\$ \Z"


class Login:
    """Types commands in one terminal, and copies what it shows to standard error.

    `responses` maps the pattern of each expected question to what the user types."""

    def __init__(self, machine: Machine, user: str, responses: Mapping[str, str]) -> None:
        self._responses = responses
        self.typed: list[str] = []  # the responses given so far
        self.terminal = Terminal(machine.command_line("TERM=xterm", "runuser", "--pty", "--login", user, "--command",
                                                      r"PS1='[exit $?]\$ ' exec bash --norc --noediting"))
        self._await_prompt(0, 60)

    def run(self, command: str, timeout: float, until: str = "") -> str:
        """Returns the command's output. Raises ProcessError unless it exits with 0. It is left running once it has printed `until`."""
        start = len(self.terminal.shown)
        self.terminal.press(command + "\n")
        if code := self._await_prompt(start, timeout, until):
            raise ProcessError(f"{command} exited with code {code}:\n{self.terminal.shown[start:][-2000:]}")
        return self.terminal.shown[start:]

    def _await_prompt(self, start: int, timeout: float, until: str = "") -> int:
        copied, end = start, time.monotonic() + timeout
        while time.monotonic() < end and self.terminal.process.poll() is None:
            shown = self.terminal.shown
            print(shown[copied:], end="", file=sys.stderr, flush=True)
            copied = len(shown)
            if until and until in shown[start:]:
                return 0
            if prompt := re.search(_PROMPT, shown[start:]):
                return int(prompt[1])
            time.sleep(0.3)  # also lets a program turn the echo off after it has asked for a password
            for question, response in self._responses.items():
                if re.search(question + r"[^\n]*(?:[:?]|\[Y/n\]) \Z", shown[start:]):
                    self.terminal.press(response + "\n")
                    self.typed.append(response)
                    start = copied
        raise ProcessError(f"the shell's prompt did not return:\n{self.terminal.shown[-2000:]}")
