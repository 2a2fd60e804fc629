"""Failover by outcome. Each instance has one beacon node of its own, and the tests count what reaches the chain."""
import json

from harness import http_json
from harness.pair import moves
from harness.processes import wait_until
from harness.rig import FINALIZING, NO_DETECTION, TIMEOUT, RigTest


def bad_checks(instance):
    return {check["name"]: check["class"] for check in instance.health()["checks"] if not check["ok"]}


class Outcome(RigTest):
    nodes = 2
    validators = 16
    members = quorum = 1
    primary_options = NO_DETECTION

    def start_instances(self):
        self.start_pair(primary_nodes=self.chain.nodes[:1], secondary_nodes=self.chain.nodes[1:])
        self.chain.time.wait_slot(2)

    def tearDown(self):
        """After the faults, both instances recover and the primary can return to duty."""
        for node in range(self.nodes):
            self.chain.faults(node)
        for instance in self.pair.both:
            if not instance.process.running:
                instance.start()
        for instance in self.pair.both:
            instance.wait_for(lambda health: health["healthy"], TIMEOUT, "to be healthy again")
        self.chain.time.wait_slot(self.next_slot() + 1)
        if not self.primary.active():
            self.pair.wait_primary_standby(TIMEOUT)
            self.pair.hand_over(self.primary, timeout=TIMEOUT)
        self.pair.wait_armed(TIMEOUT)
        super().tearDown()

    def assert_takes_over(self, instance, why):
        instance.wait_for(lambda health: health["on_duty"], TIMEOUT, "to take over")
        self.assertRegex(moves(instance.status())[-1].why, why)
        slot = self.next_slot()
        self.assertGreater(self.after(slot).due, 0)
        wait_until(lambda: not self.chain.missed(slot), TIMEOUT, f"the attestations of slot {slot} to be included")

    def wait_until_the_primary_knows(self):
        """A fenced primary reports itself on duty until its next request to the protectors."""
        self.primary.wait_for(lambda health: not health["on_duty"], TIMEOUT, "to learn that it is fenced")

    def test_stuck_node_in_both_directions(self):
        self.chain.faults(0, stale_head=True)
        self.assert_takes_over(self.secondary, "the beacon nodes of the primary are at slot")
        self.assertIsNone(self.secondary.status()["failback_at"])
        self.wait_until_the_primary_knows()
        self.secondary.kill()
        self.primary.wait_for(lambda health: health["on_duty"], TIMEOUT, "to try although it is stuck")
        self.secondary.start()
        self.secondary.wait_for(lambda health: health["on_duty"], TIMEOUT, "to take over again after its restart")
        self.wait_until_the_primary_knows()
        self.chain.faults(0)
        self.next_slot()
        self.chain.faults(1, stale_head=True)
        self.assert_takes_over(self.primary, "the beacon nodes of the secondary are at slot")

    def test_only_the_control_listener_takes_a_report(self) -> None:
        self.pair.hand_over(self.secondary)
        self.next_slot()
        performance = self.secondary.health()["performance"] | {"losing_duties": "invented"}
        poller = {"on_duty": True, "ready": False, "draining": False, "summary": "", "valid_ms": 1500,
                  "performance": performance, "peer_signable_keys": self.validators}
        headers = {"holdfast-tag": "1", "holdfast-report": json.dumps({"reason": "none", "poller": poller})}
        control = self.secondary.status()["peer"]["url"]
        for url, more, moves_duty in ((self.primary.url, {}, False), (control, {"origin": "https://example.org"}, False), (control, {}, True)):
            self.assertEqual(http_json.request("GET", url + "/healthz", headers=headers | more)[0], 200)
            self.chain.time.wait_slot(self.next_slot())
            self.assertEqual(self.primary.active(), moves_duty, (url, more))

    def test_head_that_jumps_is_not_mistaken_for_another_branch(self):
        self.chain.faults(1, stale_head=True)
        self.chain.time.wait_slot(self.next_slot() + 2)
        self.chain.faults(0, stale_head=True)
        self.chain.time.wait_slot(self.next_slot() + 2)
        self.chain.faults(1)
        self.assert_takes_over(self.secondary, "the beacon nodes of the primary are at slot")

    def test_no_failback_to_a_node_that_lost_its_peers(self):
        self.chain.faults(0, stale_head=True, no_peers=True)
        self.assert_takes_over(self.secondary, "primary")
        self.wait_until_the_primary_knows()
        # A block of one of its own clients makes its head current.
        self.next_slot()
        self.chain.faults(0, no_peers=True)
        self.chain.time.wait_slot(self.chain.time.slot() + 1)
        self.assertNotEqual(self.primary.command("failback")[0], 0)
        self.assertIn("it has lost all its peers", self.primary.command("status", "--verbose")[1])
        for instance in self.pair.both:
            self.assertRegex(instance.command("status")[1], "Action: .*the beacon node has no peers")

    def test_a_syncing_node_that_refuses_duties_is_reported_as_not_synced(self):
        self.chain.faults(0, syncing=True, refuses_duties=True)
        self.assert_takes_over(self.secondary, "primary")
        self.chain.time.wait_slot(self.next_slot() + 1)
        self.assertRegex(self.primary.command("status")[1], "Action: .*the beacon node is not synced")

    def test_attestations_that_are_never_gossiped(self):
        self.chain.faults(0, drop_posts=True)
        self.assert_takes_over(self.secondary, "the primary is missing duties: inclusion")

    def test_sync_committee_messages_that_time_out_fail_a_check(self):
        self.chain.faults(0, path_latency_ms={"pool/sync_committees": 2 * self.chain.time.slot_ms})
        wait_until(lambda: bad_checks(self.primary).get("sync_committee") == "degraded", TIMEOUT, "the check to fail")
        self.chain.faults(0)
        wait_until(lambda: "sync_committee" not in bad_checks(self.primary), TIMEOUT, "the check to pass again")

    def test_secondary_without_events_replaces_a_dead_primary(self):
        self.chain.faults(1, no_events=True)
        wait_until(lambda: bad_checks(self.secondary).get("head_events") == "degraded", TIMEOUT, "the missing events to be noticed")
        self.assertTrue(self.secondary.health()["ready"])
        self.primary.kill()
        self.assert_takes_over(self.secondary, "the primary is unreachable")

    def test_duties_from_a_stuck_node_are_fetched_again_without_events(self):
        self.secondary.kill()
        self.chain.faults(0, no_events=True, stale_head=True)
        first = self.chain.time.first_slot(self.chain.time.epoch_of(self.chain.time.slot() + 1) + 2)
        self.chain.time.wait_slot(first - 3)
        self.chain.faults(0, no_events=True)
        self.assert_all_right(range(first, first + 3))

    def test_primary_replaces_a_dead_secondary_without_waiting_for_a_timeout(self):
        self.pair.hand_over(self.secondary, timeout=TIMEOUT)
        self.pair.wait_primary_standby(TIMEOUT)
        self.next_slot()
        self.secondary.kill()
        # After a timeout, the last heartbeat would be more than a second old.
        self.assert_takes_over(self.primary, r"secondary was last seen 0\.\d s ago, on duty and healthy, and has since disconnected")
        wait_until(lambda: bad_checks(self.primary).get("standby") == "degraded", TIMEOUT, "the lost redundancy to be reported")


