"""Measures the processor time to sign one message with many keys on one thread, with blst alone and with
--unaudited-bls-arithmetic. Both include the hash to the curve, and the latter includes its table. The times are medians of five
interleaved repetitions of holdfast_ethereum_bench.

Prints one JSON line at the end. The times have no limit.
"""
import argparse
import json
import sys

from harness.processes import program, run_program
from harness.proof import conclude

BENCHMARK = "sign_with_many_keys"


def prove() -> dict[str, object]:
    done = run_program([program("holdfast_ethereum_bench"), f"--benchmark_filter={BENCHMARK}", "--benchmark_repetitions=5",
                        "--benchmark_enable_random_interleaving=true", "--benchmark_format=json"], timeout=600, check=True)
    # The benchmark reports microseconds.
    medians = {run["run_name"]: run["cpu_time"] / 1000 for run in json.loads(done.stdout)["benchmarks"]
               if run.get("aggregate_name") == "median"}
    cases = [{"keys": keys, "blst_ms": medians[f"{BENCHMARK}/blst/{keys}"], "table_ms": medians[f"{BENCHMARK}/table/{keys}"]}
             for keys in sorted({int(name.rpartition("/")[2]) for name in medians})]
    return {"proof": "signing-cost", "cases": cases, "holds": bool(cases)}


if __name__ == "__main__":
    argparse.ArgumentParser(prog="scripts/prove signing-cost", description=__doc__,
                            formatter_class=argparse.RawDescriptionHelpFormatter).parse_args()
    sys.exit(conclude("signing-cost", prove))
