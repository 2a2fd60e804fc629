"""The operator hears of a hold for as long as it lasts, and again when it stops attestations anew (invariant A6)."""
from harness.split_pair import hold_of
from split_case import SplitTest


class SilentHolder(SplitTest):
    validators = 1
    members = 3
    quorum = 2

    def check_until_the_repair(self, wrong: int) -> None:
        holder, other = self.pair.both[wrong], self.pair.both[1 - wrong]
        self.until(12)
        self.split(wrong)
        self.until(26)
        self.assertEqual((hold_of(holder), self.notified()), ("critical", ["critical"]))
        holder.kill()
        self.chain.faults(wrong, down=True)
        self.until(45)
        self.assertEqual(self.notified(), ["critical"])
        self.assertRegex(other.status()["verdict"]["action"], f"Do not resync.*The holding instance is the {holder.name}")
        holder.start()  # its beacon node is still down
        self.until(55)
        self.assertRegex(other.status()["verdict"]["action"], "Do not resync")
        holder.kill()
        self.restart(other)
        self.until(65)
        self.assertEqual(self.notified(), ["critical"])

        self.branch(0, nodes=[0, 1], participation=100, block_percent=100)
        self.chain.faults(wrong)
        holder.start()
        self.until(110)
        self.assertEqual((hold_of(holder), self.notified()), ("none", ["critical", "info"]))
        self.assertNotIn("resync", other.status()["verdict"]["action"] or "")

    def test_the_primary_holds(self) -> None:
        self.check_until_the_repair(0)

    def test_the_secondary_holds(self) -> None:
        self.check_until_the_repair(1)


class WrongNodeReturns(SplitTest):
    def stop_the_wrong_node(self) -> None:
        self.until(12)
        self.split(0)
        self.until(26)
        self.chain.faults(0, down=True)
        self.branch(0, block_percent=75, participation=75)
        self.assert_attests(40, 70)
        self.assertEqual((hold_of(self.secondary), self.notified()), ("none", ["critical"]))

    def test_the_correct_instance_begins_a_hold(self) -> None:
        self.stop_the_wrong_node()
        self.chain.faults(0, stuck=True, syncing=True)
        self.until(110)
        self.assertEqual((hold_of(self.secondary), self.notified()), ("critical", ["critical", "critical"]))

    def test_duty_returns_to_the_holding_instance(self) -> None:
        self.stop_the_wrong_node()
        self.branch(0, block_percent=30)
        self.chain.faults(0)
        self.until(110)
        self.assertEqual((self.pair.holder(), self.notified()), (self.primary, ["critical", "critical"]))


class AcceptedMinority(SplitTest):
    def test_the_status_does_not_blame_the_accepted_branch_for_its_few_blocks(self) -> None:
        self.until(10)
        self.split(1, valid_blocks=25)
        self.until(24)
        self.primary.must("accept-branch")
        self.assert_attests(28, 44)
        status = self.primary.status()
        critical = [one["code"] for one in status["problems"] if one["severity"] == "critical"]
        self.assertEqual((status["verdict"]["signing"], critical), (True, ["rejected_branch"]))
        self.assertNotIn("Decide the chain split first.", [one["advice"] for one in status["problems"]])
