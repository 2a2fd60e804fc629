"""A split is detected although a node arrives late or its blocks cannot be read (invariant S6)."""

from harness.rig import (
    check_of,
    slow_blocks,
)
from harness.split_pair import EPOCH, START, hold_of
from split_case import SplitTest


class LateArrival(SplitTest):
    """The primary's node is down when the split begins, and reaches the invalid branch later."""

    def split_without_the_node(self) -> None:
        self.until(8)
        self.chain.faults(0, down=True)
        self.until(12)
        self.branch(1, nodes=[], participation=75, block_percent=75)
        self.branch(0, participation=25, block_percent=25)

    def follow_valid_branch(self, first: int, last: int) -> None:
        """The invalid branch has justified EPOCH and EPOCH + 1 meanwhile."""
        self.split_without_the_node()
        self.until(first)
        self.branch(0, block_percent=100)
        self.branch(1, block_percent=0)
        self.chain.faults(0)
        self.until(last)
        self.assertEqual([hold_of(instance) for instance in self.pair.both], ["none", "none"])

    def reorg(self, valid_blocks: int = 0) -> None:
        self.branch(0, block_percent=valid_blocks)
        self.branch(1, nodes=[0], block_percent=100 - valid_blocks)

    def assert_primary_holds(self, first: int, last: int) -> None:
        self.assertLessEqual(set(self.sources(first, last)), {None, EPOCH - 1})
        self.assertEqual(hold_of(self.primary), "critical")

    def test_after_one_block_of_the_valid_branch(self) -> None:
        self.follow_valid_branch(70, 71)
        self.reorg()
        self.assert_primary_holds(71, 90)

    def test_on_duty_after_many_blocks_of_the_valid_branch(self) -> None:
        self.follow_valid_branch(70, 78)
        self.pair.hand_over(self.primary)
        self.until(82)
        self.reorg()
        self.assert_primary_holds(82, 94)
        self.assertRegex(self.secondary.status()["verdict"]["action"], "primary .* lacks the last block that both followed")
        self.secondary.kill()
        self.restart(self.primary)
        self.assert_primary_holds(82, 104)

    def test_while_the_other_head_is_newer(self) -> None:
        self.follow_valid_branch(70, 78)
        self.pair.hand_over(self.primary)
        self.secondary.must("pause")
        self.reorg(valid_blocks=100)
        self.until(84)
        self.reorg()
        self.assert_primary_holds(78, 95)

    def test_with_slow_headers(self) -> None:
        self.follow_valid_branch(70, 78)
        self.pair.hand_over(self.primary)
        self.chain.faults(0, path_latency_ms={"beacon/headers": 2500})
        self.until(82)
        self.reorg()
        self.assert_primary_holds(82, 94)

    def test_by_checkpoint_sync_past_the_head_of_the_other_node(self) -> None:
        node = self.restart_on_syncing_node(self.primary)
        self.split_without_the_node()
        self.branch(0, block_percent=0)
        self.until(70)
        node.oldest = START + 32
        self.reorg()
        self.chain.faults(0)
        self.assert_primary_holds(70, 84)

    def test_on_duty_while_the_other_head_is_newer(self) -> None:
        """The common block is on both branches, and no hold can begin."""
        self.secondary.must("pause")
        self.until(12)
        self.branch(1, nodes=[], participation=75, block_percent=75)
        self.branch(0, participation=25, block_percent=0)
        self.until(36)
        self.branch(1, block_percent=0)
        self.branch(0, block_percent=100)
        self.chain.faults(0, stuck=True)
        self.until(38)
        self.branch(1, nodes=[0])
        self.chain.faults(0)
        self.assertLessEqual(set(self.sources(38, 42)), {None, EPOCH - 1})

    def test_while_the_instance_is_down(self) -> None:
        self.follow_valid_branch(60, 66)
        self.primary.kill()
        self.reorg()
        self.until(70)
        self.primary.start()
        self.assert_primary_holds(66, 90)

    def test_by_checkpoint_sync(self) -> None:
        node = self.restart_on_syncing_node(self.primary)
        self.split_without_the_node()
        self.until(70)
        node.oldest = START + 32
        self.reorg(valid_blocks=25)
        self.chain.faults(0)
        self.assert_primary_holds(70, 90)


class UnreadableBlocks(SplitTest):
    """The secondary's node is stuck, and the primary's does not serve the blocks that the test needs."""

    def wait_for_the_alarm(self) -> None:
        self.until(24)
        self.chain.faults(0, path_latency_ms=slow_blocks(100_000))
        self.chain.faults(1, stuck=True)
        self.assert_attests(24, 31)
        self.assertEqual((hold_of(self.primary), self.notified()), ("young", []))
        self.assert_held(32, 43)
        self.assertEqual((hold_of(self.primary), self.notified()), ("critical", ["critical"]))
        self.assertRegex(check_of(self.primary.health(), "chain_split")["detail"], "/beacon/(blinded_)?blocks/")
        self.assertIn("HELD", self.secondary.status()["verdict"]["signing_text"])

    def test_it_ends_only_when_the_stuck_node_follows_again(self) -> None:
        self.wait_for_the_alarm()
        self.secondary.kill()
        self.restart(self.primary)
        self.chain.faults(0)
        self.assert_held(32, 48)
        self.chain.faults(1)
        self.secondary.start()
        self.assert_attests(51, 55)
        self.assertEqual(self.notified(), ["critical", "info"])

    def test_the_operator_ends_the_wait(self) -> None:
        self.wait_for_the_alarm()
        self.primary.must("accept-branch")
        self.assert_attests(44, 48)
