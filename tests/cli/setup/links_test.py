"""Goal: a growth changes the quorum only if all links work, and can be finished whenever a new machine fails. Method: the programs
in virtual time, with one validator. A link is broken by giving one side another address."""
import pathlib
import shutil
import signal
import ssl
import tempfile

from harness import clock
from harness.cluster import program
from harness.processes import Process, wait_until
from installed_pair import HOSTS, PairTest
from machine import LONG

NEW_HOST = "127.0.0.9"
WITNESS_JOINED = r"p3 at \S+ \(syncing"


class GrowthTest(PairTest):
    nodes = 2
    validators = 1
    proposals_of_ours = 0

    def prepare(self, deleted_key: str = "") -> None:
        self.machines = {name: self.make_machine(name) for name in HOSTS}
        self.first = self.machines["primary"]
        self.first.holdfast("setup", *self.inputs(), *self.first.ports())
        self.begun = self.begin_epoch()
        if deleted_key:
            self.keys("primary", "delete", deleted_key, "--to", self.run_.path("moved"))
        self.installs: dict[str, Process] = {}
        self.grow()

    def grow(self, **changed: str) -> None:
        hosts = HOSTS | changed
        self.growing = self.first.begin("setup", "grow", "--address", hosts["primary"], "--secondary", hosts["secondary"],
                                        "--witness", hosts["witness"])
        self.growing.wait_line("continues automatically", LONG)
        self.install_archives("secondary", "witness")

    def install_archives(self, *names: str, folder: str = "cluster/archives") -> None:
        for name in names:
            machine = self.machines[name]
            if name in self.installs and self.installs[name].running:
                machine.interrupt(self.installs[name])
                clock.sleep(1)
            more = ["--status-port", machine.status_port, "--beacon-nodes", self.chain.nodes[1]] if name == "secondary" else []
            # The machine gets a copy, which the installation deletes.
            archive = shutil.copy(self.first.settings(f"{folder}/{name}.tar.gz"), tempfile.mkdtemp(dir=self.run_.folder))
            self.installs[name] = machine.begin("setup", "install", archive, *more)

    def lose(self, name: str, after: str) -> None:
        self.growing.wait_line(after, LONG)
        self.machines[name].interrupt(self.installs[name])
        self.machines[name].end(signal.SIGKILL)
        self.machines[name] = self.make_machine("new-" + name)
        clock.sleep(10)
        self.assertRegex(self.first.check(code=1), rf"WRONG  the primary \S+ cannot connect to the {name} \S+ on port 7701")

    def assert_finishes(self) -> None:
        for command in (self.growing, *self.installs.values()):
            wait_until(lambda command=command: not command.running, LONG, "setup", describe=lambda: self.growing.printed() + self.first.logs())
            self.assertEqual(command.wait(LONG), 0, command.printed())
        self.assertIn("the machines reach each other in both directions", self.machines["witness"].check())
        self.assert_all_included(self.begin_epoch())


class Links(GrowthTest):
    def test_a_failing_link_leaves_one_machine_and_other_addresses_work(self) -> None:
        self.prepare()
        self.first.set_option("primary", "control-listen", NEW_HOST + ":7772")
        self.assertEqual(self.growing.wait(LONG), 1)
        self.assertIn("the secondary (127.0.0.3) cannot connect to the primary (127.0.0.2) on port 7772", self.growing.printed())
        self.assertIn("the growth is unfinished", self.first.check(code=1))
        self.first.holdfast("setup", "grow", "--cancel")
        self.grow(primary="127.0.0.12", secondary="127.0.0.13", witness="127.0.0.14")
        self.growing.wait_line("^Step 1", LONG)
        clock.sleep(10)
        self.assertIn("The growth is not finished", self.first.check())
        self.assert_finishes()
        self.assert_all_included(self.begun)

    def test_a_lost_witness_gets_another_address(self) -> None:
        self.prepare()
        self.lose("witness", WITNESS_JOINED)
        self.first.interrupt(self.growing)
        self.grow(witness=NEW_HOST)
        self.assert_finishes()
        # Virtual time has no TLS; replaced_test.py shows that such a certificate shuts the old machine out.
        self.assertIn(b" replaces ", ssl.PEM_cert_to_DER_cert(self.machines["witness"].read("p3.pem")))

    def replace_secondary(self, after: str) -> str:
        self.prepare()
        self.lose("secondary", after)
        self.first.interrupt(self.growing)
        printed: str = self.first.holdfast("setup", "replace", "secondary")
        self.growing = self.first.begin("setup", "grow")
        self.install_archives("secondary")
        return printed

    def test_a_secondary_lost_in_step_1_costs_no_duty(self) -> None:
        self.replace_secondary(r"p2 at \S+ \(syncing")
        self.assert_finishes()
        self.assert_all_included(self.begun)

    def test_a_secondary_lost_at_2_of_2_is_replaced(self) -> None:
        self.assertIn("Returning to one machine", self.replace_secondary("^Step 2"))
        self.assert_finishes()

    def test_the_growth_finishes_without_a_secondary_once_the_witness_has_joined(self) -> None:
        self.prepare()
        self.lose("secondary", WITNESS_JOINED)
        self.assertEqual(self.growing.wait(LONG), 1)
        self.assertIn(f"run `holdfast setup replace secondary --root {self.first.root} --start background`", self.growing.printed())
        self.growing = self.first.begin("setup", "replace", "secondary")
        self.growing.wait(LONG)
        self.install_archives("secondary", folder="archives")
        self.assert_finishes()

    def test_check_names_a_link_between_two_other_machines(self) -> None:
        self.install()
        file = pathlib.Path(self.machines["witness"].settings("cluster.toml"))
        file.write_text(file.read_text().replace(HOSTS["secondary"], NEW_HOST))
        self.machines["witness"].stop("protector")
        link = f"the witness (127.0.0.4) cannot connect to the secondary ({NEW_HOST}) on port 7701"
        self.assertIn(link, self.machines["witness"].holdfast(*self.install_words("witness")))
        self.assertIn("WRONG  " + link, self.machines["primary"].check(code=1))

    def test_a_repaired_machine_does_not_keep_the_keys_that_its_archive_replaces(self) -> None:
        self.install()
        primary, witness = self.machines["primary"], self.machines["witness"]
        witness.end()
        primary.holdfast("setup", "replace", "witness", "--dir", self.run_.path("pair/cluster"))
        self.assertIn("replaces the installation on this machine",
                      witness.holdfast("setup", "install", primary.settings("archives/witness.tar.gz"), code=1))


