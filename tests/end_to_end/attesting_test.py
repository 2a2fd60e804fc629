"""How one instance performs a slot's duties, according to its reports and the requests that the nodes receive."""
import re

from harness.rig import FEE_RECIPIENT, NO_DETECTION, RigTest

POSTS = "/eth/v2/beacon/pool/attestations"


class Attesting(RigTest):
    validators = 16  # two in each slot
    members = quorum = 1
    primary_options = (*NO_DETECTION, "--fee-recipient", FEE_RECIPIENT)

    def faults_at(self, slot, fraction=0.0, **faults):
        self.chain.time.wait_slot(slot, fraction)
        self.chain.fault_all(**faults)

    def report(self, slot):
        """Waits for the end of the slot."""
        self.chain.time.wait_slot(slot + 1, 0.05)
        return self.primary.reports()[slot]

    def test_one_approval_and_one_post_follow_the_head_event(self):
        def counts():
            approvals = re.search(r'sp_member_answer_seconds_count\S+ (\d+)', self.primary.metrics())[1]
            return [int(approvals), *self.chain.requests(POSTS)]

        self.chain.faults(2, lag_ms=500)  # It may drop attestations for a block that it lacks, so it gets them again.
        self.chain.time.wait_slot(2)
        before = counts()
        for slot in range(2, 6):
            report = self.report(slot)
            self.assertEqual((report["attested"], report["vote"]["by_event"]), (2, True))
            self.assertLess(report["posted_ms"], self.block_ms + 100)
        self.assertEqual([new - old for new, old in zip(counts(), before)], [4, 4, 4, 8])

    def test_an_empty_slot_is_attested_at_the_deadline_also_during_a_stop(self):
        self.chain.command(skip=2)
        self.chain.time.wait_slot(2, 0.1)
        self.assertEqual(self.primary.process.stop(), 0)
        self.assertRegex(self.primary.process.log(), r"slot 2 \(epoch 0\): 2 of 2 attested.* decided \+300\d ms")
        self.assert_all_right([2])
        self.assertEqual(self.chain.accepted(3), 0)

    def test_attestation_data_that_takes_half_a_slot_is_used(self):
        for node in (1, 2):
            self.chain.faults(node, path_latency_ms={"attestation_data": 6000})
        self.assert_all_right(range(7, 10))

    def test_returning_nodes_are_asked_at_once(self):
        """In slot 4, the head event arrives before the nodes are known to be synced again."""
        for slot, fraction, fault in ((2, 0.55, "down"), (4, self.block_at - 0.01, "syncing")):
            self.faults_at(slot - 1, 0.5, **{fault: True})
            self.faults_at(slot, fraction)
            self.assertLess(self.report(slot)["posted_ms"], fraction * self.slot_ms + 1500)

    def test_duties_resume_in_the_slot_in_which_the_quorum_returns(self):
        self.chain.time.wait_slot(1, 0.9)
        self.protectors[0].kill()
        self.assertEqual(self.report(2)["missed"], {"no_quorum": 2})
        self.assertRegex(self.primary.process.log(), r"no_quorum \(.*p1.*\), validators ")
        self.assertEqual(self.chain.accepted(2), 0)
        self.chain.time.wait_slot(3, 0.4)
        self.protectors[0].restart()
        self.assertLess(self.report(3)["posted_ms"], 6000)

    def test_rejected_attestations_are_sent_again_and_missed_only_when_they_expire(self):
        def missed_slots():
            return re.findall(r"slot (\d+) \S+ \S+ \d of 2 .*missed", self.primary.process.log())

        self.faults_at(1, 0.9, refuses_posts=True)
        self.chain.time.wait_slot(2, 0.5)
        self.chain.faults(1)
        report = self.report(2)
        self.assertEqual((report["attested"], report["waiting"]), (2, 0))
        self.assertGreater(report["posted_ms"], 6000)

        self.faults_at(3, 0.05, refuses_posts=True)
        self.assertEqual((self.report(3)["waiting"], self.report(3)["missed"]), (2, {}))
        self.assertIn("2 signed, not yet accepted by a beacon node", self.primary.process.log())
        self.faults_at(5, 0.5)
        self.chain.time.wait_slot(8)
        self.assertEqual([self.chain.slot_totals(slot).included for slot in (3, 4, 5)], [2, 2, 2])
        self.assertEqual(missed_slots(), [])

        self.faults_at(14, 0.9, refuses_posts=True)
        for slot, missed in ((23, False), (25, True)):
            self.chain.time.wait_slot(slot)
            self.assertEqual("15" in missed_slots(), missed)

    def test_after_a_reorg_the_slot_waits_for_the_new_duties(self):
        self.faults_at(8, 0.9, path_latency_ms={"duties/attester": 300})
        self.chain.command(reorg=16, depth=10)  # in a later slot, a validator may already have attested in this epoch
        self.assert_all_right([16, 17])
        self.assertIn("Attester duties of epoch 2: 16 of 16 validators (refetched)", self.primary.process.log())

    def test_after_a_reorg_outdated_duties_are_not_signed(self):
        self.faults_at(16, 0.9, path_latency_ms={"duties/attester": 60000})
        self.chain.command(reorg=17, depth=11)
        self.assertEqual(self.report(17)["missed"], {"no_data": 2})
        self.assertNotRegex(self.primary.process.log(), r"slot 17 \(epoch 2\): [12] of 2 attested")

    def test_changed_duties_are_noticed_without_events(self):
        self.chain.fault_all(no_events=True)
        self.chain.command(reorg=9, depth=3)
        self.assert_all_right([16, 17])

    def test_a_restarted_node_gets_fee_recipients_and_subscriptions_again(self):
        paths = ("/eth/v1/validator/prepare_beacon_proposer", "/eth/v1/validator/beacon_committee_subscriptions")
        self.chain.time.wait_slot(2, 0.2)
        self.chain.restart(1, 4000)
        before = [self.chain.requests(path)[1] for path in paths]
        self.chain.time.wait_slot(2, 0.9)
        for path, count in zip(paths, before):
            self.assertGreater(self.chain.requests(path)[1], count, path)

    def test_a_slashed_or_halted_validator_signs_nothing_of_any_kind(self):
        def posts():
            return sum(sum(self.chain.requests(path)) for path in (POSTS, "/eth/v1/beacon/pool/sync_committees"))

        def assert_signs(signs, first):
            self.chain.time.wait_slot(first)
            before = posts()
            self.chain.time.wait_slot(first + 2)
            self.assertEqual(posts() > before, signs)

        keys = self.chain.public_keys()
        self.chain.time.wait_slot(1, 0.5)
        self.protection("halt", *keys)
        assert_signs(False, 2)
        self.protection("lift", *keys)
        assert_signs(True, 5)
        for validator in range(self.validators):
            self.chain.slash(validator)
        assert_signs(False, 9)
        self.assertEqual((self.primary.status()["validators"]["active"], int(self.protectors[0].status()["halted"])), (0, 16))


