"""From Gloas on, blocks extend the payload status that the payload timeliness committee attested to, whatever most beacon nodes offer."""
from harness.rig import FEE_RECIPIENT, NO_DETECTION, AllDutiesTest
from harness.shares import start_nodes


class OneInstance(AllDutiesTest):
    makes = ()
    validators = 32
    proposals_of_ours = 2
    sim_options = ("--gloas-epoch", 0, "--blobs", 2)
    primary_options = ("--fee-recipient", FEE_RECIPIENT, *NO_DETECTION)
    wrong_nodes = (0, 1)

    def assert_blocks_are_included(self, withhold):
        first = self.next_slot() // 2 * 2 + 4
        slots = range(first, first + 8, 2)
        for slot in slots if withhold else ():
            self.chain.command(withhold=slot - 1)
        for node in self.wrong_nodes:
            self.chain.faults(node, wrong_payload=True)
        self.chain.time.wait_slot(slots[-1] + 2)
        found = self.chain.kinds(slots)
        for kind in ("proposal", "envelope"):
            self.assertEqual((len(slots), []), (found[kind].accepted, found[kind].missed), self.primary.process.last_lines(30))

    def test_nodes_that_lack_a_timely_payload_do_not_win(self):
        self.assert_blocks_are_included(withhold=False)

    def test_nodes_that_extend_a_withheld_payload_do_not_win(self):
        self.assert_blocks_are_included(withhold=True)


class DistributedValidator(OneInstance):
    """Each peer has one beacon node. The peer with the wrong one leads some first rounds."""

    nodes = 4
    members = 0
    proposals_of_ours = 2
    wrong_nodes = (0,)

    def start_instances(self):
        self.primary = start_nodes(self.run_, self.chain, self.keystores, self.nodes, lambda _: [])[0].instance

    def test_every_leader(self):
        for node in range(1, self.nodes):
            self.chain.faults(self.wrong_nodes[0])
            self.wrong_nodes = (node,)
            self.assert_blocks_are_included(withhold=False)
