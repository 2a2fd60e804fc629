"""A protector keeps refusing the machine whose replacement 8e54cabd stored (write_certificates_8e54cabd.py)."""
import pathlib
import re
import shutil

from harness.processes import free_ports, program
from harness.rig import RunTest
from replaced_test import WAIT, connect, status
from write_certificates_8e54cabd import SAMPLE, STORED


def certificates(text: str) -> set[str]:
    return set(re.findall("(?s)-----BEGIN.*?-----END", text))


class StoredCertificates(RunTest):
    simulated = False  # virtual time has no TLS handshakes

    def test_all_are_known_without_a_peer(self) -> None:
        own = pathlib.Path(shutil.copytree(SAMPLE / "p1", self.run_.path("p1")))
        (own / "p1.key").chmod(0o600)
        ports = free_ports(3)
        unused = iter(ports)
        (own / "cluster.toml").write_text(re.sub(r"(?<=127\.0\.0\.1:)\d+", lambda _: str(next(unused)), (own / "cluster.toml").read_text()))
        data = self.make_directory("data")
        shutil.copy(SAMPLE / STORED, data)
        self.run_.start("p1", [program("holdfast-protector"), "--cluster", own / "cluster.toml", "--node-id", "p1", "--data-dir", data,
                               "--init"]).wait_line("^listening on", WAIT)
        address = f"127.0.0.1:{ports[0]}"
        self.assertEqual(status(address, str(SAMPLE / "old-p3"), "p3"), 403)
        with connect(address, str(SAMPLE / "new-p3"), "p3") as connection:
            connection.request("GET", "/" + STORED)
            self.assertEqual(certificates(connection.getresponse().read().decode()), certificates((SAMPLE / STORED).read_text()))
