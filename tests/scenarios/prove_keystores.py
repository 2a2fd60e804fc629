"""Measures the start time of holdfast-signer with standard keystores (scrypt, n = 262,144), compared with the same number of
OpenSSL scrypt derivations on all cores in the same run. It also measures the next start, which uses --key-cache.

A third start loads 10,000 keystores with negligible scrypt cost (n = 2), which measures everything except the derivations. It
must take less than a hundredth of the time for 10,000 standard keystores.

Prints one JSON line at the end. Exits 0 only if that goal is met, the first start took at most 1.15 times as long as scrypt
alone, and the second at most as long as five derivations.
"""
import argparse
import json
import os
import sys
import time

from harness.cluster import Chain, Cluster
from harness.processes import Run
from harness.proof import conclude
from harness.scrypt_keystores import LIGHT, ORDINARY, scrypt_alone, write_keystores
from harness.signer import Signer, fork_versions

MANY = 10_000
GOAL_START, GOAL_AGAIN, GOAL_REST = 1.15, 5.0, 0.01


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove keystores", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--keystores", type=int, default=100, help="number of standard keystores (default 100: about half a minute on two cores)")
    parser.add_argument("--json", action="store_true", help="print only the JSON line")
    parser.add_argument("--keep-logs", action="store_true")
    options = parser.parse_args()
    if not 4 <= options.keystores <= MANY:
        parser.error(f"--keystores must be from 4 to {MANY}")
    return options


def start(signer: Signer, keys: int) -> tuple[float, int]:
    """Starts and stops the signer. Returns the seconds until it was ready, and its peak memory in bytes."""
    begun = time.monotonic()
    signer.start(timeout=60 + 5 * keys)
    took = time.monotonic() - begun
    answer = signer.ask("GET", "/api/v1/eth2/publicKeys")[1]
    assert len(json.loads(answer)) == keys, answer[:500]
    peak = signer.process.rss_bytes(peak=True)
    signer.process.stop()
    return took, peak


def prove(options: argparse.Namespace) -> dict[str, object]:
    with Run("keystores", keep=options.keep_logs) as run:
        sources = run.path("sources")
        chain = Chain(run, nodes=1, validators=MANY, keystores=sources, genesis_delay_ms=3_600_000)  # for its keys
        versions = fork_versions(chain)
        chain.process.kill()
        cluster = Cluster(run, 1, 1, chain.time, chain.info["genesis_validators_root"], "shared").start()
        folders = {"ordinary": options.keystores, "light": MANY}
        write_keystores(run.path("ordinary"), sources, options.keystores, ORDINARY)
        write_keystores(run.path("light"), sources, MANY, LIGHT)
        signers = {name: Signer(run, name, run.path(name), cluster.file, "--fork-versions", versions, "--key-cache", run.path(name + "-cache"))
                   for name in folders}
        load = os.getloadavg()[0]
        half = options.keystores // 2
        alone = scrypt_alone(half)
        first, peak = start(signers["ordinary"], options.keystores)
        alone += scrypt_alone(options.keystores - half)  # half before and half after, because the machine's load may vary
        again, _ = start(signers["ordinary"], options.keystores)
        rest, _ = start(signers["light"], MANY)
    derivation = alone / options.keystores
    one = derivation * (os.cpu_count() or 1)
    met = first <= GOAL_START * alone and again <= GOAL_AGAIN * one and rest <= GOAL_REST * MANY * derivation
    return {"proof": "keystores", "holds": met, "keystores": options.keystores, "scrypt_alone_s": round(alone, 2), "start_s": round(first, 2),
            "x_scrypt": round(first / alone, 3), "start_again_s": round(again, 2), "one_derivation_s": round(one, 2), "peak_mb": round(peak / 1e6),
            "light_keystores": MANY, "light_start_s": round(rest, 2), "x_of_as_many_ordinary": round(rest / (MANY * derivation), 4),
            "load_before": round(load, 2)}


def main() -> int:
    options = arguments()
    return conclude("keystores", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
