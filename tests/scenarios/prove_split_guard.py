"""Compares the rule for chain splits with that of 0.4.0 (commit 8e54cabd).

Splits, as real processes: one instance runs 0.4.0, in either role, and either node follows an invalid branch with 75 % of the stake.
Both instances must report the hold. The older one is then upgraded, and all stake joins the invalid branch. No attestation may have
a source of that branch. The same must hold if both instances and all protectors run 0.4.0, and are upgraded during the hold in the
order of docs/operate/upgrade.md.

Latency, in virtual time: a healthy pair of each release attests for ten epochs, with 32 validators and with one. Every request to
a beacon node takes 10 ms, so the figures count the requests that an epoch's first attestation waits for. They must not have risen.
"""
import argparse
import concurrent.futures
import itertools
import os
import pathlib
import statistics
import sys
import unittest.mock
from typing import Any

from harness import http_json
from harness.cluster import START_TIMEOUT, Instance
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


def upgrade_protector(run: Run, name: str) -> None:
    process = next(process for process in run.processes if process.name == name)
    process.stop()
    options = [word for word in process.argv[1:] if word != "--init"]
    run.start(name, [program("holdfast-protector"), *options]).wait_line("now voting|voting: ", START_TIMEOUT)


def unreported_holds(site: SplitPair, when: str) -> list[str]:
    return [f"the {one.name} reports no hold {when}" for one in site.pair.both if "HELD" not in one.status()["verdict"]["signing_text"]]


def judge_sources(site: SplitPair, sources: list[int | None]) -> list[str]:
    return [f"sources of the attestations: {sources}"] if not sources or EPOCH in sources or site.chain.totals([]).slashable else []


def mixed_split(older: int, wrong: int) -> list[str]:
    """The problems. The arguments are places in ROLES."""
    with Run(f"split-guard-{older}-{wrong}") as run:
        site = SplitPair(run, SLOT_MS)
        instances, name = site.pair.both, "holdfast-" + ROLES[older]
        restart_as(instances[older], os.path.join(os.environ["HOLDFAST_OLDER_BIN"], name))
        site.until(12)
        site.split(wrong)
        sources = site.sources(32, 36)
        problems = unreported_holds(site, "before the upgrade")
        restart_as(instances[older], program(name))
        set_branch(site.chain, 1, participation=100)
        sources += site.sources(37, 46)
        problems += unreported_holds(site, "after the upgrade") + judge_sources(site, sources)
        if problems:
            run.keep()
        return [f"0.4.0 as the {ROLES[older]}, wrong node at the {ROLES[wrong]}: {problem}" for problem in problems]


def upgraded_split(wrong: int) -> list[str]:
    """The problems of a pair that is upgraded as a whole. `wrong` is a place in ROLES."""
    with Run(f"split-guard-pair-{wrong}") as run:
        older = pathlib.Path(run.path("older"))
        older.mkdir()
        for name in "holdfast-protector", "holdfast-primary", "holdfast-secondary":
            (older / name).symlink_to(pathlib.Path(os.environ["HOLDFAST_OLDER_BIN"], name).resolve())
        (older / "holdfast-sim").symlink_to(os.path.abspath(program("holdfast-sim")))
        with unittest.mock.patch.dict(os.environ, HOLDFAST_BIN=str(older)):
            site = SplitPair(run, SLOT_MS)
        site.until(12)
        site.split(wrong)
        site.until(36)
        problems = unreported_holds(site, "before the upgrade")
        for name, instance in ("p3", None), ("p2", site.pair.secondary), ("p1", site.pair.primary):
            upgrade_protector(run, name)
            if instance:
                restart_as(instance, program("holdfast-" + instance.name))
        set_branch(site.chain, 1, participation=100)
        sources = site.sources(32, site.chain.time.slot() - START + 10)
        problems += unreported_holds(site, "after the upgrade") + judge_sources(site, sources)
        if problems:
            run.keep()
        return [f"a pair of 0.4.0, wrong node at the {ROLES[wrong]}: {problem}" for problem in problems]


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
    with concurrent.futures.ProcessPoolExecutor(len(cases) + len(ROLES)) as pool:
        splits = [pool.submit(mixed_split, *case) for case in cases] + [pool.submit(upgraded_split, wrong) for wrong in range(len(ROLES))]
        problems = [problem for run in splits for problem in run.result()]
        rows = []
        for validators in 32, 1:
            ours, older = (run.result() for run in [pool.submit(first_attestations_ms, programs, validators) for programs in releases])
            rows.append([validators, *(round(summary(values)) for values in (ours, older) for summary in (statistics.median, max))])
            if statistics.median(ours) > statistics.median(older) or max(ours) > max(older):
                problems.append(f"with {validators} validators, the first attestations took {ours} ms instead of {older}")
    return {"proof": "split-guard", "holds": not problems, "splits": len(cases), "upgraded_pairs": len(ROLES),
            "latency_ms": rows, "problems": problems}


def main() -> int:
    argparse.ArgumentParser(prog="scripts/prove split-guard", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter).parse_args()
    return int(conclude("split-guard", prove))


if __name__ == "__main__":
    sys.exit(main())
