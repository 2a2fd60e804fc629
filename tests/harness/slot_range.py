"""The pass condition shared by the scenarios that count duties: every duty in a range of slots was performed correctly."""
from .cluster import Score

PROBLEMS_SHOWN = 5


def kinds_of(entries):
    """{kind: [expected, missed]} of all duties besides attestations."""
    found = {}
    for entry in entries:
        for kind, duties in entry.kinds.items():
            expected, missed = found.get(kind, (0, 0))
            found[kind] = [expected + duties.expected, missed + duties.expected - duties.accepted]
    return found


def judge(name, entries, without_block=()):
    """Summarises a range of slots for a scenario's results. `entries` come from a SlotBook. In the slots `without_block`, only
    the block may be missing."""
    total = Score()
    for entry in entries:
        total.due += entry.due
        total.included += entry.included
        total.right_head += entry.right_head
        total.right_target += entry.right_target
        total.distance_max = max(total.distance_max, entry.distance_max)
    kinds = kinds_of(entries)
    wrong = {kind: sum(entry.kinds[kind].accepted - entry.kinds[kind].right for entry in entries if kind in entry.kinds)
             for kind in kinds}
    problems = [f"{name}: {entry.describe()}" for entry in entries if entry.missing]
    problems += [f"{name}, slot {entry.slot}: {kind} {duties.figures()} {duties.missed[:3]}" for entry in entries
                 for kind, duties in entry.kinds.items()
                 if not duties.perfect() and not (kind == "proposal" and entry.slot in without_block)]
    if total.right_head < total.included or total.right_target < total.included:
        problems.append(f"{name}: correct target {total.right_target}, correct head {total.right_head} of {total.included}")
    missed = total.due - total.included + sum(missed for _, missed in kinds.values())
    return {"name": name, "slots": len(entries), "attestations": [total.due, total.due - total.included],
            "wrong_heads": total.included - total.right_head, "distance_max": total.distance_max, "expected_and_missed": kinds,
            "wrong": {kind: count for kind, count in wrong.items() if count}, "missed": missed, "problems": problems[:PROBLEMS_SHOWN]}


def describe(result):
    """A one-line summary of a result of judge()."""
    due, missing = result["attestations"]
    kinds = ", ".join(f"{kind} {expected - missed} of {expected}"
                      for kind, (expected, missed) in sorted(result["expected_and_missed"].items()))
    line = f"{result['name']:28} {result['slots']:4} slots: attestations {due - missing} of {due}, {kinds}"
    return line + (f"  FAILED: {result['problems'][0]}" if result["problems"] else "")
