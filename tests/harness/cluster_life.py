"""The life of a distributed validator cluster, by the manual's commands. Node 0 is a pair, and node 1 has a remote signer. Each node has its
own protector and beacon node. The chain has Hoodi's genesis fork version, so that the same keys can serve a mock vault."""
import contextlib
import json
import os
import pathlib
import re
import shutil
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from . import clock, http_json
from .cluster import Chain, Cluster, Instance, fee_recipient_of, primary_argv
from .pair import ARMED, ON_DUTY, STANDBY, secondary_argv, times_for
from .processes import (
    Process,
    ProcessError,
    Run,
    free_ports,
    program,
    run_program,
    wait_until,
)
from .slot_book import SlotBook
from .vault import ETHER, VAULT, Operator, Relayer, Sidecar, VaultCluster, VaultWorld

NODES, PAIR, REMOTE = 4, 0, 1
FIRST_KEYS, ALL_KEYS = 6, 9
ACTIVATION_EPOCHS = 5  # compute_activation_exit_epoch
OWNERS = ["0x" + "11" * 20, "0x" + "22" * 20]  # of two added validators
FEES = ["0x" + "33" * 20, "0x" + "44" * 20, "0x" + "55" * 20]
FIRST_FEE, CHANGED_FEE = "0x" + "66" * 20, "0x" + "77" * 20
REJECTED = re.compile(r'^(?:holdfast_node_misdeeds_total\{.*\}|holdfast_node_requests_refused_total|'
                      r'holdfast_node_letters_total\{result="(?:foreign|forged|doubled)"\}) [1-9].*$', re.MULTILINE)


def require(condition: object, problem: str) -> None:
    if not condition:
        raise ProcessError(problem)


@contextlib.contextmanager
def programs_of(folder: str | None) -> Iterator[None]:
    """Within the context, program() looks in this directory, if one is given."""
    with contextlib.ExitStack() as stack:
        if folder:
            stack.callback(os.environ.__setitem__, "HOLDFAST_BIN", os.path.dirname(program("holdfast")))
            os.environ["HOLDFAST_BIN"] = folder
        yield


