"""Missing history on a chain that does not justify: restarts need no operator, and losses and imports still lock keys out."""

import json
import shutil
from pathlib import Path

from harness import http_json
from harness.cluster import Primary
from harness.pair import Secondary
from harness.rig import FEE_RECIPIENT, NO_DETECTION, TIMEOUT, RigTest, check_of
from harness.scrypt_keystores import backup_password


class WithoutFinality(RigTest):
    nodes = 1
    validators = 16
    members = 1
    quorum = 1
    sim_options = ("--others", 128)
    primary_options = NO_DETECTION

    def setUp(self) -> None:
        super().setUp()
        self.branch(branch=0, participation=40)

    def branch(self, **fields: object) -> None:
        http_json.post(self.chain.admin + "/branch", fields)

    def wait_epoch(self, epoch: int) -> None:
        self.chain.time.wait_slot(self.chain.time.first_slot(epoch), 0.9)

    def power_off(self, epoch: int) -> None:
        self.wait_epoch(epoch)
        self.primary.kill()
        for protector in self.protectors:
            protector.kill()

    def boot(self, epoch: int, init: bool = False) -> None:
        self.wait_epoch(epoch)
        for protector in self.protectors:
            protector.launch(init).ready()
        self.primary.start()

    def assert_all_attest(self, epoch: int) -> None:
        self.assertEqual(len(self.attested(epoch)), self.validators, self.primary.process.last_lines(20))

    def locked_out(self) -> bool:
        return check_of(self.primary.status(), "locked_out")["ok"] is False


class SingleMachine(WithoutFinality):
    def test_attestations_resume_in_the_epoch_after_an_outage(self) -> None:
        self.power_off(2)
        self.boot(4)
        self.assert_all_attest(5)
        self.protection("status")

    def test_a_new_database_is_reported_as_unavailable_until_its_records_are_declared_complete(self) -> None:
        self.power_off(2)
        shutil.rmtree(self.protectors[0].data)
        self.boot(3, init=True)
        self.assertEqual(self.attested(4), set())
        self.assertTrue(self.locked_out())
        self.assertIn("a database was new in epoch 3", self.protection("status", code=1))
        self.assertFalse(check_of(self.primary.status(), "protectors")["ok"])
        self.protection("complete", "--all", "--nothing-missing")
        self.protection("status")
        self.after(self.next_slot())
        self.assertFalse(self.locked_out())
        self.assert_all_attest(6)

    def test_a_backup_has_the_bound_of_keys_that_a_new_database_does_not_know(self) -> None:
        self.power_off(2)
        shutil.rmtree(self.protectors[0].data)
        self.protectors[0].launch(init=True).ready()
        to = self.run_.path("backup")
        self.holdfast("keys", "backup", *backup_password(self.run_.folder),
                      "--all", "--to", to, "--keystores", self.keystores, "--cluster", self.cluster.file)
        exported = json.loads(Path(to, "slashing_protection.json").read_text(encoding="utf-8"))["data"]
        targets = [one["target_epoch"] for entry in exported for one in entry["signed_attestations"]]
        self.assertEqual(targets, ["2"] * self.validators)

    def test_an_import_without_history_warns_and_bounds_returning_keys(self) -> None:
        self.wait_epoch(3)
        self.primary.kill()
        source = shutil.copytree(self.keystores, self.run_.path("returning"))
        folders = ("--from", source, "--to", self.run_.path("imported"))
        output = self.holdfast("keys", "import", *folders, "--slashing-protection-file", "none", "--cluster", self.cluster.file)
        self.primary.start()
        self.assertEqual(self.attested(4), set())
        self.assertIn("will be locked out", output)

    def test_an_import_of_keys_in_use_costs_nothing(self) -> None:
        self.wait_epoch(3)
        self.protection("export", "--while-signing", self.run_.path("export.json"))
        self.protection("import", self.run_.path("export.json"))
        self.assert_all_attest(4)


class ThreeProtectors(WithoutFinality):
    members = 3
    quorum = 2

    def start_instances(self) -> None:
        self.start_pair()

    def test_attestations_resume_after_a_power_cut_and_an_inherited_bound_costs_nothing(self) -> None:
        self.power_off(3)
        self.boot(3)
        self.wait_epoch(4)
        self.protectors[1].kill()
        self.protectors[1].restart()
        self.protectors[2].kill()
        self.assert_all_attest(4)


class RestoredDisk(WithoutFinality):
    """The lost attestations have later sources than node 1 knows. tearDown() finds any surround vote."""

    nodes = 2

    def start_instances(self) -> None:
        self.start_pair(primary_nodes=self.chain.nodes[:1], secondary_nodes=self.chain.nodes[1:])

    def restore_beside(self, stuck: bool) -> None:
        """Stops both instances and restores the protector in epoch 6. Node 1 is stuck, or on another branch."""
        protector, backup = self.protectors[0], self.run_.path("backup")
        self.wait_epoch(2)
        self.secondary.kill()
        shutil.copytree(protector.data, backup)
        if stuck:
            self.chain.faults(1, stuck=True)
        else:
            self.branch(branch=1, nodes=[1], participation=10)
        self.branch(branch=0, participation=90)
        self.power_off(6)
        shutil.rmtree(protector.data)
        shutil.copytree(backup, protector.data)
        protector.launch().ready()

    def test_a_stuck_node_gets_no_waiver(self) -> None:
        self.restore_beside(stuck=True)
        self.secondary.start()
        self.assertEqual(self.attested(8), set())
        self.chain.faults(1)
        self.assert_all_attest(10)

    def test_no_waiver_during_a_chain_split(self) -> None:
        self.restore_beside(stuck=False)
        other = Primary(self.run_, self.chain.nodes[1:], self.keystores, self.cluster, NO_DETECTION, control=True)
        Secondary(self.run_, self.chain.nodes[:1], self.keystores, self.cluster, other.control_url, NO_DETECTION).start()
        other.process.wait_line("must be justified first", TIMEOUT)
        self.wait_epoch(9)


class LaterJustification(WithoutFinality):
    nodes = 3

    def test_no_waiver_while_one_node_reports_a_later_justified_epoch(self) -> None:
        self.power_off(2)
        self.branch(branch=1, nodes=[2], participation=90)
        self.boot(5)
        self.assertEqual(self.attested(6), set())
        self.branch(branch=0, nodes=[2])
        self.assert_all_attest(8)


class OwnBlocksOnly(WithoutFinality):
    proposals_of_ours = 1

    def start_instances(self) -> None:
        options = (*NO_DETECTION, "--fee-recipient", FEE_RECIPIENT)
        self.primary = Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, options).wait_ready()

    def test_blocks_are_approved_but_do_not_show_a_live_chain(self) -> None:
        self.power_off(2)
        self.boot(4)
        self.assertEqual(self.attested(5), set())
        self.assertTrue(self.chain.kinds(self.slots_of(5)[2:])["proposal"].perfect())
