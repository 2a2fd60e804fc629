"""A real bash whose Holdfast programs, `sleep`, `date +%s`, `kill` and `wait` run in the current simulation."""
import os
import pathlib
import re
import signal
import subprocess

from . import clock, simulation
from .processes import ProcessError

# Each function sends one line: the shell's pid, its directory and the command. The reply is an exit code and a value.
# Descriptors 200 and 201 are the command's output streams, because 1 is redirected while the line is sent.
_FUNCTIONS = """
_call() { local code; { printf '%s\\0' $BASHPID "$PWD" "$@"; echo; } >&$_requests; read -r code _value <&$_replies; return $code; } 200>&1 201>&2
date() { _call date "$@"; echo $_value; }
for _name in holdfast holdfast-{sim,protector,primary,secondary,signer} sleep kill wait; do
  eval "$_name() { _call $_name \\"\\$@\\"; }"
done
"""


class Shell:
    """Keeps its variables and jobs between scripts, and exits at the first command that fails."""

    def __init__(self, folder: str) -> None:
        simulated = simulation.current()
        assert simulated
        self._simulation = simulated
        self._folder = pathlib.Path(folder)
        self.directory = self._folder / "work"
        self.directory.mkdir()
        self._jobs: list[simulation.SimulatedChild] = []
        (requests, their_requests), (their_replies, replies) = os.pipe(), os.pipe()
        self._requests, self._replies = os.fdopen(requests), os.fdopen(replies, "w", buffering=1)
        with open(self._folder / "shell.log", "ab") as output:
            self._bash = subprocess.Popen(["bash", "-e"], stdin=subprocess.PIPE, stdout=output, stderr=output, cwd=self.directory,
                                          env={**os.environ, "_requests": str(their_requests), "_replies": str(their_replies)},
                                          pass_fds=(their_requests, their_replies), text=True)
        os.close(their_requests)
        os.close(their_replies)
        self.run(_FUNCTIONS, 0)

    def run(self, script: str, timeout: float) -> None:
        """Raises ProcessError if a command fails or the script takes longer than `timeout` seconds of virtual time."""
        # A real job would race with the next command, so `&` becomes the last argument.
        file = self._folder / "script.sh"
        file.write_text(re.sub(r" &(?=\s)", " '&';", script).replace("$!", "$_value"), encoding="utf-8")
        assert self._bash.stdin
        self._bash.stdin.write(f"source '{file}' < /dev/null\n_call end\n")
        self._bash.stdin.flush()
        end = clock.monotonic() + timeout
        try:
            while line := self._requests.readline():
                pid, directory, *argv, _ = line.split("\0")
                print(*self._execute(argv, pid, directory, end - clock.monotonic()), file=self._replies)
                if argv == ["end"]:
                    return
            problem = f"exit code {self._bash.wait()}"
        except subprocess.TimeoutExpired:
            problem = f"no end after {timeout:.0f} s"
        raise ProcessError(f"{problem} in:\n{script}{self.logs()}")

    def _execute(self, argv: list[str], pid: str, directory: str, left: float) -> tuple[int, int]:
        if left < 0:
            raise subprocess.TimeoutExpired(argv, left)
        match argv:
            case ["end"]:
                pass
            case ["date", "+%s"]:
                return 0, int(clock.now())
            case ["sleep", seconds]:
                clock.sleep(float(seconds))
            case ["kill", job]:
                self._jobs[int(job)].send_signal(signal.SIGTERM)
            case ["wait", job]:
                return self._jobs[int(job)].wait(left), 0
            case _:
                child = self._simulation.start([word for word in argv if word != "&"], f"/proc/{pid}/fd/200", f"/proc/{pid}/fd/201", cwd=directory)
                if argv[-1] != "&":
                    return child.wait(left), 0
                self._jobs.append(child)
                return 0, len(self._jobs) - 1
        return 0, 0

    def logs(self) -> str:
        return "".join(f"\n== {file.relative_to(self._folder)}\n" + "\n".join(file.read_text(errors="replace").splitlines()[-8:])
                       for file in sorted(self._folder.glob("**/*.log")))

    def close(self) -> None:
        self._bash.kill()
        self._requests.close()
        self._replies.close()
        self._bash.communicate()
