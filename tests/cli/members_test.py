"""Goal: a cluster's members change as docs/reference/protector-cluster.md says, step by step, with the files that `holdfast cluster` makes;
what was recorded is still there afterwards. Method: protectors in virtual time."""
import json
import os
import shutil
import unittest

from harness.processes import free_port, wait_until
from harness.rig import RunTest
from tool import START_TIMEOUT, Cluster, holdfast, interchange, key, marks_of, write_json


class MembersTest(RunTest):
    def setUp(self):
        super().setUp()
        self.cluster = Cluster(self.run_, members=3, quorum=2).start().wait_voting()
        self.cluster.protection("import", write_json(self.run_.path("in.json"), interchange({1: (10, 20, 30)})))

    def wait_states(self, **wanted):
        wait_until(lambda: self.cluster.states() == wanted, START_TIMEOUT, f"{wanted}; it is {self.cluster.states()}")

    def restart_together(self, *names, how):
        """Nobody kept running to confirm these starts, so the operator does."""
        self.cluster.start(*names, how=how)
        wait_until(lambda: all(self.cluster.states()[name] in ("voting", "rejoining") for name in names), START_TIMEOUT, "the start")
        self.cluster.protection("resume", *names, "--not-restored", code=None)

    def check_records(self):
        """Every member alone still knows what was imported."""
        for each in self.cluster.status()["members"]:
            self.assertEqual((each["status"]["validators"], each["status"]["highest_target_epoch"]), ("1", "20"), each["member"])
        self.cluster.declare_complete()
        self.assertEqual(marks_of(self.cluster.protection("export", "--while-signing", "-")), {key(1): (10, 20, 30)})

    def test_one_more(self):
        before = self.cluster.status()["members"][0]["status"]["cluster"]
        url = f"https://127.0.0.1:{free_port()}"
        said = holdfast("cluster", "add-member", "--dir", self.cluster.folder, "--member", f"p4={url}", "--quorum", 3)
        self.assertIn("--change-cluster", said)
        self.assertIn("--rejoin", said)
        self.cluster.stop("p1", "p2", "p3")
        self.restart_together("p1", "p2", "p3", how=("--change-cluster",))
        wait_until(lambda: list(self.cluster.states().values())[:3] == ["voting"] * 3, START_TIMEOUT, "the old members to vote")
        self.cluster.start("p4", how=("--rejoin",))
        self.wait_states(p1="voting", p2="voting", p3="voting", p4="rejoining")
        self.assertNotEqual(self.cluster.status()["members"][0]["status"]["cluster"], before)
        self.check_records()

    def test_a_member_that_was_not_told_is_refused(self):
        holdfast("cluster", "add-member", "--dir", self.cluster.folder, "--member", f"p4=https://127.0.0.1:{free_port()}", "--quorum", 3)
        self.cluster.stop("p1")
        self.cluster.start("p1", how=())
        self.assertEqual(self.cluster.processes["p1"].wait(), 2)
        self.assertIn("--change-cluster", self.cluster.processes["p1"].printed())
        self.assertIn("another cluster", self.cluster.protection("status", code=1))

    def test_another_machine_under_the_old_name(self):
        before = self.cluster.status()["members"][0]["status"]["cluster"]
        self.cluster.stop("p3")
        shutil.rmtree(self.run_.path("home-p3-data"))
        url = f"https://127.0.0.1:{free_port()}"
        said = holdfast("cluster", "replace-member", "--dir", self.cluster.folder, "--member", f"p3={url}")
        self.assertIn("--rejoin", said)
        self.cluster.stop("p1", "p2")
        self.restart_together("p1", "p2", how=())
        self.cluster.start("p3", how=("--rejoin",))
        self.wait_states(p1="voting", p2="voting", p3="rejoining")
        self.assertEqual(self.cluster.status()["members"][2]["status"]["cluster"], before)
        self.assertTrue(os.path.exists(self.run_.path("home-p3-data")))
        self.check_records()

    def test_one_fewer(self):
        holdfast("cluster", "remove-member", "--dir", self.cluster.folder, "--name", "p3", "--quorum", 2)
        self.cluster.stop("p1", "p2", "p3")
        self.restart_together("p1", "p2", how=("--change-cluster",))
        self.wait_states(p1="voting", p2="voting")
        self.check_records()

    def test_at_any_pace(self):
        """One protector has the new file, the others the old: all vote for who has the old one."""
        old = self.run_.path("old")
        shutil.copytree(self.cluster.path("admin"), old)
        holdfast("cluster", "add-member", "--dir", self.cluster.folder, "--member", f"p4=https://127.0.0.1:{free_port()}", "--quorum", 3)
        self.assertIn("copy the new cluster.toml to p1, p2, p3", holdfast("cluster", "steps", "--dir", self.cluster.folder))
        self.cluster.stop("p1")
        self.cluster.start("p1", how=("--change-cluster",))
        wait_until(lambda: self.cluster.states()["p1"] == "voting", START_TIMEOUT, "p1 to vote in the new cluster")
        said = holdfast("protection", "status", "--json", "--cluster", f"{old}/cluster.toml", "--operator", "admin")
        self.assertEqual([each["status"]["state"] for each in json.loads(said)["members"]], ["voting"] * 3)
        self.assertIn("copy the new cluster.toml to p2, p3", holdfast("cluster", "steps", "--dir", self.cluster.folder))
        for name in ("p2", "p3"):
            self.cluster.stop(name)
            self.cluster.start(name, how=("--change-cluster",))
            wait_until(lambda: self.cluster.states()[name] == "voting", START_TIMEOUT, f"{name} to vote")
        self.assertIn("start p4", holdfast("cluster", "steps", "--dir", self.cluster.folder))

    def test_two_commands_at_once(self):
        holdfast("cluster", "add-member", "--dir", self.cluster.folder, "--member", f"p4=https://127.0.0.1:{free_port()}", "--quorum", 3)
        said = holdfast("cluster", "remove-member", "--dir", self.cluster.folder, "--name", "p1", "--quorum", 2, code=1)
        self.assertIn("the previous change is not complete", said)

    def test_the_quorum_alone(self):
        said = holdfast("cluster", "set-quorum", "--dir", self.cluster.folder, "--quorum", 3)
        self.assertIn("--change-cluster", said)
        self.assertNotIn("--rejoin", said)
        self.cluster.stop("p1", "p2", "p3")
        self.restart_together("p1", "p2", "p3", how=("--change-cluster",))
        self.wait_states(p1="voting", p2="voting", p3="voting")
        self.check_records()


