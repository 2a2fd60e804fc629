"""A secondary that must not take over, and one that must though it never saw its primary."""
import os
import shutil

from harness.pair import ARMED, Secondary
from harness.processes import free_port
from harness.rig import NO_DETECTION, TIMEOUT, RigTest


class SecondaryAlone(RigTest):
    nodes = 2
    validators = 32
    primary_options = NO_DETECTION

    def setUp(self):
        super().setUp()
        self.chain.time.wait_slot(1)

    def start(self, name, *options, keystores=None, cluster=None, primary_url=None):
        return Secondary(self.run_, self.chain.nodes, keystores or self.keystores, cluster or self.cluster,
                         primary_url or self.primary.url, [*NO_DETECTION, *options], instance=name).start()

    def assert_never_takes_over(self, secondary):
        """Not while the primary performs, and not when it is gone; then the primary is started again."""
        self.chain.time.wait_slot(self.chain.time.slot() + 2)
        self.assertFalse(secondary.health()["on_duty"])
        self.primary.kill()
        self.chain.time.wait_slot(self.chain.time.slot() + 3)
        self.assertFalse(secondary.health()["on_duty"])
        self.assertEqual(secondary.process.running, True)
        self.primary.start().wait_ready()

    def fewer_keys(self):
        fewer = self.run_.path("fewer-keys")
        shutil.copytree(self.keystores, fewer)
        for name in sorted(os.listdir(fewer))[:2]:  # a keystore and its password
            os.remove(os.path.join(fewer, name))
        return fewer

    def test_other_keys(self):
        secondary = self.start("fewer-keys", keystores=self.fewer_keys())
        secondary.wait_for(lambda health: any("validator keys: 31 at the secondary, 32 at the primary" in check["detail"] for check in health["checks"]),
                           TIMEOUT, "to see the drift")
        secondary.wait_state(ARMED, timeout=TIMEOUT)
        self.primary.kill()
        secondary.wait_for(lambda health: any(check["name"] == "missing_keys" and not check["ok"] for check in health["checks"]),
                           TIMEOUT, "to take over and report the missing key")
        self.primary.start()
        self.primary.wait_for(lambda health: health["on_duty"], TIMEOUT, "to get duty back, having more keys")

    def test_accepted_drift(self):
        secondary = self.start("accepts", "--accept-drift", "keys,fee_recipients", keystores=self.fewer_keys())
        secondary.wait_state(ARMED, timeout=TIMEOUT)

    def test_another_cluster(self):
        """Its own protectors would say yes to anything: only the drift keeps it from signing."""
        secondary = self.start("other-cluster", cluster=self.make_cluster("other").start())
        health = secondary.wait_for(lambda health: "cluster id" in health["why_not_ready"], TIMEOUT, "to see the drift")
        self.assertRegex(health["why_not_ready"], r"cluster id: \w+\.\. at the secondary, \w+\.\. at the primary")
        self.assert_never_takes_over(secondary)

    def test_wrong_address_of_the_primary(self):
        """Nothing answers there, but the protectors hear that the primary is well."""
        secondary = self.start("lost", "--start-grace", "0ms", primary_url=f"http://127.0.0.1:{free_port()}")
        health = secondary.wait_state("suspecting", timeout=TIMEOUT)
        generation = self.primary.health()["generation"]
        self.chain.time.wait_slot(self.chain.time.slot() + 3)
        health = secondary.health()
        self.assertFalse(health["on_duty"])
        self.assertRegex(health["reason"], "primary was last seen .* on duty and healthy")
        self.assertEqual(self.primary.health()["generation"], generation)
        slot = self.chain.time.slot() - 1
        self.assert_all_right([slot])

    def test_not_a_primary_at_all(self):
        """A beacon node answers at the address."""
        secondary = self.start("mistaken", "--start-grace", "0ms", primary_url=self.chain.nodes[0])
        self.chain.time.wait_slot(self.chain.time.slot() + 3)
        self.assertFalse((secondary.health() or {"on_duty": False})["on_duty"])
        for name, url in (("word", "nothing"), ("address", "127.0.0.1:7770")):
            wrong = self.start(name, primary_url=url)
            self.assertEqual(wrong.process.wait(TIMEOUT), 2, wrong.process.last_lines())
            self.assertIn("primary: ", wrong.process.printed())

    def test_the_primary_is_never_started(self):
        self.primary.process.stop()
        secondary = self.start("secondary", "--start-grace", "2s")
        secondary.wait_for(lambda health: health["on_duty"], TIMEOUT, "to go on duty alone")
        first = self.next_slot() + 1
        self.assert_all_right([first], "alone,", by=secondary)
