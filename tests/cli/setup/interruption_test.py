"""Goal: no command loses a key, a setting or an installation. Method: each row of a table runs in virtual time with a kill, a full
disk and a read-only disk at each of its writes in turn, in the command and in the instance; and with the other machine down. The
message must name the cause, nothing may be lost, and the repeated command must succeed, twice."""
import json
import os
import pathlib
import shutil
import signal
import ssl
import tomllib

from harness import clock
from harness.scrypt_keystores import backup_password
from installed_pair import BOTH, HOSTS, POOL
from intent import backup_has, can_decrypt
from interruption import Attempt, InterruptionTest
from machine import FEE_RECIPIENT, LONG, Machine


class KeysAndSettings(InterruptionTest):
    validators = 48  # a deletion from the key folder cannot be undone, so each attempt takes another key

    def setUp(self):
        super().setUp()
        self.key = self.all_keys[0]
        self.source = self.set_aside(0)
        for folder, keys in ((self.source, [self.key]), (self.keystores, self.all_keys[1:])):
            pathlib.Path(folder, "settings.toml").write_text("".join(f'[keys."{key}"]\nfee_recipient = "{POOL}"\n' for key in keys))
        self.unused = self.all_keys[2:]
        self.install()
        self.cluster_file = ["--cluster", self.machines["primary"].settings("cluster.toml")]

    def assert_copied(self, key, folder, opens=can_decrypt):
        self.assertTrue(opens(key, self.all_keys.index(key), folder))
        self.assertEqual(tomllib.loads(pathlib.Path(folder, "settings.toml").read_text())["keys"][key]["fee_recipient"], POOL)

    def deletion(self, key, *selection):
        folder, root = self.new_path(), self.machines["primary"].root

        def done():
            self.assert_copied(key, folder)
            self.assertIn(key, pathlib.Path(folder, "slashing_protection.json").read_text())
            self.assertFalse(can_decrypt(key, self.all_keys.index(key), root))
            self.assertFalse(any(key in self.enabled(name) for name in BOTH))

        return Attempt(["keys", "delete", *selection, "--to", folder, *self.cluster_file], done,
                       lambda: self.assertTrue(can_decrypt(key, self.all_keys.index(key), root, folder)))

    def delete_from_the_folder(self):
        key = self.unused.pop()
        return self.deletion(key, key)

    def delete_an_added_key(self):
        self.complete(self.add())
        return self.deletion(self.key, self.key)

    def delete_all(self):
        self.complete(self.add())
        return self.deletion(self.key, "--all")

    def add(self):
        if self.key in self.enabled("primary"):
            self.keys("primary", "delete", self.key, "--to", self.new_path())
        self.cluster_command("primary", "lift", self.key)

        def done():
            for name in BOTH:
                self.assertEqual(self.enabled(name)[self.key]["fee_recipient"], POOL)
                self.assertTrue(can_decrypt(self.key, 0, self.machines[name].root))

        return Attempt(["keys", "add", "--from", self.source, "--new-validators", *self.cluster_file], done)

    def import_into_a_folder(self):
        folder = self.new_path()
        return Attempt(["keys", "import", "--from", self.source, "--to", folder, "--new-validators", *self.cluster_file],
                       lambda: self.assert_copied(self.key, folder))

    def back_up(self):
        folder, key = self.new_path(), self.all_keys[1]
        return Attempt(["keys", "backup", *backup_password(self.run_.folder),
                        key, "--to", folder, "--keystores", self.machines["primary"].settings("keystores"), *self.cluster_file],
                       lambda: self.assert_copied(key, folder, backup_has), repeats=False)

    def set_graffiti(self):
        text = f"number {next(self.numbers)}"
        return Attempt(self.on("primary", "set", "--graffiti", text),
                       lambda: self.assertEqual({one["graffiti"] for name in BOTH for one in self.enabled(name).values()}, {text}))

    def set_nodes(self):
        before = self.get("primary", "/status")["beacon_nodes"]["nodes"][0]["url"]
        node = next(url for url in self.chain.nodes if url != before)

        def done():
            self.restart("primary")
            self.assertEqual([one["url"] for one in self.get("primary", "/status")["beacon_nodes"]["nodes"]], [node])

        return Attempt(self.on("primary", "set", "--beacon-nodes", node), done, lambda: self.assert_can_start(self.machines["primary"]))

    def set_nodes_while_stopped(self):
        attempt = self.set_nodes()
        self.machines["primary"].stop("primary")
        return attempt

    def test_each_command(self):
        for row in (self.delete_from_the_folder, self.import_into_a_folder, self.back_up, self.set_nodes_while_stopped):
            self.interrupt_each_write(row)
        for row in (self.add, self.delete_an_added_key, self.set_graffiti, self.set_nodes):
            self.interrupt_each_write(row, "primary")
        self.restart(*BOTH)
        self.assertEqual({self.enabled(name)[key]["fee_recipient"] for name in BOTH for key in self.unused}, {POOL})
        for row in (self.add, self.delete_from_the_folder, self.set_graffiti, self.delete_all):
            attempt = row()
            self.machines["secondary"].end(signal.SIGKILL)
            code, printed, _ = self.run_command(attempt)
            expected, said = (0, "at the protectors") if row == self.set_graffiti else (3, "the other instance has not confirmed")
            self.assertEqual((code, said in printed), (expected, True), printed)
            attempt.intact()
            self.machines["secondary"].holdfast(*self.install_words("secondary"), "--wait", "3s", code=None)
            self.complete(attempt)
        self.interrupt_each_write(self.delete_all)


