"""One chain without branches, from Fulu into Gloas: its blocks, states and events."""
import dataclasses
from collections.abc import Sequence
from typing import Any

from eth_consensus_specs.utils import bls
from harness.cluster import ChainTime

from .forks import SLOTS_PER_EPOCH, Spec, Value, fulu, gloas, root_of

BUILDER_SECRET = 77  # of the only builder
ETH = 10**9  # in Gwei


def empty(kind: Any) -> Any:
    """A Store or a Seen that holds nothing."""
    return kind(**{field.name: set() if getattr(field.type, "__name__", "") == "set" else {}
                   for field in dataclasses.fields(kind)})


def genesis_state(keys: Sequence[bytes], genesis_time: int) -> Value:
    state = fulu.BeaconState(
        genesis_time=genesis_time,
        fork=fulu.Fork(previous_version=fulu.config.ELECTRA_FORK_VERSION, current_version=fulu.config.FULU_FORK_VERSION),
        latest_block_header=fulu.BeaconBlockHeader(body_root=root_of(fulu.BeaconBlockBody())),
        latest_execution_payload_header=fulu.ExecutionPayloadHeader(block_hash=b"\x01" * 32, gas_limit=60_000_000),
        randao_mixes=fulu.RandaoMixes(data=[b"\x42" * 32] * fulu.EPOCHS_PER_HISTORICAL_VECTOR))
    for key in keys:
        state.validators.append(fulu.Validator(
            pubkey=key, withdrawal_credentials=b"\x01" + bytes(11) + key[:20], effective_balance=32 * ETH,
            exit_epoch=fulu.FAR_FUTURE_EPOCH, withdrawable_epoch=fulu.FAR_FUTURE_EPOCH))
        state.balances.append(fulu.Gwei(32 * ETH))
        state.previous_epoch_participation.append(fulu.ParticipationFlags(0))
        state.current_epoch_participation.append(fulu.ParticipationFlags(0))
        state.inactivity_scores.append(fulu.Uint64(0))
    state.genesis_validators_root = root_of(state.validators)
    state.current_sync_committee = state.next_sync_committee = fulu.get_next_sync_committee(state)
    state.proposer_lookahead = type(state.proposer_lookahead)(
        data=[index for epoch in (0, 1) for index in fulu.get_beacon_proposer_indices(state, fulu.Epoch(epoch))])
    return state


