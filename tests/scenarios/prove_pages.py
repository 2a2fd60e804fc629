"""Measures attestation latency with and without 1,000 open status pages. The times have no limit; it fails if an attestation is
missed or a page gets no response.

A primary runs with 3 simulated beacon nodes and 4 protectors. The run alternates between no open pages and 1,000 pages that
poll as browsers do. It measures the time from a block's head event to the arrival of each attestation. Other load on the
machine distorts the result, so the protectors' databases are kept in memory to exclude the disk.

With --list, the primary has 10,000 validators and records earnings, and 20 clients request list pages, searches, JSON and
detail pages without a pause. The requests to the single beacon node are counted too: the pages must add no validator lookup.

With --pictures, it takes screenshots instead: of a healthy pair, a takeover and its result, missed duties, a lost quorum, a
protector, a signer, and the earnings page. Requires Chromium.
"""
import argparse
import json
import pathlib
import sys
import tempfile
import time

from harness.cluster import Chain, Primary, program
from harness.page_pictures import take_pictures
from harness.processes import Process, ProcessError, Run, wait_until
from harness.proof import conclude
from harness.rig import start_rig

BLOCK_AT = 1 / 5  # of the slot
DEFAULTS = {"validators": 256, "pages": 1000, "slots": 50, "slot_ms": 1000}  # in epochs of 8 slots
LIST_DEFAULTS = {"validators": 10_000, "pages": 20, "slots": 30, "slot_ms": 4000}  # in epochs of 32 slots
SETTLE = 10.0     # seconds until the polling interval has adapted to the number of pages
MEMORY = pathlib.Path("/dev/shm")


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove pages", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--list", action="store_true", help="measure the validator list and not the status page")
    parser.add_argument("--validators", type=int, metavar="N", help="default 256; with --list 10000")
    parser.add_argument("--pages", type=int, metavar="N", help="number of open pages (default 1000; with --list 20)")
    parser.add_argument("--turns", type=int, default=6, metavar="N", help="rounds with pages, and as many without (default 6)")
    parser.add_argument("--slots", type=int, metavar="N", help="slots per round (default 50; with --list 30)")
    parser.add_argument("--slot-ms", type=int, metavar="MS", help="length of a slot (default 1000; with --list 4000)")
    parser.add_argument("--pictures", type=pathlib.Path, metavar="DIR", help="save screenshots in DIR instead of measuring")
    options = parser.parse_args()
    for name, value in (LIST_DEFAULTS if options.list else DEFAULTS).items():
        if getattr(options, name) is None:
            setattr(options, name, value)
    return options


def percentile(values: list[float], share: float) -> float:
    ordered = sorted(values)
    return ordered[min(len(ordered) - 1, int(share * len(ordered)))]


def node_requests(chain: Chain, path_end: str) -> int:
    """The number of requests that the beacon nodes have received so far for paths with this suffix."""
    return sum(count for node in chain.status()["nodes"] for path, count in node["requests"].items() if path.endswith(path_end))


class Side:
    """The measurements either with or without open pages."""

    def __init__(self) -> None:
        self.times: list[float] = []
        self.due = self.included = 0
        self.cpu = 0.0
        self.slots = 0
        self.lookups = 0
        self.requests = 0

    def measure(self, chain: Chain, process: Process, slots: int) -> None:
        first = chain.time.slot() + 1
        chain.time.wait_slot(first)
        before = process.cpu_seconds()
        requests, lookups = node_requests(chain, ""), node_requests(chain, "/validators")
        for slot in range(first, first + slots):
            chain.time.wait_slot(slot + 2, 0.6)
            score = chain.slot_totals(slot)
            self.due += score.due
            self.included += score.included
            self.times += [one["after_head_event_us"] / 1000 for one in chain.received(slot)["received"]]
        self.cpu += process.cpu_seconds() - before
        self.slots += slots + 2
        self.requests += node_requests(chain, "") - requests
        self.lookups += node_requests(chain, "/validators") - lookups

    def figures(self) -> dict[str, object]:
        return {"attestations": self.due, "missed": self.due - self.included, "p50_ms": round(percentile(self.times, 0.5), 2),
                "p99_ms": round(percentile(self.times, 0.99), 2), "max_ms": round(max(self.times), 2),
                "cpu_seconds_per_slot": round(self.cpu / self.slots, 4),
                "node_requests": self.requests, "validator_lookups": self.lookups}


def open_pages(run: Run, primary: Primary, options: argparse.Namespace) -> Process:
    count = options.pages
    module, more = ("harness.list_readers", [options.validators]) if options.list else ("harness.open_pages", [])
    process = run.start("pages", [sys.executable, "-B", "-m", module, f"127.0.0.1:{primary.port}", count, *more])
    wait_until(lambda: seen(process)["open"] == count, 60, f"{count} pages to be open")
    time.sleep(SETTLE)
    return process


def seen(process: Process) -> dict[str, int]:
    lines = [line for line in process.out().splitlines() if line.endswith("}")]
    found: dict[str, int] = json.loads(lines[-1]) if lines else {"open": 0, "asked": 0, "failed": 0}
    return found


def prove(options: argparse.Namespace) -> dict[str, object]:
    started = time.time()
    if options.pictures:
        pictures = take_pictures(options.pictures)
        return {"proof": "pages", "holds": not pictures["barriers"], "pictures": pictures}
    program("holdfast-primary")
    if MEMORY.is_dir():
        tempfile.tempdir = str(MEMORY)
    without, with_pages = Side(), Side()
    asked = failed = 0
    with Run("pages") as run:
        rig = start_rig(run, nodes=1 if options.list else 3, validators=options.validators, slot_ms=options.slot_ms, block_at=BLOCK_AT,
                        preset="mainnet" if options.list else "minimal", genesis_delay_ms=8000 + options.validators)
        chain = rig.chain
        data = pathlib.Path(run.path("data"))
        data.mkdir(mode=0o700)
        recording = ["--data-dir", data, "--earnings-days", 1] if options.list else []
        primary = Primary(run, chain.nodes, rig.keystores, rig.cluster, ["--doppelganger-detection", "off", *recording])
        primary.wait_ready(60 + options.validators / 50)
        for turn in range(options.turns):
            without.measure(chain, primary.process, options.slots)
            pages = open_pages(run, primary, options)
            before = seen(pages)["asked"]
            with_pages.measure(chain, primary.process, options.slots)
            after = seen(pages)
            pages.kill()
            asked += after["asked"] - before
            failed += after["failed"]
            if after["open"] != options.pages:
                raise ProcessError(f"only {after['open']} of {options.pages} pages are still open")
            print(f"round {turn + 1} of {options.turns}: {without.figures()} without, {with_pages.figures()} with", flush=True)
    one, other = without.figures(), with_pages.figures()
    # The engine looks the validators up once an epoch, in batches of 1,000; a turn may span one more epoch than the other.
    added_lookups = with_pages.lookups - without.lookups
    bounded = not options.list or added_lookups <= options.turns * (options.validators // 1000 + 1)
    return {"proof": "pages", "holds": bounded and not failed and one["missed"] == other["missed"] == 0,
            "pages": options.pages, "asked_per_slot": round(asked / with_pages.slots, 1), "failed": failed,
            "without": one, "with": other, "took_seconds": round(time.time() - started)}


def main() -> int:
    options = arguments()
    return int(conclude("pages", lambda: prove(options)))


if __name__ == "__main__":
    sys.exit(main())
