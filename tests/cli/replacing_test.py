"""`holdfast distributed stop` and `take` with running protectors: the old shares' slashing-protection data is transferred to the new shares
once enough nodes have stopped."""
import json
import os

from harness.rig import RunTest
from tool import (
    EPOCH,
    SLOTS_PER_EPOCH,
    Cluster,
    holdfast,
    interchange,
    marks_of,
    write_json,
)

FEE_RECIPIENT = "0x8943545177806ed17b9f23f0a21ee5948ecaa776"
PARTLY = 3


class ReplacingTest(RunTest):
    def setUp(self):
        super().setUp()
        self.old = self.create("old", "--validators", 1)

    def path(self, *names):
        return self.run_.path(os.path.join(*names))

    def create(self, name, *args):
        holdfast("distributed", "create", "--dir", self.path(name), "--chain", "hoodi", "--fee-recipient", FEE_RECIPIENT, "--withdrawal", FEE_RECIPIENT, *args)
        return [self.path(name, f"node{number}") for number in range(4)]

    def protectors(self, name="home", members=1, quorum=1):
        return Cluster(self.run_, name, members=members, quorum=quorum, tls=False).start().wait_voting()

    @staticmethod
    def share(folders, node):
        with open(os.path.join(folders[0], "cluster-lock.json"), encoding="utf-8") as file:
            return json.load(file)["distributed_validators"][0]["public_shares"][node]

    def sign(self, cluster, marks):
        """Records watermarks for the old shares. `marks` is {node: (source, target, slot)}."""
        file = interchange(dict(enumerate(marks.values())))
        for entry, node in zip(file["data"], marks):
            entry["pubkey"] = self.share(self.old, node)
        cluster.protection("import", write_json(self.path("signed.json"), file))
        cluster.declare_complete()

    def exported(self, cluster):
        cluster.protection("export", "--while-signing", self.path("out.json"), "--overwrite")
        with open(self.path("out.json"), encoding="utf-8") as file:
            return marks_of(file.read())

    @staticmethod
    def distributed(cluster, *args, code=0):
        return holdfast("distributed", *args, "--cluster", cluster.file("admin"), "--operator", "admin", "--wait", "0s", code=code)

    def stop(self, cluster, node, *args, code=0):
        return self.distributed(cluster, "stop", self.old[node], "--yes", *args, code=code)

    def receipt(self, node):
        return os.path.join(self.old[node], f"stopped-node{node}.json")

    def test_history_is_transferred_to_the_new_shares(self):
        cluster = self.protectors()
        self.sign(cluster, {0: (EPOCH - 3, EPOCH, 20), 1: (EPOCH - 2, EPOCH - 2, 30), 3: (1, 2, 3)})
        holdfast("distributed", "combine", *self.old[:3], "--out", self.path("whole"), "--yes")
        new = self.create("new", "--split", self.path("whole"), "--old-lock", os.path.join(self.old[0], "cluster-lock.json"))
        for node in (0, 1):
            self.assertIn(f"Node {node} has stopped permanently", self.stop(cluster, node))
        receipts = [self.receipt(node) for node in (0, 1, 3)]
        self.assertIn("receipts of only 2 (0, 1)", self.distributed(cluster, "take", new[2], *receipts[:2], code=1))
        self.stop(cluster, 3)
        # Stopping again changes nothing.
        with open(receipts[0], encoding="utf-8") as file:
            written = file.read()
        self.assertIn("0 shares newly halted", self.stop(cluster, 0))
        with open(receipts[0], encoding="utf-8") as file:
            self.assertEqual(file.read(), written)
        for _ in range(2):
            output = self.distributed(cluster, "take", new[2], *receipts)
            self.assertIn(f"node 0, 1, 3 of 4. Their last attestation is for epoch {EPOCH}", output)
        self.assertEqual(self.exported(cluster)[self.share(new, 2)][0], EPOCH - 2, "current receipts raise no source")
        self.assertEqual(self.exported(cluster.declare_complete())[self.share(new, 2)], (EPOCH - 2, EPOCH, 30))
        self.assertIn("must destroy the old shares", output)

        # The node loses its protector's disk. However recent the receipts are, its new shares may have signed since.
        empty = self.protectors("empty")
        self.assertIn("The receipts may not cover everything", self.distributed(empty, "take", new[2], *receipts))
        self.assertGreater(self.exported(empty)[self.share(new, 2)][1], EPOCH)

    def test_old_receipts_get_the_floor(self):
        cluster = self.protectors()
        self.sign(cluster, {node: (EPOCH - 4, EPOCH - 3, 20) for node in (0, 1)})
        holdfast("distributed", "combine", *self.old[:3], "--out", self.path("whole"), "--yes")
        new = self.create("new", "--split", self.path("whole"), "--old-lock", os.path.join(self.old[0], "cluster-lock.json"))
        for node in (0, 1):
            self.assertIn("destroy the old shares", self.stop(cluster, node))
        for node in (0, 1):
            self.distributed(cluster, "take", new[node], self.receipt(0), self.receipt(1), "--assume-honest")
        for node in (2, 3):
            self.distributed(cluster, "take", new[node], "--no-receipts", "--yes")
        bounded = self.exported(cluster)
        exported = self.exported(cluster.declare_complete())
        for node in range(4):
            self.assertGreaterEqual(bounded[self.share(new, node)][0], EPOCH - 1)
            source, target, slot = exported[self.share(new, node)]
            self.assertEqual(source, EPOCH - 4 if node < 2 else 0)
            self.assertGreater(target, EPOCH)
            self.assertGreater(slot, EPOCH * SLOTS_PER_EPOCH)

    def test_a_node_that_a_quorum_does_not_halt_has_not_stopped(self):
        cluster = self.protectors(members=3, quorum=2)
        self.sign(cluster, {0: (1, 2, 3)})
        cluster.stop("p1")
        self.assertIn("A quorum refuses these shares", self.stop(cluster, 0, code=PARTLY))
        os.remove(self.receipt(0))
        cluster.stop("p2")
        self.assertIn("succeeded on fewer than a quorum", self.stop(cluster, 0, code=1))
        self.assertFalse(os.path.exists(self.receipt(0)))

    def test_protectors_of_another_node_are_detected(self):
        cluster = self.protectors()
        self.assertIn("these protectors have no record of the shares", self.stop(cluster, 0, code=1))
        self.assertFalse(os.path.exists(self.receipt(0)))
        self.assertNotIn(self.share(self.old, 0), cluster.protection("halts"))
        self.stop(cluster, 0, "--never-signed")
        self.assertTrue(os.path.exists(self.receipt(0)))

    def test_take_requires_the_old_lock(self):
        cluster = self.protectors()
        self.stop(cluster, 0, "--never-signed")
        self.assertIn("--old-lock", self.distributed(cluster, "take", self.old[1], self.receipt(0), code=1))
        self.assertIn("name one of them", self.distributed(cluster, "take", self.path("old"), self.receipt(0), code=1))

    def test_stop_requires_confirmation(self):
        cluster = self.protectors()
        output = holdfast("distributed", "stop", self.old[0], "--cluster", cluster.file("admin"), "--operator", "admin", code=1, stdin="")
        self.assertIn("Nothing was done", output)
        self.assertIn("No validator is halted", cluster.protection("halts"))

    def test_lifting_the_halt_prints_a_warning(self):
        cluster = self.protectors()
        self.sign(cluster, {0: (1, 2, 3)})
        self.stop(cluster, 0)
        output = cluster.protection("lift", self.share(self.old, 0), code=None)
        self.assertIn("halt it again immediately", output)
