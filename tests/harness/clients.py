"""Third-party validator clients on a simulated chain, using a distributed validator's key shares."""
import glob
import json
import os
import shlex
import subprocess

from scenarios.prove_signer_clients import CLIENTS, ENVIRONMENT

from . import http_json
from .cluster import START_TIMEOUT, Chain
from .processes import Process, Run, free_port, wait_until

# Each client's key options. Prysm imports keys into a wallet through its Keymanager API; Lodestar reads two directories.
_WALLET = {"prysm": "wallet create --accept-terms-of-use --keymanager-kind local --wallet-dir {data}/wallet --wallet-password-file {password}"}
_SHARES = {"prysm": "--distributed --wallet-dir {data}/wallet --wallet-password-file {password} --rpc --http-port {port} "
                    "--keymanager-token-file {token}",
           "lodestar": "--distributed"}

WITH_SHARES = tuple(_SHARES)


def _without_signer(words: list[str]) -> list[str]:
    """Removes the options that name or configure the remote signer."""
    names = {place for place, word in enumerate(words) if "{signer}" in word}
    kept = [word for place, word in enumerate(words) if place not in names and place + 1 not in names]
    return [word for word in kept if "externalSigner" not in word]


def write_spec(run: Run, chain: Chain) -> str:
    """Writes the chain configuration file that every client needs, and returns its path."""
    path = run.path("spec.yaml")
    spec = http_json.get(chain.nodes[0] + "/eth/v1/config/spec")["data"]
    with open(path, "w") as file:
        file.writelines(f"{name}: {value}\n" for name, value in spec.items() if isinstance(value, str))
    return path


class Client:
    """One validator client. `command` has the form NAME=COMMAND. Its data directory survives restarts."""

    def __init__(self, run: Run, command: str, name: str, node: str, spec: str) -> None:
        self._run, self.name = run, name
        self.make, _, words = command.partition("=")
        self._command = shlex.split(words)
        self._places = {"node": node, "spec": spec, "data": run.path(name)}
        self._environment = os.environ | ENVIRONMENT | {"HOME": self._places["data"]}
        os.mkdir(self._places["data"])
        self.process: Process

    def _words(self, words: list[str]) -> list[str]:
        return [*self._command, *(word.format(**self._places) for word in words)]

    def start_with_shares(self, keys: str) -> Process:
        """`keys` is the validator_keys directory of a distributed validator node."""
        keystores = sorted(glob.glob(os.path.join(keys, "keystore-*.json")))
        has_wallet = self.make in _WALLET
        token = os.urandom(32).hex()
        if has_wallet:
            self._make_wallet(token)
        else:
            self._lay_out(keystores)
        words = [*_without_signer(CLIENTS[self.make].split()), *_SHARES[self.make].split()]
        self.process = self._run.start(self.name, self._words(words), env=self._environment)
        if has_wallet:
            self._import(keystores, token)
        return self.process

    def _make_wallet(self, token: str) -> None:
        self._places |= {"password": self._write("password", "One-2-three"), "token": self._write("token", "0x" + token), "port": str(free_port())}
        made = subprocess.run(self._words(_WALLET[self.make].split()), env=self._environment, capture_output=True, text=True, check=False)
        if made.returncode:
            raise http_json.HttpError(self.name, 0, "cannot create the wallet: " + (made.stdout + made.stderr)[-500:])

    def _import(self, keystores: list[str], token: str) -> None:
        body = {"keystores": [_read(path) for path in keystores], "passwords": [_read(_password_of(path)) for path in keystores]}
        url = f"http://127.0.0.1:{self._places['port']}/eth/v1/keystores"
        headers = {"Authorization": "Bearer 0x" + token}
        wait_until(lambda: _answers(url, headers), START_TIMEOUT, f"the Keymanager API of {self.name}")
        status, text = http_json.request("POST", url, body, START_TIMEOUT, headers)
        if status != 200 or text.count('"imported"') != len(keystores):
            raise http_json.HttpError(url, status, text[:500])

    def _lay_out(self, keystores: list[str]) -> None:
        """Writes a directory for each keystore and a file for each password, both named after the public key."""
        os.mkdir(os.path.join(self._places["data"], "secrets"))
        for path in keystores:
            keystore = _read(path)
            key = "0x" + json.loads(keystore)["pubkey"].removeprefix("0x")
            os.makedirs(os.path.join(self._places["data"], "keystores", key))
            self._write(os.path.join("keystores", key, "voting-keystore.json"), keystore)
            self._write(os.path.join("secrets", key), _read(_password_of(path)))

    def _write(self, name: str, text: str) -> str:
        path = os.path.join(self._places["data"], name)
        with open(os.open(path, os.O_WRONLY | os.O_CREAT, 0o600), "w") as file:
            file.write(text)
        return path


def _password_of(keystore: str) -> str:
    return keystore.removesuffix("json") + "txt"


def _read(path: str) -> str:
    with open(path) as file:
        return file.read().strip()


def _answers(url: str, headers: dict[str, str]) -> bool:
    try:
        return bool(http_json.request("GET", url, headers=headers)[0] == 200)
    except http_json.HttpError:
        return False
