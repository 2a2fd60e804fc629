"""Measures duty latency end to end: 3 simulated beacon nodes, 4 protectors with fsync and a quorum of 3, local keys with real
BLS, the mainnet preset, and all duties (a block in every slot, sync committee, aggregation).

It reports the time from the slot's first head event leaving the simulator until the slot's last attestation arrives there, the
CPU seconds per slot, the resident memory, and the chain's verdict on every duty.

Each result is shown with the machine's lower bound from the same run: one hash of the message, blst's signing on all cores, one
flush and three round trips. The protectors' commit times (the disk's share) and queueing times are shown too. After the last
phase, a secondary stands by for as many slots as the first phase had, at most 32, and its cost is compared with the primary's.

Exits 0 only if no scenario missed a duty, attested to an old head or signed anything slashable. Times are compared with the
goals but do not affect the exit code, because they depend on the machine's other load.
"""
import argparse
import dataclasses
import os
import sys
import time

from harness import http_json
from harness.cluster import Primary
from harness.distribution import percentile
from harness.duty_limits import QUEUED, commit_times, commits, limit_ms, measure_parts, said_of, slow_decisions
from harness.pair import ARMED, Secondary
from harness.processes import ProcessError, Run
from harness.proof import conclude
from harness.rig import FEE_RECIPIENT, NO_DETECTION, Rig, start_rig

# What the chain must have judged beside attestations, and how long it may take over it.
KINDS = frozenset({"aggregation", "proposal", "sync_message", "sync_contribution"})
VERDICT_TIMEOUT = 60
# On a chain with many others every so many slots a block is ours.
SHARE_OF_BLOCKS = 8
# More say no more of the processor time that a secondary needs.
STANDBY_SLOTS = 32
GOAL_FAULT_P50, GOAL_FAULT_MAX = 1.1, 3
# Of the limit of the same run; of the primary's processor time; of the median.
GOAL_LIMIT = 1.5
GOAL_STANDBY, GOAL_SLOWEST = 0.25, 3
# The lower bound counts one flush and no request handling, but four protectors and three beacon nodes share the instance's cores
# and disk. That time does not shrink with the number of validators. This is 0.25 % of the 4 s until the attestation deadline.
GOAL_FIXED_MS = 10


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
    warm_up: int = 8  # slots before the first phase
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
    parser.add_argument("--json", action="store_true", help="print only the JSON line")
    parser.add_argument("--keep-logs", action="store_true")
    options = parser.parse_args()
    unknown = sorted(set(options.scenarios) - set(names))
    if unknown:
        parser.error(f"unknown scenario '{unknown[0]}': choose from {', '.join(names)}")
    if options.slots < 1:
        parser.error("--slots must be at least 1")
    return options


class Usage:
    """CPU time of some processes between two moments."""

    def __init__(self, processes):
        self._processes = processes
        self._start = self._now()

    def _now(self):
        return sum(process.cpu_seconds() for process in self._processes)

    def per_slot(self, slots):
        return round((self._now() - self._start) / slots, 4)


def start(run, scenario, options):
    """The primary is started, the secondary is not."""
    ours = f"0:{scenario.validators}"
    chain = scenario.chain or scenario.validators
    rig = start_rig(run, validators=chain, preset="mainnet", slot_ms=scenario.slot_ms, block_at=options.block_ms / scenario.slot_ms,
                    genesis_delay_ms=15000 + scenario.validators * 2, proposals_of_ours=1 if chain == scenario.validators else SHARE_OF_BLOCKS,
                    sim_options=["--keys", ours, "--node-lag-ms", scenario.lag_ms, "--score", ours])
    duties = ["--fee-recipient", FEE_RECIPIENT, *NO_DETECTION]
    rig.primary = Primary(run, rig.chain.nodes, rig.keystores, rig.cluster, [*duties, *options.primary_option])
    rig.secondary = Secondary(run, rig.chain.nodes, rig.keystores, rig.cluster, rig.primary.url, duties)
    return rig


def measure(scenario, options):
    with Run(f"speed-{scenario.name}", keep=options.keep_logs) as run:
        rig = start(run, scenario, options)
        rig.primary.wait_ready(timeout=120 + scenario.validators / 100)
        first = max(scenario.warm_up, rig.chain.time.slot() + 2)
        figures = []
        for phase in scenario.phases:
            figures.append(measure_phase(rig, phase, first, scenario.judged))
            first += phase.slots
        result = {"scenario": scenario.name, "validators": scenario.validators, "slot_ms": scenario.slot_ms, "phases": figures,
                  "primary_rss_mb": megabytes(rig.primary), "protector_rss_mb": megabytes(rig.cluster.members[0])}
        if not scenario.phases[0].faults and len(scenario.phases) == 1 and not scenario.lag_ms:
            result["standing_by"] = measure_standby(rig, min(scenario.phases[0].slots, STANDBY_SLOTS), 120 + scenario.validators / 100)
        result["slashable"] = rig.chain.totals([]).slashable
        for process in reversed(run.processes):  # the machine is measured next
            process.kill()
        add_limits(figures, measure_parts(run.folder))
        result["holds"] = result["slashable"] == 0 and all(part["holds"] for part in figures)
        if not result["holds"]:
            run.keep()
        return result


