"""Goal: `holdfast setup` accepts remote signers, and follows Rocket Pool's fee recipient file. Method: the programs in
virtual time, in a folder instead of /etc/holdfast."""
import fcntl
import json
import os
import pathlib
import re
import shutil
from typing import Any

from harness import http_json
from harness.cluster import program
from harness.processes import run_program, wait_until
from harness.remote_signer import RemoteSigner, mock_signer_argv, self_signed
from harness.scrypt_keystores import backup_password
from machine import FEE_RECIPIENT, Machine, SetupTest

A, B = "0x" + "11" * 20, "0x" + "22" * 20
TIMEOUT = 60


class KeySources(SetupTest):
    validators = 8

    def setUp(self) -> None:
        super().setUp()
        self.machine = self.make_machine()
        self.keystores = pathlib.Path(self.keystores)
        self.chain.time.wait_slot(0)

    def run_setup(self, *args: object, history: object = "none", code: int = 0) -> str:
        return self.machine.holdfast("setup", "--yes", "--beacon-nodes", self.chain.nodes[0], "--fee-recipient", FEE_RECIPIENT,
                                     "--slashing-protection-file", history, *self.machine.ports(), *args, start="print", code=code)

    def start(self, machine: Machine) -> None:
        for part in ("protector", "primary"):
            self.run_.start(part, [program("holdfast-" + part), "--config", machine.settings(part + ".toml")])

    def fee_recipients(self) -> dict[str, str]:
        """By public key, as the running primary has them; empty while it starts."""
        try:
            entries = http_json.get(f"http://127.0.0.1:{self.machine.status_port}/v1/validators")["validators"]
        except http_json.HttpError:
            return {}
        return {entry["pubkey"]: entry["fee_recipient"] for entry in entries}

    def listed(self, machine: Machine) -> dict[str, Any]:
        done = run_program([program("holdfast"), "keys", "list", "--json", "--keystores", machine.settings("keystores")], check=True)
        return json.loads(done.stdout)

    def lighthouse_folder(self, own: str, disabled: str) -> pathlib.Path:
        """Two keys at a remote signer: one with its own fee recipient, one disabled."""
        folder = pathlib.Path(self.run_.path("lighthouse"))
        folder.mkdir()
        (folder / "validator_definitions.yml").write_text(
            f'- {{enabled: true, voting_public_key: "{own}", type: web3signer, suggested_fee_recipient: "{A}"}}\n'
            f'- {{enabled: false, voting_public_key: "{disabled}", type: web3signer}}\n')
        return folder

    def test_rocket_pool(self) -> None:
        folder = pathlib.Path(self.run_.path("validators"))
        shutil.copytree(self.keystores, folder / "teku" / "keys")
        file = folder / "rp-fee-recipient.txt"
        file.write_text(A)
        later = list(file.parent.glob("teku/keys/" + min(self.keystores.glob("*.json")).stem + ".*"))
        for moved in later:
            moved.unlink()
        output = self.run_setup("--keystores", folder)
        self.assertIn("The Smartnode restarts its own validator client", output)
        self.assertIn(f"{A}  7 keys, the default: it follows {file}", output)
        for moved in later:
            shutil.copy(self.keystores / moved.name, moved)
        imported = run_program([program("holdfast"), "keys", "import", "--from", folder, "--to", self.machine.settings("keystores"),
                                   "--slashing-protection-file", "none"], check=True)
        self.assertIn("8 keys follow the instance's fee-recipient-file", imported.stdout)
        shutil.rmtree(folder / "teku")
        self.start(self.machine)
        wait_until(lambda: set(self.fee_recipients().values()) == {A}, TIMEOUT, "the address of the setup")
        file.write_text(B)
        wait_until(lambda: set(self.fee_recipients().values()) == {B}, TIMEOUT, "the new address")
        self.assertIn("Rocket Pool penalizes", self.machine.holdfast("set", "--fee-recipient", A, "--validators", "all", code=1))
        first = self.listed(self.machine)["keys"][0]
        self.assertEqual((first["fee_recipient"], first["builder"], first["origins"]),
                         (B, False, {"fee_recipient": "fee_recipient_file", "builder": "options"}))

    def test_a_proposer_configuration_in_the_folder(self) -> None:
        signer = RemoteSigner(self.run_, "signer", mock_signer_argv(self.chain, 0, 2))
        own, other = signer.listed()
        folder = pathlib.Path(self.run_.path("teku"))
        folder.mkdir()
        config = folder / "config.json"
        args = ["--keystores", folder, "--remote-signer", signer.url, "--remote-signer-keys", f"{own},{other}"]
        text = json.dumps({"proposer_config": {own: {"fee_recipient": A}}, "default_config": {"fee_recipient": B}})
        config.write_text(text[:-5])
        self.assertIn("invalid JSON", self.run_setup(*args, code=2))
        config.write_text(text)
        self.run_setup(*args)
        self.assertEqual({entry["pubkey"]: entry["fee_recipient"] for entry in self.listed(self.machine)["remote_keys"]},
                         {own: A, other: B})
        self.run_setup(*args)

        config.write_text(text.replace(B, A))
        conflict = f"1 key is installed with other settings, including {other}"
        self.assertIn(conflict, self.run_setup(*args, code=2))
        pathlib.Path(self.machine.settings("primary.toml")).unlink()  # as after an interrupted run
        self.assertIn(conflict, self.run_setup(*args, code=2))

    def test_a_backup_with_invalid_proposer_settings(self) -> None:
        self.run_setup("--keystores", self.keystores)
        disabled, own = (entry["pubkey"] for entry in self.listed(self.machine)["keys"][:2])
        settings = pathlib.Path(self.run_.path("proposers.toml"))
        settings.write_text(f'[keys."{disabled}"]\nenabled = false\n[keys."{own}"]\nfee_recipient = "{A}"\n')
        pathlib.Path(self.machine.settings("primary.toml")).write_text(
            f'proposer-settings = "{settings}"\n' + self.machine.read("primary.toml"))
        self.start(self.machine)
        wait_until(self.fee_recipients, TIMEOUT, "the primary to have read the file")
        settings.write_text("[keys")
        backup = pathlib.Path(self.run_.path("backup"))
        done = run_program([program("holdfast"), "keys", "backup", *backup_password(self.run_.folder),
                                                 "--all", "--without-history", "--to", backup, "--keystores",
                               self.machine.settings("keystores")], check=True)
        self.assertIn("the last valid version is used", done.stderr)
        self.assertIn(f"not included: {disabled}, which is disabled", done.stderr)
        self.assertIn("Copied 7 keys to", done.stdout)
        self.assertIn(A, (backup / "settings.toml").read_text())

    def test_a_backup_keeps_defaults_as_defaults(self) -> None:
        def backup(name: str) -> tuple[pathlib.Path, set[tuple[str | None, str | None]]]:
            folder = pathlib.Path(self.run_.path(name))
            run_program([program("holdfast"), "keys", "backup", *backup_password(self.run_.folder),
                                              "--all", "--without-history", "--to", folder, "--keystores",
                            self.keystores], check=True)
            self.assertFalse((folder / "settings.toml").exists())
            done = run_program([program("holdfast"), "keys", "list", "--json", "--keystores", folder], check=True)
            return folder, {(key.get("fee_recipient"), key["origins"].get("fee_recipient")) for key in json.loads(done.stdout)["keys"]}

        followed = self.keystores.with_name("followed.json")
        followed.write_text(json.dumps({"default_config": {"fee_recipient": A}}))
        self.keystores.with_name("primary.toml").write_text(f'keystores = "{self.keystores}"\nproposer-settings = "{followed}"\n')
        self.assertEqual(backup("of-option")[1], {(None, None)})
        (self.keystores / "rp-fee-recipient.txt").write_text(B)
        self.assertEqual(backup("of-rocket-pool")[1], {(B, "fee_recipient_file")})
        (self.keystores / "config.json").write_text(followed.read_text())
        folder, listed = backup("of-folder")
        self.assertEqual((listed, (folder / "config.json").read_text()), ({(A, "key_folder")}, followed.read_text()))

    def test_check_expects_the_clusters_ca_only_on_its_own_certificates(self) -> None:
        self.run_setup("--keystores", self.keystores)
        _, key = (shutil.copy(file, self.machine.settings()) for file in self_signed(self.run_, "signer-client"))
        self.assertIn("signer-client.pem is not signed by the CA", self.machine.check(code=1))
        self.machine.set_option("primary", "remote-signer-key", key)
        self.assertNotIn("is not signed by the CA", self.machine.check(code=1))

    def test_check_finds_an_instance_at_another_socket(self) -> None:
        self.run_setup("--keystores", self.keystores)
        self.machine.set_option("primary", "control-socket", self.machine.socket("east"))
        self.start(self.machine)
        wait_until(self.fee_recipients, TIMEOUT, "the primary")
        self.assertNotIn("the primary is not running", self.machine.check(code=None))

    def test_keys_in_use_are_refused(self) -> None:
        folder = os.open(self.keystores, os.O_RDONLY)
        self.addCleanup(os.close, folder)
        fcntl.flock(folder, fcntl.LOCK_SH)  # as an instance does
        self.assertIn("is using the keys in", self.run_setup("--keystores", self.keystores, code=2))

    def test_remote_signer_alone(self) -> None:
        signer = RemoteSigner(self.run_, "signer", mock_signer_argv(self.chain, 0, 4))
        keys = signer.listed()
        history = pathlib.Path(self.run_.path("history.json"))
        history.write_text(json.dumps({
            "metadata": {"interchange_format_version": "5", "genesis_validators_root": self.chain.info["genesis_validators_root"]},
            "data": [{"pubkey": key, "signed_blocks": [{"slot": "0"}], "signed_attestations": []} for key in keys[:2]]}))
        self.assertIn("The slashing-protection file covers 2 of 4 keys", self.run_setup("--remote-signer", signer.url, history=history, code=2))
        self.assertIn("no signer has", self.run_setup("--remote-signer", signer.url, "--remote-signer-keys", "0x" + "a" * 96, code=2))
        named = pathlib.Path(self.run_.path("keys.txt"))
        named.write_text("\n".join(keys[:2]))
        args = ["--remote-signer", signer.url, "--remote-signer-keys", named]
        self.assertIn(f"{FEE_RECIPIENT}  2 keys, the default", self.run_setup(*args, history=history))
        self.run_setup(*args)
        named.write_text("\n".join(keys[:3]))
        output = self.run_setup("--remote-signer", signer.url + "/other", "--remote-signer-keys", named, code=2)
        self.assertIn("remote-signer: not applied", output)
        self.assertIn("remote-signer-keys: not applied", output)
        self.assertEqual({entry["pubkey"] for entry in self.listed(self.machine)["remote_keys"]}, set(keys[:2]))
        self.start(self.machine)
        self.assertEqual(wait_until(self.fee_recipients, TIMEOUT, "the keys"), dict.fromkeys(keys[:2], FEE_RECIPIENT))

    def test_remote_keys_keep_the_settings_of_their_folder(self) -> None:
        signer = RemoteSigner(self.run_, "signer", mock_signer_argv(self.chain, 0, 3))
        own, disabled, other = signer.listed()
        output = self.run_setup("--remote-signer", signer.url, "--keystores", self.lighthouse_folder(own, disabled))
        self.assertIn(f"{A}  1 key, from the key folder", output)
        self.start(self.machine)
        self.assertEqual(wait_until(self.fee_recipients, TIMEOUT, "the keys"), {own: A, other: FEE_RECIPIENT})
        deleted = run_program([program("holdfast"), "keys", "delete", own, "--cluster", self.machine.settings("cluster.toml")])
        self.assertEqual(deleted.returncode, 0, deleted.stderr)
        self.assertIn("remove it from that signer", deleted.stdout)
        self.assertIn(own, self.holdfast("protection", "halts", "--cluster", self.machine.settings("cluster.toml")))
        self.assertIn(A.lower(), self.machine.read("keystores-deleted", "settings.toml"))

    def test_the_archives_of_a_pair_have_the_signer_and_those_settings(self) -> None:
        signer = RemoteSigner(self.run_, "signer", mock_signer_argv(self.chain, 0, 3))
        own, disabled, _ = signer.listed()
        made = run_program(
            [program("holdfast"), "setup", "pair", "--yes", "--dir", self.run_.path("pair"), "--primary", "127.0.0.2", "--secondary",
             "127.0.0.3", "--protector", "127.0.0.4", "--protector", "127.0.0.5", "--protector-port", str(self.machine.protector_port),
             "--beacon-nodes", self.chain.nodes[0], "--fee-recipient", FEE_RECIPIENT, "--slashing-protection-file", "none", "--remote-signer", signer.url,
             "--remote-signer-keys", ",".join(signer.listed()), "--keystores", self.lighthouse_folder(own, disabled)], check=True)
        self.machine.holdfast("setup", "install", re.findall(r"\S+/secondary\.tar\.gz", made.stdout)[0], start="print")
        self.assertIn(signer.url, self.machine.read("secondary.toml"))
        listed = self.listed(self.machine)
        self.assertEqual(sorted(entry["fee_recipient"] for entry in listed["remote_keys"]), [A, FEE_RECIPIENT])
        self.assertEqual(listed["disabled"], [disabled])
