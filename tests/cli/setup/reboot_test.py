"""Goal: a reboot that the status calls safe loses no duty and sends no warning, and any other is called unsafe.
Method: an installed pair in virtual time, with slots of 12 s."""
import signal

from harness import clock
from harness.processes import wait_until
from harness.slot_book import SlotBook
from harness.webhook import Receiver
from installed_pair import BOTH, HOSTS, PairTest
from machine import LONG


class RebootTest(PairTest):
    slot_ms = 12000
    nodes = 2
    validators = 8
    proposals_of_ours = 0

    def advice(self, name: str) -> str:
        if name in BOTH:
            return str(self.get(name, "/status").get("restart", {}).get("sentence", ""))
        return str(self.holdfast("status", "--cluster", self.machines[name].settings("cluster.toml"))).split("restart: ")[1]

    def wait_advice(self, name: str, start: str) -> None:
        wait_until(lambda: self.advice(name).startswith(start), LONG, start, lambda: clock.sleep(1), lambda: self.advice(name))

    def boot(self, name: str) -> None:
        self.machines[name].holdfast(*self.install_words(name), "--wait", "1s", code=None)

    def shut_down(self, name: str, node_down: float, node_lead: float = 0, protector_first: bool = False) -> None:
        """The beacon node stops `node_lead` seconds before the other programs, and returns after `node_down` seconds."""
        machine = self.machines[name]
        if name in BOTH:
            self.chain.restart(BOTH.index(name), round(node_down * 1000))
            clock.sleep(node_lead)
            machine.stop("protector" if protector_first else name)
        machine.end()

    def pass_slots(self, slots: int, book: SlotBook) -> None:
        for _ in range(slots):
            self.next_slot()
            book.turn()

    def missed(self, book: SlotBook) -> list[str]:
        book.close(self.chain.time.slot())
        entries = book.entries.values()
        self.assertGreater(sum(entry.due for entry in entries), 0)
        return [text for entry in entries for duties in (entry, *entry.kinds.values()) for text in duties.missed]


class Reboots(RebootTest):
    def test_each_machine_reboots_without_a_warning_but_a_crash_is_notified(self) -> None:
        self.install()
        receiver = Receiver()
        self.machines["secondary"].set_option("secondary", "failback-after", "30s")
        for name in BOTH[::-1]:
            self.machines[name].set_option(name, "notify", [receiver.url])
            self.restart(name)
            self.cluster_command("primary", "wait")
        wait_until(lambda: self.get("primary", "/healthz")["on_duty"], LONG, "the failback")
        receiver.received.clear()
        duties = SlotBook(self.chain, self.chain.time.slot() + 1)
        for name in ("primary", "secondary", "witness"):
            self.wait_advice(name, "safe now")
            self.shut_down(name, node_down=180, node_lead=5)
            self.pass_slots(7, duties)
            for other in HOSTS.keys() - {name}:
                self.assertRegex(self.advice(other), "^not now: ")
            self.boot(name)
            if name in BOTH:
                self.assertRegex(self.advice(name), "^not now: this instance is still starting")
            self.pass_slots(15 if name in BOTH else 1, duties)
            self.assertTrue(self.get("primary", "/healthz")["on_duty"])
        self.assertEqual(self.missed(duties), [])
        self.assertEqual([one for one in receiver.received if one["severity"] != "info"], [])

        self.machines["witness"].end(signal.SIGKILL)
        self.machines["secondary"].stop("secondary", signal.SIGKILL)
        clock.sleep(90)
        self.assertEqual({one["event"] for one in receiver.received if one["severity"] != "info"}, {"quorum", "check"})

    def test_only_the_broken_machine_of_a_pair_may_restart(self) -> None:
        self.install()
        self.cluster_command("primary", "wait")
        for node, working in ((1, "primary"), (0, "secondary")):
            broken = BOTH[node]
            self.chain.faults(node, down=True)
            clock.sleep(24)
            self.assertIn(f"the {broken} cannot take over, so every duty would be missed", self.advice(working))
            self.assertEqual(self.advice(broken), f"safe now: the {working} is on duty")
            self.chain.faults(node)
            self.machines[broken].stop(broken)
            for name in (working, "witness"):
                self.assertIn(f"the {broken} is stopped or not ready", self.cluster_command(name, "wait", "--wait", "5s", code=1))
            self.boot(broken)
            self.cluster_command(working, "wait")


class SharedNode(RebootTest):
    sim_options = (*PairTest.sim_options, "--address", HOSTS["primary"])

    def test_a_machine_with_the_other_instances_beacon_node_is_not_safe(self) -> None:
        self.install()
        self.wait_advice("secondary", "safe now")
        self.wait_advice("primary", "not now: the secondary depends on a beacon node")
        self.instance("primary", "failover")
        self.wait_advice("secondary", "safe now: the primary is ready")
        self.assertRegex(self.advice("primary"), "^not now: the secondary depends on a beacon node")


class DuringDuties(RebootTest):
    sim_options = ()  # our validators fill the sync committee

    def test_a_beacon_node_that_stops_or_hangs_during_a_request_costs_nothing(self) -> None:
        """Blocks arrive after 1.5 s, aggregates are due after 8 s, and each request takes 0.1 s."""
        self.install()
        self.cluster_command("primary", "wait")
        self.chain.fault_all(latency_ms=100)
        duties = SlotBook(self.chain, self.chain.time.slot() + 1)
        for second, node_lead, protector_first in ((1.55, 0, False), (1.65, 2, False), (1.75, 0, True), (8.05, 2, True), (8.15, 0, False)):
            for name in BOTH:
                self.wait_advice(name, "safe now")
                self.chain.time.wait_slot(self.chain.time.slot() + 1, second / 12)
                self.assertTrue(self.get(name, "/healthz")["on_duty"])
                self.shut_down(name, 10, node_lead, protector_first)
                self.boot(name)
                self.pass_slots(2, duties)
        for node, name in enumerate(BOTH):
            self.wait_advice(name, "safe now")
            self.chain.time.wait_slot(self.chain.time.slot() + 1, 0.05)
            self.chain.faults(node, hang=True)
            self.machines[name].end()
            self.chain.faults(node)
            self.boot(name)
        self.assertEqual(self.missed(duties), [])
        self.assertTrue(all(entry.kinds["sync_message"].expected for entry in duties.entries.values()))
