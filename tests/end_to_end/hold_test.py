"""If the chain lost stake where the other instance stopped following it, no new source is signed (invariant S6)."""
import json
import pathlib
import re
from collections.abc import Sequence
from typing import Any

from harness import http_json, simulation
from harness.cluster import Instance
from harness.http_server import Handler, Server
from harness.pair import Secondary
from harness.processes import run_program
from harness.rig import (
    FEE_RECIPIENT,
    NO_DETECTION,
    TIMEOUT,
    RigTest,
    check_of,
    slow_blocks,
)
from harness.split_pair import EPOCH, START, hold_of, set_branch, signed_sources
from harness.webhook import Receiver


class SyncingNode(Server):
    """A beacon node without events that lacks the slots before `oldest`, and reports `head` as its head if that is set."""

    def __init__(self, node: str) -> None:
        self.node, self.oldest, self.head = node, 0, 0
        self.orphans: dict[str, str] = {}  # slots and roots of blocks, each with the node that serves it instead
        self.roots: dict[int, object] = {}  # responses to blocks/{slot}/root
        super().__init__(_SyncingHandler)


class _SyncingHandler(Handler):
    server: SyncingNode

    def do_GET(self) -> None:
        slot = re.search(r"/(?:blocks|headers)/(\d+)(/root)?$", self.path)
        if "/events" in self.path or (slot and int(slot[1]) < self.server.oldest):
            self.respond(404, '{"code":404,"message":"not found"}')
        elif slot and slot[2] and int(slot[1]) in self.server.roots:
            self.respond(200, json.dumps(self.server.roots[int(slot[1])]))
        elif self.path.endswith("/syncing") and self.server.head:
            self.respond(200, json.dumps({"data": {"head_slot": str(self.server.head), "sync_distance": "30", "is_syncing": True,
                                                   "is_optimistic": False, "el_offline": False}}))
        else:
            self.do_POST()

    def do_POST(self) -> None:
        simulated = simulation.current()
        assert simulated
        block = re.search(r"/(?:blocks|headers)/(\w+)(/root)?$", self.path)
        self.forward(simulated, self.server.orphans.get(block[1] if block else "", self.server.node))


class SplitTest(RigTest):
    """Branch 0 is the valid one. From slot 32 on, the source is EPOCH wherever that epoch was justified."""

    preset = "mainnet"
    nodes = 2
    makes: Sequence[str] = ("lighthouse", "teku")
    validators = 32
    members = 1
    quorum = 1
    sim_options = ("--others", 3200, "--start-slot", START - 1)
    instance_options: Sequence[object] = ()

    def start_instances(self) -> None:
        self.receiver = Receiver()
        self.addCleanup(self.receiver.close)
        options = [*NO_DETECTION, "--fee-recipient", FEE_RECIPIENT, "--notify", self.receiver.url, *self.instance_options]
        urls = [url.replace("//", "//user:hunter2@") for url in self.chain.nodes]
        self.start_pair(primary_nodes=urls[0::2], secondary_nodes=urls[1::2],
                        primary_options=[*options, "--data-dir", self.make_directory("primary")],
                        secondary_options=[*options, "--data-dir", self.make_directory("secondary")])

    def until(self, slot: int) -> None:
        self.chain.time.wait_slot(START + slot, 0.9)

    def branch(self, number: int, **fields: object) -> None:
        set_branch(self.chain, number, **fields)

    def split(self, *invalid_nodes: int, valid_blocks: int = 0) -> None:
        self.branch(1, nodes=invalid_nodes, participation=75, block_percent=100)
        self.branch(0, participation=25, block_percent=valid_blocks)

    def restart(self, instance: Instance) -> None:
        instance.kill()
        instance.start()

    def restart_on_syncing_node(self, instance: Instance) -> SyncingNode:
        node = SyncingNode(self.chain.nodes[self.pair.both.index(instance)])
        self.addCleanup(node.close)
        instance.argv[instance.argv.index("--beacon-nodes") + 1] = node.url
        self.restart(instance)
        return node

    def file_of(self, instance: Instance) -> pathlib.Path:
        return pathlib.Path(self.run_.path(instance.name), "chain-split.json")

    def lose_copies(self) -> None:
        for protector in self.protectors:
            protector.kill()
            pathlib.Path(protector.data, "split-states.json").unlink()
            protector.launch().ready()

    def notified(self) -> list[str]:
        return [one["severity"] for one in self.receiver.of("check") if one.get("code") == "chain_split"]

    def sources(self, first: int, last: int) -> list[int | None]:
        """For each attestation that was due in these slots, its source, or None."""
        self.until(last)
        sources = signed_sources(self.chain, range(START + first, START + last + 1))
        self.assertTrue(sources, "no attestation was due")
        return sources

    def assert_held(self, first: int, last: int) -> None:
        self.assertNotIn(EPOCH, self.sources(first, last))

    def assert_attests(self, first: int, last: int) -> None:
        self.assertNotIn(None, self.sources(first, last))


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


