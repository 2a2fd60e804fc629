"""Runs a StakeWise vault with distributed validators on this machine: a cluster of 4 nodes with a threshold of 3, a sidecar for
each node, the relayer, and mocks of the StakeWise operator service, the vault and the chains.

During the run, an unrelated deposit changes the next validator index, the relayer is killed, and one node sends invalid partial
signatures. Exits 0 only if every validator is registered exactly once.
"""
import argparse
import secrets
import sys
import time

from . import http_json
from .http_json import HttpError
from .processes import ProcessError, Run, wait_until
from .vault import ETHER, Operator, Relayer, Sidecar, VaultCluster, VaultWorld

NODES, VALIDATORS = 4, 6


def say(text: str) -> None:
    print(text, flush=True)


def register(operator: Operator, count: int) -> None:
    began = time.monotonic()
    keys = wait_until(lambda: operator.register([32 * ETHER] * count), 60, "a registration")
    say(f"  registered in {time.monotonic() - began:.1f} s: " + ", ".join(key[:10] + "…" for key in keys))


def lie(relayer: Relayer) -> str:
    """Submits invalid partial signatures as node 4, and returns the relayer's response."""
    wanted = http_json.get(relayer.url + "/validators")["validators"]
    shares = [{"public_key": one["public_key"], "exit_signature": "0x" + secrets.token_hex(96),
               "deposit_signature": "0x" + secrets.token_hex(96)} for one in wanted]
    return http_json.request("POST", relayer.url + "/signatures", {"share_index": 4, "shares": shares})[1] if wanted else ""


def play(run: Run) -> bool:
    say(f"starting a cluster of {NODES} nodes with a threshold of 3 and {VALIDATORS} validators")
    cluster = VaultCluster(run.folder, VALIDATORS, NODES)
    world = VaultWorld(cluster.manager)
    relayer = Relayer(run, world, cluster).start()
    sidecars = [Sidecar(run, [relayer.url], cluster, node, "--beacon-nodes", world.url).start() for node in range(1, NODES + 1)]
    operator = Operator(world, relayer.operator_url)
    wait_until(relayer.healthy, 30, "the relayer to become healthy")
    say("the vault has 64 ETH: the operator requests two validators")
    register(operator, 2)
    say("an unrelated deposit takes the next validator index")
    world.add_unrelated_deposit()
    register(operator, 1)
    say("the relayer is killed and restarted while the nodes sign")
    operator.asked([32 * ETHER])
    relayer.process.kill()
    relayer.start()
    register(operator, 1)
    say("node 4 sends invalid partial signatures")
    sidecars[3].process.pause()
    for sidecar in sidecars[:3]:
        sidecar.process.pause()
    operator.asked([32 * ETHER] * 2)
    say("  the relayer responds: " + lie(relayer)[:200])
    for sidecar in sidecars[:3]:
        sidecar.process.resume()
    register(operator, 2)
    mine = [key for key in world.deposits if key in cluster.keys]
    say(f"{len(mine)} of {VALIDATORS} validators are registered, {len(mine) - len(set(mine))} of them twice")
    world.close()
    return sorted(mine) == sorted(cluster.keys)


def main() -> int:
    argparse.ArgumentParser(prog="scripts/demo stakewise", description=__doc__,
                            formatter_class=argparse.RawDescriptionHelpFormatter).parse_args()
    try:
        with Run("stakewise") as run:
            return 0 if play(run) else 1
    except (ProcessError, HttpError, AssertionError) as error:
        print(f"scripts/demo stakewise: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130


if __name__ == "__main__":
    sys.exit(main())
