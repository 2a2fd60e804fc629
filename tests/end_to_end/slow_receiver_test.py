"""A webhook that accepts a message, but responds late, does not get it again and again. Method: a pair in virtual time."""

import json

from harness import clock
from harness.http_server import Handler, Server
from harness.rig import FEE_RECIPIENT, RigTest


class SlowReceiver(Server):
    def __init__(self) -> None:
        self.delay = 0
        self.warnings: list[str] = []
        super().__init__(_Handler)


class _Handler(Handler):
    server: SlowReceiver

    def do_POST(self) -> None:
        message = json.loads(self.read_body())
        if message["state"] == "open":
            self.server.warnings.append(message["code"])
        clock.sleep(self.server.delay)
        try:
            self.respond(204)
        except OSError:
            self.close_connection = True


class SlowReceiverTest(RigTest):
    nodes = 1
    validators = 8
    members = 3
    quorum = 2

    def start_instances(self) -> None:
        self.receiver = SlowReceiver()
        self.primary_options = [
            "--fee-recipient",
            FEE_RECIPIENT,
            "--notify",
            self.receiver.url,
            "--external-monitoring",
        ]
        self.start_pair()

    def warnings_of_one_fault(self, delay: int) -> list[str]:
        clock.sleep(60)
        self.receiver.delay = delay
        self.protectors[2].kill()
        clock.sleep(420)
        return self.receiver.warnings

    def test_a_response_after_the_standbys_turn_causes_no_duplicate(self) -> None:
        self.assertEqual(self.warnings_of_one_fault(25), ["protector_down"])

    def test_a_response_after_the_timeout_causes_one_repetition_per_instance_at_most(
        self,
    ) -> None:
        self.assertIn(len(self.warnings_of_one_fault(45)), range(2, 5))
