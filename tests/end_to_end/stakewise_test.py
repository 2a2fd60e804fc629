"""Goal: a vault's validators are registered exactly once, in the operator's first attempt, despite crashes and Byzantine nodes. Method: the
relayer and sidecars in virtual time, with mocks of the chain, the vault and its operator that apply the vault's checks."""
import contextlib
import functools
import json
import secrets
import signal
import ssl
import subprocess
import unittest
import urllib.request

from harness import browser, clock, http_json
from harness.cluster import program
from harness.http_server import Gateway
from harness.processes import run_program, wait_until
from harness.terminal import Terminal
from harness.vault import ETHER, FIRST_INDEX, VAULT, Operator, Relayer, Sidecar
from harness.vault_ledger import Ledger
from page_checks import check_page
from stakewise_keys_test import Case

ONE = 32 * ETHER


class Vault(Case):
    validators = 3

    def setUp(self):
        super().setUp()
        self.start_relayer()
        self.sidecars = [self.sidecar(node) for node in (1, 2, 3, 4)]

    def assert_registered(self, amounts, kind="0x01"):
        """The relayer offers no validators until it has their signatures."""
        before = len(self.world.deposits)
        registered = wait_until(lambda: self.operator.register(amounts, kind), 60, "a registration")
        self.assertEqual(len(amounts), len(registered))
        self.assertEqual(before + len(amounts), len(self.world.deposits))
        return registered

    def test_registered_funded_withdrawn_consolidated(self):
        ordinary = self.assert_registered([ONE, ONE])
        self.assertEqual(self.cluster.keys[:2], ordinary)
        compounding = self.assert_registered([50 * ETHER], "0x02")
        self.assertEqual(self.cluster.keys[2:3], compounding)
        for call, body in (("/fund", {"public_keys": compounding, "amounts": [20 * ETHER]}),
                           ("/withdraw", {"public_keys": compounding, "amounts": [0]}),
                           ("/consolidate", {"source_public_keys": ordinary[:1], "target_public_keys": compounding})):
            status, response = self.operator.ask(call, **body)
            self.assertEqual(200, status, response)
        listed = bytes.fromhex(compounding[0][2:]) + bytes(8)
        status, response = self.operator.ask("/withdraw", public_keys=compounding, amounts=[0])
        self.operator.accept(self.world.nonce.to_bytes(32, "big"), listed, response["validators_manager_signature"])

    def test_a_registration_that_is_not_served_is_a_problem(self):
        self.assert_registered([ONE])
        for sidecar in self.sidecars[2:]:
            sidecar.process.pause()
        for _ in range(30):
            self.assertEqual([], self.operator.asked([ONE])["validators"])
            clock.sleep(12)
        self.assertFalse(self.relayer.healthy())
        self.assertRegex(self.relayer.status()["problems"][0], r"has waited \d minutes .* node 3, 4")
        for sidecar in self.sidecars[2:]:
            sidecar.process.resume()
        self.assert_registered([ONE])
        self.assertTrue(self.relayer.healthy())

    def test_an_unrelated_deposit(self):
        self.assert_registered([ONE])
        self.world.add_unrelated_deposit()
        self.assert_registered([ONE])

    def test_repeated_restarts(self):
        """The relayer's responses survive a restart, and it never offers a key that has a deposit."""
        response = wait_until(lambda: self.operator.asked([ONE])["validators"], 60, "signatures")
        for sidecar in self.sidecars:
            sidecar.process.pause()
        for _ in range(3):
            self.relayer.process.kill()
            self.relayer.start()
        again = wait_until(lambda: self.operator.asked([ONE])["validators"], 60, "the same signatures without any node")
        self.assertEqual(response[0]["deposit_signature"], again[0]["deposit_signature"])
        self.assertEqual(response[0]["public_key"], self.operator.register([ONE])[0])
        self.relayer.process.kill()
        self.relayer.start()
        self.assertEqual([], self.operator.asked([ONE])["validators"])
        listed = [one["public_key"] for one in self.relayer.status()["validators"]]
        self.assertNotIn(response[0]["public_key"], listed)

    def test_a_byzantine_node_is_reported(self):
        self.sidecars[3].process.pause()
        invalid = "0x" + secrets.token_hex(96)

        def rejected():
            wanted = http_json.get(self.relayer.url + "/validators")["validators"]
            if not wanted:
                return False
            shares = [{"public_key": one["public_key"], "exit_signature": invalid, "deposit_signature": invalid} for one in wanted]
            status, text = http_json.request("POST", self.relayer.url + "/signatures", {"share_index": 4, "shares": shares})
            return status == 422 and "its exit signature" in text

        self.world.add_unrelated_deposit()  # shifts the index, so the pending keys must be signed again
        self.operator.asked([ONE])
        self.assertTrue(wait_until(rejected, 60, "a refusal"))
        self.assert_registered([ONE])
        node = next(one for one in self.relayer.status()["nodes"] if one["node"] == 4)
        self.assertGreaterEqual(node["wrong_shares"], 1)
        self.assertIn("node 4 of home: its exit signature", self.relayer.process.log())
        self.assertIn('node="4",result="wrong"', self.relayer.metrics())

    def test_the_oracles_change(self):
        response = wait_until(lambda: self.operator.asked([ONE])["validators"], 60, "signatures")
        self.world.name_oracles(4)
        again = wait_until(lambda: self.operator.asked([ONE])["validators"], 60, "signatures")
        keys = [one[0]["oracles_exit_signature_shares"]["public_keys"] for one in (response, again)]
        self.assertNotEqual(*keys)
        self.assertEqual(4, self.relayer.status()["oracles"]["threshold"])
        self.world.lying = True
        self.world.name_oracles(5)
        self.assertTrue(wait_until(lambda: not self.relayer.healthy(), 60, "a health problem about the gateway"))
        self.assertIn("does not match the CID", self.relayer.status()["problems"][0])
        self.assertEqual(4, self.relayer.status()["oracles"]["threshold"])
        self.world.lying = False
        wait_until(self.relayer.healthy, 60, "the new configuration")

    def test_bad_requests(self):
        url = self.relayer.url
        good = {"vault": VAULT, "validators_start_index": 1, "amounts": [ONE], "validator_type": "0x01"}
        for wrong in ({"validator_type": "0x03"}, {"amounts": []}, {"amounts": [1]}, {"vault": "0x" + "11" * 20},
                      {"validators_start_index": -1}, {"validators_start_index": 2**64 - 1}, {"amounts": "x"}):
            status, text = http_json.request("POST", self.relayer.operator_url + "/register", good | wrong)
            self.assertEqual(422, status, text)
            self.assertEqual(next(iter(wrong)), json.loads(text)["detail"][0]["loc"][1])
        self.assertEqual((404, '{"detail":"Not Found"}'), http_json.request("GET", url + "/x"))
        self.assertEqual(405, http_json.request("GET", url + "/register")[0])
        self.assertEqual({"network": "hoodi", "validators_manager_address": self.cluster.manager}, http_json.get(url + "/info"))

    def test_foreign_host_and_origin_are_refused(self):
        """A web page would reach the relayer with these headers."""
        status, _ = http_json.request("POST", self.relayer.operator_url + "/register", {
            "vault": VAULT, "validators_start_index": 100, "amounts": [ONE], "validator_type": "0x01"}, headers={"Host": "evil.example"})
        self.assertEqual(403, status)
        status, _ = http_json.request("POST", self.relayer.operator_url + "/register", {}, headers={"Origin": "https://evil.example"})
        self.assertEqual(403, status)

    def test_status_command(self):
        self.operator.asked([ONE])
        wait_until(lambda: sum(one["shares"] > 0 for one in self.relayer.status()["nodes"]) == 4, 60, "the signatures of all nodes")
        urls = [self.relayer.health_url, self.sidecars[2].health_url]
        for url in urls:
            self.assertIn("<!doctype html>", http_json.request("GET", url + "/")[1].lower())
        command = self.run_.start("status", [program("holdfast"), "stakewise", "status", "--url", ",".join(urls)])
        self.assertEqual(0, command.wait(30), command.printed())
        for expected in ("READY  hoodi, block", VAULT, "4 of home", "node 3 of home, with 3 key shares"):
            self.assertIn(expected, command.printed())

    @unittest.skipUnless(browser.find(), "no browser: install chromium, or name one in HOLDFAST_CHROMIUM")
    def test_status_pages_are_accessible(self):
        clock.sleep(30)
        with Gateway() as gateway, contextlib.closing(browser.Browser(self.run_)) as tab:
            check_page(self, tab, gateway.expose(self.relayer.health_url), "Ready to register validators", "Pending registrations", "Cluster nodes")
            check_page(self, tab, gateway.expose(self.sidecars[0].health_url), "Ready to sign for the vault", "Relayers")


