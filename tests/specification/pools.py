"""Accepted messages, and their aggregates."""
import collections
from collections.abc import Iterable, Mapping

from eth_consensus_specs.utils import bls

from .chain import Chain
from .forks import SLOTS_PER_EPOCH, Value, gloas, root_of

Committee = tuple[int, Value, int]  # slot, root of the attestation data, committee index


def aggregate_of(members: Iterable[int], signatures: Mapping[int, Value]) -> tuple[list[bool], bytes]:
    """The participation bits and the signature. A validator can be a member more than once."""
    indices = [int(member) for member in members]
    present = [signatures[index] for index in indices if index in signatures]
    return [index in signatures for index in indices], bls.Aggregate(present) if present else bls.G2_POINT_AT_INFINITY


class Pools:
    def __init__(self, chain: Chain) -> None:
        self._chain = chain
        self._data: dict[Value, Value] = {}  # of attestations and payload attestations, by root
        # These three hold signatures by validator index.
        self._attestations: dict[Committee, dict[int, Value]] = collections.defaultdict(dict)
        self._sync_messages: dict[tuple[int, Value], dict[int, Value]] = collections.defaultdict(dict)
        self._payload_attestations: dict[Value, dict[int, Value]] = collections.defaultdict(dict)
        self._not_included: set[Committee] = set()
        self.live: set[tuple[int, int]] = set()  # epoch, validator index
        self.exits: list[Value] = []
        self.fee_recipients: dict[int, bytes] = {}  # by validator index; only before Gloas
        self.preferences: dict[tuple[int, Value], Value] = {}  # by slot and dependent root

    def add_attestation(self, attestation: Value) -> None:
        data = attestation.data
        committee = int(data.slot), root_of(data), int(attestation.committee_index)
        self._data[root_of(data)] = data
        self._attestations[committee][int(attestation.attester_index)] = attestation.signature
        self._not_included.add(committee)
        self.live.add((int(data.target.epoch), int(attestation.attester_index)))

    def add_sync_message(self, message: Value) -> None:
        self._sync_messages[int(message.slot), message.beacon_block_root][int(message.validator_index)] = message.signature

    def add_payload_attestation(self, message: Value) -> None:
        self._data[root_of(message.data)] = message.data
        self._payload_attestations[root_of(message.data)][int(message.validator_index)] = message.signature

    def note_included(self, block: Value) -> None:
        self._not_included -= {(int(one.data.slot), root_of(one.data), int(gloas.get_committee_indices(one.committee_bits)[0]))
                               for one in block.body.attestations}

    def aggregate(self, committee: Committee) -> Value | None:
        if committee not in self._attestations:
            return None
        slot, root, index = committee
        spec = self._chain.spec_at(slot)
        members = spec.get_beacon_committee(self._chain.state_at(slot), spec.Slot(slot), spec.CommitteeIndex(index))
        bits, signature = aggregate_of(members, self._attestations[committee])
        committees = [other == index for other in range(spec.MAX_COMMITTEES_PER_SLOT)]
        return spec.Attestation(aggregation_bits=spec.AggregationBits(data=bits), data=self._data[root], signature=signature,
                                committee_bits=spec.CommitteeBits(data=committees))

    def attestations_for_block(self, slot: int) -> list[Value]:
        found = []
        for committee in sorted(self._not_included, key=lambda one: (one[0], bytes(one[1]), one[2])):
            if slot - SLOTS_PER_EPOCH <= committee[0] < slot:
                crosses_fork = committee[0] < self._chain.fork_slot <= slot
                aggregate = self.aggregate(committee)
                found.append(gloas.upgrade_attestation_to_gloas(aggregate) if crosses_fork else aggregate)
        return found[:int(gloas.MAX_ATTESTATIONS_ELECTRA)]

    def sync_aggregate(self, slot: int, root: Value, seats: slice = slice(None)) -> tuple[list[bool], bytes]:
        return aggregate_of(self._chain.sync_committee[seats], self._sync_messages[slot, root])

    def payload_attestations(self, slot: int) -> list[Value]:
        found = []
        for root, signatures in self._payload_attestations.items():
            if int(self._data[root].slot) == slot:
                bits, signature = aggregate_of(gloas.get_ptc(self._chain.state_at(slot), gloas.Slot(slot)), signatures)
                found.append(gloas.PayloadAttestation(aggregation_bits=gloas.PayloadTimelinessCommitteeBits(data=bits),
                                                      data=self._data[root], signature=signature))
        return found
