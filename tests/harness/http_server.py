"""HTTP servers for mocks, in real or virtual time."""
import contextlib
import http.server
import io
import sys
import threading
from collections.abc import Iterable, Iterator
from typing import Any, Self

from . import simulation
from .simulation import Message, Simulation


class Server(http.server.ThreadingHTTPServer):
    """Serves on the loopback from construction until close(). In virtual time, a handler may sleep and make requests through the
    harness, but not while it holds a lock."""

    daemon_threads = True
    request_queue_size = 128

    def __init__(self, handler: type[http.server.BaseHTTPRequestHandler], port: int = 0, host: str = "127.0.0.1") -> None:
        self._simulation = simulation.current()
        super().__init__((host, port), handler, bind_and_activate=not self._simulation)
        if self._simulation:
            self.server_close()
            self.server_port = self._simulation.listen(port, self._handle)
            self.server_address = ("127.0.0.1", self.server_port)
        else:
            threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        self.url = f"http://127.0.0.1:{self.server_port}"

    def close(self) -> None:
        if self._simulation:
            self._simulation.stop_listening(self.server_port)
        else:
            self.shutdown()
        self.server_close()

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Clients may be killed at any time."""
        if not isinstance(sys.exc_info()[1], ConnectionError):
            super().handle_error(request, client_address)

    def _handle(self, request: Message) -> None:
        assert self._simulation
        connection: Any = _Connection(self._simulation, request)
        with contextlib.suppress(ConnectionError):
            self.finish_request(connection, ("127.0.0.1", 0))
        self._simulation.call("respond", id=request["id"], end=True)


class Handler(http.server.BaseHTTPRequestHandler):
    disable_nagle_algorithm = True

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

    def forward(self, simulated: Simulation, url: str) -> None:
        """Passes the request on to a simulated server, and closes the connection if that does not respond."""
        self.close_connection = True
        with contextlib.suppress(ConnectionError):
            response = simulated.request(self.command, url + self.path, _without_framing(self.headers.items()), self.read_body(), 60.0)
            self.respond(response["status"], response["body"], dict(_without_framing(response["headers"])))


def _without_framing(headers: Iterable[tuple[str, str]]) -> list[tuple[str, str]]:
    return [(name, value) for name, value in headers if name.lower() not in ("content-length", "connection")]


class _Connection:
    """The socket of one simulated request, as far as a request handler uses it."""

    def __init__(self, simulated: Simulation, request: Message) -> None:
        self._simulation, self._request = simulated, request
        self._head: bytes | None = b""  # None once it is sent

    def setsockopt(self, *_: object) -> None:
        pass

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


class Gateway:
    """A context in real time, in which a browser can reach simulated servers. Virtual time stands still meanwhile."""

    def __init__(self) -> None:
        simulated = simulation.current()
        assert simulated
        self._simulation = simulated
        self._lock = threading.Lock()  # held by whoever uses the simulation
        self._open = True
        self._stack = contextlib.ExitStack()

    def __enter__(self) -> Self:
        self._stack.enter_context(simulation.selected(None))
        return self

    def __exit__(self, *_: object) -> None:
        with self._lock:
            self._open = False
        self._stack.close()

    def expose(self, url: str) -> str:
        """A real URL that forwards GET requests to the simulated server at `url`."""
        gateway = self

        class Forwarder(Handler):
            def do_GET(self) -> None:
                with gateway._lock:
                    if gateway._open:
                        self.forward(gateway._simulation, url)

        return self._stack.enter_context(contextlib.closing(Server(Forwarder))).url

    @contextlib.contextmanager
    def virtual_time(self) -> Iterator[None]:
        """Returns to the simulation. The browser's requests wait meanwhile."""
        with self._lock, simulation.selected(self._simulation):
            yield


@contextlib.contextmanager
def exposed(url: str) -> Iterator[str]:
    """A Gateway to one server."""
    with Gateway() as gateway:
        yield gateway.expose(url)
