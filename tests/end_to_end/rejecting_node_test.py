"""The simulated Prysm responds as Prysm 7.1.6 did in `scripts/prove chain-split`, and Holdfast copes with those responses."""
import json
from typing import Any

from harness import http_json
from harness.cluster import Primary, primary_argv
from harness.processes import free_port, run_program
from harness.rejection_probe import probe, send, summary
from harness.rig import NO_DETECTION, TIMEOUT, RigTest

# As recorded. Every other request of the probe got status 200, and no other flag was set.
AFTER_REJECTION = {"root in the rejected slot": 404, "header in the rejected slot": 404, "rejected block": 404, "rejected block header": 404,
                   "descendant": 404, "descendant header": 404, "publish rejected block": 500, "publish descendant": 500}
IN_THE_NEXT_EPOCH = AFTER_REJECTION | {"liveness": 400}
WHILE_SYNCING = IN_THE_NEXT_EPOCH | {
    "is_syncing": True, "health": 206, "attestation data": 503, "attester duties": 503, "proposer duties": 503, "sync duties": 503,
    "subscription": 503, "publish rejected block": 503, "publish descendant": 503}
AFTER_A_RESTART = WHILE_SYNCING | {"is_optimistic": True}


class PrysmTest(RigTest):
    preset = "mainnet"
    makes = ("prysm",)
    nodes = 2
    validators = 1
    members = quorum = 1
    sim_options = ("--others", 64, "--start-slot", 91)

    def start_instances(self) -> None:
        """The first node rejects block 93."""
        self.chain.time.wait_slot(92, 0.9)
        self.branch(nodes=[0], participation=25, block_percent=0)

    def branch(self, **fields: object) -> None:
        http_json.post(self.chain.admin + "/branch", {"branch": 1, **fields})


class RejectingNode(PrysmTest):
    def assert_responds(self, slot: int, head: int, expected: dict[str, Any]) -> None:
        self.chain.time.wait_slot(slot, 0.5)
        responses = probe(self.chain.nodes[0], self.chain.nodes[1], 93, slot, True)
        self.assertEqual(summary(responses), expected)
        syncing, peers, root, data = (json.loads(responses[name][1]).get("data")
                                      for name in ("syncing", "peer count", "head root", "attestation data"))
        self.assertEqual((int(syncing["head_slot"]), int(syncing["sync_distance"]), peers["connected"]), (head, slot - head, "2"))
        if data:
            self.assertEqual(data["beacon_block_root"], root["root"])

    def test_alone_it_serves_its_old_head_until_it_tries_to_sync(self) -> None:
        self.assert_responds(95, 92, AFTER_REJECTION)
        self.assert_responds(96, 92, IN_THE_NEXT_EPOCH)
        self.chain.faults(0, syncing=True, refuses_duties=True)
        self.assert_responds(97, 92, WHILE_SYNCING)
        self.assertEqual(send(self.chain.nodes[0] + "/eth/v2/beacon/pool/attestations", [])[0], 503)

    def test_with_stake_it_serves_its_own_branch(self) -> None:
        self.chain.time.wait_slot(94, 0.9)
        self.branch(block_percent=100)
        self.assert_responds(97, 97, AFTER_REJECTION)

    def test_a_restart_returns_it_to_an_older_optimistic_head(self) -> None:
        self.chain.time.wait_slot(96, 0.9)
        self.branch(branch=2, depth=5, nodes=[0], block_percent=0)
        self.chain.faults(0, syncing=True, refuses_duties=True, optimistic=True)
        self.assert_responds(97, 91, AFTER_A_RESTART)


class BlockOfAnotherBranch(PrysmTest):
    proposals_of_ours = 1

    def test_a_correctly_signed_one_is_refused_too(self) -> None:
        self.primary = Primary(self.run_, self.chain.nodes[1:], self.keystores, self.cluster, NO_DETECTION)
        self.chain.time.wait_slot(99, 0.5)
        status, text = probe(self.chain.nodes[0], self.chain.nodes[1], 98, 99, True)["publish descendant"]
        self.assertEqual(status, 500, text)
        self.assertIn("parent", text)


class EpochWithoutBlock(PrysmTest):
    def test_a_start_does_not_report_that_the_node_lacks_liveness(self) -> None:
        self.chain.time.wait_slot(96)
        nodes = self.chain.nodes[:1]
        check = run_program(primary_argv(nodes, self.keystores, self.cluster.file, "--listen", f"127.0.0.1:{free_port()}", "--check"),
                            TIMEOUT, check=True)
        with self.subTest("--check"):
            self.assertNotIn("liveness", check.stdout)
        self.primary = Primary(self.run_, nodes, self.keystores, self.cluster,
                               ["--require-history", "--new-validators", "--data-dir", self.make_directory("data")])
        self.chain.time.wait_slot(99)
        self.assertIn("as --new-validators allows", self.primary.process.log())
        for warning in ("does not report liveness", "Cannot confirm"):
            with self.subTest(warning):
                self.assertNotIn(warning, self.primary.process.log())
