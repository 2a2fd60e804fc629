"""Compares a pair with Prysm's validator client (the plain client) under the same faults, on a Prysm devnet.

`holdfast setup pair` installs two booted machines and a witness with default settings. Each instance uses the beacon node on its own
machine. The plain client runs on the primary's machine under systemd, with both beacon nodes. A third node and the other validators
run outside, as do all execution clients.

A phase consists of a fault on the primary's machine, the recovery, `holdfast failback`, and four more slots. Duties and rewards are
counted from the chain. The run fails on slashable messages, and if Holdfast loses over three slots more than the plain client in a
phase. The two epochs for which a falsely accused key is suspended are reported, but do not fail it.

Two faults reach only Holdfast: LD_PRELOAD cannot change the clock of Go programs, and the plain client does not subscribe to slashing
events. A power cut does not discard unsynced writes, and the data of the primary's machine is on a tmpfs.

Needs root. With HOLDFAST_BIN, the packages are made of those programs. It takes about 35 minutes.
"""
import argparse
import dataclasses
import json
import os
import re
import shutil
import struct
import sys
import threading
import time
from collections.abc import Callable
from typing import Any

from harness import http_json
from harness.cluster import ChainTime
from harness.debian import Machine
from harness.duty_count import (
    ATTESTATIONS,
    KINDS,
    Duty,
    DutyReader,
    SignedMessages,
    excess_losses,
    slashable,
    totals,
)
from harness.link import Link
from harness.machine_devnet import (
    BEACON_NODE,
    DATA,
    FINALITY_KEYS,
    HOLDFAST_KEYS,
    HTTP_PORT,
    PLAIN_CLIENT,
    PLAIN_KEYS,
    PROGRAMS,
    MachineDevnet,
)
from harness.package_pair import FEE_RECIPIENT
from harness.package_rig import DATABASE, OUTSIDE, PRIMARY, PROTECTOR
from harness.processes import ROOT, ProcessError, run_program
from harness.proof import conclude

from .prove_witness import HOME, USER, Proof, as_user, make_parser, prove

Figures = dict[str, Any]

FAULT_SLOTS = 10  # more than an epoch
LATE_SLOTS = 20  # more than the outcome window
SETTLE_SLOTS = 4
IMPORT_DELAY = 0.35  # of a slot: just after attestations are due
NODE_SYNC_SECONDS = (60.0, 150.0, 150.0)  # for each attempt; a sync without finality is slow
RECOVERY_SECONDS = 240.0
CLOCK_LIBRARY, CLOCK_FILE = "/usr/lib/clock_offset.so", "/etc/clock-offset"
NETWORK_UNITS = ("systemd-networkd.service", "systemd-networkd-wait-online.service")
CLIENTS = {"holdfast": HOLDFAST_KEYS, "plain": PLAIN_KEYS}


@dataclasses.dataclass
class Phase:
    name: str
    slots: range
    notes: Figures


def say(text: str) -> None:
    print(time.strftime("%T"), text, file=sys.stderr, flush=True)


