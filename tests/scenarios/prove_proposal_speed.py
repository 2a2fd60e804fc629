"""Measures block proposal latency on the simulator's mainnet profile, with three beacon nodes and a 3-of-4 quorum.

Each kind of block is proposed in SSZ and then in JSON. Per case, in milliseconds:
  arrival_ms  from the start of the slot until the chain accepts the block, including the simulated nodes' and builder's delays
  own_ms      from the first byte of the three simultaneous produce responses to the last byte of the first publish request
  limit_ms    a lower bound on own_ms: the same bytes over loopback, one quorum decision and one signature
released_early counts blocks for which a node took over a quarter of the slot, so that own_ms includes some of the simulator's
work; use longer slots then. The run passes if every block is on the chain in the expected form.
Times do not affect the exit code.
"""
import argparse
import functools
import statistics
import sys
from typing import Any

from harness.cluster import Chain, Primary
from harness.duty_limits import block_limit_ms, measure_parts
from harness.processes import Run, wait_until
from harness.proof import conclude
from harness.proposal_timer import Proposal, ProposalTimer, loopback_ms
from harness.rig import FEE_RECIPIENT, MAINNET_EPOCH_START, start_rig

BLOBS = {"typical": 7, "large": 70, "blinded": 7}
NODES, MEMBERS, QUORUM = 3, 4, 3
VALIDATORS = 64
SCORE_TIMEOUT = 60


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove proposal-speed", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--block", action="append", choices=list(BLOBS),
                        help="a local block with 7 or 70 blobs, or a builder's block; repeatable (default: all)")
    parser.add_argument("--slots", type=int, default=4, metavar="N", help="blocks to measure per case (default 4)")
    parser.add_argument("--slot-ms", type=int, default=4000, metavar="MS",
                        help="slot duration, which scales the simulated delays (default 4000; mainnet has 12000)")
    parser.add_argument("--keep-logs", action="store_true", help="keep the programs' logs")
    options = parser.parse_args()
    if options.slots < 1:
        parser.error("--slots must be at least 1")
    if not 3000 <= options.slot_ms <= 12000:
        parser.error("--slot-ms must be from 3000 to 12000")
    return options


def spread(times: list[float]) -> dict[str, float] | None:
    return {"p50": round(statistics.median(times), 1), "max": round(max(times), 1)} if times else None


def measure_case(chain: Chain, timer: ProposalTimer, block: str, ssz: bool, slots: range) -> dict[str, Any]:
    """Makes the nodes JSON-only at the end of the last slot. The instance detects that in the next, unmeasured slot."""
    arrivals, timed = [], []
    missed: list[str] = []
    for slot in slots:
        if slot == slots[-1]:
            chain.time.wait_slot(slot, 0.9)
            for node in range(NODES):
                chain.faults(node, json_only=True)
        chain.time.wait_slot(slot + 1, 0.6)
        duties = wait_until(functools.partial(chain.kinds, [slot]), SCORE_TIMEOUT, f"the simulator to verify slot {slot}").get("proposal")
        proposal = timer.proposals.get(slot, Proposal())
        if not duties or not duties.accepted:
            missed += duties.missed if duties else [f"slot {slot}: no proposal was scored"]
        elif not proposal.published or (proposal.ssz, proposal.blinded) != (ssz, block == "blinded"):
            missed.append(f"slot {slot}: the block was not published in the expected form")
        else:
            arrivals.append(duties.last_ms)
            timed.append(proposal)
    return {"block": block, "blobs": BLOBS[block], "encoding": "ssz" if ssz else "json", "blocks": len(timed), "missed": missed,
            "released_early": sum(each.released_together < NODES for each in timed),
            "block_bytes": statistics.median_low([each.request_bytes for each in timed] or [0]),
            "wire_bytes": statistics.median_low([sum(each.response_bytes) + each.request_bytes for each in timed] or [0]),
            "arrival_ms": spread(arrivals), "own_ms": spread([(each.published - each.released) * 1000 for each in timed])}


def measure_block(block: str, options: argparse.Namespace) -> list[dict[str, Any]]:
    builder = block == "blinded"
    with Run(f"proposal-speed-{block}", keep=options.keep_logs) as run:
        rig = start_rig(run, mainnet_slot=MAINNET_EPOCH_START + 2, slot_ms=options.slot_ms, block_at=None, nodes=NODES, validators=VALIDATORS,
                        proposals_of_ours=1, members=MEMBERS, quorum=QUORUM,
                        sim_options=["--blobs", BLOBS[block], "--blob-schedule", f"419072:{max(21, BLOBS[block])}", "--builder-every", int(builder)])
        chain = rig.chain
        with ProposalTimer(chain.nodes, options.slot_ms / 4000) as timer:
            # The simulator's encoding time does not shrink with the slot, so the cutoff is the latest one allowed.
            flags = ["--fee-recipient", FEE_RECIPIENT, "--doppelganger-detection", "off",
                     "--block-cutoff", f"{options.slot_ms // 3}ms", *(["--builder"] if builder else [])]
            Primary(run, timer.urls, rig.keystores, rig.cluster, flags).wait_ready()
            first = max(chain.time.slot() + 1, chain.info["start_slot"]) + 1
            cases = [measure_case(chain, timer, block, True, range(first, first + options.slots))]
            first += options.slots + 1
            cases.append(measure_case(chain, timer, block, False, range(first, first + options.slots)))
        if any(case["missed"] for case in cases):
            run.keep()
        return cases


def prove(options: argparse.Namespace) -> dict[str, Any]:
    cases = [case for block in options.block or BLOBS for case in measure_block(block, options)]
    with Run("proposal-speed-limits") as run:
        parts = measure_parts(run.folder)
    for case in cases:
        if case["blocks"]:
            case["transfer_ms"] = round(loopback_ms(case["wire_bytes"]), 2)
            case["limit_ms"] = round(block_limit_ms(parts, case["transfer_ms"]), 2) if parts else None
    return {"holds": not any(case["missed"] for case in cases), "slot_ms": options.slot_ms, "cases": cases,
            "limit_parts": parts}


def main() -> int:
    options = arguments()
    code: int = conclude("proposal-speed", lambda: prove(options))
    return code


if __name__ == "__main__":
    sys.exit(main())
