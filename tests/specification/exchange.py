"""Requests and responses of the node's routes."""
import dataclasses
import json
from collections.abc import Callable, Mapping
from typing import Any

from .encoding import to_json
from .judge import Origin

JSON, SSZ = "application/json", "application/octet-stream"
STATUS_FLAGS = {"execution_optimistic": False, "finalized": False}


class HttpFailure(Exception):
    def __init__(self, status: int, message: str, **details: object) -> None:
        super().__init__(message)
        self.response = json_response({"code": status, "message": message, **details}, status, convert=False)


@dataclasses.dataclass(frozen=True)
class Request:
    origin: Origin
    query: Mapping[str, str]
    headers: Mapping[str, str]  # with names in lower case
    body: bytes
    ssz: bool  # whether this port exchanges blocks and envelopes in SSZ, or only in JSON

    @property
    def wants_ssz(self) -> bool:
        return self.ssz and SSZ in self.headers.get("accept", "")

    @property
    def versioned_origin(self) -> Origin:
        return dataclasses.replace(self.origin, fork=self.headers.get("eth-consensus-version", ""))

    def json(self) -> Any:
        return json.loads(self.body)


@dataclasses.dataclass(frozen=True)
class Response:
    status: int = 200
    body: bytes = b""
    headers: dict[str, str] = dataclasses.field(default_factory=dict)


# By method and path, which is a regular expression. A handler gets the request and the expression's groups.
Routes = dict[str, Callable[..., Response]]


def json_response(document: Any, status: int = 200, convert: bool = True) -> Response:
    return Response(status, json.dumps(to_json(document) if convert else document).encode(), {"content-type": JSON})


def data_response(data: Any, **metadata: object) -> Response:
    return json_response({**metadata, "data": data})


def versioned_response(request: Request, fork: str, value: Any) -> Response:
    response = (Response(200, value.encode_bytes(), {"content-type": SSZ}) if request.wants_ssz
                else data_response(value, version=fork, **STATUS_FLAGS))
    response.headers["eth-consensus-version"] = fork
    return response
