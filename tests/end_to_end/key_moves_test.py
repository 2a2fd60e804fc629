"""An operator's customers bring keys and take them away, while the pair keeps running."""

import re
from collections.abc import Iterable

from harness import clock
from harness.keyed_pair import KeyedPairTest


class CustomersMove(KeyedPairTest):
    """Three customers have their keys at one remote signer. bench/key_changes.py runs this with 2,000 keys."""

    writes_keys = False
    slot_ms = 4000
    leaving, staying, arriving = range(4), range(4, 40), range(40, 50)
    validators = arriving.stop

    def start_instances(self) -> None:
        self.keys = self.chain.public_keys()
        self.keystores = ""
        options = ["--remote-signer-keys", self.write_list(range(self.staying.stop))]
        options += ["--proposer-settings", self.write_customers(range(self.staying.stop))]
        self.start_keyed_pair(range(self.staying.stop), primary=options, secondary=options)

    @staticmethod
    def address_of(index: int) -> str:
        return "0x" + f"c{index % 3}" * 20

    def write_customers(self, indices: Iterable[int]) -> str:
        tables = (f'[keys."{self.keys[i]}"]\nfee_recipient = "{self.address_of(i)}"\n' for i in indices)
        return self.write("customers.toml", "".join(tables))

    def assert_no_loss(self, epochs: int) -> set[int]:
        """Of the keys that stay, in every epoch since the previous call. Returns who attested in the last one."""
        attested: set[int] = set()
        for epoch in range(self.unchecked, self.unchecked + epochs):
            attested = self.attested(epoch)
            self.assertEqual(set(self.staying) - attested, set(), f"epoch {epoch}")
            for kind, duties in self.chain.kinds(self.slots_of(epoch)).items():
                losers = {int(index) for index in re.findall(r"validator (\d+):", " ".join(duties.missed))}
                self.assertEqual(losers & set(self.staying), set(), f"{kind}: {duties.missed}")
        self.unchecked += epochs
        return attested

    def test_the_other_keys_lose_no_duty(self) -> None:
        previous_operator = self.start_other_client(self.arriving, "previous")
        self.unchecked: int = self.next_epoch() + 4
        self.assert_no_loss(1)

        previous_operator.process.stop(90)
        self.import_history_of("previous")
        by_api = self.leaving[::2]
        self.change_keys("secondary", "DELETE", "remotekeys", {"pubkeys": [self.keys[i] for i in by_api]})
        ours = range(self.staying.start, self.arriving.stop)
        self.write_customers(ours)
        self.write_list(ours)
        self.signer_holds(ours)
        self.assert_no_loss(2)
        self.start_other_client(self.leaving, "next")
        self.assertEqual(self.assert_no_loss(5), set(range(self.validators)))
        self.assertEqual(self.problems(), set())
        for name in self.ports:
            self.assertEqual({one["pubkey"] for one in self.api(name, "GET", "remotekeys")}, {self.keys[i] for i in ours})
            paid = self.api(name, "GET", f"validator/{self.keys[ours[-1]]}/feerecipient")["ethaddress"]
            self.assertEqual(paid, self.address_of(ours[-1]))

        self.signer.kill()
        self.state_after(3)
        self.start_other_client(self.staying[:1], "second")
        attested, problems = self.state_after(3)
        self.assertIn(self.staying[0], attested)
        self.assertIn("halted", problems)
        self.signer.restart()
        attested, problems = self.state_after(4)
        self.assertEqual(attested, {*self.leaving, self.staying[0]})
        self.assertIn("halted", problems)


class ManyKeys(KeyedPairTest):
    """With many keys, a running instance computes its digests in several steps, and a starting one all at once."""

    validators = 2

    def start_instances(self) -> None:
        self.start_keyed_pair(range(2), primary=[], secondary=[])

    def test_the_instances_agree_after_changes_and_after_a_restart(self) -> None:
        keys = [f"0x{index * 7919:032x}{0:064}" for index in range(1, 1301)]
        self.change_keys("primary", "POST", "remotekeys", {"remote_keys": [{"pubkey": key} for key in keys]})
        self.change_keys("primary", "DELETE", "remotekeys", {"pubkeys": keys[:200]})
        self.api("primary", "POST", f"validator/{keys[-1]}/feerecipient", {"ethaddress": "0x" + "c1" * 20})
        clock.sleep(10)
        running = self.primary.health()["configuration"]
        self.assertEqual(running["key_count"], 1102)
        self.assertEqual(self.secondary.health()["configuration"], running)
        self.secondary.process.stop(90)
        self.secondary.start().wait_ready(600)
        self.assertEqual(self.secondary.health()["configuration"], running)
