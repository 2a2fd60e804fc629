"""Command lines for each consensus client on a private chain: 127.0.0.1 by default, no discovery, and only static peers."""
import dataclasses
import os
import urllib.parse

from . import http_json


@dataclasses.dataclass(frozen=True)
class Place:
    """The paths, ports and chain parameters of one beacon node."""
    folder: str
    config: str          # the chain's configuration, YAML
    genesis: str         # the genesis state, SSZ
    jwt: str             # the secret that it shares with its execution client
    key_file: str        # the network key, hex; `folder` also has it as js-libp2p's peer-id.json
    engine: str          # URL of its execution client
    http: int            # ports
    p2p: int
    metrics: int
    spare: tuple         # ports for services that need one but are not used
    peers: tuple         # (multiaddress, peer id) of all others
    fee_recipient: str   # the fallback for proposers that set none; no block may pay it
    host: str = "127.0.0.1"    # the address at which others reach it; only Prysm supports another one
    listen: str = "127.0.0.1"  # of its APIs and P2P port
    sync_peers: int = 1        # with 0, Prysm also works without peers
    preset: str = "minimal"    # Prysm's is fixed when it is built


def prysm(programs, place):
    argv = [os.path.join(programs, "beacon-chain"), "--accept-terms-of-use", "--datadir", place.folder,
            "--chain-config-file", place.config, "--genesis-state", place.genesis, "--jwt-secret", place.jwt,
            "--execution-endpoint", place.engine, "--contract-deployment-block", 0, "--chain-id", 1337, "--network-id", 1337,
            "--deposit-contract", "0x" + "42" * 20, "--http-host", place.listen, "--http-port", place.http,
            "--rpc-host", place.listen, "--rpc-port", place.spare[0], "--monitoring-host", "127.0.0.1", "--monitoring-port", place.metrics,
            "--no-discovery", "--disable-quic", "--p2p-local-ip", place.listen, "--p2p-host-ip", place.host,
            "--p2p-tcp-port", place.p2p, "--p2p-udp-port", place.spare[1], "--p2p-priv-key", place.key_file,
            "--p2p-colocation-whitelist", place.host + "/8", "--min-sync-peers", place.sync_peers, "--minimum-peers-per-subnet", 0,
            "--subscribe-all-subnets", "--suggested-fee-recipient", place.fee_recipient, "--disable-log-colors"]
    for address, _ in place.peers:
        argv += ["--peer", address]
    return argv


def lodestar(programs, place):
    return [os.path.join(programs, "lodestar"), "beacon", "--preset", place.preset, "--dataDir", place.folder, "--paramsFile", place.config,
            "--genesisStateFile", place.genesis, "--jwtSecret", place.jwt, "--execution.urls", place.engine,
            "--rest.address", "127.0.0.1", "--rest.port", place.http, "--rest.namespace", "all",
            "--metrics", "true", "--metrics.address", "127.0.0.1", "--metrics.port", place.metrics,
            "--listenAddress", "127.0.0.1", "--port", place.p2p, "--discv5", "false", "--mdns", "false", "--disablePeerScoring", "true",
            "--subscribeAllSubnets", "true", "--disableLightClientServer", "true", "--suggestedFeeRecipient", place.fee_recipient,
            "--logFile", "none"]


CLIENTS = {"prysm": prysm, "lodestar": lodestar}


def introduce_to_lodestar(url, place):
    """Connects Lodestar to its peers through the API, because it has no flag for static peers."""
    for address, peer_id in place.peers:
        http_json.post(f"{url}/eth/v1/lodestar/connect_peer?" + urllib.parse.urlencode({"peerId": peer_id, "multiaddr": address}), None)


INTRODUCE = {"lodestar": introduce_to_lodestar}  # clients whose peers must be added at run time

# Each client's metric for gossip messages that failed validation.
REFUSED = {"prysm": r'^p2p_message_failed_validation_total\{topic="[^"]*/([a-z_]+?)_?\d*/ssz_snappy"\} (\d+)',
           "lodestar": r'^lodestar_gossip_validation_reject_total\{topic="(\w+)"\} (\d+)'}
