"""Goal: `holdfast setup` takes an empty machine to an included attestation, resumes after an interruption, overwrites nothing, and reports
all missing options at once. Method: the programs in virtual time, in a folder instead of /etc/holdfast."""
import hashlib
import json
import os
import re
import shlex
import signal
import stat

from harness import clock, http_json
from harness.processes import free_ports
from machine import FEE_RECIPIENT, SetupTest, Typist
from page import compare

VALIDATORS = 16


def history_of(chain, keystores, path):
    """Writes an EIP-3076 file with an old attestation for every key."""
    keys = []
    for name in sorted(os.listdir(keystores)):
        if name.endswith(".json"):
            with open(os.path.join(keystores, name), encoding="utf-8") as file:
                keys.append("0x" + json.load(file)["pubkey"])
    data = [{"pubkey": key, "signed_blocks": [], "signed_attestations": [{"source_epoch": "0", "target_epoch": "0"}]}
            for key in keys]
    with open(path, "w", encoding="utf-8") as file:
        json.dump({"metadata": {"interchange_format_version": "5",
                                "genesis_validators_root": chain.info["genesis_validators_root"]}, "data": data}, file)
    return path


class OneMachineTest(SetupTest):
    def setUp(self):
        super().setUp()
        self.machine = self.make_machine()

    def node_port(self):
        return self.chain.nodes[0].rsplit(":", 1)[1]

    def hashes(self):
        found = {}
        for folder, _, names in os.walk(self.machine.settings()):
            for name in names:
                with open(os.path.join(folder, name), "rb") as file:
                    found[os.path.join(folder, name)] = hashlib.sha256(file.read()).hexdigest()
        return found


