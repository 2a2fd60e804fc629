"""No block or payload is left to a beacon node that reports a fault or refuses to produce, with either instance on duty."""
from collections.abc import Sequence
from typing import Any

from harness import clock
from harness.cluster import Instance, Primary
from harness.pair import ON_DUTY, moves
from harness.rig import FEE_RECIPIENT, NO_DETECTION, RigTest
from harness.webhook import Receiver

START = 3200
INTERVAL = 10  # between our proposals
# As Teku responds after its execution client was stopped. A frozen one also leaves requests for blocks unanswered.
STOPPED: dict[str, Any] = {"el_offline": True, "stuck": True, "zero_sync_distance": True}
FROZEN: dict[str, Any] = STOPPED | {"path_latency_ms": {"validator/blocks": 60_000}}
PUBLISH_PAYLOAD = "/eth/v1/beacon/execution_payload_envelopes"
SLOW_PAYLOADS: dict[str, Any] = {"path_latency_ms": {PUBLISH_PAYLOAD: 60_000}}
ATTESTATION_DUE_MS = 3000


def codes(instance: Instance) -> list[str]:
    return [problem["code"] for problem in instance.status()["problems"] if not problem.get("advisory")]


def failing_checks(instance: Instance) -> set[str]:
    return {check["name"] for check in instance.health()["checks"] if not check["ok"]}


class NodeRig(RigTest):
    """Node 0 is the primary's, and node 1 the secondary's."""

    preset = "mainnet"
    nodes = 2
    validators = 32
    members, quorum = 3, 2
    proposals_of_ours = INTERVAL
    sim_options: Sequence[object] = ("--others", 3200, "--start-slot", START - 4)
    active_node = 0

    def options(self, name: str) -> list[object]:
        return [*NO_DETECTION, "--fee-recipient", FEE_RECIPIENT, "--notify", self.receiver.url, "--data-dir", self.make_directory(name)]

    def start_instances(self) -> None:
        self.receiver = Receiver()
        self.start_pair(primary_nodes=self.nodes_of(0), primary_options=self.options("one"),
                        secondary_nodes=self.nodes_of(1), secondary_options=self.options("two"))
        self.run_to(2)
        self.active, self.standby = self.pair.both[self.active_node], self.pair.both[1 - self.active_node]
        if self.active is self.secondary:
            self.pair.hand_over(self.secondary)
        self.run_to(6)
        self.began = clock.now()

    def nodes_of(self, instance: int) -> list[str]:
        return [self.chain.nodes[instance]]

    def run_to(self, offset: float) -> None:
        self.chain.time.wait_slot(START + int(offset), offset % 1)

    def count_moves(self) -> int:
        return sum(move.after == ON_DUTY and move.when > self.began for one in self.pair.both for move in moves(one.status()))

    def assert_proposed(self, offset: int) -> None:
        self.run_to(offset + 2.1)
        found = self.chain.kinds([START + offset])
        self.assertEqual([found[kind].right if kind in found else 0 for kind in ("proposal", "envelope")], [1, 1])
        self.assertLess(found["proposal"].last_ms, ATTESTATION_DUE_MS)


