"""All that a validator does, with real processes: each block, aggregate, sync committee message and contribution comes in time and is
right; also across the fork to Gloas."""
import json
import unittest
import urllib.request

from all_duties import FEE_RECIPIENT, GLOAS_KINDS, KINDS, AllDutiesTest
from harness.pair import Pair
from rig import NO_DETECTION


class AllDuties(AllDutiesTest):
    def test_1_two_epochs_of_all_duties(self):
        last = self.chain.time.first_slot(2) - 1
        self.assert_all_done(range(1, last + 1))
        proposals = self.chain.kinds(range(1, last + 1))["proposal"]
        self.assertEqual(proposals.expected, last, "every block is ours")

    def test_2_blocks_pay_whom_the_operator_named(self):
        with urllib.request.urlopen(self.chain.nodes[0] + "/eth/v2/beacon/blocks/head") as response:
            block = json.load(response)["data"]["message"]
        self.assertEqual(block["body"]["execution_payload"]["fee_recipient"], FEE_RECIPIENT)


class Builders(AllDutiesTest):
    """Every second block is a builder's."""

    makes = ("teku", "lodestar", "prysm")
    sim_options = ("--builder-every", 2)
    primary_options = ("--fee-recipient", FEE_RECIPIENT, "--builder")

    def test_an_epoch_of_blinded_and_full_blocks(self):
        last = self.chain.time.first_slot(1) + 2
        self.assert_all_done(range(1, last + 1))
        self.assertEqual(self.chain.score()["registered"], self.validators, "all are registered with builders")


class Gnosis(AllDutiesTest):
    """Gnosis Chain: 16 slots an epoch, and sizes of its own. Its slots take 5 s, these do not."""

    preset = "gnosis"
    slot_ms = 4000  # the simulator aggregates 512 sync committee messages per slot, within a quarter of it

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

    @classmethod
    def start_instances(cls):
        nodes, options = cls.chain.nodes, [*cls.primary_options, *NO_DETECTION]
        cls.chain.nodes = nodes[:2]
        cls.pair = Pair(cls.run_, cls.chain, cls.keystores, cls.cluster, primary_options=options, secondary_options=options,
                        secondary_nodes=nodes[2:]).wait_armed()
        cls.primary, cls.secondary = cls.pair.primary, cls.pair.secondary

    def test_all_is_done_from_the_first_slot_on(self):
        self.assert_all_done(range(self.next_slot(), self.chain.time.slot() + 2))
        self.primary.kill()
        self.secondary.wait_for(lambda health: health["on_duty"], 40, "to take over")
        first = self.next_slot()
        self.assert_all_done(range(first, first + 4), message="after the takeover,")


if __name__ == "__main__":
    unittest.main()
