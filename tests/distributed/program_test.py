"""The pair's programs contain no other product, and become holdfast-dv-node when they get its options. Only that program checks
those options, so its messages show that it ran, and with which values."""
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import time
import unittest

from harness.cluster import program

PAIR = ("holdfast-primary", "holdfast-secondary")
OTHER_PRODUCTS = re.compile(r"distributed|stakewise|validator_api|qbft|charon|lagrange", re.IGNORECASE)
NO_FOLDER = "dv-node-dir: /missing/node0 does not exist"


def run(*argv, stdin=""):
    done = subprocess.run([str(word) for word in argv], input=stdin, capture_output=True, text=True, check=False)
    return done.returncode, done.stdout + done.stderr


def symbols_of_other_products(name):
    listed = subprocess.run(["nm", "--demangle", program(name)], capture_output=True, text=True, check=True).stdout
    return [line for line in listed.splitlines() if OTHER_PRODUCTS.search(line)]


class DvNodeProgram(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_the_pair_has_no_symbol_of_another_product(self):
        self.assertNotEqual([], symbols_of_other_products("holdfast-dv-node"))
        for name in PAIR:
            self.assertEqual([], symbols_of_other_products(name)[:10], name)

    def test_each_option_starts_it_in_the_same_role(self):
        for name in PAIR:
            for option, message in (("--dv-node-dir=/missing/node0", NO_FOLDER),
                                    ("--clients-listen=127.0.0.1:3600", "clients-listen: is only for a DV node"),
                                    ("--stakewise-relayer=http://127.0.0.1:1", "stakewise-relayer: is only for a node with shares"),
                                    ("--stakewise-lock=lock.json", "stakewise-relayer: is required"),
                                    ("--stakewise-relayer-ca=ca.pem", "stakewise-relayer: is required")):
                with self.subTest(program=name, option=option):
                    code, text = run(program(name), option)
                    self.assertEqual(2, code, text)
                    self.assertIn(message, text)
                    self.assertIn("cluster: is required", text)
                    self.assertIn(name, text)
                    self.assertEqual(name == "holdfast-secondary", "primary: is required" in text, text)

    def test_a_configuration_reaches_it_from_a_file_or_a_pipe(self):
        config = 'dv-node-dir = "/missing/node0"\ncluster = "/missing/cluster.toml"\nbeacon-nodes = ["http://127.0.0.1:1"]\n'
        (self.folder / "node.toml").write_text(config)
        from_file = run(program("holdfast-primary"), "--config", self.folder / "node.toml")
        self.assertIn(NO_FOLDER, from_file[1])
        self.assertEqual(from_file, run(program("holdfast-primary"), "--config", "/dev/stdin", stdin=config))
        self.assertEqual(from_file, run(program("holdfast-primary"), "--config=/dev/stdin", stdin=config))
        former_key = config.replace("dv-node-dir", "cluster-node")
        self.assertEqual(from_file, run(program("holdfast-primary"), "--check", "--config", "/dev/stdin", stdin=former_key))

    def test_a_mistake_in_a_piped_configuration_is_reported(self):
        flags = ["--dv-node-dir=/missing/node0", "--cluster=/missing/cluster.toml", "--beacon-nodes=http://127.0.0.1:1"]
        for config, message in (('fee-recipent = "0x"\n', "'fee-recipent' is not a configuration key"),
                                ("graffiti = hello\n", "/dev/stdin is not valid TOML"),
                                ("# nothing\n", NO_FOLDER)):
            with self.subTest(config):
                code, text = run(program("holdfast-primary"), *flags, "--config", "/dev/stdin", stdin=config)
                self.assertEqual(2, code)
                self.assertIn(message, text)

    def test_a_pipe_of_settings_is_read_once(self):
        _, text = run(program("holdfast-primary"), "--distributed", "--proposer-settings", "/dev/stdin",
                      stdin='{"default_config": {"fee_recipient": "0x12"}}')
        self.assertRegex(text, "proposer-settings: .*fee_recipient")

    def test_the_process_keeps_its_id_name_and_arguments(self):
        waits_at = self.folder / "settings"
        os.mkfifo(waits_at)
        argv = ["holdfast-secondary", "--distributed", "--proposer-settings", str(waits_at)]
        with subprocess.Popen([program(argv[0]), *argv[1:]], stderr=subprocess.DEVNULL) as process:
            writer = None
            while writer is None:
                self.assertIsNone(process.poll())
                try:
                    writer = os.open(waits_at, os.O_WRONLY | os.O_NONBLOCK)
                except OSError:
                    time.sleep(0.01)
            seen = pathlib.Path(f"/proc/{process.pid}")
            name, arguments = (seen / "comm").read_text().strip(), (seen / "cmdline").read_text().split("\0")[:-1]
            os.close(writer)
        self.assertEqual((argv[0][:15], argv), (name, arguments))

    def test_without_it_the_start_fails_and_may_be_repeated(self):
        (self.folder / "bin").mkdir()
        (self.folder / "lib").symlink_to(pathlib.Path(program("holdfast-primary")).parents[1] / "lib")
        alone = shutil.copy(program("holdfast-primary"), self.folder / "bin")
        code, text = run(alone, "--distributed")
        self.assertEqual(1, code, text)
        self.assertIn(f"cannot run {self.folder.resolve()}/bin/holdfast-dv-node", text)

    def test_it_is_not_started_directly(self):
        code, text = run(program("holdfast-dv-node"), "--distributed")
        self.assertEqual(2, code)
        self.assertIn("run holdfast-primary or holdfast-secondary", text)