class PrimaryOnDuty(NodeRig):
    def test_a_frozen_execution_client_that_is_reported_a_slot_ahead_costs_no_block(self) -> None:
        self.run_to(INTERVAL - 1)
        self.chain.faults(self.active_node, **FROZEN)
        self.assert_proposed(INTERVAL)
        self.run_to(INTERVAL + 8)
        self.assertEqual([codes(one)[0] for one in self.pair.both], ["execution_offline"] * 2)
        self.assertEqual([one["code"] for one in self.receiver.received if one["severity"] != "info"], ["execution_offline"])
        self.assertRegex(self.standby.must("status"), "Failover: +NOT READY")
        self.assertEqual(self.count_moves(), 1)

    def test_a_flickering_node_loses_duty_within_two_slots(self) -> None:
        self.chain.faults(self.active_node, el_syncing=True)
        self.run_to(8)
        self.assertIs(self.pair.holder(), self.standby)
        self.assert_proposed(INTERVAL)
        self.run_to(50)
        self.assertEqual(self.count_moves(), 1)
        self.assertEqual([one["code"] for one in self.receiver.received if one["severity"] != "info"], ["execution_offline"])

    def test_the_standby_proposes_a_refused_block(self) -> None:
        self.chain.faults(self.active_node, refuses_blocks=True)
        self.assert_proposed(INTERVAL)
        self.assertIn("block_refused", codes(self.standby))
        self.assert_proposed(5 * INTERVAL)
        self.assertEqual(self.count_moves(), 1)

    def test_refusals_may_alternate(self) -> None:
        for number in range(1, 5):
            failing = (self.active_node + number + 1) % 2
            self.chain.faults(1 - failing)
            self.chain.faults(failing, refuses_blocks=True)
            self.assert_proposed(number * INTERVAL)

    def test_a_refusal_at_both_moves_duty_once_until_a_node_restarts(self) -> None:
        self.chain.fault_all(refuses_blocks=True)
        self.run_to(INTERVAL + 2)
        self.assertEqual([failing_checks(one) & {"proposals"} for one in self.pair.both], [{"proposals"}] * 2)
        self.run_to(2 * INTERVAL + 2)
        self.assertEqual(self.count_moves(), 1)
        self.chain.faults(self.active_node, **STOPPED)
        self.run_to(2 * INTERVAL + 4)
        self.chain.faults(self.active_node)
        self.assert_proposed(3 * INTERVAL)

    def test_execution_clients_may_be_restarted_in_turn(self) -> None:
        for begin, node in ((7, self.active_node), (13, 1 - self.active_node)):
            self.run_to(begin)
            self.chain.faults(node, **STOPPED)
            self.run_to(begin + 2)
            self.chain.faults(node)
        self.run_to(2 * INTERVAL - 1)
        self.chain.faults(self.active_node, **FROZEN)
        self.assert_proposed(2 * INTERVAL)

    def test_a_standby_that_has_just_recovered_proposes_a_refused_block(self) -> None:
        self.chain.faults(1 - self.active_node, **STOPPED)
        self.run_to(INTERVAL - 1.2)
        self.chain.faults(1 - self.active_node)
        self.run_to(INTERVAL - 0.95)
        self.chain.faults(self.active_node, **STOPPED)
        self.assert_proposed(INTERVAL)

    def test_a_command_moves_no_duty_to_an_offline_execution_client(self) -> None:
        self.chain.faults(1 - self.active_node, el_offline=True)
        self.run_to(INTERVAL - 1)
        code, output = self.secondary.command("failback") if self.active is self.secondary else self.primary.command("failover")
        self.assertEqual((code, self.count_moves()), (1, 0), output)
        self.assertIn("would miss blocks", output)

    def test_a_slow_block_or_one_error_moves_no_duty(self) -> None:
        self.chain.faults(self.active_node, path_latency_ms={"validator/blocks": 2500})
        self.assert_proposed(INTERVAL)
        self.chain.faults(self.active_node, refuses_blocks=True)
        self.run_to(2 * INTERVAL + 0.01)
        self.chain.faults(self.active_node)
        self.assert_proposed(2 * INTERVAL)
        self.assertEqual(self.count_moves(), 0)

    def test_duty_stays_if_both_report_the_fault(self) -> None:
        self.run_to(INTERVAL + 1)
        self.chain.faults(self.active_node, el_offline=True)
        clock.sleep(2)
        self.chain.fault_all(el_offline=True)
        self.run_to(INTERVAL + 5)
        self.chain.faults(1 - self.active_node)
        clock.sleep(2)
        self.chain.fault_all()
        self.assert_proposed(2 * INTERVAL)
        self.assertEqual(self.count_moves(), 0)

    def test_a_report_in_one_second_of_twenty_moves_no_duty(self) -> None:
        for _ in range(12):
            clock.sleep(18.95)
            self.chain.faults(self.active_node, el_offline=True)
            clock.sleep(1)
            self.chain.faults(self.active_node)
        self.assertEqual((self.count_moves(), self.receiver.of("check")), (0, []))

    def test_after_a_kill_the_restarted_instance_publishes_the_payload(self) -> None:
        self.chain.faults(self.active_node, **SLOW_PAYLOADS)
        self.run_to(INTERVAL + 0.05)
        self.active.kill()
        self.chain.faults(self.active_node)
        clock.sleep(3)  # as the systemd unit waits
        self.active.start()
        self.assert_proposed(INTERVAL)


