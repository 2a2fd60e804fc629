"""Goal: what a fork needs from the operator is in the list of problems. Method: single instances and DV nodes in virtual time."""
import datetime
import json
import pathlib
from typing import Any

from harness import clock
from harness.cluster import Instance, Primary
from harness.rig import FEE_RECIPIENT, FINALIZING, NO_DETECTION, RigTest
from harness.shares import start_nodes
from harness.webhook import Receiver

EPOCHS_PER_DAY = 900
SCHEDULE = ("--gas-limit-schedule", "2:200000000")


def problems_of(instance: Instance) -> dict[str, Any]:
    return {one["code"]: one for one in instance.status()["problems"] if not one["advisory"] and one["severity"] != "info"}


class ForkTest(RigTest):
    nodes = members = quorum = 1
    validators = 8
    fork = "fulu"

    def start_instances(self) -> None:
        """Each test starts its own."""

    def start(self, *options: object) -> None:
        self.receiver = Receiver()
        self.primary = Primary(self.run_, self.chain.nodes, self.keystores, self.cluster,
                               [*NO_DETECTION, "--notify", self.receiver.url, *options]).wait_ready()
        clock.sleep(90)

    def assert_critical_for_the_last_day(self, code: str, epoch: int) -> None:
        begins = self.chain.time.start_of(self.chain.time.first_slot(epoch))
        time = datetime.datetime.fromtimestamp(begins, datetime.UTC).strftime("%H:%M:%S UTC")
        clock.sleep(begins - 86400 - 10 - clock.now())
        self.assertEqual(problems_of(self.primary)[code]["severity"], "warning")
        clock.sleep(60)
        sent = [one for one in self.receiver.received if one["state"]]
        self.assertEqual([(one["code"], one["severity"], time in one["text"]) for one in sent],
                         [(code, "warning", True), (code, "critical", True)])


class UnsupportedFork(ForkTest):
    sim_options = (*FINALIZING, "--gloas-epoch", 1, "--heze-epoch", EPOCHS_PER_DAY + 3)

    def test_it_is_critical_for_the_last_day(self) -> None:
        self.start("--fee-recipient", FEE_RECIPIENT)
        self.assert_critical_for_the_last_day("upgrade_due", EPOCHS_PER_DAY + 3)


class GloasTomorrow(ForkTest):
    sim_options = (*FINALIZING, "--gloas-epoch", EPOCHS_PER_DAY + 3)

    def test_the_end_of_mev_boost_is_critical_for_the_last_day(self) -> None:
        self.start("--fee-recipient", FEE_RECIPIENT, "--builder")
        self.assert_critical_for_the_last_day("mev_boost_ends", EPOCHS_PER_DAY + 3)

    def test_the_options_that_make_the_choices(self) -> None:
        self.start("--fee-recipient", FEE_RECIPIENT, "--builder", "--builder-urls", "none", "--gas-limit", 30_000_000,
                   "--gas-limit-source", "configured")
        self.assertEqual(problems_of(self.primary), {})

    def test_a_middleware_no_longer_supplies_the_fee_recipient(self) -> None:
        self.start("--distributed")
        self.assertIn("proposer-config.json", problems_of(self.primary)["no_fee_recipient"]["advice"])
        self.primary.kill()
        file = pathlib.Path(self.run_.path("proposer-config.json"))
        file.write_text(json.dumps({"version": 1, "default_config": {"fee_recipient": FEE_RECIPIENT, "gas_limit": "60000000"}}))
        self.primary = Primary(self.run_, self.chain.nodes, self.keystores, self.cluster,
                               ["--distributed", "--proposer-settings", file], control=True).wait_ready()
        self.assertNotIn("no_fee_recipient", problems_of(self.primary))
        self.assertEqual({one["fee_recipient"] for one in json.loads(self.primary.must("validators", "--json"))["validators"]},
                         {FEE_RECIPIENT})


class GasLimitOfAClusterLock(ForkTest):
    nodes = 4
    members = 0  # each node has its own protector
    sim_options = (*FINALIZING, "--gloas-epoch", 2, *SCHEDULE)

    def test_it_is_reported_until_the_operator_confirms_it(self) -> None:
        sources = ([], ["--gas-limit-source", "schedule"], ["--gas-limit-source", "configured"], [])
        peers = start_nodes(self.run_, self.chain, self.keystores, options=lambda node: sources[node])
        clock.sleep(60)
        found = [problems_of(peer.instance).get("gas_limit_differs") for peer in peers]
        self.assertEqual([one is not None for one in found], [True, True, False, True])
        assert found[0]
        self.assertIn("60000000, which differs from the chain's 200000000", found[0]["what"])
        self.assertIn("distributed fee-recipient sign --gas-limit 200000000", found[0]["advice"])
