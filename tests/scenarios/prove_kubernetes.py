"""The Helm chart on a real control plane that enforces the restricted Pod Security Standard, with the commands of
docs/integrate/container-pairs.md.

A mock kubelet runs the pods with podman. The instances must refuse to start without slashing-protection data, and attest once it is
imported, with four standard keystores under 512 MiB. Then, without a missed duty: an upgrade replaces every pod and turns
notifications on; a protector is evicted and stays away; a second eviction and an upgrade are refused meanwhile.

One JSON line at the end.
"""
import argparse
import shutil
import sys
from typing import Any

from harness import container_rig
from harness.container_rig import (
    HOST,
    IMAGE,
    ROOT,
    DutyCount,
    Rig,
    json_log,
    manual,
    require,
    say,
)
from harness.control_plane import NAMESPACE, TOOLS, ControlPlane
from harness.mock_kubelet import MockKubelet
from harness.webhook import Receiver

CHART = "packaging/helm/holdfast"
SIZES = {"protector": 3, "instance": 2}
WEBHOOK_SECRET = "secret-topic"
NEW_FEE_RECIPIENT = "0x" + "34" * 20
# The mock kubelet has no API, so `kubectl exec -i deployment/holdfast-admin -- COMMAND` goes to podman.
KUBECTL = """if [ "$1 $2 $3 $4" = "exec -i deployment/holdfast-admin --" ]; then
    exec podman exec -i "$(podman ps -q --filter label=component=admin | head -n 1)" "${{@:5}}"
fi
exec {kubectl} "$@"
"""
PODMAN_NOISE = "failed to connect to syslog: Initialization\n"
BAD_VALUES = {"image=": "image: set it", "feeRecipient=0x12": "/feeRecipient", "protectors.replicas=2": "/protectors/replicas",
              "beaconNode=x": "'beaconNode' not allowed", "history.newValidators=true,history.lastSignedEpoch=0": "not both",
              "secrets.keystores=,keymanager.enabled=false": "no source of keys",
              "secrets.notifications=https://example.org/hook": "the name of a Secret",
              "secrets.notifications=urls,instances.extraArgs={--config=/other.toml}": "remove --config"}
OTHER_VALUES = ("antiAffinity.required=false,keymanager.expose=true,history.lastSignedEpoch=4000000,protectors.replicas=5,"
                "protectors.storage.className=fast,imagePullSecrets={login},instances.nodeSelector.disk=ssd,securityContext.runAsUser=null")


