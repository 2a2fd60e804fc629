"""Goal: the alert rules are complete and correct, and dashboards query only existing metrics. Method: promtool over the series in alerts/,
for the cases that fault_alerts_test.py cannot produce, or only slowly."""
import json
import pathlib
import re
import subprocess
import tempfile
import unittest

import yaml
from harness.alert_rules import PROMTOOL, RULES, promtool_test, run_promtool
from harness.dashboards import lost_in_grafana, queries
from harness.recording import notation

ROOT = pathlib.Path(__file__).resolve().parents[2]
HERE = pathlib.Path(__file__).parent
DASHBOARDS = sorted((ROOT / "packaging" / "grafana").glob("*.json"))
needs_promtool = unittest.skipUnless(PROMTOOL, "promtool is missing: apt install prometheus")


def rules():
    return [rule for group in yaml.safe_load(RULES.read_text())["groups"] for rule in group["rules"]]


def known_metrics():
    """The metrics in the generated reference, and those that the rules record."""
    exposed = re.findall(r"(?m)^- `(\w+)\S* \((?:counter|gauge|histogram)\)", (ROOT / "docs/reference/metrics.md").read_text())
    return {*exposed, *(rule["record"] for rule in rules() if "record" in rule), "up", "ALERTS"}


def metrics_in(expr):
    """Returns the metric names in a PromQL expression."""
    bare = re.sub(r'"[^"]*"|\{[^}]*\}|\b(?:by|on|ignoring|group_left|group_right)\s*\([^)]*\)|\[[^\]]*\]', " ", expr)
    names = set(re.findall(r"(?<![\w.])[a-zA-Z_][\w:]*(?!\s*\(|\w)", bare))
    return {re.sub("_(bucket|sum|count)$", "", word) for word in names} - {"and", "or", "unless", "bool", "by", "on", "offset"}


class Alerts(unittest.TestCase):
    @needs_promtool
    def test_each_fault_fires_its_alert_once(self):
        files = sorted(HERE.glob("alerts/*.yml"))
        self.assertTrue(files)
        for file in files:
            with self.subTest(test=file.name):
                self.assertEqual("", run_promtool(file))

    @needs_promtool
    def test_unexpected_and_repeated_alerts_are_detected(self):
        """Uses handwritten series in which no instance responds for four minutes, once or twice."""
        once, twice = "1+0x8 0+0x15 1+0x40", "1+0x8 0+0x15 1+0x8 0+0x15 1+0x15"
        with tempfile.TemporaryDirectory() as folder:
            for values, alerts, right in ((once, ["HoldfastNobodyOnDuty"], True), (once, [], False), (twice, ["HoldfastNobodyOnDuty"], False),
                                          (once, ["HoldfastNobodyOnDuty", "HoldfastNoQuorum"], False)):
                with self.subTest(values=values, alerts=alerts):
                    series = [('up{job="holdfast", instance="primary"}', values), ('ha_state{job="holdfast", instance="primary", state="on_duty"}', values),
                              ('holdfast_problems{job="holdfast", instance="primary"}', "1+0x70")]
                    file = pathlib.Path(folder) / "made.yml"
                    file.write_text(promtool_test(alerts, series, 60 * 15))
                    self.assertEqual(right, not run_promtool(file))

    def test_recordings_are_short(self):
        values = ["0", "0", "0", "4", "8", "12", "20", "1.5", "1.5", None, None, None, "3"]
        self.assertEqual("0+0x2 4+4x2 20 1.5+0x1 stale _x2 3", notation(values))
        self.assertEqual("_x2 1 2", notation([None, None, "1", "2"]))

    def test_every_alert_has_annotations_and_a_runbook_entry(self):
        entries = re.findall(r"(?m)^### (Holdfast\w+)$", (ROOT / "docs" / "operate/alerts.md").read_text())
        alerts = [rule for rule in rules() if "alert" in rule]
        self.assertEqual(sorted(entries), sorted({rule["alert"] for rule in alerts}))
        for rule in alerts:
            with self.subTest(alert=rule["alert"]):
                self.assertIn(rule["labels"]["severity"], ("critical", "warning", "{{ $labels.severity }}"))
                self.assertTrue(rule["annotations"]["summary"].endswith("."))
                self.assertTrue(rule["annotations"]["description"].endswith("."), "the description must give the first step")
                self.assertEqual("operate/alerts.md#" + rule["alert"].lower(), rule["annotations"]["runbook"])

    def test_rules_query_existing_metrics(self):
        known = known_metrics()
        for rule in rules():
            self.assertLessEqual(metrics_in(rule["expr"]), known, rule)


class Dashboards(unittest.TestCase):
    def test_panels_query_existing_metrics(self):
        known = known_metrics()
        self.assertEqual(6, len(DASHBOARDS))
        for file in DASHBOARDS:
            for query in queries(file):
                with self.subTest(dashboard=query.dashboard, panel=query.panel):
                    self.assertLessEqual(metrics_in(query.expr), known)

    @needs_promtool
    def test_prometheus_understands_every_query(self):
        rules_of_queries = [{"record": f"query:{number}", "expr": query.expr}
                            for number, query in enumerate(query for file in DASHBOARDS for query in queries(file))]
        with tempfile.NamedTemporaryFile("w", suffix=".yml") as file:
            json.dump({"groups": [{"name": "queries", "rules": rules_of_queries}]}, file)
            file.flush()
            done = subprocess.run([PROMTOOL, "check", "rules", file.name], capture_output=True, text=True, check=False)
        self.assertEqual(0, done.returncode, done.stdout + done.stderr)

    def test_grafana_knows_every_field(self):
        for file in DASHBOARDS:
            lost = lost_in_grafana(file)
            if lost is None:
                self.skipTest("Grafana's types are missing: scripts/test installs grafana-foundation-sdk with pip")
            self.assertEqual([], lost, file.name)

    def test_panels_do_not_overlap(self):
        for file in DASHBOARDS:
            taken = set()
            for panel in json.loads(file.read_text())["panels"]:
                position = panel["gridPos"]
                cells = {(x, y) for x in range(position["x"], position["x"] + position["w"]) for y in range(position["y"], position["y"] + position["h"])}
                self.assertFalse(taken & cells, f"{file.name}: {panel['title']}")
                self.assertLessEqual(position["x"] + position["w"], 24)
                taken |= cells
