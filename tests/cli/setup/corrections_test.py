"""Goal: an operator's ordinary mistakes with keys, settings and machines are prevented, reported or correctable. Method: an
installed pair in virtual time, judged by the simulated chain."""
import json
import os
import pathlib
import shutil
import signal
from unittest import mock

from harness import clock
from harness.processes import wait_until
from harness.scrypt_keystores import backup_password
from installed_pair import BOTH, HOSTS, NEW, POOL, PairTest
from intent import can_decrypt
from machine import FEE_RECIPIENT, LONG


class SmallPair(PairTest):
    nodes = 2
    validators = 8
    proposals_of_ours = 0

    def values(self, setting):
        clock.sleep(3)
        return {one[setting] for name in BOTH for one in self.enabled(name).values()}


class Keys(SmallPair):
    def test_leaving_stops_the_instance_that_was_forgotten(self):
        keys, source = self.pubkeys(), self.set_aside(0)
        self.install()
        primary, leaving = self.machines["primary"], pathlib.Path(self.run_.path("leaving"))
        self.keys("primary", "add", "--from", source, "--new-validators", "--fee-recipient", NEW)
        self.assertEqual(self.enabled("secondary")[keys[0]]["fee_recipient"], NEW)
        printed = self.keys("secondary", "delete", 1, f"{keys[2][:8]}..{keys[2][-4:]}", "--to", self.run_.path("earlier"))
        self.assertIn(f"Run there:\n  holdfast keys delete {' '.join(sorted(keys[1:3]))} --to ", printed)
        self.assertRegex(primary.check(code=None), "still has the keystore and password of 2 deleted keys\n.*" + keys[1])
        self.machines["secondary"].set_entry(keys[3], "enabled", False)
        self.restart("secondary")
        clock.sleep(3)
        primary.stop("primary")
        self.assertIn("`secondary` is ON DUTY", self.keys("primary", "backup", *backup_password(self.run_.folder),
                                                          "--all", "--to", self.run_.path("backup"), "--keystores",
                                                          primary.settings("keystores")))
        self.assertIn("start the instance and repeat", self.keys("primary", "delete", "--all", "--to", leaving, code=3))
        self.assertEqual(self.attested(self.next_epoch()), set())
        self.assertTrue(all(can_decrypt(key, index, f"{leaving}-disabled" if index in (1, 2, 3) else leaving) for index, key in enumerate(keys)))
        listed = {one["pubkey"]: one.get("fee_recipient") for one in self.holdfast_json("keys", "list", "--keystores", leaving)["keys"]}
        self.assertEqual(listed, {keys[0]: NEW, **dict.fromkeys(keys[4:])})

    def test_a_destination_that_disables_the_key_gets_its_keystore(self):
        key, target = self.pubkeys()[0], pathlib.Path(self.make_directory("target"))
        self.install()
        (target / "settings.toml").write_text(f'[keys."{key}"]\nenabled = false\n')
        self.machines["primary"].holdfast("set", "--fee-recipient", NEW, "--validators", key)
        self.keys("primary", "delete", key, "--to", target)
        self.assertTrue(can_decrypt(key, 0, target))
        self.assertEqual((target / "settings.toml").read_text(), f'[keys."{key}"]\nfee_recipient = "{NEW}"\nenabled = false\n')

    def test_a_deletion_neither_destroys_nor_revives_a_key(self):
        keys, source = self.pubkeys(), self.set_aside(0)
        self.install()
        primary, leaving = self.machines["primary"], self.run_.path("leaving")
        self.keys("primary", "add", "--from", source, "--new-validators")
        for inside in (primary.settings("keystores/leaving"), primary.path("var/lib/holdfast/primary/keymanager/keys")):
            self.assertIn("overlaps the installation", self.keys("primary", "delete", keys[0], "--to", inside, code=1))
        unused = shutil.copytree(source, primary.settings("keystores/moved"))
        self.assertIn("would load the keys in " + unused, self.keys("primary", "delete", *keys[1:], code=1))
        shutil.rmtree(unused)
        self.keys("primary", "delete", "--all", "--to", leaving)
        self.cluster_command("primary", "lift", "--keys", leaving + "/halted-keys.list")
        self.keys("primary", "add", "--from", leaving)
        self.keys("primary", "delete", keys[1])
        self.assertIn("Use the folder of THAT command", self.keys("secondary", "delete", keys[1]))
        self.assertIn(keys[1] + ".json is not one of", self.keys("primary", "delete", "--all", "--to", leaving, code=1))
        self.assertIn("does NOT halt", self.keys("primary", "delete", "--all", "--keystores", source))

    def test_adding_a_disabled_key_is_reported(self):
        key, source = self.pubkeys()[0], self.set_aside(0)
        self.install()
        self.machines["secondary"].set_entry(key, "enabled", False)
        self.restart("secondary")
        clock.sleep(3)
        self.assertIn("will NOT sign, first " + key, self.keys("primary", "add", "--from", source, "--new-validators", code=3))

    def test_present_keys_need_no_password_and_get_their_history(self):
        keys, source = self.pubkeys(), self.set_aside(0)
        self.install()
        shutil.copy(self.keystores + "/keystore-0001.json", source)
        pathlib.Path(source, "deposit_data-1.json").touch()
        slot, history = str(self.next_slot()), pathlib.Path(self.run_.path("history.json"))
        history.write_text(json.dumps({
            "metadata": {"interchange_format_version": "5", "genesis_validators_root": self.chain.info["genesis_validators_root"]},
            "data": [{"pubkey": keys[0], "signed_blocks": [{"slot": slot}], "signed_attestations": []}]}))
        self.assertIn("1 already present", self.keys("primary", "add", "--from", source, "--new-validators"))
        self.assertIn("missing.json", self.keys("primary", "add", "--from", source, "--slashing-protection-file", "missing.json", code=2))
        self.keys("primary", "add", "--from", source, "--slashing-protection-file", history)
        self.cluster_command("primary", "export", "--while-signing", self.run_.path("after.json"))
        exported = json.loads(pathlib.Path(self.run_.path("after.json")).read_text())["data"]
        self.assertEqual([block["slot"] for one in exported if one["pubkey"] == keys[0] for block in one["signed_blocks"]], [slot])

    def test_adding_a_key_again_replaces_its_damaged_keystore(self) -> None:
        key, source = self.pubkeys()[0], self.set_aside(0)
        self.install()
        self.keys("primary", "add", "--from", source, "--new-validators")
        for name in BOTH:
            self.machines[name].stop(name)
            next(pathlib.Path(self.machines[name].path("var/lib/holdfast")).rglob(key + ".txt")).write_text("not the password")
        self.restart(*BOTH)
        wait_until(lambda: "key_missing" in self.instance("primary", "validators", "--json"), LONG, "the missing key")
        self.assertIn("Added 1 key", self.keys("primary", "add", "--from", source, "--new-validators"))
        self.assertIn(0, self.attested(self.next_epoch() + 4))

    def test_a_missing_or_damaged_keystore_is_named_and_stops_no_exit(self) -> None:
        key = self.pubkeys()[0]
        self.install()
        secondary = self.machines["secondary"]
        keystore, cluster = pathlib.Path(secondary.settings("keystores", key + ".json")), secondary.settings("cluster.toml")
        keystore.unlink()
        self.restart("secondary")
        backup = ("backup", "--all", "--to", self.run_.path("backup"), *backup_password(self.run_.folder))
        with mock.patch.dict(os.environ, HOLDFAST_CLUSTER=cluster, HOLDFAST_RUN=secondary.path("run/holdfast")):
            self.assertIn(key + ", whose keystore is missing", self.keys("secondary", *backup, code=3))
            self.assertIn(key + ", whose keystore is missing", self.holdfast("exit", "--yes", "--print", "--all", code=3))
            keystore.write_text('{"crypto": {')
            self.assertRegex(self.holdfast("exit", "--yes", "--print", "1"), r'"validator_index": ?"1"')

    def test_all_never_covers_a_key_whose_deletion_is_unfinished(self) -> None:
        key, source = self.pubkeys()[0], self.set_aside(0)
        self.install()
        primary, leaving = self.machines["primary"], self.run_.path("leaving")
        self.keys("primary", "add", "--from", source, "--new-validators")
        primary.stop("primary")
        self.assertIn("start the instance and repeat", self.keys("primary", "delete", key, "--to", leaving, code=3))
        backup = ("backup", "--all", "--to", self.run_.path("backup"), *backup_password(self.run_.folder))
        refusal = f"has handed out, and that another client may be using:\n  {key}\n"
        with mock.patch.dict(os.environ, HOLDFAST_CLUSTER=primary.settings("cluster.toml"), HOLDFAST_RUN=primary.path("run/holdfast")):
            self.assertIn(refusal, self.holdfast("exit", "--yes", "--print", "--all", code=1))
            self.restart("primary")
            self.assertIn(refusal, self.holdfast("exit", "--yes", "--print", "--all", code=1))
            self.assertIn(refusal, self.keys("primary", *backup, code=1))
            self.assertIn("validator_index", self.holdfast("exit", "--yes", "--print", "1"))
            self.keys("primary", "delete", key, "--to", leaving)
            self.assertEqual(self.holdfast("exit", "--yes", "--print", "--all").count("validator_index"), self.validators - 1)
            self.assertIn(f"Copied {self.validators - 1} keys", self.keys("primary", *backup))
            self.machines["witness"].end()
            self.machines["secondary"].end()
            self.assertIn("fewer than a quorum of protectors respond", self.holdfast("exit", "--yes", "--print", "--all"))


