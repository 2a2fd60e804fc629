"""Goal: from Gloas on, every block pays the configured address although its proposer preferences were refused or lost at first.
Method: a simulated Prysm, which takes the address from nowhere else, behind a proxy. The results are read from the chain."""
from harness import clock, http_json
from harness.cluster import Primary
from harness.node_proxy import start_node_proxy
from harness.rig import FEE_RECIPIENT, FINALIZING, NO_DETECTION, RigTest, check_of

ROUTE = "/eth/v1/validator/proposer_preferences"
HANG = 0


class PreferencesTest(RigTest):
    nodes = members = quorum = 1
    validators = 8
    makes = ("prysm",)
    proposals_of_ours = 4
    fork = "fulu"
    sim_options = (*FINALIZING, "--gloas-epoch", 1)

    def start_instances(self) -> None:
        self.response: int | None = None  # to preferences, instead of the node's
        self.primary = Primary(self.run_, [start_node_proxy(self.chain, self.intercept)], self.keystores, self.cluster,
                               [*NO_DETECTION, "--fee-recipient", FEE_RECIPIENT]).wait_ready()

    def intercept(self, path: str, _: bytes) -> int | None:
        if path == ROUTE and self.response == HANG:
            clock.sleep(60)
            return 504
        return self.response if path == ROUTE else None

    def paid(self, slot: int) -> str:
        self.chain.time.wait_slot(slot, 0.7)
        body = http_json.get(f"{self.chain.nodes[0]}/eth/v2/beacon/blocks/{slot}")["data"]["message"]["body"]
        return str(body["signed_execution_payload_bid"]["message"]["fee_recipient"])

    def test_the_route_fails_until_shortly_before_the_proposal(self) -> None:
        for number, response in enumerate((503, 500, 429, 404, 400, HANG)):
            with self.subTest(response=response):
                slot = 32 + 16 * number
                self.chain.time.wait_slot(slot - 9)
                self.response = response
                self.chain.time.wait_slot(slot - 2)
                self.assertFalse(check_of(self.primary.health(), "preparation")["ok"])
                self.chain.time.wait_slot(slot - 2, 0.9)
                self.response = None
                self.assertEqual(self.paid(slot), FEE_RECIPIENT)
                self.chain.time.wait_slot(slot + 2, 0.1)
                self.assertTrue(check_of(self.primary.health(), "preparation")["ok"])
                self.assertEqual(self.chain.kinds([slot])["preferences"].accepted, 1)

    def test_a_syncing_node_refuses_them(self) -> None:
        self.chain.time.wait_slot(23)
        self.chain.faults(0, syncing=True)
        self.chain.time.wait_slot(30)
        self.assertIn("status 503", check_of(self.primary.health(), "preparation")["detail"])
        self.chain.faults(0)
        self.assertEqual([self.paid(32), self.paid(36)], [FEE_RECIPIENT] * 2)

    def test_the_node_has_accepted_and_lost_them(self) -> None:
        self.chain.time.wait_slot(23)
        self.response = 200
        self.chain.time.wait_slot(30)
        self.response = None
        self.assertEqual([self.paid(32), self.paid(36)], [FEE_RECIPIENT] * 2)

    def test_without_them_the_node_does_not_pay_the_prepared_address(self) -> None:
        self.chain.time.wait_slot(23)
        self.response = 503
        self.assertEqual(self.paid(32), "0x" + "00" * 20)
        self.next_slot()
        self.next_slot()
        self.assertIn("got no proposer preferences", check_of(self.primary.health(), "preparation")["detail"])
