"""Reads each duty and its reward from a real chain, compares two clients' losses, and finds slashable messages."""
import collections
import dataclasses
import itertools
import json
import sys
from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import Any

from . import http_json
from .block_count import Block, ChainReader, read_block
from .gossip_count import GossipCount

KINDS = ATTESTATIONS, BLOCKS, SYNC_MESSAGES = "attestations", "blocks", "sync_messages"
EXTRA_SLOTS_MAX = 3


@dataclasses.dataclass(frozen=True)
class Duty:
    kind: str
    slot: int
    validator: int
    included: bool
    gwei: float = 0  # the consensus reward; negative for a penalty
    ideal_gwei: int = 0  # only for attestations


@dataclasses.dataclass(frozen=True)
class Limit:
    """The duties that an accepted limit may cost."""
    name: str
    slots: Collection[int]
    kinds: Collection[str] = (ATTESTATIONS,)
    validator: int | None = None  # None: all

    def covers(self, duty: Duty) -> bool:
        return duty.slot in self.slots and duty.kind in self.kinds and self.validator in (None, duty.validator)


@dataclasses.dataclass(frozen=True)
class Assignments:
    epoch: int
    committees: dict[tuple[int, int], list[int]]
    proposers: dict[int, int]  # by slot
    sync_committee: list[int]


class DutyReader(ChainReader):
    def block(self, slot: int) -> Block | None:
        """The block in the chain that duties() last read."""
        return self._blocks.get(slot)

    def _read_chain(self) -> None:
        """Follows the parent roots from the head. Asked by slot, Prysm also returns orphans of the latest finalized epoch."""
        known = {block.root: slot for slot, block in self._blocks.items()}
        root, new = self.get("/eth/v1/beacon/headers/head")["data"]["root"], {}
        while root not in known and int(root, 16):
            message = self.get("/eth/v2/beacon/blocks/" + root)["data"]["message"]
            new[int(message["slot"])] = read_block(root, message, self._envelope)
            root = message["parent_root"]
        self._blocks: dict[int, Block] = {slot: block for slot, block in self._blocks.items() if slot <= known.get(root, -1)} | new

    def assignments(self, epoch: int) -> Assignments:
        """Those of the canonical chain. Call it together with duties(): branches have different committees, and an aggregate can
        only be decoded with those of the branch that includes it."""
        state = f"/eth/v1/beacon/states/{epoch * self.slots_per_epoch}"
        committees = {(int(one["slot"]), int(one["index"])): [int(member) for member in one["validators"]]
                      for one in self.get(state + "/committees")["data"]}
        members = self.get(state + "/sync_committees")["data"]["validators"]
        return Assignments(epoch, committees, self.proposers(epoch), [int(member) for member in members])

    def proposers(self, epoch: int) -> dict[int, int]:
        return {int(duty["slot"]): int(duty["validator_index"]) for duty in self.get(f"/eth/v1/validator/duties/proposer/{epoch}")["data"]}

    def duties(self, assigned: Assignments, validators: Collection[int]) -> list[Duty]:
        """Call it once the following epoch is over. A sync committee message counts in the slot of the block that should include
        it. Without that block it is not due, because it earns neither a reward nor a penalty."""
        self._read_chain()
        duties = list(self._attestations(assigned, validators))
        for slot, proposer in assigned.proposers.items():
            block = self.block(slot)
            if proposer in validators:
                gwei = self._block_reward(block.root) if block else 0
                duties.append(Duty(BLOCKS, slot, proposer, bool(block), gwei))
            if block:
                rewards = {int(one["validator_index"]): int(one["reward"]) for one in self._rewards(f"sync_committee/{block.root}")}
                duties += [Duty(SYNC_MESSAGES, slot, member, bool(bit), rewards[member] / assigned.sync_committee.count(member))
                           for member, bit in zip(assigned.sync_committee, block.sync_bits, strict=True) if member in validators]
        return duties

    def _block_reward(self, root: str) -> int:
        """Prysm 7.1.6 fails to replay some canonical blocks. No verdict depends on this reward."""
        try:
            return int(self.get(f"/eth/v1/beacon/rewards/blocks/{root}")["data"]["total"])
        except http_json.HttpError as error:
            if error.status != 500:
                raise
            print(f"the totals omit the reward of block {root}: {error}", file=sys.stderr)
            return 0

    def _attestations(self, assigned: Assignments, validators: Collection[int]) -> Iterator[Duty]:
        def total(reward: dict[str, str]) -> int:
            return sum(int(reward[part]) for part in ("source", "target", "head", "inactivity"))

        response = self._rewards(f"attestations/{assigned.epoch}")
        rewards = {int(one["validator_index"]): total(one) for one in response["total_rewards"]}
        ideal = max(map(total, response["ideal_rewards"]))
        included = self._included(assigned.epoch, assigned.committees)
        for (slot, _), members in assigned.committees.items():
            yield from (Duty(ATTESTATIONS, slot, member, member in included, rewards[member], ideal)
                        for member in members if member in validators)

    def _rewards(self, path: str) -> Any:
        return http_json.post(f"{self._nodes[0]}/eth/v1/beacon/rewards/{path}", [])["data"]


