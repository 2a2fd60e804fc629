"""Checks all validator duties on a simulated chain that verifies them: blocks, attestations, aggregates, sync committee
messages and contributions, and from Gloas on also payloads, payload attestations and proposer preferences.

One primary holds all validators, with 4 protectors and a quorum of 3. The chain uses the minimal preset and 3 beacon nodes. The
primary proposes every block, and every fourth comes from a builder. The phases are: epochs without a fault, each fault on one
of the beacon nodes in turn, the fork to Gloas, and faults again. It passes if every duty was performed correctly, including in
the slots where a fault begins or ends, and nothing is slashable.
"""
import argparse
import os
import sys
import time

from harness.cluster import Chain, Cluster, Primary
from harness.pair_rig import FEE_RECIPIENT
from harness.processes import ProcessError, Run
from harness.proof import conclude
from harness.slot_book import SlotBook
from harness.slot_range import describe, judge

NODES, PROTECTORS, QUORUM = 3, 4, 3
EPOCH = 8  # slots, in the minimal preset
HEALING_SLOTS = 3
FIRST_SLOT = 2
FAULTS = {
    "latency": {"latency_ms": 300}, "errors": {"error_percent": 50}, "hang": {"hang": True}, "down": {"down": True},
    "garbage": {"garbage": True}, "wrong head": {"wrong_head": True}, "wrong checkpoints": {"wrong_checkpoints": True},
    "stale head": {"stale_head": True}, "lag": {"lag_ms": 600}, "frozen data": {"freeze_first": True},
    "dropped posts": {"drop_accepted": True}, "no events": {"no_events": True}, "events twice": {"duplicate_events": True},
    "late events": {"late_events_ms": 700}, "optimistic": {"optimistic": True}, "foreign genesis": {"foreign_genesis": True},
    "foreign payee": {"foreign_payee": True}, "wrong blocks": {"wrong_block": True}, "half aggregates": {"half_aggregates": True},
    "old": {"old": True}, "JSON only": {"json_only": True}}
OTHER_PROGRAM = {"old", "json_only"}  # what another version of a node can do comes with a restart
GLOAS_FAULTS = {name: FAULTS[name] for name in ("hang", "garbage", "wrong head", "stale head", "old", "JSON only", "foreign payee")}
GLOAS_FAULTS["wrong payloads"] = {"wrong_payload": True}


def arguments():
    parser = argparse.ArgumentParser(prog="scripts/prove duties", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--validators", type=int, default=1000)
    parser.add_argument("--slot-ms", type=int, default=3000)
    parser.add_argument("--epochs", type=int, default=10, help="epochs without a fault (default 10)")
    parser.add_argument("--fault-epochs", type=int, default=2, help="epochs with each fault (default 2); 0: none")
    parser.add_argument("--fork-epochs", type=int, default=6, help="epochs around the fork to Gloas (default 6)")
    parser.add_argument("--faults", help="inject only these faults, as NAME,NAME (default all)")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--json", action="store_true", help="print only the JSON line")
    parser.add_argument("--keep-logs", action="store_true", help="keep the programs' logs")
    options = parser.parse_args()
    if min(options.epochs, options.fork_epochs) < 2 or options.fault_epochs < 0 or options.slot_ms < 1000:
        parser.error("--epochs and --fork-epochs must be at least 2, --slot-ms at least 1000")
    options.wanted = set(options.faults.split(",")) if options.faults else set(FAULTS) | set(GLOAS_FAULTS)
    unknown = options.wanted - set(FAULTS) - set(GLOAS_FAULTS)
    if unknown:
        parser.error(f"unknown fault: {', '.join(sorted(unknown))}; choose from {', '.join(FAULTS)}, wrong payloads")
    return options


def stretches(options):
    """[(name, faults, slots)] in order, and the epoch of the fork."""
    def with_faults(faults, prefix):
        return [(prefix + name, fault, options.fault_epochs * EPOCH) for name, fault in faults.items()
                if options.fault_epochs and name in options.wanted]

    found = [("no fault", {}, options.epochs * EPOCH)] + with_faults(FAULTS, "")
    before = FIRST_SLOT + sum(slots + HEALING_SLOTS for _, _, slots in found)
    fork = (before + options.fork_epochs * EPOCH // 2) // EPOCH + 1
    found.append(("fork to Gloas", {}, options.fork_epochs * EPOCH))
    return found + with_faults(GLOAS_FAULTS, "Gloas, "), fork


class Proof:
    def __init__(self, options, run):
        self._options = options
        self._run = run
        self._stretches, fork = stretches(options)
        keystores = run.path("keystores")
        self._chain = Chain(run, nodes=NODES, validators=options.validators, slot_ms=options.slot_ms, keystores=keystores,
                            genesis_delay_ms=12000 + 4 * options.validators,
                            options=["--block-ms", options.slot_ms // 10, "--seed", options.seed, "--proposals-of-ours", 1,
                                     "--builder-every", 4, "--gloas-epoch", fork])
        cluster = Cluster(run, PROTECTORS, QUORUM, self._chain.time, self._chain.info["genesis_validators_root"]).start()
        self._primary = Primary(run, self._chain.nodes, keystores, cluster,
                                ["--fee-recipient", FEE_RECIPIENT, "--builder"]).wait_ready()
        self._first = max(FIRST_SLOT, self._chain.time.slot() + 1)
        self._book = SlotBook(self._chain, self._first)
        self._results = []

    def say(self, text):
        if not self._options.json:
            print(text, flush=True)

    def go(self):
        started, load = time.time(), os.getloadavg()[0]
        first = self._first
        for number, (name, fault, slots) in enumerate(self._stretches):
            self._stretch(name, fault, number % NODES, range(first, first + slots))
            first += slots + HEALING_SLOTS
        slashable = self._chain.totals([]).slashable
        problems = [problem for result in self._results for problem in result["problems"]]
        return {"proof": "duties", "holds": not problems and slashable == 0, "validators": self._options.validators,
                "slot_ms": self._options.slot_ms, "slashable": slashable, "stretches": self._results,
                "missed": sum(result["missed"] for result in self._results), "problems": problems[:20],
                "seed": self._options.seed, "load_before": round(load, 2), "took_seconds": round(time.time() - started)}

    def _stretch(self, name, fault, node, slots):
        self._book.sleep_to_slot(slots[0] - 1, 0.9)
        if fault:
            self._chain.faults(node, **fault)
        self._book.sleep_to_slot(slots[-1], 0.9)
        if fault:
            self._chain.faults(node)
        if fault.keys() & OTHER_PROGRAM:
            self._chain.restart(node, self._options.slot_ms // 2)
        if not self._primary.process.running:
            raise ProcessError(f"the primary has exited:\n{self._primary.process.last_lines()}")
        self._book.close(slots[-1])
        result = judge(name, self._book.of(slots))
        self._results.append(result)
        self.say(describe(result))
        if result["problems"]:
            self._run.keep()


def prove(options):
    with Run("duties", keep=options.keep_logs) as run:
        return Proof(options, run).go()


def main():
    options = arguments()
    return conclude("duties", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
