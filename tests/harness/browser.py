"""Drives a headless Chromium through the DevTools protocol over a pipe, using only the standard library."""
import base64
import fcntl
import json
import os
import pathlib
import shutil
import time

from .processes import ProcessError

ANSWER_TIMEOUT = 30.0
# Disables all background network traffic.
OPTIONS = ("--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update",
           "--disable-sync", "--disable-extensions", "--remote-debugging-pipe")


def find():
    """The browser's path, from HOLDFAST_CHROMIUM or PATH; None if there is none."""
    return os.environ.get("HOLDFAST_CHROMIUM") or shutil.which("chromium") or shutil.which("google-chrome")


def find_axe():
    """The path of the axe-core script, from HOLDFAST_AXE or where scripts/test installs it; None if it is missing."""
    found = os.environ.get("HOLDFAST_AXE") or pathlib.Path(__file__).resolve().parents[2] / "build" / "axe" / "package" / "axe.min.js"
    return found if os.path.exists(found) else None


class Browser:
    """One browser with one tab. It is stopped when the run ends."""

    def __init__(self, run):
        commands, self._commands = os.pipe()
        self._answers, answers = os.pipe()
        # Chromium reads from descriptor 3 and writes to 4. Ours are numbered higher, so that the redirections do not collide.
        inherited = [fcntl.fcntl(end, fcntl.F_DUPFD, 10) for end in (commands, answers)]
        shell = f'exec "$@" 3<&{inherited[0]} 4>&{inherited[1]}'
        options = list(OPTIONS) + (["--no-sandbox"] if os.geteuid() == 0 else [])  # required to run as root
        argv = ["bash", "-c", shell, "browser", find(), *options, f"--user-data-dir={run.path('browser')}", "about:blank"]
        self.process = run.start("browser", argv, pass_fds=inherited)
        for end in (commands, answers, *inherited):
            os.close(end)
        os.set_blocking(self._answers, False)
        self._rest = b""
        self._count = 0
        self._session = None
        self.complaints = []  # console messages, exceptions and browser log entries
        target = next(one for one in self.call("Target.getTargets")["targetInfos"] if one["type"] == "page")
        self._session = self.call("Target.attachToTarget", targetId=target["targetId"], flatten=True)["sessionId"]
        for domain in ("Page", "Runtime", "Log"):
            self.call(domain + ".enable")
        # Without this, the tab has the focus only after some key presses, and until then focus() sends no event.
        self.call("Emulation.setFocusEmulationEnabled", enabled=True)

    def close(self):
        self.process.kill()
        os.close(self._commands)
        os.close(self._answers)

    def call(self, method, **parameters):
        """Sends a DevTools command and returns its result."""
        self._count += 1
        number = self._count
        message = {"id": number, "method": method, "params": parameters}
        if self._session:
            message["sessionId"] = self._session
        os.write(self._commands, json.dumps(message).encode() + b"\0")
        end = time.monotonic() + ANSWER_TIMEOUT
        while time.monotonic() < end:
            found = None
            for answer in self._read():
                if answer.get("id") == number:
                    found = answer
                else:
                    self._note(answer)
            if found and "error" in found:
                raise ProcessError(f"the browser rejected {method}: {found['error']}")
            if found:
                return found["result"]
            time.sleep(0.01)
        raise ProcessError(f"the browser did not respond to {method}:\n{self.process.last_lines()}")

    def _read(self):
        try:
            self._rest += os.read(self._answers, 1 << 20)
        except BlockingIOError:
            return []
        *whole, self._rest = self._rest.split(b"\0")
        return [json.loads(one) for one in whole]

    def _note(self, event):
        parameters = event.get("params", {})
        if event.get("method") == "Log.entryAdded":
            self.complaints.append(parameters["entry"]["text"])
        elif event.get("method") == "Runtime.exceptionThrown":
            self.complaints.append(json.dumps(parameters["exceptionDetails"]))
        elif event.get("method") == "Runtime.consoleAPICalled":
            self.complaints.append(json.dumps(parameters["args"]))

    def open(self, url):
        self.call("Page.navigate", url=url)

    def run(self, script):
        """Evaluates an expression in the page and returns its value."""
        done = self.call("Runtime.evaluate", expression=script, returnByValue=True, awaitPromise=True)
        if "exceptionDetails" in done:
            raise ProcessError(f"{script}: {done['exceptionDetails']}")
        return done["result"].get("value")

    def text(self):
        """The visible text of the page; empty while the next page replaces it."""
        try:
            return self.run("document.body ? document.body.innerText : document.documentElement ? document.documentElement.textContent : ''")
        except ProcessError as error:
            if "target navigated" not in str(error):
                raise
            return ""

    def press(self, key):
        """Presses a key, given by its DOM name, such as "Tab" or "ArrowLeft"."""
        code = {"Tab": 9, "ArrowLeft": 37, "ArrowUp": 38, "ArrowRight": 39, "ArrowDown": 40}[key]
        for kind in ("rawKeyDown", "keyUp"):
            self.call("Input.dispatchKeyEvent", type=kind, key=key, code=key, windowsVirtualKeyCode=code)

    def look(self, width=1280, dark=False, script=True, grey=False):
        """Sets the window width, the colour scheme, greyscale emulation and whether scripts run, from the next page load on."""
        self.call("Emulation.setEmulatedVisionDeficiency", type="achromatopsia" if grey else "none")
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=900, deviceScaleFactor=1, mobile=width < 600)
        self.call("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": "dark" if dark else "light"}])
        self.call("Emulation.setScriptExecutionDisabled", value=not script)

    def touch(self, selector):
        """Taps the first element that matches the selector."""
        place = self.run(f"""(() => {{
            const found = document.querySelector({json.dumps(selector)});
            found.scrollIntoView({{block: "center"}});
            const box = found.getBoundingClientRect();
            return {{x: box.x + box.width / 2, y: box.y + box.height / 2}};
        }})()""")
        self.call("Input.dispatchTouchEvent", type="touchStart", touchPoints=[place])
        self.call("Input.dispatchTouchEvent", type="touchEnd", touchPoints=[])

    def barriers(self):
        """One message for each accessibility violation that axe-core reports. Requires find_axe() to succeed."""
        with open(find_axe(), encoding="utf-8") as file:
            self.run(file.read() + "; 0")
        return self.run("""axe.run(document, {resultTypes: ["violations"]}).then(({violations}) => violations.flatMap(
            (one) => one.nodes.map((node) => `${one.id}: ${one.help}: ${node.html}: ${node.failureSummary}`)))""")

    def picture(self, path, height=None):
        """Saves a PNG screenshot of the whole page, or of its top `height` pixels."""
        size = self.call("Page.getLayoutMetrics")["cssContentSize"]
        clip = {"x": 0, "y": 0, "width": size["width"], "height": height or size["height"], "scale": 1}
        shot = self.call("Page.captureScreenshot", format="png", captureBeyondViewport=True, clip=clip)
        with open(path, "wb") as file:
            file.write(base64.b64decode(shot["data"]))