class WithWitness(SplitTest):
    members = 3
    quorum = 2

    def hold_at_primary(self) -> None:
        self.until(12)
        self.split(0)
        self.until(28)
        self.assertEqual(hold_of(self.primary), "critical")

    def accept_at_secondary(self) -> None:
        self.until(12)
        self.split(0, valid_blocks=100)
        self.until(28)
        self.secondary.must("accept-branch")
        self.assert_attests(31, 36)
        self.assertEqual(len(self.receiver.of("branch_accepted")), 1)

    def test_a_restored_data_directory_ends_no_hold(self) -> None:
        self.until(8)
        snapshot = self.file_of(self.primary).read_text()
        self.hold_at_primary()
        self.secondary.kill()
        self.primary.kill()
        self.file_of(self.primary).write_text(snapshot)
        self.branch(1, participation=100)
        for protector in self.protectors:
            protector.kill()
            protector.launch()
        self.primary.start()
        self.assert_held(32, 70)
        self.assertEqual((hold_of(self.primary), "info" in self.notified()), ("critical", False))

    def damage_disk(self, instance: Instance) -> None:
        """The protector on the instance's machine responds first."""
        protector = self.protectors[self.pair.both.index(instance)]
        instance.kill()
        protector.kill()
        for file in self.file_of(instance), pathlib.Path(protector.data, "split-states.json"):
            file.write_text("")
        protector.launch().ready()
        instance.start()

    def test_a_damaged_disk_ends_no_hold(self) -> None:
        self.hold_at_primary()
        self.branch(1, participation=100)
        self.until(34)
        self.damage_disk(self.primary)
        self.assert_held(32, 70)
        self.assertEqual(hold_of(self.primary), "critical")

    def test_a_damaged_disk_ends_no_acceptance(self) -> None:
        self.accept_at_secondary()
        self.chain.faults(0, down=True)
        self.damage_disk(self.secondary)
        self.until(40)
        self.assertIn("has accepted", check_of(self.secondary.health(), "chain_split")["detail"])

    def test_an_instance_without_a_data_directory_keeps_its_hold(self) -> None:
        at = self.primary.argv.index("--data-dir")
        del self.primary.argv[at:at + 2]
        self.restart(self.primary)
        self.hold_at_primary()
        self.secondary.kill()
        self.restart(self.primary)
        self.assert_held(32, 40)
        self.assertEqual(hold_of(self.primary), "critical")

    def test_the_hold_returns_when_both_nodes_follow_the_rejected_branch(self) -> None:
        self.accept_at_secondary()
        self.branch(1, nodes=[0, 1], participation=100)
        self.assert_held(37, 52)
        self.assertEqual([hold_of(instance) for instance in self.pair.both], ["critical", "critical"])
        self.assertIn("branch that the operator accepted", check_of(self.secondary.health(), "chain_split")["detail"])
        self.branch(0, nodes=[0, 1])
        self.assert_attests(55, 60)
        self.assertEqual([hold_of(instance) for instance in self.pair.both], ["none", "none"])

    def test_a_restarted_primary_leaves_duty_with_the_accepted_secondary(self) -> None:
        self.until(4)
        self.split(0, valid_blocks=25)
        self.until(34)
        self.secondary.must("accept-branch")
        self.until(37)
        generation = self.secondary.health()["generation"]
        for slot in range(38, 50, 2):
            self.chain.time.wait_slot(START + slot, slot % 7 / 7)
            self.restart(self.primary)
        self.until(51)
        self.assertEqual((self.pair.holder(), self.secondary.health()["generation"]), (self.secondary, generation))

    def test_an_accepted_block_does_not_cover_the_branch_with_its_invalid_payload(self) -> None:
        self.until(12)
        self.branch(1, nodes=[0], participation=75, block_percent=100, invalid_payload=True)
        self.branch(0, participation=25, block_percent=0)
        self.until(24)
        self.primary.must("accept-branch")
        self.until(25)
        self.chain.faults(0, down=True)
        self.until(27)
        self.secondary.must("accept-branch")
        self.branch(1, nodes=[0, 1])
        self.assert_held(32, 44)
        self.assertEqual(hold_of(self.secondary), "critical")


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


