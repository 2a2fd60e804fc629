"""If the chain lost stake where the other instance stopped following it, no new source is signed (invariant S6)."""
import json
from typing import Any

from harness import http_json
from harness.processes import run_program
from harness.rig import (
    TIMEOUT,
    check_of,
    slow_blocks,
)
from harness.split_pair import EPOCH, START, hold_of
from split_case import SplitTest, SyncingNode


class InvalidMajority(SplitTest):
    def test_the_status_is_not_green_while_a_young_hold_postpones_attestations(self) -> None:
        self.until(26)
        self.split(0)
        self.until(31)
        self.assertEqual((hold_of(self.primary), self.primary.status()["verdict"]["signing"]), ("young", True))
        self.assertEqual(set(self.sources(32, 33)), {None})
        self.assertEqual((hold_of(self.primary), self.notified()), ("young", []))
        for instance in self.pair.both:
            self.assertEqual(instance.status()["verdict"]["signing_text"], "NOT CONFIRMED: a possible chain split delays attestations at primary")
        self.branch(1, participation=100)
        self.until(38)
        self.assertTrue(self.primary.status()["verdict"]["signing"])

    def test_the_operator_is_told_and_stops_the_wrong_node(self) -> None:
        self.until(12)
        self.split(0)
        self.until(21)
        self.assertEqual((hold_of(self.primary), self.notified()), ("young", []))
        self.assertNotIn("chain split", self.secondary.status()["verdict"]["action"] or "")
        for instance in self.pair.both:
            self.assertRegex(instance.status()["verdict"]["action"], "behind.*do not restart or resync a node yet")
        self.assert_attests(13, 31)
        self.assert_held(32, 44)
        self.assertEqual(self.notified(), ["critical"])
        self.assertEqual((self.pair.holder(), self.primary.ask("/healthz")[0]), (self.primary, 200))
        self.assertLessEqual({check["name"] for check in self.primary.health()["checks"] if not check["ok"]}, {"chain_split", "standby"})
        self.assertIn('holdfast_check_good{check="chain_split"} 0', self.primary.metrics())
        self.assertIn("chain_split", self.primary.status()["outcome"]["missed"])
        self.assert_both_report(f"primary \\(Lighthouse at {self.chain.nodes[0]}\\) lost 2. % .* slot {START + 12}, "
                                f"where secondary \\(Teku at {self.chain.nodes[1]}\\).*accept-branch.*The holding instance is the primary")
        self.assertIn("primary has one. If this machine's beacon node is the correct one, accept nothing",
                      self.holdfast("accept-branch", "--socket", self.secondary.socket, code=1))

        self.chain.faults(0, down=True)
        self.branch(0, block_percent=100)
        self.assert_attests(47, 52)
        self.assertEqual(hold_of(self.primary), "critical")
        self.branch(0, nodes=[0])
        self.chain.faults(0)
        self.assert_held(32, 54)
        self.assertEqual(hold_of(self.primary), "none")
        self.until(56)  # an all-clear needs 20 s of evidence
        self.assertEqual(self.notified(), ["critical", "info"])
        self.assertIn('holdfast_check_good{check="chain_split"} 1', self.primary.metrics())

    def test_an_orphan_that_the_node_calls_canonical_ends_no_hold(self) -> None:
        """Prysm 7.1.6 serves pruned orphans of the finalized epoch and the next by slot (db/kv/finalized_block_roots.go)."""
        self.until(12)
        self.split(0, valid_blocks=100)
        self.until(94)
        self.branch(0, block_percent=0)
        self.until(97)
        valid = self.chain.nodes[1]
        head = http_json.get(valid + "/eth/v1/beacon/headers/head")["data"]
        self.restart_on_syncing_node(self.primary).orphans = {head["header"]["message"]["slot"]: valid, head["root"]: valid}
        self.assertLessEqual(set(self.sources(98, 110)), {None, EPOCH - 1})
        self.assertEqual(hold_of(self.primary), "critical")

    def root_at(self, node: int, slot: int) -> Any:
        return http_json.get(f"{self.chain.nodes[node]}/eth/v1/beacon/blocks/{START + slot}/root")

    def test_an_empty_slot_prevents_no_hold(self) -> None:
        """For an empty slot, Lodestar's blocks/{slot}/root returns the previous block, whose sync committee bits predate the split."""
        node = self.restart_on_syncing_node(self.primary)
        self.until(12)
        self.split(0)
        self.until(13)
        self.branch(1, block_percent=0)
        self.until(14)
        node.roots[START + 14] = self.root_at(0, 13)
        self.branch(1, block_percent=100)
        self.assert_held(32, 40)
        self.assertEqual(hold_of(self.primary), "critical")

    def test_blocks_of_the_other_branch_prevent_no_hold(self) -> None:
        """Before 7.1.3, Prysm's blocks/{slot}/root returns the only block that it has for a slot, even if that is not canonical."""
        node = self.restart_on_syncing_node(self.primary)
        self.until(12)
        self.split(0)
        for slot in range(13, 32):
            is_valid = slot % 4 == 3
            self.branch(0, block_percent=100 if is_valid else 0)
            self.branch(1, block_percent=0 if is_valid else 100)
            self.until(slot)
            if is_valid:
                node.roots[START + slot] = orphan = self.root_at(1, slot)
                node.orphans[orphan["data"]["root"]] = self.chain.nodes[1]
        self.branch(0, block_percent=0)
        self.branch(1, block_percent=100)
        self.assert_held(32, 40)
        self.assertEqual(hold_of(self.primary), "critical")

    def assert_both_report(self, action: str) -> None:
        for instance in self.pair.both:
            status = instance.status()
            self.assertRegex(status["verdict"]["action"], action)
            self.assertIn("chain split", status["verdict"]["failover_text"])
            self.assertIn("HELD", status["verdict"]["signing_text"])
            self.assertFalse(status["restart"]["safe_now"])
            self.assertNotIn("hunter2", json.dumps(status))

    def test_a_hold_outlives_the_other_instance_until_the_command(self) -> None:
        self.until(12)
        self.split(1)
        self.chain.faults(0, syncing=True, refuses_duties=True)
        self.until(30)
        self.assert_both_report("the chain of secondary .Teku.*primary .Lighthouse")
        self.primary.kill()
        self.restart(self.secondary)
        self.assert_held(32, 38)
        self.assertIn("primary (Lighthouse", check_of(self.secondary.health(), "chain_split")["detail"])
        for url, body, status in (self.secondary.url, {}, 404), (self.secondary.control_url, {"all": True}, 400):
            self.assertEqual(http_json.request("POST", url + "/v1/accept-branch", body)[0], status)
        self.assertIn("stop its beacon node at once", self.holdfast("accept-branch", "--socket", self.secondary.socket))
        self.restart(self.secondary)
        self.until(39)
        self.chain.faults(0)
        self.primary.start()
        self.assertEqual(set(self.sources(41, 48)), {EPOCH})

    def test_a_new_process_tests_before_it_attests(self) -> None:
        self.until(3)
        self.secondary.kill()
        self.file_of(self.secondary).unlink(missing_ok=True)
        self.until(12)
        self.split(1)
        self.until(31)
        self.chain.faults(0, syncing=True, refuses_duties=True)
        self.chain.faults(1, path_latency_ms=slow_blocks(5000))
        self.until(32)
        self.secondary.start()
        self.assert_held(32, 44)
        self.assertIs(self.pair.holder(), self.secondary)

    def test_stake_that_joins_the_invalid_branch_ends_no_critical_hold(self) -> None:
        self.until(12)
        self.split(0)
        self.until(24)
        self.branch(1, participation=100)
        self.until(30)
        self.restart(self.primary)
        self.assert_held(32, 36)
        self.assertEqual(hold_of(self.primary), "critical")

    def test_a_standby_does_not_catch_up_on_a_branch_that_it_left(self) -> None:
        self.until(12)
        self.secondary.must("pause")
        self.split(1, valid_blocks=100)
        self.until(31)
        self.chain.faults(0, down=True)
        self.until(40)
        self.branch(0, nodes=[1])
        self.chain.faults(0, syncing=True, refuses_duties=True)
        self.until(42)
        self.assertEqual(hold_of(self.secondary), "none")
        self.secondary.must("resume")
        self.assert_attests(44, 48)
        self.assert_held(32, 48)

    def test_a_damaged_file_does_not_end_a_hold_but_the_option_does(self) -> None:
        self.until(12)
        self.split(0)
        self.until(29)
        self.secondary.kill()
        self.until(30)
        self.file_of(self.primary).write_text("")
        self.lose_copies()
        self.restart(self.primary)
        self.assert_held(32, 40)
        self.assertRegex(self.primary.status()["verdict"]["action"], "chain-split.json was unreadable")
        self.primary.argv += ["--chain-split-hold", "off"]
        self.restart(self.primary)
        self.assertEqual(set(self.sources(42, 46)), {EPOCH})

    def test_a_hold_outlasts_a_resync_of_its_own_node(self) -> None:
        self.until(5)
        self.split(0)
        self.until(16)
        self.secondary.kill()
        node = self.restart_on_syncing_node(self.primary)
        for slot, node.head, node.oldest in (18, START + 1, 0), (20, START + 5, 0), (22, 0, START + 12):
            self.until(slot)
            self.assertEqual(hold_of(self.primary), "critical")

    def test_a_hold_outlasts_a_resync_of_the_other_node(self) -> None:
        node = self.restart_on_syncing_node(self.secondary)
        self.until(2)
        self.primary.kill()
        self.until(8)
        self.split(0, valid_blocks=100)
        self.until(14)
        self.primary.start()
        self.until(16)
        node.head = START + 3
        self.until(19)
        self.assertEqual(hold_of(self.primary), "young")

    def test_a_replaced_machine_learns_the_common_slot(self) -> None:
        self.until(4)
        self.split(1, valid_blocks=100)
        self.until(10)
        self.secondary.kill()
        self.file_of(self.secondary).unlink()
        self.secondary.start()
        self.until(12)
        self.assertIn(f"after slot {START + 4},", check_of(self.secondary.health(), "chain_split")["detail"])

    def test_commands_do_not_undo_a_hold_or_a_decision_by_accident(self) -> None:
        self.until(4)
        self.secondary.must("pause")
        self.split(0, valid_blocks=100)
        self.until(16)
        status, text = http_json.request("POST", self.secondary.control_url + "/v1/beacon-nodes",
                                         {"add": self.chain.nodes[:1], "threshold": 1}, TIMEOUT)
        self.assertEqual((status, "chain split" in text), (409, True))
        self.assertIn("Teku at", self.secondary.must("accept-branch"))
        self.until(17)
        self.assertIn("already accepted", self.holdfast("accept-branch", "--socket", self.primary.socket, code=1))
        self.assert_both_report("not on the branch that you accepted.*Repair.*holdfast resume")
        self.secondary.must("resume")
        self.until(21)
        self.assertIs(self.pair.holder(), self.secondary)
        http_json.post(self.primary.control_url + "/v1/beacon-nodes", {"nodes": self.chain.nodes[1:], "force": True}, TIMEOUT)
        self.until(26)
        self.assertEqual([hold_of(instance) for instance in self.pair.both], ["none", "none"])

    def test_check_warns_of_a_node_without_block_headers(self) -> None:
        self.until(2)
        node = SyncingNode(self.chain.nodes[1])
        self.addCleanup(node.close)
        argv = [*self.secondary.argv, "--check"]
        argv[argv.index("--beacon-nodes") + 1] += f",{node.url}"
        self.assertNotIn("block headers", run_program(argv, TIMEOUT).stdout)
        node.oldest = 2 * START
        check = run_program(argv, TIMEOUT)
        self.assertEqual(check.returncode, 0, check.stdout)
        self.assertRegex(check.stdout, r"warning block headers: supported by 1 of 2 .*chain split.*/eth/v1/beacon/headers/")
        self.assertNotIn("update the", next(line for line in check.stdout.splitlines() if "lacks block headers" in line))


