"""Broken links and a power cut, for a pair and a witness on three booted Debian machines that `holdfast setup pair` installs.

nftables drops the traffic of each link in turn: first all of it, then only the connections that one end opens. Duty may move twice
per link. No attestation may be missed, and at most one block per move. Then the chain stops finalizing, and all machines lose power.
They get their addresses 40 s after they have booted. The services must run again and perform all duties without any command.
The simulated chain runs outside the machines and counts the duties. Every phase is reported, even after one has failed.

Needs root. With HOLDFAST_BIN, the packages are made of those programs, and nothing is compiled. It takes about 10 minutes.
"""
import contextlib
import itertools
import sys
import time
from collections.abc import Iterator
from typing import Any

from harness import http_json
from harness.package_pair import SECONDARY
from harness.package_rig import PREFIX, PRIMARY
from harness.processes import ProcessError
from harness.proof import conclude

from .prove_witness import Proof, arguments, prove

LINK_SLOTS = 6
MOVES_MAX = 2
ADDRESS_DELAY = 40.0
START_SLOTS = 5  # for the services to restart, once they have their addresses
EPHEMERAL_PORTS = 32768


class Outages(Proof):
    def go(self) -> dict[str, Any]:
        self._counted: dict[str, range] = {}
        self._install("--proposals-of-ours", "2", "--others", "256")
        self._set_up("--keystores=~/validator_keys --slashing-protection-file none")
        for one, other in itertools.combinations(self._machines, 2):
            self._break_link(f"no link between {one} and {other}", [(one, other), (other, one)])
        for one, other in itertools.permutations(self._machines, 2):
            self._break_link(f"no connections from {one} to {other}", [(one, other)])
        with self._phase("power cut with late addresses") as figures:
            self._stop_finality()
            self._cut_power()
            figures["restarts"] = self._expect_services()
        self._resume("duties after it, without finality")
        return self._judge()

    @contextlib.contextmanager
    def _phase(self, name: str) -> Iterator[dict[str, Any]]:
        figures: dict[str, Any] = {"holds": True}
        try:
            yield figures
        except ProcessError as error:
            figures["holds"] = False
            self._expect(False, f"{name}: {error}")
        self._figures[name] = figures
        print(f"slot {self._rig.chain.time.slot()}: finished: {name}", file=sys.stderr, flush=True)

    def _break_link(self, name: str, directions: list[tuple[str, str]]) -> None:
        rig = self._rig
        with self._phase(name) as figures:
            rig.wait(lambda: rig.primary.active() or self._primary.call("holdfast", "failback")[0] == 0, 60, "a failback")
            first, before = rig.chain.time.slot() + 1, self._takeovers()
            try:
                for source, target in directions:
                    rule = f"ip saddr {self._machines[source].address} tcp dport < {EPHEMERAL_PORTS} counter drop"
                    self._machines[target].must("nft", "add table ip cut; add chain ip cut in { type filter hook input priority 0; }; "
                                                       "add rule ip cut in " + rule)
                rig.book.sleep_to_slot(first + LINK_SLOTS)
                if any("packets 0 " in self._machines[target].must("nft", "list ruleset") for _, target in directions):
                    raise ProcessError("nftables has dropped nothing")
            finally:
                for _, target in directions:
                    self._machines[target].must("nft", "delete table ip cut")
            self._counted[name] = range(first, first + LINK_SLOTS + 1)
            rig.book.sleep_to_slot(first + LINK_SLOTS + 1, 0.5)
            figures["moves"] = self._takeovers() - before

    def _takeovers(self) -> int:
        """Since the last boot."""
        return sum(" -> on_duty" in str(entry["MESSAGE"])
                   for machine, unit in ((self._primary, PRIMARY), (self._secondary, SECONDARY))
                   for entry in machine.journal("--boot", "--unit", unit))

    def _justified_epoch(self) -> int:
        response = http_json.get(self._rig.chain.nodes[0] + "/eth/v1/beacon/states/head/finality_checkpoints")
        return int(response["data"]["current_justified"]["epoch"])

    def _stop_finality(self) -> None:
        chain = self._rig.chain
        http_json.post(chain.admin + "/branch", {"branch": 0, "participation": 50})
        self._rig.book.sleep_to_slot(chain.time.first_slot(chain.time.epoch_of(chain.time.slot()) + 2), 0.5)

    def _cut_power(self) -> None:
        for machine in self._machines.values():
            machine.power_off()
        for machine in self._machines.values():
            # As with a VPN, network-online.target does not wait for the address.
            machine.offline("systemctl", "mask", "systemd-networkd.service", "systemd-networkd-wait-online.service")
            machine.boot()
        self._rig.book.sleep_until(time.time() + ADDRESS_DELAY)
        for machine in self._machines.values():
            machine.must("sh", "-ec", f"ip link set host0 up; ip address add {machine.address}{PREFIX} dev host0")

    def _expect_services(self) -> int:
        """Returns how often the instances were restarted."""
        self._rig.book.sleep_to_slot(self._rig.chain.time.slot() + START_SLOTS)
        units = [self._primary.show(PRIMARY), self._secondary.show(SECONDARY)]
        for unit in units:
            if unit["SubState"] not in ("start", "running"):
                raise ProcessError(f"{unit['Id']} is in the state {unit['SubState']}")
        return sum(int(unit["NRestarts"]) for unit in units)

    def _resume(self, name: str) -> None:
        """The protectors refuse attestations for the rest of the epoch in which they start, so the next one is counted."""
        chain = self._rig.chain
        with self._phase(name) as figures:
            justified, epoch = self._justified_epoch(), chain.time.epoch_of(chain.time.slot() + 1) + 1
            self._counted[name] = range(chain.time.first_slot(epoch), chain.time.first_slot(epoch + 1))
            self._rig.book.sleep_to_slot(self._counted[name].stop)
            figures.update(moves=max(0, self._takeovers() - 1), epochs_since_justification=epoch - justified)
            if self._justified_epoch() != justified:
                raise ProcessError("the chain has justified an epoch")

    def _judge(self) -> dict[str, Any]:
        book = self._rig.book
        book.close(self._rig.chain.time.slot() - 1)
        for name, slots in self._counted.items():
            entries, figures = book.of(slots), self._figures[name]
            proposals = [entry.kinds["proposal"] for entry in entries if "proposal" in entry.kinds]
            due, included = sum(entry.due for entry in entries), sum(entry.included for entry in entries)
            blocks_due, blocks = sum(one.expected for one in proposals), sum(one.right for one in proposals)
            figures.update(attestations=f"{included} of {due}", blocks=f"{blocks} of {blocks_due}")
            holds = included == due > 0 and blocks > 0 and blocks_due - blocks <= figures.get("moves", 0) <= MOVES_MAX
            figures["holds"] &= holds
            self._expect(holds, f"{name}: {figures}")
        slashable = self._rig.chain.score()["slashable_pairs"]
        self._expect(slashable == 0, f"{slashable} slashable pairs")
        return {"proof": "outages", "holds": not self._problems, "slot_ms": self._options.slot_ms, "slashable": slashable,
                **self._figures, "problems": self._problems}


if __name__ == "__main__":
    OPTIONS = arguments("outages", __doc__, archives=True, slot_ms=3000)
    sys.exit(conclude("outages", lambda: prove("outages", Outages, OPTIONS)))
