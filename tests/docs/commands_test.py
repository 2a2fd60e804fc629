"""The command reference is current, and the guides and help examples use only commands and options that exist."""
import os
import pathlib
import re
import subprocess
import unittest
from unittest import mock

import shell_lines
from harness.cluster import program
from manual import commands
from manual.pages import ROOT, escape, regenerated


class Commands(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.directory = pathlib.Path(program("holdfast")).parent
        cls.all = commands.read_commands(cls.directory)
        cls.by_name = {command.name: command for command in cls.all}

    def problems(self, script):
        return list(shell_lines.problems(script, self.by_name))

    def test_the_page_is_current(self):
        self.assertTrue(commands.PAGE.read_text() == regenerated(commands.PAGE, commands.render(self.all)),
                        "docs/reference/commands.md is out of date: run scripts/docs")

    def test_the_page_has_no_version(self):
        version = subprocess.check_output([program("holdfast"), "--version"], text=True).split()[-1]
        self.assertEqual([], [line for line in commands.render(self.all).splitlines() if version in line])

    def test_the_page_does_not_depend_on_the_user_or_the_cores(self):
        cores = os.sched_getaffinity(0)
        self.addCleanup(os.sched_setaffinity, 0, cores)
        os.sched_setaffinity(0, {min(cores)})
        with mock.patch.dict(os.environ, HOME="/nonexistent", USER="other", LOGNAME="other", LC_ALL="C", COLUMNS="40"):
            self.assertEqual(self.all, commands.read_commands(self.directory))

    def test_every_command_has_a_usage_line(self):
        self.assertIn("holdfast distributed exit sign", self.by_name)
        self.assertEqual([], [command.name for command in self.all if not command.usage.startswith(command.name + " ")])

    def test_every_command_has_an_example(self):
        def has_example(command):
            name = command.name.split()
            return any(words[:len(name)] == name for words in shell_lines.invocations(shell_lines.help_examples(command.notes)))

        self.assertEqual([], [command.name for command in self.all if not has_example(command)])

    def test_help_examples_are_valid(self):
        self.assertEqual([], [f"{command.name} --help: {problem}" for command in self.all
                              for problem in self.problems(shell_lines.help_examples(command.notes))])

    def test_commands_in_the_manual_are_valid(self):
        guides = re.findall(r"\]\(([\w/]+/README\.md)\)", (ROOT / "CONTRIBUTING.md").read_text())
        pages = [ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md")), *(ROOT / guide for guide in sorted(set(guides)))]
        blocks = [(page.relative_to(ROOT), block) for page in pages for block in shell_lines.shell_blocks(page.read_text())]
        self.assertGreater(sum(len(list(shell_lines.invocations(block))) for _, block in blocks), 50)
        self.assertEqual([], [f"{page}: {problem}" for page, block in blocks for problem in self.problems(block)])

    def test_invalid_commands_are_found(self):
        for script, problem in {
            "holdfast-tertiary --help": "there is no program holdfast-tertiary",
            "sudo -u holdfast holdfast keys imprt": "`holdfast keys` has no subcommand imprt",
            "holdfast keys list \\\n    --force": "`holdfast keys list` has no option --force",
            "cd x && A=1 bin/holdfast-primary --quorum=3": "`holdfast-primary` has no option --quorum",
            "docker compose exec -T holdfast holdfast status --all": "`holdfast status` has no option --all",
            "kubectl exec pod -- holdfast state": "`holdfast` has no subcommand state",
        }.items():
            with self.subTest(script=script):
                self.assertEqual([problem], self.problems(script))

    def test_other_programs_and_comments_are_ignored(self):
        self.assertEqual([], self.problems("sudo systemctl enable holdfast-primary --now\n"
                                           "holdfast status --json | jq --raw-output .state  # holdfast --all\n"
                                           "holdfast-primary --graffiti 'a --b; holdfast c'\n"))


class Formatting(unittest.TestCase):
    def test_a_missing_option_of_a_group_is_named(self) -> None:
        options = [commands.Option(f"--{letter}", "", letter) for letter in "abcd"]
        page = commands.render([commands.Command("holdfast resume", "", "", options, {}, ""),
                                commands.Command("holdfast other", "", "", options[1:], {}, "")])
        self.assertTrue(page.endswith("- All [the instance options](#instance-options), except `--a`"), page)

    def test_a_repeated_option_is_described_each_time(self) -> None:
        page = commands.render([commands.Command(name, "", "", [commands.Option("--wait", "TIME", text)], {}, "")
                                for name, text in (("a", "default: 1s"), ("b", "default: 1s"), ("c", "default: 2s"))])
        self.assertEqual(["- `--wait TIME`: default: 1s", "- `--wait TIME`: default: 1s", "- `--wait TIME`: default: 2s"],
                         [line for line in page.splitlines() if line.startswith("-")])

    def test_help_text_is_escaped(self):
        self.assertEqual(r"A\|B &lt;x> \[\[y\]\] \* `[z]` <code>a&#124;b</code>", escape("A|B <x> [[y]] * `[z]` `a|b`"))

    def test_cli11_notation_moves_to_the_description(self):
        self.assertEqual(commands.Option("--nodes", "UINT", "count (1 to 100; default: 3)"),
                         commands.parse_option("--nodes UINT:INT in [1 - 100]=3", "count"))
        self.assertEqual(commands.Option("--makes", "TEXT", "alias"),
                         commands.parse_option("--makes TEXT Excludes: --clients", "alias"))
