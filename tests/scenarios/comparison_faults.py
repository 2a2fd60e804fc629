"""The faults of `scripts/prove comparison`. Each function causes one, and removes its cause before it returns."""
import dataclasses
import functools
import json
import os
import re
import shutil
import struct
import time
from collections.abc import Callable

from harness import http_json
from harness.accepted_limits import denied_slashing
from harness.comparison_rig import (
    LOCAL_NODE,
    RECOVERY_SECONDS,
    SETTLE_SLOTS,
    ComparisonRig,
    Phase,
    on_duty,
)
from harness.link import Link
from harness.machine_devnet import (
    BEACON_NODE,
    DATA,
    HOLDFAST_KEYS,
    HTTP_PORT,
    PLAIN_CLIENT,
    PLAIN_KEYS,
)
from harness.package_rig import DATABASE, OUTSIDE, PRIMARY, PROTECTOR
from harness.processes import ROOT, ProcessError, run_program, wait_until

from .prove_witness import as_user

FAULT_SLOTS = 10  # more than an epoch
LATE_SLOTS = 20  # more than the outcome window
IMPORT_DELAY = 0.35  # of a slot: just after attestations are due
CLOCK_LIBRARY, CLOCK_FILE = "/usr/lib/clock_offset.so", "/etc/clock-offset"
NETWORK_UNITS = ("systemd-networkd.service", "systemd-networkd-wait-online.service")


def no_fault(rig: ComparisonRig, phase: Phase) -> None:
    rig.wait_slots(FAULT_SLOTS)


def kill(rig: ComparisonRig, phase: Phase) -> None:
    rig.primary.must("systemctl", "kill", "--signal=KILL", PRIMARY, PLAIN_CLIENT)
    rig.wait_slots(SETTLE_SLOTS)


def power_cut(rig: ComparisonRig, phase: Phase) -> None:
    rig.primary.power_off()
    rig.wait_slots(FAULT_SLOTS)
    rig.primary.boot()


def freeze(rig: ComparisonRig, phase: Phase) -> None:
    rig.primary.freeze(True)
    rig.wait_slots(FAULT_SLOTS)
    rig.primary.freeze(False)


def late_address(rig: ComparisonRig, phase: Phase) -> None:
    rig.primary.power_off()
    rig.primary.offline("systemctl", "mask", *NETWORK_UNITS)
    rig.primary.boot()
    rig.wait_slots(FAULT_SLOTS)
    rig.primary.must("systemctl", "unmask", *NETWORK_UNITS)
    rig.primary.must("systemctl", "start", NETWORK_UNITS[0])


def cut_link(rig: ComparisonRig, phase: Phase) -> None:
    other = rig.secondary.address
    rig.primary.must("nft", f"table ip cut {{ chain in {{ type filter hook input priority 0; ip saddr {other} drop; }}; "
                            f"chain out {{ type filter hook output priority 0; ip daddr {other} drop; }}; }}")
    rig.wait_slots(FAULT_SLOTS)
    rig.primary.must("nft", "delete table ip cut")


