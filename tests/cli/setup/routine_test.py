"""Goal: each routine job on an installed pair is one command, which misses no duty and changes nothing when it is repeated. Method:
the programs in virtual time, judged by the simulated chain. A machine is a folder and a loopback address."""
import json
import os
import pathlib
import re
import shutil
import signal

import page
from harness import clock, http_json
from harness.processes import wait_until
from harness.rig import FINALIZING
from harness.webhook import Receiver
from installed_pair import HOSTS, NEW, POOL, PairTest
from machine import FEE_RECIPIENT, LONG, Machine, SetupTest


class Recipe(PairTest):
    def test_the_manual_installs_a_pair_without_a_terminal(self):
        keystores = sorted(pathlib.Path(self.keystores).glob("*.json"))
        history = pathlib.Path(self.run_.path("slashing_protection.json"))
        history.write_text(json.dumps({
            "metadata": {"interchange_format_version": "5", "genesis_validators_root": self.chain.info["genesis_validators_root"]},
            "data": [{"pubkey": "0x" + json.loads(file.read_text())["pubkey"], "signed_blocks": [],
                      "signed_attestations": [{"source_epoch": "0", "target_epoch": "0"}]} for file in keystores]}))
        names = {"10.0.1.1": "primary", "10.0.1.2": "secondary", "10.0.1.3": "witness"}
        ours = {**{host: HOSTS[name] for host, name in names.items()}, "http://127.0.0.1:5052": self.chain.nodes[0], "validator_keys": self.keystores,
                "slashing_protection.json": history, "ADDRESS": FEE_RECIPIENT}
        self.machines = {name: self.make_machine(name) for name in HOSTS}
        first, *others = page.recipe()
        # The simulated chain has no name, and each of its keystores has its own password file.
        words = first.replace(" --chain hoodi", "").replace(" --password-file password.txt", "").split()[1:]
        for result in ("changed", "unchanged"):
            made = self.holdfast(*(ours.get(word, word) for word in words), "--dir", self.run_.path("pair"))
            self.assertTrue(made.endswith("Result: changed\n"), made)  # the installations delete these very archives
            for copy, install in zip(others[::2], others[1::2], strict=True):
                host, archive = re.fullmatch(r"ssh (\S+) sudo holdfast setup install --yes (\S+)", install).groups()
                self.assertEqual(copy, f"ssh {host} 'umask 077 && cat > {archive}' < holdfast-pair/{archive}")
                self.assertEqual(archive, names[host] + ".tar.gz")
                printed = self.machines[names[host]].holdfast(*self.install_words(names[host]))
                self.assertTrue(printed.endswith(f"Result: {result}\n"), printed)
            self.wait_verdict("secondary", "Signing", "yes, by primary, for 16 active validators")
            self.assert_all_included(self.begin_epoch())


