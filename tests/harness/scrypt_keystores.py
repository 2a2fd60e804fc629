"""Keystores of the simulated chain's validators with a chosen scrypt cost."""
import hashlib
import json
import os
import subprocess

ORDINARY, LIGHT = 1 << 18, 2  # scrypt's n
PASSWORD = b"correct horse battery staple"
# The order of the BLS12-381 scalar field.
ORDER = 0x73EDA753299D7D483339D80809A1D80553BDA402FFFE5BFEFFFFFFFF00000001


def derive(salt: bytes, n: int) -> bytes:
    return hashlib.scrypt(PASSWORD, salt=salt, n=n, r=8, p=1, maxmem=1 << 30, dklen=32)


def backup_password(folder: str) -> list[str]:
    """The option of `holdfast keys backup` for PASSWORD, whose file is written to `folder`."""
    file = os.path.join(folder, "backup-password")
    with open(file, "wb") as output:
        output.write(PASSWORD + b"\n")
    return ["--new-password-file", file]


def secret(index: int) -> bytes:
    """The secret key of the simulated chain's validator with this index."""
    return (int.from_bytes(hashlib.sha256(index.to_bytes(32, "little")).digest(), "little") % ORDER).to_bytes(32, "big")


def aes_ctr(key: bytes, counter: bytes, data: bytes) -> bytes:
    argv = ["openssl", "enc", f"-aes-{8 * len(key)}-ctr", "-K", key.hex(), "-iv", counter.hex()]
    return subprocess.run(argv, input=data, stdout=subprocess.PIPE, check=True).stdout


def write_keystores(folder: str, sources: str, count: int, n: int) -> None:
    """Re-encrypts the chain's first `count` keystores with scrypt. They share password, salt and nonce, so one derivation
    suffices."""
    os.mkdir(folder)
    salt, nonce = os.urandom(32), os.urandom(16)
    key = derive(salt, n)
    stream = aes_ctr(key[:16], nonce, bytes(32))
    for index in range(count):
        name = f"keystore-{index:04}.json"
        with open(os.path.join(sources, name)) as file:
            keystore = json.load(file)
        cipher = bytes(left ^ right for left, right in zip(secret(index), stream, strict=True))
        keystore["crypto"] = {
            "kdf": {"function": "scrypt", "params": {"dklen": 32, "n": n, "r": 8, "p": 1, "salt": salt.hex()}, "message": ""},
            "checksum": {"function": "sha256", "params": {}, "message": hashlib.sha256(key[16:] + cipher).hexdigest()},
            "cipher": {"function": "aes-128-ctr", "params": {"iv": nonce.hex()}, "message": cipher.hex()}}
        with open(os.open(os.path.join(folder, name), os.O_WRONLY | os.O_CREAT, 0o600), "w") as file:
            json.dump(keystore, file)
    with open(os.open(os.path.join(folder, "password.txt"), os.O_WRONLY | os.O_CREAT, 0o600), "wb") as file:
        file.write(PASSWORD)
