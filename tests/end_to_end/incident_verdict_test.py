"""Goal: incidents_test.py fails for each of its pass conditions. Method: its verdict on made-up reports."""
import unittest

from harness.incident_verdict import (
    SlotResult,
    phase_problems,
    run_problems,
    slot_result,
)

FULL, LOST = SlotResult(4, 4, 4, 0), SlotResult(4, 3, 3, 0)


def group(validators: list[int], head: int = 0, source: int = 0, target: int = 0, lag: int = 0) -> dict[str, object]:
    return {"validators": validators, "head_branch": head, "source_branch": source, "target_branch": target, "head_lag": lag}


class Verdict(unittest.TestCase):
    def test_only_attestations_for_the_valid_branch_count(self) -> None:
        report = {"due": [1, 2, 3, 4], "signed": [group([1]), group([2], head=1), group([3], target=1), group([4], source=1)]}
        self.assertEqual(SlotResult(due=4, attested=1, signed=4, invalid_checkpoints=2), slot_result(report, set()))

    def test_a_stale_head_does_not_count(self) -> None:
        self.assertEqual(1, slot_result({"due": [1, 2], "signed": [group([1], lag=2), group([2], lag=3)]}, set()).attested)

    def test_a_second_duty_after_a_reorg_is_not_due(self) -> None:
        self.assertEqual(SlotResult(1, 1, 1, 0), slot_result({"due": [1, 2], "signed": [group([2])]}, {1}))

    def test_lost_slots_are_limited_by_the_expectation(self) -> None:
        self.assertEqual([], phase_problems("p", "all", [LOST] * 2 + [FULL] * 6))
        self.assertEqual(["p: lost 3 of 8 slots, 2 allowed"], phase_problems("p", "all", [LOST] * 3 + [FULL] * 5))
        self.assertEqual([], phase_problems("p", "most", [LOST] * 4 + [FULL] * 4))
        self.assertEqual(["p: lost 5 of 8 slots, 4 allowed"], phase_problems("p", "most", [LOST] * 5 + [FULL] * 3))
        self.assertEqual([], phase_problems("p", "unspecified", [LOST] * 8))

    def test_disputed_and_invalid_checkpoints_fail(self) -> None:
        self.assertEqual([], phase_problems("p", "none", [SlotResult(4, 0, 0, 0)]))
        self.assertEqual(["p: signed 4 attestations with a disputed checkpoint"], phase_problems("p", "none", [FULL]))
        self.assertEqual(["p: signed 1 attestations with a checkpoint of the invalid branch"],
                         phase_problems("p", "unspecified", [SlotResult(4, 3, 4, 1)]))

    def test_slashings_flapping_and_invalid_blocks_fail(self) -> None:
        self.assertEqual([], run_problems(slashable=0, moves=1, invalid_blocks=0))
        self.assertEqual(3, len(run_problems(slashable=1, moves=2, invalid_blocks=1)))
