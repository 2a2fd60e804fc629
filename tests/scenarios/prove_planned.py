"""Planned work raises no alarm: migration, growth, an added key, maintenance, an upgrade and leaving, on three booted Debian machines.

The user follows the manual. No notification may be critical, `holdfast check` may print no WRONG, and `holdfast status` must need no
action, until the last key has left.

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
from .prove_witness import WAIT, arguments, as_user, prove

NOTIFIED_WITHIN = 75  # seconds


class Planned(Routine):
    def go(self) -> dict[str, Any]:
        self._slots = {}
        self._install(others=3 * self._options.validators)  # they justify the chain until ours sign
        self._lay_out_keys()
        with Receiver(OUTSIDE) as receiver:
            with self._step("migration"):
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


if __name__ == "__main__":
    OPTIONS = arguments("planned", __doc__)
    sys.exit(conclude("planned", lambda: prove("planned", Planned, OPTIONS)))
