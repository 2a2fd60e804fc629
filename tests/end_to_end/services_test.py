"""Slow and broken remote signers, the builder defaults of networks and forks, and unusual files from other programs."""
import contextlib
import json
import pathlib
import re

from harness import clock, http_json
from harness.cluster import Primary, primary_argv
from harness.faulty_signer import FaultySigner
from harness.http_server import Handler, Server
from harness.processes import run_program, wait_until
from harness.remote_signer import RemoteSigner, mock_signer_argv
from harness.rig import FEE_RECIPIENT, FINALIZING, TIMEOUT, RigTest

PAID = ("--fee-recipient", FEE_RECIPIENT)


class SmallRig(RigTest):
    nodes = members = quorum = 1
    validators = 8

    def start_instances(self) -> None:
        """Each test starts its own."""

    def start_signer(self) -> RemoteSigner:
        return RemoteSigner(self.run_, "signer", mock_signer_argv(self.chain, 0, self.validators))

    def check(self, *options: str) -> str:
        done = run_program(primary_argv(self.chain.nodes, self.keystores, self.cluster.file, "--check", *PAID, *options), TIMEOUT)
        return str(done.stdout + done.stderr)


class SlowSigner(SmallRig):
    proposals_of_ours = 2
    sim_options = (*FINALIZING, "--gloas-epoch", 0)

    def start_with_delays(self, delays: dict[str, float], others: float = 0, repetitions_too: bool = True) -> None:
        """`delays`: seconds by type of request."""
        url = self.start_signer().url
        seen: set[tuple[str, bytes]] = set()

        class Delay(Handler):
            def do_GET(self) -> None:
                self.respond(*http_json.request("GET", url + self.path))

            def do_POST(self) -> None:
                body = self.read_body()
                if repetitions_too or (self.path, body) not in seen:
                    seen.add((self.path, body))
                    clock.sleep(delays.get(json.loads(body)["type"], others))
                self.respond(*http_json.request("POST", url + self.path, json.loads(body)))

        self.primary = Primary(self.run_, self.chain.nodes, None, self.cluster, [*PAID, "--remote-signer", Server(Delay).url]).wait_ready()

    def test_the_requests_of_a_proposal_stay_open(self) -> None:
        self.start_with_delays({"RANDAO_REVEAL": 1.2, "BLOCK_V2": 1.2, "EXECUTION_PAYLOAD_ENVELOPE": 3.5})
        self.assert_all_done(range(4, 8), ("proposal", "envelope"))

    def test_a_lost_request_of_a_proposal_is_repeated(self) -> None:
        self.start_with_delays({"BLOCK_V2": 60, "EXECUTION_PAYLOAD_ENVELOPE": 60}, repetitions_too=False)
        self.assert_all_done(range(4, 8), ("proposal", "envelope"))

    def test_a_signer_that_is_slow_for_every_request(self) -> None:
        self.start_with_delays({}, others=1.2)
        self.assert_all_done(range(8, 16), ("proposal", "envelope"))


class DrillWithRemoteSigner(SmallRig):
    validators = 1
    sim_options = FINALIZING

    def test_a_signer_that_has_just_broken_fails_the_drill(self) -> None:
        signer = self.start_signer()
        proxy = self.enterContext(contextlib.closing(FaultySigner(signer.url)))
        keystores, self.keystores = self.keystores, ""
        self.start_pair(primary_options=[*PAID, "--keystores", keystores], secondary_options=[*PAID, "--remote-signer", proxy.url])
        drill = ("drill", "--slots", 1, "--socket", self.secondary.socket)
        for fault in ("500", "no such key", "an old signature", "too slow"):
            self.assertIn("1 of 1 slots match", self.holdfast(*drill))
            proxy.behave(fault)
            self.assertIn("test signature failed", self.holdfast(*drill, code=1))
            proxy.behave()
        self.assertEqual([], [kind for kind in signer.count() if kind.startswith(("ATTESTATION", "BLOCK"))])


class GnosisGasLimit(SmallRig):
    preset = "gnosis"
    fork = "fulu"  # registrations end with Gloas
    sim_options = (*FINALIZING, "--genesis-fork-version", "0x00000064")

    def test_registrations(self) -> None:
        Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, [*PAID, "--builder"]).wait_ready()
        limits = wait_until(lambda: set(re.findall(r'"gas_limit": "?(\d+)', json.dumps(http_json.get(self.chain.admin + "/registrations")))),
                            TIMEOUT, "registrations")
        self.assertEqual({"17000000"}, limits)

    def test_a_new_cluster_lock(self) -> None:
        folder = self.run_.path("shares")
        self.holdfast("distributed", "create", "--dir", folder, "--split", self.keystores, "--chain", self.chain.nodes[0], "--nodes", 4,
                      *PAID, "--withdrawal", FEE_RECIPIENT)
        self.assertEqual(self.validators, self.holdfast("distributed", "fee-recipient", "show", folder + "/node0").count(" 17000000 "))


class UnusualFiles(SmallRig):
    def setUp(self) -> None:
        super().setUp()
        self.folder = pathlib.Path(self.keystores)
        self.files = sorted(self.folder.glob("*.json"))
        self.key = "0x" + json.loads(self.files[0].read_text())["pubkey"]

    def test_a_keystore_with_another_extension_is_named_without_control_characters(self) -> None:
        self.files[0].with_suffix(".bak").write_text(self.files[0].read_text())
        self.files[1].rename(self.folder / "a\u009b\u202e\u00e9.JSON")
        for output in (self.check(), self.holdfast("keys", "list", "--keystores", self.folder)):
            self.assertIn("skipped (keystore whose name does not end in .json): a??\u00e9.JSON\n", output)

    def test_tekus_builder_config_is_read_or_reported(self) -> None:
        store = self.folder / "api-proposer-config.json"
        store.write_text(json.dumps({self.key: {"builder_config": {"min_bid": "7654321"}}}))
        self.assertIn('"builder_config":"key_folder"', self.holdfast("keys", "list", "--keystores", self.folder, "--json"))
        store.write_text(json.dumps({self.key: {"builder_config": {"unknown": "1"}}}))
        self.assertIn("a builder_config is ignored", self.holdfast("keys", "list", "--keystores", self.folder))

    def test_millions_of_blank_lines_are_refused(self) -> None:
        (self.folder / "settings.toml").write_text("[keys]" + "\n" * 4_000_000)
        self.assertIn("the file has more than 3000000 lines", self.check())
