"""Runs generated configurations and operator actions with real processes, and judges them by the chain and by what users see.

    scripts/prove operators                                  # 200 sequences; stops at the first failure and shrinks it
    scripts/prove operators --first 41 --count 20 --keep-going
    scripts/prove operators --replay 'seed=3 keys=api install grow:interrupted failover'

docs/develop/scenarios.md describes the steps, the properties and their allowances.
"""
import argparse
import collections
import concurrent.futures
import os
import shlex
import shutil
import sys
import threading
import time
from collections.abc import Callable

from harness.operators import run, sequence
from harness.operators.run import Result
from harness.operators.sequence import Sequence
from harness.processes import ProcessError
from harness.proof import conclude

START_GAP_SECONDS = 3  # between the starts of two sequences: setting up costs the most processor time


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove operators", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--first", type=int, default=1, metavar="SEED", help="the first seed (default 1)")
    parser.add_argument("--count", type=int, default=200, metavar="N", help="number of sequences (default 200)")
    parser.add_argument("--jobs", type=int, default=8 * (os.cpu_count() or 1), metavar="N",
                        help="sequences at once (default 8 for each processor)")
    parser.add_argument("--keep-going", action="store_true", help="run all sequences, and shrink no failure")
    parser.add_argument("--replay", action="append", metavar="SEQUENCE", help="run this sequence or seed, and keep its logs")
    parser.add_argument("--shrink", action="store_true", help="with --replay: shrink the first failure")
    parser.add_argument("--older-bin", type=os.path.abspath, default=os.environ.get("HOLDFAST_OLDER_BIN") or None, metavar="DIR",
                        help="programs of an older version; some sequences install those and upgrade")
    parser.add_argument("--slot-ms", type=int, default=run.SLOT_MS, metavar="MS",
                        help=f"length of a slot, at least and by default {run.SLOT_MS}")
    parser.add_argument("--reruns", type=int, default=2, metavar="N", help="further runs of a starved sequence (default 2)")
    parser.add_argument("--list", action="store_true", help="print the sequences and run nothing")
    options = parser.parse_args()
    try:
        options.sequences = [sequence.draw(int(text), bool(options.older_bin)) if text.isdigit() else sequence.parse(text)
                             for text in options.replay or map(str, range(options.first, options.first + options.count))]
    except ValueError as error:
        parser.error(str(error))
    if not options.older_bin and any(each.has("upgrade") for each in options.sequences):
        parser.error("an upgrade needs --older-bin")
    if options.slot_ms < run.SLOT_MS or options.jobs < 1 or not options.sequences:
        parser.error(f"--slot-ms must be at least {run.SLOT_MS}, and --jobs and --count at least 1")
    return options


def shrink(failure: Result, run_all: Callable[[list[Sequence]], list[Result]]) -> Result:
    """The simplest sequence found that violates the same property."""
    wanted = failure.violations[0].property
    while True:
        same = [result for result in run_all(list(sequence.simpler(failure.sequence)))
                if result.verdict == "failed" and result.violations[0].property == wanted]
        if not same:
            return failure
        failure = same[0]


class Runner:
    def __init__(self, options: argparse.Namespace) -> None:
        self._options = options
        self._start_lock = threading.Lock()
        self._stopping = threading.Event()
        self.starved_runs = 0
        self.cpu_seconds = 0.0

    def replay_command(self, result: Result) -> str:
        words = ["scripts/prove", "operators", "--replay", str(result.sequence)]
        if result.sequence.has("upgrade"):
            words += ["--older-bin", self._options.older_bin]
        if self._options.slot_ms != run.SLOT_MS:
            words += ["--slot-ms", str(self._options.slot_ms)]
        return shlex.join(words)

    def _report(self, result: Result) -> None:
        seconds, cpu_seconds = result.figures.get("seconds", 0), result.figures.get("cpu_seconds", 0)
        lines = [f"{result.verdict:8}{result.sequence}  ({seconds:.0f} s, {cpu_seconds:.1f} s of CPU)"]
        lines += [f"    {each.property}, slot {each.at:.0f}: {each.text}" for each in result.violations[:4]]
        lines += [f"    logs: {result.logs}"] * bool(result.logs)
        lines += [f"    {self.replay_command(result)}"] * (result.verdict != "passed")
        print("\n".join(lines), flush=True)

    def _run_one(self, one: Sequence, stop_at_failure: bool) -> Result | None:
        options, result = self._options, None
        for _ in range(1 + options.reruns):
            with self._start_lock:
                if self._stopping.wait(START_GAP_SECONDS):
                    break
            if result:
                shutil.rmtree(result.logs)
            result = run.run(one, options.older_bin or "", options.slot_ms, keep=bool(options.replay))
            self._report(result)
            self.cpu_seconds += result.figures.get("cpu_seconds", 0)
            if result.verdict != "starved":
                if stop_at_failure and result.verdict != "passed":
                    self._stopping.set()
                break
            self.starved_runs += 1
        return result

    def run_all(self, sequences: list[Sequence], stop_at_failure: bool = False) -> list[Result]:
        self._stopping.clear()
        with concurrent.futures.ThreadPoolExecutor(self._options.jobs) as pool:
            try:
                return [each for each in pool.map(lambda one: self._run_one(one, stop_at_failure), sequences) if each]
            except KeyboardInterrupt:
                run.interrupted.set()
                raise
            finally:
                self._stopping.set()


def prove(options: argparse.Namespace) -> dict[str, object]:
    if not run.can_isolate():
        raise ProcessError("cannot create user, network, mount and PID namespaces with unshare")
    runner, started = Runner(options), time.monotonic()
    results = runner.run_all(options.sequences, stop_at_failure=not options.keep_going and not options.replay)
    passed = [result for result in results if result.verdict == "passed"]
    figures: dict[str, object] = {
        "sequences": len(results), "passed": len(passed),
        **{verdict: [result.sequence.seed for result in results if result.verdict == verdict]
           for verdict in ("failed", "starved", "broken")},
        "starved_runs": runner.starved_runs,
        "option_pairs": len(sequence.all_pairs()), "option_pairs_met": len(sequence.pairs_met(each.sequence for each in passed)),
        "steps": dict(collections.Counter(step.kind for result in passed for step in result.sequence.steps)),
        **{name: sum(result.figures[name] for result in passed) for name in ("attestations", "blocks")},
        "cpu_seconds": round(runner.cpu_seconds), "seconds": round(time.monotonic() - started),
        "holds": len(passed) == len(options.sequences)}
    failure = next((result for result in results if result.verdict == "failed"), None)
    if failure and (options.shrink if options.replay else not options.keep_going):
        print(f"Shrinking {failure.sequence}", flush=True)
        smallest = shrink(failure, runner.run_all)
        print(f"Shrunk: {smallest.violations[0].text}\n    {runner.replay_command(smallest)}", flush=True)
    return figures


def main() -> int:
    options = arguments()
    if options.list:
        print(*options.sequences, sep="\n")
        return 0
    return int(conclude("operators", lambda: prove(options)))


if __name__ == "__main__":
    sys.exit(main())
