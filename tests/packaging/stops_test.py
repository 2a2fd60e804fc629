"""The tables of problems, checks and stops, the Prometheus rules and the manual agree."""
import itertools
import json
import pathlib
import re
import tempfile
import unittest
from typing import Any

import yaml
from harness.alert_rules import PROMTOOL, RULES, run_promtool
from manual import alerts, checks, problems, troubleshooting
from manual.pages import GenerationError, regenerated


def alert_rules() -> list[dict[str, Any]]:
    groups = yaml.safe_load(RULES.read_text(encoding="utf-8"))["groups"]
    return [rule for group in groups for rule in group["rules"] if "alert" in rule]


def critical_alerts() -> set[str]:
    return {rule["alert"] for rule in alert_rules() if rule["labels"]["severity"] == "critical"}


def problem_alerts() -> set[str]:
    return {problem.alert for problem in problems.read_problems() if problem.alert} | set(alerts.STANDBY_ALERTS)


class Table(unittest.TestCase):
    def test_the_pages_are_current(self) -> None:
        for page, body in ((troubleshooting.PAGE, troubleshooting.render()), (checks.PAGE, checks.render())):
            self.assertTrue(page.read_text(encoding="utf-8") == regenerated(page, body), "run scripts/docs")

    def test_each_problem_is_listed_once_under_its_alert(self) -> None:
        listed = [(code, heading) for heading, text in re.findall(r"(?ms)^### (.*?)$(.*?)(?=^#|\Z)", troubleshooting.render())
                  for code in re.findall(r"(?m)^\| `(\w+)` \|", text)]
        self.assertCountEqual([(one.name, one.alert or troubleshooting.NO_ALERT) for one in problems.read_problems()], listed)

    def test_the_list_has_the_severities_of_the_rules(self) -> None:
        lesser = {rule["alert"] for rule in alert_rules() if rule["labels"]["severity"] != "critical"}
        self.assertEqual({rule["alert"]: "Warning" if rule["alert"] in lesser else "Critical" for rule in alert_rules()},
                         troubleshooting.read_severities(RULES.read_text(encoding="utf-8")))

    def test_the_rules_are_current(self) -> None:
        self.assertTrue(RULES.read_text(encoding="utf-8") == alerts.render(), "run scripts/docs")
        self.assertLessEqual(set(alerts.ALERTS), problem_alerts())

    def test_every_stop_has_a_check_and_an_alert(self) -> None:
        # A check's first problem is what its failure means by default.
        default_alerts = {problem.check: problem.alert for problem in reversed(problems.read_problems())}
        for check in checks.read_checks():
            # Only a difference that prevents a takeover is a stop, and that problem is critical.
            if check.stops and check.name != "configuration":
                self.assertIn(default_alerts[check.id], critical_alerts(), check.name)

    def test_every_check_that_stops_signing_is_marked(self) -> None:
        unmarked = [check for check in checks.read_checks() if not check.stops]
        self.assertEqual([], [check.name for check in unmarked if check.impact in ("kUnable", "kSafetyStop")])

    def test_every_check_has_a_problem_with_an_alert(self) -> None:
        self.assertLessEqual({check.id for check in checks.read_checks()},
                             {problem.check for problem in problems.read_problems() if problem.alert})

    def test_the_rules_select_exactly_the_alerts_of_the_problems(self) -> None:
        selected = [rule["alert"] for rule in alert_rules() if rule["expr"] == f'holdfast:problem{{alert="{rule["alert"]}"}}']
        self.assertEqual(sorted(problem_alerts()), sorted(selected))

    def test_every_problem_is_read(self) -> None:
        codes = problems.HEADER.read_text(encoding="utf-8").partition("enum class ProblemCode")[2].partition("};")[0]
        self.assertEqual(len(re.findall(r"(?m)^ +k\w+", codes)), len(problems.read_problems()))

    def test_a_row_is_rendered_with_its_defaults(self) -> None:
        source = """ProblemRow{.name = "a",  // a comment, with a comma
                               .causes = {kNode, kClock}, .delay = 2min, .sentence = "{subject} on {machine} " "is down{value}",
                               .action = "Open http://a, or b.",}"""
        row = problems.read_defaults() | problems.read_rows(source, "ProblemRow")[0]
        self.assertEqual(["`a`", "NAME on MACHINE is down", "Open http://a, or b.", "none", "–", "`check` after 2 min"],
                         problems.cells_of(problems.read_problem(row, source), {}))
        self.assertEqual("HoldfastCheckBad", problems.read_problem(row, source).alert)
        checked = problems.read_problem(row | {"check": "Check::kClock"}, source)
        self.assertEqual("`clock`", problems.cells_of(checked, {"kClock": "clock"})[problems.COLUMNS.index("Check")])
        for unreadable in ({"delay": "kLong"}, {"action": "kAdvice"}):
            with self.subTest(row=unreadable), self.assertRaises(GenerationError):
                problems.read_problem(row | unreadable, source)


@unittest.skipUnless(PROMTOOL, "promtool is missing: apt install prometheus")
class Alerts(unittest.TestCase):
    def test_a_problem_that_both_instances_report_fires_one_alert(self) -> None:
        """It is critical if the alert or the problem is. Each case is a pair of its own."""
        critical, series, expected = critical_alerts(), [], []
        for alert, severity in itertools.product(["", *problem_alerts()], ["warning", "critical"]):
            cause = f'pair="{alert} {severity}", code="a", machine="b", subject="c"'
            series += [{"series": f'holdfast_problem{{{cause}, instance="{name}", alert="{alert}", severity="{severity}"}}',
                        "values": "1x4"} for name in ("primary", "secondary")]
            if alert:
                routed = "critical" if alert in critical else severity
                expected.append({"labels": f'{{{cause}, alertname="{alert}", severity="{routed}"}}', "value": 1})
        query = {"expr": 'count by (pair, code, machine, subject, alertname, severity) (ALERTS{alertstate="firing"})',
                 "eval_time": "30s", "exp_samples": expected}
        test = {"interval": "15s", "input_series": series, "promql_expr_test": [query]}
        with tempfile.TemporaryDirectory() as folder:
            file = pathlib.Path(folder) / "problems.yml"
            file.write_text(json.dumps({"rule_files": [str(RULES)], "evaluation_interval": "15s", "tests": [test]}), "utf-8")
            self.assertEqual("", run_promtool(file))