class Chain:
    """Callers must copy a state before they change it."""

    def __init__(self, keys: Sequence[bytes], time: ChainTime) -> None:
        self.time = time
        self.fork_slot = int(gloas.config.GLOAS_FORK_EPOCH) * SLOTS_PER_EPOCH
        self.blocks: dict[Value, Value] = {}  # signed, by root
        self.envelopes: dict[Value, Value] = {}  # signed, by the block's root
        self.roots: dict[int, Value] = {}  # by slot
        self.events: list[tuple[str, dict[str, Any]]] = []
        self.stores = {spec: empty(spec.Store) for spec in (fulu, gloas)}  # as far as gossip validation reads them
        self._states: dict[tuple[Value, int], Value] = {}  # by the latest block's root, and slot
        state = genesis_state(keys, int(time.genesis_time))
        self.validators_root = state.genesis_validators_root
        self.sync_committee = [keys.index(bytes(key)) for key in state.current_sync_committee.pubkeys]  # of the first period
        self.add_block(fulu.SignedBeaconBlock(message=fulu.BeaconBlock(state_root=root_of(state))), state)
        for store in self.stores.values():
            store.genesis_time_ms = gloas.Uint64(int(time.genesis_time) * 1000)
            store.finalized_checkpoint = gloas.Checkpoint(epoch=0, root=self.head)
        fulu.get_head = lambda _: fulu.ForkChoiceNode(root=self.root_at(self.fork_slot - 1))
        gloas.get_head = lambda _: gloas.ForkChoiceNode(root=self.head, payload_status=gloas.PAYLOAD_STATUS_PENDING)

    @property
    def current_slot(self) -> int:
        return max(0, self.time.slot())

    @property
    def head_slot(self) -> int:
        return max(self.roots)

    @property
    def head(self) -> Value:
        return self.roots[self.head_slot]

    @property
    def head_state(self) -> Value:
        return self.state_at(self.head_slot)

    def spec_at(self, slot: int) -> Spec:
        return gloas if int(slot) >= self.fork_slot else fulu

    def root_at(self, slot: int) -> Value:
        """The latest block up to a slot."""
        return self.roots[max(known for known in self.roots if known <= max(0, slot))]

    def dependent_root(self, epoch: int) -> Value:
        """The block that decides an epoch's committees and proposers."""
        return self.root_at((epoch - 1) * SLOTS_PER_EPOCH - 1)

    def has_payload(self, root: Value) -> bool:
        return root in self.stores[gloas].payloads

    def state_at(self, slot: int) -> Value:
        return self.state_after(self.root_at(slot), slot)

    def state_after(self, root: Value, slot: int) -> Value:
        """A block's state, advanced through empty slots."""
        if (root, slot) not in self._states:
            state = self.state_after(root, slot - 1).copy()
            gloas.process_slots(state, gloas.Slot(slot))
            if slot == self.fork_slot:
                state = gloas.upgrade_to_gloas(state)
                state.builders.append(gloas.Builder(pubkey=bls.SkToPk(BUILDER_SECRET), version=gloas.PAYLOAD_BUILDER_VERSION,
                                                    balance=100 * ETH, withdrawable_epoch=gloas.FAR_FUTURE_EPOCH))
            self._states[root, slot] = state
        return self._states[root, slot]

    def add_block(self, signed: Value, state: Value) -> None:
        """Makes a validated child of the head the new head."""
        block, root, slot = signed.message, root_of(signed.message), int(signed.message.slot)
        self.blocks[root], self.roots[slot], self._states[root, slot] = signed, root, state
        if slot < self.fork_slot:
            self.stores[fulu].blocks[root], self.stores[fulu].block_states[root] = block, state
            self.stores[gloas].payloads[root] = None
            block, state = self._as_gloas_ancestor(block, state)
        self.stores[gloas].blocks[root], self.stores[gloas].block_states[root] = block, state
        self._announce_head(is_new=True)

    def add_envelope(self, signed: Value) -> None:
        root = signed.message.beacon_block_root
        self.envelopes[root], self.stores[gloas].payloads[root] = signed, signed.message
        self.events.append(("execution_payload_available", {"slot": signed.message.payload.slot_number, "block_root": root}))
        if root == self.head:
            self._announce_head(is_new=False)

    @staticmethod
    def _as_gloas_ancestor(block: Value, state: Value) -> tuple[Value, Value]:
        """Gloas' gossip validation expects a bid in every ancestor, and the fork's version in the head's state."""
        ancestor = gloas.BeaconBlock(slot=block.slot, parent_root=block.parent_root)
        bid, header = ancestor.body.signed_execution_payload_bid.message, state.latest_execution_payload_header
        bid.block_hash, bid.parent_block_hash = header.block_hash, header.parent_hash
        state = state.copy()
        state.fork = fulu.Fork(previous_version=state.fork.current_version, current_version=gloas.config.GLOAS_FORK_VERSION,
                               epoch=gloas.config.GLOAS_FORK_EPOCH)
        return ancestor, state

    def _announce_head(self, is_new: bool) -> None:
        slot = self.head_slot
        current, following = (self.dependent_root(slot // SLOTS_PER_EPOCH + ahead) for ahead in (0, 1))
        head = {"slot": slot, "block": self.head, "state": self.blocks[self.head].message.state_root,
                "epoch_transition": slot % SLOTS_PER_EPOCH == 0, "execution_optimistic": False}
        if is_new:
            roots = {"previous_duty_dependent_root": current, "current_duty_dependent_root": following}
            self.events.append(("head", head | roots))
        self.events.append(("head_v2", {"version": self.spec_at(slot).fork, "data": head | {
            "payload_status": "full" if self.has_payload(self.head) else "empty",
            "current_epoch_dependent_root": current, "next_epoch_dependent_root": following}}))
