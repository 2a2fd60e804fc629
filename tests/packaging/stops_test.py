"""The table of stops, the health checks, the Prometheus rules and the manual agree."""
import pathlib
import tempfile
import unittest

import yaml
from harness.alert_rules import PROMTOOL, RULES, promtool_test, run_promtool
from manual import stops
from manual.pages import regenerated

STEPS = 40  # of 15 s
CHECKS = [(check.name, check.impact) for check in stops.read_checks()]


def severities() -> dict[str, str]:
    groups = yaml.safe_load(RULES.read_text(encoding="utf-8"))["groups"]
    return {rule["alert"]: rule["labels"]["severity"] for group in groups for rule in group["rules"] if "alert" in rule}


def series_of(failing: str = "", state: str = "on_duty", **gauges: int) -> list[tuple[str, str]]:
    """Ten minutes of an instance in which one check fails. `gauges` replace the values of a healthy one."""
    own = 'job="holdfast", instance="primary"'
    values = {"up": 1, "ha_ready": 1, "holdfast_able": int((failing, "kUnable") not in CHECKS), "holdfast_outcome_poor": 0, **gauges}
    found = {f"{name}{{{own}}}": value for name, value in values.items()}
    found |= {f'holdfast_check_good{{{own}, check="{name}"}}': int(name != failing) for name, _ in CHECKS}
    found[f'ha_state{{{own}, state="{state}"}}'] = 1
    if state != "on_duty":
        found['ha_state{job="holdfast", instance="other", state="on_duty"}'] = 1
    return [(name, f"{value}+0x{STEPS}") for name, value in found.items()]


class Table(unittest.TestCase):
    def test_the_page_is_current(self) -> None:
        self.assertTrue(stops.PAGE.read_text(encoding="utf-8") == regenerated(stops.PAGE, stops.render()),
                        "run scripts/docs")

    def test_every_stop_has_a_check_and_an_alert(self) -> None:
        alerts = severities()
        for stop in stops.read_stops():
            with self.subTest(stop=stop.name):
                self.assertIn(stop.check, dict(CHECKS))
                self.assertEqual("warning" if stop.end == "kTime" else "critical", alerts.get(stop.alert))

    def test_every_check_that_stops_signing_has_one_row(self) -> None:
        reported = [stop.check for stop in stops.read_stops() if stop.end in ("kCause", "kOperator")]
        self.assertEqual(len(set(reported)), len(reported))
        self.assertLessEqual({name for name, impact in CHECKS if impact in ("kUnable", "kSafetyStop")}, set(reported))

    def test_every_check_names_an_alert(self) -> None:
        self.assertLessEqual({check.alert for check in stops.read_checks()}, set(severities()))


@unittest.skipUnless(PROMTOOL, "promtool is missing: apt install prometheus")
class Alerts(unittest.TestCase):
    def assert_fires(self, series: list[tuple[str, str]], *alerts: str) -> None:
        with tempfile.TemporaryDirectory() as folder:
            file = pathlib.Path(folder) / "stop.yml"
            file.write_text(promtool_test(alerts, series, STEPS * 15), encoding="utf-8")
            self.assertEqual("", run_promtool(file))

    def test_every_failing_stop_fires_its_critical_alert(self) -> None:
        special = {"slashing": series_of("slashing", slashing_detected=1),
                   "configuration": series_of("configuration", "standby", ha_ready=0),
                   "clock": series_of("clock", holdfast_outcome_poor=1)}
        for stop in stops.read_stops():
            if stop.end in ("kTime", "kStart"):
                continue
            also = ["HoldfastCheckBad"] if stop.alert in ("HoldfastCannotSign", "HoldfastAttestationsLost") else []
            with self.subTest(stop=stop.name):
                self.assert_fires(special.get(stop.check) or series_of(stop.check), stop.alert, *also)

    def test_the_hold_of_a_standby_is_critical(self) -> None:
        self.assert_fires(series_of("chain_split", "standby"), "HoldfastChainSplit")

    def test_a_healthy_instance_fires_nothing(self) -> None:
        self.assert_fires(series_of())

    def test_a_poor_outcome_is_critical_without_a_failing_check(self) -> None:
        self.assert_fires(series_of(holdfast_outcome_poor=1), "HoldfastAttestationsLost")

    def test_lost_sync_committee_messages_are_critical_without_a_poor_outcome(self) -> None:
        self.assert_fires(series_of("inclusion"), "HoldfastAttestationsLost", "HoldfastCheckBad")

    def test_a_difference_that_blocks_nothing_is_a_warning(self) -> None:
        self.assert_fires(series_of("configuration", "standby"), "HoldfastCheckBad")

    def test_an_expected_secondary_is_missed_without_being_a_scrape_target(self) -> None:
        self.assert_fires(series_of("standby"), "HoldfastNoRelief")
