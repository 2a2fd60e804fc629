"""Tests the Debian packages on a booted machine: installation by apt from a signed repository, an upgrade while on duty,
removal and purge.

The machine is a Debian container with its own systemd. `holdfast setup` configures a protector and a primary on it, and the
simulated chain runs outside. The steps:
  1. Installing and purging the packages must leave a clean machine unchanged.
  2. No service may start before it is configured.
  3. The primary and the protector are killed in turn, and a newer version is installed while the primary is on duty.
  4. The packages are purged and reinstalled, and duties resume with the existing keys and database.
  5. `holdfast setup grow` creates a pair with four protectors on four machines while duties continue.
  6. The primary is killed, its machine reboots, and all four machines are upgraded.

With --archives it starts as a pair: `holdfast setup pair` creates an archive for each of four machines, and one command
installs each. Requires root, and installs mmdebstrap and systemd-container. The first run of each week builds a Debian root
file system, which takes a minute or two.
"""
import argparse
import json
import os
import re
import sys
import time

from harness.cluster import ROOT
from harness.debian import Machines, check_rights
from harness.package_pair import PackagePair
from harness.package_rig import (
    DATABASE,
    KEYSTORES,
    PRIMARY,
    PROTECTOR,
    VALIDATOR_KEYS,
    PackageRig,
    needs_of,
    next_version,
    packages_in,
)
from harness.processes import Run
from harness.proof import conclude
from packager.apt_archives import own_release
from packager.base_tree import base_tree
from packager.package import RELEASES

OTHERS = ["holdfast-signer", "holdfast-stakewise"]  # not needed by Holdfast's validator client
PACKAGES = ["holdfast", "holdfast-common", "holdfast-protector", "holdfast-validator", *OTHERS]
UNITS = [PRIMARY, "holdfast-secondary.service", PROTECTOR, "holdfast-signer.service", "holdfast-relayer.service",
         "holdfast-sidecar.service"]
EXPOSURE_BOUND = 2.0
QUIET_SLOTS = 2
FEE_RECIPIENT = "0x8943545177806ed17b9f23f0a21ee5948ecaa776"
SETUP_LIMIT = 900.0


