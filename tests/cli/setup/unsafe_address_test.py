"""Goal: fees and stake never go to a well-known test or burn address by mistake, and no installation stops for one.
Method: the commands on a simulated chain with mainnet's genesis, in virtual time."""
import json
import os
import pathlib

from harness import http_json
from harness.cluster import Chain, program
from harness.processes import Run, free_ports, wait_until
from installed_pair import BOTH, NEW, PairTest
from machine import LONG

PUBLIC = "0x8943545177806ed17b9f23f0a21ee5948ecaa776"
HARDHAT = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266"
BURN = "0x000000000000000000000000000000000000dEaD"
INSIST = "--allow-unsafe-address"


class UnsafeAddress(PairTest):
    nodes = 2
    validators = 2
    slot_ms = 12000

    def start_chain(self, run: Run) -> None:
        self.run_, self.keystores = run, run.path("keystores")
        self.chain = Chain(run, nodes=self.nodes, validators=self.validators, slot_ms=self.slot_ms, keystores=self.keystores,
                           preset=None, fork=None, options=["--profile", "mainnet", "--json"])

    def problems(self, name: str) -> list[str]:
        return [problem["code"] for problem in self.get(name, "/status").get("problems", [])]

    def wait_problem(self, present: bool) -> None:
        wait_until(lambda: all(("unsafe_fee_recipient" in self.problems(name)) == present for name in BOTH), LONG, "the problem")

    def test_setup_refuses_it_on_mainnet_and_gnosis_and_warns_on_a_testnet(self) -> None:
        for chain, address in (("mainnet", PUBLIC), ("mainnet", HARDHAT), ("gnosis", BURN)):
            printed = self.holdfast(*self.pair_words("--chain", chain, "--fee-recipient", address), code=2)
            self.assertRegex(printed, f"{address.lower()} is a (well-known test account|burn address).*{INSIST}")
        pathlib.Path(self.keystores, "settings.toml").write_text(f'[keys."{self.pubkeys()[0]}"]\nfee_recipient = "{PUBLIC}"\n')
        self.assertIn(f"fee recipient in {self.keystores}: {PUBLIC}", self.holdfast(*self.pair_words("--fee-recipient", NEW), code=2))
        self.assertFalse(os.path.exists(self.run_.path("pair")))
        self.assertIn("Never use it on mainnet", self.holdfast(*self.pair_words("--chain", "hoodi", "--fee-recipient", PUBLIC)))
        machine = self.make_machine()
        printed = machine.holdfast("setup", *self.inputs(), INSIST, *machine.ports(), start="print")
        self.assertIn("its private key is public", printed)
        self.assertIn("allow-unsafe-address = true", machine.read("primary.toml"))

    def test_deposit_data_that_withdraws_to_it_is_refused(self) -> None:
        deposit = {"pubkey": self.pubkeys()[0][2:], "withdrawal_credentials": "01" + "00" * 11 + PUBLIC[2:], "fork_version": "00000000"}
        pathlib.Path(self.keystores, "deposit_data-1.json").write_text(json.dumps([deposit]))
        machine = self.make_machine()
        words = ["setup", *(NEW if word == PUBLIC else word for word in self.inputs()), *machine.ports()]
        self.assertIn(f"withdrawal address in the deposit data: {PUBLIC}", machine.holdfast(*words, start="print", code=2))
        machine.holdfast(*words, INSIST, start="print")
        self.assertNotIn("allow-unsafe-address", machine.read("primary.toml"))

    def test_a_new_single_service_refuses_it(self) -> None:
        status, protector = free_ports(2)
        process = self.run_.start("run", [program("holdfast"), "run", "--data-dir", self.run_.path("data"), "--beacon-nodes",
                                          self.chain.nodes[0], "--keystores", self.keystores, "--fee-recipient", PUBLIC,
                                          "--listen", f"127.0.0.1:{status}", "--protector-port", protector])
        self.assertEqual(process.wait(LONG), 2)
        self.assertIn("its private key is public", process.printed())

    def test_no_deposit_withdraws_to_it(self) -> None:
        def create(chain: str, *more: str, code: int) -> str:
            done = self.run_.start("create", [program("holdfast"), "distributed", "create", "--dir", self.run_.path(chain),
                                              "--validators", 1, "--chain", chain, "--fee-recipient", NEW, "--withdrawal", PUBLIC, *more])
            self.assertEqual(done.wait(LONG), code, done.printed())
            return str(done.printed())

        self.assertIn(f"withdrawal: {PUBLIC} is a well-known test account", create("mainnet", code=2))
        self.assertFalse(os.path.exists(self.run_.path("mainnet")))
        self.assertIn("Never use it on mainnet", create("hoodi", code=0))
        create("mainnet", INSIST, code=0)
        node = self.run_.path("mainnet/node0")
        self.assertRegex(self.holdfast("distributed", "check", node, code=1), f"do not deposit: .*{PUBLIC}")
        self.holdfast("distributed", "check", node, INSIST)
        output = ("--all", "--yes", "--output", self.run_.path("partial.json"))
        self.assertIn(INSIST, self.holdfast("distributed", "deposit", "sign", node, "--amount", 32, *output, code=1))
        self.assertIn(INSIST, self.holdfast("distributed", "fee-recipient", "sign", node, "--fee-recipient", BURN,
                                            "--timestamp", 1767225600, *output, code=1))

    def test_a_running_pair_refuses_it_and_reports_one_that_it_has(self) -> None:
        keystore = min(pathlib.Path(self.keystores).glob("*.json"))
        key, folder = self.pubkeys()[0], self.set_aside(int(keystore.stem.removeprefix("keystore-")))
        self.install(NEW)
        primary = self.machines["primary"]
        self.assertIn(INSIST, primary.holdfast("set", "--fee-recipient", BURN, code=2))
        self.assertIn(INSIST, self.keys("primary", "add", "--from", folder, "--new-validators", "--fee-recipient", PUBLIC, code=2))
        self.assertEqual(list(self.recipients("secondary").values()), [NEW])
        self.assertNotIn(key, self.recipients("primary"))

        port, = free_ports(1)
        primary.set_option("primary", "keymanager-listen", f"127.0.0.1:{port}")
        primary.set_option("primary", "keymanager-no-token", True)
        self.restart("primary")
        route = f"http://127.0.0.1:{port}/eth/v1/validator/{self.pubkeys()[0]}/feerecipient"
        with self.assertRaisesRegex(http_json.HttpError, "400.*private key is public"):
            http_json.post(route, {"ethaddress": PUBLIC})
        self.wait_problem(False)

        for name in BOTH:
            self.machines[name].set_option(name, "fee-recipient", PUBLIC)
        self.restart(*BOTH)
        self.wait_problem(True)
        self.assertRegex(primary.check(), f"(?s){PUBLIC}.*1 warning")
        http_json.post(route, {"ethaddress": PUBLIC})  # as a tool that repeats the current address
        first = self.begin_epoch()
        self.chain.time.wait_slot(self.chain.time.first_slot(first + 1) + 2)
        self.assertEqual(self.chain.totals([first]).included, 1)
        primary.holdfast("set", "--fee-recipient", NEW, "--validators", "all")
        self.wait_problem(False)
