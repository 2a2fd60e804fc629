"""Each fault fires exactly its alert, once. The programs run in virtual time with short slots, and promtool replays their metrics
as if slots took 12 seconds."""
import pathlib
import unittest

from harness import clock, simulation
from harness.alert_rules import PROMTOOL, RULES, promtool_test, run_promtool
from harness.http_server import Handler, Server
from harness.pair import Pair
from harness.recording import PLAYED_SLOT_MS, Recorder, Target, names_in
from harness.rig import NO_DETECTION, RigTest
from harness.signer import Signer, fork_versions

OF_PRIMARY, OF_SECONDARY = range(3), range(3, 6)  # beacon nodes


class Proxy(Handler):
    """Forwards requests to the server's `target`, unless that is None."""

    def do_GET(self):
        if self.server.target:
            self.forward(simulation.current(), self.server.target)

    do_POST = do_GET


@unittest.skipUnless(PROMTOOL, "promtool is missing: apt install prometheus")
class AlertTest(RigTest):
    slot_ms = 1500
    validators = 8

    def record(self, *targets):
        self.recorder = Recorder(targets, self.slot_ms, names_in(RULES.read_text()))
        self.wait(2)

    def wait(self, minutes):
        clock.sleep(60 * minutes * self.slot_ms / PLAYED_SLOT_MS)

    def assert_fired(self, *alerts, after=5):
        """Only these, once each, by `after` minutes from now."""
        self.wait(after)
        file = pathlib.Path(self.run_.path("test.yml"))
        file.write_text(promtool_test(alerts, self.recorder.series(), self.recorder.seconds))
        self.assertEqual("", run_promtool(file))

    def protectors_down(self, count, minutes):
        for protector in self.protectors[:count]:
            protector.kill()
        self.wait(minutes)
        for protector in self.protectors[:count]:
            protector.launch()


class OfAPair(AlertTest):
    nodes = 6

    def start_instances(self):
        self.link = Server(Proxy)
        self.link.target = None
        # Epochs are short, so doppelganger detection would start after an outage of a few minutes.
        self.pair = Pair(self.run_, self.chain, self.keystores, self.cluster, primary_options=NO_DETECTION, primary_url=self.link.url,
                         secondary_options=[*NO_DETECTION, "--failback", "manual"], primary_nodes=self.chain.nodes[:3],
                         secondary_nodes=self.chain.nodes[3:])
        self.primary, self.secondary = self.pair.both
        self.link.target = self.primary.control_url
        self.pair.wait_armed()
        self.chain.time.wait_slot(0)
        self.record(*(Target("holdfast", instance.name, instance.url) for instance in self.pair.both))

    def fail_back(self):
        self.pair.wait_primary_standby()
        self.pair.hand_over(self.primary)

    def nodes_down(self, nodes, minutes):
        for node in nodes:
            self.chain.faults(node, down=True)
        self.wait(minutes)
        for node in nodes:
            self.chain.faults(node)

    def test_primary_killed(self):
        self.primary.kill()
        self.wait(5)
        self.primary.start()
        self.fail_back()
        self.assert_fired("HoldfastSecondaryOnDuty")

    def test_primary_frozen(self):
        self.primary.process.pause()
        self.wait(5)
        self.primary.process.resume()
        self.fail_back()
        self.assert_fired("HoldfastSecondaryOnDuty")

    def test_primary_frozen_briefly(self):
        self.primary.process.pause()
        self.secondary.wait_state("on_duty")
        self.primary.process.resume()
        self.fail_back()
        self.assert_fired()

    def test_primary_killed_and_restarted_three_times(self):
        for _ in range(3):
            self.primary.kill()
            self.secondary.wait_state("on_duty")
            self.chain.time.wait_slot(self.chain.time.slot() + 2)
            self.primary.start()
            self.fail_back()
            self.wait(2)
        self.assert_fired("HoldfastDutyMoves")

    def test_secondary_killed(self):
        self.secondary.kill()
        self.wait(8)
        self.secondary.start()
        self.assert_fired("HoldfastNoRelief")

    def test_both_killed(self):
        for instance in self.pair.both:
            instance.kill()
        self.wait(4)
        for instance in self.pair.both:
            instance.start()
        self.assert_fired("HoldfastNobodyOnDuty", after=6)

    def test_one_protector_down(self):
        self.protectors_down(1, 8)
        self.assert_fired("HoldfastQuorumAtMinimum")

    def test_two_protectors_down(self):
        self.protectors_down(2, 5)
        self.assert_fired("HoldfastNoQuorum", after=6)

    def test_one_node_down(self):
        self.nodes_down([0], 7)
        self.assert_fired("HoldfastBeaconNodeUnfit")

    def test_nodes_of_the_primary_down(self):
        self.nodes_down(OF_PRIMARY, 8)
        self.fail_back()
        self.assert_fired("HoldfastSecondaryOnDuty")

    def test_nodes_of_the_secondary_down(self):
        self.nodes_down(OF_SECONDARY, 8)
        self.assert_fired("HoldfastNoRelief")

    def test_all_nodes_down(self):
        """The primary's nodes return first. Otherwise the secondary may notice its own first, and take over."""
        for node in OF_SECONDARY:
            self.chain.faults(node, down=True)
        self.nodes_down(OF_PRIMARY, 5)
        self.nodes_down(OF_SECONDARY, 0.5)
        self.assert_fired("HoldfastNoBeaconNodes", after=6)

    def test_no_link_from_the_secondary_to_the_primary(self):
        self.link.target = None
        self.wait(8)
        self.link.target = self.primary.control_url
        self.assert_fired("HoldfastPrimaryNotSeen")


class OfASigner(AlertTest):
    nodes = 1
    mode = "shared"

    def start_instances(self):
        signer = Signer(self.run_, "signer", self.keystores, self.cluster.file, "--fork-versions", fork_versions(self.chain)).start()
        self.chain.time.wait_slot(0)
        self.record(Target("holdfast-signer", "signer", signer.health_url),
                    *(Target("holdfast-protector", one.name, one.url) for one in self.protectors))

    def test_two_protectors_down(self):
        self.protectors_down(2, 5)
        self.assert_fired("HoldfastNoSigner", after=6)
