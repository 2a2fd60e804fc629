"""An instance has a third of its keys in keystores and a third at each of two remote signers. A dead or frozen signer neither costs nor
delays the attestations of the other keys."""
from harness.cluster import Primary
from harness.remote_signer import RemoteSigner, mock_signer_argv
from harness.rig import NO_DETECTION, RigTest

THIRD = 16


class SignerIsolation(RigTest):
    slot_ms = 2000
    nodes = 2
    validators = 3 * THIRD
    sim_options = ("--keys", f"{2 * THIRD}:{THIRD}", "--score", f"{THIRD}:{2 * THIRD}")

    def start_instances(self):
        self.signers = [RemoteSigner(self.run_, f"signer{number}", mock_signer_argv(self.chain, number * THIRD, THIRD)) for number in range(2)]
        options = ["--remote-signer", ",".join(signer.url for signer in self.signers), *NO_DETECTION]
        self.primary = Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, options).wait_ready()

    def latest_arrival(self):
        """Of the other keys' attestations in the next epoch, in microseconds after the head event. All must be included."""
        times = []
        for slot in self.slots_of(self.next_epoch()):
            self.assert_all_right([slot])
            times += [item["after_head_event_us"] for item in self.chain.received(slot)["received"] if item["validator"] >= THIRD]
        self.assertEqual(len(times), 2 * THIRD)
        return max(times)

    def test_a_dead_and_a_frozen_signer(self):
        limit = 1.1 * self.latest_arrival()
        self.signers[0].kill()
        self.assertLessEqual(self.latest_arrival(), limit)
        self.signers[0].restart()
        self.chain.time.wait_slot(self.chain.time.slot() + self.chain.time.slots_per_epoch)
        self.signers[0].process.pause()
        self.assertLessEqual(self.latest_arrival(), limit)
