"""The open warnings of 8e54cabd get their all-clears after an upgrade (write_notifications_8e54cabd.py)."""
import json
import pathlib

from harness import clock
from harness.rig import RunTest
from harness.webhook import Receiver
from instances_5114cf6_data import start_pair_chain
from keys_2644558_data import restore
from write_notifications_8e54cabd import RECORD, SAMPLE, start_primary


class StoredWarnings(RunTest):
    def test_each_gets_one_all_clear_of_its_event(self) -> None:
        restore(self.run_, SAMPLE)
        receiver = Receiver()
        start_primary(self.run_, *start_pair_chain(self.run_), receiver)
        clock.sleep(120)
        self.assertEqual([(one["event"], one["state"]) for one in receiver.received if one["state"]], [("outage", "resolved"), ("quorum", "resolved")])
        before, after = (json.loads(file.read_text()) for file in (SAMPLE / RECORD, pathlib.Path(self.run_.path(RECORD))))
        self.assertEqual((after["open"], after["exits"]), ([], before["exits"]))
