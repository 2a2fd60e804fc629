"""The manual's pages on distributed validators work as printed.

The ```sh blocks run in order in one bash, in an empty directory, after the quick start: once those of the keys page, which replaces the
cluster, and once those of the other pages. Every command must succeed, the simulated chain must receive the attestations, and nothing may be
slashable.
"""
import contextlib
import dataclasses
import json
import pathlib
import re
import unittest
from collections.abc import Iterator

from harness import http_json
from harness.cluster import ChainTime
from harness.processes import SimulatedRun
from harness.shell import Shell

DOCS = pathlib.Path(__file__).resolve().parents[2] / "docs" / "integrate"
QUICK_START = "Four nodes on one machine"
ADDRESSES = {"ADDRESS": "0x" + "a1" * 20, "OTHER_ADDRESS": "0x" + "b2" * 20, "NEW_ADDRESS": "0x" + "c3" * 20}
BLOCK_TIMEOUT = 150
SLOTS_TO_ATTEST = 30  # two consecutive slots must be complete within this many slots


@dataclasses.dataclass(frozen=True)
class Block:
    page: str
    heading: str
    script: str


def blocks_of(page: str) -> list[Block]:
    blocks, heading = [], ""
    for found in re.finditer(r"(?ms)^#+ ([^\n]*)$|^ *```(\w*)\n(.*?)^ *```", (DOCS / page).read_text(encoding="utf-8")):
        if found[1]:
            heading = found[1]
        elif found[2] == "sh":
            script = re.sub(r"(?m)=(\w*ADDRESS)$", lambda name: "=" + ADDRESSES[name[1]], found[3])
            blocks.append(Block(page, heading, script))
    return blocks


class DistributedManualTest(unittest.TestCase):
    @contextlib.contextmanager
    def after_quick_start(self) -> Iterator[Shell]:
        quick_start = [block for block in blocks_of("distributed.md") if block.heading == QUICK_START]
        self.assertTrue(quick_start)
        with SimulatedRun("manual") as run, contextlib.closing(Shell(run.folder)) as shell:
            for block in quick_start:
                shell.run(block.script, BLOCK_TIMEOUT)
            yield shell
            self.assertEqual(http_json.get(self.chain(shell)[0] + "/score")["slashable_pairs"], 0)

    @staticmethod
    def chain(shell: Shell) -> tuple[str, ChainTime]:
        info = json.loads((shell.directory / "sim.json").read_text(encoding="utf-8").splitlines()[0])
        return info["admin"], ChainTime(float(info["genesis_time"]), int(info["slot_ms"]), int(info["slots_per_epoch"]))

    def assert_attesting(self, shell: Shell) -> None:
        """The chain receives every attestation that is due in two consecutive slots, counted from now."""
        admin, time = self.chain(shell)
        first, complete = max(1, time.slot() + 1), 0
        for slot in range(first, first + SLOTS_TO_ATTEST):
            time.wait_slot(slot + 1)
            due = http_json.get(f"{admin}/score?slot={slot}")["duties"]
            received = len(http_json.get(f"{admin}/received?slot={slot}")["received"])
            if due > 0:
                complete = complete + 1 if received == due else 0
            if complete == 2:
                return
        self.fail(f"attestations are missing in slots {first} to {first + SLOTS_TO_ATTEST - 1}{shell.logs()}")

    def test_keys(self) -> None:
        blocks = blocks_of("dkg.md")
        # With the old shares still running, and with the new ones after the old ones are gone.
        attesting_after = {"1. Reshare while the cluster runs", "4. Destroy the old shares"}
        self.assertLessEqual(attesting_after, {block.heading for block in blocks})
        with self.after_quick_start() as shell:
            for block in blocks:
                shell.run(block.script, BLOCK_TIMEOUT)
                if block.heading in attesting_after:
                    self.assert_attesting(shell)

            def read(name: str) -> dict:
                return json.loads((shell.directory / name).read_text(encoding="utf-8"))

            def validators(folder: str) -> list[dict]:
                return read(folder + "/cluster-lock.json")["distributed_validators"]

            keys = {validator["distributed_public_key"] for validator in validators("shares/node0")}
            self.assertEqual({validator["distributed_public_key"] for validator in validators("split/node0")}, keys)
            self.assertEqual({entry["pubkey"] for entry in read("combined.json")["data"]}, keys)
            self.assertEqual({entry["pubkey"] for entry in read("split0.json")["data"]},
                             {validator["public_shares"][0] for validator in validators("split/node0")})

    def test_other_pages(self) -> None:
        pages = sorted(path.name for path in DOCS.glob("distributed*.md"))
        blocks = [block for page in pages for block in blocks_of(page) if (page, block.heading) != ("distributed.md", QUICK_START)]
        with self.after_quick_start() as shell:
            for block in blocks:
                shell.run(block.script, BLOCK_TIMEOUT)
            self.assert_attesting(shell)
