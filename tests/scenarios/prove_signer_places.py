"""Runs one instance with a third of its keys in local keystores and a third in each of two remote signers. One signer is
killed, restarted, and then frozen. For the other keys, it measures the time from the slot's head event until each attestation
reaches the chain. The p99 may be at most 1.1 times that without a fault, and no attestation may be missed.

Prints one JSON line at the end. Exits 0 only if both conditions hold in both fault phases.
"""
import argparse
import glob
import json
import os
import sys

from harness import http_json
from harness.cluster import Chain, Cluster, Primary
from harness.processes import Run
from harness.proof import conclude
from harness.remote_signer import RemoteSigner, mock_signer_argv

MEMBERS, QUORUM, GOAL = 4, 3, 1.1


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove signer-places", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--slots", type=int, default=40, help="slots per phase (default 40)")
    parser.add_argument("--validators", type=int, default=480, help="number of validators; an eighth attests in each slot (default 480)")
    parser.add_argument("--slot-ms", type=int, default=2000)
    parser.add_argument("--json", action="store_true", help="print only the JSON line")
    parser.add_argument("--keep-logs", action="store_true")
    options = parser.parse_args()
    if options.slots < 1 or options.validators < 24:
        parser.error("--slots must be at least 1, and --validators at least 24")
    return options


def percentile(values: list[float], share: int) -> float:
    ordered = sorted(values)
    return ordered[max(0, -(-len(ordered) * share // 100) - 1)]


def measure(chain: Chain, slots: int, ours: range) -> dict[str, float]:
    """Measures the attestations of these validators, starting two slots from now."""
    first = chain.time.slot() + 2
    times: list[float] = []
    missing = 0
    for slot in range(first, first + slots):
        chain.time.wait_slot(slot + 2, 0.9)  # late enough for all to be included
        missing += sum(item["validator"] in ours for item in http_json.get(f"{chain.admin}/score?slot={slot}")["missed"])
        times += [item["after_head_event_us"] / 1000 for item in chain.received(slot)["received"] if item["validator"] in ours]
    return {"votes": len(times), "missing": missing, "p50_ms": percentile(times, 50), "p99_ms": percentile(times, 99)}


def prove(options: argparse.Namespace) -> dict[str, object]:
    with Run("signer-places", keep=options.keep_logs) as run:
        keystores, third = run.path("keystores"), options.validators // 3
        chain = Chain(run, nodes=2, validators=options.validators, slot_ms=options.slot_ms, keystores=keystores, genesis_delay_ms=15000,
                      options=["--block-ms", options.slot_ms // 6])
        cluster = Cluster(run, MEMBERS, QUORUM, chain.time, chain.info["genesis_validators_root"]).start()
        signers = [RemoteSigner(run, f"signer-{number}", mock_signer_argv(chain, number * third, third)) for number in range(2)]
        remote = {key.removeprefix("0x") for signer in signers for key in signer.listed()}
        for path in glob.glob(os.path.join(keystores, "*.json")):
            with open(path) as file:
                if json.load(file)["pubkey"] in remote:
                    os.remove(path)
        primary = Primary(run, chain.nodes, keystores, cluster, ["--remote-signer", ",".join(signer.url for signer in signers),
                                                                 "--doppelganger-detection", "off"])
        primary.wait_ready()
        others = range(third, options.validators)
        phases = {"healthy": measure(chain, options.slots, others)}
        signers[0].kill()
        phases["killed"] = measure(chain, options.slots, others)
        signers[0].restart()
        chain.time.wait_slot(chain.time.slot() + chain.time.slots_per_epoch)
        signers[0].process.pause()
        phases["frozen"] = measure(chain, options.slots, others)
        signers[0].process.resume()
        limit = GOAL * phases["healthy"]["p99_ms"]
        holds = all(phase["missing"] == 0 and phase["p99_ms"] <= limit for phase in phases.values())
        if not holds:
            run.keep()
    if not options.json:
        print("\n".join(f"{name}: {phase}" for name, phase in phases.items()), flush=True)
    return {"proof": "signer-places", "holds": holds, "phases": phases, "load": round(os.getloadavg()[0], 2)}


def main() -> int:
    options = arguments()
    return conclude("signer-places", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
