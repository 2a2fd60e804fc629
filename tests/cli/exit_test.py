"""`holdfast exit` against the simulated chain: problems are reported before anything is signed, and the chain accepts the exits."""
import http.server
import json
import os
import shutil
import socket
import threading
import time
import unittest

from harness import http_json
from harness.cluster import program
from harness.processes import Run
from tool import holdfast, write_json

SLOT_MS = 250
SLOTS_PER_EPOCH = 8


class DepositQueue(http.server.BaseHTTPRequestHandler):
    """Passes requests on to `server.node`, but returns `server.queue` as the pending deposits."""

    def do_GET(self):
        sent = self.rfile.read(int(self.headers.get("content-length", 0)))
        if not self.path.endswith("/pending_deposits"):
            status, text = http_json.request(self.command, self.server.node + self.path, json.loads(sent) if sent else None)
        elif self.server.queue is None:
            status, text = 500, "{}"
        else:
            status, text = 200, json.dumps({"version": "electra", "execution_optimistic": False, "data": [
                {"pubkey": key, "withdrawal_credentials": "0x" + "00" * 32, "amount": "1", "signature": "0x" + "00" * 96, "slot": "1"}
                for key in self.server.queue]})
        self.send_response(status)
        self.send_header("content-type", "application/json")
        self.end_headers()
        self.wfile.write(text.encode())

    do_POST = do_GET

    def log_message(self, *_):
        pass


