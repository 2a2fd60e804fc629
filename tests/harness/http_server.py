"""HTTP servers for mocks, in real or virtual time."""
import contextlib
import http.server
import io
import threading
from collections.abc import Iterator
from typing import Any

from . import simulation
from .simulation import Message, Simulation

_FRAMING = ("content-length", "connection")


class Server(http.server.ThreadingHTTPServer):
    """Serves on the loopback from construction until close(). In virtual time, a handler may sleep and make requests through the
    harness, but not while it holds a lock."""

    daemon_threads = True
    request_queue_size = 128

    def __init__(self, handler: type[http.server.BaseHTTPRequestHandler], port: int = 0) -> None:
        self._simulation = simulation.current()
        super().__init__(("127.0.0.1", port), handler, bind_and_activate=not self._simulation)
        if self._simulation:
            self.server_port = self._simulation.listen(port, self._handle)
            self.server_address = ("127.0.0.1", self.server_port)
        else:
            threading.Thread(target=self.serve_forever, daemon=True).start()
        self.url = f"http://127.0.0.1:{self.server_port}"

    def close(self) -> None:
        if self._simulation:
            self._simulation.stop_listening(self.server_port)
        else:
            self.shutdown()
        self.server_close()

    def _handle(self, request: Message) -> None:
        assert self._simulation
        connection: Any = _Connection(self._simulation, request)
        with contextlib.suppress(ConnectionError):
            self.finish_request(connection, ("127.0.0.1", 0))
        self._simulation.call("respond", id=request["id"], end=True)


class Handler(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_: object) -> None:
        pass

    def read_body(self) -> bytes:
        return self.rfile.read(int(self.headers.get("content-length", 0)))

    def respond(self, status: int, body: str | bytes = "", headers: dict[str, str] | None = None) -> None:
        data = body.encode() if isinstance(body, str) else body
        self.send_response(status)
        for name, value in {**(headers or {}), "content-length": str(len(data))}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(data)


class _Connection:
    """The socket of one simulated request, as far as a request handler uses it."""

    def __init__(self, simulated: Simulation, request: Message) -> None:
        self._simulation, self._request = simulated, request
        self._head: bytes | None = b""  # None once it is sent

    def makefile(self, *_: object) -> io.BytesIO:
        body = simulation.decode(self._request["body"])
        lines = [f"{self._request['method']} {self._request['target']} HTTP/1.1", f"content-length: {len(body)}",
                 *(f"{name}: {value}" for name, value in self._request["headers"])]
        return io.BytesIO("\r\n".join([*lines, "", ""]).encode() + body)

    def sendall(self, data: bytes) -> None:
        head: Message = {}
        if self._head is not None:
            self._head += data
            text, complete, data = self._head.partition(b"\r\n\r\n")
            if not complete:
                return
            self._head = None
            status, *lines = text.decode("latin-1").split("\r\n")
            headers = [(name.lower(), value.strip()) for name, _, value in (line.partition(":") for line in lines)]
            # The real date would look like a clock error.
            head = {"status": int(status.split()[1]), "headers": [header for header in headers if header[0] != "date"]}
        if not self._simulation.call("respond", id=self._request["id"], body=simulation.encode(data), **head)["open"]:
            raise BrokenPipeError


@contextlib.contextmanager
def exposed(url: str) -> Iterator[str]:
    """Returns to real time, for a browser, and gives a real URL that forwards GET requests to the simulated server at `url`."""
    simulated, lock = simulation.current(), threading.Lock()

    class Forwarder(Handler):
        def do_GET(self) -> None:
            assert simulated
            with lock:
                if closed:
                    return
                response = simulated.request("GET", url + self.path, self.headers.items(), b"", 60.0)
            with contextlib.suppress(ConnectionError):
                self.respond(response["status"], response["body"],
                             {name: value for name, value in response["headers"] if name.lower() not in _FRAMING})

    closed = False
    with simulation.selected(None), contextlib.closing(Server(Forwarder)) as server:
        try:
            yield server.url
        finally:
            with lock:
                closed = True
