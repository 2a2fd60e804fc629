"""Goal: commands say which instance can still sign, and name a changed network. Method: installations by `holdfast setup`, whose
programs are stopped, in virtual time. `scripts/prove leave` follows the manual's procedures on booted machines."""
import itertools
import json
import os
import pathlib
import shutil
import subprocess

from harness import clock
from harness.cluster import Chain
from harness.processes import program, run_program
from harness.rig import MAINNET_EPOCH_START
from harness.scrypt_keystores import backup_password
from installed_pair import PairTest
from machine import FEE_RECIPIENT, LONG
from stages_test import write_deposit_data

PROCEDURE = '"Move from a testnet to mainnet" in docs/operate/leave.md'
NONE_SIGNS = "No instance can sign"
NUMBERS = itertools.count()


class LeavingTest(PairTest):
    validators = 4
    proposals_of_ours = 0

    def install_one(self) -> None:
        self.machine = self.make_machine("primary")
        self.machines = {"primary": self.machine}
        self.set_up(self.chain.nodes[0], self.keystores)

    def set_up(self, node: str, keystores: str, code: int = 0) -> str:
        return str(self.machine.holdfast("setup", "--yes", "--beacon-nodes", node, "--keystores", keystores, "--fee-recipient", FEE_RECIPIENT,
                                         "--slashing-protection-file", "none", *self.machine.ports(), code=code))

    def on(self, name: str, *words: object, code: int = 0) -> subprocess.CompletedProcess[str]:
        machine = self.machines[name]
        environment = {**os.environ, "HOLDFAST_RUN": machine.path("run", "holdfast"), "HOLDFAST_CLUSTER": machine.settings("cluster.toml")}
        done: subprocess.CompletedProcess[str] = run_program([program("holdfast"), *words], LONG, env=environment)
        self.assertEqual(done.returncode, code, f"{words}\n{done.stdout}{done.stderr}")
        return done

    def new_path(self) -> str:
        return str(self.run_.path(f"output-{next(NUMBERS)}"))

    def key_file(self, *keys: str) -> str:
        path = self.new_path()
        pathlib.Path(path).write_text("\n".join(keys))
        return path

    def assert_all_say(self, name: str, sentence: str, export_code: int = 0) -> None:
        """Every command on a machine whose instance is stopped."""
        backup = ["keys", "backup", *backup_password(self.run_.folder),
                  "--all", "--keystores", self.machines[name].settings("keystores"), "--to"]
        export = ["protection", "export", "--while-signing", "--wait", "0s", "--allow-partial"]
        said = {"status": self.on(name, "status", code=1).stderr,
                "status --json": self.on(name, "status", "--json", code=1).stderr,
                "check": self.machines[name].check(code=1),
                "instances": self.on(name, "protection", "instances", code=1).stdout,
                "export": self.on(name, *export, self.new_path(), code=export_code).stdout,
                "export --json": self.on(name, *export, self.new_path(), "--json", code=export_code).stderr,
                "export -": self.on(name, *export, "-", code=export_code).stderr}
        if export_code != 1:
            said["export --keys"] = self.on(name, *export, self.new_path(), "--keys", self.key_file(self.pubkeys()[0]), code=export_code).stdout
            said["backup"] = self.on(name, *backup, self.new_path(), "--wait", "0s").stdout
            said["backup --json"] = self.on(name, *backup, self.new_path(), "--wait", "0s", "--json").stderr
        for command, text in said.items():
            self.assertRegex(text, sentence, command)
            self.assertIn("holdfast keys delete", text, command)
            self.assertNotIn(NONE_SIGNS, text, command)


