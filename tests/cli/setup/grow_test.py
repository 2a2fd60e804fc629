"""Goal: `holdfast setup grow` turns a running single machine into a pair with 3 of 4 protectors without missing an attestation.
Method: the real programs, scored by the simulated chain. Each machine is a folder and a loopback address."""
import json
import os
import re
import subprocess
import unittest

from harness import http_json
from harness.cluster import Chain, program
from harness.processes import Run, free_ports, wait_until
from page import compare
from rig import FEE_RECIPIENT, LONG, Machine

HOSTS = {"secondary": "127.0.0.3", "p3": "127.0.0.4", "p4": "127.0.0.5"}
POOL = "0x" + "22" * 20


class Grow(unittest.TestCase):
    def setUp(self):
        self.run_ = Run("setup-grow")
        self.addCleanup(self.run_.end)
        self.first = Machine(self.run_, "first")
        self.others = {name: Machine(self.run_, name) for name in HOSTS}
        for machine in [self.first, *self.others.values()]:
            self.addCleanup(machine.end)

    def test_from_one_to_a_pair_without_a_missed_duty(self):
        keystores = self.run_.path("validator_keys")
        chain = Chain(self.run_, nodes=2, validators=64, slot_ms=3000, keystores=keystores)
        with open(os.path.join(keystores, "keystore-0000.json"), encoding="utf-8") as file:
            keystore = file.read()
        with open(os.path.join(keystores, "keystore-0000.txt"), encoding="utf-8") as file:
            password = file.read().strip()
        os.remove(os.path.join(keystores, "keystore-0000.json"))
        self.first.holdfast("setup", "--yes", "--beacon-nodes", ",".join(chain.nodes), "--keystores", keystores, "--fee-recipient",
                            FEE_RECIPIENT, "--history", "none", *self.first.ports(), start="print")
        # One key is imported through the Keymanager API, and has its own fee recipient in a settings file.
        key, api = "0x" + json.loads(keystore)["pubkey"], free_ports(1)[0]
        with open(self.run_.path("pool.toml"), "w", encoding="utf-8") as file:
            file.write(f'[keys."{key}"]\nfee_recipient = "{POOL}"\n')
        with open(self.first.settings("primary.toml"), "a", encoding="utf-8") as file:
            file.write(f"keymanager_listen = '127.0.0.1:{api}'\nkeymanager-no-token = true\nhistory = 400\ngraffiti = 'ours'\n"
                       f"proposer-settings = '{self.run_.path('pool.toml')}'\n")
        self.first.holdfast("setup")
        imported = http_json.post(f"http://127.0.0.1:{api}/eth/v1/keystores", {"keystores": [keystore], "passwords": [password]})
        self.assertEqual(imported["data"][0]["status"], "imported")
        wait_until(lambda: http_json.get(f"http://127.0.0.1:{self.first.status_port}/status")["validators"]["active"] == 64, LONG,
                   "the imported key to be cleared")
        begun = chain.time.epoch_of(chain.time.slot()) + 1
        chain.time.wait_slot(chain.time.first_slot(begun))

        ports = free_ports(2)
        growing = self.run_.start("grow", self.first.argv(
            "setup", "grow", "--address", "127.0.0.2", "--secondary", HOSTS["secondary"], "--protector", HOSTS["p3"], "--protector",
            HOSTS["p4"], "--protector-port", ports[0], "--control-port", ports[1]))
        growing.wait_line("continues automatically", 60)
        growing.wait_line("^Waiting for p2", LONG)
        self.assertIn("note   `holdfast setup grow` is in progress\n       -> leave it running, and install each archive in",
                      self.first.holdfast("check"))
        installs = []
        for path, host, name in re.findall(r"(\S+)\.tar\.gz +(\S+) +sudo holdfast setup install (\w+)\.tar\.gz", growing.out()):
            self.assertEqual(host, HOSTS[name])
            machine = self.others[name]
            more = ["--status-port", machine.status_port, "--beacon-nodes", ",".join(chain.nodes)] if name == "secondary" else []
            installs.append(self.run_.start("install-" + name, machine.argv("setup", "install", path + ".tar.gz", *more)))
        self.assertEqual(len(installs), 3, growing.out())
        wait_until(lambda: os.path.exists(self.first.settings("secondary.toml")), LONG, "the temporary standby")
        with self.subTest("the temporary standby is not reported as a secondary with problems"):
            checked = subprocess.run(self.first.argv("check"), capture_output=True, text=True, check=False).stdout
            self.assertIn("`holdfast setup grow` is in progress", checked)
            self.assertNotRegex(checked, "WRONG.*secondary")
        growing.wait_line(r"^Waiting for p3 at \S+ \(syncing slashing protection", LONG)
        with self.subTest("during the growth, the local files describe the working cluster"):
            self.assertIn("2 of 2 protectors are available, 2 needed", self.first.holdfast("check"))
            self.assertIn("quorum = 2", self.first.read("cluster.toml"))
            self.assertIn("another `holdfast setup` is running", self.first.holdfast("setup", "grow", code=1))
            self.assertIn("a growth to 3 of 4 with other machines is in progress",
                          self.first.holdfast("setup", "grow", "--witness", HOSTS["p3"], code=2))
        for process in [growing, *installs]:
            self.assertEqual(process.wait(LONG), 0, process.printed() + self.first.logs())
        # The page shows the layout with a witness.
        compare(self, "sudo holdfast setup grow", growing.out(), self.first.root, without="witness")
        self.assertIn("ready to take over if the other instance fails", installs[0].printed())

        ended = chain.time.epoch_of(chain.time.slot())
        wait_until(lambda: chain.time.slot() > chain.time.first_slot(ended + 1) + 3, LONG, "the last epoch to be scored")
        score = chain.totals(range(begun, ended + 1))
        self.assertEqual((score.included, score.slashable), (score.due, 0), self.first.logs(60))
        self.assertEqual(score.due, 64 * (ended + 1 - begun))
        secondary = self.others["secondary"]
        self.assertIn('graffiti = "ours"\nhistory = 400\non-slashing = "halt-all"\n', secondary.read("secondary.toml"))
        listed = subprocess.run([program("holdfast"), "keys", "list", "--json", "--keystores", secondary.settings("keystores")],
                                capture_output=True, check=True)
        fee_recipients = {one["pubkey"]: one.get("fee_recipient") for one in json.loads(listed.stdout)["keys"]}
        self.assertEqual((len(fee_recipients), fee_recipients[key]), (64, POOL))
        self.assertEqual(os.listdir(self.first.path("var", "lib", "holdfast", "secondary")), [])
        self.assertIn('quorum = 3', self.first.read("cluster.toml"))
        checked = self.first.holdfast("check")
        self.assertIn("4 of 4 protectors are available, 3 needed", checked)
        self.assertNotIn("standby.pem", checked)
        self.assertNotIn("is in progress", checked)
        self.assertNotIn("restart them", checked)

        with self.subTest("the secondary's machine reports a failure of the primary that causes no takeover"):
            for node in range(2):
                chain.faults(node, path_latency_ms={"pool/sync_committees": 2 * chain.time.slot_ms})
            status = [program("holdfast"), "status", "--socket", secondary.socket("secondary")]
            wait_until(lambda: "! at the primary: sync_committee" in subprocess.check_output(status, text=True), LONG,
                       "the primary's check to fail")
            self.assertIn("WRONG  the primary on duty, sync_committee: ", secondary.holdfast("check", code=1))

    def test_refused_while_another_client_signs_with_the_keys(self):
        keystores = self.run_.path("validator_keys")
        chain = Chain(self.run_, nodes=1, validators=16, slot_ms=1000, keystores=keystores)
        args = ["setup", "--yes", "--beacon-nodes", chain.nodes[0], "--keystores", keystores, "--fee-recipient", FEE_RECIPIENT,
                 "--history", "none"]
        old = self.others["secondary"]
        old.holdfast(*args, *old.ports())
        chain.time.wait_slot(chain.time.first_slot(2))
        setup = self.run_.start("setup", self.first.argv(*args, *self.first.ports()))
        setup.wait_line("another client signs with", LONG)
        setup.stop()
        health = f"http://127.0.0.1:{self.first.status_port}/healthz"
        wait_until(lambda: any(check["name"] == "doppelganger" and not check["ok"]
                               for check in json.loads(http_json.request("GET", health)[1])["checks"]), LONG, "the check to fail")
        self.assertEqual(self.first.holdfast("check", code=1).count("another client signs with"), 1)
        before = self.first.read("primary.toml")
        output = self.first.holdfast("setup", "grow", "--address", "127.0.0.2", "--secondary", HOSTS["secondary"], "--protector",
                                   HOSTS["p3"], "--protector", HOSTS["p4"], code=1)
        self.assertIn("the primary's doppelganger check fails: another client signs with", output)
        self.assertEqual(self.first.read("primary.toml"), before)


if __name__ == "__main__":
    unittest.main()
