"""The runs of `scripts/prove all`: each one's short form, what it needs, and how its figures appear on the results page."""
import dataclasses
from collections.abc import Callable, Iterable, Sequence
from typing import Any

from harness.control_plane import TOOLS as KUBERNETES_TOOLS

Figures = dict[str, Any]


@dataclasses.dataclass(frozen=True)
class Proof:
    name: str  # of its section on the results page
    render: Callable[[Figures], str]  # its JSON line as Markdown
    short: str = ""  # the arguments of the short form
    command: str = ""  # the script and its arguments in both forms; default: `name`
    namespaces: bool = False
    tools: Sequence[str] = ()  # programs on the PATH that the script cannot install
    benchmarks: Sequence[str] = ()  # programs that only the release preset builds
    older_release: bool = False
    third_party: str = ""  # what --with must supply
    own_build: str = ""  # what it runs, if not the programs in HOLDFAST_BIN

    def arguments(self, full: bool) -> list[str]:
        return [*(self.command or self.name).split(), *([] if full else self.short.split())]


def table(header: str, rows: Iterable[Sequence[object]]) -> str:
    names = header.split(" | ")
    return "\n".join("| " + " | ".join(map(str, row)) + " |" for row in (names, ["---"] * len(names), *rows))


def sentence(template: str) -> Callable[[Figures], str]:
    return template.format_map


def ms(*values: float | None) -> str:
    """Three significant digits."""
    return " / ".join("not measured" if value is None else f"{value:,.0f}" if value >= 100 else f"{value:.3g}" for value in values)


def missed_goals(goals: list[Figures], name: str) -> str:
    missed = [goal[name] for goal in goals if not goal["met"]]
    return f"\n\nMissed goals: {'; '.join(missed)}." if missed else ""


def duty_speed(figures: Figures) -> str:
    rows = [(run["scenario"], phase["phase"], ms(*(phase["head_to_all_ms_" + name] for name in ("p50", "p90", "max"))),
             ms(phase.get("limit_ms")), f"{phase['missed']} of {phase['due']:,}", phase["cpu_seconds_per_slot"]["primary"],
             run.get("standing_by", {}).get("cpu_seconds_per_slot", {}).get("secondary", ""), run["primary_rss_mb"])
            for run in figures["scenarios"] for phase in run["phases"]]
    return table("Validators | Beacon nodes | p50 / p90 / max, ms | Baseline, ms | Missed | CPU per slot, s | Standby's, s | Memory, MB",
                 rows) + missed_goals(figures["goals"], "what")


def footprint(figures: Figures) -> str:
    columns = ("validators", "ready_s", "latency_ms", "cpu_s", "memory_mb", "requests", "sent_mb", "missed")
    return table("Validators | Ready, s | Latency: p50, ms | CPU, s | Peak memory, MB | Requests | Sent, MB | Missed",
                 [[f"{size[column]:,g}" for column in columns] for size in figures["sizes"]])


def proposal_speed(figures: Figures) -> str:
    rows = [(("Builder's blinded block" if case["block"] == "blinded" else f"{case['blobs']} blobs") + ", " + case["encoding"].upper(),
             f"{case['block_bytes'] / 1000:,.0f}", ms(case["own_ms"]["p50"], case["own_ms"]["max"]), ms(case["limit_ms"]),
             ms(case["arrival_ms"]["p50"])) for case in figures["cases"]]
    return table("Block | Size, kB | Holdfast's share: p50 / max, ms | Lower bound, ms | Arrival: p50, ms", rows)


def start_speed(figures: Figures) -> str:
    columns = ("keys_loaded_s", "ready_s", "first_attestation_s", "first_attestation_bound_s")
    starts = {"Restart, median": figures["restart_medians"], "First start": figures["first_start"]}
    return table(f"With {figures['validators']:,} keys | Keys loaded, s | Ready, s | First attestation, s | Lower bound, s",
                 [(name, *(start[column] for column in columns)) for name, start in starts.items()])


