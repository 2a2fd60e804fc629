"""The time of the current simulation, or the real time if there is none."""
import time

from . import simulation


def now() -> float:
    """Unix time in seconds."""
    return (simulation.current() or time).time()


def monotonic() -> float:
    return (simulation.current() or time).monotonic()


def sleep(seconds: float) -> None:
    if simulated := simulation.current():
        simulated.wait(lambda: False, seconds)
    else:
        time.sleep(seconds)


class Deadline:
    """The time limit of a polling loop."""

    def __init__(self, seconds: float, pause: float = 0.02) -> None:
        self._start, self._seconds, self._pause = monotonic(), seconds, pause

    @property
    def passed(self) -> bool:
        return monotonic() - self._start > self._seconds

    def pause(self) -> None:
        """In virtual time, polls are most of the cost of waiting, so pauses grow to a second."""
        grown = min((monotonic() - self._start) / 4, 1.0) if simulation.current() else 0.0
        sleep(max(self._pause, grown))
