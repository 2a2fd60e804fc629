"""A notification service and a ping monitor whose URLs have secret paths."""
import json
from typing import Any

from harness.http_server import Handler, Server

SECRET = "secret-path"


class AlarmService(Server):
    """Records notifications and pings. It refuses them while `status` is an error, and then repeats the path in its response."""

    def __init__(self) -> None:
        self.received: list[dict[str, Any]] = []
        self.pings = 0
        self.status = 200
        super().__init__(_Handler)
        self.secret_url = f"{self.url}/{SECRET}"

    def texts(self, event: str) -> list[str]:
        return [one["text"] for one in self.received if one["event"] == event]

    def senders(self, event: str) -> list[str]:
        return [one["instance"] for one in self.received if one["event"] == event]


class _Handler(Handler):
    server: AlarmService

    def accepts(self) -> bool:
        status = self.server.status if self.path == "/" + SECRET else 404
        self.respond(status, "" if status == 200 else f"there is no {self.path}")
        return status == 200

    def do_POST(self) -> None:
        notification = json.loads(self.read_body())
        if self.accepts():
            self.server.received.append(notification)

    def do_GET(self) -> None:
        self.server.pings += self.accepts()