class Keys(PairTest):
    def test_add_and_delete_from_either_machine(self):
        source = self.make_directory("new")
        for name in ("keystore-0000.json", "keystore-0000.txt"):
            shutil.move(os.path.join(self.keystores, name), source)
        with open(os.path.join(source, "keystore-0000.json"), encoding="utf-8") as file:
            key = "0x" + json.load(file)["pubkey"]
        with open(os.path.join(source, "settings.toml"), "w", encoding="utf-8") as file:
            file.write(f'[keys."{key}"]\nfee_recipient = "{POOL}"\n')
        self.install()
        self.chain.time.wait_slot(self.chain.time.first_slot(3))  # the first epochs have no doppelganger wait
        pids = {name: machine.pids() for name, machine in self.machines.items()}

        self.assertIn("slashing-protection-file: ", self.keys("secondary", "add", "--from", source, code=2))
        added = self.keys("secondary", "add", "--from", source, "--new-validators")
        self.assertIn(f"Fee recipient of 1 key: {POOL} (key_folder)\nAdded 1 key at this instance and primary;", added)
        self.assertEqual(self.wait_verdict("primary", "Signing", "NOT YET FOR ALL")["Failover"], "ready: secondary can take over")
        self.wait_verdict("secondary", "Signing", "yes, by primary, for 16 active validators")
        begun = self.begin_epoch()
        self.assertTrue(self.keys("primary", "add", "--from", source, "--new-validators").endswith("Result: unchanged\n"))
        self.instance("primary", "failover")
        self.assert_all_included(begun)
        for name in ("primary", "secondary"):
            self.assertEqual(self.recipients(name)[key], POOL)

        of_setup = min(self.recipients("primary").keys() - {key})
        moved = self.run_.path("moved")
        self.assertIn("Deleted 2 keys at this instance and secondary", self.keys("primary", "delete", key, of_setup, "--to", moved))
        self.assertEqual({name: machine.pids() for name, machine in self.machines.items()}, pids)
        copies = self.holdfast_json("keys", "list", "--keystores", moved)["keys"]
        self.assertEqual({one["pubkey"]: one.get("fee_recipient") for one in copies}, {key: POOL, of_setup: None})
        with open(os.path.join(moved, "slashing_protection.json"), encoding="utf-8") as file:
            self.assertEqual({one["pubkey"] for one in json.load(file)["data"] if one["signed_attestations"]}, {key, of_setup})
        # The secondary still has the second key's file.
        self.machines["secondary"].stop("secondary")
        self.start("secondary")
        self.instance("primary", "failover")
        self.assertEqual(len(self.attested(self.next_epoch())), self.validators - 2)
        self.assertIn("No problems found.", self.machines["primary"].check())
        self.assertIn("note 1 warning: this machine still has the keystore and password of 1 deleted key.", self.machines["secondary"].check())

        self.assertIn("holdfast protection lift", self.keys("primary", "add", "--from", moved, code=1))
        self.holdfast("protection", "lift", key, of_setup, "--cluster", self.machines["primary"].settings("cluster.toml"))
        self.assertIn("Added 2 keys", self.keys("primary", "add", "--from", moved))
        self.wait_verdict("secondary", "Signing", "yes, by secondary, for 16 active validators")
        self.assert_all_included(self.begin_epoch())


class Mistakes(PairTest):
    proposals_of_ours = 0  # the chain must go on while no key signs
    validators = 8

    def test_keys_return_with_the_settings_of_their_new_folder(self):
        keys = self.pubkeys()
        pathlib.Path(self.keystores, "settings.toml").write_text("".join(f'[keys."{key}"]\nfee_recipient = "{POOL}"\n' for key in keys))
        self.install()
        self.chain.time.wait_slot(self.chain.time.first_slot(3))
        moved = pathlib.Path(self.run_.path("moved"))
        self.keys("primary", "delete", *keys, "--to", moved)
        self.machines["primary"].stop("primary")
        self.machines["primary"].holdfast(*self.install_words("primary"), "--wait", "1s", code=None)
        self.assertIn("primary", self.machines["primary"].pids())
        (moved / "settings.toml").write_text(f'[keys."{keys[0]}"]\nfee_recipient = "{NEW}"\n')
        self.holdfast("protection", "lift", *keys, "--cluster", self.machines["primary"].settings("cluster.toml"))
        self.next_slot()
        added = self.keys("primary", "add", "--from", moved)
        self.assertEqual(re.findall(r"Fee recipient of (\d) keys?: (\w+)", added), [("1", NEW), ("7", FEE_RECIPIENT)])
        self.machines["secondary"].stop("secondary")  # it still has the old files
        self.start("secondary")
        for name in ("primary", "secondary"):
            self.assertEqual(self.recipients(name), dict.fromkeys(keys, FEE_RECIPIENT) | {keys[0]: NEW})
        wait_until(lambda: self.verdict("primary")["Signing"].startswith("yes"), LONG, "the doppelganger check")
        self.assert_all_included(self.begin_epoch())

    def test_a_deletion_needs_a_usable_target(self):
        key = self.pubkeys()[0]
        self.install()
        begun = self.begin_epoch()
        without_password = self.make_directory("deposit")
        shutil.copy(os.path.join(self.keystores, "keystore-0000.json"), without_password)
        self.assertIn("cannot be opened", self.keys("primary", "delete", key, "--to", without_password, code=1))
        self.machines["primary"].holdfast("set", "--fee-recipient", NEW, "--validators", key)
        self.assertIn("another fee recipient", self.keys("primary", "delete", key, "--to", self.keystores, code=1))
        below_a_file = os.path.join(without_password, "keystore-0000.json", "to")
        self.assertIn("nothing was changed", self.keys("primary", "delete", key, "--to", below_a_file, code=1))
        self.assert_all_included(begun)
        self.keys("primary", "delete", key, "--to", self.run_.path("first"))
        self.assertRegex(self.keys("primary", "delete", key, "--to", self.run_.path("second")), r"(?s)is NOT a backup.*no earlier than epoch \d")
        self.assertIn(key, pathlib.Path(self.run_.path("second/slashing_protection.json")).read_text())

    def test_check_reports_changes_that_need_a_restart(self):
        source = self.make_directory("new")
        for file in pathlib.Path(self.keystores).glob("keystore-0000.*"):
            shutil.move(file, source)
        self.install()
        primary, secondary = self.machines["primary"], self.machines["secondary"]
        self.keys("primary", "import", "--from", source, "--to", primary.settings("keystores"), "--slashing-protection-file", "none")
        pathlib.Path(secondary.settings("secondary.toml")).write_text(secondary.read("secondary.toml").replace(FEE_RECIPIENT, NEW))
        for machine in (primary, secondary):
            self.assertIn("is running with other keys or fee recipients", machine.check(code=1))

    def test_an_instance_from_an_old_archive_reports_that_it_lacks_changes(self):
        self.install()
        self.machines["primary"].holdfast("set", "--fee-recipient", NEW)
        for name, other in (("primary", "secondary"), ("secondary", "primary")):
            self.machines[name].end()
            new = self.machines[name] = Machine(self.run_, "new-" + name)
            self.restore_archive(name)
            new.holdfast(*self.install_words(name), "--wait", "3m")
            wait_until(lambda name=name: "lacks the keys and settings" in self.instance(name, "status"), LONG, "the report")
            self.assertIn("holdfast keys pair", new.check(code=1))
            self.assertIn("have not synchronized", self.instance(name, "failback" if name == "primary" else "failover"))
            pairing_key = self.holdfast("keys", "pair", "--data-dir", new.path("var", "lib", "holdfast", name)).split()[-1]
            self.holdfast("keys", "pair", pairing_key, "--data-dir", self.machines[other].path("var", "lib", "holdfast", other))
            self.wait_verdict(name, "Action", "none")
            self.assertEqual(set(self.recipients(name).values()), {NEW})
            self.holdfast("protection", "wait", "--cluster", new.settings("cluster.toml"))


