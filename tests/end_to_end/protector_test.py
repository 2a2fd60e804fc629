"""Protectors without a chain: restarts, restored and lost databases, --bootstrap and invalid starts."""
import contextlib
import os
import pathlib
import shutil
import socket
import sqlite3

from harness import clock, http_json
from harness.cluster import ChainTime, Cluster
from harness.faulty_disk import FaultyDisk
from harness.processes import free_port, wait_until
from harness.rig import SLOT_MS, TIMEOUT, RunTest

ROOT = "0x" + "99" * 32
KEY, HALTED_KEY = "0x" + "ab" * 48, "0x" + "cd" * 48
EPOCH = 100  # begins with the test


def database(member):
    return pathlib.Path(member.data, "protection.sqlite")


class ProtectorTest(RunTest):
    def make(self, count=4, quorum=3):
        self.time = ChainTime(clock.now() - EPOCH * 8 * SLOT_MS / 1000, SLOT_MS, 8)
        self.cluster = Cluster(self.run_, count, quorum, self.time, ROOT)
        return self.cluster.members

    def start(self, count=4, quorum=3):
        """The records are declared complete, so that past epochs are approved."""
        members = self.make(count, quorum)
        self.cluster.start()
        self.holdfast("protection", "complete", "--all", "--nothing-missing", "--cluster", self.cluster.file)
        return members

    def attest(self, member, target, root=1, generation=1, key=KEY, timeout=10):
        """The response body for one attestation."""
        message = {"pubkey": key, "signing_root": f"0x{root:064x}", "source_epoch": str(min(target, EPOCH) - 1), "target_epoch": str(target)}
        return http_json.request("POST", member.url + "/v1/attestations", {
            "cluster": member.status()["cluster"], "instance": "primary", "generation": str(generation), "genesis_validators_root": ROOT,
            "messages": [message]}, timeout)[1]

    def wait_state(self, member, state):
        member.ready()
        wait_until(lambda: member.status()["state"] == state, TIMEOUT, f"{member.name} to be {state}")

    def lose_disk(self, member):
        member.kill()
        shutil.rmtree(member.data)

    def assert_exits(self, member, code, text, *options):
        self.assertEqual(member.launch(options=options).process.wait(TIMEOUT), code, member.process.last_lines())
        self.assertIn(text, member.process.printed())


