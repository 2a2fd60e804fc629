"""A standby decides every slot's attestation and signs nothing. When it takes over, it publishes what is still worth publishing."""
import re

from harness.rig import FEE_RECIPIENT, NO_DETECTION, RigTest


class CatchUp(RigTest):
    validators = 16  # two in each slot
    members = quorum = 1
    proposals_of_ours = 6
    primary_options = (*NO_DETECTION, "--fee-recipient", FEE_RECIPIENT)

    def start_instances(self):
        self.start_pair()
        self.secondary.must("pause")

    def kill_primary_before(self, slot):
        self.chain.time.wait_slot(slot - 1, 0.9)
        self.primary.kill()

    def take_over(self, slot, fraction):
        """Returns the slots that are caught up within a second, in order."""
        self.chain.time.wait_slot(slot, fraction)
        self.secondary.must("failover", "--force")
        self.chain.time.wait_slot(slot, fraction + 1 / 12)
        return [int(slot) for slot in re.findall(r"slot (\d+) \S+ \S+ 2 of 2 caught up", self.secondary.process.log())]

    def assert_included(self, slots):
        self.after(self.chain.time.slot())
        self.assertEqual([self.chain.missed(slot) for slot in slots], [[] for _ in slots])
        self.assertNotIn("missed", self.secondary.process.log())

    def test_a_standby_only_decides_and_prepares(self):
        def requests():
            return [sum(self.chain.requests(path)) for path in
                    ("/eth/v2/beacon/pool/attestations", "/eth/v1/beacon/pool/sync_committees", "/eth/v4/validator/blocks/{}",
                     "/eth/v2/validator/aggregate_and_proofs", "/eth/v1/validator/prepare_beacon_proposer",
                     "/eth/v1/validator/beacon_committee_subscriptions")]

        self.kill_primary_before(2)
        before, approved = requests(), self.protectors[0].status()["position"]
        self.chain.time.wait_slot(10, 0.9)
        self.assertEqual([new > old for new, old in zip(requests(), before)], 4 * [False] + 2 * [True])
        self.assertEqual(self.protectors[0].status()["position"], approved)
        reports = self.secondary.reports()
        self.assertEqual(reports[10]["vote"]["head"], self.chain.status()["head"])
        for slot in (2, 3, 4, 5, 7, 8, 9, 10):
            self.assertEqual([reports[slot][name] for name in ("due", "attested", "only_decided", "missed")], [2, 0, True, {}])
            self.assertLess(reports[slot]["decided_ms"], self.block_ms + 100)
        self.assertEqual(self.secondary.process.stop(0.1), 0)

    def test_this_slot_comes_first_then_the_newest_and_nothing_twice(self):
        self.kill_primary_before(2)
        self.assertEqual(self.take_over(5, 0.2), [5, 4, 3, 2])
        self.assertEqual([report["slot"] for report in self.secondary.status()["recent"]].count("4"), 1)
        self.assertRegex(self.secondary.process.log(), r"slot 1 \(epoch 0\): 2 of 2 adopted, block 0x")
        self.assert_included(range(1, 6))

    def test_a_takeover_before_the_decision_performs_the_slot_as_usual(self):
        self.kill_primary_before(2)
        self.assertEqual(self.take_over(2, 0.01), [])
        self.assert_all_right([2])

    def test_the_last_slot_of_the_previous_epoch_precedes_attestations_that_would_exclude_it(self):
        self.kill_primary_before(5)
        self.assertEqual(self.take_over(15, 0.2), [7, *range(15, 7, -1)], "older slots are forgotten")
        self.assert_included(range(8, 16))

    def test_an_undecided_attestation_is_reported_at_the_takeover(self):
        self.kill_primary_before(2)
        self.chain.fault_all(down=True)
        self.chain.time.wait_slot(3)
        self.chain.fault_all()
        self.assertEqual(self.secondary.reports()[2]["missed"], {}, "a standby misses nothing")
        self.assertEqual(self.take_over(4, 0.2), [4, 3])
        self.assertEqual(sum(self.secondary.reports()[2]["missed"].values()), 2)

    def test_a_takeover_within_the_slot_proposes(self):
        self.kill_primary_before(6)
        self.take_over(6, 0.08)
        self.assert_all_done([6], ["proposal", "sync_message"])

    def test_a_block_of_the_predecessor_is_not_missed(self):
        self.take_over(6, 0.08)
        self.assert_included([6])
        self.assertEqual(self.chain.requests("/eth/v4/validator/blocks/{}"), [1, 1, 1])
