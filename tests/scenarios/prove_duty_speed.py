"""Measures duty latency end to end: 3 simulated beacon nodes, 4 protectors with fsync and a quorum of 3, local keys with real
BLS, the mainnet preset, and all duties (a block in every slot, sync committee, aggregation).

It reports the time from the slot's first head event leaving the simulator until the slot's last attestation arrives there, the
CPU seconds per slot, the resident memory, and the chain's verdict on every duty.

Exits 0 only if no scenario missed a duty, attested to an old head or signed anything slashable, and each figure is within 1.5
times the baseline release's.
"""
import argparse
import dataclasses
import functools
import sys
import time

from harness import http_json
from harness.baseline import compare
from harness.cluster import Primary
from harness.processes import Run
from harness.proof import conclude
from harness.rig import FEE_RECIPIENT, NO_DETECTION, start_rig

# What the chain must have judged beside attestations, and how long it may take over it.
KINDS = frozenset({"aggregation", "proposal", "envelope", "payload_attestation", "sync_message", "sync_contribution"})
VERDICT_TIMEOUT = 60
# On a chain with many others every so many slots a block is ours.
SHARE_OF_BLOCKS = 8


@dataclasses.dataclass
class Phase:
    title: str
    slots: int
    faults: dict = dataclasses.field(default_factory=dict)  # node -> faults


@dataclasses.dataclass
class Scenario:
    name: str
    validators: int
    phases: list
    slot_ms: int = 3000
    warm_up: int = 4  # slots before the first phase
    chain: int = 0    # validators on the chain, of whom ours are the first; 0: no others
    judged: frozenset = KINDS
    lag_ms: int = 0


