"""A fault of one key stops only that key."""

import pathlib
import shutil

from key_source_case import (
    IN_USE,
    MISSING,
    OTHERS,
    STOPPED,
    SUBJECT,
    WITH_SUBJECT,
    WITHOUT_SUBJECT,
    ImportedKeystore,
    InFolder,
    InListFile,
    KeyLifeTest,
)


class ListFileEdits(InListFile):
    def setUp(self) -> None:
        super().setUp()
        self.add()
        self.assertEqual(self.state_after(6), IN_USE)

    def test_the_file_is_followed_and_an_empty_one_is_no_instruction(self) -> None:
        self.write_list(WITHOUT_SUBJECT)
        self.assertEqual(self.state_after(3), STOPPED)
        self.write_list([])
        self.restart_pair()
        attested, problems = self.state_after(4)
        self.assertEqual((attested, len(problems)), (OTHERS, 1))
        self.write_list(WITH_SUBJECT)
        self.assertEqual(self.state_after(6), IN_USE)

    def test_a_key_that_left_its_signer_halts_only_itself(self) -> None:
        self.set_present(False)
        self.state_after(4)
        self.start_other_client(range(SUBJECT, SUBJECT + 1))
        self.assertEqual(self.state_after(6), (OTHERS | {SUBJECT}, {"halted"}))

    def test_a_silent_signer_still_holds_its_keys(self) -> None:
        self.signer.kill()
        self.state_after(4)
        self.start_other_client(range(SUBJECT, SUBJECT + 1))
        self.assertEqual(self.state_after(6)[0], {SUBJECT})


class DamagedInFolder(InFolder):
    def test_each_fault_stops_only_its_key(self) -> None:
        self.state_after(3)
        folder = pathlib.Path(self.keystores)
        intact = {file: file.read_bytes() for file in folder.iterdir()}
        (folder / "keystore-0000.txt").write_text("not the password")
        (folder / "keystore-0001.txt").unlink()
        (folder / "keystore-0002.json").write_text('{"crypto": 1')
        (folder / "keystore-0003.json").write_text("")
        for end in ("json", "txt"):
            shutil.copy(folder / f"keystore-0004.{end}", folder / f"again.{end}")
        self.restart()
        self.assertEqual(self.state_after(3), ({4, 5, 6}, {"keys_missing"}))
        self.assertRegex(self.primary.ask("/status")[1], r"4 keystores cannot be loaded, first .*0000.json: wrong password")
        for file, content in intact.items():
            file.write_bytes(content)
        self.restart()
        self.assertEqual(self.state_after(6), STOPPED)

    def test_a_key_that_has_never_loaded_is_a_problem_until_it_is_deleted(self) -> None:
        (self.aside / f"keystore-{SUBJECT:04}.txt").write_text("not the password")
        self.add()
        self.assertEqual(self.state_after(5), MISSING)
        self.delete()
        self.assertEqual(self.state_after(2), STOPPED)


class DamagedInStore(ImportedKeystore):
    def setUp(self) -> None:
        super().setUp()
        self.add()
        self.assertEqual(self.state_after(6), IN_USE)

    def damage(self, name: str) -> None:
        (self.store_of(name) / (self.keys[SUBJECT] + ".txt")).write_text("not the password")

    def test_the_other_instances_copy_replaces_it_at_a_start(self) -> None:
        self.damage("primary")
        self.restart_both_at_once()
        self.assertEqual(self.state_after(6), IN_USE)
        self.secondary.process.stop(90)
        self.primary.process.stop(90)
        self.primary.start().wait_ready(600)
        self.assertEqual(self.attested(self.next_epoch() + 3), IN_USE[0])

    def test_an_import_replaces_it_at_both_instances(self) -> None:
        for name in self.ports:
            self.damage(name)
        self.restart_both_at_once()
        self.assertEqual(self.state_after(3), MISSING)
        self.add()
        self.assertEqual(self.state_after(6), IN_USE)

    def test_key_sync_goes_on_without_it(self) -> None:
        self.damage("primary")
        self.secondary.process.stop(90)
        self.damage("secondary")
        self.secondary.start().wait_ready(600)
        self.api("primary", "DELETE", "keystores", {"pubkeys": [self.keys[0]]})
        self.assertNotIn(self.keys[0], str(self.api("secondary", "GET", "keystores")))
        self.assertEqual(self.state_after(2)[0], IN_USE[0] - {0})
        self.assertIn("a stored keystore is damaged", self.primary.ask("/status")[1])
        self.add()
        self.assertEqual(self.state_after(6), (IN_USE[0] - {0}, set()))


class WithoutHistory(KeyLifeTest):
    options = ("--require-history", "--new-validators")

    def test_only_that_key_stops_until_its_history_is_imported(self) -> None:
        self.state_after(2)
        other = self.start_other_client(range(SUBJECT, SUBJECT + 1))
        self.state_after(3)
        other.process.stop(90)
        for instance in self.pair.both:
            instance.process.stop(90)
        self.set_present(True)
        for instance in self.pair.both:
            instance.start()
        self.assertEqual(self.state_after(6), (OTHERS, {"history_missing"}))
        self.import_history_of("other")
        self.assertEqual(self.state_after(7), IN_USE)
