"""Goal: an interrupted replacement can be resumed a week later or cancelled with the commands that Holdfast names, and ends as an
uninterrupted one does. Method: that of interruption_test.py, in a pair whose primary follows a file. The operator changes
keys, fee recipients and alarms on the surviving machine meanwhile. ssh_test.py interrupts a replacement over ssh."""
import dataclasses
import errno
import functools
import json
import os
import pathlib
import random
import re
import shlex
import shutil
import signal
import tomllib
from collections.abc import Callable
from typing import Any

from harness import child_processes, clock, simulation
from harness.processes import program, run_program, wait_until
from harness.rig import FINALIZING
from installed_pair import BOTH, HOSTS, NEW, POOL
from interruption import EVERY_WRITE, KILL, SEED, Attempt, InterruptionTest
from machine import FEE_RECIPIENT, LONG

MOVED = "127.0.0.9"


class ReplacementTest(InterruptionTest):
    validators = 3
    lost = "primary"
    sim_options = (*FINALIZING, "--json")  # without the line for each epoch, whose cost grows with the chain

    @property
    def survivor(self) -> str:
        return "secondary" if self.lost == "primary" else "primary"

    @property
    def archive(self) -> str:
        return str(self.run_.path(f"pair/{self.lost}.tar.gz"))

    def setUp(self) -> None:
        super().setUp()
        self.spare = self.set_aside(2)
        self.followed = pathlib.Path(self.run_.path("proposers.toml"))
        self.follow("first")
        self.folder = self.run_.path("pair/cluster")
        self.fee_recipient, self.signers, self.monitoring = FEE_RECIPIENT, set(self.all_keys[:2]), "on"
        self.install()
        self.machines["primary"].set_option("primary", "proposer-settings", str(self.followed))
        copy = pathlib.Path(self.machines["secondary"].settings("files/proposer-settings-1.toml"))
        copy.parent.mkdir(exist_ok=True)
        shutil.copy(self.followed, copy)
        self.machines["secondary"].set_option("secondary", "proposer-settings", str(copy))
        self.restart("secondary", "primary")
        self.cluster_command("primary", "wait")
        clock.sleep(10)

    def follow(self, graffiti: str) -> None:
        self.followed.write_text(f'[keys."{self.all_keys[0]}"]\ngraffiti = "{graffiti}"\n')

    def lose(self, erase: bool = True) -> None:
        self.machines[self.lost].end(signal.SIGKILL)
        if erase:
            shutil.rmtree(self.machines[self.lost].root)

    def replace_words(self, *more: str) -> list[object]:
        return ["setup", "replace", self.lost, "--dir", self.folder, *more]

    def new_install_words(self) -> list[object]:
        return [*self.install_words(self.lost), *(["--beacon-nodes", self.chain.nodes[BOTH.index(self.lost)]] if self.lost in BOTH else [])]

    def copy_archive(self) -> None:
        shutil.copy(self.machines[self.survivor].settings("archives", self.lost + ".tar.gz"), self.archive)

    def create_archive(self, *more: str) -> str:
        printed: str = self.machines[self.survivor].holdfast(*self.replace_words(*more))
        self.copy_archive()
        return printed

    def install_archive(self, *more: str, code: int = 0) -> str:
        printed: str = self.machines[self.lost].holdfast(*self.new_install_words(), *more, code=code)
        return printed

    def advice(self, name: str, lead: str) -> list[str] | None:
        """The command that `holdfast check` names after `lead`."""
        found = re.search(lead + r" `holdfast ([^`]*)`", self.machines[name].check(code=None))
        return shlex.split(found[1]) if found else None

    def run_as_printed(self, words: list[str] | None) -> str:
        assert words
        done = run_program([program("holdfast"), *words], 3 * LONG)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return str(done.stdout)

    def switch_off(self) -> None:
        for machine in self.machines.values():
            machine.end(signal.SIGKILL)

    def pass_days(self, count: int) -> None:
        """No program may start or end meanwhile."""
        usual, child_processes._POLL_SECONDS = child_processes._POLL_SECONDS, 600
        for _ in range(count):
            clock.sleep(simulation.DAY)
        child_processes._POLL_SECONDS = usual
        clock.sleep(601)

    def change_on_survivor(self) -> None:
        """Deletes a key of the key folder at first, and then adds or deletes the spare key."""
        number = next(self.numbers)
        self.fee_recipient, self.monitoring = f"0x5{number:039}", "off" if self.monitoring == "on" else "on"
        for words in (["--fee-recipient", self.fee_recipient], ["--external-monitoring", self.monitoring]):
            self.assertIn("Result: changed", self.machines[self.survivor].holdfast("set", *words, code=None))
        in_folder, spare = self.all_keys[1:]
        if in_folder in self.signers:
            self.on_survivor("keys", "delete", in_folder, "--to", self.new_path())
        if spare in self.signers:
            self.spare = self.new_path()
            self.on_survivor("keys", "delete", spare, "--to", self.spare)
        else:
            if in_folder not in self.signers:
                self.on_survivor("protection", "lift", spare)
            self.on_survivor("keys", "add", "--from", self.spare, "--new-validators")
        self.signers = (self.signers ^ {spare}) - {in_folder}

    def on_survivor(self, *words: object) -> None:
        """Exit code 3 says that the lost machine has not confirmed it."""
        done = run_program([program("holdfast"), *map(str, words), "--cluster", self.machines[self.survivor].settings("cluster.toml")], LONG)
        self.assertIn(done.returncode, (0, 3), done.stdout + done.stderr)

    def installed(self) -> dict[str, Any]:
        """What does not depend on the operator's changes."""
        machine = self.machines[self.lost]
        files = {name: tomllib.loads(machine.read(name + ".toml")) for name in {"protector", "cluster", self.lost} - {"witness"}}
        # The archive has the alarms in effect, which the stored ones override.
        files.get(self.lost, {}).pop("external-monitoring", None)
        return {**files, "files": {path.name for path in pathlib.Path(machine.settings()).iterdir() if path.suffix in (".toml", ".pem", ".key", ".pending")}}

    def assert_pair_is_whole(self) -> None:
        self.run_as_printed(["protection", "wait", "p1", "p2", "p3", "--cluster", self.machines[self.survivor].settings("cluster.toml")])
        graffiti = f"version {next(self.numbers)}"
        self.follow(graffiti)
        wait_until(lambda: self.enabled("primary")[self.all_keys[0]].get("graffiti") == graffiti, 60, "the followed file")
        self.follow("first")
        for name in BOTH:
            self.assertEqual({key: one["fee_recipient"] for key, one in self.enabled(name).items()}, dict.fromkeys(self.signers, self.fee_recipient))
            self.assertRegex(self.machines[name].holdfast("set"), rf"(?im)^\W*external.monitoring\W+{self.monitoring}")
        # It succeeds only if the other instance confirms it.
        self.machines[self.lost if self.lost in BOTH else "secondary"].holdfast(
            "set", "--gas-limit", 50_000_000 + next(self.numbers), "--gas-limit-source", "configured")
        for machine in self.machines.values():
            self.assertNotIn("unfinished", machine.check(code=None))
        self.assertEqual(self.chain.score()["slashable"], [])

    def interrupted(self, name: str, words: list[object], after: int, fault: int) -> bool:
        machine = self.machines[name]
        reached = self.run_command(Attempt(self.on(name, *words), lambda: None, machine=machine), after, fault)[2]
        clock.sleep(1)
        # Unlike systemd, `--start background` loses track of a program whose process id it could not write.
        for process, child in list(self.run_.children.running.items()):
            if child.program.args[-1].startswith(machine.settings("")) and process not in machine.pids().values():
                machine.send_signal(process, signal.SIGKILL)
        return bool(reached)

    def each_write(self, attempt: Callable[[int, int], bool]) -> None:
        """`attempt` returns whether the command has so many writes."""
        draws = random.Random(SEED + self.id() + self.lost)
        after = 0 if EVERY_WRITE else draws.randint(1, 10)
        while True:
            fault = draws.choice((KILL, KILL, errno.ENOSPC))
            try:
                if not attempt(after, fault):
                    break
            except AssertionError as error:
                raise AssertionError(f"errno {fault} after {after} writes: {error}") from error
            after += 1 if EVERY_WRITE else draws.randint(10, 30 + 3 * after)
        self.assertGreater(after, 0)

    def uninterrupted(self) -> dict[str, Any]:
        self.lose()
        self.create_archive()
        self.install_archive()
        self.assert_pair_is_whole()
        return self.installed()


