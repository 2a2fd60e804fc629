"""The Compose files of packaging/compose under podman, with the commands of docs/start/containers.md and
docs/integrate/container-pairs.md.

single: `podman-compose up`, four standard keystores through the Keymanager API under a limit of 512 MiB, an included attestation,
and another one after the container is recreated.
pair: Docker Compose on podman's socket. Every container is recreated in turn at a new address, and no duty may be missed.

One JSON line at the end.
"""
import argparse
import json
import os
import pathlib
import shutil
import sys
import time
from typing import Any

from harness import container_rig, http_json
from harness.container_rig import (
    IMAGE,
    ROOT,
    DutyCount,
    Rig,
    answers,
    json_log,
    manual,
    require,
    say,
)

SERVICES = ["p1", "p2", "p3", "secondary", "primary"]
MEMORY = 512 << 20


def inspect(rig: Rig) -> dict[str, Any]:
    """The running containers, by service."""
    found = json.loads(rig.call("podman", "inspect", *rig.call("podman", "ps", "-q").split()))
    return {one["Config"]["Labels"]["com.docker.compose.service"]: one for one in found}


def address(container: dict[str, Any]) -> str:
    return str(next(iter(container["NetworkSettings"]["Networks"].values()))["IPAddress"])


def check_container(rig: Rig, container: dict[str, Any]) -> None:
    """Checks that the container is confined according to the kernel, has never restarted, and logs JSON."""
    name, process = container["Name"], pathlib.Path(f"/proc/{container['State']['Pid']}")
    status = {line.split(":")[0]: line.split()[1:] for line in (process / "status").read_text().splitlines()}
    root = next(line.split() for line in (process / "mountinfo").read_text().splitlines() if line.split()[4] == "/")
    require(set(status["Uid"]) == {"10001"} and int(status["CapBnd"][0], 16) == 0 and status["NoNewPrivs"] == ["1"], f"{name} has privileges")
    require("ro" in root[5].split(","), f"{name} has a writable root")
    limit = rig.attempt("podman", "exec", name, "cat", "/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes")
    require(limit.stdout.strip() == str(MEMORY), f"{name} has the memory limit '{limit.stdout}'")
    require(container["RestartCount"] == 0 and not container["State"]["OOMKilled"], f"{name} was restarted or ran out of memory")
    json_log(rig.attempt("podman", "logs", name).stderr)


def import_keys(rig: Rig, folder: str, token_command: str, count: int) -> None:
    def listening() -> bool:
        try:
            return bool(http_json.request("GET", "http://127.0.0.1:7500/eth/v1/keystores", timeout=2.0)[0] == 401)
        except http_json.HttpError:
            return False

    rig.wait(listening, 120, "the Keymanager API")
    printed = rig.shell(token_command + manual("Import keys", 1), folder)
    require(printed.count('"imported"') == count, f"not all keys were imported: {printed}")


def keep_logs(rig: Rig) -> None:
    """Hard-links the current containers' logs into the run's directory, where they keep growing and outlast the containers."""
    for name, container in inspect(rig).items():
        os.link(container["HostConfig"]["LogConfig"]["Path"], rig.folder / f"{name}-{container['Id'][:8]}.log")


def check_eth_docker(rig: Rig) -> None:
    """Docker Compose accepts the two files together, with the tool service that `ethd keys` looks for."""
    printed = rig.shell("LOG_DRIVER=json-file LOG_MAX_SIZE=1m LOG_MAX_FILE=1 LOG_TAG=tag "
                        "docker-compose -f compose.yaml -f eth-docker.yaml --profile tools config --services", "single")
    require(sorted(printed.split()) == ["validator", "validator-keys"], f"eth-docker would see: {printed}")


def check_tight_limit(rig: Rig) -> None:
    """Too little memory for one keystore is an error message, not a kill."""
    printed = rig.shell(f'podman run --rm --network none --cgroup-parent {rig.cgroup} --user 0 --memory 200m -v "$PWD/keys:/keys:ro" {IMAGE} '
                        "keys import --from /keys --new-validators --dry-run", "single", succeeds=False)
    require("raise the memory limit to 512 MiB" in printed, f"under a limit of 200 MiB: {printed}")


