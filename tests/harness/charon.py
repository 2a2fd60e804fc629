"""A Charon cluster on 127.0.0.1."""
import os
import shlex

from . import http_json
from .cluster import START_TIMEOUT, Chain
from .processes import Process, Run, free_ports, run_program, wait_until
from .shares import FEE_RECIPIENT

# Overrides Charon's default relays, which are on the Internet.
_RELAY = ("relay --data-dir {data} --http-address 127.0.0.1:{http} --p2p-tcp-address 127.0.0.1:{p2p} --p2p-external-ip 127.0.0.1 --p2p-relays= "
          "--p2p-advertise-private-addresses --monitoring-address=")
_RUN = ("run --lock-file {folder}/cluster-lock.json --private-key-file {folder}/charon-enr-private-key --beacon-node-endpoints {node} "
        "--validator-api-address 127.0.0.1:{api} --monitoring-address 127.0.0.1:{metrics} --p2p-tcp-address 127.0.0.1:{p2p} "
        "--p2p-external-ip 127.0.0.1 --p2p-relays {relay} --publish-address= --overrides-file {folder}/builder_registrations_overrides.json")
_NETWORK = "--testnet-name holdfastsim --testnet-chain-id 1337 --testnet-fork-version {genesis_fork_version} --testnet-genesis-timestamp {genesis_time}"


class CharonCluster:
    """Splits the keys, and starts one Charon node for each beacon node of the chain. `command` is the command that runs Charon. With
    `mock_clients`, each node uses its built-in validator client; otherwise clients connect to `apis`."""

    def __init__(self, run: Run, chain: Chain, command: str, keystores: str, mock_clients: bool = True) -> None:
        words = shlex.split(command)
        network = _NETWORK.format_map(http_json.get(chain.nodes[0] + "/eth/v1/beacon/genesis")["data"]).split()
        cluster = run.path("charon-shares")
        run_program([*words, "create", "cluster", "--cluster-dir", cluster, "--name", "charon", "--nodes", len(chain.nodes), "--insecure-keys",
                     "--split-existing-keys", "--split-keys-dir", keystores, "--fee-recipient-addresses", FEE_RECIPIENT,
                     "--withdrawal-addresses", FEE_RECIPIENT, *network], 600, check=True)
        http, p2p = free_ports(2)
        relay = run.start("relay", [*words, *_RELAY.format(data=run.path("relay"), http=http, p2p=p2p).split()])
        url = f"http://127.0.0.1:{http}"
        wait_until(lambda: not relay.running or _is_there(url), START_TIMEOUT, "Charon's relay")
        self.folders = [os.path.join(cluster, f"node{number}") for number in range(len(chain.nodes))]
        self.nodes: list[Process] = []
        self.apis: list[str] = []
        for number, (node, folder) in enumerate(zip(chain.nodes, self.folders, strict=True)):
            api, metrics, own = free_ports(3)
            argv = [*words, *_RUN.format(folder=folder, node=node, api=api, metrics=metrics, p2p=own, relay=url).split(), *network]
            if mock_clients:
                argv += ["--simnet-validator-mock", "--simnet-validator-keys-dir", os.path.join(folder, "validator_keys")]
            self.nodes.append(run.start(f"charon{number}", argv))
            self.apis.append(f"http://127.0.0.1:{api}")


def _is_there(url: str) -> bool:
    try:
        http_json.request("GET", url)
        return True
    except http_json.HttpError:
        return False
