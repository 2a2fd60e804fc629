"""Half of the keys are in two redundant remote signers, the second behind mutual TLS. All duties are performed across the Gloas fork and
while one signer is down."""
import glob
import json
import os

from harness import http_json
from harness.cluster import Primary
from harness.processes import free_port, run_program, wait_until
from harness.remote_signer import RemoteSigner, mock_signer_argv, self_signed
from harness.rig import (
    GLOAS_KINDS,
    KINDS,
    NO_DETECTION,
    TIMEOUT,
    AllDutiesTest,
    RigTest,
)

FORK = 2  # epoch


class RemoteSigners(AllDutiesTest):
    makes = ("teku", "lighthouse", "lodestar")
    sim_options = ("--gloas-epoch", FORK)

    def start_instances(self):
        argv = mock_signer_argv(self.chain, 0, self.validators // 2)
        server, client = self_signed(self.run_, "signer"), self_signed(self.run_, "holdfast")
        self.signers = [RemoteSigner(self.run_, "signer-a", argv), RemoteSigner(self.run_, "signer-b", argv, (*server, client[0]))]
        self.urls = [self.signers[0].url, self.signers[1].tls_url]
        remote = {key.removeprefix("0x") for key in self.signers[0].listed()}
        for path in glob.glob(os.path.join(self.keystores, "*.json")):
            with open(path) as file:
                if json.load(file)["pubkey"] in remote:
                    os.remove(path)
        options = [*self.primary_options, "--remote-signer", ",".join(self.urls), "--remote-signer-ca", server[0],
                   "--remote-signer-certificate", f"{self.urls[1]} {client[0]}", "--remote-signer-key", f"{self.urls[1]} {client[1]}"]
        self.primary = Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, options).wait_ready()

    def signed(self):
        """Returns the message types that the signers have signed, and asserts that they refused nothing."""
        types = set()
        for signer in self.signers:
            if signer.process.running:
                count = signer.count()
                self.assertEqual([], [what for what in count if not what.endswith(" 200")], "refused by a signer")
                types |= {what.split()[0] for what in count}
        return types

    def test_check_lists_the_signers(self):
        done = run_program([*self.primary.argv, "--check"])
        for url in self.urls:
            self.assertRegex(done.stdout, rf"{url} +healthy +{self.validators // 2} keys")
        self.assertIn(f"a signer is available for each of {self.validators // 2} keys", done.stdout)

    def test_all_duties_across_the_fork_and_without_a_signer(self):
        states = self.primary.status()["remote_signers"]
        self.assertEqual([(True, self.validators // 2)] * 2, [(state["well"], state["keys"]) for state in states])
        fork = self.chain.time.first_slot(FORK)
        self.assert_all_done(range(1, fork), KINDS, "before the fork,")
        self.assertLessEqual({"ATTESTATION", "BLOCK_V2", "RANDAO_REVEAL", "AGGREGATION_SLOT", "AGGREGATE_AND_PROOF_V2",
                              "SYNC_COMMITTEE_MESSAGE", "SYNC_COMMITTEE_SELECTION_PROOF", "SYNC_COMMITTEE_CONTRIBUTION_AND_PROOF"},
                             self.signed())
        self.signers[0].kill()
        killed = self.next_slot() + 1
        self.assert_all_done(range(killed, killed + 8), KINDS | GLOAS_KINDS, "with one signer,")
        self.assertLessEqual({"PAYLOAD_ATTESTATION_MESSAGE", "PROPOSER_PREFERENCES", "EXECUTION_PAYLOAD_ENVELOPE"}, self.signed())
        health = self.primary.wait_for(lambda health: health["healthy"], TIMEOUT, "to remain healthy")
        check = next(check for check in health["checks"] if check["name"] == "remote_signers")
        self.assertTrue(check["ok"], check)
        self.assertIn("1 of 2 healthy", check["detail"])
        self.assertIn(f'holdfast_remote_signer_up{{signer="{self.signers[0].url}"}} 0', self.primary.metrics())

    def test_local_keys_continue_without_any_signer(self):
        self.chain.time.wait_slot(self.chain.time.first_slot(FORK + 1))
        for signer in self.signers:
            signer.kill()
        first = self.chain.time.first_slot(self.next_slot() // self.chain.time.slots_per_epoch + 1)
        arrived = 0
        for slot in range(first, first + self.chain.time.slots_per_epoch):  # each validator attests once per epoch
            self.after(slot)
            arrived += self.chain.accepted(slot)  # not inclusions, which depend on the proposer's key being available
        self.assertEqual(self.validators // 2, arrived, "exactly the local keys must attest")
        health = self.primary.health()
        check = next(check for check in health["checks"] if check["name"] == "remote_signers")
        self.assertFalse(check["ok"])
        self.assertIn("inclusion", [check["name"] for check in health["checks"] if not check["ok"]], "half of the duties are lost")
        self.assertEqual(health["state"], "on_duty")
        for signer in self.signers:
            signer.restart()
        self.next_slot()
        slot = self.next_slot() + 1
        self.assert_all_done(range(slot, slot + 2), frozenset(), "with both signers again,")


class SignerOfApiKeys(RigTest):
    """One key is in a signer that is configured only through the Keymanager API."""

    nodes = members = quorum = 1
    validators = 8

    def start_instances(self) -> None:
        self.signer = RemoteSigner(self.run_, "signer", mock_signer_argv(self.chain, 0, 1))
        self.key = self.signer.listed()[0]
        for path in glob.glob(os.path.join(self.keystores, "*.json")):
            with open(path) as file:
                if "0x" + json.load(file)["pubkey"] == self.key:
                    os.remove(path)
        self.api = f"127.0.0.1:{free_port()}"
        os.makedirs(self.run_.path("data"))
        options = [*NO_DETECTION, "--data-dir", self.run_.path("data"), "--keymanager-listen", self.api]
        self.primary = Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, options).wait_ready()

    def expect(self, ok: bool, verdict: str) -> None:
        self.primary.wait_for(lambda health: [c["ok"] for c in health["checks"] if c["name"] == "remote_signers"] == [ok],
                              TIMEOUT, f"the check remote_signers to be {ok}")
        done = run_program([*self.primary.argv, "--check"])
        self.assertIn(verdict, done.stdout)
        self.assertEqual(done.returncode, 0 if ok else 1, done.stdout)

    def test_health_and_check_detect_that_the_signer_is_down(self) -> None:
        with open(self.run_.path("data/keymanager-token")) as file:
            headers = {"Authorization": "Bearer " + file.read().strip()}
        body = {"remote_keys": [{"pubkey": self.key, "url": self.signer.url}]}
        self.assertIn("imported", http_json.request("POST", f"http://{self.api}/eth/v1/remotekeys", body, 30.0, headers)[1])
        self.expect(True, "a signer is available for 1 key")

        def listed() -> list[tuple[str, str]]:
            rows = http_json.get(f"{self.primary.url}/validators?form=json&q={self.key}", 30.0)["validators"]
            return [(row["status"], row["location"]) for row in rows]
        wait_until(lambda: listed() == [("active_ongoing", "keymanager_remote")], TIMEOUT, "the validator list to show the remote key")
        self.signer.kill()
        self.expect(False, "no signer is available for 1 of them")
