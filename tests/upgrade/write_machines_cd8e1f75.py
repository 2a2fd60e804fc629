"""Regenerates replacement_cd8e1f75/ and growth_cd8e1f75/. The programs run in virtual time, so the keys and certificates are those
of the simulation. FOLDER stands for the folder of the run.

    replacement_cd8e1f75  What is left of a pair after `holdfast setup replace primary`, before the new machine is installed. The
                          lost primary followed a file. The pair has stored alarms and a changed fee recipient.
    growth_cd8e1f75       A single machine that was shut down while `holdfast setup grow` waited for the other machines.

It also writes clearances_cd8e1f75/: the halts file of an instance whose keys have passed the doppelganger check, but not signed.

    HOLDFAST_BIN=FOLDER_OF_cd8e1f75 PYTHONPATH=tests:packaging:tests/cli/setup python3 -B tests/upgrade/write_machines_cd8e1f75.py
"""
import pathlib
import shutil
import unittest.mock

from harness import clock, simulation
from harness.processes import SimulatedRun, free_ports, wait_until
from harness.rig import TIMEOUT
from installed_pair import HOSTS, NEW, PairTest
from write_instance_halts_8e54cabd import start_chain, start_primary

HERE = pathlib.Path(__file__).resolve().parent
REPLACEMENT, GROWTH = HERE / "replacement_cd8e1f75", HERE / "growth_cd8e1f75"
CLEARANCES = HERE / "clearances_cd8e1f75/instance-halts.json"
FOLDER = b"/FOLDER"
GRAFFITI = "followed"
# Nothing listens there.
NOTIFY, PING_URL = "http://127.0.0.1:1/notify", "http://127.0.0.1:2/ping"
# They describe the computer that ran the programs, or are large and covered by other samples.
OMITTED = shutil.ignore_patterns("log", "run", "archives", "*.tar.gz", "lock", "*.lock", "*-shm", "earnings.sqlite*", "machine-identity")


class Machines(PairTest):
    """The chain has the same genesis time on every date, because the samples' files contain it."""

    nodes = 2
    validators = 2
    proposals_of_ours = 0

    def setUp(self) -> None:
        with unittest.mock.patch("time.time", return_value=simulation.BLOCK_ORIGIN):
            super().setUp()
        self.machines = {name: self.make_machine(name) for name in HOSTS}
        self.followed = pathlib.Path(self.run_.path("proposers.toml"))
        self.followed.write_text(f'[keys."{self.pubkeys()[0]}"]\ngraffiti = "{GRAFFITI}"\n')

    def save(self, sample: pathlib.Path, *folders: str) -> None:
        shutil.rmtree(sample, ignore_errors=True)
        for folder in folders:
            shutil.copytree(self.run_.path(folder), sample / folder, ignore=OMITTED)
        for file in filter(pathlib.Path.is_file, sample.rglob("*")):
            file.write_bytes(file.read_bytes().replace(self.run_.folder.encode(), FOLDER))

    def write_replacement(self) -> None:
        self.install()
        primary, secondary = self.machines["primary"], self.machines["secondary"]
        copy = pathlib.Path(secondary.settings("files/proposer-settings-1.toml"))
        copy.parent.mkdir()
        shutil.copy(self.followed, copy)
        primary.set_option("primary", "proposer-settings", str(self.followed))
        secondary.set_option("secondary", "proposer-settings", str(copy))
        self.restart("secondary", "primary")
        self.cluster_command("primary", "wait")
        primary.holdfast("set", "--notify", NOTIFY, "--force")
        secondary.holdfast("set", "--ping-url", PING_URL, "--force")
        primary.holdfast("set", "--fee-recipient", NEW, "--yes")
        clock.sleep(60)
        primary.end()
        secondary.holdfast("setup", "replace", "primary", "--dir", self.run_.path("pair/cluster"))
        for name, part in ("secondary", "secondary"), ("secondary", "protector"), ("witness", "protector"):
            self.machines[name].stop(part)
        self.save(REPLACEMENT, "secondary", "witness", "pair/cluster")

    def write_growth(self) -> None:
        first, ports = self.machines["primary"], free_ports(2)
        first.holdfast("setup", "--yes", "--beacon-nodes", self.chain.nodes[0], "--keystores", self.keystores, "--fee-recipient", NEW,
                       "--slashing-protection-file", "none", "--notify", NOTIFY, *first.ports())
        self.chain.time.wait_slot(self.chain.time.first_slot(self.next_epoch() + 1))
        growth = first.begin("setup", "grow", "--address", HOSTS["primary"], "--secondary", HOSTS["secondary"], "--witness", HOSTS["witness"],
                             "--protector-port", ports[0], "--control-port", ports[1])
        growth.wait_line("^Waiting for `holdfast setup install`", 60)
        clock.sleep(self.chain.time.slot_ms / 1000)
        growth.kill()
        for part in "primary", "protector":
            first.stop(part)
        self.save(GROWTH, "primary")


def write_clearances() -> None:
    with SimulatedRun("stored") as run:
        rig, _ = start_chain(run)
        rig.chain.time.wait_slot(rig.chain.time.first_slot(3))
        primary = start_primary(rig)
        file = pathlib.Path(run.path("data/instance-halts.json"))
        wait_until(lambda: file.exists() and "cleared" in file.read_text(), 2 * TIMEOUT, "the end of the wait")
        primary.kill()
        CLEARANCES.parent.mkdir(exist_ok=True)
        shutil.copy(file, CLEARANCES)


if __name__ == "__main__":
    write_clearances()
    Machines("write_replacement").debug()
    Machines("write_growth").debug()
