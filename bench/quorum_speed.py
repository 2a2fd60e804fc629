#!/usr/bin/env python3
"""Measures the latency of durable decisions over mutual TLS: one key, a batch of 3,000 keys out of 100,000, and all 100,000
in one request, each at one protector and by a quorum of 3 of 4 (all on this machine). Each pass starts new protectors.

Exits 0 only if each median is within 1.5 times the baseline release's.
"""
import argparse
import json
import os
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "tests"))

from harness.baseline import compare  # noqa: E402
from harness.cluster import program  # noqa: E402
from harness.processes import ProcessError, Run, free_port  # noqa: E402
from harness.proof import conclude, declare_history_complete  # noqa: E402

MEMBERS, QUORUM = 4, 3
CLUSTERS = {"one": "One protector", "four": "3 of 4"}


def arguments():
    parser = argparse.ArgumentParser(prog="scripts/prove quorum-speed", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--passes", type=int, default=10, help="number of passes over all measurements (default 10)")
    parser.add_argument("--singles", type=int, default=200, help="single decisions per pass (default 200)")
    parser.add_argument("--batches", type=int, default=10, help="batches per pass (default 10)")
    parser.add_argument("--keep-logs", action="store_true")
    options = parser.parse_args()
    if min(options.passes, options.singles, options.batches) < 1:
        parser.error("--passes, --singles and --batches must be at least 1")
    return options


def make_cluster(folder, quorum, count, instances=("primary",)):
    """A cluster on free ports, with certificates for every machine. Its chain is so far on that every target of a run lies in its
    past."""
    members = [word for number in range(1, count + 1) for word in ("--member", f"p{number}=https://127.0.0.1:{free_port()}")]
    subprocess.run([program("holdfast"), "cluster", "create", "--dir", folder, "--name", "benchmark", "--quorum", str(quorum), *members,
                    *(word for name in instances for word in ("--instance", name)), "--operator", "admin", "--genesis-time", "1", "--genesis-validators-root", f"0x{7:064x}", "--slot-duration-ms", "1000",
                    "--slots-per-epoch", "1"], check=True, stdout=subprocess.DEVNULL)


def start_protectors(run, folder, count):
    for name in (f"p{number}" for number in range(1, count + 1)):
        process = run.start(f"of{count}-{name}", [program("holdfast-protector"), "--cluster", os.path.join(folder, name, "cluster.toml"),
                                                  "--node-id", name, "--data-dir", run.path(f"data-of{count}-{name}"), "--init"])
        process.wait_line("listening on")
    declare_history_complete(folder)


def measure(options, samples):
    with Run("quorum-speed", keep=options.keep_logs) as run:
        one, four = run.path("one"), run.path("four")
        for folder, quorum, count in ((one, 1, 1), (four, QUORUM, MEMBERS)):
            make_cluster(folder, quorum, count)
            start_protectors(run, folder, count)
        argv = [program("holdfast_quorum_bench"), "--one", one, "--four", four, "--passes", "1", "--larges", "3", "--singles",
                str(options.singles), "--batches", str(options.batches)]
        done = subprocess.run(argv, stdout=subprocess.PIPE, text=True, check=False)
        if done.returncode:
            raise ProcessError("the benchmark failed")
        for line in done.stdout.splitlines():
            entry = json.loads(line)
            cluster, keys = entry["what"].split("_")
            samples.add(f"{CLUSTERS[cluster]}, batch of {int(keys):,}, ms", *(us / 1000 for us in entry["us"]))


def main():
    options = arguments()
    return conclude("quorum-speed", lambda: compare(*[lambda samples: measure(options, samples)] * options.passes))


if __name__ == "__main__":
    sys.exit(main())
