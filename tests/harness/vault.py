"""Mocks for a relayer and its sidecars, on the loopback: a cluster's keys and lock file; a chain with the deposit contract, the
StakeWise keeper and a vault; an IPFS gateway with the oracle configuration; and the StakeWise operator service, which requests
registrations and submits them to the vault. The chain imitates a network whose contracts the programs have built in."""
import base64
import dataclasses
import hashlib
import hmac
import json
import os
import secrets
import subprocess
import threading
from typing import Any

from . import clock, curve, http_json
from .cluster import START_TIMEOUT, program
from .http_server import Handler, Server
from .processes import Process, Run, free_ports, run_program

VAULT = "0x5aaeb6053f3e94c9b9a09f33669435e7ef1beaed"
ESCROW = "0x" + "55" * 20  # as in mock_vault_cluster
ETHER = 10**9  # in Gwei
FIRST_INDEX = 100  # the next validator index, which is the chain's validator count
_DEPOSIT_EVENT = "0x649bbc62d0e31342afea4e5cd82d4049e7e1ee912fc0889aa790803be39038c5"
_CONFIG_EVENT = "0x3f8d0d126f4c7f870ec9de90e2f4aa192e5e721bd3c48a77547fb9a7550eed32"
_PASSWORD = "holdfast"


@dataclasses.dataclass(frozen=True)
class Chain:
    """A network's parameters as built into the programs, and a block number after all its built-in checkpoints."""
    name: str
    chain_id: int
    deposit_contract: str
    keeper: str
    block: int
    genesis_time: int
    genesis_root: str
    slot_seconds: int = 12


HOODI = Chain("hoodi", 560048, "0x00000000219ab540356cbb839cbe05303d7705fa", "0xa7d1ac9d6f32b404c75626874ba56f7654c1dc0f", 1_200_000,
              1742213400, "0x212f13fc4df078b6cb7db228f1c8307566dcecf900867401a92023d7ba99cb5f")
MAINNET = Chain("mainnet", 1, "0x00000000219ab540356cbb839cbe05303d7705fa", "0x6b5815467da09daa7dc83db21c9239d98bb487b5", 24_000_000,
                1606824023, "0x4b363db94e286120d76eb905340fdd4e54bfe9f06bf33ff6cf5ad27f511bfe95")
GNOSIS = Chain("gnosis", 100, "0x0b98057ea310f4d31f2a452b414647007d1645d9", "0xcac0e3e35d3ba271cd2aabe688ac9db1898c26aa", 44_000_000,
               1638993340, "0xf5dcb5564e829aab27264b9becd5dfaa017085611224cb3036f573368dbb9d47", 5)


def _encrypt(key: bytes, iv: bytes, text: bytes) -> bytes:
    """AES-128-CTR."""
    return subprocess.run(["openssl", "enc", "-aes-128-ctr", "-K", key.hex(), "-iv", iv.hex()], input=text, capture_output=True,
                          check=True).stdout


def _sealed(secret: int) -> tuple[bytes, bytes, bytes, bytes]:
    """Key, salt, iv and text of a keystore."""
    salt, iv = secrets.token_bytes(32), secrets.token_bytes(16)
    key = hashlib.pbkdf2_hmac("sha256", _PASSWORD.encode(), salt, 1024)
    return key, salt, iv, _encrypt(key[:16], iv, secret.to_bytes(32, "big"))


def _kdf(salt: bytes) -> dict[str, Any]:
    return {"dklen": 32, "c": 1024, "prf": "hmac-sha256", "salt": salt.hex()}


def account_keystore(secret: int) -> dict[str, Any]:
    """A version 3 (Web3 Secret Storage) keystore."""
    key, salt, iv, text = _sealed(secret)
    return {"version": 3, "id": "00000000-0000-4000-8000-000000000000", "crypto": {
        "cipher": "aes-128-ctr", "cipherparams": {"iv": iv.hex()}, "ciphertext": text.hex(), "kdf": "pbkdf2", "kdfparams": _kdf(salt),
        "mac": curve.keccak256(key[16:] + text).hex()}}


