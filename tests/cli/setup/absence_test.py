"""Goal: a pair that returns after hours waits and says so, and a shorter outage costs no wait (invariant S3).
Method: an installed pair with one validator in virtual time."""
import signal

from harness.processes import wait_until
from harness.webhook import Receiver
from installed_pair import BOTH, HOSTS, PairTest
from machine import LONG


class AbsenceTest(PairTest):
    nodes = 2
    validators = 1
    proposals_of_ours = 0

    def pair_words(self, *more: object) -> list[object]:
        self.phone = Receiver()
        return [*super().pair_words(*more), "--notify", self.phone.url]

    def cut_power(self, epochs: int) -> int:
        """Returns the epoch in which the machines boot."""
        for machine in self.machines.values():
            machine.end(signal.SIGKILL)
        epoch: int = self.next_epoch() + epochs
        self.chain.time.wait_slot(self.chain.time.first_slot(epoch))
        for name in HOSTS:
            self.machines[name].begin(*self.install_words(name))
        wait_until(lambda: all(self.get(name, "/healthz").get("ready") for name in BOTH), LONG, "both instances")
        self.assertEqual(self.chain.time.epoch_of(self.chain.time.slot()), epoch)
        return epoch

    def attested(self, first: int, count: int) -> list[int]:
        self.chain.time.wait_slot(self.chain.time.first_slot(first + count) + 2)
        return [self.chain.totals([epoch]).included for epoch in range(first, first + count)]

    def absences(self) -> list[str]:
        return [one["state"] for one in self.phone.received if one.get("code") == "long_absence"]


class Absence(AbsenceTest):
    def test_only_a_long_power_cut_costs_the_full_wait(self) -> None:
        self.install()
        self.assertEqual(self.attested(self.cut_power(28) + 1, 2), [1, 1])
        self.assertEqual(self.absences(), [])
        self.assertEqual(self.attested(self.cut_power(34), 5), [0, 0, 0, 1, 1])
        wait_until(lambda: len(self.absences()) >= 2, LONG, "the all-clear", describe=lambda: str(self.phone.received))
        self.assertEqual(self.absences(), ["open", "resolved"])

    def test_a_restart_just_after_the_first_wait_repeats_none(self) -> None:
        self.chain.time.wait_slot(self.chain.time.first_slot(3))
        self.machines = {name: self.make_machine(name) for name in HOSTS}
        self.holdfast(*self.pair_words("--fee-recipient", "0x" + "ab" * 20))
        installs = []
        for name, machine in self.machines.items():
            installs.append(machine.begin(*self.install_words(name)))
            installs[-1].wait_line(r"^Protector p\d: started", LONG)
        wait_until(lambda: "1 key can sign now" in self.machines["primary"].logs(), LONG, "the end of the wait")
        for install in installs:
            install.kill()
        epoch = self.cut_power(0)
        self.assertEqual(self.attested(epoch + 1, 1), [1])


class OnGnosis(AbsenceTest):
    preset = "gnosis"
    slot_ms = 5000

    def test_an_hour_costs_no_wait(self) -> None:
        self.install()
        hour = 3_600_000 // (self.slot_ms * self.chain.time.slots_per_epoch)
        self.assertEqual(self.attested(self.cut_power(hour) + 1, 2), [1, 1])
