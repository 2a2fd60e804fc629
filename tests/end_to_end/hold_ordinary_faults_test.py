"""Without a split, no single fault causes a hold that costs an attestation (invariants A1 and S6)."""
import json

from harness import http_json
from harness.pair import Secondary
from harness.rig import (
    NO_DETECTION,
    slow_blocks,
)
from harness.split_pair import START, hold_of
from split_case import SplitTest


class OwnThirdOfTheStake(SplitTest):
    sim_options = ("--others", 64, "--start-slot", START - 1)

    def test_a_stuck_node_on_duty_causes_no_hold(self) -> None:
        self.secondary.must("pause")
        self.until(26)
        self.chain.faults(0, stuck=True)
        self.until(31)
        self.assertEqual([hold_of(instance) for instance in self.pair.both], ["none", "none"])


class OrdinaryFaults(SplitTest):
    def tearDown(self) -> None:
        self.assertEqual(self.notified(), [])
        super().tearDown()

    def assert_never_held(self) -> None:
        self.assertNotIn("Chain split", self.primary.process.log())

    def test_faults_of_the_other_node_at_a_steady_80_percent(self) -> None:
        self.branch(0, participation=80)
        slot = 6
        for fault in {"stuck": True}, {"lag_ms": 40_000}, {"optimistic": True}, {"down": True}:
            self.until(slot)
            self.chain.faults(1, **fault)
            self.until(slot + 4)
            self.chain.faults(1)
            slot += 6
        self.until(29)
        self.chain.command(skip=START + 30)
        self.branch(1, nodes=[1], participation=0, block_percent=100)
        self.until(30)
        self.branch(1, block_percent=0)
        self.assert_attests(6, 42)
        self.assert_never_held()

    def test_a_slow_test_only_delays_attestations(self) -> None:
        self.branch(0, participation=80)
        self.until(24)
        self.chain.faults(0, path_latency_ms={"beacon/headers": 2500, **slow_blocks(2500)})
        self.chain.faults(1, stuck=True)
        self.assert_attests(24, 42)
        self.assert_never_held()

    def test_a_lagging_node_attests_without_headers_after_a_loss_of_stake(self) -> None:
        self.secondary.must("pause")
        self.until(10)
        self.chain.faults(0, lag_ms=25_000, path_latency_ms={"beacon/headers": 100_000})
        self.until(14)
        self.branch(0, participation=75)
        self.assert_attests(30, 40)
        self.assert_never_held()

    def test_the_other_node_stays_on_an_orphan_that_both_had_at_a_steady_80_percent(self) -> None:
        self.branch(0, participation=80)
        self.until(10)
        self.chain.command(skip=START + 11)
        self.branch(1, nodes=[0, 1], participation=0, block_percent=100)
        self.until(11)
        self.branch(1, block_percent=0)
        self.branch(0, nodes=[0])
        self.assert_attests(13, 40)
        self.assert_never_held()

    def test_stake_goes_offline_with_the_other_node_or_after_it_stuck(self) -> None:
        self.until(5)
        self.chain.faults(1, stuck=True)
        self.until(9)
        self.branch(0, participation=75)
        self.until(18)
        self.chain.faults(1)
        self.branch(0, participation=100)
        self.until(24)
        self.chain.faults(1, hang=True)
        self.branch(0, participation=75)
        self.assert_attests(5, 38)
        self.assert_never_held()

    def test_stale_or_damaged_state_without_the_other_instance(self) -> None:
        self.until(5)
        self.secondary.kill()
        self.branch(0, participation=75)
        self.until(31)  # a key that has never attested would wait after a restart
        self.restart(self.primary)
        self.assert_attests(32, 36)
        self.assert_never_held()
        self.branch(0, participation=100)
        self.until(38)
        self.file_of(self.primary).write_text("{")
        self.restart(self.primary)
        self.assert_attests(39, 43)
        self.assertIn("chain-split.json", self.primary.process.log())

    def test_the_other_node_syncs_from_far_behind_and_ours_from_a_checkpoint(self) -> None:
        self.until(5)
        self.branch(0, participation=75)
        self.until(28)
        self.secondary.must("pause")
        theirs = self.restart_on_syncing_node(self.secondary)
        self.until(29)
        for slot, theirs.head in (31, START + 2), (33, START + 5), (35, START + 9):
            self.until(slot)
        self.assert_never_held()
        self.branch(0, participation=100)  # below 90 %, a missing common block causes a hold
        self.until(37)
        self.restart_on_syncing_node(self.primary).oldest = START + 32
        self.secondary.must("resume")
        self.assert_attests(28, 43)
        self.assert_never_held()

    def test_an_idle_pair_sends_and_reads_nothing_more(self) -> None:
        def block_requests() -> int:
            return sum(count for path, count in self.chain.status()["nodes"][1]["requests"].items() if "blocks/" in path)

        def heartbeat() -> set[str]:
            heard = http_json.get(self.protectors[0].url + "/v1/instances", headers=cluster)["heard"]
            return next(set(one) for one in heard if one["instance"] == "secondary") & {"head", "hold", "nodes"}

        self.until(2)
        cluster = {"holdfast-cluster": self.primary.health()["configuration"]["cluster"]}
        before = block_requests()
        self.until(8)
        # The standby's record of duties reads each of the six blocks once.
        self.assertEqual((block_requests(), heartbeat(), hold_of(self.primary)), (before + 6, {"head"}, "none"))
        self.chain.faults(1, down=True)
        self.until(9)
        self.assertEqual(heartbeat(), set())

    def test_a_standby_on_a_private_branch_needs_no_decision(self) -> None:
        self.until(3)
        self.branch(1, nodes=[1], participation=0, block_percent=100)
        self.until(7)
        self.branch(1, block_percent=0)
        self.assert_attests(4, 18)
        self.assertIn("Chain split: holding", self.secondary.process.log())
        self.assertNotIn("chain split", json.dumps(self.primary.status()["verdict"]))

    def test_a_brief_hold_only_delays_attestations(self) -> None:
        self.until(28)
        self.chain.faults(1, stuck=True)
        self.branch(0, participation=75)
        self.assert_held(32, 35)
        self.chain.faults(1)
        self.assert_attests(29, 40)

    def test_a_node_that_dies_while_its_head_is_tested(self) -> None:
        self.until(4)
        self.chain.faults(1, lag_ms=9000)
        self.chain.faults(0, path_latency_ms={"beacon/headers": 100_000})
        self.until(8)
        self.chain.faults(0, down=True)
        self.chain.faults(1)
        self.assert_attests(12, 24)

    def test_the_temporary_standby_of_a_single_instance_does_not_count(self) -> None:
        self.secondary.kill()
        Secondary(self.run_, self.chain.nodes[1:], self.keystores, self.cluster, self.primary.control_url, NO_DETECTION,
                  "temporary-standby").start()
        self.until(5)
        self.split(0)
        self.until(9)
        self.assert_never_held()
