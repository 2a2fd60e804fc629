"""Measures the start time of holdfast-signer with standard keystores (scrypt, n = 262,144), and the next start, which uses
--key-cache. A third start loads 10,000 keystores with negligible scrypt cost (n = 2), which measures everything except the
derivations.

Exits 0 only if each median is within 1.5 times the baseline release's.
"""
import argparse
import json
import sys
import time

from harness.baseline import Samples, compare
from harness.cluster import Chain, Cluster
from harness.processes import Run
from harness.proof import conclude
from harness.scrypt_keystores import LIGHT, ORDINARY, write_keystores
from harness.signer import Signer, fork_versions

MANY = 10_000


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove keystores", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--keystores", type=int, default=100, help="number of standard keystores (default 100: about half a minute on two cores)")
    parser.add_argument("--rounds", type=int, default=3, help="starts of each kind (default 3)")
    parser.add_argument("--keep-logs", action="store_true")
    options = parser.parse_args()
    if not 4 <= options.keystores <= MANY:
        parser.error(f"--keystores must be from 4 to {MANY}")
    return options


def start(signer: Signer, keys: int) -> float:
    """Starts and stops the signer. Returns the seconds until it was ready."""
    begun = time.monotonic()
    signer.start(timeout=60 + 5 * keys)
    took = time.monotonic() - begun
    answer = signer.ask("GET", "/api/v1/eth2/publicKeys")[1]
    assert len(json.loads(answer)) == keys, answer[:500]
    signer.process.stop()
    return took


def prove(options: argparse.Namespace) -> dict[str, object]:
    with Run("keystores", keep=options.keep_logs) as run:
        sources = run.path("sources")
        chain = Chain(run, nodes=1, validators=MANY, keystores=sources, genesis_delay_ms=3_600_000)  # for its keys
        versions = fork_versions(chain)
        chain.process.kill()
        write_keystores(run.path("ordinary"), sources, options.keystores, ORDINARY)
        write_keystores(run.path("light"), sources, MANY, LIGHT)

        def measure(samples: Samples) -> None:
            with Run("keystores-round", keep=options.keep_logs) as side:
                cluster = Cluster(side, 1, 1, chain.time, chain.info["genesis_validators_root"], "shared").start()
                standard, light = (Signer(side, name, run.path(name), cluster.file, "--fork-versions", versions,
                                          "--key-cache", side.path(name + "-cache")) for name in ("ordinary", "light"))
                samples.add(f"{options.keystores} standard keystores, s", start(standard, options.keystores))
                samples.add("With the key cache, s", start(standard, options.keystores))
                samples.add(f"{MANY:,} keystores with n = 2, s", start(light, MANY))

        return compare(*[measure] * options.rounds)


def main() -> int:
    options = arguments()
    return conclude("keystores", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
