"""The routine jobs of the manual on a pair and a witness: three booted Debian machines, and an ordinary user with sudo and ssh.

The keys come from a folder in Lighthouse's layout with an export, and are set up as in `scripts/prove witness`. The user adds a key,
changes the fee recipient and the beacon nodes, rejoins a protector and replaces the secondary's machine. Then all machines reboot, the
first lines of `holdfast status` must name three faults, and a key is removed. Duties may be missed only in the reboot and the
faults, and by a key while it is not in use. The simulated chain runs outside the machines.

Needs root. With HOLDFAST_BIN, the packages are made of those programs, and nothing is compiled. It takes about 20 minutes.
"""
import contextlib
import json
import pathlib
import re
import shutil
import sys
from collections.abc import Iterator
from typing import Any

from harness import http_json
from harness.cluster import fee_recipient_of
from harness.debian import Machine
from harness.package_pair import FEE_RECIPIENT, SECONDARY
from harness.package_rig import DATABASE, PROTECTOR
from harness.processes import ProcessError
from harness.proof import conclude

from .prove_witness import HOME, USER, WAIT, Proof, arguments, as_user, prove

NEW_RECIPIENT = "0x" + "33" * 20
LATER = "validator 0:"  # how the chain names the key that is added and removed


class Routine(Proof):
    steps_with_misses = ("reboot", "faults")

    def go(self) -> dict[str, Any]:
        self._slots: dict[str, range] = {}
        self._install("--proposals-of-ours", "2")
        key = self._lay_out_keys()
        self._set_up("--keystores=~/lighthouse/validators --slashing-protection-file slashing_protection.json")
        with self._step("add a key"):
            self._run(self._primary, "keys add --from new_keys --new-validators")
            self._diagnosed(self._secondary, f"Signing: +yes, by primary, for {self._options.validators} active")
        with self._step("change the fee recipient"):
            self._run(self._secondary, f"set --fee-recipient {NEW_RECIPIENT}")
            self._expect_payment()
        with self._step("change beacon nodes"):
            first, second, third = self._rig.chain.nodes
            self._run(self._primary, f"set --beacon-nodes {first}")
            self._run(self._secondary, f"set --beacon-nodes {third}")
            self._run(self._secondary, f"set --add-beacon-node {second} --attestation-threshold 1")
            self._run(self._primary, f"set --remove-beacon-node {third} --attestation-threshold 1")
            self._wait_until_whole()
        with self._step("renew the certificates"):
            self._run(self._primary, "setup renew --force")
            for machine in (self._secondary, self._witness):
                before = pathlib.Path(machine.path("/etc/holdfast/ca.pem")).read_text()
                machine.must("systemctl", "is-active", "holdfast-renew.timer")
                machine.must("systemctl", "start", "holdfast-renew.service")
                if pathlib.Path(machine.path("/etc/holdfast/ca.pem")).read_text() == before:
                    raise ProcessError(f"holdfast-renew.service did not renew the CA on {machine.name}")
        with self._step("rejoin a protector"):
            self._witness.must("systemctl", "stop", PROTECTOR)
            shutil.rmtree(self._witness.path(DATABASE))
            self._run(self._witness, "setup rejoin")
        with self._step("replace a machine"):
            self._replace_secondary()
        with self._step("reboot"):
            self._reboot()
        with self._step("faults"):
            self._faults()
        with self._step("remove a key"):
            self._run(self._secondary, f"keys delete {key} --to leaving")
            self._diagnosed(self._primary, f"Signing: +yes, by primary, for {self._options.validators - 1} active")
            self._rig.book.sleep_to_slot(self._rig.chain.time.slot() + self._rig.chain.time.slots_per_epoch)
        return self._judge()

    def _lay_out_keys(self) -> str:
        """Puts the first key into new_keys and the others into Lighthouse's layout, and returns the first."""
        home = pathlib.Path(self._primary.path(HOME))
        first, *others = sorted(home.glob("validator_keys/keystore*.json"))
        for folder in ("new_keys", "lighthouse/secrets"):
            (home / folder).mkdir(parents=True)
        definitions, records = "---\n", []
        for file in others:
            key = "0x" + json.loads(file.read_text())["pubkey"]
            keystore, password = f"lighthouse/validators/{key}/voting-keystore.json", f"lighthouse/secrets/{key}"
            (home / keystore).parent.mkdir(parents=True)
            file.rename(home / keystore)
            file.with_suffix(".txt").rename(home / password)
            definitions += (f'- enabled: true\n  voting_public_key: "{key}"\n  type: local_keystore\n'
                            f"  voting_keystore_path: {HOME}/{keystore}\n  voting_keystore_password_path: {HOME}/{password}\n")
            records.append({"pubkey": key, "signed_blocks": [], "signed_attestations": []})
        metadata = {"interchange_format_version": "5", "genesis_validators_root": self._rig.chain.info["genesis_validators_root"]}
        (home / "slashing_protection.json").write_text(json.dumps({"metadata": metadata, "data": records}))
        (home / "lighthouse/validators/validator_definitions.yml").write_text(definitions)
        key = "0x" + json.loads(first.read_text())["pubkey"]
        for file in (first, first.with_suffix(".txt")):
            file.rename(home / "new_keys" / file.name)
        self._primary.must("chown", "-R", USER + ":", HOME)
        return key

    @contextlib.contextmanager
    def _step(self, name: str) -> Iterator[None]:
        first = max((slots.stop for slots in self._slots.values()), default=0)
        yield
        self._slots[name] = range(first, self._rig.chain.time.slot() + 1)
        self._note(name, {"slots": len(self._slots[name])})

    def _run(self, machine: Machine, command: str) -> str:
        printed = self._meanwhile(lambda: as_user(machine, "sudo holdfast " + command))
        print(f"--- {machine.name}: holdfast {command}\n{printed}", file=sys.stderr, flush=True)
        return printed

    def _diagnosed(self, machine: Machine, pattern: str) -> None:
        """Waits until the first four lines of `holdfast status` match."""
        def matches() -> bool:
            self._rig.book.sleep_to_slot(self._rig.chain.time.slot() + 1, 0.7)
            return re.search(pattern, "\n".join(machine.call("holdfast", "status")[1].splitlines()[:4]), re.DOTALL) is not None

        self._rig.wait(matches, WAIT, f"the status to match '{pattern}'")
        self._run(machine, "status || true")

    def _expect_payment(self) -> None:
        """A block may pay the previous address for two epochs."""
        def recipient() -> str:
            self._rig.book.sleep_to_slot(self._rig.chain.time.slot() + 1, 0.7)
            block = http_json.get(self._rig.chain.nodes[0] + "/eth/v2/beacon/blocks/head")["data"]["message"]
            return fee_recipient_of(block["body"])

        epoch = self._rig.chain.time.slots_per_epoch
        recipients = [recipient() for _ in range(3 * epoch)][2 * epoch:]
        self._expect(NEW_RECIPIENT in recipients and FEE_RECIPIENT not in recipients, f"the blocks paid {recipients}")

    def _replace_secondary(self) -> None:
        machine = self._secondary
        machine.power_off()
        for folder in ("/etc/holdfast", DATABASE, "/var/lib/holdfast/secondary"):
            shutil.rmtree(machine.path(folder))
        self._boot(machine)
        printed = self._run(self._primary, "setup replace secondary" + (" --dir holdfast-pair/cluster" if self._options.archives else ""))
        self._copy_archives(printed)
        self._run(machine, f"setup install secondary.tar.gz --beacon-nodes {self._rig.chain.nodes[2]}")
        self._wait_until_whole()
        self._run(self._primary, "failover")
        self._expect_payment()
        self._run(self._primary, "failback")

    def _reboot(self) -> None:
        for machine in self._machines.values():
            machine.begin_reboot()
        for machine in self._machines.values():
            self._rig.wait(machine.is_down, WAIT, f"{machine.name} to shut down")
        for machine in self._machines.values():
            machine.boot()
        self._wait_until_whole()
        self._diagnosed(self._primary, r"Signing: +yes.*Action: +none")

    def _faults(self) -> None:
        for machine, unit, pattern in ((self._secondary, SECONDARY, r"Failover: +NOT READY.*Action: +On the secondary's machine, Holdfast does not respond"),
                                       (self._witness, PROTECTOR, r"Failover: +AT RISK.*Action: +Protector p3 on the witness is unreachable")):
            machine.must("systemctl", "stop", unit)
            self._diagnosed(self._primary, pattern)
            machine.must("systemctl", "start", unit)
            self._wait_until_whole()
        for down in (True, False):
            for node in range(len(self._rig.chain.nodes)):
                self._rig.chain.faults(node, down=down)
            self._diagnosed(self._primary, r"Signing: +NO: .*beacon node.*Action: .*Start the beacon node" if down else r"Signing: +yes")
        self._wait_until_whole()
        self._diagnosed(self._primary, r"Signing: +yes.*Action: +none")

    def _judge(self) -> dict[str, Any]:
        book = self._rig.book
        book.close(self._rig.chain.time.slot())
        for name, slots in self._slots.items():
            entries = book.of(slots)
            missed = [text for entry in entries for text in entry.missed]
            missed += [text for entry in entries for duties in entry.kinds.values() for text in duties.missed]
            if name in ("growth", "add a key", "remove a key"):
                missed = [text for text in missed if LATER not in text]
            self._figures[name] = {"slots": len(entries), "attestations_due": sum(entry.due for entry in entries), "misses": len(missed)}
            if name not in self.steps_with_misses:
                self._problems += [f"{name}: {text}" for text in missed]
        slashable = self._rig.chain.score()["slashable_pairs"]
        self._expect(slashable == 0, f"{slashable} slashable pairs")
        return {"proof": "routine", "holds": not self._problems, "slot_ms": self._options.slot_ms, "slashable": slashable,
                **self._figures, "problems": self._problems[:20]}


if __name__ == "__main__":
    OPTIONS = arguments("routine", __doc__)
    sys.exit(conclude("routine", lambda: prove("routine", Routine, OPTIONS)))
