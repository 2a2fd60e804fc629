"""A faulty remote signer: a proxy that forwards key list and health requests to a working signer, and injects signing
faults."""
import collections
import itertools
import json
from collections.abc import Callable

from . import clock, http_json
from .http_server import Handler, Server

_PIECE = b"a" * 65536
_PAUSE = 0.1


class _Handler(Handler):
    protocol_version = "HTTP/1.1"
    server: "_Server"

    def ask(self, method: str, body: object = None) -> None:
        try:
            status, text = http_json.request(method, self.server.signer + self.path, body)
        except http_json.HttpError:
            self.close_connection = True
            return
        if method == "POST" and status == 200:
            self.server.last_signature = text
        self.say(status, text)

    def do_GET(self) -> None:
        self.ask("GET")

    def do_POST(self) -> None:
        body = json.loads(self.read_body())
        applies = not self.server.types or body["type"] in self.server.types
        name = next(self.server.faults, "") if applies else ""
        self.server.seen[name] += 1
        if name:
            (FAULTS | OUTAGES)[name](self)
        else:
            self.ask("POST", body)

    def say(self, status: int, text: str, kind: str = "application/json") -> None:
        self.begin(status, kind, len(text.encode()))
        self.wfile.write(text.encode())

    def begin(self, status: int, kind: str, length: int | None) -> None:
        self.send_response(status)
        self.send_header("Content-Type", kind)
        self.send_header(*("Connection", "close") if length is None else ("Content-Length", str(length)))
        self.end_headers()

    def go_on(self, piece: bytes, pause: float, length: int | None = None) -> None:
        """Repeats `piece` until the client disconnects. `length` is the announced Content-Length."""
        self.begin(200, "application/json", length)
        self.close_connection = True
        sent = 0
        try:
            while True:
                self.wfile.write(piece)
                sent += len(piece)
                clock.sleep(pause)
        except OSError:
            self.server.longest = max(self.server.longest, sent)


def _drop(handler: _Handler) -> None:
    handler.close_connection = True


def _hang(handler: _Handler) -> None:
    clock.sleep(30)
    handler.close_connection = True


FAULTS: dict[str, Callable[[_Handler], None]] = {
    "a page": lambda handler: handler.say(200, "<html><body>It works!</body></html>", "text/html"),
    "200 with an error": lambda handler: handler.say(200, '{"error": "the vault is sealed"}'),
    "no such key": lambda handler: handler.say(404, "Public Key not found", "text/plain"),
    "500": lambda handler: handler.say(500, '{"code": 500, "message": "database"}'),
    "no answer": _drop,
    "without end": lambda handler: handler.go_on(_PIECE, 0.0001),
    "too slow": lambda handler: handler.go_on(b" ", _PAUSE, 200),
    "an old signature": lambda handler: handler.say(200, handler.server.last_signature),
}
# Of a signer whose database is locked, or whose slashing protection has a watermark in the future.
OUTAGES: dict[str, Callable[[_Handler], None]] = {
    "hang": _hang,
    "refuse": lambda handler: handler.say(412, "Signing operation failed due to slashing protection rules", "text/plain"),
}


class _Server(Server):
    last_signature = ""
    longest = 0
    types: tuple[str, ...] = ()

    def __init__(self, signer: str) -> None:
        super().__init__(_Handler)
        self.signer = signer
        self.faults: itertools.cycle[str] = itertools.cycle([""])
        self.seen: collections.Counter[str] = collections.Counter()


class FaultySigner:
    """Forwards every request to the signer at this URL until behave() sets faults."""

    def __init__(self, signer: str) -> None:
        self._server = _Server(signer)
        self.url = self._server.url

    def behave(self, *faults: str, types: tuple[str, ...] = ()) -> None:
        """Cycles through these faults (names in FAULTS or OUTAGES), one per signing request of these types, or of any type.
        Without faults, requests are forwarded again."""
        self._server.types = types
        self._server.faults = itertools.cycle(faults or ("",))

    def seen(self, fault: str) -> int:
        """The number of requests that got this fault."""
        return self._server.seen[fault]

    @property
    def longest(self) -> int:
        """The most bytes that a client accepted of an endless response."""
        return self._server.longest

    def close(self) -> None:
        self._server.close()
