"""The specification's modules for Fulu and Gloas on the minimal preset, and the types that it leaves to builder-specs."""
import contextlib
from collections.abc import Iterator
from typing import Any

from eth_consensus_specs.fulu import minimal as fulu
from eth_consensus_specs.gloas import minimal as gloas

Spec = Any  # one of the two modules
Value = Any  # an SSZ object of the specification

SLOTS_PER_EPOCH = int(gloas.SLOTS_PER_EPOCH)
BUILDER_DOMAINS = {"DOMAIN_APPLICATION_BUILDER": gloas.DomainType("0x00000001"),
                   "DOMAIN_REQUEST_AUTH": gloas.DomainType("0x0b000001")}
root_of = gloas.hash_tree_root


def container(name: str, **fields: type) -> Any:
    return type(name, (gloas.Container,), {"__annotations__": fields, "__module__": __name__})


def fields_of(kind: Any) -> dict[str, type]:
    return {name: field.annotation for name, field in kind.model_fields.items()}


def signed_type(message: type) -> Any:
    return container("Signed" + message.__name__, message=message, signature=gloas.BLSSignature)


class AuthData(gloas.ByteList):
    LIMIT = 4096


SignedRequestAuth = signed_type(container("RequestAuth", data=AuthData, slot=gloas.Slot))
SignedRegistration = signed_type(container("Registration", fee_recipient=gloas.ExecutionAddress, gas_limit=gloas.Uint64,
                                           timestamp=gloas.Uint64, pubkey=gloas.BLSPubkey))
BlindedBody = container("BlindedBody", **dict(
    ("execution_payload_header", fulu.ExecutionPayloadHeader) if name == "execution_payload" else (name, kind)
    for name, kind in fields_of(fulu.BeaconBlockBody).items()))
BlindedBlock = container("BlindedBlock", **fields_of(fulu.BeaconBlock) | {"body": BlindedBody})
SignedBlindedBlock = signed_type(BlindedBlock)


def blinded(block: Value) -> Value:
    """A Fulu block with the header in place of its payload."""
    payload = dict(block.body.execution_payload)
    roots = {f"{name}_root": root_of(payload.pop(name)) for name in ("transactions", "withdrawals")}
    body = dict(block.body)
    del body["execution_payload"]
    header = fulu.ExecutionPayloadHeader(**payload, **roots)
    return BlindedBlock(**dict(block) | {"body": BlindedBody(**body, execution_payload_header=header)})


def configure(slot_ms: int, gloas_epoch: int) -> None:
    """Sets the configuration of both modules, for the whole process. The chain begins with Fulu."""
    for spec in (fulu, gloas):
        changes = {name: spec.Epoch(gloas_epoch if name == "GLOAS_FORK_EPOCH" else 0)
                   for name in spec.config._fields if name.endswith("_FORK_EPOCH")}
        spec.config = spec.config._replace(**changes, SLOT_DURATION_MS=spec.Uint64(slot_ms),
                                           SHARD_COMMITTEE_PERIOD=spec.Epoch(1))
    # Each module knows only its own fork, but Gloas messages can refer to Fulu states.
    process_slots = gloas.process_slots
    gloas.process_slots = lambda state, slot: (
        fulu.process_slots if isinstance(state, fulu.BeaconState) else process_slots)(state, slot)
    # A builder could otherwise bid only after finality, which takes longer than the run.
    gloas.is_active_builder = lambda _state, _index: True


def domain_type(name: str) -> Value:
    return BUILDER_DOMAINS[name] if name in BUILDER_DOMAINS else getattr(gloas, name)


@contextlib.contextmanager
def broken_domain(spec: Spec, name: str) -> Iterator[None]:
    """Changes one signature domain. The constant itself must stay, because it also seeds the committees."""
    compute_domain = spec.compute_domain
    wrong = spec.DomainType("0xff000000")
    spec.compute_domain = lambda kind, *rest: compute_domain(wrong if kind == domain_type(name) else kind, *rest)
    try:
        yield
    finally:
        spec.compute_domain = compute_domain
