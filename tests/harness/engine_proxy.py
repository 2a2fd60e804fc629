"""An Engine API proxy that makes an execution client reject a valid block, as a client bug would, or stop verifying blocks."""
import contextlib
import http.client
import json
import threading
from typing import Any

from .http_server import Handler, Server


class EngineProxy(Server):
    """Forwards requests from `url` to `port`, which the caller sets. Payloads that it rejects never reach the execution client."""

    def __init__(self, own_port: int = 0) -> None:
        self.port = 0
        self.faulty = False
        self.verifying = threading.Event()  # while it is clear, payloads get no response and are dropped
        self.verifying.set()
        self.first_rejected: dict[str, Any] = {}  # an execution payload
        self._invalid: set[str] = set()  # block hashes
        self._built: set[str] = set()
        super().__init__(_Handler, own_port)

    def reject_next(self) -> None:
        """While `faulty` stays set, the next payload that was built elsewhere is invalid, and so are its descendants."""
        self.first_rejected, self._invalid, self.faulty = {}, set(), True

    def rejection(self, method: str, parameters: list[Any]) -> dict[str, Any] | None:
        """The result of a call that must not be forwarded."""
        if not self.faulty:
            return None
        if method.startswith("engine_newPayload"):
            payload = parameters[0]
            if not self.first_rejected and payload["blockHash"] not in self._built:
                self.first_rejected = payload
            if payload == self.first_rejected or payload["parentHash"] in self._invalid:
                self._invalid.add(payload["blockHash"])
                return self._invalid_status()
        if method.startswith("engine_forkchoiceUpdated") and parameters[0]["headBlockHash"] in self._invalid:
            return {"payloadStatus": self._invalid_status(), "payloadId": None}
        return None

    def observe(self, method: str, response: bytes) -> None:
        if method.startswith("engine_getPayloadV") and (result := json.loads(response).get("result")):
            self._built.add(result["executionPayload"]["blockHash"])

    def _invalid_status(self) -> dict[str, str]:
        return {"status": "INVALID", "latestValidHash": self.first_rejected["parentHash"], "validationError": "rejected by the proxy"}


class _Handler(Handler):
    server: EngineProxy

    def do_POST(self) -> None:
        body, headers = self.read_body(), {"content-type": "application/json"}
        call = json.loads(body)
        method = call["method"] if isinstance(call, dict) else ""  # batches only read blocks
        if method.startswith("engine_newPayload") and not self.server.verifying.is_set():
            self.server.verifying.wait()
            return
        if method and (result := self.server.rejection(method, call.get("params", []))):
            self.respond(200, json.dumps({"jsonrpc": "2.0", "id": call["id"], "result": result}), headers)
            return
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.server.port, timeout=30)) as connection:
            connection.request("POST", self.path, body, {**headers, "authorization": self.headers.get("authorization", "")})
            response = connection.getresponse()
            text = response.read()
        if response.status == 200:
            self.server.observe(method, text)
        self.respond(response.status, text, headers)