class InATerminal(Case):
    simulated = False

    def test_watched_in_a_terminal(self):
        """The status is redrawn in place, and survives a restart of the relayer."""
        self.start_relayer()
        terminal = Terminal([program("holdfast"), "stakewise", "status", "--watch", "--url", self.relayer.health_url])
        self.addCleanup(terminal.process.kill)

        def first_line(word):
            return wait_until(lambda: next((line for line in terminal.picture()[:1] if word in line), None), 60, f"{word} on the screen")

        self.assertIn("relayer " + self.relayer.health_url, first_line("  READY  "))
        self.relayer.process.kill()
        first_line("NO RESPONSE")
        self.relayer.start()
        first_line("  READY  ")
        terminal.resize(4, 30)
        wait_until(lambda: len(terminal.picture()) == 3 and max(map(len, terminal.picture())) <= 30, 60, "a small picture in a small window")
        self.assertEqual(1, terminal.shown.count("\x1b[2J"))  # the screen is cleared only once, so it does not flicker
        self.assertEqual(-signal.SIGINT, terminal.end())


class Kills(Case):
    validators = 8

    def test_every_validator_is_registered_once(self):
        """The relayer is killed during each registration, while unrelated deposits change the validator index."""
        self.world.queue_seconds = 0
        self.start_relayer()
        ledger = Ledger(self.relayer.url)
        for node in (1, 2, 3, 4):
            self.sidecar(node, url=ledger.start_proxy())

        def register():
            """The operator tries again while the relayer is down or catching up."""
            try:
                return self.operator.register([ONE])
            except http_json.HttpError:
                return []
            except AssertionError as error:
                if "/register: 503" not in str(error):
                    raise
                return []

        def kill_after(submissions):
            deadline = clock.Deadline(60)
            while len(ledger.bodies) < submissions and not deadline.passed:
                clock.sleep(0.001)
            self.relayer.process.kill()
            self.relayer.start()

        for number, key in enumerate(self.cluster.keys):
            self.world.add_unrelated_deposit()
            self.world.queue_seconds = 0 if number < 4 else 600  # then the registered validators stay pending deposits
            steps = [lambda: wait_until(register, 120, "a registration"), functools.partial(kill_after, len(ledger.bodies) + number % 4)]
            self.assertEqual([key], self.run_.simulation.concurrently(lambda step: step(), steps)[0])
        wait_until(self.relayer.healthy, 60, "a healthy relayer")
        self.assertEqual([], self.operator.register([ONE]))
        self.assertEqual(([], []), (ledger.lost, ledger.refused))


