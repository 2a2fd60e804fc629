"""Compares the rule for chain splits with that of 0.4.0 (commit 8e54cabd).

Splits, as real processes: one instance runs 0.4.0, in either role, and either node follows an invalid branch with 75 % of the stake.
Both instances must report the hold. The older one is then upgraded, and all stake joins the invalid branch. No attestation may have
a source of that branch.

Latency, in virtual time: a healthy pair of each release attests for ten epochs, with 32 validators and with one. Every request to
a beacon node takes 10 ms, so the figures count the requests that an epoch's first attestation waits for. They must not have risen.
"""
import argparse
import concurrent.futures
import itertools
import os
import statistics
import sys
from typing import Any

from harness import http_json
from harness.cluster import Instance
from harness.processes import Run, SimulatedRun, program
from harness.proof import conclude
from harness.split_pair import EPOCH, START, SplitPair, set_branch

ROLES = ("primary", "secondary")
SLOT_MS = 3000
EPOCHS = 10
REQUEST_MS = 10


def restart_as(instance: Instance, path: str) -> None:
    instance.process.stop()
    instance.argv[0] = path
    instance.start().wait_state("on_duty", "armed", "standby")


def mixed_split(older: int, wrong: int) -> list[str]:
    """The problems. The arguments are places in ROLES."""
    with Run(f"split-guard-{older}-{wrong}") as run:
        site = SplitPair(run, SLOT_MS)
        instances, name = site.pair.both, "holdfast-" + ROLES[older]
        problems: list[str] = []

        def expect_alarm(when: str) -> None:
            problems.extend(f"the {one.name} reports no hold {when}" for one in instances if "HELD" not in one.status()["verdict"]["signing_text"])

        restart_as(instances[older], os.path.join(os.environ["HOLDFAST_OLDER_BIN"], name))
        site.until(12)
        site.split(wrong)
        sources = site.sources(32, 36)
        expect_alarm("before the upgrade")
        restart_as(instances[older], program(name))
        set_branch(site.chain, 1, participation=100)
        sources += site.sources(37, 46)
        expect_alarm("after the upgrade")
        if not sources or EPOCH in sources or site.chain.totals([]).slashable:
            problems.append(f"sources of the attestations: {sources}")
        if problems:
            run.keep()
        return [f"0.4.0 as the {ROLES[older]}, wrong node at the {ROLES[wrong]}: {problem}" for problem in problems]


def first_attestations_ms(programs: str, validators: int) -> list[float]:
    """For each epoch, the time from the head event to the first attestation's arrival."""
    os.environ["HOLDFAST_BIN"] = programs
    with SimulatedRun("split-guard") as run:
        site = SplitPair(run, validators=validators)
        for node in 0, 1:
            site.chain.faults(node, latency_ms=REQUEST_MS)
        latencies = []
        for epoch in range(1, EPOCHS + 1):
            for slot in range(32 * epoch, 32 * epoch + 32):
                site.until(slot + 1)
                if http_json.get(f"{site.chain.admin}/attestations?slot={START + slot}")["due"]:
                    latencies.append(site.chain.acceptance_ms(START + slot)[0])
                    break
        return latencies


def prove() -> dict[str, Any]:
    cases = list(itertools.product((0, 1), repeat=2))
    releases = os.path.dirname(program("holdfast-host")), os.environ["HOLDFAST_OLDER_BIN"]
    with concurrent.futures.ProcessPoolExecutor(len(cases)) as pool:
        problems = [problem for run in [pool.submit(mixed_split, *case) for case in cases] for problem in run.result()]
        rows = []
        for validators in 32, 1:
            ours, older = (run.result() for run in [pool.submit(first_attestations_ms, programs, validators) for programs in releases])
            rows.append([validators, *(round(summary(values)) for values in (ours, older) for summary in (statistics.median, max))])
            if statistics.median(ours) > statistics.median(older) or max(ours) > max(older):
                problems.append(f"with {validators} validators, the first attestations took {ours} ms instead of {older}")
    return {"proof": "split-guard", "holds": not problems, "splits": len(cases), "latency_ms": rows, "problems": problems}


def main() -> int:
    argparse.ArgumentParser(prog="scripts/prove split-guard", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter).parse_args()
    return int(conclude("split-guard", prove))


if __name__ == "__main__":
    sys.exit(main())
