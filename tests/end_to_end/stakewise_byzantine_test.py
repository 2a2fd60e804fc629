"""Goal: a Byzantine node or relayer is refused and reported, honest nodes continue, and no exit signature leaks. Method: the relayer and
sidecars, with a proxy that tampers with their messages."""
import itertools
import json
import os
import secrets
import stat
import types

from harness import http_json
from harness.curve import Curve
from harness.processes import free_ports, wait_until
from harness.vault import ETHER, VAULT, Relayer
from harness.vault_ledger import Ledger, Tampering
from stakewise_keys_test import Case

ONE = 32 * ETHER
OTHER_ADDRESS = "0x" + "66" * 20
BLS12_381 = Curve(0x1A0111EA397FE69A4B1BA7B6434BACD764774B84F38512BF6730D2A0F6B0F6241EABFFFEB153FFFFB9FEFFFFFFFFAAAB, 4,
                  0x73EDA753299D7D483339D80809A1D80553BDA402FFFE5BFEFFFFFFFF00000001,
                  (0x17F1D3A73197D7942695638C4FA9AC0FC3688C4F9774B905A14E3A3F171BAC586C55E83FF97A1AEFFB3AF00ADB22C6BB,
                   0x08B3F481E3AAA0F1A09E30ED741D8AE4FCF5E095D5D00AF600DB18CB2C04B3EDD03CC744A2888AE40CAA232946C5E7E1))


