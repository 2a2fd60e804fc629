"""What happens to a pair in scripts/prove chaos: for each scenario what is done, for how long, and what must come of it."""
import dataclasses
import os
import random
import signal
import subprocess
import sys
import threading
import typing

from .lab_rig import PRIMARY, PRIMARY_NODES, PROTECTORS, SECONDARY, SECONDARY_NODES
from .pair import ON_DUTY
from .processes import ProcessError

FAULT = 20.0  # seconds
DELAY_MS, LONG_DELAY_MS = 100, 200  # each way
LOSS_PERCENT = 30
SLIGHT_LOSS_PERCENT = 5
RESETS_PAUSE = 0.5, 10.0  # seconds between two bursts of resets
HOUR = 3600.0
CLOCK_OFF = 5.0
ALL_PROTECTORS = list(PROTECTORS.values())


@dataclasses.dataclass(frozen=True)
class Scenario:
    """begin(rig) breaks something, end(rig) mends it (the network is healed in any case)."""
    name: str
    what: str
    begin: typing.Callable
    end: typing.Callable = lambda rig: None
    seconds: float = FAULT
    at: float = 0.0           # of a slot: when it begins
    holder: str = "primary"   # who is on duty at the end; None: either, but one
    takeovers: int = 0        # generations acquired until the end, at most; at least one if the holder changes
    nobody: bool = False      # while it lasts nothing can be signed: all that is missed has that reason
    missed_slots: int = 0     # at most, in which anything is missed in `seconds`, if it isn't `nobody`
    prepare: typing.Callable = None
    slots: int = 0            # it lasts at least so many
    alert: str = ""           # that fires if it lasts, once; where the secondary has duty at the end, that is what is told
    minutes: int = 8          # that it lasts at least when it is recorded for alerts, on slots of 12 s
    then: typing.Callable = None  # (rig): a sentence of what is wrong at the end, or nothing
    only_named: bool = False  # not among all: it takes too long


# What is done

def _cut(*pairs):
    def begin(rig):
        for one, other in pairs:
            rig.lab.cut(one, other)
    return begin


def _cut_one_way(*pairs):
    def begin(rig):
        for sender, receiver in pairs:
            rig.lab.shape(sender, receiver, cut=True)
    return begin


def _shape(pairs, **rule):
    def begin(rig):
        for one, other in pairs:
            rig.lab.shape_both(one, other, **rule)
    return begin


def _each(one, others):
    return [(one, other) for other in others]


def _turned(pairs):
    return [(other, one) for one, other in pairs]


def _signal(name, number):
    return lambda rig: getattr(rig.pair, name).process.signal(number)


def _protectors(names, number):
    def begin(rig):
        for protector in rig.protectors:
            if protector.name in names:
                protector.process.signal(number)
    return begin


def _kill_protectors(names):
    def begin(rig):
        for protector in rig.protectors:
            if protector.name in names:
                protector.kill()
    return begin


def _restart_protectors(names):
    def end(rig):
        for protector in rig.protectors:
            if protector.name in names:
                protector.launch().ready()
    return end


def _nodes(instances, **faults):
    def begin(rig):
        for instance in instances:
            for number, _ in rig.nodes_of(instance):
                rig.chain.faults(number, **faults)
    return begin


def _clock(party, seconds):
    return lambda rig: rig.clocks.set(party, seconds)


def _fill(folder_of):
    def begin(rig):
        with open(os.path.join(folder_of(rig), "full"), "wb", buffering=0) as file:
            try:
                while True:
                    file.write(bytes(1 << 16))
            except OSError:
                pass
        try:  # and the last bytes
            with open(os.path.join(folder_of(rig), "full"), "ab", buffering=0) as file:
                while True:
                    file.write(b"x")
        except OSError:
            pass
    return begin


def _free(folder_of):
    def end(rig):
        disk = os.statvfs(folder_of(rig))
        os.unlink(os.path.join(folder_of(rig), "full"))
        if disk.f_bavail > 1:
            raise ProcessError(f"{folder_of(rig)} did not stay full until the end of the scenario")
    return end


def _protector_disk(rig):
    return rig.path("disk")


