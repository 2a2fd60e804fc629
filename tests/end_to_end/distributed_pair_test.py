"""A DV cluster of four nodes, of which one is a pair."""
from harness.rig import AllDutiesTest
from harness.shares import start_nodes

PAIR = 1


class NodeWithASecondary(AllDutiesTest):
    slot_ms = 3000
    nodes = 4
    validators = 16
    members = 0  # each node has its own protector
    makes = ()
    sim_options = ("--builder-every", 4)

    def start_instances(self):
        self.peers = start_nodes(self.run_, self.chain, self.keystores, options=["--builder"], pairs=[PAIR])
        self.primary = self.peers[0].instance

    def assert_done_from(self, first):
        self.assert_all_done(range(first, first + 4))

    def test_the_secondary_takes_over_and_counts_for_the_threshold(self):
        self.peers[PAIR].stand_by(self.slot_ms)
        self.chain.time.wait_slot(3, 0.4)
        self.peers[PAIR].instance.kill()
        self.assert_done_from(4)
        self.peers[3].kill()
        self.assert_done_from(self.chain.time.slot() + 2)

    def test_two_nodes_sign_nothing_until_a_third_returns(self):
        self.chain.time.wait_slot(2, 0.9)
        for peer in self.peers[2:]:
            peer.kill()
        self.chain.time.wait_slot(5)
        self.assertEqual([self.chain.accepted(slot) for slot in (3, 4)], [0, 0])
        self.peers[2].start()
        self.peers[2].instance.wait_ready()
        self.assert_done_from(self.chain.time.slot() + 2)
