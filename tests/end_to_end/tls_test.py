"""The main job over mutual TLS, with the files that `holdfast cluster create` makes; and certificates that protectors don't let in."""
import contextlib
import http.client
import json
import os
import pathlib
import shutil
import signal
import socket
import ssl
import subprocess
import time

from harness.cluster import Primary, TlsCluster, primary_argv, program
from harness.processes import free_port, free_ports, wait_until
from harness.rig import FINALIZING, NO_DETECTION, TIMEOUT, RigTest


class Tls(RigTest):
    simulated = False
    slot_ms = 1500
    nodes = 1
    validators = 8
    sim_options = FINALIZING
    members = 0

    def start_instances(self):
        ports = free_ports(4)
        self.cluster = TlsCluster(self.run_, "home", self.chain, ports).start()
        self.stranger = TlsCluster(self.run_, "stranger", self.chain, ports)  # the same names and addresses under another CA

    def check(self, *options):
        argv = primary_argv(self.chain.nodes, self.keystores, self.cluster.file, "--listen", f"127.0.0.1:{free_port()}", "--check",
                            *options)
        return subprocess.run([str(word) for word in argv], stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              timeout=TIMEOUT, check=False)

    def test_duties_over_mutual_tls(self):
        primary = Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, NO_DETECTION).wait_ready()
        wait_until(lambda: self.chain.totals(range(1000)).included, TIMEOUT, "an attestation", describe=primary.process.last_lines)
        self.assertEqual(primary.process.stop(), 0)

    def test_a_certificate_that_one_protector_has_seen_reaches_all_programs(self):
        data = self.make_directory("primary-data")
        Primary(self.run_, self.chain.nodes, self.keystores, self.cluster, [*NO_DETECTION, "--data-dir", data]).wait_ready()
        files = [pathlib.Path(folder, "peer-certificates.pem") for folder in (data, self.cluster.members[1].data)]
        admin = pathlib.Path(self.cluster.path("admin", "admin.pem"))

        def holders():
            return [file for file in files if file.exists() and admin.read_text(encoding="ascii") in file.read_text(encoding="ascii")]

        time.sleep(11)  # two rounds, after which all know each other's certificates
        self.assertEqual(holders(), [])
        context = ssl.create_default_context(cafile=self.cluster.path("admin", "ca.pem"))
        context.load_cert_chain(admin, admin.with_suffix(".key"))
        with contextlib.closing(http.client.HTTPSConnection("127.0.0.1", self.cluster.members[0].port, context=context)) as connection:
            connection.request("GET", "/v1/status")
            self.assertEqual(connection.getresponse().status, 200)
        wait_until(lambda: holders() == files, 60, "the operator's certificate to be passed on")

    def test_renewed_certificate_is_shown_after_sighup(self):
        control = free_port()
        argv = primary_argv(self.chain.nodes, self.keystores, self.cluster.file, "--listen", f"127.0.0.1:{free_port()}",
                            "--control-listen", f"127.0.0.1:{control}")
        primary = self.run_.start("renewed", argv)
        primary.wait_line("keys loaded", TIMEOUT)
        before = self.shown_at(control)
        path = self.cluster.path
        subprocess.run([program("holdfast"), "cluster", "renew", "--dir", path(), "--name", "primary=127.0.0.1"], check=True,
                       stdout=subprocess.DEVNULL)
        self.assertEqual(self.shown_at(control), before)
        primary.signal(signal.SIGHUP)
        primary.wait_line("Reloaded the TLS certificates; new connections will use them", TIMEOUT)
        with open(path("primary", "primary.pem"), encoding="ascii") as file:
            renewed = ssl.PEM_cert_to_DER_cert(file.read())
        self.assertNotEqual(renewed, before)
        self.assertEqual(self.shown_at(control), renewed)
        self.assertTrue(primary.running)

    def test_who_is_refused_again_and_again_is_one_line(self):
        control = free_port()
        argv = primary_argv(self.chain.nodes, self.keystores, self.cluster.file, "--listen", f"127.0.0.1:{free_port()}",
                            "--control-listen", f"127.0.0.1:{control}")
        primary = self.run_.start("refusing", argv)
        primary.wait_line("keys loaded", TIMEOUT)
        context = ssl.create_default_context(cafile=self.cluster.path("admin", "ca.pem"))  # and no certificate of its own
        for _ in range(5):
            with self.assertRaises(OSError), socket.create_connection(("127.0.0.1", control), TIMEOUT) as plain:
                with context.wrap_socket(plain, server_hostname="127.0.0.1") as connection:
                    connection.recv(1)
        primary.wait_line("Refused a connection from 127.0.0.1: ", TIMEOUT)
        self.assertEqual(primary.stop(), 0)
        self.assertEqual(primary.log().count("Refused a connection from 127.0.0.1"), 1, primary.last_lines())

    def shown_at(self, port):
        """The certificate that a new connection is shown."""
        path = self.cluster.path
        context = ssl.create_default_context(cafile=path("admin", "ca.pem"))
        context.load_cert_chain(path("admin", "admin.pem"), path("admin", "admin.key"))
        with socket.create_connection(("127.0.0.1", port), TIMEOUT) as plain:
            with context.wrap_socket(plain, server_hostname="127.0.0.1") as connection:
                return connection.getpeercert(binary_form=True)

    def test_check_with_its_own_certificate(self):
        done = self.check()
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        for member in self.cluster.members:
            self.assertIn(f"https://127.0.0.1:{member.port}", done.stdout)

    def assert_no_protector(self, done):
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        self.assertIn("FAILED  protectors available: 0 of 4, 3 needed", done.stdout)

    def test_certificate_of_another_ca(self):
        path = self.stranger.path
        self.assert_no_protector(self.check("--certificate", path("primary", "primary.pem"), "--key", path("primary", "primary.key")))

    def test_protectors_under_another_ca(self):
        self.assert_no_protector(self.check("--ca", self.stranger.path("primary", "ca.pem")))

    def test_certificate_of_another_role(self):
        """It may read the status; but verdicts and generations are for instances."""
        path = self.cluster.path
        argv = primary_argv(self.chain.nodes, self.keystores, self.cluster.file, "--listen", f"127.0.0.1:{free_port()}",
                            "--start-timeout", "3", "--certificate", path("admin", "admin.pem"), "--key", path("admin", "admin.key"))
        wrong = self.run_.start("wrong-role", argv)
        self.assertEqual(wrong.wait(TIMEOUT), 1, wrong.last_lines())
        self.assertRegex(wrong.printed(), r"not on duty: only 0 of 4 protectors .*p1: HTTP 403: operator/admin may not ")

    def connect(self, name, folder=None):
        """A connection to the first protector with that machine's certificate, or with none."""
        context = ssl.create_default_context(cafile=self.cluster.path("admin", "ca.pem"))
        if name:
            context.load_cert_chain(*((folder or self.cluster).path(name, name + suffix) for suffix in (".pem", ".key")))
        return self.enterContext(contextlib.closing(http.client.HTTPSConnection("127.0.0.1", self.cluster.members[0].port, context=context)))

    def get(self, connection, path, status=200):
        connection.request("GET", path)
        response = connection.getresponse()
        self.assertEqual(response.status, status)
        return response.read().decode()

    def test_a_protector_logs_and_counts_refused_clients(self):
        protector, path, primary = self.cluster.members[0], self.cluster.path, self.connect("primary")
        for _ in range(2):
            self.get(self.connect("admin"), "/v1/records", 403)
        self.assertIn('refused_requests_total{reason="role"} 2\n', self.get(primary, "/metrics"))
        self.assertEqual(protector.process.printed().count("Refused operator/admin at 127.0.0.1"), 1)
        for words in ("-x509toreq -in admin/admin.pem -key admin/admin.key -out request",
                      "-req -in request -CA ca/ca.pem -CAkey ca/ca.key -days -1 -out admin/admin.pem"):
            subprocess.run(["openssl", "x509", *words.split()], cwd=path(), check=True, capture_output=True)
        for connection in (self.connect("admin"), self.connect("primary", self.stranger), self.connect(None),
                           http.client.HTTPConnection("127.0.0.1", protector.port)):
            self.assertRaises((OSError, http.client.HTTPException), self.get, connection, "/v1/status")
        protector.process.wait_line("Refused 127.0.0.1.*expired")
        wait_until(lambda: 'refused_requests_total{reason="handshake"} 4\n' in self.get(primary, "/metrics"), TIMEOUT, "the count")

    def test_a_protector_reloads_only_valid_files_and_keeps_its_connections(self):
        protector, path, primary = self.cluster.members[0], self.cluster.path, self.connect("primary")
        self.get(primary, "/v1/status")
        kept = primary.sock
        pem = pathlib.Path(path("p1", "p1.pem"))
        valid = pem.read_text()
        pem.write_text("no certificate")
        protector.process.signal(signal.SIGHUP)
        protector.process.wait_line("Cannot reload the TLS certificates; keeping the previous ones")
        self.get(self.connect("secondary"), "/v1/status")
        pem.write_text(valid)
        self.holdfast("cluster", "renew", "--dir", path(), "--name", "p1", "--days", 1)
        protector.process.signal(signal.SIGHUP)
        protector.process.wait_line("Reloaded the TLS certificates")
        for connection in (primary, self.connect("secondary")):
            self.assertAlmostEqual(int(json.loads(self.get(connection, "/v1/status"))["certificate_expires"]), time.time() + 86400, delta=600)
        self.assertIs(primary.sock, kept)
        self.assertRegex(self.get(primary, "/metrics"), r'(?s)(?=.*protector_certificate_expiry_seconds).*reason="handshake"} 0\n')

        protector.kill()
        shutil.rmtree(protector.data)
        protector.launch(options=["--rejoin"]).process.wait_line("(?s)(?=.*rejoining).*The certificate expires in 0 days", TIMEOUT)
        protector.kill()
        for change in (os.remove, lambda key: shutil.copy(path("p2", "p2.key"), key)):
            change(path("p1", "p1.key"))
            self.assertEqual(protector.launch().process.wait(TIMEOUT), 2)
            self.assertIn("p1.key", protector.process.printed())
