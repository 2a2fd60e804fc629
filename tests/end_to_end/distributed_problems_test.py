"""Goal: a DV node reports its own and its peers' problems from the same list as a pair. Method: four nodes in virtual time."""
from harness import clock
from harness.cluster import Primary
from harness.rig import RigTest
from harness.shares import start_nodes
from harness.webhook import Receiver


class ProblemsTest(RigTest):
    nodes = 4
    validators = 8
    members = 0  # each node has its own protector

    def start_instances(self) -> None:
        self.receiver = Receiver()
        self.peers = start_nodes(self.run_, self.chain, self.keystores, options=["--notify", self.receiver.url, "--external-monitoring"])
        self.primary = self.peers[0].instance

    def sent(self) -> list[str]:
        """By node 0, since the last call."""
        notes = [one for one in self.receiver.received if one["state"] and one["instance"] == self.primary.health()["instance"]]
        self.receiver.received.clear()
        self.texts = [one["text"] for one in notes]
        return ["{state} {severity} {code} {subject}".format(**one).strip() for one in notes]

    def causes(self) -> list[str]:
        return [one["code"] for one in self.primary.status()["problems"] if not one["consequence"] and one["severity"] != "info"]

    def test_a_dead_peer_is_a_warning_and_a_second_one_is_critical(self) -> None:
        clock.sleep(120)
        self.assertEqual((self.causes(), self.sent()), ([], []))
        self.peers[3].instance.process.kill()
        clock.sleep(400)
        self.assertEqual((self.causes(), self.sent()), (["dv_peer_down"], ["open warning dv_peer_down 3"]))
        self.assertRegex(self.texts[0], r"^The validators are working\. Node 3 of the distributed validator cannot sign\.")
        self.assertRegex(self.primary.metrics(), r'holdfast_problem{[^}]*code="dv_peer_down"[^}]*} 1')
        self.peers[2].instance.process.kill()
        clock.sleep(400)
        self.assertEqual((self.causes(), self.sent()), (["too_few_dv_peers"], ["open critical too_few_dv_peers"]))
        self.assertRegex(self.texts[0], r"^The validators are not working\. ")
        for node in self.peers[2:]:
            node.instance.start()
        clock.sleep(400)
        self.assertEqual(self.causes(), [])
        self.assertCountEqual(self.sent(), ["resolved info dv_peer_down 3", "resolved info too_few_dv_peers"])

    def test_a_node_with_other_builder_settings_is_named(self) -> None:
        odd = self.peers[3]
        odd.instance.process.stop()
        Primary(self.run_, self.chain.nodes[3:], odd.keystores, odd.protectors, ["--dv-node-dir", odd.folder, "--builder"], instance="node3")
        clock.sleep(240)
        self.assertEqual((self.causes(), self.sent()), (["dv_settings_differ"], ["open warning dv_settings_differ"]))
        self.assertIn("other builder settings than node 3", self.texts[0])
        self.assertIn("node 3 has other builder settings", self.holdfast("distributed", "test", self.peers[0].folder, code=1))

    def test_a_node_without_its_beacon_node_does_not_claim_that_the_validators_have_stopped(self) -> None:
        clock.sleep(120)
        self.chain.faults(0, down=True)
        clock.sleep(400)
        self.assertEqual(self.causes(), ["node_down"])
        self.assertEqual(self.sent(), ["open critical node_down"])
        self.assertEqual(self.attested(self.next_epoch()), set(range(self.validators)))
        self.assertRegex(self.texts[0], r"^The validators may not be working\. The beacon node does not respond\.")