def arguments():
    parser = argparse.ArgumentParser(prog="scripts/prove package", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--release", choices=RELEASES, default=own_release(), help="the Debian release (default: this machine's)")
    parser.add_argument("--packages", metavar="DIR", help="test the packages in DIR (default: scripts/package builds them)")
    parser.add_argument("--archives", action="store_true", help="start as a pair instead of growing one machine")
    parser.add_argument("--slot-ms", type=int, default=4000, metavar="MS", help="length of a slot (default 4000)")
    parser.add_argument("--validators", type=int, default=64, metavar="N", help="number of validators (default 64)")
    parser.add_argument("--json", action="store_true", help="print only the JSON line")
    parser.add_argument("--keep-logs", action="store_true", help="keep the programs' logs")
    parser.add_argument("--prepare", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    options.packages = options.packages or os.path.join(ROOT, "build", "packages", options.release)
    return options


class Proof:
    def __init__(self, options, run, rig):
        self._options, self._run, self._rig = options, run, rig
        self._figures = {}
        self._problems = []

    def go(self):
        if self._options.archives:
            self._be_a_pair(from_archives=True)
            return self._all_figures()
        self._come_and_go()
        self._install()
        self._set_up()
        rig = self._rig
        rig.begin_book()
        self._pass_slots(QUIET_SLOTS)
        self._kill(PRIMARY)
        self._kill(PROTECTOR)
        self._upgrade()
        self._close_book("attestations")
        self._purge_and_return()
        self._be_a_pair(from_archives=False)
        return self._all_figures()

    # The steps.

    def _come_and_go(self):
        """Installing and purging unused packages must leave no trace."""
        rig = self._rig
        rig.alpha.call("systemctl", "is-system-running", "--wait")  # the first boot creates files too
        before = rig.files()
        rig.apt("update")
        rig.apt("install", *PACKAGES)
        rig.apt("purge", *PACKAGES)
        left = sorted(rig.files() - before)
        self.expect(not left, f"the purge left {', '.join(left[:10])}")
        self.expect(not before - rig.files(), "the purge removed files that do not belong to the packages")

    def _install(self):
        rig, alpha = self._rig, self._rig.alpha
        started = time.time()
        rig.apt("install", "holdfast")
        self.note("install", {"seconds": round(time.time() - started, 1), "version": self._version()})
        rig.apt("install", *OTHERS)
        for path, wanted in (("/etc/holdfast", "755 root"), (KEYSTORES, "700 holdfast"), ("/var/lib/holdfast", "755 root")):
            found = alpha.must("stat", "--format=%a %U", path).strip()
            self.expect(found == wanted, f"{path} is {found}")
        exposure = {}
        for unit in UNITS:
            enabled = alpha.call("systemctl", "is-enabled", unit)[1].strip()
            self.expect(enabled == "disabled", f"before it is set up {unit} is {enabled}")
            alpha.must("systemctl", "start", unit)
            state = alpha.show(unit)
            self.expect((state["ActiveState"], state["Result"]) == ("inactive", "success"),
                         f"{unit} without a configuration file: {state['ActiveState']}, {state['Result']}")
            _, said = alpha.call("systemd-analyze", "security", "--no-pager", unit)
            found = re.search(r"exposure level for .*: ([0-9.]+)", said)
            exposure[unit] = float(found[1]) if found else None
            self.expect(found and float(found[1]) < EXPOSURE_BOUND, f"{unit}: exposure {exposure[unit]}")
        self.note("security", exposure)

    def _set_up(self):
        """One command must lead from a fresh installation to an included attestation."""
        rig = self._rig
        rig.start_chain(self._options.slot_ms, self._options.validators)
        started = time.time()
        said = rig.alpha.must("holdfast", "setup", "--yes", "--beacon-nodes", ",".join(rig.chain.nodes), "--keystores",
                              VALIDATOR_KEYS, "--fee-recipient", FEE_RECIPIENT, "--slashing-protection-file", "none", timeout=SETUP_LIMIT)
        self.expect("the first attestation is in the chain" in said, "the setup does not show the first attestation")
        self.note("setup", {"seconds": round(time.time() - started, 1)})
        code, said = rig.alpha.call("holdfast", "check")
        self.expect(code == 0, "holdfast check fails after the setup:\n" + said)

    def _kill(self, unit):
        """systemd must restart the killed unit, and duties must resume."""
        rig = self._rig
        rig.book.sleep_to_slot(rig.chain.time.slot() + 1, 0.05)
        started = time.time()
        rig.alpha.must("systemctl", "kill", "--signal=KILL", unit)
        rig.wait(lambda: int(rig.alpha.show(unit)["NRestarts"]) == 1, 60, f"systemd to restart {unit}")
        rig.wait(lambda: rig.alpha.show(unit)["ActiveState"] == "active" and rig.primary.active(), 60,
                 f"duty after {unit} was killed")
        self.note(f"killed {unit}", {"on_duty_after_seconds": round(time.time() - started, 2)})
        self._pass_slots(QUIET_SLOTS)

    def _upgrade(self):
        rig, alpha = self._rig, self._rig.alpha
        before = {unit: alpha.show(unit)["MainPID"] for unit in (PRIMARY, PROTECTOR)}
        kept = self._kept()
        rig.publish(next_version(rig.packages, self._run.path("next")))
        rig.apt("update")
        rig.book.sleep_to_slot(rig.chain.time.slot() + 1, 0.05)
        started = time.time()
        said = rig.apt("dist-upgrade")
        took = round(time.time() - started, 1)
        self.expect(self._version().endswith("+next"), f"after the upgrade the version is {self._version()}")
        for unit, process in before.items():
            state = alpha.show(unit)
            self.expect(state["ActiveState"] == "active", f"after the upgrade {unit} is {state['ActiveState']}")
            self.expect(state["MainPID"] != process, f"after the upgrade the old version of {unit} still runs")
            self.expect(f"restarting {unit}" in said, f"the upgrade does not say that it restarts {unit}")
        rig.wait(rig.primary.active, 30, "the primary to be on duty after the upgrade")
        self.expect(self._kept() == kept, "the upgrade changed /etc/holdfast or replaced the database")
        self.note("upgrade", {"seconds": took})
        self._pass_slots(QUIET_SLOTS)

    def _purge_and_return(self):
        """Keys and database must survive a purge, and the reinstalled packages must continue with them."""
        rig, alpha = self._rig, self._rig.alpha
        kept = self._kept()
        rig.apt("remove", *PACKAGES)
        self.expect(alpha.call("pgrep", "holdfast")[0] == 1, "a program still runs after the removal")
        self.expect(self._kept() == kept, "the removal deleted keys, configuration or the database")
        said = rig.apt("purge", *PACKAGES)
        self.expect(self._kept() == kept, "the purge deleted keys, configuration or the database")
        self.expect("/var/lib/holdfast is kept" in said, "the purge does not say what it keeps")
        rig.apt("install", "holdfast")
        stopped = alpha.call("holdfast", "check")[1]
        alpha.must("systemctl", "start", PROTECTOR, PRIMARY)
        rig.wait(rig.primary.active, 60, "the primary to be on duty after the reinstallation")
        code, disabled = alpha.call("holdfast", "check")
        for unit in (PROTECTOR, PRIMARY):
            advice = f"systemctl enable --now {unit}"
            self.expect(advice in stopped, f"holdfast check does not advise to enable the stopped {unit}")
            self.expect(code == 1 and advice in disabled, f"holdfast check does not report that {unit} is disabled")
            alpha.must(*advice.split())
        self.expect("after a reboot" not in alpha.call("holdfast", "check")[1], "holdfast check reports an enabled unit")
        slot = rig.chain.time.slot() + 1
        rig.wait(lambda: rig.chain.accepted(slot) > 0, 60 + 2 * self._slot, "an attestation after the reinstallation")

    def _be_a_pair(self, from_archives):
        rig = self._rig
        if from_archives:
            rig.apt("update")
            rig.apt("install", "holdfast")
            rig.start_chain(self._options.slot_ms, self._options.validators)
        pair = PackagePair(rig, self)
        if from_archives:
            pair.begin_from_archives()
            rig.begin_book()
        else:
            rig.begin_book()
            pair.grow()
        self._pass_slots(QUIET_SLOTS)
        pair.kill_primary()
        self._pass_slots(QUIET_SLOTS)
        pair.reboot_primary()
        self._pass_slots(QUIET_SLOTS)
        pair.upgrade(self._run.path("newest"))
        self._pass_slots(QUIET_SLOTS)
        self._close_book("attestations of the pair")

    # Helpers.

    @property
    def _slot(self):
        return self._options.slot_ms / 1000

    def _version(self):
        return self._rig.alpha.must("dpkg-query", "--show", "--showformat=${Version}", "holdfast-validator")

    def _kept(self):
        """The checksums of /etc/holdfast, and the database's path, inode and owner."""
        alpha = self._rig.alpha
        return (alpha.must("sh", "-c", "find /etc/holdfast -type f -exec sha256sum {} + | sort"),
                alpha.must("find", DATABASE, "-name", "*.sqlite", "-printf", "%p %i %u"))

    def _pass_slots(self, count):
        end = time.monotonic() + count * self._slot
        self._rig.wait(lambda: time.monotonic() >= end, count * self._slot + 60, "time to pass")

    def expect(self, condition, sentence):
        if not condition:
            self._problems.append(sentence)
            self.say("  FAILED: " + sentence)

    def note(self, name, figures):
        self._figures[name] = figures
        self.say(f"{name}: " + json.dumps(figures))

    def say(self, text):
        if not self._options.json:
            print(text, flush=True)

    def _close_book(self, name):
        rig = self._rig
        rig.book.close(last := rig.chain.time.slot())
        entries = [entry for slot, entry in rig.book.entries.items() if slot <= last]
        rig.book = None
        missed = sum(entry.missing for entry in entries)
        self._problems += [entry.describe() for entry in entries if entry.missing]
        self.note(name, {"due": sum(entry.due for entry in entries), "missed": missed,
                         "distance_max": max(entry.distance_max for entry in entries)})

    def _all_figures(self):
        slashable = self._rig.chain.score()["slashable_pairs"]
        self.expect(slashable == 0, f"{slashable} slashable pairs")
        return {"proof": "package", "holds": not self._problems, "release": self._options.release,
                "slot_ms": self._options.slot_ms, "slashable": slashable, **self._figures, "problems": self._problems[:20]}


def prove(options, packages, base):
    started = time.time()
    with Run("package", keep=options.keep_logs) as run, Machines(run, base) as machines:
        proof = Proof(options, run, PackageRig(run, machines, options.release, packages))
        figures = proof.go() | {"took_seconds": round(time.time() - started)}
        if not figures["holds"]:
            run.keep()
    return figures


def prepared(options):
    """Returns the packages, and a Debian root file system with their dependencies."""
    check_rights()
    packages = packages_in(options.packages)
    return packages, base_tree([*needs_of(packages), "apt"], options.release)


def main():
    options = arguments()
    if options.prepare:
        return conclude("package", lambda: {"proof": "package", "holds": bool(prepared(options)), "prepared": True})
    return conclude("package", lambda: prove(options, *prepared(options)))


if __name__ == "__main__":
    sys.exit(main())
