"""The current programs continue with the files of cd8e1f75 (write_machines_cd8e1f75.py)."""
import json
import pathlib
import shutil

from harness import clock
from harness.pair import seconds
from harness.processes import program, wait_until
from harness.rig import RunTest
from harness.webhook import Receiver
from installed_pair import BOTH, NEW
from machine import FEE_RECIPIENT, LONG
from write_instance_halts_8e54cabd import start_chain, start_primary
from write_machines_cd8e1f75 import (
    CLEARANCES,
    FOLDER,
    GRAFFITI,
    GROWTH,
    REPLACEMENT,
    Machines,
)


class StoredMachines(Machines):
    def restore(self, sample: pathlib.Path) -> None:
        """Also waits until the time at which the sample's instance was shut down."""
        for folder in sample.iterdir():
            root = pathlib.Path(shutil.copytree(folder, self.run_.path(folder.name)))
            for path in root, *root.rglob("*"):  # Git does not keep private file modes
                path.chmod(0o700 if path.is_dir() else 0o600)
                if path.is_file():
                    path.write_bytes(path.read_bytes().replace(FOLDER, self.run_.folder.encode()))
        clock.sleep(seconds(next(sample.rglob("clean-shutdown")).read_text()) - clock.now() + self.chain.time.slot_ms / 1000)

    def test_the_replacement_is_finished_with_the_followed_file_and_the_alarms(self) -> None:
        self.restore(REPLACEMENT)
        survivor = self.machines["secondary"]
        pathlib.Path(survivor.socket()).parent.mkdir(0o700, parents=True)
        for name, part in ("witness", "protector"), ("secondary", "protector"), ("secondary", "secondary"):
            self.run_.start(part, [program("holdfast-" + part), "--config", self.machines[name].settings(part + ".toml")])
        self.cluster_command("secondary", "wait", "p2", "p3")
        self.assertIn("the replacement of the primary is unfinished", survivor.check(code=1))
        printed = survivor.holdfast("setup", "replace", "primary")
        self.assertIn(f"follows {self.followed}", printed)
        self.install_replacement("primary", printed)
        self.assertNotIn("unfinished", survivor.check(code=None))
        self.assertEqual(self.enabled("primary")[self.pubkeys()[0]]["graffiti"], GRAFFITI)
        for name in BOTH:
            self.assertEqual(self.recipients(name), dict.fromkeys(self.pubkeys(), NEW))
            self.assertRegex(self.machines[name].holdfast("set"),
                             r"(?s)notify +http://127.0.0.1:1\S* +holdfast_set.*ping-url +http://127.0.0.1:2\S* +holdfast_set")
        self.assertEqual(self.attested(self.next_epoch()), {0, 1})

    def test_the_growth_pairs_with_the_invited_key(self) -> None:
        self.restore(GROWTH)
        first, secondary = self.machines["primary"], self.machines["secondary"]
        invited = next(GROWTH.rglob("invited-pairing-key")).read_text()
        first.holdfast("setup", "--wait", "1s", code=None)
        commands = [first.begin("setup", "grow")]
        commands[0].wait_line("AND RUN THERE", 60)
        for name, more in ("secondary", ["--status-port", secondary.status_port, "--beacon-nodes", self.chain.nodes[1]]), ("witness", []):
            commands.append(self.machines[name].begin("setup", "install", first.settings("cluster", "archives", name + ".tar.gz"), *more))
        for command in commands:
            self.assertEqual(command.wait(3 * LONG), 0, command.printed() + first.logs())
        self.assertEqual(pathlib.Path(secondary.path("var/lib/holdfast/secondary/keymanager/pairing-key")).read_text(), invited)
        self.assertIn("3 of 3 protectors are available, 2 needed", first.check(code=None))

    def test_a_fee_recipient_that_changed_during_the_stop_is_notified(self) -> None:
        self.restore(GROWTH)
        first, receiver = self.machines["primary"], Receiver()
        first.set_option("primary", "notify", [receiver.url])
        first.set_option("primary", "fee-recipient", FEE_RECIPIENT)
        first.holdfast("setup", "--wait", "1s", code=None)
        wait_until(lambda: f"2 validators changed from {NEW} to {FEE_RECIPIENT}" in json.dumps(receiver.received).lower(), LONG,
                   "the notification", describe=lambda: str(receiver.received))


class StoredClearances(RunTest):
    def test_cleared_keys_sign_without_another_wait(self) -> None:
        rig, _ = start_chain(self.run_)
        epoch = int(json.loads(CLEARANCES.read_text())["cleared"][0]["epoch"])
        shutil.copy(CLEARANCES, self.run_.path("data"))
        rig.chain.time.wait_slot(rig.chain.time.first_slot(epoch) + 2)
        start_primary(rig)
        rig.chain.time.wait_slot(rig.chain.time.first_slot(epoch + 2) + 2)
        self.assertEqual(rig.chain.totals(range(epoch + 1, epoch + 2)).included, 3)
