"""A receiver for the notifications of an instance."""
import json
from typing import Any

from .http_server import Handler, Server


class Receiver(Server):
    """A webhook that records the notifications posted to it."""

    def __init__(self, host: str = "127.0.0.1") -> None:
        self.received: list[dict[str, Any]] = []
        super().__init__(_Handler, host=host)

    def of(self, event: str) -> list[dict[str, Any]]:
        return [one for one in self.received if one["event"] == event]


class _Handler(Handler):
    server: Receiver

    def do_POST(self) -> None:
        self.server.received.append(json.loads(self.read_body()))
        self.respond(204)