class Repeats(Case):
    """First-generation sidecars resubmit the same partial signatures until there are enough, and operators poll every second."""

    validators = 2

    def test_repeated_requests_cause_no_write(self):
        run, cluster, world = self.run_, self.cluster, self.world
        relayer = Relayer(run, world, cluster).start()
        wait_until(relayer.healthy, 30, "a healthy relayer")
        ledger = Ledger(relayer.url)
        world.still = world.head()  # the chain's progress is written, too

        def ask():
            return http_json.post(relayer.operator_url + "/validators", {"public_keys": cluster.keys})

        self.assertFalse(ask()["ready"])
        Sidecar(run, [ledger.start_proxy()], cluster, 1, "--beacon-nodes", world.url, "--relayer-api", "1").start()
        submission = wait_until(lambda: ledger.bodies, 60, "a node's exits")[0]

        def written():
            files = [run.path("relayer/" + name) for name in ("relayer.db", "relayer.db-wal")]
            return [subprocess.run(["sha256sum", file], capture_output=True, check=True).stdout for file in files]

        ask()
        before = written()
        for _ in range(100):
            self.assertEqual({}, http_json.post(relayer.url + "/exit-signature", submission))
            self.assertFalse(ask()["ready"])
        self.assertEqual(before, written())
        ready = [one["share_indexes_ready"] for one in http_json.get(relayer.url + "/exits")["exits"]]
        self.assertEqual([[1], [1]], ready)
        Sidecar(run, [relayer.url], cluster, 2, "--beacon-nodes", world.url, "--relayer-api", "1").start()
        wait_until(lambda: written() != before, 60, "a write for the new signatures")


