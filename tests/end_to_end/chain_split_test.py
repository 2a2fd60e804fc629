"""Duty moves between branches, and no move or short fault locks the validators out of the valid one (invariants A1 and S6)."""
from harness.rig import check_of
from harness.split_pair import hold_of
from split_case import SplitTest

PRIMARY_NODE, SECONDARY_NODE = 0, 1


class ChainSplit(SplitTest):
    def assert_no_lockout(self) -> None:
        self.assert_held(32, 38)
        self.branch(0, nodes=[PRIMARY_NODE, SECONDARY_NODE], block_percent=100)
        self.assert_attests(41, 63)

    def test_the_valid_node_loses_its_peers_before_its_branch_has_a_block(self) -> None:
        self.until(12)
        self.split(SECONDARY_NODE)
        self.chain.faults(PRIMARY_NODE, no_peers=True)
        self.until(24)
        self.assertEqual((self.pair.holder(), hold_of(self.secondary)), (self.secondary, "critical"))
        self.chain.faults(PRIMARY_NODE)
        self.assert_no_lockout()

    def test_duty_leaves_a_minority_branch_and_does_not_return_at_its_next_block(self) -> None:
        self.until(4)
        self.branch(1, nodes=[PRIMARY_NODE], participation=5, block_percent=100)
        self.branch(0, participation=95)
        for slot, percent in (5, 0), (14, 100), (15, 0):
            self.until(slot)
            self.branch(1, block_percent=percent)
        self.assert_attests(11, 20)
        self.assertEqual(self.secondary.process.log().count("-> on_duty"), 1)
        self.assertEqual((self.pair.holder(), hold_of(self.secondary)), (self.secondary, "none"))
        self.assertIs(check_of(self.secondary.health(), "pair_chain")["ok"], False)

    def test_a_forced_choice_outlasts_resume_but_not_a_failure(self) -> None:
        self.until(8)
        self.split(PRIMARY_NODE, valid_blocks=100)
        self.until(12)
        self.branch(0, block_percent=25)
        self.secondary.must("failover", "--force")
        self.secondary.must("resume")
        self.until(33)
        self.assertIs(self.pair.holder(), self.secondary)
        self.chain.faults(SECONDARY_NODE, down=True)
        self.until(34)
        self.assertIs(self.pair.holder(), self.primary)
        self.chain.faults(SECONDARY_NODE)
        self.assert_no_lockout()

    def test_a_node_returns_from_an_outage_on_the_invalid_branch(self) -> None:
        self.until(4)
        self.chain.faults(PRIMARY_NODE, down=True)
        self.until(14)
        self.split(PRIMARY_NODE, valid_blocks=25)
        self.until(30)
        self.chain.faults(PRIMARY_NODE)
        self.assert_no_lockout()
