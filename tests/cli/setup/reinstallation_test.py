"""Setup on a machine that has kept only a part of an earlier installation."""
import pathlib
import shutil

from installed_pair import BOTH, NEW, PairTest
from machine import FEE_RECIPIENT


class OneMachine(PairTest):
    nodes = 1
    validators = 2

    def setUp(self) -> None:
        super().setUp()
        self.added, self.first = self.pubkeys()
        self.source = self.set_aside(0)
        self.machine = self.make_machine()
        self.machines = {"primary": self.machine}
        self.data = pathlib.Path(self.machine.path("var/lib/holdfast"))
        self.set_up()

    def set_up(self, code: int = 0) -> str:
        return self.machine.holdfast("setup", *self.inputs(), *self.machine.ports(), code=code)

    def start_again(self, leftover: str) -> str:
        """Deletes the configuration, and follows the advice of setup. Returns the new path of the leftover."""
        self.machine.end()
        shutil.rmtree(self.machine.settings())
        path = self.data / "primary" / leftover
        self.assertIn(f"move {path} to a safe place", self.set_up(code=2))
        self.assertFalse(pathlib.Path(self.machine.settings()).exists())
        moved = shutil.move(path, self.run_.path("moved"))
        self.assertIn("Kept the slashing-protection database", self.set_up())
        self.assertEqual(self.recipients("primary"), {self.first: FEE_RECIPIENT})
        return moved

    def test_an_earlier_default_is_not_paid(self) -> None:
        self.machine.holdfast("set", "--fee-recipient", NEW)
        self.start_again("keymanager")

    def test_an_earlier_address_of_a_key_is_not_paid(self) -> None:
        self.machine.holdfast("set", "--fee-recipient", NEW, "--validators", self.first)
        self.start_again("keymanager")

    def test_earlier_beacon_nodes_are_not_used(self) -> None:
        self.machine.holdfast("set", "--beacon-nodes", "http://127.0.0.1:1", "--force")
        self.start_again("beacon-nodes.json")

    def test_an_earlier_key_signs_only_after_it_is_added_again(self) -> None:
        self.keys("primary", "add", "--from", self.source, "--new-validators")
        moved = self.start_again("keymanager")
        self.assertEqual(self.attested(self.next_epoch()), {1})
        history = self.run_.path("history.json")
        self.cluster_command("primary", "export", "--while-signing", history)
        self.keys("primary", "add", "--from", f"{moved}/keys", "--slashing-protection-file", history)
        self.assertEqual(set(self.recipients("primary")), {self.first, self.added})

    def test_data_without_changes_is_no_obstacle(self) -> None:
        self.machine.end()
        shutil.rmtree(self.machine.settings())
        self.assertNotIn("still apply", self.set_up())

    def test_the_repair_of_a_lost_database_keeps_the_settings(self) -> None:
        self.machine.holdfast("set", "--fee-recipient", NEW)
        self.machine.end()
        (self.data / "protector/protection.sqlite").unlink()
        paths = self.machine.settings("primary.toml"), self.data / "protector"
        self.assertIn(f"move {paths[0]} and {paths[1]} away", self.machine.holdfast("setup", code=1))
        for path in paths:
            shutil.move(path, self.run_.path(""))
        self.assertIn("keymanager still apply", self.set_up())
        self.assertEqual(self.recipients("primary"), {self.first: NEW})


class Pair(PairTest):
    nodes = 2
    validators = 2
    proposals_of_ours = 0

    def test_a_lost_database_is_rejoined(self) -> None:
        self.install()
        primary = self.machines["primary"]
        primary.end()
        pathlib.Path(primary.path("var/lib/holdfast/protector/protection.sqlite")).unlink()
        self.assertIn("holdfast setup rejoin", primary.holdfast("setup", code=1))
        self.assertIn("p1 is available again", primary.holdfast("setup", "rejoin"))

    def test_no_machine_gets_a_new_primary(self) -> None:
        self.install()
        pathlib.Path(self.machines["primary"].settings("primary.toml")).unlink()
        for name, machine in self.machines.items():
            with self.subTest(name):
                shutil.copytree(self.run_.path("pair/cluster"), machine.settings("cluster"))
                self.assertIn("belongs to a cluster of several", machine.holdfast("setup", *self.inputs(), "--wait", "1s", code=2))
                self.assertFalse(pathlib.Path(machine.settings("primary.toml")).exists())

    def test_an_archive_reports_the_settings_that_override_it(self) -> None:
        self.install()
        secondary = self.machines["secondary"]
        secondary.holdfast("set", "--fee-recipient", NEW)
        secondary.end()
        shutil.rmtree(secondary.settings())
        self.restore_archive("secondary")
        self.assertIn("keymanager still apply", secondary.holdfast(*self.install_words("secondary")))
        self.assertEqual({address for name in BOTH for address in self.recipients(name).values()}, {NEW})
