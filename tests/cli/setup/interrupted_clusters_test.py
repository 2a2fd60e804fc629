"""Goal: no interrupted `holdfast cluster` or `holdfast distributed` command loses a key or leaves a folder that cannot be
completed. Method: that of interruption_test.py."""
import json
import pathlib
import shutil
import ssl
import tomllib

from harness import clock
from harness.cluster import Cluster, program
from harness.processes import free_ports
from installed_pair import POOL
from intent import can_decrypt
from interruption import Attempt, InterruptionTest
from machine import FEE_RECIPIENT, LONG


class FolderTest(InterruptionTest):
    def setUp(self):
        super().setUp()
        self.machines = {}

    def interrupt_all(self, *rows):
        for row in rows:
            with self.subTest(row.__name__):
                self.interrupt_each_write(row)


class ProtectorClusters(FolderTest):
    def assert_whole(self, folder, members=3, quorum=2, clients=1):
        root = pathlib.Path(folder)
        cluster = tomllib.loads((root / "cluster.toml").read_text())
        names = [file.stem for file in (root / "ca/issued").glob("*.pem")]
        self.assertEqual((len(cluster["member"]), cluster["quorum"], len(names)), (members, quorum, members + clients))
        for name in (*names, "ca"):
            ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_cert_chain(root / name / f"{name}.pem", root / name / f"{name}.key")
        for name in names:
            self.assertEqual((root / name / "cluster.toml").read_text(), (root / "cluster.toml").read_text())
            self.assertEqual((root / name / "ca.pem").read_text(), (root / "ca/ca.pem").read_text())

    def create(self):
        folder = self.new_path()
        return Attempt(["cluster", "create", "--dir", folder, "--name", "home", "--chain", "hoodi", "--quorum", 2, "--operator", "admin",
                        *(f"--member=p{i}=https://127.0.0.{i}:7701" for i in (1, 2, 3))],
                       lambda: self.assert_whole(folder), repeats=False, leftover=folder)

    def change(self, command, earlier=(), **result):
        def row():
            created = self.create()
            self.holdfast(*created.words)
            for words in earlier:
                self.holdfast("cluster", words, "--dir", created.leftover)
            return Attempt(["cluster", *command.split(), "--dir", created.leftover], lambda: self.assert_whole(created.leftover, **result),
                           repeats=False)

        row.__name__ = command
        return row

    def test_each_command(self):
        self.interrupt_all(
            self.create,
            self.change("add-member --member p4=https://127.0.0.4:7701 --quorum 3", members=4, quorum=3),
            self.change("remove-member --name p3", members=2),
            self.change("set-quorum --quorum 3", quorum=3),
            self.change("replace-member --member p2=https://127.0.0.9:7701"),
            self.change("add-client --operator second", clients=2),
            self.change("renew"),
            self.change("new-ca"),
            self.change("new-ca --finish", earlier=("new-ca", "renew")))


class DistributedValidators(FolderTest):
    def setUp(self):
        super().setUp()
        self.shares = self.new_path()
        self.holdfast(*self.split_words(self.shares))

    def split_words(self, folder):
        return ["distributed", "create", "--dir", folder, "--split", self.keystores, "--nodes", 3, "--chain", self.chain.nodes[0],
                "--fee-recipient", FEE_RECIPIENT, "--withdrawal", FEE_RECIPIENT]

    def nodes_copy(self):
        folder = shutil.copytree(self.shares, self.new_path())
        return [f"{folder}/node{i}" for i in range(3)]

    def assert_keys_in(self, folder):
        self.assertTrue(all(can_decrypt(key, index, folder) for index, key in enumerate(self.all_keys)))

    def split(self):
        folder = self.new_path()
        return Attempt(self.split_words(folder), lambda: self.holdfast("distributed", "check", folder), repeats=False, leftover=folder)

    def combine(self):
        folder, nodes = self.new_path(), self.nodes_copy()
        return Attempt(["distributed", "combine", *nodes, "--out", folder, "--yes"], lambda: self.assert_keys_in(folder),
                       lambda: self.holdfast("distributed", "check", nodes[0]), repeats=False, leftover=folder)

    def change_the_fee_recipient(self):
        clock.sleep(30)
        nodes, now = self.nodes_copy(), int(clock.now())
        for node in nodes:
            self.holdfast("distributed", "fee-recipient", "sign", node, "--all", "--fee-recipient", POOL, "--timestamp", now, "--output",
                          node + ".json", "--yes")
        show = ["distributed", "fee-recipient", "show", nodes[0]]
        return Attempt(["distributed", "fee-recipient", "combine", nodes[0], *(node + ".json" for node in nodes)],
                       lambda: self.assertIn(POOL, self.holdfast(*show)), lambda: self.holdfast(*show), repeats=False)

    def stop(self):
        node = self.nodes_copy()[0]
        return Attempt(["distributed", "stop", node, "--yes", "--never-signed", *self.connection],
                       lambda: self.assertTrue(json.loads(pathlib.Path(node, "stopped-node0.json").read_text())),
                       lambda: self.holdfast("distributed", "check", node))

    def take(self):
        old, folder = self.nodes_copy(), self.new_path()
        self.holdfast(*self.split_words(folder), "--old-lock", old[0] + "/cluster-lock.json")
        for node in old:
            self.holdfast("distributed", "stop", node, "--yes", "--never-signed", *self.connection)
        return Attempt(["distributed", "take", folder + "/node0", *(f"{node}/stopped-node{i}.json" for i, node in enumerate(old)), *self.connection],
                       lambda: self.holdfast("distributed", "check", folder))

    def generate(self):
        folders, plan = [self.new_path() for _ in range(3)], self.new_path()
        for folder, port in zip(folders, free_ports(3), strict=True):
            self.holdfast("distributed", "identity", folder, "--url", f"http://127.0.0.1:{port}")
        self.holdfast("distributed", "plan", *(folder + "/identity.toml" for folder in folders), "--validators", 1, "--chain", "hoodi",
                      "--fee-recipient", FEE_RECIPIENT, "--withdrawal", FEE_RECIPIENT, "--out", plan)
        words = ["distributed", "generate", "--plan", plan, "--yes"]
        others = [self.run_.start("generate", [program("holdfast"), *words, folder]) for folder in folders[1:]]

        def done():
            self.assertEqual([one.wait(LONG) for one in others], [0, 0])
            self.holdfast("distributed", "combine", *folders[:2], "--out", self.new_path(), "--yes")

        return Attempt([*words, folders[0]], done)

    def test_each_command(self):
        protectors = Cluster(self.run_, 1, 1, self.chain.time, self.chain.info["genesis_validators_root"], name="dv", prefix="dv-")
        protectors.start()
        self.connection = ["--cluster", protectors.file, "--wait", "0s"]
        self.interrupt_all(self.split, self.combine, self.change_the_fee_recipient, self.stop, self.take, self.generate)
