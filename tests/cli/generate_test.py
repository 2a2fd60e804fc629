"""`holdfast distributed identity`, `plan` and `generate`: DKG and resharing complete even if operators join late or their processes are
killed."""
import contextlib
import json
import os
import shutil
import socket
import unittest

from harness.cluster import program
from harness.processes import Run, free_ports
from tool import holdfast

FEE_RECIPIENT = "0x8943545177806ed17b9f23f0a21ee5948ecaa776"
TERMS = ("--chain", "hoodi", "--fee-recipient", FEE_RECIPIENT, "--withdrawal", FEE_RECIPIENT)
TIMEOUT = 60
FALLBACK_PORT_OFFSET = 1000


def free_port_with_fallback():
    while True:
        port = free_ports(1)[0]
        with socket.socket() as probe, contextlib.suppress(OSError):
            probe.bind(("127.0.0.1", port + FALLBACK_PORT_OFFSET))
            return port


class GenerateTest(unittest.TestCase):
    def setUp(self):
        self.run_ = Run("cli-generate")
        self.addCleanup(self.run_.end)

    def path(self, *names):
        return os.path.join(self.run_.folder, *names)

    def identities(self, names, scheme="https", **old):
        """Creates a folder for each name and returns the identity.toml paths. `old` maps names to the folders of their old nodes."""
        for name, port in zip(names, free_ports(len(names))):
            args = ("--old", old[name]) if name in old else ()
            holdfast("distributed", "identity", self.path(name), "--url", f"{scheme}://127.0.0.1:{port}", *args)
        return [self.path(name, "identity.toml") for name in names]

    def plan(self, files, *args):
        plan = self.path(f"plan{len(os.listdir(self.run_.folder))}.toml")
        holdfast("distributed", "plan", *files, *args, "--out", plan)
        return plan

    def generate(self, name, plan, *args):
        return self.run_.start(name, [program("holdfast"), "distributed", "generate", self.path(name), "--plan", plan, "--yes", *args])

    def lock(self, name):
        with open(self.path(name, "cluster-lock.json"), encoding="utf-8") as file:
            return json.load(file)

    def assert_completed(self, names):
        """All nodes have the same valid lock, and no ceremony files remain."""
        for name in names:
            self.assertEqual(self.lock(name), self.lock(names[0]))
            self.assertNotIn("WRONG", holdfast("distributed", "check", self.path(name)))
            self.assertEqual([], [file for file in os.listdir(self.path(name)) if file.startswith("ceremony")])

    def test_one_late_and_one_killed(self):
        names = ["anna", "ben", "carl", "dora"]
        plan = self.plan(self.identities(names), "--validators", 2, *TERMS, "--compounding", "--deposit-amounts", "32,256,1")
        nodes = {name: self.generate(name, plan) for name in names[:3]}
        nodes["anna"].wait_line(r"^node 1 .* has dealt its shares", TIMEOUT)
        self.assertIn("already running", holdfast("distributed", "generate", self.path("anna"), "--plan", plan, code=1))
        nodes["ben"].kill()
        nodes["dora"] = self.generate("dora", plan)
        nodes["dora"].wait_line(r"node 1 .* has dealt its shares", TIMEOUT)  # relayed by the others, since ben is down
        self.assertFalse(os.path.exists(self.path("anna", "deposit-data.json")))
        nodes["ben"] = self.generate("ben", plan)
        for name, node in nodes.items():
            self.assertEqual(node.wait(TIMEOUT), 0, f"{name}: {node.last_lines()}")
        self.assert_completed(names)
        self.assertEqual(sorted(name for name in os.listdir(self.path("carl")) if name.startswith("deposit")),
                         ["deposit-data-1eth.json", "deposit-data-256eth.json", "deposit-data.json"])
        self.assertIn("already has its shares", holdfast("distributed", "generate", self.path("ben"), "--plan", plan))
        # Any three of the four nodes can recover the validator keys.
        holdfast("distributed", "combine", *(self.path(name) for name in names[1:]), "--out", self.path("whole"), "--yes")

    def test_resharing_to_a_new_operator(self):
        holdfast("distributed", "create", "--dir", self.path("old"), "--validators", 1, *TERMS)
        old = {name: self.path("old", f"node{number}") for number, name in enumerate(["anna", "ben", "carl"])}
        names = ["eva", *old]
        lock = self.path("old", "node3", "cluster-lock.json")
        plan = self.plan(self.identities(names, "http", **old), "--old-lock", lock)
        nodes = [self.generate(name, plan, "--old", old.get(name, lock)) for name in names]
        for node in nodes:
            self.assertEqual(node.wait(TIMEOUT), 0, node.last_lines())
        self.assert_completed(names)
        with open(lock, encoding="utf-8") as file:
            before = json.load(file)["distributed_validators"][0]
        after = self.lock("eva")["distributed_validators"][0]
        self.assertEqual(after["distributed_public_key"], before["distributed_public_key"])
        self.assertEqual(set(), set(after["public_shares"]) & set(before["public_shares"]))
        self.assertTrue(os.path.exists(self.path("eva", "old-cluster-lock.json")))
        holdfast("distributed", "combine", *(self.path(name) for name in names[:3]), "--out", self.path("whole"), "--yes")

    def occupy(self, port):
        """Holds the port as a running node does, but refuses connections."""
        holder = socket.socket()
        self.addCleanup(holder.close)
        holder.bind(("127.0.0.1", port))

    def reshare_beside_old_nodes(self, newcomer, fallback_ports_free):
        """Three operators stay and keep their ports, which are in use. Returns the plan and {name: process}."""
        holdfast("distributed", "create", "--dir", self.path("old"), "--validators", 1, *TERMS)
        old = {name: self.path("old", f"node{number}") for number, name in enumerate(["anna", "ben", "carl"])}
        lock = self.path("old", "node3", "cluster-lock.json")
        for name, folder in old.items():
            port = free_port_with_fallback()
            holdfast("distributed", "identity", self.path(name), "--url", f"https://127.0.0.1:{port}", "--old", folder)
            self.occupy(port)
            if not fallback_ports_free:
                self.occupy(port + FALLBACK_PORT_OFFSET)
        files = [self.path(name, "identity.toml") for name in old] + self.identities(["eva"] if newcomer else [])
        plan = self.plan(files, "--old-lock", lock)
        nodes = {name: self.generate(name, plan, "--old", old.get(name, lock)) for name in [*old, *(["eva"] if newcomer else [])]}
        for node in nodes.values():
            self.assertEqual(node.wait(TIMEOUT), 0, node.last_lines())
        return plan, nodes

    def test_resharing_without_a_newcomer_uses_the_fallback_ports(self):
        _, nodes = self.reshare_beside_old_nodes(newcomer=False, fallback_ports_free=True)
        self.assert_completed(list(nodes))
        self.assertRegex(nodes["anna"].out(), r"Listening on port \d+ for this ceremony")

    def test_resharing_when_only_the_newcomer_listens_and_a_late_restart(self):
        plan, nodes = self.reshare_beside_old_nodes(newcomer=True, fallback_ports_free=False)
        self.assertIn("outbound connections only", nodes["anna"].out())
        for name in nodes:
            self.assertEqual(self.lock(name), self.lock("eva"))
            holdfast("distributed", "check", self.path(name))
            self.assertFalse(os.path.exists(self.path(name, "ceremony-key")))
        # Anna had no direct link to Ben, so she kept the DKG messages. A restart must work without her peers and her old shares.
        shutil.rmtree(self.path("old"))
        again = self.generate("anna", plan)
        self.assertEqual(again.wait(TIMEOUT), 0, again.last_lines())
        self.assertIn("this node's files are complete", again.out())

    def test_a_resharing_refuses_options_that_it_would_ignore(self):
        holdfast("distributed", "create", "--dir", self.path("old"), "--nodes", 3, "--validators", 1, *TERMS)
        old = {name: self.path("old", f"node{number}") for number, name in enumerate(["anna", "ben", "carl"])}
        command = ("distributed", "plan", *self.identities(list(old), "http", **old), "--old-lock", self.path("old", "node0", "cluster-lock.json"),
                   "--out", self.path("plan.toml"))
        for option in ("chain=hoodi", "fork-version=0x10000910", f"withdrawal={FEE_RECIPIENT}", "compounding", "compounding=false", "deposit-amounts=32"):
            self.assertIn(option.split("=", maxsplit=1)[0] + ": not allowed with --old-lock", holdfast(*command, "--" + option, code=2))
        for option in ("gas-limit=60000000", f"fee-recipient={FEE_RECIPIENT}"):
            self.assertIn("docs/integrate/distributed-operations.md", holdfast(*command, "--" + option, code=2))
        self.assertIn("a single node that is compromised or loses", holdfast(*command, "--name", "renamed"))
        with open(self.path("plan.toml"), encoding="utf-8") as file:
            self.assertIn('name = "renamed"', file.read())

    def test_invalid_input_is_reported(self):
        names = ["anna", "ben", "carl"]
        files = self.identities(names, "http")
        self.assertIn("already exists", holdfast("distributed", "identity", self.path("anna"), "--url", "http://127.0.0.1:1", code=1))
        self.assertIn("pass the identity files to `holdfast distributed plan`",
                      holdfast("distributed", "identity", self.path("dora"), files[0], "--url", "http://127.0.0.1:1", code=1))
        self.assertIn("the same port", holdfast("distributed", "identity", self.path("dora"), "--url", "https://a:1,https://b:2", code=2))
        self.assertIn("give this node's URL", holdfast("distributed", "identity", self.path("dora"), code=1))
        self.assertFalse(os.path.exists(self.path("dora")))
        out = ("--out", self.path("plan.toml"))
        terms = ("--validators", 1, *TERMS)
        self.assertIn("two parts of the cluster", holdfast("distributed", "plan", *files, "--threshold", 1, *terms, *out, code=1))
        self.assertIn("ENR key of another node", holdfast("distributed", "plan", *files, files[0], *terms, *out, code=1))
        self.assertIn("add more with further plans", holdfast("distributed", "plan", *files, "--validators", 1001, *TERMS, *out, code=2))
        self.assertIn("fee-recipient: is missing", holdfast("distributed", "plan", *files, "--validators", 1, *out, code=2))
        self.assertFalse(os.path.exists(out[1]))
        plan = self.plan(files, *terms)
        self.assertIn("no terminal to confirm", holdfast("distributed", "generate", self.path("ben"), "--plan", plan, code=1, stdin=""))
        holdfast("distributed", "identity", self.path("ben"), "--url", "http://127.0.0.1:1", "--new")
        self.assertIn("an older identity of this node", holdfast("distributed", "generate", self.path("ben"), "--plan", plan, "--yes", code=1))
        self.assertIn("has no identity", holdfast("distributed", "generate", self.path("dora"), "--plan", plan, "--yes", code=1))
        self.identities(["eva"], "http")
        self.assertIn("does not include the node", holdfast("distributed", "generate", self.path("eva"), "--plan", plan, "--yes", code=1))

    def test_a_different_plan_is_reported(self):
        names = ["anna", "ben", "carl"]
        files = self.identities(names, "http")
        mine, theirs = (self.plan(files, "--validators", count, *TERMS) for count in (1, 2))
        anna = self.generate("anna", mine)
        anna.wait_line(r"^waiting for node 1 .*: .*connection refused", TIMEOUT)
        self.generate("ben", theirs)
        anna.wait_line(r"^waiting for node 1 .*: it uses a different plan", TIMEOUT)
