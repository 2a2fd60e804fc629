"""Measures the longest event loop iteration in a running pair that proposes a block with many blobs in every slot.

The chain is the simulator's mainnet profile with three JSON-only beacon nodes, and the run crosses an epoch boundary. A
preloaded library (loop_turns.c) times each iteration. The verdict uses the loop thread's CPU time, which other processes hardly
affect. Wall time also includes waiting for a CPU, so it is meaningful only on an idle machine.
"""
import argparse
import os
import subprocess
import sys
from typing import Any
from unittest import mock

from harness.processes import ProcessError, Run
from harness.proof import conclude
from harness.rig import FEE_RECIPIENT, MAINNET_EPOCH_START, NO_DETECTION, start_rig

LIMIT_MS = 20.0


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove loop-stall", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--slots", type=int, default=8, metavar="N", help="slots to measure, 12 s each (default 8)")
    parser.add_argument("--blobs", type=int, default=72, metavar="N", help="blobs per block (default 72)")
    parser.add_argument("--validators", type=int, default=1000, metavar="N", help="keys of the pair (default 1000)")
    parser.add_argument("--ssz", action="store_true", help="let the beacon nodes support SSZ too")
    parser.add_argument("--keep-logs", action="store_true", help="keep the programs' logs and the list of iterations")
    options = parser.parse_args()
    if options.slots < 1:
        parser.error("--slots must be at least 1")
    return options


def preload(run: Run) -> dict[str, str]:
    """Builds the timing library and returns the environment variables that preload it."""
    library = run.path("loop_turns.so")
    source = os.path.join(os.path.dirname(os.path.abspath(__file__)), os.pardir, "harness", "loop_turns.c")
    subprocess.run(["cc", "-O2", "-shared", "-fPIC", "-o", library, source, "-ldl"], check=True)
    return {"LD_PRELOAD": library, "HOLDFAST_LOOP_TURNS": run.path("turns")}


def longest_turns(path: str, pid: int, since: float) -> dict[str, float]:
    with open(path, encoding="utf-8") as file:
        rows = [[float(word) for word in line.split()] for line in file]
    if not any(row[0] == pid for row in rows):
        raise ProcessError(f"no loop iteration of process {pid} was measured: is the program linked statically?")
    turns = [(wall, cpu) for process, ended, wall, cpu in rows if process == pid and ended >= since]
    return {"cpu_ms": max((cpu for _, cpu in turns), default=0), "wall_ms": max((wall for wall, _ in turns), default=0),
            "turns_over_limit": sum(cpu > LIMIT_MS for _, cpu in turns)}


def prove(options: argparse.Namespace) -> dict[str, Any]:
    with Run("loop-stall", keep=options.keep_logs) as run:
        environment = preload(run)
        rig = start_rig(run, mainnet_slot=MAINNET_EPOCH_START - 2 - options.slots // 2, block_at=None, validators=options.validators,
                        proposals_of_ours=1, sim_options=["--blobs", options.blobs, "--builder-every", 0], members=3, quorum=2,
                        primary_options=["--fee-recipient", FEE_RECIPIENT, *NO_DETECTION])
        chain = rig.chain
        for node in range(rig.nodes):
            chain.faults(node, json_only=not options.ssz)
        with mock.patch.dict(os.environ, environment):
            pair = rig.start_pair()
        # Keys without slashing-protection data sign no block up to the slot after their first start.
        first = max(chain.time.slot() + 1, chain.info["start_slot"]) + 1
        chain.time.wait_slot(first + options.slots, 0.6)
        proposals = chain.kinds(range(first, first + options.slots))["proposal"]
        turns = {instance.name: longest_turns(run.path("turns"), instance.process.pid, chain.time.start_of(first))
                 for instance in pair.both}
        holds = proposals.accepted == options.slots and not any(each["turns_over_limit"] for each in turns.values())
        return {"holds": holds, "limit_ms": LIMIT_MS, "blobs": options.blobs, "encoding": "ssz" if options.ssz else "json",
                "proposals": proposals.figures(), "missed": proposals.missed, "longest_turn": turns}


def main() -> int:
    options = arguments()
    code: int = conclude("loop-stall", lambda: prove(options))
    return code


if __name__ == "__main__":
    sys.exit(main())
