"""Measures what one instance costs with more and more validators, over one full epoch of the simulator's mainnet profile, with
three beacon nodes and a 3-of-4 quorum. Slots last 3 s, and 12 s with more than 20,000 validators.

  ready_s      from exec until /readyz, with cheap keystores that are read from the disk, and no doppelganger check; always on a
               chain with 12 s slots, because the simulator scales its response times with the slot
  latency_ms   from a slot's first head event to the arrival of its last attestation; it includes the nodes' simulated delays
  cpu_s        the instance's processor time in the epoch
  memory_mb    its peak resident memory
  requests     its requests to all beacon nodes in the epoch, and sent_mb their bodies

Exits 0 only if every attestation is included, nothing is slashable, and no figure grows faster than the number of validators.
"""
import argparse
import itertools
import os
import re
import statistics
import sys
import time
from typing import Any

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
    parser.add_argument("validators", nargs="*", type=int, default=[1000, 10_000, 100_000], help="default: 1000 10000 100000")
    parser.add_argument("--keep-logs", action="store_true")
    options = parser.parse_args()
    if not all(1000 <= count <= 1_000_000 for count in options.validators):
        parser.error("each number of validators must be from 1000 to 1000000")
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


def start(run: Run, validators: int, slot_ms: int) -> tuple[Chain, Primary, float]:
    """Also returns the seconds until the instance was ready."""
    lead = 2 + 2 * validators // slot_ms  # slots for the start; new keys attest from the next epoch on
    rig = start_rig(run, validators=validators, mainnet_slot=MAINNET_EPOCH_START - lead, slot_ms=slot_ms, block_at=None, genesis_delay_ms=5000)
    evict_from_page_cache(rig.keystores)
    begun = time.monotonic()
    primary = Primary(run, rig.chain.nodes, rig.keystores, rig.cluster, ["--fee-recipient", FEE_RECIPIENT, *NO_DETECTION])
    primary.wait_ready(timeout=120 + validators / 100)
    return rig.chain, primary, time.monotonic() - begun


def measure(run: Run, validators: int) -> Figures:
    slot_ms = MAINNET_SLOT_MS if validators > 20_000 else 3000
    chain, primary, ready = start(run, validators, slot_ms)
    epoch = chain.time.epoch_of(max(chain.time.slot(), MAINNET_EPOCH_START - 1)) + 1
    slots = range(chain.time.first_slot(epoch), chain.time.first_slot(epoch + 1))
    chain.time.wait_slot(slots.start)
    before = usage(primary)
    chain.time.wait_slot(slots.stop)
    used = {name: round(value - before[name], 2) for name, value in usage(primary).items()}
    chain.time.wait_slot(slots.stop + 2, 0.9)
    latencies = [arrivals[1] for arrivals in map(chain.acceptance_ms, slots) if arrivals]
    score = chain.totals([epoch])
    return {"validators": validators, "slot_ms": slot_ms, "ready_s": round(ready, 1), **used,
            "latency_ms": round(statistics.median(latencies)), "memory_mb": round(primary.process.rss_bytes(peak=True) / 1e6),
            "due": score.due, "missed": score.due - score.included, "slashable": score.slashable}


def prove(options: argparse.Namespace) -> Figures:
    sizes = []
    for validators in sorted(options.validators):
        with Run(f"footprint-{validators}", keep=options.keep_logs) as run:
            sizes.append(measure(run, validators))
        if sizes[-1]["slot_ms"] != MAINNET_SLOT_MS:
            with Run(f"footprint-start-{validators}", keep=options.keep_logs) as run:
                sizes[-1]["ready_s"] = round(start(run, validators, MAINNET_SLOT_MS)[2], 1)
        print(sizes[-1], flush=True)
    too_fast = [f"{name} from {small['validators']:,} to {large['validators']:,} validators"
                for small, large in itertools.pairwise(sizes) for name in COSTS
                if large[name] * small["validators"] > small[name] * large["validators"]]
    complete = all(size["due"] > 0 and size["missed"] == size["slashable"] == 0 for size in sizes)
    return {"proof": "footprint", "holds": complete and not too_fast, "sizes": sizes, "grows_too_fast": too_fast}


def main() -> int:
    options = arguments()
    code: int = conclude("footprint", lambda: prove(options))
    return code


if __name__ == "__main__":
    sys.exit(main())