class VaultCluster:
    """A distributed validator cluster's files in Charon's layout, and the account of the validators manager."""

    def __init__(self, folder: str, validators: int, nodes: int = 4, threshold: int = 3, chain: Chain = HOODI, name: str = "home",
                 vault: str = VAULT) -> None:
        self._folder, self.chain, self.vault = os.path.join(folder, "cluster"), chain, vault
        run_program([program("mock_vault_cluster"), validators, nodes, threshold, vault, self._folder, chain.name, name], 600, check=True)
        self.lock = os.path.join(self._folder, "node0", "cluster-lock.json")
        self.ssv_signatures = os.path.join(self._folder, "ssv-signatures.txt")
        with open(self.lock, encoding="utf-8") as file:
            self.keys = [one["distributed_public_key"] for one in json.load(file)["distributed_validators"]]
        manager = secrets.randbelow(curve.SECP256K1.order - 1) + 1
        self.manager = curve.address(curve.SECP256K1.public(manager))
        self.manager_key = self._write("manager.json", json.dumps(account_keystore(manager)))
        self.password = self._write("manager.txt", _PASSWORD + "\n")

    def _write(self, name: str, text: str) -> str:
        path = os.path.join(self._folder, name)
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        os.chmod(path, 0o600)
        return path

    def keystores(self, node: int) -> str:
        """The keystore directory of the node with this share index, counted from 1."""
        return os.path.join(self._folder, f"node{node - 1}", "validator_keys")


def _word(value: int) -> bytes:
    return value.to_bytes(32, "big")


def _event_data(values: list[bytes]) -> bytes:
    heads, tails = b"", b""
    for value in values:
        heads += _word(32 * len(values) + len(tails))
        tails += _word(len(value)) + value + bytes(-len(value) % 32)
    return heads + tails


def _varint(value: int) -> bytes:
    return bytes([value & 127 | 128]) + _varint(value >> 7) if value > 127 else bytes([value])


def _ipfs_block(content: bytes) -> bytes:
    file = b"\x08\x02\x12" + _varint(len(content)) + content + b"\x18" + _varint(len(content))
    return b"\x0a" + _varint(len(file)) + file


def _ipfs_name(block: bytes) -> str:
    return "b" + base64.b32encode(b"\x01\x70\x12\x20" + hashlib.sha256(block).digest()).decode().lower().rstrip("=")


