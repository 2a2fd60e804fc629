"""Records /metrics of several programs over time, as input series for a Prometheus rule test."""
import collections
import re

from . import clock, simulation
from .http_json import HttpError, request

INTERVAL = 15  # seconds between samples
_LOOK_TIMEOUT = 0.5
_SAMPLE = re.compile(r"([a-zA-Z_:][\w:]*)(?:\{(.*)\})? (\S+)")
_NAME = re.compile(r"\b[a-z]\w*\b")

Target = collections.namedtuple("Target", "job instance url")


def parse(text, names):
    """Parses Prometheus' text format into {(name, labels): value text}, for the metrics with these names. Histograms are left out."""
    found = {}
    for line in text.splitlines():
        match = line.partition("{")[0].partition(" ")[0] in names and _SAMPLE.fullmatch(line)
        if match and not match[1].endswith(("_bucket", "_sum", "_count")):
            found[match[1], match[2] or ""] = match[3]
    return found


def names_in(rules):
    """Every token in a rules file that could be a metric name."""
    return set(_NAME.findall(rules))


def _whole(value):
    return value is not None and value.isdigit()


def _run(values, at):
    """Returns (length, step) of the run of constant or evenly rising values that starts at `at`."""
    first, step, count = values[at], 0, 1
    if at + 2 < len(values) and all(map(_whole, values[at:at + 3])):
        one, other, third = map(int, values[at:at + 3])
        step = other - one if third - other == other - one > 0 else 0
    while at + count < len(values) and values[at + count] == (str(int(first) + step * count) if step else first):
        count += 1
    return count, step


def notation(values):
    """A series in promtool's notation. None is a missing sample; the first one after a value becomes a stale marker."""
    words, at, known = [], 0, False
    while at < len(values):
        value = values[at]
        if value is None and known:
            words.append("stale")
            known = False
            at += 1
            continue
        count, step = _run(values, at)
        at += count
        known = known or value is not None
        word = "_" if value is None else value
        words.append(word if count == 1 else f"_x{count}" if value is None else f"{value}+{step}x{count - 1}")
    return " ".join(words)


class Recorder:
    """Scrapes the metrics with these names from all targets from now on, in virtual time."""

    def __init__(self, targets, names):
        self._names = names
        self._targets = targets
        self._looks = []  # each is {target: {series: value}, or None if it did not respond}
        simulation.current().spawn(self._scrape)

    def _scrape(self):
        due = clock.monotonic()
        while True:
            self._looks.append({target: self._look(target) for target in self._targets})
            due += INTERVAL
            clock.sleep(max(0.0, due - clock.monotonic()))

    def _look(self, target):
        try:
            status, text = request("GET", target.url + "/metrics", timeout=_LOOK_TIMEOUT)
        except HttpError:
            return None
        return parse(text, self._names) if status == 200 else None

    @property
    def seconds(self):
        """The duration of the recording."""
        return INTERVAL * len(self._looks)

    def series(self):
        """[(series, values in promtool's notation)]. Of the counters that stayed at zero, only
        one is kept for each value of the first label, such as each duty."""
        found = []
        for target in self._targets:
            looks = [look[target] for look in self._looks]
            labels = f'job="{target.job}", instance="{target.instance}"'
            found.append((f"up{{{labels}}}", notation(["0" if look is None else "1" for look in looks])))
            known = sorted({key for look in looks if look for key in look})
            idle = set()
            for name, own in known:
                values = [None if look is None else look.get((name, own)) for look in looks]
                if name.endswith("_total") and set(values) <= {None, "0"}:
                    kind = name, own.split(",")[0]
                    if kind in idle:
                        continue
                    idle.add(kind)
                found.append((f"{name}{{{labels}{', ' + own if own else ''}}}", notation(values)))
        return found
