"""Pairs that `holdfast setup` creates on four machines with the packages, either grown from one machine or from archives."""
import concurrent.futures
import os
import re
import time

from .package_rig import PRIMARY, PROTECTOR, VALIDATOR_KEYS, LocalInstance, next_version
from .processes import ProcessError

SECONDARY = "holdfast-secondary.service"
OTHERS = {"beta": "10.78.0.12", "gamma": "10.78.0.13", "delta": "10.78.0.14"}
FEE_RECIPIENT = "0x8943545177806ed17b9f23f0a21ee5948ecaa776"
# The row that `setup grow` and `setup pair` print for each archive: its path, the machine, and the command to run there.
LINE = re.compile(r"(\S+\.tar\.gz) +(\S+) +sudo (holdfast setup install \S+\.tar\.gz)")
SETUP_LIMIT, SHORT = 3600.0, 120.0
HOME = "/root"


class PackagePair:
    """The steps of a four-machine scenario. `proof` collects the results and failures."""

    def __init__(self, rig, proof):
        self._rig, self._proof = rig, proof
        self._alpha = rig.alpha
        others = {name: rig.add_machine(name, address) for name, address in OTHERS.items()}
        self._beta, self._gamma, self._delta = others.values()
        self._machines = {machine.address: machine for machine in (self._alpha, *others.values())}
        for machine in others.values():
            rig.apt("update", machine=machine)
            rig.apt("install", "holdfast", machine=machine)
        self._secondary = LocalInstance(self._beta, "secondary", SECONDARY, 7771)

    def grow(self):
        """Grows alpha into a pair while it performs duties."""
        started = time.time()
        self._make("grow", self._alpha, "holdfast setup grow " + " ".join(
            ["--address", self._alpha.address, *self._hosts("--secondary")]), {"secondary": self._node_words()})
        self._proof.note("grown", {"seconds": round(time.time() - started, 1)})
        self._check()

    def begin_from_archives(self):
        """Creates the archives on delta, and installs each on its machine with one command."""
        started = time.time()
        self._delta.copy(self._rig.path_of_keys(), VALIDATOR_KEYS)
        self._make("pair", self._delta, " ".join(
            ["holdfast setup pair --yes --dir pair --primary", self._alpha.address, *self._hosts("--secondary"), "--keystores",
             VALIDATOR_KEYS, "--slashing-protection-file none --fee-recipient", FEE_RECIPIENT, *self._node_words()]), {})
        self._proof.note("from archives", {"seconds": round(time.time() - started, 1)})
        self._check()

    def kill_primary(self):
        """The secondary takes over at once. systemd restarts the primary, which then gets duty back."""
        rig = self._rig
        rig.book.sleep_to_slot(rig.chain.time.slot() + 1, 0.05)
        started = time.time()
        self._alpha.must("systemctl", "kill", "--signal=KILL", PRIMARY)
        rig.wait(self._secondary.active, SHORT, "the secondary to take over")
        self._proof.note("primary killed", {"secondary_on_duty_after_seconds": round(time.time() - started, 2)})
        self._give_back()

    def reboot_primary(self):
        """All configured services must start again without intervention."""
        self._alpha.begin_reboot()
        self._rig.wait(self._alpha.is_down, SHORT, "alpha to go down")
        self._expect(self._secondary.active(), "alpha is down, and the secondary is not on duty")
        self._alpha.boot()
        for unit in (PRIMARY, PROTECTOR):
            self._rig.wait(lambda unit=unit: self._alpha.show(unit)["ActiveState"] == "active", SHORT, f"{unit} after a reboot")
        self._give_back()
        self._check()

    def upgrade(self, folder):
        """Upgrades one machine at a time, waiting for all protectors to be available in between."""
        newest = next_version(self._rig.packages, folder)
        self._rig.publish(newest)
        for machine in (self._delta, self._gamma, self._beta, self._alpha):
            self._rig.apt("update", machine=machine)
            self._rig.book.turn()
            self._rig.apt("dist-upgrade", machine=machine)
            self._check()
        self._give_back()

    # Helpers.

    def _hosts(self, secondary):
        return [secondary, self._beta.address, "--protector", self._gamma.address, "--protector", self._delta.address]

    def _node_words(self):
        return ["--beacon-nodes", ",".join(self._rig.chain.nodes)]

    def _make(self, name, maker, line, more):
        """Runs the command, and runs the commands that it prints on the other machines. Returns when all have succeeded."""
        told = f"{HOME}/{name}.txt"
        with concurrent.futures.ThreadPoolExecutor() as pool:
            making = pool.submit(maker.must, "sh", "-c", f"cd {HOME} && {line} > {told} 2>&1 || {{ cat {told}; exit 1; }}",
                                 timeout=SETUP_LIMIT)
            self._rig.wait(lambda: making.done() or self._lines(maker.path(told)), SHORT, f"the output of {line.split(' --')[0]}")
            jobs = [making]
            for archive, host, words in self._lines(maker.path(told)):
                machine, file = self._machines[host], os.path.basename(archive)
                machine.copy(maker.path(os.path.join(HOME, archive)), f"{HOME}/{file}", 0o600)
                words = " ".join([words, *more.get(file.removesuffix(".tar.gz"), [])])
                jobs.append(pool.submit(machine.must, "sh", "-c", f"cd {HOME} && {words}", timeout=SETUP_LIMIT))
            self._rig.wait(lambda: all(job.done() for job in jobs) or any(job.done() and job.exception() for job in jobs),
                           SETUP_LIMIT, "all machines to be set up")
            for job in jobs:
                if job.done():
                    job.result()
            if not all(job.done() for job in jobs):
                raise ProcessError("a machine's setup failed")

    @staticmethod
    def _lines(path):
        """The archive rows in the output; empty until all have been printed."""
        try:
            with open(path, encoding="utf-8") as file:
                text = file.read()
        except FileNotFoundError:
            return []
        return LINE.findall(text) if "on machines that have the package" in text else []

    def _give_back(self):
        """Runs `holdfast failback` as soon as the primary is ready."""
        if not self._rig.primary.active():
            self._rig.wait(lambda: self._alpha.call("holdfast", "failback")[0] == 0, SHORT, "duty to go back to the primary")
        self._rig.wait(self._rig.primary.active, SHORT, "the primary to be on duty")

    def _check(self):
        """Expects `holdfast check` to pass on each machine with an instance."""
        for machine in (self._alpha, self._beta):
            said = ["not run yet"]

            def well(machine=machine, said=said):
                code, said[0] = machine.call("holdfast", "check")
                return code == 0
            try:
                self._rig.wait(well, SHORT, "holdfast check to pass")
            except ProcessError:
                self._expect(False, f"{machine.name}: holdfast check reports\n{said[0]}")

    def _expect(self, condition, sentence):
        self._proof.expect(condition, sentence)
