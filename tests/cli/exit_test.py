"""`holdfast exit` against the simulated chain: problems are reported before anything is signed, and the chain accepts the exits."""
import json
import os
import shutil

from harness import http_json
from harness.http_server import Handler, Server
from harness.processes import free_port, wait_until
from harness.rig import TIMEOUT, RigTest
from tool import holdfast, write_json


class DepositQueue(Handler):
    """Passes requests on to `server.node`, but returns `server.queue` as the pending deposits."""

    def do_GET(self):
        sent = self.read_body()
        if not self.path.endswith("/pending_deposits"):
            status, text = http_json.request(self.command, self.server.node + self.path, json.loads(sent) if sent else None)
        elif self.server.queue is None:
            status, text = 500, "{}"
        else:
            status, text = 200, json.dumps({"version": "electra", "execution_optimistic": False, "data": [
                {"pubkey": key, "withdrawal_credentials": "0x" + "00" * 32, "amount": "1", "signature": "0x" + "00" * 96, "slot": "1"}
                for key in self.server.queue]})
        self.respond(status, text, {"content-type": "application/json"})

    do_POST = do_GET


class Exit(RigTest):
    nodes = 1
    validators = 16
    sim_options = ("--keys", "0:12", "--attest-rest", "12:4")
    members = 0

    def start_instances(self):
        self.keys, self.node = self.keystores, self.chain.nodes[0]
        self.chain.time.wait_slot(self.chain.time.first_slot(2) + 1, 0.5)  # from epoch 2 on, all validators may exit

    def exit(self, *args, code=0, keys=None):
        return holdfast("exit", "--keystores", keys or self.keys, "--beacon-nodes", self.node, *args, code=code, stdin="")

    def status(self, index):
        url = f"{self.node}/eth/v1/beacon/states/head/validators?id={index}"
        return json.loads(http_json.request("GET", url)[1])["data"][0]["status"]

    def wait_status(self, index, status):
        wait_until(lambda: self.status(index) == status, TIMEOUT, f"validator {index} to be {status}")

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
        server = Server(DepositQueue)
        server.node = self.node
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
            http_json.post(f"{self.chain.admin}/{path}", {"validator": 4 if path == "withdraw" else 5})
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
        gone = f"http://127.0.0.1:{free_port()}"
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