class Proof:
    def __init__(self, rig: Rig) -> None:
        self.rig = rig
        self.plane = ControlPlane(rig, nodes=3, volumes=5)
        self.kubelet = MockKubelet(rig, self.plane)
        self.webhook = Receiver(HOST)
        self.duties: DutyCount | None = None
        self.fewest_ready = dict(SIZES)
        rig.meanwhile = self.meanwhile

    def meanwhile(self) -> None:
        self.kubelet.step()
        if self.duties:
            self.duties.update()
            self.fewest_ready = {name: min(count, self.kubelet.ready(name)) for name, count in self.fewest_ready.items()}

    def shell(self, script: str, succeeds: bool = True) -> str:
        printed = self.rig.shell(script, "site", succeeds)
        require("PodSecurity" not in printed, printed)
        return printed

    def pods(self, component: str) -> list[dict[str, Any]]:
        return list(self.plane.call("GET", f"{NAMESPACE}/pods?labelSelector=app.kubernetes.io/component={component}")["items"])

    def uids(self) -> set[str]:
        return {pod["metadata"]["uid"] for component in SIZES for pod in self.pods(component)}

    def wait_ready(self) -> None:
        self.rig.wait(lambda: all(self.kubelet.ready(name) == size for name, size in SIZES.items()), 300, "all pods to be ready")

    def install(self) -> None:
        self.shell(manual("Create the Secrets"))
        # Other ids than the image's, and an fsGroup that is only a supplementary group.
        more = 'securityContext: {runAsUser: 2000, runAsGroup: 2001, fsGroup: 3000}\ninstances: {resources: {limits: {memory: 512Mi}}}\nEND\n'
        self.shell(manual("Install").replace("\nEND\n", "\n" + more))
        self.rig.pin_bridges()
        for component, size in SIZES.items():
            require(len({pod["spec"]["nodeName"] for pod in self.pods(component)}) == size, f"two {component} pods share a node")
        self.rig.wait(lambda: any(crash.exit_code == 2 and "no slashing-protection data" in crash.log() for crash in self.kubelet.crashes), 400,
                      "an instance to refuse keys without slashing-protection data")
        say("installed; importing the slashing-protection data")
        self.shell(manual("Install", 1))
        self.wait_ready()
        require(all(crash.exit_code != 137 for crash in self.kubelet.crashes), "a pod ran out of memory")
        self.kubelet.crashes.clear()

    def check_values(self) -> None:
        for values, message in BAD_VALUES.items():
            printed = self.shell(f"helm template holdfast {CHART} -f my-values.yaml --set '{values}'", succeeds=False)
            require(message in printed, f"{values}: {printed}")
        self.shell(f"helm lint --strict {CHART} -f my-values.yaml\n"
                   f"helm template other {CHART} -f my-values.yaml --set '{OTHER_VALUES}' | kubectl create --dry-run=server -f -")

    def upgrade(self) -> None:
        """Another image and another fee recipient, so that the instances differ during the rollout."""
        before = self.uids()
        self.rig.write("site/notifications.toml", f'notify = ["http://{HOST}:{self.webhook.server_port}/{WEBHOOK_SECRET}"]\n')
        self.shell(manual("Notifications") + "sed -i 's/^secrets: {/&notifications: holdfast-notifications, /' my-values.yaml")
        self.shell(f"podman tag {IMAGE} holdfast:next\n"
                   f"sed -i 's/:latest/:next/; s/{container_rig.FEE_RECIPIENT}/{NEW_FEE_RECIPIENT}/' my-values.yaml\n"
                   "echo 'graffiti: \"$(HOME) $$ \\\"q\\\"\"' >>my-values.yaml\n"
                   + manual("Upgrade"))
        self.wait_ready()
        require(not before & self.uids(), "the upgrade has not replaced every pod")
        require(self.webhook.received, "the handovers sent no notification")
        require(WEBHOOK_SECRET not in self.shell("helm get all holdfast; kubectl get pods -o yaml"), "the notification URL is visible")

    def evict(self, name: str) -> int:
        body = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}}
        return self.plane.request("POST", f"{NAMESPACE}/pods/{name}/eviction", body)[0]

    def disrupt(self) -> None:
        self.kubelet.held.add("holdfast-protector-0")
        require(self.evict("holdfast-protector-0") == 201, "the first eviction was refused")
        self.rig.wait_slots(2)
        require(self.evict("holdfast-protector-1") == 429, "a second protector was evicted")
        before = self.uids()
        printed = self.shell(f"helm upgrade holdfast {CHART} -f my-values.yaml --set log.level=debug", succeeds=False)
        check = [process for process in self.rig.run.processes if "upgrade-check" in process.name][-1]
        require("holdfast-protector-0 is not ready" in check.out() and self.uids() == before, f"the upgrade was not refused: {printed}")
        self.kubelet.held.clear()
        self.wait_ready()

    def check_logs(self) -> None:
        for process in self.rig.run.processes:
            if process.name.startswith(tuple(f"holdfast-{name}" for name in SIZES)):
                for line in json_log(process.log().replace(PODMAN_NOISE, "")):
                    require(not any(word in line["msg"] for word in ("chmod", "Ignoring the duty cache", "skipped (", "..data", WEBHOOK_SECRET)), f"{process.name}: {line['msg']}")


def prove(rig: Rig) -> dict[str, Any]:
    rig.provide("kubectl", KUBECTL.format(kubectl=shutil.which("kubectl")))
    proof = Proof(rig)
    rig.start_chain("site", keys=32, ordinary=4)
    shutil.copytree(ROOT / CHART, rig.folder / "site" / CHART)
    proof.install()
    proof.check_values()
    rig.wait_included()
    proof.duties = DutyCount(rig)
    # A restart during a key's first doppelganger wait repeats it.
    rig.wait_slots(rig.chain.time.slots_per_epoch)
    say("attests; upgrading")
    proof.upgrade()
    say("upgraded; evicting")
    proof.disrupt()
    result = proof.duties.finish()
    proof.check_logs()
    one_at_a_time = proof.fewest_ready == {name: size - 1 for name, size in SIZES.items()}
    return {**result, "holds": result["holds"] and one_at_a_time and not proof.kubelet.crashes, "fewest_ready": proof.fewest_ready,
            "crashes": len(proof.kubelet.crashes), "kubernetes": proof.plane.call("GET", "/version")["gitVersion"]}


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/prove kubernetes", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    return container_rig.main("kubernetes", parser, TOOLS, prove)


if __name__ == "__main__":
    sys.exit(main())
