"""Measures block proposal latency on the simulator's mainnet profile, with three beacon nodes and a 3-of-4 quorum.

Each kind of block is proposed in SSZ and then in JSON. The time runs from the first byte of the three simultaneous produce
responses to the last byte of the first request that publishes the block. On Gloas, a second time runs from the same start to
the last byte of the first request that publishes the payload; it includes a node's acceptance of the block.
If a node takes over a quarter of the slot, the times include some of the simulator's work, and a warning asks for longer slots.

Exits 0 only if every block and payload is on the chain in the expected form, and each median is within 1.5 times the baseline
release's.
"""
import argparse
import functools
import sys
from typing import Any

from harness.baseline import Samples, compare
from harness.cluster import Chain, Primary
from harness.processes import Run, wait_until
from harness.proof import conclude
from harness.proposal_timer import Proposal, ProposalTimer
from harness.rig import FEE_RECIPIENT, MAINNET_EPOCH_START, start_rig

BLOBS = {"typical": 7, "large": 70, "builder": 7}
NODES, MEMBERS, QUORUM = 3, 4, 3
VALIDATORS = 64
SCORE_TIMEOUT = 60


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove proposal-speed", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--block", action="append", choices=list(BLOBS),
                        help="a local block with 7 or 70 blobs, or a builder's block; repeatable (default: all)")
    parser.add_argument("--fork", choices=["gloas", "fulu"], default="gloas", help="the chain's fork (default gloas)")
    parser.add_argument("--slots", type=int, default=9, metavar="N", help="blocks to measure per case (default 9)")
    parser.add_argument("--slot-ms", type=int, default=4000, metavar="MS",
                        help="slot duration, which scales the simulated delays (default 4000; mainnet has 12000)")
    parser.add_argument("--keep-logs", action="store_true", help="keep the programs' logs")
    options = parser.parse_args()
    if options.slots < 1:
        parser.error("--slots must be at least 1")
    if not 3000 <= options.slot_ms <= 12000:
        parser.error("--slot-ms must be from 3000 to 12000")
    return options


def measure_case(chain: Chain, timer: ProposalTimer, block: str, ssz: bool, slots: range, samples: Samples) -> None:
    """Makes the nodes JSON-only at the end of the last slot. The instance detects that in the next, unmeasured slot."""
    builder, gloas = block == "builder", chain.info["fork"] == "gloas"
    name = ("Builder's block" if builder else f"{BLOBS[block]} blobs") + (", SSZ" if ssz else ", JSON")
    for slot in slots:
        if slot == slots[-1]:
            chain.time.wait_slot(slot, 0.9)
            for node in range(NODES):
                chain.faults(node, json_only=True)
        chain.time.wait_slot(slot + 1, 0.6)
        kinds = wait_until(functools.partial(chain.kinds, [slot]), SCORE_TIMEOUT, f"the simulator to verify slot {slot}")
        duties, envelope = kinds.get("proposal"), kinds.get("envelope")
        proposal = timer.proposals.get(slot, Proposal())
        if not duties or not duties.accepted:
            samples.problems.append(f"slot {slot}: no block was accepted: {duties.missed if duties else 'not scored'}")
        elif not proposal.published or (proposal.ssz, proposal.blinded) != (ssz, builder and not gloas):
            samples.problems.append(f"slot {slot}: the block was not published in the expected form")
        elif bool(envelope) != (gloas and not builder):
            samples.problems.append(f"slot {slot}: the block has {'a local' if envelope else 'an external'} payload")
        elif envelope and not (envelope.perfect() and proposal.payload_published):
            samples.problems.append(f"slot {slot}: the payload was missing or late: {envelope.missed}")
        else:
            samples.add(f"{name}: to the block, ms", (proposal.published - proposal.released) * 1000)
            if envelope:
                samples.add(f"{name}: to the payload, ms", (proposal.payload_published - proposal.released) * 1000)
            if proposal.released_together < NODES:
                print(f"slot {slot}: the time includes a slow node's work; raise --slot-ms", file=sys.stderr)


def measure_block(block: str, options: argparse.Namespace, samples: Samples) -> None:
    builder = block == "builder"
    with Run(f"proposal-speed-{block}", keep=options.keep_logs) as run:
        rig = start_rig(run, mainnet_slot=MAINNET_EPOCH_START + 2, slot_ms=options.slot_ms, block_at=None, nodes=NODES, validators=VALIDATORS,
                        fork=options.fork, proposals_of_ours=1, members=MEMBERS, quorum=QUORUM,
                        sim_options=["--blobs", BLOBS[block], "--blob-schedule", f"419072:{max(21, BLOBS[block])}", "--builder-every", int(builder)])
        chain = rig.chain
        with ProposalTimer(chain.nodes, options.slot_ms / 4000) as timer:
            # The simulator's encoding time does not shrink with the slot, so the cutoff is the latest one allowed.
            cutoff_ms = options.slot_ms // (4 if options.fork == "gloas" else 3)
            flags = ["--fee-recipient", FEE_RECIPIENT, "--doppelganger-detection", "off",
                     "--block-cutoff", f"{cutoff_ms}ms", *(["--builder"] if builder else [])]
            Primary(run, timer.urls, rig.keystores, rig.cluster, flags).wait_ready()
            first = max(chain.time.slot() + 1, chain.info["start_slot"]) + 1
            measure_case(chain, timer, block, True, range(first, first + options.slots), samples)
            first += options.slots + 1
            measure_case(chain, timer, block, False, range(first, first + options.slots), samples)
        if samples.problems:
            run.keep()


def prove(options: argparse.Namespace) -> dict[str, Any]:
    return compare(*(functools.partial(measure_block, block, options) for block in options.block or BLOBS))


def main() -> int:
    options = arguments()
    code: int = conclude("proposal-speed", lambda: prove(options))
    return code


if __name__ == "__main__":
    sys.exit(main())
