"""A pair and a witness (2 of 3 protectors) on three booted Debian machines, set up by an ordinary user with sudo and ssh.

`holdfast setup` installs one machine and `holdfast setup grow --witness` makes it a pair; with --archives, `holdfast setup pair
--witness` makes the pair at once. The witness has only the package holdfast-protector. The commands that setup prints are run as
printed. Then each machine in turn loses power for more than an epoch and boots again. Last, the witness loses its database and the
secondary all its files, and both are installed again from their archives. No attestation may be missed. The simulated chain runs
outside the machines.

Needs root. With HOLDFAST_BIN, the packages are made of those programs, and nothing is compiled. It takes about 20 minutes.
"""
import argparse
import concurrent.futures
import json
import os
import re
import shlex
import shutil
import sys
import time
from collections.abc import Callable, Sequence
from typing import Any

from harness.cluster import ROOT
from harness.debian import Machine, Machines, check_rights
from harness.package_pair import FEE_RECIPIENT, LINE, SECONDARY, SETUP_LIMIT
from harness.package_rig import (
    DATABASE,
    PRIMARY,
    PROTECTOR,
    VALIDATOR_KEYS,
    PackageRig,
    needs_of,
    packages_in,
)
from harness.processes import ProcessError, Run
from harness.proof import conclude
from packager.apt_archives import own_release
from packager.base_tree import base_tree

USER = "staker"
HOME = "/home/" + USER
TOOLS = ["apt", "nftables", "sudo", "openssh-client", "openssh-server"]
WAIT = 600.0


def make_parser(name: str, description: str | None) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="scripts/prove " + name, description=description,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--packages", metavar="DIR", default=os.path.join(ROOT, "build", "packages", own_release()),
                        help="test the packages in DIR (default: build them)")
    parser.add_argument("--slot-ms", type=int, default=4000, metavar="MS", help="length of a slot (default %(default)s)")
    parser.add_argument("--keep-logs", action="store_true", help="keep the programs' logs")
    parser.add_argument("--prepare", action="store_true", help=argparse.SUPPRESS)
    return parser


def arguments(name: str, description: str | None, **defaults: object) -> argparse.Namespace:
    parser = make_parser(name, description)
    parser.add_argument("--archives", action="store_true", help="start as a pair instead of growing one machine")
    parser.add_argument("--validators", type=int, default=16, metavar="N", help="how many (default 16)")
    parser.set_defaults(**defaults)
    return parser.parse_args()


def as_user(machine: Machine, line: str) -> str:
    """Runs a shell command in the user's home directory; fails unless it exits with 0."""
    return str(machine.must("runuser", "--login", USER, "--command", line, timeout=SETUP_LIMIT))


def add_users(machines: list[Machine]) -> None:
    """Creates the same user with sudo on each machine, and lets it log in to the others from the first."""
    for machine in machines:
        machine.must("useradd", "--create-home", "--shell", "/bin/bash", "--password", "*", USER)
        machine.write("/etc/sudoers.d/" + USER, f"{USER} ALL=(ALL) NOPASSWD: ALL\n", 0o440)
        machine.write("/etc/hosts", f"127.0.0.1 localhost {machine.name}\n")
        as_user(machine, "mkdir -m 700 .ssh && echo StrictHostKeyChecking accept-new > .ssh/config")
    key = as_user(machines[0], "ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519 && cat .ssh/id_ed25519.pub").strip()
    for machine in machines:
        as_user(machine, f"echo {shlex.quote(key)} > .ssh/authorized_keys")