def _log_disk(rig):
    return rig.path("log-disk")


def _log_to_small_disk(rig):
    """The primary starts again with its log on a disk of its own, and has duty."""
    primary = rig.pair.primary
    primary.process.stop(90)
    primary.host_run.log_folder = rig.small_disk("log-disk")
    primary.start()
    rig.give_back()


def _free_and_restart(rig):
    """A protector has room in its log, and ends when it can't write; systemd would start it again."""
    last = rig.protectors[-1]
    _free(_protector_disk)(rig)
    if not last.process.running:
        last.launch().ready()


class Unrest:
    """Slight loss on every link, connections that are reset at random, and twice as many busy processes as processors: no reason
    to move duty."""

    def __init__(self, links):
        self._links = links
        self._ended = threading.Event()
        self._busy, self._resetting = [], None

    def begin(self, rig):
        _shape(self._links, loss_percent=SLIGHT_LOSS_PERCENT)(rig)
        busy = [sys.executable, "-c", "import os; os.nice(10)\nwhile True: pass"]  # nicer than what else the machine does
        self._busy = [subprocess.Popen(busy) for _ in range(2 * (os.cpu_count() or 1))]
        self._resetting = threading.Thread(target=self._reset, args=(rig,), daemon=True)
        self._resetting.start()

    def end(self, _):
        self._ended.set()
        self._resetting.join()
        for process in self._busy:
            process.kill()
            process.wait()

    def _reset(self, rig):
        """All TCP connections between two parties, again and again."""
        chosen = random.Random(1)
        hosts = {"primary": PRIMARY, "secondary": SECONDARY, **PROTECTORS}
        while not self._ended.wait(chosen.uniform(*RESETS_PAUSE)):
            host, other = chosen.sample(sorted(hosts), 2)
            with rig.lab.inside(host):
                subprocess.run(["ss", "--kill", "--tcp", "--no-header", "dst", hosts[other]], check=True, stdout=subprocess.DEVNULL)


# What must be so at the end

def _zombie_is_on_standby(rig):
    health = rig.pair.primary.health() or {}
    if health.get("rules_state") != "standby" or health.get("on_duty"):
        return f"the resumed primary should have gone to standby: {health.get('state')}, {health.get('reason')}"
    return None


def _primary_never_fenced(rig):
    health = rig.pair.primary.health() or {}
    return None if health.get("state") == ON_DUTY else f"the primary should be on duty: {health.get('state')}"


def _stopped(seconds, offsets):
    for at in offsets:
        # With two heartbeats a second and a --witness-age of 1 s, a freeze of 0.5 to 2 s may or may not move duty.
        holder, then = (("primary", _primary_never_fenced) if seconds < 0.5 else (None, None) if seconds <= 2
                        else ("secondary", _zombie_is_on_standby))
        yield Scenario(f"primary-stopped-{seconds:g}s-at-{at:g}",
                       f"SIGSTOP of the primary for {seconds:g} s, from {at:g} of a slot on",
                       _signal("primary", signal.SIGSTOP), _signal("primary", signal.SIGCONT), seconds=seconds, at=at, minutes=0,
                       holder=holder, takeovers=0 if holder == "primary" else 1, then=then)