class VaultWorld:
    """One server that acts as execution node, beacon node and IPFS gateway. It adds a block per second and finalizes four at a
    time."""

    def __init__(self, manager: str, oracles: int = 5, first_index: int = FIRST_INDEX, chain: Chain = HOODI) -> None:
        self.manager, self.nonce, self._first, self.chain = manager, 0, first_index, chain
        self.escrow = ESCROW
        self.accounts: set[str] = set()  # addresses without code
        self.deposits: list[str] = []
        self._signatures: dict[str, str] = {}
        self._deposited: list[float] = []  # when
        self._credentials: dict[str, str] = {}
        self.states: dict[str, dict[str, Any]] = {}  # by key: how its validator differs from an active one
        self.beacon_lag = 0  # slots; a lagging beacon node knows no deposit
        self.logs_until: int | None = None  # eth_getLogs fails for later blocks
        self.logs_lag = 0  # blocks that are silently missing at the end of each range
        self.queue_seconds = 60.0  # how long a registered validator stays a pending deposit
        self.lying = False  # the gateway serves corrupted content
        self.still: int | None = None  # the head block, if the chain is stalled
        self._oracles = ["0x" + b"".join(map(_word, curve.SECP256K1.public(secret))).hex() for secret in range(2, oracles + 2)]
        self._started, self._events, self._blocks = clock.monotonic(), [], {}  # type: ignore[var-annotated]
        self._lock = threading.RLock()
        self.name_oracles(3)
        self._server = Server(type("Handler", (_Handler,), {"world": self}))
        self.url = self._server.url

    def close(self) -> None:
        self._server.close()

    def head(self) -> int:
        return self.still or self.chain.block + int(clock.monotonic() - self._started)

    def root(self) -> bytes:
        """The deposit contract's root."""
        return hashlib.sha256(b"%d deposits" % len(self.deposits)).digest()

    def name_oracles(self, threshold: int) -> None:
        """Publishes a new oracle configuration, in which `threshold` oracles can recover an exit signature."""
        content = json.dumps({"oracles": [{"public_key": key, "endpoints": []} for key in self._oracles],
                              "exit_signature_recover_threshold": threshold}).encode()
        block = _ipfs_block(content)
        self._blocks[_ipfs_name(block)] = block
        with self._lock:
            self._events.append((self.head(), self.chain.keeper, _CONFIG_EVENT, _event_data([_ipfs_name(block).encode()])))

    def deposit(self, key: str, vault: str = VAULT, block: int | None = None, signature: str = "0x" + "00" * 96) -> None:
        """A deposit of 32 ETH with 0x02 credentials."""
        with self._lock:
            self._signatures.setdefault(key, signature)
            self._credentials.setdefault(key, "0x02" + "00" * 11 + vault[2:])
            self.deposits.append(key)
            self._deposited.append(clock.monotonic())
            data = _event_data([bytes.fromhex(key[2:]), bytes(32), bytes(8), bytes(96), bytes(8)])
            self._events.append((block or self.head(), self.chain.deposit_contract, _DEPOSIT_EVENT, data))

    def tell(self, contract: str, topic: str, data: bytes) -> None:
        """Emits an event of this contract."""
        with self._lock:
            self._events.append((self.head(), contract, topic, data))

    def orphan_last_event(self) -> None:
        with self._lock:
            self._events.pop()

    def add_unrelated_deposit(self) -> None:
        self.deposit("0x" + secrets.token_hex(48))

    def rpc(self, method: str, parameters: list[Any]) -> Any:
        simple = {"eth_blockNumber": hex(self.head()), "eth_chainId": hex(self.chain.chain_id), "eth_syncing": False}
        if method in simple:
            return simple[method]
        if method == "eth_getBlockByNumber":
            number = self.head() if parameters[0] == "latest" else self.head() // 4 * 4 - 4
            return {"number": hex(number), "timestamp": hex(int(clock.now()) - self.head() + number)}
        if method == "eth_getLogs":
            query = parameters[0]
            if self.logs_until is not None and int(query["toBlock"], 16) > self.logs_until:
                return None
            with self._lock:
                return [{"address": address, "topics": [topic], "data": "0x" + data.hex(), "blockNumber": hex(block)}
                        for block, address, topic, data in self._events
                        if int(query["fromBlock"], 16) <= block <= int(query["toBlock"], 16) - self.logs_lag
                        and address in query["address"]]
        if parameters[0]["data"] == "0x621fd130":
            with self._lock:
                count = sum(topic == _DEPOSIT_EVENT and block <= int(parameters[1], 16) for block, _, topic, _ in self._events)
            return "0x" + _event_data([count.to_bytes(8, "little")]).hex()
        if parameters[0]["to"].lower() in self.accounts:
            return "0x"
        answers = {"0xc5f2892f": self.root(), "0x24a14b14": _word(self.nonce), "0xb1f0e7c7": bytes(12) + bytes.fromhex(self.manager[2:]),
                   "0x" + curve.keccak256(b"mevEscrow()")[:4].hex(): bytes(12) + bytes.fromhex(self.escrow[2:])}
        return "0x" + answers[parameters[0]["data"]].hex()

    def beacon(self, path: str, body: dict[str, Any]) -> Any:
        if path.endswith("/genesis"):
            return {"data": {"genesis_time": str(self.chain.genesis_time), "genesis_validators_root": self.chain.genesis_root,
                             "genesis_fork_version": "0x00000000"}}
        if path.endswith("/syncing"):
            slot = (int(clock.now()) - self.chain.genesis_time) // self.chain.slot_seconds
            return {"data": {"head_slot": str(slot - self.beacon_lag), "is_syncing": False}}
        if path.endswith("/root"):
            return {"data": {"root": "0x" + secrets.token_hex(32)}}  # the state may change at any time
        known_before = clock.monotonic() - self.queue_seconds
        with self._lock:
            mine = [key for key, when in zip(self.deposits, self._deposited, strict=True)
                    if (when <= known_before) == path.endswith("/validators") and not self.beacon_lag]
        if path.endswith("/pending_deposits"):
            return {"data": [{"pubkey": key, "withdrawal_credentials": self._credentials[key], "amount": str(32 * ETHER),
                              "signature": self._signatures[key]} for key in mine]}
        places = {key: self._first + place for place, key in enumerate(mine)}
        known = []
        for name in body["ids"]:
            place = places.get(name, int(name, 0))  # the others have their index as their key
            if place < self._first + len(mine):
                key = mine[place - self._first] if place >= self._first else "0x" + place.to_bytes(48, "big").hex()
                known.append({"index": str(place), "status": "active_ongoing",
                              "validator": {"pubkey": key, "withdrawal_credentials": self._credentials.get(key, "0x" + "00" * 32)}})
                state = self.states.get(key, {})
                known[-1] |= {name: state[name] for name in ("status", "balance") if name in state}
                known[-1]["validator"] |= state.get("validator", {})
        return {"data": known}

    def file(self, name: str) -> bytes:
        return self._blocks[name] if not self.lying else self._blocks[name] + b" "


