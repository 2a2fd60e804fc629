"""The key registry of cd8e1f75 keeps its values, and takes a list of builders and a gas limit source (write_builders_cd8e1f75.py)."""
from harness.rig import RunTest
from instances_5114cf6_data import start_pair_chain
from keys_2644558_data import restore
from older_data import holdfast
from write_alarms_8e54cabd import start_primary
from write_builders_cd8e1f75 import GAS_LIMIT, SAMPLE


class StoredBuilders(RunTest):
    simulated = False  # as when the sample was written

    def test_the_new_settings_are_added_to_the_stored_ones(self) -> None:
        restore(self.run_, SAMPLE)
        chain, cluster = start_pair_chain(self.run_)
        for urls, source in (("not set", "not set"), ("none +holdfast_set", "configured +holdfast_set")):
            primary = start_primary(self.run_, chain, cluster)
            self.assertRegex(holdfast("set", "--root", self.run_.folder),
                             f"(?s)builder +on +holdfast_set.*builder-urls +{urls}.*gas-limit +{GAS_LIMIT} .*gas-limit-source +{source}")
            holdfast("set", "--builder-urls", "none", "--gas-limit-source", "configured", "--root", self.run_.folder)
            primary.process.stop()
