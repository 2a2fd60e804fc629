"""A checkpoint dispute that the primary detects also stops the secondary, although the secondary's beacon nodes agree."""
from harness.pair import ON_DUTY
from harness.processes import wait_until
from harness.rig import NO_DETECTION, TIMEOUT, RigTest, check_of


class CheckpointDispute(RigTest):
    nodes = 4
    validators = 16
    members = 3
    quorum = 2
    primary_options = NO_DETECTION

    def start_instances(self) -> None:
        self.start_pair(primary_nodes=self.chain.nodes[:2], secondary_nodes=self.chain.nodes[2:])

    def test_a_dispute_survives_restarts_until_it_is_dismissed(self) -> None:
        self.protection("dismiss", "primary", code=1)
        self.chain.faults(1, wrong_checkpoints=True)
        wait_until(lambda: "open: " in self.protection("disputes"), TIMEOUT, "the dispute to be recorded")
        self.assertIn("! no attestations are signed", self.protection("status", code=3))
        self.primary.kill()
        # No process is left to pass the dispute on, so it exists only on the protectors' disks.
        self.secondary.kill()
        first = self.chain.time.slot() + 1
        for protector in self.protectors:
            protector.kill()
        for protector in self.protectors:
            protector.launch().ready()
        for protector in self.protectors:
            protector.voting()
        self.secondary.start().wait_state(ON_DUTY, timeout=TIMEOUT)
        last = self.next_slot()
        self.chain.time.wait_slot(last + 2)
        self.assertEqual([slot for slot in range(first, last + 2) if self.chain.received(slot)["received"]], [])
        check = check_of(self.secondary.health(), "checkpoints")
        self.assertIs(check["ok"], False)
        self.assertIn("holdfast protection dismiss primary", check["detail"])
        self.assertIn("disputed_checkpoints", self.secondary.process.log())

        self.assertIn("holdfast failover", self.protection("dismiss", "primary"))
        self.assert_all_right([self.chain.time.slot() + 2], by=self.secondary)
