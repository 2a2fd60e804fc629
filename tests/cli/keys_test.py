"""`holdfast keys` imports another client's folder with its settings and slashing-protection data. Invalid input changes nothing."""
import fcntl
import json
import os
import shlex
import shutil
import socket
import unittest

from harness.cluster import program
from harness.processes import Run, run_program, wait_until
from harness.scrypt_keystores import ORDINARY, aes_ctr, backup_password, derive, secret
from tool import Cluster, holdfast, interchange, marks_of, write_json

FEE_RECIPIENT = "0x8943545177806ed17b9f23f0a21ee5948ecaa776"


class KeysTest(unittest.TestCase):
    """Provides three keys in Nimbus's layout. The third is disabled."""

    def setUp(self):
        self.run_ = Run("cli-keys")
        self.addCleanup(self.run_.end)
        made = self.path("made")
        chain = self.run_.start("sim", [program("holdfast-sim"), "--json", "--keys", "0:3", "--validators", "8",
                                        "--write-keystores", made])
        wait_until(lambda: chain.out().startswith("{"), 30, "the keystores")
        chain.stop()
        self.keys = []
        for name in sorted(name for name in os.listdir(made) if name.endswith(".json")):
            with open(os.path.join(made, name), encoding="utf-8") as file:
                key = "0x" + json.load(file)["pubkey"].removeprefix("0x")
            self.keys.append(key)
            os.makedirs(self.path("validators", key))
            os.makedirs(self.path("secrets"), exist_ok=True)
            shutil.copy(os.path.join(made, name), self.path("validators", key, "keystore.json"))
            shutil.copy(os.path.join(made, name[:-5] + ".txt"), self.path("secrets", key))
        self.write(("validators", self.keys[0], "suggested_fee_recipient.hex"), FEE_RECIPIENT)
        self.write(("validators", self.keys[2], ".disable"), "Please do not remove this file manually.")
        self.folder = self.path("validators")
        self.ours = self.path("ours")

    def path(self, *names):
        return os.path.join(self.run_.folder, *names)

    def write(self, names, text):
        with open(self.path(*names), "w", encoding="utf-8") as file:
            file.write(text)

    def history(self, keys, target=20):
        file = interchange({number: (10, target, 30) for number in range(len(keys))})
        for entry, key in zip(file["data"], keys):
            entry["pubkey"] = key
        return write_json(self.path("history.json"), file)

    def take_down(self, cluster, *names):
        """Stops these protectors and holds their ports, so that no other process can take them."""
        cluster.stop(*(name for name in names if name in cluster.processes))
        for name in names:
            held = socket.socket()
            self.addCleanup(held.close)
            held.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            held.bind(("127.0.0.1", int(cluster.urls[name].rsplit(":", 1)[1])))

    def import_(self, cluster, *args, code=0):
        return holdfast("keys", "import", "--from", self.folder, "--to", self.ours, "--cluster", cluster.file("admin"),
                        "--wait", "0s", *args, code=code)


