"""A cluster in shared mode: two instances with the same keys are on duty at once, without generations. Every duty is done, one of
them may be killed at any time, and nothing is slashable, because both need the same quorum."""
from harness.cluster import Primary
from harness.rig import FEE_RECIPIENT, FINALIZING, RigTest


class SharedMode(RigTest):
    nodes = 2
    validators = 32
    mode = "shared"

    def test_two_on_duty_and_one_is_killed(self):
        second = Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, instance="second").wait_ready()
        self.assertEqual((self.primary.health()["generation"], second.health()["generation"]), ("0", "0"))
        first = self.next_slot() + 1
        self.assert_all_right([first, first + 1], "with two on duty,")
        self.primary.process.kill()
        alone = self.next_slot() + 1
        self.assert_all_right([alone, alone + 1], "after one was killed,")
        self.assertEqual(second.health()["state"], "on_duty")


class DifferentMessages(RigTest):
    """The instances have different graffiti, and each has its own beacon node."""
    nodes = 2
    members, quorum = 3, 2
    mode = "shared"
    proposals_of_ours = 2
    sim_options = FINALIZING

    def start_instances(self) -> None:
        self.instances = [Primary(self.run_, [node], self.keystores, self.cluster,
                                  ["--fee-recipient", FEE_RECIPIENT, "--graffiti", name], instance=name).wait_ready()
                          for name, node in zip(("first", "second"), self.chain.nodes, strict=True)]
        self.primary = self.instances[0]

    def test_no_duty_is_lost_while_any_one_protector_is_dead(self) -> None:
        for protector in self.protectors:
            for silent in (True, False):
                first = self.next_slot() + 1
                self.chain.time.wait_slot(first - 1, 0.99)
                (protector.process.pause if silent else protector.kill)()
                self.assert_all_done(range(first, first + 4), ["proposal"])
                (protector.process.resume if silent else protector.restart)()

    def test_a_refusal_that_costs_no_duty_fails_no_check(self) -> None:
        self.chain.faults(1, lag_ms=4000)
        for slot in range(2, 20):
            self.assert_all_right([slot])
            self.assertEqual([check for one in self.instances for check in one.health()["checks"] if not check["ok"]], [])
