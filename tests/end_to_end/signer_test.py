"""Goal: several signers with the same keys are as safe as one, and tolerate the loss of a signer or a protector. Method: two signers and
four protectors, and a client that sends the requests of a validator client."""
import base64
import contextlib
import fcntl
import http.client
import json
import os
import re
import ssl
import unittest

from harness import browser, http_json
from harness.cluster import Primary
from harness.http_server import exposed
from harness.processes import wait_until
from harness.remote_signer import self_signed
from harness.rig import RigTest
from harness.signer import Client, Signer, fork_versions
from page_checks import check_page

KEYS = 16


class TwoSigners(RigTest):
    nodes = 1  # the chain only provides keys and the slot clock
    validators = KEYS
    mode = "shared"

    def start_instances(self):
        spec = http_json.get(self.chain.nodes[0] + "/eth/v1/config/spec")["data"]
        self.client = Client(spec["GLOAS_FORK_VERSION"], self.chain.info["genesis_validators_root"])
        self.versions = fork_versions(self.chain)
        self.first, self.second = (Signer(self.run_, name, self.keystores, self.cluster.file, "--fork-versions", self.versions).start()
                                   for name in ("first", "second"))
        self.keys = json.loads(self.first.ask("GET", "/api/v1/eth2/publicKeys")[1])
        self.time = self.chain.time

    def now(self):
        """Returns (slot, epoch), waiting for epoch 1 if necessary."""
        self.time.wait_slot(self.time.slots_per_epoch)
        slot = self.time.slot()
        return slot, self.time.epoch_of(slot)

    def new_epoch(self):
        """Waits for an epoch in which no key has attested."""
        epoch = self.now()[1] + 1
        self.time.wait_slot(self.time.first_slot(epoch))
        return self.time.first_slot(epoch), epoch

    def assert_signed(self, response):
        status, body = response
        self.assertEqual(200, status, body)
        self.assertRegex(body["signature"], r"^0x[0-9a-f]{192}$")
        return body["signature"]

    def sign_at_once(self, keys, request):
        return self.run_.simulation.concurrently(lambda key: self.assert_signed(self.first.sign(key, request)), keys)

    def reload(self):
        """Reloads the first signer's keys and returns the result."""
        self.assertEqual(202, self.first.ask("POST", "/reload")[0])
        return wait_until(lambda: next((state for state in [json.loads(self.first.ask("GET", "/reload")[1])]
                                        if state["status"] != "running"), None), 60, "the reload")

    def test_both_sign_the_same_attestation_and_neither_a_conflicting_one(self):
        slot, epoch = self.new_epoch()
        attestation = self.client.attestation(slot, epoch - 1, epoch, "aa")
        signatures = self.sign_at_once(self.keys, attestation)
        self.assertEqual(KEYS, len(set(signatures)))
        for key, signature in zip(self.keys, signatures):
            self.assertEqual(signature, self.assert_signed(self.second.sign(key, attestation)))
        other = self.client.attestation(slot, epoch - 1, epoch, "bb")
        for signer in (self.first, self.second):
            status, body = signer.sign(self.keys[0], other)
            self.assertEqual(412, status, body)
            self.assertIn(f"target epoch {epoch}", body["message"])
            self.assertEqual(body["message"], body["error"])
            self.assertIn('{result="refused",type="ATTESTATION"} 1', signer.metrics())
            self.assertIn(self.keys[0], signer.process.log())

    def test_one_block_for_a_slot(self):
        slot, _ = self.now()
        signature = self.assert_signed(self.first.sign(self.keys[1], self.client.block(slot, "aa")))
        self.assertEqual(signature, self.assert_signed(self.second.sign(self.keys[1], self.client.block(slot, "aa"))))
        status, body = self.second.sign(self.keys[1], self.client.block(slot, "bb"))
        self.assertEqual((412, True), (status, f"slot {slot}" in body["message"]), body)

    def test_accepted_request_and_response_formats(self):
        proof = self.client.selection_proof(99)
        path = f"/api/v1/eth2/sign/{self.keys[0].removeprefix('0x').upper()}"
        signature = self.assert_signed(self.first.sign(self.keys[0], proof))
        self.assertEqual((200, signature), self.first.ask("POST", path, proof, Accept="text/plain"))
        for variant in (path + "/", "/" + path):  # sent by clients whose signer URL ends with a slash
            self.assertEqual((200, signature), self.first.ask("POST", variant, proof, Accept="text/plain"))
        self.assertEqual((200, "OK"), self.first.ask("GET", "/upcheck"))
        self.assertEqual((200, "{}"), self.first.ask("GET", "/api/v1/eth2/highWatermark"))
        self.assertEqual(KEYS, len(self.keys))
        listed = json.loads(self.first.ask("GET", "/eth/v1/keystores")[1])["data"]
        self.assertEqual(self.keys, [one["validating_pubkey"] for one in listed])

    def test_wrong_requests_are_rejected(self):
        unknown = "0x" + "ab" * 48
        proof = self.client.selection_proof(99)
        self.assertEqual(404, self.first.sign(unknown, proof)[0])
        status, body = self.first.sign(self.keys[0], {**proof, "signingRoot": "0x" + "11" * 32})
        self.assertEqual((400, True), (status, str(proof["signingRoot"]) in body["message"]), body)
        self.assertEqual(400, self.first.sign(self.keys[0], {"type": "DEPOSIT"})[0])
        self.assertEqual(403, self.first.ask("GET", "/api/v1/eth2/publicKeys", Host="evil.example")[0])
        self.assertEqual(405, self.first.ask("GET", f"/api/v1/eth2/sign/{self.keys[0]}")[0])
        self.assertEqual(404, self.first.ask("POST", f"/api/v1/eth2/ext/sign/{self.keys[0]}", {})[0])
        page = {"Origin": "http://evil.example", "Content-Type": "text/plain"}
        self.assertEqual(415, self.first.ask("POST", f"/api/v1/eth2/sign/{self.keys[0]}", proof, **page)[0])

    def test_exits_are_logged_and_can_be_refused(self):
        request = {"type": "VOLUNTARY_EXIT", "voluntary_exit": {"epoch": "0", "validator_index": "3"},
                   "fork_info": self.client.selection_proof(1)["fork_info"]}
        self.assert_signed(self.first.sign(self.keys[3], request))
        self.first.process.wait_line(f"Signed a voluntary exit for {self.keys[3]}", 10)
        strict = Signer(self.run_, "strict", self.keystores, self.cluster.file, "--fork-versions",
                        self.versions, "--refuse-exits").start()
        self.assertEqual(412, strict.sign(self.keys[3], request)[0])
        strict.process.wait_line(f"Refused a voluntary exit for {self.keys[3]}", 10)
        self.assert_signed(strict.sign(self.keys[3], self.client.selection_proof(1)))

    def test_web_pages_reach_neither_reload_nor_a_protector(self):
        self.assertEqual(415, self.first.ask("POST", "/reload", origin="http://page.example")[0])
        with open(self.cluster.file, encoding="utf-8") as file:
            status = re.search(r"http://[\d.:]+", file.read())[0] + "/v1/status"
        self.assertEqual([200, 403, 403], [http_json.request("GET", status, None, 10, headers)[0]
                                           for headers in ({}, {"origin": "http://page.example"}, {"host": "page.example"})])

    def test_many_keys_with_one_request(self):
        slot, epoch = self.new_epoch()
        attestation = self.client.attestation(slot, epoch - 1, epoch, "cc")
        identifiers = [self.keys[3], "0x12", self.keys[2]]
        status, text = self.first.ask("POST", "/api/v1/eth2/sign", {"identifiers": identifiers, "signing_request": attestation})
        response = json.loads(text)
        self.assertEqual((200, identifiers), (status, [one["identifier"] for one in response]), text)
        self.assertEqual(404, response[1]["error"]["code"])
        for one in (response[0], response[2]):
            self.assertEqual(one["signature"], self.assert_signed(self.second.sign(one["identifier"], attestation)))

    def test_one_key_asked_for_many_times_at_once(self):
        """Two clients, or one that retries, send duplicates. Those that arrive while a request is in flight are batched."""
        slot, epoch = self.new_epoch()
        attestation = self.client.attestation(slot, epoch - 1, epoch, "dd")
        self.assertEqual(2, len(set(self.sign_at_once(self.keys[:2] * 16, attestation))))

    def test_its_folder_is_marked_as_in_use(self):
        folder = os.open(self.keystores, os.O_RDONLY)
        self.addCleanup(os.close, folder)
        self.assertRaises(BlockingIOError, fcntl.flock, folder, fcntl.LOCK_EX | fcntl.LOCK_NB)
        primary = Primary(self.run_, self.chain.nodes, self.keystores, self.make_cluster("pair"))
        self.assertEqual(1, primary.process.wait(60))
        self.assertIn("by a program of another cluster, in shared mode", primary.process.log())

    def test_keys_are_reloaded_on_request(self):
        done = self.reload()
        self.assertEqual(("completed", None), (done["status"], done["lastError"]))
        self.assert_signed(self.first.sign(self.keys[0], self.client.selection_proof(98)))

    def test_a_disabled_key_stops_signing(self):
        proof = self.client.selection_proof(96)
        settings = os.path.join(self.keystores, "settings.toml")
        for text, code, status in ((f'[keys."{self.keys[5]}"]\nenabled = false\n', 404, "completed"), ("[keys", 404, "failed"),
                                   ("", 404, "failed"), (None, 404, "failed"), ("[keys]", 200, "completed")):
            with open(settings, "w", encoding="ascii") as file:
                file.write(text or "")
            if text is None:
                os.remove(settings)
            self.assertEqual(status, self.reload()["status"])
            self.assertEqual(code, self.first.sign(self.keys[5], proof)[0], text)
            self.assertEqual(code == 200, self.keys[5] in self.first.ask("GET", "/api/v1/eth2/publicKeys")[1])

    def test_a_status_page_is_served(self):
        self.assert_signed(self.first.sign(self.keys[0], self.client.selection_proof(97)))
        self.assertEqual(404, self.first.sign("0x" + "ab" * 48, self.client.selection_proof(97))[0])
        status, page = http_json.request("GET", self.first.health_url + "/")
        self.assertEqual(200, status)
        for text in ("Signing normally", "4 of 4 available, 3 needed", "Failed requests", "unknown key"):
            self.assertIn(text, page)

    @unittest.skipUnless(browser.find(), "no browser: install chromium, or name one in HOLDFAST_CHROMIUM")
    def test_its_page_is_accessible(self):
        self.assert_signed(self.first.sign(self.keys[0], self.client.selection_proof(97)))
        with exposed(self.first.health_url) as url, contextlib.closing(browser.Browser(self.run_)) as tab:
            check_page(self, tab, url, "Signing normally", "Protectors", "Signed requests")

    def test_a_protector_and_a_signer_die(self):
        self.cluster.members[0].kill()
        slot, epoch = self.new_epoch()
        attestation = self.client.attestation(slot, epoch - 1, epoch, "dd")
        signature = self.assert_signed(self.first.sign(self.keys[0], attestation))
        self.first.process.kill()
        self.assertEqual(signature, self.assert_signed(self.second.sign(self.keys[0], attestation)))
        self.assert_signed(self.second.sign(self.keys[1], attestation))
        self.assertEqual(200, self.second.health()[0])

        slot, epoch = self.new_epoch()
        self.cluster.members[1].kill()
        status, body = self.second.sign(self.keys[0], self.client.attestation(slot, epoch - 1, epoch, "ee"))
        self.assertEqual((500, True), (status, "no quorum" in body["message"]), body)
        self.assert_signed(self.second.sign(self.keys[0], self.client.selection_proof(slot)))
        wait_until(lambda: self.second.health()[0] == 503, 30, "the signer to report the lost quorum")

        self.cluster.members[1].restart()
        wait_until(lambda: self.second.health()[0] == 200, 30, "the signer to be healthy again")
        self.assertEqual(0, self.second.process.stop())


