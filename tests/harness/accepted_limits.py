"""What the manual's accepted limits may cost. See docs/concepts/slashing-protection.md and chain-splits.md."""
import collections
import dataclasses
from collections.abc import Collection, Mapping, Sequence

from .duty_count import KINDS, SYNC_MESSAGES, Duty, Limit


@dataclasses.dataclass(frozen=True)
class Head:
    slot: int
    root: str


def denied_slashing(validator: int, slot: int, epoch_slots: int) -> Limit:
    """Only the accused key stops, for two epochs."""
    return Limit("the suspension of the accused key", range(slot, slot + 2 * epoch_slots + 1), KINDS, validator)


def joint_restart(slot: int, epoch_slots: int) -> Limit:
    """Protectors that start together in `slot` refuse attestations until the end of the next slot's epoch."""
    return Limit("the rest of the epoch after a joint restart", range(slot, ((slot + 1) // epoch_slots + 1) * epoch_slots))


def old_heads(restart: int, heads: Mapping[int, Collection[Head]], epoch_slots: int) -> Limit:
    """After a joint restart in slot `restart`, all duties wait while the nodes respond, but none has a head of the last quarter of an
    epoch. `heads` has the nodes' heads by the slot in which they were read."""
    return Limit("the wait for a recent head after a joint restart",
                 {slot for slot, seen in heads.items()
                  if slot >= restart and seen and all(4 * (slot - head.slot) > epoch_slots for head in seen)}, KINDS)


def rival_branch(heads: Mapping[int, Collection[Head]], orphans: Collection[Head], epoch_slots: int) -> Limit:
    """After a joint restart without finality, attestations resume when the nodes agree, or two epochs after the rival branch's
    last block. `heads` has the nodes' heads by the slot in which they were read."""
    return Limit("nodes on different branches after a joint restart",
                 {slot for slot, seen in heads.items()
                  if len(set(seen)) > 1 and any(head in orphans and slot <= head.slot + 2 * epoch_slots for head in seen)})


def needless_hold(slots: range, plain: Sequence[Duty], seats: int) -> Limit:
    """A hold may stop attestations while more than a tenth of the stake is lost with a node. In a small sync committee, the plain
    client can have that share by chance. Any other hold may cost nothing."""
    missed = collections.Counter(duty.slot for duty in plain if duty.kind == SYNC_MESSAGES and not duty.included)
    return Limit("a hold while a tenth of the sync committee is missing", {slot for slot in slots if 10 * missed[slot] > seats})