class Pair(LeavingTest):
    def setUp(self) -> None:
        super().setUp()
        self.install()
        self.attested(self.next_epoch())

    def test_commands_name_the_instance_that_took_over(self) -> None:
        self.machines["primary"].stop("primary")
        clock.sleep(10)
        self.assert_all_say("primary", "`secondary` is ON DUTY.*\n.*`primary` is stopped")
        self.assertIn("data", json.loads(self.on("primary", "protection", "export", "--while-signing", "-").stdout))
        exported = json.loads(self.on("primary", "protection", "export", "--while-signing", self.new_path(), "--json").stdout)
        self.assertEqual((exported["complete"], exported["validators"], exported["signing"]), (
            True, 4, {"halted": False, "on_duty": "secondary", "standby": [], "silent": ["primary"], "unknown": None}))
        self.assertIn("`secondary` is ON DUTY", self.on("witness", "protection", "instances", code=1).stdout)
        self.machines["primary"].stop("protector")
        self.assert_all_say("primary", "`secondary` is ON DUTY", export_code=3)

    def test_silence_is_not_reported_as_safe(self) -> None:
        for name in ("secondary", "primary"):
            self.machines[name].stop(name)
        clock.sleep(10)
        self.assert_all_say("secondary", "`primary` is stopped.*can sign again.*\n.*`secondary` is stopped.*can sign again")
        for name in ("witness", "secondary"):
            self.machines[name].end()
        self.assert_all_say("primary", "UNKNOWN.*too few protectors", export_code=1)
        self.machines["primary"].end()
        self.assert_all_say("primary", "UNKNOWN.*no protector responds.\n.*`primary` can sign.*\n.*`secondary` can sign", export_code=1)

    def test_only_halted_keys_are_reported_as_stopped(self) -> None:
        first, second, *_ = self.pubkeys()
        self.assertIn(NONE_SIGNS, self.on("primary", "keys", "delete", first, "--to", self.new_path()).stdout)
        for keys, halted in (([first], True), ([first, second], False)):
            done = self.on("primary", "protection", "export", "--while-signing", "-", "--keys", self.key_file(*keys))
            self.assertEqual(done.stderr == "", halted, done.stderr)
            file = self.new_path()
            done = self.on("primary", "protection", "export", file, "--keys", self.key_file(*keys), code=0 if halted else 1)
            self.assertEqual((pathlib.Path(file).exists(), "`primary` is ON DUTY" in done.stderr), (halted, not halted))
        self.assertRegex(self.on("witness", "protection", "instances", code=1).stdout, "`primary` is ON DUTY.*\n.*`secondary` is running")
        deleted = json.loads(self.on("primary", "keys", "delete", "--all", "--to", self.new_path(), "--json").stdout)
        self.assertTrue(deleted["signing"]["halted"])
        self.on("secondary", "keys", "delete", "--all", "--to", self.new_path())
        for name in self.machines:
            self.assertIn(NONE_SIGNS, self.on(name, "protection", "instances").stdout)
        for name in ("witness", "secondary"):
            self.machines[name].end()
        self.assertNotIn(NONE_SIGNS, self.on("primary", "protection", "instances", code=1).stdout)

    def test_the_second_machine_gives_no_advice_on_its_empty_folder(self) -> None:
        advised = ["To use them with another client" in self.on(name, "keys", "delete", "--all", "--yes", "--to", self.new_path()).stdout
                   for name in ("primary", "secondary")]
        self.assertEqual(advised, [True, False])

    def test_a_repeated_removal_does_not_advise_importing_an_empty_folder(self) -> None:
        self.assertIn("the primary's or the secondary's", self.on("witness", "keys", "delete", "--all", "--to", self.new_path(), code=2).stderr)
        self.assertIn("Stopping 4 keys.", self.on("primary", "keys", "delete", "--all", "--to", self.new_path()).stderr)
        said = self.on("primary", "keys", "delete", "--all", "--to", self.new_path()).stdout
        self.assertRegex(said, r"(?s)Moved 0 keys.*Use the folder of the earlier removal.*no earlier than epoch \d+")
        self.assertNotRegex(said, "with passwords|Import the keys")

    def test_undoing_a_removal_gives_no_false_warning(self) -> None:
        key, folder = self.pubkeys()[0], self.new_path()
        self.on("primary", "keys", "delete", key, "--to", folder)
        self.assertNotIn("distributed stop", self.on("primary", "protection", "lift", key).stderr)
        added = self.on("primary", "keys", "add", "--from", folder)
        self.assertNotIn("not a keystore", added.stdout + added.stderr)

    def test_check_counts_the_protector_of_a_stopped_machine_as_lost(self) -> None:
        self.machines["primary"].stop("primary")
        self.assertRegex(self.machines["secondary"].check(code=None), "without it, duties stop .*: the machine [0-9.]+, the beacon node")
        self.machines["primary"].end()
        self.assertRegex(self.machines["secondary"].check(code=None), "without it, duties stop .*: the machine [0-9.]+, the machine [0-9.]+, .*or a beacon")

    def test_a_key_that_only_the_other_machine_has_is_missing_from_the_destination(self) -> None:
        self.machines["secondary"].stop("secondary")
        for file in pathlib.Path(self.machines["secondary"].settings("keystores")).glob(self.pubkeys()[0] + ".*"):
            file.unlink()
        self.assertIn("NOT a backup", self.on("secondary", "keys", "delete", "--all", "--to", self.new_path(), code=3).stdout)


