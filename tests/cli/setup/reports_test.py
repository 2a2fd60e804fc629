"""Goal: what an installed pair reports is true. Method: virtual time; a claim is tested by acting on it."""
import datetime
import json
import pathlib
import signal

from harness import clock, http_json
from harness.http_server import Handler, Server
from harness.processes import wait_until
from harness.webhook import Receiver
from installed_pair import BOTH, PairTest
from machine import LONG

PING_PATH = "/api/push/a-secret-token?status=up&msg=OK&ping="


class PingHandler(Handler):
    def do_GET(self):
        self.server.paths.append(self.path)
        clock.sleep(self.server.delay)
        self.respond(self.server.status, self.path)


class Reports(PairTest):
    nodes = 2
    validators = 8
    proposals_of_ours = 0

    def paused(self):
        clock.sleep(3)
        return [self.get(name, "/healthz")["paused"] for name in BOTH]

    def test_either_machine_pauses_and_resumes_both(self):
        self.install()
        for pausing, resuming in (BOTH, BOTH[::-1]):
            self.instance(pausing, "pause")
            self.assertEqual(self.paused(), [True, True])
            self.instance(resuming, "resume")
            self.assertEqual(self.paused(), [False, False])
        self.instance("secondary", "pause")
        self.machines["primary"].stop("primary", signal.SIGKILL)
        self.instance("secondary", "resume")
        self.restart("secondary", "primary")
        self.assertEqual(self.paused(), [False, False])
        self.machines["secondary"].end(signal.SIGKILL)
        self.assertEqual(len(self.attested(self.next_epoch() + 3)), self.validators)

    def test_a_pause_arrives_before_the_command_returns(self):
        self.install()
        self.begin_epoch()
        self.instance("primary", "pause", "--for", "1h")
        self.machines["primary"].end(signal.SIGKILL)
        self.assertTrue(self.get("secondary", "/healthz")["paused"])

    def test_only_resume_ends_a_manual_failover(self):
        self.install()
        self.begin_epoch()
        self.instance("primary", "failover")
        self.machines["primary"].stop("primary")
        self.instance("secondary", "pause", "--for", "10s")
        clock.sleep(20)
        self.restart("primary")
        clock.sleep(5)
        self.assertFalse(self.get("primary", "/healthz")["wants_duty"])
        self.instance("secondary", "resume")
        self.assertTrue(self.get("primary", "/healthz")["wants_duty"])

    def test_a_standby_without_a_spare_protector_is_reported(self):
        self.install()
        primary = self.machines["primary"]
        self.replace("witness", "--address", "127.0.0.9")
        primary.holdfast("setup", "address", "witness", "127.0.0.9")
        self.instance("primary", "failback")
        self.begin_epoch()
        verdict = self.verdict("primary")
        self.assertEqual(verdict["Failover"], "AT RISK: secondary reaches no spare protector")
        self.assertIn("holdfast setup address", verdict["Action"])
        self.assertFalse(self.get("primary", "/status")["restart"]["safe_now"])
        self.assertIn("p3 gets no heartbeats from the instance secondary", self.cluster_command("primary", "wait", "--wait", "5s", code=1))
        self.assertNotIn("no single failure", primary.check(code=None))
        self.machines["secondary"].holdfast("setup", "address", "witness", "127.0.0.9")
        self.wait_verdict("primary", "Failover", "ready")

    def test_a_first_start_needs_no_action_and_ends_at_the_stated_time(self):
        machine, receiver = self.make_machine(), Receiver()
        self.machines = {"primary": machine}
        self.chain.time.wait_slot(self.chain.time.first_slot(3))
        machine.holdfast("setup", *self.inputs(), *machine.ports(), start="print")
        machine.set_option("primary", "notify", [receiver.url])
        machine.holdfast("setup", *self.inputs(), *machine.ports(), "--wait", "3s", code=1)
        stated = datetime.datetime.fromisoformat(self.get("primary", "/status")["verdict"]["signing_from"])
        for _ in range(4):
            self.assertEqual(self.verdict("primary")["Action"], f"none; signing starts by {stated:%H:%M:%S} UTC")
            self.assertNotIn("WRONG", machine.check())
            clock.sleep(12)
        clock.sleep(stated.timestamp() - clock.now())
        self.assertRegex(self.verdict("primary")["Signing"], "^yes")
        self.assertEqual(len(self.attested(self.next_epoch())), self.validators)
        self.assertEqual({one["severity"] for one in receiver.received}, {"info"})
        self.keys("primary", "delete", self.pubkeys()[0])
        self.cluster_command("primary", "status")

    def test_repeated_waits_of_the_protectors_are_a_fault(self):
        self.install()
        self.begin_epoch()
        planned = []
        for _ in range(3):
            self.begin_epoch()
            for machine in self.machines.values():
                machine.stop("protector", signal.SIGKILL)
            for name, machine in self.machines.items():
                machine.holdfast(*self.install_words(name), "--wait", "0s", code=None)
            clock.sleep(9)
            check = next(one for one in self.get("primary", "/healthz")["checks"] if one["name"] == "protectors")
            planned.append((check["ok"], "planned_until" in check))
        self.assertEqual(planned, [(False, True), (False, True), (False, False)])

    def test_a_lockout_shows_before_the_duty_and_ends_with_its_cause(self):
        self.install()
        http_json.post(self.chain.admin + "/branch", {"branch": 0, "participation": 20})
        self.chain.time.wait_slot(self.chain.time.first_slot(self.next_epoch() + 2))
        for command in ("halt", "lift"):
            self.cluster_command("primary", command, self.pubkeys()[0])
            clock.sleep(12)
        self.begin_epoch()
        clock.sleep(24)
        for name in BOTH:
            self.assertRegex(self.verdict(name)["Failover"], "^NOT READY: the protectors would refuse")
            self.assertIn("holdfast protection complete", self.verdict(name)["Action"])
        self.assertIn("would refuse the next attestation", self.cluster_command("primary", "status", code=3))
        self.machines["primary"].stop("primary", signal.SIGKILL)
        self.assertEqual(len(self.attested(self.next_epoch())), self.validators - 1)
        self.cluster_command("secondary", "complete", "--all", "--nothing-missing")
        clock.sleep(18)
        self.assertNotIn("locked_out", self.failing("secondary"))

    def test_a_block_record_far_ahead_is_no_planned_wait(self):
        self.install()
        history = pathlib.Path(self.run_.path("future.json"))
        history.write_text(json.dumps({
            "metadata": {"interchange_format_version": "5", "genesis_validators_root": self.chain.info["genesis_validators_root"]},
            "data": [{"pubkey": self.pubkeys()[0], "signed_blocks": [{"slot": "5000"}], "signed_attestations": []}]}))
        self.cluster_command("primary", "import", history)
        self.assertEqual(len(self.attested(self.next_epoch() + 4)), self.validators)
        self.assertIn("up to its recorded slot 5000", self.failing("primary").get("refusals", ""))

    def test_wait_asks_a_restarted_protector_about_the_keys(self):
        self.install()
        self.machines["witness"].stop("protector")
        self.machines["witness"].holdfast(*self.install_words("witness"))
        self.assertIn("p3 has only just started", self.cluster_command("primary", "wait"))

    def test_disabling_all_keys_reaches_the_other_instance(self):
        self.install()
        for key in self.pubkeys():
            self.machines["primary"].set_entry(key, "enabled", False)
        self.machines["primary"].stop("primary")
        self.machines["primary"].holdfast(*self.install_words("primary"), "--wait", "30s", code=None)
        self.assertEqual(self.attested(self.next_epoch()), set())

    def test_a_disabled_key_does_not_excuse_missing_keystores(self):
        self.install()
        machine, settings = self.machines["primary"], pathlib.Path(self.run_.path("proposers.toml"))
        settings.write_text(f'[keys."{self.pubkeys()[0]}"]\nenabled = false\n')
        machine.set_option("primary", "proposer-settings", str(settings))
        machine.set_option("primary", "keystores", self.make_directory("not-mounted"))
        self.assertIn("no keystore (*.json) in", machine.check(code=1))

    def test_check_finds_a_protector_that_would_not_restart(self):
        self.install()
        self.machines["witness"].check()
        self.machines["witness"].set_option("protector", "metrics-listne", "127.0.0.1:9")
        self.assertRegex(self.machines["witness"].check(code=1), "WRONG.*metrics-listne")

    def test_a_halted_key_does_not_delay_a_replacement(self):
        self.install()
        self.cluster_command("primary", "halt", self.pubkeys()[0])
        self.replace("secondary")
        self.machines["primary"].stop("primary", signal.SIGKILL)
        self.assertEqual(len(self.attested(self.next_epoch())), self.validators - 1)

    def test_a_removed_secondary_needs_no_action(self):
        self.install()
        self.machines["secondary"].stop("secondary")
        self.machines["primary"].set_option("primary", "expect-secondary", "no")
        self.restart("primary")
        self.attested(self.next_epoch())
        self.assertEqual(self.verdict("primary")["Action"], "none")

    def test_a_lone_survivor_is_no_single_machine(self):
        self.install()
        for name in ("secondary", "witness"):
            self.machines[name].end(signal.SIGKILL)
        clock.sleep(60)
        self.assertEqual(self.verdict("primary")["Failover"], "not known")

    def notified(self):
        receiver = Receiver()
        for name in BOTH:
            self.machines[name].set_option(name, "notify", [receiver.url])
        self.restart(*BOTH)
        self.begin_epoch()
        return lambda: [one for one in receiver.received if one["severity"] == "critical"]

    def test_maintenance_and_leaving_are_no_faults(self):
        self.install()
        critical = self.notified()
        self.instance("primary", "pause", "--for", "1h")
        self.machines["witness"].end(signal.SIGTERM)
        clock.sleep(90)
        self.machines["primary"].check()
        self.start("witness")
        self.instance("primary", "resume")
        self.keys("primary", "delete", "--all", "--to", self.run_.path("leaving"))
        clock.sleep(180)
        for name in BOTH:
            self.assertIn("All keys were deleted", self.machines[name].check())
        self.assertEqual(critical(), [])

    def test_each_halt_is_notified(self):
        self.install()
        critical = self.notified()
        for key in self.pubkeys()[:2]:
            self.cluster_command("primary", "halt", key)
            clock.sleep(240)
        self.assertEqual(len([one for one in critical() if one["code"] == "halted"]), 2)

    def test_pings_follow_the_duties(self):
        self.install()
        server = Server(PingHandler)
        server.paths, server.delay, server.status = [], 0, 200

        def pings_in_two_epochs():
            self.chain.time.wait_slot(self.chain.time.first_slot(self.next_epoch()) + 4)
            server.paths.clear()
            self.chain.time.wait_slot(self.chain.time.slot() + 16)
            return server.paths

        for name in BOTH:
            self.machines[name].set_option(name, "ping-url", server.url + PING_PATH)
        self.begin_epoch()
        self.restart("secondary", "primary")
        wait_until(lambda: server.paths, LONG, "the first ping")
        begun = self.begin_epoch()
        for server.delay, server.status in ((0, 200), (60, 200), (0, 404)):
            self.assertEqual(pings_in_two_epochs(), [PING_PATH] * 2)
        self.assert_all_included(begun)
        shown = "".join(self.machines[name].logs(10_000) + self.machines[name].check(code=None) + str(self.get(name, "/status")) for name in BOTH)
        self.assertIn("Cannot ping", shown)
        self.assertNotIn("a-secret-token", shown)
        self.cluster_command("primary", "halt", *self.pubkeys())
        self.assertEqual(pings_in_two_epochs(), [])
