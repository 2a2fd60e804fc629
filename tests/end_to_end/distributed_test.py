"""Three of four DV nodes, each an instance behind a mock of Charon, perform all duties of their distributed validators."""
import json
import os

from harness import http_json
from harness.cluster import Primary, program
from harness.rig import FEE_RECIPIENT, TIMEOUT, AllDutiesTest


class Distributed(AllDutiesTest):
    fork = "fulu"  # Charon lacks Gloas
    nodes = 1
    validators = 16
    members = 1  # shared by three instances with different keys, which are all on duty at once
    quorum = 1
    mode = "shared"
    makes = ()
    proposals_of_ours = 2

    def start_instances(self):
        folder = self.run_.path("shares")
        genesis = http_json.get(self.chain.nodes[0] + "/eth/v1/beacon/genesis")["data"]
        self.holdfast("distributed", "create", "--dir", folder, "--split", self.keystores, "--fork-version",
                      genesis["genesis_fork_version"], "--fee-recipient", FEE_RECIPIENT, "--withdrawal", FEE_RECIPIENT)
        middleware = self.run_.start("middleware", [
            program("holdfast-mock-middleware"), "--lock", os.path.join(folder, "node0", "cluster-lock.json"), "--beacon-node",
            self.chain.nodes[0], "--genesis-time", self.chain.time.genesis_time, "--slot-ms", self.chain.time.slot_ms])
        middleware.wait_line(r"^\{.*\}$", TIMEOUT)
        urls = json.loads(middleware.out().splitlines()[0])["nodes"]
        self.instances = [Primary(self.run_, [urls[node]], os.path.join(folder, f"node{node}", "validator_keys"), self.cluster,
                                 ["--distributed"], instance=f"node{node}") for node in range(3)]
        for instance in self.instances:
            instance.wait_ready()
        self.primary = self.instances[0]

    def test_all_duties_of_an_epoch(self):
        # Selection proofs need partial signatures from three nodes, which start at different times.
        first = self.next_slot() + 2
        self.assert_all_done(range(first, first + self.chain.time.slots_per_epoch))
        self.assertEqual([], [check for check in self.primary.health()["checks"] if not check["ok"]])
