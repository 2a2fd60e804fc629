"""The beacon node's HTTP server. Each sender gets a port of its own."""
import json
import re
import threading
import traceback
import urllib.parse
from collections.abc import Callable, Mapping

from harness import clock, http_server, simulation

from .beacon_routes import BeaconRoutes
from .chain import Chain
from .duty_routes import DutyRoutes
from .encoding import to_json
from .exchange import HttpFailure, Request, Response
from .expected import Report
from .forks import gloas
from .judge import Judge, Origin, Rejected
from .pool_routes import PoolRoutes
from .pools import Pools
from .producer import Producer
from .proposal_routes import ProposalRoutes


class Node:
    def __init__(self, chain: Chain, report: Report, misreported: Mapping[str, str]) -> None:
        pools = Pools(chain)
        producer = Producer(chain, pools)
        judge = Judge(chain, pools, producer, report)
        self._chain, self._report = chain, report
        self._routes = (BeaconRoutes(chain, misreported).routes() | DutyRoutes(chain, pools).routes()
                        | ProposalRoutes(chain, producer, judge).routes() | PoolRoutes(chain, pools, judge).routes())
        self.lock = threading.Lock()  # for the chain, the report and the specification's modules
        # Runs between the import of a block whose payload is still to come, and the response to its publisher.
        self.before_payload: Callable[[], None] = lambda: None

    def listen(self, sender: str, ssz: bool = True) -> str:
        """Opens a port for the rest of the process, and returns its URL."""
        node = self

        class Handler(http_server.Handler):
            protocol_version = "HTTP/1.1"

            def do_GET(self) -> None:
                node._serve(self, sender, ssz)

            do_POST = do_GET

        return http_server.Server(Handler).url

    def _serve(self, handler: http_server.Handler, sender: str, ssz: bool) -> None:
        url = urllib.parse.urlsplit(handler.path)
        if url.path == "/eth/v1/events":
            self._stream(handler, set(re.findall(r"\w+", urllib.parse.unquote(url.query))))
            return
        headers, body = {name.lower(): value for name, value in handler.headers.items()}, handler.read_body()
        if len(body) < int(headers.get("content-length", 0)):  # the sender was killed
            handler.close_connection = True
            return
        origin = Origin(sender, gloas.Uint64(int(clock.now() * 1000)))
        request = Request(origin, dict(urllib.parse.parse_qsl(url.query)), headers, body, ssz)
        with self.lock:
            head = self._chain.head
            response = self._respond(f"{handler.command} {url.path}", request)
            awaits_payload = self._chain.head != head and not self._chain.has_payload(self._chain.head)
        if awaits_payload:
            self.before_payload()
        handler.respond(response.status, response.body, response.headers)

    def _respond(self, route: str, request: Request) -> Response:
        try:
            for pattern, handle in self._routes.items():
                if match := re.fullmatch(pattern, route):
                    return handle(request, *match.groups())
            if request.body and "/rewards/" not in route:
                raise NotImplementedError("the node cannot validate what this route publishes")
            raise HttpFailure(404, "Route not found")
        except HttpFailure as failure:
            return failure.response
        except Rejected as reason:
            return HttpFailure(400, str(reason)).response
        except Exception as error:  # noqa: BLE001 (a malformed message, or a fault of this node: both fail the run)
            traceback.print_exc()
            self._report.rejected[f"{request.origin.sender}, {route}: {error!r:.300}"] += 1
            return HttpFailure(500, "Internal error").response

    def _stream(self, handler: http_server.Handler, topics: set[str]) -> None:
        events = self._chain.events
        sent = len(events)
        handler.close_connection = True
        handler.send_response(200)
        handler.send_header("content-type", "text/event-stream")
        handler.end_headers()

        def has_news() -> bool:
            return len(events) > sent

        while True:
            if simulated := simulation.current():
                simulated.wait(has_news)
            else:
                clock.sleep(0.02)
            for topic, data in events[sent:]:
                sent += 1
                if topic in topics:
                    handler.wfile.write(f"event: {topic}\ndata: {json.dumps(to_json(data))}\n\n".encode())
