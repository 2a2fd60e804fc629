"""Second signers and recovery, with real processes: another client with the same keys, a power cut, and a protector that is
replaced while its site is cut off."""
import subprocess
import typing
import unittest
from pathlib import Path

from harness.cluster import Cluster, Primary, Protector, program
from harness.processes import free_port, wait_until
from rig import BLOCK_MS, FINALIZING, NO_DETECTION, RigTest

TIMEOUT = 60.0


class OneMachine(RigTest):
    nodes = 2
    validators = 16
    members = 1
    quorum = 1
    chain_options: typing.ClassVar = {"slot_ms": 1000, "genesis_delay_ms": 4000, "options": ["--block-ms", BLOCK_MS]}

    def attested(self, epoch):
        found = set()
        first = self.chain.time.first_slot(epoch)
        for slot in range(first, first + self.chain.time.slots_per_epoch):
            self.after(slot)
            found |= {item["validator"] for item in self.chain.received(slot)["received"]}
        return found

    def power_cut(self, from_epoch, to_epoch):
        self.chain.time.wait_slot(self.chain.time.first_slot(from_epoch), 0.9)
        self.primary.kill()
        self.protectors[0].kill()
        self.chain.time.wait_slot(self.chain.time.first_slot(to_epoch))
        self.protectors[0].launch().ready()


class PowerCut(OneMachine):
    chain_options: typing.ClassVar = {**OneMachine.chain_options, "options": ["--block-ms", BLOCK_MS, *FINALIZING]}

    def test_attestations_resume_with_the_next_epoch(self):
        self.power_cut(1, 4)
        self.assertEqual(self.protectors[0].status()["floor_target_epoch"], "4")
        self.primary.start()
        self.assertEqual(self.attested(5), set(range(self.validators)), self.primary.process.last_lines(20))


class PowerCutWithoutFinality(OneMachine):
    def test_validators_are_locked_out_until_the_records_are_declared_complete(self):
        self.power_cut(0, 2)
        self.primary.start()
        self.primary.wait_for(lambda health: any(check["name"] == "locked_out" and not check["ok"] for check in health["checks"]),
                              TIMEOUT, "to report the lockout")
        subprocess.run([str(program("holdfast")), "protection", "complete", "--all", "--nothing-missing", "--cluster",
                        str(self.cluster.file)], check=True, capture_output=True, timeout=TIMEOUT)
        wait_until(lambda: self.chain.accepted(self.chain.time.slot()) > 0, TIMEOUT, "an attestation")


class Resume(OneMachine):
    def test_the_operator_ends_the_wait(self):
        self.power_cut(0, 2)
        self.assertIn("holdfast protection resume", self.protectors[0].status()["detail"])
        subprocess.run([str(program("holdfast")), "protection", "resume", "--not-restored", "--cluster", str(self.cluster.file)],
                       check=True, capture_output=True, timeout=TIMEOUT)
        status = self.protectors[0].status()
        self.assertEqual((status["state"], status["floor_target_epoch"]), ("voting", "0"))


class NodesThatHangOnBlocks(OneMachine):
    def test_the_wait_is_reported_and_ends(self):
        self.chain.time.wait_slot(self.chain.time.first_slot(1) - 2)
        self.primary.kill()
        for node in range(self.nodes):
            self.chain.faults(node, path_latency_ms={"v2/beacon/blocks/": 60000})
        self.chain.time.wait_slot(self.chain.time.first_slot(2) + 1)
        self.primary.start()

        def reported(health):
            return any(check["name"] == "missed_attestations" and not check["ok"] and "cannot be read" in check["detail"]
                       for check in health["checks"])

        self.primary.wait_for(reported, TIMEOUT, "to report the cause")
        wait_until(lambda: self.primary.status()["validators"]["held_back"] == 0, TIMEOUT, "the full wait to end")


class SecondSigner(OneMachine):
    def test_a_client_that_signs_while_we_cannot_halts_its_keys(self):
        """Our instance is cut off from its protector, so that the other client's attestations are the only ones."""
        self.chain.time.wait_slot(self.chain.time.first_slot(1))
        other = Cluster(self.run_, 1, 1, self.chain.time, self.chain.info["genesis_validators_root"], name="other", prefix="q")
        other.start()
        self.protectors[0].kill()
        rival = Primary(self.run_, self.chain.nodes, self.keystores, other, NO_DETECTION, instance="rival")
        rival.wait_ready()
        self.after(self.next_slot() + 1)
        self.protectors[0].launch().ready()
        wait_until(lambda: int(self.protectors[0].status()["halted"]) > 0, TIMEOUT, "a halt")
        self.assertEqual(self.primary.status()["validators"]["held_back"], self.validators)
        self.primary.process.wait_line("another client signs with them", TIMEOUT)


class Replacement(RigTest):
    nodes = 1
    validators = 8
    chain_options: typing.ClassVar = {"slot_ms": 500, "genesis_delay_ms": 0}

    @classmethod
    def start_instances(cls):
        pass

    def test_a_new_address_needs_a_majority_or_the_flag(self):
        for member in self.protectors[2:]:
            member.kill()
        port = free_port()
        moved = Path(self.run_.path("moved.toml"))
        moved.write_text(Path(self.cluster.file).read_text().replace(self.protectors[2].url, f"http://127.0.0.1:{port}"))
        new = Protector(self.run_, moved, "p3", port)
        new.data = self.run_.path("new-p3")
        new.launch(options=["--rejoin"])
        new.process.wait_line(r"only 2 of 4 protectors confirm this", TIMEOUT)
        self.assertFalse(Path(new.data, "protection.sqlite").exists())
        new.kill()
        new.launch(options=["--rejoin", "--replace-without-majority"]).ready()
        self.assertIn(new.status()["state"], ("starting", "rejoining"))
        self.assertTrue(Path(new.data, "protection.sqlite").exists())


if __name__ == "__main__":
    unittest.main()