def takeover_speed(figures: Figures) -> str:
    rows = [(event, times["count"], times["median"], times["max"]) for event, times in figures["seconds"].items()]
    return table("Event | Times | Median, s | Max, s", rows) + f"\n\n{figures['missed']} of {figures['due']:,} attestations were missed."


def quorum_speed(figures: Figures) -> str:
    names = {"sqlite_1": "Baseline: SQLite commit of one row", "curl_tls": "Baseline: libcurl round trip with mutual TLS",
             "one_1": "One key, one protector", "four_1": "One key, 3 of 4", "sqlite_3000": "Baseline: SQLite, 3,000 rows",
             "one_3000": "3,000 keys, one protector", "four_3000": "3,000 keys, 3 of 4",
             "sqlite_100000": "Baseline: SQLite, 100,000 rows", "one_100000": "100,000 keys, one protector",
             "four_100000": "100,000 keys, 3 of 4"}
    rows = [(title, ms(figures["measured"][name]["p50_ms"]), ms(figures["measured"][name]["p99_ms"])) for name, title in names.items()]
    return table("Operation | p50, ms | p99, ms", rows) + missed_goals(figures["goals"], "goal")


def quorum_overload(figures: Figures) -> str:
    return table("Load | p50 / p99, ms", [(load.replace("_", " "), ms(one["p50_ms"], one["p99_ms"])) for load, one in figures["measured"].items()])


def signer_speed(figures: Figures) -> str:
    rows = [(f"{case['keys']:,}", "one per key" if case["way"] == "votes" else "one batch", f"{case['per_second']:,}",
             ms(case["p50_ms"], case["p99_ms"])) for case in figures["disk"]["votes"]]
    return table("Keys per slot | Requests | Signatures per second | p50 / p99, ms", rows) + missed_goals(figures["goals"], "what")


def signing_cost(figures: Figures) -> str:
    return table("Keys | Default (blst), ms | `--unaudited-bls-arithmetic`, ms | Ratio",
                 [(f"{case['keys']:,}", ms(case["blst_ms"]), ms(case["table_ms"]), f"{case['blst_ms'] / case['table_ms']:.1f}")
                  for case in figures["cases"]])


def distributed_speed(figures: Figures) -> str:
    return table("Phase | Cluster | Last attestation: median / max, ms | Missed",
                 [(phase, name, ms(side["last_vote_ms"]["median"], side["last_vote_ms"]["worst"]), side["missing"])
                  for phase, sides in figures["stretches"].items() for name, side in sides.items()])


def followers(figures: Figures) -> str:
    return table("Follower | Event | Median, s | Max, s", [(name, event, times["median"], times["max"])
                                                           for name, events in figures["seconds"].items() for event, times in events.items()])


def devnet(figures: Figures) -> str:
    return table("Phase | Blocks | Attestations",
                 [(part["part"], f"{part['blocks']} of {part['slots']}", f"{part['attestations_included']} of {part['attestations_due']}")
                  for part in figures["parts"]])


def fuzz(figures: Figures) -> str:
    targets = figures["targets"]
    return (f"{sum(target['executions'] for target in targets):,} executions of {len(targets)} targets; "
            f"{sum(not target['ok'] for target in targets)} with a finding.")


def signer_clients(figures: Figures) -> str:
    return table("Client | Attestations | Missed duties", [(run["client"], run["done"]["attestation"], run["missing"]) for run in figures["clients"]])


def distributed_clients(figures: Figures) -> str:
    return table("Phase | Slots | Missed duties", [(part["name"], part["slots"], part["missed"]) for part in figures["stretches"]])


def steps_with(key: str, figures: Figures) -> dict[str, Figures]:
    return {name: step for name, step in figures.items() if isinstance(step, dict) and key in step}


def package(figures: Figures) -> str:
    return ("Installation took {install[seconds]} s, setup {setup[seconds]} s, the upgrade {upgrade[seconds]} s and growth "
            "{grown[seconds]} s. The single machine missed {attestations[missed]} of {attestations[due]} attestations, and the pair "
            "{attestations of the pair[missed]} of {attestations of the pair[due]}. Duty resumed {primary} s after a kill of the "
            "sole instance, {protector} s after one of its protector, and {primary killed[secondary_on_duty_after_seconds]} s after "
            "one of the pair's primary. systemd rates the units' exposure at most {exposure} of 10.").format(
                **figures, exposure=max(figures["security"].values()),
                **{unit: figures[f"killed holdfast-{unit}.service"]["on_duty_after_seconds"] for unit in ("primary", "protector")})


