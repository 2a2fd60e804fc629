"""Starts programs, keeps what they print, and ends them all when the run ends, however it ends.

Every program runs in a session of its own, so Ctrl-C reaches only the run, which then ends them in its own order; and the
kernel kills them should the run itself be killed. In a SimulatedRun, the programs run in virtual time instead (simulation.py).
"""
import contextlib
import ctypes
import fcntl
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time

from packager import ProcessError

from . import clock, simulation
from .child_processes import ChildProcesses

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
_PR_SET_PDEATHSIG = 1
_libc = ctypes.CDLL(None, use_errno=True)
_TICKS = os.sysconf("SC_CLK_TCK")
_PORTS = range(10240, 32000)


def program(name):
    """The path of a built program: HOLDFAST_BIN, or the release build. In virtual time, the host contains the program."""
    path = os.path.join(os.environ.get("HOLDFAST_BIN") or os.path.join(ROOT, "build", "release", "bin"), name)
    if not simulation.current() and not os.access(path, os.X_OK):
        raise ProcessError(f"{path} not found: build first, or set HOLDFAST_BIN to the directory of the programs")
    return path


def run_program(argv, timeout=60.0, *, check=False, env=None, cwd=None, text=None):
    """Runs a program of the project to its end, with `text` as its standard input. Returns a subprocess.CompletedProcess with
    its output as text. With `check`, raises ProcessError unless it exits with 0."""
    argv = [str(word) for word in argv]
    if simulated := simulation.current():
        done = simulated.run(argv, timeout, env=env, cwd=cwd, text=text)
    else:
        done = subprocess.run(argv, input=text or "", capture_output=True, text=True, timeout=timeout, env=env, cwd=cwd, check=False)
    if check and done.returncode:
        raise ProcessError(f"{' '.join(argv)} exited with code {done.returncode}:\n{done.stdout}{done.stderr}")
    return done


def free_ports(count):
    """TCP ports on 127.0.0.1 that are free, and that nobody else gets from here soon. They lie below those that the system gives to
    outgoing connections: such a one could come before the program that is to listen there."""
    if simulated := simulation.current():
        return [next(simulated.ports) for _ in range(count)]
    found = []
    with open(os.path.join(tempfile.gettempdir(), f"holdfast-ports-{os.getuid()}"), "a+", encoding="utf-8") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        file.seek(0)
        last = int(file.read() or _PORTS.start)
        while len(found) < count:
            last = last + 1 if last + 1 in _PORTS else _PORTS.start
            with socket.socket() as probe, contextlib.suppress(OSError):
                probe.bind(("127.0.0.1", last))
                found.append(last)
        file.truncate(0)
        file.write(str(last))
    return found


def free_port():
    return free_ports(1)[0]


def wait_until(condition, timeout, what, meanwhile=lambda: None, describe=str):
    """Polls until condition() is true and returns its value; does meanwhile() in between. ProcessError after `timeout` seconds, with
    what describe() adds."""
    deadline = clock.Deadline(timeout)
    while True:
        value = condition()
        if value:
            return value
        if deadline.passed:
            raise ProcessError(f"timed out after {timeout:.0f} s waiting for: {what}{describe()}")
        meanwhile()
        deadline.pause()


