"""holdfast-sim as a real process. Nothing here depends on how long something takes."""
import json
import pathlib
import time
import unittest
import urllib.request
from unittest import mock

from harness import http_json
from harness.cluster import Chain, program
from harness.processes import SimulatedRun, run_program, wait_until
from harness.rig import TIMEOUT, RunTest

ONE_EPOCH = "--slot-ms 50 --block-ms 10 --genesis-delay-ms 0 --epochs 1 --json"


class Program(RunTest):
    simulated = False

    def sim(self, arguments, code=0):
        done = run_program([program("holdfast-sim"), *arguments.split()], TIMEOUT)
        self.assertEqual(done.returncode, code, arguments + done.stderr)
        return (done.stdout + done.stderr).splitlines()

    def test_it_runs_its_epochs_and_prints_the_score(self):
        start, score = map(json.loads, self.sim(ONE_EPOCH + " --attest-rest 0:48 --address 127.0.0.2 --seed 0x10"))
        self.assertEqual([url.rsplit(":", 1)[0] for url in (*start["nodes"], start["admin"])], 3 * ["http://127.0.0.2"] + ["http://127.0.0.1"])
        self.assertEqual((start["slots_per_epoch"], len(score["epochs"]), score["total"]["duties"], score["total"]["included"]), (8, 1, 16, 0))

    def test_usage_errors_and_help(self):
        for arguments in ("--nodes 0", "--preset holesky", "--not-upgraded 2:2", "--blob-schedule 3", "--attest-rest 60:10", "--keys x",
                          "--slot-ms 200 --block-ms 300", "--nonsense", "--profile mainnet --fork electra", "--makes prysm",
                          "--fork gloas --gloas-epoch 2", "--fork electra --gloas-epoch 2"):
            self.assertTrue(self.sim(arguments, 2), arguments)
        self.assertEqual(self.sim("-h"), self.sim("--help"))
        self.sim("--address 192.0.2.1 --nodes 1", 1)

    def test_keystores_are_readable_only_by_the_user(self):
        chain = Chain(self.run_, keystores=self.make_directory("keys"), keys="1:2")
        files = sorted(pathlib.Path(self.run_.path("keys")).iterdir())
        self.assertEqual([(file.name, file.stat().st_mode & 0o777) for file in files],
                         [(f"keystore-000{index}.{suffix}", 0o600) for index in (1, 2) for suffix in ("json", "txt")])
        validator = http_json.get(chain.nodes[0] + "/eth/v1/beacon/states/head/validators?id=2")["data"][0]["validator"]
        self.assertEqual("0x" + json.loads(files[2].read_text())["pubkey"], validator["pubkey"])

    def test_nodes_keep_their_ports_through_an_outage_and_a_restart(self):
        chain = Chain(self.run_, validators=8, genesis_delay_ms=3_600_000)
        url, port = chain.nodes[0] + "/eth/v1/beacon/genesis", chain.nodes[0].rsplit(":", 1)[1]
        self.assertEqual(len(set(chain.nodes)), 3)
        error, = self.sim("--admin-port " + port, 1)
        self.assertIn(port, error)
        chain.faults(0, down=True)
        with self.assertRaisesRegex(http_json.HttpError, "Connection refused"):
            http_json.get(url)
        chain.faults(0)
        self.assertEqual(int(http_json.get(url)["data"]["genesis_time"]), chain.time.genesis_time)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(chain.nodes[0] + "/eth/v1/events?topics=head", timeout=TIMEOUT) as events:
            chain.restart(0, 0)
            while events.fp.read1():  # until the node closes the stream
                pass
        wait_until(lambda: chain.status()["nodes"][0]["open"], TIMEOUT, "the node to listen again")
        http_json.get(url)


class VirtualTime(unittest.TestCase):
    def head_on(self, day: int) -> str:
        with mock.patch("harness.simulation.time", wraps=time) as calendar:
            calendar.time.return_value = day * 86400
            with SimulatedRun("date") as run:
                chain = Chain(run, nodes=1)
                chain.time.wait_slot(3)
                return http_json.get(chain.nodes[0] + "/eth/v1/beacon/blocks/2/root")["data"]["root"]

    def test_the_chain_starts_in_gloas_unless_a_fork_is_named_or_scheduled(self) -> None:
        for options, fork in {"": "gloas", "--fork gloas": "gloas", "--fork fulu": "fulu", "--gloas-epoch 2": "fulu", "--fulu-epoch 2": "electra",
                              "--profile mainnet --start-slot 15000000": "gloas",
                              "--profile mainnet --start-slot 15000000 --fork fulu": "fulu"}.items():
            with SimulatedRun("forks") as run:
                self.assertEqual(Chain(run, nodes=1, validators=8, preset=None, fork=None, options=options.split()).info["fork"], fork, options)

    def test_clients_without_a_release_support_a_chain_that_starts_in_gloas(self) -> None:
        for fork, options, expected in (("gloas", [], [True, True, False]), ("fulu", ["--gloas-epoch", 0], [False, False, False])):
            with SimulatedRun("clients") as run:
                chain = Chain(run, fork=fork, options=["--clients", "teku,grandine,teku/26.8.0", *options])
                statuses = [http_json.request("POST", node + "/eth/v1/validator/proposer_preferences", [])[0] for node in chain.nodes]
                self.assertEqual([status != 404 for status in statuses], expected, fork)

    def test_the_chain_is_the_same_on_every_day(self) -> None:
        self.assertEqual(self.head_on(20000), self.head_on(21000))
