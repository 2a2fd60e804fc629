"""The base class of tests that interrupt a command at each of its writes.

A row of such a test is a method that prepares one attempt. By default a seeded sample of the writes is interrupted;
HOLDFAST_TEST_EVERY_WRITE=1 takes every fault at every write."""
import dataclasses
import errno
import itertools
import os
import pathlib
import random
import shutil
import ssl
import tomllib
from collections.abc import Callable

from harness import clock
from harness.cluster import program
from installed_pair import PairTest
from machine import LONG

KILL = 0
FAULTS = (KILL, errno.ENOSPC, errno.EROFS)
EVERY_WRITE = os.environ.get("HOLDFAST_TEST_EVERY_WRITE") == "1"
SEED = os.environ.get("HOLDFAST_TEST_SEED", "1")


@dataclasses.dataclass
class Attempt:
    words: list
    done: Callable[[], object]  # asserts the result, and may undo it
    intact: Callable[[], object] = lambda: None  # asserts what must hold at every moment
    codes: tuple = (0,)
    repeats: bool = True  # False: it refuses to overwrite its result
    leftover: str = ""  # a new folder that the operator deletes if the command refuses it by name
    machine: object = None  # where it runs, if other machines run commands too


class InterruptionTest(PairTest):
    nodes = 2
    validators = 2
    proposals_of_ours = 0
    slot_ms = 12000

    def setUp(self):
        super().setUp()
        self.numbers = itertools.count(1)
        self.all_keys = self.pubkeys()

    def new_path(self):
        return self.run_.path(f"folder-{next(self.numbers)}")

    def on(self, name, *words):
        return self.machines[name].argv(*words)[1:]

    def run_command(self, attempt, after=None, fault=KILL, instance=None):
        """Returns the exit code, the output, and whether the fault was reached."""
        command = self.run_.start("holdfast", [program("holdfast"), *attempt.words])
        victim = self.run_.children.running[self.machines[instance].pids()[instance]].program if instance else self.run_.simulation.started[-1]
        if after is not None:
            victim.begin_write_fault(after, fault)
        code = command.wait(LONG)
        reached = victim.end_write_fault()
        if reached and fault == KILL:
            clock.sleep(0.3)  # until the processes that it has started are known
            for machine in [attempt.machine] if attempt.machine else self.machines.values():
                machine.interrupt(command)
        return code, command.printed(), reached

    def complete(self, attempt, finished=False):
        for repeated in (finished, True):
            code, printed, _ = self.run_command(attempt)
            if code not in attempt.codes and not repeated and attempt.leftover:
                self.assertIn(attempt.leftover, printed)
                shutil.rmtree(attempt.leftover)
                code, printed, _ = self.run_command(attempt)
            self.assertIn(code, (0, 1, 2) if repeated and not attempt.repeats else attempt.codes, printed)
        attempt.intact()
        attempt.done()

    def interrupt(self, row, after, fault, instance):
        """Returns whether the command has so many writes."""
        attempt = row()
        code, printed, reached = self.run_command(attempt, after, fault, instance)
        try:
            if fault != KILL and code not in attempt.codes:
                self.assertIn(os.strerror(fault), printed)
            attempt.intact()
            if instance and reached and fault == KILL:
                self.restart(instance)
            self.complete(attempt, code in attempt.codes)
        except AssertionError as error:
            self.fail(f"{row.__name__}, errno {fault} after {after} writes of the {instance or 'command'}:\n{printed}\n{error}")
        return reached

    def interrupt_each_write(self, row, instance=None):
        draws, after = random.Random(SEED + row.__name__), 0
        while all(self.interrupt(row, after, fault, instance) for fault in (FAULTS if EVERY_WRITE else [draws.choice(FAULTS)])):
            after += 1 if EVERY_WRITE else draws.randint(1, 2 + 2 * after)
        self.assertGreater(after, 0, row.__name__)

    def assert_can_start(self, machine):
        """Every file that a start reads is whole, and each certificate matches its key."""
        for file in pathlib.Path(machine.settings()).glob("*.toml"):
            cluster = tomllib.loads(file.read_text()).get("cluster")
            self.assertTrue(cluster is None or os.path.exists(cluster), file)
        for name in {"p1", "p2", "primary", "secondary"} & {file.stem for file in pathlib.Path(machine.settings()).glob("*.key")}:
            ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_cert_chain(machine.settings(name + ".pem"), machine.settings(name + ".key"))
