"""Virtual time: the client of holdfast-host (tests/world/host), which runs the shipped programs on one simulated machine.

While a Simulation is current, clock.py, processes.py, http_json.py and http_server.py use it instead of the operating system. Time
passes only while the test waits. Files are real.
"""
import base64
import collections
import contextlib
import dataclasses
import itertools
import json
import math
import os
import pathlib
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any

from packager import ProcessError

DAY = 86400
# Blocks are dated as if every simulation began at this noon. Their roots decide the committees, which must not depend on the date.
BLOCK_ORIGIN = 1798977600
Message = dict[str, Any]

_selected: list["Simulation | None"] = [None]


def current() -> "Simulation | None":
    return _selected[-1]


@contextlib.contextmanager
def selected(simulation: "Simulation | None") -> Iterator[None]:
    """Makes a simulation the current one; None selects real time."""
    _selected.append(simulation)
    try:
        yield
    finally:
        _selected.pop()


def encode(body: bytes) -> str:
    return base64.urlsafe_b64encode(body).rstrip(b"=").decode()


def decode(text: str) -> bytes:
    return base64.urlsafe_b64decode(text + "==")


@dataclasses.dataclass(eq=False)
class _Task:
    """A thread that runs only while the test's own thread waits for it."""
    turn: threading.Semaphore = dataclasses.field(default_factory=lambda: threading.Semaphore(0))
    done: Callable[[], object] = lambda: True
    until: float = math.inf
    step: Callable[[], None] | None = None  # runs instead of a thread: see Simulation.repeat()


