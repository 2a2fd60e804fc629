"""Takes screenshots of the status pages in headless Chromium: at desktop and phone widths, in light, dark and greyscale.

A pair, 4 protectors and a signer run on a simulated chain with mainnet's epoch length. A separate primary shows the earnings
page, and the relayer and sidecars use a mock vault. status-page.png is the screenshot in the README.
"""
import json
import os
import pathlib
import shutil
import time

from . import http_json
from .browser import Browser, find, find_axe
from .cluster import Chain, Cluster, Primary
from .link import Link
from .pair import Pair
from .processes import ProcessError, Run, wait_until
from .signer import Client, Signer, fork_versions
from .vault import ETHER, Operator, Relayer, Sidecar, VaultCluster, VaultWorld

TIMEOUT = 60.0
SLOT_MS = 1500
FEE_RECIPIENT = "0x" + "ab" * 20
SLOTS_TO_TRUST_ITS_CLOCK = 12  # after a process was frozen, it must see timely blocks again
EPOCHS = 1  # shown in the first screenshot
LOOKS = {"desk": {"width": 1100}, "desk-dark": {"width": 1100, "dark": True}, "phone": {"width": 390}, "phone-dark": {"width": 390, "dark": True},
         "desk-grey": {"width": 1100, "grey": True}}
MARGIN = 16  # below the part of the page that is in the README
VALIDATORS = 2048  # OURS of them are Holdfast's, so that each sync committee has a few
OURS = 128
NO_DETECTION = ["--doppelganger-detection", "off"]


class Album:
    """Collects screenshots and axe-core's accessibility findings."""

    def __init__(self, folder: pathlib.Path, browser: Browser) -> None:
        self._folder = folder
        self._browser = browser
        self.names: list[str] = []
        self.barriers: list[str] = []

    def open(self, url: str, text: str) -> None:
        self._browser.look()
        self._browser.open(url)
        self.wait(text)

    def wait(self, text: str) -> None:
        wait_until(lambda: text in self._browser.text(), TIMEOUT, f"the page to show '{text}'")

    def wait_gone(self, text: str) -> None:
        wait_until(lambda: text not in self._browser.text(), TIMEOUT, f"the page to stop showing '{text}'")

    def take_for_readme(self) -> None:
        self.wait("safe for")
        self._browser.look(**LOOKS["desk"])
        below = self._browser.run("document.querySelector('.legend').getBoundingClientRect().bottom + scrollY")
        self._browser.picture(self._folder / "status-page.png", below + MARGIN)

    def take(self, name: str) -> None:
        """Takes screenshots of the current page in every style of LOOKS."""
        for look, options in LOOKS.items():
            self._browser.look(**options)
            time.sleep(0.1)
            self._browser.picture(self._folder / f"{name}-{look}.png")
            if look in ("desk", "desk-dark", "phone") and find_axe() and self._browser.run("Boolean(document.body)"):
                self.barriers += [f"{name}, {look}: {one}" for one in self._browser.barriers()]
        self.names.append(name)


def take_pictures(folder: pathlib.Path) -> dict[str, object]:
    """Returns the names of the screenshots, and axe-core's findings if it is installed."""
    if not find():
        raise ProcessError("no browser: install chromium, or set HOLDFAST_CHROMIUM")
    folder.mkdir(parents=True, exist_ok=True)
    with Run("pictures") as run, Run("pictures-earner") as alone, Run("pictures-signer") as signers, Run("pictures-vault") as vault:
        earner, earners_chain = _start_earner(alone)
        keystores = run.path("keystores")
        chain = Chain(run, nodes=3, validators=VALIDATORS, preset="mainnet", slot_ms=SLOT_MS, keystores=keystores, keys=f"0:{OURS}",
                      genesis_delay_ms=12000,
                      options=["--block-ms", 200, "--clients", "lighthouse,teku,prysm", "--score", f"0:{OURS}", "--proposals-of-ours", 9])
        cluster = Cluster(run, 4, 3, chain.time, chain.info["genesis_validators_root"]).start()
        options = [*NO_DETECTION, "--fee-recipient", FEE_RECIPIENT, "--external-monitoring"]
        link = Link()
        pair = Pair(run, chain, keystores, cluster, primary_options=options, secondary_options=[*options, "--failback", "manual"],
                    primary_url=link.url)
        link.port = pair.primary.control_port
        album = Album(folder, Browser(run))
        pair.wait_armed()
        chain.time.wait_slot(chain.time.first_slot(EPOCHS) + 11)
        earners_chain.faults(0, down=True)
        time.sleep(3)
        earners_chain.faults(0)
        _capture_states(album, chain, cluster, pair, link)
        album.open(earner.url + "/earnings?form=page", "ETH earned")
        album.take("earnings")
        _other_programs(album, signers, chain, cluster, keystores)
        _vault(album, vault)
    return {"names": album.names, "barriers": album.barriers}


