"""Five nodes with reshared keys and the crash fault model, each with an instance, a protector and a beacon node of its own. One accepts no
connections. All duties are performed while three nodes run, including that one. Three operators can exit a validator. Status, health and
metrics show participation, and count only nodes that can sign."""
import json
import os
import re

from harness import http_json
from harness.cluster import program
from harness.processes import free_ports, run_program, wait_until
from harness.rig import TIMEOUT, AllDutiesTest
from harness.shares import make_outbound_only, reshare_keys, start_nodes

CRASHES_ONLY = ("--fault-model", "crash")
BUILDER_EVERY = 2  # slots
OUTBOUND_ONLY = 2
EXITING = 5
FIRST_EXIT_EPOCH = 2  # the first epoch in which validators may exit on this chain


class ClusterNodesTest(AllDutiesTest):
    nodes = 5
    validators = 64
    members = 0  # each node has its own protector
    makes = ()
    sim_options = ("--builder-every", BUILDER_EVERY)

    def start_instances(self):
        self.ports = free_ports(self.nodes)
        self.cluster_nodes = start_nodes(self.run_, self.chain, self.keystores, self.nodes, self.options,
                                       dv_options=CRASHES_ONLY, prepare=self.reshare_keys)
        self.primary = self.cluster_nodes[0].instance

    def reshare_keys(self, folder):
        reshare_keys(self.run_, folder, self.nodes, CRASHES_ONLY)
        make_outbound_only(folder, OUTBOUND_ONLY)

    def options(self, node):
        os.makedirs(self.data(node))
        return ["--builder", "--data-dir", self.data(node), "--keymanager-listen", f"127.0.0.1:{self.ports[node]}"]

    def data(self, node):
        return self.run_.path(f"node{node}-data")

    def assert_done(self, slots, message):
        self.chain.time.wait_slot(slots[-1] + 2, 0.1)
        for slot in slots:
            total = self.chain.slot_totals(slot)
            self.assertTrue(total.perfect(), f"{message}, slot {slot}: {total.figures()} {self.chain.missed(slot)[:3]}")
        found = self.chain.kinds(slots)
        for kind in ("proposal", "sync_message"):
            self.assertTrue(found[kind].perfect(), f"{message}: {kind} {found[kind].figures()} {found[kind].missed[:3]}")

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
        status, text = http_json.request("POST", url, timeout=TIMEOUT, headers={"Authorization": "Bearer " + token})
        return status, json.loads(text)

    def wait_status(self, pattern, code):
        """Waits until `distributed status` at node 0 matches the pattern and exits with `code`. Returns its output."""
        argv = [program("holdfast"), "distributed", "status", self.cluster_nodes[0].folder]

        def output():
            done = run_program(argv)
            return done.stdout if done.returncode == code and re.search(pattern, done.stdout) else None
        return wait_until(output, TIMEOUT, f"status to exit with {code} and print {pattern}")

    def attestations_of(self, peer):
        """(received, expected) partial signatures, as node 0 counts them."""
        metrics = self.primary.metrics()
        name = "holdfast_node_partial_signatures_{}_total{{duty=\"attestation\",node=\"{}\"}}"
        return [float(re.search(re.escape(name.format(kind, peer)) + r" (\S+)", metrics)[1]) for kind in ("received", "expected")]

    def test_five_nodes_and_then_three(self):
        self.check_duties_with_all_nodes()
        self.check_duties_with_three_nodes()
        self.check_that_a_validator_exits_when_three_operators_request_it()
        self.check_that_a_node_that_cannot_sign_does_not_count()

    def check_duties_with_all_nodes(self):
        slots = self.assert_next_slots_done("with all nodes")
        logs = "".join(node.instance.process.printed() for node in self.cluster_nodes)
        for slot in slots:
            if slot % BUILDER_EVERY == 0:
                self.assertRegex(logs, rf"slot {slot} .*block-proposal 1 of 1, .*\(builder block\).* posted")

    def check_duties_with_three_nodes(self):
        for node in self.cluster_nodes[3:]:
            node.kill()
        self.assert_next_slots_done("with three of five nodes")
        status = self.wait_status(r"(?s)outbound only.*2 of 5 nodes respond, 3 can sign", 0)
        self.assertRegex(status, r"(?m)^block-proposal( +[1-9]\d* of \d+){5}")
        (alive, _), (killed, expected) = self.attestations_of(OUTBOUND_ONLY), self.attestations_of(4)
        self.assertGreater(alive, killed)
        self.assertGreater(expected, killed)

    def check_that_a_validator_exits_when_three_operators_request_it(self):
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
        self.assertIn("The exits of 1 of 1 validator were accepted by a beacon node",
                      self.holdfast("exit", "--publish", file, "--yes", "--beacon-nodes", self.chain.nodes[0]))

    def check_that_a_node_that_cannot_sign_does_not_count(self):
        self.chain.faults(OUTBOUND_ONLY, down=True)
        self.wait_status(rf"(?s)node {OUTBOUND_ONLY} cannot sign: too few usable beacon nodes.*2 can sign", 1)
        self.primary.wait_for(lambda health: "2 of 5 nodes can sign" in json.dumps(health["checks"]), TIMEOUT, "cluster_nodes to count two nodes")
        wait_until(lambda: f'holdfast_node_can_sign{{node="{OUTBOUND_ONLY}"}} 0' in self.primary.metrics(), TIMEOUT, "the metric to be updated")
        self.chain.faults(OUTBOUND_ONLY)
        self.wait_status("3 can sign", 0)
        self.cluster_nodes[1].protectors.members[0].kill()
        self.wait_status(r"(?s)node 1 cannot sign: no quorum of protectors.*2 can sign", 1)
