"""A key has one life cycle, whatever its source: it is used, vanishes, returns, is deleted and moves to another client."""

import json
import pathlib
import re
import shutil
from typing import Any

from harness import clock, http_json
from harness.cluster import Instance, Primary
from harness.processes import free_port
from harness.remote_signer import RemoteSigner, mock_signer_argv
from harness.rig import FEE_RECIPIENT, RigTest

TOKEN = "5" * 64
# Validators 0 to 5 have keystores. Validator 6 stays at the signer, whose list must not be empty.
SUBJECT = 7
OTHERS = set(range(SUBJECT))


class KeyLifeTest(RigTest):
    """A pair whose validator 7 comes from the signer's list, unless a subclass says otherwise."""

    nodes = 2
    validators = 8
    members = quorum = 1
    sim_options = ("--others", 128)
    on_duty = "primary"
    endpoint = "remotekeys"
    in_folder = False
    options: tuple[str, ...] = ()

    def start_instances(self) -> None:
        self.keys = self.chain.public_keys()
        self.aside = pathlib.Path(self.make_directory("aside"))
        self.move_keystore(6, self.keystores, self.aside)
        if not self.in_folder:
            self.move_keystore(SUBJECT, self.keystores, self.aside)
        self.signer = self.start_signer("signer", 6, 1 if self.in_folder else 2)
        token = pathlib.Path(self.run_.path("token"))
        token.write_text(TOKEN, encoding="ascii")
        token.chmod(0o600)
        self.ports = {name: free_port() for name in ("primary", "secondary")}
        options = {
            f"{name}_options": [
                *("--remote-signer", self.signer.url, *self.source_options()),
                *("--data-dir", self.make_directory(name)),
                *("--fee-recipient", FEE_RECIPIENT, "--external-monitoring"),
                *("--keymanager-listen", f"127.0.0.1:{port}"),
                *("--keymanager-token-file", str(token), *self.options),
            ]
            for name, port in self.ports.items()
        }
        self.start_pair(**options)

    def source_options(self) -> list[str]:
        return []

    def start_signer(self, name: str, first: int, count: int) -> RemoteSigner:
        return RemoteSigner(self.run_, name, mock_signer_argv(self.chain, first, count))

    @staticmethod
    def move_keystore(index: int, source: Any, target: Any) -> None:
        for file in pathlib.Path(source).glob(f"keystore-{index:04}.*"):
            shutil.move(file, target)

    def signer_holds(self, first: int, count: int) -> None:
        self.signer.kill()
        self.signer.restart(mock_signer_argv(self.chain, first, count))

    def set_present(self, present: bool) -> None:
        self.signer_holds(6, 2 if present else 1)

    def write_list(self, indices: list[int]) -> str:
        file = pathlib.Path(self.run_.path("signer-keys"))
        file.write_text("".join(self.keys[i] + "\n" for i in indices), encoding="ascii")
        return str(file)

    def api(self, method: str, path: str, body: object = None) -> Any:
        url = f"http://127.0.0.1:{self.ports[self.on_duty]}/eth/v1/{path}"
        headers = {"Authorization": "Bearer " + TOKEN}
        status, text = http_json.request(method, url, body, 120, headers)
        self.assertEqual(status, 200, text)
        return json.loads(text)["data"]

    def restart_pair(self) -> None:
        for instance in reversed(self.pair.both):
            instance.process.stop(90)
            instance.start().wait_ready(600)
            clock.sleep(30)

    def start_other_client(self, first: int, count: int) -> Instance:
        """Its beacon node is late, so that its head votes differ from ours."""
        self.chain.faults(1, lag_ms=self.slot_ms // 2)
        signer = self.start_signer("other-signer", first, count)
        options = ["--remote-signer", signer.url, "--fee-recipient", FEE_RECIPIENT]
        options += ["--doppelganger-detection", "off"]
        cluster = self.make_cluster("other").start()
        return Primary(
            self.run_, self.chain.nodes[1:], None, cluster, options, instance="other"
        )

    def problems(self) -> set[str]:
        pattern = r'(?m)^holdfast_problem\{.*\bcode="(\w+)"'
        return {
            code for one in self.pair.both for code in re.findall(pattern, one.metrics())
        }

    def state_after(self, epochs: int) -> tuple[set[int], set[str]]:
        """Who attests in the last of these epochs, and the problems after it."""
        return self.attested(self.next_epoch() + epochs - 1), self.problems()

    def life(self) -> None:
        everyone = (OTHERS | {SUBJECT}, set())
        missing = (OTHERS, {"keys_missing"})
        self.assertEqual(self.state_after(4), everyone)

        self.set_present(False)
        self.assertEqual(self.state_after(6), missing)
        self.restart_pair()
        self.assertEqual(self.state_after(6), missing)
        for instance in self.pair.both:
            self.assertIn(self.keys[SUBJECT], instance.ask("/status")[1])
        self.assertRegex(
            "".join(one.metrics() for one in self.pair.both),
            r'(?m)^duty_missed_total\{.*"attestation".*"signing_failed"\} [1-9]',
        )

        self.set_present(True)
        self.assertEqual(self.state_after(8), everyone)

        if self.on_duty == "secondary" and not self.secondary.active():
            self.pair.hand_over(self.secondary)
        deleted = self.api("DELETE", self.endpoint, {"pubkeys": [self.keys[SUBJECT]]})
        self.assertEqual([one["status"] for one in deleted], ["deleted"])
        self.assertNotIn(self.keys[SUBJECT], str(self.api("GET", self.endpoint)))
        self.assertEqual(self.state_after(2), (OTHERS, set()))
        self.start_other_client(SUBJECT, 1)
        self.restart_pair()
        self.assertEqual(self.state_after(4), everyone)


class FromFolder(KeyLifeTest):
    endpoint = "keystores"
    in_folder = True

    def set_present(self, present: bool) -> None:
        folders = (self.aside, self.keystores)
        self.move_keystore(SUBJECT, *(folders if present else reversed(folders)))
        self.restart_pair()

    def test_life(self) -> None:
        self.life()


class FromSignersList(KeyLifeTest):
    on_duty = "secondary"

    def test_life(self) -> None:
        self.life()


class FromListFile(KeyLifeTest):
    def source_options(self) -> list[str]:
        return ["--remote-signer-keys", self.write_list([6, SUBJECT])]

    def test_life(self) -> None:
        self.life()

    def test_the_file_is_followed_and_an_empty_one_is_no_instruction(self) -> None:
        self.state_after(3)
        self.write_list([6])
        self.assertEqual(self.state_after(3), (OTHERS, set()))
        self.write_list([])
        self.restart_pair()
        attested, problems = self.state_after(4)
        self.assertEqual((attested, len(problems)), (OTHERS, 1))
        self.write_list([6, SUBJECT])
        self.assertEqual(self.state_after(6), (OTHERS | {SUBJECT}, set()))

    def test_a_key_that_left_its_signer_halts_only_itself(self) -> None:
        self.state_after(4)
        self.set_present(False)
        self.state_after(4)
        self.start_other_client(SUBJECT, 1)
        self.assertEqual(self.state_after(6), (OTHERS | {SUBJECT}, {"halted"}))

    def test_a_silent_signer_still_holds_its_keys(self) -> None:
        self.state_after(4)
        self.signer.kill()
        self.state_after(4)
        self.start_other_client(SUBJECT, 1)
        self.assertEqual(self.state_after(6)[0], {SUBJECT})


class FromApi(KeyLifeTest):
    on_duty = "secondary"

    def source_options(self) -> list[str]:
        return ["--remote-signer-keys", self.keys[6]]

    def test_life(self) -> None:
        added = self.api(
            "POST", "remotekeys", {"remote_keys": [{"pubkey": self.keys[SUBJECT]}]}
        )
        self.assertEqual([one["status"] for one in added], ["imported"])
        self.life()


class WithoutHistory(KeyLifeTest):
    options = ("--require-history", "--new-validators")

    def start_signer(self, name: str, first: int, count: int) -> RemoteSigner:
        return super().start_signer(name, first, 1)

    def test_only_that_key_stops_until_its_history_is_imported(self) -> None:
        self.state_after(2)
        other = self.start_other_client(SUBJECT, 1)
        self.state_after(3)
        other.process.stop(90)
        self.chain.faults(1)
        for instance in self.pair.both:
            instance.process.stop(90)
        self.set_present(True)
        for instance in self.pair.both:
            instance.start()
        self.assertEqual(self.state_after(6), (OTHERS, {"history_missing"}))
        history = self.run_.path("history.json")
        cluster = self.run_.path("other.toml")
        self.holdfast("protection", "export", "--while-signing", history, "--cluster", cluster)
        self.protection("import", history)
        self.assertEqual(self.state_after(7), (OTHERS | {SUBJECT}, set()))
