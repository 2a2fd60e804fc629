"""Each fault fires exactly its alert, once. The programs run in virtual time, and promtool replays their metrics."""
import pathlib
import unittest

from harness import clock, simulation
from harness.alert_rules import PROMTOOL, RULES, promtool_test, run_promtool
from harness.cluster import Primary
from harness.http_server import Handler, Server
from harness.pair import Pair
from harness.processes import wait_until
from harness.recording import Recorder, Target, names_in
from harness.rig import FEE_RECIPIENT, NO_DETECTION, RigTest
from harness.signer import Signer, fork_versions

OF_PRIMARY, OF_SECONDARY = range(3), range(3, 6)  # beacon nodes
OPTIONS = (*NO_DETECTION, "--fee-recipient", FEE_RECIPIENT)


class Proxy(Handler):
    """Forwards requests to the server's `target`, unless that is None."""

    def do_GET(self):
        if self.server.target:
            self.forward(simulation.current(), self.server.target)

    do_POST = do_GET


@unittest.skipUnless(PROMTOOL, "promtool is missing: apt install prometheus")
class AlertTest(RigTest):
    validators = 8

    def record(self, *targets):
        self.recorder = Recorder(targets, names_in(RULES.read_text()))
        self.wait(0.25)

    def wait(self, minutes):
        clock.sleep(60 * minutes)

    def assert_fired(self, *alerts, after=1):
        """Only these, once each, by `after` minutes from now."""
        self.wait(after)
        file = pathlib.Path(self.run_.path("test.yml"))
        series = self.recorder.series()
        file.write_text(promtool_test(alerts, series, self.recorder.seconds))
        problems = "".join(f"\n{name} {values}" for name, values in series if name.startswith("holdfast_problem") and 'alert=""' not in name)
        self.assertEqual("", run_promtool(file), problems)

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
        self.pair = Pair(self.run_, self.chain, self.keystores, self.cluster, primary_options=OPTIONS, primary_url=self.link.url,
                         secondary_options=[*OPTIONS, "--failback", "manual"], primary_nodes=self.chain.nodes[:3],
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
        self.wait(2.5)
        self.primary.start()
        self.fail_back()
        self.assert_fired("HoldfastSecondaryOnDuty")

    def test_primary_frozen(self):
        self.primary.process.pause()
        self.wait(2.5)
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
            self.wait(0.5)
        self.assert_fired("HoldfastDutyMoves")

    def test_secondary_killed(self):
        self.secondary.kill()
        self.wait(2.5)
        self.secondary.start()
        self.assert_fired("HoldfastNoRelief")

    def test_both_killed(self):
        for instance in self.pair.both:
            instance.kill()
        self.wait(2)
        for instance in self.pair.both:
            instance.start()
        self.assert_fired("HoldfastNobodyOnDuty")

    def test_one_protector_down(self):
        self.protectors_down(1, 2)
        self.assert_fired("HoldfastQuorumAtMinimum")

    def test_two_protectors_down(self):
        self.protectors_down(2, 2)
        self.assert_fired("HoldfastNoQuorum")

    def test_spare_node_down(self):
        self.nodes_down([0], 6.5)
        self.assert_fired("HoldfastBeaconNodeUnfit")

    def test_nodes_of_the_primary_down(self):
        self.nodes_down(OF_PRIMARY, 2.5)
        self.wait(0.25)  # a failback is refused until the primary has seen a new head
        self.fail_back()
        self.assert_fired("HoldfastSecondaryOnDuty")

    def test_nodes_of_the_secondary_down(self):
        self.nodes_down(OF_SECONDARY, 2.5)
        self.assert_fired("HoldfastNoRelief")

    def test_all_nodes_down(self):
        """The primary's nodes return first. Otherwise the secondary may notice its own first, and take over."""
        for node in OF_SECONDARY:
            self.chain.faults(node, down=True)
        self.nodes_down(OF_PRIMARY, 2.5)
        self.nodes_down(OF_SECONDARY, 0.5)
        self.assert_fired("HoldfastNoBeaconNodes")

    def test_no_link_from_the_secondary_to_the_primary(self):
        self.link.target = None
        self.wait(2.5)
        self.link.target = self.primary.control_url
        self.assert_fired("HoldfastPrimaryNotSeen")


class OfASingleInstance(AlertTest):
    nodes = 1
    members = quorum = 1

    def start_instances(self) -> None:
        """The test starts the instance."""

    def test_start_waits_for_a_remote_signer(self) -> None:
        """The instance gives up after five minutes, and is started again as systemd would."""
        signer = Server(Proxy)
        signer.target = None
        options = [*OPTIONS, "--remote-signer", signer.url, "--data-dir", self.make_directory("data")]
        self.primary = Primary(self.run_, self.chain.nodes, None, self.cluster, options)
        self.record(Target("holdfast", "primary", self.primary.url))
        wait_until(lambda: not self.primary.process.running, 360, "the start to fail")
        clock.sleep(3)
        self.primary.start()
        self.assert_fired("HoldfastCannotSign", after=2)


class OfASigner(AlertTest):
    nodes = 1
    mode = "shared"

    def start_instances(self):
        signer = Signer(self.run_, "signer", self.keystores, self.cluster.file, "--fork-versions", fork_versions(self.chain)).start()
        self.chain.time.wait_slot(0)
        self.record(Target("holdfast-signer", "signer", signer.health_url),
                    *(Target("holdfast-protector", one.name, one.url) for one in self.protectors))

    def test_one_protector_down(self) -> None:
        self.protectors_down(1, 3)
        self.assert_fired("HoldfastQuorumAtMinimum")

    def test_two_protectors_down(self):
        self.protectors_down(2, 3)
        self.assert_fired("HoldfastNoSigner")