class OwnThirdOfTheStake(SplitTest):
    sim_options = ("--others", 64, "--start-slot", START - 1)

    def test_a_stuck_node_on_duty_causes_no_hold(self) -> None:
        self.secondary.must("pause")
        self.until(26)
        self.chain.faults(0, stuck=True)
        self.until(31)
        self.assertEqual([hold_of(instance) for instance in self.pair.both], ["none", "none"])


class WrongMachine(SplitTest):
    """The operator runs accept-branch at the primary, whose node is on the invalid branch."""

    validators = 1

    def begin_hold(self, valid_blocks: int) -> None:
        self.until(2)
        self.split(0, valid_blocks=valid_blocks)
        self.until(7)

    def assert_primary_holds_when_its_node_returns(self) -> None:
        self.chain.faults(0)
        self.until(22)
        self.assertEqual([hold_of(instance) for instance in self.pair.both], ["critical", "young"])

    def test_the_branch_of_a_stopped_node_is_refused(self) -> None:
        self.begin_hold(100)
        self.chain.faults(0, down=True)
        self.until(9)
        self.assertIn("follows no branch", self.holdfast("accept-branch", "--socket", self.primary.socket, code=1))

    def test_an_instance_without_a_hold_can_correct_the_choice(self) -> None:
        self.begin_hold(0)
        self.primary.must("accept-branch")
        self.chain.faults(0, down=True)
        self.until(9)
        self.secondary.must("accept-branch")
        self.assert_primary_holds_when_its_node_returns()

    def test_a_correction_reaches_an_instance_that_was_down(self) -> None:
        self.begin_hold(100)
        self.primary.must("accept-branch")
        self.primary.kill()
        self.until(9)
        self.secondary.must("accept-branch")
        self.restart(self.secondary)
        self.primary.start()
        self.assert_primary_holds_when_its_node_returns()


