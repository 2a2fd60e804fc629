"""Goal: one command per machine installs the archives of `holdfast setup pair`, giving a pair with four protectors whose secondary takes
over when the primary is killed. Method: real processes on the simulated chain. Each machine is a folder and a loopback address."""
import os
import re
import shutil
import signal

from harness import http_json
from harness.processes import free_ports, wait_until
from machine import LONG, SetupTest

HOSTS = {"p3": "127.0.0.4", "p4": "127.0.0.5", "primary": "127.0.0.2", "secondary": "127.0.0.3"}


class Pair(SetupTest):
    simulated = False
    nodes = 2

    def test_four_commands_install_a_pair(self):
        self.machines = {name: self.make_machine(name) for name in HOSTS}
        protector_port, control_port = free_ports(2)
        folder = self.run_.path("pair")
        made = self.holdfast("setup", "pair", "--dir", folder, "--primary", HOSTS["primary"], "--secondary", HOSTS["secondary"], "--protector",
                             HOSTS["p3"], "--protector", HOSTS["p4"], *self.inputs(), "--protector-port", protector_port, "--control-port", control_port,
                             "--external-monitoring")
        self.assertIn("Layout: a pair on four machines; 3 of 4 protectors", made)
        lines = re.findall(r"(\S+)\.tar\.gz +(\S+) +sudo (holdfast setup install (\w+)\.tar\.gz)", made)
        self.assertEqual({name: host for _, host, _, name in lines}, HOSTS, made)

        kept = shutil.copy(os.path.join(folder, "p4.tar.gz"), self.run_.folder)
        for path, _, _, name in lines:
            machine = self.machines[name]
            more = ["--status-port", machine.status_port] if name in ("primary", "secondary") else []
            output = machine.holdfast("setup", "install", path + ".tar.gz", *more)
            if name == "primary":
                self.assertIn("the first attestation is in the chain", output)
        self.assertRegex(output, "ready to take over if the other instance fails")

        with self.subTest("an archive on the wrong machine changes nothing there"):
            shutil.copy(kept, folder)
            settings = sorted(os.listdir(self.machines["p3"].settings()))
            output = self.machines["p3"].holdfast("setup", "install", os.path.join(folder, "p4.tar.gz"), code=1)
            self.assertIn("this machine already has the protector p3", output)
            self.assertEqual(sorted(os.listdir(self.machines["p3"].settings())), settings)
        with self.subTest("the command can be repeated after it has deleted the archive"):
            self.machines["p3"].holdfast("setup", "install", os.path.join(folder, "p3.tar.gz"))

        secondary = self.machines["secondary"]
        wait_until(lambda: "No problems found." in secondary.check(code=None), LONG, "a check without problems", meanwhile=self.next_slot)
        self.machines["primary"].stop("primary", signal.SIGKILL)
        url = f"http://127.0.0.1:{secondary.status_port}/activez"
        wait_until(lambda: http_json.request("GET", url)[0] == 200, LONG, "the secondary to take over")
        self.next_slot()
        wait_until(lambda: self.after(self.chain.time.slot()).included, LONG, "an attestation of the secondary", describe=secondary.logs)
