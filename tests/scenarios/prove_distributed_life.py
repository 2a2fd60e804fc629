"""The whole life of a distributed validator cluster, with real processes and TLS on the simulated chain.

Release 0.5.0 generates the keys of four nodes. One is a pair, and one has a remote signer. They are upgraded one at a time, and one
instance is rolled back. The cluster then loses a disk, adds validators, changes the fee recipient, replaces an operator and exits a validator.
A mock vault registers validators before and after the resharing.

It passes if the chain shows every duty outside the handover to the new shares, nothing is slashable, and no node reports a protocol
violation or a rejected frame.
"""
import argparse
import os
import sys
from typing import Any

from harness.cluster_life import ClusterLife
from harness.processes import Run
from harness.proof import conclude

PROGRAMS = ("holdfast", "holdfast-primary", "holdfast-secondary", "holdfast-protector")


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove distributed-life", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--slot-ms", type=int, default=4000, metavar="MS", help="length of a slot (default 4000)")
    parser.add_argument("--json", action="store_true", help="print only the JSON line")
    parser.add_argument("--keep-logs", action="store_true", help="keep the programs' logs")
    options = parser.parse_args()
    options.older_bin = os.path.abspath(os.environ["HOLDFAST_OLDER_BIN"])
    missing = [name for name in PROGRAMS if not os.access(os.path.join(options.older_bin, name), os.X_OK)]
    if missing:
        parser.error(f"HOLDFAST_OLDER_BIN={options.older_bin}: {', '.join(missing)} not found there")
    return options


def prove(options: argparse.Namespace) -> dict[str, Any]:
    def say(text: str) -> None:
        if not options.json:
            print(text, flush=True)

    with Run("distributed-life", keep=options.keep_logs) as run:
        figures = ClusterLife(run, options.slot_ms, "https", options.older_bin, say).live()
        if not figures["holds"]:
            run.keep()
        return {"proof": "distributed-life", "slot_ms": options.slot_ms, **figures}


def main() -> int:
    options = arguments()
    code: int = conclude("distributed-life", lambda: prove(options))
    return code


if __name__ == "__main__":
    sys.exit(main())
