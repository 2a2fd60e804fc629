"""A DV cluster performs all duties through key generation, a lost disk, added validators, a fee change, a replaced operator and an exit.
`scripts/prove distributed-life` runs the same with real processes, TLS and an upgrade from the last release."""
from harness.cluster_life import ClusterLife
from harness.rig import RunTest


class DistributedLifeTest(RunTest):
    real_ecdsa = True

    def test_whole_life(self) -> None:
        verdict = ClusterLife(self.run_, 4000, "http").live()
        self.assertEqual([], verdict["problems"])
        self.assertEqual(0, verdict["slashable"])
