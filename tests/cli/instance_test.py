"""The operator's commands for the pair: status, failover, failback, pause, resume, drill; against instances that the test plays."""
import json
import os
import pathlib
import signal
import subprocess
import threading
import time
import unittest

from fake_instance import FakeInstance, health, node, polled, protector, slot
from harness.cluster import program
from harness.processes import Run, wait_until


class InstanceTest(unittest.TestCase):
    def setUp(self):
        self.run_ = Run("cli-instance")
        self.addCleanup(self.run_.end)
        self.folder = self.run_.path("run")
        os.mkdir(self.folder)

    def fake(self, document=None, name="primary", **more):
        """On a socket where it is found, or without a name on a port."""
        made = FakeInstance(document, os.path.join(self.folder, name + ".sock") if name else None, **more)
        self.addCleanup(made.end)
        return made

    def environment(self):
        return {**os.environ, "HOLDFAST_RUN": self.folder}

    def holdfast(self, *words, code=0):
        """What it prints, on either."""
        done = subprocess.run([program("holdfast"), *map(str, words)], capture_output=True, text=True, timeout=60, check=False,
                              env=self.environment())
        self.assertEqual(done.returncode, code, f"{words}\n{done.stdout}{done.stderr}")
        return done.stdout + done.stderr


class Found(InstanceTest):
    def test_the_only_socket(self):
        fake = self.fake()
        self.holdfast("pause")
        self.assertEqual(fake.commands, [("application/json", {"command": "pause"})])

    def test_none(self):
        self.assertIn(f"no socket found in {self.folder}", self.holdfast("status", code=1))

    def test_more_than_one(self):
        first = self.fake()
        second = self.fake(name="secondary")
        said = self.holdfast("pause", code=2)
        self.assertIn(f"{first.path}, {second.path}", said)
        self.holdfast("pause", "--socket", second.path)
        self.assertEqual((len(first.commands), len(second.commands)), (0, 1))

    def test_other_files_do_not_count(self):
        with open(os.path.join(self.folder, "notes.sock"), "w", encoding="utf-8"):
            pass
        self.fake()
        self.holdfast("pause")

    def test_url(self):
        fake = self.fake(name=None)
        self.holdfast("resume", "--url", fake.url + "/")
        self.assertEqual(fake.commands[0][1], {"command": "resume"})

    def test_address_without_commands(self):
        fake = self.fake(name=None)
        fake.takes_commands = False
        self.assertIn("does not accept commands; use the instance's --control-listen address", self.holdfast("pause", "--url", fake.url, code=1))

    def test_dead_socket(self):
        self.fake().end()
        self.assertIn("nothing is listening on", self.holdfast("pause", code=1))

    def test_wrong_words(self):
        for words, sentence in ((["--url", "ftp://x"], "url: "), (["--url", "https://127.0.0.1:1"], "cluster: "),
                                (["--url", "http://a,http://b"], "url: this command accepts only one instance"),
                                (["--socket", "x", "--url", "http://a"], "url: give --socket or --url"), (["now"], "now")):
            self.assertIn(sentence, self.holdfast("pause", *words, code=2), words)
        self.assertIn("json: give --json or --watch", self.holdfast("status", "--json", "--watch", "--socket", "x", code=2))


class Report(InstanceTest):
    def test_invalid_dates_and_validators(self) -> None:
        empty, wrong = (pathlib.Path(self.run_.path(name)) for name in ("empty.txt", "wrong.txt"))
        empty.write_text("# nobody\n")
        wrong.write_text("12, 13\n0xab\n")
        for words, message in ((["--from", "2027-02-30"], "from: expected a date in UTC"),
                               (["--to", "2027-01-10"], "to: needs --from"),
                               (["--from", "2027-01-11", "--to", "2027-01-10"], "before --from"),
                               (["--from", "2027-01-11", "--epochs", "5"], "not both"),
                               (["--json", "--csv"], "cannot be combined"),
                               (["--svg", "12"], "always shows all validators"),
                               (["alice"], "expected a validator index"),
                               (["--validators-file", empty], "names no validator"),
                               (["--validators-file", wrong], "line 2")):
            with self.subTest(message):
                self.assertIn(message, self.holdfast("report", *words, code=2))