class FirstGeneration(Case):
    """Operators that have keys and deposit signatures themselves, and sidecars that sign exits only; over TLS."""

    simulated = False
    validators = 2

    def test_exits(self):
        run, cluster, world = self.run_, self.cluster, self.world
        run_program([program("holdfast"), "distributed", "create", "--dir", run.path("other"), "--validators", 1, "--chain", "hoodi",
                     "--compounding", "--fee-recipient", cluster.vault, "--withdrawal", cluster.vault], 60, check=True)
        with open(run.path("other/node0/deposit-data.json"), encoding="utf-8") as file:
            valid = json.load(file)[0]
        world.deposit("0x" + valid["pubkey"], signature="0x" + valid["signature"])
        world.add_unrelated_deposit()  # its signature is invalid, so it creates no validator
        certificate, key = run.path("server.pem"), run.path("server.key")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "2",
                        "-subj", "/CN=relayer", "-addext", "subjectAltName=IP:127.0.0.1", "-out", certificate, "-keyout", key],
                       capture_output=True, check=True)
        relayer = Relayer(run, world, cluster, "--server-certificate", certificate, "--server-key", key).start()
        wait_until(relayer.healthy, 30, "a healthy relayer")
        for node in (1, 2, 4):
            Sidecar(run, [relayer.url], cluster, node, "--beacon-nodes", world.url, "--relayer-api", "1", "--relayer-ca", certificate).start()
        trusting = urllib.request.build_opener(urllib.request.ProxyHandler({}),
                                               urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=certificate)))

        def ask(path):
            with trusting.open(relayer.url + path, timeout=10) as response:
                return json.loads(response.read())

        def ready():
            response = http_json.post(relayer.operator_url + "/validators", {"public_keys": cluster.keys})
            return response if response["ready"] else None

        response = wait_until(ready, 60, "exits")
        self.assertEqual(cluster.keys, [one["public_key"] for one in response["validators"]])
        self.assertEqual(5, len(response["validators"][0]["oracles_exit_signature_shares"]["encrypted_exit_signatures"]))
        exits = ask("/exits")["exits"]
        self.assertEqual([FIRST_INDEX + 1, FIRST_INDEX + 2], [one["validator_index"] for one in exits])
        self.assertTrue(all(one["is_exit_signature_ready"] for one in exits))


