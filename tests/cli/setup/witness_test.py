"""Goal: the archives of `holdfast setup pair --witness` make a pair on 2 of 3 protectors that survives the loss of the primary's
machine, and a witness that lost its database never starts empty. Method: the programs in virtual time; a machine is a
folder and a loopback address. `scripts/prove witness` does the same, and the growth, on booted machines."""
import os
import shutil
import signal
import tarfile

from harness import clock
from harness.cluster import program
from harness.processes import wait_until
from machine import LONG, SetupTest
from page import compare

HOSTS = {"primary": "127.0.0.2", "secondary": "127.0.0.3", "witness": "127.0.0.4"}


class Witness(SetupTest):
    def test_three_machines(self) -> None:
        run, chain, folder = self.run_, self.chain, self.run_.path("pair")
        machines = {name: self.make_machine(name) for name in HOSTS}
        made = self.holdfast("setup", "pair", "--dir", folder, *(f"--{name}={host}" for name, host in HOSTS.items()), *self.inputs(), "--external-monitoring")
        compare(self, "holdfast setup pair", made.replace(folder, "holdfast-pair"))
        with tarfile.open(os.path.join(folder, "witness.tar.gz")) as archive:
            self.assertEqual(sorted(os.path.basename(entry.name) for entry in archive if entry.isfile()),
                             ["ca.pem", "cluster.toml", "machine.toml", "p3.key", "p3.pem"])

        def install(name: str) -> list[str]:
            args: list[str] = machines[name].argv("setup", "install", os.path.join(folder, name + ".tar.gz"), "--status-port",
                                                    machines[name].status_port)
            return args

        # All protectors start before the primary does, so that none has to rejoin, which takes two epochs.
        installs = []
        for name in ("witness", "secondary", "primary"):
            installs.append(run.start("install-" + name, install(name)))
            installs[-1].wait_line(r"^Protector p\d: started", LONG)
        for process in installs:
            self.assertEqual(process.wait(LONG), 0, process.printed())
        witness = machines["witness"]
        self.assertEqual(set(witness.pids()), {"protector"})
        self.assertIn("earnings-days = 400\n", machines["secondary"].read("secondary.toml"))
        self.assertIn("No problems found.", machines["secondary"].check())

        machines["primary"].end(signal.SIGKILL)
        total = self.after(chain.time.slot() + 1)
        self.assertTrue(total.perfect(), total.figures())

        witness.end(signal.SIGKILL)
        shutil.rmtree(witness.path("var", "lib", "holdfast", "protector"))
        again = run.start("install-again", install("witness"))
        again.wait_line("it needs 2 of the 2 other protectors", LONG)
        wait_until(lambda: "(p1: " in witness.logs().partition("Waiting to rejoin")[2], LONG, "the witness to report that p1 is unreachable",
                   describe=witness.logs)
        database = witness.path("var", "lib", "holdfast", "protector", "protection.sqlite")
        self.assertFalse(os.path.exists(database))
        run.start("p1", [program("holdfast-protector"), "--config", machines["primary"].settings("protector.toml")])
        self.assertEqual(again.wait(LONG), 0, again.printed())
        self.assertTrue(os.path.exists(database))

    def test_installations_are_interrupted_and_repeated(self) -> None:
        folder = self.run_.path("pair")
        self.holdfast("setup", "pair", "--dir", folder, *(f"--{name}={host}" for name, host in HOSTS.items()), *self.inputs(), "--external-monitoring")
        machines = {name: self.make_machine(name) for name in HOSTS}
        words = {name: ["setup", "install", f"{folder}/{name}.tar.gz", "--status-port", machine.status_port] for name, machine in machines.items()}
        for seconds in (0.05, 0.3, 0.6, 1, 2):
            commands = {name: machine.begin(*words[name]) for name, machine in machines.items()}
            clock.sleep(seconds)
            for name, command in commands.items():
                machines[name].interrupt(command)
            clock.sleep(1)
        for command in [machine.begin(*words[name]) for name, machine in machines.items()]:
            self.assertEqual(command.wait(LONG), 0, command.printed())
        first = self.next_epoch()
        self.chain.time.wait_slot(self.chain.time.first_slot(first))
        for name, machine in machines.items():
            running = machine.pids()
            machine.holdfast(*words[name])
            self.assertEqual(machine.pids(), running)
        self.assert_all_included(first)
        self.assertIn("No problems found.", machines["secondary"].check())