class Simulation:
    def __init__(self, host: str, folder: str) -> None:
        # The next noon in UTC: no test crosses midnight, and certificates from real tools are valid.
        self._origin = (int(time.time()) + DAY // 2) // DAY * DAY + DAY // 2
        self.payload_time_offset = BLOCK_ORIGIN - self._origin
        self._folder = pathlib.Path(folder)
        self._host = subprocess.Popen([host, str(self._origin), os.environ.get("HOLDFAST_TEST_SEED", "1")], stdin=subprocess.PIPE,
                                      stdout=subprocess.PIPE)
        self.pid = self._host.pid
        self.started: list[SimulatedChild] = []
        self._now = 0  # nanoseconds
        self._ids = itertools.count(1)
        self._results: dict[int, Message] = {}  # exits and responses, by id
        self._handlers: dict[int, Callable[[Message], None]] = {}  # by port
        self._tasks: collections.deque[_Task] = collections.deque()
        self._running: _Task | None = None
        self._task_paused = threading.Semaphore(0)
        self._task_errors: list[Exception] = []
        self.ports = itertools.count(10240)

    def close(self) -> None:
        """Ends all programs."""
        self._host.communicate()

    def monotonic(self) -> float:
        return self._now / 1e9

    def time(self) -> float:
        return self._origin + self.monotonic()

    def call(self, op: str, **arguments: object) -> Message:
        """Executes a command of tests/world/host/host.hpp."""
        assert self._host.stdin and self._host.stdout
        with contextlib.suppress(BrokenPipeError):
            self._host.stdin.write(json.dumps({"op": op, **arguments}).encode() + b"\n")
            self._host.stdin.flush()
        line = self._host.stdout.readline()
        if not line:
            last = [f"\n    {log.name}: {text}" for log in sorted(self._folder.glob("*.log"))
                    for text in log.read_text(errors="replace").splitlines()[-2:]]
            raise ProcessError(f"a program crashed holdfast-host, which exited with code {self._host.wait()}:{''.join(last)}")
        reply: Message = json.loads(line)
        self._now = reply["now"]
        for event in reply["events"]:
            if event["event"] != "request":
                self._results[event["id"]] = event
            elif handler := self._handlers.get(event["port"]):
                self.spawn(handler, event)
        if "error" in reply:
            raise ProcessError(reply["error"])
        return reply

    def wait(self, done: Callable[[], object], seconds: float = math.inf) -> bool:
        """Lets time pass until done() is true, or for `seconds`. done() is checked after exits, responses and tasks only."""
        until = self._now + 1000 * math.ceil(min(seconds, DAY) * 1e6)
        if task := self._running:
            task.done, task.until = done, until
            self._tasks.append(task)
            self._task_paused.release()
            task.turn.acquire()
            return bool(done())
        self._run_tasks()
        while not done():
            self.call("run", until=min([until, *(task.until for task in self._tasks)]))
            self._run_tasks()
            if self._now >= until:
                break
        return bool(done())

    def spawn(self, function: Callable[..., object], *arguments: object) -> None:
        """Runs a function beside the test. They take turns at waits, so neither may hold a lock while it waits."""
        task = _Task()

        def run() -> None:
            task.turn.acquire()
            try:
                function(*arguments)
            except Exception as error:  # noqa: BLE001
                self._task_errors.append(error)
            finally:
                self._task_paused.release()

        self._tasks.append(task)
        threading.Thread(target=run, daemon=True).start()

    def repeat(self, function: Callable[[], float]) -> None:
        """Like a task with a loop, but without the cost of a thread. The function must not wait; it returns the seconds until its
        next call."""
        task = _Task(done=lambda: False, until=self._now)

        def step() -> None:
            seconds = function()
            task.until = self._now + round(seconds * 1e9)
            self._tasks.append(task)

        task.step = step
        self._tasks.append(task)

    def concurrently(self, function: Callable[[Any], Any], items: Sequence[Any]) -> list[Any]:
        """As map(), but all calls begin at the same instant."""
        results: dict[int, Any] = {}
        for index in range(len(items)):
            self.spawn(lambda at: results.__setitem__(at, function(items[at])), index)
        self.wait(lambda: len(results) == len(items))
        return [results[index] for index in range(len(items))]

    def _run_tasks(self) -> None:
        while task := next((task for task in self._tasks if task.until <= self._now or task.done()), None):
            self._tasks.remove(task)
            if task.step:
                task.step()
                continue
            self._running = task
            task.turn.release()
            self._task_paused.acquire()
            self._running = None
            if self._task_errors:
                raise self._task_errors.pop()

    def start(self, argv: Sequence[str], out: str, log: str, env: Mapping[str, str] | None = None, cwd: object = None,
              text: str | None = None) -> "SimulatedChild":
        """Starts a program that appends to the files `out` and `log`. `text` is its standard input."""
        number = next(self._ids)
        variables = [f"{name}={value}" for name, value in (os.environ if env is None else env).items()]
        self.call("start", id=number, argv=argv, out=out, log=log, variables=variables, directory=str(cwd or ""), input=text or "")
        self.started.append(SimulatedChild(self, number, argv, log))
        return self.started[-1]

    def run(self, argv: Sequence[str], timeout: float, **options: Any) -> "subprocess.CompletedProcess[str]":
        """Runs a program to its end. `options` are those of start()."""
        stem = self._folder / f"command-{next(self._ids)}"
        out, log = stem.with_suffix(".out"), stem.with_suffix(".log")
        child = self.start(argv, str(out), str(log), **options)
        try:
            return subprocess.CompletedProcess(argv, child.wait(timeout), out.read_text(errors="replace"), log.read_text(errors="replace"))
        finally:
            child.send_signal(signal.SIGKILL)
            out.unlink()
            log.unlink()

    def result(self, number: int) -> Message | None:
        return self._results.get(number)

    def request(self, method: str, url: str, headers: Iterable[tuple[str, str]], body: bytes, timeout: float) -> Message:
        """Returns the status, headers and body (bytes). Raises ConnectionError if there is no response."""
        number = next(self._ids)
        self.call("request", id=number, method=method, url=url, headers=list(headers), body=encode(body), timeout=round(timeout * 1e9))
        self.wait(lambda: number in self._results)
        response = self._results.pop(number)
        if "error" in response:
            raise ConnectionError(response["error"])
        return {**response, "body": decode(response["body"])}

    def listen(self, port: int, handler: Callable[[Message], None]) -> int:
        """Runs handler(event) as a task for each request. Returns the port. See http_server.py."""
        bound: int = self.call("listen", port=port)["port"]
        self._handlers[bound] = handler
        return bound

    def stop_listening(self, port: int) -> None:
        if self._handlers.pop(port, None) and self._host.poll() is None:
            self.call("close", port=port)


@dataclasses.dataclass
class SimulatedChild:
    """The part of subprocess.Popen that processes.py uses."""
    simulation: Simulation
    number: int
    args: Sequence[str]
    log: str

    def poll(self) -> int | None:
        ended = self.simulation.result(self.number)
        return ended["code"] if ended else None

    def wait(self, timeout: float = DAY) -> int:
        self.simulation.wait(lambda: self.poll() is not None, timeout)
        code = self.poll()
        if code is None:
            raise subprocess.TimeoutExpired(self.args, timeout)
        return code

    def send_signal(self, number: int) -> None:
        if self.poll() is None:
            self.simulation.call("signal", id=self.number, number=int(number))

    def begin_write_fault(self, after: int, errno: int) -> None:
        """After so many changes to files, all further ones fail. With `errno` 0, the program is killed instead."""
        self.simulation.call("write_fault", id=self.number, after=after, errno=errno)

    def end_write_fault(self) -> bool:
        """Returns whether the program has reached the fault."""
        return bool(self.simulation.call("write_fault", id=self.number)["had_begun"])
