"""Generates the table of health checks in reference/http-api.md from shared/health/checks.cpp."""
import dataclasses

from .metrics import arguments
from .pages import ROOT, escape, table
from .problems import read_rows, value_of

PAGE = ROOT / "docs/reference/http-api.md"
SOURCE = ROOT / "shared/health/checks.cpp"
CLASSES = {"kUnable": "unable", "kSafetyStop": "safety stop"}


@dataclasses.dataclass(frozen=True)
class Check:
    id: str  # a value of Check
    name: str
    impact: str  # a value of Impact
    effect: str
    passes: str
    stops: bool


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
    return Check(check, name, impact, effect, passes, "stop" in fields)


def read_checks() -> list[Check]:
    return [read_check(row) for row in read_rows(SOURCE.read_text(encoding="utf-8"), "CheckRow")]


def render() -> str:
    return table(["Check", "Class", "Can stop signing", "Passes when"], (
        [f"`{check.name}`", check.effect, "yes" if check.stops else "no", escape(check.passes)] for check in read_checks()))
