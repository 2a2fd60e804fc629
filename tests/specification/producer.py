"""Builds the blocks and payloads that the node offers for signing."""
import dataclasses
import enum
import random

from eth_consensus_specs.debug import random_value
from eth_consensus_specs.utils import bls

from .chain import BUILDER_SECRET, Chain
from .forks import SLOTS_PER_EPOCH, Value, fulu, gloas, root_of
from .pools import Pools

BLOB_BYTES, PROOF_BYTES, PROOFS_PER_BLOB = 131072, 48, 128
DEFAULT_FEE_RECIPIENT = b"\xde" * 20


class Variant(enum.Enum):
    LOCAL = enum.auto()
    BUILDER = enum.auto()  # blinded before Gloas, and with a builder's bid from then on
    WITHHELD = enum.auto()  # the payload is validated, but never reaches the chain
    RANDOM = enum.auto()  # has every kind of operation; only its signature can be valid, and the slot stays empty


# By the number of slots since the fork. They repeat, so that a missed slot only delays a variant.
FULU_VARIANTS = (Variant.LOCAL, Variant.BUILDER, Variant.RANDOM, Variant.LOCAL)
GLOAS_VARIANTS = (Variant.LOCAL, Variant.RANDOM, Variant.BUILDER, Variant.WITHHELD, Variant.LOCAL)


@dataclasses.dataclass(frozen=True)
class Product:
    variant: Variant
    block: Value
    envelope: Value | None
    proofs: bytes  # random, as the blobs are: a validator client only passes them on
    blobs: bytes


