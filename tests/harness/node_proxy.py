"""A proxy in front of a simulated beacon node, in virtual time."""
import json
from collections.abc import Callable

from . import clock, http_json, simulation
from .cluster import Chain
from .http_server import Handler, Server

EVENT_AT = 0.2  # of a slot


def head_event(chain: Chain, node: str) -> str:
    slot = int(http_json.get(node + "/eth/v1/node/syncing")["data"]["head_slot"])
    previous, current = (http_json.post(f"{node}/eth/v1/validator/duties/attester/{chain.time.epoch_of(slot) + ahead}", ["0"])["dependent_root"]
                         for ahead in (0, 1))
    return json.dumps({"slot": str(slot), "block": http_json.get(node + "/eth/v1/beacon/blocks/head/root")["data"]["root"],
                       "previous_duty_dependent_root": previous, "current_duty_dependent_root": current, "execution_optimistic": False})


def start_node_proxy(chain: Chain, intercept: Callable[[str, bytes], int | None]) -> str:
    """Returns the URL of a proxy of the first node. `intercept` gets each request's path and body, and may return a status that
    replaces the node's response. A stream cannot be forwarded, so the proxy makes its own head events. Without them, an instance
    would keep reconnecting, and send all its messages again each time."""
    simulated = simulation.current()
    assert simulated

    class Proxy(Handler):
        def read_body(self) -> bytes:
            return self.body

        def stream_heads(self) -> None:
            self.send_response(200)
            self.send_header("content-type", "text/event-stream")
            self.end_headers()
            while True:
                chain.time.wait_slot(chain.time.slot(clock.now() - EVENT_AT * chain.time.slot_ms / 1000 + 0.01) + 1, EVENT_AT)
                self.wfile.write(f"event: head\ndata: {head_event(chain, chain.nodes[0])}\n\n".encode())

        def do_GET(self) -> None:
            self.body = super().read_body()
            if status := intercept(self.path, self.body):
                self.respond(status, json.dumps({"code": status, "message": "from the proxy"}))
            elif self.path.startswith("/eth/v1/events"):
                self.stream_heads()
            else:
                assert simulated
                self.forward(simulated, chain.nodes[0])

        do_POST = do_GET

    return Server(Proxy).url
