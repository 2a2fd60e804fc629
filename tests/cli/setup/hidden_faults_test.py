"""Goal: reports stay true in faults that cost no attestation yet. Method: an installed pair with one validator, in virtual time."""
import pathlib
import signal

from harness import clock, http_json
from harness.http_server import Handler, Server
from installed_pair import BOTH
from notified_test import NotifiedPair


class BrokenStandby(NotifiedPair):
    slot_ms = 3000

    def assert_not_ready(self, on_duty: str) -> None:
        self.assertRegex(self.instance(on_duty, "status"), "restart: not now: .* would miss duties")
        for name in BOTH:
            self.assertRegex(self.verdict(name)["Failover"], "^NOT READY: .* would miss duties")

    def test_a_standby_without_attestation_data_is_notified(self) -> None:
        self.begin()
        self.chain.faults(1, path_latency_ms={"attestation_data": 60000})
        self.assert_sent("warning primary check duties_failing: .*the secondary's machine", within=140)
        self.assert_not_ready("primary")
        self.chain.faults(1)
        self.assert_sent("info primary check duties_failing", within=50 + 20)  # the recovery, and its confirmation

    def test_a_standby_without_proposer_duties_is_not_called_ready(self) -> None:
        self.begin()
        self.chain.faults(1, path_latency_ms={"duties/proposer": 60000})
        clock.sleep(70)
        drill = self.holdfast("drill", "--slots", 2, "--socket", self.machines["secondary"].socket("secondary"), code=1)
        self.assertIn("check all_duties fails", drill)
        self.assert_not_ready("primary")
        self.chain.faults(1)
        self.wait_verdict("primary", "Failover", "ready")
        self.instance("primary", "failover")
        self.chain.faults(0, path_latency_ms={"duties/proposer": 60000})
        clock.sleep(70)
        self.assert_not_ready("secondary")


class UnknownDuties(NotifiedPair):
    slot_ms = 3000

    def test_duty_moves_to_the_instance_that_knows_the_proposers(self) -> None:
        self.install()
        for broken, expected in (((0, 1), "primary"), ((0,), "secondary"), ((1,), "primary")):
            for node in (0, 1):
                self.chain.faults(node, path_latency_ms={"duties/proposer": 60000 if node in broken else 0})
            clock.sleep(120)
            self.assertIn("by " + expected, self.verdict("primary")["Signing"], broken)


class BrokenLink(NotifiedPair):
    def test_losing_the_quorum_is_no_repair_of_the_link(self) -> None:
        def all_clears() -> set[str]:
            return {one["instance"] for one in self.receiver.received if (one["severity"], one["code"]) == ("info", "link_down")}

        self.begin()
        configuration = pathlib.Path(self.machines["secondary"].settings("secondary.toml"))
        original = configuration.read_text()
        self.machines["secondary"].set_option("secondary", "primary", "https://127.0.0.9:7772")
        self.restart("secondary")
        clock.sleep(120)
        self.assertEqual({one["instance"] for one in self.receiver.received if one["code"] == "link_down"}, set(BOTH))
        for name in ("primary", "witness"):
            self.machines[name].stop("protector", signal.SIGKILL)
        clock.sleep(120)
        self.assertEqual(all_clears(), set())

        configuration.write_text(original)
        for name in ("witness", "primary"):
            self.boot(name)
        self.restart("secondary")
        clock.sleep(300)
        self.assertIn("primary", all_clears())


class RebootLoop(NotifiedPair):
    def test_repeated_reboots_share_the_15_minutes(self) -> None:
        self.begin()
        for _ in range(2):
            self.machines["secondary"].end()
            clock.sleep(400)
            self.boot("secondary")
            self.assert_sent(within=20)
        self.machines["secondary"].end()
        self.assert_sent("warning primary check machine_down", within=130)

    def test_a_crash_after_a_reboot_is_reported_by_a_restarted_instance(self) -> None:
        self.begin()
        self.machines["secondary"].end()
        clock.sleep(30)
        self.boot("secondary")
        self.assert_sent(within=30)
        self.machines["primary"].stop("primary", signal.SIGKILL)
        for program in ("secondary", "protector"):
            self.machines["secondary"].stop(program, signal.SIGKILL)
        self.boot("primary")
        clock.sleep(130)
        self.assertEqual([one["code"] for one in self.receiver.received if one["severity"] == "warning"], ["machine_down"])


class ExitedMember(NotifiedPair):
    sim_options = ("--others", 64, "--sync-seats", 1, "--sync-period", 8)

    def exit_validator(self) -> None:
        epoch = self.next_epoch() + 1
        http_json.post(self.chain.admin + "/validator", {"exit": 0, "epoch": epoch})
        self.chain.time.wait_slot(self.chain.time.first_slot(epoch + 1) + 2)
        self.assertIn("1 exited validator in the sync committee", self.verdict("primary")["Signing"])

    def test_pings_continue_while_its_messages_are_included(self) -> None:
        pings: list[str] = []

        class PingHandler(Handler):
            def do_GET(self) -> None:
                pings.append(self.path)
                self.respond(200, "")

        def count_pings_of_two_epochs() -> int:
            pings.clear()
            clock.sleep(192)
            return len(pings)

        self.install()
        server = Server(PingHandler)
        self.machines["secondary"].set_option("secondary", "ping-url", server.url)
        self.restart("secondary")
        self.exit_validator()
        self.machines["primary"].stop("primary")
        clock.sleep(48)
        self.assertEqual(count_pings_of_two_epochs(), 2)
        self.assertIn("sync committee messages are on the chain", self.verdict("secondary")["On chain"])
        self.chain.faults(1, drop_sync_messages=True)
        clock.sleep(144)
        self.assertEqual(count_pings_of_two_epochs(), 0)

    def test_a_restart_is_not_safe_while_its_membership_is_unknown(self) -> None:
        self.install()
        self.exit_validator()
        self.chain.fault_all(down=True)
        clock.sleep(24)
        for _ in range(12):
            self.next_slot()
            self.assertIn("restart: not now", self.instance("primary", "status"))
