"""Goal: the standby registers with builders only while it knows that the primary has the same fee recipients and gas limits, and
registers promptly after a takeover. Method: proxies in front of the secondary's node and of the primary's control port."""
import json

from harness import clock, simulation
from harness.cluster import Primary
from harness.http_server import Handler, Server
from harness.pair import Secondary
from harness.processes import wait_until
from harness.rig import RigTest

OPTIONS = ("--builder", "--fee-recipient", "0x" + "22" * 20)


class StandbyRegistrations(RigTest):
    fork = "fulu"  # registrations end with Gloas
    nodes = 2
    makes = ("lighthouse",)
    validators = 4
    members, quorum = 3, 2
    slot_ms = 12000

    def start_instances(self) -> None:
        self.cut = False
        self.registered: set[str] = set()
        self.primary = Primary(self.run_, self.chain.nodes[:1], self.keystores, self.cluster, OPTIONS, control=True)
        self.primary.wait_state("on_duty")

    def start_secondary(self, *options: str) -> None:
        test, simulated = self, simulation.current()
        assert simulated

        class Link(Handler):
            def do_GET(self) -> None:
                self.close_connection = True
                if not test.cut:
                    self.forward(simulated, test.primary.control_url)

            def do_POST(self) -> None:
                self.do_GET()

        class Node(Handler):
            def read_body(self) -> bytes:
                body = super().read_body()
                if self.path.endswith("/register_validator"):
                    test.registered |= {one["message"]["pubkey"] for one in json.loads(body)}
                return body

            def do_GET(self) -> None:
                if "/events" in self.path:
                    self.respond(404)
                else:
                    self.forward(simulated, test.chain.nodes[1])

            def do_POST(self) -> None:
                self.do_GET()

        self.secondary = Secondary(self.run_, [Server(Node).url], self.keystores, self.cluster, Server(Link).url, [*OPTIONS, *options]).start()
        self.secondary.wait_state("armed")

    def registered_in_two_epochs(self) -> int:
        clock.sleep(2)
        self.registered.clear()
        clock.sleep(self.chain.time.first_slot(2) * self.slot_ms / 1000)
        return len(self.registered)

    def test_not_while_the_primary_is_unreachable(self) -> None:
        self.start_secondary()
        for cut, expected in ((False, self.validators), (True, 0), (False, self.validators)):
            self.cut = cut
            self.assertEqual(self.registered_in_two_epochs(), expected, f"cut: {self.cut}")
        self.assertTrue(self.primary.active())

    def test_not_with_another_gas_limit_until_a_takeover(self) -> None:
        self.start_secondary("--gas-limit", "45000000")
        self.assertEqual(self.registered_in_two_epochs(), 0)
        self.primary.process.kill()
        wait_until(self.secondary.active, 60, "the takeover")
        wait_until(lambda: len(self.registered) == self.validators, self.slot_ms / 1000, "the registrations")