class Process:
    """One started program."""

    def __init__(self, name, argv, folder, env=None, pass_fds=()):
        self.name = name
        self.argv = [str(word) for word in argv]
        self.out_path = os.path.join(folder, name + ".out")
        self.log_path = os.path.join(folder, name + ".log")
        self.simulation = simulation.current()
        if self.simulation:
            self._popen = self.simulation.start(self.argv, self.out_path, self.log_path, env)
            return
        with open(self.out_path, "ab") as out, open(self.log_path, "ab") as log:
            self._popen = subprocess.Popen(self.argv, stdin=subprocess.DEVNULL, stdout=out, stderr=log, env=env,
                                           start_new_session=True, preexec_fn=_die_with_parent, pass_fds=pass_fds)

    @property
    def pid(self):
        return self._popen.pid

    @property
    def running(self):
        return self._popen.poll() is None

    @property
    def exit_code(self):
        return self._popen.poll()

    def out(self):
        with open(self.out_path, errors="replace") as file:
            return file.read()

    def log(self):
        with open(self.log_path, errors="replace") as file:
            return file.read()

    def printed(self):
        """All it has printed, on either stream."""
        return self.out() + self.log()

    def last_lines(self, count=15):
        return "\n".join("    " + line for line in self.printed().splitlines()[-count:])

    def wait_line(self, pattern, timeout=30.0):
        """Waits until a line matches the pattern; returns the match. ProcessError if it ends or the time is over first."""
        regex = re.compile(pattern, re.MULTILINE)
        deadline = clock.Deadline(timeout)
        while True:
            ended = not self.running
            found = regex.search(self.printed())
            if found:
                return found
            if ended:
                raise ProcessError(f"{self.name} exited with code {self.exit_code}:\n{self.last_lines()}")
            if deadline.passed:
                raise ProcessError(f"{self.name} did not print '{pattern}' in {timeout:.0f} s:\n{self.last_lines()}")
            deadline.pause()

    def wait(self, timeout=30.0):
        """Waits for the end; returns the exit code (negative: the signal)."""
        try:
            return self._popen.wait(timeout)
        except subprocess.TimeoutExpired:
            raise ProcessError(f"{self.name} did not exit within {timeout:.0f} s:\n{self.last_lines()}") from None

    def signal(self, number):
        if self.running:
            self._popen.send_signal(number)

    def kill(self):
        """SIGKILL to its whole group, and waits."""
        if self.simulation:
            self.signal(signal.SIGKILL)
        elif self.running:
            try:
                os.killpg(self.pid, signal.SIGKILL)
            except ProcessLookupError:
                pass
        self._popen.wait()

    def stop(self, timeout=20.0):
        """SIGTERM, and waits; returns the exit code. ProcessError (after SIGKILL) if it does not end in time."""
        self.signal(signal.SIGTERM)
        self.signal(signal.SIGCONT)
        try:
            return self.wait(timeout)
        except ProcessError:
            self.kill()
            raise

    def pause(self):
        self.signal(signal.SIGSTOP)

    def resume(self):
        self.signal(signal.SIGCONT)

    def cpu_seconds(self):
        """User and system time so far, of the whole process."""
        with open(f"/proc/{self.pid}/stat") as file:
            fields = file.read().rsplit(")", 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / _TICKS

    def rss_bytes(self, peak=False):
        with open(f"/proc/{self.pid}/status") as file:
            for line in file:
                if line.startswith("VmHWM" if peak else "VmRSS"):
                    return int(line.split()[1]) * 1024
        return 0


class Run:
    """A folder for logs and data, and every process started in it. Use as a context manager."""

    def __init__(self, name, keep=False, parent=None):
        self._keep = keep
        self._ended = False
        self.folder = tempfile.mkdtemp(prefix=f"holdfast-{name}-", dir=parent)
        self.processes = []

    def __enter__(self):
        for number in (signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, _exit_by_signal)
        return self

    def __exit__(self, kind, _value, _trace):
        self.end(keep=self._keep or kind not in (None, KeyboardInterrupt, SystemExit))

    def path(self, name):
        return os.path.join(self.folder, name)

    def start(self, name, argv, env=None, pass_fds=()):
        """A name that was used before gets a number: each start has its own log."""
        earlier = sum(1 for process in self.processes if process.name.split("#")[0] == name)
        process = Process(f"{name}#{earlier + 1}" if earlier else name, argv, self.folder, env, pass_fds)
        self.processes.append(process)
        return process

    def keep(self):
        """The folder stays after the run."""
        self._keep = True

    def end(self, keep=False):
        """Ends every process, the last started first, and removes the folder unless told to keep it."""
        if self._ended:
            return
        self._ended = True
        self._end_processes()
        if keep:
            print(f"logs are kept in {self.folder}", file=sys.stderr, flush=True)
        else:
            shutil.rmtree(self.folder, ignore_errors=True)

    def _end_processes(self):
        for process in reversed(self.processes):
            process.signal(signal.SIGTERM)
            process.signal(signal.SIGCONT)
        end = time.monotonic() + 5
        for process in reversed(self.processes):
            while process.running and time.monotonic() < end:
                time.sleep(0.02)
            process.kill()


class SimulatedRun(Run):
    """A Run in virtual time. From construction until its end, the harness uses its simulation. With `children`, the programs
    may start others."""

    def __init__(self, name, keep=False, children=False, real_ecdsa=False):
        with simulation.selected(None):
            host = program("holdfast-host-real-ecdsa" if real_ecdsa else "holdfast-host")
        super().__init__(name, keep, "/dev/shm" if os.access("/dev/shm", os.W_OK) else None)
        self.children = ChildProcesses(host) if children else None
        self.simulation = simulation.Simulation(self.children.host if children else host, self.folder)
        self._selection = contextlib.ExitStack()
        if children:
            self.children.attach(self.simulation)
            self._selection.callback(self.children.close)
        self._selection.enter_context(simulation.selected(self.simulation))

    def _end_processes(self):
        self._selection.close()
        self.simulation.close()
        self.processes = [process for process in self.processes if not process.simulation]
        super()._end_processes()


def end_with_parent(number):
    """From now on the kernel sends this signal to the calling process when its parent ends."""
    _libc.prctl(_PR_SET_PDEATHSIG, number)


def _die_with_parent():
    end_with_parent(signal.SIGKILL)


def _exit_by_signal(number, _frame):
    raise SystemExit(128 + number)