class Checks(Case):
    def test_check_and_tokens(self):
        run, cluster, world = self.run_, self.cluster, self.world
        secret = secrets.token_hex(32)
        with open(run.path("jwt.hex"), "w", encoding="utf-8") as file:
            file.write(secret + "\n")
        relayer = Relayer(run, world, cluster, "--operator-token", run.path("jwt.hex"), operator_listener=False)
        check = relayer.check()
        self.assertEqual(0, check.wait(60), check.printed())
        self.assertIn("3 of 5 can recover an exit signature", check.printed())
        relayer.start()
        operator = Operator(world, relayer.url, secret)
        wait_until(relayer.healthy, 30, "a healthy relayer")
        body = {"vault": VAULT, "validators_start_index": 1, "amounts": [ONE], "validator_type": "0x01"}
        for headers, why in (({}, "Missing bearer token"), (operator.token(age=100), "Stale token"),
                             ({"Authorization": "Bearer a.b.c"}, "Invalid token")):
            status, text = http_json.request("POST", relayer.url + "/register", body, headers=headers)
            self.assertEqual((401, why), (status, json.loads(text)["detail"]))
        status, _ = http_json.request("POST", relayer.operator_url + "/validators", {"public_keys": cluster.keys})
        self.assertEqual(401, status)
        self.assertEqual([], operator.asked([ONE])["validators"])  # no sidecar runs
        self.assertIn("missing from home: node 1, 2, 3, 4", relayer.process.log())
        relayer.process.stop()
        world.manager = "0x" + "22" * 20
        check = relayer.check()
        self.assertEqual(1, check.wait(60))
        self.assertIn("has the validators manager 0x2222", check.printed())

    def test_check_compares_the_fee_recipient_and_ignores_other_owners(self):
        owner, folder = "0x" + "33" * 20, self.run_.path("mixed")
        self.world.accounts.add(owner)
        self.holdfast("distributed", "create", "--dir", folder, "--validators", 2, "--chain", "hoodi", "--fee-recipient", self.world.escrow,
                      "--withdrawal", f"{VAULT},{owner}")
        relayer = Relayer(self.run_, self.world, self.cluster, keys=("--cluster-lock", folder + "/node0/cluster-lock.json"))
        check = relayer.check()
        self.assertEqual(0, check.wait(60), check.printed())
        self.world.escrow = "0x" + "66" * 20
        check = relayer.check()
        self.assertEqual(1, check.wait(60))
        self.assertIn(f"MEV escrow {self.world.escrow}, but 1 validator has another", check.printed())

    def assert_not_ready(self, problem: str) -> None:
        relayer = Relayer(self.run_, self.world, self.cluster).start()
        wait_until(lambda: problem in http_json.request("GET", relayer.health_url + "/healthz")[1], 30, problem)
        self.assertFalse(relayer.healthy())
        self.assertRegex(self.holdfast("stakewise", "status", "--url", relayer.health_url), f"(?s)NOT READY.*{problem}")
        self.assertIn(problem, http_json.request("GET", relayer.health_url + "/")[1])
        self.assertIn("holdfast_relayer_ready 0", http_json.request("GET", relayer.health_url + "/metrics")[1])

    def test_a_relayer_is_not_ready_with_another_fee_recipient(self) -> None:
        self.world.escrow = "0x" + "66" * 20
        self.assert_not_ready("MEV escrow " + self.world.escrow)

    def test_a_relayer_is_not_ready_without_a_vault(self) -> None:
        self.world.accounts.add(VAULT)
        self.assert_not_ready("is not a vault")

    def test_a_sidecar_without_beacon_nodes(self):
        """It could not refuse a relayer that asks for the exit of an active validator, so it does not start."""
        run, cluster, world = self.run_, self.cluster, self.world
        relayer = Relayer(run, world, cluster).start()
        check = Sidecar(run, [relayer.url], cluster, 2).check()
        self.assertEqual(2, check.wait(60), check.printed())
        self.assertIn("beacon-nodes", check.printed())
        check = Sidecar(run, [relayer.url], cluster, 2, "--beacon-nodes", world.url).check()
        self.assertEqual(0, check.wait(60), check.printed())