class SecondaryOnDuty(PrimaryOnDuty):
    active_node = 1


class Failback(NodeRig):
    def test_duty_returns_after_the_execution_client(self) -> None:
        self.chain.faults(0, **STOPPED)
        self.run_to(14)
        self.assertIs(self.pair.holder(), self.secondary)
        self.chain.faults(0)
        self.run_to(46)
        self.assertIs(self.pair.holder(), self.primary)
        self.assertEqual(codes(self.primary), [])


class SharedNodes(NodeRig):
    def nodes_of(self, instance: int) -> list[str]:
        return [self.chain.nodes[0]]

    def test_after_a_kill_the_standby_publishes_the_payload(self) -> None:
        self.chain.faults(0, **SLOW_PAYLOADS)
        self.run_to(INTERVAL + 0.05)
        self.chain.faults(0)
        self.primary.kill()
        self.assert_proposed(INTERVAL)

    def test_a_standby_signs_no_payload_of_a_running_instance(self) -> None:
        before = self.chain.requests(PUBLISH_PAYLOAD)[0]
        self.assert_proposed(INTERVAL)
        self.assertEqual(self.chain.requests(PUBLISH_PAYLOAD)[0], before + 1)


class SingleMachine(NodeRig):
    def start_instances(self) -> None:
        self.receiver = Receiver()
        self.primary = Primary(self.run_, self.nodes_of(0), self.keystores, self.cluster, self.options("one")).wait_ready()
        self.run_to(1.5)

    def assert_attests_and_names_the_fault(self, **faults: bool) -> None:
        self.chain.faults(0, **faults)
        self.run_to(9.3)
        self.assertEqual(codes(self.primary)[0], "execution_offline")
        self.assertEqual([self.chain.accepted(START + offset) for offset in range(2, 9)],
                         [self.chain.slot_totals(START + offset).due for offset in range(2, 9)])
        self.assertEqual([one["code"] for one in self.receiver.received if one["severity"] != "info"], ["execution_offline"])

    def test_it_attests_without_an_execution_client(self) -> None:
        self.assert_attests_and_names_the_fault(**STOPPED)

    def test_it_attests_whenever_a_flickering_head_is_verified(self) -> None:
        self.assert_attests_and_names_the_fault(el_syncing=True)

    def test_it_is_healthy_again_after_failed_proposals_and_a_repair(self) -> None:
        self.chain.faults(0, **STOPPED)
        self.run_to(2 * INTERVAL + 2)
        self.chain.faults(0)
        self.run_to(3 * INTERVAL - 1)
        self.assertNotIn("proposals_failing", codes(self.primary))


class LastSlots(RigTest):
    """The proposal's deadline and the next epoch begin together, and either timer may run first."""

    nodes = members = quorum = 1
    validators = 8
    proposals_of_ours = 1
    primary_options = ("--fee-recipient", FEE_RECIPIENT)

    def test_each_refused_block_is_reported(self) -> None:
        slots = [self.slots_of(epoch)[-1] for epoch in range(1, 9)]
        for slot in slots:
            self.chain.time.wait_slot(slot - 1, 0.9)
            self.chain.faults(0, path_latency_ms={"validator/blocks": 60_000})
            self.chain.time.wait_slot(slot, 0.9)
            self.chain.faults(0)
        self.chain.time.wait_slot(slots[-1] + 3)  # a lost block is final after two more
        self.assertRegex(self.primary.metrics(), rf'duty_missed_total{{duty="block-proposal",reason="no_block"}} {len(slots)}\b')
