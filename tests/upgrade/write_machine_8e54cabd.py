"""Regenerates machine_8e54cabd/: a single machine that was shut down while `holdfast setup grow` waited for the other machines.

One key came with `holdfast setup` and one with `holdfast keys add`, and the fee recipient has just been changed. The programs run
in virtual time, so the keys and certificates are those of the simulation. FOLDER stands for the folder of the run.

    HOLDFAST_BIN=FOLDER_OF_8e54cabd PYTHONPATH=tests:packaging:tests/cli/setup python3 -B tests/upgrade/write_machine_8e54cabd.py
"""
import pathlib
import shutil
import unittest.mock

from harness import clock, simulation
from harness.processes import free_ports
from installed_pair import HOSTS, NEW, PairTest
from machine import FEE_RECIPIENT

SAMPLE = pathlib.Path(__file__).resolve().with_name("machine_8e54cabd")
FOLDER = b"/FOLDER"
DATA = "var/lib/holdfast/primary"
# Other samples cover these, or they describe the computer that ran the programs.
OMITTED = shutil.ignore_patterns("log", "run", "archives", "lock", "*.lock", "*-shm", "earnings.sqlite*", "duties.json", "last-good-*",
                                 "machine-identity")


class SingleMachine(PairTest):
    """The chain has the same genesis time on every date, because the sample's files contain it."""

    nodes = 2
    validators = 2
    proposals_of_ours = 0

    def setUp(self) -> None:
        with unittest.mock.patch("time.time", return_value=simulation.BLOCK_ORIGIN):
            super().setUp()
        self.machines = {name: self.make_machine(name) for name in ("primary", "secondary", "witness")}
        self.first = self.machines["primary"]
        self.ports = free_ports(2)
        self.added = self.set_aside(1)

    def write(self) -> None:
        self.first.holdfast("setup", "--yes", "--beacon-nodes", self.chain.nodes[0], "--keystores", self.keystores, "--fee-recipient",
                            FEE_RECIPIENT, "--history", "none", *self.first.ports())
        self.keys("primary", "add", "--from", self.added, "--new-validators")
        self.chain.time.wait_slot(self.chain.time.first_slot(self.next_epoch() + 4))
        self.first.holdfast("set", "--fee-recipient", NEW, "--yes")
        growth = self.first.begin("setup", "grow", "--address", HOSTS["primary"], "--secondary", HOSTS["secondary"], "--witness", HOSTS["witness"],
                                  "--protector-port", self.ports[0], "--control-port", self.ports[1])
        growth.wait_line("^Waiting for `holdfast setup install`", 60)
        clock.sleep(self.chain.time.slot_ms / 1000)
        growth.kill()
        for part in "primary", "protector":
            self.first.stop(part)
        shutil.rmtree(SAMPLE, ignore_errors=True)
        shutil.copytree(self.first.root, SAMPLE, ignore=OMITTED)
        for file in filter(pathlib.Path.is_file, SAMPLE.rglob("*")):
            file.write_bytes(file.read_bytes().replace(self.run_.folder.encode(), FOLDER))


if __name__ == "__main__":
    SingleMachine("write").debug()
