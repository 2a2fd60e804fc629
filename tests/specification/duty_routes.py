"""The routes that return duties, and the data to sign for all duties except proposals."""
from typing import Any

from .chain import Chain
from .encoding import from_hex
from .exchange import (
    HttpFailure,
    Request,
    Response,
    Routes,
    data_response,
    versioned_response,
)
from .forks import SLOTS_PER_EPOCH, Value, gloas
from .pools import Pools

Duties = list[tuple[int, dict[str, Any]]]  # the validator's index, and the other fields


def slots_of(epoch: int) -> range:
    return range(epoch * SLOTS_PER_EPOCH, (epoch + 1) * SLOTS_PER_EPOCH)


class DutyRoutes:
    def __init__(self, chain: Chain, pools: Pools) -> None:
        self._chain, self._pools = chain, pools

    def routes(self) -> Routes:
        return {
            r"POST /eth/v1/validator/duties/attester/(\d+)": self._attesters,
            r"GET /eth/v([12])/validator/duties/proposer/(\d+)": self._proposers,
            r"POST /eth/v1/validator/duties/ptc/(\d+)": self._payload_attesters,
            r"POST /eth/v1/validator/duties/sync/(\d+)": self._sync_committee,
            r"POST /eth/v1/validator/liveness/(\d+)": self._liveness,
            "GET /eth/v1/validator/attestation_data": self._attestation_data,
            "GET /eth/v2/validator/aggregate_attestation": self._aggregate,
            "GET /eth/v1/validator/sync_committee_contribution": self._contribution,
            r"GET /eth/v1/validator/payload_attestation_data(?:/(\d+))?": self._payload_attestation_data,
        }

    def _state_for(self, epoch: int) -> Value:
        current = self._chain.current_slot // SLOTS_PER_EPOCH
        if epoch > current + 1:
            raise HttpFailure(400, "The epoch is too far ahead")
        return self._chain.state_at(min(epoch, current) * SLOTS_PER_EPOCH)

    def _duties(self, request: Request, duties: Duties, dependent_epoch: int) -> Response:
        validators = self._chain.head_state.validators
        wanted = set(map(int, request.json())) if request.body else range(len(validators))
        found = [{"pubkey": validators[index].pubkey, "validator_index": index, **fields}
                 for index, fields in duties if index in wanted]
        return data_response(found, dependent_root=self._chain.dependent_root(dependent_epoch), execution_optimistic=False)

    def _attesters(self, request: Request, epoch: str) -> Response:
        state = self._state_for(int(epoch))
        spec = self._chain.spec_at(state.slot)
        count = spec.get_committee_count_per_slot(state, spec.Epoch(int(epoch)))
        duties: Duties = []
        for slot in slots_of(int(epoch)):
            for index in range(count):
                members = spec.get_beacon_committee(state, spec.Slot(slot), spec.CommitteeIndex(index))
                common = {"slot": slot, "committee_index": index, "committee_length": len(members), "committees_at_slot": count}
                duties += [(int(member), common | {"validator_committee_index": seat}) for seat, member in enumerate(members)]
        return self._duties(request, duties, int(epoch))

    def _proposers(self, request: Request, version: str, epoch: str) -> Response:
        state = self._state_for(int(epoch))
        duties = [(int(state.proposer_lookahead[slot - int(state.slot)]), {"slot": slot}) for slot in slots_of(int(epoch))]
        return self._duties(request, duties, int(epoch) + (version == "1"))

    def _payload_attesters(self, request: Request, epoch: str) -> Response:
        state = self._state_for(int(epoch))
        if self._chain.spec_at(state.slot) is not gloas:
            raise HttpFailure(400, "The state is from before Gloas")
        slots = [gloas.get_ptc_assignment(state, gloas.Epoch(int(epoch)), gloas.ValidatorIndex(index))
                 for index in range(len(state.validators))]
        duties = [(index, {"slot": slot}) for index, slot in enumerate(slots) if slot is not None]
        return self._duties(request, duties, int(epoch))

    def _sync_committee(self, request: Request, _epoch: str) -> Response:
        """The first two periods have the same committee."""
        members = self._chain.sync_committee
        seats = {index: [seat for seat, member in enumerate(members) if member == index] for index in sorted(members)}
        duties = [(index, {"validator_sync_committee_indices": own}) for index, own in seats.items()]
        return self._duties(request, duties, 0)

    def _liveness(self, request: Request, epoch: str) -> Response:
        live = self._pools.live
        return data_response([{"index": index, "is_live": (int(epoch), int(index)) in live} for index in request.json()])

    def _attestation_data(self, request: Request) -> Response:
        chain, slot = self._chain, int(request.query["slot"])
        root, epoch = chain.root_at(slot), slot // SLOTS_PER_EPOCH
        is_full = slot >= chain.fork_slot and slot not in chain.roots and chain.has_payload(root)
        return data_response(gloas.AttestationData(
            slot=slot, index=int(is_full), beacon_block_root=root, source=chain.state_at(slot).current_justified_checkpoint,
            target=gloas.Checkpoint(epoch=epoch, root=chain.root_at(epoch * SLOTS_PER_EPOCH))))

    def _aggregate(self, request: Request) -> Response:
        slot, root = int(request.query["slot"]), gloas.Root(from_hex(request.query["attestation_data_root"]))
        aggregate = self._pools.aggregate((slot, root, int(request.query["committee_index"])))
        if aggregate is None:
            raise HttpFailure(404, "No matching attestations")
        return versioned_response(request, self._chain.spec_at(slot).fork, aggregate)

    def _contribution(self, request: Request) -> Response:
        slot, index = int(request.query["slot"]), int(request.query["subcommittee_index"])
        root = gloas.Root(from_hex(request.query["beacon_block_root"]))
        size = int(gloas.SYNC_COMMITTEE_SIZE) // int(gloas.SYNC_COMMITTEE_SUBNET_COUNT)
        bits, signature = self._pools.sync_aggregate(slot, root, slice(index * size, (index + 1) * size))
        if not any(bits):
            raise HttpFailure(404, "No matching sync committee messages")
        contribution = gloas.SyncCommitteeContribution(slot=slot, beacon_block_root=root, subcommittee_index=index,
                                                       signature=signature)
        contribution.aggregation_bits = type(contribution.aggregation_bits)(data=bits)
        return data_response(contribution)

    def _payload_attestation_data(self, request: Request, slot_in_path: str | None) -> Response:
        chain, slot = self._chain, int(slot_in_path or request.query["slot"])
        if slot not in chain.roots:
            return Response(204)
        present = chain.has_payload(chain.roots[slot])
        return versioned_response(request, gloas.fork, gloas.PayloadAttestationData(
            beacon_block_root=chain.roots[slot], slot=slot, payload_present=present, blob_data_available=present))
