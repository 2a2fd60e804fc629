"""The operator's commands from another machine: over mutual TLS, to a pair on the simulated chain."""
import types

from harness.cluster import Primary, TlsCluster
from harness.pair import ARMED, ON_DUTY, Secondary
from harness.processes import free_ports
from harness.rig import FEE_RECIPIENT, TIMEOUT, RigTest
from tool import holdfast


class RemoteTest(RigTest):
    slot_ms = 3000
    nodes = 2
    validators = 32
    members = 0

    def start_instances(self):
        self.ports = free_ports(4)
        self.cluster = TlsCluster(self.run_, "home", self.chain, self.ports).start()
        self.primary = Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, ["--fee-recipient", FEE_RECIPIENT], control=True)
        self.primary.wait_state(ON_DUTY, timeout=TIMEOUT)

    @staticmethod
    def remote(instance):
        return f"https://127.0.0.1:{instance.control_port}"

    def ask(self, *words, code=0, person="admin", cluster=None):
        """As that operator, with the files of the operator's machine."""
        file = (cluster or self.cluster).path("admin", "cluster.toml")
        return holdfast(*words, "--cluster", file, *(["--operator", person] if person else []), code=code)


class Remote(RemoteTest):
    def start_instances(self):
        super().start_instances()
        machine = types.SimpleNamespace(file=self.cluster.path("secondary", "cluster.toml"))
        self.secondary = Secondary(self.run_, self.chain.nodes, self.keystores, machine, self.remote(self.primary),
                                   ["--fee-recipient", FEE_RECIPIENT]).start()
        self.secondary.wait_state(ARMED, timeout=TIMEOUT)
        self.chain.time.wait_slot(2, 0.1)

    def test_status_of_both(self):
        said = self.ask("status", "--verbose", "--url", self.remote(self.primary), "--url", self.remote(self.secondary))
        self.assertRegex(said, r"\nprimary +primary +on duty +YES +yes +yes .*\nsecondary +secondary +standing by +- +yes +yes ")
        self.assertEqual(said.count("4 of 4 available, 3 needed"), 2)
        self.assertEqual(said.count("2 of 2 synced, 2 needed"), 2)
        self.assertNotIn("!", said)

    def test_there_and_back(self):
        """The secondary passes the command on, with its own certificate."""
        said = self.ask("failover", "--url", self.remote(self.secondary))
        self.assertIn("done: secondary is on duty", said)
        self.primary.wait_state("standby", timeout=TIMEOUT)
        said = self.ask("failback", "--url", self.remote(self.primary))
        self.assertIn("done: primary is on duty", said)

    def test_drill(self):
        said = self.ask("drill", "--slots", 2, "--url", self.remote(self.secondary))
        self.assertIn("2 of 2 slots match the primary", said)

    def test_pause_at_the_secondary_is_for_both(self):
        self.assertIn("also applied on the primary", self.ask("pause", "--url", self.remote(self.secondary)))
        self.assertIn("Failover:  PAUSED", self.ask("status", "--url", self.remote(self.primary)))
        self.ask("resume", "--url", self.remote(self.secondary))
        self.assertNotIn("paused", self.ask("status", "--url", self.remote(self.primary)).lower())

    def test_the_open_address_takes_no_commands(self):
        self.assertIn("on duty", self.ask("status", "--url", self.primary.url))
        said = self.ask("failover", "--url", self.primary.url, code=1)
        self.assertIn(f"{self.primary.url} does not accept commands; use the instance's --control-listen address or --socket", said)

    def test_help_names_every_command(self):
        said = holdfast("--help", "--all")
        for name in ("status", "failover", "failback", "pause", "resume", "drill", "cluster", "protection"):
            self.assertRegex(said, rf"\n  {name} +\w")


class RealTls(RemoteTest):
    simulated = False

    def test_who_is_not_known_gets_nothing(self):
        url = self.remote(self.primary)
        self.assertIn("operator: choose the operator certificate", self.ask("status", "--url", url, code=2, person=None))
        member = [self.cluster.path("p1", "p1." + end) for end in ("pem", "key")]
        said = self.ask("pause", "--url", url, "--certificate", member[0], "--key", member[1], code=1)
        self.assertIn("this API is for operators and validator instances", said)
        stranger = TlsCluster(self.run_, "stranger", self.chain, self.ports)
        self.assertIn("on duty", self.ask("status", "--url", url))
        for words in (["status"], ["pause"], ["failover", "--force"], ["drill"]):
            self.ask(*words, "--url", url, cluster=stranger, code=1)
        self.assertFalse(self.primary.health()["paused"])
