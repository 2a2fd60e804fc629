"""The operator's own list of keys and settings, and how it gets into an installation."""
import json
import shutil
import signal
import threading
import time
from pathlib import Path
from typing import Any

from ..processes import ProcessError
from .machine import Machine, replace_file
from .record import KeyPeriod, Setting
from .site import KEYS, Site

FIRST_KEYS = 6
FILE_SOURCES = ("file", "url", "folder")
DONE = {"imported", "duplicate", "deleted", "not_active"}


class KeyPlan:
    """Key 0 is always in the key folder. Key 1 has the opposite builder setting where a file can say so."""

    def __init__(self, site: Site) -> None:
        self._site = site
        self.source = site.config["recipients"]
        self._addresses = 0
        self.default = self.new_address()
        # Where each key is: "folder", "signer" (listed in a file), "api" or "api-remote".
        others = {"local": "folder", "remote": "signer", "api": "api"}[site.config["keys"]]
        self.places = {key: others if key else "folder" for key in range(FIRST_KEYS)}
        self.spare = list(range(FIRST_KEYS, KEYS))
        self.own = {key: self.new_address() for key in range(3)} if self.source in FILE_SOURCES else {}

    def new_address(self) -> str:
        self._addresses += 1
        return "0x" + f"{self._addresses:02}" * 20

    def at(self, *places: str) -> list[int]:
        return [key for key, place in self.places.items() if place in places]

    def _file(self, key: int, suffix: str) -> Path:
        return self._site.keystores / f"keystore-{key:04}.{suffix}"

    def pubkey(self, key: int) -> str:
        return "0x" + str(json.loads(self._file(key, "json").read_text())["pubkey"])

    def builder(self, key: int) -> bool:
        return self._site.has("builder") != (key == 1 and self.source in FILE_SOURCES)

    def settings_text(self, keys: list[int]) -> str:
        return "[keys]\n" + "".join(f'[keys."{self.pubkey(key)}"]\nfee_recipient = "{self.own[key]}"\n'
                       + (f"builder = {json.dumps(self.builder(key))}\n" if key == 1 else "") for key in keys if key in self.own)

    def folder_with(self, keys: list[int]) -> Path:
        """A folder as a previous client would leave it."""
        folder = self._site.new_path("keys")
        folder.mkdir()
        for key in keys:
            for suffix in "json", "txt":
                shutil.copy(self._file(key, suffix), folder)
        if self.source == "folder":
            (folder / "settings.toml").write_text(self.settings_text(keys))
        return folder

    def options_for(self, machine: Machine) -> dict[str, Any]:
        options: dict[str, Any] = {}
        if self.source == "api" or self._site.config["keys"] != "local":
            options["keymanager-listen"] = f"127.0.0.1:{7500 + machine.number}"
        if self.source == "url" and self._site.follows_settings:
            options["proposer-settings"] = self._site.servers.settings_url
        elif self.source in ("file", "url"):
            options["proposer-settings"] = str(machine.etc / "proposers.toml")
        if self._site.config["keys"] == "remote" and "remote-signer" not in machine.options():
            options["remote-signer"] = [self._site.signer_url]
        return options

    def signer_list(self) -> str:
        return "".join(self.pubkey(key) + "\n" for key in self.at("signer"))

    def write_signer_list(self, machine: Machine) -> None:
        path = machine.etc / "remote-keys.txt"
        replace_file(path, self.signer_list())
        machine.configure({"remote-signer-keys": [str(path)]})

    def write_settings(self, machine: Machine) -> None:
        servers = self._site.servers
        servers.settings = self.settings_text(list(self.places))
        path = machine.options().get("proposer-settings", machine.etc / "keystores" / "settings.toml")
        if path != servers.settings_url:
            replace_file(Path(path), servers.settings)

    def record_settings(self, keys: list[int], start: float) -> None:
        self._site.record.settings += [Setting(key, self.own.get(key, self.default), self.builder(key), start, self._site.now())
                                       for key in keys]

    def record_import(self, keys: list[int]) -> None:
        self._site.record.keys += [KeyPeriod(key, self._site.now()) for key in keys]

    def period(self, key: int) -> KeyPeriod:
        return [period for period in self._site.record.keys if period.validator == key][-1]

    def request(self, method: str, path: str, body: object, modifier: str = "") -> None:
        """A Keymanager API request that must succeed. An interruption kills the primary while it handles the request."""
        site, primary = self._site, self._site.machines[0]
        if modifier == "interrupted":
            site.step.faults += 1
            first = threading.Thread(target=site.keymanager, args=(method, path, body))
            with site.downtime(not site.is_pair):
                first.start()
                time.sleep(site.chance.uniform(0.002, 0.04))
                primary.stop("primary", signal.SIGKILL)
                first.join()
                primary.start("primary")
            site.wait_ready(primary)
        elif modifier == "repeated":
            self.request(method, path, body)
        status, response = site.keymanager(method, path, body)
        if status not in (200, 202) or (status == 200 and not {entry["status"] for entry in response["data"]} <= DONE):
            raise ProcessError(f"{method} {path}: {status} {json.dumps(response)[:300]}")

    def import_through_api(self, keys: list[int], modifier: str = "") -> None:
        if self.places[keys[0]] == "api-remote":
            remote = [{"pubkey": self.pubkey(key), "url": self._site.signer_url} for key in keys]
            self.request("POST", "/eth/v1/remotekeys", {"remote_keys": remote}, modifier)
        else:
            body = {"keystores": [self._file(key, "json").read_text() for key in keys],
                    "passwords": [self._file(key, "txt").read_text().strip() for key in keys]}
            self.request("POST", "/eth/v1/keystores", body, modifier)

    def set_through_api(self, keys: list[int], modifier: str = "") -> None:
        for key in keys:
            start = self._site.now()
            self.request("POST", f"/eth/v1/validator/{self.pubkey(key)}/feerecipient", {"ethaddress": self.own[key]},
                         modifier if key == keys[0] else "")
            self.record_settings([key], start)
