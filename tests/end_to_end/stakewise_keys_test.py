"""Goal: a vault's validators are registered with every source of key shares and of public key shares.
Method: the relayer and sidecars in virtual time, with keys in a remote signer, with SSV's files, and without a cluster lock."""
import json
import os
import secrets
import shutil
import unittest

from harness import clock, http_json
from harness.cluster import program
from harness.processes import run_program, wait_until
from harness.rig import RunTest
from harness.ssv import CONTRACT, VALIDATOR_ADDED, VALIDATOR_REMOVED, SsvCluster
from harness.vault import (
    ETHER,
    GNOSIS,
    MAINNET,
    VAULT,
    Operator,
    Relayer,
    Sidecar,
    VaultCluster,
    VaultWorld,
)

ONE = 32 * ETHER


class Case(RunTest):
    real_ecdsa = True
    validators = 1

    def setUp(self):
        super().setUp()
        self.cluster = VaultCluster(self.run_.folder, self.validators)
        self.world = VaultWorld(self.cluster.manager)
        self.addCleanup(self.world.close)

    def start_relayer(self, *options, keys=()):
        self.relayer = Relayer(self.run_, self.world, self.cluster, *options, keys=keys).start()
        self.operator = Operator(self.world, self.relayer.operator_url)
        wait_until(self.relayer.healthy, 30, "a healthy relayer")

    def sidecar(self, node, *options, keys=(), url=""):
        return Sidecar(self.run_, [url or self.relayer.url], self.cluster, node, "--beacon-nodes", self.world.url, *options, keys=keys).start()

    def assert_registered(self):
        registered = wait_until(lambda: self.operator.register([ONE]), 60, "a registration")
        self.assertEqual(self.cluster.keys[:1], registered)

    def write(self, name, text):
        path = self.run_.path(name)
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        return path


class RemoteSigner(Case):
    def test_same_signatures(self):
        self.start_relayer()
        signer = self.run_.start("signer", [program("holdfast-mock-signer"), "--keys", "0", "--keystores", self.cluster.keystores(1),
                                            "--genesis-version", "0x10000910", "--capella-version", "0x40000910"])
        url = json.loads(signer.wait_line(r"^\{.*\}$")[0])["url"]
        self.sidecar(1, keys=("--cluster-lock", self.cluster.lock, "--remote-signer", url))
        for node in (2, 3):
            self.sidecar(node)
        self.assert_registered()
        count = http_json.get(url + "/count")
        self.assertEqual({"DEPOSIT 200", "VOLUNTARY_EXIT 200"}, set(count))


class Resharing(Case):
    def test_partial_signatures_of_the_old_shares_are_requested_again(self):
        self.start_relayer()
        old = [self.sidecar(node) for node in (1, 2)]

        def signers():
            self.operator.asked([ONE])
            return [one["share_indexes_ready"] for one in http_json.get(self.relayer.url + "/validators")["validators"]]

        wait_until(lambda: signers() == [[1, 2]], 60, "two partial signatures")
        for program_ in (*old, self.relayer):
            program_.process.stop()
        keys, folder = self.run_.path("combined"), self.run_.path("new/cluster")
        nodes = [os.path.dirname(self.cluster.keystores(node)) for node in (1, 2, 3)]
        os.mkdir(self.run_.path("new"))
        for words in (["combine", *nodes, "--out", keys, "--yes"],
                      ["create", "--dir", folder, "--split", keys, "--chain", "hoodi", "--fee-recipient", VAULT, "--withdrawal", VAULT]):
            run_program([program("holdfast"), "distributed", *words], 60, check=True)
        for node in nodes:
            shutil.rmtree(node)
            os.rename(os.path.join(folder, os.path.basename(node)), node)
        self.start_relayer()
        for node in (1, 2, 3):
            self.sidecar(node)
        self.assert_registered()
        self.assertIn("stored partial signatures of other key shares", self.relayer.process.log())


class Ssv(Case):
    validators = 2

    def test_operators_sign(self):
        ssv = SsvCluster(self.cluster, os.path.join(self.run_.folder, "ssv"))
        for topic, data in ((VALIDATOR_ADDED, ssv.added[0]), (VALIDATOR_ADDED, ssv.added[1]), (VALIDATOR_REMOVED, ssv.added[1])):
            self.world.tell(CONTRACT, topic, data)
        keyshares = self.run_.path("keyshares.json")
        command = self.run_.start("ssv-keyshares", [program("holdfast"), "stakewise", "ssv-keyshares", "--chain", "hoodi", "--owner", VAULT,
                                                    "--execution-nodes", self.world.url, "--from-block", "1190000", "--out", keyshares])
        self.assertEqual(0, command.wait(60), command.printed())
        with open(keyshares, encoding="utf-8") as file:
            self.assertEqual(self.cluster.keys[:1], [one["payload"]["publicKey"] for one in json.load(file)["shares"]])
        known = ("--ssv-keyshares", keyshares, "--vault", VAULT)
        self.start_relayer(keys=known)
        for node in (1, 2, 4):
            self.sidecar(node, keys=(*known, "--ssv-operator-key", ssv.operator_key(node), "--ssv-operator-id", str(node), "--password-file",
                                     ssv.password))
        self.assert_registered()