def _links():
    """The network cut between each pair of parties, and in one direction."""
    pp, ps = _each(PRIMARY, ALL_PROTECTORS), _each(SECONDARY, ALL_PROTECTORS)
    among = [(a, b) for a in ALL_PROTECTORS for b in ALL_PROTECTORS if a < b]
    everything = [*pp, (PRIMARY, SECONDARY), (PRIMARY, PRIMARY_NODES)]
    moved = {"holder": "secondary", "takeovers": 1}
    unseen, alone = {"alert": "HoldfastPrimaryNotSeen"}, {"alert": "HoldfastNoRelief"}
    yield Scenario("cut-primary-secondary", "no link between primary and secondary", _cut((PRIMARY, SECONDARY)), **unseen)
    yield Scenario("cut-primary-quorum", "no link between primary and protectors", _cut(*pp), **moved)
    yield Scenario("cut-primary-two-protectors", "no link between primary and p1, p2", _cut(*pp[:2]), **moved)
    yield Scenario("cut-primary-one-protector", "no link between primary and p1", _cut(pp[0]))
    yield Scenario("cut-primary-all", "the primary alone", _cut(*everything), **moved)
    yield Scenario("cut-primary-nodes", "no link between primary and its nodes", _cut((PRIMARY, PRIMARY_NODES)), **moved)
    yield Scenario("cut-secondary-quorum", "no link between secondary and protectors", _cut(*ps), **alone)
    yield Scenario("cut-secondary-nodes", "no link between secondary and its nodes", _cut((SECONDARY, SECONDARY_NODES)), **alone)
    yield Scenario("cut-secondary-all", "the secondary alone",
                   _cut(*ps, (PRIMARY, SECONDARY), (SECONDARY, SECONDARY_NODES)), **alone)
    yield Scenario("cut-among-protectors", "no link among the protectors", _cut(*among))
    yield Scenario("one-way-primary-to-secondary", "frames from primary to secondary are lost",
                   _cut_one_way((PRIMARY, SECONDARY)), **unseen)
    yield Scenario("one-way-secondary-to-primary", "frames from secondary to primary are lost",
                   _cut_one_way((SECONDARY, PRIMARY)), **unseen)
    yield Scenario("one-way-primary-to-quorum", "frames from primary to protectors are lost", _cut_one_way(*pp), **moved)
    yield Scenario("one-way-quorum-to-primary", "frames from protectors to primary are lost",
                   _cut_one_way(*_turned(pp)), **moved)
    yield Scenario("one-way-primary-to-nodes", "frames from primary to its nodes are lost",
                   _cut_one_way((PRIMARY, PRIMARY_NODES)), **moved)
    yield Scenario("one-way-nodes-to-primary", "frames from the nodes to the primary are lost",
                   _cut_one_way((PRIMARY_NODES, PRIMARY)), **moved)
    yield Scenario("one-way-secondary-to-quorum", "frames from secondary to protectors are lost", _cut_one_way(*ps), **alone)
    yield Scenario("one-way-quorum-to-secondary", "frames from protectors to secondary are lost", _cut_one_way(*_turned(ps)),
                   **alone)


def _bad_links():
    pp, ps = _each(PRIMARY, ALL_PROTECTORS), _each(SECONDARY, ALL_PROTECTORS)
    among = [(a, b) for a in ALL_PROTECTORS for b in ALL_PROTECTORS if a < b]
    nodes = [(PRIMARY, PRIMARY_NODES), (SECONDARY, SECONDARY_NODES)]
    everywhere = [*pp, *ps, *among, *nodes, (PRIMARY, SECONDARY)]
    loss = {"loss_percent": LOSS_PERCENT}
    yield Scenario("loss-primary-secondary", "30 % loss between primary and secondary", _shape([(PRIMARY, SECONDARY)], **loss))
    yield Scenario("loss-primary-quorum", "30 % loss between primary and protectors", _shape(pp, **loss),
                   holder=None, takeovers=1, missed_slots=2)
    yield Scenario("loss-everywhere", "30 % loss everywhere", _shape(everywhere, **loss), holder=None, takeovers=2,
                   missed_slots=3)
    for each_way in (DELAY_MS, LONG_DELAY_MS):
        delay = {"delay_ms": each_way}
        # Over links so long a new connection to a protector takes more than a sixth of a slot of 4 s.
        long = {"missed_slots": 6} if each_way == LONG_DELAY_MS else {}
        yield Scenario(f"delay-{each_way}-primary-secondary", f"{each_way} ms each way between primary and secondary",
                       _shape([(PRIMARY, SECONDARY)], **delay))
        yield Scenario(f"delay-{each_way}-primary-quorum", f"{each_way} ms each way between primary and protectors",
                       _shape(pp, **delay), **(long | {"holder": None, "takeovers": 1} if long else {}))
        yield Scenario(f"delay-{each_way}-everywhere", f"{each_way} ms each way everywhere",
                       _shape(everywhere, **delay), **long)


