"""A key that is disabled at one instance of a pair stops at the other, also after a takeover and a restart."""
import json
import pathlib

from harness import http_json
from harness.cluster import Instance
from harness.processes import wait_until
from harness.rig import NO_DETECTION, TIMEOUT, RigTest


class DisabledKeys(RigTest):
    nodes = 1
    validators = 16
    members = quorum = 1

    def start_instances(self) -> None:
        options = {}
        for name in ("primary", "secondary"):
            pathlib.Path(self.run_.path(name + ".toml")).write_text("[keys]\n", encoding="utf-8")
            options[name + "_options"] = [*NO_DETECTION, "--proposer-settings", self.run_.path(name + ".toml"),
                                          "--data-dir", self.make_directory(name + "-data")]
        self.start_pair(**options)

    def disable(self, instance: Instance, index: int) -> None:
        keystore = json.loads(pathlib.Path(self.keystores, f"keystore-{index:04}.json").read_text(encoding="utf-8"))
        settings = pathlib.Path(self.run_.path(instance.name + ".toml"))
        settings.write_text(f'[keys."0x{keystore["pubkey"]}"]\nenabled = false\n', encoding="utf-8")

    def signers_of_eight_slots(self) -> tuple[set[int], set[int]]:
        """The validators that were due in the next whole epoch, and those that signed."""
        first = self.chain.time.first_slot(self.chain.time.epoch_of(self.chain.time.slot() + 1) + 1)
        self.chain.time.wait_slot(first + 8)
        slots = [http_json.get(f"{self.chain.admin}/attestations?slot={slot}") for slot in range(first, first + 8)]
        return ({index for slot in slots for index in slot["due"]},
                {index for slot in slots for group in slot["signed"] for index in group["validators"]})

    def test_both_directions_and_a_restart(self) -> None:
        self.disable(self.primary, 0)
        self.disable(self.secondary, 1)
        for instance in self.pair.both:
            instance.wait_for(lambda health: health["configuration"]["key_count"] == 14, TIMEOUT, "to stop both keys")
        wait_until(lambda: not self.secondary.status()["peer"]["differences"], TIMEOUT, "the keys to compare equal")
        self.assertTrue(self.primary.active())
        self.primary.kill()
        self.secondary.kill()
        self.secondary.start().wait_for(lambda health: health["on_duty"], TIMEOUT, "to take over alone")
        due, signed = self.signers_of_eight_slots()
        self.assertEqual((set(range(16)), set(range(2, 16))), (due, signed))
