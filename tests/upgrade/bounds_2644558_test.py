"""The bounds that 2644558's protectors stored survive the migration, and are never waived."""

import shutil
import unittest
from pathlib import Path

from harness.processes import Run
from protectors_5114cf6_data import EPOCH, IMPORTED, SIGNING, Protectors

DATA = Path(__file__).resolve().with_name("bounds_2644558")


class StoredBounds(unittest.TestCase):
    def test_bounds_of_protectors_and_keys_count_as_loss(self) -> None:
        with Run("upgrade-bounds") as run:
            cluster = Protectors(run, EPOCH + 2)
            del cluster.members[2]
            for member in cluster.members:
                shutil.copytree(DATA / member.name, member.data)
            cluster.start()
            cluster.wait_for("rejoining")
            common = {"signing_root": "0x" + 32 * "5a", "target_epoch": str(EPOCH + 2)}
            sources = [(SIGNING, EPOCH - 2), (SIGNING, EPOCH - 1), (IMPORTED, EPOCH - 1), (IMPORTED, EPOCH)]
            messages = [{"pubkey": key, "source_epoch": str(source), **common} for key, source in sources]
            for member in cluster.members:
                cluster.post(member, "resume", pubkeys=[])
                self.assertEqual(cluster.get(member, f"records?pubkey={IMPORTED}")["block"]["slot"], "77")
                response = cluster.post(member, f"attestations?live_slot={32 * (EPOCH + 2)}", messages=messages)
                self.assertEqual([one["verdict"] for one in response["verdicts"]], ["refused", "approved"] * 2)
