"""Goal: the Compose files and the chart use only options that the programs have, and a daemon logs usage errors as JSON.
`scripts/prove containers` and `scripts/prove kubernetes` run those files."""
import json
import os
import pathlib
import re
import subprocess
import unittest

import yaml
from harness.cluster import program

PACKAGING = pathlib.Path(__file__).resolve().parents[2] / "packaging"
DAEMONS = [["holdfast", "run"], *([f"holdfast-{name}"] for name in ("primary", "secondary", "protector", "signer", "relayer", "sidecar"))]


def run(command, *args):
    return subprocess.run([program(command[0]), *command[1:], *args], capture_output=True, timeout=60, check=False)


def options(*command):
    return set(re.findall(r"(?m)^  --([a-z-]+)", run(command, "--help", "--all").stdout.decode()))


def flags(file):
    return set(re.findall(r'(?:- |"|\[|}} )--([a-z-]+)', (PACKAGING / file).read_text()))


class Containers(unittest.TestCase):
    def test_usage_errors_are_json(self):
        for command in DAEMONS:
            with self.subTest(command=command):
                done = run(command, "--log-level", b'"\xff\\', "--log-format", "JSON")
                self.assertEqual((2, b""), (done.returncode, done.stdout))
                lines = [json.loads(line) for line in done.stderr.decode().splitlines()]
                self.assertEqual({"error"}, {line["level"] for line in lines})
                self.assertIn("log-level: '\"?\\' is not one of", "\n".join(line["msg"] for line in lines))

    def test_flags_exist(self):
        protector, instance = options("holdfast-protector"), options("holdfast-secondary")
        for file, known in (("compose/pair/compose.yaml", protector | instance), ("helm/holdfast/templates/protectors.yaml", protector),
                            ("helm/holdfast/templates/instances.yaml", instance)):
            with self.subTest(file=file):
                self.assertIn("log-format", flags(file))
                self.assertEqual(set(), flags(file) - known)

    def test_the_upgrade_hook_refuses_only_if_a_quorum_could_be_lost(self):
        """The script's `timeout` is replaced, so that it connects to nothing: its fifth argument is the pod."""
        script = (PACKAGING / "helm/holdfast/files/upgrade-check.sh").read_text()
        for ready, code in (("", 0), ("r-protector-0 r-protector-1", 1), ("r-protector-0 r-protector-1 r-protector-2", 0)):
            with self.subTest(ready=ready):
                probe = f'timeout() {{ [[ " {ready} " == *" $5 "* ]] && echo "HTTP/1.0 200 OK"; }}\n'
                done = subprocess.run(["bash", "-c", probe + script, "bash", "r", "3"], capture_output=True, timeout=60, check=False)
                self.assertEqual(done.returncode, code, done.stdout)

    def test_the_defaults_of_eth_docker_leave_doppelganger_detection_on(self) -> None:
        service = yaml.safe_load((PACKAGING / "compose/single/compose.yaml").read_text())["services"]["validator"]
        script = service["entrypoint"][-1].replace("$$", "$").replace("exec holdfast run", "exec env")
        done = subprocess.run(["sh", "-fc", script], env={"PATH": os.environ["PATH"], "DOPPELGANGER": "false"}, capture_output=True,
                              text=True, timeout=60, check=True)
        self.assertNotIn("HOLDFAST_DOPPELGANGER", done.stdout)

    def test_variables_exist(self):
        text = (PACKAGING / "compose/single/compose.yaml").read_text()
        named = {name.lower().replace("_", "-") for name in re.findall(r"(?<!{)HOLDFAST_([A-Z_]+)", text)}
        self.assertIn("beacon-nodes", named)
        self.assertEqual(set(), named - options("holdfast", "run"))
