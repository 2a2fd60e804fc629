"""Goal: removing a package stops and disables its units and reports who can sign, and an upgrade does neither. Method: the
maintainer scripts, with stand-ins for systemctl and holdfast. `scripts/prove leave` removes the packages on booted machines."""
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

DEBIAN = pathlib.Path(__file__).resolve().parents[2] / "packaging" / "debian"
UNITS = ["holdfast-primary.service", "holdfast-protector.service", "holdfast-protector@p4.service", "holdfast-signer.service"]
SYSTEMCTL = """for last; do :; done
case $1 in
    list-units) find "$DPKG_ROOT/running" -name "$last" -printf '%f loaded active\\n' | sort ;;
    stop) rm "$DPKG_ROOT/running/$last" ;;
esac"""


class Removal(unittest.TestCase):
    def setUp(self) -> None:
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.running, self.enabled = self.root / "running", self.root / "etc/systemd/system/multi-user.target.wants"
        for folder in (self.running, self.enabled, "run/systemd/system", "etc/holdfast", "usr/lib/holdfast", "usr/bin"):
            (self.root / folder).mkdir(parents=True)
        for unit in UNITS:
            (self.running / unit).touch()
            (self.enabled / unit).symlink_to(unit)
        (self.root / "etc/holdfast/cluster.toml").touch()
        shutil.copy(DEBIAN / "stop-units", self.root / "usr/lib/holdfast")
        self.install("systemctl", SYSTEMCTL)
        self.install("holdfast", 'echo "report beside" $(ls "$DPKG_ROOT/running"); exit 1')

    def install(self, name: str, script: str) -> None:
        path = self.root / "usr/bin" / name
        path.write_text(f"#!/bin/sh\n{script}\n")
        path.chmod(0o755)

    def prerm(self, package: str, action: str = "remove") -> str:
        environment = os.environ | {"DPKG_ROOT": str(self.root), "PATH": f"{self.root}/usr/bin:{os.environ['PATH']}"}
        return subprocess.run(["sh", DEBIAN / f"{package}.prerm", action], env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, check=True).stdout

    def assert_left(self, units: list[str]) -> None:
        self.assertEqual([sorted(os.listdir(folder)) for folder in (self.running, self.enabled)], [units, units])

    def test_the_metapackage_stops_the_instance_then_reports_then_stops_the_protectors(self) -> None:
        self.assertIn(f"report beside {' '.join(UNITS[1:])}\n", self.prerm("holdfast"))
        self.assert_left(UNITS[3:])

    def test_each_package_stops_its_own_units_and_one_removal_reports_once(self) -> None:
        said = ""
        for package, left in (("holdfast-validator", UNITS[1:]), ("holdfast-protector", UNITS[3:]), ("holdfast-signer", [])):
            said += self.prerm(package)
            self.assert_left(left)
        self.assertEqual(said.count("report beside"), 1)

    def test_an_upgrade_stops_nothing(self) -> None:
        for script in DEBIAN.glob("*.prerm"):
            for action in ("upgrade", "failed-upgrade", "deconfigure"):
                self.assertEqual(self.prerm(script.stem, action), "")
        self.assert_left(UNITS)

    def test_a_failing_report_does_not_fail_the_removal(self) -> None:
        self.install("holdfast", "exit 127")
        self.assertIn("UNKNOWN", self.prerm("holdfast"))
        self.assert_left(UNITS[3:])

    def test_a_hanging_report_is_ended(self) -> None:
        self.install("holdfast", "exec sleep 600")
        self.install("timeout", f'option=$1; shift 2; exec {shutil.which("timeout")} "$option" 0.1 "$@"')
        self.assertIn("UNKNOWN", self.prerm("holdfast"))

    def test_a_machine_that_was_never_set_up_gets_no_report(self) -> None:
        (self.root / "etc/holdfast/cluster.toml").unlink()
        self.assertNotIn("report", self.prerm("holdfast"))
