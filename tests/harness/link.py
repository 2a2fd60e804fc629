"""A TCP proxy that can be cut and restored, and can delay or change what it forwards."""
import contextlib
import socket
import socketserver
import threading
from collections.abc import Callable


class Link(socketserver.ThreadingTCPServer):
    """Forwards connections from `url` to `port` of `target`. The caller sets `port` once it is known."""

    daemon_threads = True

    def __init__(self, host: str = "127.0.0.1", target: str = "127.0.0.1") -> None:
        super().__init__((host, 0), _LinkHandler)
        self.url = f"http://{host}:{self.server_address[1]}"
        self.target, self.port = target, 0
        self.filter: Callable[[bytes], bytes] = bytes  # applied to each read, in both directions
        self.ends: set[socket.socket] = set()
        self._cut = False
        threading.Thread(target=self.serve_forever, daemon=True).start()

    @property
    def whole(self) -> bool:
        return self.port != 0 and not self._cut

    def cut(self) -> None:
        self._cut = True
        for end in list(self.ends):
            _shut(end)

    def restore(self) -> None:
        self._cut = False


class _LinkHandler(socketserver.BaseRequestHandler):
    server: Link

    def handle(self) -> None:
        if not self.server.whole:
            return
        with contextlib.suppress(OSError), socket.create_connection((self.server.target, self.server.port)) as other:
            self.server.ends |= {self.request, other}
            back = threading.Thread(target=_pass_on, args=(self.server, other, self.request), daemon=True)
            back.start()
            _pass_on(self.server, self.request, other)
            back.join()
            self.server.ends -= {self.request, other}


def _pass_on(link: Link, source: socket.socket, target: socket.socket) -> None:
    with contextlib.suppress(OSError):
        while piece := source.recv(1 << 16):
            target.sendall(link.filter(piece))
    _shut(source)
    _shut(target)


def _shut(end: socket.socket) -> None:
    with contextlib.suppress(OSError):
        end.shutdown(socket.SHUT_RDWR)