def witness(figures: Figures) -> str:
    back = max(step["slots_after_boot"] for step in steps_with("slots_after_boot", figures).values())
    rejoin = max(step["seconds"] for name, step in figures.items() if name.endswith(" rejoined"))
    return (f"{figures['attestations']['missed']} of {figures['attestations']['due']} attestations were missed. Each machine was back "
            f"within {back} slots of its boot, and a rejoin took at most {rejoin} s.")


def jobs(figures: Figures) -> str:
    return table("Job | Slots | Missed duties of all kinds",
                 [(name, step["slots"], step["misses"]) for name, step in steps_with("misses", figures).items()])


def outages(figures: Figures) -> str:
    return table("Phase | Takeovers | Attestations | Blocks", [(name, step.get("moves", ""), step["attestations"], step["blocks"])
                                                              for name, step in steps_with("blocks", figures).items()])


def release(figures: Figures) -> str:
    return table("File | Included attestations", [(name + (", emulated" if step.get("emulated") else ""), step["included"])
                                                  for name, step in steps_with("included", figures).items()])


def fault_costs(figures: Figures) -> str:
    """Faults with the same costs share a row."""
    def cell(run: Figures | None, who: str) -> str:
        return "failed" if run is None else "/".join(map(str, run[who])) if any(run[who]) else "0"

    groups: dict[tuple[str, ...], dict[str, list[str]]] = {}
    for row in figures["faults"]:
        costs = tuple(cell(row[chain], who) for chain in ("with_finality", "without_finality") for who in ("pair", "plain"))
        fault, _, machine = row["fault"].partition(": ")
        groups.setdefault(costs, {}).setdefault(machine, []).append(fault.lower())
    return table("Faults by machine | Pair | Plain client | Pair, no finality | Plain client, no finality",
                 [(" ".join(f"**{machine.capitalize()}:** {', '.join(faults)}." for machine, faults in machines.items()), *costs)
                  for costs, machines in groups.items()])


SEEDS = sentence("{failed} of {scenarios:,} scenarios failed.")
LIMITS = ["holdfast_duty_limits"]

