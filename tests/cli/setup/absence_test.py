"""Goal: a pair that returns after hours waits and says so, and a shorter outage costs no wait. It halts the keys that another client
has used meanwhile, and no others (invariant S3). Method: an installed pair in virtual time."""
import os
import pathlib
import re
import shutil
import signal

from harness import http_json
from harness.cluster import Primary
from harness.processes import wait_until
from harness.rig import NO_DETECTION
from harness.webhook import Receiver
from installed_pair import BOTH, HOSTS, PairTest
from machine import FEE_RECIPIENT, LONG

DAY = 225  # in mainnet's epochs


class AbsenceTest(PairTest):
    nodes = 2
    validators = 1
    proposals_of_ours = 0

    def pair_words(self, *more: object) -> list[object]:
        self.phone = Receiver()
        return [*super().pair_words(*more), "--notify", self.phone.url]

    def cut_power(self, epochs: int) -> int:
        """Returns the epoch in which the machines boot."""
        self.switch_off()
        return self.boot_after(epochs)

    def switch_off(self) -> None:
        for machine in self.machines.values():
            machine.end(signal.SIGKILL)

    def wait_epochs(self, epochs: int) -> int:
        epoch: int = self.next_epoch() + epochs
        self.chain.time.wait_slot(self.chain.time.first_slot(epoch))
        return epoch

    def boot_after(self, epochs: int, instances: tuple[str, ...] = BOTH) -> int:
        epoch = self.wait_epochs(epochs)
        for name in HOSTS:
            if name == "witness" or name in instances:
                self.machines[name].begin(*self.install_words(name))
        wait_until(lambda: all(self.get(name, "/healthz").get("ready") for name in instances), LONG, "the instances")
        self.assertEqual(self.chain.time.epoch_of(self.chain.time.slot()), epoch)
        return epoch

    def attested(self, first: int, count: int) -> list[int]:
        self.chain.time.wait_slot(self.chain.time.first_slot(first + count) + 2)
        return [self.chain.totals([epoch]).included for epoch in range(first, first + count)]

    def looked_back(self, name: str) -> str:
        """The instance's first log line about a look-back."""
        found = re.search(r"looked back for .*", self.machines[name].logs(1000))
        return found[0] if found else ""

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


class IdleKeys(AbsenceTest):
    """As on mainnet, one block earns more than a day's penalties. Validator 0 is in the sync committee."""

    validators = 8
    proposals_of_ours = 4
    sim_options = ("--others", 16384, "--sync-seats", 1)
    epochs_without_secondary = 6  # any number above two outdates its baselines

    def balances(self) -> list[int]:
        return [int(one["balance"]) for one in http_json.get(self.chain.nodes[0] + "/eth/v1/beacon/states/head/validators")["data"]]

    def test_they_resume_after_a_day_whatever_they_earned_before_it(self) -> None:
        self.install()
        self.machines["secondary"].end(signal.SIGKILL)
        epoch = self.wait_epochs(self.epochs_without_secondary)
        before = self.balances()
        for validator, applied in ((1, epoch + 2), (2, epoch + 100)):
            http_json.post(self.chain.admin + "/validator", {"top_up": validator, "gwei": 10**9, "epoch": applied})
        self.chain.time.wait_slot(self.chain.time.first_slot(epoch) + 7)
        booted = self.cut_power(DAY)
        gains = [now - then for now, then in zip(self.balances(), before, strict=True)]
        self.assertTrue(any(0 < gain < 10**8 for gain in gains), "a last block must outweigh the penalties")
        self.assertGreater(min(gains[1:3]), 9 * 10**8)
        self.assertEqual(self.attested(booted, 4), [0, 0, 0, 8])
        self.assertIn("8 keys, 8 with a balance from that time, and with rewards: 0 signs", self.looked_back("primary"))
        self.assertIn("8 keys, 0 with a balance from that time, and with rewards: 0 signs", self.looked_back("secondary"))


class OtherClient(AbsenceTest):
    """The pair is switched off, and validators 0 to 2 move to a plain client with its own beacon node."""

    nodes = 3
    validators = 4

    def use_keys_elsewhere(self) -> Primary:
        """Returns the other client, which a power cut has just stopped."""
        database = self.make_cluster("other").start()
        self.holdfast("protection", "enrol", *self.pubkeys(), "--cluster", database.file)
        folder = self.make_directory("other-keys")
        for file in pathlib.Path(self.keystores).glob("keystore-000[012].*"):
            shutil.copy(file, folder)
        self.install()
        self.wait_epochs(2)
        self.switch_off()
        self.wait_epochs(1)
        # Its late node makes it vote for other heads than the pair.
        self.chain.faults(2, lag_ms=self.slot_ms * 6 // 10)
        other = Primary(self.run_, [self.chain.nodes[2]], folder, database, [*NO_DETECTION, "--fee-recipient", FEE_RECIPIENT], instance="other")
        self.assertEqual(self.attested(self.wait_epochs(30), 1), [3])
        other.kill()
        return other

    def assert_safe_return_beside(self, other: Primary) -> None:
        """The pair boots, and the other client follows once the wait is over."""
        self.boot_after(4)
        self.wait_epochs(2)
        other.start()
        self.assertEqual(self.attested(self.next_epoch() + 1, 2), [4, 4])
        self.assertEqual(self.chain.score()["slashable"], [])

    def test_balances_reveal_a_client_that_starts_after_the_wait(self) -> None:
        other = self.use_keys_elsewhere()
        self.assert_safe_return_beside(other)
        self.assertIn("4 keys, 4 with a balance from that time, and with rewards: 3 signs", self.looked_back("primary"))
        self.assertRegex(self.cluster_command("primary", "halts"), r"the balance of validator [012] shows that it has attested")

    def test_a_moved_key_whose_deposit_hides_its_sign_is_halted_with_the_others(self) -> None:
        other = self.use_keys_elsewhere()
        http_json.post(self.chain.admin + "/validator", {"top_up": 2, "gwei": 10**9, "epoch": self.next_epoch() + 1})
        self.assert_safe_return_beside(other)
        self.assertIn("and with rewards: 2 signs", self.looked_back("primary"))
        self.assertIn("second_signer (3 keys)", self.cluster_command("primary", "halts"))

    def test_balances_reveal_it_although_later_penalties_outweigh_its_rewards(self) -> None:
        self.use_keys_elsewhere()
        self.assertEqual(self.attested(self.boot_after(40) + 3, 1), [1])

    def test_rewards_reveal_it_without_a_baseline_and_a_lift_ends_the_halt(self) -> None:
        self.use_keys_elsewhere()
        for file in pathlib.Path(self.machines["secondary"].root).rglob("balances.json"):
            os.remove(file)
        self.assertEqual(self.attested(self.boot_after(2, ("secondary",)) + 3, 1), [1])
        self.assertIn("4 keys, 0 with a balance from that time, and with rewards: 3 signs", self.looked_back("secondary"))
        self.assertRegex(self.cluster_command("secondary", "halts", code=3), r"validator [012] earned an attestation reward in epoch")
        self.cluster_command("secondary", "lift", "--all", code=3)
        # The primary returns with its baselines from before the absence.
        self.assertEqual(self.attested(self.cut_power(0) + 3, 1), [4])


class OnGnosis(AbsenceTest):
    preset = "gnosis"
    slot_ms = 5000

    def test_an_hour_costs_no_wait(self) -> None:
        self.install()
        hour = 3_600_000 // (self.slot_ms * self.chain.time.slots_per_epoch)
        self.assertEqual(self.attested(self.cut_power(hour) + 1, 2), [1, 1])
