"""Every script of `scripts/prove` loads, and `scripts/prove all` knows it and keeps the results page truthful."""
import os
import pathlib
import subprocess
import tempfile
import unittest
from unittest import mock

from harness.baseline import Samples, compare, judge
from harness.processes import ProcessError, program

from scenarios.catalog import PROOFS, Proof, medians
from scenarios.prove_all import ROOT, has_passed, page_of, rendered, updated
from scenarios.prove_footprint import COSTS, judge_growth

SCRIPTS = sorted(path.name for path in (ROOT / "scripts" / "proofs").iterdir())
WITHOUT_A_SECTION = {"all"}


class Scripts(unittest.TestCase):
    def test_each_prints_its_help(self) -> None:
        for name in SCRIPTS:
            with self.subTest(name):
                done = subprocess.run([ROOT / "scripts" / "prove", name, "--help"], capture_output=True, text=True, check=False)
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assertIn(f"usage: scripts/prove {name}", done.stdout)

    def test_all_runs_each_and_has_a_section_for_it(self) -> None:
        self.assertEqual({proof.arguments(True)[0] for proof in PROOFS}, set(SCRIPTS) - WITHOUT_A_SECTION)
        for proof in PROOFS:
            self.assertTrue(proof.title or f"<!-- {proof.name} -->" in page_of(proof).read_text(encoding="utf-8"), proof.name)


class ResultsPage(unittest.TestCase):
    PAGE = "before\n<!-- a -->\n\nold figures\n\n<!-- /a -->\nafter\n"

    def test_each_run_replaces_the_earlier_figures(self) -> None:
        self.assertEqual(updated(self.PAGE, Proof("a", str), "new figures"), self.PAGE.replace("old", "new"))

    def test_the_first_figures_add_a_section(self) -> None:
        proof = Proof("b", str, title="Title")
        page = updated(self.PAGE, proof, "first")
        self.assertTrue(page.startswith(self.PAGE + "\n## Title\n"))
        self.assertEqual(updated(page, proof, "second"), page.replace("first", "second"))

    def test_only_a_successful_run_of_the_same_release_counts_as_passed(self) -> None:
        proof, passed = Proof("a", str), "`a` passed on a release build of 0.6.0: 2 cores of X, load 0.1."
        other_section = f"<!-- b -->\n{passed}\n<!-- /b -->\n"
        self.assertTrue(has_passed(updated(self.PAGE, proof, passed), proof, "0.6.0"))
        self.assertFalse(has_passed(other_section, proof, "0.6.0"))
        for text in (passed.replace("0.6.0", "0.5.0"), passed.replace("passed", "**failed**"), "`a` **failed** without figures."):
            self.assertFalse(has_passed(updated(self.PAGE + other_section, proof, text), proof, "0.6.0"), text)

    def test_a_benchmark_without_a_limit_never_passes(self) -> None:
        proof = Proof("a", str, has_limit=False)
        self.assertEqual([proof.verdict(True), proof.verdict(False)], ["measured", "failed"])

    def test_incomplete_output_gives_no_figures(self) -> None:
        proof = next(proof for proof in PROOFS if proof.name == "dashboards")
        self.assertEqual(rendered(proof, 'text\n{"empty": 1, "queries": 2}\n'), "1 of 2 queries returned no data.")
        for output in ("", "Traceback", '{"empty": 1}'):
            self.assertEqual(rendered(proof, output), "")


class Baseline(unittest.TestCase):
    BASELINE = Samples({"a": [9, 10, 99]})

    def test_a_regression_fails_but_an_outlier_does_not(self) -> None:
        self.assertFalse(judge(Samples({"a": [1, 15.1, 16]}), self.BASELINE)["holds"])
        self.assertTrue(judge(Samples({"a": [1, 14.9, 999]}), self.BASELINE)["holds"])

    def test_missing_measurements_fail(self) -> None:
        self.assertFalse(compare()["holds"])
        for other in (Samples(), Samples({"a": []}), Samples({"a": [10], "b": [1]})):
            self.assertFalse(judge(other, self.BASELINE)["holds"])
            self.assertFalse(judge(self.BASELINE, other)["holds"])

    def test_a_missed_duty_fails_at_any_speed(self) -> None:
        self.assertFalse(judge(Samples({"a": [1]}, ["missed"]), self.BASELINE)["holds"])

    def test_other_limits(self) -> None:
        self.assertFalse(judge(self.BASELINE, self.BASELINE, {"a": 9})["holds"])
        unlimited = judge(self.BASELINE, self.BASELINE, {"a": None})
        self.assertFalse(unlimited["holds"])
        self.assertIn("| a | 10 | 10 | measured |", medians(unlimited | {"baseline_version": "1.2.3"}))

    def test_the_table_names_the_baseline_that_ran(self) -> None:
        signer = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "holdfast-signer")
        signer.write_text("#!/bin/sh\necho holdfast-signer 1.2.3\n")
        signer.chmod(0o700)
        with mock.patch.dict(os.environ, HOLDFAST_OLDER_BIN=str(signer.parent)):
            self.assertIn("| Baseline: 1.2.3 |", medians(compare()))

    def test_growth_is_judged_per_key(self) -> None:
        small = {"validators": 10_000, "due": 1, "missed": 0, "slashable": 0, **dict.fromkeys(COSTS, 1)}
        for cost, holds in ((14, True), (16, False)):
            self.assertEqual(judge_growth([small, {**small, "validators": 100_000, "cpu_s": cost}])["holds"], holds)

    def test_the_sides_alternate_and_differ_only_in_the_programs_under_test(self) -> None:
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in ("old/holdfast", "old/holdfast-sim", "new/holdfast", "new/holdfast-sim", "new/holdfast-signer"):
            (root / name).parent.mkdir(exist_ok=True)
            (root / name).touch(0o700)
        self.enterContext(mock.patch.dict(os.environ, HOLDFAST_BIN=str(root / "new"), HOLDFAST_OLDER_BIN=str(root / "old")))
        used = []

        def step(samples: Samples) -> None:
            used.append([pathlib.Path(program(name)).resolve().parent.name for name in ("holdfast", "holdfast-sim")])
            samples.add("a", 2 if used[-1][0] == "new" else 1)

        self.assertFalse(compare(step, step)["holds"])
        self.assertEqual(used, [[side, "new"] for side in ("old", "new", "new", "old")])
        with self.assertRaisesRegex(ProcessError, "holdfast-signer not found"):
            compare(lambda samples: samples.add(program("holdfast-signer")))
