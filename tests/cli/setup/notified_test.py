"""Goal: a pair sends every notification that is needed, and no other. Method: an installed pair in virtual time."""
import datetime
import json
import pathlib
import signal

from harness import clock, http_json
from harness.webhook import Receiver
from installed_pair import BOTH, PairTest


class NotifiedPair(PairTest):
    slot_ms = 12000
    nodes = 2
    validators = 1
    proposals_of_ours = 0

    def begin(self) -> None:
        """Installs the pair, with the primary on duty."""
        self.install()
        self.receiver = Receiver()
        for name in BOTH[::-1]:
            self.enable_notifications(name)
        self.instance("primary", "failback")
        clock.sleep(12)
        self.assert_sent("info secondary takeover", "info primary takeover")

    def enable_notifications(self, name: str) -> None:
        self.machines[name].set_option(name, "notify", [self.receiver.url])
        self.restart(name)
        clock.sleep(12)

    def boot(self, name: str) -> None:
        self.machines[name].holdfast(*self.install_words(name), "--wait", "1s", code=None)

    def assert_sent(self, *patterns: str, within: float = 0) -> None:
        """Each notification since the last call matches one pattern, in any order."""
        clock.sleep(within)
        sent = sorted("{severity} {instance} {event} {code}".format(**one).strip() + ": " + one["text"] for one in self.receiver.received)
        self.receiver.received.clear()
        self.assertEqual(len(sent), len(patterns), "\n" + "\n".join(sent))
        for text, pattern in zip(sent, sorted(patterns), strict=True):
            self.assertRegex(text, "^" + pattern, "\n".join(sent))
            self.assertNotRegex(text, "no instance is active|generation|fenced|armed|suspecting|drain|voting|floor")


class WholeLife(NotifiedPair):
    preset = "mainnet"
    proposals_of_ours = 4 * 32 + 26
    sim_options = ("--others", 256, "--undeposited", "0:1", "--sync-seats", 1, "--sync-period", 2)

    def assert_stage(self, stage: str, text: str, names: tuple[str, ...] = BOTH) -> None:
        for name in names:
            self.assertRegex(self.instance(name, "validators"), text)
            self.assertEqual([one["stage"] for one in json.loads(self.instance(name, "validators", "--json"))["validators"]], [stage])

    def run_noisy_epoch(self, epoch: int, on_duty: int = 0) -> None:
        """Has an empty slot, a late block, a stalled node and a spare machine that is briefly silent.

        The standby's node restarts in two epochs. A restart in every epoch would be a fault that keeps returning.
        """
        first = self.chain.time.first_slot(epoch)
        self.chain.command(skip=first + 5)
        self.chain.command(late=first + 9, ms=5000)
        self.chain.time.wait_slot(first + 12, 0.75)
        http_json.post(self.chain.admin + "/stall", {"node": on_duty, "ms": 2000})
        self.chain.time.wait_slot(first + 14)
        if epoch in (4, 7):
            http_json.post(self.chain.admin + "/restart", {"node": 1 - on_duty, "down_ms": 20000})
        self.chain.time.wait_slot(first + 20)
        machine = self.machines["witness" if epoch % 2 else "secondary"]
        for number in (signal.SIGSTOP, signal.SIGCONT):
            for process in machine.pids().values():
                machine.send_signal(process, number)
            clock.sleep(8)

    def test_from_the_deposit_to_the_exit(self) -> None:
        def request(**fields: int) -> None:
            http_json.post(self.chain.admin + "/validator", fields)

        time = self.chain.time
        self.begin()
        # Each instance keeps its reading of the queue for an hour.
        self.assert_stage("no_deposit", "(?i)no deposit", BOTH[1:])
        request(deposit=0)
        self.run_noisy_epoch(1)
        self.assert_stage("queued", "(?i)queue", BOTH[:1])
        request(activate=0, epoch=3)
        self.run_noisy_epoch(2)
        self.assert_stage("queued", "(?i)queue")
        self.assert_sent()

        self.run_noisy_epoch(3)
        self.assert_stage("active", "active")
        self.assert_sent("info primary validator: The validators are working. Validator 0 became active in epoch 3.$")
        self.run_noisy_epoch(4)
        request(exit=0, epoch=6)
        self.assert_all_done([self.proposals_of_ours], ["proposal"])
        time.wait_slot(time.first_slot(5))
        self.chain.faults(0, drop_accepted=True)
        self.run_noisy_epoch(5)
        self.assert_stage("exiting", "(?i)sync committee")
        time.wait_slot(time.first_slot(6) - 1, 0.9)
        self.chain.faults(0)
        self.assert_sent()

        self.run_noisy_epoch(6)
        end = datetime.datetime.fromtimestamp(time.start_of(time.first_slot(8)), datetime.UTC)
        self.assert_sent(f"info primary validator: The validators are working. Validator 0 exited in epoch 6; its last duty is in a sync committee and ends at {end:%F %T} UTC")
        self.assert_stage("exiting", "(?i)sync committee")
        self.restart("primary")
        self.run_noisy_epoch(7, on_duty=1)
        self.assert_all_done(range(self.next_slot(), time.first_slot(8) - 1), ["sync_message"])
        time.wait_slot(time.first_slot(8) + 14)
        self.assert_stage("done", "done")
        self.assert_sent("info secondary takeover", "info primary takeover")
        self.assertEqual([self.chain.totals([epoch]).included for epoch in range(2, 7)], [0, 1, 1, 0, 0])


