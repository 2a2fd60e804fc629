"""Measures the processor time of the commands whose cost can grow with the number of keys, and of a restart of the primary.

`holdfast setup` installs one machine on the simulated chain, and the commands run while it attests. A command's figure is its own
processor time, without that of the instance that answers it. A restart counts until the primary is ready.

Exits 0 only if every command succeeds, nothing is slashable, and each median is within 1.5 times the baseline release's.
"""
import argparse
import functools
import pathlib
import resource
import signal
import sys

from harness import http_json
from harness.baseline import Samples, compare
from harness.processes import Run, program, run_program, wait_until
from harness.proof import conclude
from harness.rig import FINALIZING, start_rig

from cli.setup.machine import FEE_RECIPIENT, LONG, Machine

SLOT_MS = 6000


def cpu_seconds_of(argv: list[object]) -> float:
    def total() -> float:
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
        return usage.ru_utime + usage.ru_stime

    before = total()
    run_program(argv, LONG, check=True)
    return total() - before


def commands(machine: Machine, key: str, number: int) -> dict[str, list[object]]:
    """`number` counts the rounds, so that each one changes the setting and writes new exits."""
    holdfast, keystores = program("holdfast"), machine.settings("keystores")
    return {
        "`status`": [holdfast, "status", "--socket", machine.socket()],
        "`set` for one key": machine.argv("set", "--yes", "--validators", key, "--graffiti", f"round {number}"),
        "`check`": machine.argv("check"),
        "`validators`": [holdfast, "validators", "--socket", machine.socket()],
        "`keys list`": [holdfast, "keys", "list", "--keystores", keystores],
        "`exit --all`": [holdfast, "exit", "--all", "--yes", "--keystores", keystores, "--output", machine.path(f"exits-{number}/")],
    }


def restart(run: Run, machine: Machine) -> tuple[float, float]:
    """Returns the new primary's processor time in seconds and its peak memory in MB."""
    def is_ready() -> bool:
        try:
            return bool(http_json.request("GET", f"http://127.0.0.1:{machine.status_port}/readyz")[0] == 200)
        except http_json.HttpError:
            return False

    machine.stop("primary")
    primary = run.start("primary", [program("holdfast-primary"), "--config", machine.settings("primary.toml")])
    pathlib.Path(machine.path("run", "holdfast", "primary.pid")).write_text(f"{primary.pid}\n")
    wait_until(is_ready, LONG, "the primary to be ready", describe=primary.last_lines)
    return primary.cpu_seconds(), primary.rss_bytes(peak=True) / 1e6


def measure(count: int, rounds: int, samples: Samples) -> None:
    with Run("command-costs") as run:
        rig = start_rig(run, validators=count, nodes=1, members=0, slot_ms=SLOT_MS, sim_options=FINALIZING)
        machine, clock = Machine(run), rig.chain.time
        try:
            machine.holdfast("setup", "--yes", "--beacon-nodes", rig.chain.nodes[0], "--keystores", rig.keystores,
                             "--fee-recipient", FEE_RECIPIENT, "--slashing-protection-file", "none", *machine.ports())
            # A restart skips the doppelganger wait only for keys that this installation has signed with.
            clock.wait_slot(clock.first_slot(clock.epoch_of(clock.slot()) + 2))
            key = rig.chain.public_keys()[0]
            for number in range(rounds):
                for name, argv in commands(machine, key, number).items():
                    samples.add(f"{count:,} keys: {name}, s", cpu_seconds_of(argv))
            for _ in range(rounds):
                cpu, memory = restart(run, machine)
                samples.add(f"{count:,} keys: restart, s", cpu)
                samples.add(f"{count:,} keys: peak memory after it, MB", memory)
        finally:
            machine.end(signal.SIGKILL)
        if rig.chain.totals([]).slashable:
            samples.problems.append("slashable messages")
            run.keep()


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/prove command-costs", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("keys", type=int, nargs="*", default=[100, 10_000], help="numbers of keys (default 100 and 10,000)")
    parser.add_argument("--rounds", type=int, default=5, help="samples of each figure (default 5)")
    options = parser.parse_args()
    steps = [functools.partial(measure, count, options.rounds) for count in options.keys]
    return conclude("command-costs", lambda: compare(*steps))


if __name__ == "__main__":
    sys.exit(main())
