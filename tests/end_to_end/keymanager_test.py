"""Keys are imported and deleted through the Keymanager API while a pair, connected over mutual TLS, performs its duties."""
import json
import os
import pathlib
import shutil

from harness import http_json
from harness.cluster import Primary, TlsCluster, program
from harness.pair import ARMED, Secondary
from harness.processes import free_port, free_ports, run_program, wait_until
from harness.rig import NO_DETECTION, SETTLE_SLOTS, TIMEOUT, RigTest
from harness.scrypt_keystores import backup_password

LATER = 3  # number of keys imported through the API
FEE_RECIPIENT = "0x8943545177806ed17b9f23f0a21ee5948ecaa776"


class Other:
    """The cluster file on the secondary's machine."""

    def __init__(self, cluster):
        self.file = cluster.path("secondary", "cluster.toml")


class Keymanager(RigTest):
    nodes = 2
    validators = 32
    members = 0  # they use TLS

    def start_instances(self):
        self.cluster = TlsCluster(self.run_, "home", self.chain, free_ports(4)).start()
        self.later = [self.take(self.keystores) for _ in range(LATER)]
        self.ports = {name: free_port() for name in ("primary", "secondary")}
        pathlib.Path(self.run_.path("secret")).write_text("5" * 64)
        self.primary = Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, self.options("primary"), control=True)
        self.secondary = Secondary(self.run_, self.chain.nodes, self.keystores, Other(self.cluster),
                                  f"https://127.0.0.1:{self.primary.control_port}", self.options("secondary")).start()
        self.primary.wait_ready()
        self.secondary.wait_state(ARMED, timeout=TIMEOUT)

    def options(self, name):
        return [*NO_DETECTION, "--fee-recipient", "0x" + "11" * 20, "--data-dir", self.make_directory(name + "-data"),
                "--keymanager-listen", f"127.0.0.1:{self.ports[name]}", "--first-pairing-secret-file", self.run_.path("secret")]

    @staticmethod
    def take(folder):
        """Removes a keystore and its password from the folder, and returns their contents."""
        name = min(name for name in os.listdir(folder) if name.endswith(".json"))
        texts = []
        for path in (os.path.join(folder, name), os.path.join(folder, name.removesuffix(".json") + ".txt")):
            with open(path, encoding="utf-8") as file:
                texts.append(file.read().strip())
            os.remove(path)
        return texts

    def ask(self, name, method, path, body=None, token=None, **more):
        """Calls an instance's Keymanager API and returns (status, document). `more` holds additional headers."""
        if token is None:
            with open(self.run_.path(name + "-data") + "/keymanager-token", encoding="ascii") as file:
                token = file.read().strip()
        status, text = http_json.request(method, f"http://127.0.0.1:{self.ports[name]}{path}", body, TIMEOUT,
                                         ({"Authorization": "Bearer " + token} if token else {}) | more)
        return status, json.loads(text) if text else None

    def listed(self, name):
        """Returns the keys that were imported through the API."""
        return {key["validating_pubkey"] for key in self.ask(name, "GET", "/eth/v1/keystores")[1]["data"] if not key["readonly"]}

    def keys(self):
        return ["0x" + json.loads(keystore)["pubkey"].removeprefix("0x") for keystore, _ in self.later]

    def epoch_after(self, slot):
        """Returns the reason for each missed attestation in the first full epoch after a slot."""
        first = self.chain.time.first_slot(self.chain.time.epoch_of(slot) + 1)
        missing = []
        for one in range(first, first + self.chain.time.slots_per_epoch):
            self.chain.time.wait_slot(one + SETTLE_SLOTS, 0.6)
            missing += self.chain.missed(one)
        return missing

    def test_authorization(self):
        self.assertEqual(401, self.ask("primary", "GET", "/eth/v1/keystores", token="")[0])
        self.assertEqual(403, self.ask("primary", "GET", "/eth/v1/keystores", token="NIL")[0])
        status, document = self.ask("primary", "GET", "/eth/v1/keystores")
        self.assertEqual((200, self.validators - LATER), (status, len(document["data"])))
        self.assertEqual((200, {"data": []}), self.ask("secondary", "GET", "/eth/v1/remotekeys"))
        # The headers that DAppNode's staking brain sends.
        self.assertEqual(200, self.ask("primary", "GET", "/eth/v1/keystores", Origin="http://brain.web3signer.dappnode", Host="validator.dappnode:3500")[0])

    def import_keys(self):
        """Imports the keys at the primary, waits until the secondary has them, and returns the request."""
        history = {"metadata": {"interchange_format_version": "5", "genesis_validators_root": self.chain.info["genesis_validators_root"]},
                   "data": [{"pubkey": self.keys()[0], "signed_blocks": [], "signed_attestations": []}]}
        body = {"keystores": [keystore for keystore, _ in self.later], "passwords": [password for _, password in self.later],
                "slashing_protection": json.dumps(history)}
        status, document = self.ask("primary", "POST", "/eth/v1/keystores", body)
        self.assertEqual((200, ["imported"] * LATER), (status, [one["status"] for one in document["data"]]), document)
        wait_until(lambda: self.listed("secondary") == set(self.keys()), TIMEOUT, "the secondary to have the keys")
        self.secondary.wait_state(ARMED, timeout=TIMEOUT)
        return body

    def test_imported_keys_attest(self):
        body = self.import_keys()
        body["slashing_protection"] = json.loads(body["slashing_protection"])  # as Stereum sends it
        self.assertEqual(["duplicate"] * LATER, [one["status"] for one in self.ask("primary", "POST", "/eth/v1/keystores", body)[1]["data"]])
        self.assertEqual([], self.epoch_after(self.chain.time.slot()), self.primary.process.last_lines(20))

    def test_settings_reach_the_other_instance(self):
        self.import_keys()
        path = f"/eth/v1/validator/{self.keys()[0]}/feerecipient"
        self.assertEqual(202, self.ask("secondary", "POST", path, {"ethaddress": FEE_RECIPIENT})[0])
        wait_until(lambda: self.ask("primary", "GET", path)[1]["data"]["ethaddress"] == FEE_RECIPIENT, TIMEOUT, "the primary to use the new address")
        self.secondary.wait_state(ARMED, timeout=TIMEOUT)
        self.assertEqual(413, self.ask("primary", "POST", path, {"list": [0] * 5000})[0])
        backup = self.run_.path("backup")
        self.holdfast("keys", "backup", *backup_password(self.run_.folder),
                      "--all", "--without-history", "--keystores", self.keystores, "--data-dir",
                      self.run_.path("primary-data"), "--to", backup)
        fee_recipients = {key["pubkey"]: key.get("fee_recipient") for key in self.holdfast_json("keys", "list", "--keystores", backup)["keys"]}
        self.assertEqual((self.validators, FEE_RECIPIENT), (len(fee_recipients), fee_recipients[self.keys()[0]]))
        self.assertEqual(204, self.ask("primary", "DELETE", path)[0])
        wait_until(lambda: self.ask("secondary", "GET", path)[1]["data"]["ethaddress"] == "0x" + "11" * 20, TIMEOUT,
                   "the secondary to revert to the default")

    def test_a_builder_config_reaches_the_other_instance_a_restart_and_a_backup(self):
        key = self.ask("primary", "GET", "/eth/v1/keystores")[1]["data"][0]["validating_pubkey"]
        path = f"/eth/v1/validator/{key}/builder_config"
        terms = {"min_bid": "7", "builder_boost_factor": "100"}
        entry = {"auth_data": "0x" + "ab" * 4096, "builder_pubkeys": [key] * 64, "max_execution_payment": str(2**64 - 1), **terms}
        config = {**terms, "builders": [{"url": f"https://{number}.example/" + "u" * 2000, **entry} for number in range(64)]}
        self.assertEqual(202, self.ask("secondary", "POST", path, config)[0])
        wait_until(lambda: self.ask("primary", "GET", path)[1]["data"] == config, TIMEOUT, "the primary to use the builders")
        self.secondary.kill()
        self.primary.kill()
        self.primary.start().wait_ready()
        self.assertTrue(self.ask("primary", "GET", path)[1]["data"] == config)
        backup = self.run_.path("backup")
        self.holdfast("keys", "backup", *backup_password(self.run_.folder),
                      "--all", "--without-history", "--keystores", self.keystores, "--data-dir",
                      self.run_.path("primary-data"), "--to", backup)
        origins = {one["pubkey"]: one["origins"] for one in self.holdfast_json("keys", "list", "--keystores", backup)["keys"]}
        self.assertEqual("key_folder", origins[key]["builder_config"])
        settings = pathlib.Path(self.run_.path("installation/etc/holdfast/primary.toml"))
        settings.parent.mkdir(parents=True)
        settings.write_text(f"control-socket = '{self.primary.socket}'\n")
        for switch, builders in (("off", []), ("on", config["builders"])):
            self.holdfast("set", "--builder", switch, "--validators", key, "--data-dir", settings.parents[2], code=3)
            self.assertTrue(self.ask("primary", "GET", path)[1]["data"]["builders"] == builders, switch)
        self.assertEqual(204, self.ask("primary", "DELETE", path)[0])
        self.assertEqual([], self.ask("primary", "GET", path)[1]["data"]["builders"])

    def test_the_chain_accepts_a_signed_exit(self):
        self.import_keys()
        self.chain.time.wait_slot(self.chain.time.first_slot(2) + 1)
        status, document = self.ask("primary", "POST", f"/eth/v1/validator/{self.keys()[1]}/voluntary_exit")
        self.assertEqual(200, status, document)
        published = http_json.request("POST", self.chain.nodes[0] + "/eth/v1/beacon/pool/voluntary_exits", document["data"])
        self.assertEqual(200, published[0], published)

    def test_an_exit_is_signed_before_the_imported_key_was_looked_up(self):
        self.chain.time.wait_slot(self.chain.time.first_slot(2) + 1)
        for node in range(len(self.chain.nodes)):
            self.chain.faults(node, path_latency_ms={"states/head/validators": 3000})
        self.import_keys()
        status, document = self.ask("primary", "POST", f"/eth/v1/validator/{self.keys()[1]}/voluntary_exit")
        self.assertEqual(200, status, document)

    def test_a_deleted_key_stops_attesting(self):
        self.import_keys()
        self.epoch_after(self.chain.time.slot())
        gone = self.keys()[0]
        status, document = self.ask("secondary", "DELETE", "/eth/v1/keystores", {"pubkeys": [gone]})
        self.assertEqual((200, [{"status": "deleted"}]), (status, document["data"]))
        history = json.loads(document["slashing_protection"])["data"]
        self.assertEqual([gone], [one["pubkey"] for one in history])
        self.assertTrue(history[0]["signed_attestations"], "the key has attested")
        left = set(self.keys()) - {gone}
        self.assertEqual([left, left], [self.listed("primary"), self.listed("secondary")])
        self.primary.kill()  # the key must stay deleted after a failover and a restart
        self.secondary.wait_state("on_duty", timeout=TIMEOUT)
        self.primary.start().wait_state("standby", timeout=TIMEOUT)
        missing = self.epoch_after(self.chain.time.slot())
        self.assertEqual(1, len(missing), missing)
        self.assertEqual([left, left], [self.listed("primary"), self.listed("secondary")])
        again = self.ask("primary", "DELETE", "/eth/v1/keystores", {"pubkeys": [gone]})[1]
        self.assertEqual("not_active", again["data"][0]["status"])

    def test_a_replaced_machine_gets_keystores_only_after_pairing(self):
        def check():
            return next(one for one in self.primary.status()["checks"] if one["name"] == "keymanager")

        def pair(name, *key):
            return run_program([program("holdfast"), "keys", "pair", *key, "--data-dir", self.run_.path(name + "-data")],
                               check=True).stdout.split()[-1]

        self.import_keys()
        self.assertEqual(200, self.ask("secondary", "DELETE", "/eth/v1/keystores", {"pubkeys": self.keys()[:1]})[0])
        self.assertTrue(check()["ok"], check())
        self.secondary.kill()
        shutil.rmtree(self.run_.path("secondary-data") + "/keymanager")
        self.secondary.start()
        wait_until(lambda: not check()["ok"], TIMEOUT, "the primary to refuse the same certificate with another pairing key")
        self.assertEqual(set(), self.listed("secondary"))
        pair("primary", pair("secondary"))
        # A change ends the secondary's pause after an error.
        in_folder = self.ask("secondary", "GET", "/eth/v1/keystores")[1]["data"][0]["validating_pubkey"]
        self.assertEqual(204, self.ask("secondary", "DELETE", f"/eth/v1/validator/{in_folder}/graffiti")[0])
        wait_until(lambda: self.listed("secondary") == set(self.keys()[1:]), TIMEOUT, "the secondary to have the keys")
        wait_until(lambda: check()["ok"], TIMEOUT, "the check to recover")