class Databases(ProtectorTest):
    def test_records_halts_and_generations_survive_sigterm_and_sigkill(self):
        member = self.start()[0]
        self.assertIn("approved", self.attest(member, 98))
        self.assertEqual(member.process.stop(), 0)
        member.restart()
        self.assertIn("refused", self.attest(member, 98, root=2))
        self.assertIn("repeated", self.attest(member, 98))
        self.assertIn("approved", self.attest(member, 99, generation=7))
        self.holdfast("protection", "halt", HALTED_KEY, "--cluster", self.cluster.file)
        member.kill()
        status = member.restart().status()
        self.assertEqual((status["generation"], status["holder"], int(status["halted"])), ("7", "primary", 1))
        self.assertRegex(self.attest(member, 100, generation=6), "refused.*another instance is on duty")
        self.assertRegex(self.attest(member, 100, generation=7, key=HALTED_KEY), "refused.*halted")

    def test_nothing_is_approved_while_the_database_is_moved_away(self):
        member, = self.start(1, 1)
        for source, target, state, health in ((database(member), self.run_.path("away"), "stalled", 503),
                                              (self.run_.path("away"), database(member), "voting", 200)):
            os.rename(source, target)
            self.wait_state(member, state)
            self.assertEqual(http_json.request("GET", member.url + "/healthz")[0], health)
            self.assertEqual('"approved"' in self.attest(member, 100), health == 200)

    def test_a_restored_backup_approves_nothing_until_it_has_rejoined(self):
        member, other, *_ = self.start()
        for one in (member, other):
            self.assertIn("approved", self.attest(one, 97))
        member.process.stop()
        shutil.copytree(member.data, self.run_.path("backup"))
        self.assertIn("approved", self.attest(member.restart(), 98))
        clock.sleep(5)  # its peers learn its position
        self.lose_disk(member)
        os.rename(self.run_.path("backup"), member.data)
        self.wait_state(member.launch(), "stale")
        self.assertRegex(self.attest(member, 98, root=2), "stale.*old copy.*--rejoin")
        self.assertIn('holdfast_protector_state{state="stale"} 1\n', http_json.request("GET", member.url + "/metrics")[1])
        self.assertIn(KEY, str(http_json.get(member.url + "/v1/interchange", headers={"holdfast-cluster": member.status()["cluster"]})))
        self.assertIn("has stopped approving", member.process.printed())
        self.assertEqual(http_json.request("GET", member.url + "/healthz")[0], 200)
        self.assertIn("approved", self.attest(other, 98, root=3))

        self.lose_disk(member)
        self.wait_state(member.launch(options=["--rejoin"]), "rejoining")
        status = member.status()
        floor = int(status["floor_target_epoch"])
        self.assertGreater(floor, EPOCH)
        self.assertEqual((status["position"].split(".")[0], status["generation"], int(status["validators"])), ("2", "1", 1))
        self.assertIn("refused", self.attest(member, 98, root=3))
        self.time.wait_slot(self.time.first_slot(floor + 1))
        self.assertIn("refused", self.attest(member, floor))
        self.assertIn("approved", self.attest(member, floor + 1))

    def test_init_on_a_lost_disk_is_detected(self):
        member = self.start()[0]
        self.attest(member, 98)
        clock.sleep(5)
        self.lose_disk(member)
        self.wait_state(member.launch(init=True), "stale")
        self.assertIn("--rejoin", self.attest(member, 98, root=2))

    def test_a_rejoin_waits_for_the_peers_and_stops_on_sigterm(self):
        member = self.make()[0].launch(options=["--rejoin"])
        member.process.wait_line("p2.*p3.*p4: ", TIMEOUT)
        self.assertIn("must expire first, which takes 24s", member.process.printed())
        self.assertEqual(http_json.request("GET", member.url + "/v1/status")[0], 503)
        self.assertEqual(member.process.stop(), 0)
        self.assertFalse(database(member).exists())

    def test_the_database_of_another_member_or_cluster_is_not_opened(self):
        first, second, *_ = self.make()
        first.launch(init=True).ready().process.stop()
        shutil.copytree(first.data, second.data)
        self.assert_exits(second, 2, "p1")
        file = pathlib.Path(self.cluster.file)
        file.write_text(file.read_text().replace("quorum = 3", "quorum = 4"))
        self.assert_exits(first, 2, "--change-cluster")
        self.assertEqual(first.launch(options=["--change-cluster"]).ready().process.stop(), 0)
        first.launch().ready()

    def test_a_single_protector_cannot_rejoin(self):
        self.assert_exits(self.make(1, 1)[0], 2, "a single protector", "--rejoin")


class Bootstrap(ProtectorTest):
    def bootstrap(self, *members, expect, options=()):
        for member in members:
            member.launch(options=["--bootstrap", *options])
        for member in members:
            member.process.wait_line(expect, TIMEOUT)

    def test_a_new_cluster_then_one_disk_lost_then_most(self):
        first, second, third = self.make(3, 2)
        self.bootstrap(first, second, expect=r"confirm a new cluster \(p3: ")
        self.assertFalse(database(first).exists() or database(second).exists())
        self.bootstrap(third, expect="voting: ")
        self.assertGreaterEqual(int(third.status()["floor_target_epoch"]), EPOCH)
        self.time.wait_slot(self.time.first_slot(EPOCH + 1))
        for member in (first, second):
            self.attest(member.voting(), EPOCH + 1)
        self.assertEqual(first.process.stop(), 0)
        self.bootstrap(first, expect="voting: ")
        self.lose_disk(third)
        self.bootstrap(third, expect="listening on ")
        self.assertEqual([member.status()["position"].split(".")[0] for member in (first, third)], ["1", "2"])
        self.assertEqual(third.status()["generation"], "1")
        self.lose_disk(first)
        self.lose_disk(second)
        self.bootstrap(first, second, expect="only 0 of the 2 other protectors")
        self.assertFalse(database(first).exists() or database(second).exists())

    def test_beside_a_peer_started_with_init_a_database_is_created_only_once(self):
        first, second = self.make(2, 2)
        first.launch(init=True).ready()
        self.bootstrap(second, expect="voting: ")
        self.assertRegex(second.status()["position"], r"^1\.")
        self.lose_disk(second)
        self.bootstrap(second, expect="p1 shows that the cluster is not new")

    def test_a_single_protector_without_its_database_waits_and_serves_probes(self):
        member, = self.make(1, 1)
        address = f"127.0.0.1:{free_port()}"
        options = ["--metrics-listen", address]

        def statuses():
            return [http_json.request("GET", f"http://{address}/{path}")[0] for path in ("readyz", "livez", "metrics")]

        self.bootstrap(member, expect="(?s)Creating an empty slashing-protection database.*now voting", options=options)
        self.assertEqual(statuses(), [200, 200, 200])
        self.assertEqual(member.process.stop(), 0)
        os.rename(database(member), self.run_.path("away"))
        self.bootstrap(member, expect="the database is missing", options=options)
        self.assertEqual(statuses(), [503, 200, 200])
        self.assertIn("the database is missing", http_json.request("GET", f"http://{address}/readyz")[1])
        self.assertFalse(database(member).exists())
        os.rename(self.run_.path("away"), database(member))
        member.ready()


