"""Beacon nodes are upgraded for a fork one by one while a pair runs, and both instances cross the fork without a restart. Duties stop at
a fork that Holdfast does not support."""
from harness.rig import NO_DETECTION, TIMEOUT, RigTest, check_of

FORK = 4  # epoch; late enough for the upgrades before it


class Upgrades(RigTest):
    validators = 32
    sim_options = ("--gloas-epoch", FORK, "--not-upgraded", "0:3")
    primary_options = NO_DETECTION

    def start_instances(self):
        self.start_pair()

    def upgrade(self, node):
        self.chain.upgrade(node, self.slot_ms, {"GLOAS_FORK_EPOCH": FORK})

    def wait_for_check(self, instance, condition, what):
        return instance.wait_for(lambda health: condition(check_of(health, "forks")), TIMEOUT, what)

    def node_states(self, instance):
        return [node["fitness"] for node in instance.status()["beacon_nodes"]["nodes"]]

    def test_across_the_fork(self):
        both = (self.primary, self.secondary)
        self.upgrade(0)
        for instance in both:
            self.wait_for_check(instance, lambda check: "only 1 of 3 beacon nodes" in check["detail"], "to warn that too few nodes know the fork")
        self.upgrade(1)
        for instance in both:
            health = self.wait_for_check(instance, lambda check: "does not know about fork gloas" in check["detail"], "to name the node that is not upgraded")
            self.assertIn(self.chain.nodes[2], check_of(health, "forks")["detail"])
            self.assertTrue(health["ready"], "a warning must not cause a failover")
        first = FORK * self.chain.time.slots_per_epoch
        self.assertLess(self.chain.time.slot(), first, "the warnings must precede the fork")
        self.assert_all_right(range(first - 1, first + 3), "across the fork")
        for instance in both:
            self.assertEqual(["fit", "fit", "foreign"], self.node_states(instance))
        self.upgrade(2)
        self.primary.wait_for(lambda _: self.node_states(self.primary) == ["fit"] * 3, TIMEOUT, "to use the last node again")
        self.primary.must("failover")
        slot = self.next_slot() + 1
        self.assert_all_right([slot], "by the secondary", self.secondary)


class UnknownFork(RigTest):
    nodes = 2
    validators = 16
    sim_options = ("--heze-epoch", FORK)

    def test_duties_stop_with_the_reason_unknown_fork(self):
        ahead = check_of(self.primary.health(), "forks")
        self.assertFalse(ahead["ok"])
        self.assertIn(f"does not support fork heze at epoch {FORK}; upgrade Holdfast", ahead["detail"])
        first = FORK * self.chain.time.slots_per_epoch
        self.assert_all_right([first - 1])
        self.primary.wait_for(lambda health: not health["healthy"], TIMEOUT, "to report itself unhealthy")
        self.assertIn(f"on fork heze since epoch {FORK}", check_of(self.primary.health(), "forks")["detail"])
        self.assertEqual(0, self.after(first + 1).included)
        self.chain.time.wait_slot(first + self.chain.time.slots_per_epoch + 4)  # until the first miss is final
        missed = 'duty_missed_total{duty="attestation",reason="unknown_fork"}'
        self.assertRegex(self.primary.metrics(), missed.replace("{", r"\{").replace("}", r"\}") + " [1-9]")
