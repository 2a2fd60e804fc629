"""Compares a pair with Prysm's validator client (the plain client) under the same faults, on a Prysm devnet.

`holdfast setup pair` installs two booted machines and a witness with default settings. Each instance uses the beacon node on its own
machine. The plain client runs on the primary's machine under systemd, with both beacon nodes. A third node and the other validators
run outside, as do all execution clients.

A phase consists of a fault on the machine on duty, the recovery, `holdfast failback`, and four more slots. Duties and rewards are
counted from the chain. The run fails on slashable messages, and if Holdfast loses over three slots more than the plain client in a
phase. Losses within the manual's accepted limits are reported, and count for neither client. Every hold is reported too.

Two faults reach only Holdfast: LD_PRELOAD cannot change the clock of Go programs, and the plain client does not subscribe to slashing
events. A power cut does not discard unsynced writes, and the data of the primary's machine is on a tmpfs.

Each counted phase prints all figures so far as a JSON line, so an aborted run keeps them. The logs include `holdfast status` of both
instances for each slot.

Needs root. With HOLDFAST_BIN, the packages are made of those programs. It takes about 50 minutes.
"""
import argparse
import concurrent.futures
import json
import os
import subprocess
import sys
import time

from harness import http_json
from harness.comparison_rig import LOCAL_NODE, RECOVERY_SECONDS, ComparisonRig, Phase
from harness.duty_count import Duty, SignedMessages, slashable
from harness.machine_devnet import (
    FINALITY_KEYS,
    HOLDFAST_KEYS,
    PLAIN_KEYS,
    PROGRAMS,
    MachineDevnet,
)
from harness.package_pair import FEE_RECIPIENT
from harness.pair_watch import PairWatch
from harness.processes import ProcessError, run_program
from harness.proof import conclude

from .comparison_faults import FAULTS
from .comparison_report import Figures, phase_figures
from .prove_witness import HOME, USER, Proof, make_parser, prove


def say(text: str) -> None:
    print(time.strftime("%T"), text, file=sys.stderr, flush=True)