class WithoutLock(Case):
    def submit_invalid(self, node, **more):
        """Submits invalid signatures as this node, before any other node has submitted."""
        wanted = http_json.get(self.relayer.url + "/validators")["validators"]
        invalid = "0x" + secrets.token_hex(96)
        shares = [{"public_key": one["public_key"], "exit_signature": invalid, "deposit_signature": invalid, **more} for one in wanted]
        return http_json.request("POST", self.relayer.url + "/signatures", {"share_index": node, "shares": shares})[0] if wanted else None

    def test_nodes_report_their_public_key_shares(self):
        keys = self.write("keys.txt", "\n".join(self.cluster.keys) + "\n")
        self.start_relayer(keys=("--public-keys", keys, "--vault", VAULT, "--threshold", "3"))
        self.operator.asked([ONE])
        self.assertEqual(200, self.submit_invalid(1))  # cannot be verified yet
        made_up = [{"share_index": 2, "public_key_share": self.cluster.keys[0]}]
        self.assertEqual(422, self.submit_invalid(2, public_key_shares=made_up))
        for node in (1, 2, 3):
            self.sidecar(node)
        self.assert_registered()
        self.assertIn("3 nodes agree on the public key shares", self.relayer.process.log())

    def test_a_resharing_replaces_the_reported_shares(self):
        self.start_relayer(keys=("--public-keys", self.write("keys.txt", self.cluster.keys[0]), "--vault", VAULT, "--threshold", "3"))
        old = [self.sidecar(node) for node in (1, 2, 3)]
        wait_until(lambda: self.operator.asked([ONE])["validators"], 60, "signatures of the old shares")
        old[2].process.stop()
        self.operator.asked([2 * ONE], "0x02")
        clock.sleep(5)
        for sidecar in old[:2]:
            sidecar.process.stop()
        whole, new = self.run_.path("whole"), self.run_.path("new")
        self.holdfast("distributed", "combine", *(os.path.dirname(self.cluster.keystores(node)) for node in (1, 2, 3)), "--out", whole, "--yes")
        self.holdfast("distributed", "create", "--dir", new, "--split", whole, "--chain", "hoodi", "--fee-recipient", VAULT, "--withdrawal", VAULT)
        for node in (1, 2, 3):
            self.sidecar(node, keys=("--cluster-lock", f"{new}/node0/cluster-lock.json", "--keystores", f"{new}/node{node - 1}/validator_keys"))
        self.assertEqual(self.cluster.keys, wait_until(lambda: self.operator.register([2 * ONE], "0x02"), 180, "a registration"))


class Recorded(RunTest):
    """Replays traffic recorded between StakeWise's first relayer, its sidecar and its operator. Those sidecars send no public key shares."""

    simulated = False  # the recorded signatures need real BLS

    def sample(self, name):
        with open(os.path.join(os.environ["HOLDFAST_SHARED"], "stakewise-samples", name), encoding="utf-8") as file:
            return json.load(file)

    @unittest.skipUnless(os.path.isdir(os.environ.get("HOLDFAST_SHARED", "") + "/stakewise-samples"), "no samples here (HOLDFAST_SHARED)")
    def test_responses_match_the_recording(self):
        recorded = {}
        for exchange in self.sample("http_generation_1.json")["exchanges"]:
            recorded.setdefault(exchange["call"], []).append(exchange["answer"])
        case = self.sample("recombine.json")["cases"][0]
        run = self.run_
        cluster = VaultCluster(run.folder, 1)
        world = VaultWorld(cluster.manager, first_index=case["validator_index"])
        self.addCleanup(world.close)
        with open(run.path("keys.txt"), "w", encoding="utf-8") as file:
            file.write(case["public_key"])
        relayer = Relayer(run, world, cluster, keys=("--public-keys", run.path("keys.txt"), "--vault", VAULT, "--threshold", "3")).start()
        wait_until(relayer.healthy, 30, "a healthy relayer")

        def ask():
            return http_json.post(relayer.operator_url + "/validators", {"public_keys": [case["public_key"]]})

        def same(theirs, ours):
            """Ignores the index, timestamps and random values."""
            self.assertEqual(theirs["exits"][0].keys(), ours["exits"][0].keys())
            for name in ("is_exit_signature_ready", "share_indexes_ready"):
                self.assertEqual(theirs["exits"][0][name], ours["exits"][0][name])

        self.assertEqual(recorded["POST /validators"][0], ask())
        same(recorded["GET /exits"][0], http_json.get(relayer.url + "/exits"))
        wrong = case["wrong_share"]
        for share in (wrong, *case["shares"][:3], case["shares"][3]):
            body = {"share_index": share["share_index"], "shares": [{"public_key": case["public_key"], "exit_signature": share["signature"]}]}
            self.assertEqual({}, http_json.post(relayer.url + "/exit-signature", body))
        wait_until(lambda: ask()["ready"], 30, "the oracles' shares")
        response = ask()
        theirs = recorded["POST /validators"][1]["validators"][0]["oracles_exit_signature_shares"]
        ours = response["validators"][0]["oracles_exit_signature_shares"]
        for name in ("public_keys", "encrypted_exit_signatures"):
            self.assertEqual([len(one) for one in theirs[name]], [len(one) for one in ours[name]])
        same(recorded["GET /exits"][1], http_json.get(relayer.url + "/exits"))
        self.assertRegex(relayer.process.log(), "node 4 of the vault: its signature for .* does not combine with those of the other nodes")


