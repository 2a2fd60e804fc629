"""Goal: the last message stays true while faults add up, return, or outlast a target. Method: a pair with one validator in virtual time."""
import signal

from alarm_services import AlarmService
from harness import clock
from harness.webhook import Receiver
from installed_pair import BOTH
from problems_test import Installed


class Outages(Installed):
    sim_options = ("--others", 64, "--sync-seats", 0)

    def test_a_stuck_node_on_duty_is_critical_beside_a_broken_standby(self) -> None:
        self.install()
        self.chain.faults(1, down=True)
        clock.sleep(200)
        self.assertEqual(self.problems_sent(), ["open warning node_down the secondary's machine"])
        self.chain.faults(0, stuck=True)
        clock.sleep(300)
        self.assertEqual(self.problems_sent(), ["open critical no_recent_block the primary's machine"])
        self.assertEqual([self.causes(name) for name in BOTH], 2 * [["no_recent_block", "node_down"]])


class LostAttestations(Installed):
    preset = "mainnet"
    sim_options = ("--others", 256, "--sync-seats", 0)

    def test_a_takeover_for_lost_attestations_is_a_warning(self) -> None:
        self.install()
        clock.sleep(30)
        self.chain.faults(0, drop_posts=True)
        clock.sleep(2000)
        self.assertEqual(self.problems_sent(), [f"{state} failed_on_duty the primary's machine" for state in ("open warning", "resolved info")])

    def test_no_message_is_reassuring_while_both_instances_lose_everything(self) -> None:
        self.install()
        clock.sleep(400)
        for node in (0, 1):
            self.chain.faults(node, drop_posts=True)
        clock.sleep(2400)
        sent = self.problems_sent()
        self.assertIn("open critical not_included both machines", sent)
        self.assertLessEqual(len(sent), 3, sent)
        self.assertEqual([text for text in self.texts if text.startswith("The validators are working")], [])
        for node in (0, 1):
            self.chain.faults(node)
        clock.sleep(1600)
        self.assertEqual({one.split()[0] for one in self.problems_sent()}, {"resolved"})
        self.assertEqual([self.causes(name) for name in BOTH], [[], []])


class Delivery(Installed):
    def test_a_fault_that_keeps_returning_stays_open(self) -> None:
        self.install()
        for _ in range(8):
            self.chain.faults(1, down=True)
            clock.sleep(90)
            self.chain.faults(1)
            clock.sleep(90)
        self.assertEqual([one.split()[0] for one in self.problems_sent()], ["open", "resolved", "open", "resolved", "open"])
        clock.sleep(600)
        self.assertEqual(self.problems_sent(), ["resolved info node_down the secondary's machine"])

    def test_a_new_target_gets_the_open_warnings_once(self) -> None:
        self.install()
        self.chain.faults(1, down=True)
        clock.sleep(120)
        self.assertEqual(self.problems_sent(), ["open warning node_down the secondary's machine"])
        self.receiver = Receiver()
        self.machines["primary"].holdfast("set", "--notify", self.receiver.url)
        clock.sleep(60)
        self.assertEqual(self.problems_sent(), ["open warning node_down the secondary's machine"])
        self.restart("primary")
        clock.sleep(120)
        self.assertEqual([one for one in self.problems_sent() if "node_down" in one], [])

    def test_a_rejected_warning_is_sent_again(self) -> None:
        phone = AlarmService()
        self.alarm_options = ("--notify", phone.secret_url, "--external-monitoring")
        self.install()
        phone.status = 404
        self.machines["witness"].end(signal.SIGKILL)
        clock.sleep(90)
        phone.status = 200
        clock.sleep(1500)
        self.assertEqual(len(phone.texts("quorum")), 1)
        self.assertIn("Protector p3 on the witness is unreachable", phone.texts("quorum")[-1])
