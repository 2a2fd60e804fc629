"""An idle pair sends only what has changed, and reads blocks without their transactions. Changes still arrive within a second."""
import collections
import json
import pathlib
from collections.abc import Collection, Sequence

from harness import clock, http_json, simulation
from harness.cluster import Instance, Primary
from harness.http_server import Handler, Server
from harness.pair import ARMED, Secondary
from harness.processes import free_port, wait_until
from harness.rig import FEE_RECIPIENT, NO_DETECTION, TIMEOUT, RigTest

TOKEN = "0123456789abcdef" * 4
KEY_SYNC = "/v1/keymanager/letters"


def serve_proxy(target: str, counts: collections.Counter[str], blocked: set[str], hanging: Collection[str] = ()) -> str:
    """Counts requests by path. It responds with 404 to endless responses, and to paths that contain one of `blocked`."""
    simulated = simulation.current()
    assert simulated

    class Proxy(Handler):
        def do_GET(self) -> None:
            assert simulated
            counts[self.path] += 1
            if any(part in self.path for part in hanging):
                clock.sleep(60)
            elif any(part in self.path for part in ("/events", "/presence", *blocked)):
                self.respond(404)
            else:
                self.forward(simulated, target)

        def do_POST(self) -> None:
            self.do_GET()

    return Server(Proxy).url


class KeySyncTest(RigTest):
    nodes, validators, members, quorum = 2, 1, 3, 2
    sim_options = ("--others", 128)

    def start_instances(self) -> None:
        pathlib.Path(self.run_.path("token")).touch(0o600)
        pathlib.Path(self.run_.path("token")).write_text(TOKEN, encoding="ascii")
        self.ports = {name: free_port() for name in ("primary", "secondary")}
        self.requests: collections.Counter[str] = collections.Counter()
        self.blocked: set[str] = set()
        self.primary = Primary(self.run_, self.chain.nodes[:1], self.keystores, self.cluster, self.options("primary"), control=True)
        link = serve_proxy(self.primary.control_url, self.requests, self.blocked)
        self.secondary = Secondary(self.run_, self.chain.nodes[1:], self.keystores, self.cluster, link, self.options("secondary")).start()
        self.secondary.wait_state(ARMED)
        self.key = "0x" + json.loads(pathlib.Path(self.keystores, "keystore-0000.json").read_text(encoding="utf-8"))["pubkey"]
        clock.sleep(10)

    def options(self, name: str) -> list[str]:
        return [*NO_DETECTION, "--fee-recipient", FEE_RECIPIENT, "--data-dir", self.make_directory(name + "-data"),
                "--keymanager-listen", f"127.0.0.1:{self.ports[name]}", "--keymanager-token-file", self.run_.path("token")]

    def graffiti(self, name: str, new: str | None = None) -> str:
        url, headers = f"http://127.0.0.1:{self.ports[name]}/eth/v1/validator/{self.key}/graffiti", {"authorization": "Bearer " + TOKEN}
        if new:
            self.assertEqual(http_json.request("POST", url, {"graffiti": new}, 30, headers)[0], 202)
        return str(http_json.get(url, headers=headers)["data"]["graffiti"])

    def messages_in(self, seconds: int) -> int:
        before = self.requests[KEY_SYNC]
        clock.sleep(seconds)
        return self.requests[KEY_SYNC] - before

    def assert_changes_arrive_within_a_second(self, text: str) -> None:
        for step, (sender, receiver) in enumerate([("primary", "secondary"), ("secondary", "primary")] * 5):
            clock.sleep(7.1)
            self.graffiti(sender, f"{text} {step}")
            clock.sleep(1.1)
            self.assertEqual(self.graffiti(receiver), f"{text} {step}")

    def test_messages_are_rare_until_something_changes(self) -> None:
        self.assertEqual(self.messages_in(120), 4)
        self.assert_changes_arrive_within_a_second("idle")
        clock.sleep(5)
        self.assertEqual(self.messages_in(120), 4)

    def test_changes_arrive_after_a_restart_of_either_instance(self) -> None:
        instances: list[Instance] = [self.primary, self.secondary]
        for number, instance in enumerate(instances):
            instance.process.kill()
            instance.start().wait_ready()
            self.assert_changes_arrive_within_a_second(f"restart {number}")

    def test_slow_polls_delay_no_change(self) -> None:
        self.secondary.process.kill()
        self.secondary.argv += ["--poll-interval", "3s"]
        self.secondary.start().wait_state(ARMED)
        self.assert_changes_arrive_within_a_second("slow polls")

    def test_without_polls_messages_are_sent_every_second(self) -> None:
        self.blocked.add("/healthz")
        clock.sleep(2)
        self.assertGreaterEqual(self.messages_in(20), 19)
        self.assert_changes_arrive_within_a_second("no polls")


