"""A pair and a plain client on a MachineDevnet: prepares them for a fault, and waits for their recovery."""
import dataclasses
import json
import time
from collections.abc import Callable, Sequence
from typing import Any

from . import http_json
from .cluster import ChainTime
from .debian import Machine
from .duty_count import DutyReader, Limit
from .machine_devnet import BEACON_NODE, HTTP_PORT, PLAIN_CLIENT, MachineDevnet
from .processes import ProcessError

LOCAL_NODE = f"http://127.0.0.1:{HTTP_PORT}"
SETTLE_SLOTS = 4
NODE_SYNC_SECONDS = (60.0, 150.0, 150.0)  # for each attempt; a sync without finality is slow
RECOVERY_SECONDS = 240.0


@dataclasses.dataclass
class Phase:
    """One fault and its recovery."""
    name: str
    title: str
    slots: range = range(0)
    notes: dict[str, Any] = dataclasses.field(default_factory=dict)
    limits: list[Limit] = dataclasses.field(default_factory=list)
    holds: list[tuple[str, range]] = dataclasses.field(default_factory=list)  # role and slots
    joint_restart: int | None = None  # its slot
    restart_without_finality: bool = False
    problems: list[str] = dataclasses.field(default_factory=list)

    def expect(self, condition: bool, message: str) -> None:
        if not condition:
            self.problems.append(message)


def on_duty(machine: Machine) -> bool:
    text = machine.call("holdfast", "status", "--json")[1]
    return text.startswith("{") and bool(json.loads(text)["on_duty"])


class ComparisonRig:
    def __init__(self, devnet: MachineDevnet, machines: Sequence[Machine]) -> None:
        self.devnet, self.machines = devnet, machines
        _, self.secondary, self.primary = machines  # the witness comes first
        self.reader = DutyReader([devnet.observer])
        self.time = ChainTime(self.reader.genesis_time, self.reader.slot_ms, self.reader.slots_per_epoch)

    def use_node(self, machine: Machine) -> None:
        """Makes the plain client use that machine's beacon node. After a failover it keeps its other node, so a fault of this one
        would miss it, and a cut link would hit it."""
        journal = self.primary.journal("_SYSTEMD_INVOCATION_ID=" + self.primary.show(PLAIN_CLIENT)["InvocationID"])
        if self.devnet.preferred is not machine or any("Switched" in str(entry["MESSAGE"]) for entry in journal):
            self.devnet.start_plain_client(machine)
            self.wait_slots(SETTLE_SLOTS)

    def wait_slots(self, count: int) -> None:
        self.time.wait_slot(self.time.slot() + count)

    def within(self, seconds: float, condition: Callable[[], bool]) -> bool:
        """Tests the condition once per slot, after that slot's duties."""
        end = time.monotonic() + seconds
        while not condition():
            if time.monotonic() > end:
                return False
            self.time.wait_slot(self.time.slot(time.time() + 0.25 * self.time.slot_ms / 1000), 0.8)
        return True

    def synced(self, machine: Machine) -> bool:
        """Compares roots, because a node without peers reports itself as synced on a branch of its own."""
        url, head = f"http://{machine.address}:{HTTP_PORT}", "/eth/v1/beacon/headers/head"
        try:
            state = http_json.get(url + "/eth/v1/node/syncing", timeout=2)["data"]
            root = http_json.get(url + head, timeout=2)["data"]["root"]
        except http_json.HttpError:
            return False
        return not (state["is_syncing"] or state["is_optimistic"]) and root == self.reader.get(head)["data"]["root"]

    def wait_for_node(self, machine: Machine, phase: Phase) -> None:
        """Prysm sometimes never ends its initial sync, or stays without peers. It is then restarted, which the phase's figures report."""
        for seconds in NODE_SYNC_SECONDS:
            if self.within(seconds, lambda: self.synced(machine)):
                return
            phase.notes["node_restarts"] = phase.notes.get("node_restarts", 0) + 1
            machine.must("systemctl", "kill", "--signal=KILL", BEACON_NODE)
        raise ProcessError(f"the beacon node of {machine.name} does not sync")

    def recover(self, phase: Phase) -> None:
        for machine in (self.primary, self.secondary):
            self.wait_for_node(machine, phase)
        phase.notes["nodes_synced"] = self.time.slot()
        self.primary.must("holdfast", "protection", "wait", "--wait", f"{RECOVERY_SECONDS:.0f}s", timeout=2 * RECOVERY_SECONDS)
        if not self.within(RECOVERY_SECONDS, lambda: self._fail_back(phase)):
            raise ProcessError("the primary does not return to duty:\n" + self.primary.call("holdfast", "status")[1])

    def _fail_back(self, phase: Phase) -> bool:
        """Whether the primary stays on duty. Otherwise the next fault would hit only a standby."""
        if not on_duty(self.primary):
            if self.primary.call("holdfast", "failback")[0] != 0:
                return False
            phase.notes["failbacks"] = phase.notes.get("failbacks", 0) + 1
        self.wait_slots(SETTLE_SLOTS)
        return on_duty(self.primary)
