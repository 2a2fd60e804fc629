"""Checks packaging/prometheus/holdfast.rules.yml: each fault fires its alert exactly once and no other alert, and a healthy
hour fires none.

A pair with 3 beacon nodes per instance and 4 protectors (quorum 3) runs on the simulated chain, next to a signer with its own
protectors. Their /metrics are recorded during each fault, and `promtool test rules` (Debian package: prometheus) replays the
recording as if slots took 12 seconds. The recordings in tests/packaging/alerts come from --save, and from --record of
scripts/prove chaos and kills.
"""
import argparse
import collections
import pathlib
import shutil
import sys
import tempfile
import time

from harness.alert_recording import (
    AFTER,
    QUIET,
    AlertRecording,
    instances_of,
    make_folder,
)
from harness.cluster import Chain, Cluster
from harness.link import Link
from harness.pair import Pair
from harness.pair_rig import TIMEOUT
from harness.processes import Run, wait_until
from harness.proof import conclude
from harness.recording import PLAYED_SLOT_MS, Target
from harness.signer import Signer, fork_versions

NODES = 3

Scenario = collections.namedtuple("Scenario", "name what alerts minutes begin end after signers")


def _nothing(_rig):
    pass


def _scenario(name, what, alerts, minutes, begin, end, after=AFTER // 60, signers=False):
    """`alerts` is {name: expected count}. The fault lasts `minutes`, followed by `after` minutes without it. `signers` selects
    the signer's rig instead of the pair's."""
    return Scenario(name, what, alerts, minutes, begin, end, after, signers)


def _restart_primary(rig):
    rig.pair.primary.start()
    rig.give_back()


def _thaw_primary(rig):
    rig.pair.primary.process.resume()
    rig.give_back()


def _kill(*numbers):
    return lambda rig: [rig.cluster.members[number].kill() for number in numbers]


def _restart(*numbers):
    def restart(rig):
        for number in numbers:
            rig.cluster.members[number].launch()
        for number in numbers:
            rig.cluster.members[number].ready().voting()
    return restart


def _nodes(numbers, **faults):
    return lambda rig: [rig.chain.faults(number, **faults) for number in numbers]


def _mend_nodes_of_primary(rig):
    _nodes(range(NODES))(rig)
    rig.give_back()


def _kill_both(rig):
    for instance in rig.pair.both:
        instance.kill()


def _restart_both(rig):
    for instance in rig.pair.both:
        instance.start()


SCENARIOS = [
    _scenario("health", "an hour of health", {}, 60, _nothing, _nothing, after=0),
    _scenario("primary-killed", "the primary is killed, started after 5 minutes, and gets its duty back", {"HoldfastSecondaryOnDuty": 1}, 5,
           lambda rig: rig.pair.primary.kill(), _restart_primary),
    _scenario("primary-frozen", "the primary is frozen for 5 minutes", {"HoldfastSecondaryOnDuty": 1}, 5,
           lambda rig: rig.pair.primary.process.pause(), _thaw_primary),
    _scenario("secondary-killed", "the secondary is killed", {"HoldfastNoRelief": 1}, 8, lambda rig: rig.pair.secondary.kill(),
           lambda rig: rig.pair.secondary.start()),
    _scenario("both-killed", "both instances are killed", {"HoldfastNobodyOnDuty": 1}, 4, _kill_both, _restart_both, after=6),
    _scenario("protector-down", "one of four protectors is killed", {"HoldfastQuorumAtMinimum": 1}, 8, _kill(0), _restart(0)),
    _scenario("no-quorum", "two of four protectors are killed", {"HoldfastNoQuorum": 1}, 5, _kill(0, 1), _restart(0, 1), after=6),
    _scenario("node-down", "one beacon node of the primary is down", {"HoldfastBeaconNodeUnfit": 1}, 7, _nodes([0], down=True), _nodes([0])),
    _scenario("nodes-of-primary-down", "all beacon nodes of the primary are down", {"HoldfastSecondaryOnDuty": 1}, 8, _nodes(range(NODES), down=True),
           _mend_nodes_of_primary),
    _scenario("nodes-of-secondary-down", "all beacon nodes of the secondary are down", {"HoldfastNoRelief": 1}, 8,
           _nodes(range(NODES, 2 * NODES), down=True), _nodes(range(NODES, 2 * NODES))),
    _scenario("link-cut", "no link between secondary and primary", {"HoldfastPrimaryNotSeen": 1}, 8, lambda rig: rig.link.cut(),
           lambda rig: rig.link.restore()),
    _scenario("no-nodes", "all beacon nodes of both are down", {"HoldfastNoBeaconNodes": 1}, 5, _nodes(range(2 * NODES), down=True),
           _nodes(range(2 * NODES)), after=6),
    _scenario("signer-no-quorum", "two of the signer's four protectors are killed", {"HoldfastNoSigner": 1}, 5, _kill(0, 1), _restart(0, 1),
           after=6, signers=True),
]


def arguments():
    parser = argparse.ArgumentParser(prog="scripts/prove alerts", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", metavar="NAME,NAME", help="run only these scenarios: " + ", ".join(scenario.name for scenario in SCENARIOS))
    parser.add_argument("--slot-ms", type=int, default=1500, metavar="MS", help="length of a slot (default 1500: 8 times as fast)")
    parser.add_argument("--save", metavar="DIR", type=pathlib.Path, help="save the rule tests with their recordings in this directory")
    options = parser.parse_args()
    wanted = options.only.split(",") if options.only else [scenario.name for scenario in SCENARIOS]
    options.scenarios = [scenario for scenario in SCENARIOS if scenario.name in wanted]
    if len(options.scenarios) != len(set(wanted)):
        parser.error(f"--only {options.only}: unknown scenario; --help lists them")
    return options


class AlertRig:
    """A pair whose instances have separate beacon nodes."""

    def __init__(self, run, slot_ms, chain_options=(), instance_options=()):
        keystores = run.path("keystores")
        self.chain = Chain(run, nodes=2 * NODES, validators=32, slot_ms=slot_ms, keystores=keystores, genesis_delay_ms=8000,
                           options=["--block-ms", 200, *chain_options])
        nodes = self.chain.nodes
        self.chain.nodes = nodes[:NODES]
        self.cluster = Cluster(run, 4, 3, self.chain.time, self.chain.info["genesis_validators_root"]).start()
        # Epochs are short, so doppelganger detection would start after an outage of a few minutes.
        detection = ["--doppelganger-detection", "off", *instance_options, *self.options_for(keystores)]
        self.link = Link()
        self.pair = Pair(run, self.chain, keystores, self.cluster, primary_options=detection, secondary_nodes=nodes[NODES:],
                         secondary_options=[*detection, "--failback", "manual"], primary_url=self.link.url)
        self.link.port = self.pair.primary.control_port

    def options_for(self, _keystores):
        """Returns extra arguments for both instances. It is called before they start."""
        return []

    def targets(self):
        return [*instances_of(self.pair),
                *(Target("holdfast-protector", member.name, member.url) for member in self.cluster.members)]

    def calm(self):
        wait_until(self.pair.on_duty, TIMEOUT, "an instance to be on duty")
        if self.pair.holder() is self.pair.secondary:
            self.give_back()
        self.pair.wait_armed(TIMEOUT)

    def give_back(self):
        self.pair.wait_primary_standby(TIMEOUT)
        self.pair.hand_over(self.pair.primary, timeout=TIMEOUT)


class SignerRig:
    """An idle signer with its protectors."""

    def __init__(self, run, slot_ms):
        keystores = run.path("keystores")
        self.chain = Chain(run, nodes=1, validators=8, slot_ms=slot_ms, keystores=keystores, genesis_delay_ms=0)
        self.cluster = Cluster(run, 4, 3, self.chain.time, self.chain.info["genesis_validators_root"], "shared").start()
        self.signer = Signer(run, "signer", keystores, self.cluster.file, "--fork-versions", fork_versions(self.chain)).start()

    def targets(self):
        return [Target("holdfast-signer", "signer", self.signer.health_url),
                *(Target("holdfast-protector", member.name, member.url) for member in self.cluster.members)]

    def calm(self):
        wait_until(lambda: self.signer.health()[0] == 200, TIMEOUT, "the signer to become healthy")


def play(rig, scenario, file):
    """Records the scenario on the rig, replays it, and returns the result."""
    rig.calm()
    slot_ms = rig.chain.time.slot_ms
    speed = PLAYED_SLOT_MS / slot_ms
    with AlertRecording(rig.targets(), slot_ms) as recording:
        time.sleep(QUIET / speed)
        scenario.begin(rig)
        time.sleep(60 * scenario.minutes / speed)
        scenario.end(rig)
        time.sleep(60 * scenario.after / speed)
    problem = recording.play(file, "alerts --save", scenario.what, scenario.alerts)
    return {"name": scenario.name, "minutes": recording.minutes, "alerts": scenario.alerts, "problem": problem}


def prove(options):
    started, records = time.time(), []
    folder = make_folder(options.save or pathlib.Path(tempfile.mkdtemp(prefix="holdfast-alerts-")))
    with Run("alerts") as run, Run("alerts-signer") as other:
        of_signers = {scenario.signers for scenario in options.scenarios}
        rigs = {signers: SignerRig(other, options.slot_ms) if signers else AlertRig(run, options.slot_ms) for signers in of_signers}
        for scenario in options.scenarios:
            records.append(play(rigs[scenario.signers], scenario, folder / f"{scenario.name}.yml"))
            problem = records[-1]["problem"]
            print(f"{scenario.what}: {', '.join(scenario.alerts) or 'no alert'}{' FAILED: ' + problem if problem else ''}", flush=True)
    if not options.save:
        shutil.rmtree(folder)
    return {"proof": "alerts", "holds": all(not one["problem"] for one in records), "slot_ms": options.slot_ms, "scenes": records,
            "took_seconds": round(time.time() - started)}


def main():
    options = arguments()
    return conclude("alerts", lambda: prove(options))


if __name__ == "__main__":
    sys.exit(main())
