"""A slashing halts a whole pair. The halt outlives the protector's data, and one command ends it without a restart."""
import shutil

from harness import http_json
from harness.pair import ARMED
from harness.processes import wait_until
from harness.rig import FINALIZING, TIMEOUT, RigTest, check_of

VICTIM = 5


class HaltAll(RigTest):
    nodes = 2
    validators = 16
    members = 1
    quorum = 1
    sim_options = FINALIZING

    def start_instances(self):
        self.start_pair(**{name + "_options": ["--on-slashing", "halt-all", "--data-dir", self.make_directory(name + "-data")]
                           for name in ("primary", "secondary")})

    def wait_for_check(self, ok):
        def halts(instance):
            return check_of(instance.health(), "halts")

        wait_until(lambda: halts(self.primary)["ok"] == halts(self.secondary)["ok"] == ok, TIMEOUT, "the check at both instances")
        return halts(self.secondary)["detail"]

    def wait_for_flags(self, count):
        wait_until(lambda: int(self.protectors[0].status()["halted"]) == count, TIMEOUT, f"{count} halted keys")

    def test_it_survives_a_lost_database_and_ends_with_a_lift(self):
        http_json.post(self.chain.admin + "/slash", {"validator": VICTIM})
        self.wait_for_flags(self.validators)
        self.assertIn("then run holdfast protection lift --all", self.wait_for_check(ok=False))

        protector = self.protectors[0]
        protector.kill()
        shutil.rmtree(protector.data)
        self.secondary.kill()
        self.primary.kill()
        protector.launch(init=True).ready()
        self.primary.start().wait_state("on_duty")
        self.secondary.start().wait_state(ARMED)
        self.wait_for_flags(self.validators)
        reasons = [halt["reason"] for halt in self.holdfast_json("protection", "halts", "--cluster", self.cluster.file)["records"]]
        self.assertEqual(reasons, ["slashed", "slashing"])

        self.assertRegex(self.protection("lift", "--all", "--operator", "admin"), r"(?s)on-slashing is halt-all.*Not lifted.*15 no longer halted")
        self.wait_for_check(ok=True)
        wait_until(lambda: self.primary.status()["validators"]["held_back"] <= 1, TIMEOUT, "the other keys to resume")
        self.assertEqual(self.primary.health()["state"], "on_duty", "a halt moves no duty")
