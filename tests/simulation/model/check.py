"""Runs the Spin models (quorum.pml and membership.pml beside this file): as it stands nothing may be found, with a rule taken out something must be.

usage: check.py [--all | --intact] [--json]
  --intact  only the small searches with all rules in place
  --all   the large searches too, and clusters of 4 members: some 15 minutes, and 4 GB of memory; without it some 30 seconds
  --json  one line of figures at the end
Exit code 0: as expected; 1: not; 77: spin or gcc is not installed.
"""
import argparse
import json
import re
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

MODEL = Path(__file__).with_name("quorum.pml")
CHANGES = Path(__file__).with_name("membership.pml")  # its flags begin with -DSTARTS
RECOVERY = Path(__file__).with_name("recovery.pml")  # its flags begin with -DRECOVERY
HALTS = Path(__file__).with_name("halts.pml")  # its flags begin with -DHALTS
LIFTS = Path(__file__).with_name("lifts.pml")  # its flags begin with -DLIFTS
EVIDENCE = Path(__file__).with_name("evidence.pml")  # its flags begin with -DEVIDENCE
ABSENCE = Path(__file__).with_name("absence.pml")  # its flags begin with -DABSENCE
SKIPPED = 77

# Flags, what they stand for; whether something must be found. Requests that outlive the wait may also carry a promise, so that the
# fence (which is not about safety) is not checked with them.
INTACT = [
    ("-DABSENCE", "absence: outages of any length, and a key that may move during a long one"),
    ("-DEVIDENCE -DREAL", "evidence: a real slashing, with dead and stuck nodes"),
    ("-DEVIDENCE", "evidence: one node lies"),
    ("-DEVIDENCE -DSHARED", "evidence: a node of both instances lies"),
    ("-DHALTS -DN=1 -DQ=1 -DFAULTS=3", "halts: 1 of 1, three restores"),
    ("-DLIFTS -DN=3 -DQ=2 -DFAULTS=2 -DLIAR", "lifts: 2 of 3, one protector lies, and two disks are lost"),
    ("", "2 of 3"),
    ("-DLOSSES=1", "2 of 3, a disk is lost"),
    ("-DSTARTS=3", "changes of members: 2 of 3, two operators, three restarts with another file"),
    ("-DRECOVERY -DN=4 -DQ=3 -DREPLACE", "3 of 4: each side of a partition replaces members that live"),
    ("-DRECOVERY -DN=1 -DQ=1 -DSNAPSHOT", "1 of 1: a snapshot is restored"),
    ("-DRECOVERY -DN=1 -DQ=1 -DRESTORE", "1 of 1: two backups are restored, with source epochs"),
    ("-DRECOVERY -DN=1 -DQ=1 -DRESTORE -DNEW_DATABASES -DRIVAL", "1 of 1: two new databases, and a live rival branch"),
]
INTACT_LARGE = [
    ("-DLIFTS -DN=4 -DQ=3 -DFAULTS=2 -DLIAR", "lifts: 3 of 4, one protector lies, and two disks are lost"),
    ("-DHALTS -DN=3 -DQ=2 -DFAULTS=3", "halts: 2 of 3, three rejoins, or restores of any protectors together"),
    ("-DRECOVERY -DN=5 -DQ=4 -DREPLACE", "4 of 5: each side of a partition replaces members that live"),
    ("-DRECOVERY -DN=3 -DQ=2 -DSNAPSHOT", "2 of 3: all are restored from one snapshot"),
    ("-DRECOVERY -DN=3 -DQ=2 -DRESTORE", "2 of 3: restarts, and two restores or rejoins, with source epochs"),
    ("-DRECOVERY -DN=3 -DQ=2 -DRESTORE -DLOSSES=3", "2 of 3: the same with three"),
    ("-DRECOVERY -DN=3 -DQ=2 -DRESTORE -DNEW_DATABASES -DRIVAL", "2 of 3: two new databases, and a live rival branch"),
    ("-DSTARTS=5", "changes of members: 2 of 3, two operators, five restarts"),
    ("-DSTARTS=4 -DFOUR", "changes of members: each half of 3 of 4 wants to be the cluster"),
    ("-DLOSSES=2", "2 of 3, two disks are lost, one after another"),
    ("-DLOSSES=1 -DLATE -DNO_FENCING_CHECK", "2 of 3, a disk is lost, requests outlive the wait"),
    ("-DRESTORES=1", "2 of 3, an old backup that the others have seen beyond"),
    ("-DN=4 -DQ=3", "3 of 4"),
    ("-DN=4 -DQ=3 -DLOSSES=1", "3 of 4, a disk is lost"),
    ("-DN=4 -DQ=3 -DLOSSES=1 -DLATE -DNO_FENCING_CHECK", "3 of 4, a disk is lost, requests outlive the wait"),
    ("-DN=4 -DQ=3 -DRESTORES=1", "3 of 4, an old backup that the others have seen beyond"),
]
MUTANTS = [
    ("-DLIFTS -DN=3 -DQ=2 -DFAULTS=0 -DLIAR -DNO_SECOND_PROTECTOR", "lifts: an instance believes one protector"),
    ("-DLIFTS -DN=3 -DQ=2 -DFAULTS=0 -DNO_PROOF", "lifts: a signature does not count"),
    ("-DLIFTS -DN=3 -DQ=2 -DFAULTS=1 -DLIAR -DNO_SECOND_PEER", "lifts: a rejoin believes one peer"),
    ("-DHALTS -DN=1 -DQ=1 -DFAULTS=1 -DNO_RESEND", "halts: the instance does not resend a halt after a restore"),
    ("-DHALTS -DN=1 -DQ=1 -DFAULTS=1 -DNO_LIFT_RELAY", "halts: the instance does not resend a lift after a restore"),
    ("-DHALTS -DN=3 -DQ=2 -DFAULTS=1 -DNO_REJOIN_RECORDS", "halts: a rejoin copies flags without their halts"),
    ("-DNO_OTHER_VOTE", "another vote for a target replaces the first"),
    ("-DNO_TARGET_BELOW", "a target below the record is voted"),
    ("-DNO_SOURCE_BELOW", "a source below the record is voted"),
    ("-DNO_FENCE", "a lower generation is not refused"),
    ("-DN=4 -DQ=2 -DNO_FENCING_CHECK", "a quorum of one half"),
    ("-DLOSSES=1 -DLATE -DNO_FENCING_CHECK -DNO_FLOOR", "no floor after a rejoin"),
    ("-DRESTORES=1 -DNO_STALE", "an old backup votes"),
    ("-DNO_ADOPTION", "the successor proposes its own message"),
    ("-DNO_ADOPTION_READS_QUORUM", "the successor reads one member"),
    ("-DNO_PROMISE_BEFORE_READING", "the successor reads members that have not promised"),
    ("-DSTARTS=4 -DNO_OVERLAP", "changes of members: quorums of neighbours need not share a member"),
    ("-DSTARTS=4 -DNO_WAITS_FOR_QUORUM", "changes of members: the next one begins before the last is in force"),
    ("-DSTARTS=4 -DNO_ONE_SUCCESSOR", "changes of members: who has gone elsewhere agrees, too"),
    ("-DSTARTS=4 -DNO_QUORUM_AGREES", "changes of members: fewer than a quorum agree"),
    ("-DSTARTS=4 -DNO_LEAVES_BEFORE", "changes of members: who agrees goes on to vote in the cluster before"),
    ("-DSTARTS=4 -DNO_TAKES_RECORDS", "changes of members: nobody says what he knows"),
    ("-DRECOVERY -DN=4 -DQ=3 -DREPLACE -DNO_MAJORITY", "a replacement needs only N - Q + 1 members"),
    ("-DRECOVERY -DN=1 -DQ=1 -DSNAPSHOT -DNO_LIMIT_AHEAD", "a restored snapshot had approved the next epoch"),
    ("-DRECOVERY -DN=1 -DQ=1 -DRESTORE -DNO_SOURCE_BOUND", "a bound limits only the target"),
    ("-DRECOVERY -DN=3 -DQ=2 -DRESTORE -DONE_CONFIRMS", "one peer confirms a start"),
    ("-DRECOVERY -DN=3 -DQ=2 -DRESTORE -DPENDING_CONFIRMS", "a peer whose own start is unconfirmed confirms another"),
    ("-DRECOVERY -DN=3 -DQ=2 -DRESTORE -DNO_BOUND_FROM_PEERS", "a confirmed start does not take the peers' bounds"),
    ("-DRECOVERY -DN=3 -DQ=2 -DRESTORE -DNO_BOUND_IN_REJOIN", "a rejoin does not take the peers' bounds"),
    ("-DRECOVERY -DN=1 -DQ=1 -DRESTORE -DANY_BLOCK_WAIVES", "a stuck beacon node gets the waiver"),
    ("-DRECOVERY -DN=1 -DQ=1 -DRESTORE -DNEW_DATABASES -DRIVAL -DLOSS_WAIVED", "a loss bound is waived"),
    ("-DRECOVERY -DN=3 -DQ=2 -DRESTORE -DNO_LATE_RECORDS", "a late confirmation copies no records"),
    ("-DRECOVERY -DN=3 -DQ=2 -DRESTORE -DCOPIED_RECORD_ENDS_BOUND", "one peer's record ends another peer's restart bound"),
]
MUTANTS_LARGE = [
    ("-DABSENCE -DNO_EXPIRY", "absence: the quick check never expires"),
    ("-DABSENCE -DNO_OUTAGE_END", "absence: the full wait counts epochs from inside the outage"),
    ("-DABSENCE -DNO_SEARCH", "absence: the recent blocks are not searched once the quick check has expired"),
    ("-DABSENCE -DNO_STORE", "absence: a restart forgets the clearance of a key without a record"),
    ("-DABSENCE -DDELAY=2", "absence: the other client starts at the same time, and waits as long"),
    ("-DEVIDENCE -DREAL -DNO_TIMEOUT", "evidence: proof needs a second node"),
    ("-DEVIDENCE -DREAL -DNO_RECENT_STATE", "evidence: a stuck node denies"),
    ("-DEVIDENCE -DREAL -DNO_REOPENING", "evidence: the denial of an event also covers a state"),
    ("-DEVIDENCE -DREAL -DNO_CLAIM_IN_RESPONSE", "evidence: a late denial of an event is applied to a state"),
    ("-DEVIDENCE -DNO_REPETITION", "evidence: a repeated lie is new evidence"),
    ("-DEVIDENCE -DNO_STORE", "evidence: a restart forgets denials"),
    ("-DEVIDENCE -DSHARED -DNO_NODE_IDENTITY", "evidence: a node of both instances counts twice"),
    ("-DHALTS -DN=1 -DQ=1 -DFAULTS=1 -DNO_INSTANCE_STORE", "halts: the instance keeps them in memory only"),
    ("-DHALTS -DN=1 -DQ=1 -DFAULTS=1 -DNO_LIFT_RECORD", "halts: a lift deletes the halt instead of naming it"),
    ("-DHALTS -DN=1 -DQ=1 -DFAULTS=1 -DNO_OTHER_HALTS", "halts: a lift clears the flag although another halt remains"),
    ("-DHALTS -DN=3 -DQ=2 -DFAULTS=1 -DNO_REJOIN_COPY", "halts: a rejoin copies no halts"),
    ("-DLOSSES=1 -DNO_WAIT -DNO_FENCING_CHECK", "a rejoin does not wait for requests in flight"),
    ("-DLOSSES=1 -DNO_READS_ENOUGH", "a rejoin reads one member"),
    ("-DLOSSES=1 -DNO_TAKES_HIGHEST", "a rejoin takes the first answer"),
    ("-DRESTORES=1 -DRESTORE_UNSEEN", "an old backup from within the second between two exchanges, 2 of 3"),
    ("-DRECOVERY -DN=1 -DQ=1 -DRESTORE -DRIVAL", "an unnoticed restore, and a live branch with lower justification"),
]


