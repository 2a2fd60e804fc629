"""Runs a real validator client with all keys of a simulated chain (minimal preset) in two holdfast-signers, with four
protectors and a quorum of three. The load balancer is HAProxy with packaging/haproxy/signers.cfg if it is installed or given by
--haproxy, and otherwise a round-robin TCP balancer.

The client gets one epoch to fetch its duties, and then five epochs are counted. A signer is killed in the second and a
protector in the third. No attestation, block, aggregate, sync committee message or contribution may be missed. Without HAProxy,
requests in flight when the signer is killed may be lost, because some clients do not retry.

  scripts/prove signer-clients --client prysm=/opt/prysm/validator \
      --client "vero=/opt/vero/venv/bin/python /opt/vero/src/main.py" --client lodestar=/opt/lodestar/lodestar

Each client runs without Internet access. Prysm must be built for the minimal preset (`-tags minimal`). Prints one JSON line at
the end.
"""
import argparse
import json
import os
import shlex
import shutil
import sys
from pathlib import Path

from harness import http_json
from harness.balancer import Balancer, HaProxy
from harness.cluster import Duties
from harness.processes import Process, Run
from harness.proof import conclude
from harness.rig import start_rig
from harness.signer import Signer, fork_versions
from harness.slot_book import SlotBook

FEE_RECIPIENT = "0x" + "f0" * 20
# Each client's arguments, with the placeholders {signer}, {node}, {spec} and {data}.
CLIENTS = {
    "prysm": "--accept-terms-of-use --disable-monitoring --disable-account-metrics --enable-beacon-rest-api --beacon-rest-api-provider {node} "
             "--chain-config-file {spec} --datadir {data} --suggested-fee-recipient " + FEE_RECIPIENT +
             " --validators-external-signer-url {signer} --validators-external-signer-public-keys {signer}/api/v1/eth2/publicKeys",
    "vero": "--network custom --network-custom-config-path {spec} --beacon-node-urls {node} --remote-signer-url {signer} --data-dir {data} "
            "--metrics-port 0 --fee-recipient " + FEE_RECIPIENT,
    "lodestar": "validator --network dev --paramsFile {spec} --beaconNodes {node} --dataDir {data} --suggestedFeeRecipient " + FEE_RECIPIENT +
                " --externalSigner.urls {signer} --externalSigner.fetch --builder",
    "teku": "validator-client --network {spec} --beacon-node-api-endpoints {node} --data-path {data} --log-destination CONSOLE "
            "--validators-external-signer-url {signer} --validators-external-signer-public-keys external-signer "
            "--validators-proposer-default-fee-recipient " + FEE_RECIPIENT,
    "lighthouse": "vc --testnet-dir {data}/testnet --datadir {data} --beacon-nodes {node} --init-slashing-protection "
                  "--suggested-fee-recipient " + FEE_RECIPIENT,
}
ENVIRONMENT = {"LODESTAR_PRESET": "minimal"}
# These clients submit only one aggregate per committee, however many aggregators they have (validator/client/aggregate.go,
# AggregatorsGroupedByCommittee.java).
ONE_AGGREGATE = ("prysm", "teku")


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/prove signer-clients", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--client", action="append", required=True, metavar="NAME=COMMAND", help=f"the command that starts one of {', '.join(CLIENTS)}")
    parser.add_argument("--epochs", type=int, default=5, help="epochs to count (default 5)")
    parser.add_argument("--haproxy", metavar="COMMAND", default=shutil.which("haproxy") or "", help="the command that starts HAProxy; '' for none")
    parser.add_argument("--validators", type=int, default=64)
    parser.add_argument("--slot-ms", type=int, default=4000)
    parser.add_argument("--json", action="store_true", help="print only the JSON line")
    parser.add_argument("--keep-logs", action="store_true")
    options = parser.parse_args()
    for client in options.client:
        name = client.partition("=")[0]
        if name not in CLIENTS or not client.partition("=")[2]:
            parser.error(f"--client {client}: expected NAME=COMMAND with one of {', '.join(CLIENTS)}")
    if options.epochs < 3:
        parser.error("--epochs must be at least 3")
    return options


def missing_of(client: str, kind: str, duties: Duties) -> int:
    if client in ONE_AGGREGATE and kind == "aggregation" and duties.accepted:
        return 0
    return max(0, duties.expected - duties.accepted)


def empty_genesis_state(genesis_time: int, validators_root: str) -> bytes:
    """A Fulu BeaconState of the minimal preset in SSZ, with only the two fields that Lighthouse's validator client reads."""
    payload_header = bytes(436) + (584).to_bytes(4, "little") + bytes(144)
    # A number is the size of consecutive fixed fields, and bytes are a field of variable size.
    fields: list[int | bytes] = [4232, b"", 72, b"", 8, b"", b"", 2560, b"", b"", 121, b"", 3168, payload_header, 16, b"", 48,
                                 b"", b"", b"", 128]
    fixed, variable = genesis_time.to_bytes(8, "little") + bytes.fromhex(validators_root[2:]), b""
    size = len(fixed) + sum(field if isinstance(field, int) else 4 for field in fields)
    for field in fields:
        if isinstance(field, int):
            fixed += bytes(field)
        else:
            fixed += (size + len(variable)).to_bytes(4, "little")
            variable += field
    return fixed + variable