class Node:
    """One operator's machines."""

    def __init__(self, life: "ClusterLife", name: str, number: int) -> None:
        self._life, self._run = life, life.run
        self.name, self.number = name, number
        self.folder = life.run.path(name)
        self.port, self._signer_port = free_ports(2)
        self.hosts = ["127.0.0.1", "127.0.0.2"] if number == PAIR else ["127.0.0.1"]
        self.protectors = Cluster(life.run, 1, 1, life.chain.time, life.chain.info["genesis_validators_root"], name=name, prefix=name + "-p")
        self.instances: list[Instance] = []
        self._signer: Process | None = None

    @property
    def signer_options(self) -> list[str]:
        return ["--remote-signer", f"http://127.0.0.1:{self._signer_port}"] if self.number == REMOTE else []

    @property
    def share_options(self) -> list[str]:
        """For the commands that open the shares."""
        return ["--keystores", self.folder + "-signer"] if self.number == REMOTE else []

    def install(self, folder: str) -> None:
        """Makes `folder` this node's. A pair gets a copy for its second machine, and a remote signer gets the shares."""
        if folder != self.folder:
            shutil.rmtree(self.folder, ignore_errors=True)
            os.rename(folder, self.folder)
        if self.number == PAIR:
            shutil.rmtree(self.folder + "-second", ignore_errors=True)
            shutil.copytree(self.folder, self.folder + "-second")
            for path, host in zip(self.folders, self.hosts, strict=True):
                self._life.holdfast("identity", path, "--listen", f"{host}:{self.port}")
        if self.number == REMOTE:
            if self._signer:
                self._signer.stop()
            shutil.rmtree(self.folder + "-signer", ignore_errors=True)
            os.rename(os.path.join(self.folder, "validator_keys"), self.folder + "-signer")
            spec = http_json.get(self._life.chain.nodes[0] + "/eth/v1/config/spec")["data"]
            with programs_of(self._life.current_bin):
                self._signer = self._run.start("signer", [program("holdfast-mock-signer"), "--keys", "0", *self.share_options,
                                                          "--port", self._signer_port, "--genesis-version", spec["GENESIS_FORK_VERSION"],
                                                          "--capella-version", spec["CAPELLA_FORK_VERSION"], "--slots-per-epoch", spec["SLOTS_PER_EPOCH"]])
            self._signer.wait_line(r"^\{.*\}$", self._life.timeout)

    @property
    def folders(self) -> list[str]:
        return [self.folder, self.folder + "-second"][:len(self.hosts)]

    def start(self) -> None:
        chain, cluster = self._life.chain, self.protectors.file
        common = [*times_for(chain.time.slot_ms), *self.signer_options, "--builder", "--on-slashing", "halt-all", "--dv-node-dir"]
        beacon_node = [chain.nodes[self.number]]
        primary = Instance(self._run, self.name, lambda *listeners: primary_argv(beacon_node, None, cluster, *listeners, *common, self.folder))
        self.instances = [primary.start()]
        primary.wait_state(ON_DUTY, timeout=self._life.timeout)
        if self.number == PAIR:
            self.instances.append(Instance(self._run, self.name + "-secondary", lambda *listeners: secondary_argv(
                beacon_node, None, cluster, primary.control_url, *listeners, *common, self.folders[1])).start())
            self.instances[1].wait_state(ARMED, timeout=self._life.timeout)

    def stop(self) -> None:
        for instance in reversed(self.instances):
            # Counters are lost when their process exits.
            self._life.problems += [f"{instance.name}: {line}" for line in REJECTED.findall(instance.metrics())]
            instance.process.stop(self._life.timeout)


