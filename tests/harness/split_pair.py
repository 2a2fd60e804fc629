"""A pair with one simulated beacon node each, on the mainnet preset, whose chain can split. Branch 0 is the valid one."""
import os

from . import http_json
from .cluster import Chain, Instance
from .processes import Run
from .rig import FEE_RECIPIENT, NO_DETECTION, check_of, start_rig

EPOCH = 100  # the source from slot 32 on, wherever that epoch was justified
START = 32 * EPOCH  # slots are counted from here


def set_branch(chain: Chain, number: int, **fields: object) -> None:
    http_json.post(chain.admin + "/branch", {"branch": number, **fields})


def signed_sources(chain: Chain, slots: range) -> list[int | None]:
    """For each attestation that was due in these slots, its source, or None."""
    sources = []
    for slot in slots:
        found = http_json.get(f"{chain.admin}/attestations?slot={slot}")
        signed = {index: int(group["data"]["source"]["epoch"]) for group in found["signed"] for index in group["validators"]}
        sources += [signed.get(index) for index in {*found["due"], *signed}]
    return sources


def hold_of(instance: Instance) -> str:
    return {None: "none", True: "young", False: "critical"}[check_of(instance.health(), "chain_split")["ok"]]


class SplitPair:
    """For the holds that 0.4.0 stored, and therefore on Fulu."""

    def __init__(self, run: Run, slot_ms: int = 12000, validators: int = 32) -> None:
        rig = start_rig(run, fork="fulu", preset="mainnet", slot_ms=slot_ms, nodes=2, validators=validators, members=3, quorum=2,
                        sim_options=("--others", 3200, "--start-slot", START - 4))
        self.chain = rig.chain
        self.protectors = rig.protectors
        options = {}
        for role in "primary", "secondary":
            os.makedirs(run.path(role), 0o700, exist_ok=True)
            options[role + "_options"] = [*NO_DETECTION, "--fee-recipient", FEE_RECIPIENT, "--data-dir", run.path(role)]
        self.pair = rig.start_pair(primary_nodes=self.chain.nodes[:1], secondary_nodes=self.chain.nodes[1:], **options)

    def until(self, slot: int) -> None:
        self.chain.time.wait_slot(START + slot, 0.9)

    def split(self, wrong_node: int) -> None:
        """Three quarters of the stake follow an invalid branch, and the other node gets no further block."""
        set_branch(self.chain, 1, nodes=[wrong_node], participation=75, block_percent=100)
        set_branch(self.chain, 0, participation=25, block_percent=0)

    def sources(self, first: int, last: int) -> list[int | None]:
        self.until(last)
        return signed_sources(self.chain, range(START + first, START + last + 1))