class Proof:
    tools: Sequence[str] = TOOLS  # the Debian packages on each machine

    def __init__(self, options: argparse.Namespace, rig: PackageRig) -> None:
        self._options, self._rig = options, rig
        self._primary: Machine = rig.alpha
        self._secondary: Machine = rig.add_machine("beta", "10.78.0.12")
        self._witness = self._add_witness()
        self._machines = {"witness": self._witness, "secondary": self._secondary, "primary": self._primary}
        self._figures: dict[str, Any] = {}
        self._problems: list[str] = []
        self._outages: dict[str, range] = {}

    def _add_witness(self) -> Machine:
        witness: Machine = self._rig.add_machine("gamma", "10.78.0.13")
        return witness

    def _install_packages(self) -> None:
        rig = self._rig
        for machine in self._machines.values():
            rig.apt("update", machine=machine)
            rig.apt("install", "holdfast-protector" if machine is self._witness else "holdfast", machine=machine)
        add_users([self._primary, self._secondary, self._witness])

    def _install(self, *chain_options: str, others: int = 0) -> None:
        """Installs the packages, starts the chain, and gives its keys to the user of the first machine."""
        self._install_packages()
        rig, ours = self._rig, self._options.validators
        if others:
            chain_options += ("--keys", f"0:{ours}", "--attest-rest", f"{ours}:{others}")
        rig.start_chain(self._options.slot_ms, ours + others, chain_options)
        self._primary.must("sh", "-c", f"mv {VALIDATOR_KEYS} {HOME} && chown -R {USER}: {HOME}")

    def go(self) -> dict[str, Any]:
        self._install()
        self._set_up("--keystores=~/validator_keys --slashing-protection-file none")
        self._expect(not os.path.exists(self._witness.path("/usr/bin/holdfast-primary")), "the witness has a validator client")
        self._expect(not os.listdir(self._witness.path("/etc/holdfast/keystores")), "the witness has validator keys")
        for name in self._machines:
            self._switch_off(name)
        self._lose_files("witness", [DATABASE], "")
        self._lose_files("secondary", ["/etc/holdfast", DATABASE, "/var/lib/holdfast/secondary"], "--rejoin " + self._nodes)
        return self._score()

    @property
    def _nodes(self) -> str:
        return "--beacon-nodes " + ",".join(self._rig.chain.nodes)

    def _set_up(self, source: str) -> None:
        started = time.time()
        keys = f"--yes {source} --fee-recipient {FEE_RECIPIENT} {self._nodes}"
        others = f"--secondary {self._secondary.address} --witness {self._witness.address}"
        if self._options.archives:
            self._make_pair(f"holdfast setup pair --primary {self._primary.address} {others} {keys}")
            self._rig.begin_book()
        else:
            self._follow_advice(self._primary, as_user(self._primary, "sudo holdfast setup " + keys))
            self._rig.begin_book()
            self._make_pair(f"sudo holdfast setup grow --address {self._primary.address} {others}")
        self._wait_until_whole()
        self._note("set up", {"seconds": round(time.time() - started)})

    def _make_pair(self, line: str) -> None:
        """Runs the command on the first machine, and each command that it prints on the machine that it names."""
        def printed() -> str:
            with open(self._primary.path(HOME + "/printed.txt"), encoding="utf-8") as file:
                return file.read()

        as_user(self._primary, "touch printed.txt")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            making = pool.submit(as_user, self._primary, f"set -o pipefail; {line} 2>&1 | tee printed.txt")
            self._rig.wait(lambda: making.done() or "on machines that have the package" in printed(), WAIT, "the archives")
            self._expect("two sites cannot survive the loss of either" in printed(), "setup does not warn of two sites")
            self._copy_archives(printed())
            jobs = [(self._primary, making)]
            for _, host, command in LINE.findall(printed()):
                machine = next(machine for machine in self._machines.values() if machine.address == host)
                # The installation deletes its archive, and this scenario installs some of them again.
                as_user(machine, f"mkdir -p kept && cp -p {command.split()[-1]} kept/")
                jobs.append((machine, pool.submit(as_user, machine, f"sudo {command} {self._nodes}")))
                if self._options.archives:
                    self._rig.wait(jobs[-1][1].done, SETUP_LIMIT, command)
            self._rig.wait(lambda: all(job.done() for _, job in jobs), SETUP_LIMIT, "all machines to be set up")
        self._wait_until_whole()
        for machine, job in jobs:
            print(f"--- {machine.name}\n{job.result()}", file=sys.stderr, flush=True)
            if job is not making or not self._options.archives:
                self._follow_advice(machine, job.result())

    def _copy_archives(self, printed: str) -> None:
        for command in re.findall(r"(?m)^  ((?:sudo -v|sudo cat |scp ).*)$", printed):
            as_user(self._primary, command)

    def _boot(self, machine: Machine) -> None:
        machine.boot()
        self._poll(machine, "sh", "-c", f"ip address | grep -q {machine.address}/")

    def _follow_advice(self, machine: Machine, printed: str) -> None:
        commands = re.findall(r"(?m)^  [A-Z][a-z ]+: +(sudo holdfast .*)$", printed)
        self._expect(len(commands) == (1 if machine is self._witness else 3), f"{machine.name}: the advice is {commands}")
        for command in commands:
            as_user(machine, command)

    def _switch_off(self, name: str) -> None:
        """Early in a slot, before its attestations; for more than an epoch, so that every validator has a duty meanwhile."""
        rig, machine = self._rig, self._machines[name]
        first = rig.chain.time.slot() + 2
        rig.book.sleep_to_slot(first, 0.02)
        machine.power_off()
        self._outages[name] = range(first, first + rig.chain.time.slots_per_epoch + 1)
        rig.book.sleep_to_slot(self._outages[name].stop)
        machine.boot()
        self._wait_until_whole()
        self._note(f"{name} back", {"slots_after_boot": rig.chain.time.slot() - self._outages[name].stop})

    def _lose_files(self, name: str, folders: list[str], options: str) -> None:
        machine, started = self._machines[name], time.time()
        machine.power_off()
        for folder in folders:
            shutil.rmtree(machine.path(folder))
        self._boot(machine)
        said = self._meanwhile(lambda: as_user(machine, f"sudo holdfast setup install kept/{name}.tar.gz {options}"))
        self._expect("it needs 2 of the 2 other protectors" in said, f"the {name} did not rejoin:\n{said}")
        if machine is self._secondary:
            # docs/operate/recovery.md requires this after an installation from the first archive.
            as_user(self._primary, "sudo " + as_user(machine, "sudo holdfast keys pair").splitlines()[-1])
        self._wait_until_whole()
        self._note(f"{name} rejoined", {"seconds": round(time.time() - started)})

    def _meanwhile(self, work: Callable[[], str], timeout: float = SETUP_LIMIT) -> str:
        """Keeps recording slots while `work` runs."""
        with concurrent.futures.ThreadPoolExecutor() as pool:
            job = pool.submit(work)
            self._rig.wait(job.done, timeout, "a command to end")
            return job.result()

    def _wait_until_whole(self) -> None:
        """Waits until all protectors are available, the primary is active, and the secondary is ready."""
        for machine, unit in ((self._primary, PROTECTOR), (self._primary, PRIMARY), (self._secondary, SECONDARY)):
            self._poll(machine, "systemctl", "is-active", unit)
        self._meanwhile(lambda: self._primary.must("holdfast", "protection", "wait", "--wait", "10m", timeout=SETUP_LIMIT))
        self._rig.wait(lambda: self._rig.primary.active() or self._primary.call("holdfast", "failback")[0] == 0, WAIT,
                       "the primary to be active")
        self._poll(self._secondary, "holdfast", "check")
        self._poll(self._primary, "holdfast", "check")

    def _poll(self, machine: Machine, *command: str) -> None:
        """Runs the command once per slot until it succeeds."""
        end = time.monotonic() + WAIT
        while (result := machine.call(*command))[0] != 0:
            if time.monotonic() > end:
                raise ProcessError(f"{machine.name}: {shlex.join(command)} keeps failing:\n{result[1]}")
            if self._rig.book:
                self._rig.book.turn()
            time.sleep(self._options.slot_ms / 1000)

    def _score(self) -> dict[str, Any]:
        rig = self._rig
        rig.book.close(last := rig.chain.time.slot())
        spans = {f"{name} off": slots for name, slots in self._outages.items()} | {"attestations": range(last + 1)}
        for name, slots in spans.items():
            entries = rig.book.of(slots)
            due = sum(entry.due for entry in entries)
            self._expect(due >= self._options.validators, f"{name}: only {due} attestations were due")
            self._note(name, {"due": due, "missed": sum(entry.missing for entry in entries),
                              "distance_max": max(entry.distance_max for entry in entries)})
        self._problems += [entry.describe() for entry in rig.book.of(range(last + 1)) if entry.missing]
        slashable = rig.chain.score()["slashable_pairs"]
        self._expect(slashable == 0, f"{slashable} slashable pairs")
        return {"proof": "witness", "holds": not self._problems, "slot_ms": self._options.slot_ms, "slashable": slashable,
                **self._figures, "problems": self._problems[:20]}

    def _expect(self, condition: bool, message: str) -> None:
        if not condition:
            self._problems.append(message)
            print("FAILED: " + message, file=sys.stderr, flush=True)

    def _note(self, name: str, figures: dict[str, Any]) -> None:
        self._figures[name] = figures
        missed = sum(entry.missing for entry in self._rig.book.entries.values())
        print(f"{name}: {json.dumps(figures)} (missed so far: {missed})", file=sys.stderr, flush=True)


def prove(name: str, kind: type[Proof], options: argparse.Namespace) -> dict[str, Any]:
    check_rights()
    packages = packages_in(options.packages)
    base = base_tree([*needs_of(packages), *kind.tools], own_release())
    if options.prepare:
        return {"proof": name, "holds": True, "prepared": True}
    with Run(name, keep=options.keep_logs) as run, Machines(run, base) as machines:
        figures = kind(options, PackageRig(run, machines, own_release(), packages)).go()
        if not figures["holds"]:
            run.keep()
    return figures


if __name__ == "__main__":
    OPTIONS = arguments("witness", __doc__)
    sys.exit(conclude("witness", lambda: prove("witness", Proof, OPTIONS)))
