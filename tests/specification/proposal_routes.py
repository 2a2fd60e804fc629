"""The routes that produce and publish blocks and payloads."""
from typing import Any

from .chain import Chain
from .encoding import from_hex, from_json, join, split
from .exchange import (
    SSZ,
    HttpFailure,
    Request,
    Response,
    Routes,
    data_response,
    versioned_response,
)
from .forks import (
    SignedBlindedBlock,
    SignedRequestAuth,
    Value,
    blinded,
    fulu,
    gloas,
    root_of,
)
from .judge import Judge
from .producer import BLOB_BYTES, PROOF_BYTES, Producer, Product, Variant


def chunks(data: bytes, size: int) -> list[bytes]:
    return [data[start:start + size] for start in range(0, len(data), size)]


def require_encoding(request: Request) -> None:
    if not request.ssz and request.headers["content-type"] == SSZ:
        raise HttpFailure(415, "Unsupported media type")


def decode(request: Request, kind: Any) -> Value:
    require_encoding(request)
    return kind.decode_bytes(request.body) if request.headers["content-type"] == SSZ else from_json(request.json(), kind)


def decode_with_blobs(request: Request, kind: Any, field: str) -> tuple[Value, list[bytes]]:
    """The signed object, and the bytes of the proofs and the blobs."""
    require_encoding(request)
    if request.headers["content-type"] == SSZ:
        signed, *blob_data = split(request.body, 3)
        return kind.decode_bytes(signed), blob_data
    contents = request.json()
    return from_json(contents[field], kind), [b"".join(map(from_hex, contents[name])) for name in ("kzg_proofs", "blobs")]


class ProposalRoutes:
    def __init__(self, chain: Chain, producer: Producer, judge: Judge) -> None:
        self._chain, self._producer, self._judge = chain, producer, judge

    def routes(self) -> Routes:
        return {
            r"GET /eth/v3/validator/blocks/(\d+)": self._produce_fulu,
            r"POST /eth/v4/validator/blocks/(\d+)": self._produce_gloas,
            r"GET /eth/v1/validator/execution_payload_envelopes/(\d+)/(0x\w+)": self._cached_envelope,
            "POST /eth/v2/beacon/blocks": self._publish_block,
            "POST /eth/v2/beacon/blinded_blocks": self._publish_blinded_block,
            "POST /eth/v1/beacon/execution_payload_envelopes": self._publish_envelope,
        }

    def _produce(self, request: Request, slot: int, fork: str) -> Product:
        if not request.query.get("randao_reveal") or self._chain.spec_at(slot).fork != fork or slot <= self._chain.head_slot:
            raise HttpFailure(400, "Invalid request to produce a block")
        graffiti = from_hex(request.query.get("graffiti", "00" * 32))
        return self._producer.produce(slot, from_hex(request.query["randao_reveal"]), graffiti)

    def _produce_fulu(self, request: Request, slot: str) -> Response:
        product = self._produce(request, int(slot), fulu.fork)
        is_blinded = product.variant is Variant.BUILDER
        bare_block = blinded(product.block) if is_blinded else None
        return self._offer(request, product, bare_block, execution_payload_blinded=is_blinded)

    def _produce_gloas(self, request: Request, slot: str) -> Response:
        product = self._produce(request, int(slot), gloas.fork)
        for builder in request.json()["builders"]:
            assert builder["auth"]["message"]["slot"] == slot, "the builder authorization is for another slot"
            self._judge.builder_authorization(request.versioned_origin, from_json(builder["auth"], SignedRequestAuth))
        included = product.variant is not Variant.BUILDER and request.query["include_payload"] == "true"
        return self._offer(request, product, None if included else product.block, execution_payload_included=included)

    def _offer(self, request: Request, product: Product, bare_block: Value | None, **flags: bool) -> Response:
        """Responds with `bare_block`, or else with the whole product."""
        metadata = {**flags, "execution_payload_value": 10**16, "consensus_block_value": 10**16}
        fork = self._chain.spec_at(product.block.slot).fork
        objects = {"block": product.block} | ({"execution_payload_envelope": product.envelope} if product.envelope else {})
        if request.wants_ssz:
            body = bare_block.encode_bytes() if bare_block else join(*(one.encode_bytes() for one in objects.values()),
                                                                     product.proofs, product.blobs)
            response = Response(200, body, {"content-type": SSZ})
        else:
            contents = objects | {"kzg_proofs": chunks(product.proofs, PROOF_BYTES), "blobs": chunks(product.blobs, BLOB_BYTES)}
            response = data_response(bare_block or contents, version=fork, **metadata)
        response.headers.update({"eth-" + name.replace("_", "-"): str(value).lower() for name, value in metadata.items()})
        response.headers["eth-consensus-version"] = fork
        return response

    def _cached_envelope(self, request: Request, slot: str, root: str) -> Response:
        """A node keeps only the payload that it has built for the current slot."""
        product = self._producer.products.get(gloas.Root(from_hex(root)))
        if (not product or not product.envelope or product.variant is Variant.BUILDER
                or not int(slot) == int(product.block.slot) == self._chain.current_slot):
            raise HttpFailure(404, "Execution payload envelope not found")
        return versioned_response(request, gloas.fork, product.envelope)

    def _product(self, root: Value, blob_data: list[bytes] | None = None) -> Product:
        assert root in self._producer.products, "the block is not one that the node has produced"
        product = self._producer.products[root]
        assert blob_data in (None, [product.proofs, product.blobs]), "the blobs or their proofs were changed"
        return product

    def _publish_block(self, request: Request) -> Response:
        if request.headers["eth-consensus-version"] == gloas.fork:
            signed, blob_data = decode(request, gloas.SignedBeaconBlock), None
        else:
            signed, blob_data = decode_with_blobs(request, fulu.SignedBeaconBlock, "signed_block")
        self._product(root_of(signed.message), blob_data)
        self._judge.block(request.versioned_origin, signed)
        return Response()

    def _publish_blinded_block(self, request: Request) -> Response:
        signed = decode(request, SignedBlindedBlock)
        block = self._product(root_of(signed.message)).block
        self._judge.block(request.versioned_origin, fulu.SignedBeaconBlock(message=block, signature=signed.signature))
        return Response()

    def _publish_envelope(self, request: Request) -> Response:
        kind = gloas.SignedExecutionPayloadEnvelope
        if request.headers["eth-blob-data-included"] == "true":
            signed, blob_data = decode_with_blobs(request, kind, "signed_execution_payload_envelope")
        else:
            signed, blob_data = decode(request, kind), None
        product = self._product(signed.message.beacon_block_root, blob_data)
        assert root_of(signed.message) == root_of(product.envelope), "the envelope was changed"
        self._judge.envelope(request.versioned_origin, signed)
        return Response()