class LateBlocks(RigTest):
    nodes = 2
    members = quorum = 1
    primary_options = NO_DETECTION
    sim_options = FINALIZING

    def start_instances(self) -> None:
        self.start_pair(primary_nodes=self.chain.nodes[:1], secondary_nodes=self.chain.nodes[1:])
        self.chain.time.wait_slot(18)

    def takeovers(self) -> int:
        return sum(move.after == "on_duty" for move in moves(self.secondary.status()))

    def test_a_late_node_loses_duty_until_it_is_restarted(self) -> None:
        self.chain.faults(0, lag_ms=4000)
        self.assert_all_right(range(26, 70), by=self.secondary)
        self.assertEqual(self.takeovers(), 1)
        self.chain.faults(0)
        self.assert_all_right(range(73, 115), by=self.secondary)
        self.chain.faults(0, down=True)
        self.chain.time.wait_slot(self.next_slot() + 1)
        self.chain.faults(0)
        self.assert_all_right(range(122, 150))
        self.assertTrue(self.primary.active())

    def test_late_blocks_of_the_whole_network_move_nothing(self) -> None:
        for slot in range(20, 50):
            self.chain.command(late=slot, ms=5500 if slot < 35 else 8000)
        self.assertEqual(self.after(30).right_head, 0)
        self.assertEqual(bad_checks(self.primary), {})
        self.chain.time.wait_slot(55)
        self.assertEqual(self.takeovers(), 0)


class FaultySpare(RigTest):
    members = quorum = 1
    primary_options = (*NO_DETECTION, "--attestation-threshold", 1)
    sim_options = FINALIZING

    def start_instances(self) -> None:
        self.start_pair(primary_nodes=self.chain.nodes[:2], secondary_nodes=self.chain.nodes[2:])

    def assert_costs_nothing(self, warnings: set[str], **faults: object) -> None:
        for spare in (0, 1):
            self.chain.faults(1 - spare)
            first = self.next_slot() + 2
            self.chain.time.wait_slot(first)
            self.chain.faults(spare, **faults)
            self.assert_all_right(range(first, first + 16))
            self.assertEqual(bad_checks(self.primary).keys(), warnings)
            self.assertTrue(self.primary.health()["healthy"] and self.primary.active())

    def test_without_events(self) -> None:
        self.assert_costs_nothing({"head_events"}, no_events=True)

    def test_late(self) -> None:
        self.assert_costs_nothing(set(), lag_ms=7000)

    def test_stuck(self) -> None:
        self.assert_costs_nothing(set(), stale_head=True)


class NodeThatCatchesUp(RigTest):
    nodes = 2
    validators = members = quorum = 1
    primary_options = NO_DETECTION
    sim_options = FINALIZING

    def start_instances(self) -> None:
        self.start_pair(primary_nodes=self.chain.nodes[:1], secondary_nodes=self.chain.nodes[1:])

    def assert_no_lockout(self, stuck_at: int, recovers_at: int, no_events: bool = False) -> None:
        self.chain.time.wait_slot(stuck_at)
        self.chain.faults(0, stale_head=True)
        self.chain.time.wait_slot(recovers_at, 0.8)
        self.chain.faults(0, no_events=no_events)
        for slot in range(recovers_at + 1, recovers_at + 5):
            self.chain.time.wait_slot(slot, 0.5)
            self.assertNotEqual(self.primary.health()["redundancy"], "refused", slot)

    def test_its_outdated_source_is_no_lockout(self) -> None:
        self.assert_no_lockout(stuck_at=25, recovers_at=51)

    def test_also_without_head_events(self) -> None:
        """Prysm 7.1.6 announces no head for the blocks that it imports in a batch."""
        self.assert_no_lockout(stuck_at=41, recovers_at=49, no_events=True)
