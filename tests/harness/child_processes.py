"""Lets `holdfast setup` and `holdfast run` start, watch and stop programs in virtual time.

They do so with real system calls, and look for the programs beside their own executable. A copy of holdfast-host therefore has
placeholders beside it: scripts that stop themselves at once. For each stopped placeholder the program runs in the simulation. It
gets the placeholder's pending signals, and the placeholder gets its exit code.
"""
import contextlib
import dataclasses
import os
import pathlib
import re
import shutil
import signal
import tempfile
import time

from .simulation import SimulatedChild, Simulation

_POLL_SECONDS = 0.25  # of virtual time
# The host is blocked while `holdfast check` waits for a program's --check, so prepare_check() runs that beforehand.
_PLACEHOLDER = """#!/bin/sh
case " $* " in *" --check "*) cat "$0.output"; exit "$(cat "$0.code")" ;; esac
trap : HUP INT TERM
kill -STOP $$
exit "$(cat "$0.$$")"
"""


def _read(path: str) -> str:
    """Empty if the process is gone. Every poll reads many files, so this avoids the cost of pathlib and of text files."""
    try:
        with open(path, "rb", buffering=0) as file:
            return file.read().decode()
    except (FileNotFoundError, ProcessLookupError):
        return ""


def _wait_for_state(pid: int, states: str) -> str:
    """Returns the state letter of /proc, with Z also for a process that is gone."""
    while (state := (_read(f"/proc/{pid}/stat").rpartition(") ")[2] or "Z")[0]) not in states:
        time.sleep(0.001)
    return state


@dataclasses.dataclass
class _Child:
    program: SimulatedChild
    forwarded: int = 0  # a mask of signals


class ChildProcesses:
    """Start the Simulation with `host`, then call attach()."""

    def __init__(self, host: str) -> None:
        self._folder = pathlib.Path(tempfile.mkdtemp(prefix="holdfast-host-"))
        self.host = str(shutil.copy(host, self._folder))
        for part in ("protector", "primary", "secondary"):
            placeholder = self._folder / f"holdfast-{part}"
            placeholder.write_text(_PLACEHOLDER)
            placeholder.chmod(0o755)
        self.running: dict[int, _Child] = {}  # by the placeholder's pid
        self._seen: set[int] = set()

    def attach(self, simulated: Simulation) -> None:
        self._simulation = simulated
        simulated.repeat(self._poll)

    def close(self) -> None:
        """Call it while the host still runs."""
        for pid in self._pids():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        shutil.rmtree(self._folder)

    def prepare_check(self, settings: str) -> None:
        """`settings` is the folder of the machine's configuration files."""
        for part, options in (("protector", []), ("primary", ["--json"]), ("secondary", ["--json"])):
            if os.path.exists(config := os.path.join(settings, part + ".toml")):
                done = self._simulation.run([f"holdfast-{part}", "--config", config, "--check", *options], 600)
                (self._folder / f"holdfast-{part}.output").write_text(done.stdout + done.stderr)
                (self._folder / f"holdfast-{part}.code").write_text(str(done.returncode))

    def send_signal(self, pid: int, number: int) -> None:
        """Unlike os.kill(), this reaches the simulated program before any time passes."""
        if number in (signal.SIGSTOP, signal.SIGCONT):  # the placeholder is already stopped, and must stay so
            self.running[pid].program.send_signal(number)
            return
        os.kill(pid, number)
        if number == signal.SIGKILL:
            _wait_for_state(pid, "Z")
        if pid in self.running:
            self._follow(pid, self.running[pid])

    def _pids(self) -> set[int]:
        tasks = f"/proc/{self._simulation.pid}/task"
        with contextlib.suppress(FileNotFoundError):
            return {int(pid) for task in os.listdir(tasks) for pid in _read(f"{tasks}/{task}/children").split()}
        return set()

    def _poll(self) -> float:
        """Returns the time until the next poll, which tests lengthen while days pass."""
        for pid, child in list(self.running.items()):
            self._follow(pid, child)
        for pid in sorted(self._pids() - self._seen):
            self._seen.add(pid)
            if _wait_for_state(pid, "TZ") == "T":
                self._start(pid)
        return _POLL_SECONDS

    def _start(self, pid: int) -> None:
        argv = _read(f"/proc/{pid}/cmdline").split("\0")[1:-1]
        variables = dict(entry.split("=", 1) for entry in _read(f"/proc/{pid}/environ").split("\0")[:-1])
        log = os.readlink(f"/proc/{pid}/fd/1")
        if log == os.devnull:  # it shares the standard error of `holdfast run`
            log = self._supervisors()[0].log
        self.running[pid] = _Child(self._simulation.start(argv, log, log, variables))

    def _follow(self, pid: int, child: _Child) -> None:
        code = child.program.poll()
        status = _read(f"/proc/{pid}/status")
        pending = int(found[1], 16) if (found := re.search(r"ShdPnd:\s*(\w+)", status)) else 0
        if "T (stopped)" not in status:
            child.program.send_signal(signal.SIGKILL)
        elif code is None:
            for number in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
                if pending & ~child.forwarded & 1 << number - 1:
                    child.program.send_signal(number)
            child.forwarded = pending
            return
        else:
            pathlib.Path(f"{child.program.args[0]}.{pid}").write_text(str(code))
            os.kill(pid, signal.SIGCONT if code >= 0 else signal.SIGKILL)
        _wait_for_state(pid, "Z")
        del self.running[pid]
        for supervisor in self._supervisors():
            supervisor.send_signal(signal.SIGCHLD)

    def _supervisors(self) -> list[SimulatedChild]:
        return [one for one in self._simulation.started if list(one.args[1:2]) == ["run"] and one.poll() is None]
