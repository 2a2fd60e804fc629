"""A hold and an acceptance survive lost disks and restarts, and the operator can correct a wrong acceptance (invariant S6)."""
import pathlib

from harness.cluster import Instance
from harness.rig import (
    check_of,
)
from harness.split_pair import START, hold_of
from split_case import SplitTest


class WithWitness(SplitTest):
    members = 3
    quorum = 2

    def hold_at_primary(self) -> None:
        self.until(12)
        self.split(0)
        self.until(28)
        self.assertEqual(hold_of(self.primary), "critical")

    def accept_at_secondary(self) -> None:
        self.until(12)
        self.split(0, valid_blocks=100)
        self.until(28)
        self.secondary.must("accept-branch")
        self.assert_attests(31, 36)
        self.assertEqual(len(self.receiver.of("branch_accepted")), 1)

    def test_a_restored_data_directory_ends_no_hold(self) -> None:
        self.until(8)
        snapshot = self.file_of(self.primary).read_text()
        self.hold_at_primary()
        self.secondary.kill()
        self.primary.kill()
        self.file_of(self.primary).write_text(snapshot)
        self.branch(1, participation=100)
        for protector in self.protectors:
            protector.kill()
            protector.launch()
        self.primary.start()
        self.assert_held(32, 70)
        self.assertEqual((hold_of(self.primary), "info" in self.notified()), ("critical", False))

    def damage_disk(self, instance: Instance) -> None:
        """The protector on the instance's machine responds first."""
        protector = self.protectors[self.pair.both.index(instance)]
        instance.kill()
        protector.kill()
        for file in self.file_of(instance), pathlib.Path(protector.data, "split-states.json"):
            file.write_text("")
        protector.launch().ready()
        instance.start()

    def test_a_damaged_disk_ends_no_hold(self) -> None:
        self.hold_at_primary()
        self.branch(1, participation=100)
        self.until(34)
        self.damage_disk(self.primary)
        self.assert_held(32, 70)
        self.assertEqual(hold_of(self.primary), "critical")

    def test_a_damaged_disk_ends_no_acceptance(self) -> None:
        self.accept_at_secondary()
        self.chain.faults(0, down=True)
        self.damage_disk(self.secondary)
        self.until(40)
        self.assertIn("has accepted", check_of(self.secondary.health(), "chain_split")["detail"])

    def test_an_instance_without_a_data_directory_keeps_its_hold(self) -> None:
        at = self.primary.argv.index("--data-dir")
        del self.primary.argv[at:at + 2]
        self.restart(self.primary)
        self.hold_at_primary()
        self.secondary.kill()
        self.restart(self.primary)
        self.assert_held(32, 40)
        self.assertEqual(hold_of(self.primary), "critical")

    def test_the_hold_returns_when_both_nodes_follow_the_rejected_branch(self) -> None:
        self.accept_at_secondary()
        self.branch(1, nodes=[0, 1], participation=100)
        self.assert_held(37, 52)
        self.assertEqual([hold_of(instance) for instance in self.pair.both], ["critical", "critical"])
        self.assertIn("branch that the operator accepted", check_of(self.secondary.health(), "chain_split")["detail"])
        self.branch(0, nodes=[0, 1])
        self.assert_attests(55, 60)
        self.assertEqual([hold_of(instance) for instance in self.pair.both], ["none", "none"])

    def test_a_restarted_primary_leaves_duty_with_the_accepted_secondary(self) -> None:
        self.until(4)
        self.split(0, valid_blocks=25)
        self.until(34)
        self.secondary.must("accept-branch")
        self.until(37)
        generation = self.secondary.health()["generation"]
        for slot in range(38, 50, 2):
            self.chain.time.wait_slot(START + slot, slot % 7 / 7)
            self.restart(self.primary)
        self.until(51)
        self.assertEqual((self.pair.holder(), self.secondary.health()["generation"]), (self.secondary, generation))

    def test_an_accepted_block_does_not_cover_the_branch_with_its_invalid_payload(self) -> None:
        self.until(12)
        self.branch(1, nodes=[0], participation=75, block_percent=100, invalid_payload=True)
        self.branch(0, participation=25, block_percent=0)
        self.until(24)
        self.primary.must("accept-branch")
        self.until(25)
        self.chain.faults(0, down=True)
        self.until(27)
        self.secondary.must("accept-branch")
        self.branch(1, nodes=[0, 1])
        self.assert_held(32, 44)
        self.assertEqual(hold_of(self.secondary), "critical")


class WrongMachine(SplitTest):
    """The operator runs accept-branch at the primary, whose node is on the invalid branch."""

    validators = 1

    def begin_hold(self, valid_blocks: int) -> None:
        self.until(2)
        self.split(0, valid_blocks=valid_blocks)
        self.until(7)

    def assert_primary_holds_when_its_node_returns(self) -> None:
        self.chain.faults(0)
        self.until(22)
        self.assertEqual([hold_of(instance) for instance in self.pair.both], ["critical", "young"])

    def test_the_branch_of_a_stopped_node_is_refused(self) -> None:
        self.begin_hold(100)
        self.chain.faults(0, down=True)
        self.until(9)
        self.assertIn("follows no branch", self.holdfast("accept-branch", "--socket", self.primary.socket, code=1))

    def test_an_instance_without_a_hold_can_correct_the_choice(self) -> None:
        self.begin_hold(0)
        self.primary.must("accept-branch")
        self.chain.faults(0, down=True)
        self.until(9)
        self.secondary.must("accept-branch")
        self.assert_primary_holds_when_its_node_returns()

    def test_a_correction_reaches_an_instance_that_was_down(self) -> None:
        self.begin_hold(100)
        self.primary.must("accept-branch")
        self.primary.kill()
        self.until(9)
        self.secondary.must("accept-branch")
        self.restart(self.secondary)
        self.primary.start()
        self.assert_primary_holds_when_its_node_returns()
