"""A block is proposed over Lighthouse 8.0.1, which lacks v2 of proposer duties. When a reorg removes it, the operator is notified."""
from harness import http_json
from harness.cluster import Primary
from harness.processes import wait_until
from harness.rig import NO_DETECTION, TIMEOUT, RigTest
from notifications_test import Receiver

OURS_EVERY = 4


class OrphanedBlock(RigTest):
    nodes = 1
    members = 1
    quorum = 1
    fork = "fulu"  # this release lacks Gloas
    makes = ("lighthouse/8.0.1",)
    proposals_of_ours = OURS_EVERY

    def start_instances(self) -> None:
        self.receiver = Receiver()
        self.addCleanup(self.receiver.close)
        options = [*NO_DETECTION, "--notify", self.receiver.url + "/hook"]
        self.primary = Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, options).wait_ready()

    def test_warning_notification_and_metric(self) -> None:
        metric = 'vc_included_blocks_total{result="orphaned"}'
        self.assertIn(f"{metric} 0", self.primary.metrics())
        slot = ((self.chain.time.slot() + 1) // OURS_EVERY + 1) * OURS_EVERY
        self.chain.command(reorg=slot + 1, depth=1)
        self.primary.process.wait_line(rf"slot {slot} \(epoch \d+\): block-proposal 1 of 1", TIMEOUT)

        notifications = wait_until(lambda: self.receiver.of("proposal"), TIMEOUT, "a notification")
        self.assertEqual([f"The block of slot {slot} was published but is not in the chain"], [one["text"].split(". ")[0] for one in notifications])
        self.assertEqual(404, http_json.request("GET", f"{self.chain.nodes[0]}/eth/v1/beacon/blocks/{slot}/root")[0])
        self.assertRegex(self.primary.process.printed(),
                         rf"warning +Slot {slot}: our block was published but is not in the chain; validator \d+")
        self.assertIn(f"{metric} 1", self.primary.metrics())


class LaggingSyncStatus(RigTest):
    """The node's sync status names an older head than its events do."""

    nodes = 1
    members = 1
    quorum = 1
    proposals_of_ours = 1

    def start_instances(self) -> None:
        self.chain.faults(0, zero_head_slot=True)
        self.primary = Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, NO_DETECTION).wait_ready()

    def test_canonical_blocks_count_as_included(self) -> None:
        self.chain.time.wait_slot(self.chain.time.first_slot(4))
        self.assertNotIn("is not in the chain", self.primary.process.printed())
        self.assertRegex(self.primary.metrics(), r'vc_included_blocks_total\{result="in_chain"\} [12]\d\n')
