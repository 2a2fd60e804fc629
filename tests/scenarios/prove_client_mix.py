"""Checks all duties with every simulated consensus client, alone and mixed, from a cold start and across forks.

The simulator's beacon nodes imitate Teku, Lighthouse, Prysm, Nimbus, Lodestar and Grandine. Each scenario has its own chain on
which other validators attest. Holdfast starts in the third epoch with doppelganger detection on, and performs all duties until
two epochs after a fork. First each client runs alone, then in sets of three that cover every pair of clients. Then the nodes of
each set are upgraded one at a time to releases that support the fork, while the primary is killed and the secondary takes over.

It passes if every duty was performed correctly, no included duty was reported as missed, no unexpected warning was logged, and
nothing is slashable.
"""
import argparse
import itertools
import os
import sys
import time

from harness.client_mix import EARLIER, ClientMixRun, Scenario
from harness.pair_rig import run_rigs
from harness.proof import conclude

CLIENTS = ("teku", "lighthouse", "prysm", "nimbus", "lodestar", "grandine")
# Every pair of clients occurs in one of these sets.
MIXTURES = tuple(tuple(CLIENTS[index] for index in indices)
                 for indices in ((0, 1, 2), (0, 1, 3), (0, 4, 5), (1, 4, 5), (2, 3, 4), (2, 3, 5)))


def arguments():
    parser = argparse.ArgumentParser(prog="scripts/prove makes", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--slot-ms", type=int, default=3000)
    parser.add_argument("--at-once", type=int, default=4, help="chains to run in parallel (default 4)")
    parser.add_argument("--only", default="", help="run only scenarios whose name contains this text")
    parser.add_argument("--every-order", action="store_true",
                        help="upgrade each set of clients in every order: 72 scenarios instead of 12")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--list", action="store_true", help="list the scenarios and exit")
    parser.add_argument("--json", action="store_true", help="print only the JSON line")
    parser.add_argument("--keep-logs", action="store_true", help="keep the programs' logs")
    options = parser.parse_args()
    if options.slot_ms < 1000 or options.at_once < 1:
        parser.error("--slot-ms must be at least 1000, --at-once at least 1")
    options.scenarios = [scenario for scenario in scenarios(options.every_order) if options.only in scenario.name]
    if not options.scenarios:
        parser.error(f"no scenario name contains '{options.only}'; see --list")
    return options


def scenarios(every_order: bool) -> list[Scenario]:
    """All scenarios: cold starts before Gloas, then upgrades before each fork, with each set in one or all of the six
    orders."""
    # No Grandine release supports Gloas.
    cold = [Scenario(clients, "fulu" if clients == ("grandine",) else "gloas") for clients in (*((client,) for client in CLIENTS), *MIXTURES)]
    orders = list(itertools.permutations(range(3)))
    upgrades = list(itertools.product(MIXTURES, orders) if every_order else zip(MIXTURES, orders))
    return cold + [Scenario(clients, fork, order) for fork in EARLIER for clients, order in upgrades]


def work(run, say, scenario, slot_ms, seed):
    """Runs one scenario in its own process."""
    figures = ClientMixRun(run, scenario, slot_ms, seed).go()
    if figures["problems"]:
        run.keep()
    say("figures", figures)


def prove(options):
    started, load = time.time(), os.getloadavg()[0]
    results, problems = [], []

    def hear(kind, name, content):
        if kind == "figures":
            results.append(content)
            if not options.json:
                print(describe(content), flush=True)

    for first in range(0, len(options.scenarios), options.at_once):
        # Names are short because a control socket's path is limited to 107 characters.
        scenarios_now = {f"makes{first + number}": scenario for number, scenario in enumerate(options.scenarios[first:first + options.at_once])}
        rigs = {name: (scenario, options.slot_ms, options.seed) for name, scenario in scenarios_now.items()}
        for name, problem in run_rigs(work, rigs, hear, options.keep_logs).items():
            problems.append(f"{scenarios_now[name].name}: {problem}")
            if not options.json:
                print(f"{problems[-1]}: FAILED", flush=True)
    problems += [f"{result['name']}: {problem}" for result in results for problem in result["problems"]]
    return {"proof": "makes", "holds": not problems and len(results) == len(options.scenarios), "slot_ms": options.slot_ms,
            "seed": options.seed, "scenes": results, "problems": problems[:40], "load_before": round(load, 2),
            "took_seconds": round(time.time() - started)}


def describe(figures):
    """A readable summary of one scenario's results."""
    kinds = ", ".join(f"{count} {kind}" for kind, count in sorted(figures["kinds"].items()))
    line = f"{figures['name']}: {figures['slots']} slots, {figures['attestations']} attestations, {kinds}"
    return line + "".join(f"\n    FAILED: {problem}" for problem in figures["problems"][:8])


def main():
    options = arguments()
    if options.list:
        print("\n".join(scenario.name for scenario in options.scenarios))
        return 0
    return conclude("makes", lambda: prove(options), f"to repeat one scenario: scripts/prove makes --seed {options.seed} --only NAME")


if __name__ == "__main__":
    sys.exit(main())