def decompress(key):
    """Returns the curve point of a public key."""
    data, prime = bytes.fromhex(key[2:]), BLS12_381.prime
    x = int.from_bytes(bytes([data[0] & 31]) + data[1:], "big")
    y = pow(x**3 + BLS12_381.b, (prime + 1) // 4, prime)
    return x, y if (y > prime // 2) == bool(data[0] & 32) else prime - y


def compress(point):
    x, y = point
    data = x.to_bytes(48, "big")
    return "0x" + bytes([data[0] | 128 | 32 * (y > BLS12_381.prime // 2)]).hex() + data[1:].hex()


def with_forged_shares(body):
    """Replaces the public key shares with forged ones that also interpolate to the validator key. Only the sender's share is real."""
    def shares_of(one):
        own = next(share for share in one["public_key_shares"] if share["share_index"] == body["share_index"])
        known = {0: decompress(one["public_key"]), own["share_index"]: decompress(own["public_key_share"]), 1: BLS12_381.public(5)}

        def at(index):
            total = None
            for i, point in known.items():
                factor = 1
                for j in known.keys() - {i}:
                    factor = factor * (index - j) * pow(i - j, -1, BLS12_381.order) % BLS12_381.order
                total = BLS12_381.add(total, BLS12_381.times(point, factor))
            return compress(total)

        return [{"share_index": index, "public_key_share": at(index)} for index in range(1, 5)]

    return {**body, "shares": [{**one, "public_key_shares": shares_of(one)} for one in body["shares"]]} if "shares" in body else body


def random_bytes(body):
    invalid = "0x" + secrets.token_hex(96)
    return {**body, "shares": [{**one, "exit_signature": invalid, "deposit_signature": invalid} for one in body.get("shares", [])]}


class ByzantineNodes(Case):
    """One node submits invalid data before the others submit. It is reported, and the others' signatures are accepted."""
    simulated = False  # the forged shares are points of the real curve
    validators = 5

    def test_with_a_lock(self):
        self.tamper_and_register()

    def test_without_a_lock(self):
        keys = self.write("keys.txt", ",".join(self.cluster.keys))
        self.tamper_and_register("--public-keys", keys, "--vault", VAULT, "--threshold", "3")

    def tamper_and_register(self, *keys):
        self.start_relayer(keys=keys)
        honest, byzantine, tampering = Ledger(self.relayer.url), Ledger(self.relayer.url), Tampering()
        for ledger in (honest, byzantine):
            self.addCleanup(ledger.close)
        self.sidecar(4, url=byzantine.start_proxy(tampering))
        others = [self.sidecar(node, url=honest.start_proxy()) for node in (1, 2, 3)]
        other_key = self.cluster.keys[-1]
        asked = [""]

        def for_another_key(entry):
            asked[0] = entry["public_key"]
            return {**entry, "public_key": other_key}

        def as_asked(body):
            return {**body, "shares": [{**one, "public_key": asked[0]} for one in body.get("shares", [])]}

        attacks = [Tampering(listed=lambda entry: {**entry, "validator_index": entry["validator_index"] + 1000}),
                Tampering(brought=random_bytes),
                Tampering(listed=for_another_key, brought=as_asked),
                Tampering(brought=lambda body: {**body, "share_index": 1}),
                Tampering(brought=with_forged_shares)]
        for key, attack in zip(self.cluster.keys, attacks, strict=True):
            for sidecar in others:
                sidecar.process.pause()
            tampering.listed, tampering.brought = attack.listed, attack.brought
            wait_until(lambda key=key: self.responded(byzantine, key), 60, "a tampered submission", meanwhile=lambda: self.operator.asked([ONE]))
            for sidecar in others:
                sidecar.process.resume()
            self.assertEqual([key], wait_until(lambda: self.operator.register([ONE]), 60, "a registration"))
        self.assertEqual([], honest.refused)
        log, metrics = self.relayer.process.log(), self.relayer.metrics()
        wrong = {one["node"]: one["wrong_shares"] for one in self.relayer.status()["nodes"]}
        self.assertEqual([0, 0], [wrong[2], wrong[3]])
        self.assertGreaterEqual(wrong[4], 3 if not keys else 4)
        self.assertRegex(metrics, r'node="4",result="wrong"\} [1-9]')
        self.assertNotRegex(metrics, r'node="[23]",result="wrong"')
        self.assertRegex(log, "node 4 of .*: its exit signature")
        self.assertRegex(log, "node 4 of .*: its public key shares of .* differ" if keys else "node 1 of .* were made with the share of node 4")

    def responded(self, ledger, key):
        """Returns whether the relayer has responded to a submission for this validator."""
        taken = any(one["public_key"] == key for body in list(ledger.bodies) for one in body.get("shares", []))
        return taken or any(key[:8] in text for text in list(ledger.refused))


class Replays(Case):
    """Signatures for another request, for another validator or from another node are replayed."""
    validators = 2

    def test_only_invalid_replays_are_counted(self):
        self.start_relayer()
        ledger = Ledger(self.relayer.url)
        sidecars = [self.sidecar(node, url=ledger.start_proxy()) for node in (1, 2, 3, 4)]
        wait_until(lambda: len(self.operator.asked([ONE, ONE])["validators"]) == 2, 60, "signatures")

        def submitted(node):
            return next((body for body in ledger.bodies if body["share_index"] == node and "shares" in body), None)

        wait_until(lambda: submitted(1) and submitted(4), 60, "the submissions of two nodes")
        for sidecar in sidecars:
            sidecar.process.stop()
        for _ in range(10):  # more than are signed ahead
            self.world.add_unrelated_deposit()
        self.assertEqual([], self.operator.asked([ONE, ONE])["validators"])

        def submit(shares):
            return http_json.request("POST", self.relayer.url + "/signatures", {"share_index": 4, "shares": shares})[0]

        mine, others = submitted(4)["shares"], submitted(1)["shares"]
        self.assertEqual(200, submit(mine))  # late, but valid
        swapped = [mine[1] | {"public_key": mine[0]["public_key"]}, mine[0] | {"public_key": mine[1]["public_key"]}]
        for invalid in (swapped, others):
            self.assertEqual(422, submit(invalid))
        wrong = {one["node"]: one["wrong_shares"] for one in self.relayer.status()["nodes"]}
        self.assertEqual({1: 0, 2: 0, 3: 0, 4: 4}, wrong)


class MaliciousRelayer(Case):
    """The relayer requests signatures that would cost the vault a deposit or a validator."""
    validators = 2

    def test_gets_nothing(self):
        self.start_relayer()
        ledger, tampering = Ledger(self.relayer.url), Tampering()
        sidecar = self.sidecar(1, url=ledger.start_proxy(tampering))
        others = [self.sidecar(node) for node in (2, 3)]
        self.assert_registered()
        self.world.queue_seconds = 0
        active, new = self.cluster.keys
        for other in others:
            other.process.stop()

        def refusals():
            (relayer,) = json.loads(http_json.request("GET", sidecar.health_url + "/status")[1])["relayers"]
            return relayer.get("refused", {})

        def refused(why):
            return lambda: any(why in reason for reason in refusals())

        self.assertEqual({}, refusals())
        tampering.listed = lambda entry: {**entry, "vault": OTHER_ADDRESS}
        self.operator.asked([ONE])
        wait_until(refused("would belong to " + OTHER_ADDRESS), 60, "a refusal of a foreign vault")
        before = len(ledger.bodies)
        tampering.listed = lambda entry: {**entry, "public_key": active}
        wait_until(refused("it is already a validator"), 60, "a refusal of an exit")
        # The same request, among the exits that are signed in advance.
        count = sum(refusals().values())
        tampering.listed = lambda entry: {**entry, "public_key": active, "share_indexes_ready": [1],
                                      "exit_indexes": [{"validator_index": 100, "share_indexes_ready": []}]}
        wait_until(lambda: sum(refusals().values()) > count + 2, 60, "more refusals")
        self.assertEqual(before, len(ledger.bodies))
        self.assertFalse([one for body in ledger.bodies for one in body.get("shares", []) if one["public_key"] == new])
        self.assertRegex(http_json.request("GET", sidecar.health_url + "/metrics")[1], r"(?m)^holdfast_sidecar_refused\{.*\} [1-9]")
        self.assertIn(": it is already a validator", sidecar.process.log())
        tampering.listed = dict
        wait_until(lambda: len(ledger.bodies) > before, 60, "signatures for a valid request")


class Secrets(Case):
    """Anyone with a full exit signature can exit the validator, so it must not appear in any response or log."""

    def test_the_full_exit_signature_is_never_revealed(self):
        self.start_relayer("--log-level", "debug")
        ledger = Ledger(self.relayer.url)
        sidecars = [self.sidecar(node, "--log-level", "debug", url=ledger.start_proxy()) for node in (1, 2, 3, 4)]
        response = wait_until(lambda: self.operator.asked([ONE]), 60, "a response")
        response = wait_until(lambda: response if response["validators"] else self.operator.asked([ONE]), 60, "signatures")
        urls = [self.relayer.url + path for path in ("/info", "/validators", "/exits")]
        urls += [url + path for url in (self.relayer.health_url, *(one.health_url for one in sidecars))
                 for path in ("/", "/status", "/metrics", "/healthz")]
        responses = [json.dumps(response), *(http_json.request("GET", url)[1] for url in urls)]
        responses.append(http_json.request("POST", self.relayer.operator_url + "/validators", {"public_keys": self.cluster.keys})[1])
        wait_until(lambda: len([body for body in ledger.bodies if "exits" in body]) >= 3, 60, "exits that are signed ahead")
        for process in (*(one.process for one in sidecars), self.relayer.process):
            process.stop()
        logs = [process.printed() for process in self.run_.processes]
        responses += ledger.said
        for name in os.listdir(self.run_.path("relayer")):
            self.assertEqual(0, stat.S_IMODE(os.stat(self.run_.path("relayer/" + name)).st_mode) & 0o077, name)

        # BLS signatures are deterministic, so the same relayer can reveal the value to search for.
        self.start_relayer("--reveal-exit-signatures")
        shown = wait_until(lambda: self.operator.asked([ONE])["validators"], 60, "signatures")[0]
        self.assertTrue(any(shown["deposit_signature"] in text for text in responses))
        for text in itertools.chain(responses, logs):
            self.assertNotIn(shown["exit_signature"][2:], text.lower())
        shares = [one["exit_signature"][2:] for body in ledger.bodies for one in body.get("shares", []) + body.get("exits", [])]
        self.assertGreaterEqual(len(shares), 3)
        for text in logs:
            self.assertFalse([share for share in shares if share in text.lower()])


class DeadNodes(Case):
    def test_the_next_node_is_used_and_the_error_is_counted(self):
        dead = f"http://127.0.0.1:{free_ports(1)[0]}"
        relayer = Relayer(self.run_, types.SimpleNamespace(url=f"{dead},{self.world.url}"), self.cluster).start()
        wait_until(relayer.healthy, 30, "a healthy relayer")
        for what in ("execution", "beacon", "gateway"):
            self.assertRegex(relayer.metrics(), rf'(?m)^holdfast_relayer_node_errors_total\{{what="{what}"\}} [1-9]')