class OneMachine(OneMachineTest):
    def test_from_nothing_to_an_attestation_in_the_chain(self):
        chain = self.chain
        history = history_of(chain, self.keystores, self.run_.path("history.json"))
        args = ["setup", "--yes", "--external-monitoring", "--node-ports", self.node_port(), "--keystores", self.keystores, "--fee-recipient",
                 FEE_RECIPIENT, "--slashing-protection-file", history, *self.machine.ports()]
        output = self.machine.holdfast(*args)
        self.assertIn(f"{VALIDATORS} keys: {VALIDATORS} active on the chain", output)
        self.assertIn(f"The slashing-protection file covers {VALIDATORS} of {VALIDATORS} keys", output)
        first = re.search(r"the first attestation is in the chain: slot (\d+), (\d+) of your validators", output)
        self.assertTrue(first, output)
        self.assertEqual(chain.slot_totals(int(first[1])).included, int(first[2]))
        self.assertEqual(chain.totals([]).slashable, 0)

        with self.subTest("the closing advice works as printed"):
            commands = re.findall(r"(?m)^  [A-Z][a-z ]+: +holdfast (.*)$", output)
            self.assertEqual([command.split()[0] for command in commands], ["validators", "status", "check"])
            self.run_.children.prepare_check(self.machine.settings(""))
            for command in [*commands, f"report --socket {self.machine.socket()}"]:
                self.holdfast(*shlex.split(command))
            self.assertIn(f"Status page:      http://127.0.0.1:{self.machine.status_port}/\n", output)

        with self.subTest("exit uses the installed beacon nodes"):
            self.assertIn("WITHDRAWAL ADDRESS", self.holdfast("exit", "--keystores", self.machine.settings("keystores")))

        with self.subTest("secrets are readable only by their owner"):
            keys = os.listdir(self.machine.settings("keystores"))
            self.assertEqual(len(keys), 2 * VALIDATORS)
            for name in ["p1.key", "primary.key", "admin.key", *("keystores/" + key for key in keys)]:
                self.assertEqual(stat.S_IMODE(os.stat(self.machine.settings(name)).st_mode), 0o600, name)
            self.assertEqual(len([name for name in os.listdir(self.keystores) if name.endswith(".json")]), VALIDATORS)

        with self.subTest("a second call changes nothing"):
            files, processes = self.hashes(), self.machine.pids()
            self.assertEqual(set(processes), {"protector", "primary"})
            self.assertIn("is left unchanged", self.machine.holdfast("setup"))
            self.assertEqual((self.hashes(), self.machine.pids()), (files, processes))

        with self.subTest("check finds no problem"):
            compare(self, "sudo holdfast check", self.machine.check())

        with self.subTest("the configuration is private, and check notes one that is not"):
            configuration = self.machine.settings("primary.toml")
            self.assertEqual(os.stat(configuration).st_mode & 0o777, 0o600)
            os.chmod(configuration, 0o644)
            self.assertIn(f"-> chmod 600 {configuration}", self.machine.check())
            os.chmod(configuration, 0o600)

        with self.subTest("check reports problems with their fixes"):
            os.chmod(self.machine.settings("p1.key"), 0o644)
            folder = self.machine.settings("keystores")
            password = os.path.join(folder, min(name for name in os.listdir(folder) if name.endswith(".txt")))
            os.chmod(folder, 0o755)
            os.chmod(password, 0o644)
            self.machine.stop("primary", 9)
            output = self.machine.check(code=1)
            self.assertIn(f"WRONG  {self.machine.settings('p1.key')} can be read by other users\n"
                          f"       -> chmod 600 {self.machine.settings('p1.key')}", output)
            self.assertIn("WRONG  the primary is not running", output)
            # An open folder is harmless for the files that have a strict mode of their own.
            self.assertEqual(re.findall(r"WRONG  (\S+) can be read by other users", output),
                             [self.machine.settings("p1.key"), password])
            os.chmod(folder, 0o700)
            output = self.machine.check(code=1)
            self.assertEqual(re.findall(r"WRONG  (\S+) can be read by other users", output), [self.machine.settings("p1.key")])
            self.assertIn(f"only the mode of {folder} protects 1 file in it", output)
            os.chmod(password, 0o600)
            os.chmod(self.machine.settings("p1.key"), 0o600)

        with self.subTest("setup starts the programs again after a reboot"):
            self.machine.end()
            self.assertIn("the first attestation is in the chain", self.machine.holdfast("setup"))
            self.assertEqual(self.hashes(), files)

        with self.subTest("nothing starts if the protector has lost its database"):
            self.machine.end()
            database = self.machine.path("var", "lib", "holdfast", "protector", "protection.sqlite")
            os.rename(database, database + ".away")
            self.assertIn("is missing, so there is no record of what was signed here", self.machine.holdfast("setup", code=1))
            self.assertEqual(self.machine.pids(), {})

    def test_interrupted_and_repeated(self):
        """Each attempt is killed later than the one before."""
        args = ["setup", *self.inputs(), *self.machine.ports()]
        for seconds in (0.05, 0.3, 0.6, 1, 2, 4):
            command = self.machine.begin(*args)
            clock.sleep(seconds)
            self.assertTrue(command.running, command.printed())
            self.machine.interrupt(command)
            clock.sleep(1)
        self.assertIn("the first attestation is in the chain", self.machine.holdfast(*args))
        first, files = self.next_epoch(), self.hashes()
        self.chain.time.wait_slot(self.chain.time.first_slot(first))
        self.machine.holdfast(*args)
        self.assertIn("fee-recipient: not applied", self.machine.holdfast("setup", "--yes", "--fee-recipient", "0x" + "11" * 20, code=2))
        self.assertEqual(self.hashes(), files)
        self.assert_all_included(first)

    def test_missing_options_are_reported_together_and_nothing_is_written(self):
        port = free_ports(1)[0]
        output = self.machine.holdfast("setup", "--yes", "--node-ports", port, "--fee-recipient", FEE_RECIPIENT[:-1], code=2)
        self.assertIn(f"beacon-nodes: no beacon node responds on this machine (ports {port})", output)
        self.assertIn("keystores: is required", output)
        self.assertIn("fee-recipient: ", output)
        self.assertIn("slashing-protection-file: is required", output)
        self.assertEqual(output.count("holdfast setup: "), 4, output)
        self.assertFalse(os.path.exists(self.machine.root))
        self.assertIn("there is no terminal for prompts", self.machine.holdfast("setup", "--node-ports", port, code=2))