def run(command, folder):
    return subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)


def search(flags):
    """What Spin's exhaustive search finds: (assertion or "", states, seconds)."""
    started = time.monotonic()
    with tempfile.TemporaryDirectory() as folder:
        model = CHANGES if flags.startswith("-DSTARTS") else MODEL
        model = RECOVERY if flags.startswith("-DRECOVERY") else model
        model = HALTS if flags.startswith("-DHALTS") else model
        model = LIFTS if flags.startswith("-DLIFTS") else model
        model = EVIDENCE if flags.startswith("-DEVIDENCE") else model
        model = ABSENCE if flags.startswith("-DABSENCE") else model
        made = run(["spin", "-a", *flags.split(), str(model)], folder)
        built = run(["gcc", "-O1", "-w", "-DSAFETY", "-DCOLLAPSE", "-DMEMLIM=8000", "-o", "pan", "pan.c"], folder)
        if made.returncode or built.returncode:
            sys.exit(f"spin {flags}: {made.stdout}{made.stderr}{built.stderr}")
        said = run(["./pan", "-E", "-m500000"], folder).stdout
    if "max search depth too small" in said or "Search not completed" in said and "errors: 0" in said:
        sys.exit(f"spin {flags}: the search was not exhaustive:\n{said}")
    found = re.search(r"assertion violated (.*) \(at depth", said)
    states = re.search(r"(\d+) states, stored", said)
    return (found[1] if found else ""), int(states[1]) if states else 0, time.monotonic() - started


def main():
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("--all", action="store_true")
    parser.add_argument("--intact", action="store_true")
    parser.add_argument("--json", action="store_true")
    wishes = parser.parse_args()
    if not shutil.which("spin") or not shutil.which("gcc"):
        print("skipped: spin or gcc is not installed")
        return SKIPPED
    cases = [(flags, text, False) for flags, text in INTACT + (INTACT_LARGE if wishes.all else [])]
    cases += [(flags, text, True) for flags, text in MUTANTS + (MUTANTS_LARGE if wishes.all else []) if not wishes.intact]
    wrong = 0
    for flags, text, expected in cases:
        found, states, seconds = search(flags)
        good = bool(found) == expected
        wrong += not good
        verdict = "found" if found else "holds"
        print(f"{'' if good else 'WRONG: '}{verdict}  {text}  ({states:,} states, {seconds:.0f} s)  {flags}", flush=True)
    if wishes.json:
        print(json.dumps({"held": wrong == 0, "cases": len(cases), "wrong": wrong}))
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