class Rollback(GrowthTest):
    """The first protector returns to approving alone only if no other quorum can exist."""

    def power_off(self, name: str) -> None:
        if self.installs[name].running:
            self.machines[name].interrupt(self.installs[name])
        self.machines[name].end(signal.SIGKILL)

    def lose_secondary_after_the_witness_has_joined(self) -> None:
        self.prepare()
        self.growing.wait_line(WITNESS_JOINED, LONG)
        clock.sleep(8)
        self.first.interrupt(self.growing)
        self.power_off("secondary")

    def install_on_empty_machine(self, name: str) -> None:
        self.machines[name] = self.make_machine("new-" + name)
        self.install_archives(name)
        clock.sleep(10)

    def assert_refused(self, reason: str) -> None:
        before = [self.first.read(name) for name in ("cluster.toml", "protector.toml", "cluster/p2/p2.pem")]
        self.assertIn(reason, self.first.holdfast("setup", "replace", "secondary", "--yes", code=1))
        self.assertEqual([self.first.read(name) for name in ("cluster.toml", "protector.toml", "cluster/p2/p2.pem")], before)
        self.assertIn("protector", self.first.pids())

    def test_a_silent_or_replaced_witness_may_have_joined(self) -> None:
        self.lose_secondary_after_the_witness_has_joined()
        self.power_off("witness")
        self.assert_refused("no response from p3")
        self.first.holdfast("setup", "replace", "witness")
        self.install_on_empty_machine("witness")
        self.assert_refused("replaced in step 2")

    def test_the_witness_must_still_have_no_database_after_the_first_protector_has_stopped(self) -> None:
        self.prepare()
        self.lose("secondary", "^Step 2")
        self.first.interrupt(self.growing)
        replacing = self.first.begin("setup", "replace", "secondary")
        replacing.wait_line("^Checking", LONG)
        self.assertNotIn("protector", self.first.pids())
        self.first.interrupt(replacing)
        replacing = self.first.begin("setup", "replace", "secondary")
        replacing.wait_line("^Checking", LONG)
        clock.sleep(60)
        self.power_off("witness")
        self.assertEqual(replacing.wait(LONG), 1)
        self.assert_refused("no response from p3")

    def test_a_power_cut_in_step_2_and_a_database_of_the_abandoned_growth(self) -> None:
        self.lose_secondary_after_the_witness_has_joined()
        self.first.end(signal.SIGKILL)
        self.first.holdfast("setup", "--wait", "5s", code=None)
        self.assert_refused("On the machine of p3")
        self.power_off("witness")
        old_settings = self.machines["witness"].settings("protector.toml")
        self.install_on_empty_machine("witness")
        self.assertIn("locked out", self.first.holdfast("setup", "replace", "secondary"))

        self.power_off("witness")
        clock.sleep(5)
        old_witness = self.run_.start("old-witness", [program("holdfast-protector"), "--config", old_settings])
        self.install_on_empty_machine("secondary")
        self.assertIn("has a database from an abandoned growth", self.first.holdfast("setup", "grow", code=1))
        old_witness.kill()
        self.install_archives("witness")
        self.growing = self.first.begin("setup", "grow")
        self.assert_finishes()


class RollbackWithHalts(GrowthTest):
    validators = 2

    def test_a_deleted_key_stays_halted_and_the_other_attests(self) -> None:
        deleted = self.pubkeys()[0]
        self.prepare(deleted)
        self.lose("secondary", "^Step 2")
        self.first.interrupt(self.growing)
        self.first.holdfast("setup", "replace", "secondary")
        self.assertIn("stop and disable", self.first.holdfast("setup", "grow", "--cancel"))
        self.assertEqual(len(self.attested(self.next_epoch() + 3)), 1)
        self.assertIn(deleted, self.cluster_command("primary", "halts"))
