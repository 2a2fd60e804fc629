"""`holdfast run` starts without keys, gets them through the Keymanager API, and grows into a pair with a witness while it attests.
Then it is stopped, loses its database, and is started with the same command.

A machine is a directory and a loopback address. One JSON line at the end. Exit code 0 only if every attestation during the growth was
included, the restarted protector rejoined, and nothing slashable was signed.
"""
import argparse
import contextlib
import glob
import os
import shutil
import signal
import subprocess
import sys

from harness import http_json
from harness.cluster import Chain, program
from harness.processes import Process, ProcessError, Run, free_ports, wait_until
from harness.proof import conclude

FEE_RECIPIENT = "0x8943545177806ed17b9f23f0a21ee5948ecaa776"
VALIDATORS = 16
LONG = 900


def read(path: str) -> str:
    with open(path, encoding="utf-8") as file:
        return file.read().strip()


def succeed(process: Process) -> None:
    if process.wait(LONG) != 0:
        raise ProcessError(f"exit code {process.exit_code}: {process.last_lines()}")


def stop_background_programs(root: str) -> None:
    for file in glob.glob(os.path.join(root, "run", "holdfast", "*.pid")):
        with contextlib.suppress(OSError):
            process = int(read(file))
            if root in read(f"/proc/{process}/cmdline"):
                os.kill(process, signal.SIGKILL)


def import_keys(port: int, data: str, folder: str) -> None:
    keystores = sorted(glob.glob(os.path.join(folder, "keystore-*.json")))
    body = {"keystores": [read(file) for file in keystores], "passwords": [read(file[:-4] + "txt") for file in keystores]}
    token = read(os.path.join(data, "keymanager-token")).split()[-1]
    status, text = http_json.request("POST", f"http://127.0.0.1:{port}/eth/v1/keystores", body, LONG, {"Authorization": "Bearer " + token})
    if status != 200:
        raise ProcessError(f"the import failed: {text}")


def prove(options: argparse.Namespace) -> dict[str, object]:
    with Run("single-service", keep=options.keep_logs) as run, contextlib.ExitStack() as cleanup:
        data, keys = run.path("data"), run.path("keys")
        for name in ("data", "secondary", "witness"):
            cleanup.callback(stop_background_programs, run.path(name))
        chain = Chain(run, nodes=1, validators=VALIDATORS, slot_ms=options.slot_ms, genesis_delay_ms=10000, keystores=keys)
        status, own, api, other, control, second_status = free_ports(6)
        holdfast = program("holdfast")
        command = [holdfast, "run", "--data-dir", data, "--beacon-nodes", chain.nodes[0], "--fee-recipient", FEE_RECIPIENT, "--listen",
                   f"127.0.0.1:{status}", "--protector-port", own, "--keymanager-listen", f"127.0.0.1:{api}"]

        def epoch() -> int:
            return int(chain.time.epoch_of(chain.time.slot()))

        service = run.start("run", command)
        service.wait_line("initialized: 0 keys", LONG)
        import_keys(api, data, keys)
        wait_until(lambda: chain.totals(range(epoch() + 1)).included > 0, LONG, "the first attestation", describe=service.last_lines)
        begun = epoch() + 1
        chain.time.wait_slot(chain.time.first_slot(begun))

        grow = run.start("grow", [holdfast, "setup", "grow", "--root", data, "--address", "127.0.0.2", "--secondary", "127.0.0.3",
                                  "--witness", "127.0.0.4", "--protector-port", other, "--control-port", control])
        grow.wait_line("In any order", LONG)
        installs = [run.start("install-" + name, [holdfast, "setup", "install", f"{data}/etc/holdfast/cluster/archives/{name}.tar.gz",
                                                  "--root", run.path(name), "--start", "background", *more])
                    for name, more in (("secondary", ["--status-port", second_status, "--beacon-nodes", chain.nodes[0]]), ("witness", []))]
        for process in (grow, *installs):
            succeed(process)
        ended = epoch()
        chain.time.wait_slot(chain.time.first_slot(ended + 1) + 3)
        growth = chain.totals(range(begun, ended + 1))

        service.signal(signal.SIGTERM)
        succeed(service)
        shutil.rmtree(os.path.join(data, "var", "lib", "holdfast", "protector"))
        service = run.start("run-again", command)
        service.wait_line(f"rejoined with the records of {VALIDATORS} validators", LONG)
        subprocess.run([holdfast, "protection", "wait", "--data-dir", data, "--wait", "10m"], capture_output=True, check=True)
        wait_until(lambda: http_json.request("GET", f"http://127.0.0.1:{status}/activez")[0] == 200, LONG, "the failback")
        after = chain.totals(range(ended + 1, epoch()))
        service.stop()
        holds = growth.included == growth.due > 0 and not after.slashable
        if not holds:
            run.keep()
    return {"proof": "single-service", "holds": holds, "growth": {"due": growth.due, "included": growth.included},
            "after_the_loss": {"due": after.due, "included": after.included}, "slashable": after.slashable}


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/prove single-service", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--slot-ms", type=int, default=4000, help="length of a slot (default 4000)")
    parser.add_argument("--keep-logs", action="store_true")
    options = parser.parse_args()
    return conclude("single-service", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
