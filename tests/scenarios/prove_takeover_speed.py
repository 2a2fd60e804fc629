"""Measures how long a pair of real processes has no instance on duty after the primary is killed or frozen, and how long a
planned handover back takes.

The pair has 256 validators, three beacon nodes and a 3-of-4 quorum. The faults are spread over the slot. It passes if every
attestation is included, nothing is slashable, and the median after a freeze is within 1.5 times the baseline release's. The
median after a kill is a few scheduler time slices, so its limit is a fixed 0.1 s. A handover waits for the slot's duties, and
has no limit.
"""
import argparse
import sys
import time

from harness.baseline import Samples, compare
from harness.pair import ON_DUTY, first_move
from harness.processes import Run
from harness.proof import conclude
from harness.rig import start_rig
from harness.slot_book import SlotBook

VALIDATORS = 256
FAULTS = ("Primary killed, s", "Primary frozen, s")
FAILBACK = "`holdfast failback`, s"
LIMITS = {FAULTS[0]: 0.1, FAILBACK: None}


def measure(options: argparse.Namespace, samples: Samples) -> None:
    with Run("takeover-speed", keep=options.keep_logs) as run:
        rig = start_rig(run, validators=VALIDATORS, slot_ms=options.slot_ms, block_at=1 / 6)
        chain, pair = rig.chain, rig.start_pair(secondary_options=["--failback", "manual"])
        book = SlotBook(chain, max(1, chain.time.slot() + 1))
        for number in range(options.rounds):
            for fault, begin, end in zip(FAULTS, (pair.primary.kill, lambda: pair.primary.process.pause()),
                                         (pair.primary.start, lambda: pair.primary.process.resume()), strict=True):
                book.sleep_to_slot(chain.time.slot() + 2, (number + 0.5) / options.rounds)
                began = time.time()
                begin()
                pair.secondary.wait_state(ON_DUTY)
                # The status has whole milliseconds.
                samples.add(fault, first_move(pair.secondary.status(), began - 0.001, ON_DUTY).when - began)
                end()
                pair.wait_primary_standby()
                samples.add(FAILBACK, pair.hand_over(pair.primary))
                pair.wait_armed()
        book.close(chain.time.slot())
        samples.problems += [entry.describe() for entry in book.entries.values() if entry.missing]
        if chain.totals([]).slashable:
            samples.problems.append("slashable messages")
        if samples.problems:
            run.keep()


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/prove takeover-speed", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=50, metavar="N", help="kills, and as many freezes (default 50)")
    parser.add_argument("--slot-ms", type=int, default=4000, metavar="MS", help="length of a slot (default 4000)")
    parser.add_argument("--keep-logs", action="store_true", help="keep the programs' logs")
    options = parser.parse_args()
    if options.rounds < 1:
        parser.error("--rounds must be at least 1")
    return int(conclude("takeover-speed", lambda: compare(lambda samples: measure(options, samples), limits=LIMITS)))


if __name__ == "__main__":
    sys.exit(main())
