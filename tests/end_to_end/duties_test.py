"""The main job: every duty of two epochs is done, and nothing is slashable."""
from harness.rig import RigTest


class Duties(RigTest):
    makes = ("teku", "nimbus", "grandine")

    def test_two_epochs_are_attested_and_metrics_and_health_say_so(self):
        last = self.chain.time.first_slot(2) - 1
        self.assert_all_right(range(1, last + 1))
        total = self.chain.totals(range(2))
        self.assertEqual(total.due, 2 * self.validators)
        self.assertEqual(total.included, total.due)
        self.assertEqual(total.slashable, 0)
        for member in self.protectors:
            self.assertTrue(member.process.running)

        metrics = self.primary.metrics()
        for member in self.protectors:
            self.assertRegex(metrics, rf'sp_member_verdicts_total\{{member="{member.name}",result="approved"\}} [1-9]')
            self.assertRegex(metrics, rf'sp_member_answer_seconds_count\{{member="{member.name}"\}} [1-9]')
            self.assertRegex(metrics, rf'sp_member_votes\{{member="{member.name}"\}} 1')
        self.assertRegex(metrics, r"(?m)^sp_generation 1$")
        self.assertRegex(metrics, r"(?m)^sp_fenced 0$")
        health = self.primary.health()
        self.assertEqual((health["state"], health["generation"]), ("on_duty", "1"))
        self.assertEqual(health["configuration"]["cluster"], self.protectors[0].status()["cluster"])