class Import(KeysTest):
    def test_imports_keys_settings_and_history(self):
        cluster = Cluster(self.run_, members=1, quorum=1, tls=False).start().wait_voting()
        history = self.history(self.keys)
        output = self.import_(cluster, "--slashing-protection-file", history, "--dry-run")
        self.assertIn("2 keys from Nimbus, 1 with its own settings; 1 more is disabled and skipped", output)
        self.assertFalse(os.path.exists(self.ours))
        self.assertIn("Imported 2 new keys into", self.import_(cluster, "--slashing-protection-file", history))
        cluster.declare_complete().protection("export", "--while-signing", self.path("out.json"))
        with open(self.path("out.json"), encoding="utf-8") as file:
            self.assertEqual(marks_of(file.read()), {key: (10, 20, 30) for key in self.keys})
        listed = json.loads(holdfast("keys", "list", "--keystores", self.ours, "--json"))
        self.assertEqual(sorted(key["pubkey"] for key in listed["keys"]), sorted(self.keys[:2]))
        self.assertEqual([key.get("fee_recipient") for key in listed["keys"] if key["pubkey"] == self.keys[0]], [FEE_RECIPIENT])
        for name in os.listdir(self.ours):
            self.assertEqual(os.stat(os.path.join(self.ours, name)).st_mode & 0o777, 0o600)
        again = json.loads(self.import_(cluster, "--slashing-protection-file", history, "--json"))
        self.assertEqual((again["added"], again["known"], again["complete"]), (0, 2, True))

    def test_no_key_is_imported_without_its_history(self):
        cluster = Cluster(self.run_, members=1, quorum=1, tls=False).start().wait_voting()
        self.assertIn("nimbus_beacon_node slashingdb export FILE", self.import_(cluster, code=2))
        output = self.import_(cluster, "--slashing-protection-file", self.history(self.keys[:1]), code=2)
        self.assertIn(f"has no records for 1 of these keys, including {self.keys[1]}; export it again", output)
        self.assertIn("--allow-future", self.import_(cluster, "--slashing-protection-file", self.history(self.keys, target=1021220), code=2))
        cluster.stop("p1")
        self.assertIn("no keys were imported", self.import_(cluster, "--slashing-protection-file", self.history(self.keys), code=1))
        self.assertFalse(os.path.exists(self.ours))

    def test_new_validators_are_enrolled_if_the_cluster_refuses_unknown_ones(self):
        cluster = Cluster(self.run_, members=1, quorum=1, tls=False, more=["--unknown-validators", "refuse"]).start().wait_voting()
        self.assertIn("2 newly enrolled", self.import_(cluster, "--slashing-protection-file", "none"))

    def test_a_wrong_password_is_reported_and_nothing_changes(self):
        cluster = Cluster(self.run_, members=1, quorum=1, tls=False)
        self.write(("secrets", self.keys[1]), '"quoted"')
        output = self.import_(cluster, "--slashing-protection-file", "none", code=1)
        self.assertIn("quotes count as part of the password", output)
        self.assertNotIn("quoted", output)
        self.assertFalse(os.path.exists(self.ours))


    def test_refuses_another_clients_folder_as_the_target(self):
        """A new keystore at the top of the folder would cause those in its subfolders to be ignored."""
        cluster = Cluster(self.run_, members=1, quorum=1, tls=False)
        self.ours, self.folder = self.folder, self.path("made")
        self.assertIn("cannot add keys to", self.import_(cluster, "--slashing-protection-file", "none", "--dry-run", code=2))

    def test_refused_while_holdfast_uses_the_source_folder(self):
        cluster = Cluster(self.run_, members=1, quorum=1, tls=False)
        folder = os.open(self.folder, os.O_RDONLY)
        self.addCleanup(os.close, folder)
        fcntl.flock(folder, fcntl.LOCK_SH)
        self.assertIn("stop it first", self.import_(cluster, "--slashing-protection-file", "none", "--dry-run", code=1))

    def test_unreadable_deposit_data_is_reported(self) -> None:
        cluster = Cluster(self.run_, members=1, quorum=1, tls=False).start().wait_voting()
        with open(os.path.join(self.folder, "deposit_data-1.json"), "w", encoding="utf-8") as file:
            file.write('[{"network_name": "mainnet"')
        done = run_program([program("holdfast"), "keys", "import", "--from", self.folder, "--to", self.path("imported"), "--dry-run",
                            "--slashing-protection-file", "none", "--cluster", cluster.file("admin")], 120)
        self.assertRegex(done.stderr, r"may be for another network: \S+deposit_data-1\.json")


