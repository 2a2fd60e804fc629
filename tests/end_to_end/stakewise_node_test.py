"""Goal: an instance with shares of a vault's keys signs new validators for its relayers alongside its duties, but never the exit of an
existing validator. Method: one DV node on the simulated chain, and a mock relayer."""
import json
import os
import re
import shutil

from harness import http_json
from harness.cluster import Primary, primary_argv
from harness.http_server import Handler, Server
from harness.processes import wait_until
from harness.rig import RigTest
from harness.shares import FEE_RECIPIENT, deal
from harness.vault import VaultCluster


class MockRelayer(Handler):
    """Lists the validators in the server's `wanted`, and records submissions in its `received`."""
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        self.respond(200, json.dumps({"network": "holdfast-sim"} if self.path == "/info" else {"validators": self.server.wanted}))

    def do_POST(self):
        body = json.loads(self.read_body())
        self.server.received.append(body)
        signed = [one["public_key"] for one in body["shares"]]
        for one in self.server.wanted:
            one["share_indexes_ready"] += [body["share_index"]] * (one["public_key"] in signed)
        self.respond(200, "{}")


class VaultNode(RigTest):
    nodes = 1
    validators = 8
    members = 1
    quorum = 1

    def start_instances(self):
        self.relayer = Server(MockRelayer)
        self.relayer.wanted, self.relayer.received = [], []
        # Add a key that is unknown to the chain.
        self.others = VaultCluster(self.run_.folder, 1)
        new = self.others.keystores(1)
        for name in os.listdir(new):
            shutil.copy(os.path.join(new, name), os.path.join(self.keystores, "new" + os.path.splitext(name)[1]))
        self.folder = os.path.join(deal(self.run_, self.chain, self.keystores, 4), "node2")
        self.options = ["--dv-node-dir", self.folder, "--stakewise-relayer", self.relayer.url]
        self.primary = Primary(self.run_, self.chain.nodes, None, self.cluster, self.options)

    def test_signs_for_the_vault(self):
        with open(os.path.join(self.folder, "cluster-lock.json"), encoding="utf-8") as file:
            keys = [one["distributed_public_key"] for one in json.load(file)["distributed_validators"]]
        state = {one["validator"]["pubkey"] for one in http_json.get(self.chain.nodes[0] + "/eth/v1/beacon/states/head/validators")["data"]}
        new = next(key for key in keys if key not in state)
        existing = next(key for key in keys if key in state)

        def entry(key, vault=FEE_RECIPIENT):
            return {"public_key": key, "vault": vault, "amount": 32 * 10**9, "validator_index": 8, "validator_type": "0x01", "share_indexes_ready": []}

        self.relayer.wanted = [entry(existing), entry(new, "0x" + "66" * 20)]
        wait_until(lambda: self.primary.process.log().count("Refused the request of relayer") == 2, 60, "two refusals")
        self.assertEqual([], self.relayer.received)
        self.assertIn("it is already a validator, and the signature could be used to exit it", self.primary.process.log())
        self.relayer.wanted = [entry(existing), entry(new)]
        received = wait_until(lambda: self.relayer.received, 60, "signatures")[0]
        self.assertEqual(3, received["share_index"])
        self.assertEqual([new], [one["public_key"] for one in received["shares"]])
        self.assertEqual(4, len(received["shares"][0]["public_key_shares"]))
        counted = r'(?m)^holdfast_sidecar_signed\{relayer="http://127.0.0.1:\d+"\} 1$'
        wait_until(lambda: re.search(counted, self.primary.metrics()), 60, "the metric to count the accepted signature")

    def test_wrong_lock(self):
        """A lock for other keys disables signing for the vault, but does not block duties."""
        self.primary.kill()
        again = Primary(self.run_, self.chain.nodes, None, self.cluster, [*self.options, "--stakewise-lock", self.others.lock])
        wait_until(lambda: "initialized: 9 keys" in again.process.log(), 60, "an instance that is ready for duties")
        self.assertIn("NOTHING IS SIGNED FOR THE VAULT", again.process.log())
        self.assertRegex(again.metrics(), r'(?m)^holdfast_sidecar_relayer_answers\{relayer="http://127.0.0.1:\d+"\} 0$')

    def test_check(self):
        check = self.run_.start("check", primary_argv(self.chain.nodes, None, self.cluster.file, *self.options, "--check"))
        check.wait(60)
        self.assertRegex(check.printed(), r"ok      relayer http://127.0.0.1:\d+: reachable")
