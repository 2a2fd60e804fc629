"""Goal: the relayer and the sidecar are safe behind a proxy and with lagging nodes, and serve all of a vault's validators.
Method: both in virtual time, with mock nodes."""
import json
import os
import secrets

from harness import http_json
from harness.cluster import program
from harness.processes import free_ports, wait_until
from harness.ssv import CONTRACT, VALIDATOR_ADDED, SsvCluster
from harness.vault import ETHER, VAULT, Operator, Relayer
from harness.vault_ledger import Ledger, Tampering
from stakewise_keys_test import Case

ONE = 32 * ETHER
OTHER_ADDRESS = "0x" + "66" * 20


def random_key():
    return "0x" + secrets.token_hex(48)


class Listeners(Case):
    def test_without_a_token_the_sidecars_port_serves_no_operator(self):
        """A default nginx forwards an untrusted request exactly as these are sent."""
        body = {"vault": VAULT, "public_keys": self.cluster.keys, "amounts": [0]}
        for options in ((), ("--no-operator-token",)):
            self.start_relayer(*options)
            for call in ("/register", "/fund", "/withdraw", "/consolidate", "/validators"):
                status, text = http_json.request("POST", self.relayer.url + call, body)
                self.assertEqual(403, status, call)
                self.assertIn("--operator-listen", text)
            self.assertIn("Refused /withdraw", self.relayer.process.log())
            self.assertEqual(200, http_json.request("POST", self.relayer.operator_url + "/withdraw", body)[0])
            self.assertEqual("hoodi", http_json.get(self.relayer.operator_url + "/info")["network"])
            self.assertEqual(404, http_json.request("GET", self.relayer.operator_url + "/validators")[0])
            self.relayer.process.stop()

    def test_unsafe_or_malformed_options(self):
        for option, value, reason in (("--operator-listen", "0.0.0.0:1", "is not on the loopback"),
                                      ("--oracles-checkpoint", "12", "is not a block number, a colon and a CID"),
                                      ("--oracles-checkpoint", "12:abc", "is not a supported CID")):
            check = Relayer(self.run_, self.world, self.cluster, option, value, operator_listener=False).check()
            self.assertEqual(2, check.wait(60))
            self.assertIn(reason, check.printed())


class OlderValidators(Case):
    def test_no_stake_moves_into_one_that_cannot_use_it(self):
        source, target = random_key(), random_key()
        self.world.queue_seconds = 0
        self.world.deposit(source)
        self.world.deposit(target)
        self.start_relayer()

        def consolidate(*sources):
            return self.operator.ask("/consolidate", source_public_keys=sources, target_public_keys=[target] * len(sources))[0]

        ordinary = {"validator": {"withdrawal_credentials": "0x01" + "00" * 11 + VAULT[2:]}}
        for reason, state in (("is slashed", {"status": "active_slashed", "validator": {"exit_epoch": "900"}}),
                              ("is exiting", {"status": "active_exiting", "validator": {"exit_epoch": "900"}}),
                              ("has exited", {"status": "withdrawal_done", "validator": {"exit_epoch": "9"}}),
                              ("already has 2,048 ETH", {"balance": str(2048 * ETHER)}), ("no compounding", ordinary)):
            self.world.states[target] = state
            status, response = self.operator.ask("/fund", public_keys=[target], amounts=[ETHER])
            self.assertEqual((422, 422), (status, consolidate(source)), reason)
            self.assertIn(reason, str(response))
        self.assertEqual([200, 200, 422], [consolidate(target), consolidate(target, source), consolidate(source, target)])
        self.assertEqual(200, self.operator.ask("/withdraw", public_keys=[target], amounts=[ETHER])[0])

    def test_served_if_they_withdraw_to_the_vault(self):
        older, foreign = random_key(), random_key()
        self.world.queue_seconds = 0
        self.world.deposit(older)
        self.world.deposit(foreign, OTHER_ADDRESS)
        self.start_relayer()
        for key, expected in ((older, 200), (foreign, 422), (random_key(), 422)):
            statuses = [self.operator.ask("/fund", public_keys=[key], amounts=[ETHER])[0],
                        self.operator.ask("/withdraw", public_keys=[key], amounts=[ETHER])[0],
                        self.operator.ask("/consolidate", source_public_keys=[key], target_public_keys=[older])[0],
                        self.operator.ask("/consolidate", source_public_keys=[older], target_public_keys=[key])[0]]
            self.assertEqual([expected] * 4, statuses)
        self.assertRegex(self.relayer.process.log(), f"Refused /fund .*{foreign} has no deposit that withdraws to the vault")
        self.assertEqual(422, self.operator.ask("/fund", public_keys=self.cluster.keys, amounts=[ETHER])[0])
        other_vault = Operator(self.world, self.relayer.operator_url, vault=OTHER_ADDRESS)
        self.assertEqual(422, other_vault.ask("/withdraw", public_keys=[foreign], amounts=[0])[0])


