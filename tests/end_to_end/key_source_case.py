"""The base of the tests of one key in a pair, with a class for each source that the key can have."""

import pathlib
import shutil
from collections.abc import Callable

from harness import clock
from harness.keyed_pair import KeyedPairTest

# Validators 0 to 5 have keystores. Validator 6 stays at the signer, whose list must not be empty.
SUBJECT = 7
OTHERS = set(range(SUBJECT))
WITHOUT_SUBJECT, WITH_SUBJECT = range(6, SUBJECT), range(6, SUBJECT + 1)
# Who attests, and the problems.
State = tuple[set[int], set[str]]
IN_USE: State = (OTHERS | {SUBJECT}, set())
STOPPED: State = (OTHERS, set())
MISSING: State = (OTHERS, {"keys_missing"})


class KeyLifeTest(KeyedPairTest):
    """A pair that lacks validator 7. A subclass says how its source adds, loses and regains that key."""

    validators = 8
    slot_ms = 4000
    sim_options = ("--others", 32)
    at = "primary"  # is on duty, and gets the operator's requests
    endpoint = "remotekeys"
    options: tuple[str, ...] = ()

    def start_instances(self) -> None:
        self.keys = self.chain.public_keys()
        self.aside = pathlib.Path(self.make_directory("aside"))
        for index in WITH_SUBJECT:
            self.move_files(f"keystore-{index:04}.*", pathlib.Path(self.keystores), self.aside)
        options = {name: [*self.source_options(), *self.options] for name in ("primary", "secondary")}
        options[self.at] += ["--proposer-settings", self.write_settings(enabled=True)]
        if self.at == "secondary":
            options["secondary"] += ["--failback", "manual"]
        self.start_keyed_pair(WITHOUT_SUBJECT, **options)

    def source_options(self) -> list[str]:
        return []

    def add(self) -> None:
        self.set_present(True)

    def set_present(self, present: bool) -> None:
        self.signer_holds(WITH_SUBJECT if present else WITHOUT_SUBJECT)

    @staticmethod
    def move_files(pattern: str, source: pathlib.Path, target: pathlib.Path) -> None:
        for file in source.glob(pattern):
            shutil.move(file, target)

    def write_settings(self, enabled: bool) -> str:
        return self.write("settings.toml", f'[keys."{self.keys[SUBJECT]}"]\nenabled = {str(enabled).lower()}\n')

    def move_duty(self) -> None:
        instance = getattr(self, self.at)
        if not instance.active():
            self.pair.hand_over(instance)

    def restart(self) -> None:
        self.restart_pair()
        self.move_duty()

    def enable(self) -> None:
        self.write_settings(enabled=True)
        self.restart()

    def assert_reported_as_missed(self) -> None:
        for instance in self.pair.both:
            self.assertIn(self.keys[SUBJECT], instance.ask("/status")[1])
        self.assertRegex(
            "".join(one.metrics() for one in self.pair.both),
            r'(?m)^duty_missed_total\{.*"attestation".*"signing_failed"\} [1-9]',
        )

    def delete(self) -> None:
        self.change_keys(self.at, "DELETE", self.endpoint, {"pubkeys": [self.keys[SUBJECT]]})
        for name in self.ports:
            self.assertNotIn(self.keys[SUBJECT], str(self.api(name, "GET", self.endpoint)))

    def life(self) -> None:
        # The last column is the state after that many epochs. Once the key has moved away, the other client attests with it.
        steps: list[tuple[str, Callable[[], object], int, State]] = [
            ("add", self.add, 6, IN_USE),
            ("disable", lambda: self.write_settings(enabled=False), 2, STOPPED),
            ("restart while disabled", self.restart, 2, STOPPED),
            ("enable", self.enable, 5, IN_USE),
            ("vanish", lambda: self.set_present(False), 5, MISSING),
            ("restart while missing", self.restart, 5, MISSING),
            ("return", lambda: self.set_present(True), 7, IN_USE),
            ("delete", self.delete, 2, STOPPED),
            ("move away", lambda: self.start_other_client(range(SUBJECT, SUBJECT + 1)), 3, IN_USE),
            ("restart after the move", self.restart, 3, IN_USE),
        ]
        for name, action, epochs, expected in steps:
            self.move_duty()
            action()
            self.assertEqual(self.state_after(epochs), expected, name)
            if expected == MISSING:
                self.assert_reported_as_missed()


class InFolder(KeyLifeTest):
    endpoint = "keystores"

    def set_present(self, present: bool) -> None:
        folders = (self.aside, pathlib.Path(self.keystores))
        self.move_files(f"keystore-{SUBJECT:04}.*", *(folders if present else folders[::-1]))
        self.restart()


class ImportedKeystore(KeyLifeTest):
    endpoint = "keystores"

    def add(self) -> None:
        keystore, password = (self.aside / f"keystore-{SUBJECT:04}.{end}" for end in ("json", "txt"))
        body = {"keystores": [keystore.read_text("utf-8")], "passwords": [password.read_text("utf-8").strip()]}
        self.change_keys(self.at, "POST", "keystores", body)

    def store_of(self, name: str) -> pathlib.Path:
        return pathlib.Path(self.run_.path(name), "keymanager", "keys")

    def set_present(self, present: bool) -> None:
        for name in self.ports:
            folders = (self.aside / name, self.store_of(name))
            folders[0].mkdir(exist_ok=True)
            self.move_files(self.keys[SUBJECT] + ".*", *(folders if present else folders[::-1]))
        self.restart_both_at_once()

    def restart_both_at_once(self) -> None:
        for instance in reversed(self.pair.both):
            instance.process.stop(90)
        for instance in self.pair.both:
            instance.start().wait_ready(600)
        clock.sleep(30)
        self.move_duty()


class InListFile(KeyLifeTest):
    def source_options(self) -> list[str]:
        return ["--remote-signer-keys", self.write_list(WITHOUT_SUBJECT)]

    def add(self) -> None:
        self.set_present(True)
        self.write_list(WITH_SUBJECT)


class ImportedRemoteKey(KeyLifeTest):
    def source_options(self) -> list[str]:
        return ["--remote-signer-keys", self.keys[6]]

    def add(self) -> None:
        self.set_present(True)
        self.change_keys(self.at, "POST", "remotekeys", {"remote_keys": [{"pubkey": self.keys[SUBJECT]}]})