PROOFS = [
    # The benchmarks come first, before other tests have left work for the disk.
    Proof("duty-speed", duty_speed, "1000 10000 --slots 16", benchmarks=LIMITS),
    Proof("footprint", footprint),
    Proof("proposal-speed", proposal_speed, benchmarks=LIMITS),
    Proof("start-speed", start_speed, "--restarts 6"),
    Proof("key-stores", sentence("With {keys:,} keys, a start took {cpu_s[standard]} s of processor time from cached standard keystores, {cpu_s[setup]} s "
                                 "from the store of `setup`, and {cpu_s[keys add]} s from that of `keys add`. Adding them took {import_s} s, and "
                                 "cost {missed} of {due} attestations.")),
    Proof("takeover-speed", takeover_speed, "--rounds 4"),
    Proof("quorum-speed", quorum_speed, "--passes 3", benchmarks=["holdfast_quorum_bench"]),
    Proof("quorum-overload", quorum_overload, "--passes 3", benchmarks=["holdfast_quorum_bench"]),
    Proof("signer-speed", signer_speed, "--part disk --passes 1 --slots 50", benchmarks=["holdfast_signer_bench", *LIMITS]),
    Proof("keystores", sentence("{keystores} keystores: {start_s} s, against {scrypt_alone_s} s for scrypt alone. The next start: "
                                "{start_again_s} s. {light_keystores:,} keystores without the derivations: {light_start_s} s."), "--keystores 20"),
    Proof("loop-stall", sentence("The longest iteration took {longest_turn[primary][cpu_ms]} ms of CPU time at the primary, and "
                                 "{longest_turn[secondary][cpu_ms]} ms at the standby."), "--slots 4"),
    Proof("pages", sentence("The p99 was {with[p99_ms]} ms with {pages:,} open pages, and {without[p99_ms]} ms without."), "--turns 2"),
    Proof("relayer-speed", sentence("{validators} validators were ready after {ready_s} s. The slowest response took {slowest_answer_ms} ms.")),
    Proof("signing-cost", signing_cost, benchmarks=["holdfast_ethereum_bench"]),
    Proof("distributed-speed", distributed_speed, namespaces=True, third_party="Charon (--charon COMMAND)"),
    Proof("scenarios", SEEDS, "--count 500"),
    Proof("enumeration", SEEDS, command="scenarios --enumerate --keep-going"),
    Proof("fault-costs", fault_costs, command="scenarios --costs"),
    Proof("cluster-scenarios", SEEDS, "--count 100", command="scenarios --clusters"),
    Proof("quorum-mutations", SEEDS, command="scenarios --list tests/world/mutations/quorum.txt"),
    Proof("failover-mutations", SEEDS, command="scenarios --list tests/world/mutations/failover.txt"),
    Proof("models", sentence("{wrong} of {cases} searches had an unexpected result."), "--short", own_build="Spin's verifiers"),
    Proof("durability", sentence("{kills:,} kills and {approved:,} approvals; {losses} lost."), "--kills 200"),
    Proof("key-changes", sentence("{kills} kills interrupted {interrupted[import]} imports and {interrupted[delete]} deletions; {votes} "
                                  "attestations were checked."), "--kills 60"),
    Proof("fuzz", fuzz, "--minutes 0.5", own_build="a sanitizer build"),
    Proof("upgrade", sentence("{handovers} handovers; {included} of {due} attestations were included."), older_release=True),
    Proof("distributed-life", sentence("{slots} slots had {done[attestation]} attestations and {done[proposal]} blocks. The handover took "
                                       "{handover_slots} slots and cost {lost_in_handover} duties of all kinds."), namespaces=True, older_release=True),
    Proof("charon", sentence("Behind Charon: {behind_charon[attestations][0]} attestations in {behind_charon[slots]} slots. After the move: "
                             "{moved[attestations][0]} in {moved[slots]}. The move took {move_slots} slots."),
          namespaces=True, third_party="Charon (--charon COMMAND)"),
    Proof("package", package, namespaces=True),
    Proof("witness", witness, "--archives", namespaces=True),
    Proof("routine", jobs, namespaces=True),
    Proof("planned", jobs, namespaces=True),
    Proof("outages", outages, namespaces=True),
    Proof("units", sentence("{missed} of {due} attestations were missed."), namespaces=True),
    Proof("release", release, namespaces=True),
    Proof("containers", sentence("The chain included {single[included]} attestations of the single service, and {pair[included]} of the pair's "
                                 "{pair[attestations]}."), namespaces=True, tools=["docker-compose"]),
    Proof("kubernetes", sentence("Kubernetes {kubernetes}: {included} of {attestations} attestations were included."),
          namespaces=True, tools=KUBERNETES_TOOLS),
    Proof("followers", followers, "--rounds 3", namespaces=True),
    Proof("dashboards", sentence("{empty} of {queries} queries returned no data.")),
    Proof("devnet", devnet, "--epochs 5 --epochs-after-kill 5 --first-epoch 2", third_party="consensus clients (--clients LIST --programs DIR)"),
    Proof("distributed-devnet", sentence("Observed by {observer}; epoch {finalized} was finalized."),
          third_party="a running devnet (--beacon-nodes URLS --observer URL --keystores DIR)"),
    Proof("income", sentence("{node}: over {epochs} epochs, the total deviates from the balances by {balance_deviation:.2%}."),
          namespaces=True, third_party="Lighthouse or Prysm (PROGRAM)"),
    Proof("signer-clients", signer_clients, namespaces=True, third_party="a validator client (--client NAME=COMMAND)"),
    Proof("distributed-clients", distributed_clients, namespaces=True, third_party="a validator client (--client NAME=COMMAND)"),
]