def wrong_clock(rig: ComparisonRig, phase: Phase, epochs: int) -> None:
    machine = rig.primary
    overrides = [f"/etc/systemd/system/{unit}.d/clock.conf" for unit in (PRIMARY, PROTECTOR)]
    machine.power_off()
    run_program(["cc", "-O2", "-shared", "-fPIC", "-o", machine.path(CLOCK_LIBRARY), ROOT + "/tests/harness/clock_offset.c"], check=True)
    for path in overrides:
        machine.write(path, f"[Service]\nEnvironment=LD_PRELOAD={CLOCK_LIBRARY}\n")
    with open(machine.path(CLOCK_FILE), "wb") as file:
        os.pwrite(file.fileno(), struct.pack("i", epochs * rig.time.slots_per_epoch * rig.time.slot_ms // 1000), 0)
        machine.boot()
        rig.wait_for_node(machine, phase)
        rig.wait_slots(SETTLE_SLOTS)
        phase.expect(machine.call("grep", "-q", CLOCK_FILE, f"/proc/{machine.show(PRIMARY)['MainPID']}/maps")[0] == 0,
                     "the primary's clock is not shifted")
        os.pwrite(file.fileno(), struct.pack("i", 0), 0)
    for path in overrides:
        os.remove(machine.path(path))


def full_disk(rig: ComparisonRig, phase: Phase) -> None:
    """The repair includes a restart of the beacon node, because with 4 s slots Prysm fetches missed blocks too slowly to catch up."""
    output = rig.primary.call("dd", "if=/dev/zero", "of=/var/lib/filler", "bs=1M", "count=513")[1]
    phase.expect("No space left" in output, "the disk is not full: " + output)
    rig.wait_slots(FAULT_SLOTS)
    rig.primary.must("rm", "/var/lib/filler")
    rig.primary.must("systemctl", "kill", "--signal=KILL", BEACON_NODE)
    rig.wait_slots(1)


def lost_disk(rig: ComparisonRig, phase: Phase) -> None:
    """The plain client starts again at once, without its slashing protection data."""
    rig.primary.power_off()
    for folder in ("/etc/holdfast", DATABASE, "/var/lib/holdfast/primary", DATA):
        shutil.rmtree(rig.primary.path(folder))
    rig.wait_slots(SETTLE_SLOTS)
    rig.primary.boot()
    rig.wait_for_node(rig.primary, phase)
    as_user(rig.primary, f"sudo holdfast setup install $(find . -name primary.tar.gz -print -quit) --rejoin --wait {RECOVERY_SECONDS:.0f}s")


def node_down(rig: ComparisonRig, phase: Phase) -> None:
    rig.primary.must("systemctl", "kill", "--signal=KILL", BEACON_NODE)
    rig.primary.must("systemctl", "stop", BEACON_NODE)
    rig.wait_slots(SETTLE_SLOTS)
    rig.primary.must("systemctl", "start", BEACON_NODE)


def node_stuck(rig: ComparisonRig, phase: Phase) -> None:
    """Without the link to its execution client, the node responds but imports no block."""
    rig.devnet.engines[0].cut()
    rig.wait_slots(FAULT_SLOTS)
    phase.expect(not rig.synced(rig.primary), "the beacon node is not stuck")
    rig.devnet.engines[0].restore()


def stop_execution_client(rig: ComparisonRig, phase: Phase) -> None:
    """Hits the node that the plain client and the instance on duty use."""
    machine = rig.devnet.preferred
    phase.expect(on_duty(machine), "the fault hit the standby")
    with rig.devnet.execution_client_stopped(machine):
        rig.wait_slots(FAULT_SLOTS)
        phase.expect(not rig.synced(machine), "the beacon node is not stuck")


def node_without_peers(rig: ComparisonRig, phase: Phase) -> None:
    """Drops the node's P2P traffic until it has lost all peers. It builds on its own head until it notices that."""
    def alone() -> bool:
        return int(http_json.get(rig.devnet.urls[0] + "/eth/v1/node/peer_count")["data"]["connected"]) == 0

    rules = " ".join(f"tcp {end} {port} drop;" for end in ("sport", "dport") for port in rig.devnet.p2p_ports)
    rig.primary.must("nft", f"table ip p2p {{ chain in {{ type filter hook input priority 0; {rules} }}; "
                            f"chain out {{ type filter hook output priority 0; {rules} }}; }}")
    rig.wait_slots(FAULT_SLOTS)
    phase.expect(rig.within(RECOVERY_SECONDS, alone), "the beacon node still has peers")
    rig.wait_slots(SETTLE_SLOTS)
    rig.primary.must("nft", "delete table ip p2p")


def node_late(rig: ComparisonRig, phase: Phase) -> None:
    def delay(data: bytes) -> bytes:
        if b'"method":"engine_newPayload' in data:
            phase.notes["delayed_blocks"] = phase.notes.get("delayed_blocks", 0) + 1
            time.sleep(IMPORT_DELAY * rig.time.slot_ms / 1000)
        return data

    rig.devnet.engines[0].filter = delay
    rig.wait_slots(LATE_SLOTS)
    rig.devnet.engines[0].filter = bytes
    phase.expect("delayed_blocks" in phase.notes, "no block was delayed")


def false_slashing(rig: ComparisonRig, phase: Phase) -> None:
    """A proxy in front of the primary's node adds one chunk to its event stream."""
    accused = {"attesting_indices": [str(HOLDFAST_KEYS[0])]}
    event = f"event: attester_slashing\ndata: {json.dumps({'attestation_1': accused, 'attestation_2': accused})}\n\n".encode()

    def insert(data: bytes) -> bytes:
        if "accused" in phase.notes or not re.match(rb"[0-9a-f]+\r\nevent: head", data):
            return data
        slot = phase.notes["accused"] = rig.time.slot()
        phase.limits.append(denied_slashing(HOLDFAST_KEYS[0], slot, rig.time.slots_per_epoch))
        return b"%x\r\n%b\r\n%b" % (len(event), event, data)

    proxy = Link(OUTSIDE, rig.primary.address)
    proxy.port = HTTP_PORT
    rig.primary.must("holdfast", "set", "--beacon-nodes", proxy.url)
    rig.wait_slots(1)
    proxy.filter = insert
    rig.wait_slots(2 * rig.time.slots_per_epoch)
    rig.primary.must("holdfast", "set", "--beacon-nodes", LOCAL_NODE)
    phase.expect("accused" in phase.notes, "no slashing event was sent")


def power_cut_everywhere(rig: ComparisonRig, phase: Phase) -> None:
    for machine in rig.machines:
        machine.power_off()
    rig.wait_slots(1)
    for machine in rig.machines:
        machine.boot()
    for machine in rig.machines:
        machine.must("systemctl", "start", "basic.target")
    wait_until(lambda: all(machine.show(PROTECTOR)["ActiveState"] == "active" for machine in rig.machines), RECOVERY_SECONDS, "the protectors")
    phase.joint_restart = rig.time.slot()
    rig.wait_for_node(rig.primary, phase)
    rig.wait_slots(rig.time.slots_per_epoch)


def no_finality(rig: ComparisonRig, phase: Phase) -> None:
    """Lasts until the end of the run."""
    rig.devnet.finality_client.kill()
    if not rig.within(RECOVERY_SECONDS, lambda: rig.time.epoch_of(rig.reader.head_slot()) - rig.reader.checkpoints()[0][0] > 2):
        raise ProcessError("the chain still justifies epochs")


def power_cut_without_finality(rig: ComparisonRig, phase: Phase) -> None:
    no_finality(rig, phase)
    phase.restart_without_finality = True
    justified = rig.reader.checkpoints()[0]
    power_cut_everywhere(rig, phase)
    phase.expect(rig.reader.checkpoints()[0] == justified, "the chain has justified an epoch")


def prefer_primary_node(rig: ComparisonRig) -> None:
    if rig.devnet.preferred is not rig.primary:
        use_primary_node(rig)


def use_primary_node(rig: ComparisonRig) -> None:
    rig.use_node(rig.primary)


def use_secondary(rig: ComparisonRig) -> None:
    rig.primary.must("holdfast", "failover")
    rig.use_node(rig.secondary)


def wait_for_plain_proposal(rig: ComparisonRig) -> None:
    """Times the fault so that the plain client proposes in its third slot, which gives an isolated node a private branch."""
    use_primary_node(rig)
    while True:
        slot = rig.time.slot() + 3
        if rig.reader.proposers(rig.time.epoch_of(slot))[slot] in PLAIN_KEYS:
            return
        rig.wait_slots(1)


@dataclasses.dataclass(frozen=True)
class Fault:
    title: str
    cause: Callable[[ComparisonRig, Phase], None]
    prepare: Callable[[ComparisonRig], None] = prefer_primary_node  # its slots belong to no phase


FAULTS = {
    "none": Fault("No fault", no_fault),
    "node-late": Fault("Beacon node late", node_late, use_primary_node),
    "node-stuck": Fault("Beacon node stuck", node_stuck, use_primary_node),
    "execution": Fault("Execution client stopped", stop_execution_client, use_primary_node),
    "secondary": Fault("Secondary on duty, its execution client stopped", stop_execution_client, use_secondary),
    "no-peers": Fault("Beacon node without peers", node_without_peers, wait_for_plain_proposal),
    "node-down": Fault("Beacon node down", node_down, use_primary_node),
    "lost-disk": Fault("Lost disk", lost_disk),
    "kill": Fault("Process killed", kill),
    "link": Fault("Link to the secondary cut", cut_link, use_primary_node),
    "false-slashing": Fault("False slashing report (Holdfast only)", false_slashing),
    "freeze": Fault("Machine frozen", freeze),
    "full-disk": Fault("Full disk", full_disk, use_primary_node),
    "slow-clock": Fault("Reboot, slow clock (Holdfast's only)", functools.partial(wrong_clock, epochs=-3)),
    "fast-clock": Fault("Reboot, fast clock (Holdfast's only)", functools.partial(wrong_clock, epochs=3)),
    "power": Fault("Power cut", power_cut),
    "late-address": Fault("Reboot, late address", late_address),
    "power-all": Fault("Power cut everywhere", power_cut_everywhere),
    "no-finality": Fault("No finality", no_finality),
    "power-all-no-finality": Fault("Power cut everywhere, no finality", power_cut_without_finality),
}
