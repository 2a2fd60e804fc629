"""Measures an instance while it reads large deposit and consolidation queues, in real time. Fails if a duty is lost.

    HOLDFAST_BIN=build/dev/bin PYTHONPATH=tests python3 bench/large_queues.py
"""
import concurrent.futures
import contextlib
import http.client
import json
import pathlib
import struct
import time
import unittest

from harness import http_json
from harness.cluster import Primary
from harness.http_server import Handler, Server
from harness.rig import NO_DETECTION, RigTest

AMOUNT = 32 * 10**9
BATCH = 1000


def json_queue(other: object, own: object, count: int) -> list[bytes]:
    return [b'{"data":[', *[(json.dumps(other) + ",").encode() * BATCH] * (count // BATCH), json.dumps(own).encode() + b"]}"]


def deposits(key: str, count: int, ssz: bool) -> list[bytes]:
    """The pieces of a response with `count` deposits before that of `key`."""
    if ssz:
        entry = struct.Struct("<48s32xQ104x")
        return [*[entry.pack(b"", AMOUNT) * BATCH] * (count // BATCH), entry.pack(bytes.fromhex(key), AMOUNT)]
    rest = {"withdrawal_credentials": "0x" + "01" * 32, "amount": str(AMOUNT), "signature": "0x" + "ab" * 96, "slot": "12345678"}
    return json_queue({"pubkey": "0x" + "cd" * 48, **rest}, {"pubkey": "0x" + key, **rest}, count)


def start_proxy(node: str, queues: dict[str, list[bytes]]) -> Server:
    class Proxy(Handler):
        def do_GET(self) -> None:
            if pieces := queues.get(self.path.rsplit("/", 1)[1]):
                self.send_response(200)
                self.send_header("content-type", "application/json" if pieces[0].startswith(b"{") else "application/octet-stream")
                self.end_headers()
                self.wfile.writelines(pieces)
                return
            with contextlib.closing(http.client.HTTPConnection(node.removeprefix("http://"))) as connection:
                connection.request(self.command, self.path, self.read_body(), dict(self.headers))
                response = connection.getresponse()
                self.send_response_only(response.status)
                for name, value in response.getheaders():
                    if name.lower() not in ("transfer-encoding", "connection"):
                        self.send_header(name, value)
                self.end_headers()
                with contextlib.suppress(http.client.IncompleteRead):
                    while piece := response.read1():
                        self.wfile.write(piece)

        def do_POST(self) -> None:
            self.do_GET()

    return Server(Proxy)


class LargeQueues(RigTest):
    simulated = False
    nodes = members = quorum = 1
    validators = 17
    slot_ms = 4000
    proposals_of_ours = 2
    sim_options = ("--undeposited", "0:1")

    def start_instances(self) -> None:
        """measure() starts the primary."""

    def measure(self, count: int, ssz: bool) -> list[str]:
        """Returns the stages of the consolidating and of the queued validator."""
        key = json.loads(pathlib.Path(self.keystores, "keystore-0000.json").read_text())["pubkey"]
        pairs = json_queue({"source_index": "1000001", "target_index": "1000002"}, {"source_index": "1", "target_index": "2"}, count)
        proxy = start_proxy(self.chain.nodes[0], {"pending_deposits": deposits(key, count, ssz), "pending_consolidations": pairs})
        self.addCleanup(proxy.close)
        http_json.post(self.chain.admin + "/validator", {"exit": 1})
        self.chain.time.wait_slot(2, 0.5)
        self.primary = Primary(self.run_, [proxy.url], self.keystores, self.cluster, NO_DETECTION).wait_ready()
        self.next_slot()
        first, slowest = self.next_slot(), 0.0
        with concurrent.futures.ThreadPoolExecutor() as pool:
            listing = pool.submit(http_json.request, "GET", self.primary.url + "/validators?form=json", timeout=40)
            while not listing.done():
                began = time.monotonic()
                self.primary.health()
                slowest = max(slowest, time.monotonic() - began)
                time.sleep(0.01)
        self.assert_all_done(range(first, self.next_slot() + 1), ["sync_message", "proposal"])
        rows = json.loads(listing.result()[1])["validators"]
        peak = pathlib.Path(f"/proc/{self.primary.process.pid}/status").read_text().split("VmHWM:")[1].split()[0]
        print(f"{count} entries, {'SSZ' if ssz else 'JSON'}: slowest /healthz {slowest * 1000:.0f} ms, peak memory {int(peak) // 1024} MiB",
              *(row["stage_text"] for row in (rows[0], rows[-1])), sep="\n  ")
        return [rows[0]["stage"], rows[-1]["stage"]]

    def test_json(self) -> None:
        self.assertEqual(self.measure(100_000, ssz=False), ["consolidating", "queued"])

    def test_ssz(self) -> None:
        self.assertEqual(self.measure(100_000, ssz=True), ["consolidating", "queued"])

    def test_beyond_the_response_limit(self) -> None:
        self.assertEqual(self.measure(1_000_000, ssz=False)[1], "unknown")


if __name__ == "__main__":
    unittest.main()
