"""Goal: after any sequence of commands, file edits, redeployments, restarts and replaced machines, every signature and block
agrees with what the operator asked for, or the operator is told; and no key is lost. Method: drawn sequences on an installed pair
in virtual time, judged by intent.py and the simulated chain. HOLDFAST_TEST_SEED selects the sequence."""
import itertools
import json
import os
import random
import signal

from harness import clock, http_json
from harness.cluster import fee_recipient_of
from installed_pair import BOTH, PairTest
from intent import Intent, can_decrypt
from machine import FEE_RECIPIENT


class DrawnOperations(PairTest):
    nodes = 2
    validators = 8
    proposals_of_ours = 2

    def setUp(self):
        super().setUp()
        self.draw = random.Random(int(os.environ.get("HOLDFAST_TEST_SEED", "3")))
        self.addresses = (f"0x{number:040}" for number in itertools.count(1))
        self.all_keys = self.pubkeys()
        self.absent = {self.all_keys[index]: (self.set_aside(index), {}) for index in range(3)}  # with their folder and its settings
        self.intent = Intent({"fee_recipient": FEE_RECIPIENT, "builder": False}, {key: {} for key in self.all_keys[3:]})
        self.given = set(self.intent.own)
        self.moved = self.make_directory("moved")
        self.done = []
        self.blocks = 0
        self.valid_until = {}  # the last slot, by key and address: a block may pay the previous address for two epochs
        self.install()

    def any_machine(self):
        return self.machines[self.draw.choice(BOTH)]

    def any_key(self):
        return self.draw.choice(sorted(self.intent.signers()))

    def set_default(self):
        address, builder = next(self.addresses), self.draw.choice((True, False))
        self.assertIn("Stored at", self.any_machine().holdfast("set", "--fee-recipient", address, "--builder", str(builder).lower(), code=None))
        self.intent.defaults = {"fee_recipient": address, "builder": builder}

    def set_own(self):
        key, address = self.any_key(), next(self.addresses)
        self.any_machine().holdfast("set", "--fee-recipient", address, "--validators", key)
        self.intent.own[key]["fee_recipient"] = address

    def set_while_the_other_is_down(self):
        name, other = self.draw.sample(BOTH, 2)
        self.machines[other].stop(other, signal.SIGKILL)
        address = self.intent.defaults["fee_recipient"] = next(self.addresses)
        self.assertIn("at the protectors", self.machines[name].holdfast("set", "--fee-recipient", address))
        self.restart(other)

    def edit_default(self):
        self.intent.defaults["fee_recipient"] = next(self.addresses)
        self.write_default()
        self.restart(*self.draw.sample(BOTH, 2))

    def write_default(self):
        """Brings the files up to date, without a restart."""
        for name in BOTH:
            self.machines[name].set_option(name, "fee-recipient", self.intent.defaults["fee_recipient"])

    def edit_entry(self):
        key, address = self.any_key(), next(self.addresses)
        for name in BOTH:
            self.machines[name].set_entry(key, "fee_recipient", address)
        self.intent.own[key]["fee_recipient"] = address
        self.restart(*self.draw.sample(BOTH, 2))
        if all(key in self.failing(name).get("proposer_settings", "") for name in BOTH):  # the operator follows the advice
            self.any_machine().holdfast("set", "--fee-recipient", address, "--validators", key)

    def disable(self):
        key, name = self.any_key(), self.draw.choice(BOTH)
        self.machines[name].set_entry(key, "enabled", False)
        self.intent.disabled.add(key)
        self.restart(name)

    def enable(self):
        for key, name in itertools.product(self.intent.disabled, BOTH):
            self.machines[name].set_entry(key, "enabled", None)
        self.intent.disabled.clear()
        self.restart(*self.draw.sample(BOTH, 2))

    def add(self):
        key = self.draw.choice(sorted(self.absent))
        folder, own = self.absent.pop(key)
        if key in self.given:
            self.cluster_command("primary", "lift", key)
        self.keys(self.draw.choice(BOTH), "add", "--from", folder, "--new-validators")
        self.intent.own[key] = own
        self.given.add(key)

    def delete(self):
        key, folder = self.any_key(), f"{self.moved}/{len(self.done)}"
        self.keys(self.draw.choice(BOTH), "delete", key, "--to", folder)
        self.absent[key] = folder, self.intent.own.pop(key)

    def redeploy(self):
        name = self.draw.choice(BOTH)
        self.restart(name)
        self.machines[name].write(name + ".toml", self.machines[name].read(name + ".toml"))
        self.restart(name)

    def kill(self):
        name = self.draw.choice(BOTH)
        self.machines[name].stop(name, signal.SIGKILL)
        self.restart(name)

    def lose_machine(self):
        self.replace(self.draw.choice(BOTH))

    def suspended(self):
        """The keys that an instance lists as not signing, with a reason."""
        rows = [row for name in BOTH for row in json.loads(self.instance(name, "validators", "--json"))["validators"]]
        return {row["pubkey"] for row in rows if row["suspended"]}

    def judge_slot(self):
        """Returns the keys that attested."""
        slot = self.next_slot()
        reported = self.suspended()
        self.chain.time.wait_slot(slot, 0.9)
        signers = {self.all_keys[one["validator"]] for one in self.chain.received(slot)["received"]}
        self.assertLessEqual(signers, self.intent.signers(), self.done)
        due = {self.all_keys[index] for index in http_json.get(f"{self.chain.admin}/attestations?slot={slot}")["due"]}
        self.assertEqual(self.intent.silently_absent(due, signers, reported | self.suspended()), set(), f"silently absent after {self.done}")
        block = http_json.get_or_none(f"{self.chain.nodes[0]}/eth/v2/beacon/blocks/{slot}")
        if block and (index := int(block["data"]["message"]["proposer_index"])) < self.validators:
            key = self.all_keys[index]
            self.assertIn(key, self.intent.signers(), self.done)
            recent = {address for (owner, address), last in self.valid_until.items() if owner == key and slot <= last}
            self.assertIn(fee_recipient_of(block["data"]["message"]["body"]), {self.intent.value(key, "fee_recipient"), *recent}, self.done)
            self.blocks += 1
        return signers

    def judge(self):
        clock.sleep(self.slot_ms / 1000)
        for name in BOTH:
            self.assertEqual(self.intent.differences(self.enabled(name)), set(), f"at the {name} after {self.done}")
        for _ in range(2):
            self.judge_slot()
        for key, name in itertools.product(self.given, BOTH):
            self.assertTrue(can_decrypt(key, self.all_keys.index(key), self.machines[name].root, self.moved), f"{key} at the {name} after {self.done}")

    def test_the_installation_does_what_was_asked(self):
        operations = [self.set_default, self.set_own, self.edit_entry, self.write_default, self.add, self.delete, self.disable, self.kill] * 2
        operations += [self.set_while_the_other_is_down, self.edit_default, self.add, self.enable, self.redeploy, self.lose_machine]
        self.draw.shuffle(operations)
        for operation in operations:
            self.done.append(operation.__name__)
            before = [(key, self.intent.value(key, "fee_recipient")) for key in self.intent.own]
            operation()
            self.valid_until |= dict.fromkeys(before, self.chain.time.slot() + 2 * self.chain.time.slots_per_epoch)
            self.judge()
        # After a doppelganger wait, every enabled key signs.
        self.assertEqual(set().union(*(self.judge_slot() for _ in range(40))), self.intent.signers(), self.done)
        self.assertGreater(self.blocks, 5)

    def test_the_judge_fails_on_a_key_that_is_listed_but_does_not_attest(self):
        self.judge()
        self.chain.fault_all(drop_accepted=True)
        with self.assertRaisesRegex(AssertionError, "silently absent"):
            for _ in range(self.chain.time.slots_per_epoch):
                self.judge_slot()
