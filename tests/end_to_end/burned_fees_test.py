"""A block that pays the zero address, because nobody has a fee recipient, fails the check `preparation`."""
from harness.rig import NO_DETECTION, RigTest, check_of


class BurnedFees(RigTest):
    nodes = 1
    members = quorum = 1
    proposals_of_ours = 4
    primary_options = NO_DETECTION

    def test_the_check_names_the_block(self) -> None:
        self.chain.time.wait_slot(16)
        check = check_of(self.primary.status(), "preparation")
        self.assertFalse(check["ok"])
        self.assertRegex(check["detail"], r"the block of slot \d+ pays its fees to the burn address 0x0{40},")
