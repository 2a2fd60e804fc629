"""A pair follows proposer settings at a URL and a fee recipient file. The fee recipients are read from the chain's blocks."""
import json
import pathlib
import shutil
from collections.abc import Callable
from typing import Any

from harness import http_json
from harness.cluster import Instance, Primary
from harness.http_server import Handler, Server
from harness.pair import ARMED, Secondary
from harness.processes import wait_until
from harness.rig import NO_DETECTION, TIMEOUT, RigTest, check_of

SECRET = "token-in-the-path"
A, B, C, D, E = ("0x" + digit * 40 for digit in "12345")


class SettingsServer(Server):
    """Responds to every GET with `status` and `body`."""

    def __init__(self) -> None:
        super().__init__(SettingsHandler)
        self.status, self.body = 200, ""
        self.url += f"/{SECRET}/config?key={SECRET}"

    def set_default(self, address: str) -> None:
        self.status, self.body = 200, json.dumps({"default_config": {"fee_recipient": address}})


class SettingsHandler(Handler):
    server: SettingsServer

    def do_GET(self) -> None:
        self.respond(self.server.status, self.server.body)


def wait_check(instance: Instance, condition: Callable[[dict[str, Any]], bool], what: str) -> None:
    instance.wait_for(lambda health: any(check["name"] == "proposer_settings" and condition(check) for check in health["checks"]),
                      TIMEOUT, what)


