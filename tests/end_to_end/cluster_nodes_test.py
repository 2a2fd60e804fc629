"""Five nodes with shares of the keys that they have made themselves, each with an instance, a protector and a beacon node of its own.
They may die and never lie: votes, blocks, also of builders, and sync committee messages of the whole keys are all there while three live. A
validator leaves when three operators want it to."""
import json
import os
import subprocess
import unittest

from all_duties import AllDutiesTest
from harness import http_json
from harness.cluster import program
from harness.processes import free_ports
from harness.shares import share_anew, start_nodes

CRASHES_ONLY = ("--fault-model", "crash")
BUILDER_EVERY = 2  # slots
LEAVES = 5
LEAVES_FROM = 2  # the first epoch in which this chain lets validators leave


class ClusterNodesTest(AllDutiesTest):
    nodes = 5
    validators = 64
    members = 1  # the nodes have their own
    quorum = 1
    makes = ()
    slot_ms = 3000  # five engines share the machine
    sim_options = ("--builder-every", BUILDER_EVERY)

    @classmethod
    def start_instances(cls):
        cls.ports = free_ports(cls.nodes)
        cls.cluster_nodes = start_nodes(cls.run_, cls.chain, cls.keystores, cls.nodes, cls.options,
                                       wishes=CRASHES_ONLY, prepare=cls.share_anew)
        cls.primary = cls.cluster_nodes[0].instance

    @classmethod
    def share_anew(cls, folder):
        share_anew(folder, cls.nodes, CRASHES_ONLY)

    @classmethod
    def options(cls, node):
        os.makedirs(cls.data(node))
        return ["--builder", "--data-dir", cls.data(node), "--keymanager-listen", f"127.0.0.1:{cls.ports[node]}"]

    @classmethod
    def data(cls, node):
        return cls.run_.path(f"node{node}-data")

    def assert_done(self, slots, message):
        self.wait_over(slots[-1])
        for slot in slots:
            total = self.chain.slot_totals(slot)
            self.assertTrue(total.perfect(), f"{message}, slot {slot}: {total.figures()} {self.chain.missed(slot)[:3]}")
        found = self.chain.kinds(slots)
        for kind in ("proposal", "sync_message"):
            self.assertTrue(found[kind].perfect(), f"{message}: {kind} {found[kind].figures()} {found[kind].missed[:3]}")
        self.assertEqual(self.chain.totals(range(1000)).slashable, 0)

    def assert_next_slots_done(self, message):
        """The four slots after the next one must have everything. Returns them."""
        first = max(self.next_slot(), 1) + 1
        slots = range(first, first + 4)
        self.assert_done(slots, message)
        return slots

    def ask_for_exit(self, node):
        """What one operator does: (status, answer)."""
        with open(os.path.join(self.cluster_nodes[node].folder, "cluster-lock.json"), encoding="utf-8") as file:
            share = json.load(file)["distributed_validators"][LEAVES]["public_shares"][node]
        with open(os.path.join(self.data(node), "keymanager-token"), encoding="utf-8") as file:
            token = file.read().split()[-1]
        url = f"http://127.0.0.1:{self.ports[node]}/eth/v1/validator/{share}/voluntary_exit?epoch={LEAVES_FROM}"
        status, text = http_json.request("POST", url, timeout=30.0, headers={"Authorization": "Bearer " + token})
        return status, json.loads(text)

    def test_1_with_all_of_them(self):
        slots = self.assert_next_slots_done("with all nodes")
        logs = "".join(node.instance.process.printed() for node in self.cluster_nodes)
        for slot in slots:
            if slot % BUILDER_EVERY == 0:
                self.assertRegex(logs, rf"slot {slot} .*block-proposal 1 of 1, .*\(a builder's\).* posted")

    def test_2_with_three(self):
        for node in self.cluster_nodes[3:]:
            node.kill()
        self.assert_next_slots_done("with three of five nodes")

    def test_3_a_validator_leaves_when_three_operators_want_it(self):
        for node in (0, 1):
            status, answer = self.ask_for_exit(node)
            self.assertEqual(status, 503, answer)
            self.assertIn(f"node {node} (3 must)", answer["message"])
        status, answer = self.ask_for_exit(2)
        self.assertEqual(status, 200, answer)
        file = self.run_.path("exit.json")
        with open(file, "w", encoding="utf-8") as text:
            json.dump(answer["data"], text)
        self.chain.time.wait_slot(self.chain.time.first_slot(LEAVES_FROM))
        done = subprocess.run([program("holdfast"), "exit", "--publish", file, "--yes", "--beacon-nodes", self.chain.nodes[0]],
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("The exits of 1 of 1 validator are with the beacon nodes", done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