class Proposing(RigTest):
    validators = 16
    members = quorum = 1
    proposals_of_ours = 4
    primary_options = Attesting.primary_options

    def test_the_next_duties_and_the_start_of_an_epoch(self):
        def upcoming(slot, fraction):
            self.chain.time.wait_slot(slot, fraction)
            restart = self.primary.status()["restart"]
            return [int(restart[name]) for name in ("next_proposal", "next_attestation", "sync_committee_until")]

        def lookups():
            return [self.chain.requests(f"/eth/{path}") for path in
                    ("v1/validator/duties/attester/{}", "v2/validator/duties/proposer/{}", "v1/beacon/states/head/validators")]

        self.assertEqual([upcoming(2, 0.05), upcoming(2, 0.2)], [[4, 2, 15], [4, 3, 15]])
        self.chain.fault_all(path_latency_ms={"validator/blocks": 500})
        self.assertEqual([upcoming(4, 0.02)[0], upcoming(4, 0.2)[0]], [4, 8], "this slot counts until its block exists")
        self.chain.fault_all()
        self.chain.time.wait_slot(7, 0.99)
        before = lookups()
        self.chain.time.wait_slot(8, 0.7)
        self.assertEqual(lookups(), before, "nothing delays the epoch's first block")
        self.assertLess(self.primary.reports("block-proposal")[8]["posted_ms"], 20)
        self.chain.time.wait_slot(9)
        for new, old in zip(lookups(), before):
            self.assertGreater(sum(new), sum(old))

    def test_a_failed_proposal_delays_a_stop_but_no_attestation(self):
        self.chain.fault_all(path_latency_ms={"validator/blocks": 60000})
        self.chain.time.wait_slot(4, 0.1)
        self.assertEqual(self.primary.process.stop(), 0)
        self.assertRegex(self.primary.process.log(), r"slot 4 \(epoch 0\): block-proposal 0 of 1")
        self.assert_all_right([4])
