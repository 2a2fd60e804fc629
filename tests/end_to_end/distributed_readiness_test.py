"""A DV node that cannot sign for every active validator is not counted, and `holdfast distributed test` names what a cluster lacks."""
import json
import pathlib
import re

from harness import http_json
from harness.cluster import program
from harness.http_server import Handler, Server
from harness.processes import run_program, wait_until
from harness.rig import TIMEOUT, RigTest
from harness.shares import FEE_RECIPIENT, start_nodes

OURS = 8


class Relay(Handler):
    def do_GET(self) -> None:
        self.respond(200 if self.path == "/eth/v1/builder/status" else 404)


class ReadinessTest(RigTest):
    nodes = 4
    validators = 32
    sim_options = ("--keys", f"0:{OURS}", "--attest-rest", f"{OURS + 1}:{31 - OURS}")  # one validator is left to be added
    members = 0  # each node has its own protector

    def start_instances(self) -> None:
        self.peers = start_nodes(self.run_, self.chain, self.keystores, scheme="https")
        self.primary = self.peers[0].instance
        self.lock = pathlib.Path(self.peers[0].folder, "cluster-lock.json")
        self.wait_status("4 can sign")

    def wait_status(self, pattern: str) -> None:
        def status() -> str:
            return run_program([program("holdfast"), "distributed", "status", self.peers[0].folder]).stdout
        wait_until(lambda: re.search(pattern, status(), re.DOTALL), TIMEOUT, f"status to show {pattern}", describe=status)

    def share(self, validator: int, node: int) -> str:
        return json.loads(self.lock.read_text())["distributed_validators"][validator]["public_shares"][node]

    def test_a_missing_share(self) -> None:
        self.peers[2].instance.process.stop()
        for file in pathlib.Path(self.peers[2].keystores).glob("keystore-5.*"):
            file.unlink()
        self.peers[2].instance.start()
        self.wait_status("node 2 cannot sign: the key shares of some active validators are missing.*3 can sign")
        output = self.holdfast("distributed", "test", self.peers[0].folder, code=1)
        self.assertIn("WRONG  partial signatures of node 2: none for 1 of 8 validators", output)
        self.assertIn("ok     threshold signature of each validator", output)

    def test_a_share_that_is_halted_on_all_nodes_costs_no_other_duty(self) -> None:
        for node in self.peers:
            self.holdfast("protection", "halt", self.share(3, node.number), "--cluster", node.protectors.file)
        self.wait_status("node 1 cannot sign: the key shares of some active validators are halted.*0 can sign")
        self.assertEqual(OURS - 1, len(self.attested(self.next_epoch()) & set(range(OURS))))

    def test_relays_and_beacon_nodes(self) -> None:
        relay = Server(Relay)
        self.addCleanup(relay.close)
        output = self.holdfast("distributed", "test", self.peers[1].folder, "--relays", relay.url.replace("//", "//0xsecret@"))
        self.assertRegex(output, r"ok     relay http://127\.0\.0\.1:\d+, \d+ ms")
        self.assertNotIn("secret", output)
        self.chain.faults(3, down=True)
        self.wait_status("3 can sign")
        output = self.holdfast("distributed", "test", self.peers[1].folder, "--relays", relay.url + "/other", code=1)
        self.assertIn("WRONG  node 3: beacon nodes, protectors and signer: too few usable beacon nodes", output)
        self.assertIn("it responded with status 404", output)
        self.assertIn("do not deposit yet", output)

    def test_mistakes_in_adding_validators(self) -> None:
        new = [node.folder + "-new" for node in self.peers]
        for node, folder in zip(self.peers, new, strict=True):
            self.holdfast("distributed", "identity", folder, "--old", node.folder)
        identities = [folder + "/identity.toml" for folder in new]
        terms = ["--old-lock", self.lock, "--validators", 1, "--fee-recipient", FEE_RECIPIENT, "--withdrawal", FEE_RECIPIENT, "--out"]
        plan = self.run_.path("plan.toml")
        self.assertIn("needs exactly the 4 nodes", self.holdfast("distributed", "plan", *identities[:3], *terms, plan, code=1))
        self.holdfast("distributed", "identity", self.run_.path("other"), "--old", self.peers[3].folder, "--url", "https://127.0.0.1:1")
        self.assertIn("its running peers would reject it",
                      self.holdfast("distributed", "plan", *identities[:3], self.run_.path("other/identity.toml"), *terms, plan, code=1))
        self.holdfast("distributed", "plan", *identities, *terms, plan)
        self.assertIn("belongs to node 1", self.holdfast("distributed", "generate", new[0], "--plan", plan, "--old", self.peers[1].folder, code=1))
        for process in [self.run_.start("generate", [program("holdfast"), "distributed", "generate", folder, "--plan", plan, "--old", node.folder, "--yes"])
                        for node, folder in zip(self.peers, new, strict=True)]:
            self.assertEqual(0, process.wait(TIMEOUT), process.printed())
        self.assertIn("already has its shares", self.holdfast("distributed", "generate", new[0], "--plan", plan, "--old", self.peers[0].folder))
        self.assertIn("lacks validators that were added later",
                      self.holdfast("distributed", "plan", self.run_.path("other/identity.toml"), "--old-lock", self.lock, "--out", plan + "2", code=1))
        # Node 3 stays on its old folder, and the validator becomes active.
        for node, folder in zip(self.peers[:3], new, strict=False):
            node.instance.process.stop()
            node.instance.argv = [str(word).replace(node.folder, folder) for word in node.instance.argv]
            node.instance.start()
            self.wait_status("4 can sign")
        added = json.loads(pathlib.Path(new[0], "cluster-lock.json").read_text())["distributed_validators"][-1]["distributed_public_key"]
        http_json.post(self.chain.admin + "/key", {"validator": OURS, "pubkey": added})
        self.wait_status("node 3 cannot sign: the key shares of some active validators are missing.*3 can sign")
