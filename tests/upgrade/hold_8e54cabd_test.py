"""A hold that 8e54cabd stored, or its acceptance of a branch, goes on after an upgrade (write_hold_8e54cabd.py)."""
import pathlib
import shutil

from harness.rig import RunTest, check_of
from harness.split_pair import EPOCH, START, SplitPair, hold_of, set_branch
from write_hold_8e54cabd import ACCEPTED, SAMPLE, hold_at_primary


def drop_copies(site: SplitPair) -> None:
    """That release stored nothing at the protectors."""
    for protector in site.protectors:
        protector.kill()
        pathlib.Path(protector.data, "split-states.json").unlink()
        protector.launch().ready()


class StoredHold(RunTest):
    def test_it_outlasts_the_other_instance_and_stake_that_returns(self) -> None:
        site = hold_at_primary(self.run_)
        primary, secondary = site.pair.both
        secondary.kill()
        set_branch(site.chain, 1, participation=100)
        drop_copies(site)
        site.until(30)
        shutil.copyfile(SAMPLE, self.run_.path("primary/chain-split.json"))
        primary.start()
        self.assertEqual(set(site.sources(32, 40)), {None})
        self.assertEqual(hold_of(primary), "critical")
        self.assertRegex(check_of(primary.health(), "chain_split")["detail"], f"lost 2. % .* slot {START + 12}, where secondary")

    def test_an_accepted_branch_stays_accepted(self) -> None:
        site = hold_at_primary(self.run_)
        site.pair.secondary.kill()
        drop_copies(site)
        site.until(30)
        shutil.copyfile(ACCEPTED, self.run_.path("primary/chain-split.json"))
        site.pair.primary.start()
        self.assertEqual(set(site.sources(32, 40)), {EPOCH})