class Settings(SmallPair):
    def test_an_edit_counts_from_when_it_was_made(self):
        self.install()
        primary, secondary = (self.machines[name] for name in BOTH)
        secondary.set_option("secondary", "builder-boost-factor", 80)
        self.restart("secondary")
        secondary.set_option("secondary", "fee-recipient", POOL)
        clock.sleep(1)
        primary.holdfast("set", "--fee-recipient", NEW, "--builder", "on", "--builder-boost-factor", 100)
        for _ in range(2):
            self.restart("secondary")
            self.assertEqual(self.values("fee_recipient"), {NEW})
            self.assertIn("is overridden by the default from `holdfast set`", self.failing("secondary")["proposer_settings"])
        for name, value in {"fee-recipient": NEW, "builder": False, "builder-boost-factor": None, "builder-urls": ["http://127.0.0.1:1"]}.items():
            secondary.set_option("secondary", name, value)
        self.restart("secondary")
        self.assertEqual((self.values("builder"), self.values("builder_boost_factor")), ({False}, {"100"}))
        self.assertNotIn("proposer_settings", self.failing("secondary"))

    def test_a_followed_file_that_a_command_overrides_is_reported(self):
        self.install()
        file = pathlib.Path(self.run_.path("proposer.json"))
        file.write_text(json.dumps({"proposer_config": {}, "default_config": {"fee_recipient": FEE_RECIPIENT}}))
        for name in BOTH:
            self.machines[name].set_option(name, "proposer-settings", str(file))
        self.restart(*BOTH)
        self.machines["primary"].holdfast("set", "--fee-recipient", NEW, "--validators", "all")
        self.assertEqual((self.values("fee_recipient"), self.failing("primary")), ({NEW}, {}))
        file.write_text(file.read_text().replace(FEE_RECIPIENT, POOL))
        clock.sleep(6)
        self.assertIn("default_config of proposer-settings is overridden", self.failing("primary")["proposer_settings"])
        self.machines["primary"].holdfast("set", "--unset", "fee-recipient", "--validators", "all")
        clock.sleep(6)
        self.assertEqual((self.values("fee_recipient"), self.failing("primary")), ({POOL}, {}))

    def test_an_unconfirmed_change_fails_a_check_and_precedes_a_failback(self):
        self.install()
        clock.sleep(3)
        primary = self.machines["primary"]
        primary.stop("primary")
        self.machines["secondary"].holdfast("set", "--fee-recipient", NEW)
        wait_until(lambda: "has not confirmed" in self.failing("secondary").get("keymanager", ""), 15, "the check to fail")
        primary.write("primary.toml", "".join("  " + line.replace('"', "'") for line in primary.read("primary.toml").splitlines(True)), "utf-16")
        primary.holdfast("set", "--beacon-nodes", self.chain.nodes[1])
        self.restart("primary")
        self.instance("primary", "failback")
        self.assertEqual({one["fee_recipient"] for one in self.enabled("primary").values()}, {NEW})
        clock.sleep(3)
        self.assertNotIn("keymanager", self.failing("secondary"))

    def test_a_key_stays_disabled_when_its_machine_is_reinstalled_or_replaced(self):
        key = self.pubkeys()[0]
        self.install()
        self.machines["secondary"].set_entry(key, "enabled", False)
        self.restart("secondary")
        clock.sleep(3)
        self.machines["secondary"].end(signal.SIGKILL)
        shutil.rmtree(self.machines["secondary"].root)
        self.restore_archive("secondary")
        self.start("secondary")
        self.restart("primary")
        clock.sleep(3)
        self.assertFalse(any(key in self.enabled(name) for name in BOTH))
        self.assertIn(key, self.failing("primary")["proposer_settings"])
        self.replace("secondary")
        self.assertFalse(any(key in self.enabled(name) for name in BOTH))
        self.machines["secondary"].set_entry(key, "enabled", None)
        self.restart("secondary")
        clock.sleep(3)
        self.assertTrue(all(key in self.enabled(name) for name in BOTH))


