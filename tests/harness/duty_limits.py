"""The lower bound on attestation latency and the disk's share of it, measured in the same run as the attestations."""
import json
import os
import subprocess
from typing import Any

from . import http_json
from .cluster import Cluster, program
from .processes import ProcessError

# In addition to the quorum's decision: fetching the attestation data, and submitting the attestations.
ROUND_TRIPS = 2
# Histograms of the disk time of each commit, and of the time that requests waited in the protector's queue.
COMMITS, QUEUED = "holdfast_protector_commit_seconds", "holdfast_protector_queue_seconds"


def measure_parts(folder: str) -> dict[str, float]:
    """Measures the components of the lower bound, with `folder` on the protectors' disk. Empty if the benchmark is not
    built."""
    try:
        argv = [program("holdfast_duty_limits"), folder]
    except ProcessError:
        return {}
    done = subprocess.run(argv, stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode:
        raise ProcessError("holdfast_duty_limits failed")
    parts: dict[str, float] = json.loads(done.stdout)
    return parts


def limit_ms(parts: dict[str, float], votes: float) -> float:
    """The lower bound for one slot: one hash of the message, blst's signing on all cores, and one quorum decision, which costs
    a flush and a round trip."""
    decision = parts["flush_ms"] + parts["round_trip_ms"]
    return parts["hash_ms"] + votes * parts["signature_ms"] + decision + ROUND_TRIPS * parts["round_trip_ms"]


def lone_vote_ms(parts: dict[str, float]) -> float:
    """The lower bound for one attestation through a signer: a round trip to the signer, three of four protectors that respond
    after a flush, and the signature. Hashing overlaps with these."""
    return parts["round_trip_ms"] + parts["quorum_ms"] + parts["signature_ms"] * (os.cpu_count() or 1)


def block_limit_ms(parts: dict[str, float], transfer_ms: float) -> float:
    """The lower bound for one proposal: the transfer of its bytes, three of four protectors that respond after a flush, and one
    signature. It excludes decoding and the block's hash_tree_root."""
    return transfer_ms + parts["quorum_ms"] + parts["signature_ms"] * (os.cpu_count() or 1)


def commits(cluster: Cluster, part: str = COMMITS) -> dict[float, float]:
    """The cumulative histogram `part` as {upper bound in ms: count}, summed over all protectors since their start."""
    counts: dict[float, float] = {}
    for member in cluster.members:
        _, text = http_json.request("GET", member.url + "/metrics")
        for line in text.splitlines():
            if not line.startswith(part + "_bucket"):
                continue
            labels, count = line.rsplit(" ", 1)
            bound = float(labels.split('le="')[1].split('"')[0].replace("+Inf", "inf")) * 1000
            counts[bound] = counts.get(bound, 0) + float(count)
    return counts


def commit_times(before: dict[float, float], after: dict[float, float]) -> dict[str, Any]:
    """The count, p50, p99 and maximum of the commits between two samples of commits()."""
    counts = {bound: count - before.get(bound, 0) for bound, count in sorted(after.items())}
    total = max(counts.values(), default=0)

    def within(share: float) -> float | None:
        found = next((bound for bound, count in counts.items() if count >= share * total), float("inf"))
        return None if found == float("inf") else round(found, 3)

    return {"count": int(total), "p50_ms": within(0.5), "p99_ms": within(0.99), "max_ms": within(1)}


def slow_decisions(cluster: Cluster) -> list[str]:
    """The protectors' log lines about slow decisions, each with a breakdown of its time."""
    return [f"{member.name}: {line}" for member in cluster.members for line in member.process.log().splitlines()
            if "a decision took" in line]


def said_of(log: str, slot: int) -> str:
    """The instance's log line with the times at which that slot's attestations were decided, approved and submitted."""
    return next((line for line in log.splitlines() if f"slot {slot} (epoch" in line and ", approved " in line), "")