class FollowedSettings(RigTest):
    nodes = 1
    validators = 16
    members = 1
    quorum = 1
    proposals_of_ours = 1

    def start_instances(self) -> None:
        self.server = SettingsServer()
        self.addCleanup(self.server.close)

    def start_primary(self, *options: str) -> Primary:
        return Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, [*NO_DETECTION, *options])

    def wait_for_block_paying(self, address: str) -> None:
        wait_until(lambda: self.head_fee_recipient() == address, TIMEOUT, f"a block that pays {address}")

    def test_url(self) -> None:
        data = pathlib.Path(self.run_.path("data"))
        data.mkdir()
        self.server.status = 503
        primary = self.start_primary("--proposer-settings", self.server.url, "--fee-recipient", C, "--data-dir", str(data))
        self.assertEqual(primary.process.wait(TIMEOUT), 1)
        self.assertIn("there is no earlier copy", primary.process.printed())
        self.assertNotIn(SECRET, primary.process.printed())

        self.server.set_default(A)
        primary.start()
        self.wait_for_block_paying(A)
        self.server.set_default(B)
        self.wait_for_block_paying(B)
        self.assertIn(f"new fee recipients: {B} for {self.validators} keys", primary.process.printed())

        for body, problem in [("# a comment\n", "is empty"), (f'[keys."0x{"a" * 96}"]', "no setting"),
                              ('{"default_config": {"fee_recipient": "0x12"}}', "fee_recipient")]:
            self.server.body = body
            wait_check(primary, lambda check, problem=problem: not check["ok"] and problem in check["detail"], problem)
        self.server.status = 503
        primary.kill()
        primary.start()
        wait_check(primary, lambda check: not check["ok"] and "503" in check["detail"], "to start with the copy")
        entries = http_json.get(primary.url + "/v1/validators")["validators"]
        self.assertEqual({(entry["fee_recipient"], entry["origins"]["fee_recipient"]) for entry in entries}, {(B, "default_config")})
        self.assertNotIn(SECRET, primary.process.printed() + primary.ask("/status")[1])

        self.server.status, self.server.body = 200, f'[keys."{entries[0]["pubkey"]}"]\nenabled = false\n'
        wait_check(primary, lambda check: check["ok"], "to recover")
        wait_until(lambda: primary.status()["validators"]["active"] == self.validators - 1, TIMEOUT, "the key to be disabled")

    def test_a_file_without_settings_is_valid_unless_it_replaces_some(self) -> None:
        file, key = pathlib.Path(self.run_.path("proposers.toml")), self.chain.public_keys()[0]
        header = f'[keys."{key}"]\n'
        steps = [("# a template\n", True, C), (header, True, C), (f'{header}fee_recipient = "{A}"\n', True, A),
                 (header, False, A), ("# a template\n", False, A), ("[keys]\n", True, C), ("# a template\n", True, C), ("", False, C)]
        for stored in True, False:
            file.write_text("# new\n")
            data_dir = ["--data-dir", self.make_directory("data")] if stored else []
            primary = self.start_primary("--proposer-settings", str(file), "--fee-recipient", C, *data_dir).wait_ready()
            for text, valid, address in steps:
                file.write_text(text)
                for restart in (False, True) if stored else (False,):
                    if restart:
                        primary.kill()
                        primary.start()
                    self.chain.time.wait_slot(self.chain.time.slot() + 3)
                    self.assertEqual(check_of(primary.health(), "proposer_settings")["ok"], valid, (text, restart))
                    entries = http_json.get(primary.url + "/v1/validators")["validators"]
                    self.assertEqual([entry["fee_recipient"] for entry in entries if entry["pubkey"] == key], [address], (text, restart))
            primary.process.stop()

    def test_lost_files_at_a_restart(self) -> None:
        data, file = pathlib.Path(self.run_.path("restart-data")), pathlib.Path(self.run_.path("proposers.json"))
        data.mkdir()
        keystores = pathlib.Path(shutil.copytree(self.keystores, self.run_.path("restart-keys")))
        disabled = "0x" + json.loads(min(keystores.glob("*.json")).read_text())["pubkey"]
        (keystores / "settings.toml").write_text(f'[keys."{disabled}"]\nenabled = false\n')
        file.write_text("")
        primary = Primary(self.run_, self.chain.nodes, str(keystores), self.cluster,
                          [*NO_DETECTION, "--proposer-settings", str(file), "--data-dir", str(data)])
        self.assertEqual(primary.process.wait(TIMEOUT), 2)
        file.write_text(json.dumps({"default_config": {"fee_recipient": D}}))
        primary.start()
        wait_check(primary, lambda check: check["ok"], "to start")
        mistyped = "0x" + "a" * 96
        file.write_text(json.dumps({"default_config": {"fee_recipient": E}, "proposer_config": {mistyped: {"fee_recipient": D}}}))
        primary.process.wait_line(f"the keys are not loaded: {mistyped}", TIMEOUT)
        for damage, problem in ((lambda: file.write_text(""), "is empty"), (file.unlink, "No such file"),
                                ((keystores / "settings.toml").unlink, "settings.toml is missing")):
            primary.kill()
            damage()
            primary.start()
            wait_check(primary, lambda check, problem=problem: not check["ok"] and problem in check["detail"], problem)
            entries = http_json.get(primary.url + "/v1/validators")["validators"]
            self.assertEqual([entry["fee_recipient"] for entry in entries if entry["status"] == "enabled"], [E] * (self.validators - 1))

    def test_fee_recipient_file_and_the_comparison_of_a_pair(self) -> None:
        files = {name: pathlib.Path(self.run_.path(name + ".txt")) for name in ("primary", "secondary")}
        for file in files.values():
            file.write_text(A)
        primary = self.start_primary("--fee-recipient-file", str(files["primary"]), "--graffiti", "ours").wait_ready()
        secondary = Secondary(self.run_, self.chain.nodes, self.keystores, self.cluster, primary.url,
                              [*NO_DETECTION, "--fee-recipient-file", str(files["secondary"])]).start()
        secondary.wait_state(ARMED, timeout=TIMEOUT)
        wait_until(lambda: any('has "" at the secondary, "ours" at the primary' in text for text in secondary.status()["peer"]["differences"]),
                   TIMEOUT, "the warning about graffiti")

        files["primary"].write_text(f"FEE_RECIPIENT={C}\n")

        def difference() -> str:
            return next((text for text in secondary.status()["peer"]["differences"] if text.startswith("fee recipients")), "")

        wait_until(lambda: "validator 0x" in difference(), TIMEOUT, "the secondary to name a validator")
        self.assertRegex(difference(), rf"fee recipients: validator 0x\w{{96}} has {A} at the secondary, {C} at the primary$")
        files["secondary"].write_text(C)
        wait_until(lambda: not difference(), TIMEOUT, "the difference to end")
        primary.kill()
        secondary.wait_state("on_duty", timeout=TIMEOUT)
        self.wait_for_block_paying(C)
