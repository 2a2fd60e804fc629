"""The figures and the table of `scripts/prove comparison`."""
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from harness.accepted_limits import (
    Head,
    joint_restart,
    needless_hold,
    old_heads,
    rival_branch,
)
from harness.comparison_rig import Phase
from harness.duty_count import ATTESTATIONS, KINDS, Duty, excess_losses, totals
from harness.machine_devnet import HOLDFAST_KEYS, PLAIN_KEYS

Figures = dict[str, Any]

CLIENTS = {"holdfast": HOLDFAST_KEYS, "plain": PLAIN_KEYS}
EPOCH_SLOTS, SYNC_SEATS = 8, 32  # the minimal preset


def phase_figures(phase: Phase, duties: Sequence[Duty], heads: Mapping[int, Collection[Head]], orphans: Collection[Head]) -> Figures:
    """`heads` has the heads of the pair's nodes in each slot of the phase, and `orphans` those that are not canonical."""
    due = {client: [duty for duty in duties if duty.slot in phase.slots and duty.validator in keys] for client, keys in CLIENTS.items()}
    limits = [*phase.limits, *(needless_hold(slots, due["plain"], SYNC_SEATS) for _, slots in phase.holds)]
    if phase.joint_restart is not None:
        limits += [joint_restart(phase.joint_restart, EPOCH_SLOTS), old_heads(phase.joint_restart, heads, EPOCH_SLOTS)]
    if phase.restart_without_finality:
        limits.append(rival_branch(heads, orphans, EPOCH_SLOTS))
    problems = phase.problems + excess_losses(due["holdfast"], due["plain"], len(phase.slots), limits)
    return {"title": phase.title, "holds": not problems, "problems": problems, "first_slot": phase.slots.start, "slots": len(phase.slots),
            **phase.notes, "orphaned_heads": sorted(head.slot for head in orphans),
            "split_holds": [{"role": role, "first_slot": slots.start, "slots": len(slots),
                             "lost": sum(duty.kind == ATTESTATIONS and duty.slot in slots and not duty.included for duty in due["holdfast"])}
                            for role, slots in phase.holds],
            "limits": [{"name": limit.name, "slots": len(limit.slots), "cost": totals([duty for duty in due["holdfast"] if limit.covers(duty)])}
                       for limit in limits if limit.slots],
            **{client: totals(due[client]) for client in CLIENTS}}


def counted(number: int, plural: str) -> str:
    return f"{number} {plural.removesuffix('s') if number == 1 else plural}".replace("_", " ")


def remarks(phase: Figures) -> Iterator[str]:
    for hold in phase["split_holds"]:
        yield f"The {hold['role']} held for {counted(hold['slots'], 'slots')}, in which the pair lost {counted(hold['lost'], ATTESTATIONS)}."
    for limit in phase["limits"]:
        cost = " and ".join(counted(lost, kind) for kind, one in limit["cost"].items() if (lost := one["due"] - one["included"]))
        yield f"An accepted limit, {limit['name']}, applied for {counted(limit['slots'], 'slots')} and cost {cost or 'nothing'}."
    if "node_restarts" in phase:
        yield f"The beacon nodes needed {counted(phase['node_restarts'], 'restarts')} to sync."
    yield from (f"Failed: {problem.splitlines()[0].rstrip(':')}." for problem in phase["problems"])


def render(figures: Figures) -> str:
    """The JSON line as Markdown. Only attestation rewards are shown, because the other duties are assigned by chance."""
    def row(title: str, phases: list[Figures]) -> str:
        def total(client: str, kind: str, name: str) -> int:
            return sum(phase[client][kind][name] for phase in phases)

        def reward(client: str) -> str:
            return f"{total(client, ATTESTATIONS, 'gwei') / max(1, total(client, ATTESTATIONS, 'due')) / 1000:.0f}"

        cells = [", ".join(f"{total(client, kind, 'included')}/{total(client, kind, 'due')}" for client in CLIENTS) for kind in KINDS]
        return "| " + " | ".join([title, *cells, ", ".join(map(reward, CLIENTS))]) + " |"

    phases = list(figures["phases"].values())
    holds = sum(len(phase["split_holds"]) for phase in phases)
    return "\n".join(["| Fault | Attestations: Holdfast, Prysm | Blocks | Sync messages | Reward per attestation due, µETH |", "| --- " * 5 + "|",
                      *(row(phase["title"] + ("" if phase["holds"] else " (failed)"), [phase]) for phase in phases), row("Total", phases),
                      "", f"Slashable messages: {figures['slashable']} of {figures['messages_checked']:,}. Holds: {holds}.", "",
                      *(f"- **{phase['title']}:** {text}" for phase in phases if (text := " ".join(remarks(phase))))]).rstrip()