class _Handler(Handler):
    protocol_version = "HTTP/1.1"
    world: VaultWorld

    def do_POST(self) -> None:
        body = json.loads(self.read_body() or b"{}")
        if self.path == "/":
            self._answer({"jsonrpc": "2.0", "id": body["id"], "result": self.world.rpc(body["method"], body["params"])})
        else:
            self._answer(self.world.beacon(self.path, body))

    def do_GET(self) -> None:
        if self.path.startswith("/ipfs/"):
            self._answer(self.world.file(self.path[6:].split("?")[0]))
        else:
            self._answer(self.world.beacon(self.path, {}))

    def _answer(self, content: Any) -> None:
        self.respond(200, content if isinstance(content, bytes) else json.dumps(content))


def _hash(*parts: bytes) -> bytes:
    return hashlib.sha256(b"".join(parts)).digest()


def _deposit_root(key: bytes, credentials: bytes, gwei: int, signature: bytes) -> bytes:
    """hash_tree_root of DepositData."""
    signed = _hash(_hash(signature[:64]), _hash(signature[64:], bytes(32)))
    return _hash(_hash(_hash(key, bytes(16)), credentials), _hash(gwei.to_bytes(8, "little") + bytes(24), signed))


class Operator:
    """The StakeWise operator service and the vault contract, which registers the validators that pass its checks."""

    def __init__(self, world: VaultWorld, relayer: str, secret: str = "", vault: str = VAULT) -> None:
        self.world, self.relayer, self.secret, self.vault = world, relayer, secret, vault

    def token(self, age: int = 0) -> dict[str, str]:
        def part(data: bytes) -> str:
            return base64.urlsafe_b64encode(data).decode().rstrip("=")

        text = part(b'{"alg":"HS256","typ":"JWT"}') + "." + part(json.dumps({"iat": int(clock.now()) - age}).encode())
        return {"Authorization": f"Bearer {text}.{part(hmac.digest(bytes.fromhex(self.secret), text.encode(), 'sha256'))}"}

    def ask(self, call: str, **body: Any) -> tuple[int, dict[str, Any]]:
        headers = self.token() if self.secret else {}
        status, text = http_json.request("POST", self.relayer + call, {"vault": self.vault, **body}, 60.0, headers)
        return status, json.loads(text)

    def asked(self, amounts: list[int], kind: str = "0x01") -> dict[str, Any]:
        """Requests a registration and returns the relayer's response."""
        status, answer = self.ask("/register", validators_start_index=FIRST_INDEX + len(self.world.deposits), amounts=amounts, validator_type=kind)
        if status != 200:
            raise AssertionError(f"/register: {status}: {answer}")
        return answer

    def register(self, amounts: list[int], kind: str = "0x01") -> list[str]:
        """Makes one registration attempt and returns the registered keys. Raises AssertionError where the contract would
        revert."""
        answer = self.asked(amounts, kind)
        entries = answer["validators"]
        if not entries:
            return []
        listed = b""
        for entry in entries:
            key, signature = (bytes.fromhex(entry[name][2:]) for name in ("public_key", "deposit_signature"))
            credentials = bytes.fromhex(kind[2:]) + bytes(11) + bytes.fromhex(self.vault[2:])
            listed += key + signature + _deposit_root(key, credentials, entry["amount"], signature)
            listed += entry["amount"].to_bytes(8, "big") if kind == "0x02" else b""
            if entry["public_key"] in self.world.deposits:
                raise AssertionError("a key that has a deposit was offered again")
        if len(listed) % 176 == 0 and len(listed) % 184 == 0:
            raise AssertionError("the vault cannot tell the validators' type from the list's length")
        self.accept(self.world.root(), listed, answer["validators_manager_signature"])
        for entry in entries:
            self.world.deposit(entry["public_key"], self.vault)
        return [entry["public_key"] for entry in entries]

    def accept(self, once: bytes, listed: bytes, signature: str) -> None:
        """Checks that the vault's validators manager made this EIP-712 signature."""
        keccak = curve.keccak256
        domain = keccak(keccak(b"EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)") +
                        keccak(b"VaultValidators") + keccak(b"1") + _word(self.world.chain.chain_id) + bytes(12) + bytes.fromhex(self.vault[2:]))
        message = keccak(keccak(b"VaultValidators(bytes32 validatorsRegistryRoot,bytes validators)") + once + keccak(listed))
        by = curve.signer(keccak(b"\x19\x01" + domain + message), bytes.fromhex(signature[2:]))
        if by != self.world.manager:
            raise AssertionError(f"signed by {by}, not by the validators manager {self.world.manager}")