class OneMachine(LeavingTest):
    def setUp(self) -> None:
        super().setUp()
        self.install_one()

    def test_a_stopped_instance_can_come_back(self) -> None:
        self.attested(self.next_epoch())
        self.machine.stop("primary")
        self.assert_all_say("primary", "`primary` is stopped.*can sign again")
        self.machine.end()
        self.assert_all_say("primary", "UNKNOWN.*no protector responds", export_code=1)
        self.assertIn("UNKNOWN", self.on("primary", "keys", "backup", *backup_password(self.run_.folder),
                                                    "--all", "--keystores", self.machine.settings("keystores"),
                                         "--without-history", "--to", self.new_path()).stdout)

    def test_deleting_all_keys_after_a_halt_exits_with_3(self) -> None:
        self.on("primary", "protection", "halt", *self.pubkeys())
        self.assertIn("Moved 0 keys", self.on("primary", "keys", "delete", "--all", "--to", self.new_path(), code=3).stdout)

    def test_setup_does_not_pretend_to_bring_deleted_keys_back(self) -> None:
        folder = self.new_path()
        self.on("primary", "keys", "delete", "--all", "--yes", "--keystores", self.machine.settings("keystores"), "--to", folder)
        self.assertRegex(self.set_up(self.chain.nodes[0], folder, code=2), "were deleted.*protection lift.*keys add --from")
        self.assertNotIn("first attestation is in the chain", self.machine.holdfast("setup", "--wait", "30s", code=1))

    def test_another_network_is_named(self) -> None:
        keys, machine = self.run_.path("other-keys"), self.machine
        other = Chain(self.run_, nodes=1, validators=8, keys="4:4", slot_ms=12000, keystores=keys, preset=None, fork=None,
                      options=["--profile", "mainnet", "--start-slot", MAINNET_EPOCH_START, "--json"])
        node = other.nodes[0]
        said = [self.set_up(node, keys, code=2), machine.holdfast("set", "--beacon-nodes", node, code=1),
                machine.holdfast("set", "--add-beacon-node", node, "--attestation-threshold", 1, "--force", code=1)]
        write_deposit_data(keys, "00000000")
        said.append(self.set_up(self.chain.nodes[0], keys, code=2))
        history = pathlib.Path(self.new_path())
        history.write_text(json.dumps({"metadata": {"interchange_format_version": "5",
                                                    "genesis_validators_root": other.info["genesis_validators_root"]}, "data": []}))
        said.append(self.keys("primary", "add", "--from", keys, "--slashing-protection-file", history, code=2))
        self.assertEqual(said[-1].count(PROCEDURE), 2, "for the deposit data, and for the slashing-protection file")
        machine.end()
        said.append(machine.holdfast("set", "--beacon-nodes", node, code=1))
        machine.set_option("primary", "beacon-nodes", [node])
        said.append(machine.holdfast("setup", code=2))
        os.remove(machine.settings("primary.toml"))
        said.append(self.set_up(node, keys, code=2))
        shutil.rmtree(machine.settings())
        said.append(self.set_up(node, keys, code=1))
        for text in said:
            self.assertIn(PROCEDURE, text)
            self.assertNotRegex(text, "--force|not applied")


class WithLongEpochs(LeavingTest):
    slot_ms = 12000

    def test_a_stopped_installation_takes_another_clients_export(self) -> None:
        self.install_one()
        export = self.new_path()
        self.on("primary", "protection", "export", "--while-signing", export)
        self.machine.end()
        self.chain.time.wait_slot(self.chain.time.first_slot(self.next_epoch() + 2))
        self.machine.holdfast("setup", "--slashing-protection-file", export, timeout=3 * LONG)
