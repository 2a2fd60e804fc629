"""Long-active keys are split without their slashing-protection data. A DV node refuses to start until the operator deals with that, both
with built-in consensus and behind Charon."""
import json
import os

from harness import http_json
from harness.cluster import Primary, program
from harness.rig import TIMEOUT, RigTest
from harness.shares import deal

ACTIVE_EPOCHS = 16


class ForgottenHistoryTest(RigTest):
    nodes = 1
    validators = 16
    sim_options = ("--start-slot", 8 * (ACTIVE_EPOCHS + 1))
    members = 0

    def start_instances(self):
        self.shares = deal(self.run_, self.chain, self.keystores, 4)

    def take_without_history(self, node, protectors):
        self.holdfast("distributed", "take", node, "--no-receipts", "--yes", "--cluster", protectors.file)

    def assert_refused(self, process):
        self.assertEqual(process.wait(TIMEOUT), 1, process.last_lines())
        self.assertIn("the protectors have no record of this node's shares", process.printed())

    def assert_needs_history(self, name, node, beacon_nodes, keystores, options):
        """Asserts that the node starts only after its protectors have records for its shares."""
        protectors = self.make_cluster(name).start()

        def start(suffix, *more):
            return Primary(self.run_, beacon_nodes, keystores, protectors, [*options, *more], instance=f"{name}-{suffix}").process

        self.assert_refused(start("refused"))
        self.assert_refused(start("checked", "--check"))
        self.take_without_history(node, protectors)
        start("accepted").wait_line("initialized: 16 keys", TIMEOUT)

    def test_a_node_does_not_start_without_history(self):
        node = os.path.join(self.shares, "node0")
        self.assert_needs_history("node", node, self.chain.nodes, None, ["--dv-node-dir", node])

    def start_with_outdated_import(self):
        node = os.path.join(self.shares, "node0")
        self.cluster = self.make_cluster("node").start()
        with open(os.path.join(node, "cluster-lock.json"), encoding="utf-8") as file:
            shares = [validator["public_shares"][0] for validator in json.load(file)["distributed_validators"]]
        data = [{"pubkey": share, "signed_blocks": [], "signed_attestations": [{"source_epoch": "1", "target_epoch": "2"}]}
                for share in shares]
        metadata = {"interchange_format_version": "5", "genesis_validators_root": self.chain.info["genesis_validators_root"]}
        with open(self.run_.path("old.json"), "w", encoding="utf-8") as file:
            json.dump({"metadata": metadata, "data": data}, file)
        self.protection("import", self.run_.path("old.json"))
        return Primary(self.run_, self.chain.nodes, None, self.cluster, ["--dv-node-dir", node])

    def test_an_outdated_import_is_accepted_if_the_validators_were_idle(self):
        self.start_with_outdated_import().process.wait_line("initialized: 16 keys", TIMEOUT)

    def test_an_outdated_import_is_refused_if_a_validator_has_attested_since(self):
        for epoch in range(30):
            http_json.post(self.chain.admin + "/live", {"validator": 3, "epoch": epoch})
        instance = self.start_with_outdated_import()
        self.assertEqual(instance.process.wait(TIMEOUT), 1, instance.process.last_lines())
        self.assertIn("which ends at epoch 2, and the validators attested in epoch", instance.process.printed())
        self.take_without_history(os.path.join(self.shares, "node0"), self.cluster)
        instance.start().process.wait_line("initialized: 16 keys", TIMEOUT)

    def test_node_behind_charon_does_not_start_without_history(self):
        node = os.path.join(self.shares, "node1")
        middleware = self.run_.start("middleware", [
            program("holdfast-mock-middleware"), "--lock", os.path.join(node, "cluster-lock.json"), "--beacon-node", self.chain.nodes[0],
            "--genesis-time", self.chain.time.genesis_time, "--slot-ms", self.chain.time.slot_ms])
        middleware.wait_line(r"^\{.*\}$", TIMEOUT)
        urls = json.loads(middleware.out().splitlines()[0])["nodes"]
        self.assert_needs_history("behind", node, [urls[1]], os.path.join(node, "validator_keys"), ["--distributed"])
