"""A hold that 8e54cabd stored goes on after an upgrade (write_hold_8e54cabd.py)."""
import shutil

from harness.rig import RunTest, check_of
from harness.split_pair import START, hold_of, set_branch
from write_hold_8e54cabd import SAMPLE, hold_at_primary


class StoredHold(RunTest):
    def test_it_outlasts_the_other_instance_and_stake_that_returns(self) -> None:
        site = hold_at_primary(self.run_)
        primary, secondary = site.pair.both
        secondary.kill()
        set_branch(site.chain, 1, participation=100)
        site.until(30)
        shutil.copyfile(SAMPLE, self.run_.path("primary/chain-split.json"))
        primary.start()
        self.assertEqual(set(site.sources(32, 40)), {None})
        self.assertEqual(hold_of(primary), "critical")
        self.assertRegex(check_of(primary.health(), "chain_split")["detail"], f"lost 2. % .* slot {START + 12}, where secondary")