@dataclasses.dataclass
class Snapshot:
    title: str
    lost: str
    folder: str
    resume: Callable[[], object]
    expected: dict[str, Any]


class AWeekLater(ReplacementTest):
    """A week takes long to simulate, so all interruptions share one: the machines' disks are copied after each, and are put back in
    turn after that week."""

    def take_snapshot(self, title: str, resume: Callable[[], object], expected: dict[str, Any]) -> None:
        folder = self.new_path()
        for name in (*HOSTS, "pair"):
            if os.path.exists(self.run_.path(name)):
                shutil.copytree(self.run_.path(name), f"{folder}/{name}", symlinks=True, ignore=shutil.ignore_patterns("run", "log"))
        self.snapshots.append(Snapshot(f"{self.lost}: {title}", self.lost, folder, resume, expected))

    def restore(self, snapshot: Snapshot) -> None:
        self.lost = snapshot.lost
        for name in (*HOSTS, "pair"):
            shutil.rmtree(self.run_.path(name), ignore_errors=True)
            if os.path.exists(f"{snapshot.folder}/{name}"):
                shutil.copytree(f"{snapshot.folder}/{name}", self.run_.path(name), symlinks=True)
        for name in HOSTS.keys() - {self.lost}:
            self.machines[name].holdfast(*self.install_words(name), "--wait", "1s", code=None)
        self.chain.time.wait_slot(self.chain.time.first_slot(self.next_epoch() + 3))

    def resume_archive(self) -> None:
        if words := self.advice(self.survivor, "continue with"):
            self.run_as_printed(words)
            self.copy_archive()
        else:
            archives = pathlib.Path(self.machines[self.survivor].settings("archives"))
            self.assertFalse(list(archives.glob(self.lost + "*")), "nothing says how to continue")
            self.create_archive()
        self.install_archive()

    def resume_installation(self) -> None:
        if words := self.advice(self.lost, "resume it with"):
            self.run_as_printed(words)
        else:
            machine = self.machines[self.lost]
            has_begun = os.path.exists(machine.settings("ca.pem"))
            is_configured = os.path.exists(machine.settings(self.lost + ".toml" if self.lost in BOTH else "protector.initialized"))
            self.assertTrue(is_configured or not has_begun, "nothing says how to continue")
            self.install_archive()

    def interrupt_both_commands(self) -> None:
        expected = self.uninterrupted()

        def attempt(name: str, words: list[object], resume: Callable[[], object], after: int, fault: int) -> bool:
            os.remove(self.machines[self.survivor].settings("archives", self.lost + ".tar.gz"))
            self.lose()
            if name == self.lost:
                self.create_archive()
            reached = self.interrupted(name, words, after, fault)
            if reached:
                self.take_snapshot(f"{words[1]}, errno {fault} after {after} writes", resume, expected)
            resume()
            self.assert_pair_is_whole()
            self.assertEqual(self.installed(), expected)
            return reached

        self.each_write(functools.partial(attempt, self.survivor, self.replace_words(), self.resume_archive))
        self.each_write(functools.partial(attempt, self.lost, self.new_install_words(), self.resume_installation))

    def test_each_replacement_is_resumed(self) -> None:
        self.snapshots: list[Snapshot] = []
        for self.lost in HOSTS:
            self.interrupt_both_commands()
        intent = self.fee_recipient, self.signers, self.monitoring, self.spare
        self.switch_off()
        self.pass_days(7)
        for snapshot in self.snapshots:
            with self.subTest(snapshot.title):
                self.fee_recipient, self.signers, self.monitoring, self.spare = intent
                self.restore(snapshot)
                self.change_on_survivor()
                snapshot.resume()
                self.assert_pair_is_whole()
                self.assertEqual(self.installed(), snapshot.expected)
            self.switch_off()
            # The next snapshot's protectors must not take these attestations for another client's.
            self.chain.time.wait_slot(self.chain.time.first_slot(self.next_epoch() + 3))


