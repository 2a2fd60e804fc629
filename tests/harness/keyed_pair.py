"""The base class of tests that change the keys of a pair with a remote signer and the Keymanager API."""

import json
import pathlib
import re
from collections.abc import Iterable, Sequence
from typing import Any

from . import clock, http_json
from .cluster import Instance, Primary
from .processes import free_port
from .remote_signer import RemoteSigner, mock_signer_argv
from .rig import FEE_RECIPIENT, FINALIZING, RigTest

TOKEN = "5" * 64


class KeyedPairTest(RigTest):
    """The pair uses the first beacon node, and other clients use the second."""

    nodes = 2
    members = quorum = 1
    sim_options = FINALIZING
    keys: list[str]

    def start_keyed_pair(self, at_signer: range, **own_options: Sequence[str]) -> None:
        """`own_options` has more options for `primary` and for `secondary`."""
        self.signer = self.start_signer("signer", at_signer)
        token = self.write("token", TOKEN)
        self.ports = {name: free_port() for name in own_options}
        options = {
            f"{name}_options": [
                *("--remote-signer", self.signer.url, "--data-dir", self.make_directory(name)),
                *("--fee-recipient", FEE_RECIPIENT, "--external-monitoring"),
                *("--keymanager-listen", f"127.0.0.1:{port}", "--keymanager-token-file", token),
                *own_options[name],
            ]
            for name, port in self.ports.items()
        }
        ours = self.chain.nodes[:1]
        self.start_pair(primary_nodes=ours, secondary_nodes=ours, **options)

    def write(self, name: str, text: str) -> str:
        file = pathlib.Path(self.run_.path(name))
        file.write_text(text, encoding="ascii")
        file.chmod(0o600)
        return str(file)

    def write_list(self, indices: Iterable[int]) -> str:
        return self.write("signer-keys", "".join(self.keys[i] + "\n" for i in indices))

    def start_signer(self, name: str, indices: range) -> RemoteSigner:
        return RemoteSigner(self.run_, name, mock_signer_argv(self.chain, indices.start, len(indices)))

    def signer_holds(self, indices: range) -> None:
        self.signer.kill()
        self.signer.restart(mock_signer_argv(self.chain, indices.start, len(indices)))

    def api(self, at: str, method: str, path: str, body: object = None) -> Any:
        url = f"http://127.0.0.1:{self.ports[at]}/eth/v1/{path}"
        status, text = http_json.request(method, url, body, 120, {"Authorization": "Bearer " + TOKEN})
        self.assertIn(status, (200, 202), text)
        return json.loads(text)["data"] if text else None

    def change_keys(self, at: str, method: str, path: str, body: object) -> None:
        expected = "imported" if method == "POST" else "deleted"
        self.assertEqual({one["status"] for one in self.api(at, method, path, body)}, {expected})

    def restart_pair(self) -> None:
        for instance in reversed(self.pair.both):
            instance.process.stop(90)
            instance.start().wait_ready(600)
            clock.sleep(30)

    def start_other_client(self, indices: range, name: str = "other") -> Instance:
        """Its beacon node is late, so that its head votes differ from ours."""
        self.chain.faults(1, lag_ms=self.slot_ms // 2)
        signer = self.start_signer(name + "-signer", indices)
        options = ["--remote-signer", signer.url, "--fee-recipient", FEE_RECIPIENT, "--doppelganger-detection", "off"]
        return Primary(self.run_, self.chain.nodes[1:], None, self.make_cluster(name).start(), options, instance=name)

    def import_history_of(self, name: str) -> None:
        """From the protector of start_other_client()."""
        history = self.run_.path(name + "-history.json")
        self.holdfast("protection", "export", "--while-signing", history, "--cluster", self.run_.path(name + ".toml"))
        self.protection("import", history)

    def problems(self) -> set[str]:
        pattern = r'(?m)^holdfast_problem\{.*\bcode="(\w+)"'
        return {code for one in self.pair.both for code in re.findall(pattern, one.metrics())}

    def state_after(self, epochs: int) -> tuple[set[int], set[str]]:
        """Who attests in the last of these epochs, and the problems after it."""
        return self.attested(self.next_epoch() + epochs - 1), self.problems()