class List(KeysTest):
    def test_control_characters_of_a_graffiti_are_not_printed(self):
        self.write(("validators", "settings.toml"), f'[keys."{self.keys[0]}"]\ngraffiti = "a\\u001b"\n[keys."{self.keys[1]}"]\ngraffiti = "£"\n')
        output = holdfast("keys", "list", "--keystores", self.folder)
        self.assertIn("0x611b00", output)
        self.assertIn("£", output)

    def test_lists_the_enabled_keys_of_a_folder(self):
        output = holdfast("keys", "list", "--keystores", self.folder)
        self.assertRegex(output, rf"{self.keys[0]} +Nimbus +{FEE_RECIPIENT}")
        self.assertIn("2 keys; 1 more is disabled", output)
        self.assertNotIn(self.keys[2], output)
        self.assertIn("no keystore", holdfast("keys", "list", "--keystores", self.path("secrets"), code=1))

    def test_an_empty_proposer_configuration_is_an_error(self) -> None:
        for name, content in (("proposer-config.json", b""), ("proposer.yaml", b"\xef\xbb\xbf\r\n")):
            with self.subTest(name):
                file = os.path.join(self.folder, name)
                with open(file, "wb") as empty:
                    empty.write(content)
                try:
                    self.assertIn(f"{name} is empty", holdfast("keys", "list", "--keystores", self.folder, code=1))
                finally:
                    os.remove(file)


class Backup(KeysTest):
    def backup(self, cluster, *args, to="copies", code=0):
        return holdfast("keys", "backup", *backup_password(self.run_.folder),
                        "--keystores", self.folder, "--to", self.path(to), "--cluster", cluster.file("admin"),
                        "--wait", "0s", *args, code=code)

    def test_a_backup_can_be_imported_again(self):
        cluster = Cluster(self.run_, members=1, quorum=1, tls=False).start().wait_voting()
        cluster.protection("import", self.history(self.keys[:1]))
        cluster.declare_complete()
        self.assertIn("give either public keys or --all", self.backup(cluster, code=2))
        self.assertIn("Copied 2 keys to", self.backup(cluster, "--all"))
        for name in os.listdir(self.path("copies")):
            self.assertEqual(os.stat(self.path("copies", name)).st_mode & 0o777, 0o600)
        self.assertEqual(os.stat(self.path("copies")).st_mode & 0o777, 0o700)
        with open(self.path("copies", "slashing_protection.json"), encoding="utf-8") as file:
            self.assertEqual(marks_of(file.read()), {self.keys[0]: (10, 20, 30), self.keys[1]: (None, None, None)})
        self.assertIn("already exists", self.backup(cluster, "--all", code=2))
        self.folder = self.path("copies")
        self.assertIn("password", self.import_(cluster, code=1))
        self.assertIn("Imported 2 new keys into", self.import_(cluster, "--password-file", backup_password(self.run_.folder)[1]))
        listed = json.loads(holdfast("keys", "list", "--keystores", self.ours, "--json"))
        self.assertEqual([key.get("fee_recipient") for key in listed["keys"] if key["pubkey"] == self.keys[0]], [FEE_RECIPIENT])

    def test_has_standard_keystores_and_no_password(self) -> None:
        words = ["keys", "backup", "--all", "--without-history", "--keystores", self.folder, "--to", self.path("copies")]
        self.assertIn("new-password-file: is required", holdfast(*words, code=2))
        self.write(("short",), "secret\n")
        self.assertIn("at least 8 characters", holdfast(*words, "--new-password-file", self.path("short"), code=2))
        self.assertFalse(os.path.exists(self.path("copies")))
        holdfast(*words, *backup_password(self.run_.folder))
        self.assertEqual(set(os.listdir(self.path("copies"))), {"defaults.toml", "settings.toml", *(key + ".json" for key in self.keys[:2])})
        with open(self.path("copies", self.keys[1] + ".json"), encoding="utf-8") as file:
            crypto = json.load(file)["crypto"]
        derived = derive(bytes.fromhex(crypto["kdf"]["params"]["salt"]), ORDINARY)
        self.assertEqual(aes_ctr(derived[:16], *map(bytes.fromhex, (crypto["cipher"]["params"]["iv"], crypto["cipher"]["message"]))), secret(1))

    def test_omits_the_history_only_on_request(self):
        cluster = Cluster(self.run_, members=1, quorum=1, tls=False)
        self.take_down(cluster, "p1")
        self.assertIn("protectors must respond", self.backup(cluster, "--all", code=1))
        self.assertFalse(os.path.exists(self.path("copies")))
        self.assertIn("Copied 1 key to", self.backup(cluster, self.keys[1], "--without-history"))
        self.assertIn("is disabled there", self.backup(cluster, self.keys[2], to="other", code=2))


