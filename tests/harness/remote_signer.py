"""Runs holdfast-mock-signer, a Web3Signer mock that also supports TLS with client certificates."""
import json
import subprocess

from . import http_json
from .cluster import Chain, program
from .processes import Process, Run


def mock_signer_argv(chain: Chain, first_key: int, keys: int) -> list[str]:
    """The mock signer's command line for these interop keys and this chain."""
    spec = http_json.get(chain.nodes[0] + "/eth/v1/config/spec")["data"]
    return [program("holdfast-mock-signer"), "--first-key", str(first_key), "--keys", str(keys), "--slots-per-epoch",
            str(chain.time.slots_per_epoch), "--genesis-version", spec["GENESIS_FORK_VERSION"], "--capella-version",
            spec["CAPELLA_FORK_VERSION"]]


def self_signed(run: Run, name: str) -> tuple[str, str]:
    """Creates a self-signed certificate for 127.0.0.1 and returns (certificate, key)."""
    certificate, key = run.path(name + ".pem"), run.path(name + ".key")
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "2", "-subj",
                    "/CN=" + name, "-addext", "subjectAltName=IP:127.0.0.1", "-out", certificate, "-keyout", key],
                   check=True, capture_output=True)
    return certificate, key


class RemoteSigner:
    """A running mock signer whose ports stay the same across restarts. `tls` is (certificate, key, client certificate)."""

    def __init__(self, run: Run, name: str, argv: list[str], tls: tuple[str, str, str] | None = None) -> None:
        self._run, self._name, self._argv = run, name, argv
        if tls:
            self._argv = [*argv, "--certificate", tls[0], "--key", tls[1], "--client-ca", tls[2]]
        self.process: Process
        self.url = self.tls_url = ""
        self._start()

    def _start(self, *ports: str) -> None:
        self.process = self._run.start(self._name, [*self._argv, *ports])
        said = json.loads(self.process.wait_line(r"^\{.*\}$")[0])
        self.url, self.tls_url = said["url"], said.get("tls_url", "")

    def kill(self) -> None:
        self.process.kill()

    def restart(self, argv: list[str] | None = None) -> None:
        """`argv` replaces the command line, such as to change the keys."""
        self._argv = argv or self._argv
        tls = ["--tls-port", self.tls_url.rsplit(":", 1)[1]] if self.tls_url else []
        self._start("--port", self.url.rsplit(":", 1)[1], *tls)

    def listed(self) -> list[str]:
        keys: list[str] = http_json.get(self.url + "/api/v1/eth2/publicKeys")
        return keys

    def count(self) -> dict[str, int]:
        """{"ATTESTATION 200": 12}: requests by type and status."""
        counts: dict[str, int] = http_json.get(self.url + "/count")
        return counts