class BalancedSigners:
    def __init__(self, run: Run, options: argparse.Namespace) -> None:
        self._run = run
        # The releases of the third-party clients lack Gloas.
        rig = start_rig(run, fork="fulu", nodes=1, validators=options.validators, slot_ms=options.slot_ms, block_at=None, genesis_delay_ms=15000,
                        proposals_of_ours=1, mode="shared")
        self.chain, self.cluster = rig.chain, rig.cluster
        spec = http_json.get(self.chain.nodes[0] + "/eth/v1/config/spec")["data"]
        self._spec = run.path("spec.yaml")
        with open(self._spec, "w") as file:
            file.writelines(f"{name}: {value}\n" for name, value in spec.items() if isinstance(value, str))
        self.signers = [Signer(run, name, rig.keystores, self.cluster.file, "--fork-versions", fork_versions(self.chain)).start()
                        for name in ("first", "second")]
        ports = [int(signer.url.rsplit(":", 1)[1]) for signer in self.signers]
        self.balancer = HaProxy(run, shlex.split(options.haproxy), ports) if options.haproxy else Balancer(ports)

    def _write_lighthouse_files(self, data: Path) -> None:
        """Lighthouse takes its network from a directory, and does not ask a signer for its keys."""
        for folder in ("testnet", "validators"):
            (data / folder).mkdir()
        shutil.copy(self._spec, data / "testnet/config.yaml")
        (data / "testnet/deposit_contract_block.txt").write_text("0")
        state = empty_genesis_state(int(self.chain.time.genesis_time), self.chain.info["genesis_validators_root"])
        (data / "testnet/genesis.ssz").write_bytes(state)
        definitions = [{"enabled": True, "voting_public_key": key, "type": "web3signer", "url": self.balancer.url}
                       for key in http_json.get(self.signers[0].url + "/api/v1/eth2/publicKeys")]
        (data / "validators/validator_definitions.yml").write_text(json.dumps(definitions))

    def start(self, client: str) -> Process:
        name, _, command = client.partition("=")
        data = self._run.path("data")
        os.mkdir(data)
        if name == "lighthouse":
            self._write_lighthouse_files(Path(data))
        places = {"signer": self.balancer.url, "node": self.chain.nodes[0], "spec": self._spec, "data": data}
        words = [word.format(**places) for word in CLIENTS[name].split()]
        return self._run.start(name, [*shlex.split(command), *words], env=os.environ | ENVIRONMENT | {"HOME": data})


def count(run: Run, client: str, options: argparse.Namespace) -> dict[str, object]:
    rig = BalancedSigners(run, options)
    name = client.partition("=")[0]
    process = rig.start(client)
    time = rig.chain.time
    first = time.first_slot(1)
    book = SlotBook(rig.chain, first)
    signer_dies = time.first_slot(2) + 2
    book.sleep_to_slot(signer_dies, 0.5)
    peaks = [rig.signers[0].process.rss_bytes(peak=True)]
    rig.signers[0].process.kill()
    book.sleep_to_slot(time.first_slot(3) + 2, 0.5)
    rig.cluster.members[0].kill()
    last = time.first_slot(1 + options.epochs) - 1
    book.sleep_to_slot(last + 1)
    book.close(last)
    peaks.append(rig.signers[1].process.rss_bytes(peak=True))
    figures: dict[str, object] = {"client": name, "epochs": options.epochs, "validators": options.validators,
                                  "haproxy": bool(options.haproxy), "running": process.running, "slashable": rig.chain.totals([]).slashable}
    examples: list[str] = []
    under_way = missing = 0
    done: dict[str, int] = {"attestation": 0}
    for slot in range(first, last + 1):
        entry = book.entries[slot]
        lacking = {kind: missing_of(name, kind, duties) for kind, duties in entry.kinds.items()}
        missed = entry.missing + sum(lacking.values())
        done["attestation"] += entry.included
        for kind, duties in entry.kinds.items():
            done[kind] = done.get(kind, 0) + duties.accepted
        if slot == signer_dies:
            under_way = missed
        elif missed or not entry.due:
            missing += missed or 1
            examples += [entry.describe(), *(f"{kind}: {why}" for kind, many in lacking.items() if many for why in entry.kinds[kind].missed)]
    figures |= {"done": done, "lost_under_way": under_way, "missing": missing, "examples": examples[:20],
                "signers_mb": [round(peak / 1e6) for peak in peaks], "refusals": [line for signer in rig.signers for line in signer.process.log().splitlines() if " warn" in line.lower()][:20]}
    rig.balancer.close()
    lost = missing + (under_way if options.haproxy else 0)
    figures["holds"] = process.running and not lost and figures["slashable"] == 0
    return figures


def prove(options: argparse.Namespace) -> dict[str, object]:
    results = []
    for client in options.client:
        with Run("signer-clients", keep=options.keep_logs) as run:
            results.append(count(run, client, options))
            if not results[-1]["holds"]:
                run.keep()
        if not options.json:
            print("\n".join(f"{name}: {value}" for name, value in results[-1].items()), flush=True)
    return {"proof": "signer-clients", "holds": all(result["holds"] for result in results), "clients": results}


def main() -> int:
    options = arguments()
    return conclude("signer-clients", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
