"""`holdfast validators` and the validator pages of a running pair agree with the chain."""
import contextlib
import json
import pathlib
import re
import unittest
from typing import Any

from harness import browser, http_json
from harness.cluster import Instance
from harness.http_server import exposed
from harness.processes import wait_until
from harness.rig import NO_DETECTION, TIMEOUT, RigTest
from page_checks import check_page, wait_text

GENERAL = "0x" + "ab" * 20
OWN = "0x" + "cd" * 20
WITH_OWN, DISABLED, SLASHED = 3, 5, 7


def listing(instance: Instance, *args: str) -> dict[str, Any]:
    found: dict[str, Any] = json.loads(instance.must("validators", "--json", *args))
    return found


class Validators(RigTest):
    nodes = 1
    validators = 32
    members = 1
    quorum = 1
    proposals_of_ours = 3

    def start_instances(self) -> None:
        self.on_chain = http_json.get(self.chain.nodes[0] + "/eth/v1/beacon/states/head/validators?id=" +
                                     ",".join(str(index) for index in range(self.validators)))["data"]
        self.keys = [one["validator"]["pubkey"] for one in self.on_chain]
        settings = pathlib.Path(self.run_.path("proposers.toml"))
        settings.write_text(f'[keys."{self.keys[WITH_OWN]}"]\nfee_recipient = "{OWN}"\nbuilder = true\n'
                            f'[keys."{self.keys[DISABLED]}"]\nenabled = false\n')
        options = [*NO_DETECTION, "--fee-recipient", GENERAL, "--proposer-settings", settings]
        self.start_pair(primary_options=[*options, "--data-dir", self.make_directory("data"), "--earnings-days", 1], secondary_options=options)

    def test_both_instances_list_what_the_chain_has(self) -> None:
        enabled = [one for one in self.on_chain if int(one["index"]) != DISABLED]
        expected = [(one["index"], one["validator"]["pubkey"], "active_ongoing", one["validator"]["withdrawal_credentials"],
                     *((OWN, True) if int(one["index"]) == WITH_OWN else (GENERAL, False))) for one in enabled]
        expected.insert(DISABLED, (str(DISABLED), self.keys[DISABLED], "disabled", None, GENERAL, False))
        fields = ("index", "pubkey", "status", "withdrawal_credentials", "fee_recipient", "builder")
        for instance in self.pair.both:
            found = listing(instance)
            self.assertEqual(expected, [tuple(row[field] for field in fields) for row in found["validators"]])
            self.assertEqual(str(sum(int(one["balance"]) for one in enabled)), found["stake"]["balance_gwei"])
            self.assertEqual({"active_ongoing": 31, "disabled": 1}, instance.status(TIMEOUT)["stake"]["by_status"])
        self.assertRegex(self.primary.must("validators", "--search", OWN),
                         rf"(?m)^{WITH_OWN} +0x\S+ +active_ongoing +32\.0000 +0x[0-9a-f]{{40}} \(0x01\) +{OWN} +on .*\n\n1 matching, of 32")
        self.assertEqual([self.keys[DISABLED]], [row["pubkey"] for row in listing(self.primary, "--status", "disabled")["validators"]])
        self.assertIn(f"Validator {DISABLED}: Disabled", self.primary.must("validators", str(DISABLED)))
        self.assertIn("no validator with the index 99", self.primary.command("validators", "99")[1])
        self.assertEqual(2, self.primary.command("validators", "0xab")[0])

    def test_the_next_attestation_is_the_one_that_the_chain_assigns(self) -> None:
        duty = wait_until(lambda: listing(self.secondary, "--search", "1")["validators"][0]["next_attestation"], TIMEOUT, "a duty")
        epoch = self.chain.time.epoch_of(int(duty["slot"]))
        assigned = http_json.post(f"{self.chain.nodes[0]}/eth/v1/validator/duties/attester/{epoch}", ["1"])["data"]
        self.assertEqual([duty["slot"]], [one["slot"] for one in assigned])

    @unittest.skipUnless(browser.find(), "no browser: install chromium, or name one in HOLDFAST_CHROMIUM")
    def test_in_a_browser_without_scripts(self) -> None:
        with exposed(self.primary.url) as url, contextlib.closing(browser.Browser(self.run_)) as tab:
            check_page(self, tab, url + "/validators", "1 to 25 of 32 validators")
            check_page(self, tab, f"{url}/validators/{WITH_OWN}", f"Validator {WITH_OWN}: Active", OWN)
            tab.look(script=False)
            tab.open(url)
            for text, action in (("Total balance", "document.querySelector('.stake a').click()"),
                                 ("1 to 25 of 32", "document.querySelector('.pager a').click()"),
                                 ("26 to 32 of 32", f"document.forms[0].q.value = '{OWN}'; document.querySelector('button').click()"),
                                 ("1 matching validator", "document.querySelector('tbody a').click()")):
                wait_text(self, tab, text)
                wait_until(lambda: tab.run("document.readyState") == "complete", TIMEOUT, "the page to load")
                tab.run(action)
            wait_text(self, tab, "from this key's entry in proposer-settings")

    def test_a_logged_proposal_appears_in_its_validators_history(self) -> None:
        logged = re.compile(r"slot (\d+) \(epoch [1-9]\d*\): block-proposal 1 of 1, .*; validator (\d+)")
        slot, index = wait_until(lambda: logged.search(self.primary.process.printed()), TIMEOUT, "a proposal").groups()

        def recorded() -> bool:
            history = listing(self.primary, index)["history"]
            return bool(history["attestations"]) and slot in [one["slot"] for one in history["proposals"]]
        wait_until(recorded, 3 * TIMEOUT, "the proposal and an attestation to be recorded")
        self.assertRegex(self.primary.must("validators", index), rf"(?s)Income, last .* ETH.*Epoch \d+ .*Slot {slot} ")
        self.assertIn("History is not recorded", self.secondary.must("validators", index))

        # The keys are repeated, because a list of this length is posted.
        customer = pathlib.Path(self.run_.path("customer.txt"))
        customer.write_text("# a customer\n" + f"{self.keys[int(index)]}\n" * 2000)

        def reported() -> dict[str, Any] | None:
            report: dict[str, Any] = json.loads(self.primary.must("report", "--json", "--from", "2000-01-01", "--validators-file", str(customer)))
            return report if slot in [block["slot"] for block in report["blocks"]] else None
        report = wait_until(reported, 3 * TIMEOUT, "the proposal's epoch to be complete")
        self.assertEqual([index], [row["index"] for row in report["validators"]])
        block = next(block for block in report["blocks"] if block["slot"] == slot)
        self.assertEqual(OWN if int(index) == WITH_OWN else GENERAL, block["payee"])
        self.assertIn("does not contain 99", self.primary.command("report", index, "99")[1])

    def test_a_slashed_validator(self) -> None:
        http_json.post(self.chain.admin + "/slash", {"validator": SLASHED, "by": "votes"})
        found = wait_until(lambda: listing(self.primary, "--status", "slashed")["validators"], TIMEOUT, "the slashed status")
        self.assertEqual([(str(SLASHED), "slashing_detected", None)], [(row["index"], row["suspended"], row["next_duty"]) for row in found])

    def test_without_a_beacon_node_balances_are_stale(self) -> None:
        self.assertFalse(listing(self.primary)["stake"]["stale"])
        self.chain.process.kill()
        wait_until(lambda: listing(self.primary)["stake"]["stale"], 3 * TIMEOUT, "the balances to be stale")
        self.assertRegex(self.primary.must("validators"), r"(?s)32\.0000.*warning: Balances and statuses are stale")
