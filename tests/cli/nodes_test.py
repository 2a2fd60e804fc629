"""Goal: DV nodes connect over TLS with the certificates from `holdfast distributed` and reject other peers; `status` and `check` report
problems. Method: real processes that run only the peer transport."""
import os
import pathlib
import re
import shutil
import unittest

from harness.cluster import program
from harness.processes import Run, free_ports, wait_until
from tool import holdfast, openssl

FEE_RECIPIENT = "0x8943545177806ed17b9f23f0a21ee5948ecaa776"
SECONDS = 30


class NodesTest(unittest.TestCase):
    def setUp(self):
        self.run_ = Run("cli-nodes")
        self.addCleanup(self.run_.end)
        self.ports = free_ports(5)
        self.urls = [f"https://127.0.0.1:{port}" for port in self.ports[:4]]

    def create(self, *args, name="cluster"):
        folder = self.run_.path(name)
        holdfast("distributed", "create", "--dir", folder, "--nodes", 4, "--validators", 1, "--chain", "hoodi", "--fee-recipient", FEE_RECIPIENT,
                 "--withdrawal", FEE_RECIPIENT, *args)
        return [os.path.join(folder, f"node{i}") for i in range(4)]

    def start(self, folder, *args):
        return self.run_.start(os.path.basename(folder), [program("holdfast-transport-node"), folder, *args])

    @staticmethod
    def wait_messages(process, *authors):
        """Waits until the process receives a new message from each of these nodes."""
        before = len(process.out())
        wait_until(lambda: all(f"node {author}: " in process.out()[before:] for author in authors), SECONDS, f"{authors}: {process.last_lines()}")

    def wait_status(self, folder, pattern, code=0):
        """Waits until `distributed status` matches the pattern, then checks its exit code and returns its output."""
        def matches():
            text = holdfast("distributed", "status", folder, code=None)
            return text if re.search(pattern, text) else None
        wait_until(matches, SECONDS, pattern)
        return holdfast("distributed", "status", folder, code=code)

    def test_connects_only_to_the_nodes_of_its_cluster(self):
        nodes = self.create("--urls", ",".join(self.urls))
        self.assertNotIn("WRONG", holdfast("distributed", "check", self.run_.path("cluster")))
        processes = [self.start(folder) for folder in nodes]
        for index, process in enumerate(processes):
            self.wait_messages(process, *(other for other in range(4) if other != index))
        output = self.wait_status(nodes[0], r"(?s)(seen by.*)( all .*speaking.*){4}4 of 4 nodes respond, 4 can sign")
        self.assertNotIn("seen from", output)
        # A node of another cluster has certificates of the same form, but is rejected.
        others = self.create("--urls", ",".join(self.urls), name="other")
        output = holdfast("distributed", "status", others[0], code=1)
        self.assertIn("0 of 4 nodes respond", output)
        processes[0].wait_line("Rejected a DV peer connection")
        # One node is killed and restarted.
        processes[3].kill()
        self.wait_status(nodes[0], "seen from node 0.*: node 3 cannot sign: unresponsive")
        self.wait_messages(self.start(nodes[3]), 0, 1, 2)
        self.wait_status(nodes[0], "4 of 4 nodes respond")
        # A second process with the same identity is detected.
        duplicate = self.start(nodes[3], "--port", self.ports[4])
        processes[0].wait_line("Two processes use the identity of node 3")
        self.wait_status(nodes[3], "another process uses this node's identity", code=1)
        duplicate.stop()
        self.wait_status(nodes[3], r"(?s)^(?!.*another process).*4 of 4 nodes respond")

    def test_outbound_only_nodes_over_tls(self):
        """Nodes 2 and 3 do not listen on the ports in their URLs, so they cannot be reached."""
        nodes = self.create("--urls", ",".join(self.urls))
        for folder, port in zip(nodes[2:], free_ports(2), strict=True):
            self.assertIn(f"listens on 127.0.0.1:{port}", holdfast("distributed", "identity", folder, "--listen", f"127.0.0.1:{port}"))
        processes = [self.start(folder) for folder in nodes]
        for index, process in enumerate(processes):
            self.wait_messages(process, *(other for other in range(4) if other != index))
        self.wait_status(nodes[0], r"(?s)(outbound only.*){2}2 of 4 nodes respond, 4 can sign")
        self.wait_status(nodes[3], r"(?s)node 2 has no direct link.*3 of 4 nodes respond, 4 can sign")
        processes[1].kill()
        self.wait_status(nodes[0], "1 of 4 nodes respond, 3 can sign")
        self.wait_messages(processes[2], 0, 3)
        processes[0].kill()
        output = self.wait_status(nodes[3], r"(?s)^(?!.*relay).*1 of 4 nodes respond, 1 can sign", code=1)
        self.assertIn("node 2 cannot sign: unresponsive", output)

    def test_bad_listen_addresses(self):
        folder = self.create("--urls", ",".join(self.urls).replace("https", "http"))[0]
        self.assertIn("listen", holdfast("distributed", "identity", folder, "--listen", "3610", code=2))
        self.assertIn("loopback only", holdfast("distributed", "identity", folder, "--listen", "0.0.0.0:3610", code=1))
        file = pathlib.Path(folder) / "listen.toml"
        self.assertFalse(file.exists())
        file.write_text('port = 3610\n', encoding="utf-8")
        self.assertIn("listen.toml: expected exactly one setting", holdfast("distributed", "status", folder, code=1))
        self.assertIn("listen.toml", holdfast("distributed", "check", folder, code=1))
        file.write_bytes(f'\ufefflisten = "127.0.0.1:{self.ports[4]}"\r\n'.encode())
        self.assertNotIn("WRONG", holdfast("distributed", "check", folder))

    def test_several_operators(self):
        nodes = self.create()
        self.assertNotIn("nodes.toml", holdfast("distributed", "check", nodes[0]))
        parts = []
        for folder, url in zip(nodes, self.urls):
            self.assertIn("1 of 4 nodes", holdfast("distributed", "identity", folder, "--url", url))
            parts.append(os.path.join(folder, "identity.toml"))
        self.assertIn("--new", holdfast("distributed", "identity", nodes[0], "--url", self.urls[0], code=1))
        self.assertIn("node 3 is missing", holdfast("distributed", "identity", nodes[0], *parts[1:3]))
        self.assertIn("node 3 is missing", holdfast("distributed", "check", nodes[0], code=1))
        for folder in nodes:
            self.assertIn("All nodes are in", holdfast("distributed", "identity", folder, *parts))
        self.assertNotIn("WRONG", holdfast("distributed", "check", self.run_.path("cluster")))
        # UTF-16, as some Windows editors save it: OpenSSL would find no certificate, and the node would not start.
        all_nodes = os.path.join(nodes[2], "nodes.toml")
        with open(all_nodes, encoding="utf-8") as file:
            text = file.read()
        with open(all_nodes, "w", encoding="utf-16") as file:
            file.write(text)
        self.assertIn("save it as UTF-8", holdfast("distributed", "check", nodes[2], code=1))
        self.assertIn("save it as UTF-8", holdfast("distributed", "status", nodes[2], code=1))
        # Certificates that were not signed with the node's ENR key.
        forged = self.run_.path("forged.toml")
        with open(parts[1], encoding="utf-8") as file, open(forged, "w", encoding="utf-8") as out:
            out.write(file.read().replace("index = 1", "index = 2"))
        self.assertIn("node 2: its certificate is for 'node/1'", holdfast("distributed", "identity", nodes[0], forged, code=1))
        key, certificate = self.run_.path("key.pem"), self.run_.path("certificate.pem")
        openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", key, "-out", certificate,
                "-subj", "/CN=node\\/1", "-addext", "basicConstraints=critical,CA:FALSE")
        with open(parts[1], encoding="utf-8") as file, open(certificate, encoding="utf-8") as other, open(forged, "w", encoding="utf-8") as out:
            out.write(re.sub(r"-----BEGIN.*-----\n", lambda _: other.read(), file.read(), flags=re.DOTALL))
        self.assertIn("was not signed with the node's ENR key", holdfast("distributed", "identity", nodes[0], forged, code=1))
        # One node has a new certificate that nodes.toml does not list yet.
        holdfast("distributed", "identity", nodes[1], "--url", self.urls[1], "--new")
        shutil.copy(os.path.join(nodes[0], "nodes.toml"), nodes[1])
        self.assertIn("node.pem does not match this node's certificate", holdfast("distributed", "check", nodes[1], code=1))
