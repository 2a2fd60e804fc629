"""The counting, verdict and table of `scripts/prove comparison`."""
import unittest
from typing import Any
from unittest import mock

from harness import http_json
from harness.accepted_limits import (
    Head,
    denied_slashing,
    joint_restart,
    needless_hold,
    old_heads,
    rival_branch,
)
from harness.comparison_rig import Phase
from harness.duty_count import (
    ATTESTATIONS,
    BLOCKS,
    KINDS,
    SYNC_MESSAGES,
    Attestation,
    Duty,
    DutyReader,
    excess_losses,
    slashable,
    totals,
)
from harness.machine_devnet import PLAIN_KEYS
from harness.pair_watch import hold_spans

from scenarios.comparison_report import phase_figures, render

SLOTS = 10


def block(slot: int, parent: int, attestations: list[dict[str, Any]]) -> dict[str, Any]:
    body = {"attestations": attestations, "graffiti": "0x", "execution_payload": {"fee_recipient": "0x"},
            "sync_aggregate": {"sync_committee_bits": "0x05"}}
    signed = {"message": {"slot": str(slot), "parent_root": hex(parent), "proposer_index": "0", "body": body}}
    return {f"beacon/headers/{slot}": {"root": hex(slot)}, f"beacon/blocks/{slot}": signed, f"beacon/blocks/{hex(slot)}": signed}


def reward(validator: int, each: int, inactivity: int = 0) -> dict[str, int]:
    return {"validator_index": validator, "source": each, "target": each, "head": max(each, 0), "inactivity": inactivity}


def duties(kind: str, lost: int, keys: int = 1) -> list[Duty]:
    """All kinds of duty in each slot. Those of `kind` are missed in the first `lost` slots."""
    return [Duty(one, slot, key, one != kind or slot >= lost) for one in KINDS for slot in range(SLOTS) for key in range(keys)]