class Settings(PairTest):
    def test_the_later_change_reaches_the_blocks_of_both_instances(self):
        self.install()
        primary, secondary = self.machines["primary"], self.machines["secondary"]
        begun = self.begin_epoch()
        self.assertIn("fee-recipient: ", secondary.holdfast("set", "--fee-recipient", "0x" + "00" * 20, code=2))
        self.assertRegex(secondary.holdfast("set", "--fee-recipient", NEW), r"Stored at this instance and primary.*\nResult: changed\n")
        self.assertIn("Result: unchanged", primary.holdfast("set", "--fee-recipient", NEW))
        self.assert_blocks_pay(NEW)
        self.machines["primary"].stop("primary")
        self.assert_blocks_pay(NEW, changed=False)

        # The primary gets what it has missed, and its unchanged file does not undo that.
        self.assertIn("at the protectors", secondary.holdfast("set", "--fee-recipient", POOL))
        self.start("primary")
        self.instance("primary", "failback")
        self.assert_blocks_pay(POOL)

        self.machines["secondary"].stop("secondary")
        secondary.set_option("secondary", "fee-recipient", NEW)
        self.start("secondary")
        self.assert_blocks_pay(NEW)
        self.assertIn("No problems found.", primary.check())

        key = min(self.recipients("primary"))
        primary.holdfast("set", "--fee-recipient", POOL, "--validators", key)
        self.assertIn("1 of 16 validators keeps another fee_recipient, from `holdfast set --validators`",
                      primary.holdfast("set", "--fee-recipient", FEE_RECIPIENT))
        self.assertEqual(sorted(self.recipients("secondary").values()), [POOL, *[FEE_RECIPIENT] * 15])
        primary.holdfast("set", "--fee-recipient", NEW, "--builder", "on", "--validators", "all")
        self.assertEqual(set(self.recipients("secondary").values()), {NEW})
        # Only the key that had its own address has one now.
        self.assertIn("1 of 16 validators keeps another fee_recipient", primary.holdfast("set", "--unset", "fee-recipient"))
        self.assertNotIn("warning", secondary.holdfast("set", "--builder", "off"))
        self.assertIn("not in millions", secondary.holdfast("set", "--gas-limit", 60))
        self.assertIn("does not have the key", primary.holdfast("set", "--graffiti", "x", "--validators", "0x" + "ab" * 48, code=1))
        self.assert_all_included(begun)

    def test_beacon_nodes_and_repeated_setup(self):
        self.install()
        primary, secondary = self.machines["primary"], self.machines["secondary"]
        first, second, third = self.chain.nodes
        self.assertIn("Fault tolerance: no single failure", self.made)
        self.assertEqual(self.made.count("attestations stop until you decide; three nodes"), 1)
        begun = self.begin_epoch()
        for name in self.machines:
            self.restore_archive(name)
        self.assertTrue(self.holdfast(*self.pair_words("--fee-recipient", FEE_RECIPIENT)).endswith("Result: unchanged\n"))
        self.assertIn("fee-recipient: not applied", self.holdfast(*self.pair_words("--fee-recipient", NEW), code=2))
        for name, machine in self.machines.items():
            self.assertTrue(machine.holdfast(*self.install_words(name)).endswith("Result: unchanged\n"))
        self.assertIn("beacon-nodes: not applied", secondary.holdfast(*self.install_words("secondary"), "--beacon-nodes", third, code=2))

        pids = primary.pids(), secondary.pids()
        self.assertIn("attestation-threshold: is required", primary.holdfast("set", "--beacon-nodes", f"{first},{third}", code=2))
        self.assertIn("two beacon nodes need", primary.holdfast("set", "--add-beacon-node", third, code=1))
        self.assertIn("does not respond", primary.holdfast("set", "--beacon-nodes", "http://127.0.0.1:1", code=1))
        self.assertIn("no beacon node would remain", primary.holdfast("set", "--remove-beacon-node", first, code=1))
        for machine, result in ((secondary, "changed"), (primary, "unchanged")):
            printed = machine.holdfast("set", "--add-beacon-node", third, "--attestation-threshold", 1)
            for line in (f"primary: {first}, {third} (threshold 1)", f"secondary: {second}, {third} (threshold 1)", f"Result: {result}"):
                self.assertIn(line, printed)
        primary.holdfast("set", "--remove-beacon-node", first)
        self.assert_blocks_pay(FEE_RECIPIENT, changed=False)
        self.chain.faults(0, down=True)
        self.assert_all_included(begun)
        self.assertEqual(list(self.verdict("primary").values())[2:], ["ready: secondary can take over", "none"])
        metrics = http_json.request("GET", f"http://127.0.0.1:{primary.status_port}/metrics")[1]
        self.assertEqual(re.findall(r'(?m)^beacon_node_fit{host="(.*)"}', metrics), [third.removeprefix("http://")])
        self.assertEqual((primary.pids(), secondary.pids()), pids)

        secondary.stop("secondary")
        self.assertIn("the other instance keeps its", primary.holdfast("set", "--remove-beacon-node", second, code=3))
        self.start("secondary")
        self.wait_verdict("primary", "Failover", "ready")
        primary.holdfast("set", "--remove-beacon-node", second)
        for machine in (primary, secondary):
            self.assertIn("note   duties stop if one of these fails: the beacon node " + third.removeprefix("http://"), machine.check())
        self.assert_all_included(begun)


