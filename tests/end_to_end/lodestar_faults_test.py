"""The simulated Lodestar responds as Lodestar 1.39.1 did in `scripts/prove node-faults` and `scripts/prove chain-split`."""
import json
from typing import Any

from harness import http_json
from harness.rejection_probe import probe, send, summary
from harness.rig import RigTest

# As recorded. Every other request of the probe got status 200, and no other flag was set.
BEHIND = {"root in the rejected slot": 404, "header in the rejected slot": 404, "rejected block": 404, "rejected block header": 404,
          "descendant": 404, "descendant header": 404}
SYNCING = {"is_syncing": True, "health": 206, "attestation data": 503, "attester duties": 503, "proposer duties": 503, "sync duties": 503,
           "subscription": 503}
OFFLINE = {"el_offline": True, "health": 206}
REJECTING = BEHIND | {"publish rejected block": 500, "publish descendant": 500}
LAST_BLOCK = 92


class LodestarFaults(RigTest):
    preset = "mainnet"
    makes = ("lodestar",)
    nodes = 2
    validators = 1
    members = quorum = 1
    sim_options = ("--others", 64, "--start-slot", LAST_BLOCK - 1)

    def start_instances(self) -> None:
        self.chain.time.wait_slot(LAST_BLOCK, 0.9)

    def assert_responds(self, head_age: int, expected: dict[str, Any], peers: int = 2) -> None:
        self.chain.time.wait_slot(LAST_BLOCK + head_age, 0.5)
        node, other = self.chain.nodes
        responses = probe(node, other, LAST_BLOCK + 1, LAST_BLOCK + head_age, "publish descendant" in expected)
        self.assertEqual(summary(responses), expected)
        syncing, count = (json.loads(responses[name][1])["data"] for name in ("syncing", "peer count"))
        self.assertEqual((int(syncing["head_slot"]), int(count["connected"]), int(count["disconnected"])), (LAST_BLOCK, peers, 0))
        self.assertEqual(send(node + "/eth/v2/beacon/pool/attestations", [])[0], 200)

    def test_stuck_it_serves_duties_for_one_epoch(self) -> None:
        self.chain.faults(0, stuck=True)
        self.assert_responds(2, BEHIND)
        self.assert_responds(32, BEHIND)
        self.assert_responds(33, BEHIND | SYNCING)

    def test_without_its_execution_client_it_serves_duties_for_one_epoch(self) -> None:
        self.chain.faults(0, stuck=True, el_offline=True)
        self.assert_responds(2, BEHIND | OFFLINE)
        self.assert_responds(32, BEHIND | OFFLINE)
        self.assert_responds(34, BEHIND | OFFLINE | SYNCING)

    def test_without_peers_it_refuses_duties_at_once(self) -> None:
        self.chain.faults(0, disconnected=True)
        self.assert_responds(2, BEHIND | SYNCING, peers=0)

    def test_after_a_rejection_it_serves_duties_for_one_epoch(self) -> None:
        http_json.post(self.chain.admin + "/branch", {"branch": 1, "nodes": [0], "participation": 25, "block_percent": 0})
        self.assert_responds(2, REJECTING)
        self.assert_responds(32, REJECTING)
        self.assert_responds(33, REJECTING | SYNCING)