def megabytes(program):
    return round(program.process.rss_bytes() / 1e6, 1)


def measure_standby(rig, slots, timeout):
    """What a secondary costs that stands by, and the primary in the same slots."""
    rig.secondary.start().wait_state(ARMED, timeout=timeout)
    first = rig.chain.time.slot() + 2
    rig.chain.time.wait_slot(first, 0.01)
    usages = {"primary": Usage([rig.primary.process]), "secondary": Usage([rig.secondary.process])}
    rig.chain.time.wait_slot(first + slots, 0.01)
    return {"slots": slots, "cpu_seconds_per_slot": {name: usage.per_slot(slots) for name, usage in usages.items()},
            "secondary_rss_mb": megabytes(rig.secondary)}


def add_limits(figures, parts):
    """The machine's limit to each phase, if it could be measured."""
    for phase in figures:
        if parts:
            phase["limit_ms"] = round(limit_ms(parts, phase["due"] / phase["slots"]), 2)
            phase["limit_parts"] = parts


def measure_phase(rig, phase, first, judged):
    """The slots from `first` on; the faults begin in the slot before and end with the phase."""
    chain_time = rig.chain.time
    chain_time.wait_slot(first - 1, 0.8)
    for node, faults in phase.faults.items():
        rig.chain.faults(node, **faults)
    chain_time.wait_slot(first, 0.01)
    usages = {"primary": Usage([rig.primary.process]), "protectors": Usage([member.process for member in rig.protectors]),
              "sim": Usage([rig.chain.process])}
    begun = chain_time.slot()
    written, queued, slow = commits(rig.cluster), commits(rig.cluster, QUEUED), slow_decisions(rig.cluster)
    scores = [score_later(rig.chain, slot) for slot in range(first, first + phase.slots)]
    slots = chain_time.slot() - begun + 1
    cpu = {name: usage.per_slot(slots) for name, usage in usages.items()}
    for node in phase.faults:
        rig.chain.faults(node)
    duties = other_duties(rig.chain, range(first, first + phase.slots))
    figures = phase_figures(phase, scores, duties, cpu)
    figures["commits"] = commit_times(written, commits(rig.cluster))
    figures["queued"] = commit_times(queued, commits(rig.cluster, QUEUED))
    slowest = max((arrivals[1], slot) for slot, (_, arrivals) in enumerate(scores, first) if arrivals)[1]
    figures["why_slow"] = [said_of(rig.primary.process.log(), slowest),
                           *(line for line in slow_decisions(rig.cluster) if line not in slow)]
    figures["holds"] = figures["holds"] and judged <= set(duties)
    return figures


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


def phase_figures(phase, scores, duties, cpu):
    totals = [total for total, _ in scores]
    times = [arrivals for _, arrivals in scores if arrivals]
    if not times:
        raise ProcessError(f"{phase.title}: none of the slots' attestations arrived")
    last = [t[1] for t in times]
    due, right = sum(t.due for t in totals), sum(t.right_head for t in totals)
    included = sum(t.included for t in totals)
    return {"phase": phase.title, "slots": len(scores), "due": due, "missed": due - included, "old_head_votes": included - right,
            "head_to_first_ms_p50": percentile([t[0] for t in times], 50),
            **{f"head_to_all_ms_p{share}": percentile(last, share) for share in (50, 90, 99)}, "head_to_all_ms_max": max(last),
            "cpu_seconds_per_slot": cpu, "duties": duties,
            "holds": due > 0 and all(t.perfect() for t in totals) and len(times) == len(scores)
            and all(figures["accepted"] == figures["expected"] for figures in duties.values())}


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


def goals(results):
    """[(what, goal, here, met)], as far as measured."""
    by_name = {result["scenario"]: result for result in results}
    found = []

    def add(what, goal, here, unit):
        found.append({"what": what, "goal": round(goal, 3), "here": round(here, 3), "unit": unit, "met": here <= goal})

    for result in results:
        add_ratios(add, result)
    if "faults" in by_name:
        healthy, *faulty = by_name["faults"]["phases"]
        for phase in faulty:
            add(f"{phase['phase']}: p50, {GOAL_FAULT_P50}x healthy", GOAL_FAULT_P50 * healthy["head_to_all_ms_p50"],
                phase["head_to_all_ms_p50"], "ms")
            add(f"{phase['phase']}: largest, {GOAL_FAULT_MAX}x healthy", GOAL_FAULT_MAX * healthy["head_to_all_ms_max"],
                phase["head_to_all_ms_max"], "ms")
    if "apart" in by_name:
        add("nodes 60 ms apart: votes for the old head", 0, by_name["apart"]["phases"][0]["old_head_votes"], "votes")
    return found


