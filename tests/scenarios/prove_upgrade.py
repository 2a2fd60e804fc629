"""A rolling upgrade from an older release while duties continue, with real processes on the simulated chain.

The older release creates the protector cluster, its certificates and its databases, and starts as primary and secondary. The
programs are then upgraded one at a time, as docs/operate/upgrade.md describes: the protectors, the secondary, the primary. Finally
the secondary is rolled back. Whenever the instances' versions differ, a failover and a failback are requested at each of them.
All connections use mutual TLS. Every attestation must be included, and nothing may be slashable. One more
validator is halted by the older release: it must sign nothing until the end, and attest again after a lift.
"""
import argparse
import contextlib
import json
import os
import subprocess
import sys
import time

from harness import http_json
from harness.cluster import Primary, TlsCluster, program
from harness.pair import ON_DUTY, STANDBY, Pair, Secondary, times_for
from harness.processes import Run, free_ports, wait_until
from harness.proof import conclude
from harness.rig import start_rig
from harness.slot_book import SlotBook

VALIDATORS = 256  # minimal preset: 32 in every slot
HALTED = VALIDATORS - 1
GENESIS_DELAY_MS = 12000
QUIET_SLOTS = 3


def arguments():
    parser = argparse.ArgumentParser(prog="scripts/prove upgrade", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--slot-ms", type=int, default=4000, metavar="MS", help="length of a slot (default 4000)")
    parser.add_argument("--json", action="store_true", help="print only the JSON line")
    parser.add_argument("--keep-logs", action="store_true", help="keep the programs' logs")
    return parser.parse_args()


@contextlib.contextmanager
def older():
    """Within the context, program() finds the older release's programs."""
    today = os.environ["HOLDFAST_BIN"]
    os.environ["HOLDFAST_BIN"] = os.environ["HOLDFAST_OLDER_BIN"]
    try:
        yield
    finally:
        os.environ["HOLDFAST_BIN"] = today


class TlsPair(Pair):
    """A pair in which each instance uses its own machine's cluster file and certificates."""

    def __init__(self, run, chain, keystores, cluster):  # pylint: disable=super-init-not-called
        class Machine:
            def __init__(self, name):
                self.file = cluster.path(name, "cluster.toml")

        times = times_for(chain.time.slot_ms)
        self.primary = Primary(run, chain.nodes, keystores, Machine("primary"), times, control=True)
        url = self.primary.control_url.replace("http:", "https:")
        self.secondary = Secondary(run, chain.nodes, keystores, Machine("secondary"), url, times).start()


class Upgrade:
    def __init__(self, run, options):
        self._say = (lambda text: None) if options.json else (lambda text: print(text, flush=True))
        rig = start_rig(run, validators=VALIDATORS, slot_ms=options.slot_ms, block_at=1 / 6, genesis_delay_ms=GENESIS_DELAY_MS, members=0,
                        sim_options=["--score", f"0:{HALTED}"])
        self._chain, keystores = rig.chain, rig.keystores
        with older():
            self._cluster = TlsCluster(run, "home", self._chain, free_ports(4)).start()
            found = http_json.post(self._chain.nodes[0] + "/eth/v1/beacon/states/head/validators", {"ids": [str(HALTED)]})
            self._halted_key = found["data"][0]["validator"]["pubkey"]
            self._protection("halt", self._halted_key, "--wait", "30s")
            self._pair = TlsPair(run, self._chain, keystores, self._cluster).wait_armed()
        self._book = SlotBook(self._chain, max(1, self._chain.time.slot() + 1))
        self._handovers = 0

    def go(self):
        started = time.time()
        self._quiet()
        for member in self._cluster.members:
            member.process.stop()
            member.launch().ready()
            self._wait_voting(member)
            self._say(f"{member.name} is upgraded")
        pair = self._pair
        self._replace(pair.secondary)
        pair.wait_armed()
        self._there_and_back("the primary runs the older release")
        self._hand_over(pair.secondary, pair.secondary)
        self._replace(pair.primary)
        pair.wait_primary_standby()
        self._hand_over(pair.primary, pair.primary)
        with older():
            self._replace(pair.secondary)
        pair.wait_armed()
        self._there_and_back("the secondary runs the older release")
        self._quiet()
        figures = self._figures(time.time() - started)
        figures["halt_kept"] = self._halt_was_kept()
        figures["holds"] = figures["holds"] and figures["halt_kept"]
        return figures

    def _protection(self, *words):
        admin = self._cluster.path("admin", "cluster.toml")
        return subprocess.run([program("holdfast"), "protection", *words, "--cluster", admin, "--operator", "admin"],
                              check=True, stdout=subprocess.PIPE, text=True).stdout

    def _halted_has_attested(self):
        return any(entry["pubkey"] == self._halted_key and entry["signed_attestations"]
                   and "signing_root" in entry["signed_attestations"][0]
                   for entry in json.loads(self._protection("export", "-"))["data"])

    def _halt_was_kept(self):
        if self._halted_has_attested() or self._halted_key not in self._protection("halts"):
            return False
        self._protection("lift", self._halted_key)
        wait_until(self._halted_has_attested, 6 * self._chain.time.slots_per_epoch * self._chain.time.slot_ms / 1000,
                   "an attestation of the lifted key")
        return True

    def _quiet(self):
        self._book.sleep_to_slot(self._chain.time.slot() + QUIET_SLOTS)

    def _wait_voting(self, member):
        self._protection("wait", member.name)

    def _replace(self, instance):
        """Restarts the instance with the program that program() currently finds."""
        instance.process.stop()
        instance.argv[0] = program(os.path.basename(instance.argv[0]))
        if instance is self._pair.secondary and "--accept-drift" not in instance.argv:
            instance.argv += ["--accept-drift", "version"]
        instance.start()
        self._say(f"the {instance.name} now runs {instance.argv[0]}")

    def _there_and_back(self, state):
        pair = self._pair
        for at in pair.both:
            self._hand_over(pair.secondary, at)
            pair.wait_primary_standby()
            self._hand_over(pair.primary, at)
            pair.wait_armed()
        self._say(f"completed two failovers and failbacks while {state}")

    def _hand_over(self, to, at):
        self._pair.other(to).wait_state(ON_DUTY)
        to.wait_for(lambda health: health["ready"], 60, "to be ready")
        self._pair.hand_over(to, at)
        self._pair.other(to).wait_state(STANDBY, "armed")
        self._handovers += 1

    def _figures(self, seconds):
        last = self._chain.time.slot()
        self._book.close(last)
        entries = [entry for slot, entry in self._book.entries.items() if slot <= last]
        missed = [entry.describe() for entry in entries if entry.missing or not entry.due]
        slashable = self._chain.totals([]).slashable
        for sentence in missed:
            self._say("FAILED: " + sentence)
        return {"proof": "upgrade", "holds": not missed and not slashable, "handovers": self._handovers, "slots": len(entries),
                "due": sum(entry.due for entry in entries), "included": sum(entry.included for entry in entries),
                "slashable": slashable, "problems": missed[:20], "took_seconds": round(seconds)}


def prove(options):
    with Run("upgrade", keep=options.keep_logs) as run:
        figures = Upgrade(run, options).go()
        if not figures["holds"]:
            run.keep()
        return figures


def main():
    options = arguments()
    return conclude("upgrade", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
