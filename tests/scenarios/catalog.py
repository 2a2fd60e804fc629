"""The runs of `scripts/prove all`: each one's short form, what it needs, and how its figures appear on the results page."""
import dataclasses
from collections.abc import Callable, Iterable, Sequence
from typing import Any

from harness.control_plane import TOOLS as KUBERNETES_TOOLS

from .comparison_report import render as comparison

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
    has_limit: bool = True  # False: no time can fail it, so it is "measured" and never "passed"
    title: str = ""  # of the section that its first figures add, if the page has none

    def verdict(self, succeeded: bool) -> str:
        return "failed" if not succeeded else "passed" if self.has_limit else "measured"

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


def medians(figures: Figures) -> str:
    """The result of harness.baseline.compare()."""
    return table(f"Figure | Result | Baseline: {figures['baseline_version']} | Limit",
                 [(row["name"], ms(row["median"]), ms(row["baseline"]), "measured" if row["limit"] is None else ms(row["limit"]))
                  for row in figures["medians"]])


SLASHABLE = "Slashable attestations and blocks: {slashable} of {messages_checked}."


def chain_split(figures: Figures) -> str:
    phases = {"alone": "The node alone rejects a block; counted from three slots later",
              "held": "A quarter of the stake follows it; the epoch with the disputed source",
              "resumed": "After `accept-branch`, through the repair and a failback"}
    rows = [(title, "{included} of {due}".format_map(figures[name])) for name, title in phases.items()]
    return table("Phase | The pair's attestations on the chain", rows) + (
        "\n\nWithout the quarter, the secondary took over after {failover_slots} slots. With it, the signatures in the majority's blocks "
        "fell from {sync_seats[0]} to {sync_seats[1]} sync committee seats, and the critical notification came after {alarm_slots} slots. "
        "During the hold, the pair published {held[published]} attestations with the disputed source. "
        + ("In the last split, the hold ended {hold_after_repair_slots} slots after the repair. " if "hold_after_repair_slots" in figures else "")
        + SLASHABLE).format_map(figures)


def node_faults(figures: Figures) -> str:
    titles = {"stuck": "The node is stuck", "execution": "Its execution client is stopped", "peers": "It has no peers"}
    rows = [(titles[name], fault["failover_slots"], "{included} of {due}".format_map(fault)) for name, fault in figures["faults"].items()]
    return table("Fault | Slots until the takeover | The pair's attestations on the chain", rows) + "\n\n" + SLASHABLE.format_map(figures)


def footprint(figures: Figures) -> str:
    columns = ("validators", "ready_s", "latency_ms", "cpu_s", "memory_mb", "requests", "sent_mb", "missed")
    return table("Validators | Ready, s | Latency: p50, ms | CPU, s | Peak memory, MB | Requests | Sent, MB | Missed",
                 [[f"{size[column]:,g}" for column in columns] for size in figures["sizes"]])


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


def distributed_devnet(figures: Figures) -> str:
    def total(kind: str) -> str:
        return " of ".join(f"{sum(epoch[kind][side] for epoch in figures['epochs']):,}" for side in (0, 1))

    change = figures["fee_recipient_change"]
    return (f"The chain has {total('attestations')} attestations, {total('blocks')} blocks and {total('sync_committee_messages')} sync "
            f"committee messages. A later change of the fee recipient cost {change['empty_rollout_slots']} blocks.")


def fuzz(figures: Figures) -> str:
    targets = figures["targets"]
    return (f"{sum(target['executions'] for target in targets):,} executions of {len(targets)} targets; "
            f"{sum(not target['ok'] for target in targets)} with a finding.")


def specification(figures: Figures) -> str:
    accepted = figures["accepted"]
    kinds = sorted({kind for counts in accepted.values() for kind in counts})
    rows = [(kind.capitalize(), *(counts.get(kind, "") for counts in accepted.values())) for kind in kinds]
    return table(" | ".join(["Accepted messages", *(sender.title() for sender in accepted)]), rows) + (
        f"\n\nIn {figures['slots']} slots, `eth-consensus-specs` {figures['version']} rejected {sum(figures['rejected'].values())} "
        f"messages and ignored {sum(figures['ignored'].values())}. It detected {figures['domain_controls']} changes of a domain, and "
        f"rejected {figures['wrong_signatures']} signatures in the run with a wrong fork version.")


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


