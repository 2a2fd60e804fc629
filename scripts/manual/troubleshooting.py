"""Generates the list of problems in operate/alerts.md. It has one section for each alert, with the problems that fire it.

`python3 -m manual.troubleshooting` regenerates that page, the table of checks and the alert rules, and needs no programs."""
import pathlib
import re
import sys
import tomllib

from . import alerts, checks
from .pages import ROOT, GenerationError, regenerated, table
from .problems import COLUMNS, cells_of, read_problems

PAGE = ROOT / "docs/operate/alerts.md"
RUNBOOKS = pathlib.Path(__file__).with_name("runbooks.toml")
NO_ALERT = "Without an alert"


def read_severities(rules: str) -> dict[str, str]:
    """Each alert of the Prometheus rules: "Critical" if all its rules always are, otherwise "Warning"."""
    found = re.findall(r'(?ms)- alert: (\w+)$.*?^ +labels: \{"?severity"?: "?(critical)?', rules)
    return {name: "Critical" if all(critical for other, critical in found if other == name) else "Warning" for name, _ in found}


def render() -> str:
    runbooks = tomllib.loads(RUNBOOKS.read_text(encoding="utf-8"))
    severities = read_severities(alerts.render())
    if differing := sorted(set(runbooks) ^ set(severities)):
        raise GenerationError(f"{RUNBOOKS.relative_to(ROOT)} must have one entry for each alert rule: {', '.join(differing)}")
    check_names = {check.id: check.name for check in checks.read_checks()}
    problems = read_problems()

    def table_of(alert: str) -> str:
        rows = [cells_of(problem, check_names) for problem in problems if problem.alert == alert]
        return table(COLUMNS, rows) if rows else ""

    blocks = []
    for alert, text in runbooks.items():
        blocks += [f"### {alert}", f"**{severities[alert]}.** {text.strip()}", table_of(alert)]
    return "\n\n".join(block for block in [*blocks, f"### {NO_ALERT}", table_of("")] if block)


if __name__ == "__main__":
    try:
        for page, body in ((PAGE, render()), (checks.PAGE, checks.render())):
            page.write_text(regenerated(page, body), encoding="utf-8")
        alerts.RULES.write_text(alerts.render(), encoding="utf-8")
    except GenerationError as error:
        sys.exit(str(error))