class Status(InstanceTest):
    def test_all_is_well(self):
        self.fake()
        said = self.holdfast("status", "--verbose")
        self.assertRegex(said, r"slot 97, epoch 3\n")
        self.assertRegex(said, r"primary +primary +on duty +YES +yes +yes .* 0\.5\.0 +responded in ")
        self.assertRegex(said, r"primary: active since [0-9: -]+: nobody else is on duty\n")
        self.assertRegex(said, r"p4 +yes +voting +3 primary +0\.8 ms")
        self.assertIn("4 of 4 available, 3 needed\n", said)
        self.assertRegex(said, r"http://node1:5052 +yes +96 +100 +Sim/v1\n")
        self.assertIn("256 of 256 validators are active; epoch 2: 256 of 256 attested here\n", said)
        self.assertRegex(said, r"\n96 +8 +8 +904 ms +910 ms +915 ms\n")
        self.assertIn("restart: safe now: the secondary is ready\n", said)
        self.assertIn("starting -> on duty: nobody else was on duty\n", said)
        self.assertNotIn("!", said)
        self.assertNotIn("\x1b", said)

    def test_secondary_shows_the_primary_it_polls(self):
        self.fake(health("secondary", "standby", rules_state="armed", reason="the primary is on duty and well"), name="secondary",
                  peer=polled(health()), failback_at="2026-11-21T10:20:00.000Z")
        said = self.holdfast("status", "--verbose")
        self.assertRegex(said, r"secondary +secondary +standing by +- +yes +yes ")
        self.assertRegex(said, r"primary +primary +on duty +YES .*polled by secondary: responded\n")
        self.assertRegex(said, "failback to the primary at [0-9- ]*10:20:00\n")

    def test_a_primary_that_is_gone_is_not_shown_on_duty(self):
        gone = {"outcome": "refused", "performs": False, "sentence": "no connection: connection refused"}
        self.fake(health("secondary", rules_state="on_duty"), name="secondary", peer=polled(health(), last_poll=gone))
        said = self.holdfast("status", "--verbose")
        self.assertRegex(said, r"primary +primary +\? +\? .*polled by secondary: connection failed\n")
        self.assertNotIn("the protectors:", said)

    def test_each_slot_once(self):
        self.fake(recent=[slot(96, adopted=True, decided_ms=None), slot(96, attested=0, only_decided=True), slot(95),
                          slot(94, adopted=True, decided_ms=None), slot(93), slot(93, adopted=True, attested=3)])
        said = self.holdfast("status", "--verbose")
        self.assertRegex(said, r"\n96 +8 +- +904 ms .* decided, off duty; adopted\n95 +8 +8 +904 ms +910 ms +915 ms\n"
                               r"94 +8 +8 +- +910 ms +915 ms +adopted\n93 +8 +8 +904 ms +910 ms +915 ms +adopted\n\n")

    def test_a_block_that_the_other_instance_recorded_is_explained(self):
        self.fake(other_duties=[{"slot": number, "duty": "block-proposal", "due": 1, "done": 0, "missed": {reason: 1},
                                 "missed_details": {reason: "0 approved"}}
                                for number, reason in (("96", "already_recorded"), ("95", "refused"))])
        self.assertRegex(self.holdfast("status", "--verbose"), r"\n96 +block-proposal .* missed 1: 0 approved; already_recorded: .*check that it is in the chain\n"
                                                  r"95 +block-proposal .* missed 1: 0 approved\n")

    def test_keys_that_are_silent_are_active_all_the_same(self):
        watched = {"name": "doppelganger", "ok": True, "since": "2026-11-21T10:01:00.000Z", "detail": "2 keys are watched"}
        self.fake(health(checks=[watched]), validators={"known": 256, "active": 254, "held_back": 2})
        self.assertIn("\n256 of 256 validators are active, 2 of them not signing;", self.holdfast("status", "--verbose"))

    def test_the_wait_of_a_standby_is_not_called_not_signing(self):
        self.fake(health(state="standby"), validators={"known": 256, "active": 254, "held_back": 2},
                  other={"instance": "other", "answers": True, "on_duty": True, "ready": True})
        self.assertIn("\n256 of 256 validators are active, and this standby cannot take over 2 of them yet;",
                      self.holdfast("status", "--verbose"))

    def test_halted_keys_are_counted_and_named(self):
        key = "0x" + "ab" * 48
        self.fake().not_signing = {"count": 3, "halted": 2, "first_halted": [{"pubkey": key, "suspended": "halted"}]}
        self.assertIn("\n256 of 256 validators are active on the chain, 2 of them blocked and 1 not signing yet; epoch 2: ",
                      self.holdfast("status", "--verbose"))
        self.assertIn(f"\n! {key}: halted\n! and 1 more;", self.holdfast("status"))

    def test_what_is_wrong_is_said(self):
        bad_check = {"name": "beacon_nodes", "ok": False, "since": "2026-11-21T10:01:00.000Z", "detail": "1 of 3 fit, 2 needed"}
        silent = {"outcome": "silent", "performs": False, "sentence": "no answer within 400 ms"}
        self.fake(health("secondary", "standby", healthy=False, ready=False, why_not_ready="not armed", paused=True,
                         checks=[bad_check]),
                  peer=polled(None, last_poll=silent, differences=["validator keys: 100 here, 101 at the primary"]),
                  protectors={"quorum": 3, "members": [protector("p1", votes=False), protector("p2")]},
                  beacon_nodes={"threshold": 2, "nodes": [node("n1", fit=False, detail="80 slots behind")]},
                  recent=[slot(96, attested=6, missed={"no_quorum": 2}, missed_details={"no_quorum": "3 have said no"}),
                          slot(95, attested=0, only_decided=True)],
                  restart={"safe_now": False, "sentence": "not now: a proposal is due in slot 98"})
        said = self.holdfast("status", "--verbose")
        for sentence in ("No verdict: the instance's status has none", "! beacon_nodes: 1 of 3 fit, 2 needed",
                         "connection refused", "1 of 2 available, 3 needed",
                         "NO: syncing", "80 slots behind", "0 of 1 synced, 2 needed", "missed 2: 3 have said no",
                         "decided, off duty", "restart: not now: a proposal is due in slot 98"):
            self.assertIn(sentence, said)

    def test_a_protector_that_does_not_vote_is_named(self):
        rejoined = protector("p3", votes=False, reachable=True, state="rejoining", detail="it votes above target epoch 10")
        stale = protector("p4", votes=False, reachable=True, state="stale", detail="it must rejoin")
        self.fake(protectors={"quorum": 3, "members": [
            protector("p1"), protector("p2"), {**rejoined, "attests_from": "2026-11-21T10:20:31.000Z", "proposes_from": None}, stale]})
        said = self.holdfast("status", "--verbose")
        self.assertRegex(said, r"\np3 +NO +rejoining .* it votes above target epoch 10\n")
        self.assertRegex(said, r"\np4 +NO +stale .* it must rejoin\n")
        self.assertIn("2 of 4 available, 3 needed\n", said)

    def test_what_is_wanted_is_no_fault(self):
        stands_by = {"outcome": "answered", "performs": False, "sentence": "primary is standby"}
        self.fake(health("secondary"), peer=polled(health(state="standby", on_duty=False), last_poll=stands_by,
                                                   accepted_differences=["version: 2 here, 1 at the primary"]))
        said = self.holdfast("status", "--verbose")
        self.assertIn("\n- configuration differs (accepted): version: 2 here, 1 at the primary\n", said)
        self.assertNotIn("!", said)

    def test_the_verdict_and_the_problems_come_from_the_instance(self):
        verdict = {"signing_text": "NO: why", "duties_text": "0 of 8", "failover_text": "PAUSED", "action": "Repair it."}
        problems = [{"severity": "critical", "what": "broken", "since": "10:01:00", "detail": "1 of 3", "advice": "Repair it."},
                    {"severity": "info", "what": "Paused", "detail": "until 12:00:00", "advice": "Resume."}]
        self.fake(verdict=verdict, problems=problems)
        said = self.holdfast("status")
        self.assertEqual(said.splitlines()[:4], ["Signing:   NO: why", "On chain:  0 of 8", "Failover:  PAUSED", "Action:    Repair it."])
        self.assertIn("\n! broken, since 10:01:00: 1 of 3\n- Paused: until 12:00:00\n\nrestart: safe now", said)
        self.assertNotIn("PROTECTOR", said)

    def test_a_release_before_0_5_0_gets_no_verdict(self):
        document = health("primary", "on_duty")
        document["configuration"] = document["configuration"] | {"version": "0.4.0", "build": "8e54cab"}
        self.fake(document)
        self.assertIn("runs Holdfast 0.4.0, which this release refuses: upgrade it to 0.5.0 first", self.holdfast("status"))

    def test_an_alarm_is_shown(self):
        self.fake(health("secondary", "standby", paused=True), alarm="NOBODY IS ON DUTY since 10:00")
        self.assertIn("\n! NOBODY IS ON DUTY since 10:00\n", self.holdfast("status"))

    def test_less_than_expected_is_shown_as_far_as_it_goes(self):
        fake = self.fake()
        fake.more = {"protectors": [1, "x"], "beacon_nodes": None, "recent": {"a": 1}, "changes": "none", "peer": 5, "slot": {},
                     "validators": [], "restart": "?"}
        self.assertRegex(self.holdfast("status"), r"primary +primary +on duty")
        fake.more = {"protectors": {"quorum": -1, "members": [1, {"name": []}]}, "recent": [None, {"missed_details": 3}],
                     "peer": {"health": {"role": 1}, "differences": {}, "last_poll": 3}}
        self.assertRegex(self.holdfast("status"), r"primary +primary +on duty")

    def test_what_an_instance_says_does_not_move_the_cursor(self):
        self.fake(health(reason="\x1b[2Jgone\rover"))
        said = self.holdfast("status")
        self.assertIn("?[2Jgone?over", said)
        self.assertNotIn("\x1b", said)

    def test_garbage(self):
        fake = self.fake()
        fake.garbage = "<html>"
        self.holdfast("status", code=1)
        fake.garbage = "[" * 100_000
        self.holdfast("status", code=1)

    def test_json_is_the_instances_own(self):
        fake = self.fake()
        self.assertEqual(json.loads(self.holdfast("status", "--json")), {**fake.health, **fake.more})

    def test_both_instances(self):
        primary = self.fake(name=None)
        secondary = self.fake(health("secondary", "standby", rules_state="armed"), name=None, peer=polled(health()))
        said = self.holdfast("status", "--url", primary.url, "--url", secondary.url)
        self.assertEqual(said.count("polled by"), 0)
        self.assertRegex(said, r"\nprimary +primary +on duty .*\nsecondary +secondary +standing by ")
        primary.end()
        said = self.holdfast("status", "--url", f"{primary.url},{secondary.url}")
        self.assertIn(f"no response: {primary.url}", said)
        self.assertRegex(said, r"secondary +secondary +standing by ")
        secondary.end()
        self.holdfast("status", "--url", f"{primary.url},{secondary.url}", code=1)

    def test_watch_survives_the_instance(self):
        fake = self.fake()
        path = self.run_.path("watch.txt")
        with open(path, "w", encoding="utf-8") as out:
            watch = subprocess.Popen([program("holdfast"), "status", "--watch"], stdout=out, stderr=out, env=self.environment())

        self.addCleanup(watch.wait, 10)
        self.addCleanup(watch.send_signal, signal.SIGTERM)

        def said():
            with open(path, encoding="utf-8") as file:
                return file.read()
        wait_until(lambda: "responded in" in said(), 20, "first look")
        fake.end()
        wait_until(lambda: "NO RESPONSE for" in said(), 20, "its silence")
        self.assertIn("! showing its last known status, from", said())
        self.assertIsNone(watch.poll())
        before = len(said())
        self.fake(health(reason="it is back"))
        wait_until(lambda: "it is back" in said()[before:], 20, "its return")