def home(figures: Figures) -> str:
    return (f"With slots of {figures['slot_ms'] / 1000:g} s, {figures['commands']} commands led from one machine to a tested pair.\n\n"
            + table("Phase | Slots | Attestations | Other duties", [(name, step["slots"], step["attestations"], step["other_duties"])
                                                                    for name, step in steps_with("other_duties", figures).items()]))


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
        costs += (cell(row["roles_swapped"], "pair"),)
        fault, _, machine = row["fault"].partition(": ")
        groups.setdefault(costs, {}).setdefault(machine, []).append(fault.lower())
    return table("Faults by machine | Pair | Plain client | Pair, no finality | Plain client, no finality | Pair, roles swapped",
                 [(" ".join(f"**{machine.capitalize()}:** {', '.join(faults)}." for machine, faults in machines.items()), *costs)
                  for costs, machines in groups.items()])


def claims(figures: Figures) -> str:
    """Pings and all-clears are neither asked for nor drawn."""
    rows = [(f"`{row['name']}`", row["asked"] or "", row["made"], row["drawn"] if row["asked"] else "", row["tested"]) for row in figures["claims"]]
    return table("Claim | Asked | Made | Drawn | Tested", rows) + (
        "\n\n{failed} of {scenarios:,} scenarios failed. There were {one_validator} with one validator, {mainnet} on the mainnet preset, "
        "{secondary_on_duty} that began with the secondary on duty, {single_instance} with a single instance, {splits} with a chain split, "
        "{clusters} DV clusters, and {undisturbed} without a fault or action.").format_map(figures)


MIXED_PAIR = sentence("With {from}: each pair completed {steps} steps. A mixed pair took at most {delay_max_s} s longer for a step.")
def study(name: str, count: int, columns: dict[str, str], limit: str = "") -> Proof:
    """`columns` maps each heading to a template for a row's figures. `limit` says what the runs over the limit did."""
    def render(figures: Figures) -> str:
        rows = [(row["name"], row["runs"], *(cell.format_map(row) for cell in columns.values())) for row in figures["rows"]]
        over = f"{figures['over_limit']} {limit}, and " if limit else ""
        return (f"{table(' | '.join(['Situation', 'Runs', *columns]), rows)}\n\nThese are {figures['scenarios']:,} of the "
                f"{figures['listed']:,} listed runs: {over}{figures['failed']} violated a property.")

    return Proof(name, render, f"--count {count}", command=f"scenarios --study {name}")


LOCKOUTS = {"Runs with a lockout: pair, plain": "{locked_out}, {plain_locked_out}"}
LOST = {"Lost attestations: pair, plain": "{lost:,} and {plain_lost:,} of {due:,}"}
LIMITS = {"large_branch": "The invalid branch had over 87 % before a hold was critical", "low_participation": "Participation was below 74 %",
          "common_bug": "Both nodes had the bug", "resynced": "The correct node was moved to the invalid branch",
          "right_side_down": "The correct node or its instance was down", "right_node_stuck": "The correct node was stuck on an earlier block",
          "unlisted": "None"}


def generated_splits(figures: Figures) -> str:
    """The last row has the totals."""
    rows = figures["rows"]
    arrivals = [(row["name"], row["runs"], *(cell.format_map(row) for cell in (LOCKOUTS | LOST).values())) for row in rows]
    return (f"{table(' | '.join(['Situation', 'Runs', *LOCKOUTS, *LOST]), arrivals)}\n\n"
            f"{table('Accepted limit | Lockouts of the pair', [(text, rows[-1][limit]) for limit, text in LIMITS.items()])}\n\n"
            f"{figures['failed']} of {figures['scenarios']:,} runs failed. In {figures['noted']}, the moves of duty or the notifications "
            "were not as required; the study only lists those.")


