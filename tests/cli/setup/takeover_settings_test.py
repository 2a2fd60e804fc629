"""Goal: after a takeover, the secondary uses the operator's latest settings, also if only the primary follows their file, and if
the secondary's machine was off when they changed. Method: an installed pair in virtual time."""

import json
import os
import pathlib
import shutil
import signal

from harness import clock, http_json
from harness.processes import free_port, program, wait_until
from installed_pair import BOTH, NEW, POOL, PairTest
from machine import FEE_RECIPIENT, LONG

BY_API, BY_FILE = "0x" + "44" * 20, "0x" + "55" * 20


class TakeoverTest(PairTest):
    validators = 4

    def setUp(self) -> None:
        super().setUp()
        self.install()
        self.all_keys: list[str] = self.pubkeys()
        self.file = pathlib.Path(self.run_.path("proposers.toml"))
        self.follow(POOL)
        self.api = f"127.0.0.1:{free_port()}"
        primary = self.machines["primary"]
        primary.set_option("primary", "proposer-settings", str(self.file))
        primary.set_option("primary", "keymanager-listen", self.api)
        primary.set_option("primary", "keymanager-no-token", True)

    def follow(self, address: str, more: str = "") -> None:
        self.file.write_text(f'[keys."{self.all_keys[2]}"]\nfee_recipient = "{address}"\n{more}', encoding="ascii")
        os.utime(self.file, (clock.now(),) * 2)

    def addresses(self, name: str) -> list[str | None]:
        """In the order of the validators; None for a key that may not sign."""
        enabled = self.enabled(name)
        return [enabled.get(key, {}).get("fee_recipient") for key in self.all_keys]

    def wait_for_address(self, name: str, address: str) -> None:
        wait_until(lambda: self.addresses(name)[2] == address, 60, f"{address} at the {name}", describe=self.machines[name].logs)

    def log(self, name: str) -> str:
        return pathlib.Path(self.machines[name].path(f"var/log/holdfast/{name}.log")).read_text(encoding="utf-8")

    def boot(self, name: str) -> None:
        """Starts the machine's programs without waiting for the other machines."""
        self.machines[name].holdfast(*self.install_words(name), "--wait", "1s", code=None)

    def lose_primary_and_boot_secondary(self) -> None:
        self.machines["witness"].end(signal.SIGKILL)
        self.boot("witness")
        clock.sleep(60)
        self.machines["primary"].end(signal.SIGKILL)
        for part in ("protector", "secondary"):
            self.run_.start(part, [program("holdfast-" + part), "--config", self.machines["secondary"].settings(part + ".toml")])
        wait_until(lambda: self.get("secondary", "/healthz").get("on_duty"), 4 * LONG, "the takeover")

    def test_changes_wait_at_the_protectors(self) -> None:
        self.restart("primary")
        self.wait_for_address("secondary", POOL)
        self.machines["secondary"].end(signal.SIGKILL)

        printed = self.machines["primary"].holdfast("set", "--fee-recipient", NEW)
        self.assertIn("at the protectors", printed)
        http_json.post(f"http://{self.api}/eth/v1/validator/{self.all_keys[1]}/feerecipient", {"ethaddress": BY_API})
        self.follow(BY_FILE, f'[keys."{self.all_keys[3]}"]\nenabled = false\n')
        self.wait_for_address("primary", BY_FILE)
        for caller, old, new, subject in (
            ("a command at the control socket", FEE_RECIPIENT, NEW, "the defaults"),
            (r"a Keymanager API client at 127\S+", NEW, BY_API, self.all_keys[1]),
            (f"an edit of {self.file}", POOL, BY_FILE, self.all_keys[2]),
        ):
            self.assertRegex(self.log("primary"), f"(?i)Changed by {caller}: fee_recipient from {old}.* to {new} for .*{subject}")
        self.assertIn(
            "Override:  a stored fee_recipient overrides the option fee-recipient for 2 validators",
            self.instance("primary", "status"),
        )

        self.lose_primary_and_boot_secondary()
        self.assertEqual(self.addresses("secondary"), [NEW, BY_API, BY_FILE, None])
        self.assertEqual(self.attested(self.next_epoch() + 4), {0, 1, 2})

    def test_an_old_or_damaged_message_undoes_nothing(self) -> None:
        self.restart("primary")
        self.wait_for_address("secondary", POOL)
        self.machines["secondary"].stop("secondary")
        self.follow(BY_API, f'[keys."{self.all_keys[3]}"]\nenabled = false\n')
        self.wait_for_address("primary", BY_API)
        self.machines["primary"].holdfast("set", "--fee-recipient", NEW)
        stored = {name: pathlib.Path(one.path("var/lib/holdfast/protector/sealed-messages.json")) for name, one in self.machines.items()}
        old = json.loads(stored["witness"].read_text(encoding="ascii"))
        self.assertNotIn(NEW[2:], json.dumps(old))

        self.follow(BY_FILE)
        self.restart("primary", "secondary")
        self.machines["primary"].holdfast("set", "--fee-recipient", POOL)
        latest = [POOL, POOL, BY_FILE, POOL]
        wait_until(lambda: self.addresses("secondary") == latest, 60, "the latest settings")
        clock.sleep(10)
        self.assertEqual(json.loads(stored["witness"].read_text(encoding="ascii")), {"messages": []})

        for name in ("secondary", "primary", "witness"):
            self.machines[name].end()
        stored["witness"].write_text(json.dumps(old), encoding="ascii")
        old["messages"][0]["sealed"] = "A" * 200
        stored["secondary"].write_text(json.dumps(old), encoding="ascii")
        self.boot("witness")
        for part in ("protector", "secondary"):
            self.run_.start(part, [program("holdfast-" + part), "--config", self.machines["secondary"].settings(part + ".toml")])
        clock.sleep(60)
        self.assertEqual(self.addresses("secondary"), latest)
        self.assertIn("the protector p2 holds a message from primary that does not open", self.failing("secondary")["keymanager"])

    def test_duty_without_an_announced_change_is_critical(self) -> None:
        self.restart("primary")
        self.wait_for_address("secondary", POOL)
        self.machines["secondary"].end(signal.SIGKILL)
        self.follow(BY_FILE, f'[[builders]]\nurl = "http://{self.api}"\n')
        self.wait_for_address("primary", BY_FILE)
        self.assertIn("has not confirmed", self.machines["primary"].holdfast("set", "--fee-recipient", NEW, code=3))
        self.lose_primary_and_boot_secondary()
        clock.sleep(30)
        self.assertEqual(self.addresses("secondary"), [NEW, NEW, BY_FILE, NEW])
        problems = {one["code"]: one["severity"] for one in self.get("secondary", "/status")["problems"]}
        self.assertEqual(problems.get("changes_missing"), "critical", problems)

    def test_setups_copy_is_dropped_until_it_is_edited(self) -> None:
        copy = pathlib.Path(self.machines["secondary"].settings("files/proposer-settings-1.toml"))
        copy.parent.mkdir()
        shutil.copy2(self.file, copy)
        self.machines["secondary"].set_option("secondary", "proposer-settings", str(copy))
        self.restart(*BOTH)
        clock.sleep(30)
        self.follow(BY_FILE)
        self.wait_for_address("secondary", BY_FILE)
        self.machines["primary"].stop("primary")
        self.restart("secondary")
        self.assertEqual(self.addresses("secondary")[2], BY_FILE)

        self.restart("primary")
        copy.write_text(copy.read_text(encoding="ascii").replace(POOL, NEW), encoding="ascii")
        self.wait_for_address("secondary", NEW)
        self.follow(BY_API)
        self.wait_for_address("primary", BY_API)
        clock.sleep(60)
        self.assertEqual(self.addresses("secondary")[2], NEW)
        self.assertIn("configuration", self.failing("secondary"))