class Comparison(Proof):
    def go(self) -> Figures:
        self._duties: dict[int, list[Duty]] = {}  # by epoch
        self._start()
        with concurrent.futures.ThreadPoolExecutor(1) as counter:
            counts = []
            for name in self._options.phases:
                phase = Phase(name, FAULTS[name].title)
                try:
                    self._run_phase(phase)
                except (ProcessError, http_json.HttpError, subprocess.TimeoutExpired) as error:
                    phase.problems.append("the phase was aborted")
                    self._expect(False, f"{name}: {error}")
                    break
                finally:
                    if phase.slots:
                        counts.append(counter.submit(self._count, phase))
        self._watch.stop()
        self._problems += [f"a phase could not be counted: {count.exception()!r}" for count in counts if count.exception()]
        return self._result()

    @property
    def _nodes(self) -> str:
        return "--beacon-nodes " + LOCAL_NODE

    def _start(self) -> None:
        run, primary = self._rig.run, self._primary
        self._mount_small_disk()
        self._install_packages()
        run_program(["dpkg-deb", "--extract", self._rig.packages["holdfast-sim"], run.path("sim")], check=True)
        os.environ["HOLDFAST_BIN"] = run.path("sim/usr/bin")  # the simulator writes the keystores
        say("starting the devnet")
        devnet = MachineDevnet(run, [primary, self._secondary], self._options.programs, self._options.slot_ms // 1000)
        self._pair = ComparisonRig(devnet, [self._witness, self._secondary, primary])
        self._reader, self._time = self._pair.reader, self._pair.time
        self._version = self._reader.get("/eth/v1/node/version")["data"]["version"]
        self._messages = [SignedMessages(url) for url in devnet.urls]
        primary.copy(devnet.keystores, HOME + "/validator_keys")
        primary.must("chown", "-R", USER + ":", HOME)
        self._make_pair(f"holdfast setup pair --primary {primary.address} --secondary {self._secondary.address} --witness "
                        f"{self._witness.address} --yes --keystores validator_keys --slashing-protection-file none --fee-recipient {FEE_RECIPIENT} {self._nodes}")
        self._time.wait_slot(self._time.first_slot(2))  # Holdfast has no bounds or waits before that
        if not self._pair.within(RECOVERY_SECONDS, lambda: set(HOLDFAST_KEYS) <= self._attesters(0)):
            raise ProcessError("the pair does not attest with all keys:\n" + primary.call("holdfast", "status")[1])
        self._watch = PairWatch(run, self._time, {"primary": primary, "secondary": self._secondary})

    def _mount_small_disk(self) -> None:
        """Gives the primary's machine a /var/lib that can be filled."""
        folder, copy = self._primary.path("/var/lib"), self._primary.path("/var/lib.copy")
        self._primary.power_off()
        for command in (["cp", "-a", folder, copy], ["mount", "-t", "tmpfs", "-o", "size=512m", "tmpfs", folder], ["cp", "-aT", copy, folder]):
            run_program(command, check=True)
        self._primary.boot().must("systemctl", "start", "basic.target")

    def _run_phase(self, phase: Phase) -> None:
        fault, before = FAULTS[phase.name], self._time.slot()
        fault.prepare(self._pair)
        self._pair.wait_slots(1)
        first = self._time.slot()
        say(f"slot {first}: {phase.name}")
        try:
            fault.cause(self._pair, phase)
            phase.notes["fault_ended"] = self._time.slot()
            self._pair.recover(phase)
            # The plain client can keep the duties of an abandoned branch, which would cost it attestations in the next phase.
            self._pair.within(RECOVERY_SECONDS, lambda: not self._attesters(phase.notes["nodes_synced"]).isdisjoint(PLAIN_KEYS))
        finally:
            phase.slots = range(first, self._time.slot() + 1)
            phase.holds.extend(self._watch.holds(range(before + 1, phase.slots.stop)))

    def _attesters(self, slot: int) -> set[int]:
        """The validators from which the outside node has accepted an attestation for a later slot."""
        return {one.validator for one in self._messages[-1].attestations.copy()
                if one.target >= self._time.epoch_of(slot) and int(json.loads(one.data)["slot"]) > slot}

    def _count(self, phase: Phase) -> None:
        """Reports the phase as soon as its attestations can no longer be included."""
        epochs = sorted({self._time.epoch_of(slot) for slot in phase.slots})
        for epoch in epochs:
            if epoch not in self._duties:
                # One epoch per slot, late in the slot, so that the observer's own duties are not delayed.
                self._time.wait_slot(max(self._time.first_slot(epoch + 2), self._time.slot()) + 1, 0.8)
                self._duties[epoch] = self._reader.duties(self._reader.assignments(epoch), {*HOLDFAST_KEYS, *PLAIN_KEYS})
        heads = {slot: list(self._watch.heads.get(slot, {}).values()) for slot in phase.slots}
        orphans = {head for seen in heads.values() for head in seen if self._reader.root_at(head.slot) != head.root}
        figures = self._figures[phase.name] = phase_figures(phase, [duty for epoch in epochs for duty in self._duties[epoch]], heads, orphans)
        self._expect(figures["holds"], f"{phase.name}: {'; '.join(figures['problems'])}")
        print(json.dumps(self._result()), flush=True)

    def _result(self) -> Figures:
        attestations = {one for node in self._messages for one in node.attestations.copy()}
        blocks = {one for node in self._messages for one in node.blocks.copy()}
        offences = slashable(attestations, blocks)
        offences += [f"validator {one['index']} is slashed" for one in self._reader.get("/eth/v1/beacon/states/head/validators")["data"]
                     if one["validator"]["slashed"]]
        problems = self._problems + offences
        if not blocks:
            problems.append("the nodes reported no block")
        if missing := [name for name in self._options.phases if name not in self._figures]:
            problems.append("not counted: " + ", ".join(missing))
        return {"proof": "comparison", "holds": not problems, "node": self._version,
                "slot_ms": self._time.slot_ms, "keys_per_client": len(HOLDFAST_KEYS), "validators": FINALITY_KEYS.stop,
                "messages_checked": len(attestations) + len(blocks), "slashable": len(offences), "phases": self._figures,
                "problems": problems}


def arguments() -> argparse.Namespace:
    parser = make_parser("comparison", __doc__)
    parser.add_argument("--programs", metavar="DIR", default=os.environ.get("HOLDFAST_DEVNET_PROGRAMS", ""),
                        help=f"directory with {', '.join(PROGRAMS)}, for the minimal preset (default: HOLDFAST_DEVNET_PROGRAMS)")
    parser.add_argument("--phases", nargs="+", choices=list(FAULTS), default=list(FAULTS), metavar="NAME",
                        help=f"the phases to run, always in this order: {', '.join(FAULTS)} (default: all)")
    parser.set_defaults(archives=True)
    options = parser.parse_args()
    options.phases = [name for name in FAULTS if name in options.phases]
    if not all(os.access(os.path.join(options.programs, name), os.X_OK) for name in PROGRAMS):
        parser.error(f"--programs must name a directory with {', '.join(PROGRAMS)}")
    if options.slot_ms <= 0 or options.slot_ms % 1000:
        parser.error("--slot-ms must be a positive multiple of 1000")
    return options


if __name__ == "__main__":
    OPTIONS = arguments()
    sys.exit(conclude("comparison", lambda: prove("comparison", Comparison, OPTIONS)))