class Producer:
    def __init__(self, chain: Chain, pools: Pools) -> None:
        self._chain, self._pools = chain, pools
        self._random = random.Random(1)
        self.products: dict[Value, Product] = {}  # by the block's root

    def produce(self, slot: int, randao_reveal: bytes, graffiti: bytes) -> Product:
        """Builds on the head."""
        chain = self._chain
        spec, state = chain.spec_at(slot), chain.state_at(slot).copy()
        variants = GLOAS_VARIANTS if spec is gloas else FULU_VARIANTS
        variant = variants[(slot - chain.fork_slot) % len(variants)]
        body = self._any(spec.BeaconBlockBody, 6) if variant is Variant.RANDOM else self._body_from_pools(state)
        body.randao_reveal, body.graffiti = spec.BLSSignature(randao_reveal), spec.Bytes32(graffiti)
        proposer = spec.get_beacon_proposer_index(state)
        block = spec.BeaconBlock(slot=slot, proposer_index=proposer, parent_root=chain.head, body=body)

        payload = self._any(spec.ExecutionPayload, 20)
        payload.timestamp = spec.compute_time_at_slot(state.genesis_time, state.slot)
        payload.prev_randao = spec.get_randao_mix(state, spec.get_current_epoch(state))
        blobs = slot % 3
        commitments = spec.BlobKZGCommitments(data=[self._random.randbytes(48) for _ in range(blobs)])
        if spec is fulu:
            self._add_payload(state, block, payload, commitments)
            envelope = None
        else:
            envelope = self._add_bid(state, block, payload, commitments, variant)
        if variant is not Variant.RANDOM:
            self._add_state_root(state, block)
        if envelope is not None:
            envelope.beacon_block_root, envelope.payload.withdrawals = root_of(block), state.payload_expected_withdrawals
        product = Product(variant, block, envelope, self._random.randbytes(blobs * PROOFS_PER_BLOB * PROOF_BYTES),
                          self._random.randbytes(blobs * BLOB_BYTES))
        self.products[root_of(block)] = product
        return product

    def _any(self, kind: type, list_length: int) -> Value:
        return random_value.get_random_ssz_object(self._random, kind, 300, list_length,
                                                  random_value.RandomizationMode.mode_random, False)

    def _body_from_pools(self, state: Value) -> Value:
        chain, pools, slot = self._chain, self._pools, int(state.slot)
        spec = chain.spec_at(slot)
        body = spec.BeaconBlockBody(eth1_data=state.eth1_data)
        for attestation in pools.attestations_for_block(slot):
            body.attestations.append(attestation)
        for signed in pools.exits:
            if state.validators[signed.message.validator_index].exit_epoch == spec.FAR_FUTURE_EPOCH:
                body.voluntary_exits.append(signed)
        bits, signature = pools.sync_aggregate(slot - 1, chain.head)
        body.sync_aggregate = spec.SyncAggregate(sync_committee_bits=type(body.sync_aggregate.sync_committee_bits)(data=bits),
                                                 sync_committee_signature=signature)
        for attestation in pools.payload_attestations(slot - 1):
            body.payload_attestations.append(attestation)
        if chain.head in chain.envelopes:
            body.parent_execution_requests = chain.envelopes[chain.head].message.execution_requests
        return body

    def _add_payload(self, state: Value, block: Value, payload: Value, commitments: Value) -> None:
        recipient = self._pools.fee_recipients.get(int(block.proposer_index), DEFAULT_FEE_RECIPIENT)
        payload.fee_recipient = fulu.ExecutionAddress(recipient)
        payload.parent_hash = state.latest_execution_payload_header.block_hash
        payload.withdrawals = type(payload.withdrawals)(data=list(fulu.get_expected_withdrawals(state).withdrawals))
        block.body.execution_payload, block.body.blob_kzg_commitments = payload, commitments

    def _add_bid(self, state: Value, block: Value, payload: Value, commitments: Value, variant: Variant) -> Value:
        """Returns the envelope, without what depends on the finished block."""
        chain, slot, parent_bid = self._chain, int(block.slot), state.latest_execution_payload_bid
        preferences = self._pools.preferences.get((slot, chain.dependent_root(slot // SLOTS_PER_EPOCH)))
        payload.fee_recipient = preferences.fee_recipient if preferences else gloas.ExecutionAddress(DEFAULT_FEE_RECIPIENT)
        payload.gas_limit = preferences.target_gas_limit if preferences else parent_bid.gas_limit
        payload.slot_number = block.slot
        payload.parent_hash = parent_bid.block_hash if chain.has_payload(chain.head) else state.latest_block_hash
        requests = self._any(gloas.ExecutionRequests, 2)
        if variant is not Variant.RANDOM:  # the other requests have no effect when they are invalid
            requests.deposits, requests.builder_deposits = gloas.DepositRequests(), gloas.BuilderDepositRequests()
        bid = gloas.ExecutionPayloadBid(
            parent_block_hash=payload.parent_hash, parent_block_root=chain.head, block_hash=payload.block_hash, slot=slot,
            prev_randao=payload.prev_randao, fee_recipient=payload.fee_recipient, gas_limit=payload.gas_limit,
            builder_index=gloas.BUILDER_INDEX_SELF_BUILD, blob_kzg_commitments=commitments,
            execution_requests_root=root_of(requests))
        signature = bls.G2_POINT_AT_INFINITY
        if variant is Variant.BUILDER:
            bid.builder_index, bid.value = gloas.BuilderIndex(0), gloas.Gwei(10**7)
            signature = sign_as_builder(state, bid)
        block.body.signed_execution_payload_bid = gloas.SignedExecutionPayloadBid(message=bid, signature=signature)
        return gloas.ExecutionPayloadEnvelope(payload=payload, execution_requests=requests, builder_index=bid.builder_index,
                                              parent_beacon_block_root=chain.head)

    def _add_state_root(self, state: Value, block: Value) -> None:
        """Applies the block to the state. Its signatures are verified when it is published."""
        bls.bls_active = False
        try:
            self._chain.spec_at(block.slot).process_block(state, block)
        finally:
            bls.bls_active = True
        block.state_root = root_of(state)


def sign_as_builder(state: Value, message: Value) -> bytes:
    return bls.Sign(BUILDER_SECRET, gloas.compute_signing_root(message, gloas.get_domain(state, gloas.DOMAIN_BEACON_BUILDER)))