class Exit(unittest.TestCase):
    """The tests share one chain, and each uses its own validators."""

    @classmethod
    def setUpClass(cls):
        cls.run_ = Run("cli-exit")
        cls.addClassCleanup(cls.run_.end)
        cls.keys = cls.run_.path("keys")
        chain = cls.run_.start("chain", [program("holdfast-sim"), "--json", "--validators", "16", "--keys", "0:12", "--attest-rest",
                                         "12:4", "--write-keystores", cls.keys, "--slot-ms", SLOT_MS, "--block-ms", 40,
                                         "--genesis-delay-ms", "1000"])
        cls.chain = json.loads(chain.wait_line(r"^\{.*\}$").group())
        cls.node = cls.chain["nodes"][0]
        # Wait for epoch 2, from which all validators may exit.
        begun = cls.chain["genesis_time"] + (2 * SLOTS_PER_EPOCH + 1.5) * SLOT_MS / 1000
        time.sleep(max(0.0, begun - time.time()))

    def exit(self, *args, code=0, keys=None):
        return holdfast("exit", "--keystores", keys or self.keys, "--beacon-nodes", self.node, *args, code=code, stdin="")

    def status(self, index):
        url = f"{self.node}/eth/v1/beacon/states/head/validators?id={index}"
        return json.loads(http_json.request("GET", url)[1])["data"][0]["status"]

    def wait_status(self, index, status):
        end = time.time() + 20
        while self.status(index) != status and time.time() < end:
            time.sleep(SLOT_MS / 1000)
        self.assertEqual(self.status(index), status)

    def key(self, index):
        url = f"{self.node}/eth/v1/beacon/states/head/validators?id={index}"
        return json.loads(http_json.request("GET", url)[1])["data"][0]["validator"]["pubkey"]

    def test_by_key_and_by_index(self):
        self.assertIn("The exits of 2 of 2 validators were accepted", self.exit(self.key(0), 1, "--yes"))
        self.wait_status(0, "active_exiting")
        self.wait_status(1, "active_exiting")
        self.assertIn("There is nothing to do", self.exit(0, 1, "--yes"))

    def test_all_names_each_key_without_an_index(self):
        keys, folder = self.run_.path("with-queued"), self.run_.path("all-exits")
        os.mkdir(keys)
        for suffix in "json", "txt":
            shutil.copy(os.path.join(self.keys, f"keystore-0007.{suffix}"), keys)
        queued = "0x" + "ab" * 48
        with open(os.path.join(keys, "keystore-0007.json"), encoding="utf-8") as file:
            write_json(os.path.join(keys, "queued.json"), json.load(file) | {"pubkey": queued[2:]})
        server = http.server.HTTPServer(("127.0.0.1", 0), DepositQueue)
        server.node = self.node
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        for number, (queue, code, why) in enumerate((([queued], 3, "its deposit is in the queue"), ([], 0, "no deposit is known"),
                                                     (None, 3, "no beacon node returned the deposit queue"))):
            server.queue = queue
            output = holdfast("exit", "--all", "--yes", "--output", f"{folder}{number}/", "--keystores", keys, "--beacon-nodes",
                              f"http://127.0.0.1:{server.server_port}", code=code)
            self.assertIn(f"{queued}  {why}", output)
            self.assertEqual(os.listdir(f"{folder}{number}"), ["exit-7.json"])

    def test_print_and_publish(self):
        exits = json.loads(self.exit(2, 3, "--yes", "--print"))
        self.assertEqual([exit_["message"]["validator_index"] for exit_ in exits], ["2", "3"])
        self.assertEqual(self.status(2), "active_ongoing")
        file = write_json(self.run_.path("exits.json"), exits[0])
        self.assertIn("Nothing was done", self.exit("--publish", file, code=1))
        self.exit("--publish", file, "--yes")
        self.wait_status(2, "active_exiting")
        self.assertEqual(self.status(3), "active_ongoing")

    def test_a_folder_gets_one_file_for_each_exit(self):
        folder = self.run_.path("messages") + "/"
        output = self.exit(10, 11, "--yes", "--output", folder)
        self.assertIn("Nothing is published now", output)
        self.assertNotIn("cannot be undone", output)
        validator = json.loads(http_json.request("GET", f"{self.node}/eth/v1/beacon/states/head/validators?id=10")[1])["data"][0]
        self.assertRegex(output, rf"(?m)^10 .* 0x{validator['validator']['withdrawal_credentials'][-40:]} ")
        self.assertEqual(sorted(os.listdir(folder)), ["exit-10.json", "exit-11.json"])
        with open(folder + "exit-11.json", encoding="utf-8") as file:
            self.assertEqual(json.load(file)["message"]["validator_index"], "11")
        self.assertIn("exit-11.json already exists", self.exit(7, 11, "--yes", "--output", folder, code=1))
        self.assertEqual(len(os.listdir(folder)), 2)

    def test_one_ineligible_validator_blocks_all_exits(self):
        for path in ("withdraw", "slash"):
            http_json.post(f"{self.chain['admin']}/{path}", {"validator": 4 if path == "withdraw" else 5})
        for names, reason in (((4, 6), "has a pending partial withdrawal"), ((5, 6), "was slashed"),
                                ((6, 13), "no key in"), ((6, self.key(13)), "is not in"), ((6, "0x" + 96 * "a"), "is not in")):
            output = self.exit(*names, "--yes", code=1)
            self.assertIn(reason, output)
            self.assertIn("nothing was signed", output)
        self.assertIn("beacon nodes reject exits for a future epoch", self.exit(6, "--yes", "--epoch", 100000, code=2))
        self.assertEqual(self.status(6), "active_ongoing")

    def test_wrong_arguments_and_files(self):
        self.assertIn("'five' is not a validator", self.exit("five", code=2))
        self.assertIn("the file determines the validators", self.exit(7, "--publish", self.run_.path("none"), code=2))
        for text in ("", "{}", "[]", '{"message":{"epoch":1}}'):
            with open(self.run_.path("broken.json"), "w", encoding="utf-8") as file:
                file.write(text)
            self.assertIn("has no signed exit", self.exit("--publish", self.run_.path("broken.json"), "--yes", code=2))
        self.assertIn("already exists", self.exit(7, "--output", self.run_.path("broken.json"), code=2))
        self.assertIn("cannot read", self.exit(7, keys=self.run_.path("nowhere"), code=1))
        self.assertIn("beacon-nodes", holdfast("exit", 7, "--keystores", self.keys, code=2))

    def test_the_next_beacon_node_is_used_if_one_is_down(self):
        held = socket.socket()  # bound but not listening, so no other process can take the port
        self.addCleanup(held.close)
        held.bind(("127.0.0.1", 0))
        gone = f"http://127.0.0.1:{held.getsockname()[1]}"
        args = ("exit", 8, "--yes", "--keystores", self.keys, "--beacon-nodes", gone)
        self.assertIn("127.0.0.1", holdfast(*args, code=1))
        self.assertIn("The exits of 1 of 1 validator were accepted", holdfast(*args, "--beacon-nodes", self.node))

    def test_a_wrong_password_signs_nothing(self):
        password = self.run_.path("password")
        with open(password, "w", encoding="utf-8") as file:
            file.write("wrong")
        self.assertIn("wrong password", self.exit(9, "--yes", "--password-file", password, code=1))
        self.assertEqual(self.status(9), "active_ongoing")
        self.assertFalse(os.path.exists(self.run_.path("exit-9.json")))


if __name__ == "__main__":
    unittest.main()