def _capture_states(album: Album, chain: Chain, cluster: Cluster, pair: Pair, link: Link) -> None:
    album.open(pair.primary.url, "no problems")
    album.take_for_readme()
    album.take("healthy")
    album.open(pair.secondary.url, "Standing by")
    album.take("standing-by")
    for node in range(3):
        chain.faults(node, down=True)
    chain.time.wait_slot(chain.time.slot() + 3)
    for node in range(3):
        chain.faults(node)
    album.open(pair.primary.url, "Missed duties")
    album.take("no-nodes")
    album.wait_gone("too few beacon nodes")
    album.take("missed")
    # A takeover lasts a tenth of a second. Its first phase persists while the protectors still get the primary's heartbeats.
    link.cut()
    album.open(pair.secondary.url, "Checking on the primary")
    album.take("takeover")
    album.open(pair.primary.url, "On duty")
    pair.primary.process.pause()
    album.wait("No response for")
    album.take("no-answer")
    album.open(pair.secondary.url, "On duty")
    album.take("after-takeover")
    pair.primary.process.resume()
    link.restore()
    chain.time.wait_slot(chain.time.slot() + SLOTS_TO_TRUST_ITS_CLOCK)
    pair.wait_primary_standby(TIMEOUT)
    pair.hand_over(pair.primary, timeout=TIMEOUT)
    pair.wait_armed(TIMEOUT)
    for member in cluster.members[:2]:
        member.kill()
    album.open(pair.primary.url, "too few protectors are available")
    album.take("no-quorum")
    for member in cluster.members[:2]:
        member.restart()


def _other_programs(album: Album, run: Run, chain: Chain, cluster: Cluster, keystores: str) -> None:
    album.open(cluster.members[0].url, "Available")
    album.take("protector")
    own = Cluster(run, 4, 3, chain.time, chain.info["genesis_validators_root"], "shared", "signers").start()
    away = shutil.copytree(keystores, run.path("signer-keystores"))  # a key directory is bound to one protector cluster
    signer = Signer(run, "signer", away, own.file, "--fork-versions", fork_versions(chain)).start()
    client = Client(http_json.get(chain.nodes[0] + "/eth/v1/config/spec")["data"]["GLOAS_FORK_VERSION"], chain.info["genesis_validators_root"])
    key = json.loads(signer.ask("GET", "/api/v1/eth2/publicKeys")[1])[0]
    slot = chain.time.slot()
    for block in ("aa", "bb"):  # the second one is refused
        signer.sign(key, client.block(slot, block))
    album.open(signer.health_url, "Signing")
    album.take("signer")


def _vault(album: Album, run: Run) -> None:
    """Registrations continue while one node of the cluster is down."""
    cluster = VaultCluster(run.folder, 6)
    world = VaultWorld(cluster.manager)
    relayer = Relayer(run, world, cluster).start()
    sidecars = [Sidecar(run, [relayer.url], cluster, node, "--beacon-nodes", world.url).start() for node in (1, 2, 3)]
    operator = Operator(world, relayer.operator_url)
    wait_until(relayer.healthy, TIMEOUT, "a relayer that knows chain and oracles")
    wait_until(lambda: operator.register([32 * ETHER] * 2), TIMEOUT, "a registration")
    album.open(relayer.health_url, "Ready")
    album.take("relayer")
    album.open(sidecars[0].health_url, "Ready to sign")
    album.take("sidecar")
    for sidecar in sidecars[1:]:
        sidecar.process.kill()
    operator.asked([32 * ETHER])
    album.open(relayer.health_url, "(requested ")
    album.take("relayer-waits")
    relayer.process.kill()
    album.open(sidecars[0].health_url, "gets no signatures")
    album.take("sidecar-alone")
    world.close()


def _start_earner(run: Run) -> tuple[Primary, Chain]:
    """Starts a single primary on a chain with short epochs, so that it soon has many epochs of earnings."""
    keystores = run.path("earner-keystores")
    chain = Chain(run, nodes=1, validators=32, slot_ms=500, keystores=keystores, genesis_delay_ms=5000,
                  options=["--block-ms", 100])
    cluster = Cluster(run, 1, 1, chain.time, chain.info["genesis_validators_root"], name="alone").start()
    data = run.path("earner")
    os.mkdir(data)
    return Primary(run, chain.nodes, keystores, cluster, [*NO_DETECTION, "--data-dir", data, "--earnings-days", "1"], instance="alone"), chain
