"""Generates the tables of operate/alerts.md. Those of checks and stops come from shared/health/checks.cpp.

`python3 -m manual.stops` regenerates only that page and the alert rules, and needs no programs."""
import dataclasses
import sys

from . import alerts, problems
from .metrics import arguments
from .pages import ROOT, GenerationError, escape, regenerated, table
from .problems import read_rows, value_of

PAGE = ROOT / "docs/operate/alerts.md"
SOURCE = ROOT / "shared/health/checks.cpp"
CLASSES = {"kUnable": "unable", "kSafetyStop": "safety stop"}
ABOUT_CHECKS = """\
A failing check is reported as a [problem](#problems), which has the action. A check's
[class](../concepts/failover.md#what-moves-duty) determines whether duty moves. "503" marks the checks that make
`/healthz` fail. A degraded instance stays ready, so `/readyz` can be 200 meanwhile. `protectors` is a safety stop if a quorum
responds but refuses attestations."""
ABOUT_STOPS = """\
Signing stops only in the following ways. A stop that may need an operator is critical in alerts and notifications.

- One of these [health checks](#health-checks) fails: {checks}. Its [problem](#problems) says how the stop ends.
- An instance refuses to start (`start_failed`), because its settings, Keymanager data, required slashing-protection data or the
  other instance's disabled keys cannot be read, and there is no valid copy.
- The protectors' records may be incomplete (`below_floor`) after an import, a lift, a new key, a new protector database, or a
  protector start that too few peers confirm. Signing resumes in the next epoch. Refusals in a third epoch count as lost
  attestations, and raise [HoldfastDutiesMissed](#holdfastdutiesmissed).
- A key waits for the doppelganger check, because it is new, was lifted or has not signed for 32 epochs, the machine may be a
  clone, or the recent blocks cannot be checked. It signs after two to three epochs without a sign of another signer. A longer
  wait raises [HoldfastValidatorsHeldBack](#holdfastvalidatorsheldback)."""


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
    checks = table(["Check", "Class", "Passes when"], (
        [f"`{check.name}`", check.effect, escape(check.passes)] for check in read_checks()))
    stops = ABOUT_STOPS.format(checks=", ".join(f"`{check.name}`" for check in read_checks() if check.stops))
    return f"{problems.render()}\n\n## Health checks\n\n{ABOUT_CHECKS}\n\n{checks}\n\n## Stops\n\n{stops}"


if __name__ == "__main__":
    try:
        PAGE.write_text(regenerated(PAGE, render()), encoding="utf-8")
        alerts.RULES.write_text(alerts.render(), encoding="utf-8")
    except GenerationError as error:
        sys.exit(str(error))
