"""Records what a pair on a MachineDevnet reports: its nodes' heads, `holdfast status`, and its holds."""
import contextlib
import subprocess
import threading
from collections.abc import Callable, Iterable, Iterator, Mapping

from . import http_json
from .accepted_limits import Head
from .cluster import ChainTime
from .debian import Machine
from .machine_devnet import HTTP_PORT
from .processes import Run


def hold_spans(lines: Iterable[tuple[int, str]], end: int) -> Iterator[range]:
    """The slots of each hold in an instance's log, given as (slot, message). An open hold lasts until `end`."""
    start = None
    for slot, message in lines:
        if start is None and "Chain split: holding" in message:
            start = slot
        elif start is not None and "Chain split: the hold has ended" in message:
            yield range(start, slot + 1)
            start = None
    if start is not None:
        yield range(start, end)


class PairWatch:
    """Samples once per slot until stop(). The status goes to ROLE.status among the run's logs."""

    def __init__(self, run: Run, time: ChainTime, machines: Mapping[str, Machine]) -> None:
        self._run, self._time, self._machines = run, time, machines
        self.heads: dict[int, dict[str, Head]] = {}  # by slot and role
        self._stopped = False
        for role in machines:
            for sample in (self._read_head, self._save_status):
                threading.Thread(target=self._repeat, args=(sample, role), daemon=True).start()

    def stop(self) -> None:
        self._stopped = True

    def holds(self, slots: range) -> Iterator[tuple[str, range]]:
        for role, machine in self._machines.items():
            if not machine.leader():
                continue  # an aborted phase has left it switched off
            lines = [(self._time.slot(int(entry["__REALTIME_TIMESTAMP"]) / 1e6), str(entry["MESSAGE"]))
                     for entry in machine.journal(f"--unit=holdfast-{role}", "--output-fields=MESSAGE")]
            yield from ((role, span) for span in hold_spans(lines, slots.stop) if span.stop > slots.start)

    def _repeat(self, sample: Callable[[str, int], None], role: str) -> None:
        while not self._stopped:
            slot = self._time.slot()
            with contextlib.suppress(http_json.HttpError, subprocess.TimeoutExpired):  # the machine or its node is down
                sample(role, slot)
            self._time.wait_slot(self._time.slot() + 1, 0.55)

    def _read_head(self, role: str, slot: int) -> None:
        head = http_json.get(f"http://{self._machines[role].address}:{HTTP_PORT}/eth/v1/beacon/headers/head", timeout=1)["data"]
        self.heads.setdefault(slot, {})[role] = Head(int(head["header"]["message"]["slot"]), head["root"])

    def _save_status(self, role: str, slot: int) -> None:
        text = self._machines[role].call("holdfast", "status")[1]
        with open(self._run.path(role + ".status"), "a", encoding="utf-8") as file:
            file.write(f"--- slot {slot}\n{text}\n")
