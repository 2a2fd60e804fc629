"""The halts that an instance of 8e54cabd stored apply, and stay when clearances join them (write_instance_halts_8e54cabd.py)."""
import json
import pathlib
import shutil

from harness.processes import wait_until
from harness.rig import TIMEOUT, RunTest, check_of
from write_instance_halts_8e54cabd import SAMPLE, start_chain, start_primary


class StoredInstanceHalts(RunTest):
    def test_they_apply_and_are_kept(self) -> None:
        rig, keys = start_chain(self.run_)
        file = pathlib.Path(shutil.copy(SAMPLE, self.run_.path("data")))
        rig.chain.time.wait_slot(rig.chain.time.first_slot(3))
        primary = start_primary(rig)
        self.assertIn("1 active validator is halted", check_of(primary.health(), "halts")["detail"])
        wait_until(lambda: "cleared" in json.loads(file.read_text()), 2 * TIMEOUT, "the end of the wait")
        stored = json.loads(file.read_text())
        self.assertEqual(stored["records"], json.loads(SAMPLE.read_text())["records"])
        self.assertEqual([sorted(group["pubkeys"]) for group in stored["cleared"]], [sorted(keys[1:])])
