"""Generates reference/stops.md from the table in healthcheck/stops.cpp."""
import dataclasses
import re

from .metrics import STRINGS, arguments, string_value
from .pages import ROOT, GenerationError, escape, table

PAGE = ROOT / "docs/reference/stops.md"
SOURCE = ROOT / "healthcheck/stops.cpp"
NEEDS_OPERATOR = {"kTime": "no", "kCause": "if the cause lasts", "kOperator": "yes", "kStart": "yes"}


@dataclasses.dataclass(frozen=True)
class Stop:
    name: str
    end: str  # a value of StopEnd
    check: str
    alert: str
    trigger: str
    exit: str


def read_stops() -> list[Stop]:
    text, found = SOURCE.read_text(encoding="utf-8"), []
    for row in re.finditer(r"\bStop\{", text):
        name, end, *rest = arguments(text, row.end())
        end = end.removeprefix("StopEnd::")
        if end not in NEEDS_OPERATOR or len(rest) != 4 or not all(re.fullmatch(STRINGS, one) for one in (name, *rest)):
            raise GenerationError(f"{SOURCE}: cannot read the row {name}: it must hold a StopEnd and five string literals")
        found.append(Stop(string_value(name, "", ""), end, *(string_value(one, "", "") for one in rest)))
    return found


def render(stops: list[Stop]) -> str:
    return table(["Stop", "Trigger", "How it ends", "Needs an operator", "Check", "Alert"], (
        [stop.name, escape(stop.trigger), escape(stop.exit), NEEDS_OPERATOR[stop.end], f"`{stop.check}`",
         f"[{stop.alert}](../operate/alerts.md#{stop.alert.lower()})"]
        for stop in stops))
