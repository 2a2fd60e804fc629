"""Measures what one instance costs with more and more validators, from the start of an epoch of the simulator's mainnet profile,
with 12 s slots, three beacon nodes and a 3-of-4 quorum.

  ready_s      from exec until /readyz, with cheap keystores that are read from the disk, and no doppelganger check
  latency_ms   from a slot's first head event to the arrival of its last attestation; it includes the nodes' simulated delays
  cpu_s        the instance's processor time in the measured slots
  memory_mb    its peak resident memory
  requests     its requests to all beacon nodes in the measured slots, and sent_mb their bodies

Exits 0 only if every attestation is included, nothing is slashable, and each cost per key at the largest size is within 1.5
times that at the next smaller one.
"""
import argparse
import os
import re
import statistics
import sys
import time
from typing import Any

from harness.baseline import Samples, judge
from harness.cluster import Chain, Primary
from harness.processes import Run
from harness.proof import conclude
from harness.rig import FEE_RECIPIENT, MAINNET_EPOCH_START, NO_DETECTION, start_rig

Figures = dict[str, Any]
MAINNET_SLOT_MS = 12_000
COSTS = ("ready_s", "latency_ms", "cpu_s", "memory_mb", "requests", "sent_mb")


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove footprint", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("validators", nargs="*", type=int, default=[10_000, 100_000], help="default: 10000 100000")
    parser.add_argument("--slots", type=int, default=32, choices=range(1, 33), metavar="N", help="slots to measure (default and at most 32)")
    parser.add_argument("--keep-logs", action="store_true")
    options = parser.parse_args()
    if not all(1000 <= count <= 1_000_000 for count in options.validators):
        parser.error("each number of validators must be from 1000 to 1000000")
    if len(set(options.validators)) < 2:
        parser.error("give at least two different numbers of validators")
    return options


def usage(primary: Primary) -> dict[str, float]:
    """The instance's totals since its start."""
    metrics = primary.metrics()

    def total(name: str) -> float:
        return sum(map(float, re.findall(rf'^{name}\{{.*service_type="beacon_node".*\}} (\S+)$', metrics, re.MULTILINE)))

    return {"cpu_s": primary.process.cpu_seconds(), "requests": total("requests_total"),
            "sent_mb": total("transmit_bytes_total") / 1e6}


def evict_from_page_cache(folder: str) -> None:
    """Otherwise the kernel may keep a small key folder in memory, but not a large one."""
    os.sync()  # only clean pages can be evicted
    for parent, _, names in os.walk(folder):
        for name in names:
            with open(os.path.join(parent, name), "rb", buffering=0) as file:
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def start(run: Run, validators: int) -> tuple[Chain, Primary, float]:
    """Also returns the seconds until the instance was ready."""
    lead = 2 + 3 * validators // (2 * MAINNET_SLOT_MS)  # slots for the start; new keys attest from the next epoch on
    rig = start_rig(run, validators=validators, mainnet_slot=MAINNET_EPOCH_START - lead, slot_ms=MAINNET_SLOT_MS, block_at=None,
                    genesis_delay_ms=5000)
    evict_from_page_cache(rig.keystores)
    begun = time.monotonic()
    primary = Primary(run, rig.chain.nodes, rig.keystores, rig.cluster, ["--fee-recipient", FEE_RECIPIENT, *NO_DETECTION])
    primary.wait_ready(timeout=120 + validators / 100)
    return rig.chain, primary, time.monotonic() - begun


def measure(run: Run, validators: int, slot_count: int) -> Figures:
    chain, primary, ready = start(run, validators)
    epoch = chain.time.epoch_of(max(chain.time.slot(), MAINNET_EPOCH_START - 1)) + 1
    slots = range(chain.time.first_slot(epoch), chain.time.first_slot(epoch) + slot_count)
    chain.time.wait_slot(slots.start)
    before = usage(primary)
    chain.time.wait_slot(slots.stop)
    used = {name: round(value - before[name], 2) for name, value in usage(primary).items()}
    chain.time.wait_slot(slots[-1] + 2, 0.9)
    latencies = [arrivals[1] for arrivals in map(chain.acceptance_ms, slots) if arrivals]
    scores = [chain.slot_totals(slot) for slot in slots]
    return {"validators": validators, "ready_s": round(ready, 1), **used,
            "latency_ms": round(statistics.median(latencies)), "memory_mb": round(primary.process.rss_bytes(peak=True) / 1e6),
            "due": sum(score.due for score in scores), "missed": sum(score.due - score.included for score in scores),
            "slashable": chain.totals([]).slashable}


def judge_growth(sizes: list[Figures]) -> Figures:
    small, large = (Samples({f"{name} per key": [size[name] / size["validators"]] for name in COSTS}) for size in sizes[-2:])
    large.problems = [f"{size['validators']:,} validators: missed or slashable attestations"
                      for size in sizes if not size["due"] or size["missed"] or size["slashable"]]
    return {**judge(large, small), "sizes": sizes}


def prove(options: argparse.Namespace) -> Figures:
    sizes = []
    for validators in sorted(set(options.validators)):
        with Run(f"footprint-{validators}", keep=options.keep_logs) as run:
            sizes.append(measure(run, validators, options.slots))
        print(sizes[-1], flush=True)
    return judge_growth(sizes)


def main() -> int:
    options = arguments()
    code: int = conclude("footprint", lambda: prove(options))
    return code


if __name__ == "__main__":
    sys.exit(main())
