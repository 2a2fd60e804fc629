"""In a chain split, a short fault of a beacon node must not decide which branch the validators follow (invariant A1)."""

from harness import http_json
from harness.rig import (
    FEE_RECIPIENT,
    FINALIZING,
    NO_DETECTION,
    TIMEOUT,
    RigTest,
    check_of,
)

PRIMARY_NODE, SECONDARY_NODE = 0, 1


class ChainSplit(RigTest):
    nodes = 2
    validators = 16
    members = 3
    quorum = 2
    sim_options = FINALIZING
    primary_options = (*NO_DETECTION, "--fee-recipient", FEE_RECIPIENT)

    def start_instances(self) -> None:
        self.start_pair(primary_nodes=self.chain.nodes[:1], secondary_nodes=self.chain.nodes[1:])
        self.chain.time.wait_slot(18)

    def branch(self, **fields: object) -> None:
        http_json.post(self.chain.admin + "/branch", fields)

    def pass_slots(self, count: int) -> None:
        self.chain.time.wait_slot(self.chain.time.slot() + count, 0.8)

    def split(self, invalid_node: int) -> None:
        """Only the invalid branch justifies."""
        self.branch(branch=1, nodes=[invalid_node], participation=90, block_percent=100)
        self.branch(branch=0, participation=10, block_percent=50)

    def interrupt(self, valid_node: int, slots: int, **fault: bool) -> None:
        self.branch(branch=0, block_percent=0)
        self.chain.faults(valid_node, **fault)
        self.pass_slots(slots)
        self.chain.faults(valid_node)
        self.branch(branch=0, block_percent=100)

    def assert_no_lockout(self) -> None:
        self.pass_slots(24)
        self.branch(branch=0, nodes=[PRIMARY_NODE, SECONDARY_NODE], block_percent=100)
        self.assertEqual(len(self.attested(self.next_epoch())), self.validators)

    def test_primary_loses_its_peers_before_the_split_is_confirmed(self) -> None:
        self.split(SECONDARY_NODE)
        self.interrupt(PRIMARY_NODE, 2, no_peers=True)
        self.assert_no_lockout()

    def test_primary_loses_its_peers_before_its_branch_has_a_block(self) -> None:
        self.pass_slots(1)
        self.split(SECONDARY_NODE)
        self.interrupt(PRIMARY_NODE, 4, no_peers=True)
        # A branch without blocks cannot be told from a stuck node, so a lockout remains possible until duty returns.
        self.assertIs(self.pair.holder(), self.secondary)
        self.pass_slots(3)
        self.assertIs(self.pair.holder(), self.primary)

    def test_duty_returns_to_a_branch_with_a_single_block(self) -> None:
        """A node stuck on an orphaned block looks the same, but waiting for a second block would lock the validators out."""
        self.pass_slots(1)
        self.split(SECONDARY_NODE)
        self.branch(branch=0, block_percent=100)
        self.pass_slots(1)
        self.branch(branch=0, block_percent=0)
        self.chain.faults(PRIMARY_NODE, down=True)
        self.pass_slots(1)
        self.assertIs(self.pair.holder(), self.secondary)
        self.chain.faults(PRIMARY_NODE)
        self.pass_slots(12)
        self.branch(branch=0, block_percent=100)
        self.assert_no_lockout()

    def choose_the_secondary(self) -> None:
        self.split(PRIMARY_NODE)
        self.secondary.wait_for(lambda health: not check_of(health, "pair_chain")["ok"], TIMEOUT, "the split")
        self.secondary.must("failover", "--force")
        self.pass_slots(1)

    def test_secondary_keeps_duty_while_its_node_restarts(self) -> None:
        self.choose_the_secondary()
        self.interrupt(SECONDARY_NODE, 3, down=True)
        self.assert_no_lockout()

    def test_secondary_is_replaced_after_five_minutes(self) -> None:
        self.choose_the_secondary()
        # Keeps the heads within two epochs of each other.
        self.branch(branch=1, block_percent=0)
        self.chain.faults(SECONDARY_NODE, down=True)
        self.pass_slots(2)
        self.assertRegex(self.primary.command("status")[1], r"Action: +secondary is on duty, but not healthy")
        self.pass_slots(21)
        self.assertIs(self.pair.holder(), self.secondary)
        self.pass_slots(4)
        self.assertIs(self.pair.holder(), self.primary)

    def test_resume_does_not_undo_the_choice_of_a_branch(self) -> None:
        self.choose_the_secondary()
        self.secondary.must("resume")
        self.assert_no_lockout()

    def test_split_after_the_primary_has_recovered_moves_no_duty(self) -> None:
        self.pass_slots(1)
        self.chain.faults(PRIMARY_NODE, stuck=True)
        self.pass_slots(5)
        self.chain.faults(PRIMARY_NODE)
        self.pass_slots(8)
        self.split(PRIMARY_NODE)
        self.branch(branch=0, block_percent=100)
        self.assert_no_lockout()

    def test_split_late_in_an_outage_of_the_primary_moves_no_duty(self) -> None:
        self.pass_slots(1)
        self.chain.faults(PRIMARY_NODE, stuck=True, no_peers=True)
        self.pass_slots(30)
        self.split(PRIMARY_NODE)
        self.branch(branch=0, block_percent=100)
        self.pass_slots(2)
        self.chain.faults(PRIMARY_NODE)
        self.assert_no_lockout()