class Counting(unittest.TestCase):
    def test_reads_duties_and_rewards_from_the_chain(self) -> None:
        late = {"data": {"slot": "2", "target": {"epoch": "1"}}, "committee_bits": "0x01", "aggregation_bits": "0x06"}
        responses = {
            "config/spec": {"SLOTS_PER_EPOCH": "2", "SECONDS_PER_SLOT": "4"},
            "beacon/genesis": {"genesis_time": "0", "genesis_validators_root": "0x"},
            "validator/duties/proposer/1": [{"slot": "2", "validator_index": "0"}, {"slot": "3", "validator_index": "1"}],
            "beacon/states/2/sync_committees": {"validators": list("01099999")},
            "beacon/states/2/committees": [{"slot": "2", "index": "0", "validators": ["9", "0"]},
                                           {"slot": "3", "index": "0", "validators": ["1"]}],
            "beacon/rewards/attestations/1": {"ideal_rewards": [reward(0, 5)], "total_rewards": [reward(0, 4), reward(1, -4, -1)]},
            "beacon/rewards/blocks/0x2": {"total": "70"},
            "beacon/rewards/sync_committee/0x2": [{"validator_index": "0", "reward": "6"}, {"validator_index": "1", "reward": "-3"}],
            "beacon/headers/head": {"root": "0x5"},
            **block(2, 0, []), **block(3, 2, []), **block(5, 2, [late])}  # block 3 is an orphan

        def respond(url: str, *_: object, **__: object) -> dict[str, Any]:
            if (path := url.split("/", 3)[3]) not in responses:
                raise http_json.HttpError(url, 404, "")
            return {"data": responses[path]}

        with mock.patch.multiple(http_json, get=respond, post=respond):
            reader = DutyReader(["node"])
            found = reader.duties(reader.assignments(1), {0, 1})
        self.assertEqual(totals(found), {ATTESTATIONS: {"due": 2, "included": 1, "gwei": 3, "ideal_gwei": 30, "missed_in_slots": [3]},
                                         BLOCKS: {"due": 2, "included": 1, "gwei": 70, "missed_in_slots": [3]},
                                         SYNC_MESSAGES: {"due": 3, "included": 2, "gwei": 3, "missed_in_slots": [2]}})

    def test_the_table_marks_a_failed_phase_and_adds_up(self) -> None:
        phase = {"title": "Fault", "holds": True, "problems": [], "split_holds": [], "limits": [],
                 "holdfast": totals([Duty(ATTESTATIONS, 0, 0, True, 9000)]),
                 "plain": totals([Duty(ATTESTATIONS, 0, 1, False, -5000), Duty(BLOCKS, 0, 1, True, 70)])}
        text = render({"phases": {"a": phase, "b": phase | {"holds": False}}, "slashable": 0, "messages_checked": 4})
        self.assertIn("| Fault (failed) | 1/1, 0/1 | 0/0, 1/1 | 0/0, 0/0 | 9, -5 |\n| Total | 2/2, 0/2 | 0/0, 2/2 |", text)

    def test_reports_holds_and_the_cost_of_limits(self) -> None:
        phase = Phase("a", "Fault", range(SLOTS), limits=[joint_restart(2, 8)], holds=[("primary", range(6, 9))])
        due = duties(ATTESTATIONS, 7) + [Duty(ATTESTATIONS, 0, PLAIN_KEYS[0], True)]
        text = render({"phases": {"a": phase_figures(phase, due, {}, [])}, "slashable": 0, "messages_checked": 4})
        self.assertIn("| Fault | 3/10, 1/1 |", text)
        self.assertIn("Holds: 1.\n\n- **Fault:** The primary held for 3 slots, in which the pair lost 1 attestation.", text)
        self.assertIn("applied for 6 slots and cost 5 attestations.", text)

    def test_reports_the_wait_for_a_recent_head_and_fails_beyond_it(self) -> None:
        def figures(recent_from: int, restart: int | None) -> dict[str, Any]:
            """Holdfast loses all attestations before slot 16. The restart's own epoch ends with slot 7."""
            due = [Duty(ATTESTATIONS, slot, key, key != 0 or slot >= 16) for slot in range(6, 20) for key in (0, PLAIN_KEYS[0])]
            heads = {slot: [Head(slot if slot >= recent_from else 1, "root")] for slot in range(6, 20)}
            return phase_figures(Phase("a", "Fault", range(6, 20), joint_restart=restart), due, heads, [])

        self.assertEqual([figures(*case)["holds"] for case in ((13, 6), (12, 6), (16, None))], [True, False, False])
        self.assertIn("the wait for a recent head after a joint restart, applied for 7 slots and cost 7 attestations.",
                      render({"phases": {"a": figures(13, 6)}, "slashable": 0, "messages_checked": 4}))

    def test_finds_holds_in_a_log(self) -> None:
        lines = [(2, "Chain split: holding, because"), (3, "Chain split: holding as before the restart"),
                 (4, "Chain split: the hold has ended"), (5, "slot 5"), (7, "Chain split: holding, because")]
        self.assertEqual(list(hold_spans(lines, 9)), [range(2, 5), range(7, 9)])


