"""DV nodes that do not hold their own key shares perform all duties, also across the Gloas fork.

One node's shares are in a separate validator client, which uses the node's validator API and signs what the cluster has decided. Another
node's shares are in a remote signer. Only three of four nodes run, so every duty needs both. The client is a Holdfast instance with
--distributed, a flag that other clients also have, and the signer is holdfast-signer.
"""
import os

from harness import http_json
from harness.cluster import Primary
from harness.processes import free_port
from harness.rig import FEE_RECIPIENT, GLOAS_KINDS, KINDS, AllDutiesTest
from harness.shares import deal
from harness.signer import Signer, fork_versions

FORK = 1  # epoch
GAS_LIMIT = 60_000_000  # the value in the lock


class ClientsTest(AllDutiesTest):
    nodes = 3
    validators = 16
    members = 0  # each node has its own protector
    makes = ()
    sim_options = ("--gloas-epoch", FORK)

    def start_instances(self):
        folder = deal(self.run_, self.chain, self.keystores, 4)

        def protectors(name, mode="fenced"):
            return self.make_cluster(name, mode=mode).start()

        node = [os.path.join(folder, f"node{number}") for number in range(4)]
        port = free_port()
        self.api = f"http://127.0.0.1:{port}"
        self.primary = Primary(self.run_, [self.chain.nodes[0]], None, protectors("node0"),
                              ["--dv-node-dir", node[0], "--clients-listen", f"127.0.0.1:{port}"], instance="node0")
        signer = Signer(self.run_, "signer", os.path.join(node[2], "validator_keys"), protectors("signer", "shared").file, "--fork-versions",
                        fork_versions(self.chain)).start()
        where = {1: [], 2: ["--remote-signer", signer.url]}  # location of the shares; the default is the node's folder
        self.others = [Primary(self.run_, [self.chain.nodes[number]], None, protectors(f"node{number}"), ["--dv-node-dir", node[number], *args],
                              instance=f"node{number}") for number, args in where.items()]
        self.primary.process.wait_line("Serving the validator API at")
        self.client = Primary(self.run_, [f"http://127.0.0.1:{port}"], os.path.join(node[0], "validator_keys"), protectors("client"),
                             ["--distributed", "--fee-recipient", FEE_RECIPIENT, "--gas-limit", GAS_LIMIT], instance="client")
        for instance in (self.primary, *self.others, self.client):
            instance.wait_ready()

    def test_all_duties_with_external_signers_before_and_after_the_fork(self):
        first = self.next_slot() + 1
        self.assert_all_done(range(first, first + 4), KINDS)

        first = max(self.chain.time.first_slot(FORK), self.chain.time.slot() + 1)
        self.assert_all_done(range(first, first + 4), KINDS | GLOAS_KINDS)

    def test_a_partially_signed_exit_is_not_forwarded(self):
        status, response = http_json.request("POST", self.api + "/eth/v1/beacon/pool/voluntary_exits", {})
        self.assertEqual(status, 404)
        self.assertIn("beacon nodes reject partial signatures", response)
