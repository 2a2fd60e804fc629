"""The executable consensus specification validates everything that a pair publishes, with real processes and signatures.

The chain has the minimal preset and 12 s slots, and forks from Fulu to Gloas. Once every kind of message has been accepted from
the primary, it is killed between a block and its payload, and the secondary must publish every kind too. This takes about
seven minutes. Nothing may be rejected. Ignored messages, such as late ones on a busy machine, are only counted.

There are two controls. The first accepted message of each kind must be rejected when the specification has another domain. In a
second run, the node reports a wrong fork version, so that Holdfast signs with wrong domains, and that run must fail.
"""
import argparse
import sys
from typing import Any

from harness.proof import conclude
from specification.launch import run_scenario


def prove(options: list[str]) -> dict[str, Any]:
    report = run_scenario("--real", *options)
    control = run_scenario("--real", "--wrong-fork-version", *options)
    faults = report.faults() + ([] if control.wrong_signatures() else ["no signature with a wrong fork version was rejected"])
    return {"proof": "specification", "holds": not faults, "faults": faults, "version": report.version, "slots": report.slots,
            "accepted": report.accepted, "ignored": report.ignored, "rejected": report.rejected,
            "domain_controls": sum(report.controls.values()), "wrong_signatures": control.wrong_signatures()}


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/prove specification", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--keep", action="store_true", help="keep the logs")
    keep = parser.parse_args().keep
    return conclude("specification", lambda: prove(["--keep"] if keep else []))


if __name__ == "__main__":
    sys.exit(main())
