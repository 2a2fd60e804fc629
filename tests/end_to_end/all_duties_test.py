"""All that a validator does: each block, aggregate, sync committee message and contribution comes in time and is
right; in Gloas, in Fulu, and across the fork."""
from harness.rig import FEE_RECIPIENT, GLOAS_KINDS, KINDS, NO_DETECTION, TIMEOUT, AllDutiesTest


class AllDuties(AllDutiesTest):
    def test_two_epochs_of_all_duties_with_blocks_that_pay_the_fee_recipient(self):
        last = self.chain.time.first_slot(2) - 1
        self.assert_all_done(range(1, last + 1))
        proposals = self.chain.kinds(range(1, last + 1))["proposal"]
        self.assertEqual(proposals.expected, last, "every block is ours")
        self.assertEqual(self.head_fee_recipient(), FEE_RECIPIENT)


class AllDutiesInFulu(AllDuties):
    fork = "fulu"


class MevBoost(AllDutiesTest):
    """Every second block is a builder's."""

    fork = "fulu"
    makes = ("teku", "lodestar", "prysm")
    sim_options = ("--builder-every", 2)
    primary_options = ("--fee-recipient", FEE_RECIPIENT, "--builder")

    def test_an_epoch_of_blinded_and_full_blocks(self):
        last = self.chain.time.first_slot(1) + 2
        self.assert_all_done(range(1, last + 1))
        self.assertEqual(self.chain.score()["registered"], self.validators, "all are registered with builders")


class ManyAggregators(AllDutiesTest):
    """Grandine accepts at most 16 aggregates in a request."""

    nodes = 1
    makes = ("grandine",)
    validators = 160  # 20 attesters in a slot, whose committees are so small that all aggregate

    def test_all_aggregates_arrive(self):
        slot = self.next_slot() + 1
        self.assert_all_done([slot])
        self.assertEqual(20, self.chain.kinds([slot])["aggregation"].accepted)


class Gnosis(AllDutiesTest):
    """Gnosis Chain: 16 slots an epoch, and sizes of its own."""

    preset = "gnosis"
    slot_ms = 5000

    def test_an_epoch_of_all_duties(self):
        first = self.next_slot()
        self.assert_all_done(range(first, first + self.chain.time.slots_per_epoch))


class ForkToGloas(AllDutiesTest):
    """Fulu, and Gloas from the second epoch on."""

    makes = ("teku", "lighthouse", "lodestar")
    sim_options = ("--gloas-epoch", 2)

    def test_nothing_is_missed_across_the_fork(self):
        fork = self.chain.time.first_slot(2)
        self.assert_all_done(range(1, fork), KINDS, "before the fork,")
        self.assert_all_done(range(fork, fork + 8), KINDS | GLOAS_KINDS, "after the fork,")


class TakenOver(AllDutiesTest):
    """The secondary has beacon nodes of its own, of a make that collects a committee's votes only where it was told of an aggregator."""

    nodes = 4
    makes = ("lodestar",)
    primary_options = (*AllDutiesTest.primary_options, *NO_DETECTION)

    def start_instances(self):
        self.start_pair(primary_nodes=self.chain.nodes[:2], secondary_nodes=self.chain.nodes[2:])

    def test_all_is_done_from_the_first_slot_on(self):
        self.assert_all_done(range(self.next_slot(), self.chain.time.slot() + 2))
        self.primary.kill()
        self.secondary.wait_for(lambda health: health["on_duty"], TIMEOUT, "to take over")
        first = self.next_slot()
        self.assert_all_done(range(first, first + 4), message="after the takeover,")


class TakenOverInFulu(TakenOver):
    fork = "fulu"