class Verdict(unittest.TestCase):
    def test_allows_three_slots_beyond_the_plain_client(self) -> None:
        for kind in KINDS:
            self.assertEqual(excess_losses(duties(kind, 5), duties(kind, 2), SLOTS), [])
            self.assertEqual(excess_losses(duties(kind, 6), duties(kind, 2), SLOTS), [f"{kind}: Holdfast lost 6.0 slots, the plain client 2.0"])

    def test_the_number_of_sync_committee_seats_does_not_matter(self) -> None:
        self.assertFalse(excess_losses(duties(SYNC_MESSAGES, 3, keys=5), duties(SYNC_MESSAGES, 0), SLOTS))
        self.assertTrue(excess_losses(duties(SYNC_MESSAGES, 6), duties(SYNC_MESSAGES, 2, keys=5), SLOTS))

    def test_a_change_of_the_sync_committee_does_not_matter(self) -> None:
        more_seats = [Duty(SYNC_MESSAGES, slot, key, False) for slot in range(3) for key in range(1, 9)]
        self.assertFalse(excess_losses(duties(SYNC_MESSAGES, 3) + more_seats, duties(SYNC_MESSAGES, 3), SLOTS))

    def test_sync_messages_are_compared_only_while_both_clients_have_a_seat(self) -> None:
        for first_seat, fails in ((2, True), (3, False)):
            plain = [duty for duty in duties(SYNC_MESSAGES, 0) if duty.kind != SYNC_MESSAGES or duty.slot >= first_seat]
            self.assertEqual(bool(excess_losses(duties(SYNC_MESSAGES, 6), plain, SLOTS)), fails)

    def test_a_client_that_never_attests_fails_the_phase(self) -> None:
        self.assertTrue(excess_losses(duties(ATTESTATIONS, 0), duties(ATTESTATIONS, SLOTS), SLOTS))
        self.assertTrue(excess_losses([], duties(ATTESTATIONS, 0), SLOTS))

    def test_finds_double_and_surround_votes(self) -> None:
        first = Attestation(0, 2, 5, "a")
        for other in (Attestation(0, 2, 5, "b"), Attestation(0, 1, 6, "b"), Attestation(0, 3, 4, "b")):
            self.assertEqual(len(slashable([first, other], [])), 1, other)
        self.assertEqual(slashable([first, first, Attestation(0, 2, 6, "b"), Attestation(1, 2, 5, "c")], []), [])

    def test_finds_double_proposals(self) -> None:
        self.assertEqual(slashable([], [(0, 1, "a"), (0, 1, "a"), (1, 1, "b"), (0, 2, "c")]), [])
        self.assertEqual(len(slashable([], [(0, 1, "a"), (0, 1, "b")])), 1)


class AcceptedLimits(unittest.TestCase):
    def test_a_joint_restart_may_cost_the_attestations_of_one_epoch(self) -> None:
        self.assertEqual([joint_restart(slot, 8).slots for slot in (8, 14, 15)], [range(8, 16), range(14, 16), range(15, 24)])
        for kind, lost, fails in ((ATTESTATIONS, 7, False), (ATTESTATIONS, 8, True), (BLOCKS, 4, True), (SYNC_MESSAGES, 4, True)):
            self.assertEqual(bool(excess_losses(duties(kind, lost), duties(kind, 0), SLOTS, [joint_restart(0, 4)])), fails, (kind, lost))

    def test_the_plain_clients_losses_within_a_limit_excuse_nothing(self) -> None:
        self.assertTrue(excess_losses(duties(ATTESTATIONS, 8), duties(ATTESTATIONS, 4), SLOTS, [joint_restart(0, 4)]))

    def test_a_denied_slashing_may_stop_one_key_for_two_epochs(self) -> None:
        limit = denied_slashing(1, 10, 8)
        covered = [(slot, key) for slot in (9, 10, 26, 27) for key in (0, 1) if limit.covers(Duty(BLOCKS, slot, key, False))]
        self.assertEqual(covered, [(10, 1), (26, 1)])

    def test_the_wait_for_a_head_counts_only_while_all_responding_nodes_are_behind(self) -> None:
        old, recent = Head(1, "old"), Head(6, "recent")
        heads = {4: [old], 5: [], 6: [old], 7: [old, old], 8: [old, recent], 9: [old, recent], 10: [Head(10, "new")]}
        self.assertEqual(old_heads(5, heads, 8).slots, {6, 7, 9})

    def test_a_rival_branch_counts_until_the_nodes_agree_or_for_two_epochs(self) -> None:
        old, orphan, new = Head(1, "old"), Head(2, "orphan"), Head(3, "new")
        heads = {3: [old, new], 4: [orphan], 5: [orphan, orphan], 6: [orphan, new], 7: [new, new], 18: [new, orphan], 19: [new, orphan]}
        self.assertEqual(rival_branch(heads, {orphan}, 8).slots, {6, 18})

    def test_a_hold_counts_only_while_over_a_tenth_of_the_seats_is_missing(self) -> None:
        self.assertEqual(needless_hold(range(2, 9), duties(SYNC_MESSAGES, 5, keys=4), 32).slots, {2, 3, 4})
        self.assertFalse(needless_hold(range(2, 9), duties(SYNC_MESSAGES, 5, keys=3), 32).slots)
