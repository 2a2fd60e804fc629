"""Goal: drills and pings are true for a pair with one validator. Method: an installed pair in virtual time."""
import json
import signal

from harness.http_server import Handler, Server
from harness.processes import wait_until
from harness.webhook import Receiver
from installed_pair import BOTH, PairTest
from machine import LONG


class OneValidator(PairTest):
    nodes = 2
    validators = 1
    proposals_of_ours = 0

    def drill(self, *words: str, code: int = 0) -> str:
        return str(self.holdfast("drill", "--slots", 4, *words, "--socket", self.machines["secondary"].socket("secondary"), code=code))

    def test_a_drill_compares_every_slot_and_checks_the_standby(self) -> None:
        self.install()
        first = self.begin_epoch()
        for _ in range(2):
            self.assertEqual(json.loads(self.drill("--json").splitlines()[-1]), {"done": True, "slots": 4, "same": 4, "compared": 4})
        for fault, note in (("wrong_checkpoints", "the attestation differs"), ("down", "check beacon_nodes fails")):
            self.chain.faults(1, **{fault: True})
            self.next_slot()
            self.assertRegex(self.drill(code=1), f"(?s){note}.*0 of 4 slots match")
        self.chain.faults(1, path_latency_ms={"prepare_beacon_proposer": 60000})
        wait_until(lambda: "preparation" in self.failing("secondary"), LONG, "a failed preparation")
        self.assertIn("check preparation fails", self.drill(code=1))
        self.assert_all_included(first)
        for name in ("witness", "secondary"):
            self.machines[name].stop("protector", signal.SIGKILL)
        self.assertIn("check protectors fails", self.drill(code=1))

    def test_pings_ignore_one_miss_and_resume_after_an_outage(self) -> None:
        pings: list[int] = []  # the epoch of each
        time = self.chain.time

        class PingHandler(Handler):
            def do_GET(self) -> None:
                pings.append(time.epoch_of(time.slot()))
                self.respond(200, "")

        def count_pings(epochs: int, lost: bool) -> int:
            for node in range(self.nodes):
                self.chain.faults(node, drop_accepted=lost)
            first = time.epoch_of(time.slot())
            for _ in range(epochs):
                self.begin_epoch()
            return sum(first <= epoch < first + epochs for epoch in pings)

        self.install()
        server, receiver = Server(PingHandler), Receiver()
        for name in BOTH:
            self.machines[name].set_option(name, "ping-url", server.url)
            self.machines[name].set_option(name, "notify", [receiver.url])
        self.restart("secondary", "primary")
        wait_until(lambda: pings, LONG, "the first ping")
        self.begin_epoch()
        receiver.received.clear()
        self.assertEqual(count_pings(1, lost=True) + count_pings(3, lost=False), 4)
        self.assertEqual([one for one in receiver.received if one["severity"] != "info"], [])
        self.instance("primary", "pause")
        count_pings(3, lost=True)
        self.assertEqual(count_pings(7, lost=True), 0)
        # The first attestation after the repair may be due in the last slot of its epoch.
        count_pings(1, lost=False)
        self.assertEqual(count_pings(2, lost=False), 2)
        receiver.received.clear()
        self.assertEqual(count_pings(1, lost=True) + count_pings(4, lost=False), 5, "one more miss is no new outage")
        self.assertEqual([one for one in receiver.received if one["severity"] != "info"], [])
