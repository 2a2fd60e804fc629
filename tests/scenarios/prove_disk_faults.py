"""Real processes on one or two cores, installed by `holdfast setup`, with a faulty disk or a blocked log on one machine.

In a pair with a witness, the fault strikes each of the three machines in turn. At most three slots may lose an attestation, and
the operator must get one warning, which names the fault and the machine. A witness's blocked log causes no warning. A single
machine must say that its validators are not working if they lose more. tests/harness/faulty_disk.c describes the faults.

A case is FAULT:DUTY:CORES. FAULT is hung, slow, full, read-only or log. DUTY is the instance on duty, primary or secondary, or
else single. By default, each fault runs with either instance on duty, once on one core and once on two. The cases run at the
same time, and take about five minutes.
"""

import argparse
import concurrent.futures
import itertools
import json
import os
import subprocess
import sys
from typing import Any

from harness.cluster import ROOT
from harness.faulty_disk import FAULTS
from harness.proof import conclude

CASE_SCRIPT = os.path.join(ROOT, "tests", "cli", "setup", "disk_fault_case.py")
DUTIES = ("primary", "secondary")
ALL_CASES = [
    f"{fault}:{duty}:{cores}"
    for fault, duty, cores in [
        *itertools.product(FAULTS, DUTIES, (1, 2)),
        *itertools.product(("hung", "slow"), ["single"], (1, 2)),
    ]
]
DEFAULT_CASES = [
    *(
        f"{fault}:{duty}:{(i + j) % 2 + 1}"
        for i, fault in enumerate(FAULTS)
        for j, duty in enumerate(DUTIES)
    ),
    "hung:single:1",
    "slow:single:2",
]


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="scripts/prove disk-faults",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument(
        "cases", nargs="*", metavar="CASE", help="such as hung:primary:1"
    )
    parser.add_argument("--all", action="store_true", help="run every combination")
    parser.add_argument(
        "--jobs",
        type=int,
        default=len(DEFAULT_CASES),
        metavar="N",
        help="cases at a time (default %(default)s)",
    )
    options = parser.parse_args()
    for case in set(options.cases) - set(ALL_CASES):
        parser.error(f"unknown case {case}")
    options.cases = options.cases or (ALL_CASES if options.all else DEFAULT_CASES)
    return options


def run_case(number: int, case: str) -> list[dict[str, Any]]:
    done = subprocess.run(
        [sys.executable, CASE_SCRIPT, *case.split(":"), str(number)],
        stdout=subprocess.PIPE,
        text=True,
        check=False,
    )
    results = (
        json.loads(done.stdout)
        if done.returncode == 0
        else [{"holds": False, "lost_slots": 0, "error": "the case did not finish"}]
    )
    for result in results:
        print(
            f"{'passed' if result['holds'] else 'FAILED'}: {case} {json.dumps(result)}",
            file=sys.stderr,
            flush=True,
        )
    return [{"case": case, **result} for result in results]


def prove(options: argparse.Namespace) -> dict[str, Any]:
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        results = list(
            itertools.chain.from_iterable(
                pool.map(run_case, itertools.count(), options.cases)
            )
        )
    failed = sorted({result["case"] for result in results if not result["holds"]})
    return {
        "proof": "disk-faults",
        "holds": not failed,
        "faults": len(results),
        "failed": failed,
        "lost_slots_max": max(
            (
                result["lost_slots"]
                for result in results
                if ":single:" not in result["case"]
            ),
            default=0,
        ),
    }


if __name__ == "__main__":
    OPTIONS = arguments()
    sys.exit(conclude("disk-faults", lambda: prove(OPTIONS)))