UPGRADE = sentence("From {from}: {included} of {due} attestations and {blocks} blocks in {slots} slots, with {handovers} handovers.")
SEEDS = sentence("{failed} of {scenarios:,} scenarios failed.")
TWO_CLIENTS = "Lodestar, Prysm for the mainnet preset, and geth (--programs DIR)"

PROOFS = [
    # The benchmarks come first, before other tests have left work for the disk.
    Proof("duty-speed", medians, "1000 10000 --slots 9", older_release=True),
    Proof("footprint", footprint, "--slots 5"),
    Proof("proposal-speed", medians, "--block typical --slots 5 --slot-ms 3000", older_release=True),
    Proof("start-speed", medians, older_release=True),
    Proof("command-costs", medians, older_release=True),
    Proof("key-stores", sentence("With {keys:,} keys, a start took {cpu_s[standard]} s of processor time from cached standard keystores, {cpu_s[setup]} s "
                                 "from the store of `setup`, and {cpu_s[keys add]} s from that of `keys add`. Adding them took {import_s} s, and "
                                 "cost {missed} of {due} attestations.")),
    Proof("takeover-speed", medians, "--rounds 3", older_release=True),
    Proof("quorum-speed", medians, "--passes 3", benchmarks=["holdfast_quorum_bench"], older_release=True),
    Proof("quorum-overload", medians, "--passes 3", benchmarks=["holdfast_quorum_bench"], older_release=True),
    Proof("signer-speed", medians, "--part disk --passes 3 --slots 100", benchmarks=["holdfast_signer_bench"], older_release=True),
    Proof("keystores", medians, "--keystores 4", older_release=True),
    Proof("loop-stall", sentence("The longest iteration took {longest_turn[primary][cpu_ms]} ms of CPU time at the primary, and "
                                 "{longest_turn[secondary][cpu_ms]} ms at the standby."), "--slots 4"),
    Proof("pages", sentence("With {pages:,} open pages, {with[missed]} of {with[attestations]} attestations were missed, and {failed} page "
                            "requests failed."), "--turns 1 --slots 12", title="Open status pages"),
    Proof("relayer-speed", medians, older_release=True),
    Proof("signing-cost", signing_cost, benchmarks=["holdfast_ethereum_bench"], has_limit=False),
    Proof("distributed-speed", distributed_speed, namespaces=True, third_party="Charon (--charon COMMAND)",
          title="Latency beside Charon"),
    Proof("scenarios", SEEDS, "--count 500"),
    Proof("enumeration", SEEDS, command="scenarios --enumerate --keep-going"),
    Proof("fault-costs", fault_costs, command="scenarios --costs"),
    Proof("splits", generated_splits, "--count 1000", command="scenarios --study splits"),
    study("split-limits", 30, LOCKOUTS | LOST),
    study("orphans", 40, {"Most slots with a loss: pair, plain": "{max_slots}, {plain_max_slots}"}, "cost more than six slots"),
    study("spare-client", 500, {"Avoidable conflicts": "{avoidable}", "Runs with a conflict: Holdfast, plain": "{conflict_runs}, {plain_conflict_runs}",
                                "Keys with other conflicts: Holdfast, plain": "{other_conflicts}, {plain_conflicts}"}),
    study("ordinary-faults", 120, LOST),
    study("late-node", 10, {"Slowest move, s": "{max_seconds}"}, "took more than two minutes"),
    study("day", 1, {"Moves of duty": "{max_moves}"} | LOST, "moved duty more than once"),
    study("jitter", 2, {"Moves of duty": "{max_moves}"} | LOST, "exceeded a limit"),
    Proof("claims", claims, "--count 500", command="scenarios --claims --keep-going"),
    Proof("cluster-scenarios", SEEDS, "--count 100", command="scenarios --clusters"),
    Proof("quorum-mutations", SEEDS, command="scenarios --list tests/world/mutations/quorum.txt"),
    Proof("failover-mutations", SEEDS, command="scenarios --list tests/world/mutations/failover.txt"),
    Proof("models", sentence("{wrong} of {cases} searches had an unexpected result."), "--short", own_build="Spin's verifiers"),
    Proof("specification", specification, title="The executable specification"),
    Proof("durability", sentence("{kills:,} kills and {approved:,} approvals; {losses} lost."), "--kills 200"),
    Proof("disk-faults", sentence("{faults} faults of a disk or log were applied. A pair lost attestations in at most {lost_slots_max} slots."),
          title="Disk faults"),
    Proof("key-changes", sentence("{kills} kills interrupted {interrupted[import]} imports and {interrupted[delete]} deletions; {votes} "
                                  "attestations were checked."), "--kills 60"),
    Proof("fuzz", fuzz, "--minutes 0.5", own_build="a sanitizer build"),
    Proof("upgrade", UPGRADE, older_release=True),
    Proof("mixed-pair", MIXED_PAIR, older_release=True),
    Proof("idle-traffic", medians, older_release=True),
    Proof("distributed-life", sentence("{slots} slots had {done[attestation]} attestations and {done[proposal]} blocks. The handover took "
                                       "{handover_slots} slots and cost {lost_in_handover} duties of all kinds."), namespaces=True, older_release=True),
    Proof("charon", sentence("Behind Charon: {behind_charon[attestations][0]} attestations in {behind_charon[slots]} slots. After the move: "
                             "{moved[attestations][0]} in {moved[slots]}. The move took {move_slots} slots."),
          namespaces=True, third_party="Charon (--charon COMMAND)",
          title="Moving from Charon"),
    Proof("fresh", sentence("On {system}, {passed} of the README's {commands} commands were run, and succeeded."),
          "--skip scripts/test", namespaces=True, own_build="its own build"),
    Proof("package", package, namespaces=True),
    Proof("witness", witness, "--archives", namespaces=True),
    Proof("routine", jobs, namespaces=True),
    Proof("planned", jobs, namespaces=True),
    Proof("reboots", jobs, command="planned --reboots --slot-ms 12000", namespaces=True),
    Proof("rollback", jobs, namespaces=True),
    Proof("outages", outages, namespaces=True),
    Proof("home", home, namespaces=True),
    Proof("leave", sentence("{procedures} procedures ran as written, and {slashable} pairs of messages were slashable."), namespaces=True),
    Proof("units", sentence("{missed} of {due} attestations were missed."), namespaces=True),
    Proof("release", release, namespaces=True),
    Proof("containers", sentence("The chain included {single[included]} attestations of the single service, and {pair[included]} of the pair's "
                                 "{pair[attestations]}."), namespaces=True, tools=["docker-compose"]),
    Proof("kubernetes", sentence("Kubernetes {kubernetes}: {included} of {attestations} attestations were included."),
          namespaces=True, tools=KUBERNETES_TOOLS),
    Proof("followers", followers, "--rounds 3", namespaces=True, has_limit=False),
    Proof("dashboards", sentence("{empty} of {queries} queries returned no data.")),
    Proof("comparison", comparison, namespaces=True, third_party="Prysm and geth (--programs DIR)"),
    Proof("chain-split", chain_split, namespaces=True, third_party="Prysm for the mainnet preset, and geth (--programs DIR)"),
    Proof("chain-split-lodestar", chain_split, command="chain-split --client lodestar", namespaces=True, third_party=TWO_CLIENTS),
    Proof("node-faults", node_faults, namespaces=True, third_party=TWO_CLIENTS),
    Proof("devnet", devnet, "--epochs 5 --epochs-after-kill 5 --first-epoch 2", third_party="consensus clients (--clients LIST --programs DIR)",
          title="Real beacon nodes"),
    Proof("distributed-devnet", distributed_devnet,
          third_party="a running devnet (--beacon-nodes URLS --observer URL --keystores DIR)"),
    Proof("income", sentence("{node}: over {epochs} epochs, the total deviates from the balances by {balance_deviation:.2%}."),
          namespaces=True, third_party="Lighthouse or Prysm (PROGRAM)",
          title="Income"),
    Proof("signer-clients", signer_clients, namespaces=True, third_party="a validator client (--client NAME=COMMAND)",
          title="Other clients on the signer"),
    Proof("distributed-clients", distributed_clients, namespaces=True, third_party="a validator client (--client NAME=COMMAND)",
          title="Other clients on DV nodes"),
]
