"""Two validator clients have the same keys, and each has its own holdfast-signer and beacon node. The nodes see each block at a random
time before or after the attestation deadline, so the clients often request conflicting messages. The signers share their protectors."""
import random
import re

from harness.cluster import Primary
from harness.rig import NO_DETECTION, RigTest
from harness.signer import Signer, fork_versions

EPOCHS = range(1, 9)
LAG_MAX = 0.45  # of a slot; attestations are due after a third


class Rivals(RigTest):
    slot_ms = 1500
    block_at = 0.05
    nodes = 2
    validators = 32
    proposals_of_ours = 4
    mode = "shared"

    def start_instances(self):
        self.signers, self.clients = [], []
        for name, node in zip(("first", "second"), self.chain.nodes, strict=True):
            self.signers.append(Signer(self.run_, name, self.keystores, self.cluster.file, "--fork-versions", fork_versions(self.chain)).start())
            self.clients.append(Primary(self.run_, [node], None, self.make_cluster(name + "-own").start(),
                                        ["--remote-signer", self.signers[-1].url, *NO_DETECTION], instance=name + "-client").wait_ready())

    def test_conflicts_are_refused_and_reported_and_few_attestations_are_lost(self):
        chance, end = random.Random(1), self.chain.time.first_slot(EPOCHS.stop)
        for slot in range(1, end):
            self.chain.time.wait_slot(slot - 1, 0.7)
            for node in range(self.nodes):
                self.chain.faults(node, lag_ms=round(chance.uniform(0, LAG_MAX) * self.slot_ms))
        self.chain.time.wait_slot(end + self.chain.time.slots_per_epoch + 2)
        total = self.chain.totals(EPOCHS)
        self.assertGreater(total.included, 0.95 * total.due)
        self.assertTrue(all(client.process.running for client in self.clients))
        for signer in self.signers:
            counted = sum(map(int, re.findall(r'(?m)^holdfast_signer_requests_total\{result="refused",type="\w+"\} (\d+)', signer.metrics())))
            self.assertGreater(counted, 0)
            self.assertEqual(counted, signer.process.log().count("the protectors refuse it"))