class ShrinkingTest(RunTest):
    """Smaller and smaller: the clusters at both ends need not share a member."""

    simulated = False  # a simulated protector cannot go on when `remove-member` has deleted its certificate

    def setUp(self):
        super().setUp()
        self.cluster = Cluster(self.run_, members=4, quorum=3).start().wait_voting()

    def smaller(self, quorum, *names):
        holdfast("cluster", "remove-member", "--dir", self.cluster.folder, *(word for name in names for word in ("--name", name)),
                 "--quorum", quorum)

    def test_a_site_that_is_cut_off_makes_no_cluster_of_its_own(self):
        self.cluster.stop("p1", "p2", "p3", "p4")
        self.smaller(2, "p1", "p2")
        self.cluster.start("p4", how=("--change-cluster",))
        wait_until(lambda: self.cluster.states() == {"p3": None, "p4": "starting"}, START_TIMEOUT, "p4 to wait")
        self.cluster.stop("p4")
        file = self.cluster.file("p4")
        with open(file, encoding="utf-8") as text:
            parts = text.read().split("[[member]]")
        with open(file, "w", encoding="utf-8") as text:
            text.write("[[member]]".join([parts[0].replace("quorum = 2", "quorum = 1"), parts[2]]))
        self.cluster.start("p4", how=("--change-cluster",))
        self.assertEqual(self.cluster.processes["p4"].wait(), 2)
        self.assertIn("each step needs its own quorum", self.cluster.processes["p4"].printed())

    def test_what_a_quorum_knew_is_known_to_the_last(self):
        self.cluster.stop("p4")
        self.cluster.protection("import", write_json(self.run_.path("in.json"), interchange({1: (10, 20, 30)})), code=3)
        self.cluster.start("p4", how=()).wait_voting("p4")
        self.smaller(2, "p1", "p2")
        for name in ("p3", "p4"):
            self.cluster.stop(name)
            self.cluster.start(name, how=("--change-cluster",))
            wait_until(lambda: self.cluster.states()[name] == "voting", START_TIMEOUT, f"{name} to vote")
        self.cluster.stop("p1", "p2")
        wait_until(lambda: not self.is_waiting("p4"), START_TIMEOUT, "p4 to hear p3")
        self.smaller(1, "p3")
        self.cluster.stop("p4")
        self.cluster.start("p4", how=("--change-cluster",))
        wait_until(lambda: self.cluster.states() == {"p4": "voting"}, START_TIMEOUT, "p4 to vote alone")
        self.assertEqual(self.cluster.status()["members"][0]["status"]["highest_target_epoch"], "20")

    def is_waiting(self, name):
        status = next(each["status"] for each in self.cluster.status()["members"] if each["member"] == name)
        return "a quorum of the new cluster has not responded" in status.get("change", "")


class GrowingTest(RunTest):
    def test_from_one(self):
        cluster = Cluster(self.run_, members=1, quorum=1).start().wait_voting()
        holdfast("cluster", "add-member", "--dir", cluster.folder, "--member", f"p2=https://127.0.0.1:{free_port()}", "--quorum", 2)
        cluster.stop("p1")
        cluster.start("p1", how=("--change-cluster",))
        cluster.start("p2", how=("--rejoin",))
        wait_until(lambda: cluster.states() == {"p1": "voting", "p2": "rejoining"}, START_TIMEOUT, "p2 to rejoin from p1")


if __name__ == "__main__":
    unittest.main()
