"""An instance with one worker thread attests, reports the fault and stops, although its disk hangs and its log is blocked."""

import os
from typing import Any
from unittest import mock

from harness.cluster import Primary
from harness.faulty_disk import FaultyDisk
from harness.processes import wait_until
from harness.rig import NO_DETECTION, TIMEOUT, RigTest


class HungDisk(RigTest):
    simulated = False
    slot_ms = 2000
    genesis_delay_ms = 2000
    nodes = 1
    validators = 16
    members = 1
    quorum = 1
    disk: FaultyDisk

    def start_instances(self) -> None:
        self.disk = FaultyDisk(self.run_)
        options = [
            *NO_DETECTION,
            "--data-dir",
            self.make_directory("primary-data"),
            "--worker-threads",
            1,
        ]
        with mock.patch.dict(os.environ, self.disk.environment):
            self.primary = Primary(
                self.run_,
                self.chain.nodes,
                self.keystores,
                self.cluster,
                options,
                control=True,
            ).wait_ready()

    def problems(self) -> dict[str, dict[str, Any]]:
        return {
            one["code"]: one
            for one in (self.primary.status() or {}).get("problems", [])
        }

    def attests(self) -> bool:
        return self.after(self.next_slot()).included > 0

    def test_duties_continue_and_a_stop_finishes(self) -> None:
        wait_until(self.attests, TIMEOUT, "the first attestation")
        # The prefix covers the data directory and the log.
        with self.disk.fault("hung", self.run_.path("primary")):
            wait_until(
                lambda: {"disk_slow", "log_blocked"} <= self.problems().keys(),
                TIMEOUT,
                "both problems",
            )
            self.assertTrue(self.problems()["log_blocked"]["consequence"])
            wait_until(self.attests, TIMEOUT, "an attestation")
            self.assertIn("not saved yet", self.primary.must("pause"))
            self.assertEqual(self.primary.process.stop(TIMEOUT), 0)
