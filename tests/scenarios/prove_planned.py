"""Planned work raises no alarm: migration, growth, an added key, maintenance, an upgrade and leaving, on three booted Debian machines.

The user follows the manual. No notification may be critical, `holdfast check` may print no WRONG, and `holdfast status` must need no
action, until the last key has left.

With --reboots, each machine of a new pair instead gets only `sudo reboot`. Its beacon node stops first, and returns three minutes
after the boot. No duty may be missed, no warning may be sent, and duty must return to the primary by itself.

Needs root. With HOLDFAST_BIN, the packages are made of those programs, and nothing is compiled. It takes about 15 minutes.
"""
import pathlib
import re
import sys
import time
from typing import Any

from harness.debian import Machine
from harness.package_pair import FEE_RECIPIENT
from harness.package_rig import OUTSIDE, next_version
from harness.proof import conclude
from harness.webhook import Receiver

from .prove_routine import Routine
from .prove_witness import WAIT, as_user, make_parser, prove

NOTIFIED_WITHIN = 75  # seconds
NODE_STOPS_EARLIER = 3
MACHINE_DOWN = 90  # longer than NOTIFIED_WITHIN
NODE_START = 180


class Planned(Routine):
    def go(self) -> dict[str, Any]:
        self._slots = {}
        self._install(others=3 * self._options.validators)  # they justify the chain until ours sign
        self._lay_out_keys()
        with Receiver(OUTSIDE) as receiver:
            self._migrate(f"http://{OUTSIDE}:{receiver.server_port}/")
            with self._step("growth"):
                self._make_pair(f"sudo holdfast setup grow --address {self._primary.address} --secondary {self._secondary.address} "
                                f"--witness {self._witness.address}")
                self._expect_calm(self._primary, self._secondary)
            with self._step("add a key"):
                self._run(self._primary, "keys add --from new_keys --new-validators")
                self._expect_calm(self._primary, self._secondary)
                self._diagnosed(self._secondary, f"Signing: +yes, by primary, for {self._options.validators} active")
            with self._step("maintenance"):
                self._maintain()
            with self._step("upgrade"):
                self._upgrade()
            self._rig.book.close(self._rig.chain.time.slot())
            as_user(self._primary, "sudo holdfast keys delete --all --to leaving")
            time.sleep(NOTIFIED_WITHIN)
            self._expect_calm(self._primary, self._secondary, action="All keys were deleted")
        print(*receiver.received, sep="\n", file=sys.stderr)
        self._expect({one["instance"] for one in receiver.received} >= {"primary", "secondary"}, "an instance sent no notification")
        self._problems += [str(one) for one in receiver.received if one["severity"] == "critical"]
        return self._judge() | {"proof": "planned"}

    def _expect_calm(self, *machines: Machine, action: str = "none") -> None:
        for machine in machines:
            check, status = (machine.call("holdfast", command)[1] for command in ("check", "status"))
            self._expect("WRONG" not in check, f"{machine.name}: {check}")
            self._expect(re.search(f"Action: +{action}", status) is not None, f"{machine.name}: {status}")

    def _migrate(self, url: str) -> None:
        """The chain's first two epochs would have no wait."""
        self._rig.chain.time.wait_slot(self._rig.chain.time.first_slot(2))
        setup = ("sudo holdfast setup --yes --keystores=~/lighthouse/validators --slashing-protection-file slashing_protection.json "
                 f"--fee-recipient {FEE_RECIPIENT} {self._nodes}")
        as_user(self._primary, setup + " --start print")
        with pathlib.Path(self._primary.path("/etc/holdfast/primary.toml")).open("a", encoding="utf-8") as file:
            file.write(f'notify = ["{url}"]\n')
        as_user(self._primary, setup + " --wait 5s || true")
        self._expect_calm(self._primary)
        as_user(self._primary, setup)
        self._rig.begin_book()

    def _maintain(self) -> None:
        # If the added key reached the secondary in a later epoch, its doppelganger check ends later there.
        self._diagnosed(self._secondary, "Failover: +ready")
        self._run(self._primary, "failover")
        self._run(self._primary, "pause --for 1h")
        self._primary.begin_reboot()
        self._rig.wait(self._primary.is_down, WAIT, "the primary's machine to shut down")
        self._rig.book.sleep_to_slot(self._rig.chain.time.slot() + NOTIFIED_WITHIN * 1000 // self._options.slot_ms)
        self._expect_calm(self._secondary)
        self._primary.boot()
        self._run(self._secondary, "protection wait")
        self._run(self._secondary, "resume")
        self._wait_until_whole()
        self._expect_calm(self._primary, self._secondary)

    def _upgrade(self) -> None:
        self._rig.publish(next_version(self._rig.packages, self._primary.path("/var/tmp/next")))
        for machine in self._machines.values():
            if machine is self._primary:
                self._diagnosed(self._secondary, "Failover: +ready")
                self._run(self._secondary, "failover")
            for command in ("update", "dist-upgrade"):
                self._rig.apt(command, machine=machine)
                self._rig.book.turn()
            self._run(self._secondary, "protection wait")
        self._wait_until_whole()
        self._expect_calm(self._primary, self._secondary)


class Reboots(Routine):
    def go(self) -> dict[str, Any]:
        self._slots = {}
        self._install("--proposals-of-ours", "6", others=3 * self._options.validators)
        self._set_up("--keystores=~/validator_keys --slashing-protection-file none")
        nodes = {"secondary": 1, "primary": 0}
        with Receiver(OUTSIDE) as receiver:
            for name, node in nodes.items():
                machine = self._machines[name]
                self._run(machine, f"set --beacon-nodes {self._rig.chain.nodes[node]}")
                with pathlib.Path(machine.path(f"/etc/holdfast/{name}.toml")).open("a", encoding="utf-8") as file:
                    file.write(f'notify = ["http://{OUTSIDE}:{receiver.server_port}/"]\n')
                machine.must("systemctl", "restart", f"holdfast-{name}", timeout=WAIT)
                self._wait_until_whole()
            receiver.received.clear()
            self._rig.begin_book()
            for name in ("primary", "secondary", "witness"):
                with self._step(f"reboot the {name}"):
                    self._reboot_machine(self._machines[name], nodes.get(name))
            figures = self._judge()
        print(*receiver.received, sep="\n", file=sys.stderr)
        self._expect({one["instance"] for one in receiver.of("takeover")} == nodes.keys(), "an instance did not notify its takeover")
        self._problems += [str(one) for one in receiver.received if one["severity"] != "info"]
        return figures | {"proof": "planned", "holds": not self._problems, "problems": self._problems[:20]}

    def _pass(self, seconds: int) -> None:
        end = time.monotonic() + seconds
        self._rig.wait(lambda: time.monotonic() >= end, WAIT, f"{seconds} s to pass")

    def _wait_until_safe(self, machine: Machine) -> None:
        self._poll(machine, "sh", "-c", "holdfast status | grep 'restart: safe now'")

    def _reboot_machine(self, machine: Machine, node: int | None) -> None:
        self._wait_until_safe(machine)
        if node is not None:
            self._rig.chain.faults(node, down=True)
            time.sleep(NODE_STOPS_EARLIER)
        machine.begin_reboot()
        self._rig.wait(machine.is_down, WAIT, f"{machine.name} to shut down")
        self._pass(MACHINE_DOWN)
        machine.boot()
        if node is not None:
            self._pass(NODE_START)
            self._rig.chain.faults(node)
        self._rig.wait(self._rig.primary.active, WAIT, "duty to return to the primary")
        for one in self._machines.values():
            self._wait_until_safe(one)


if __name__ == "__main__":
    PARSER = make_parser("planned", __doc__)
    PARSER.add_argument("--validators", type=int, default=16, metavar="N", help="how many (default 16)")
    PARSER.add_argument("--reboots", action="store_true", help="only reboot each machine; takes about 25 minutes")
    OPTIONS = PARSER.parse_args()
    OPTIONS.archives = OPTIONS.reboots
    sys.exit(conclude("planned", lambda: prove("planned", Reboots if OPTIONS.reboots else Planned, OPTIONS)))