class TwoKeys(OneMachineTest):
    sim_options = ("--keys", "0:2")

    def test_history_of_other_keys_is_refused_and_changed_options_are_named(self):
        chain = self.chain
        later = self.run_.path("later")
        os.mkdir(later)
        for name in ["keystore-0001.json", "keystore-0001.txt"]:
            os.rename(os.path.join(self.keystores, name), os.path.join(later, name))
        history = history_of(chain, later, self.run_.path("history.json"))

        def setup(*args, keystores=self.keystores, fee_recipient=FEE_RECIPIENT, code=0):
            return self.machine.holdfast("setup", "--yes", "--beacon-nodes", chain.nodes[0], "--keystores", keystores,
                                         "--fee-recipient", fee_recipient, "--slashing-protection-file", history, *self.machine.ports(), *args,
                                         code=code, start="print")

        self.assertIn("has no records for 1 of these keys", setup(code=2))
        self.assertFalse(os.path.exists(self.machine.root))
        self.assertIn("Builders: off; --builder turns them on", setup("--new-validators"))
        files = self.hashes()
        history_of(chain, self.keystores, history)
        self.assertRegex(setup(), "(?s)is left unchanged.* 1 validator changed")
        output = setup("--builder", keystores=later, fee_recipient="0x" + "11" * 20, code=2)
        self.assertEqual(re.findall(r"([a-z-]+): not applied", output), ["fee-recipient", "builder", "keystores"])
        self.assertEqual(self.hashes(), files)


class NewBeaconNodes(OneMachineTest):
    nodes = 2

    def test_a_change_that_would_cost_duties_is_refused(self):
        self.machine.holdfast("setup", *self.inputs(), *self.machine.ports())
        first, second = (["set", "--beacon-nodes", node] for node in self.chain.nodes)
        self.assertIn("exceeds the number of beacon nodes", self.machine.holdfast(*second, "--attestation-threshold", 2, code=2))
        self.chain.faults(1, syncing=True)
        self.assertIn("only 0 of these beacon nodes are synced to the same branch", self.machine.holdfast(*second, code=1))
        self.chain.faults(1)
        epoch = self.next_epoch()
        self.chain.time.wait_slot(self.chain.time.first_slot(epoch))
        self.machine.holdfast("set", "--add-beacon-node", second[-1], "--attestation-threshold", 2)
        self.machine.holdfast(*second)
        self.chain.faults(0, down=True)
        self.assert_all_included(epoch)
        self.machine.stop("primary")
        self.assertIn("Result: unchanged", self.machine.holdfast(*second))
        self.assertIn("from its next start", self.machine.holdfast(*first, "--force"))
        self.assertEqual(os.listdir(self.machine.path("var/lib/holdfast/primary")).count("beacon-nodes.json"), 0)

    def test_a_frozen_instance_does_not_count_as_stopped(self):
        self.machine.holdfast("setup", *self.inputs(), *self.machine.ports())
        before, primary = self.machine.read("primary.toml"), self.machine.pids()["primary"]
        self.machine.send_signal(primary, signal.SIGSTOP)
        self.addCleanup(self.machine.send_signal, primary, signal.SIGCONT)
        self.assertIn("nothing was changed", self.machine.holdfast("set", "--beacon-nodes", self.chain.nodes[1], code=1))
        self.assertEqual(self.machine.read("primary.toml"), before)


