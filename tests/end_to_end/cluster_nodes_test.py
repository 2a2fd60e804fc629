"""Five nodes with reshared keys and the crash fault model, each with an instance, a protector and a beacon node of its own. One accepts no
connections. All duties are performed while three nodes run, including that one. Three operators can exit a validator. Status, health and
metrics show participation, and count only nodes that can sign."""
import json
import os
import re
import subprocess
import unittest

from all_duties import AllDutiesTest
from harness import http_json
from harness.cluster import program
from harness.processes import free_ports, wait_until
from harness.shares import make_outbound_only, reshare_keys, start_nodes

CRASHES_ONLY = ("--fault-model", "crash")
BUILDER_EVERY = 2  # slots
OUTBOUND_ONLY = 2
EXITING = 5
FIRST_EXIT_EPOCH = 2  # the first epoch in which validators may exit on this chain


class ClusterNodesTest(AllDutiesTest):
    nodes = 5
    validators = 64
    members = 1  # unused: each node has its own protector
    quorum = 1
    makes = ()
    slot_ms = 3000  # five engines share the machine
    sim_options = ("--builder-every", BUILDER_EVERY)

    @classmethod
    def start_instances(cls):
        cls.ports = free_ports(cls.nodes)
        cls.cluster_nodes = start_nodes(cls.run_, cls.chain, cls.keystores, cls.nodes, cls.options,
                                       dv_options=CRASHES_ONLY, prepare=cls.reshare_keys)
        cls.primary = cls.cluster_nodes[0].instance

    @classmethod
    def reshare_keys(cls, folder):
        reshare_keys(folder, cls.nodes, CRASHES_ONLY)
        make_outbound_only(folder, OUTBOUND_ONLY)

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
        """Asserts that all duties are performed in the four slots after the next one, and returns those slots."""
        first = max(self.next_slot(), 1) + 1
        slots = range(first, first + 4)
        self.assert_done(slots, message)
        return slots

    def ask_for_exit(self, node):
        """Requests the exit through one node's Keymanager API. Returns (status, response)."""
        with open(os.path.join(self.cluster_nodes[node].folder, "cluster-lock.json"), encoding="utf-8") as file:
            share = json.load(file)["distributed_validators"][EXITING]["public_shares"][node]
        with open(os.path.join(self.data(node), "keymanager-token"), encoding="utf-8") as file:
            token = file.read().split()[-1]
        url = f"http://127.0.0.1:{self.ports[node]}/eth/v1/validator/{share}/voluntary_exit?epoch={FIRST_EXIT_EPOCH}"
        status, text = http_json.request("POST", url, timeout=30.0, headers={"Authorization": "Bearer " + token})
        return status, json.loads(text)

    def wait_status(self, pattern, code):
        """Waits until `distributed status` at node 0 matches the pattern and exits with `code`. Returns its output."""
        argv = [program("holdfast"), "distributed", "status", self.cluster_nodes[0].folder]

        def output():
            done = subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60, check=False)
            return done.stdout if done.returncode == code and re.search(pattern, done.stdout) else None
        return wait_until(output, 60, f"status to exit with {code} and print {pattern}")

    def attestations_of(self, peer):
        """(received, expected) partial signatures, as node 0 counts them."""
        metrics = self.primary.metrics()
        name = "holdfast_node_partial_signatures_{}_total{{duty=\"attestation\",node=\"{}\"}}"
        return [float(re.search(re.escape(name.format(kind, peer)) + r" (\S+)", metrics)[1]) for kind in ("received", "expected")]

    def test_1_duties_with_all_nodes(self):
        slots = self.assert_next_slots_done("with all nodes")
        logs = "".join(node.instance.process.printed() for node in self.cluster_nodes)
        for slot in slots:
            if slot % BUILDER_EVERY == 0:
                self.assertRegex(logs, rf"slot {slot} .*block-proposal 1 of 1, .*\(builder block\).* posted")

    def test_2_duties_with_three_nodes(self):
        for node in self.cluster_nodes[3:]:
            node.kill()
        self.assert_next_slots_done("with three of five nodes")
        status = self.wait_status(r"(?s)outbound only.*2 of 5 nodes respond, 3 can sign", 0)
        self.assertRegex(status, r"(?m)^block-proposal( +[1-9]\d* of \d+){5}")
        (alive, _), (killed, expected) = self.attestations_of(OUTBOUND_ONLY), self.attestations_of(4)
        self.assertGreater(alive, killed)
        self.assertGreater(expected, killed)

    def test_3_a_validator_exits_when_three_operators_request_it(self):
        for node in (0, 1):
            status, response = self.ask_for_exit(node)
            self.assertEqual(status, 503, response)
            self.assertIn(f"node {node} (3 required)", response["message"])
        status, response = self.ask_for_exit(2)
        self.assertEqual(status, 200, response)
        file = self.run_.path("exit.json")
        with open(file, "w", encoding="utf-8") as text:
            json.dump(response["data"], text)
        self.chain.time.wait_slot(self.chain.time.first_slot(FIRST_EXIT_EPOCH))
        done = subprocess.run([program("holdfast"), "exit", "--publish", file, "--yes", "--beacon-nodes", self.chain.nodes[0]],
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("The exits of 1 of 1 validator were accepted by a beacon node", done.stdout + done.stderr)

    def test_4_a_node_that_cannot_sign_does_not_count(self):
        self.chain.faults(OUTBOUND_ONLY, down=True)
        self.wait_status(rf"(?s)node {OUTBOUND_ONLY} cannot sign: too few usable beacon nodes.*2 can sign", 1)
        self.primary.wait_for(lambda health: "2 of 5 nodes can sign" in json.dumps(health["checks"]), 60, "cluster_nodes to count two nodes")
        wait_until(lambda: f'holdfast_node_can_sign{{node="{OUTBOUND_ONLY}"}} 0' in self.primary.metrics(), 60, "the metric to be updated")
        self.chain.faults(OUTBOUND_ONLY)
        self.wait_status("3 can sign", 0)
        self.cluster_nodes[1].protectors.members[0].kill()
        self.wait_status(r"(?s)node 1 cannot sign: no quorum of protectors.*2 can sign", 1)


if __name__ == "__main__":
    unittest.main()