class BlocksTest(RigTest):
    nodes = 1
    makes: Sequence[str] = ("nimbus",)
    sim_options: Sequence[object] = ("--transactions", "--gloas-epoch", 12)

    def start_instances(self) -> None:
        self.requests: collections.Counter[str] = collections.Counter()
        self.blocked: set[str] = set()
        self.hanging: set[str] = set()
        node = serve_proxy(self.chain.nodes[0], self.requests, self.blocked, self.hanging)
        self.primary = Primary(self.run_, [node], self.keystores, self.cluster, ["--fee-recipient", FEE_RECIPIENT]).wait_ready()

    def reads_in(self, epoch: int) -> dict[str, list[int]]:
        """How often each block was requested, by route."""
        self.chain.time.wait_slot(self.slots_of(epoch).start)
        self.requests.clear()
        self.chain.time.wait_slot(self.slots_of(epoch).stop)
        return {route: [count for path, count in self.requests.items() if f"/beacon/{route}/0x" in path] for route in ("blinded_blocks", "blocks")}

    def assert_inclusion_is_seen(self, epoch: int) -> None:
        self.primary.process.wait_line(rf"Inclusion: epoch {epoch}: {self.validators} of {self.validators} attestations are in the chain", 400)

    def test_each_block_is_read_once_and_without_transactions_until_gloas(self) -> None:
        self.assertEqual(self.reads_in(3), {"blinded_blocks": [1] * 8, "blocks": []})
        self.assert_inclusion_is_seen(3)
        self.assertEqual(self.reads_in(21), {"blinded_blocks": [], "blocks": [1] * 8})
        self.assert_inclusion_is_seen(21)

    def test_a_hanging_route_costs_a_restart_less_than_a_slot(self) -> None:
        self.chain.time.wait_slot(self.slots_of(3).start + 2, 0.5)
        self.hanging.add("/blinded_blocks/")
        self.primary.process.kill()
        self.primary.start().wait_ready()
        for slot in self.slots_of(3)[4:]:
            score = self.after(slot)
            self.assertEqual(score.included, score.due, slot)

    def test_one_slow_response_selects_a_full_block_only_once(self) -> None:
        self.chain.time.wait_slot(self.slots_of(2).start)
        self.requests.clear()
        self.hanging.add("/blinded_blocks/")
        wait_until(lambda: any("/blinded_blocks/" in path for path in self.requests), TIMEOUT, "a request for a block")
        self.hanging.clear()
        self.assertEqual(self.reads_in(3), {"blinded_blocks": [1] * 8, "blocks": []})
        self.assert_inclusion_is_seen(2)

    def test_a_proxy_may_block_the_route_for_a_while(self) -> None:
        self.blocked.add("/blinded_blocks/")
        self.assertEqual(self.reads_in(3), {"blinded_blocks": [], "blocks": [1] * 8})
        self.assert_inclusion_is_seen(3)
        self.blocked.clear()
        self.assertEqual(self.reads_in(10), {"blinded_blocks": [1] * 8, "blocks": []})
