"""Goal: `holdfast setup grow` turns a running single machine into a pair without missing an attestation, also if it is interrupted.
Method: the programs in virtual time, scored by the simulated chain. Each machine is a folder and a loopback address."""
import json
import os
import re

from harness import clock, http_json
from harness.processes import free_ports, wait_until
from harness.webhook import Receiver
from machine import LONG, SetupTest
from page import compare

HOSTS = {"secondary": "127.0.0.3", "p3": "127.0.0.4", "p4": "127.0.0.5"}
POOL = "0x" + "22" * 20


class Grow(SetupTest):
    nodes = 2

    def setUp(self):
        super().setUp()
        self.first = self.make_machine("first")
        self.others = {name: self.make_machine(name) for name in [*HOSTS, "witness"]}

    def install_archives(self, output):
        """Starts the commands that `setup grow` has printed."""
        installs = []
        for path, host, name in re.findall(r"(\S+)\.tar\.gz +(\S+) +sudo holdfast setup install (\w+)\.tar\.gz", output):
            self.assertEqual(host, HOSTS.get(name, HOSTS["p3"]))
            machine = self.others[name]
            more = ["--status-port", machine.status_port, "--beacon-nodes", ",".join(self.chain.nodes), "--attestation-threshold", 2]
            more = more if name == "secondary" else []
            installs.append(machine.begin("setup", "install", path + ".tar.gz", *more))
        return installs

    def test_from_one_to_a_pair_without_a_missed_duty(self):
        keystores, chain = self.keystores, self.chain
        with open(os.path.join(keystores, "keystore-0000.json"), encoding="utf-8") as file:
            keystore = file.read()
        with open(os.path.join(keystores, "keystore-0000.txt"), encoding="utf-8") as file:
            password = file.read().strip()
        os.remove(os.path.join(keystores, "keystore-0000.json"))
        self.first.holdfast("setup", *self.inputs(), *self.first.ports(), start="print")
        # One key is imported through the Keymanager API, and has its own fee recipient in a settings file.
        receiver = Receiver()
        self.addCleanup(receiver.close)
        key, api = "0x" + json.loads(keystore)["pubkey"], free_ports(1)[0]
        with open(self.run_.path("pool.toml"), "w", encoding="utf-8") as file:
            file.write(f'[keys."{key}"]\nfee_recipient = "{POOL}"\n')
        with open(self.first.settings("primary.toml"), "a", encoding="utf-8") as file:
            file.write(f"notify = ['{receiver.url}']\n")
            file.write(f"keymanager_listen = '127.0.0.1:{api}'\nkeymanager-no-token = true\nhistory = 400\ngraffiti = 'ours'\n"
                       f"proposer-settings = '{self.run_.path('pool.toml')}'\n")
        self.first.holdfast("setup")
        imported = http_json.post(f"http://127.0.0.1:{api}/eth/v1/keystores", {"keystores": [keystore], "passwords": [password]})
        self.assertEqual(imported["data"][0]["status"], "imported")
        wait_until(lambda: http_json.get(f"http://127.0.0.1:{self.first.status_port}/status")["validators"]["active"] == self.validators, LONG,
                   "the imported key to be cleared")
        begun = chain.time.epoch_of(chain.time.slot()) + 1
        chain.time.wait_slot(chain.time.first_slot(begun))

        ports = free_ports(2)
        growing = self.run_.start("grow", self.first.argv(
            "setup", "grow", "--address", "127.0.0.2", "--secondary", HOSTS["secondary"], "--protector", HOSTS["p3"], "--protector",
            HOSTS["p4"], "--protector-port", ports[0], "--control-port", ports[1]))
        growing.wait_line("continues automatically", 60)
        growing.wait_line("^Waiting for `holdfast setup install` of p2", LONG)
        checked = self.first.check()
        self.assertIn("note   `holdfast setup grow` is in progress\n       -> leave it running, and install each archive in", checked)
        self.assertNotIn("the other instance does not respond", checked)
        self.assertNotIn("still in their doppelganger check", growing.printed())
        installs = self.install_archives(growing.out())
        self.assertEqual(len(installs), 3, growing.out())
        wait_until(lambda: os.path.exists(self.first.settings("secondary.toml")), LONG, "the temporary standby")
        with self.subTest("the temporary standby is not reported as a secondary with problems"):
            checked = self.first.check(code=None)
            self.assertIn("`holdfast setup grow` is in progress", checked)
            self.assertNotRegex(checked, "WRONG.*secondary")
        growing.wait_line(r"^Waiting for p3 at \S+ \(syncing slashing protection", LONG)
        with self.subTest("during the growth, the local files describe the working cluster"):
            self.assertIn("2 of 2 protectors are available, 2 needed", self.first.check())
            self.assertIn("quorum = 2", self.first.read("cluster.toml"))
            self.assertIn("another `holdfast setup` is running", self.first.holdfast("setup", "grow", code=1))
            self.assertIn("a growth to 3 of 4 with other machines is in progress",
                          self.first.holdfast("setup", "grow", "--witness", HOSTS["p3"], code=2))
        for process in [growing, *installs]:
            self.assertEqual(process.wait(LONG), 0, process.printed() + self.first.logs())
        # The page shows the layout with a witness.
        compare(self, "sudo holdfast setup grow --address", growing.out(), self.first.root, without="witness")
        self.assertIn("ready to take over if the other instance fails", installs[0].printed())

        self.assertFalse(os.path.exists(self.first.settings("cluster", "archives")))
        self.assert_all_included(begun)
        secondary = self.others["secondary"]
        self.assertRegex(secondary.read("secondary.toml"), 'graffiti = "ours"\nhistory = 400\nnotify = .*\non-slashing = "halt-all"\n')
        listed = self.holdfast_json("keys", "list", "--keystores", secondary.settings("keystores"))
        fee_recipients = {one["pubkey"]: one.get("fee_recipient") for one in listed["keys"]}
        self.assertEqual((len(fee_recipients), fee_recipients[key]), (self.validators, POOL))
        self.assertEqual(os.listdir(self.first.path("var", "lib", "holdfast", "secondary")), [])
        self.assertIn('quorum = 3', self.first.read("cluster.toml"))
        checked = self.first.check()
        self.assertIn("4 of 4 protectors are available, 3 needed", checked)
        self.assertNotIn("standby.pem", checked)
        self.assertNotIn("is in progress", checked)
        self.assertNotIn("restart them", checked)
        clock.sleep(120)
        self.assertEqual({(one["event"], one["severity"]) for one in receiver.received}, {("takeover", "info")}, receiver.received)
        self.assertEqual([one["text"] for one in receiver.received if "secondary is on duty" in one["text"]], [])

        with self.subTest("the secondary's machine reports a failure of the primary that causes no takeover"):
            for node in range(2):
                chain.faults(node, path_latency_ms={"pool/sync_committees": 2 * chain.time.slot_ms})
            wait_until(lambda: "! On the primary's machine, sync committee messages keep failing" in self.holdfast("status", "--socket", secondary.socket("secondary")), LONG,
                       "the primary's check to fail")
            self.assertIn("WRONG  on the primary's machine, sync committee messages keep failing: ", secondary.check(code=1))

    def test_during_the_first_doppelganger_check(self):
        self.chain.time.wait_slot(self.chain.time.first_slot(self.next_epoch() + 3))
        self.first.holdfast("setup", *self.inputs(), *self.first.ports(), "--wait", "10s", code=1)
        self.assertNotIn("none recently", self.first.check(code=None))
        # From the next epoch on, the check of missed attestations reports the same wait.
        self.chain.time.wait_slot(self.chain.time.first_slot(self.next_epoch()) + 3)
        checked = self.first.check(code=None)
        waits = re.findall(r"(?m)^note .*planned wait until (\S+) UTC", checked)
        self.assertTrue(waits, checked)
        self.assertEqual(len(waits), len(set(waits)), checked)
        growing = self.first.begin("setup", "grow", "--address", "127.0.0.2", "--secondary", HOSTS["secondary"], "--witness", HOSTS["p3"])
        growing.wait_line("continues automatically", 60)
        self.assertIn("warning: keys are still in their doppelganger check", growing.printed())

    def test_interrupted_and_repeated(self):
        """The command is killed every seven seconds, and run again without options."""
        self.first.holdfast("setup", *self.inputs(), *self.first.ports())
        begun = self.next_epoch()
        self.chain.time.wait_slot(self.chain.time.first_slot(begun))
        words = ["setup", "grow", "--address", "127.0.0.2", "--secondary", HOSTS["secondary"], "--witness", HOSTS["p3"]]
        growing = self.first.begin(*words)
        growing.wait_line("continues automatically", 60)
        installs = self.install_archives(growing.out())
        deadline, interruptions = clock.Deadline(LONG), 0
        while not self.run_.simulation.wait(lambda: not growing.running, 7) and not deadline.passed:  # noqa: B023
            self.first.interrupt(growing)
            growing = self.first.begin("setup", "grow")
            interruptions += 1
        self.assertGreater(interruptions, 10)
        for process in [growing, *installs]:
            self.assertEqual(process.wait(LONG), 0, process.printed() + self.first.logs())
        cluster = self.first.read("cluster.toml")
        self.assertIn("Result: unchanged", self.first.holdfast(*words))
        self.assertIn("already a pair on other machines", self.first.holdfast(*words[:-1], HOSTS["p4"], code=2))
        self.assertEqual(self.first.read("cluster.toml"), cluster)
        self.assert_all_included(begun)
        self.assertIn("3 of 3 protectors are available, 2 needed", self.first.check())

    def test_refused_while_another_client_signs_with_the_keys(self):
        chain, args = self.chain, ["setup", *self.inputs()]
        old = self.others["secondary"]
        old.holdfast(*args, *old.ports())
        chain.time.wait_slot(chain.time.first_slot(2))
        setup = self.run_.start("setup", self.first.argv(*args, *self.first.ports()))
        self.assertEqual(setup.wait(LONG), 1, setup.printed())
        self.assertRegex(setup.printed(), r"nothing is signed, because (all|\d+) active validators are halted")
        self.assertIn("another client signs with", setup.printed())
        health = f"http://127.0.0.1:{self.first.status_port}/healthz"
        wait_until(lambda: any(check["name"] == "doppelganger" and not check["ok"]
                               for check in json.loads(http_json.request("GET", health)[1])["checks"]), LONG, "the check to fail")
        self.assertEqual(self.first.check(code=1).count("another client signs with"), 1)
        before = self.first.read("primary.toml")
        output = self.first.holdfast("setup", "grow", "--address", "127.0.0.2", "--secondary", HOSTS["secondary"], "--protector",
                                   HOSTS["p3"], "--protector", HOSTS["p4"], code=1)
        self.assertIn("the primary's doppelganger check fails: another client signs with", output)
        self.assertEqual(self.first.read("primary.toml"), before)
