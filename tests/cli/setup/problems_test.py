"""Goal: what no health check shows is in the list of problems too, and is notified once. Method: installations in virtual time."""
import json
import pathlib
import signal
from collections.abc import Sequence

from harness import clock, http_json
from harness.cluster import Chain, program
from harness.processes import Process
from harness.remote_signer import RemoteSigner, mock_signer_argv
from harness.webhook import Receiver
from installed_pair import BOTH, NEW, PairTest
from machine import FEE_RECIPIENT


class Installed(PairTest):
    single: Process | None = None
    slot_ms = 12000
    nodes = 2
    validators = 1
    proposals_of_ours = 0

    def start_instances(self) -> None:
        self.receiver = Receiver()
        self.alarm_options = ("--notify", self.receiver.url, "--external-monitoring")

    def set_up_single(self, keys: Sequence[object] = (), recipient: str = FEE_RECIPIENT) -> None:
        machine = self.make_machine()
        self.machines = {"primary": machine}
        machine.holdfast("setup", "--yes", "--beacon-nodes", self.chain.nodes[0], *(keys or ["--keystores", self.keystores]),
                         "--fee-recipient", recipient, "--slashing-protection-file", "none", *machine.ports(), *self.alarm_options)

    def problems_sent(self) -> list[str]:
        """Since the last call."""
        sent = ["{state} {severity} {code} {machine}".format(**one).strip() for one in self.receiver.received if one["state"]]
        self.texts = [one["text"] for one in self.receiver.received if one["state"]]
        self.receiver.received.clear()
        return sent

    def keep_starting(self, name: str, seconds: int) -> int:
        """Starts the instance whenever it has exited, as its unit does. Returns how often."""
        starts, end = 0, clock.now() + seconds
        while clock.now() < end:
            if len(self.machines) == 1:  # a repeated setup starts nothing on another chain
                if self.single is None or not self.single.running:
                    starts += 1
                    self.single = self.run_.start(name, [program("holdfast-primary"), "--config", self.machines[name].settings("primary.toml")])
            elif name not in self.machines[name].pids():
                starts += 1
                self.machines[name].holdfast(*self.install_words(name), "--wait", "1s", code=None)
            clock.sleep(3)
        return starts

    def causes(self, name: str) -> list[str]:
        return [one["code"] for one in self.get(name, "/status")["problems"] if not one["consequence"] and one["severity"] != "info"]


class Starts(Installed):
    def test_a_start_that_keeps_failing_is_notified_once(self) -> None:
        self.set_up_single()
        machine = self.machines["primary"]
        machine.stop("primary", signal.SIGKILL)
        other = Chain(self.run_, nodes=1, validators=3, slot_ms=self.slot_ms)
        machine.set_option("primary", "beacon-nodes", other.nodes)
        self.assertGreater(self.keep_starting("primary", 300), 10)
        self.assertEqual(self.problems_sent(), ["open critical start_failed"])
        self.assertRegex(self.texts[0], r"^The validators are not working\. Holdfast cannot start\. .* Detail: .*chain")
        machine.set_option("primary", "beacon-nodes", self.chain.nodes[:1])
        self.keep_starting("primary", 1200)
        self.assertEqual(self.problems_sent(), ["resolved info start_failed"])

    def test_a_standby_that_cannot_start_is_one_problem_of_the_pair(self) -> None:
        self.install()
        for name in BOTH[::-1]:
            with self.subTest(failing=name):
                machine, other = self.machines[name], BOTH[1 - BOTH.index(name)]
                machine.stop(name, signal.SIGKILL)
                passwords = {file: file.read_text() for file in pathlib.Path(machine.settings("keystores")).rglob("*.txt")}
                for file in passwords:
                    file.write_text("wrong")
                self.assertGreater(self.keep_starting(name, 200), 10)
                self.assertEqual(self.causes(other), ["start_failed"])
                self.assertEqual(self.problems_sent(), [f"open warning start_failed the {name}'s machine"])
                self.assertRegex(self.texts[0], r"^The validators are working.*password")
                for file, password in passwords.items():
                    file.write_text(password)
                self.keep_starting(name, 90)
                self.assertEqual(self.problems_sent(), [f"resolved info start_failed the {name}'s machine"])

    def test_a_start_that_waits_for_its_signer_names_it_everywhere(self) -> None:
        signer = RemoteSigner(self.run_, "signer", mock_signer_argv(self.chain, 0, self.validators))
        self.set_up_single(["--remote-signer", signer.url])
        self.machines["primary"].stop("primary", signal.SIGKILL)
        signer.kill()
        self.assertGreater(self.keep_starting("primary", 700), 1)
        self.assertEqual(self.problems_sent(), ["open critical signer_down"])
        self.assertRegex(self.verdict("primary")["Action"], "^No remote signer is working")
        wrong = [line for line in self.machines["primary"].check(code=1).splitlines() if line.startswith("WRONG")]
        self.assertEqual(len(wrong), 1, wrong)
        self.assertIn("no remote signer is working", wrong[0])


