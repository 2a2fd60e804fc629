#!/usr/bin/env python3
"""Measures one client's latency for durable decisions at one protector over mutual TLS, alone and under each kind of abusive
load, alternating within one run: idle and half-open connections, slow headers, slow bodies, oversized or endless bodies, and a
thousand concurrent TLS handshakes. The load generators run on the same machine at the lowest priority, because remote ones
would not use its CPUs.

Exits 0 only if each median is within 1.5 times the baseline release's. The p99 is too noisy for a limit.
"""
import argparse
import json
import os
import re
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "tests"))

from harness.baseline import compare  # noqa: E402
from harness.cluster import program  # noqa: E402
from harness.distribution import percentile  # noqa: E402
from harness.processes import ProcessError, Run  # noqa: E402
from harness.proof import conclude  # noqa: E402
from overload_abuse import KINDS  # noqa: E402
from quorum_speed import make_cluster, start_protectors  # noqa: E402

# A kind of abuse needs a moment until all of it is there.
WARM_UP_SECONDS = 3.0
# A pass of this many decisions takes about a second.
DECISIONS = 500
WORST_P99 = "Highest p99 of any load, ms"


def arguments():
    parser = argparse.ArgumentParser(prog="scripts/prove quorum-overload", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--passes", type=int, default=10, help=f"passes of {DECISIONS} decisions for each kind of load (default 10)")
    parser.add_argument("--only", choices=sorted(KINDS), help="run only this kind of load")
    parser.add_argument("--keep-logs", action="store_true")
    return parser.parse_args()


class Decisions:
    """The client: decides without a pause, and says after each pass how long each decision took."""

    def __init__(self, cluster, idle):
        """`idle`: another cluster, which that program asks for."""
        argv = [program("holdfast_quorum_bench"), "--one", cluster, "--four", idle, "--only",
                "one_1", "--passes", "1000000", "--singles", str(DECISIONS)]
        self.process = subprocess.Popen(argv, stdout=subprocess.PIPE, text=True)

    def take(self, passes):
        """Of whole passes from now on, in milliseconds."""
        self.one_pass()
        return [value for _ in range(passes) for value in self.one_pass()]

    def one_pass(self):
        line = self.process.stdout.readline()
        if not line:
            raise ProcessError("the client was refused or failed")
        return [us / 1000 for us in json.loads(line)["us"]]

    def skip(self, seconds):
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.one_pass()

    def end(self):
        self.process.kill()
        self.process.wait()


def beside(kind, decisions, port, run, passes):
    """The client's times while that kind of abuse goes on."""
    script = os.path.join(os.path.dirname(os.path.abspath(__file__)), "overload_abuse.py")
    argv = ["nice", "-n", "19", sys.executable, "-B", script, kind, str(port), run.path("one/secondary"), "secondary"]
    with open(run.path(f"{kind}.log"), "wb") as log:
        abuse = subprocess.Popen(argv, stderr=log)
    try:
        decisions.skip(WARM_UP_SECONDS)
        times = decisions.take(passes)
        if abuse.poll() is not None:
            raise ProcessError(f"the load generator '{kind}' exited unexpectedly")
        return times
    finally:
        abuse.kill()
        abuse.wait()


def measure(options, samples):
    with Run("quorum-overload", keep=options.keep_logs) as run:
        cluster, idle = run.path("one"), run.path("idle")
        for folder, count in ((cluster, 1), (idle, 2)):
            make_cluster(folder, count, count, ("primary", "secondary"))
            start_protectors(run, folder, count)
        with open(os.path.join(cluster, "primary", "cluster.toml"), encoding="utf-8") as file:
            port = int(re.search(r"127\.0\.0\.1:(\d+)", file.read())[1])
        decisions = Decisions(cluster, idle)
        kinds = [options.only] if options.only else list(KINDS)
        try:
            decisions.skip(WARM_UP_SECONDS)
            samples.add("Alone, ms", *decisions.take(options.passes))
            loads = {kind: beside(kind, decisions, port, run, options.passes) for kind in kinds}
        finally:
            decisions.end()
        for kind, times in loads.items():
            samples.add(kind.replace("_", " ").capitalize() + ", ms", *times)
        samples.add(WORST_P99, max(percentile(times, 99) for times in loads.values()))


def main():
    options = arguments()
    return conclude("quorum-overload", lambda: compare(lambda samples: measure(options, samples), limits={WORST_P99: None}))


if __name__ == "__main__":
    sys.exit(main())
