"""Reads the problems from shared/health/problems.cpp, and renders each as a row of the list in operate/alerts.md."""
import dataclasses
import re
from collections.abc import Mapping

from .metrics import STRING, arguments, string_value
from .pages import ROOT, GenerationError, capitalize, escape

SOURCE = ROOT / "shared/health/problems.cpp"
HEADER = SOURCE.with_suffix(".hpp")
EFFECTS = {"kNone": "none", "kNoSpare": "no spare", "kSomeLost": "some lost", "kUnknown": "unknown", "kStopped": "all stopped"}
PLACEHOLDERS = {"machine": "MACHINE", "subject": "NAME", "value": "…"}
COLUMNS = ["Code", "You read", "Action", "Effect", "Check", "Notification"]
SECONDS = {"s": 1, "min": 60, "h": 3600}


@dataclasses.dataclass(frozen=True)
class Problem:
    name: str
    check: str  # a value of Check, or empty
    effect: str  # a value of Effect
    urgency: str  # a value of Urgency
    delay: int  # seconds
    event: str
    alert: str
    sentence: str
    action: str


def value_of(literal: str) -> str:
    """A string, or an enumerator without its type."""
    return string_value(literal, "", "") if literal.startswith('"') else literal.split("::")[-1]


def read_rows(source: str, row_type: str) -> list[dict[str, str]]:
    """The designated initializers of each `row_type{...}` in C++ source."""
    text = re.sub(rf"({STRING})|//[^\n]*", lambda found: found[1] or "", source)
    rows = ([one.partition("=") for one in arguments(text, row.end())] for row in re.finditer(rf"\b{row_type}\{{", text))
    return [{key.strip(". \n"): value.strip() for key, _, value in row if key} for row in rows]


def read_defaults() -> dict[str, str]:
    """The default values of ProblemRow's members."""
    members = HEADER.read_text(encoding="utf-8").partition("struct ProblemRow {")[2].partition("\n};")[0]
    return {"check": "", "effect": "kNone"} | dict(re.findall(r"(\w+)\{([^{}]+)\};", members))


def seconds_of(literal: str) -> int:
    found = re.fullmatch(r"(\d+)(s|min|h)?", literal.replace("'", ""))
    if not found:
        raise ValueError(f"the delay `{literal}` is not a literal such as 90s or 5min")
    return int(found[1]) * SECONDS[found[2] or "s"]


def read_problem(fields: dict[str, str], source: str) -> Problem:
    try:
        texts = {field.name: value_of(fields[field.name]) for field in dataclasses.fields(Problem) if field.name != "delay"}
        texts |= {key: string_value(fields[key], source, "") for key in ("name", "event", "alert", "sentence", "action")}
        if texts["effect"] not in EFFECTS:
            raise ValueError(f"add {texts['effect']} to EFFECTS in scripts/manual/problems.py")
        return Problem(delay=seconds_of(fields["delay"]), **texts)
    except (KeyError, ValueError) as error:
        reason = f"it lacks {error}" if isinstance(error, KeyError) else error
        raise GenerationError(f"{SOURCE.relative_to(ROOT)}: cannot read the row {fields.get('code')}: {reason}") from error


def read_problems() -> list[Problem]:
    defaults = read_defaults()
    source = SOURCE.read_text(encoding="utf-8")
    return [read_problem(defaults | row, source) for row in read_rows(source, "ProblemRow")]


def readable(text: str) -> str:
    """A row's text as Markdown. A value that is attached to a word is an optional addition, and is left out."""
    text = re.sub(r"(?<=\w)\{value\}", "", text)
    return escape(capitalize(re.sub(r"\{(\w+)\}", lambda found: PLACEHOLDERS.get(found[1], found[1].upper()), text)))


def delay_text(seconds: int) -> str:
    return f"{seconds // 60} min" if seconds >= 60 and seconds % 60 == 0 else f"{seconds} s"


def notification_text(problem: Problem) -> str:
    if not problem.event:
        return f"none; alert after {delay_text(problem.delay)}" if problem.alert and problem.delay else "–"
    return f"`{problem.event}`" + (f" after {delay_text(problem.delay)}" if problem.delay else "")


def cells_of(problem: Problem, check_names: Mapping[str, str]) -> list[str]:
    """The cells of COLUMNS. `check_names` has the name of each value of Check."""
    return [f"`{problem.name}`", readable(problem.sentence), readable(problem.action) or "–",
            EFFECTS[problem.effect] + ("; critical" if problem.urgency == "kCritical" else ""),
            f"`{check_names[problem.check]}`" if problem.check else "–", notification_text(problem)]
