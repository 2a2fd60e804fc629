"""Every script of `scripts/prove` loads, and `scripts/prove all` knows it and keeps the results page truthful."""
import subprocess
import unittest

from scenarios.catalog import PROOFS
from scenarios.prove_all import PAGE, ROOT, Outcome, rendered, updated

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
        page = PAGE.read_text(encoding="utf-8")
        for proof in PROOFS:
            self.assertIn("\nnew figures\n", updated(page, proof.name, Outcome(True, "new figures")))


class ResultsPage(unittest.TestCase):
    PAGE = "before\n<!-- a -->\n\nold figures\n\n<!-- /a -->\nafter\n"

    def test_each_run_replaces_the_earlier_figures(self) -> None:
        page = updated(self.PAGE, "a", Outcome(None, reason="the test needs root"))
        self.assertEqual(page, self.PAGE.replace("old figures", "No figures: the test needs root."))
        self.assertEqual(updated(page, "a", Outcome(True, "new figures")), self.PAGE.replace("old", "new"))

    def test_incomplete_output_gives_no_figures(self) -> None:
        proof = next(proof for proof in PROOFS if proof.name == "dashboards")
        self.assertEqual(rendered(proof, 'text\n{"empty": 1, "queries": 2}\n'), "1 of 2 queries returned no data.")
        for output in ("", "Traceback", '{"empty": 1}'):
            self.assertEqual(rendered(proof, output), "")
