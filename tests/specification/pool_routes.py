"""The routes that publish everything except blocks and payloads."""
from collections.abc import Callable, Iterable
from typing import Any

from .chain import Chain
from .encoding import from_hex, from_json
from .exchange import HttpFailure, Request, Response, Routes, data_response
from .forks import SignedRegistration, SignedRequestAuth, Value, gloas
from .judge import Judge, Origin, Rejected
from .pools import Pools

Validation = Callable[[Origin, Value], None]


def judge_all(validate: Validation, origin: Origin, messages: Iterable[Value]) -> Response:
    failures = []
    for index, message in enumerate(messages):
        try:
            validate(origin, message)
        except Rejected as reason:
            failures.append({"index": index, "message": str(reason)})
    if failures:
        raise HttpFailure(400, "Some messages are invalid", failures=failures)
    return Response()


def list_route(validate: Validation, kind: Any, versioned: bool = False) -> Callable[[Request], Response]:
    return lambda request: judge_all(validate, request.versioned_origin if versioned else request.origin,
                                     (from_json(item, kind) for item in request.json()))


class PoolRoutes:
    def __init__(self, chain: Chain, pools: Pools, judge: Judge) -> None:
        self._chain, self._pools, self._judge = chain, pools, judge

    def routes(self) -> Routes:
        judge = self._judge
        return {
            "POST /eth/v2/beacon/pool/attestations": list_route(judge.attestation, gloas.SingleAttestation, versioned=True),
            "POST /eth/v2/validator/aggregate_and_proofs": self._aggregates,
            "POST /eth/v1/beacon/pool/sync_committees": list_route(judge.sync_message, gloas.SyncCommitteeMessage),
            "POST /eth/v1/validator/contribution_and_proofs": list_route(judge.contribution, gloas.SignedContributionAndProof),
            "POST /eth/v1/beacon/pool/payload_attestations":
                list_route(judge.payload_attestation, gloas.PayloadAttestationMessage, versioned=True),
            "POST /eth/v1/validator/proposer_preferences":
                list_route(judge.preferences, gloas.SignedProposerPreferences, versioned=True),
            "POST /eth/v1/validator/register_validator": list_route(judge.registration, SignedRegistration),
            "POST /eth/v1/validator/builder_preferences": self._builder_preferences,
            "POST /eth/v1/beacon/pool/voluntary_exits": self._exit,
            "GET /eth/v1/beacon/pool/voluntary_exits": lambda _: data_response(self._pools.exits),
            # These carry no signature, and the specification has no rules for them.
            "POST /eth/v1/validator/prepare_beacon_proposer": self._prepare,
            "POST /eth/v1/validator/(?:beacon|sync)_committee_subscriptions": lambda _: Response(),
        }

    def _aggregates(self, request: Request) -> Response:
        return judge_all(self._judge.aggregate, request.versioned_origin, (
            from_json(item, self._chain.spec_at(item["message"]["aggregate"]["data"]["slot"]).SignedAggregateAndProof)
            for item in request.json()))

    def _builder_preferences(self, request: Request) -> Response:
        return judge_all(self._judge.builder_authorization, request.versioned_origin,
                         (from_json(item["auth"], SignedRequestAuth) for item in request.json()))

    def _exit(self, request: Request) -> Response:
        self._judge.voluntary_exit(request.origin, from_json(request.json(), gloas.SignedVoluntaryExit))
        return Response()

    def _prepare(self, request: Request) -> Response:
        self._pools.fee_recipients |= {int(item["validator_index"]): from_hex(item["fee_recipient"]) for item in request.json()}
        return Response()
