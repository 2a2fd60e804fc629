"""The operator of one of four DV nodes leaves without stopping that node, and the others reshare with a newcomer. The cluster resumes by
the next epoch, nothing slashable is signed, and no step can be skipped."""
import json
import os
import shutil

from harness import http_json
from harness.cluster import Primary, program
from harness.processes import free_ports, wait_until
from harness.rig import FINALIZING, SLOT_MS, TIMEOUT, RigTest
from harness.shares import ShareNode, start_nodes, take

NODES = 4
LEAVING = 2
STAY = [node for node in range(NODES) if node != LEAVING]
COMPLETE_SLOTS = 2  # in a row


class ReplacingTest(RigTest):
    nodes = NODES
    validators = 16
    sim_options = FINALIZING
    members = 0  # each node has its own protector

    def start_instances(self):
        self.old = start_nodes(self.run_, self.chain, self.keystores, NODES)
        self.make_new_shares(os.path.join(self.old[0].folder, "cluster-lock.json"))
        newcomer = self.make_cluster("newcomer").start()
        self.protectors = [newcomer if node == LEAVING else self.old[node].protectors for node in range(NODES)]

    def folder(self, node):
        return self.run_.path(f"new-node{node}")

    def plan(self, lock, name):
        identities = [os.path.join(self.folder(node), "identity.toml") for node in range(NODES)]
        self.holdfast("distributed", "plan", *identities, "--old-lock", lock, "--out", self.run_.path(name))
        return self.run_.path(name)

    def make_new_shares(self, lock):
        """Reshares among the remaining operators and the newcomer. The validator keys are never reconstructed."""
        past = [lock if node == LEAVING else self.old[node].folder for node in range(NODES)]
        for node, port in enumerate(free_ports(NODES)):
            own = () if node == LEAVING else ("--old", past[node])
            self.holdfast("distributed", "identity", self.folder(node), "--url", f"http://127.0.0.1:{port}", *own)
        plan = self.plan(lock, "plan.toml")
        making = [self.run_.start(f"generate{node}", [program("holdfast"), "distributed", "generate", self.folder(node), "--plan", plan,
                                                      "--yes", "--old", past[node]]) for node in range(NODES)]
        for process in making:
            self.assertEqual(process.wait(TIMEOUT), 0, process.last_lines())

    def start_new(self, node):
        if node != LEAVING:
            self.old[node].instance.process.stop()
        return ShareNode(self.run_, node, [self.chain.nodes[node]], self.folder(node), self.protectors[node], (), name="new")

    def wait_complete(self, first):
        """Waits for COMPLETE_SLOTS consecutive slots with all attestations, starting at `first`. Returns the last of them."""
        slots = iter(range(first, first + 1000))
        complete = 0
        while complete < COMPLETE_SLOTS:
            slot = next(slots)
            self.chain.time.wait_slot(slot + 2, 0.1)
            complete = complete + 1 if self.chain.slot_totals(slot).perfect() else 0
            self.assertLess((slot - first) * SLOT_MS / 1000, TIMEOUT, self.chain.missed(slot)[:3])
        return slot

    def refused(self, node, folder):
        """Asserts that an instance refuses to start with this folder, and returns its output."""
        instance = Primary(self.run_, [self.chain.nodes[node]], os.path.join(folder, "validator_keys"), self.protectors[node],
                           ["--dv-node-dir", folder], instance=f"refused{node}")
        self.assertEqual(instance.process.wait(TIMEOUT), 1, instance.process.last_lines())
        return instance.process.printed()

    def test_a_new_operator_replaces_one_whose_node_keeps_running(self):
        self.wait_complete(max(1, self.chain.time.slot() + 1))
        # The new shares cannot be used without the old shares' slashing-protection data.
        self.assertIn("the protectors lack the slashing-protection data of the replaced shares", self.refused(0, self.folder(0)))

        receipts = [self.old[node].stop_for_good() for node in STAY]
        self.assertIn("3 of the 4 old nodes must stop before", self.holdfast("distributed", "take", self.folder(LEAVING), *receipts[:2],
                                                                             "--cluster", self.protectors[LEAVING].file, code=1))
        for node in range(NODES):
            take(self.folder(node), receipts, self.protectors[node])
        new = [self.start_new(node) for node in (1, LEAVING, 3)]
        wait_until(lambda: self.chain.accepted(max(0, self.chain.time.slot())) > 0, TIMEOUT, "an attestation by the new shares")
        first = self.chain.time.slot()
        # One operator switches late. The old instance reports why it signs nothing.
        self.old[0].instance.process.wait_line("have stopped permanently", TIMEOUT)
        self.old[0].instance.wait_for(lambda health: "key shares are permanently stopped" in json.dumps(health), TIMEOUT,
                                      "to report the stop in its health")
        new.append(self.start_new(0))
        next_epoch = self.chain.time.first_slot(self.chain.time.epoch_of(first) + 1)
        self.wait_complete(next_epoch)

        # The departed operator's node still runs, alone. An instance that is started on a stopped folder is refused.
        self.assertTrue(self.old[LEAVING].instance.process.running)
        self.assertIn("its shares have stopped permanently", self.refused(0, self.old[0].folder))
        self.assertTrue(all(node.instance.process.running for node in new))
        # A second set of new shares would sign beside the first.
        for node, port in enumerate(free_ports(NODES)):
            shutil.rmtree(self.folder(node))
            self.holdfast("distributed", "identity", self.folder(node), "--url", f"http://127.0.0.1:{port}", "--old", self.old[node].folder)
        plan = self.plan(self.old[0].folder + "/cluster-lock.json", "second.toml")
        self.assertIn("may be signing", self.holdfast("distributed", "generate", self.folder(0), "--plan", plan, "--yes", "--old",
                                                      self.old[0].folder, code=1))

    def test_current_receipts_lock_nothing_out_without_justification(self) -> None:
        http_json.post(self.chain.admin + "/branch", {"branch": 0, "participation": 40})
        self.chain.time.wait_slot(self.chain.time.first_slot(4) + 2)
        self.protectors[LEAVING] = self.make_cluster("new-database").start()
        receipts = [self.old[node].stop_for_good() for node in STAY]
        for node in (1, LEAVING, 3):
            for _ in range(2):
                take(self.folder(node), receipts, self.protectors[node])
            self.start_new(node)
        self.assertEqual(len(self.attested(5)), self.validators)

    def test_instances_halt_shares_that_were_stopped_at_other_protectors(self):
        self.wait_complete(1)
        for node in STAY:
            self.holdfast("distributed", "stop", self.old[node].folder, "--yes", "--never-signed", "--cluster", self.protectors[LEAVING].file)
        self.assertEqual(self.after(self.next_slot() + 1).included, 0)
