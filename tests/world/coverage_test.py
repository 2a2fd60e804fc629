"""The world catches the loss of every rule, and draws every command and procedure unless a list says why not."""
import re
import tomllib
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
PAGES = ("operate/fees-builders", "operate/keys", "operate/pair", "operate/recovery", "operate/alerts",
         "reference/key-folders", "reference/keymanager-api", "reference/proposer-settings", "reference/protector-cluster",
         "reference/status")
RULES = {"quorum": "shared/protection/rules.hpp", "safety": "shared/signing/safety_rule.hpp",
         "failover": "healthcheck/failover_rule.hpp"}


def commands() -> set[str]:
    """Without those that only group others."""
    names = set(re.findall(r"^#+ holdfast (.+)$", (ROOT / "docs/reference/commands.md").read_text(), re.MULTILINE))
    return {name for name in names if name == "setup" or not any(other.startswith(name + " ") for other in names)}


def procedures() -> set[str]:
    return {f"{Path(page).name}.md: {title}" for page in PAGES
            for title in re.findall(r"^## (.+)$", (ROOT / f"docs/{page}.md").read_text(), re.MULTILINE)}


class Coverage(unittest.TestCase):
    lists = tomllib.loads((HERE / "coverage.toml").read_text())

    def test_every_command_and_procedure_is_listed_once(self) -> None:
        listed = [*self.lists["drawn"], *(name for names in self.lists["not_drawn"].values() for name in names)]
        self.assertCountEqual(commands() | procedures(), listed)

    def test_the_draws_exist(self) -> None:
        known = set(re.findall(r'"([a-z-]+)"', (HERE / "scenario.cpp").read_text()))
        self.assertEqual(set(), {draw for draws in self.lists["drawn"].values() for draw in draws.split()} - known)

    def test_every_rule_has_a_mutation(self) -> None:
        for name, header in RULES.items():
            rules = set(re.findall(r"^    (k\w+),", (ROOT / header).read_text(), re.MULTILINE))
            listed = re.findall(r"^(k[A-Z]\w+) \| ", (HERE / f"mutations/{name}.txt").read_text(), re.MULTILINE)
            self.assertCountEqual(rules, listed, name)
