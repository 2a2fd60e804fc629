"""Runs a program in a pseudo-terminal and captures what a user would see."""
import contextlib
import fcntl
import os
import pty
import re
import signal
import struct
import subprocess
import termios
import threading


class Terminal:
    """Runs `argv` until it exits or a key press stops it."""

    def __init__(self, argv: list[str], rows: int = 50, columns: int = 200) -> None:
        self._ours, its = pty.openpty()
        self.resize(rows, columns)
        self.process = subprocess.Popen(["env", "--default-signal=INT", "setsid", "--ctty", *argv],
                                        stdin=its, stdout=its, stderr=its, env={**os.environ, "TERM": "xterm"})
        os.close(its)
        self.shown = ""
        self._reader = threading.Thread(target=self._read, daemon=True)
        self._reader.start()

    def _read(self) -> None:
        with contextlib.suppress(OSError):  # reading fails once the program has exited
            while data := os.read(self._ours, 65536):
                self.shown += data.decode(errors="replace")

    def resize(self, rows: int, columns: int) -> None:
        fcntl.ioctl(self._ours, termios.TIOCSWINSZ, struct.pack("HHHH", rows, columns, 0, 0))

    def picture(self) -> list[str]:
        """The lines of the last complete redraw, without colours."""
        whole = re.findall(r"\x1b\[H([^\0]*?)\x1b\[J", self.shown)
        return re.sub(r"\x1b\[[0-9;]*[A-Za-z]", "", whole[-1]).splitlines() if whole else []

    def press(self, keys: str) -> None:
        os.write(self._ours, keys.encode())

    def hang_up(self) -> None:
        """As when the user's connection is lost. The terminal closes at the program's next output, which ends the pending read."""
        with open(os.devnull, "rb") as nothing:
            os.dup2(nothing.fileno(), self._ours)
        os.killpg(self.process.pid, signal.SIGHUP)

    def wait(self, timeout: float = 10) -> int:
        """Returns the exit code once all output is read. Kills the program after the timeout."""
        try:
            return self.process.wait(timeout)
        finally:
            self.process.kill()
            self._reader.join(5)
            os.close(self._ours)

    def end(self) -> int:
        """Presses Ctrl-C and returns the exit code."""
        self.press("\x03")
        return self.wait()
