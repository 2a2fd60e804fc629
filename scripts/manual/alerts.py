"""Generates the last part of holdfast.rules.yml: one Prometheus rule for each alert that the table of problems names."""

import dataclasses
import json

from .pages import ROOT, regenerated
from .problems import Problem, read_problems

RULES = ROOT / "packaging/prometheus/holdfast.rules.yml"
MARKER = (
    "# scripts/docs generates everything below this line from the table of problems."
)
# By the effect of a problem's row, from the worst.
EFFECT_SUMMARIES = {
    "kStopped": "Duties have stopped",
    "kUnknown": "Duties may have stopped",
    "kSomeLost": "Some duties are being lost",
    "kNoSpare": "One more fault could stop the duties",
}
NO_EFFECT_SUMMARY = "Holdfast reports a problem"
CAUSE = "{{ $labels.code }}{{ with $labels.subject }} ({{ . }}){{ end }}{{ with $labels.machine }} on {{ . }}{{ end }}"
# alert_of() in problem_list.cpp chooses between these for a problem of the standby.
STANDBY_ALERTS = ("HoldfastNoRelief", "HoldfastSecondaryOnDuty")


@dataclasses.dataclass(frozen=True)
class Alert:
    always_critical: bool = False
    immediate: bool = False
    summary: str = ""  # replaces the effects of its problems
    description: str = "Run `holdfast status` for the details and the fix, or look the code up in operate/alerts.md#problems."
    labels: dict[str, str] = dataclasses.field(default_factory=dict)


# The alerts that differ from the default.
ALERTS = {
    "HoldfastNobodyOnDuty": Alert(always_critical=True),
    "HoldfastNoQuorum": Alert(always_critical=True),
    "HoldfastNoBeaconNodes": Alert(always_critical=True),
    "HoldfastCannotSign": Alert(always_critical=True),
    "HoldfastSigningStopped": Alert(always_critical=True),
    "HoldfastAttestationsLost": Alert(always_critical=True),
    "HoldfastDistributedCannotSign": Alert(always_critical=True),
    "HoldfastChainSplit": Alert(
        always_critical=True,
        immediate=True,
        summary="A chain split needs your decision",
        description="Do not resync or restart the node that looks stuck: it may be the correct one. "
        "Run `holdfast status`, which names both sides' beacon nodes and says how to decide.",
    ),
    "HoldfastValidatorSlashed": Alert(
        always_critical=True,
        immediate=True,
        summary="A validator has been slashed",
        description="Another client may be using the keys. Find and stop it before you restart anything.",
    ),
    "HoldfastSecondaryOnDuty": Alert(
        summary="The secondary is on duty, and the primary cannot take over"
    ),
    "HoldfastNoRelief": Alert(
        summary="The primary is on duty, and the secondary cannot take over"
    ),
    "HoldfastProtectorDown": Alert(
        summary="A protector is unavailable, but another one may still fail",
        labels={"member": "{{ $labels.subject }}"},
    ),
    "HoldfastBeaconNodeUnfit": Alert(
        summary="A spare beacon node is not in use",
        labels={"host": '{{ reReplaceAll "^.*://|/.*$" "" $labels.subject }}'},
    ),
    "HoldfastDistributedNodeDown": Alert(
        summary="A node of the distributed validator cannot sign",
        labels={"node": "{{ $labels.subject }}"},
    ),
    "HoldfastCertificateEnding": Alert(
        summary="Signing stops unless a certificate is renewed"
    ),
}


def effect_template(problems: list[Problem]) -> str:
    """A Prometheus template that gives the effect of the problem in the label `code`."""
    branches = []
    for effect, summary in EFFECT_SUMMARIES.items():
        codes = " ".join(
            f'"{problem.name}"' for problem in problems if problem.effect == effect
        )
        if codes:
            branches.append(f"if eq $labels.code {codes} }}}}{summary}")
    if not branches:
        return NO_EFFECT_SUMMARY
    return (
        "{{ "
        + "{{ else ".join(branches)
        + "{{ else }}"
        + NO_EFFECT_SUMMARY
        + "{{ end }}"
    )


def render_rule(name: str, problems: list[Problem]) -> str:
    alert = ALERTS.get(name, Alert())
    labels = {
        "severity": "critical" if alert.always_critical else "{{ $labels.severity }}"
    } | alert.labels
    lines = [
        f"- alert: {name}",
        f'  expr: holdfast:problem{{alert="{name}"}}',
        *([] if alert.immediate else ["  for: 30s"]),
        f"  labels: {json.dumps(labels)}",
        "  annotations:",
        "    summary: >-",
        f"      {alert.summary or effect_template(problems)}:",
        f"      {CAUSE}.",
        f"    description: {json.dumps(alert.description)}",
        f'    runbook: "operate/alerts.md#{name.lower()}"',
    ]
    return "\n".join(" " * 6 + line for line in lines)


def render() -> str:
    """The whole file."""
    problems = read_problems()
    names = sorted(
        {problem.alert for problem in problems if problem.alert} | set(STANDBY_ALERTS)
    )
    rules = (
        render_rule(name, [problem for problem in problems if problem.alert == name])
        for name in names
    )
    return regenerated(RULES, "\n".join(rules), MARKER)
