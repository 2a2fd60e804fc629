"""DV nodes, each with its own beacon node and protector, perform duties together while some are dead, slow or on a fork."""
import re

from harness.rig import NO_DETECTION, RigTest, check_of
from harness.shares import start_nodes


class FourNodes(RigTest):
    nodes = 4
    validators = 8  # one in each slot
    members = 0

    def start_instances(self):
        self.peers = start_nodes(self.run_, self.chain, self.keystores, options=NO_DETECTION)
        self.primary = self.peers[0].instance
        self.chain.time.wait_slot(1, 0.9)

    def approved(self, peer, epoch):
        """{public key: source root}"""
        return {key: group["data"]["source"]["root"] for group in self.peers[peer].protectors.members[0].records(epoch)
                for key in group["pubkeys"]}

    def test_one_lagging_node_and_empty_slots_cost_nothing(self):
        self.chain.faults(1, lag_ms=5000)
        self.chain.faults(2, lag_ms=900)
        self.chain.command(skip=4)
        posts = self.chain.requests("/eth/v2/beacon/pool/attestations")
        self.assert_all_done(range(2, 6), ["sync_message"])
        for new, old in zip(self.chain.requests("/eth/v2/beacon/pool/attestations"), posts):
            self.assertGreaterEqual(new - old, 5, "every node publishes")
        shares = [set(self.approved(peer, 0)) for peer in range(4)]
        self.assertEqual(len(set().union(*shares, self.chain.public_keys())), sum(map(len, shares)) + 8, "protectors see only their shares")

    def test_a_first_block_that_reaches_half_of_the_nodes_late(self):
        self.chain.time.wait_slot(7, 0.9)
        for node in (0, 1):
            self.chain.faults(node, lag_ms=2700)
        self.assertEqual([self.after(slot).included for slot in (8, 9)], [1, 1])

    def test_attestations_that_lacked_peers_are_sent_late(self):
        self.peers[2].instance.kill()
        self.assert_all_right([2])
        counts = re.findall(r'partial_signatures_(\w+)_total{duty="attestation",node="(\d)"} (\d+)', self.primary.metrics())
        self.assertEqual(sorted(counts), [(what, node, "2" if (what, node) == ("received", "2") else "3")
                                          for what in ("expected", "received") for node in "123"], "slots 0 to 2 are final")
        self.peers[3].instance.process.pause()
        self.chain.time.wait_slot(7, 0.5)
        self.assertEqual([self.chain.accepted(slot) for slot in (5, 6, 7)], [0, 0, 0])
        self.assertEqual(check_of(self.primary.health(), "cluster_nodes")["detail"],
                         "2 of 4 nodes can sign, 3 are needed; node 2: unresponsive; node 3: unresponsive")
        self.peers[3].instance.process.resume()
        self.assert_all_right([8])
        self.assertGreaterEqual(sum(self.chain.slot_totals(slot).included for slot in (5, 6, 7)), 2, "all but one that attests in slot 8")

    def test_a_node_without_a_beacon_node_says_so_and_confirms_the_checkpoints_later(self):
        self.chain.time.wait_slot(7, 0.9)
        self.peers[2].instance.kill()
        self.chain.faults(3, down=True)
        self.chain.time.wait_slot(15, 0.9)
        self.assertEqual((self.approved(3, 1), self.chain.totals([1]).included), ({}, 0))
        self.assertIn("node 3: too few usable beacon nodes", check_of(self.primary.health(), "cluster_nodes")["detail"])
        self.chain.faults(3)
        self.chain.time.wait_slot(21)
        self.assertGreaterEqual(self.chain.totals([1]).included, 4, "all but those that attest in the new epoch first")
        self.assertTrue(check_of(self.primary.health(), "cluster_nodes")["ok"])

    def test_nodes_on_a_fork_get_no_approval_for_its_checkpoints(self):
        """A protector that recorded the fork's source would lock its node out afterwards."""
        self.chain.time.wait_slot(7, 0.9)
        self.chain.faults(1, wrong_checkpoints=True)
        self.assert_all_right([8, 9])
        self.assertEqual(self.approved(1, 1), {})
        self.assertIn("not signed: the peers decided on ", self.peers[1].instance.reports()[9]["gave_up"]["detail"])
        self.chain.faults(0, wrong_checkpoints=True)
        self.chain.time.wait_slot(14, 0.9)
        self.assertEqual([self.chain.accepted(slot) for slot in (12, 13, 14)], [0, 0, 0])
        self.chain.fault_all()
        self.assert_all_right([16, 17])
        self.assertEqual(len({root for peer in range(4) for root in self.approved(peer, 1).values()}), 1)


class ThreeNodes(RigTest):
    nodes = 3
    validators = 8
    members = 0
    proposals_of_ours = 1

    def start_instances(self):
        self.primary = start_nodes(self.run_, self.chain, self.keystores, 3, NO_DETECTION)[0].instance

    def test_the_only_node_with_a_block_gets_to_lead(self):
        self.chain.time.wait_slot(1, 0.9)
        for node in (1, 2):
            self.chain.faults(node, path_latency_ms={"validator/blocks": 20000})
        self.chain.time.wait_slot(5, 0.6)
        self.assertEqual(self.chain.kinds([2, 3, 4])["proposal"].accepted, 3)
