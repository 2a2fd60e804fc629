"""Goal: the sources pass the linters. Method: clang-format on all C++ files, ruff on the Python files that are not listed in
older_python.txt, and mypy on those of them that are not tests. `scripts/test lint` installs all three."""
import os
import pathlib
import shutil
import subprocess
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
OLDER = pathlib.Path(__file__).with_name("older_python.txt")


def tracked(*patterns):
    listed = subprocess.run(["git", "ls-files", "-z", *patterns], cwd=ROOT, capture_output=True, text=True, check=True)
    return [path for path in listed.stdout.split("\0") if path and (ROOT / path).is_file()]


def newer_python():
    return sorted(set(tracked("*.py")) - set(OLDER.read_text().split()))


class Linters(unittest.TestCase):
    def lint(self, tool, *args, **environment):
        beside = ROOT / "build" / "linters" / "bin" / tool
        program = str(beside) if beside.exists() else shutil.which(tool)
        if not program:
            self.skipTest(f"{tool} is not installed")
        done = subprocess.run([program, *args], cwd=ROOT, env=os.environ | environment, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, check=False)
        self.assertEqual(0, done.returncode, "\n" + done.stdout[-5000:])

    def test_clang_format(self):
        self.lint("clang-format-14", "--dry-run", "--Werror", *tracked("*.cpp", "*.hpp"))

    def test_ruff(self):
        self.lint("ruff", "check", "--no-cache", "--output-format", "concise", *newer_python())

    def test_mypy(self):
        files = [path for path in newer_python() if not path.startswith("tests/") or path.startswith(("tests/harness/", "tests/scenarios/"))]
        self.lint("mypy", "--ignore-missing-imports", "--explicit-package-bases", "--follow-imports=silent", "--cache-dir", os.devnull,
                  *files, MYPYPATH="tests:packaging:scripts")
