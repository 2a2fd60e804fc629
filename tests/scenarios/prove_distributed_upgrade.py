"""A rolling upgrade of a distributed validator cluster, with real processes on the simulated chain.

The older release creates four nodes with TLS connections, each with its own protector and beacon node. The cluster proposes
every block. One node at a time gets the current protector and validator client, at a random moment of a slot, as
docs/integrate/distributed-network.md describes. Then the validator client of node 0 is rolled back and upgraded again. In each
mixed state another node is stopped for a few slots, so that the remaining old and new nodes must all work together.

It passes if the chain shows every duty of every kind, nothing is slashable, and no node reports a protocol violation or a
rejected frame.
"""
import argparse
import contextlib
import os
import random
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from typing import Any

from harness.cluster import Chain, program
from harness.pair import ON_DUTY
from harness.processes import ProcessError, Run, wait_until
from harness.proof import conclude
from harness.shares import ShareNode, start_nodes
from harness.slot_book import SlotBook
from harness.slot_range import describe, judge

NODES = 4
PROGRAMS = ("holdfast", "holdfast-primary", "holdfast-protector")
KINDS = ("proposal", "aggregation", "sync_message", "sync_contribution")
QUIET_SLOTS = 3
OUTAGE_SLOTS = 2
TIMEOUT = 60
REJECTED = re.compile(r'^(?:holdfast_node_misdeeds_total\{.*\}|holdfast_node_requests_refused_total|'
                      r'holdfast_node_letters_total\{result="(?:foreign|forged|doubled)"\}) [1-9].*$', re.MULTILINE)


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove distributed-upgrade", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--slot-ms", type=int, default=4000, metavar="MS", help="length of a slot (default 4000)")
    parser.add_argument("--validators", type=int, default=64, help="default 64")
    parser.add_argument("--seed", type=int, default=1, help="seed for the restart times (default 1)")
    parser.add_argument("--json", action="store_true", help="print only the JSON line")
    parser.add_argument("--keep-logs", action="store_true", help="keep the programs' logs")
    options = parser.parse_args()
    options.older_bin = os.path.abspath(os.environ["HOLDFAST_OLDER_BIN"])
    missing = [name for name in PROGRAMS if not os.access(os.path.join(options.older_bin, name), os.X_OK)]
    if missing:
        parser.error(f"HOLDFAST_OLDER_BIN={options.older_bin}: {', '.join(missing)} not found there")
    return options


@contextlib.contextmanager
def programs_of(folder: str) -> Iterator[None]:
    """Within the context, program() looks in this directory."""
    current = os.path.dirname(program("holdfast"))
    os.environ["HOLDFAST_BIN"] = folder
    try:
        yield
    finally:
        os.environ["HOLDFAST_BIN"] = current


class RollingUpgrade:
    def __init__(self, run: Run, options: argparse.Namespace) -> None:
        self._options = options
        self._random = random.Random(options.seed)
        self._current_bin = os.path.dirname(program("holdfast"))
        keystores = run.path("keystores")
        self._chain = Chain(run, nodes=NODES, validators=options.validators, slot_ms=options.slot_ms, keystores=keystores,
                            genesis_delay_ms=12000 + 20 * options.validators,
                            options=["--block-ms", options.slot_ms // 10, "--proposals-of-ours", 1, "--builder-every", 4])
        with programs_of(options.older_bin):
            self._nodes: list[ShareNode] = start_nodes(run, self._chain, keystores, NODES, options=["--builder"], scheme="https")
        self._first = max(2, self._chain.time.slot() + 2)
        self._book = SlotBook(self._chain, self._first)
        self._rejected: list[str] = []

    def run(self) -> dict[str, Any]:
        started = time.time()
        self._book.sleep_to_slot(self._first + QUIET_SLOTS)
        control = self._chain.slot_totals(self._first)
        if control.included < control.due:
            raise ProcessError("the older release misses attestations before any upgrade: use a quieter machine or a longer --slot-ms")
        for node in self._nodes:
            self._install(node, self._current_bin)
            self._stop_for_a_while(self._nodes[(node.number + 1) % NODES])
        self._install(self._nodes[0], self._options.older_bin)
        self._install(self._nodes[0], self._current_bin)
        last = self._chain.time.slot() + QUIET_SLOTS
        self._book.close(last)
        for node in self._nodes:
            self._note_rejections(node)
        result = judge("rolling upgrade", self._book.of(range(self._first, last + 1)))
        self._say(describe(result))
        never_due = [f"no {kind} was due" for kind in KINDS if not result["expected_and_missed"].get(kind, [0])[0]]
        problems = [*result["problems"], *never_due, *self._rejected]
        slashable = self._chain.totals([]).slashable
        return {**result, "proof": "distributed-upgrade", "holds": not problems and not slashable, "problems": problems[:20],
                "slashable": slashable, "slot_ms": self._options.slot_ms, "seed": self._options.seed,
                "took_seconds": round(time.time() - started)}

    def _say(self, text: str) -> None:
        if not self._options.json:
            print(text, flush=True)

    def _note_rejections(self, node: ShareNode) -> None:
        """Counters are lost when their process exits, so this precedes every stop."""
        self._rejected += [f"node {node.number}: {line}" for line in REJECTED.findall(node.instance.metrics())]

    def _stop(self, node: ShareNode) -> None:
        self._book.sleep_to_slot(self._chain.time.slot() + 1, self._random.random())
        self._note_rejections(node)
        node.instance.process.stop()

    def _start(self, node: ShareNode) -> None:
        """Returns once `distributed status` counts four signers."""
        node.instance.start().wait_state(ON_DUTY)
        node.instance.wait_ready()
        status = [os.path.join(self._current_bin, "holdfast"), "distributed", "status", node.folder]

        def all_can_sign() -> bool:
            self._book.turn()
            return f"{NODES} can sign;" in subprocess.run(status, capture_output=True, text=True, timeout=TIMEOUT, check=False).stdout

        wait_until(all_can_sign, TIMEOUT, f"all nodes to be able to sign after the start of node {node.number}")

    def _install(self, node: ShareNode, folder: str) -> None:
        self._stop(node)
        # A protector is never rolled back: the older one refuses the upgraded database.
        for protector in node.protectors.members:
            protector.process.stop()
            protector.restart()
        with programs_of(folder):
            node.instance.argv[0] = program("holdfast-primary")
        self._start(node)
        self._say(f"slot {self._chain.time.slot()}: node {node.number} runs the programs of {folder}")

    def _stop_for_a_while(self, node: ShareNode) -> None:
        self._stop(node)
        self._book.sleep_to_slot(self._chain.time.slot() + 1 + OUTAGE_SLOTS)
        self._start(node)
        self._say(f"slot {self._chain.time.slot()}: node {node.number} is back after {OUTAGE_SLOTS} slots")


def prove(options: argparse.Namespace) -> dict[str, Any]:
    with Run("distributed-upgrade", keep=options.keep_logs) as run:
        figures = RollingUpgrade(run, options).run()
        if not figures["holds"]:
            run.keep()
        return figures


def main() -> int:
    options = arguments()
    code: int = conclude("distributed-upgrade", lambda: prove(options))
    return code


if __name__ == "__main__":
    sys.exit(main())