class Faults(PairTest):
    proposals_of_ours = 0
    validators = 8

    def test_the_first_lines_of_status_name_the_fault(self):
        self.install()
        self.wait_verdict("secondary", "On chain", "16 of 16")
        for name, standby in (("primary", "secondary"), ("secondary", "this instance")):
            verdict = self.wait_verdict(name, "Action", "none")
            self.assertEqual((verdict["Signing"], verdict["Failover"]), ("yes, by primary, for 8 active validators", f"ready: {standby} can take over"))
        metrics = f"http://127.0.0.1:{self.machines['primary'].status_port}/metrics"
        self.assertIn("\nholdfast_restart_safe 1\n", http_json.request("GET", metrics)[1])

        self.machines["secondary"].stop("secondary", signal.SIGKILL)
        self.assertRegex(self.wait_verdict("primary", "Failover", "NOT READY")["Action"], "^On the secondary's machine, Holdfast does not respond")
        self.instance("primary", "pause", "--for", "1h")
        self.assertEqual(self.wait_verdict("primary", "Failover", "PAUSED until")["Action"], "none")
        self.assertIn("\nholdfast_maintenance 1\n", http_json.request("GET", metrics)[1])
        self.instance("primary", "resume")
        self.start("secondary")

        self.machines["witness"].stop("protector", signal.SIGKILL)
        self.assertRegex(self.wait_verdict("primary", "Failover", "AT RISK")["Action"], "^Protector p3 on the witness is unreachable")
        self.assertIn("\nholdfast_restart_safe 0\n", http_json.request("GET", metrics)[1])
        self.start("witness")

        for node in range(self.nodes):
            self.chain.faults(node, down=True)
        clock.sleep(30)
        verdict = self.verdict("primary")
        self.assertEqual(verdict["Signing"], "NO: the beacon node does not respond")
        self.assertIn("Start the beacon node", verdict["Action"])


