"""Generates the tables of checks and stops in operate/alerts.md from shared/health/checks.cpp."""
import dataclasses
import re

from .metrics import arguments, string_value
from .pages import ROOT, escape, table

PAGE = ROOT / "docs/operate/alerts.md"
SOURCE = ROOT / "shared/health/checks.cpp"
NEEDS_OPERATOR = {"kTime": "no", "kCause": "if the cause lasts", "kOperator": "yes", "kStart": "yes"}
CLASSES = {"kUnable": "unable", "kSafetyStop": "safety stop"}


@dataclasses.dataclass(frozen=True)
class Stop:
    name: str
    end: str  # a value of StopEnd
    trigger: str
    exit: str
    alert: str
    check: str


@dataclasses.dataclass(frozen=True)
class Check:
    name: str
    impact: str  # a value of Impact
    effect: str
    passes: str
    advice: str
    alert: str
    stops: list[Stop]


def value_of(literal: str) -> str:
    """A string, or an enumerator without its type."""
    return string_value(literal, "", "") if literal.startswith('"') else literal.split("::")[-1]


def values_in(initializer: str) -> list[str]:
    return [value_of(one) for one in arguments(initializer, initializer.index("{") + 1)]


def effect_of(impact: str, fails_health: bool = False) -> str:
    return CLASSES.get(impact, "degraded") + (", 503" if fails_health or impact not in ("kWarning", "kSafetyStop") else "")


def read_check(fields: dict[str, str]) -> Check:
    name, impact, passes, advice = (value_of(fields[key]) for key in ("name", "impact", "passes", "advice"))
    alert = value_of(fields.get("alert", '"HoldfastCheckBad"'))
    effect = effect_of(impact, "fails_health" in fields)
    if "partial" in fields:
        lesser, when = values_in(fields["partial"])
        effect += f"; {effect_of(lesser)} if {when}"
    stops = [Stop(*[*[*values_in(fields[key]), "", alert][:5], name]) for key in ("stop", "other_stop") if key in fields]
    return Check(name, impact, effect, passes, advice, alert, stops)


def read_checks() -> list[Check]:
    text = SOURCE.read_text(encoding="utf-8")
    rows = ([one.partition("=") for one in arguments(text, row.end())] for row in re.finditer(r"\bCheckRow\{", text))
    return [read_check({key.strip(". \n"): value.strip() for key, _, value in row}) for row in rows]


def read_stops() -> list[Stop]:
    return [stop for check in read_checks() for stop in check.stops]


def alert_link(alert: str) -> str:
    return f"[{alert}](#{alert.lower()})"


def render() -> str:
    checks = table(["Check", "Class", "Passes when", "If it fails", "Alert"], (
        [f"`{check.name}`", check.effect, escape(check.passes), escape(check.advice), alert_link(check.alert)]
        for check in read_checks()))
    stops = table(["Stop", "Trigger", "Needs an operator", "Check"], (
        [stop.name, escape(stop.trigger) + (f" {escape(stop.exit)} Alert: {alert_link(stop.alert)}." if stop.exit else ""),
         NEEDS_OPERATOR[stop.end], f"`{stop.check}`"] for stop in read_stops()))
    return f"{checks.rstrip()}\n\n## Stops\n\n{stops}"
