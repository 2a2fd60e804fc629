"""Generates the tables of operate/alerts.md. Those of checks and stops come from shared/health/checks.cpp.

`python3 -m manual.stops` regenerates only that page and the alert rules, and needs no programs."""
import dataclasses
import sys

from . import alerts, problems
from .metrics import arguments
from .pages import ROOT, GenerationError, escape, regenerated, table
from .problems import alert_link, read_rows, value_of

PAGE = ROOT / "docs/operate/alerts.md"
SOURCE = ROOT / "shared/health/checks.cpp"
# By StopEnd. The stops with another end have their own `exit` and `alert`.
NEEDS_OPERATOR = {"kCause": "if the cause lasts", "kOperator": "always"}
CLASSES = {"kUnable": "unable", "kSafetyStop": "safety stop"}
ABOUT_CHECKS = """\
A failing check is reported as a [problem](#problems), which has the action. A check's
[class](../concepts/failover.md#what-moves-duty) determines whether duty moves. "503" marks the checks that make
`/healthz` fail. A degraded instance stays ready, so `/readyz` can be 200 meanwhile. `protectors` is a safety stop if a quorum
responds but refuses attestations."""
ABOUT_STOPS = """\
Signing stops only in the following ways. A stop that may need an operator is critical in alerts and notifications. Most are reported
by a [health check](#health-checks), whose row gives the condition:"""
ABOUT_OTHER_STOPS = "The others have their own alerts, which for a routine wait are only warnings:"


@dataclasses.dataclass(frozen=True)
class Stop:
    name: str
    end: str  # a value of StopEnd
    trigger: str
    exit: str  # this and `alert` are empty if a problem of the check reports the stop
    alert: str
    check: str


@dataclasses.dataclass(frozen=True)
class Check:
    id: str  # a value of Check
    name: str
    impact: str  # a value of Impact
    effect: str
    passes: str
    stops: list[Stop]


def values_in(initializer: str) -> list[str]:
    return [value_of(one) for one in arguments(initializer, initializer.index("{") + 1)]


def effect_of(impact: str, fails_health: bool = False) -> str:
    return CLASSES.get(impact, "degraded") + (", 503" if fails_health or impact not in ("kWarning", "kSafetyStop") else "")


def read_check(fields: dict[str, str]) -> Check:
    check, name, impact, passes = (value_of(fields[key]) for key in ("id", "name", "impact", "passes"))
    effect = effect_of(impact, "fails_health" in fields)
    if "partial" in fields:
        lesser, when = values_in(fields["partial"])
        effect += f"; {effect_of(lesser)} if {when}"
    stops = [Stop(*[*[*values_in(fields[key]), "", ""][:5], name]) for key in ("stop", "other_stop") if key in fields]
    return Check(check, name, impact, effect, passes, stops)


def read_checks() -> list[Check]:
    return [read_check(row) for row in read_rows(SOURCE.read_text(encoding="utf-8"), "CheckRow")]


def read_stops() -> list[Stop]:
    return [stop for check in read_checks() for stop in check.stops]


def render_stops(stops: list[Stop]) -> str:
    reported = table(["Needs an operator", "Checks"], (
        [text, ", ".join(f"`{stop.check}`" for stop in stops if stop.end == end)] for end, text in NEEDS_OPERATOR.items()))
    others = table(["Stop", "Trigger", "How it ends", "Alert"], (
        [stop.name, escape(stop.trigger), escape(stop.exit), alert_link(stop.alert)] for stop in stops
        if stop.end not in NEEDS_OPERATOR))
    return f"{ABOUT_STOPS}\n\n{reported}\n\n{ABOUT_OTHER_STOPS}\n\n{others}"


def render() -> str:
    checks = table(["Check", "Class", "Passes when"], (
        [f"`{check.name}`", check.effect, escape(check.passes)] for check in read_checks()))
    return f"{problems.render()}\n\n## Health checks\n\n{ABOUT_CHECKS}\n\n{checks}\n\n## Stops\n\n{render_stops(read_stops())}"


if __name__ == "__main__":
    try:
        PAGE.write_text(regenerated(PAGE, render()), encoding="utf-8")
        alerts.RULES.write_text(alerts.render(), encoding="utf-8")
    except GenerationError as error:
        sys.exit(str(error))
