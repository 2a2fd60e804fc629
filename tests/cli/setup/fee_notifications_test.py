"""Goal: each effective change of fee recipients is notified once per installation. Method: an installed pair in virtual time."""
import pathlib
import signal

from alarm_services import AlarmService
from harness import clock, http_json
from harness.processes import free_ports
from installed_pair import BOTH, NEW, POOL, PairTest
from machine import FEE_RECIPIENT


class FeeNotifications(PairTest):
    nodes = 2
    validators = 4
    proposals_of_ours = 0

    def pair_words(self, *more: object) -> list[object]:
        self.phone = AlarmService()
        return [*super().pair_words(*more), "--notify", self.phone.secret_url]

    def assert_sent(self, *patterns: str) -> None:
        clock.sleep(90)
        sent = ["{severity} {instance}: {text}".format(**one) for one in self.phone.received if one["event"] == "fee_recipient"]
        self.phone.received.clear()
        self.assertEqual(len(sent), len(patterns), sent)
        for text, pattern in zip(sent, patterns, strict=True):
            self.assertRegex(text, pattern)

    def set_address(self, name: str, address: str, *more: str, code: int = 0) -> None:
        self.machines[name].holdfast("set", "--fee-recipient", address, *more, code=code)

    def test_commands_and_restarts(self) -> None:
        key, folder = self.pubkeys()[0], self.set_aside(0)
        self.install()
        self.set_address("primary", FEE_RECIPIENT)
        self.restart(*BOTH)
        self.keys("primary", "add", "--from", folder, "--new-validators", "--fee-recipient", POOL)
        self.assert_sent()
        self.set_address("secondary", NEW)
        self.assert_sent(rf"^info primary: The validators are working. The fee recipient of 3 validators changed from {FEE_RECIPIENT} to {NEW} \(source: holdfast set\)\. If")
        self.keys("primary", "delete", key, "--to", self.run_.path("moved"))
        self.restart(*BOTH)
        self.assert_sent()
        self.set_address("primary", POOL)
        clock.sleep(5)
        self.set_address("primary", NEW)
        self.assert_sent(f"for 3 from {NEW} to {POOL} .*; for 3 from {POOL} to {NEW} ")
        self.replace("secondary")
        self.assert_sent()

    def test_an_instance_that_is_down(self) -> None:
        self.install()
        self.set_address("primary", POOL)
        clock.sleep(5)
        self.machines["primary"].stop("primary", signal.SIGKILL)
        self.assert_sent(f"^info secondary: .* to {POOL}")
        self.set_address("secondary", NEW)
        self.machines["secondary"].stop("secondary", signal.SIGKILL)
        self.restart("secondary")
        self.assert_sent(f"^info secondary: .* from {POOL} to {NEW}")
        self.restart("primary")
        self.assert_sent()

    def test_edits(self) -> None:
        self.install()
        for name, address, sent in (("secondary", POOL, 1), ("secondary", FEE_RECIPIENT, 1), ("secondary", NEW, 1), ("primary", NEW, 0)):
            self.machines[name].set_option(name, "fee-recipient", address)
            self.restart(name)
            self.assert_sent(*[rf"^info {name}: .* to {address} \(source: the configuration\)"] * sent)
        self.set_address("primary", POOL)
        self.assert_sent("source: holdfast set")
        self.machines["secondary"].set_option("secondary", "fee-recipient", FEE_RECIPIENT)
        self.restart("secondary")
        self.assert_sent(rf"from {POOL} to {FEE_RECIPIENT} \(source: the configuration\)")

    def test_a_followed_file_and_the_keymanager_api(self) -> None:
        self.install()
        file, port = pathlib.Path(self.run_.path("address.txt")), free_ports(1)[0]
        file.write_text(FEE_RECIPIENT)
        for name in BOTH:
            self.machines[name].set_option(name, "fee-recipient-file", str(file))
        for option, value in (("keymanager-listen", f"127.0.0.1:{port}"), ("keymanager-no-token", True), ("notify", None)):
            self.machines["primary"].set_option("primary", option, value)
        self.restart(*BOTH)
        self.assert_sent()
        file.write_text(POOL)
        self.assert_sent(rf"^info secondary: .* 4 validators .* to {POOL} \(source: the fee recipient file\)")
        for key in self.pubkeys():
            status = http_json.request("POST", f"http://127.0.0.1:{port}/eth/v1/validator/{key}/feerecipient", {"ethaddress": NEW})[0]
            self.assertEqual(status, 202)
            clock.sleep(20)
        self.assert_sent(rf"4 validators changed from {POOL} to {NEW} \(source: the Keymanager API")
