"""Asks a beacon node, real or simulated, what a validator client would ask after the node has rejected or missed a block."""
import json
from typing import Any

from . import http_json

BEACON, VALIDATOR = "/eth/v1/beacon", "/eth/v1/validator"
Responses = dict[str, tuple[int, str]]  # status and body, by the name of the request


def probe(node: str, other: str, rejected_slot: int, slot: int, publish: bool) -> Responses:
    """`other` is a node that has accepted the block. With `publish`, the node is also sent blocks of the other's branch, which it
    would import if it has been repaired."""
    epoch = slot // 32
    rejected, descendant = (http_json.get(f"{other}{BEACON}/blocks/{name}/root")["data"]["root"] for name in (rejected_slot, "head"))
    requests: dict[str, tuple[str, Any]] = {
        "syncing": ("/eth/v1/node/syncing", None),
        "health": ("/eth/v1/node/health", None),
        "peer count": ("/eth/v1/node/peer_count", None),
        "head header": (BEACON + "/headers/head", None),
        "head root": (BEACON + "/blocks/head/root", None),
        "checkpoints": (BEACON + "/states/head/finality_checkpoints", None),
        "validator": (BEACON + "/states/head/validators/0", None),
        "root in the rejected slot": (f"{BEACON}/blocks/{rejected_slot}/root", None),
        "header in the rejected slot": (f"{BEACON}/headers/{rejected_slot}", None),
        "attestation data": (f"{VALIDATOR}/attestation_data?slot={slot}&committee_index=0", None),
        "attester duties": (f"{VALIDATOR}/duties/attester/{epoch}", ["0"]),
        "proposer duties": (f"{VALIDATOR}/duties/proposer/{epoch}", None),
        "sync duties": (f"{VALIDATOR}/duties/sync/{epoch}", ["0"]),
        "liveness": (f"{VALIDATOR}/liveness/{epoch}", ["0"]),
        "subscription": (VALIDATOR + "/beacon_committee_subscriptions", [
            {"validator_index": "0", "committee_index": "0", "committees_at_slot": "1", "slot": str(slot + 1), "is_aggregator": False}]),
    }
    gloas = http_json.get(f"{other}/eth/v2/beacon/blocks/{descendant}")["version"] == "gloas"
    for name, root in (("rejected block", rejected), ("descendant", descendant)):
        requests[name] = f"/eth/v2/beacon/blocks/{root}", None
        requests[name + " header"] = f"{BEACON}/headers/{root}", None
        if publish:
            block = http_json.get(f"{other}/eth/v2/beacon/blocks/{root}")["data"]
            requests["publish " + name] = "/eth/v2/beacon/blocks", block if gloas else {"signed_block": block, "kzg_proofs": [], "blobs": []}
    return {name: send(node + path, body, "gloas" if gloas else "fulu") for name, (path, body) in requests.items()}


def send(url: str, body: Any, version: str = "fulu") -> tuple[int, str]:
    """The status is 0 without a response."""
    try:
        status, text = http_json.request("GET" if body is None else "POST", url, body, 3, {"Eth-Consensus-Version": version})
    except http_json.HttpError as error:
        return 0, error.text
    return status, text


def summary(responses: Responses) -> dict[str, Any]:
    """What stays the same while a node is in one state: the flags that it has set, and every status other than 200."""
    status, text = responses["syncing"]
    if status != 200:
        return {"syncing": status}
    flags = {name: True for name, value in json.loads(text)["data"].items() if value is True}
    return flags | {name: status for name, (status, _) in responses.items() if status != 200}
