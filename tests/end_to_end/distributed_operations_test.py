"""Four DV nodes change their fee recipient and gas limit, and exit a validator, with partial signatures exchanged as files. The
results are read from the chain."""
import json
import pathlib
import shutil
from typing import Any

from harness import clock, http_json
from harness.processes import free_ports, wait_until
from harness.rig import TIMEOUT, RigTest
from harness.shares import FEE_RECIPIENT, reshare_keys, start_nodes

NEW, IGNORED = "0x" + "cd" * 20, "0x" + "ef" * 20
GAS_LIMIT = "45000000"
OURS = 4
EXITS = 2  # the validator's index
FIRST_EXIT_EPOCH = 2
OVERRIDES = "builder_registrations_overrides.json"


class DistributedOperationsTest(RigTest):
    fork = "fulu"  # the changes are read from the builder registrations
    nodes = 4
    validators = 32
    proposals_of_ours = 1
    sim_options = ("--keys", f"0:{OURS}", "--attest-rest", f"{OURS}:{32 - OURS}", "--score", f"0:{OURS}")
    members = 0  # each node has its own protector

    def start_instances(self) -> None:
        self.ports = free_ports(4)
        self.peers = start_nodes(self.run_, self.chain, self.keystores, options=self.options)
        self.folders = [pathlib.Path(node.folder) for node in self.peers]
        self.validator = json.loads((self.folders[0] / "cluster-lock.json").read_text())["distributed_validators"][0]
        self.beacon = ("--beacon-nodes", self.chain.nodes[0])

    def options(self, node: int) -> list[str]:
        if node == 3:
            return ["--builder", "--fee-recipient", IGNORED]
        return ["--builder", "--data-dir", self.make_directory(f"data{node}"), "--keymanager-listen", f"127.0.0.1:{self.ports[node]}",
                "--keymanager-no-token"]

    def wait_for_block_paying(self, address: str) -> None:
        wait_until(lambda: self.head_fee_recipient() == address, TIMEOUT, f"a block that pays {address}")

    def wait_for_registrations(self, address: str, gas_limit: str) -> None:
        def registered() -> bool:
            found = http_json.get(self.chain.admin + "/registrations")["registrations"]
            return [(one["fee_recipient"], one["gas_limit"]) for one in found] == [(address, gas_limit)] * OURS
        wait_until(registered, TIMEOUT, f"registrations for {address}")

    def wait_for_settings_check(self, node: int, ok: bool) -> None:
        self.peers[node].instance.wait_for(
            lambda health: any(check["name"] == "proposer_settings" and check["ok"] == ok for check in health["checks"]),
            TIMEOUT, f"the check proposer_settings to be {ok}")

    def listed(self, node: int) -> set[tuple[str, str]]:
        entries = http_json.get(self.peers[node].instance.url + "/v1/validators")["validators"]
        return {(entry["fee_recipient"], entry["origins"]["fee_recipient"]) for entry in entries}

    def assert_keymanager_reports(self, address: str, gas_limit: str) -> None:
        for key in (self.validator["distributed_public_key"], self.validator["public_shares"][0]):
            url = f"http://127.0.0.1:{self.ports[0]}/eth/v1/validator/{key}/"
            self.assertEqual(http_json.get(url + "feerecipient")["data"], {"pubkey": key, "ethaddress": address})
            self.assertEqual(http_json.get(url + "gas_limit")["data"]["gas_limit"], gas_limit)
            status, text = http_json.request("POST", url + "feerecipient", {"ethaddress": IGNORED})
            self.assertEqual(status, 403)
            self.assertIn("holdfast distributed fee-recipient sign", text)

    def sign_change(self, node: int, timestamp: int) -> str:
        file = self.run_.path(f"change-{node}-{timestamp}.json")
        self.assertIn("fee-recipient: is missing", self.holdfast("distributed", "fee-recipient", "sign", self.folders[node], "--all",
                                                           "--gas-limit", GAS_LIMIT, "--timestamp", timestamp, code=2))
        self.holdfast("distributed", "fee-recipient", "sign", self.folders[node], "--all", "--fee-recipient", NEW, "--gas-limit", GAS_LIMIT,
                 "--timestamp", timestamp, "--output", file, "--yes")
        return file

    def sign_exit(self, node: int, *args: object) -> str:
        file = self.run_.path(f"exit-{node}.json")
        self.holdfast("distributed", "exit", "sign", self.folders[node], *args, *self.beacon, "--output", file, "--yes")
        return file

    def status(self, index: int) -> Any:
        return http_json.get(f"{self.chain.nodes[0]}/eth/v1/beacon/states/head/validators?id={index}")["data"][0]["status"]

    def test_a_change_of_fee_recipient_lasts(self) -> None:
        self.check_that_a_threshold_changes_fee_recipient_and_gas_limit()
        self.check_that_a_damaged_or_deleted_file_reverts_nothing()
        self.check_that_the_change_survives_a_resharing()

    def check_that_a_threshold_changes_fee_recipient_and_gas_limit(self) -> None:
        self.wait_for_block_paying(FEE_RECIPIENT)
        self.wait_for_registrations(FEE_RECIPIENT, "60000000")
        self.assert_keymanager_reports(FEE_RECIPIENT, "60000000")
        self.assertEqual(self.listed(3), {(FEE_RECIPIENT, "cluster_lock")})
        shown = http_json.get(f"{self.peers[3].instance.url}/validators/{self.validator['public_shares'][3]}?form=json", TIMEOUT)
        self.assertEqual((shown["pubkey"], shown["status"], shown["fee_recipient"]),
                         (self.validator["distributed_public_key"], "active_ongoing", FEE_RECIPIENT))
        self.assertIn("--fee-recipient or --gas-limit has no effect on a DV node", self.peers[3].instance.process.printed())

        now = int(clock.now())
        files = [self.sign_change(0, now), self.sign_change(1, now), self.sign_change(2, now + 1)]
        output = self.holdfast("distributed", "fee-recipient", "combine", self.folders[0], *files, code=1)
        self.assertRegex(output, f"nodes 0, 1 signed .* timestamp {now}; node 2 signed .* timestamp {now + 1}; missing: node 3")
        self.assertFalse((self.folders[0] / OVERRIDES).exists())

        files.append(self.sign_change(3, now))
        self.holdfast("distributed", "fee-recipient", "combine", self.folders[0], *files)
        self.wait_for_block_paying(NEW)
        self.wait_for_registrations(NEW, GAS_LIMIT)
        for node in range(4):
            wait_until(lambda node=node: self.listed(node) == {(NEW, "cluster_overrides")}, TIMEOUT, f"node {node} to apply the file")
        self.assert_keymanager_reports(NEW, GAS_LIMIT)
        self.assertIn(f"{NEW} (cluster_overrides)", self.holdfast("keys", "list", "--keystores", self.peers[0].keystores))

    def check_that_a_damaged_or_deleted_file_reverts_nothing(self) -> None:
        text = (self.folders[0] / OVERRIDES).read_text()
        (self.folders[2] / OVERRIDES).write_text(text[:len(text) // 2])
        (self.folders[3] / OVERRIDES).unlink()
        for node in (2, 3):
            self.wait_for_settings_check(node, False)
            self.peers[node].instance.process.stop()
            self.peers[node].instance.start()
            self.wait_for_settings_check(node, False)
            self.assertEqual(self.listed(node), {(NEW, "cluster_overrides")})
            (self.folders[node] / OVERRIDES).write_text(text)
            self.wait_for_settings_check(node, True)

    def test_a_threshold_exits_a_validator(self) -> None:
        self.chain.time.wait_slot(2)
        self.assertIn("holdfast distributed exit sign", self.holdfast("exit", "--keystores", self.peers[0].keystores, *self.beacon, code=1))
        self.assertIn("is not a validator of this cluster",
                      self.holdfast("distributed", "exit", "sign", self.folders[0], OURS, *self.beacon, "--yes", code=1))
        files = [self.sign_exit(0, "--all"), self.sign_exit(1, EXITS)]
        combine = ("distributed", "exit", "combine", self.folders[0] / "cluster-lock.json", "--validators", EXITS)
        self.assertIn("missing: nodes 2, 3", self.holdfast(*combine, *files, code=1))

        # The last operator signs in a later epoch, with the node stopped and the shares in another folder.
        epoch = max(FIRST_EXIT_EPOCH, self.chain.time.epoch_of(self.chain.time.slot()) + 1)
        wait_until(lambda: int(http_json.get(self.chain.nodes[0] + "/eth/v1/node/syncing")["data"]["head_slot"])
                   >= self.chain.time.first_slot(epoch), TIMEOUT, f"a block of epoch {epoch}")
        self.peers[3].instance.process.stop()
        elsewhere = shutil.copytree(self.peers[3].keystores, self.run_.path("client-keys"))
        self.assertIn("holdfast distributed exit sign", self.holdfast("exit", "--keystores", elsewhere, *self.beacon))
        files += [self.sign_exit(3, EXITS, "--keystores", elsewhere), self.run_.path("no-such-file")]

        stored = self.run_.path("exit.json")
        self.assertIn("no-such-file", self.holdfast(*combine, *files, "--output", stored))
        self.assertEqual(json.loads(pathlib.Path(stored).read_text())["message"], {"epoch": "0", "validator_index": str(EXITS)})
        self.assertIn("Nothing was done", self.holdfast(*combine, *files, "--publish", *self.beacon, code=1))
        self.assertEqual(self.status(EXITS), "active_ongoing")
        self.holdfast(*combine, *files, "--publish", *self.beacon, "--yes")
        wait_until(lambda: self.status(EXITS) == "active_exiting", TIMEOUT, "the exit in a block")
        self.assertEqual([index for index in range(OURS) if self.status(index) != "active_ongoing"], [EXITS])

    def check_that_the_change_survives_a_resharing(self) -> None:
        for node in self.peers:
            node.kill()
        reshare_keys(self.run_, str(self.folders[0].parent), 4)
        for folder in self.folders:
            self.assertEqual(self.holdfast("distributed", "fee-recipient", "show", folder).lower().count(NEW), OURS)
