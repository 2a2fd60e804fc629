"""Three of four DV nodes, each an instance behind a mock of Charon, perform all duties of their distributed validators."""
import json
import os
import subprocess
import unittest

from all_duties import FEE_RECIPIENT, AllDutiesTest
from harness import http_json
from harness.cluster import Primary, program

START_TIMEOUT = 30


class Distributed(AllDutiesTest):
    nodes = 1
    validators = 16
    members = 1  # shared by three instances with different keys, which are all on duty at once
    quorum = 1
    mode = "shared"
    makes = ()
    sim_options = ()

    @classmethod
    def start_instances(cls):
        folder = cls.run_.path("shares")
        genesis = http_json.get(cls.chain.nodes[0] + "/eth/v1/beacon/genesis")["data"]
        subprocess.run([program("holdfast"), "distributed", "create", "--dir", folder, "--split", cls.keystores, "--fork-version",
                        genesis["genesis_fork_version"], "--fee-recipient", FEE_RECIPIENT, "--withdrawal", FEE_RECIPIENT],
                       check=True, stdout=subprocess.DEVNULL)
        middleware = cls.run_.start("middleware", [
            program("holdfast-mock-middleware"), "--lock", os.path.join(folder, "node0", "cluster-lock.json"), "--beacon-node",
            cls.chain.nodes[0], "--genesis-time", cls.chain.time.genesis_time, "--slot-ms", cls.chain.time.slot_ms])
        middleware.wait_line(r"^\{.*\}$", START_TIMEOUT)
        urls = json.loads(middleware.out().splitlines()[0])["nodes"]
        cls.instances = [Primary(cls.run_, [urls[node]], os.path.join(folder, f"node{node}", "validator_keys"), cls.cluster,
                                 ["--distributed"], instance=f"node{node}") for node in range(3)]
        for instance in cls.instances:
            instance.wait_ready()
        cls.primary = cls.instances[0]

    def test_all_duties_of_an_epoch(self):
        # Selection proofs need partial signatures from three nodes, which start at different times.
        first = self.next_slot() + 2
        self.assert_all_done(range(first, first + self.chain.time.slots_per_epoch))


if __name__ == "__main__":
    unittest.main()
