"""The routes that describe the node and its chain."""
from collections.abc import Mapping

from .chain import Chain
from .encoding import from_hex, to_json
from .exchange import (
    STATUS_FLAGS,
    HttpFailure,
    Request,
    Response,
    Routes,
    data_response,
    versioned_response,
)
from .forks import SLOTS_PER_EPOCH, Value, gloas, root_of


class BeaconRoutes:
    def __init__(self, chain: Chain, misreported: Mapping[str, str]) -> None:
        """`misreported` replaces values of the configuration in the API, but not in the specification."""
        self._chain, self._misreported = chain, misreported

    def routes(self) -> Routes:
        return {
            "GET /eth/v1/config/spec": self._configuration,
            "GET /eth/v1/node/version": lambda _: data_response({"version": "eth-consensus-specs"}),
            "GET /eth/v1/node/peer_count":
                lambda _: data_response({"connected": 50, "connecting": 0, "disconnected": 0, "disconnecting": 0}),
            "GET /eth/v1/node/syncing": self._syncing,
            "GET /eth/v1/beacon/genesis": self._genesis,
            r"GET /eth/v1/beacon/headers/(\w+)": self._header,
            r"GET /eth/v1/beacon/blocks/(\w+)/root": lambda _, name: data_response({"root": self._root(name)}, **STATUS_FLAGS),
            r"GET /eth/v2/beacon/blocks/(\w+)": self._block,
            r"GET /eth/v1/beacon/execution_payload_envelopes/(\w+)": self._envelope,
            "POST /eth/v1/beacon/states/head/validators": self._validators,
            r"GET /eth/v1/beacon/states/head/(pending_\w+)": self._queue,
        }

    def _configuration(self, _: Request) -> Response:
        constants = {name: value for name, value in vars(gloas).items() if name.isupper() and isinstance(value, (int, bytes))}
        return data_response(constants | gloas.config._asdict() | dict(self._misreported))

    def _syncing(self, _: Request) -> Response:
        chain = self._chain
        return data_response({"head_slot": chain.head_slot, "sync_distance": chain.current_slot - chain.head_slot,
                              "is_syncing": False, "is_optimistic": False, "el_offline": False})

    def _genesis(self, _: Request) -> Response:
        return data_response({"genesis_time": int(self._chain.time.genesis_time),
                              "genesis_validators_root": self._chain.validators_root,
                              "genesis_fork_version": gloas.config.GENESIS_FORK_VERSION})

    def _root(self, block_id: str) -> Value:
        chain, state = self._chain, self._chain.head_state
        slots = {"head": chain.head_slot, "genesis": 0, "finalized": int(state.finalized_checkpoint.epoch) * SLOTS_PER_EPOCH,
                 "justified": int(state.current_justified_checkpoint.epoch) * SLOTS_PER_EPOCH}
        if block_id in slots:
            return chain.root_at(slots[block_id])
        root = chain.roots.get(int(block_id)) if block_id.isdigit() else gloas.Root(from_hex(block_id))
        if root not in chain.blocks:
            raise HttpFailure(404, "Block not found")
        return root

    def _header(self, _: Request, block_id: str) -> Response:
        root = self._root(block_id)
        signed = self._chain.blocks[root]
        header = dict(signed.message)
        header["body_root"] = root_of(header.pop("body"))
        return data_response({"root": root, "canonical": True, "header": {"message": header, "signature": signed.signature}},
                             **STATUS_FLAGS)

    def _block(self, request: Request, block_id: str) -> Response:
        signed = self._chain.blocks[self._root(block_id)]
        return versioned_response(request, self._chain.spec_at(signed.message.slot).fork, signed)

    def _envelope(self, request: Request, block_id: str) -> Response:
        signed = self._chain.envelopes.get(self._root(block_id))
        if signed is None:
            raise HttpFailure(404, "Execution payload envelope not found")
        return versioned_response(request, gloas.fork, signed)

    def _validators(self, request: Request) -> Response:
        state, wanted = self._chain.head_state, set(request.json()["ids"])
        found = [{"index": index, "balance": state.balances[index], "validator": validator,
                  "status": "active_ongoing" if validator.exit_epoch == gloas.FAR_FUTURE_EPOCH else "active_exiting"}
                 for index, validator in enumerate(state.validators) if wanted & {to_json(validator.pubkey), str(index)}]
        return data_response(found, **STATUS_FLAGS)

    def _queue(self, _: Request, name: str) -> Response:
        chain = self._chain
        return data_response(getattr(chain.head_state, name), version=chain.spec_at(chain.head_slot).fork, **STATUS_FLAGS)