def totals(duties: Sequence[Duty]) -> dict[str, Any]:
    figures: dict[str, Any] = {}
    for kind in KINDS:
        due = [duty for duty in duties if duty.kind == kind]
        figures[kind] = {"due": len(due), "included": sum(duty.included for duty in due), "gwei": round(sum(duty.gwei for duty in due)),
                         "missed_in_slots": sorted({duty.slot for duty in due if not duty.included})}
    figures[ATTESTATIONS]["ideal_gwei"] = sum(duty.ideal_gwei for duty in duties)
    return figures


def slots_lost(duties: Sequence[Duty], kind: str, slots: int) -> float:
    """For attestations, the missed share times the `slots` in which they were counted. For other duties, the sum of each slot's
    missed share, because a client's number of sync committee seats changes."""
    due = collections.Counter(duty.slot for duty in duties if duty.kind == kind)
    missed = collections.Counter(duty.slot for duty in duties if duty.kind == kind and not duty.included)
    if kind == ATTESTATIONS:
        return missed.total() * slots / max(1, due.total())
    return sum(count / due[slot] for slot, count in missed.items())


def excess_losses(ours: Sequence[Duty], plain: Sequence[Duty], slots: int, limits: Sequence[Limit] = ()) -> list[str]:
    """Why a phase fails. A client without any included attestation makes the comparison meaningless.

    Losses within a limit count for neither client, so that the plain client's cannot excuse later ones. Sync committee messages
    are compared only in slots in which both clients have a seat."""
    seated = set.intersection(*({duty.slot for duty in duties if duty.kind == SYNC_MESSAGES} for duties in (ours, plain)))

    def compared(duties: Sequence[Duty]) -> list[Duty]:
        return [dataclasses.replace(duty, included=duty.included or any(limit.covers(duty) for limit in limits))
                for duty in duties if duty.kind != SYNC_MESSAGES or duty.slot in seated]

    problems = [f"no attestation of {name} was included" for name, duties in (("Holdfast", ours), ("the plain client", plain))
                if not any(duty.included for duty in duties if duty.kind == ATTESTATIONS)]
    for kind in KINDS:
        lost, baseline = slots_lost(compared(ours), kind, slots), slots_lost(compared(plain), kind, slots)
        if lost > baseline + EXTRA_SLOTS_MAX:
            problems.append(f"{kind}: Holdfast lost {lost:.1f} slots, the plain client {baseline:.1f}")
    return problems


@dataclasses.dataclass(frozen=True)
class Attestation:
    validator: int
    source: int
    target: int
    data: str


class SignedMessages(GossipCount):
    """The attestations and blocks that a node reports, canonical or not. A single attestation names its validator, so it needs no
    committees, which differ between branches."""

    topics = "single_attestation,block"

    def __init__(self, url: str) -> None:
        self._url = url
        self.attestations: set[Attestation] = set()
        self.blocks: set[tuple[int, int, str]] = set()  # proposer, slot, root
        super().__init__(url)

    def _take(self, topic: str, data: dict[str, Any]) -> None:
        if topic == "single_attestation":
            signed = data["data"]
            self.attestations.add(Attestation(int(data["attester_index"]), int(signed["source"]["epoch"]), int(signed["target"]["epoch"]),
                                              json.dumps(signed, sort_keys=True)))
        elif topic == "block":
            try:
                header = http_json.get(f"{self._url}/eth/v1/beacon/headers/{data['block']}")["data"]["header"]["message"]
            except http_json.HttpError:
                return  # the node has just failed
            self.blocks.add((int(header["proposer_index"]), int(data["slot"]), data["block"]))


def slashable(attestations: Iterable[Attestation], blocks: Iterable[tuple[int, int, str]]) -> list[str]:
    proposals = collections.Counter((proposer, slot) for proposer, slot, _ in set(blocks))
    found = [f"validator {proposer} proposed twice in slot {slot}" for (proposer, slot), count in proposals.items() if count > 1]
    ordered = sorted(set(attestations), key=lambda one: (one.validator, one.target))
    for validator, signed in itertools.groupby(ordered, lambda one: one.validator):
        found += [f"validator {validator} signed conflicting attestations in epochs {earlier.target} and {later.target}"
                  for earlier, later in itertools.combinations(signed, 2) if earlier.target == later.target or later.source < earlier.source]
    return found
