"""Proxies between a vault's sidecars and their relayer. They check that the relayer never loses a partial signature that it has
acknowledged, even if it is killed. A proxy can also tamper with the messages in either direction."""
import dataclasses
import http.client
import json
import threading
import urllib.error
import urllib.request
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from .processes import free_ports

_direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def _asked(entry: dict[str, Any]) -> tuple[Any, ...]:
    """The fields that identify the message to sign."""
    return tuple(entry[name] for name in ("public_key", "vault", "validator_index", "amount", "validator_type"))


@dataclasses.dataclass
class Tampering:
    """How a proxy tampers with messages. It may be changed at any time."""
    listed: Callable[[dict[str, Any]], dict[str, Any]] = dict  # an entry of the relayer's list, as the sidecar gets it
    brought: Callable[[dict[str, Any]], dict[str, Any]] = dict  # a sidecar's signatures, as the relayer gets them


class _Server(ThreadingHTTPServer):
    def handle_error(self, request: Any, client_address: Any) -> None:
        """Ignores errors, because clients may exit at any time."""


class Ledger:
    """Records the traffic of all sidecars, each through its own proxy."""

    def __init__(self, relayer: str) -> None:
        self.relayer = relayer
        self.answered: set[tuple[Any, ...]] = set()  # the node and the message of each acknowledged signature
        self.lost: list[str] = []
        self.refused: list[str] = []
        self.bodies: list[dict[str, Any]] = []  # the accepted request bodies
        self.said: list[bytes] = []  # all of the relayer's responses
        self._lock = threading.Lock()
        self._proxies: list[ThreadingHTTPServer] = []

    def start_proxy(self, tampering: Tampering | None = None) -> str:
        """Starts a proxy for one sidecar, and returns the URL to use in place of the relayer's."""
        handler = type("Handler", (_Handler,), {"ledger": self, "seen": {}, "tampering": tampering})
        server = _Server(("127.0.0.1", free_ports(1)[0]), handler)
        self._proxies.append(server)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        return f"http://127.0.0.1:{server.server_port}"

    def close(self) -> None:
        for server in self._proxies:
            server.shutdown()
            server.server_close()

    def known(self) -> set[tuple[Any, ...]]:
        with self._lock:
            return set(self.answered)

    def note(self, body: dict[str, Any], seen: dict[str, tuple[Any, ...]]) -> None:
        """Records the partial signatures that the relayer has acknowledged."""
        with self._lock:
            self.bodies.append(body)
            known = [seen[one["public_key"]] for one in body.get("shares", []) if one["public_key"] in seen]
            self.answered.update((body["share_index"], *asked) for asked in known)

    def compare(self, listed: list[dict[str, Any]], before: set[tuple[Any, ...]]) -> None:
        """Records lost signatures. `before` is the set that was acknowledged when this list was requested."""
        for entry in listed:
            asked = _asked(entry)
            for node, *signed in before:
                if tuple(signed) == asked and node not in entry["share_indexes_ready"]:
                    self.lost.append(f"node {node} for {entry['public_key'][:10]}, index {entry['validator_index']}")


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    ledger: Ledger
    seen: dict[str, tuple[Any, ...]]  # the latest message that this sidecar was asked to sign, by key
    tampering: Tampering | None

    def log_message(self, format: str, *args: Any) -> None:
        pass

    def do_GET(self) -> None:
        before = self.ledger.known()
        status, text = self._pass_on(None)
        if status == 200 and self.path == "/validators":
            listed = json.loads(text)["validators"]
            self.ledger.compare(listed, before)
            self.seen.update({entry["public_key"]: _asked(entry) for entry in listed})
            if self.tampering:
                text = json.dumps({"validators": [self.tampering.listed(entry) for entry in listed]}).encode()
        self._answer(status, text)

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.tampering:
            body = json.dumps(self.tampering.brought(json.loads(body))).encode()
        status, text = self._pass_on(body)
        if status == 200:
            self.ledger.note(json.loads(body), self.seen)
        elif status < 500:
            self.ledger.refused.append(f"{status}: {text.decode(errors='replace')[:300]}")
        self._answer(status, text)

    def _pass_on(self, body: bytes | None) -> tuple[int, bytes]:
        request = urllib.request.Request(self.ledger.relayer + self.path, body, {"Content-Type": "application/json"})
        try:
            with _direct.open(request, timeout=60) as answer:
                return self._noted(answer.status, answer.read())
        except urllib.error.HTTPError as error:
            return self._noted(error.code, error.read())
        except (OSError, http.client.HTTPException):
            return 502, b"the relayer is down"

    def _noted(self, status: int, text: bytes) -> tuple[int, bytes]:
        self.ledger.said.append(text)
        return status, text

    def _answer(self, status: int, text: bytes) -> None:
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)
