"""The audit guide names only files that exist, omits none of the safety core, and gives each invariant its code and tests."""

import pathlib
import re
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGE = (ROOT / "docs/develop/audit.md").read_text(encoding="utf-8")
PRODUCT = ("cli", "extras", "healthcheck", "instance", "primary", "protector", "secondary", "shared")
CORE_FOLDERS = ("protector", "shared/protection")
# A file that matches requests, issues or consumes an approval, or holds a rule of the quorum.
SIGNING_PATH = re.compile(r"\b(?:approve_attestation|approve_block|sign_approved)\(|\bApprovalIssuer\b|protection/rules\.hpp")
INVARIANTS = [f"{kind}{number}" for kind, last in (("S", 6), ("A", 5)) for number in range(1, last + 1)]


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

    def test_every_file_of_the_protector_and_its_client_is_listed(self) -> None:
        self.assertEqual(set(), {name_of(file) for file in sources(*CORE_FOLDERS)} - paths_in(PAGE))

    def test_the_signing_path_is_in_the_core(self) -> None:
        core, _, outside = PAGE.partition("## Outside the core")
        on_path = {name_of(file) for file in sources(*PRODUCT) if SIGNING_PATH.search(file.read_text(encoding="utf-8"))}
        self.assertIn("shared/protection/verdict", on_path)
        self.assertEqual(set(), on_path - paths_in(core))
        self.assertEqual(set(), paths_in(core) & paths_in(outside))

    def test_each_invariant_has_code_and_tests(self) -> None:
        sections = dict(re.findall(r"(?ms)^### ([SA]\d)\. (.*?)(?=^#)", PAGE))
        self.assertEqual(INVARIANTS, list(sections))
        for invariant, text in sections.items():
            with self.subTest(invariant):
                self.assertEqual({True, False}, {path.startswith("tests/") for path in paths_in(text)})
