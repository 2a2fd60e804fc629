"""Tests Prometheus' alert rules with `promtool test rules` (Debian package: prometheus)."""
import json
import os
import pathlib
import re
import shutil
import subprocess

from .recording import INTERVAL

ROOT = pathlib.Path(__file__).resolve().parents[2]
RULES = ROOT / "packaging" / "prometheus" / "holdfast.rules.yml"


def debian_program(name):
    """The path of promtool or prometheus, from PATH or from install_promtool in lib.sh; None if it is missing."""
    return shutil.which(name) or shutil.which(name, path=str(ROOT / "build" / "prometheus" / "usr" / "bin"))


PROMTOOL = debian_program("promtool")


def run_promtool(file):
    """Runs a rule test. Returns promtool's failure output, or an empty string if the test passes."""
    done = subprocess.run([PROMTOOL, "test", "rules", str(file)], capture_output=True, text=True, check=False,
                          env={**os.environ, "GOMAXPROCS": "1", "GOGC": "400"})  # a quarter less processor time
    return "" if done.returncode == 0 else re.sub(r"\s+", " ", done.stdout + done.stderr)


def promtool_test(alerts, series, seconds):
    """A promtool test which asserts that only these alerts fire, that none fires twice, and that none is pending at the end."""
    fired, all_time = 'ALERTS{alertstate="firing"}', f"{seconds + INTERVAL}s"
    # An alert that fires continuously has a sample at every evaluation between its first and its last.
    when = f"timestamp({fired})[{all_time}:{INTERVAL}s]"
    paused = f"(max_over_time({when}) - min_over_time({when})) / {INTERVAL} + 1 > count_over_time({fired}[{all_time}])"
    lines = [f"rule_files: [{RULES}]", f"evaluation_interval: {INTERVAL}s",
             "tests:", f"  - interval: {INTERVAL}s", "    input_series:"]
    for name, values in series:
        lines += [f"      - series: {json.dumps(name)}", f"        values: '{values}'"]
    lines += ["    promql_expr_test:", f"      - expr: count by (alertname) (count_over_time({fired}[{all_time}]))",
              f"        eval_time: {seconds}s", "        exp_samples:" + ("" if alerts else " []")]
    for name in alerts:
        lines += [f"          - labels: '{{alertname=\"{name}\"}}'", "            value: 1"]
    for none in (paused, 'ALERTS{alertstate="pending"}'):
        lines += [f"      - expr: {none}", f"        eval_time: {seconds}s", "        exp_samples: []"]
    return "\n".join(lines) + "\n"
