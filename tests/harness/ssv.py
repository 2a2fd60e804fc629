"""A vault's cluster in SSV's formats: the contract's event for each validator, and a key file for each operator. The nodes of a
VaultCluster become the operators 1, 2, 3, ..."""
import base64
import hashlib
import json
import os
import secrets
import subprocess
from typing import Any

from .vault import VaultCluster

CONTRACT = "0x58410bef803ecd7e63b23664c586a6db72daf59c"  # on Hoodi
VALIDATOR_ADDED = "0x48a3ea0796746043948f6341d17ff8200937b99262a0b48c2663b951ed7114e5"
VALIDATOR_REMOVED = "0xccf4370403e5fbbde0cd3f13426479dcd8a5916b05db424b7a2c04978cf8ce6e"

_PASSWORD = "holdfast"


def _openssl(*words: str, text: bytes = b"") -> bytes:
    return subprocess.run(["openssl", *words], input=text, capture_output=True, check=True).stdout


def _aes(key: bytes, iv: str, text: bytes) -> bytes:
    """Encrypts or decrypts with AES-128-CTR."""
    return _openssl("enc", "-aes-128-ctr", "-K", key.hex(), "-iv", iv, text=text)


def _derived(kdf: dict[str, Any], password: str) -> bytes:
    params, salt = kdf["params"], bytes.fromhex(kdf["params"]["salt"])
    if kdf["function"] == "pbkdf2":
        return hashlib.pbkdf2_hmac("sha256", password.encode(), salt, params["c"], 32)
    return hashlib.scrypt(password.encode(), salt=salt, n=params["n"], r=params["r"], p=params["p"], dklen=32, maxmem=2**30)


def _share_in(keystores: str, number: int) -> bytes:
    """The secret of the keystore with this number."""
    with open(os.path.join(keystores, f"keystore-{number}.json"), encoding="utf-8") as file:
        crypto = json.load(file)["crypto"]
    with open(os.path.join(keystores, f"keystore-{number}.txt"), encoding="utf-8") as file:
        key = _derived(crypto["kdf"], file.read().strip())
    return _aes(key[:16], crypto["cipher"]["params"]["iv"], bytes.fromhex(crypto["cipher"]["message"]))


def _word(number: int) -> bytes:
    return number.to_bytes(32, "big")


def _added(operators: list[int], key: bytes, shares: bytes) -> bytes:
    """ABI-encodes operatorIds, publicKey and shares. The remaining fields do not concern keys and are zero."""
    tails = [_word(len(operators)) + b"".join(map(_word, operators))]
    tails += [_word(len(data)) + data + bytes(-len(data) % 32) for data in (key, shares)]
    heads = [32 * 8 + sum(map(len, tails[:place])) for place in range(3)]
    return b"".join(map(_word, heads)) + bytes(32 * 5) + b"".join(tails)


class SsvCluster:
    def __init__(self, cluster: VaultCluster, folder: str, nodes: int = 4) -> None:
        self._folder = folder
        os.makedirs(folder)
        self.password = self._write("password.txt", _PASSWORD.encode() + b"\n")
        public = [self._make_operator(node) for node in range(1, nodes + 1)]
        with open(cluster.lock, encoding="utf-8") as file:
            validators = json.load(file)["distributed_validators"]
        with open(cluster.ssv_signatures, encoding="utf-8") as file:
            signatures = [bytes.fromhex(line[2:]) for line in file.read().split()]
        self.added: list[bytes] = []  # the data of SSV's events; the vault is the owner, and the position is the nonce
        for number, validator in enumerate(validators):
            data = signatures[number] + b"".join(bytes.fromhex(share.removeprefix("0x")) for share in validator["public_shares"])
            for node in range(1, nodes + 1):
                text = "0x" + _share_in(cluster.keystores(node), number).hex()
                data += _openssl("pkeyutl", "-encrypt", "-pubin", "-inkey", public[node - 1], text=text.encode())
            self.added.append(_added(list(range(1, nodes + 1)), bytes.fromhex(validator["distributed_public_key"][2:]), data))

    def operator_key(self, node: int) -> str:
        return os.path.join(self._folder, f"operator{node}.json")

    def _write(self, name: str, data: bytes) -> str:
        path = os.path.join(self._folder, name)
        with open(path, "wb") as file:
            file.write(data)
        os.chmod(path, 0o600)
        return path

    def _make_operator(self, node: int) -> str:
        """Writes the operator's key in the SSV node's file format. Returns the path of its public key."""
        pem = _openssl("genrsa", "-traditional", "2048")
        salt, iv = secrets.token_hex(32), secrets.token_hex(16)
        kdf = {"function": "pbkdf2", "params": {"c": 1024, "dklen": 32, "prf": "hmac-sha256", "salt": salt}, "message": ""}
        key = _derived(kdf, _PASSWORD)
        text = _aes(key[:16], iv, pem)
        self._write(f"operator{node}.json", json.dumps({
            "checksum": {"function": "sha256", "params": {}, "message": hashlib.sha256(key[16:] + text).hexdigest()},
            "cipher": {"function": "aes-128-ctr", "params": {"iv": iv}, "message": text.hex()}, "kdf": kdf,
            "pubKey": base64.b64encode(_openssl("rsa", "-pubout", text=pem)).decode()}).encode())
        return self._write(f"operator{node}.pem", _openssl("rsa", "-pubout", text=pem))
