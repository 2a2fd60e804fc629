"""The current programs continue with the files of a single machine of 8e54cabd (write_machine_8e54cabd.py)."""
import pathlib
import shutil

from harness import clock
from harness.pair import seconds
from harness.processes import wait_until
from installed_pair import NEW, POOL
from machine import FEE_RECIPIENT, LONG
from other_clients_test import enable
from write_machine_8e54cabd import DATA, FOLDER, SAMPLE, SingleMachine


class StoredMachine(SingleMachine):
    def setUp(self) -> None:
        super().setUp()
        root = pathlib.Path(shutil.copytree(SAMPLE, self.first.root))
        for path in root, *root.rglob("*"):  # Git does not keep private file modes
            path.chmod(0o700 if path.is_dir() else 0o600)
            if path.is_file():
                path.write_bytes(path.read_bytes().replace(FOLDER, self.run_.folder.encode()))
        self.stopped = seconds((SAMPLE / DATA / "clean-shutdown").read_text())
        clock.sleep(self.stopped - clock.now() + self.chain.time.slot_ms / 1000)

    def start_machine(self) -> None:
        self.first.holdfast("setup", "--wait", "1s", code=None)

    def test_the_growth_is_resumed(self) -> None:
        self.start_machine()
        commands = [self.first.begin("setup", "grow")]
        commands[0].wait_line("AND RUN THERE", 60)
        secondary = self.machines["secondary"]
        for name, more in ("secondary", ["--status-port", secondary.status_port, "--beacon-nodes", self.chain.nodes[1]]), ("witness", []):
            commands.append(self.machines[name].begin("setup", "install", self.first.settings("cluster", "archives", name + ".tar.gz"), *more))
        for command in commands:
            self.assertEqual(command.wait(3 * LONG), 0, command.printed() + self.first.logs())
        self.assertIn("3 of 3 protectors are available, 2 needed", self.first.check())
        self.assertEqual(self.recipients("secondary"), dict.fromkeys(self.chain.public_keys()[:2], NEW))
        self.assertEqual(self.attested(self.next_epoch()), {0, 1})

    def test_the_origin_of_each_key_is_known(self) -> None:
        enable(self.first, "other")
        for origin in self.keystores, self.added:
            self.assertIn(f"{origin} still holds 1 of Holdfast's keys", self.first.check(code=None))
            shutil.rmtree(origin)

    def test_the_previous_fee_recipients_stay(self) -> None:
        file = pathlib.Path(self.first.path(DATA, "fee-recipients"))
        self.start_machine()
        self.first.holdfast("set", "--fee-recipient", POOL, "--yes")
        wait_until(lambda: POOL in file.read_text(), LONG, "the new address to be stored")
        previous = [line for line in (SAMPLE / DATA / file.name).read_text().splitlines() if FEE_RECIPIENT in line]
        self.assertEqual(len(previous), self.validators)
        self.assertLessEqual(set(previous), set(file.read_text().splitlines()))

    def test_the_shutdown_counts_as_clean(self) -> None:
        """An instance deletes the file only if it could read the time."""
        self.start_machine()
        wait_until(lambda: not pathlib.Path(self.first.path(DATA, "clean-shutdown")).exists(), LONG, "the end of the reboot")