class TwoNodesEach(SplitTest):
    nodes = 4

    def test_one_rejecting_node_holds_the_other_instance(self) -> None:
        self.until(12)
        self.split(1, 2, 3, valid_blocks=50)
        self.until(23)
        self.assertRegex(check_of(self.secondary.health(), "chain_split")["detail"], f"after slot {START + 12},")


class FallbackNode(SplitTest):
    """The primary has nodes 0 and 2, and either is enough."""

    nodes = 3
    instance_options = ("--attestation-threshold", 1)

    def test_a_critical_hold_lasts_until_the_wrong_node_is_stopped(self) -> None:
        self.until(12)
        self.split(2)
        self.until(24)
        self.branch(1, block_percent=50)
        self.branch(0, block_percent=50)
        for slot in range(25, 48):
            self.until(slot)
            self.assertEqual(hold_of(self.primary), "critical", slot)
        self.assert_held(32, 47)
        self.assertEqual(self.notified(), ["critical"])
        self.chain.faults(2, down=True)
        self.branch(0, block_percent=100)
        self.assert_attests(50, 54)
        self.assertEqual(hold_of(self.primary), "none")


class OneValidator(SplitTest):
    validators = 1

    def test_both_instances_restart(self) -> None:
        self.until(2)
        self.pair.hand_over(self.secondary)
        self.until(12)
        self.split(1, valid_blocks=25)
        self.until(28)
        for instance in self.pair.both:
            self.restart(instance)
        self.assert_held(32, 63)
        self.assertEqual(hold_of(self.secondary), "critical")