class ClusterLife:
    """Call the steps in order. With `older_bin`, the cluster starts on the programs in that directory."""

    def __init__(self, run: Run, slot_ms: int, scheme: str, older_bin: str | None = None, say: Callable[[str], None] = lambda _: None) -> None:
        self.run, self._scheme, self._older_bin, self._say = run, scheme, older_bin, say
        self.current_bin = os.path.dirname(program("holdfast")) if older_bin else None
        self.chain = Chain(run, nodes=NODES, validators=64, slot_ms=slot_ms, options=[
            "--attest-rest", f"{ALL_KEYS}:{64 - ALL_KEYS}", "--block-ms", slot_ms // 10, "--proposals-of-ours", 2, "--builder-every", 8,
            "--genesis-fork-version", "0x10000910"])
        self.timeout = 40 * slot_ms / 1000
        self._book = SlotBook(self.chain, 1)
        self._manager = VaultCluster(run.folder, 1)
        self.world = VaultWorld(self._manager.manager)
        self.nodes = [Node(self, f"node{number}", number) for number in range(NODES)]
        self.problems: list[str] = []
        self._active_from: dict[int, int] = {}  # the first slot with duties, by validator
        self._handover = range(0)

    def holdfast(self, *words: object, code: int = 0) -> str:
        """Runs `holdfast distributed`, and returns its output."""
        done = run_program([program("holdfast"), "distributed", *words], self.timeout, cwd=self.run.folder)
        self._book.turn()
        output: str = done.stdout + done.stderr
        require(done.returncode == code, f"holdfast distributed {words} exited with {done.returncode}:\n{output}")
        return output

    def keys(self) -> list[str]:
        lock = json.loads(pathlib.Path(self.nodes[0].folder, "cluster-lock.json").read_text(encoding="utf-8"))
        return [validator["distributed_public_key"] for validator in lock["distributed_validators"]]

    def _step(self, text: str) -> None:
        self._say(f"slot {self.chain.time.slot()}: {text}")

    def _pause(self) -> None:
        self._book.sleep_until(clock.now() + self.chain.time.slot_ms / 4000)

    def _pass_slots(self, count: int) -> None:
        self._book.sleep_to_slot(self.chain.time.slot() + 1 + count)

    def _wait_status(self, pattern: str) -> None:
        def status() -> str:
            output: str = run_program([program("holdfast"), "distributed", "status", self.nodes[2].folder], self.timeout).stdout
            return output
        wait_until(lambda: re.search(pattern, status()), self.timeout, f"`distributed status` to show {pattern}", self._pause, status)

    def _wait_all_can_sign(self) -> None:
        self._wait_status(rf"(?s)^(?!.*from the next slot).*{NODES} can sign;")

    def _generate(self, folders: Sequence[str], options: Sequence[Sequence[str]], *plan_options: object) -> None:
        plan = self.run.path("plan.toml")
        self.holdfast("plan", *(os.path.join(folder, "identity.toml") for folder in folders), *plan_options, "--out", plan)
        running = [self.run.start("generate", [program("holdfast"), "distributed", "generate", folder, "--plan", plan, *own, "--yes"])
                   for folder, own in zip(folders, options, strict=True)]
        wait_until(lambda: not any(process.running for process in running), self.timeout, "the ceremony", self._pause)
        for process, folder in zip(running, folders, strict=True):
            require(process.exit_code == 0, process.last_lines())
            self.holdfast("check", folder)
        os.remove(plan)

    def _activate(self, keys: Sequence[str], epochs: int = ACTIVATION_EPOCHS) -> None:
        """The simulator has no activation queue, so the keys appear when a real chain would activate them at the earliest. Their duties
        count from the next epoch, because the current one's proposers were announced with the keys that they replace."""
        time = self.chain.time
        first = time.first_slot(time.epoch_of(max(time.slot(), 0)) + epochs)
        self._book.sleep_to_slot(first - 1)
        for key in keys:
            validator = self.keys().index(key)
            http_json.post(self.chain.admin + "/key", {"validator": validator, "pubkey": key})
            self._active_from[validator] = first + time.slots_per_epoch
        self._book.sleep_to_slot(first + time.slots_per_epoch)

    def _register_with_vault(self, positions: Sequence[int]) -> None:
        """The relayer keeps its database between calls. No sidecar uses the remote signer, which is on another chain than the vault."""
        lock = ("--cluster-lock", os.path.join(self.nodes[0].folder, "cluster-lock.json"))
        relayer = Relayer(self.run, self.world, self._manager, keys=lock).start()
        sidecars = [Sidecar(self.run, [relayer.url], self._manager, node.number + 1, "--beacon-nodes", self.world.url,
                            keys=(*lock, *(node.share_options or ["--keystores", os.path.join(node.folder, "validator_keys")]))).start()
                    for node in self.nodes[1:]]
        wait_until(relayer.healthy, self.timeout, "a healthy relayer", self._pause)
        processes = [relayer.process, *(sidecar.process for sidecar in sidecars)]
        operator = Operator(self.world, relayer.operator_url)
        registered = wait_until(lambda: operator.register([32 * ETHER] * len(positions)), self.timeout, "a registration", self._pause,
                                lambda: "".join(f"\n{process.last_lines(4)}" for process in processes))
        require(registered == [self.keys()[position] for position in positions], f"the vault registered {registered}")
        for process in reversed(processes):
            process.stop()
        self._step(f"the vault registered {len(registered)} of the validators")

    def generate_keys(self) -> None:
        with programs_of(self._older_bin):
            for node in self.nodes:
                self.holdfast("identity", node.folder, "--url", ",".join(f"{self._scheme}://{host}:{node.port}" for host in node.hosts))
            self._generate([node.folder for node in self.nodes], [[]] * NODES, "--validators", FIRST_KEYS, "--chain", self.chain.nodes[0],
                           "--fee-recipient", FIRST_FEE, "--withdrawal", VAULT)
            for node in self.nodes:
                node.install(node.folder)
                node.protectors.start()
                node.start()
        self._wait_all_can_sign()
        if not self._older_bin:
            self.holdfast("test", self.nodes[PAIR].folder)
        for key in self.keys()[:4]:
            self.world.deposit(key)
        self._step("generated the keys, and deposited four")
        self.world.escrow = FIRST_FEE
        self._register_with_vault([4])
        self._activate(self.keys()[:5], epochs=1)

    def upgrade(self) -> None:
        """In each mixed state another node stops for a while, so that every duty needs old and new nodes."""
        def restart(node: Node, programs: str | None, new_protector: bool = False) -> None:
            node.stop()
            if new_protector:
                node.protectors.members[0].process.stop()
                node.protectors.members[0].restart()
            else:
                self._pass_slots(2)
            with programs_of(programs):
                node.start()
            self._wait_all_can_sign()

        # The last release attests with every key first. The upgrade sets a bound for a key that its protectors have never seen.
        self._pass_slots(self.chain.time.slots_per_epoch)
        for node in self.nodes:
            restart(node, None, new_protector=True)
            following = self.nodes[(node.number + 1) % NODES]
            restart(following, self._older_bin if following.number > node.number else None)
            self._step(f"upgraded {node.name}")
        # The manual rolls back only the instance.
        restart(self.nodes[3], self._older_bin)
        restart(self.nodes[3], None)
        self._step("rolled one instance back, and forward again")

    def lose_a_disk(self) -> None:
        node = self.nodes[3]
        node.instances[0].kill()
        node.protectors.members[0].kill()
        shutil.rmtree(node.protectors.members[0].data)
        node.protectors.start()
        self.holdfast("take", node.folder, "--no-receipts", "--cluster", node.protectors.file, "--yes")
        node.start()
        self._wait_status(r"(?s)node 3 cannot sign: its protectors block signing.*3 can sign;")
        self._wait_all_can_sign()
        # Duties now need the restored node.
        self.nodes[2].stop()
        self._pass_slots(self.chain.time.slots_per_epoch)
        self.nodes[2].start()
        self._wait_all_can_sign()
        self._step("restored a node that lost its slashing-protection data")

    def add_validators(self) -> None:
        folders = [node.folder + "-added" for node in self.nodes]
        for node, folder in zip(self.nodes, folders, strict=True):
            self.holdfast("identity", folder, "--old", node.folder)
        self._generate(folders[::-1], [["--old", node.folder, *node.share_options] for node in self.nodes[::-1]],
                       "--old-lock", os.path.join(self.nodes[0].folder, "cluster-lock.json"), "--validators", ALL_KEYS - FIRST_KEYS,
                       "--fee-recipient", ",".join(FEES), "--withdrawal", ",".join([*OWNERS, VAULT]))
        for node, folder in zip(self.nodes, folders, strict=True):
            if node.number == NODES - 1:
                self._wait_status(f"node 3 has only {FIRST_KEYS} of {ALL_KEYS} validators")
                require("partial signatures of node 3: none for 3 of 9" in self.holdfast("test", self.nodes[2].folder, code=1),
                        "the test did not name the node with the old lock")
            node.stop()
            node.install(folder)
            node.start()
            self._wait_all_can_sign()
        self.holdfast("test", self.nodes[REMOTE].folder)
        deposits = json.loads(pathlib.Path(self.nodes[0].folder, "deposit-data.json").read_text(encoding="utf-8"))
        require([("0x" + one["pubkey"], "0x" + one["withdrawal_credentials"][24:]) for one in deposits] ==
                list(zip(self.keys()[FIRST_KEYS:], [*OWNERS, VAULT], strict=True)), f"wrong deposit data: {deposits}")
        files = self._sign("deposit", self.keys()[FIRST_KEYS], "--amount", 5)
        self.holdfast("deposit", "combine", self.nodes[0].folder, *files, "--output", os.path.join(self.nodes[0].folder, "deposit-data-5eth.json"))
        self.holdfast("check", self.nodes[0].folder)
        self._activate(self.keys()[FIRST_KEYS:FIRST_KEYS + 2])
        self._step("added three validators, and deposited two")
        self._expect_fee_recipients(dict(enumerate([FIRST_FEE] * FIRST_KEYS + FEES)))

    def _sign(self, command: str, *words: object) -> list[str]:
        """Three operators sign, among them the one with the remote signer. Returns their files."""
        files = [self.run.path(f"{command}-{node.name}.json") for node in self.nodes[:3]]
        for node, file in zip(self.nodes, files, strict=False):
            self.holdfast(command, "sign", node.folder, *words, *node.share_options, "--output", file, "--yes")
        return files

    def _expect_fee_recipients(self, addresses: dict[int, str]) -> None:
        """Checks the blocks of the next two epochs. A builder's block does not show whom it pays."""
        checked = 0
        for _ in range(2 * self.chain.time.slots_per_epoch):
            self._pass_slots(0)
            slot = self.chain.time.slot() - 1
            block = http_json.get_or_none(f"{self.chain.nodes[0]}/eth/v2/beacon/blocks/{slot}")
            if block and slot % 2 == 0 and slot % 8:
                message = block["data"]["message"]
                paid = fee_recipient_of(message["body"])
                require(paid == addresses[int(message["proposer_index"])], f"the block of slot {slot} pays {paid}")
                checked += 1
        require(checked, "no block showed its fee recipient")

    def change_fee_recipient(self) -> None:
        timestamp = int(self.chain.time.start_of(self.chain.time.slot()))
        files = self._sign("fee-recipient", "--all", "--fee-recipient", CHANGED_FEE, "--timestamp", timestamp)
        self.holdfast("fee-recipient", "combine", self.nodes[0].folder, *files, "--output", self.run.path("overrides.json"))
        # The manual asks for a time when no proposal is due. Ours are in even slots.
        self._book.sleep_to_slot(self.chain.time.slot() // 2 * 2 + 2, 0.6)
        for folder in (folder for node in self.nodes for folder in node.folders):
            shutil.copy(self.run.path("overrides.json"), os.path.join(folder, "builder_registrations_overrides.json"))
        # From Gloas on, the proposer preferences of this and the next epoch cannot be replaced.
        self._pass_slots(2 * self.chain.time.slots_per_epoch if self.chain.info["fork"] == "gloas" else 2)
        self._expect_fee_recipients(dict.fromkeys(range(ALL_KEYS), CHANGED_FEE))
        self._step("changed the fee recipient")

    def replace_an_operator(self) -> None:
        staying, leaving, joining = self.nodes[:3], self.nodes[3], Node(self, "node4", 3)
        folders = [node.folder + "-reshared" for node in (*staying, joining)]
        for node, folder in zip(staying, folders, strict=False):
            self.holdfast("identity", folder, "--old", node.folder)
        self.holdfast("identity", folders[3], "--url", f"{self._scheme}://127.0.0.1:{joining.port}")
        lock = os.path.join(staying[0].folder, "cluster-lock.json")
        self._generate(folders, [*(["--old", node.folder, *node.share_options] for node in staying), ["--old", lock]], "--old-lock", lock)
        joining.protectors.start()
        began = self.chain.time.slot()
        receipts = [self.run.path(f"stopped-node{node.number}.json") for node in staying]
        for node, receipt in zip(staying, receipts, strict=True):
            self.holdfast("stop", node.folder, "--cluster", node.protectors.file, "--yes")
            shutil.copy(os.path.join(node.folder, os.path.basename(receipt)), receipt)
        for node in (*staying, leaving):
            node.stop()
        self.nodes = [*staying, joining]
        for node, folder in zip(self.nodes, folders, strict=True):
            node.install(folder)
            self.holdfast("take", node.folder, *receipts, "--cluster", node.protectors.file)
            node.start()
        self._wait_all_can_sign()
        # Selection proofs and sync committee subscriptions take a slot.
        self._handover = range(began, self.chain.time.slot() + 2)
        self._step(f"replaced an operator in {len(self._handover)} slots")
        self.world.escrow = CHANGED_FEE  # the relayer is ready only if it finds the change in the reshared folder
        self._register_with_vault([5, 8])
        self._activate([self.keys()[5], self.keys()[8]])
        self._expect_fee_recipients(dict.fromkeys(range(ALL_KEYS), CHANGED_FEE))

    def fail_over_and_exit(self) -> None:
        """With node 3 down, duties need the secondary and the remote signer."""
        primary, secondary = self.nodes[PAIR].instances
        # The secondary takes over if the primary misses duties while the peers restart with the new shares.
        if secondary.health()["state"] == ON_DUTY:
            primary.must("failback", timeout=self.timeout)
            secondary.wait_state(ARMED, timeout=self.timeout)
        secondary.must("failover", timeout=self.timeout)
        primary.wait_state(STANDBY, timeout=self.timeout)
        self._wait_all_can_sign()
        self.holdfast("test", self.nodes[PAIR].folder)
        self.nodes[3].stop()
        files = self._sign("exit", FIRST_KEYS, "--beacon-nodes", self.chain.nodes[0])
        self.holdfast("exit", "combine", self.nodes[0].folder, *files, "--publish", "--beacon-nodes", self.chain.nodes[0], "--yes")
        url = f"{self.chain.nodes[0]}/eth/v1/beacon/states/head/validators/{FIRST_KEYS}"
        wait_until(lambda: http_json.get(url)["data"]["status"] == "active_exiting", self.timeout, "the exit to be in a block", self._pause)
        self._pass_slots(self.chain.time.slots_per_epoch)
        self._step("exited an added validator")

    def verdict(self) -> dict[str, Any]:
        """Every duty of a deposited validator must be on the chain, except while the old shares hand over to the new ones."""
        last = self.chain.time.slot() - 1
        self._book.close(last)
        for node in self.nodes[:3]:
            node.stop()
        done: dict[str, int] = {}
        lost_in_handover = 0
        for entry in self._book.of(range(min(self._active_from.values()), last + 1)):
            kinds = {"attestation": (entry.due, entry.included, min(entry.right_head, entry.right_target), entry.missed),
                     **{kind: (duties.expected, duties.accepted, duties.right, duties.missed) for kind, duties in entry.kinds.items()}}
            for kind, (due, accepted, right, missed) in kinds.items():
                done[kind] = done.get(kind, 0) + accepted
                require(len(missed) >= due - accepted, f"slot {entry.slot}: the chain does not name every missed {kind}")
                ours = [text for text in missed if self._active_from.get(int(re.findall(r"validator (\d+)", text)[0]), last + 1) <= entry.slot]
                ours += ["a wrong vote"] * (accepted - right)
                if entry.slot in self._handover:
                    lost_in_handover += len(ours)
                else:
                    self.problems += [f"slot {entry.slot}, {kind}: {text}" for text in ours]
        self.problems += [f"no {kind} was performed" for kind in ("attestation", "proposal", "aggregation", "sync_message", "sync_contribution")
                          if not done.get(kind)]
        slashable = self.chain.totals([]).slashable
        return {"holds": not self.problems and not slashable, "problems": self.problems[:20], "slashable": slashable, "slots": last, "done": done,
                "handover_slots": len(self._handover), "lost_in_handover": lost_in_handover}

    def live(self) -> dict[str, Any]:
        with contextlib.closing(self.world):
            self.generate_keys()
            if self._older_bin:
                self.upgrade()
            self.lose_a_disk()
            self.add_validators()
            self.change_fee_recipient()
            self.replace_an_operator()
            self.fail_over_and_exit()
            return self.verdict()