class OneMachine(SetupTest):
    nodes = 2
    sim_options = FINALIZING

    def test_two_beacon_nodes_need_a_choice_and_a_check_sends_nothing(self):
        machine, receiver = self.make_machine(), Receiver()
        self.addCleanup(receiver.close)
        words = ["setup", "--yes", "--beacon-nodes", ",".join(self.chain.nodes), "--keystores", self.keystores, "--fee-recipient", FEE_RECIPIENT,
                 "--slashing-protection-file", "none", *machine.ports()]
        self.assertIn("`holdfast check` fails until you choose", machine.holdfast(*words, start="print"))
        with open(machine.settings("primary.toml"), "a", encoding="utf-8") as file:
            file.write(f"notify = ['{receiver.url}']\nvalidator-metrics = true\n")
        self.assertIn("duties stop if one of these fails: this machine, the beacon node", machine.holdfast(*words))
        self.assertIn("WRONG  the primary has two beacon nodes without a chosen threshold", machine.check(code=1))
        self.assertEqual(receiver.of("test"), [])
        machine.holdfast("set", "--attestation-threshold", 1, "--force")
        self.assertIn("duties stop if one of these fails: this machine\n", machine.check())
        self.assertIn("Result: unchanged", machine.holdfast(*words, "--attestation-threshold", 1))
        self.chain.faults(1, down=True)
        begun = self.next_epoch()
        self.chain.time.wait_slot(self.chain.time.first_slot(begun))
        self.assert_all_included(begun)
        metrics = http_json.request("GET", f"http://127.0.0.1:{machine.status_port}/metrics")[1]
        self.assertEqual(metrics.count("\nvalidator_balance_gwei{index="), self.validators)


class LostMachines(PairTest):
    def test_a_killed_instance_confirms_nothing(self):
        self.install()
        self.wait_verdict("primary", "Failover", "ready")
        self.machines["secondary"].stop("secondary", signal.SIGKILL)
        self.assertIn("Stored at this instance, and at the protectors", self.machines["primary"].holdfast("set", "--fee-recipient", NEW))
        for name in ("secondary", "witness"):
            self.machines[name].stop("protector")
        self.assertIn("has not confirmed", self.machines["primary"].holdfast("set", "--fee-recipient", POOL, code=3))

    def test_rejoin_and_replace(self):
        self.install()
        witness, secondary = self.machines["witness"], self.machines["secondary"]
        begun = self.begin_epoch()
        self.assertIn("Result: unchanged", witness.holdfast("setup", "rejoin"))
        self.machines["witness"].stop("protector", signal.SIGKILL)
        self.wait_verdict("primary", "Failover", "AT RISK")
        self.assertIn("nothing was changed: a rejoin needs 2 other protectors", secondary.holdfast("setup", "rejoin", "--force", code=1))
        with open(witness.path("var", "lib", "holdfast", "protector", "protection.sqlite"), "wb") as file:
            file.write(b"damaged" * 1000)
        self.assertIn("p3 is available again", witness.holdfast("setup", "rejoin"))

        secondary.holdfast("set", "--fee-recipient", NEW)
        words = ["setup", "replace", "primary", "--dir", self.run_.path("pair/cluster")]
        self.assertIn("still responds", secondary.holdfast(*words, code=1))
        self.machines["primary"].end()
        self.assertIn("run this on the machine of the other instance", self.machines["primary"].holdfast(*words, code=1))
        secondary.holdfast(*words)
        new = self.machines["primary"] = Machine(self.run_, "new-primary")
        new.holdfast("setup", "install", secondary.settings("archives/primary.tar.gz"), "--beacon-nodes", self.chain.nodes[0],
                     "--status-port", new.status_port)
        self.assert_blocks_pay(NEW)
        wait_until(lambda: set(self.recipients("primary").values()) == {NEW}, LONG, "the new primary to get the settings")
        self.wait_verdict("primary", "Failover", "ready")
        self.instance("primary", "failback")
        self.assert_blocks_pay(NEW, changed=False)
        self.assert_all_included(begun)