class OverTls(RigTest):
    simulated = False
    nodes = members = quorum = 1
    validators = KEYS
    mode = "shared"

    def start_instances(self):
        pass

    def test_clients_authenticate(self):
        """By a certificate, as Lighthouse and Teku do, or by a password, as Prysm and Vero do."""
        run = self.run_
        server, client, unknown = (self_signed(run, name) for name in ("server", "client", "unknown"))
        users = run.path("users")
        with open(os.open(users, os.O_WRONLY | os.O_CREAT, 0o600), "w", encoding="ascii") as file:
            file.write("prysm:a:b\r\n")

        def ask(signer, certificate=None, password="prysm:"):
            """Returns the response status, or None if the connection fails."""
            context = ssl.create_default_context(cafile=server[0])
            if certificate:
                context.load_cert_chain(*certificate)
            connection = http.client.HTTPSConnection(signer.url.removeprefix("http://"), timeout=10, context=context)
            try:
                connection.request("GET", "/api/v1/eth2/publicKeys",
                                   headers={"Authorization": "Basic " + base64.b64encode(password.encode()).decode()})
                return connection.getresponse().status
            except OSError:
                return None
            finally:
                connection.close()

        tls = ["--fork-versions", fork_versions(self.chain), "--server-certificate", server[0], "--server-key", server[1]]
        by_certificate = Signer(run, "by-certificate", self.keystores, self.cluster.file, *tls, "--client-ca", client[0]).start()
        self.assertEqual([200, None, None], [ask(by_certificate, one) for one in (client, unknown, None)])
        by_password = Signer(run, "by-password", self.keystores, self.cluster.file, *tls, "--users", users).start()
        self.assertEqual([200, 401], [ask(by_password, password=one) for one in ("prysm:a:b", "prysm:a")])
