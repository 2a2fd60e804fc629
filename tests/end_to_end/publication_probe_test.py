"""A standby finds a beacon node that refuses publications, and accuses no healthy client."""
from harness.rig import NO_DETECTION, RigTest

PROBES = "/eth/v2/beacon/pool/attestations (empty)"
REFUSES = "refuses publications"


class PublicationProbe(RigTest):
    nodes = 6
    members = quorum = 1
    makes = ("lighthouse", "prysm", "teku", "nimbus", "lodestar", "grandine")
    primary_options = NO_DETECTION

    def start_instances(self) -> None:
        self.start_pair()

    def test_only_a_refusing_node_is_reported(self) -> None:
        self.chain.time.wait_slot(32)
        self.assertTrue(all(3 <= count <= 5 for count in self.chain.requests(PROBES)), self.chain.requests(PROBES))
        self.assertNotIn(REFUSES, self.secondary.process.log())
        self.chain.faults(1, refuses_posts=True)
        self.chain.time.wait_slot(46)
        lines = [line for line in self.secondary.process.log().splitlines() if "A beacon node " + REFUSES in line]
        self.assertEqual(len(lines), 1, lines)
        self.assertIn(self.chain.nodes[1], lines[0])
        self.chain.faults(1)
        self.chain.time.wait_slot(49)
        self.assertIn("accepts publications again", self.secondary.process.log())
        self.assertTrue(self.primary.status()["on_duty"])
