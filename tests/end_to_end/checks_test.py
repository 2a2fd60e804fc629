"""The checks of /healthz: each fault fails those that name it, and no others."""
from harness import clock
from harness.cluster import primary_argv
from harness.processes import free_port, run_program
from harness.rig import FEE_RECIPIENT, NO_DETECTION, TIMEOUT, RigTest, check_of


class Checks(RigTest):
    validators = 16
    members = quorum = 1
    primary_options = (*NO_DETECTION, "--fee-recipient", FEE_RECIPIENT)

    def failing(self, slot, fraction=0.5):
        """{name: detail}"""
        self.chain.time.wait_slot(slot, fraction)
        return {check["name"]: check["detail"] for check in self.primary.health()["checks"] if not check["ok"]}

    def test_beacon_nodes(self):
        self.chain.faults(0, down=True)
        self.assertEqual(self.failing(2, 0.9), {})
        self.chain.faults(1, down=True)
        self.assertEqual(self.failing(3, 0.25), {"beacon_nodes": "1 of 3 synced, 2 needed"})
        self.chain.faults(2, down=True)
        self.assertEqual(self.failing(5)["head_events"], "no head events arrive because no beacon node is synced")

    def test_head_events(self):
        self.chain.faults(0, no_events=True)
        self.assertEqual(self.failing(4).keys(), {"head_events"})
        self.assertTrue(self.primary.health()["healthy"])
        self.chain.fault_all(no_events=True)
        self.chain.faults(2)
        self.assertEqual(self.failing(8), {"head_events": "head events come from 1 of 3 synced beacon nodes; a proxy may be buffering "
                                                          "them (nginx: proxy_buffering off)"})
        self.chain.faults(2, no_events=True)
        self.chain.time.wait_slot(10, 0.5)
        heads = self.primary.health()["performance"]["heads"]
        self.assertEqual(([head["slot"] for head in heads[:4]], heads[0]["root"]), (["10", "9", "8", "7"], self.chain.status()["head"]))

    def test_a_long_gap_is_an_old_head_and_neither_silence_nor_a_wrong_clock(self):
        self.chain.fault_all(zero_sync_distance=True)
        for slot in range(2, 24):
            self.chain.command(skip=slot)
        self.assertEqual(self.failing(9), {})
        self.assertIn("no block since slot 1", self.failing(19)["chain_head"])
        self.chain.time.wait_slot(23)
        for node in (1, 2):
            self.chain.faults(node, zero_sync_distance=True, lag_ms=5000)
        self.assertLessEqual(self.failing(24, 0.33).keys(), {"chain_head"})
        self.assertNotIn("chain_head", self.failing(24, 0.9))

    def test_an_outage_of_the_protectors_is_a_poor_outcome_and_ends_with_their_return(self):
        self.chain.time.wait_slot(0, 0.9)
        self.protectors[0].kill()
        self.assertEqual(self.failing(7).keys(), {"protectors"})
        outcome = self.primary.status()["outcome"]
        self.assertEqual((outcome["poor"], outcome["missed"]), (True, {"no_quorum": outcome["due"] - 2}))
        self.protectors[0].restart()
        clock.sleep(3)
        self.assertEqual(self.failing(7), {})

    def test_a_halt_fails_its_check_until_it_is_lifted(self):
        key = self.chain.public_keys()[1]
        self.protection("halt", key)
        self.assertIn("run holdfast protection lift KEY", self.failing(1).pop("halts"))
        self.assertEqual((self.failing(1).keys(), self.primary.health()["healthy"]), ({"halts"}, True))
        self.protection("lift", key)
        self.assertEqual(self.failing(2), {})

    def test_a_node_that_accepts_no_fee_recipients(self):
        self.chain.faults(1, path_latency_ms={"prepare_beacon_proposer": 60000})
        self.assertIn("fee recipients not accepted: " + self.chain.nodes[1], self.failing(10)["preparation"])
        self.assertEqual((self.failing(10).keys(), self.primary.health()["healthy"]), ({"preparation"}, True))
        self.chain.faults(1)
        self.assertEqual(self.failing(13), {})

    def test_the_next_epochs_duties_are_required_in_its_second_half(self):
        self.chain.time.wait_slot(7, 0.2)
        self.chain.fault_all(path_latency_ms={"duties/attester": 60000})
        self.assertNotIn("duties", self.failing(11))
        self.assertEqual(self.failing(12)["duties"], "the attester duties of epoch 2 are not known yet")
        self.assertEqual(check_of(self.primary.health(), "duties")["class"], "degraded")
        self.assertEqual(self.failing(16)["duties"], "the attester duties of epoch 2 are not known")
        self.chain.fault_all()
        self.assertNotIn("duties", self.failing(19))


class PrysmWithBuilder(RigTest):
    fork = "fulu"  # MEV-Boost
    makes = ("prysm",)
    sim_options = ("--builder-every", "1")

    def test_check_finds_the_builder(self) -> None:
        self.chain.time.wait_slot(2)  # nodes are not probed before genesis
        options = ("--listen", f"127.0.0.1:{free_port()}", "--fee-recipient", FEE_RECIPIENT, "--builder", "--check")
        check = run_program(primary_argv(self.chain.nodes, self.keystores, self.cluster.file, *options), TIMEOUT)
        self.assertEqual(check.returncode, 0, check.stdout + check.stderr)
        self.assertNotIn("--http-mev-relay", check.stdout)
