"""The key registry of 8e54cabd, which has no alarm settings, keeps its values and takes them (write_alarms_8e54cabd.py)."""
from harness.rig import RunTest
from instances_5114cf6_data import start_pair_chain
from keys_2644558_data import restore
from older_data import holdfast
from write_alarms_8e54cabd import CONFIGURED, SAMPLE, start_primary


class StoredAlarms(RunTest):
    simulated = False  # as when the sample was written

    def test_the_option_applies_until_a_command_replaces_it(self) -> None:
        restore(self.run_, SAMPLE)
        chain, cluster = start_pair_chain(self.run_)
        for expected in (f"{CONFIGURED} +options", "none +holdfast_set"):
            primary = start_primary(self.run_, chain, cluster)
            self.assertRegex(holdfast("set", "--root", self.run_.folder), f"(?s)graffiti +\\S+ +holdfast_set.*notify +{expected}")
            holdfast("set", "--notify", "none", "--root", self.run_.folder)
            primary.process.stop()
