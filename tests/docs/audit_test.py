"""The audit guide names the code that creates and uses approvals, and the developer guides name only files that exist."""

import pathlib
import re
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGE = (ROOT / "shared/validator/safety/README.md").read_text(encoding="utf-8")
PRODUCT = ("cli", "distributed", "healthcheck", "instance", "primary", "protector", "secondary", "shared", "signer", "simulator",
           "stakewise")
# A file that matches issues an approval, reads the approved message, or applies a rule of the quorum.
SLASHABLE = re.compile(r"\bApprovalIssuer\b|\bapproval\.(?:signing_root|object)\(|#include \"shared/protection/rules\.hpp")
# Without their rules, attestations are lost or keys are locked out, but nothing slashable is signed.
NOT_SLASHABLE = {"shared/protection/adoption", "shared/protection/stops/disputes"}


def paths_in(text: str) -> set[str]:
    return set(re.findall(r"`(\w+(?:/[\w.]+)+)`", text))


def sources(*folders: str) -> list[pathlib.Path]:
    return [file for folder in folders for file in (ROOT / folder).rglob("*.[ch]pp")]


def name_of(file: pathlib.Path) -> str:
    return str(file.relative_to(ROOT).with_suffix(""))


class AuditGuide(unittest.TestCase):
    maxDiff = None

    def test_every_path_exists(self) -> None:
        known = {name_of(file) for file in sources(*PRODUCT)}
        self.assertEqual([], sorted(path for path in paths_in(PAGE) - known if not (ROOT / path).is_file()))

    def test_the_code_of_approvals_is_listed(self) -> None:
        found = {name_of(file) for file in sources(*PRODUCT) if SLASHABLE.search(file.read_text(encoding="utf-8"))}
        self.assertLessEqual({"shared/protection/verdict", "shared/signing/local_door"}, found)
        self.assertEqual(NOT_SLASHABLE, found - paths_in(PAGE))

    def test_each_safety_invariant_has_tests(self) -> None:
        sections = dict(re.findall(r"(?ms)^### S(\d)\. (.*?)(?=^#|\Z)", PAGE))
        self.assertEqual(list("123456"), list(sections))
        for number, text in sections.items():
            self.assertTrue(any(path.startswith("tests/") for path in paths_in(text)), f"S{number}")


class OtherGuides(unittest.TestCase):
    def test_every_path_exists(self) -> None:
        for name in ("cmake", "distributed", "instance", "instance/config", "shared/beacon", "shared/ethereum", "shared/health",
                     "shared/net"):
            paths = paths_in((ROOT / name / "README.md").read_text(encoding="utf-8"))
            self.assertEqual([], sorted(path for path in paths if not (ROOT / path).exists()), name)
