"""The data directories of 5114cf6's protectors open whole, and keep working after their migration."""

import os
import shutil
import time
import unittest

from harness.processes import Run
from protectors_5114cf6_data import (
    CLAIMS,
    DATA,
    EPOCH,
    HALTED,
    IMPORTED,
    SIGNING,
    Protectors,
)


class StoredProtectors(unittest.TestCase):
    def verdict(self, cluster: Protectors, key: str, source: int, target: int) -> set[str]:
        message = {"pubkey": key, "signing_root": "0x" + 32 * "5a", "source_epoch": str(source), "target_epoch": str(target)}
        return {cluster.post(one, "attestations", messages=[message])["verdicts"][0]["verdict"] for one in cluster.members}

    def assert_whole(self, cluster: Protectors) -> None:
        for member in cluster.members:
            self.assertEqual(cluster.get(member, f"records?pubkey={IMPORTED}")["block"]["slot"], "77")
            halted = cluster.get(member, f"records?pubkey={HALTED}")
            self.assertTrue(halted["halted"])
            self.assertEqual(halted["attestation"]["data"]["target"]["epoch"], str(EPOCH + 1))
            disputes = cluster.post(member, "disputes", disputes=[])["disputes"]
            self.assertEqual([(one["state"], one["claims"]) for one in disputes], [("dismissed", CLAIMS)])
            self.assertEqual(member.status()["holder"], "primary")

    def test_a_kill_at_any_moment_of_the_first_start_loses_nothing(self) -> None:
        for first_ms in range(0, 48, 12):
            with Run("upgrade-interrupted") as run:
                cluster = Protectors(run, EPOCH + 2)
                for number, member in enumerate(cluster.members):
                    shutil.copytree(os.path.join(DATA, member.name), member.data)
                    member.launch()
                    time.sleep((first_ms + 4 * number) / 1000)
                    member.kill()
                cluster.start()
                cluster.wait_for("rejoining")
                self.assert_whole(cluster)

    def test_records_halts_and_disputes_survive_the_migration_and_a_restart(self) -> None:
        with Run("upgrade-protectors") as run:
            cluster = Protectors(run, EPOCH + 2)
            for member in cluster.members:
                shutil.copytree(os.path.join(DATA, member.name), member.data)
            for _ in range(2):
                cluster.start()
                cluster.wait_for("rejoining")
                self.assert_whole(cluster)
                self.assertEqual(self.verdict(cluster, SIGNING, EPOCH + 1, EPOCH + 2), {"refused"})
                for member in cluster.members:
                    member.process.stop()
            cluster.start()
            cluster.wait_for("rejoining")
            for member in cluster.members:
                cluster.post(member, "resume", pubkeys=[])
                self.assertEqual(member.status()["floor_target_epoch"], str(EPOCH))
            self.assertEqual(self.verdict(cluster, SIGNING, EPOCH, EPOCH + 1), {"refused"})
            self.assertEqual(self.verdict(cluster, SIGNING, EPOCH + 1, EPOCH + 2), {"approved"})
            self.assertEqual(self.verdict(cluster, HALTED, EPOCH + 1, EPOCH + 2), {"refused"})