class LateArrival(SplitTest):
    """The primary's node is down when the split begins, and reaches the invalid branch later."""

    def split_without_the_node(self) -> None:
        self.until(8)
        self.chain.faults(0, down=True)
        self.until(12)
        self.branch(1, nodes=[], participation=75, block_percent=75)
        self.branch(0, participation=25, block_percent=25)

    def follow_valid_branch(self, first: int, last: int) -> None:
        """The invalid branch has justified EPOCH and EPOCH + 1 meanwhile."""
        self.split_without_the_node()
        self.until(first)
        self.branch(0, block_percent=100)
        self.branch(1, block_percent=0)
        self.chain.faults(0)
        self.until(last)
        self.assertEqual([hold_of(instance) for instance in self.pair.both], ["none", "none"])

    def reorg(self, valid_blocks: int = 0) -> None:
        self.branch(0, block_percent=valid_blocks)
        self.branch(1, nodes=[0], block_percent=100 - valid_blocks)

    def assert_primary_holds(self, first: int, last: int) -> None:
        self.assertLessEqual(set(self.sources(first, last)), {None, EPOCH - 1})
        self.assertEqual(hold_of(self.primary), "critical")

    def test_after_one_block_of_the_valid_branch(self) -> None:
        self.follow_valid_branch(70, 71)
        self.reorg()
        self.assert_primary_holds(71, 90)

    def test_on_duty_after_many_blocks_of_the_valid_branch(self) -> None:
        self.follow_valid_branch(70, 78)
        self.pair.hand_over(self.primary)
        self.until(82)
        self.reorg()
        self.assert_primary_holds(82, 94)
        self.assertRegex(self.secondary.status()["verdict"]["action"], "primary .* lacks the last block that both followed")
        self.secondary.kill()
        self.restart(self.primary)
        self.assert_primary_holds(82, 104)

    def test_while_the_other_head_is_newer(self) -> None:
        self.follow_valid_branch(70, 78)
        self.pair.hand_over(self.primary)
        self.secondary.must("pause")
        self.reorg(valid_blocks=100)
        self.until(84)
        self.reorg()
        self.assert_primary_holds(78, 95)

    def test_with_slow_headers(self) -> None:
        self.follow_valid_branch(70, 78)
        self.pair.hand_over(self.primary)
        self.chain.faults(0, path_latency_ms={"beacon/headers": 2500})
        self.until(82)
        self.reorg()
        self.assert_primary_holds(82, 94)

    def test_by_checkpoint_sync_past_the_head_of_the_other_node(self) -> None:
        node = self.restart_on_syncing_node(self.primary)
        self.split_without_the_node()
        self.branch(0, block_percent=0)
        self.until(70)
        node.oldest = START + 32
        self.reorg()
        self.chain.faults(0)
        self.assert_primary_holds(70, 84)

    def test_on_duty_while_the_other_head_is_newer(self) -> None:
        """The common block is on both branches, and no hold can begin."""
        self.secondary.must("pause")
        self.until(12)
        self.branch(1, nodes=[], participation=75, block_percent=75)
        self.branch(0, participation=25, block_percent=0)
        self.until(36)
        self.branch(1, block_percent=0)
        self.branch(0, block_percent=100)
        self.chain.faults(0, stuck=True)
        self.until(38)
        self.branch(1, nodes=[0])
        self.chain.faults(0)
        self.assertLessEqual(set(self.sources(38, 42)), {None, EPOCH - 1})

    def test_while_the_instance_is_down(self) -> None:
        self.follow_valid_branch(60, 66)
        self.primary.kill()
        self.reorg()
        self.until(70)
        self.primary.start()
        self.assert_primary_holds(66, 90)

    def test_by_checkpoint_sync(self) -> None:
        node = self.restart_on_syncing_node(self.primary)
        self.split_without_the_node()
        self.until(70)
        node.oldest = START + 32
        self.reorg(valid_blocks=25)
        self.chain.faults(0)
        self.assert_primary_holds(70, 90)


class UnreadableBlocks(SplitTest):
    """The secondary's node is stuck, and the primary's does not serve the blocks that the test needs."""

    def wait_for_the_alarm(self) -> None:
        self.until(24)
        self.chain.faults(0, path_latency_ms=slow_blocks(100_000))
        self.chain.faults(1, stuck=True)
        self.assert_attests(24, 31)
        self.assertEqual((hold_of(self.primary), self.notified()), ("young", []))
        self.assert_held(32, 43)
        self.assertEqual((hold_of(self.primary), self.notified()), ("critical", ["critical"]))
        self.assertRegex(check_of(self.primary.health(), "chain_split")["detail"], "/beacon/(blinded_)?blocks/")
        self.assertIn("HELD", self.secondary.status()["verdict"]["signing_text"])

    def test_it_ends_only_when_the_stuck_node_follows_again(self) -> None:
        self.wait_for_the_alarm()
        self.secondary.kill()
        self.restart(self.primary)
        self.chain.faults(0)
        self.assert_held(32, 48)
        self.chain.faults(1)
        self.secondary.start()
        self.assert_attests(51, 55)
        self.assertEqual(self.notified(), ["critical", "info"])

    def test_the_operator_ends_the_wait(self) -> None:
        self.wait_for_the_alarm()
        self.primary.must("accept-branch")
        self.assert_attests(44, 48)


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
