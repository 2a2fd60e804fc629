"""Pairs with instances of two releases, as real processes on the simulated chain.

Three pairs go through the same faults and commands: one of the earlier release alone, one with this version as its primary, and one
with this version as its secondary. Each instance has its own beacon node. After each step, the expected instance must be on duty
and attest. A mixed pair may take at most two slots longer than the earlier release alone, and nothing may be slashable.
Either instance must notify the death of the other, and its return.
"""
import argparse
import concurrent.futures
import contextlib
import os
import signal
import sys
import time
from collections.abc import Iterator
from typing import Any

from harness.cluster import Instance, primary_argv
from harness.pair import Secondary
from harness.processes import ProcessError, Run, program, run_program, wait_until
from harness.proof import conclude
from harness.rig import FEE_RECIPIENT, FINALIZING, NO_DETECTION, start_rig
from harness.webhook import Receiver

SLOT_S = 3
FAILBACK_SLOTS = 4
WATCHED_SLOTS = 7  # longer than any automatic move takes
TIMEOUT_S = 60 * SLOT_S
# The roles that run the earlier release.
PAIRS = {"earlier": ("primary", "secondary"), "new primary": ("secondary",), "new secondary": ("primary",)}


def older_program(name: str) -> str:
    return os.path.join(os.environ["HOLDFAST_OLDER_BIN"], name)


def version_of(path: str) -> str:
    return str(run_program([path, "--version"], check=True).stdout.split()[-1])


class MixedPair:
    def __init__(self, run: Run, name: str) -> None:
        self.name = name
        self.seconds: dict[str, float] = {}  # by step
        rig = start_rig(run, validators=16, slot_ms=SLOT_S * 1000, nodes=2, members=3, quorum=2,
                        sim_options=FINALIZING)
        self.chain = rig.chain
        self.primary = Instance(run, "primary", lambda *listeners: primary_argv(self.chain.nodes[:1], rig.keystores, rig.cluster.file, *listeners))
        wait = f"{FAILBACK_SLOTS * SLOT_S}s"
        self.secondary = Secondary(run, self.chain.nodes[1:], rig.keystores, rig.cluster, self.primary.control_url,
                                   ["--failback-after", wait, "--failback-after-max", wait])
        self.both = (self.primary, self.secondary)
        self.receiver = Receiver()
        for instance in self.both:
            os.mkdir(run.path(instance.name), 0o700)
            instance.argv += [*NO_DETECTION, "--fee-recipient", FEE_RECIPIENT, "--data-dir", run.path(instance.name), "--notify", self.receiver.url]
            if instance.name in PAIRS[name]:
                instance.argv[0] = older_program("holdfast-" + instance.name)
            instance.start().wait_state("on_duty", "armed")
        self.chain.time.wait_slot(2)

    def commands(self) -> None:
        for at in self.both:
            self.settle()
            with self.step(f"failover at the {at.name}", self.secondary):
                at.must("failover")
            self.stays([self.secondary], "after a manual failover")
            with self.step(f"failback at the {at.name}", self.primary):
                at.must("failback")

    def stops(self) -> None:
        for number in (signal.SIGKILL, signal.SIGTERM):
            self.settle()
            with self.step(f"{number.name} to the primary", self.secondary):
                self.primary.process.signal(number)
            with self.step(f"automatic failback after {number.name}", self.primary):
                self.start_again(self.primary)
            self.hand_over()
            with self.step(f"{number.name} to the secondary", self.primary):
                self.secondary.process.signal(number)
            self.start_again(self.secondary)

    def deaths(self) -> None:
        for dead, survivor in (self.both[::-1], self.both):
            self.settle()
            self.receiver.received.clear()
            dead.kill()
            self.wait_notified(survivor, "warning", {"check", "takeover"})
            self.start_again(dead)
            self.wait_notified(None, "info", {"check"})
        self.primary.wait_for(lambda health: health["on_duty"], TIMEOUT_S, "the failback")

    def wait_notified(self, sender: Instance | None, severity: str, events: set[str]) -> None:
        def arrived() -> bool:
            return any(one["severity"] == severity and one["event"] in events and (sender is None or one["role"] == sender.name)
                       for one in self.receiver.received)

        wait_until(arrived, TIMEOUT_S, f"a notification of severity {severity}", lambda: time.sleep(0.2))

    def stuck_nodes(self) -> None:
        self.settle()
        with self.step("stuck node at the primary", self.secondary):
            self.chain.faults(0, stuck=True)
        self.stays([self.secondary], "while the primary's node is stuck")
        with self.step("automatic failback after a stuck node", self.primary):
            self.chain.faults(0)
        self.hand_over()
        with self.step("stuck node at the secondary", self.primary):
            self.chain.faults(1, stuck=True)
        self.chain.faults(1)

    def pauses(self) -> None:
        for at in self.both:
            self.pause(at)
            self.primary.kill()
            self.stays([], f"after a pause at the {at.name}")
            with self.step(f"takeover after a pause at the {at.name}", self.secondary):
                self.secondary.must("resume")
            self.secondary.must("pause")
            self.start_again(self.primary)
            self.stays([self.secondary], "while failback is paused")
            with self.step(f"failback after resume at the {at.name}", self.primary):
                at.must("resume")
        for at in self.both:
            self.hand_over()
            self.pause(at)
            self.secondary.kill()
            self.stays([], f"after a pause at the {at.name}, without the secondary")
            with self.step(f"primary resumed after a pause at the {at.name}", self.primary):
                self.primary.must("resume")
            self.start_again(self.secondary)
            self.secondary.must("resume")

    @contextlib.contextmanager
    def step(self, what: str, expected: Instance) -> Iterator[None]:
        """Times the move that the context causes, from the middle of a slot, and then checks the next slot's attestations."""
        self.wait_slots(1)
        started = time.monotonic()
        yield
        wait_until(lambda: self.on_duty() == [expected], TIMEOUT_S, f"{what}: the {expected.name} alone on duty", lambda: time.sleep(0.2))
        self.seconds[what] = round(time.monotonic() - started, 1)
        print(f"{self.name}: {what}: {self.seconds[what]} s", file=sys.stderr, flush=True)
        slot = self.chain.time.slot() + 1
        self.chain.time.wait_slot(slot, 0.9)
        if self.chain.accepted(slot) < self.chain.slot_totals(slot).due:
            raise ProcessError(f"{what}: attestations of slot {slot} are missing")

    def stays(self, expected: list[Instance], when: str) -> None:
        for _ in range(WATCHED_SLOTS):
            self.wait_slots(1)
            if (found := self.on_duty()) != expected:
                raise ProcessError(f"on duty {when}: {[instance.name for instance in found]}")

    def settle(self) -> None:
        """Waits until the standby is ready, and each instance knows the other's state."""
        for instance in self.both:
            instance.wait_for(lambda health: health["on_duty"] or health["ready"], TIMEOUT_S, "to be ready")
        self.wait_slots(2)

    def hand_over(self) -> None:
        self.settle()
        self.secondary.must("failover")
        self.secondary.wait_state("on_duty")
        self.settle()

    def pause(self, at: Instance) -> None:
        self.settle()
        at.must("pause")
        self.wait_slots(2)

    def start_again(self, instance: Instance) -> None:
        instance.process.wait()
        instance.start().wait_for(lambda health: health["state"] != "starting", TIMEOUT_S, "to start")

    def on_duty(self) -> list[Instance]:
        return [instance for instance in self.both if instance.active()]

    def wait_slots(self, count: int) -> None:
        self.chain.time.wait_slot(self.chain.time.slot() + count, 0.5)


