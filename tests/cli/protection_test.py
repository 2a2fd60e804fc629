"""`holdfast protection` against running protectors."""
import json
import os
import shutil
import signal
import unittest

from harness import clock, http_json
from harness.cluster import program
from harness.http_server import Handler, Server
from harness.processes import run_program, wait_until
from harness.rig import RunTest
from tool import CHAIN_ROOT, EPOCH, Cluster, interchange, key, marks_of, root, write_json

PARTLY = 3
OTHER_CHAIN = "0x" + 32 * "12"


class ProtectionTest(RunTest):
    def cluster(self, name="home", **how):
        return Cluster(self.run_, name, **how).start().wait_voting().declare_complete()

    def file(self, value, name="in.json"):
        return write_json(self.run_.path(name), value)

    def exported(self, cluster, *words, code=0):
        path = self.run_.path("out.json")
        cluster.declare_complete(code)
        cluster.protection("export", "--while-signing", path, "--overwrite", *words, code=code)
        with open(path, encoding="utf-8") as file:
            return marks_of(file.read())


class Files(ProtectionTest):
    def test_there_and_back_on_all_members(self):
        cluster = self.cluster()
        said = cluster.protection("import", self.file(interchange({1: (10, 20, 30), 2: (11, 21, 31)})))
        self.assertIn("2 validators", said)
        for name in cluster.names:
            self.assertRegex(said, rf"{name} +yes +2 validators changed")
        self.assertEqual(self.exported(cluster), {key(1): (10, 20, 30), key(2): (11, 21, 31)})
        self.assertEqual(os.stat(self.run_.path("out.json")).st_mode & 0o777, 0o600)

    def test_an_import_counts_as_missing_history_until_it_is_declared_complete(self):
        cluster = self.cluster(members=1, quorum=1, tls=False)
        cluster.protection("import", self.file(interchange({1: (10, 20, 30), 2: (11, 21, 31)})))
        self.assertIn("--nothing-missing", cluster.protection("complete", key(1), code=2))
        self.assertIn("or --all", cluster.protection("complete", "--nothing-missing", code=2))
        self.assertIn("bounds ended: 1", cluster.protection("complete", key(1), "--nothing-missing"))
        marks = marks_of(cluster.protection("export", "--while-signing", "-"))
        self.assertEqual(marks[key(1)], (10, 20, 30))
        source, target, slot = marks[key(2)]
        self.assertGreaterEqual(target, EPOCH)
        self.assertEqual((source, slot // 32), (target - 1, target))

    def test_only_upwards_and_again_changes_nothing(self):
        cluster = self.cluster(members=1, quorum=1, tls=False)
        cluster.protection("import", self.file(interchange({1: (10, 20, 30)})))
        self.assertIn("1 validator changed", cluster.protection("import", self.file(interchange({1: (5, 25, 7)}))))
        self.assertEqual(self.exported(cluster), {key(1): (10, 25, 30)})
        self.assertIn("0 validators changed", cluster.protection("import", self.file(interchange({1: (9, 19, 29)}))))
        self.assertEqual(self.exported(cluster), {key(1): (10, 25, 30)})

    def test_a_wrong_file_reaches_nobody(self):
        cluster = self.cluster(members=1, quorum=1, tls=False)
        half = interchange({1: (10, 20, 30), 2: (1, 2, 3)})
        half["data"][1]["pubkey"] = "0x12"
        self.assertIn("nothing was changed", cluster.protection("import", self.file(half), code=2))
        said = cluster.protection("import", self.file(interchange({1: (1, 2, 3)}, OTHER_CHAIN)), code=2)
        self.assertIn("for another chain", said)
        old = interchange({1: (1, 2, 3)})
        old["metadata"]["interchange_format_version"] = "4"
        self.assertIn("version", cluster.protection("import", self.file(old), code=2))
        huge = self.file(0, "huge.json")
        os.truncate(huge, 20 << 30)  # sparse
        self.assertRegex(cluster.protection("import", huge, code=2), "huge.json: .*nothing was changed")
        self.assertIn("nix.json", cluster.protection("import", self.run_.path("nix.json"), code=2))
        self.assertEqual(self.exported(cluster), {})

    def test_a_vote_of_the_future_wants_a_word(self):
        cluster = self.cluster(members=1, quorum=1, tls=False)
        ahead = interchange({1: (0, 1021220, 3), 2: (EPOCH - 1, EPOCH + 1, 3)})
        said = cluster.protection("import", self.file(ahead), code=2)
        self.assertIn(f"{key(1)} has an attestation for epoch 1021220: it would not attest for about", said)
        self.assertNotIn(key(2), said)
        self.assertIn("--allow-future", said)
        said = cluster.protection("import", self.file(interchange({1: (1021220, 5, 3)}), "other.json"), code=2)
        self.assertIn(f"{key(1)} has an attestation for epoch 1021220", said)
        self.assertEqual(self.exported(cluster), {})
        cluster.protection("import", self.file(ahead), "--allow-future")
        self.assertEqual(self.exported(cluster)[key(1)], (0, 1021220, 3))

    def test_a_vote_of_this_evening_is_taken_and_named(self):
        cluster = self.cluster(members=1, quorum=1, tls=False)
        said = cluster.protection("import", self.file(interchange({1: (EPOCH, EPOCH + 1000, 3)})), code=None)
        self.assertIn(f"warning: {key(1)} has an attestation for epoch {EPOCH + 1000}: it would not attest for about 9 hours", said)
        self.assertEqual(self.exported(cluster)[key(1)], (EPOCH, EPOCH + 1000, 3))

    def test_who_has_it_and_who_has_not(self):
        cluster = self.cluster()
        path = self.file(interchange({1: (10, 20, 30)}))
        cluster.stop("p4")
        said = cluster.protection("import", path, code=PARTLY)
        self.assertRegex(said, r"p1 +yes")
        self.assertRegex(said, r"p4 +NO +.*127\.0\.0\.1")
        self.assertIn("Run this again", said)
        cluster.stop("p3")
        report = json.loads(cluster.protection("import", path, "--json", code=1))
        self.assertFalse(report["complete"])
        self.assertEqual([(each["member"], each["done"]) for each in report["members"]],
                         [("p1", True), ("p2", True), ("p3", False), ("p4", False)])
        cluster.start("p3", "p4", how=()).wait_voting()
        said = json.loads(cluster.protection("import", path, "--json"))
        self.assertTrue(said["complete"])
        self.assertEqual(said["validators"], 1)

    def test_a_member_that_comes_back_meanwhile_gets_it(self):
        cluster = self.cluster()
        cluster.stop("p4")
        path = self.file(interchange({1: (10, 20, 30)}))
        command = self.run_.start("import", [*import_words(cluster, path), "--wait", "60s"])
        clock.sleep(0.3)  # the other members have answered; without the wait it would end now
        self.assertTrue(command.running)
        cluster.start("p4", how=())
        self.assertEqual(command.wait(), 0)
        self.assertRegex(command.out(), r"p4 +yes ")
        self.assertRegex(cluster.processes["p4"].printed(), "Imported slashing-protection data for 1 validator")

    def test_an_export_is_the_highest_of_all_and_never_lacks_what_was_approved(self):
        cluster = self.cluster()
        cluster.protection("import", self.file(interchange({1: (10, 20, 30)})))
        cluster.import_without("p1", self.file(interchange({1: (11, 19, 31), 2: (1, 2, 3)})))
        cluster.stop("p4")
        # p1 has 10, 20, 30; the others that answer have 11, 20, 31.
        self.assertEqual(self.exported(cluster, code=PARTLY), {key(1): (11, 20, 31), key(2): (1, 2, 3)})
        cluster.stop("p3", "p2")
        path = self.run_.path("few.json")
        self.assertIn("at least 2 of 4", cluster.protection("export", "--while-signing", path, code=1))
        self.assertFalse(os.path.exists(path))
        self.assertIn("may lack", cluster.protection("export", "--while-signing", path, "--allow-partial", code=1))
        with open(path, encoding="utf-8") as file:
            self.assertEqual(marks_of(file.read()), {key(1): (10, 20, 30)})

    def test_an_export_of_validators_that_leave(self):
        cluster = self.cluster(members=1, quorum=1, tls=False)
        cluster.protection("import", self.file(interchange({1: (10, 20, 30), 2: (11, 21, 31), 3: (1, 2, 3)})))
        leaving = self.run_.path("leaving.txt")
        with open(leaving, "w", encoding="utf-8") as file:
            file.write(f"{key(1)}\n{key(3)}\n")
        self.assertEqual(self.exported(cluster, "--keys", leaving), {key(1): (10, 20, 30), key(3): (1, 2, 3)})
        with open(leaving, "a", encoding="utf-8") as file:
            file.write(f"{key(9)}\n")
        path = self.run_.path("none.json")
        self.assertIn(f"including {key(9)}; nothing was written", cluster.protection("export", "--while-signing", path, "--keys", leaving, code=1))
        self.assertFalse(os.path.exists(path))

    def test_no_file_is_overwritten_unless_told_to(self):
        cluster = self.cluster(members=1, quorum=1, tls=False)
        path = self.file({}, "mine.json")
        self.assertIn("--overwrite", cluster.protection("export", "--while-signing", path, code=2))
        with open(path, encoding="utf-8") as file:
            self.assertEqual(file.read(), "{}")
        self.assertEqual(marks_of(cluster.protection("export", "--while-signing", "-")), {})


class Status(ProtectionTest):
    def test_all_is_well(self):
        cluster = self.cluster()
        said = cluster.protection("status")
        self.assertIn("No problems found", said)
        for name in cluster.names:
            self.assertRegex(said, rf"{name} +voting +\d+\.\d+\.\d+\+\S+ +0 +0 +0 +1\.\d+ +\d+ days +[\d.]+ ms")
        report = cluster.status(code=0)
        self.assertEqual(report["problems"], [])
        self.assertEqual(report["members"][0]["status"]["node"], "p1")

    def test_problems_in_words(self):
        cluster = self.cluster()
        cluster.stop("p2")
        said = cluster.protection("status", code=PARTLY)
        self.assertRegex(said, r"p2 +NO RESPONSE")
        self.assertIn("! p2: ", said)
        self.assertIn("! no other protector may be stopped until p2 is available again", said)
        cluster.stop("p3")
        said = cluster.protection("status", code=1)
        self.assertIn("only 2 protectors are available, and 3 are needed: nothing can be signed", said)

    def test_a_member_that_has_rejoined_does_not_count(self):
        cluster = self.cluster()
        cluster.stop("p4")
        shutil.rmtree(self.run_.path("home-p4-data"))
        cluster.start("p4", how=("--rejoin",))
        wait_until(lambda: cluster.states()["p4"] == "rejoining", 30, "p4 has rejoined")
        said = cluster.protection("status", code=PARTLY)
        self.assertRegex(said, r"! no other protector may be stopped before [0-9- ]*\d\d:\d\d:\d\d")
        cluster.stop("p3")
        said = cluster.protection("status", code=1)
        # The quorum is back when p4 votes, though p3 isn't.
        self.assertRegex(said, r"! only 2 protectors are available, and 3 are needed: nothing can be signed before [0-9- ]*\d\d:\d\d:\d\d")

    def test_wait_until_they_vote(self):
        cluster = self.cluster()
        cluster.stop("p4")
        self.assertIn("not all protectors are available: p4: ", cluster.protection("wait", code=1))
        self.assertIn("The named protectors are available.", cluster.protection("wait", "p1", "p2"))
        self.assertIn("'p9' is not a protector of this cluster", cluster.protection("wait", "p9", code=2))
        cluster.start("p4", how=())
        self.assertIn("All protectors are available.", cluster.protection("wait", wait="30s"))

    def test_status_waits_if_told_to(self):
        cluster = self.cluster()
        cluster.stop("p4")
        words = [program("holdfast"), "protection", "status", "--cluster", cluster.file("admin"), "--wait", "60s"]
        command = self.run_.start("status", words)
        clock.sleep(0.3)  # the other members have answered; without the wait it would end now
        self.assertTrue(command.running)
        cluster.start("p4", how=())
        command.wait()
        self.assertNotIn("NO RESPONSE", command.out())

    def test_the_only_operator_of_the_standard_cluster(self):
        cluster = self.cluster(members=1, quorum=1)
        done = run_program([program("holdfast"), "protection", "status"], env={**os.environ, "HOLDFAST_CLUSTER": cluster.file("admin")})
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertIn("No problems found", done.stdout)

    def test_a_member_that_missed_an_import(self):
        cluster = self.cluster()
        cluster.import_without("p4", self.file(interchange({1: (10, 20, 30)})))
        self.assertIn("! p4 knows 0 validators, but another protector knows 1; if it missed an import, repeat the import",
                      cluster.protection("status", code=PARTLY))

    def test_a_certificate_that_ends_soon(self):
        cluster = self.cluster(members=1, quorum=1, more=("--days", "20"))
        self.assertRegex(cluster.protection("status", code=PARTLY), r"p1: its certificate expires in (19|20) days; run `holdfast setup renew")

    def test_addresses_that_are_mixed_up(self):
        cluster = self.cluster(members=2, quorum=2, tls=False)
        with open(cluster.path("cluster.toml"), encoding="utf-8") as file:
            text = file.read()
        one, two = cluster.urls["p1"], cluster.urls["p2"]
        with open(cluster.path("cluster.toml"), "w", encoding="utf-8") as file:
            file.write(text.replace(one, "one").replace(two, one).replace("one", two))
        self.assertIn("this address belongs to protector 'p2'", cluster.protection("status", code=1))
        self.assertIn("this address belongs to protector 'p2'", cluster.protection("enrol", key(1), code=1))
        self.assertIn("this address belongs to protector 'p2'", cluster.protection("check", code=1))
        self.assertIn("this address belongs to protector 'p2'", cluster.protection("export", "--while-signing", self.run_.path("out.json"), code=1))
        self.assertFalse(os.path.exists(self.run_.path("out.json")))

    def test_another_cluster(self):
        cluster = self.cluster(members=1, quorum=1, tls=False)
        with open(cluster.path("cluster.toml"), encoding="utf-8") as file:
            text = file.read()
        with open(cluster.path("cluster.toml"), "w", encoding="utf-8") as file:
            file.write(text.replace('mode = "fenced"', 'mode = "shared"'))
        self.assertIn("another cluster", cluster.protection("status", code=1))
        self.assertIn("another cluster", cluster.protection("import", self.file(interchange({1: (1, 2, 3)})), code=1))


class RealTls(ProtectionTest):
    simulated = False

    def test_a_certificate_that_does_not_fit(self):
        cluster = self.cluster()
        other = Cluster(self.run_, "other")
        for name in ("admin.pem", "admin.key"):
            shutil.copy(other.path("admin", name), cluster.path("admin"))
        said = cluster.protection("status", code=1)
        self.assertIn("the state of those protectors is unknown", said)
        self.assertNotIn("nothing can be signed", said)

    def test_a_certificate_without_its_key(self):
        cluster = self.cluster()
        other = Cluster(self.run_, "other")
        shutil.copy(other.path("p2", "p2.pem"), cluster.path("p2"))
        cluster.processes["p2"].signal(signal.SIGHUP)
        wait_until(lambda: "would fail to restart" in cluster.protection("status", code=None), 20, "the bad certificate is named")


class Keys(ProtectionTest):
    def vote(self, cluster, number, target=EPOCH):
        """What p1 says to a vote on plain HTTP."""
        head = {"cluster": self.cluster_id(cluster), "instance": "primary", "generation": "0",
                "genesis_validators_root": CHAIN_ROOT}
        message = {"pubkey": key(number), "signing_root": root(target), "source_epoch": str(target - 1),
                   "target_epoch": str(target)}
        answer = http_json.post(cluster.urls["p1"] + "/v1/attestations", {**head, "messages": [message]})
        return answer["verdicts"][0]

    @staticmethod
    def cluster_id(cluster):
        return cluster.status()["members"][0]["status"]["cluster"]

    def test_halt_and_lift(self):
        cluster = self.cluster(members=1, quorum=1, tls=False, more=("--mode", "shared"))
        self.assertEqual(self.vote(cluster, 1, EPOCH - 1)["verdict"], "approved")
        self.assertIn("1 newly halted", cluster.protection("halt", key(1)))
        refused = self.vote(cluster, 1)
        self.assertEqual(refused["verdict"], "refused")
        self.assertIn("halted", refused["reason"])
        self.assertIn("1 validator is halted", cluster.protection("status", code=PARTLY))
        self.assertIn("0 newly halted", cluster.protection("halt", key(1)))
        self.assertRegex(cluster.protection("lift", f"{key(1)[:8]}..{key(1)[-4:]}", code=2),
                         "is an abbreviated public key.*`holdfast protection halts` lists the halted keys in full")
        self.assertRegex(cluster.protection("lift", key(1)), r"(?s)1 no longer halted.*resumes after two epochs")
        self.assertIn("records may be missing", self.vote(cluster, 1)["reason"])
        cluster.declare_complete()
        self.assertEqual(self.vote(cluster, 1)["verdict"], "approved")

    def test_a_halt_that_not_all_members_have(self):
        cluster = self.cluster()
        cluster.stop("p4")
        self.assertIn("A quorum has halted these", cluster.protection("halt", key(1), code=PARTLY))
        cluster.start("p4", how=()).wait_voting()
        self.assertIn("from 0 to 1 validators are halted, depending on the protector", cluster.protection("status", code=PARTLY))
        cluster.protection("halt", key(1))
        self.assertIn("! 1 validator is halted", cluster.protection("status", code=PARTLY))

    def test_a_lift_that_missed_a_member_can_be_repeated(self):
        cluster = self.cluster()
        cluster.protection("halt", key(1))
        cluster.stop("p4")
        cluster.protection("lift", key(1), code=PARTLY)
        cluster.start("p4", how=()).wait_voting()
        self.assertIn("reason: manual", cluster.protection("halts", code=PARTLY))
        self.assertRegex(cluster.protection("lift", key(1)), r"p4 +yes +1 no longer halted")
        self.assertIn("No validator is halted.", cluster.protection("halts"))

    def test_which_validators_are_halted(self):
        cluster = self.cluster()
        self.assertIn("No validator is halted.", cluster.protection("halts"))
        cluster.protection("enrol", key(1))
        cluster.stop("p4")
        self.assertNotIn("!", cluster.protection("halt", key(1), code=PARTLY))
        cluster.start("p4", how=()).wait_voting()
        self.assertRegex(cluster.protection("halts", code=PARTLY), rf"{key(1)} +not halted at p4: run halt or lift again")
        self.assertIn(f"! no protector has ever seen {key(2)}: check the key", cluster.protection("halt", key(1), key(2)))
        said = json.loads(cluster.protection("halts", "--json"))
        self.assertEqual({halt["pubkey"]: (halt["known"], halt["members"]) for halt in said["halts"]},
                         {key(1): (True, cluster.names), key(2): (False, cluster.names)})

    def test_enrolment_from_a_file(self):
        cluster = self.cluster(members=1, quorum=1, tls=False, more=("--mode", "shared", "--unknown-validators", "refuse"))
        self.assertIn("unknown", self.vote(cluster, 1)["reason"])
        path = self.run_.path("keys.txt")
        with open(path, "w", encoding="utf-8") as file:
            file.write(f"{key(1)}\r\n\n{key(2)} \n")
        self.assertIn("2 newly enrolled", cluster.protection("enrol", "--keys", path))
        cluster.declare_complete()
        self.assertEqual(self.vote(cluster, 1)["verdict"], "approved")
        self.assertEqual(self.vote(cluster, 2)["verdict"], "approved")

    def test_wrong_keys_reach_nobody(self):
        cluster = self.cluster(members=1, quorum=1, tls=False)
        self.assertIn("'0x12' is not a public key", cluster.protection("enrol", key(1), "0x12", code=2))
        self.assertIn("give at least one public key", cluster.protection("halt", code=2))
        self.assertEqual(cluster.status()["members"][0]["status"]["validators"], "0")


class Check(ProtectionTest):
    def test_whole_databases(self):
        cluster = self.cluster()
        said = cluster.protection("check")
        for name in cluster.names:
            self.assertRegex(said, rf"{name} +yes")
        cluster.stop("p4")
        self.assertRegex(cluster.protection("check", code=PARTLY), r"p4 +NO")

    def test_one_member_at_a_time(self):
        """A check holds up the votes of the member that does it."""
        cluster = Cluster(self.run_, members=3, quorum=2, tls=False)
        busy, at_once = set(), []

        class SlowCheck(Handler):
            def do_POST(self):
                busy.add(self.server.name)
                at_once.append(len(busy))
                clock.sleep(0.3)
                busy.remove(self.server.name)
                self.respond(200, json.dumps({"node": self.server.name, "whole": True, "detail": "whole"}))

        mock_protectors(cluster, SlowCheck)
        self.assertIn("p3", cluster.protection("check"))
        self.assertEqual(at_once, [1, 1, 1])


class Resume(ProtectionTest):
    """Against mock protectors: p1 is waiting, p2 and p3 are not, and p4 has a version without the route."""

    def setUp(self):
        super().setUp()
        self.home = Cluster(self.run_, tls=False)
        self.requests = requests = []

        class Resuming(Handler):
            def do_POST(self):
                name = self.server.name
                requests.append((name, self.path, json.loads(self.read_body())["pubkeys"]))
                self.respond(404 if name == "p4" else 200, json.dumps({"node": name, "changed": "1" if name == "p1" else "0"}))

        mock_protectors(self.home, Resuming)

    def test_usage_errors_reach_nobody(self):
        self.assertRegex(self.home.protection("resume", code=2), "--not-restored.*slashed")
        self.assertIn("'p9' is not a protector", self.home.protection("resume", "p1", "p9", "--not-restored", code=2))
        self.assertEqual(self.requests, [])

    def test_all_members(self):
        said = self.home.protection("resume", "--not-restored", code=PARTLY)
        self.assertIn("A false statement can get validators slashed", said)
        self.assertRegex(said, r"p1 +yes +waiting period shortened or ended\np2 +yes +nothing to shorten")
        self.assertRegex(said, r"p4 +NO +HTTP status 404")

    def test_named_members_only(self):
        self.assertTrue(json.loads(self.home.protection("resume", "p2", "--not-restored", "--json"))["complete"])
        self.assertEqual(self.requests, [("p2", "/v1/resume", [])])


class Disputes(ProtectionTest):
    def test_a_quorum_suffices(self):
        """If these waited for p4, they would exceed the time limit of a command."""
        cluster = self.cluster(tls=False)
        cluster.stop("p4")
        self.assertIn("! p4: ", cluster.protection("disputes", wait="1h", code=PARTLY))
        self.assertIn("No checkpoints are disputed", cluster.protection("dismiss", "primary", wait="1h", code=1))


def mock_protectors(cluster, handler):
    for name, url in cluster.urls.items():
        Server(handler, int(url.rsplit(":", 1)[1])).name = name


def import_words(cluster, path):
    return [program("holdfast"), "protection", "import", path, "--cluster", cluster.file("admin"), "--operator", "admin"]


if __name__ == "__main__":
    unittest.main()