def add_ratios(add, result):
    """What is compared with the same run."""
    healthy, validators = result["phases"][0], result["validators"]
    if result["scenario"] == str(validators) and "limit_ms" in healthy:
        add(f"{validators} validators: p50, {GOAL_LIMIT}x the baseline or {GOAL_FIXED_MS} ms above it",
            max(GOAL_LIMIT * healthy["limit_ms"], healthy["limit_ms"] + GOAL_FIXED_MS), healthy["head_to_all_ms_p50"], "ms")
    if result["scenario"] == str(validators):
        add(f"{validators} validators: the slowest slot of {healthy['slots']}, {GOAL_SLOWEST}x the median",
            GOAL_SLOWEST * healthy["head_to_all_ms_p50"], healthy["head_to_all_ms_max"], "ms")
    if "standing_by" in result:
        cpu = result["standing_by"]["cpu_seconds_per_slot"]
        # A standby needs every validator's selection proof to aggregate after a takeover, and may have to sign them itself.
        signature_s = healthy.get("limit_parts", {}).get("signature_ms", 0) * (os.cpu_count() or 1) / 1000
        add(f"{result['scenario']}: a standby, {GOAL_STANDBY}x the primary and its selection proofs",
            GOAL_STANDBY * cpu["primary"] + signature_s * healthy["due"] / healthy["slots"], cpu["secondary"], "s")


def table(results, found):
    """For people."""
    for result in results:
        for phase in result["phases"]:
            times = " / ".join(f"{phase['head_to_all_ms_' + name]:.1f}" for name in ("p50", "p90", "p99", "max"))
            yield (f"{result['validators']:>7} validators, {phase['phase']}: {times} ms (p50 / p90 / p99 / max), "
                   f"{phase['cpu_seconds_per_slot']['primary']:.3f} s CPU per slot, {phase['missed']} of {phase['due']} missed, "
                   f"{phase['old_head_votes']} for the old head")
            cpu, disk = phase["cpu_seconds_per_slot"], phase["commits"]
            limit = f"limit {phase['limit_ms']:.1f} ms; " if "limit_ms" in phase else ""
            yield (f"        {limit}{disk['count']} commits at the protectors: half within {disk['p50_ms']} ms, 99 % within {disk['p99_ms']} ms, "
                   f"all within {disk['max_ms']} ms; longest wait in a protector's queue {phase['queued']['max_ms']} ms; "
                   f"{cpu['protectors'] / Rig.members:.4f} s CPU per slot and protector")
            yield from (f"        the slowest slot, and slow decisions: {line}" for line in phase["why_slow"][:5])
            yield "        " + ", ".join(f"{kind} {duties['accepted']}/{duties['expected']}" for kind, duties in phase["duties"].items())
        yield (f"        {result['primary_rss_mb']} MB resident, {result['protector_rss_mb']} MB per protector, "
               f"{result['slashable']} slashable")
        if "standing_by" in result:
            cpu = result["standing_by"]["cpu_seconds_per_slot"]
            yield (f"        standing by: {cpu['secondary']:.3f} s CPU per slot (the primary {cpu['primary']:.3f} s), "
                   f"{result['standing_by']['secondary_rss_mb']} MB resident")
    for goal in found:
        yield f"{'met   ' if goal['met'] else 'MISSED'} {goal['what']}: {goal['here']} {goal['unit']} (goal {goal['goal']})"


def prove(options):
    results, load = [], os.getloadavg()[0]
    for scenario in scenarios(options):
        if options.scenarios and scenario.name not in options.scenarios:
            continue
        results.append(measure(scenario, options))
        if not options.json:
            print("\n".join(table(results[-1:], [])), flush=True)
    found = goals(results)
    if not options.json:
        print("\n".join(table([], found)), flush=True)
    return {"proof": "duty-speed", "holds": all(result["holds"] for result in results), "goals_met": all(goal["met"] for goal in found),
            "goals": found, "nodes": Rig.nodes, "protectors": Rig.members, "quorum": Rig.quorum, "load_before": round(load, 2),
            "load_after": round(os.getloadavg()[0], 2), "scenarios": results}


def main():
    options = arguments()
    return conclude("duty-speed", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