def scenarios(options):
    slots, few = options.slots, max(4, options.slots // 2)
    return [
        # Our keys are a part of the chain and few of them sit in a sync committee ...
        Scenario("1000", 1000, [Phase("healthy", slots)], chain=32000),
        Scenario("10000", 10000, [Phase("healthy", slots)], chain=320000),
        # ... and with all blocks and the whole sync committee.
        Scenario("1000-of-1000", 1000, [Phase("healthy", slots)]),
        Scenario("10000-of-10000", 10000, [Phase("healthy", slots)]),
        Scenario("faults", 1000, chain=32000, phases=[Phase("healthy", few), Phase("node 1 hung", few, {1: {"hang": True}}),
                                                     Phase("node 0 down", few, {0: {"down": True}})]),
        Scenario("apart", 1000, [Phase("nodes 60 ms apart", few)], chain=32000, lag_ms=60),
        # Over the end of the first epoch. The chain does not work out who of thousands in a slot has to aggregate.
        Scenario("100000", 100000, [Phase("healthy", 12)], slot_ms=12000, warm_up=26, judged=KINDS - {"aggregation"}),
    ]


def arguments():
    parser = argparse.ArgumentParser(prog="scripts/prove duty-speed", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    names = [scenario.name for scenario in scenarios(argparse.Namespace(slots=32))]
    parser.add_argument("scenarios", nargs="*", metavar="SCENARIO", help=f"default: all ({', '.join(names)})")
    parser.add_argument("--slots", type=int, default=32, help="slots to measure; half as many with each fault (default 32)")
    parser.add_argument("--block-ms", type=int, default=500, help="when the block arrives, in ms into the slot (default 500)")
    parser.add_argument("--primary-option", action="append", default=[], metavar="WORD", help="an extra argument for holdfast-primary")
    parser.add_argument("--keep-logs", action="store_true")
    options = parser.parse_args()
    unknown = sorted(set(options.scenarios) - set(names))
    if unknown:
        parser.error(f"unknown scenario '{unknown[0]}': choose from {', '.join(names)}")
    if options.slots < 1:
        parser.error("--slots must be at least 1")
    return options


def start(run, scenario, options):
    ours = f"0:{scenario.validators}"
    chain = scenario.chain or scenario.validators
    rig = start_rig(run, validators=chain, preset="mainnet", slot_ms=scenario.slot_ms, block_at=options.block_ms / scenario.slot_ms,
                    genesis_delay_ms=8000 + scenario.validators, proposals_of_ours=1 if chain == scenario.validators else SHARE_OF_BLOCKS,
                    sim_options=["--keys", ours, "--node-lag-ms", scenario.lag_ms, "--score", ours])
    duties = ["--fee-recipient", FEE_RECIPIENT, *NO_DETECTION]
    rig.primary = Primary(run, rig.chain.nodes, rig.keystores, rig.cluster, [*duties, *options.primary_option])
    return rig


def measure(scenario, options, samples):
    with Run(f"speed-{scenario.name}", keep=options.keep_logs) as run:
        rig = start(run, scenario, options)
        rig.primary.wait_ready(timeout=120 + scenario.validators / 100)
        first = max(scenario.warm_up, rig.chain.time.slot() + 2)
        title = f"{scenario.validators:,} validators" if scenario.name.isdigit() else scenario.name
        for phase in scenario.phases:
            measure_phase(rig, phase, first, scenario.judged, samples, f"{title}, {phase.title}" if phase.faults else title)
            first += phase.slots
        samples.add(f"{title}: memory, MB", rig.primary.process.rss_bytes() / 1e6)
        if rig.chain.totals([]).slashable:
            samples.problems.append(f"{title}: slashable messages")
        if samples.problems:
            run.keep()
        for process in reversed(run.processes):
            process.kill()


def measure_phase(rig, phase, first, judged, samples, title):
    """The slots from `first` on; the faults begin in the slot before and end with the phase."""
    chain_time = rig.chain.time
    chain_time.wait_slot(first - 1, 0.8)
    for node, faults in phase.faults.items():
        rig.chain.faults(node, **faults)
    chain_time.wait_slot(first, 0.01)
    cpu = rig.primary.process.cpu_seconds()
    begun = chain_time.slot()
    scores = [score_later(rig.chain, slot) for slot in range(first, first + phase.slots)]
    slots = chain_time.slot() - begun + 1
    latencies = [arrivals[1] for _, arrivals in scores if arrivals]
    samples.add(f"{title}: latency, ms", *latencies)
    samples.add(f"{title}: CPU per slot, s", (rig.primary.process.cpu_seconds() - cpu) / slots)
    for node in phase.faults:
        rig.chain.faults(node)
    duties = other_duties(rig.chain, range(first, first + phase.slots))
    if len(latencies) < len(scores) or not any(total.due for total, _ in scores) or not all(total.perfect() for total, _ in scores):
        samples.problems.append(f"{title}: missed or wrong attestations")
    if not judged <= set(duties) or any(kind["accepted"] != kind["expected"] for kind in duties.values()):
        samples.problems.append(f"{title}: missed duties: {duties}")


def score_later(chain, slot):
    """(score, arrivals) of a slot, asked for when its attestations had time to be included, and before the chain forgets it."""
    chain.time.wait_slot(slot + 2, 0.9)
    return chain.slot_totals(slot), chain.acceptance_ms(slot)


def other_duties(chain, slots):
    """What the chain says of the duties besides attestations, by kind: as soon as it has verified all of these slots."""
    end = time.monotonic() + VERDICT_TIMEOUT
    while True:
        of_slots = [http_json.get(f"{chain.admin}/score?slot={slot}")["kinds"] for slot in slots]
        if all(of_slots) or time.monotonic() > end:
            return add_duties(of_slots)
        time.sleep(1)


def add_duties(of_slots):
    """{kind: {"expected", "accepted", "right", "last_ms", "missed": some}} of all the slots together."""
    kinds = {}
    for slot in of_slots:
        for kind, figures in slot.items():
            total = kinds.setdefault(kind, {"expected": 0, "accepted": 0, "right": 0, "last_ms": 0, "missed": []})
            for name in ("expected", "accepted", "right"):
                total[name] += figures[name]
            total["last_ms"] = max(total["last_ms"], figures.get("last_ms", 0))
            total["missed"] = (total["missed"] + figures.get("missed", []))[:3]
    return kinds


def prove(options):
    return compare(*(functools.partial(measure, scenario, options) for scenario in scenarios(options)
                     if not options.scenarios or scenario.name in options.scenarios))


def main():
    options = arguments()
    return conclude("duty-speed", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