class Delete(KeysTest):
    def delete(self, cluster, *args, code=0):
        return holdfast("keys", "delete", "--keystores", self.ours, "--cluster", cluster.file("admin"), "--wait", "0s", *args,
                        code=code)

    def listed(self, folder):
        return sorted(key["pubkey"] for key in json.loads(holdfast("keys", "list", "--keystores", folder, "--json"))["keys"])

    def test_a_deleted_key_is_moved_with_its_history_and_halted(self):
        cluster = Cluster(self.run_, members=4, quorum=3, tls=False).start().wait_voting()
        self.import_(cluster, "--slashing-protection-file", self.history(self.keys))
        cluster.declare_complete()
        output = self.delete(cluster, self.keys[0])
        self.assertIn("Start it no earlier than epoch 22.", output)
        gone = self.ours + "-deleted"
        self.assertEqual((self.listed(self.ours), self.listed(gone)), ([self.keys[1]], [self.keys[0]]))
        with open(os.path.join(self.ours, "settings.toml"), encoding="utf-8") as file:
            self.assertNotIn(self.keys[0], file.read())
        with open(os.path.join(gone, "slashing_protection.json"), encoding="utf-8") as file:
            self.assertEqual(marks_of(file.read()), {self.keys[0]: (10, 20, 30)})
        self.assertIn(self.keys[0], cluster.protection("halts"), "the key must be halted for all instances")
        self.assertIn("Moved 0 keys", self.delete(cluster, self.keys[0]))
        self.assertIn("is not installed here", self.delete(cluster, self.keys[0], "--to", gone + "-again", code=2))
        self.folder = gone
        self.assertIn(f"warning: the protectors have halted 1 of these keys, including {self.keys[0]}",
                      self.import_(cluster, "--dry-run", code=None))
        self.assertIn("Imported 1 new key into", self.import_(cluster))
        self.assertEqual(self.listed(self.ours), sorted(self.keys[:2]))
        lift = next(line for line in output.splitlines() if line.startswith("  holdfast protection lift "))
        self.assertIn("1 no longer halted", holdfast(*shlex.split(lift)[1:]), "the advice must work as printed")

    def test_lift_warns_about_shares_only_for_keys_outside_the_key_folder(self):
        cluster = Cluster(self.run_, members=1, quorum=1, tls=False).start().wait_voting()
        self.ours = os.path.join(os.path.dirname(cluster.file("admin")), "keystores")
        self.import_(cluster, "--slashing-protection-file", "none")
        output = cluster.protection("lift", self.keys[0], code=None)  # includes standard error
        self.assertIn("no longer halted", output)
        self.assertNotIn("distributed stop", output)
        self.assertIn("distributed stop", cluster.protection("lift", self.keys[0], self.keys[2], code=None))

    def test_without_a_quorum_nothing_moves(self):
        cluster = Cluster(self.run_, members=4, quorum=3, tls=False).start().wait_voting()
        self.import_(cluster, "--slashing-protection-file", "none")
        self.take_down(cluster, "p1", "p2")
        self.assertIn("no keys were moved", self.delete(cluster, self.keys[0], code=1))
        self.assertEqual(self.listed(self.ours), sorted(self.keys[:2]))
        self.assertFalse(os.path.exists(self.ours + "-deleted"))

    def test_refused_while_an_instance_uses_the_folder(self):
        cluster = Cluster(self.run_, members=1, quorum=1, tls=False).start().wait_voting()
        self.import_(cluster, "--slashing-protection-file", "none")
        folder = os.open(self.ours, os.O_RDONLY)
        self.addCleanup(os.close, folder)
        fcntl.flock(folder, fcntl.LOCK_SH)
        self.assertIn("stop it first", self.delete(cluster, self.keys[0], code=1))
        self.assertEqual(self.listed(self.ours), sorted(self.keys[:2]))
        output = self.delete(cluster, self.keys[0], "--while-running")
        self.assertIn("Moved 1 key to", output)
        self.assertRegex(output, r"(?s)first stop every other client.*holdfast protection import.*holdfast protection lift")