class Relayer:
    """holdfast-relayer on a port that stays the same across restarts. Call start() to run it. `keys` are options that replace
    --cluster-lock. `operator_listener` adds --operator-listen with a free port."""

    def __init__(self, run: Run, world: VaultWorld, cluster: VaultCluster, *options: str, keys: tuple[str, ...] = (),
                 operator_listener: bool = True) -> None:
        self._run = run
        port, health, operator = free_ports(3)
        scheme = "https" if "--server-certificate" in options else "http"
        self.url, self.health_url = f"{scheme}://127.0.0.1:{port}", f"http://127.0.0.1:{health}"
        self.operator_url = f"http://127.0.0.1:{operator}" if operator_listener else self.url
        if operator_listener:
            options = ("--operator-listen", f"127.0.0.1:{operator}", *options)
        self._argv = [program("holdfast-relayer"), "--chain", cluster.chain.name, "--execution-nodes", world.url, "--beacon-nodes", world.url,
                      "--ipfs-gateways", world.url, *(keys or ("--cluster-lock", cluster.lock)), "--manager-key", cluster.manager_key,
                      "--manager-password-file", cluster.password, "--data-dir", run.path("relayer"), "--listen", f"127.0.0.1:{port}",
                      "--metrics-listen", f"127.0.0.1:{health}", *options]
        self.process: Process

    def start(self) -> "Relayer":
        self.process = self._run.start("relayer", self._argv)
        self.process.wait_line(r"^listening on ", START_TIMEOUT)
        return self

    def check(self) -> Process:
        return self._run.start("check", [*self._argv, "--check"])

    def status(self) -> dict[str, Any]:
        return json.loads(http_json.request("GET", self.health_url + "/status")[1])

    def healthy(self) -> bool:
        return http_json.request("GET", self.health_url + "/healthz")[0] == 200

    def metrics(self) -> str:
        return http_json.request("GET", self.health_url + "/metrics")[1]


class Sidecar:
    """One node's holdfast-sidecar. Call start() to run it. `keys` are options that replace --cluster-lock and --keystores."""

    def __init__(self, run: Run, relayers: list[str], cluster: VaultCluster, node: int, *options: str, keys: tuple[str, ...] = ()) -> None:
        self._run, self.name = run, f"sidecar{node}"
        self.health_url = f"http://127.0.0.1:{free_ports(1)[0]}"
        self._argv = [program("holdfast-sidecar"), "--chain", cluster.chain.name, "--relayers", ",".join(relayers),
                      *(keys or ("--cluster-lock", cluster.lock, "--keystores", cluster.keystores(node))), "--pause", "200ms", "--metrics-listen", self.health_url[7:], *options]
        self.process: Process

    def check(self) -> Process:
        return self._run.start("check", [*self._argv, "--check"])

    def start(self) -> "Sidecar":
        self.process = self._run.start(self.name, self._argv)
        self.process.wait_line(r"^health on ", START_TIMEOUT)
        return self
