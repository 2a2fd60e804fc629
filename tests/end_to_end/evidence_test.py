"""One beacon node's word neither halts a pair nor refuses a start."""
import json

from harness import http_json
from harness.cluster import Primary
from harness.pair import moves
from harness.rig import FINALIZING, RigTest, check_of, slow_blocks


class FalseSlashing(RigTest):
    """Each instance has one node."""

    validators = 16
    nodes = 2

    def start_instances(self) -> None:
        first, second = (["--on-slashing", "halt-all", "--data-dir", self.make_directory(name)] for name in ("one", "two"))
        self.start_pair(primary_nodes=self.chain.nodes[:1], secondary_nodes=self.chain.nodes[1:],
                        primary_options=first, secondary_options=second)

    def lie(self, node: int) -> None:
        """The node shows validator 0 as slashed from epoch 2 on. Returns in epoch 6."""
        before = moves(self.secondary.status())
        self.chain.time.wait_slot(self.chain.time.first_slot(2) - 1, 0.9)
        self.chain.faults(node, false_slashings=1)
        self.assertEqual(self.attested(2) | {0}, set(range(16)))
        self.assertIn("that another denies", check_of(self.pair.both[node].health(), "slashing")["detail"])
        for instance in self.pair.both:
            self.assertRegex(instance.command("status")[1], "Action: .*one beacon node reports a slashing that another denies")
        self.assertEqual(self.attested(5), set(range(16)))
        self.chain.time.wait_slot(self.chain.time.first_slot(7) - 2)
        for instance in self.pair.both:
            self.assertEqual([check for check in instance.health()["checks"] if not check["ok"]], [])
        self.assertEqual(moves(self.secondary.status()), before)

    def test_the_denial_outlasts_the_secondary_and_a_restart(self) -> None:
        self.lie(0)
        self.secondary.kill()
        self.primary.kill()
        self.primary.start()
        self.assertEqual(self.attested(8), set(range(16)))

    def test_the_secondary_can_still_take_over(self) -> None:
        self.lie(1)
        self.primary.kill()
        self.assertEqual(self.attested(8), set(range(16)))

    def test_a_second_node_is_proof(self) -> None:
        self.lie(0)
        self.chain.faults(1, false_slashings=1)
        self.assertEqual(self.attested(8), set())
        self.assertNotIn("that another denies", self.primary.command("status")[1])
        self.assertEqual(len(json.loads(self.protection("halts", "--json"))["halts"]), 16)

    def test_only_the_control_address_takes_denials(self) -> None:
        self.assertEqual(self.primary.ask("/v1/evidence")[0], 404)
        url = self.primary.control_url + "/v1/evidence"
        self.assertEqual(http_json.post(url, {"claims": []}), {"node_count": 1, "claims": [], "reports": []})
        with self.assertRaisesRegex(http_json.HttpError, "incomplete evidence"):
            http_json.post(url, {"claims": [{}]})


class OrphanedDuties(RigTest):
    """The only node serves the previous epoch's duties from an abandoned branch, so its committee positions are those of others."""

    validators = 16
    nodes = 1
    members = quorum = 1
    sim_options = FINALIZING

    def restart(self, orphaned: bool) -> None:
        """The new process searches the blocks of epoch 3, whose duties depend on the last block up to slot 15."""
        self.chain.time.wait_slot(28, 0.9)
        self.primary.kill()
        self.chain.time.wait_slot(32, 0.5)
        self.chain.faults(0, orphaned_duties=orphaned)
        self.primary.start()

    def assert_waits_without_a_halt(self) -> None:
        self.assertEqual(self.attested(4), set())
        self.assertEqual(json.loads(self.protection("halts", "--json"))["halts"], [])
        self.chain.faults(0)
        self.assertEqual(self.attested(6), set(range(16)))

    def test_they_are_neither_evidence_nor_silence(self) -> None:
        self.restart(orphaned=True)
        self.assert_waits_without_a_halt()

    def test_an_empty_slot_does_not_hide_them(self) -> None:
        self.chain.command(skip=15)
        self.restart(orphaned=True)
        self.assert_waits_without_a_halt()

    def test_an_empty_slot_alone_causes_no_wait(self) -> None:
        self.chain.command(skip=15)
        self.restart(orphaned=False)
        self.assert_all_right(range(34, 38))


class MigrationWithLodestar(RigTest):
    """The attesters of an epoch's last slot are also live in the next epoch."""

    validators = 48
    nodes = 1
    makes = ("lodestar",)
    members = quorum = 1
    sim_options = FINALIZING

    def migrate(self, export_in: int, start_in: int) -> Primary:
        """The previous client stops in the last slot of epoch 2."""
        export = self.run_.path("export.json")
        self.chain.time.wait_slot(export_in, 0.4)
        self.protection("export", "--while-signing", export)
        self.chain.time.wait_slot(23, 0.4)
        self.primary.kill()
        self.cluster = self.make_cluster("next").start()
        self.protection("import", export)
        self.chain.time.wait_slot(start_in)
        options = ["--require-history", "--data-dir", self.make_directory("data")]
        return Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, options, instance="next")

    def test_a_complete_export_is_accepted(self) -> None:
        self.migrate(export_in=23, start_in=26).wait_state("on_duty")

    def test_an_outdated_export_is_refused(self) -> None:
        self.migrate(export_in=20, start_in=26).process.wait_line("signed in epoch 2", 60)

    def test_liveness_without_blocks_postpones_the_start(self) -> None:
        self.chain.faults(0, path_latency_ms=slow_blocks(100_000))
        successor = self.migrate(export_in=20, start_in=26).process
        self.assertEqual(successor.wait(120), 1)
        self.assertIn("cannot be checked yet", successor.printed())

    def test_the_previous_client_is_not_accused(self) -> None:
        successor = self.migrate(export_in=23, start_in=23)
        self.assertEqual(self.attested(5), set(range(48)))
        self.assertNotIn("another client uses", successor.process.log())