class Settings(Installed):
    def test_missing_alarms_are_a_warning_until_they_are_declined(self) -> None:
        self.install()
        self.machines["secondary"].holdfast("set", "--notify", "none", "--external-monitoring", "off")
        clock.sleep(5)
        for name in BOTH:
            self.assertEqual(self.verdict(name)["Action"], "none")
            self.assertIn("Warning:   No notification target is set", self.instance(name, "status"))
            self.assertRegex(self.machines[name].check().splitlines()[-1], "^Nothing has failed, but .*no notification target")
        self.machines["primary"].holdfast("set", "--external-monitoring", "on")
        clock.sleep(5)
        self.assertEqual([self.causes(name) for name in BOTH], [[], []])

    def test_files_and_a_forgotten_pause_show_at_both_instances(self) -> None:
        self.install()
        secondary = self.machines["secondary"]
        key = pathlib.Path(secondary.settings("secondary.key"))
        mode = key.stat().st_mode
        key.chmod(0o644)
        secondary.set_option("secondary", "fee-recipient", NEW)
        self.instance("primary", "pause")
        clock.sleep(30)
        self.assertEqual([self.causes(name) for name in BOTH], 2 * [["paused", "edit_not_loaded", "secret_readable"]])
        clock.sleep(3600)
        self.assertEqual(self.problems_sent(), ["open warning secret_readable the secondary's machine",
                                                "open warning edit_not_loaded the secondary's machine", "open warning paused"])
        key.chmod(mode)
        secondary.set_option("secondary", "fee-recipient", FEE_RECIPIENT)
        self.instance("secondary", "resume")
        clock.sleep(60)
        self.assertEqual([one.split()[0] for one in self.problems_sent()], 3 * ["resolved"])

    def test_a_standby_whose_node_refuses_publications_is_not_ready(self) -> None:
        self.install()
        self.chain.faults(1, refuses_posts=True)
        clock.sleep(300)
        self.assertEqual(self.problems_sent(), ["open warning node_refuses_messages the secondary's machine"])
        for name in BOTH:
            self.assertRegex(self.verdict(name)["Failover"], "^NOT READY")
        self.assertFalse(self.get("primary", "/status")["restart"]["safe_now"])


class Fees(Installed):
    slot_ms = 3000
    validators = 4
    proposals_of_ours = 1

    def test_burned_fees_are_critical_until_a_recipient_is_set(self) -> None:
        self.set_up_single(recipient="none")
        clock.sleep(120)
        self.assertEqual(int(self.head_fee_recipient() or "1", 16), 0)
        self.assertEqual(sorted(self.problems_sent()), ["open critical fees_burned", "open warning no_fee_recipient"])
        self.assertIn("holdfast set --fee-recipient", self.verdict("primary")["Action"])
        self.machines["primary"].holdfast("set", "--fee-recipient", FEE_RECIPIENT)
        clock.sleep(60)
        self.assertEqual(self.causes("primary"), [])
        metrics = http_json.request("GET", f"http://127.0.0.1:{self.machines['primary'].status_port}/metrics")[1]
        self.assertIn("\nholdfast_problems 0", metrics if isinstance(metrics, str) else json.dumps(metrics.decode()))
