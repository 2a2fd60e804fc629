"""One real Lighthouse or Prysm beacon node on a private chain, with a mock execution client whose payloads are empty and always valid."""
import hashlib
import http.server
import json
import os
import pathlib
import secrets
import threading
from typing import Any

from . import devnet, http_json
from .cluster import ChainTime
from .income_genesis import FIRST_BLOCK_HASH, GAS_LIMIT, write_testnet
from .processes import ProcessError, Run, free_ports, wait_until

ZERO_HASH = "0x" + "00" * 32
FIRST_HASH = "0x" + FIRST_BLOCK_HASH.hex()
START_TIMEOUT = 300.0
CONSTANT_RESULTS: dict[str, object] = {
    "eth_syncing": False, "eth_chainId": hex(1337), "eth_getLogs": [],
    "engine_getClientVersionV1": [{"code": "XX", "name": "mock", "version": "0", "commit": "0x00000000"}]}
Json = dict[str, Any]


def _digest(value: object) -> str:
    return "0x" + hashlib.sha256(json.dumps(value).encode()).hexdigest()


class MockEngine(http.server.ThreadingHTTPServer):
    """The Engine API (ethereum/execution-apis), as far as the two clients need it."""
    daemon_threads = True

    def __init__(self, genesis_time: int) -> None:
        super().__init__(("127.0.0.1", 0), _EngineHandler)
        self._blocks: dict[str, Json] = {FIRST_HASH: {"blockNumber": "0x0", "timestamp": hex(genesis_time), "parentHash": ZERO_HASH,
                                                     "gasLimit": hex(GAS_LIMIT), "withdrawals": []}}
        self._jobs: dict[str, tuple[str, Json]] = {}
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def _payload(self, parent: str, attributes: Json) -> Json:
        payload = {"parentHash": parent, "feeRecipient": attributes["suggestedFeeRecipient"], "stateRoot": ZERO_HASH,
                   "receiptsRoot": ZERO_HASH, "logsBloom": "0x" + "00" * 256, "prevRandao": attributes["prevRandao"],
                   "blockNumber": hex(int(self._blocks[parent]["blockNumber"], 16) + 1), "gasLimit": hex(GAS_LIMIT), "gasUsed": "0x0",
                   "timestamp": attributes["timestamp"], "extraData": "0x", "baseFeePerGas": "0x7", "transactions": [],
                   "withdrawals": attributes["withdrawals"], "blobGasUsed": "0x0", "excessBlobGas": "0x0"}
        payload["blockHash"] = _digest(payload)
        self._blocks[payload["blockHash"]] = payload
        return payload

    def call(self, method: str, parameters: list[Any]) -> object:
        if method == "engine_exchangeCapabilities":
            return [name for name in parameters[0] if "ClientVersion" not in name and "Blobs" not in name]
        if method in CONSTANT_RESULTS:
            return CONSTANT_RESULTS[method]
        if method.startswith("eth_getBlockBy"):
            name = parameters[0] if parameters[0] in self._blocks else FIRST_HASH
            return self._blocks[name] | {"hash": name, "number": self._blocks[name]["blockNumber"], "totalDifficulty": "0x0"}
        if "newPayload" in method:
            return {"status": "VALID", "latestValidHash": parameters[0]["blockHash"], "validationError": None}
        if "forkchoiceUpdated" in method:
            head, job = parameters[0]["headBlockHash"], None
            if parameters[1]:
                job = _digest(parameters)[:18]
                self._jobs[job] = head, parameters[1]
            return {"payloadStatus": {"status": "VALID", "latestValidHash": head, "validationError": None}, "payloadId": job}
        if "getPayloadV" in method:
            return {"executionPayload": self._payload(*self._jobs[parameters[0]]), "blockValue": "0x1", "shouldOverrideBuilder": False,
                    "blobsBundle": {"commitments": [], "proofs": [], "blobs": []}, "executionRequests": []}
        return None


class _EngineHandler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: MockEngine

    def log_message(self, *_: object) -> None:
        pass

    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        result = self.server.call(request["method"], request.get("params", []))
        body = json.dumps({"jsonrpc": "2.0", "id": request["id"], "result": result}).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class RealNode:
    """Started and responding. It keeps all past states, has no peers, and ends with the run."""

    def __init__(self, run: Run, client: str, program: str, time: ChainTime, keys: list[bytes], eth: list[int]) -> None:
        testnet, jwt = pathlib.Path(run.path("testnet")), pathlib.Path(run.path("jwt.hex"))
        genesis_time, slot_seconds = int(time.genesis_time), time.slot_ms // 1000
        self.validators_root = write_testnet(testnet, genesis_time, slot_seconds, keys, eth)
        jwt.write_text(secrets.token_hex(32))
        engine = f"http://127.0.0.1:{MockEngine(genesis_time).server_port}"
        api, p2p = free_ports(2)
        self.url = f"http://127.0.0.1:{api}"
        argv: list[object] = ["--datadir", run.path("node"), "--http-port", api, "--execution-endpoint", engine, "--disable-quic",
                              "--suggested-fee-recipient", devnet.UNWANTED]
        if client == "lighthouse":
            argv = ["bn", *argv, "--testnet-dir", testnet, "--http", "--execution-jwt", jwt, "--listen-address", "127.0.0.1",
                    "--port", p2p, "--disable-discovery", "--disable-upnp", "--target-peers", 0, "--supernode",
                    "--reconstruct-historic-states", "--prune-payloads", "false", "--disable-light-client-server"]
        else:
            config = testnet / "prysm.yaml"
            config.write_text(devnet.CONFIG.format(preset="minimal", validators=len(keys), genesis_time=genesis_time, forks=devnet.forks(),
                                                   slot_seconds=slot_seconds, slot_ms=time.slot_ms))
            argv += ["--accept-terms-of-use", "--chain-config-file", config, "--genesis-state", testnet / "genesis.ssz",
                     "--jwt-secret", jwt, "--contract-deployment-block", 0, "--chain-id", 1337, "--network-id", 1337,
                     "--no-discovery", "--p2p-local-ip", "127.0.0.1", "--p2p-host-ip", "127.0.0.1", "--p2p-tcp-port", p2p,
                     "--min-sync-peers", 0, "--minimum-peers-per-subnet", 0, "--subscribe-all-subnets", "--disable-monitoring",
                     "--save-full-execution-payloads"]
        # The large stack is for a Lighthouse that was built without optimisation.
        self.process = run.start(client, [program, *argv], os.environ | {"HOME": run.folder, "RUST_MIN_STACK": str(64 << 20)})
        self.version: str = wait_until(self._version, START_TIMEOUT, "the beacon node to respond")

    def _version(self) -> str | None:
        if not self.process.running:
            raise ProcessError(f"the beacon node exited with code {self.process.exit_code}:\n{self.process.last_lines()}")
        try:
            status, text = http_json.request("GET", self.url + "/eth/v1/node/version")
        except http_json.HttpError:
            return None
        return str(json.loads(text)["data"]["version"]) if status == 200 else None