class FewerBeaconNodes(OneMachineTest):
    nodes = 3
    proposals_of_ours = 0

    def assert_losses_are_reported(self):
        self.chain.faults(0, drop_accepted=True)
        self.chain.time.wait_slot(self.chain.time.first_slot(self.next_epoch() + 4))
        self.assertRegex(self.holdfast("status", "--socket", self.machine.socket()), r"On chain: +0 of")

    def test_removed_nodes_do_not_freeze_the_inclusion_check(self):
        self.machine.holdfast("setup", *self.inputs(), *self.machine.ports())
        self.machine.holdfast("set", "--beacon-nodes", self.chain.nodes[0])
        self.assert_losses_are_reported()
        for into_slot in (0.05, 0.3, 0.6):
            self.chain.time.wait_slot(self.chain.time.slot() + 1, into_slot)
            self.machine.holdfast("set", "--add-beacon-node", self.chain.nodes[1], "--attestation-threshold", 1)
            self.machine.holdfast("set", "--remove-beacon-node", self.chain.nodes[1])

    def test_dead_nodes_do_not_freeze_it_either(self):
        self.machine.holdfast("setup", *self.inputs(), *self.machine.ports(), "--attestation-threshold", 1)
        for node in (1, 2):
            self.chain.faults(node, down=True)
        self.assert_losses_are_reported()

    def test_a_node_on_another_branch_is_refused(self):
        self.machine.holdfast("setup", *self.inputs(), *self.machine.ports())
        self.machine.holdfast("set", "--beacon-nodes", self.chain.nodes[0])
        http_json.post(self.chain.admin + "/branch", {"branch": 1, "nodes": [2], "participation": 80})
        self.chain.time.wait_slot(self.chain.time.slot() + 10)
        printed = self.machine.holdfast("set", "--add-beacon-node", self.chain.nodes[2], "--attestation-threshold", 2, code=1)
        self.assertIn("are synced to the same branch", printed)
        self.assert_all_included(self.next_epoch())


class AtATerminal(OneMachineTest):
    nodes = 2
    simulated = False
    sim_options = ("--keys", "0:2")

    def test_prompts(self):
        with open(os.path.join(self.keystores, "keystore-0000.txt"), encoding="utf-8") as file:
            password = file.read().strip()
        for name in ["keystore-0000.txt", "keystore-0001.txt", "keystore-0001.json"]:
            os.remove(os.path.join(self.keystores, name))
        args = self.machine.argv("setup", "--node-ports", ",".join(node.rsplit(":", 1)[1] for node in self.chain.nodes), *self.machine.ports(), start="print")
        typist = Typist(["env", "-u", "SUDO_USER", "HOME=" + os.path.dirname(self.keystores), *args])
        typist.answer("Folder with your keys: ", "nowhere")
        typist.answer("Folder with your keys: ", "~/keystores")
        typist.answer("Password of the keystores: ", password)
        typist.answer("or none: ", FEE_RECIPIENT)
        typist.answer("never signed: ", "none")
        typist.answer("than your own [no]: ", "yes")
        typist.answer("p2p network [none]: ", "")
        typist.answer("Fallback or agreement: ", "both")
        typist.answer("Fallback or agreement: ", "fallback")
        typist.answer("Start validating [no]: ", "yes")
        typist.answer("[yes]: ", "no")
        code, output = typist.finish()
        self.assertEqual(code, 0, output)
        self.assertNotIn(password, output)
        commands = re.findall(r"^  (\S+holdfast-(?:protector|primary) --config \S+)\r?$", output, re.MULTILINE)
        self.assertEqual(len(commands), 2, output)
        self.assertIn(f'fee-recipient = "{FEE_RECIPIENT}"', self.machine.read("primary.toml"))
        self.assertIn("attestation-threshold = 1", self.machine.read("primary.toml"))
        self.assertIn(f"{FEE_RECIPIENT}  1 key, the default", typist.shown)
        self.assertIn('builder = true\nbuilder-urls = ["none"]\non-slashing = "halt-all"\n', self.machine.read("primary.toml"))
        for command in commands:
            process = self.run_.start("typed", command.split())
            process.wait_line("listening on|on duty", 60)
