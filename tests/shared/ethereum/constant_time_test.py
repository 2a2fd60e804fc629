"""Goal: no branch and no address depends on a secret key during signing. Method: valgrind treats the keys as undefined memory and reports
every use that affects control flow or addressing."""
import os
import pathlib
import shutil
import subprocess
import unittest

HERE = pathlib.Path(__file__).parent
PROGRAM = pathlib.Path(os.environ["HOLDFAST_BIN"]) / "marked_secrets"
FOUND = 9


@unittest.skipUnless(shutil.which("valgrind"), "valgrind is not installed")
class ConstantTime(unittest.TestCase):
    def sign(self, how):
        watched = ["valgrind", "--quiet", f"--error-exitcode={FOUND}", f"--suppressions={HERE / 'public_values.supp'}"]
        return subprocess.run([*watched, PROGRAM, how], capture_output=True, text=True, check=False)

    def test_table_and_single_signatures_do_not_branch_on_a_key(self):
        signatures = set()
        for how in ("table", "single"):
            with self.subTest(how):
                done = self.sign(how)
                self.assertEqual((done.returncode, done.stderr), (0, ""))
                self.assertEqual(len(set(done.stdout.split())), 3)
                signatures.add(done.stdout)
        self.assertEqual(len(signatures), 1)

    def test_a_branch_on_a_key_is_found(self):
        done = self.sign("leak")
        self.assertEqual(done.returncode, FOUND)
        self.assertIn("depends on uninitialised value", done.stderr)
