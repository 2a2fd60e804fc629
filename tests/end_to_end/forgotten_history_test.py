"""Long-active keys are split without their slashing-protection data. A DV node refuses to start until the operator deals with that, both
with built-in consensus and behind Charon."""
import json
import os
import subprocess
import unittest

from harness import http_json
from harness.cluster import Chain, Cluster, Primary, program
from harness.processes import Run
from harness.shares import deal

SLOT_MS = 100
ACTIVE_EPOCHS = 16
TIMEOUT = 60


class ForgottenHistoryTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.run_ = Run("forgotten-history")
        cls.addClassCleanup(cls.run_.end)
        keystores = cls.run_.path("keystores")
        cls.chain = Chain(cls.run_, nodes=1, validators=16, slot_ms=SLOT_MS, keystores=keystores, genesis_delay_ms=0,
                          options=["--block-ms", SLOT_MS // 4])
        cls.shares = deal(cls.run_, cls.chain, keystores, 4)
        cls.chain.time.wait_slot(cls.chain.time.first_slot(ACTIVE_EPOCHS + 1))

    def assert_refused(self, process):
        self.assertEqual(process.wait(TIMEOUT), 1, process.last_lines())
        self.assertIn("the protectors have no record of this node's shares", process.printed())

    def assert_needs_history(self, name, node, beacon_nodes, keystores, options):
        """Asserts that the node starts only after its protectors have records for its shares."""
        protectors = Cluster(self.run_, 1, 1, self.chain.time, self.chain.info["genesis_validators_root"], name=name, prefix=name + "-").start()

        def start(suffix, *more):
            return Primary(self.run_, beacon_nodes, keystores, protectors, [*options, *more], instance=f"{name}-{suffix}").process

        self.assert_refused(start("refused"))
        # These slots are shorter than the middleware's response time, so --check would report a wrong clock there.
        if not keystores:
            self.assert_refused(start("checked", "--check"))
        subprocess.run([program("holdfast"), "distributed", "take", node, "--no-receipts", "--yes", "--cluster", protectors.file], check=True,
                       capture_output=True, timeout=60)
        start("accepted").wait_line("initialized: 16 keys", TIMEOUT)

    def test_a_node_does_not_start_without_history(self):
        node = os.path.join(self.shares, "node0")
        self.assert_needs_history("node", node, self.chain.nodes, None, ["--cluster-node", node])

    def test_outdated_imports_are_refused_only_if_the_validators_have_attested_since(self):
        for name, refused in (("idle", False), ("attesting", True)):
            with self.subTest(name), Run("outdated-history") as run:
                chain = Chain(run, nodes=1, validators=16, slot_ms=1000, keystores=run.path("keys"), genesis_delay_ms=0,
                              options=["--start-slot", 80])
                for epoch in range(30) if refused else ():
                    http_json.post(chain.admin + "/live", {"validator": 3, "epoch": epoch})
                node = os.path.join(deal(run, chain, run.path("keys"), 4), "node0")
                root = chain.info["genesis_validators_root"]
                protectors = Cluster(run, 1, 1, chain.time, root, name=name).start()
                with open(os.path.join(node, "cluster-lock.json"), encoding="utf-8") as file:
                    shares = [validator["public_shares"][0] for validator in json.load(file)["distributed_validators"]]
                data = [{"pubkey": share, "signed_blocks": [], "signed_attestations": [{"source_epoch": "1", "target_epoch": "2"}]}
                        for share in shares]
                with open(run.path("old.json"), "w", encoding="utf-8") as file:
                    json.dump({"metadata": {"interchange_format_version": "5", "genesis_validators_root": root}, "data": data}, file)
                subprocess.run([program("holdfast"), "protection", "import", run.path("old.json"), "--cluster", protectors.file], check=True,
                               capture_output=True, timeout=60)
                process = Primary(run, chain.nodes, None, protectors, ["--cluster-node", node]).process
                if refused:
                    self.assertEqual(process.wait(TIMEOUT), 1, process.last_lines())
                    self.assertIn("which ends at epoch 2, and the validators attested in epoch", process.printed())
                    subprocess.run([program("holdfast"), "distributed", "take", node, "--no-receipts", "--yes", "--cluster", protectors.file],
                                   check=True, capture_output=True, timeout=60)
                    process = Primary(run, chain.nodes, None, protectors, ["--cluster-node", node]).process
                process.wait_line("initialized: 16 keys", TIMEOUT)

    def test_node_behind_charon_does_not_start_without_history(self):
        node = os.path.join(self.shares, "node1")
        middleware = self.run_.start("middleware", [
            program("holdfast-mock-middleware"), "--lock", os.path.join(node, "cluster-lock.json"), "--beacon-node", self.chain.nodes[0],
            "--genesis-time", self.chain.time.genesis_time, "--slot-ms", self.chain.time.slot_ms])
        middleware.wait_line(r"^\{.*\}$", TIMEOUT)
        urls = json.loads(middleware.out().splitlines()[0])["nodes"]
        self.assert_needs_history("behind", node, [urls[1]], os.path.join(node, "validator_keys"), ["--distributed"])


if __name__ == "__main__":
    unittest.main()