class Handovers(InstanceTest):
    """The fake changes its state after some polls."""

    def script(self, fake, *states):
        """Each of `states` for two polls, from the command on; the last one stays."""
        begun = []

        def on_command(_):
            begun.append(fake.polls)
            return 200, "the primary finishes its duties, then the secondary takes duty"

        def on_poll(_):
            if begun:
                fake.set(**states[min((fake.polls - begun[0] - 1) // 2, len(states) - 1)])
        fake.on_command = on_command
        fake.on_poll = on_poll

    def test_failover_at_the_primary(self):
        fake = self.fake()
        draining = {"state": "draining", "rules_state": "draining", "reason": "the duties of slot 97"}
        self.script(fake, draining, {**draining, "drained": True, "on_duty": False, "reason": "waiting for the secondary"},
                    {"state": "fenced", "rules_state": "standby", "on_duty": False, "drained": False,
                     "reason": "secondary is on duty in generation 4"})
        said = self.holdfast("failover")
        self.assertEqual(fake.commands[0][1], {"command": "failover"})
        lines = [line.split("s  ", 1)[1] for line in said.splitlines()]
        self.assertEqual(lines, ["primary is on duty: nobody else is on duty", "the primary finishes its duties, then the secondary takes duty",
                                 "primary is handing over: the duties of slot 97", "primary is handing over: waiting for the secondary",
                                 "primary is standing by: secondary is on duty in generation 4", "done: primary is off duty"])
        self.assertRegex(said, r"^[0-9:]{8}  \+0\.\d s  ")

    def test_failover_waits_until_the_primary_sees_the_secondary_ready(self):
        fake = self.fake()
        others = iter([None, {"instance": "secondary", "ready": False}, {"instance": "secondary", "ready": True}])
        fake.on_status = lambda _: fake.more.update(other=next(others))
        self.script(fake, {"state": "standby", "rules_state": "standby", "on_duty": False})
        said = self.holdfast("failover")
        self.assertEqual(fake.asked[:4], ["/healthz", "/status", "/status", "/status"])
        self.assertEqual(said.count("waiting for the secondary to be ready\n"), 1)
        self.assertIn("done: primary is off duty", said)

    def test_failover_is_sent_although_the_status_hangs(self):
        fake = self.fake()
        released = threading.Event()
        self.addCleanup(released.set)
        fake.on_status = lambda _: released.wait()
        self.script(fake, {"state": "standby", "rules_state": "standby", "on_duty": False})
        self.assertIn("done: primary is off duty", self.holdfast("failover", "--wait", "8s"))

    def test_failover_without_a_ready_secondary_shows_the_refusal(self):
        fake = self.fake(other=None)
        fake.on_command = lambda _: (409, "no other instance is ready to take over")
        self.assertIn("no other instance is ready to take over\n", self.holdfast("failover", "--wait", "1s", code=1))
        self.assertEqual(len(fake.commands), 1)

    def test_failover_that_is_given_up(self):
        fake = self.fake()
        self.script(fake, {"state": "draining", "rules_state": "draining"},
                    {"state": "on_duty", "since": "2026-11-21T10:00:09.000Z", "reason": "the secondary did not come"})
        self.assertIn("the handover was abandoned: primary is", self.holdfast("failover", code=1))

    def test_failover_at_the_secondary(self):
        fake = self.fake(health("secondary", "standby", rules_state="armed"))
        self.script(fake, {"rules_state": "taking_over", "state": "standby"},
                    {"state": "on_duty", "rules_state": "on_duty", "on_duty": True, "generation": "4"})
        self.assertIn("done: secondary is on duty\n", self.holdfast("failover"))

    def test_by_force(self):
        fake = self.fake(health("secondary", "standby", rules_state="armed"))
        self.script(fake, {"state": "on_duty", "rules_state": "on_duty", "on_duty": True})
        self.holdfast("failover", "--force")
        self.assertEqual(fake.commands[0][1], {"command": "force-failover"})

    def test_failback(self):
        for role, states, flag, sent in (
                ("primary", {"state": "on_duty", "rules_state": "on_duty", "on_duty": True}, [], "failback"),
                ("secondary", {"state": "standby", "rules_state": "standby", "on_duty": False}, ["--force"], "force-failback")):
            fake = self.fake(health(role, "standby" if role == "primary" else "on_duty"))
            self.script(fake, states)
            self.holdfast("failback", *flag)
            self.assertEqual(fake.commands[0][1], {"command": sent})
            fake.end()
            os.unlink(fake.path)

    def test_refused(self):
        fake = self.fake()
        fake.on_command = lambda _: (409, "the secondary is not ready: it is paused")
        said = self.holdfast("failover", code=1)
        self.assertIn("holdfast failover: the secondary is not ready: it is paused\n", said)

    def test_not_in_time(self):
        fake = self.fake(health("secondary", "standby", rules_state="armed"), peer=polled(health()))
        said = self.holdfast("failover", "--wait", "500ms", code=1)
        self.assertIn("the handover did not finish within 500ms; secondary is standing by: ", said)
        self.assertIn("; primary is on_duty. It may still finish", said)
        self.holdfast("failover", "--wait", "0s")  # would exit with 1 if it waited
        self.assertEqual(len(fake.commands), 2)

    def test_instance_that_is_away_for_a_moment(self):
        fake = self.fake(health("secondary", "standby", rules_state="armed"))
        again = []

        def leave(_):
            fake.end(cut=False)
            again.append(self.fake(health("secondary", "on_duty", generation="9")))
            return 200, "the secondary takes duty now"
        fake.on_command = leave
        self.assertIn("done: secondary is on duty", self.holdfast("failover", "--force"))

    def test_switches(self):
        fake = self.fake()
        self.assertEqual(self.holdfast("pause"), "as you wish\n")
        self.assertEqual(self.holdfast("resume"), "as you wish\n")
        self.assertEqual([command["command"] for _, command in fake.commands], ["pause", "resume"])

    def test_for_programs(self):
        fake = self.fake()
        done = {"done": True, "message": "as you wish"}
        self.assertEqual(json.loads(self.holdfast("pause", "--json")), done)
        self.assertEqual(json.loads(self.holdfast("failover", "--json", "--wait", "0s")), done)
        fake.on_command = lambda _: (409, "nobody is ready")
        self.assertEqual(json.loads(self.holdfast("failover", "--json", code=1)), {"done": False, "message": "nobody is ready"})

    def test_a_pause_with_an_end(self):
        fake = self.fake()
        self.holdfast("pause", "--for", "2h")
        self.assertEqual([command for _, command in fake.commands], [{"command": "pause", "seconds": 7200}])
        self.assertIn("for: '2d' is not a duration such as", self.holdfast("pause", "--for", "2d", code=2))


class Drill(InstanceTest):
    def line(self, number, same=True, note=""):
        vote = {"head": "0x" + 32 * "ab", "source": "1:0x", "target": "2:0x", "decided_ms": 904.0, "due": 8}
        return {"slot": str(number), "ours": vote, "primary": {**vote, "attested": 8}, "same": same, "note": note}

    def secondary(self, *lines):
        fake = self.fake(health("secondary", "standby", rules_state="armed"))
        fake.drill = lines
        return fake

    def test_the_same(self):
        fake = self.secondary(self.line(97), self.line(98), {"done": True, "slots": 2, "same": 2})
        said = self.holdfast("drill", "--slots", 2)
        self.assertIn("/v1/drill?slots=2", fake.asked)
        self.assertIn("1/2  slot 97  same       here 0xababababab at 904 ms, 8 duties; primary 0xababababab at 904 ms, 8 duties, "
                      "8 attested\n", said)
        self.assertTrue(said.endswith("2 of 2 slots match the primary\n"), said)

    def test_for_programs(self):
        lines = [self.line(97), {"done": True, "slots": 1, "same": 1}]
        self.secondary(*lines)
        self.assertEqual([json.loads(line) for line in self.holdfast("drill", "--slots", 1, "--json").splitlines()], lines)

    def test_not_the_same(self):
        self.secondary(self.line(97), self.line(98, same=False, note="another vote than the primary's"),
                       {"done": True, "slots": 2, "same": 1})
        said = self.holdfast("drill", "--slots", 2, code=1)
        self.assertIn("2/2  slot 98  DIFFERENT", said)
        self.assertIn("; another vote than the primary's\n", said)
        self.assertIn("1 of 2 slots", said)

    def test_slots_without_a_comparison_do_not_count(self):
        empty = {"slot": "96", "same": True, "note": "no duty in this slot"}
        fake = self.secondary(empty, {"done": True, "slots": 1, "same": 1})
        self.assertIn("nothing was compared", self.holdfast("drill", "--slots", 1, code=1))
        fake.drill = [empty, self.line(97), {"done": True, "slots": 2, "same": 2}]
        self.assertRegex(self.holdfast("drill", "--slots", 1), "(?s)slot 96  skipped.*1 of 1 slots match")

    def test_ends_early(self):
        self.secondary(self.line(97))
        self.assertIn("ended the drill after 1 of 2 slots", self.holdfast("drill", "--slots", 2, code=1))

    def test_refused(self):
        self.fake()
        self.assertIn("holdfast drill: a drill is for the secondary\n", self.holdfast("drill", code=1))

    def test_garbage(self):
        self.secondary("nonsense", "[" * 10_000)
        self.assertIn("cannot parse a line of the response", self.holdfast("drill", "--slots", 2, code=1))

    def test_too_many(self):
        self.fake()
        self.assertIn("slots: ", self.holdfast("drill", "--slots", 5000, code=2))


if __name__ == "__main__":
    unittest.main()