class Machines(SmallPair):
    def test_the_primary_is_replaced_at_another_address(self):
        self.install()
        self.machines["primary"].holdfast("set", "--fee-recipient", NEW)
        printed = self.replace("primary", "--address", "127.0.0.9")
        self.assertIn(f"  beacon-nodes: {self.chain.nodes[1]}\n  listen: ", printed)
        self.assertEqual(self.values("fee_recipient"), {NEW})
        begun = self.begin_epoch()
        witness = self.machines["witness"]
        self.assertIn("127.0.0.99", witness.holdfast("setup", "address", "primary", "127.0.0.99", "--wait", "2s", code=1))
        self.assertNotIn("127.0.0.99", witness.read("cluster.toml"))
        for name in ("secondary", "witness"):
            self.assertIn(f"{HOSTS[name]}:  sudo holdfast setup address primary 127.0.0.9\n", printed)
            self.machines[name].holdfast("setup", "address", "primary", "127.0.0.9")
        self.assertIn("Nothing has failed, but note 1 warning: ", self.machines["secondary"].check())
        pathlib.Path(self.machines["secondary"].settings("archives", "primary.tar.gz")).unlink()
        self.assertIn("No problems found.", self.machines["secondary"].check())
        self.machines["secondary"].end()
        self.begin_epoch()
        self.assert_all_included(begun)

    def test_a_replaced_secondary_is_started_again_without_the_primary(self):
        self.install()
        self.replace("secondary")
        self.machines["primary"].end()
        self.restart("secondary")
        self.assertEqual(len(self.attested(self.next_epoch() + 3)), self.validators)

    def test_a_new_address_ends_an_outage(self):
        self.install()
        self.replace("witness", "--address", "127.0.0.9")
        self.begin_epoch()
        self.machines["secondary"].end()
        self.assertRegex(self.machines["primary"].holdfast("setup", "address", "witness", "127.0.0.9", "--wait", "60s", code=1),
                         "(?s)The address is stored.*waiting for p2")
        self.assertEqual(len(self.attested(self.next_epoch())), self.validators)

    def test_a_mistyped_replacement_is_corrected(self):
        self.install()
        self.replace("primary", "--address", "127.0.0.99")
        primary = self.machines["primary"]
        primary.end()
        printed = self.machines["secondary"].holdfast("setup", "replace", "primary", "--dir", self.run_.path("pair/cluster"), "--address",
                                                      "127.0.0.9")
        shutil.copy(self.machines["secondary"].settings("archives/primary.tar.gz"), self.run_.path("pair"))
        self.assertIn("is installed as https://127.0.0.99", primary.holdfast(*self.install_words("primary"), code=1))
        shutil.rmtree(primary.settings())
        self.install_replacement("primary", printed)
        self.assertIn("https://127.0.0.9:", primary.read("cluster.toml"))

    def test_a_mistyped_growth_is_corrected(self):
        first, secondary, witness = (self.make_machine(name) for name in ("first", "secondary", "witness"))
        first.holdfast("setup", *self.inputs(), *first.ports())
        begun = self.begin_epoch()

        def grow(own, third):
            return ["setup", "grow", "--address", own, "--secondary", HOSTS["secondary"], "--witness", third]

        self.assertIn("is not an address of this machine", first.holdfast(*grow("192.0.2.1", HOSTS["witness"]), "--wait", "1s", code=1))
        growing = first.begin(*grow(HOSTS["primary"], "127.0.0.44"), "--wait", "10s")
        growing.wait_line("continues automatically", 60)
        install = ["setup", "install", first.settings("cluster/archives/secondary.tar.gz"), "--status-port", secondary.status_port,
                   "--beacon-nodes", self.chain.nodes[1]]
        installing = secondary.begin(*install)
        self.assertEqual(growing.wait(LONG), 1)
        self.assertRegex(growing.printed(), r"timed out waiting for p3 at \S+127.0.0.44.*\nThis machine still signs alone")
        secondary.interrupt(installing)
        growing = first.begin(*grow(HOSTS["primary"], HOSTS["witness"]))
        growing.wait_line("continues automatically", 60)
        clock.sleep(1)
        for command in (growing, secondary.begin(*install), witness.begin("setup", "install", first.settings("cluster/archives/witness.tar.gz"))):
            self.assertEqual(command.wait(LONG), 0, command.printed())
        self.assertIn("Delete all earlier snapshots", growing.out())
        self.assertIn("3 of 3 protectors are available", secondary.check())
        self.assertNotIn(".tar.gz", first.check())
        self.assert_all_included(begun)