def exercise(name: str, keep_logs: bool) -> tuple[dict[str, float], list[str]]:
    """The seconds of each completed step, and the problems."""
    with Run("mixed-" + name.replace(" ", "-"), keep=keep_logs) as run:
        pair = MixedPair(run, name)
        problems = []
        try:
            pair.deaths()
            pair.commands()
            pair.stops()
            pair.pauses()
            pair.stuck_nodes()
        except ProcessError as error:
            problems.append(f"{name}: {error}")
        if pair.chain.totals([]).slashable:
            problems.append(f"{name}: slashable messages")
        if problems:
            run.keep()
        return pair.seconds, problems


def prove(keep_logs: bool) -> dict[str, Any]:
    with concurrent.futures.ProcessPoolExecutor(len(PAIRS)) as pool:
        runs = {name: pool.submit(exercise, name, keep_logs) for name in PAIRS}
    seconds = {name: run.result()[0] for name, run in runs.items()}
    problems = [problem for run in runs.values() for problem in run.result()[1]]
    earlier = seconds["earlier"]
    delays = {f"{name}: {step}": round(took - earlier[step], 1)
              for name, steps in seconds.items() for step, took in steps.items() if step in earlier}
    problems += [f"{step} took {delay} s longer" for step, delay in delays.items() if delay > 2 * SLOT_S]
    return {"proof": "mixed-pair", "holds": not problems, "from": version_of(older_program("holdfast-primary")),
            "to": version_of(program("holdfast-primary")), "steps": min(map(len, seconds.values())),
            "delay_max_s": max(delays.values(), default=0), "seconds": seconds, "problems": problems}


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/prove mixed-pair", description=__doc__, allow_abbrev=False,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--from", metavar="COMMIT",
                        help="the earlier release to build, unless HOLDFAST_OLDER_BIN is set: cd8e1f75 (default) or a later one")
    parser.add_argument("--keep-logs", action="store_true", help="keep the programs' logs")
    options = parser.parse_args()
    return int(conclude("mixed-pair", lambda: prove(options.keep_logs)))


if __name__ == "__main__":
    sys.exit(main())
