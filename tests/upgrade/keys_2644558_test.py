"""The current primary reads book.json and INSTANCE.peer-keys.json of 2644558, with the same effect (keys_2644558_data.py)."""
import json

import keys_2644558_data as data
from harness import http_json
from harness.rig import FEE_RECIPIENT, RunTest
from instances_5114cf6_data import start_pair_chain
from stored_data import pubkey


class StoredKeys(RunTest):
    simulated = False  # the sample has real BLS keys

    def setUp(self) -> None:
        super().setUp()
        data.restore(self.run_)
        self.chain, self.cluster = start_pair_chain(self.run_)

    def test_every_key_keeps_its_status_and_settings(self) -> None:
        before = json.loads((data.SAMPLE / "validators.json").read_text())["validators"]
        for start in "first start", "restart":
            primary = data.start_primary(self.run_, self.chain, self.cluster)
            for old, new in zip(before, http_json.get(primary.url + "/v1/validators")["validators"], strict=True):
                self.assertEqual({name: new.get(name) for name in old}, old, start)
            primary.process.stop()

    def test_a_changed_option_replaces_only_its_stored_default(self) -> None:
        primary = data.start_primary(self.run_, self.chain, self.cluster, FEE_RECIPIENT)
        keys = {key["pubkey"]: key for key in http_json.get(primary.url + "/v1/validators")["validators"]}
        for validator, address in (data.WITH_DEFAULT, FEE_RECIPIENT), (data.WITH_OWN, data.SET_OWN), (data.ADDED, data.IMPORTED):
            key = keys[pubkey(self.run_, validator)]
            self.assertEqual((key["fee_recipient"], key["graffiti"]), (address, "stored"))