def single(rig: Rig) -> dict[str, Any]:
    rig.start_chain("single", keys=4, ordinary=4)
    check_eth_docker(rig)
    check_tight_limit(rig)
    more = f"--cgroup-parent={rig.cgroup} --pull=never --read-only-tmpfs=false"
    rig.provide("docker", f'exec podman-compose --podman-run-args="{more}" "${{@:2}}"')
    rig.env |= {"LOG_LEVEL": "INFO", "MEV_BOOST": "true", "MEV_BUILD_FACTOR": "100", "VC_EXTRAS": "--gas-limit 45000000"}
    rig.shell(manual("One service"), "single")
    keep_logs(rig)
    import_keys(rig, "single", manual("Import keys"), 4)
    say("single: imported four keys")
    rig.wait_included()
    before = inspect(rig)["validator"]
    check_container(rig, before)
    rig.call("podman", "healthcheck", "run", before["Name"])
    rig.call("podman", "exec", before["Name"], "holdfast", "status")
    require(answers("http://127.0.0.1:8009/metrics"), "no metrics on port 8009")
    say("single: an attestation is included; recreating the container")
    rig.shell("docker compose down\n" + manual("One service"), "single")
    keep_logs(rig)
    rig.wait_included()
    after = inspect(rig)["validator"]
    require(after["Id"] != before["Id"], "the container was not recreated")
    check_container(rig, after)
    score = rig.chain.score()
    rig.shell("docker compose down", "single")
    return {"holds": score["slashable_pairs"] == 0, "included": sum(epoch["included"] for epoch in score["epochs"]),
            "slashable": score["slashable_pairs"]}


class HealthChecks:
    """podman leaves the scheduling of health checks to systemd, which does not run here."""

    def __init__(self, rig: Rig) -> None:
        self._rig = rig
        self._next = 0.0

    def run_due(self) -> None:
        if time.monotonic() < self._next:
            return
        for name in self._rig.attempt("podman", "ps", "-q", "--filter", "health=starting").stdout.split():
            self._rig.attempt("podman", "healthcheck", "run", name)
        self._next = time.monotonic() + 2


def pair(rig: Rig) -> dict[str, Any]:
    rig.start_chain("pair", keys=32, ordinary=0)
    rig.env |= {"DOCKER_HOST": "unix:///run/podman.sock", "MEV_BOOST": "false"}
    rig.run.start("podman-service", ["podman", "system", "service", "--time=0", rig.env["DOCKER_HOST"]], rig.env)
    rig.wait(lambda: os.path.exists("/run/podman.sock"), 60, "podman's socket")
    rig.provide("docker", f'if [ "$1" = compose ]; then exec docker-compose "${{@:2}}"; fi\nexec podman "$1" --cgroup-parent={rig.cgroup} "${{@:2}}"')
    rig.write("pair/compose.override.yaml", json.dumps({"services": {name: {"cgroup_parent": rig.cgroup} for name in [*SERVICES, "admin"]}}))
    rig.shell(manual("A pair with Compose"), "pair")
    rig.pin_bridges()
    keep_logs(rig)
    import_keys(rig, "pair", manual("A pair with Compose", 1), 32)
    say("pair: imported 32 keys")
    rig.wait_included()
    # A restart during a key's first doppelganger wait repeats it.
    rig.wait_slots(rig.chain.time.slots_per_epoch)
    rig.wait(lambda: answers("http://127.0.0.1:7771/readyz"), 120, "the secondary")
    rig.shell(manual("Look at the pair"), "pair")
    before = inspect(rig)
    for name in SERVICES:
        check_container(rig, before[name])
    say("pair: attests; recreating every container")
    duties, health = DutyCount(rig), HealthChecks(rig)

    def meanwhile() -> None:
        duties.update()
        health.run_due()

    rig.meanwhile = meanwhile
    rig.wait_slots(1)
    rig.shell(manual("Upgrade the pair"), "pair")
    keep_logs(rig)
    rig.meanwhile = duties.update
    rig.wait_slots(rig.chain.time.slots_per_epoch)
    result = duties.finish()
    after = inspect(rig)
    for name in SERVICES:
        require(address(after[name]) != address(before[name]), f"{name} has kept its address")
        check_container(rig, after[name])
    return {**result, "addresses": {name: [address(before[name]), address(after[name])] for name in SERVICES}}


def prove(rig: Rig) -> dict[str, Any]:
    rig.env |= {"LOG_FORMAT": "json", "HOLDFAST_MEMORY": str(MEMORY)}
    parts = {}
    for name, part in (("single", single), ("pair", pair)):
        if rig.options.only not in (None, name):
            continue
        shutil.copytree(ROOT / "packaging" / "compose" / name, rig.folder / name, ignore=shutil.ignore_patterns(".env", "cluster", "keys", "pairing"))
        parts[name] = part(rig)
        rig.chain.process.stop()
    return {"holds": all(part["holds"] for part in parts.values()), **parts}


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/prove containers", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", choices=["single", "pair"])
    return container_rig.main("containers", parser, ["podman-compose", "docker-compose", "jq", "curl"], prove)


if __name__ == "__main__":
    sys.exit(main())