class RealProcess(ProtectorTest):
    simulated = False

    def test_the_service_manager_and_the_metrics_listener_show_the_state(self):
        first, second, third, _ = self.make()
        manager = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        manager.bind(self.run_.path("notify"))
        manager.settimeout(TIMEOUT)

        def notified(text):
            received = ""
            while text not in received:
                received += manager.recv(1000).decode()
            return received

        first.launch(init=True, options=["--metrics-listen", "127.0.0.1:0"], env={**os.environ, "NOTIFY_SOCKET": self.run_.path("notify")})
        self.assertIn("READY=1", notified("STATUS=starting"))
        url = "http://" + first.process.wait_line(r"metrics on (\S+)")[1]
        self.assertIn('holdfast_protector_state{state="starting"} 1\n', http_json.request("GET", url + "/metrics")[1])
        self.assertEqual([http_json.request("GET", url + path)[0] for path in ("/healthz", "/v1/status")], [200, 404])
        for member in (second, third):
            member.launch(init=True)
        notified("STATUS=voting")
        self.assertEqual(first.process.stop(), 0)
        notified("STOPPING=1")

    def test_invalid_starts(self):
        first, second, *_ = self.make()
        first.launch(init=True).ready()
        for code, text, *options in ((2, "--init"), (2, "loopback", "--listen", "0.0.0.0:0", "--init"), (2, "surprise", "--surprise"),
                                     (1, "in use", "--listen", f"127.0.0.1:{first.port}", "--init"), (2, "only one of", "--init", "--rejoin")):
            self.assert_exits(second, code, text, *options)
            self.assertFalse(database(second).exists(), text)
        os.makedirs(second.data, exist_ok=True)
        database(second).write_text("x")
        self.assert_exits(second, 2, "move it away", "--rejoin")
        second.data = first.data
        self.assert_exits(second, 2, "another holdfast-protector")
        os.remove(self.cluster.file)
        self.assert_exits(second, 2, "cluster.toml", "--init")

    def test_temporary_faults_exit_with_1_so_that_the_unit_restarts(self):
        member = self.make()[0]
        member.launch(init=True).ready().process.stop()
        with contextlib.closing(sqlite3.connect(database(member))) as backup:
            backup.executescript("BEGIN; SELECT count(*) FROM validators")
            self.assert_exits(member, 1, "locked by another program")
        lock = pathlib.Path(member.data, "lock")
        lock.unlink()
        lock.mkdir()  # cannot be written, as on a full or read-only disk
        self.assert_exits(member, 1, "lock")
        lock.rmdir()
        member.launch().ready()


class WithoutServiceManager(ProtectorTest):
    simulated = False

    def test_it_restarts_itself_after_a_failed_write_and_keeps_its_records(self):
        member, = self.make(1, 1)
        disk, config = FaultyDisk(self.run_), pathlib.Path(self.run_.path("protector.toml"))
        config.write_text(f'cluster = "{self.cluster.file}"\nnode-id = "{member.name}"\ndata-dir = "{member.data}"\n')
        member.launch(init=True, env={**os.environ, **disk.environment, "HOLDFAST_RESTART_CONFIG": str(config)}).ready().voting()
        self.holdfast("protection", "complete", "--all", "--nothing-missing", "--cluster", self.cluster.file)
        self.assertIn("approved", self.attest(member, 98))
        with disk.fault("read-only", member.data):
            self.assertRaises(http_json.HttpError, self.attest, member, 99, timeout=1)
            wait_until(lambda: member.status()["state"] == "stalled", TIMEOUT, "the failed write")
        wait_until(lambda: member.process.printed().count("listening on") == 2, 60, "the second start")
        self.assertIn("refused", self.attest(member.voting(), 98, root=2))
        self.assertEqual(member.process.stop(), 0)
