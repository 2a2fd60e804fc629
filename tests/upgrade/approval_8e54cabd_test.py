"""The pairing key that 8e54cabd approved replaces the previous partner's after an upgrade (write_approval_8e54cabd.py)."""
from harness.processes import wait_until
from harness.rig import TIMEOUT, RunTest
from keys_2644558_data import restore
from write_approval_8e54cabd import SAMPLE, partners_of_primary, start_pair, store_of


class StoredApproval(RunTest):
    simulated = False  # as when the sample was written

    def test_it_is_used_once(self) -> None:
        restore(self.run_, SAMPLE)
        key = self.holdfast("keys", "pair", "--data-dir", self.run_.path("data/secondary")).split()[-1]
        self.assertNotIn(key, partners_of_primary(self.run_))
        start_pair(self.run_)
        wait_until(lambda: partners_of_primary(self.run_) == [key], TIMEOUT, "the pairing")
        wait_until(lambda: not (store_of(self.run_, "primary") / "approved-pairing-key").exists(), TIMEOUT, "the approval to end")
