"""Regenerates stored/; stored_data.py describes it.

    HOLDFAST_OLDER_BIN=FOLDER HOLDFAST_BIN=FOLDER PYTHONPATH=tests python3 -B tests/upgrade/write_stored.py

The first folder has the older version's programs, the second holdfast-sim and mock_vault_cluster.
"""
import contextlib
import hashlib
import json
import pathlib
import shutil
import subprocess
import time

from harness import http_json, shares, vault
from harness.processes import Run, wait_until
from older_data import holdfast
from scenarios.prove_upgrade import older
from stored_data import (
    DELETED,
    IMPORTED,
    REMOTE,
    SETTINGS,
    SIGNER_URL,
    STORED,
    Instance,
    keystore_file,
    pubkey,
    start_chain,
)

PASSWORD = "one password for all"
CACHED_ROUNDS = 1 << 14  # the key cache ignores faster keystores


def with_common_password(keystore, password):
    crypto = keystore["crypto"]
    parameters = crypto["kdf"]["params"]

    def derive(text):
        return hashlib.pbkdf2_hmac("sha256", text.encode(), bytes.fromhex(parameters["salt"]), parameters["c"])

    def aes_ctr(key, data):
        return subprocess.run(["openssl", "enc", "-aes-128-ctr", "-K", key[:16].hex(), "-iv", crypto["cipher"]["params"]["iv"]],
                              input=data, capture_output=True, check=True).stdout

    secret = aes_ctr(derive(password), bytes.fromhex(crypto["cipher"]["message"]))
    parameters["c"] = CACHED_ROUNDS
    key = derive(PASSWORD)
    encrypted = aes_ctr(key, secret)
    crypto["cipher"]["message"] = encrypted.hex()
    crypto["checksum"]["message"] = hashlib.sha256(key[16:] + encrypted).hexdigest()
    return keystore


def write_instance(run):
    folder = STORED / "instance"
    chain, cluster = start_chain(run)
    for name in "keystores", "data":
        (folder / name).mkdir(parents=True)
    (folder / "keystores" / "password.txt").write_text(PASSWORD + "\n")

    def texts(validators, suffix):
        return [keystore_file(run, validator, suffix).read_text().strip() for validator in validators]

    for number, (text, password) in enumerate(zip(texts(range(4), "json"), texts(range(4), "txt"), strict=True)):
        (folder / "keystores" / f"keystore-{number}.json").write_text(json.dumps(with_common_password(json.loads(text), password)))
    with older():
        instance = Instance(run, chain, cluster.start(), folder).wait_ready()
        both = (IMPORTED, DELETED)
        instance.api("POST", "keystores", {"keystores": texts(both, "json"), "passwords": texts(both, "txt")})
        instance.api("POST", "remotekeys", {"remote_keys": [{"pubkey": pubkey(run, REMOTE), "url": SIGNER_URL}]})
        for validator, route, field, value in SETTINGS:
            instance.api("POST", f"validator/{pubkey(run, validator)}/{route}", {field: value})
        chain.time.wait_slot(chain.time.first_slot(3))
        instance.api("DELETE", "keystores", {"pubkeys": [pubkey(run, DELETED)]})
        chain.time.wait_slot(chain.time.first_slot(6) + 4)
        instance.must("pause")
        (folder / "report.csv").write_text(instance.must("report", "--csv"))
        instance.process.stop()
    (folder / "data" / "duties.json").unlink(missing_ok=True)  # data/ has one


def write_nodes(run):
    chain, cluster = start_chain(run)
    keys = pathlib.Path(run.path("two-keys"))
    keys.mkdir()
    for validator in 0, 1:
        for suffix in "json", "txt":
            shutil.copy(keystore_file(run, validator, suffix), keys)
    folder = run.path("shares")
    fork_version = http_json.get(chain.nodes[0] + "/eth/v1/beacon/genesis")["data"]["genesis_fork_version"]
    with older():
        holdfast("distributed", "create", "--dir", folder, "--split", keys, "--fork-version", fork_version, "--fee-recipient",
                 shares.FEE_RECIPIENT, "--withdrawal", shares.FEE_RECIPIENT,
                 "--urls", ",".join(f"https://127.0.0.1:{3610 + node}" for node in range(4)))
        holdfast("distributed", "stop", f"{folder}/node3", "--yes", "--never-signed", "--cluster", cluster.start().file)
    shutil.copytree(folder, STORED / "nodes")


def write_relayer(run):
    folder = STORED / "relayer"
    cluster = vault.VaultCluster(run.folder, validators=3)
    with contextlib.closing(vault.VaultWorld(cluster.manager)) as world, older():
        relayer = vault.Relayer(run, world, cluster, operator_listener=False).start()
        for node in 1, 2, 3:
            vault.Sidecar(run, [relayer.url], cluster, node).start()
        operator = vault.Operator(world, relayer.url)
        wait_until(relayer.healthy, 30, "a healthy relayer")
        wait_until(lambda: operator.register([32 * vault.ETHER]), 60, "a registration")
        time.sleep(15)  # until the deposit is final, and stored
        signed = wait_until(lambda: operator.asked([32 * vault.ETHER])["validators"], 60, "signatures")
        relayer.process.kill()
    shutil.copytree(run.path("relayer"), folder / "data")
    for path in cluster.lock, cluster.manager_key, cluster.password:
        shutil.copy(path, folder)
    (folder / "response.json").write_text(json.dumps({"manager": cluster.manager, "validator": signed[0]}, indent=1) + "\n")


if __name__ == "__main__":
    shutil.rmtree(STORED, ignore_errors=True)
    for write in write_relayer, write_nodes, write_instance:
        with Run("stored") as run_:
            write(run_)
