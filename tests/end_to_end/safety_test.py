"""What keeps keys from harm: a validator that is slashed stops and stays stopped; the look for doppelgangers
holds up a cold start, and no restart."""
from harness import http_json
from harness.cluster import Primary, primary_argv
from harness.processes import free_port, run_program, wait_until
from harness.rig import FINALIZING, TIMEOUT, RigTest, check_of


class SafetyTest(RigTest):
    def check(self, name):
        return check_of(self.primary.health(), name)

    def tell(self, path, **what):
        http_json.post(self.chain.admin + path, what)

    def everybody_but(self, *validators):
        return set(range(self.validators)) - set(validators)


class Slashed(SafetyTest):
    validators = 32
    victim = 5
    primary_options = ("--on-slashing", "halt-validator")

    def halted(self):
        return [member.status()["halted"] for member in self.protectors]

    def restart_primary(self):
        self.primary.kill()
        self.primary.start()
        self.primary.wait_ready()

    def test_a_restart_waits_for_nobody(self):
        """From the third epoch on keys are watched, but for those that the protectors know of."""
        self.chain.time.wait_slot(self.chain.time.first_slot(2) + 1)
        self.restart_primary()
        first = self.next_slot() + 1
        self.assert_all_right([first, first + 1], "after a restart,")
        self.assertTrue(self.check("doppelganger")["ok"])

    def test_it_is_halted_also_after_a_restart_and_the_others_go_on(self):
        self.chain.time.wait_slot(self.chain.time.first_slot(2) + 1)
        self.tell("/slash", validator=self.victim)
        wait_until(lambda: sum(int(count) == 1 for count in self.halted()) >= self.quorum, TIMEOUT, "the halt at a quorum")
        wait_until(lambda: self.check("slashing")["ok"] is False, TIMEOUT, "the check to say so")
        health = self.primary.health()
        self.assertEqual((health["state"], health["healthy"]), ("on_duty", True), "that moves no duty")
        self.assertRegex(self.primary.metrics(), r"(?m)^slashing_detected 1$")
        self.assertEqual(self.attested(self.next_epoch()), self.everybody_but(self.victim))

        self.restart_primary()
        self.assertEqual(self.attested(self.next_epoch()), self.everybody_but(self.victim))
        self.assertTrue(self.check("slashing")["ok"], "of that somebody knows")


class ColdStart(SafetyTest):
    """Keys that this cluster has never used, on a chain that is older: somebody else may be using them."""

    validators = 16
    victim = 3
    sim_options = FINALIZING

    def start_instances(self):
        self.chain.time.wait_slot(self.chain.time.first_slot(2))
        self.primary = Primary(self.run_, self.chain.nodes, self.keystores, self.cluster)
        self.primary.wait_state("on_duty")

    def test_keys_are_silent_for_two_epochs_and_one_that_is_live_for_longer(self):
        started = self.chain.time.epoch_of(self.chain.time.slot())
        self.chain.time.wait_slot(self.chain.time.first_slot(started + 1), 0.5)
        self.tell("/live", validator=self.victim)
        for epoch in (started, started + 1, started + 2):
            self.assertEqual(self.attested(epoch), set(), f"epoch {epoch}")
        check = self.check("doppelganger")
        self.assertFalse(check["ok"])
        self.assertIn("another client signs", check["detail"])
        self.assertEqual(self.attested(started + 3), self.everybody_but(self.victim), self.primary.process.last_lines(20))
        self.assertTrue(self.primary.health()["healthy"])


class NoLiveness(SafetyTest):
    """Nodes that keep no record of who is live, as some makes don't unless they are told to: the chain's blocks tell it."""

    validators = 16
    makes = ("teku",)
    sim_options = FINALIZING

    def start_instances(self):
        self.chain.time.wait_slot(self.chain.time.first_slot(2))
        self.primary = Primary(self.run_, self.chain.nodes, self.keystores, self.cluster)
        self.primary.wait_state("on_duty")

    def test_keys_go_on_duty_all_the_same_and_the_flag_is_named(self):
        started = self.chain.time.epoch_of(self.chain.time.slot())
        argv = primary_argv(self.chain.nodes, self.keystores, self.cluster.file, "--listen", f"127.0.0.1:{free_port()}",
                            "--check")
        check = run_program(argv, TIMEOUT)
        self.assertEqual(check.returncode, 0, check.stdout + check.stderr)
        self.assertIn("start Teku with --beacon-liveness-tracking-enabled", check.stdout)
        self.assertIn("start Teku with --beacon-liveness-tracking-enabled", self.primary.process.log())
        for epoch in (started, started + 1, started + 2):
            self.assertEqual(self.attested(epoch), set(), f"epoch {epoch}")
        self.assertEqual(self.attested(started + 4), self.everybody_but(), self.primary.process.last_lines(20))
        self.assertTrue(self.check("doppelganger")["ok"])
