"""Goal: after a takeover, the secondary uses the operator's latest settings, also if only the primary follows their file, and if
the secondary's machine was off when they changed. Method: an installed pair in virtual time."""

import json
import os
import pathlib
import shutil
import signal

from harness import clock, http_json
from harness.cluster import fee_recipient_of
from harness.processes import free_port, program, wait_until
from harness.remote_signer import RemoteSigner, mock_signer_argv
from installed_pair import BOTH, HOSTS, NEW, POOL, PairTest
from machine import FEE_RECIPIENT, LONG
from other_clients_test import enable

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

    def empty_secondarys_data_directory(self) -> None:
        self.machines["secondary"].stop("secondary")
        data = pathlib.Path(self.machines["secondary"].path("var/lib/holdfast/secondary"))
        shutil.rmtree(data)
        data.mkdir(0o700)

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
        paid = {}
        while len(paid) < 3:
            self.chain.time.wait_slot(self.next_slot(), 0.6)
            block = http_json.get(self.chain.nodes[2] + "/eth/v2/beacon/blocks/head")["data"]["message"]
            paid[int(block["proposer_index"])] = fee_recipient_of(block["body"])
        self.assertEqual(paid, {0: NEW, 1: BY_API, 2: BY_FILE})

    def test_a_file_with_urls_waits_without_them(self) -> None:
        builders = f'[[builders]]\nurl = "http://{self.api}"\n'
        self.follow(POOL, builders)
        self.restart("primary")
        self.wait_for_address("secondary", POOL)
        clock.sleep(60)
        self.machines["secondary"].end(signal.SIGKILL)
        self.follow(BY_FILE, f'[keys."{self.all_keys[3]}"]\nenabled = false\n{builders}')
        self.wait_for_address("primary", BY_FILE)
        self.lose_primary_and_boot_secondary()
        clock.sleep(30)
        self.assertEqual(self.addresses("secondary"), [FEE_RECIPIENT, FEE_RECIPIENT, BY_FILE, None])
        self.assertNotIn("changes_missing", {one["code"] for one in self.get("secondary", "/status")["problems"]})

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

    def test_duty_with_an_own_source_that_lacks_the_change_is_critical(self) -> None:
        own = shutil.copy2(self.file, self.run_.path("own.toml"))
        self.machines["secondary"].set_option("secondary", "proposer-settings", own)
        self.restart(*BOTH)
        clock.sleep(60)
        self.machines["secondary"].end(signal.SIGKILL)
        self.follow(BY_FILE)
        self.wait_for_address("primary", BY_FILE)
        self.lose_primary_and_boot_secondary()
        wait_until(lambda: "changes_missing" in str(self.get("secondary", "/status")["problems"]), 60, "the problem")
        shutil.copy(self.file, own)
        wait_until(lambda: "changes_missing" not in str(self.get("secondary", "/status")["problems"]), 60, "its end")

    def test_a_change_is_not_delivered_to_an_instance_that_has_lost_its_pairing(self) -> None:
        self.restart("primary")
        self.wait_for_address("secondary", POOL)
        self.empty_secondarys_data_directory()
        self.restart("secondary")
        clock.sleep(60)
        self.assertIn("not paired", self.machines["primary"].holdfast("set", "--fee-recipient", NEW, code=3))

    def test_the_action_is_to_pair_and_not_to_accept_the_difference(self) -> None:
        self.restart("primary")
        self.wait_for_address("secondary", POOL)
        self.empty_secondarys_data_directory()
        self.restart("secondary")
        wait_until(lambda: "configured differently" in self.instance("secondary", "status"), LONG, "the difference")
        clock.sleep(60)
        for name in BOTH:
            self.assertIn("holdfast keys pair", self.verdict(name)["Action"])

    def test_a_source_of_a_removed_secondary_is_a_problem(self) -> None:
        primary, secondary = (self.machines[name] for name in BOTH)
        file = pathlib.Path(self.run_.path("fee-recipient.txt"))
        file.write_text(BY_FILE, encoding="ascii")
        secondary.set_option("secondary", "fee-recipient-file", str(file))
        self.restart("secondary")
        self.wait_for_address("primary", BY_FILE)
        secondary.stop("secondary")
        primary.set_option("primary", "expect-secondary", "no")
        self.restart("primary")
        clock.sleep(30)
        self.assertEqual(self.addresses("primary")[0], BY_FILE)
        self.assertIn("set the option fee-recipient-file at this instance", self.instance("primary", "status"))
        self.assertIn("cannot be updated", self.verdict("primary")["Action"])

        file.write_text(NEW, encoding="ascii")
        primary.set_option("primary", "fee-recipient-file", str(file))
        self.restart("primary")
        self.wait_verdict("primary", "Action", "none")
        self.assertEqual(self.addresses("primary")[0], NEW)

    def test_a_deleted_key_of_the_folder_stays_silent_after_a_lost_data_directory(self) -> None:
        self.restart("primary")
        self.wait_for_address("secondary", POOL)
        http_json.request("DELETE", f"http://{self.api}/eth/v1/keystores", {"pubkeys": self.all_keys[:3]}, 60)
        self.empty_secondarys_data_directory()
        self.machines["secondary"].end(signal.SIGKILL)
        self.lose_primary_and_boot_secondary()
        self.assertEqual(self.attested(self.next_epoch() + 5), {3})

    def test_setups_copy_is_dropped_until_it_is_edited(self) -> None:
        copy = pathlib.Path(self.machines["secondary"].settings("files/proposer-settings-1.toml"))
        copy.parent.mkdir(exist_ok=True)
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


