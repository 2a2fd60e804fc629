"""Goal: an instance with shares of a vault's keys signs new validators for its relayers alongside its duties, but never the exit of an
existing validator. Method: one DV node on the simulated chain, and a mock relayer."""
import json
import os
import re
import shutil
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from harness import http_json
from harness.cluster import Primary, primary_argv
from harness.processes import free_ports, wait_until
from harness.shares import FEE_RECIPIENT, deal
from harness.vault import VaultCluster
from rig import RigTest


class MockRelayer(BaseHTTPRequestHandler):
    """Lists the validators in `wanted`, and records submissions in `received`."""
    protocol_version = "HTTP/1.1"
    wanted, received = [], []

    def log_message(self, format, *args):
        pass

    def do_GET(self):
        self.respond({"network": "holdfast-sim"} if self.path == "/info" else {"validators": self.wanted})

    def do_POST(self):
        self.received.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
        signed = [one["public_key"] for one in self.received[-1]["shares"]]
        for one in self.wanted:
            one["share_indexes_ready"] += [self.received[-1]["share_index"]] * (one["public_key"] in signed)
        self.respond({})

    def respond(self, value):
        text = json.dumps(value).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)


class VaultNode(RigTest):
    nodes = 1
    validators = 8
    members = 1
    quorum = 1

    @classmethod
    def start_instances(cls):
        server = ThreadingHTTPServer(("127.0.0.1", free_ports(1)[0]), MockRelayer)
        cls.addClassCleanup(server.server_close)
        cls.addClassCleanup(server.shutdown)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        # Add a key that is unknown to the chain.
        cls.others = VaultCluster(cls.run_.folder, 1)
        new = cls.others.keystores(1)
        for name in os.listdir(new):
            shutil.copy(os.path.join(new, name), os.path.join(cls.keystores, "new" + os.path.splitext(name)[1]))
        cls.folder = os.path.join(deal(cls.run_, cls.chain, cls.keystores, 4), "node2")
        cls.options = ["--cluster-node", cls.folder, "--stakewise-relayer", f"http://127.0.0.1:{server.server_port}"]
        cls.primary = Primary(cls.run_, cls.chain.nodes, None, cls.cluster, cls.options)

    def test_signs_for_the_vault(self):
        with open(os.path.join(self.folder, "cluster-lock.json"), encoding="utf-8") as file:
            keys = [one["distributed_public_key"] for one in json.load(file)["distributed_validators"]]
        state = {one["validator"]["pubkey"] for one in http_json.get(self.chain.nodes[0] + "/eth/v1/beacon/states/head/validators")["data"]}
        new = next(key for key in keys if key not in state)
        existing = next(key for key in keys if key in state)

        def entry(key, vault=FEE_RECIPIENT):
            return {"public_key": key, "vault": vault, "amount": 32 * 10**9, "validator_index": 8, "validator_type": "0x01", "share_indexes_ready": []}

        MockRelayer.wanted = [entry(existing), entry(new, "0x" + "66" * 20)]
        wait_until(lambda: self.primary.process.log().count("Refused the request of relayer") == 2, 60, "two refusals")
        self.assertEqual([], MockRelayer.received)
        self.assertIn("it is already a validator, and the signature could be used to exit it", self.primary.process.log())
        MockRelayer.wanted = [entry(existing), entry(new)]
        received = wait_until(lambda: MockRelayer.received, 60, "signatures")[0]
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


if __name__ == "__main__":
    unittest.main()