class CancelledPrimary(ReplacementTest):
    def test_the_old_machine_returns_after_a_cancellation(self) -> None:
        survivor = self.machines[self.survivor]

        def state() -> dict[object, object]:
            files = [*pathlib.Path(self.folder).glob("ca/issued/*"), pathlib.Path(self.folder, "cluster.toml"),
                     *pathlib.Path(survivor.root).glob("var/lib/holdfast/*/keymanager/*approv*"), *pathlib.Path(survivor.settings()).glob("archives/*")]
            return {**{file: file.read_bytes() for file in files},
                    **{name: tomllib.loads(survivor.read(name + ".toml")) for name in ("cluster", self.survivor)}}

        def attempt(after: int, fault: int) -> bool:
            before, old_archive = state(), pathlib.Path(self.restore_archive(self.lost)).read_bytes()
            self.lose(erase=False)
            reached = self.interrupted(self.survivor, self.replace_words("--address", MOVED), after, fault)
            if words := self.advice(self.survivor, "cancel it with"):
                self.interrupted(self.survivor, words[:3] + ["--cancel"], after // 4, fault)
                self.run_as_printed(words)
            self.assertEqual(state(), before)
            self.change_on_survivor()
            self.assertEqual(pathlib.Path(self.archive).read_bytes(), old_archive)
            self.start(self.lost)
            clock.sleep(10)
            self.assert_pair_is_whole()
            return reached

        self.each_write(attempt)

    def test_a_cancelled_installation_leaves_room_for_another(self) -> None:
        expected = self.uninterrupted()

        def attempt(after: int, fault: int) -> bool:
            self.lose()
            self.create_archive()
            reached = self.interrupted(self.lost, self.new_install_words(), after, fault)
            self.lose(erase=os.path.exists(self.machines[self.lost].root))
            self.machines[self.survivor].holdfast("setup", "replace", self.lost, "--cancel")
            self.assertNotIn("unfinished", self.machines[self.survivor].check(code=None))
            self.create_archive()
            self.install_archive()
            self.assert_pair_is_whole()
            self.assertEqual(self.installed(), expected)
            return reached

        self.each_write(attempt)


class CancelledSecondary(CancelledPrimary):
    lost = "secondary"


class CancelledWitness(CancelledPrimary):
    lost = "witness"


class CancelledArchives(ReplacementTest):
    def cancel(self) -> None:
        self.create_archive()
        self.machines[self.survivor].holdfast("setup", "replace", "--cancel")

    def test_a_cancelled_archive_installs_nothing(self) -> None:
        for self.lost in BOTH:
            self.lose()
            self.cancel()
            self.assertRegex(self.install_archive("--wait", "5m", code=1), f"was cancelled.*Nothing was changed.*setup replace {self.lost}`")
            self.assertEqual(self.machines[self.lost].pids(), {})
            self.assertEqual(os.listdir(self.machines[self.lost].settings()), [])
            self.create_archive()
            self.install_archive()
            self.assert_pair_is_whole()

    def test_a_survivor_that_responds_late_still_keeps_the_instance_from_running(self) -> None:
        self.lost = "secondary"
        first_archive = shutil.copy(self.restore_archive(self.lost), self.new_path())
        self.lose()
        self.cancel()
        new = self.machines[self.lost]
        self.machines[self.survivor].stop(self.survivor)
        installation = new.begin(*self.new_install_words(), "--wait", "20m")
        wait_until(lambda: "the primary does not respond" in installation.printed(), 3 * LONG, "the wait for the survivor")
        self.restart(self.survivor)
        wait_until(lambda: installation.exit_code is not None, 3 * LONG, "the refusal")
        self.assertRegex(installation.printed(), "was cancelled.*Stop the services here")
        self.assertNotIn("secondary", new.pids())
        # An instance that was started otherwise is stopped. The archive of `setup pair` starts it without asking.
        new.holdfast("setup", "install", first_archive, "--yes", "--wait", "1s", code=None)
        self.assertIn("secondary", new.pids())
        self.assertIn("was cancelled", self.install_archive("--wait", "5m", code=1))
        self.assertNotIn("secondary", new.pids())
        self.lose()
        self.create_archive()
        self.install_archive()
        self.assert_pair_is_whole()


class ReportedReplacements(ReplacementTest):
    def wait_for_action(self, is_reported: bool) -> None:
        def is_so() -> bool:
            action = self.verdict(self.survivor)["Action"]
            return bool(re.search("setup replace`.*setup replace --cancel`", action)) if is_reported else action.startswith("none")

        wait_until(is_so, 3 * LONG, "the action")

    def test_a_replacement_is_reported_until_it_is_cancelled_or_installed(self) -> None:
        for self.lost in HOSTS:
            self.lose(erase=False)
            self.machines[self.survivor].holdfast(*self.replace_words())
            self.start(self.lost)
            self.wait_for_action(is_reported=True)
            self.assertEqual(self.machines[self.survivor].check(code=1).count("WRONG"), 1)
            self.machines[self.survivor].holdfast("setup", "replace", "--cancel")
            self.wait_for_action(is_reported=False)
            self.uninterrupted()
            self.wait_for_action(is_reported=False)
            self.restart(self.survivor)
            clock.sleep(60)
            self.wait_for_action(is_reported=False)


class LateArchives(ReplacementTest):
    def test_an_earlier_archive_of_a_repeated_command_still_pairs(self) -> None:
        self.lose()
        self.create_archive()
        survivor = self.machines[self.survivor]
        wait_until(lambda: "`sudo holdfast setup replace`" in self.verdict(self.survivor)["Action"], LONG, "the advice")
        self.assertIn("primary.tar.gz", survivor.holdfast("setup", "replace"))
        self.change_on_survivor()
        self.install_archive()
        self.assert_pair_is_whole()
        self.assertIn("give one MACHINE", survivor.holdfast("setup", "replace", code=2))
        self.assertIn("Result: unchanged", survivor.holdfast("setup", "replace", "primary", "--cancel"))

    def test_the_new_instance_waits_for_the_survivor(self) -> None:
        self.lose()
        self.create_archive()
        self.change_on_survivor()
        self.machines[self.survivor].stop(self.survivor)
        self.assertIn("the secondary does not respond", self.install_archive("--wait", "5m", code=1))
        self.assertNotIn("primary", self.machines["primary"].pids())
        self.assertIn("has joined", self.machines[self.survivor].holdfast("setup", "replace", "primary", "--cancel", code=1))
        self.restart(self.survivor)
        self.install_archive()
        self.assert_pair_is_whole()

    def test_a_first_contact_after_a_day_still_pairs(self) -> None:
        self.machines[self.survivor].holdfast("set", "--fee-recipient", POOL)
        self.lose()
        self.create_archive()
        self.machines[self.survivor].stop(self.survivor)
        self.install_archive("--wait", "1s", code=1)
        primary = [program("holdfast-primary"), "--config", self.machines["primary"].settings("primary.toml")]
        first_run = self.run_.start("primary", primary)
        clock.sleep(10)
        wait_until(lambda: self.get("primary", "/healthz").get("ready"), LONG, "the primary")
        self.assertEqual({one["fee_recipient"] for one in self.enabled("primary").values()}, {POOL})
        first_run.kill()
        self.switch_off()
        self.pass_days(1)
        for name in HOSTS:
            self.machines[name].holdfast(*self.install_words(name), "--wait", "1s", code=None)
        self.install_archive()
        self.machines[self.survivor].holdfast("set", "--fee-recipient", NEW)

    def test_the_old_machine_blocks_a_resumed_move(self) -> None:
        self.lose(erase=False)
        self.create_archive("--address", MOVED)
        self.run_.start("old", [program("holdfast-protector"), "--config", self.machines["primary"].settings("protector.toml")]).wait_line("^listening", LONG)
        self.assertRegex(self.machines[self.survivor].holdfast("setup", "replace", code=1), f"{HOSTS['primary']} still responds.*--cancel")

    def test_a_move_is_unfinished_until_this_machine_has_the_address(self) -> None:
        self.lost = "witness"
        self.lose()
        self.create_archive("--address", MOVED)
        self.install_archive()
        self.run_as_printed(self.advice("primary", "run"))
        self.machines["secondary"].holdfast("setup", "address", "witness", MOVED)
        self.assert_pair_is_whole()

    def test_a_missing_followed_file_is_named(self) -> None:
        self.lose()
        self.assertIn(f"follows {self.followed}", self.create_archive())
        self.followed.unlink()
        self.assertIn(f"{self.followed} as `proposer-settings`, which is missing", self.install_archive())
        self.assertEqual(self.enabled("primary")[self.all_keys[0]]["graffiti"], "first")
        self.assertIn(str(self.followed), self.machines["primary"].check(code=1))
        self.machines["secondary"].end(signal.SIGKILL)
        self.assertIn("secondary.tar.gz", self.machines["primary"].holdfast("setup", "replace", "secondary", "--dir", self.folder))

    def test_the_survivors_later_edit_supersedes_a_followed_file(self) -> None:
        self.lose()
        self.machines["secondary"].set_option("secondary", "proposer-settings", None)
        self.create_archive()
        self.install_archive()
        self.assertNotIn("proposer-settings", self.machines["primary"].read("primary.toml"))

    def test_a_release_that_did_not_store_the_path(self) -> None:
        self.lose()
        stored = pathlib.Path(self.machines["secondary"].path("var/lib/holdfast/secondary/keymanager/primary.followed.json"))
        self.assertEqual(json.loads(stored.read_text())["partner"], {"proposer-settings": str(self.followed)})
        stored.unlink()
        self.assertIn("If the old one followed a file that changes", self.create_archive())
