"""A slashing halts a whole pair. The halt outlives the protector's data, and one command ends it without a restart."""
import json
import shutil
import subprocess
import typing
import unittest
from pathlib import Path

from harness import http_json
from harness.cluster import Primary, program
from harness.pair import ARMED, Secondary, times_for
from harness.processes import wait_until
from rig import BLOCK_MS, FINALIZING, RigTest

TIMEOUT = 60.0
VICTIM = 5


class HaltAll(RigTest):
    nodes = 2
    validators = 16
    members = 1
    quorum = 1
    chain_options: typing.ClassVar = {"genesis_delay_ms": 3000, "options": ["--block-ms", BLOCK_MS, *FINALIZING]}

    @classmethod
    def start_instances(cls):
        def options(name):
            Path(cls.run_.path(name)).mkdir()
            return ["--on-slashing", "halt-all", "--data-dir", cls.run_.path(name), *times_for(cls.chain.time.slot_ms)]

        cls.primary = Primary(cls.run_, cls.chain.nodes, cls.keystores, cls.cluster, options("primary-data"))
        cls.primary.wait_state("on_duty")
        cls.secondary = Secondary(cls.run_, cls.chain.nodes, cls.keystores, cls.cluster, cls.primary.url,
                                  options("secondary-data")).start()
        cls.secondary.wait_state(ARMED)

    def protection(self, *words):
        argv = [program("holdfast"), "protection", *words, "--cluster", self.cluster.file, "--operator", "admin"]
        return subprocess.run(argv, capture_output=True, text=True, timeout=TIMEOUT, check=True).stdout

    def wait_for_check(self, ok):
        def halts(instance):
            return next(check for check in instance.health()["checks"] if check["name"] == "halts")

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
        reasons = [halt["reason"] for halt in json.loads(self.protection("halts", "--json"))["records"]]
        self.assertEqual(reasons, ["slashed", "slashing"])

        self.assertRegex(self.protection("lift", "--all"), r"(?s)on-slashing is halt-all.*Not lifted.*15 no longer halted")
        self.wait_for_check(ok=True)
        wait_until(lambda: self.primary.status()["validators"]["held_back"] <= 1, TIMEOUT, "the other keys to resume")
        self.assertEqual(self.primary.health()["state"], "on_duty", "a halt moves no duty")
        self.assertEqual(self.chain.totals([]).slashable, 0)


if __name__ == "__main__":
    unittest.main()
