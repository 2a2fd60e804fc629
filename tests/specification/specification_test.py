"""The executable consensus specification accepts everything that a pair publishes across the Gloas fork and a failover."""
import functools
import unittest

from specification.expected import Report
from specification.launch import NOT_INSTALLED, is_installed, run_scenario


@functools.cache
def report() -> Report:
    return run_scenario()


@unittest.skipUnless(is_installed(), NOT_INSTALLED)
class Specification(unittest.TestCase):
    maxDiff = None

    def test_nothing_is_rejected_or_ignored(self) -> None:
        self.assertEqual(report().rejected, {})
        self.assertEqual(report().ignored, {})

    def test_every_kind_of_message_is_accepted_from_both_instances(self) -> None:
        self.assertEqual(report().missing(), [])

    def test_every_kind_is_rejected_when_the_specification_has_another_domain(self) -> None:
        self.assertEqual(report().unverified_domains(), [])

    def test_the_same_with_json_for_the_primary_and_ssz_for_the_secondary(self) -> None:
        swapped = run_scenario("--swap-encodings")
        self.assertEqual(swapped.faults(), [])
        self.assertEqual(swapped.ignored, {})

    def test_the_run_fails_when_holdfast_signs_with_wrong_domains(self) -> None:
        control = run_scenario("--wrong-fork-version")
        self.assertGreater(control.wrong_signatures(), 0, control.rejected)
        self.assertRegex(control.faults()[0], "^rejected ")
