"""Runs one sequence in network, mount and PID namespaces of its own, so that it has fixed ports and leaves no process behind."""
import contextlib
import dataclasses
import json
import keyword
import math
import os
import resource
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

from ..cluster import program
from ..processes import ProcessError
from . import judge
from .actions import Actions
from .faults import Faults
from .machine import end, processes
from .observer import INCLUSION_SLOTS
from .record import SLOTS_PER_EPOCH, Record, StepRecord
from .sequence import FAULTS, Sequence, parse
from .servers import HOST
from .site import Site, host_name

UNSHARE = ["unshare", "--user", "--map-root-user", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
SLOT_MS = 1250
QUIET_SLOTS = 2
TIMEOUT_SLOTS_PER_STEP = 200
# Ends all running sequences, which do not receive the terminal's Ctrl-C.
interrupted = threading.Event()


@dataclasses.dataclass
class Result:
    sequence: Sequence
    verdict: str  # "passed", "failed", "starved", or "broken" if the harness itself failed
    violations: list[judge.Violation]
    figures: dict[str, float]
    logs: str = ""


def can_isolate() -> bool:
    return subprocess.run([*UNSHARE, "true"], capture_output=True, check=False).returncode == 0


def run(sequence: Sequence, older: str = "", slot_ms: int = SLOT_MS, keep: bool = False) -> Result:
    """The logs are kept unless the sequence passes."""
    # In memory: dozens of protectors that sync to one disk would measure the disk.
    folder = Path(tempfile.mkdtemp(prefix=f"holdfast-operators-{sequence.seed}-",
                                   dir="/dev/shm" if os.access("/dev/shm", os.W_OK) else None))
    # Sequences with equal slots would all need the processor at the same moment.
    slot_ms += sequence.seed * 7 % 61
    environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
    environment |= {"PYTHONPATH": str(Path(__file__).parents[2]), "PATH": os.environ["PATH"] + ":/usr/sbin:/sbin"}
    deadline = time.monotonic() + TIMEOUT_SLOTS_PER_STEP * len(sequence.steps) * slot_ms / 1000
    # Linux shares the processors equally among process sessions, and each program has its own. In a common one, the TLS
    # proxies of all sequences together would get the share of a single program.
    with open(folder / "harness.log", "wb") as log, subprocess.Popen(
            [*UNSHARE, sys.executable, "-B", "-m", __name__, str(sequence), folder, older, str(slot_ms)],
            stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=environment, start_new_session=True) as process:
        try:
            while process.poll() is None and time.monotonic() < deadline and not interrupted.is_set():
                time.sleep(0.2)
        finally:
            process.kill()
    if not (folder / "result.json").exists():
        last_line = (folder / "harness.log").read_text().strip().rpartition("\n")[2]
        return Result(sequence, "broken", [judge.Violation("harness", 0, last_line or "no result")], {}, str(folder))
    found = json.loads((folder / "result.json").read_text())
    result = Result(sequence, found["verdict"], [judge.Violation(**each) for each in found["violations"]], found["figures"])
    if keep or result.verdict != "passed":
        result.logs = str(folder)
    else:
        shutil.rmtree(folder)
    return result


def _prepare_namespace(folder: Path) -> None:
    assert os.getpid() == 1, "not in namespaces of its own"
    addresses = [f"127.0.0.{number}" for number in range(2, 64)]
    (folder / "hosts").write_text(f"127.0.0.1 localhost {HOST}\n" + "".join(f"{one} {host_name(one)}\n" for one in addresses))
    subprocess.run(["mount", "--bind", folder / "hosts", "/etc/hosts"], check=True)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    os.umask(0o077)
    # A shell's background jobs ignore SIGINT, and commands would inherit that.
    signal.signal(signal.SIGINT, signal.default_int_handler)


def _have_all_attested(record: Record) -> bool:
    return all(any(duty.validator == period.validator and duty.kind == "attestation" and duty.signed
                   and duty.slot + 1 > period.imported for duty in record.duties)
               for period in record.keys if period.leaving == math.inf)


def _wait_for_recovery(site: Site) -> None:
    """Waits until every key is due again and two health samples in a row are clean, or until the judge's limit."""
    step = site.step
    due = judge.allowances_end(site.record, step)
    site.sleep(due - site.now())
    # A restart before a key's first attestation would begin its doppelganger wait again.
    while site.now() < due + SLOTS_PER_EPOCH + INCLUSION_SLOTS and not _have_all_attested(site.record):
        site.sleep(0.5)
    while site.now() < due + judge.RECOVERY_SLOTS + 2 * QUIET_SLOTS:
        last = [each for each in site.record.reports if each.source == "health" and each.at > step.end][-2:]
        if len(last) == 2 and not any(each.problems for each in last):
            step.recovered = last[1].at
            return
        site.sleep(0.5)


def _play(site: Site, sequence: Sequence, programs: Path) -> None:
    actions = Actions(site, programs)
    faults = Faults(site, actions.keys)
    for number, step in enumerate(sequence.steps):
        # Each step has its own seed, so that removing another step does not change it.
        site.chance.seed(f"{sequence.seed} {step.kind} {[each.kind for each in sequence.steps[:number]].count(step.kind)}")
        site.record.steps.append(StepRecord(str(step), site.now()))
        site.note(f"== {step}")
        name = step.kind.replace("-", "_") + "_" * keyword.iskeyword(step.kind)
        try:
            getattr(faults if step.kind in FAULTS else actions, name)(step.modifier)
        except ProcessError as error:
            site.step.error = str(error)
        site.step.end = site.now()
        if site.step.error:
            return
        if not site.record.old_client:
            _wait_for_recovery(site)
            if site.step.recovered is None and not (step.kind == "install" and sequence.has("upgrade")):
                return
        site.sleep(QUIET_SLOTS)
    # Every key attests once in a whole epoch. Beside the old client, a doppelganger wait must be able to end.
    last_change = judge.allowances_end(site.record, site.step)
    site.sleep((last_change // SLOTS_PER_EPOCH + (4 if site.record.old_client else 2)) * SLOTS_PER_EPOCH - site.now())
    site.probe()
    site.sleep(INCLUSION_SLOTS)


def _cpu_seconds() -> float:
    """Ends and reaps all processes of the sequence, so that their time is counted."""
    end(list(processes()), signal.SIGKILL)
    with contextlib.suppress(ChildProcessError):
        while os.waitpid(-1, os.WNOHANG)[0]:
            pass
    return sum(sum(resource.getrusage(who)[:2]) for who in (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN))


def _main(text: str, folder_name: str, older: str, slot_ms: str) -> None:
    sequence, folder, started = parse(text), Path(folder_name), time.monotonic()
    _prepare_namespace(folder)
    programs = Path(program("holdfast")).parent
    site = Site(sequence, folder, Path(older) if sequence.has("upgrade") else programs, int(slot_ms))
    _play(site, sequence, programs)
    record = site.finish()
    figures = {"cpu_seconds": _cpu_seconds(), "harness_cpu_seconds": time.process_time(), "seconds": time.monotonic() - started,
               "attestations": sum(duty.included and duty.kind == "attestation" for duty in record.duties),
               "blocks": sum(duty.included and duty.kind == "block" for duty in record.duties)}
    (folder / "record.json").write_text(json.dumps(dataclasses.asdict(record), default=sorted))
    (folder / "result.json").write_text(json.dumps({
        "verdict": judge.verdict(record), "violations": [dataclasses.asdict(each) for each in judge.violations(record)],
        "figures": figures}))


if __name__ == "__main__":
    _main(*sys.argv[1:])