def _protectors_gone():
    one, two = ["p1"], ["p1", "p2"]
    needed, too_few = {"alert": "HoldfastQuorumAtMinimum"}, {"alert": "HoldfastNoQuorum", "nobody": True}
    yield Scenario("protector-killed", "p1 is killed", _kill_protectors(one), _restart_protectors(one), **needed)
    yield Scenario("protector-stopped", "SIGSTOP of p1", _protectors(one, signal.SIGSTOP), _protectors(one, signal.SIGCONT), **needed)
    yield Scenario("two-protectors-killed", "p1 and p2 are killed: no quorum", _kill_protectors(two), _restart_protectors(two),
                   **too_few)
    yield Scenario("two-protectors-stopped", "SIGSTOP of p1 and p2: no quorum", _protectors(two, signal.SIGSTOP),
                   _protectors(two, signal.SIGCONT), **too_few)


def _nodes_gone():
    yield Scenario("nodes-of-primary-down", "all beacon nodes of the primary are down", _nodes(["primary"], down=True),
                   _nodes(["primary"]), holder="secondary", takeovers=1)
    yield Scenario("nodes-of-primary-hang", "all beacon nodes of the primary hang", _nodes(["primary"], hang=True),
                   _nodes(["primary"]), holder="secondary", takeovers=1, missed_slots=1)
    yield Scenario("nodes-of-secondary-down", "all beacon nodes of the secondary are down", _nodes(["secondary"], down=True),
                   _nodes(["secondary"]), alert="HoldfastNoRelief")
    yield Scenario("nodes-of-both-down", "all beacon nodes are down", _nodes(["primary", "secondary"], down=True),
                   _nodes(["primary", "secondary"]), nobody=True, alert="HoldfastNoBeaconNodes")


def _clocks():
    bad = {"alert": "HoldfastCheckBad"}
    # Slow, it refuses all votes, which is seen when it has approved none for ten minutes; fast, it says that it doesn't vote.
    refuses = {"alert": "HoldfastQuorumAtMinimum", "minutes": 14}
    for party, title in (("primary", "the primary"), ("secondary", "the secondary"), ("p1", "p1")):
        for seconds, words in ((CLOCK_OFF, "5 s fast"), (-CLOCK_OFF, "5 s slow"), (3600, "an hour fast"), (-3600, "an hour slow")):
            yield Scenario(f"clock-{party}-{words.replace(' ', '-')}", f"the clock of {title} is set {words}",
                           _clock(party, seconds), _clock(party, 0), slots=10,
                           **(bad if party != "p1" else refuses if abs(seconds) == 3600 else {}))
        yield Scenario(f"clock-{party}-moment", f"the clock of {title} is three days fast for half a second",
                       _clock(party, 3 * 86400), _clock(party, 0), seconds=0.5, minutes=0)


def _disks():
    yield Scenario("disk-full-protector", "the disk of p4 is full", _fill(_protector_disk), _free_and_restart)
    yield Scenario("disk-full-log", "the disk with the primary's log is full", _fill(_log_disk), _free(_log_disk),
                   prepare=_log_to_small_disk)


def _unrest():
    links = [*_each(PRIMARY, ALL_PROTECTORS), *_each(SECONDARY, ALL_PROTECTORS), (PRIMARY, SECONDARY),
             (PRIMARY, PRIMARY_NODES), (SECONDARY, SECONDARY_NODES)]
    unrest = Unrest(links)
    yield Scenario("unrest", "for an hour 5 % loss on every link, connections reset at random, and a busy machine", unrest.begin,
                   unrest.end, seconds=HOUR, minutes=0, only_named=True)


def all_scenarios():
    return [*_stopped(0.3, (0.02, 0.18, 0.6)), *_stopped(1, (0.02, 0.18, 0.6)),
            *_stopped(5, (0.02, 0.18, 0.6)), *_stopped(20, (0.1, 0.9)), *_stopped(60, (0.15,)),
            Scenario("secondary-stopped", "SIGSTOP of the secondary", _signal("secondary", signal.SIGSTOP),
                     _signal("secondary", signal.SIGCONT), alert="HoldfastNoRelief"),
            *_links(), *_bad_links(), *_protectors_gone(), *_nodes_gone(), *_clocks(), *_disks(), *_unrest()]
