"""A restart that the status calls safe does not cost a new validator's first attestation."""
from typing import Any

from harness.cluster import Primary
from harness.rig import FEE_RECIPIENT, RigTest


class NewValidator(RigTest):
    preset = "mainnet"
    validators = 1
    nodes = 1
    members = 1
    quorum = 1
    sim_options = ("--others", 3200, "--start-slot", 3210)

    def start_instances(self) -> None:
        self.socket = self.run_.path("primary.sock")
        options = ["--fee-recipient", FEE_RECIPIENT, "--data-dir", self.make_directory("primary"), "--control-socket", self.socket]
        self.primary = Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, options).wait_ready()

    def wait_until_safe(self) -> Any:
        for _ in range(5 * 32):
            self.next_slot()
            advice = self.holdfast_json("status", "--socket", self.socket)["restart"]
            if advice["safe_now"] and advice["next_attestation"]:
                return advice
        self.fail(f"no restart was safe in five epochs: {advice}")

    def test_the_first_safe_restart_loses_nothing(self) -> None:
        advice = self.wait_until_safe()
        self.primary.kill()
        self.primary.start()
        self.assert_all_right([int(advice["next_attestation"])])