class Reboots(NotifiedPair):
    def reboot(self, name: str) -> None:
        """The beacon node stops first, and stays down."""
        self.chain.faults(BOTH.index(name), down=True)
        clock.sleep(10)
        self.machines[name].end()
        clock.sleep(80)
        self.boot(name)

    def test_a_reboot_is_reported_only_after_15_minutes(self) -> None:
        self.begin()
        self.reboot("primary")
        clock.sleep(100)
        self.chain.faults(0)
        clock.sleep(60)
        self.instance("primary", "failback")
        self.assert_sent("info secondary takeover", "info primary takeover", within=12)
        self.reboot("secondary")
        self.assert_sent(within=80)
        self.machines["witness"].end(signal.SIGKILL)
        self.assert_sent("warning primary quorum protector_down: .*p3 on the witness", within=30)
        self.boot("witness")
        self.assert_sent("info primary quorum", within=60)
        for _ in range(31):
            clock.sleep(19)
            # As the service manager does when the start has timed out.
            if "secondary" not in self.machines["secondary"].pids():
                self.boot("secondary")
        self.assert_sent()
        self.assert_sent("warning primary check node_down: .*the secondary's machine", within=70)
        self.chain.faults(1)
        self.assert_sent("info primary check node_down", within=60)


class Restarts(NotifiedPair):
    slot_ms = 3000

    def test_a_restarted_or_replaced_sender_sends_the_all_clear(self) -> None:
        self.begin()
        self.chain.faults(1, down=True)
        self.assert_sent("warning primary check node_down", within=90)
        self.machines["primary"].end(signal.SIGKILL)
        self.chain.faults(1)
        self.replace("primary")
        self.instance("primary", "failback")
        clock.sleep(60)
        self.assertEqual([one["state"] for one in self.receiver.received if one["code"] == "node_down"], ["resolved"])
        self.assertEqual(set({one["code"]: one["severity"] for one in self.receiver.received}.values()), {"info"})
        self.receiver.received.clear()

        self.machines["witness"].end(signal.SIGKILL)
        self.assert_sent("warning primary quorum", within=30)
        for name in BOTH[::-1]:
            self.machines[name].stop(name, signal.SIGKILL)
        # The secondary's record is damaged, so only the primary's own file knows of the warning.
        next(pathlib.Path(self.machines["secondary"].root).rglob("*.notifications.json")).write_text("{")
        for name in ("witness", *BOTH):
            self.boot(name)
        self.assert_sent("info primary quorum", "info primary takeover", within=60)

    def test_a_local_change_of_beacon_nodes_names_the_machine(self) -> None:
        self.begin()
        self.machines["primary"].holdfast("set", "--beacon-nodes", self.chain.nodes[1])
        self.assert_sent(r"\w+ primary beacon_nodes: .*A command on this instance's machine changed the beacon nodes", within=10)

    def test_a_restart_without_keys_is_no_outage(self) -> None:
        self.begin()
        self.keys("primary", "delete", "--all", "--to", self.run_.path("leaving"))
        self.assert_sent("warning primary check keys_removed: The validators are not working", within=30)
        for name in BOTH:
            self.machines[name].stop(name)
            self.boot(name)
        clock.sleep(120)
        self.assertEqual([one for one in self.receiver.received if one["severity"] != "info"], [])
        for name in BOTH:
            self.assertIn("All keys were deleted", self.machines[name].check())


class Standby(NotifiedPair):
    slot_ms = 3000
    fork = "fulu"  # MEV-Boost
    sim_options = ("--others", 128, "--clients", "lighthouse,lighthouse", "--builder-every", 1)

    def enable_notifications(self, name: str) -> None:
        self.machines[name].set_option(name, "builder", True)
        super().enable_notifications(name)

    def test_a_standby_reports_its_broken_builder(self) -> None:
        self.begin()
        self.chain.faults(1, path_latency_ms={"register_validator": 60000})
        self.assert_sent("warning primary check builder_rejected: .*the secondary's machine", within=150)
        self.chain.faults(1)
        self.assert_sent("info primary check builder_rejected", within=60)
