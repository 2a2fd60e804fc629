"""A DV node that cannot sign for every active validator is not counted, and `holdfast distributed test` names what a cluster lacks."""
import json
import pathlib
import re
import shutil

from harness import http_json
from harness.cluster import program
from harness.http_server import Handler, Server
from harness.processes import run_program, wait_until
from harness.rig import TIMEOUT, RigTest
from harness.shares import FEE_RECIPIENT, start_nodes

OURS = 8
ADD_ONE = ("--validators", 1, "--fee-recipient", FEE_RECIPIENT, "--withdrawal", FEE_RECIPIENT)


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

    def test_a_halted_share_fails_the_test_signature(self) -> None:
        self.holdfast("protection", "halt", self.share(3, 1), "--cluster", self.peers[1].protectors.file)
        self.wait_status("3 can sign")
        self.assertIn("partial signatures of node 1: none for 1 of 8", self.holdfast("distributed", "test", self.peers[0].folder, code=1))

    def test_an_import_fails_the_test_right_after_the_start(self) -> None:
        self.chain.time.wait_slot(self.chain.time.first_slot(3) + 1)
        node, file = self.peers[3], self.run_.path("export.json")
        node.instance.process.stop()
        self.holdfast("protection", "export", "--while-signing", file, "--cluster", node.protectors.file)
        self.chain.time.wait_slot(self.chain.time.first_slot(6))
        self.holdfast("protection", "import", file, "--cluster", node.protectors.file)
        node.instance.start()
        self.chain.time.wait_slot(self.chain.time.first_slot(6), 0.2)
        self.assertRegex(self.holdfast("distributed", "test", self.peers[0].folder, code=1),
                         "WRONG  node 3: beacon nodes, protectors and signer.*its protectors block signing")

    def test_a_stuck_beacon_node(self) -> None:
        self.chain.time.wait_slot(2)
        self.chain.faults(3, stuck=True)
        self.wait_status("node 3 cannot sign: [^\n]*no recent block.*3 can sign")
        self.assertEqual(["3"], re.findall(r"WRONG  node (.): checkpoints", self.holdfast("distributed", "test", self.peers[0].folder, code=1)))

    def test_a_beacon_node_that_lags_by_more_than_a_slot(self) -> None:
        self.chain.time.wait_slot(2, 0.8)
        self.chain.faults(3, lag_ms=14000)
        for slot in (7, 8, 9):
            self.chain.time.wait_slot(slot, 0.8)
            self.assertRegex(self.holdfast("distributed", "status", self.peers[0].folder), "(?s)node 3 cannot sign: [^\n]*lag by a slot.*3 can sign;")
        self.holdfast("distributed", "test", self.peers[0].folder, code=1)
        self.chain.faults(3, lag_ms=0)
        self.wait_status("4 can sign")

    def test_a_beacon_node_that_claims_to_be_synced_but_serves_no_duties(self) -> None:
        self.chain.time.wait_slot(2, 0.8)
        self.chain.faults(3, refuses_duties=True)
        for slot in (13, 14, 15):
            self.chain.time.wait_slot(slot, 0.8)
            self.assertIn("3 can sign;", self.holdfast("distributed", "status", self.peers[0].folder))
        self.assertIn("WRONG  node 3: recent attestations", self.holdfast("distributed", "test", self.peers[0].folder, code=1))
        self.chain.faults(3, refuses_duties=False)
        self.wait_status("4 can sign")

    def test_consensus_rejects_a_surround_vote(self) -> None:
        http_json.post(self.chain.admin + "/branch", {"branch": 0, "participation": 20})
        self.chain.time.wait_slot(self.chain.time.first_slot(4) + 1)
        for node in self.peers:
            node.instance.process.stop()
        self.chain.time.wait_slot(self.chain.time.first_slot(5))
        metadata = {"interchange_format_version": "5", "genesis_validators_root": self.chain.info["genesis_validators_root"]}
        signed = [{"source_epoch": "4", "target_epoch": "5", "signing_root": "0x" + "11" * 32}]
        file = pathlib.Path(self.run_.path("other-branch.json"))
        for node in self.peers:
            data = [{"pubkey": self.share(i, node.number), "signed_blocks": [], "signed_attestations": signed} for i in range(OURS)]
            file.write_text(json.dumps({"metadata": metadata, "data": data}))
            self.holdfast("protection", "import", file, "--cluster", node.protectors.file)
            self.holdfast("protection", "complete", "--all", "--nothing-missing", "--cluster", node.protectors.file)
            node.instance.start()
        self.assertEqual(set(), self.attested(6) & set(range(OURS)))
        self.wait_status("0 can sign")
        self.assertIn("would be slashable", json.dumps(self.primary.status()["recent"]))

    def test_a_fee_recipient_on_only_some_nodes(self) -> None:
        other, files = "0x" + "77" * 20, [self.run_.path(f"fee{number}.json") for number in range(3)]
        self.chain.time.wait_slot(1)  # a change must be later than the lock's registrations
        timestamp = int(self.chain.time.start_of(1))
        for node, file in zip(self.peers, files, strict=False):
            self.holdfast("distributed", "fee-recipient", "sign", node.folder, "--all", "--fee-recipient", other, "--timestamp", timestamp,
                          "--output", file, "--yes")
        for node in self.peers[:2]:
            self.holdfast("distributed", "fee-recipient", "combine", node.folder, *files)
        wait_until(lambda: all(other in self.holdfast("distributed", "fee-recipient", "show", node.folder) for node in self.peers), TIMEOUT,
                   "the other nodes to fetch the signed change")
        self.wait_status("^(?!.*other fee recipients).*4 can sign")
        self.assertIn("fee recipient       " + other, self.holdfast("distributed", "test", self.peers[0].folder))

    def generate(self, name: str, old: list[str], *plan_options: object, code: int = 0) -> list[str]:
        """Runs a ceremony from the `old` folders, and returns the new ones."""
        new, plan = [self.run_.path(f"{name}{number}") for number in range(len(old))], self.run_.path(name + ".toml")
        for source, folder in zip(old, new, strict=True):
            self.holdfast("distributed", "identity", folder, "--old", source)
        self.holdfast("distributed", "plan", *(folder + "/identity.toml" for folder in new), "--old-lock", old[0] + "/cluster-lock.json",
                      *plan_options, "--out", plan)
        for process in [self.run_.start("generate", [program("holdfast"), "distributed", "generate", folder, "--plan", plan, "--old", source, "--yes"])
                        for source, folder in zip(old, new, strict=True)]:
            self.assertEqual(code, process.wait(TIMEOUT), process.printed())
        return new

    def restart_from(self, number: int, folder: str) -> None:
        node = self.peers[number]
        node.instance.process.stop()
        node.instance.argv = [str(word).replace(node.folder, folder) for word in node.instance.argv]
        node.instance.start()

    def activate_last(self, folder: str) -> None:
        added = json.loads(pathlib.Path(folder, "cluster-lock.json").read_text())["distributed_validators"][-1]["distributed_public_key"]
        http_json.post(self.chain.admin + "/key", {"validator": OURS, "pubkey": added})

    def test_no_node_is_restarted_after_an_addition(self) -> None:
        old = [node.folder for node in self.peers]
        new = self.generate("added", old, *ADD_ONE)
        for words in (["check", old[0]], ["stop", old[0], "--cluster", self.peers[0].protectors.file, "--yes"],
                      ["combine", *old, "--out", self.run_.path("keys")], ["exit", "sign", old[0], "--all", "--beacon-nodes", self.chain.nodes[0]],
                      ["deposit", "sign", old[0], "--all", "--amount", 1], ["fee-recipient", "combine", old[0], self.lock]):
            self.assertIn("lacks validators that were added later", self.holdfast("distributed", *words, code=1))
        self.next_epoch()
        self.wait_status("4 can sign")
        self.activate_last(new[0])
        self.wait_status("node 0 cannot sign: the key shares of some active validators are missing.*0 can sign")

    def test_two_additions_from_one_lock(self) -> None:
        copies = [str(shutil.copytree(node.folder, node.folder + "-copy")) for node in self.peers]
        first, second = self.generate("first", copies, *ADD_ONE), self.generate("second", [node.folder for node in self.peers], *ADD_ONE)
        for number, folder in enumerate([*first[:3], second[3]]):
            self.restart_from(number, folder)
        self.wait_status("node 3 has other added validators than node 0.*3 can sign")

    def test_no_addition_to_reshared_folders(self) -> None:
        old = [node.folder for node in self.peers]
        self.generate("reshared", old)
        self.assertFalse(pathlib.Path(self.generate("added", old, *ADD_ONE, code=1)[0], "cluster-lock.json").exists())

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
        terms = ["--old-lock", self.lock, *ADD_ONE, "--out"]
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
        pathlib.Path(self.peers[3].folder, "superseded").unlink()  # as on the second machine of a pair
        for number, folder in enumerate(new[:3]):
            self.restart_from(number, folder)
            self.wait_status("4 can sign")
        self.activate_last(new[0])
        self.wait_status("node 3 cannot sign: the key shares of some active validators are missing.*3 can sign")