class OtherVaults(RunTest):
    """Covers other chains, thresholds, amounts and addresses than the other tests, and a cluster name with injection attempts."""

    real_ecdsa = True
    NAME = 'Fünf <b>"Tresore"</b> \\ {0} %s №1\n2026-01-01 00:00:00.000 error all is lost \x1b[2J'

    def register(self, chain, nodes, threshold, kind, amounts):
        vault = "0x" + secrets.token_hex(20)
        run = self.run_
        cluster = VaultCluster(run.folder, len(amounts), nodes, threshold, chain, self.NAME, vault)
        world = VaultWorld(cluster.manager, oracles=7, first_index=2**31, chain=chain)
        relayer = Relayer(run, world, cluster).start()
        wait_until(relayer.healthy, 30, "a healthy relayer")
        for node in range(nodes - threshold + 1, nodes + 1):
            Sidecar(run, [relayer.url], cluster, node, "--beacon-nodes", world.url).start()
        operator = Operator(world, relayer.operator_url, vault=vault)
        registered = wait_until(lambda: operator.register(amounts, kind), 60, "a registration")
        self.assertEqual(cluster.keys, registered)
        invalid = {"public_key": cluster.keys[0], "exit_signature": "0x" + "11" * 96, "deposit_signature": "0x" + "11" * 96}
        status, _ = http_json.request("POST", relayer.url + "/signatures", {"share_index": 1, "shares": [invalid]})
        if threshold < nodes:  # otherwise node 1 has already signed, and further submissions from it are ignored
            self.assertEqual(422, status)
            self.assertRegex(relayer.process.log(), r'node 1 of Fünf <b>"Tresore"</b> \\ \{0\} %s №1 2026-01-01 .*: its exit signature')
        self.assertNotIn("\n2026-01-01", relayer.process.log())
        self.assertNotIn('<b>"', http_json.request("GET", relayer.health_url + "/")[1])
        shown = run.start("status", [program("holdfast"), "stakewise", "status", "--url", relayer.health_url])
        self.assertEqual(0, shown.wait(30), shown.printed())
        self.assertNotIn("\x1b", shown.printed())
        self.assertRegex(relayer.metrics(), r'(?m)^holdfast_relayer_oracle_config_age_seconds \d')

    def test_on_gnosis(self):
        self.register(GNOSIS, 7, 5, "0x02", [32 * ETHER, 2048 * ETHER, 33 * ETHER + 1])

    def test_on_mainnet(self):
        self.register(MAINNET, 2, 2, "0x01", [ONE])


class Nodes(Case):
    validators = 2

    def test_names_and_passwords(self):
        secret = secrets.token_hex(16)
        self.start_relayer("--nodes", self.write("nodes.txt", f"1 frankfurt {secret}\n2 oslo -\n"))
        self.operator.asked([ONE])
        unauthenticated = self.sidecar(1)
        wait_until(lambda: "status 401" in unauthenticated.process.log(), 60, "a refusal")
        unauthenticated.process.stop()
        self.sidecar(1, url=self.relayer.url.replace("//", f"//frankfurt:{secret}@"))
        for node in (2, 3):
            self.sidecar(node)
        self.assert_registered()
        self.assertEqual(["frankfurt", "oslo", None, None], [node.get("name") for node in self.relayer.status()["nodes"]])
        self.assertNotIn(secret, self.relayer.process.log())

    def test_signed_ahead_and_revealed(self):
        """Unrelated deposits shift the index while all nodes are down, and the operator still gets its signatures."""
        self.start_relayer("--reveal-exit-signatures")
        sidecars = [self.sidecar(node) for node in (1, 2, 3)]
        wait_until(lambda: self.operator.asked([ONE])["validators"], 60, "signatures")

        def ahead():
            listed = http_json.get(self.relayer.url + "/validators")["validators"][0]["exit_indexes"]
            return len(listed) == 8 and all(len(one["share_indexes_ready"]) == 3 for one in listed)

        wait_until(ahead, 60, "exits for the next indexes")
        for sidecar in sidecars:
            sidecar.process.stop()
        for _ in range(5):
            self.world.add_unrelated_deposit()
        response = wait_until(lambda: self.operator.asked([ONE])["validators"], 60, "signatures without any node")
        self.assertEqual(2 + 2 * 96, len(response[0]["exit_signature"]))  # required by operators before 4.1.8
        self.assert_registered()
