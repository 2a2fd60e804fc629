"""One case of `scripts/prove disk-faults`, in a process of its own: FAULT DUTY CORES NUMBER. Prints its results as JSON."""

import json
import os
import sys
from typing import Any

from harness import clock
from harness.faulty_disk import FaultyDisk
from harness.processes import wait_until
from harness.webhook import Receiver
from installed_pair import HOSTS, PairTest
from machine import FEE_RECIPIENT, LONG

CODES = {
    "hung": "disk_slow",
    "slow": "disk_slow",
    "full": "disk_full",
    "read-only": "data_dir_read_only",
    "log": "log_blocked",
}
PLACES = {
    "primary": "primary's machine",
    "secondary": "secondary's machine",
    "witness": "witness",
}
LOST_SLOTS_MAX = 3
MESSAGE_WAIT = 120
# After the first message, for a second one. A witness's blocked log causes none, and is watched for this long.
QUIET_SLOTS = 5


class DiskFaultCase(PairTest):
    simulated = False
    slot_ms = 4000
    nodes = 2
    validators = 16
    proposals_of_ours = 0

    def prepare(self) -> None:
        self.disk = FaultyDisk(self.run_)
        os.environ.update(self.disk.environment)
        self.receiver = Receiver()
        self.alarm_options = ("--notify", self.receiver.url, "--external-monitoring")

    def warnings(self) -> list[dict[str, Any]]:
        return [one for one in self.receiver.received if one["severity"] != "info"]

    def is_settled(self, duty: str) -> bool:
        status = self.get(duty, "/status")
        return bool(self.get(duty, "/healthz").get("on_duty")) and not any(
            not one.get("advisory") and one["code"] != "missed_duties"
            for one in status.get("problems", [{"code": ""}])
        )

    def settle(self, duty: str) -> None:
        wait_until(
            lambda: self.is_settled(duty),
            LONG,
            f"the {duty} to be on duty without a problem",
            self.next_slot,
            lambda: self.instance(duty, "status"),
        )
        self.receiver.received.clear()

    def observe(self, fault: str, name: str, expects_message: bool) -> dict[str, Any]:
        """Applies the fault to a machine until the operator has been told, and counts the slots that lose an attestation."""
        slot, lost, quiet = self.next_slot(), 0, 0
        deadline = clock.now() + MESSAGE_WAIT
        with self.disk.fault(fault, self.machines[name].root):
            while quiet < QUIET_SLOTS and clock.now() < deadline:
                score = self.after(slot)
                lost += score.included < score.due
                quiet += bool(self.warnings()) or not expects_message
                slot += 1
            messages = self.warnings()
        return {
            "machine": name,
            "lost_slots": lost,
            "codes": [one["code"] for one in messages],
            "texts": [one["text"] for one in messages],
        }

    def run_pair(self, fault: str, duty: str) -> list[dict[str, Any]]:
        self.install()
        self.settle("primary")
        if duty == "secondary":
            self.instance("secondary", "failover")
        results = []
        # The machine on duty comes last, because its fault may move duty.
        for name in sorted(PLACES, key=lambda one: one == duty):
            self.settle(duty)
            codes = [] if (fault, name) == ("log", "witness") else [CODES[fault]]
            result = self.observe(fault, name, bool(codes))
            is_true = all(
                PLACES[name] in text and "not working" not in text
                for text in result["texts"]
            )
            results.append(
                result
                | {
                    "holds": result["lost_slots"] <= LOST_SLOTS_MAX
                    and result["codes"] == codes
                    and is_true
                }
            )
        return results

    def run_single(self, fault: str) -> list[dict[str, Any]]:
        machine = self.make_machine("primary")
        self.machines = {"primary": machine}
        machine.holdfast(
            "setup",
            "--yes",
            "--beacon-nodes",
            self.chain.nodes[0],
            "--keystores",
            self.keystores,
            "--fee-recipient",
            FEE_RECIPIENT,
            "--slashing-protection-file",
            "none",
            *machine.ports(),
            *self.alarm_options,
        )
        self.settle("primary")
        result = self.observe(fault, "primary", True)
        self.settle("primary")
        # A slow disk may still be fast enough.
        is_true = all(
            ("not working" in text) == (result["lost_slots"] > LOST_SLOTS_MAX)
            for text in result["texts"]
        )
        return [result | {"holds": result["codes"] == [CODES[fault]] and is_true}]


def main(fault: str, duty: str, cores: str, number: str) -> None:
    # Cases run at the same time, so each has its own addresses, and they take turns in choosing cores.
    HOSTS.update(
        {
            name: host.replace("127.0.0.", f"127.0.{int(number) + 1}.")
            for name, host in HOSTS.items()
        }
    )
    allowed = sorted(os.sched_getaffinity(0))
    os.sched_setaffinity(
        0, {allowed[(int(number) // 2 + i) % len(allowed)] for i in range(int(cores))}
    )
    case = DiskFaultCase()
    try:
        case.setUp()
        case.prepare()
        results = (
            case.run_single(fault) if duty == "single" else case.run_pair(fault, duty)
        )
        case.tearDown()
    finally:
        case.doCleanups()
    print(json.dumps(results))


if __name__ == "__main__":
    main(*sys.argv[1:])
