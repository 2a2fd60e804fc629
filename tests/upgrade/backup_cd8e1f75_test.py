"""A key backup of 0.5.0 is imported with its settings, and needs no password."""
import json
import shutil
import unittest

from harness.processes import Run, program, run_program
from write_backup_cd8e1f75 import OWN_RECIPIENT, SAMPLE


class Backup(unittest.TestCase):
    def test_it_is_imported(self) -> None:
        run = self.enterContext(Run("backup"))
        keys, source = [program("holdfast"), "keys"], shutil.copytree(SAMPLE, run.path("backup"))
        run_program([*keys, "import", "--from", source, "--to", run.path("keys"), "--slashing-protection-file", "none"], check=True)
        listed = json.loads(run_program([*keys, "list", "--keystores", run.path("keys"), "--json"], check=True).stdout)
        self.assertEqual([(key["pubkey"], key["fee_recipient"]) for key in listed["keys"]],
                         [(next(SAMPLE.glob("0x*.json")).stem, OWN_RECIPIENT)])