class Comparison(Proof):
    _devnet: MachineDevnet

    def go(self) -> Figures:
        self._start()
        messages = [SignedMessages(url) for url in self._devnet.urls]
        counter = threading.Thread(target=self._count, daemon=True)
        counter.start()
        try:
            for name in self._options.phases:
                if counter.is_alive():
                    self._run_phase(name)
        except (ProcessError, http_json.HttpError) as error:
            self._expect(False, f"{name}: {error}")
        self._finished = True
        counter.join()
        return self._judge(messages)

    @property
    def _nodes(self) -> str:
        return f"--beacon-nodes http://127.0.0.1:{HTTP_PORT}"

    def _start(self) -> None:
        self._phases: list[Phase] = []
        self._notes: Figures = {}  # of the current phase
        self._suspension = range(0)  # the slots in which the first key may be suspended
        self._finished = False
        run, primary = self._rig.run, self._primary
        self._mount_small_disk()
        self._install_packages()
        run_program(["dpkg-deb", "--extract", self._rig.packages["holdfast-sim"], run.path("sim")], check=True)
        os.environ["HOLDFAST_BIN"] = run.path("sim/usr/bin")  # the simulator writes the keystores
        say("starting the devnet")
        self._devnet = MachineDevnet(run, [primary, self._secondary], self._options.programs, self._options.slot_ms // 1000)
        self._reader = DutyReader([self._devnet.observer])
        self._time = ChainTime(self._reader.genesis_time, self._reader.slot_ms, self._reader.slots_per_epoch)
        primary.copy(self._devnet.keystores, HOME + "/validator_keys")
        primary.must("chown", "-R", USER + ":", HOME)
        self._make_pair(f"holdfast setup pair --primary {primary.address} --secondary {self._secondary.address} --witness "
                        f"{self._witness.address} --yes --keystores validator_keys --history none --fee-recipient {FEE_RECIPIENT} {self._nodes}")
        self._time.wait_slot(self._time.first_slot(2))  # Holdfast has no bounds or waits before that

    def _mount_small_disk(self) -> None:
        """Gives the primary's machine a /var/lib that can be filled."""
        folder, copy = self._primary.path("/var/lib"), self._primary.path("/var/lib.copy")
        self._primary.power_off()
        for command in (["cp", "-a", folder, copy], ["mount", "-t", "tmpfs", "-o", "size=512m", "tmpfs", folder], ["cp", "-aT", copy, folder]):
            run_program(command, check=True)
        self._primary.boot().must("systemctl", "start", "basic.target")

    def _run_phase(self, name: str) -> None:
        if name.startswith(("node-", "link")):
            self._return_plain_client()
        self._wait_slots(1)
        first, self._notes = self._time.slot(), {}
        say(f"slot {first}: {name}")
        try:
            PHASES[name][1](self)
            self._notes["fault_ended"] = self._time.slot()
            self._recover()
        finally:
            self._phases.append(Phase(name, range(first, self._time.slot() + 1), self._notes))

    def _return_plain_client(self) -> None:
        """After a failover the plain client keeps its second beacon node, so a fault of the first would miss it, and a cut link would
        hit it. The slots of this restart belong to no phase."""
        start = self._primary.show(PLAIN_CLIENT)["InvocationID"]
        if any("Switched" in str(entry["MESSAGE"]) for entry in self._primary.journal("_SYSTEMD_INVOCATION_ID=" + start)):
            self._primary.must("systemctl", "restart", PLAIN_CLIENT)
            self._wait_slots(SETTLE_SLOTS)

    def _wait_slots(self, count: int) -> None:
        self._time.wait_slot(self._time.slot() + count)

    def _within(self, seconds: float, condition: Callable[[], bool]) -> bool:
        """Tests the condition once per slot, after that slot's duties."""
        end = time.monotonic() + seconds
        while not condition():
            if time.monotonic() > end:
                return False
            self._time.wait_slot(self._time.slot(time.time() + 0.25 * self._time.slot_ms / 1000), 0.8)
        return True

    def _synced(self, machine: Machine) -> bool:
        """Compares roots, because a node without peers reports itself as synced on a branch of its own."""
        url, head = f"http://{machine.address}:{HTTP_PORT}", "/eth/v1/beacon/headers/head"
        try:
            state = http_json.get(url + "/eth/v1/node/syncing", timeout=2)["data"]
            root = http_json.get(url + head, timeout=2)["data"]["root"]
        except http_json.HttpError:
            return False
        return not (state["is_syncing"] or state["is_optimistic"]) and root == self._reader.get(head)["data"]["root"]

    def _wait_for_node(self, machine: Machine) -> None:
        """Prysm sometimes never ends its initial sync, or stays without peers. It is then restarted, which the phase's figures report."""
        for seconds in NODE_SYNC_SECONDS:
            if self._within(seconds, lambda: self._synced(machine)):
                return
            self._notes["node_restarts"] = self._notes.get("node_restarts", 0) + 1
            machine.must("systemctl", "kill", "--signal=KILL", BEACON_NODE)
        raise ProcessError(f"the beacon node of {machine.name} does not sync")

    def _recover(self) -> None:
        for machine in (self._primary, self._secondary):
            self._wait_for_node(machine)
        self._notes["nodes_synced"] = self._time.slot()
        self._primary.must("holdfast", "protection", "wait", "--wait", f"{RECOVERY_SECONDS:.0f}s", timeout=2 * RECOVERY_SECONDS)
        if not self._within(RECOVERY_SECONDS, self._fail_back):
            raise ProcessError("the primary does not return to duty:\n" + self._primary.call("holdfast", "status")[1])

    def _fail_back(self) -> bool:
        """Whether the primary stays on duty. Otherwise the next fault would hit only a standby."""
        if not self._rig.primary.active():
            if self._primary.call("holdfast", "failback")[0] != 0:
                return False
            self._notes["failbacks"] = self._notes.get("failbacks", 0) + 1
        self._wait_slots(SETTLE_SLOTS)
        return bool(self._rig.primary.active())

    def no_fault(self) -> None:
        self._wait_slots(FAULT_SLOTS)

    def kill(self) -> None:
        self._primary.must("systemctl", "kill", "--signal=KILL", PRIMARY, PLAIN_CLIENT)
        self._wait_slots(SETTLE_SLOTS)

    def power_cut(self) -> None:
        self._primary.power_off()
        self._wait_slots(FAULT_SLOTS)
        self._primary.boot()

    def freeze(self) -> None:
        self._primary.freeze(True)
        self._wait_slots(FAULT_SLOTS)
        self._primary.freeze(False)

    def late_address(self) -> None:
        self._primary.power_off()
        self._primary.offline("systemctl", "mask", *NETWORK_UNITS)
        self._primary.boot()
        self._wait_slots(FAULT_SLOTS)
        self._primary.must("systemctl", "unmask", *NETWORK_UNITS)
        self._primary.must("systemctl", "start", NETWORK_UNITS[0])

    def cut_link(self) -> None:
        other = self._secondary.address
        self._primary.must("nft", f"table ip cut {{ chain in {{ type filter hook input priority 0; ip saddr {other} drop; }}; "
                                  f"chain out {{ type filter hook output priority 0; ip daddr {other} drop; }}; }}")
        self._wait_slots(FAULT_SLOTS)
        self._primary.must("nft", "delete table ip cut")

    def wrong_clock(self, epochs: int) -> None:
        machine = self._primary
        overrides = [f"/etc/systemd/system/{unit}.d/clock.conf" for unit in (PRIMARY, PROTECTOR)]
        machine.power_off()
        run_program(["cc", "-O2", "-shared", "-fPIC", "-o", machine.path(CLOCK_LIBRARY), ROOT + "/tests/harness/clock_offset.c"], check=True)
        for path in overrides:
            machine.write(path, f"[Service]\nEnvironment=LD_PRELOAD={CLOCK_LIBRARY}\n")
        with open(machine.path(CLOCK_FILE), "wb") as file:
            os.pwrite(file.fileno(), struct.pack("i", epochs * self._time.slots_per_epoch * self._time.slot_ms // 1000), 0)
            machine.boot()
            self._wait_for_node(machine)
            self._wait_slots(SETTLE_SLOTS)
            self._expect(machine.call("grep", "-q", CLOCK_FILE, f"/proc/{machine.show(PRIMARY)['MainPID']}/maps")[0] == 0,
                         "the primary's clock is not shifted")
            os.pwrite(file.fileno(), struct.pack("i", 0), 0)
        for path in overrides:
            os.remove(machine.path(path))

    def full_disk(self) -> None:
        output = self._primary.call("dd", "if=/dev/zero", "of=/var/lib/filler", "bs=1M", "count=513")[1]
        self._expect("No space left" in output, "the disk is not full: " + output)
        self._wait_slots(FAULT_SLOTS)
        self._primary.must("rm", "/var/lib/filler")

    def lost_disk(self) -> None:
        """The plain client starts again at once, without its slashing protection data."""
        self._primary.power_off()
        for folder in ("/etc/holdfast", DATABASE, "/var/lib/holdfast/primary", DATA):
            shutil.rmtree(self._primary.path(folder))
        self._wait_slots(SETTLE_SLOTS)
        self._primary.boot()
        self._wait_for_node(self._primary)
        as_user(self._primary, f"sudo holdfast setup install $(find . -name primary.tar.gz -print -quit) --rejoin --wait {RECOVERY_SECONDS:.0f}s")

    def node_down(self) -> None:
        self._primary.must("systemctl", "kill", "--signal=KILL", BEACON_NODE)
        self._primary.must("systemctl", "stop", BEACON_NODE)
        self._wait_slots(SETTLE_SLOTS)
        self._primary.must("systemctl", "start", BEACON_NODE)

    def node_stuck(self) -> None:
        """Without its execution client, the node responds but imports no block."""
        self._devnet.engines[0].cut()
        self._wait_slots(FAULT_SLOTS)
        self._expect(not self._synced(self._primary), "the beacon node is not stuck")
        self._devnet.engines[0].restore()

    def node_late(self) -> None:
        def delay(data: bytes) -> bytes:
            if b'"method":"engine_newPayload' in data:
                self._notes["delayed_blocks"] = self._notes.get("delayed_blocks", 0) + 1
                time.sleep(IMPORT_DELAY * self._time.slot_ms / 1000)
            return data

        self._devnet.engines[0].filter = delay
        self._wait_slots(LATE_SLOTS)
        self._devnet.engines[0].filter = bytes
        self._expect("delayed_blocks" in self._notes, "no block was delayed")

    def false_slashing(self) -> None:
        """A proxy in front of the primary's node adds one chunk to its event stream."""
        accused = {"attesting_indices": [str(HOLDFAST_KEYS[0])]}
        event = f"event: attester_slashing\ndata: {json.dumps({'attestation_1': accused, 'attestation_2': accused})}\n\n".encode()

        def insert(data: bytes) -> bytes:
            if "accused" in self._notes or not re.match(rb"[0-9a-f]+\r\nevent: head", data):
                return data
            slot = self._notes["accused"] = self._time.slot()
            self._suspension = range(slot, slot + 2 * self._time.slots_per_epoch + 1)
            return b"%x\r\n%b\r\n%b" % (len(event), event, data)

        proxy = Link(OUTSIDE, self._primary.address)
        proxy.port = HTTP_PORT
        self._primary.must("holdfast", "set", "--beacon-nodes", proxy.url)
        self._wait_slots(1)
        proxy.filter = insert
        self._wait_slots(2 * self._time.slots_per_epoch)
        self._primary.must("holdfast", "set", *self._nodes.split())
        self._expect("accused" in self._notes, "no slashing event was sent")

    def power_cut_everywhere(self) -> None:
        for machine in self._machines.values():
            machine.power_off()
        self._wait_slots(1)
        for machine in self._machines.values():
            machine.boot()
        self._wait_for_node(self._primary)
        self._wait_slots(self._time.slots_per_epoch)

    def no_finality(self) -> None:
        """Lasts until the end of the run."""
        self._devnet.finality_client.kill()
        if not self._within(RECOVERY_SECONDS, lambda: self._time.epoch_of(self._reader.head_slot()) - self._reader.checkpoints()[0][0] > 2):
            raise ProcessError("the chain still justifies epochs")

    def power_cut_without_finality(self) -> None:
        self.no_finality()
        justified = self._reader.checkpoints()[0]
        self.power_cut_everywhere()
        self._expect(self._reader.checkpoints()[0] == justified, "the chain has justified an epoch")

    def _count(self) -> None:
        """Follows the chain, and reports each phase as soon as its attestations can no longer be included."""
        assigned, duties, epoch = {}, [], self._time.epoch_of(self._time.slot())
        while not self._finished or self._phases:
            self._time.wait_slot(self._time.first_slot(epoch) + 1, 0.8)
            assigned[epoch] = self._reader.assignments(epoch)
            if epoch - 2 in assigned:
                duties += self._reader.duties(assigned.pop(epoch - 2), {*HOLDFAST_KEYS, *PLAIN_KEYS})
            while self._phases and self._phases[0].slots.stop <= self._time.first_slot(epoch - 1):
                self._report(self._phases.pop(0), duties)
            epoch += 1

    def _report(self, phase: Phase, duties: list[Duty]) -> None:
        ours, plain = ([duty for duty in duties if duty.slot in phase.slots and duty.validator in keys] for keys in CLIENTS.values())
        judged = [duty for duty in ours if not (duty.validator == HOLDFAST_KEYS[0] and duty.slot in self._suspension)]
        problems = excess_losses(judged, plain, len(phase.slots))
        self._figures[phase.name] = {"title": PHASES[phase.name][0], "holds": not problems, "first_slot": phase.slots.start,
                                     "slots": len(phase.slots), **phase.notes, "holdfast": totals(ours), "plain": totals(plain)}
        say(f"{phase.name}: {json.dumps(self._figures[phase.name])}")
        self._expect(not problems, f"{phase.name}: {'; '.join(problems)}")

    def _judge(self, messages: list[SignedMessages]) -> Figures:
        for node in messages:
            node.stop()
        attestations = {one for node in messages for one in node.attestations}
        blocks = {one for node in messages for one in node.blocks}
        offences = slashable(attestations, blocks)
        offences += [f"validator {one['index']} is slashed" for one in self._reader.get("/eth/v1/beacon/states/head/validators")["data"]
                     if one["validator"]["slashed"]]
        self._problems += offences
        self._expect(bool(blocks) and set(HOLDFAST_KEYS) <= {one.validator for one in attestations}, "the nodes reported too few messages")
        self._expect(list(self._figures) == self._options.phases, "not all phases were counted")
        return {"proof": "comparison", "holds": not self._problems, "node": self._reader.get("/eth/v1/node/version")["data"]["version"],
                "slot_ms": self._time.slot_ms, "keys_per_client": len(HOLDFAST_KEYS), "validators": FINALITY_KEYS.stop,
                "messages_checked": len(attestations) + len(blocks), "slashable": len(offences), "phases": self._figures,
                "problems": self._problems}


PHASES: dict[str, tuple[str, Callable[[Comparison], None]]] = {
    "none": ("No fault", Comparison.no_fault),
    "node-late": ("Beacon node late", Comparison.node_late),
    "node-stuck": ("Beacon node stuck", Comparison.node_stuck),
    "node-down": ("Beacon node down", Comparison.node_down),
    "lost-disk": ("Lost disk", Comparison.lost_disk),
    "kill": ("Process killed", Comparison.kill),
    "link": ("Link to the secondary cut", Comparison.cut_link),
    "false-slashing": ("False slashing report (Holdfast only)", Comparison.false_slashing),
    "freeze": ("Machine frozen", Comparison.freeze),
    "full-disk": ("Full disk", Comparison.full_disk),
    "slow-clock": ("Reboot, slow clock (Holdfast's only)", lambda comparison: comparison.wrong_clock(-3)),
    "fast-clock": ("Reboot, fast clock (Holdfast's only)", lambda comparison: comparison.wrong_clock(3)),
    "power": ("Power cut", Comparison.power_cut),
    "late-address": ("Reboot, late address", Comparison.late_address),
    "power-all": ("Power cut everywhere", Comparison.power_cut_everywhere),
    "no-finality": ("No finality", Comparison.no_finality),
    "power-all-no-finality": ("Power cut everywhere, no finality", Comparison.power_cut_without_finality),
}


def render(figures: Figures) -> str:
    """The JSON line as Markdown. Only attestation rewards are shown, because the other duties are assigned by chance."""
    def row(title: str, phases: list[Figures]) -> str:
        def total(client: str, kind: str, name: str) -> int:
            return sum(phase[client][kind][name] for phase in phases)

        def reward(client: str) -> str:
            return f"{total(client, ATTESTATIONS, 'gwei') / max(1, total(client, ATTESTATIONS, 'due')) / 1000:.0f}"

        cells = [", ".join(f"{total(client, kind, 'included')}/{total(client, kind, 'due')}" for client in CLIENTS) for kind in KINDS]
        return "| " + " | ".join([title, *cells, ", ".join(map(reward, CLIENTS))]) + " |"

    phases = list(figures["phases"].values())
    return "\n".join(["| Fault | Attestations: Holdfast, Prysm | Blocks | Sync messages | Reward per attestation due, µETH |", "| --- " * 5 + "|",
                      *(row(phase["title"] + ("" if phase["holds"] else " (failed)"), [phase]) for phase in phases), row("Total", phases),
                      "", f"Slashable messages: {figures['slashable']} of {figures['messages_checked']:,}."])


def arguments() -> argparse.Namespace:
    parser = make_parser("comparison", __doc__)
    parser.add_argument("--programs", metavar="DIR", default=os.environ.get("HOLDFAST_DEVNET_PROGRAMS", ""),
                        help=f"directory with {', '.join(PROGRAMS)}, for the minimal preset (default: HOLDFAST_DEVNET_PROGRAMS)")
    parser.add_argument("--phases", nargs="+", choices=list(PHASES), default=list(PHASES), metavar="NAME",
                        help=f"the phases to run, always in this order: {', '.join(PHASES)} (default: all)")
    parser.set_defaults(archives=True)
    options = parser.parse_args()
    options.phases = [name for name in PHASES if name in options.phases]
    if not all(os.access(os.path.join(options.programs, name), os.X_OK) for name in PROGRAMS):
        parser.error(f"--programs must name a directory with {', '.join(PROGRAMS)}")
    if options.slot_ms <= 0 or options.slot_ms % 1000:
        parser.error("--slot-ms must be a positive multiple of 1000")
    return options


if __name__ == "__main__":
    OPTIONS = arguments()
    sys.exit(conclude("comparison", lambda: prove("comparison", Comparison, OPTIONS)))
