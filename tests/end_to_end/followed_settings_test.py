"""A pair follows proposer settings at a URL and a fee recipient file. The fee recipients are read from the chain's blocks."""
import http.server
import json
import pathlib
import shutil
import threading
import unittest
from collections.abc import Callable
from typing import Any

from harness import http_json
from harness.cluster import Instance, Primary
from harness.pair import ARMED, Secondary, times_for
from harness.processes import wait_until
from rig import BLOCK_MS, NO_DETECTION, RigTest

TIMEOUT = 60.0
SECRET = "token-in-the-path"
A, B, C, D, E = ("0x" + digit * 40 for digit in "12345")


class SettingsServer(http.server.ThreadingHTTPServer):
    """Responds to every GET with `status` and `body`."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), SettingsHandler)
        self.status, self.body = 200, ""
        self.url = f"http://127.0.0.1:{self.server_port}/{SECRET}/config?key={SECRET}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def set_default(self, address: str) -> None:
        self.status, self.body = 200, json.dumps({"default_config": {"fee_recipient": address}})


class SettingsHandler(http.server.BaseHTTPRequestHandler):
    server: SettingsServer

    def do_GET(self) -> None:
        body = self.server.body.encode()
        self.send_response(self.server.status)
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass


def wait_check(instance: Instance, condition: Callable[[dict[str, Any]], bool], what: str) -> None:
    instance.wait_for(lambda health: any(check["name"] == "proposer_settings" and condition(check) for check in health["checks"]),
                      TIMEOUT, what)


class FollowedSettings(RigTest):
    nodes = 1
    validators = 16
    members = 1
    quorum = 1
    chain_options = {"options": ["--block-ms", BLOCK_MS, "--proposals-of-ours", 1]}  # noqa: RUF012

    @classmethod
    def start_instances(cls) -> None:
        cls.times = [*times_for(cls.chain.time.slot_ms), *NO_DETECTION]

    def setUp(self) -> None:
        self.server = SettingsServer()
        self.addCleanup(self.server.server_close)
        self.addCleanup(self.server.shutdown)

    def start_primary(self, *options: str) -> Primary:
        primary = Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, [*self.times, *options])
        self.addCleanup(primary.kill)
        return primary

    def wait_for_block_paying(self, address: str) -> None:
        def pays() -> bool:
            try:
                block = http_json.get(self.chain.nodes[0] + "/eth/v2/beacon/blocks/head")["data"]["message"]
            except http_json.HttpError as error:
                if error.status != http.HTTPStatus.NOT_FOUND:  # before the first block
                    raise
                return False
            return bool(block["body"]["execution_payload"]["fee_recipient"] == address)
        wait_until(pays, TIMEOUT, f"a block that pays {address}")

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

    def test_lost_files_at_a_restart(self) -> None:
        data, file = pathlib.Path(self.run_.path("restart-data")), pathlib.Path(self.run_.path("proposers.json"))
        data.mkdir()
        keystores = pathlib.Path(shutil.copytree(self.keystores, self.run_.path("restart-keys")))
        disabled = "0x" + json.loads(min(keystores.glob("*.json")).read_text())["pubkey"]
        (keystores / "settings.toml").write_text(f'[keys."{disabled}"]\nenabled = false\n')
        file.write_text("")
        primary = Primary(self.run_, self.chain.nodes, str(keystores), self.cluster,
                          [*self.times, "--proposer-settings", str(file), "--data-dir", str(data)])
        self.addCleanup(primary.kill)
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
                              [*self.times, "--fee-recipient-file", str(files["secondary"])]).start()
        self.addCleanup(secondary.kill)
        secondary.wait_state(ARMED, timeout=TIMEOUT)
        wait_until(lambda: any('has "" here, "ours" at the primary' in text for text in secondary.status()["peer"]["differences"]),
                   TIMEOUT, "the warning about graffiti")

        files["primary"].write_text(f"FEE_RECIPIENT={C}\n")

        def difference() -> str:
            return next((text for text in secondary.status()["peer"]["differences"] if text.startswith("fee recipients")), "")

        wait_until(lambda: "validator 0x" in difference(), TIMEOUT, "the secondary to name a validator")
        self.assertRegex(difference(), rf"fee recipients: validator 0x\w{{96}} has {A} here, {C} at the primary$")
        files["secondary"].write_text(C)
        wait_until(lambda: not difference(), TIMEOUT, "the difference to end")
        primary.kill()
        secondary.wait_state("on_duty", timeout=TIMEOUT)
        self.wait_for_block_paying(C)


if __name__ == "__main__":
    unittest.main()
