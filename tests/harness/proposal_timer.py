"""HTTP proxies in front of simulated beacon nodes that time block production and publication on the wire."""
import contextlib
import dataclasses
import io
import re
import socket
import threading
import time
import urllib.parse
from typing import Self

PRODUCE = re.compile(rb"(?:GET /eth/v3|POST /eth/v4)/validator/blocks/(\d+)")
PUBLISH = re.compile(rb"POST /eth/v2/beacon/(blinded_)?blocks\b")
PUBLISH_PAYLOAD = re.compile(rb"POST /eth/v1/beacon/execution_payload_envelopes\b")
GLOAS = re.compile(rb"^eth-consensus-version: *gloas", re.IGNORECASE | re.MULTILINE)
CONTENT_LENGTH = re.compile(rb"^content-length: *(\d+)", re.IGNORECASE | re.MULTILINE)


@dataclasses.dataclass
class Proposal:
    """One slot's block on the wire. Times are seconds since 1970."""
    responses: int = 0
    released: float = 0.0   # the proxies began to send the produce responses
    published: float = 0.0  # the first publish request had been received in full
    payload_published: float = 0.0  # the same for the payload envelope, from Gloas on
    released_together: int = 0  # responses
    ssz: bool = False
    blinded: bool = False


def read_message(stream: io.BufferedReader, buffer: memoryview) -> tuple[bytes, bytes | memoryview]:
    """The header and body of the next HTTP message; a publication with blobs is read into `buffer`. Raises ConnectionError at the end of the stream."""
    head = b""
    while not head.endswith(b"\r\n\r\n"):
        line = stream.readline()
        if not line:
            raise ConnectionError("connection closed")
        head += line
    length = CONTENT_LENGTH.search(head)
    size = int(length[1]) if length else 0
    has_blobs = (PUBLISH_PAYLOAD if GLOAS.search(head) else PUBLISH).match(head)
    return head, buffer[:stream.readinto(buffer[:size])] if has_blobs and size <= len(buffer) else stream.read(size)


class ProposalTimer:
    """Holds a slot's produce responses until every node has one, for at most `hold_seconds`, and then sends them together. This
    keeps the simulator's own work out of the measured interval. Use as a context manager."""

    def __init__(self, nodes: list[str], hold_seconds: float) -> None:
        self.proposals: dict[int, Proposal] = {}
        self._hold_seconds = hold_seconds
        self._changed = threading.Condition()
        self._listeners = [socket.create_server(("127.0.0.1", 0)) for _ in nodes]
        self.urls = [f"http://127.0.0.1:{listener.getsockname()[1]}" for listener in self._listeners]
        for listener, node in zip(self._listeners, nodes):
            threading.Thread(target=self._accept, args=(listener, urllib.parse.urlsplit(node).port), daemon=True).start()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        for listener in self._listeners:
            with listener, contextlib.suppress(OSError):
                listener.shutdown(socket.SHUT_RDWR)

    def _accept(self, listener: socket.socket, port: int) -> None:
        buffer = memoryview(bytearray(b"x") * (32 << 20))  # faulted in before any timing
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self._serve, args=(listener.accept()[0], port, buffer), daemon=True).start()

    def _serve(self, client: socket.socket, port: int, buffer: memoryview) -> None:
        with contextlib.suppress(OSError), client, socket.create_connection(("127.0.0.1", port)) as node:
            for end in (client, node):
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            with client.makefile("rb") as requests, node.makefile("rb") as responses:
                while True:
                    head, body = read_message(requests, buffer)
                    self._note_request(head)
                    node.sendall(head)
                    node.sendall(body)
                    if head.startswith(b"GET /eth/v1/events"):
                        while data := responses.read1():
                            client.sendall(data)
                        return
                    produce = PRODUCE.match(head)
                    head, body = read_message(responses, buffer)
                    if produce and head.startswith(b"HTTP/1.1 200"):
                        self._hold(int(produce[1]))
                    client.sendall(head)
                    client.sendall(body)

    def _hold(self, slot: int) -> None:
        with self._changed:
            proposal = self.proposals.setdefault(slot, Proposal())
            proposal.responses += 1
            self._changed.wait_for(lambda: proposal.released or proposal.responses >= len(self.urls),
                                   self._hold_seconds)
            if not proposal.released:
                proposal.released, proposal.released_together = time.time(), proposal.responses
            self._changed.notify_all()

    def _note_request(self, head: bytes) -> None:
        now, publish = time.time(), PUBLISH.match(head)
        with self._changed:
            if not self.proposals:
                return
            proposal = self.proposals[max(self.proposals)]
            if PUBLISH_PAYLOAD.match(head) and proposal.published and not proposal.payload_published:
                proposal.payload_published = now
            if publish and proposal.released and not proposal.published:
                proposal.published = now
                proposal.ssz, proposal.blinded = b"content-type: application/octet-stream" in head.lower(), bool(publish[1])
