"""A validator exits through `holdfast exit`, and the pair continues to perform the duties of all others."""
import json
import os

from harness.rig import NO_DETECTION, RigTest

EXITING = 5
EXIT_EPOCH = 7  # for an exit requested in epoch 2: 2 + 1 + MAX_SEED_LOOKAHEAD


class Exits(RigTest):
    nodes = 2
    validators = 32
    primary_options = NO_DETECTION

    def start_instances(self):
        self.start_pair()

    def exit(self, *args, code=0):
        """Runs `holdfast exit` with the pair's key folder and beacon nodes, and returns its output."""
        nodes = [word for url in self.chain.nodes for word in ("--beacon-nodes", url)]
        return self.holdfast("exit", "--keystores", self.keystores, *nodes, *args, code=code)

    def test_refused_before_the_validator_may_exit(self):
        self.chain.time.wait_slot(1)
        output = self.exit(EXITING, "--yes", code=1)
        self.assertIn(f"validator {EXITING} ", output)
        self.assertIn("has not been active long enough: it may exit from epoch 2,", output)
        self.assertIn("nothing was signed", output)

    def test_signed_for_a_future_epoch(self):
        self.chain.time.wait_slot(1)
        file = self.run_.path("exit.json")
        self.exit(EXITING + 1, "--yes", "--output", file, "--epoch", "1000")
        self.assertEqual(os.stat(file).st_mode & 0o777, 0o600)
        with open(file, encoding="utf-8") as text:
            self.assertEqual(json.load(text)["message"], {"epoch": "1000", "validator_index": str(EXITING + 1)})
        output = self.exit("--publish", file, "--yes", code=1)
        self.assertIn("voluntary exit epoch is in the future", output)
        self.assertIn("no beacon node accepted an exit", output)

    def test_a_confirmed_exit_is_logged_once_and_the_others_continue(self):
        self.chain.time.wait_slot(self.chain.time.first_slot(2) + 1, 0.5)
        self.assertIn("Name the validators to exit", self.exit())
        output = self.exit(EXITING, code=1)
        self.assertIn("An exit cannot be undone", output)
        self.assertIn("confirmation needs a terminal", output)
        self.assertNotIn("is still pending", self.exit())

        output = self.exit(EXITING, "--yes")
        self.assertIn("The exits of 1 of 1 validator were accepted by a beacon node", output)
        self.assertRegex(self.exit(EXITING, "--yes"), "waiting for inclusion in a block|is already exiting")
        self.chain.time.wait_slot(self.chain.time.slot() + 2, 0.5)
        self.assertIn(f"its attestation duties end when epoch {EXIT_EPOCH} begins", self.exit(EXITING, "--yes"))
        for epoch in range(3, EXIT_EPOCH + 1):
            first = self.chain.time.first_slot(epoch)
            total = 0
            for slot in range(first, first + 8):
                of_slot = self.after(slot)
                total += of_slot.due
                self.assertTrue(of_slot.perfect(), f"slot {slot}: {of_slot.figures()} {self.chain.missed(slot)}")
            self.assertEqual(total, self.validators - (epoch == EXIT_EPOCH), f"epoch {epoch}")
        self.assertIn("has already exited", self.exit(EXITING, "--yes"))

        for instance in self.pair.both:
            log = instance.process.printed()
            self.assertEqual(log.count("Exiting: "), 1, instance.process.last_lines(30))
            self.assertIn(f"Exiting: validator {EXITING}; duties continue until epoch {EXIT_EPOCH} begins", log)
            self.assertEqual(log.count(f"Exited: validator {EXITING}"), 1, instance.process.last_lines(30))
            self.assertNotIn("are not known", log)
            self.assertNotRegex(log, rf"missed.*\b{EXITING}\b")
        self.assertTrue(self.primary.active())

    def test_keys_in_use_cannot_be_deleted(self):
        keys = sorted(os.listdir(self.keystores))
        key = self.holdfast_json("keys", "list", "--keystores", self.keystores)["keys"][0]["pubkey"]
        self.assertIn("an instance or a signer on this machine is using the keys in",
                      self.holdfast("keys", "delete", key, "--keystores", self.keystores, "--cluster", self.cluster.file, code=1))
        self.assertEqual(sorted(os.listdir(self.keystores)), keys)