class PoolPairTest(PairTest):
    """`setup pair` with the key folder of Rocket Pool's Smartnode."""

    validators = 2

    def test_the_machine_that_has_the_file_follows_it_for_both(self) -> None:
        folder = pathlib.Path(self.run_.path("smartnode"))
        shutil.copytree(self.keystores, folder / "teku" / "keys")
        file = folder / "rp-fee-recipient.txt"
        file.write_text(POOL, encoding="ascii")
        self.keystores = str(folder)
        self.machines = {name: self.make_machine(name) for name in HOSTS}
        self.holdfast(*self.pair_words("--fee-recipient", FEE_RECIPIENT))
        # The machines share a file system, so the file exists only once the primary is installed.
        away = folder.rename(folder.with_name("away"))
        self.machines["witness"].holdfast(*self.install_words("witness"))
        self.assertIn("is not on this machine", self.machines["primary"].holdfast(*self.install_words("primary")))
        self.assertEqual(set(self.recipients("primary").values()), {POOL})
        away.rename(folder)
        # What the installer has stored for the file is no sign of an earlier start.
        unit = enable(self.machines["secondary"], "validator")
        for expected in (f"follows {file}", "refusing to use these keys"):
            self.assertIn(expected, self.machines["secondary"].holdfast(*self.install_words("secondary"), code=1))
        unit.unlink()
        self.machines["secondary"].holdfast(*self.install_words("secondary"))
        file.write_text(NEW, encoding="ascii")
        for name in BOTH:
            wait_until(lambda name=name: set(self.recipients(name).values()) == {NEW}, 60, f"the new address at the {name}")
            self.assertEqual(list(pathlib.Path(self.machines[name].settings("files")).glob("fee-*")), [])


class KeyList(PairTest):
    """Setup has copied a list with two of the remote signer's four keys to both machines."""

    validators = 4
    proposals_of_ours = 0

    def pair_words(self, *more: object) -> list[object]:
        signer = RemoteSigner(self.run_, "signer", mock_signer_argv(self.chain, 0, self.validators))
        listed = pathlib.Path(self.run_.path("keys.txt"))
        listed.write_text("\n".join(self.pubkeys()[:2]), encoding="ascii")
        words: list[object] = super().pair_words(*more, "--remote-signer", signer.url, "--remote-signer-keys", listed)
        return [word for word in words if word not in ("--keystores", self.keystores)]

    def list_keys(self, *validators: int) -> None:
        file = pathlib.Path(self.machines["primary"].settings("files", "remote-signer-keys-1.txt"))
        file.write_text("\n".join(self.pubkeys()[index] for index in validators), encoding="ascii")
        os.utime(file, (clock.now(),) * 2)

    def test_an_edit_at_the_primary_survives_a_takeover_a_restart_and_a_replacement(self) -> None:
        self.install()
        self.list_keys(1, 2, 3)
        self.assertEqual(self.attested(self.next_epoch() + 4), {1, 2, 3})
        self.machines["primary"].stop("primary")
        self.restart("secondary")
        self.assertEqual(self.attested(self.next_epoch() + 1), {1, 2, 3})
        self.replace("primary")
        self.assertEqual(self.attested(self.next_epoch() + 4), {1, 2, 3})
        self.assertEqual([set(self.enabled(name)) for name in BOTH], [set(self.pubkeys()[1:])] * 2)
        self.list_keys(0, 1, 2)
        self.assertEqual(self.attested(self.next_epoch() + 4), {0, 1, 2})
        self.machines["primary"].stop("primary")
        self.assertEqual(self.attested(self.next_epoch() + 1), {0, 1, 2})
