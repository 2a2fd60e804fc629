"""Second signers and recovery: another client with the same keys, a power cut, and a protector that is
replaced while its site is cut off."""
from pathlib import Path

from harness.cluster import Primary, Protector
from harness.processes import free_port, wait_until
from harness.rig import FINALIZING, NO_DETECTION, TIMEOUT, RigTest, slow_blocks


class OneMachine(RigTest):
    nodes = 2
    validators = 16
    members = 1
    quorum = 1

    def power_cut(self, from_epoch, to_epoch):
        self.chain.time.wait_slot(self.chain.time.first_slot(from_epoch), 0.9)
        self.primary.kill()
        self.protectors[0].kill()
        self.chain.time.wait_slot(self.chain.time.first_slot(to_epoch))
        self.protectors[0].launch().ready()


class PowerCut(OneMachine):
    sim_options = FINALIZING

    def test_attestations_resume_with_the_next_epoch(self):
        self.power_cut(1, 4)
        self.assertEqual(self.protectors[0].status()["floor_target_epoch"], "4")
        self.primary.start()
        self.assertEqual(self.attested(5), set(range(self.validators)), self.primary.process.last_lines(20))


class Resume(OneMachine):
    def test_the_operator_ends_the_wait(self):
        self.power_cut(0, 2)
        self.assertIn("holdfast protection resume", self.protectors[0].status()["detail"])
        self.protection("resume", "--not-restored")
        status = self.protectors[0].status()
        self.assertEqual((status["state"], status["floor_target_epoch"]), ("voting", "0"))


class NodesThatHangOnBlocks(OneMachine):
    def test_the_wait_is_reported_and_ends(self):
        self.chain.time.wait_slot(self.chain.time.first_slot(1) - 2)
        self.primary.kill()
        for node in range(self.nodes):
            self.chain.faults(node, path_latency_ms=slow_blocks(60 * self.slot_ms))
        self.chain.time.wait_slot(self.chain.time.first_slot(2) + 1)
        self.primary.start()

        def reported(health):
            return any(check["name"] == "missed_attestations" and not check["ok"] and "cannot be read" in check["detail"]
                       for check in health["checks"])

        self.primary.wait_for(reported, 3 * TIMEOUT, "to report the cause")
        wait_until(lambda: self.primary.status()["validators"]["held_back"] == 0, 3 * TIMEOUT, "the full wait to end")


class SecondSigner(OneMachine):
    def test_a_client_that_signs_while_we_cannot_halts_its_keys(self):
        """Our instance is cut off from its protector, so that the other client's attestations are the only ones."""
        self.chain.time.wait_slot(self.chain.time.first_slot(1))
        other = self.make_cluster("other").start()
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

    def start_instances(self):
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