class Batches(Case):
    validators = 22

    def test_no_size_that_the_vault_rejects(self):
        self.start_relayer()
        for node in (1, 2, 3):
            self.sidecar(node)
        wait_until(lambda: self.operator.asked([ONE] * 22, "0x02") and self.relayer.status()["vaults"][0]["ready"] == 22, 120, "signatures")
        self.assertEqual(self.cluster.keys[:21], self.operator.register([ONE] * 22, "0x02"))
        status, response = self.operator.ask("/fund", public_keys=self.cluster.keys[:1] * 22, amounts=[ETHER] * 22)
        self.assertEqual(422, status)
        self.assertIn("VALIDATORS_FUNDING_BATCH_SIZE", json.dumps(response))


class LaggingNodes(Case):
    validators = 2

    def test_a_stalled_beacon_node_stops_both_until_it_catches_up(self):
        """The first key's deposit is older than the logs that the relayer scans, so only the beacon node knows it."""
        self.world.deposit(self.cluster.keys[0], block=self.world.head() - 1000)
        self.world.beacon_lag = 6000
        self.relayer = Relayer(self.run_, self.world, self.cluster).start()
        operator = Operator(self.world, self.relayer.operator_url)
        ledger, tampering = Ledger(self.relayer.url), Tampering()
        sidecars = [self.sidecar(1, url=ledger.start_proxy(tampering)), self.sidecar(2), self.sidecar(3)]
        for url in (self.relayer.health_url, sidecars[0].health_url):
            wait_until(lambda url=url: "is stalled" in http_json.request("GET", url + "/healthz")[1], 60, "the reason")
            self.assertEqual(503, http_json.request("GET", url + "/healthz")[0])
        self.assertEqual(503, operator.ask("/register", validators_start_index=101, amounts=[ONE], validator_type="0x01")[0])

        tampering.listed = lambda entry: {**entry, "public_key": self.cluster.keys[0]}
        self.world.beacon_lag = 0
        operator.asked([ONE])
        wait_until(lambda: "it already has a pending deposit" in sidecars[0].process.log(), 60, "a refusal")
        self.assertEqual([], ledger.bodies)
        tampering.listed = dict
        self.assertEqual(self.cluster.keys[1:], wait_until(lambda: operator.register([ONE]), 60, "a registration"))
        wait_until(self.relayer.healthy, 60, "a healthy relayer")


class ChangingChain(Case):
    validators = 2

    def wait_for_problem(self, text):
        wait_until(lambda: text in http_json.request("GET", self.relayer.health_url + "/healthz")[1], 60, text)
        self.assertFalse(self.relayer.healthy())

    def test_a_lock_key_that_withdraws_elsewhere_gets_no_stake(self):
        ours, taken = self.cluster.keys
        self.world.deposit(ours)
        self.world.deposit(taken, OTHER_ADDRESS)
        self.start_relayer()
        for key, expected in ((ours, 200), (taken, 422)):
            self.assertEqual(expected, self.operator.ask("/fund", public_keys=[key], amounts=[ETHER])[0])
            self.assertEqual(expected, self.operator.ask("/consolidate", source_public_keys=[ours], target_public_keys=[key])[0])

    def test_logs_that_silently_lack_a_deposit_stop_registrations(self):
        self.start_relayer()
        self.world.still = self.world.head()
        self.world.logs_lag = 1
        self.world.add_unrelated_deposit()
        status, response = self.operator.ask("/register", validators_start_index=101, amounts=[ONE], validator_type="0x01")
        self.assertEqual(503, status)
        self.assertIn("lack deposits", json.dumps(response))

    def test_an_orphaned_configuration_is_dropped_and_another_manager_reported(self):
        def threshold():
            self.operator.ask("/fund", public_keys=self.cluster.keys[:1], amounts=[ETHER])  # updates the chain
            return self.relayer.status()["oracles"]["threshold"]

        self.start_relayer()
        before = threshold()
        self.world.still = self.world.head() + 1
        self.world.name_oracles(before - 1)
        self.world.manager = OTHER_ADDRESS
        wait_until(lambda: threshold() == before - 1, 60, "the new configuration")
        self.world.orphan_last_event()
        wait_until(lambda: threshold() == before, 60, "the canonical configuration")
        self.wait_for_problem("has the validators manager")


class SsvScan(Case):
    def test_a_second_run_continues(self):
        self.world.tell(CONTRACT, VALIDATOR_ADDED, SsvCluster(self.cluster, self.run_.path("ssv")).added[0])
        out = self.run_.path("keyshares.json")

        def scan():
            nodes = f"http://127.0.0.1:{free_ports(1)[0]},{self.world.url}"
            return self.run_.start("scan", [program("holdfast"), "stakewise", "ssv-keyshares", "--chain", "hoodi", "--owner", VAULT,
                                            "--execution-nodes", nodes, "--from-block", "1100000", "--out", out])

        self.world.logs_until = 1_149_999
        first = scan()
        self.assertEqual(1, first.wait(120), first.printed())
        self.world.logs_until = None
        second = scan()
        self.assertEqual(0, second.wait(60), second.printed())
        self.assertIn("Continuing at block 1150000", second.printed())
        with open(out, encoding="utf-8") as file:
            self.assertEqual(self.cluster.keys, [one["payload"]["publicKey"] for one in json.load(file)["shares"]])
        self.assertFalse(os.path.exists(out + ".progress"))