class Machines(InterruptionTest):
    slot_ms = 3000

    def pair(self):
        shutil.rmtree(self.run_.path("pair"), ignore_errors=True)
        return Attempt(self.pair_words("--fee-recipient", FEE_RECIPIENT), lambda: self.assert_archive(self.run_.path("pair/secondary.tar.gz")))

    def assert_archive(self, archive):
        folder = self.new_path()
        shutil.unpack_archive(archive, folder)
        self.assertTrue(all(can_decrypt(key, index, folder) for index, key in enumerate(self.all_keys)))
        for key in pathlib.Path(folder).rglob("*.key"):
            ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_cert_chain(key.with_suffix(".pem"), key)

    def replace_the_secondary(self):
        primary = self.machines["primary"]
        return Attempt(self.on("primary", "setup", "replace", "secondary", "--dir", self.run_.path("pair/cluster"), "--address", "127.0.0.9"),
                       lambda: self.assert_archive(primary.settings("archives", "secondary.tar.gz")), lambda: self.assert_can_start(primary))

    def change_an_address(self):
        witness = self.machines["witness"]
        witness.write("cluster.toml", witness.read("cluster.toml").replace("127.0.0.9", HOSTS["secondary"]))
        return Attempt(self.on("witness", "setup", "address", "secondary", "127.0.0.9"),
                       lambda: self.assertIn("127.0.0.9", witness.read("cluster.toml")), lambda: self.assert_can_start(witness))

    def test_each_command_of_a_pair(self):
        self.machines = {}
        self.interrupt_each_write(self.pair)
        self.install()
        begun = self.begin_epoch()
        self.machines["secondary"].end(signal.SIGKILL)
        self.interrupt_each_write(self.replace_the_secondary)
        self.replace("secondary", "--address", "127.0.0.9")
        self.machines["primary"].holdfast("setup", "address", "secondary", "127.0.0.9")
        self.interrupt_each_write(self.change_an_address)
        self.assert_all_included(begun)

    def install_a_replacement(self):
        self.machines["secondary"].end(signal.SIGKILL)
        machine = self.machines["secondary"] = Machine(self.run_, os.path.basename(self.new_path()))
        shutil.copy(self.machines["primary"].settings("archives", "secondary.tar.gz"), self.run_.path("pair"))

        def done():
            self.assert_can_start(machine)
            self.assertEqual({key: one["fee_recipient"] for key, one in self.enabled("secondary").items()},
                             dict.fromkeys(self.all_keys, FEE_RECIPIENT))
            self.cluster_command("primary", "wait")

        return Attempt(self.on("secondary", *self.install_words("secondary"), "--beacon-nodes", self.chain.nodes[1]), done)

    def rejoin(self):
        witness = self.machines["witness"]
        witness.end(signal.SIGKILL)
        return Attempt(self.on("witness", "setup", "rejoin"), lambda: self.assertIn("3 of 3 protectors", witness.check(code=None)))

    def renew(self):
        clock.sleep(2)
        primary = self.machines["primary"]
        before = primary.read("p1.pem")
        return Attempt(self.on("primary", "setup", "renew", "--force", "--dir", self.run_.path("pair/cluster")),
                       lambda: self.assertNotEqual(primary.read("p1.pem"), before), lambda: self.assert_can_start(primary))

    def approve_a_pairing_key(self):
        folders = {name: ["--keystores", self.machines[name].settings("keystores")] for name in BOTH}
        key = self.holdfast("keys", "pair", *folders["secondary"]).split()[-1]
        return Attempt(["keys", "pair", key, *folders["primary"]],
                       lambda: self.machines["primary"].holdfast("set", "--graffiti", next(self.numbers)))

    def test_each_repair_of_a_pair(self):
        self.install()
        begun = self.begin_epoch()
        self.replace("secondary")
        for row in (self.approve_a_pairing_key, self.install_a_replacement, self.rejoin, self.renew):
            self.interrupt_each_write(row)
        self.assert_all_included(begun)

    def finish_a_growth(self):
        for machine in self.machines.values():
            machine.end(signal.SIGKILL)
        self.begin_epoch()
        self.machines = {name: Machine(self.run_, os.path.basename(self.new_path())) for name in HOSTS}
        first, secondary = self.machines["primary"], self.machines["secondary"]
        first.holdfast("setup", *self.inputs(), *first.ports())
        first.holdfast(*self.growth(), code=1)
        options = {"secondary": ["--status-port", secondary.status_port, "--beacon-nodes", self.chain.nodes[1]], "witness": []}
        installs = [self.machines[name].begin("setup", "install", first.settings(f"cluster/archives/{name}.tar.gz"), *more)
                    for name, more in options.items()]

        def done():
            self.assertEqual([one.wait(LONG) for one in installs], [0, 0])
            self.assertFalse(os.path.exists(first.settings("secondary.toml")))
            self.assertIn("3 of 3 protectors are available", secondary.check(code=None))
            self.assertEqual(len(self.attested(self.next_epoch())), self.validators)

        return Attempt(self.on("primary", "setup", "grow"), done, lambda: self.assert_can_start(first), machine=first)

    def test_the_steps_of_a_growth(self):
        self.machines = {}
        self.interrupt_each_write(self.finish_a_growth)

    @staticmethod
    def growth():
        return ["setup", "grow", "--address", HOSTS["primary"], "--secondary", HOSTS["secondary"], "--witness", HOSTS["witness"], "--wait", "0s"]

    def set_up_one(self):
        machine = self.machines["primary"] = Machine(self.run_, os.path.basename(self.new_path()))

        def done():
            self.assert_can_start(machine)
            self.assertTrue(all(can_decrypt(key, index, machine.root) for index, key in enumerate(self.all_keys)))
            self.assertIn(json.dumps(FEE_RECIPIENT), machine.read("primary.toml"))

        return Attempt(machine.argv("setup", *self.inputs(), *machine.ports(), start="print")[1:], done)

    def begin_to_grow(self):
        """The other machines never come, so the command ends with 1."""
        machine = self.machines["primary"]

        def done():
            self.assert_archive(machine.settings("cluster", "archives", "secondary.tar.gz"))
            machine.holdfast("setup", "grow", "--cancel")

        return Attempt(self.on("primary", *self.growth()), done, lambda: self.assert_can_start(machine), codes=(1,))

    def test_each_command_of_one_machine(self):
        self.machines = {}
        self.interrupt_each_write(self.set_up_one)
        machine = self.machines["primary"]
        machine.holdfast("setup", *self.inputs(), *machine.ports())
        begun = self.begin_epoch()
        self.interrupt_each_write(self.begin_to_grow)
        self.assert_all_included(begun)
        machine.end()
        machine.holdfast("setup", *self.inputs(), *machine.ports())
