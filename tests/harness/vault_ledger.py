"""Proxies between a vault's sidecars and their relayer. They check that the relayer never loses a partial signature that it has
acknowledged, even if it is killed. A proxy can also tamper with the messages in either direction."""
import dataclasses
import json
from collections.abc import Callable
from typing import Any

from . import http_json
from .http_server import Handler, Server


def _asked(entry: dict[str, Any]) -> tuple[Any, ...]:
    """The fields that identify the message to sign."""
    return tuple(entry[name] for name in ("public_key", "vault", "validator_index", "amount", "validator_type"))


@dataclasses.dataclass
class Tampering:
    """How a proxy tampers with messages. It may be changed at any time."""
    listed: Callable[[dict[str, Any]], dict[str, Any]] = dict  # an entry of the relayer's list, as the sidecar gets it
    brought: Callable[[dict[str, Any]], dict[str, Any]] = dict  # a sidecar's signatures, as the relayer gets them


class Ledger:
    """Records the traffic of all sidecars, each through its own proxy."""

    def __init__(self, relayer: str) -> None:
        self.relayer = relayer
        self.answered: set[tuple[Any, ...]] = set()  # the node and the message of each acknowledged signature
        self.lost: list[str] = []
        self.refused: list[str] = []
        self.bodies: list[dict[str, Any]] = []  # the accepted request bodies
        self.said: list[str] = []  # all of the relayer's responses
        self._proxies: list[Server] = []

    def start_proxy(self, tampering: Tampering | None = None) -> str:
        """Starts a proxy for one sidecar, and returns the URL to use in place of the relayer's."""
        self._proxies.append(Server(type("Handler", (_Handler,), {"ledger": self, "seen": {}, "tampering": tampering})))
        return self._proxies[-1].url

    def close(self) -> None:
        """Needed only in real time."""
        for server in self._proxies:
            server.close()

    def note(self, body: dict[str, Any], seen: dict[str, tuple[Any, ...]]) -> None:
        """Records the partial signatures that the relayer has acknowledged."""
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


class _Handler(Handler):
    protocol_version = "HTTP/1.1"
    ledger: Ledger
    seen: dict[str, tuple[Any, ...]]  # the latest message that this sidecar was asked to sign, by key
    tampering: Tampering | None

    def do_GET(self) -> None:
        before = set(self.ledger.answered)
        status, text = self._pass_on(None)
        if status == 200 and self.path == "/validators":
            listed = json.loads(text)["validators"]
            self.ledger.compare(listed, before)
            self.seen.update({entry["public_key"]: _asked(entry) for entry in listed})
            if self.tampering:
                text = json.dumps({"validators": [self.tampering.listed(entry) for entry in listed]})
        self._answer(status, text)

    def do_POST(self) -> None:
        body = json.loads(self.read_body())
        if self.tampering:
            body = self.tampering.brought(body)
        status, text = self._pass_on(body)
        if status == 200:
            self.ledger.note(body, self.seen)
        elif status < 500:
            self.ledger.refused.append(f"{status}: {text[:300]}")
        self._answer(status, text)

    def _pass_on(self, body: dict[str, Any] | None) -> tuple[int, str]:
        try:
            status, text = http_json.request(self.command, self.ledger.relayer + self.path, body, 60.0)
        except http_json.HttpError:
            return 502, "the relayer is down"
        self.ledger.said.append(text)
        return status, text

    def _answer(self, status: int, text: str) -> None:
        self.respond(status, text, {"Content-Type": "application/json"})
