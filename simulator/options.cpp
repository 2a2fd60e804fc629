#include "simulator/options.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <sstream>
#include <vector>

#include "shared/base/output.hpp"
#include "simulator/quirks.hpp"
#include "simulator/replies.hpp"

namespace holdfast::sim {
namespace {

constexpr const char* kExamples = R"(
Examples:
  Run 3 nodes on free ports with 64 validators and 16 s epochs until stopped, and write keystores for a client:
    holdfast-sim --write-keystores /tmp/keys
  Run 2 epochs and print the score; the client has keys 0-15 and the simulator attests for the others:
    holdfast-sim --epochs 2 --keys 0:16 --attest-rest 16:48 --write-keystores /tmp/keys
  Run 10,000 validators with the mainnet preset; each node sees a block 60 ms after the previous node:
    holdfast-sim --preset mainnet --slot-ms 12000 --validators 10000 --node-lag-ms 60
  Simulate a chain split on mainnet at the current slot, with 1,000 keys among a million validators:
    holdfast-sim --profile mainnet --incident holesky-2025 --write-keystores /tmp/keys
The first line on stdout is JSON with the node URLs, the admin URL and genesis. See docs/develop/simulator.md.)";

// What is text on the command line and becomes something else.
struct Texts {
    std::string preset{"minimal"};
    std::string fork;
    std::string makes;
    std::string keys;
    std::string genesis_fork_version;
    std::string score;
    std::string attest_rest;
    std::string undeposited;
    std::string queued;
    std::string exited;
    std::optional<std::uint64_t> sync_seats;
    std::optional<std::uint64_t> validators;
    std::optional<std::uint64_t> slot_ms;
    std::uint64_t seed{1};
    std::int64_t payload_time_offset{0};
    std::uint64_t proposals_of_ours{0};
    std::uint64_t sync_period{0};
    std::optional<std::uint64_t> builder_every;
    std::optional<std::uint64_t> gloas_epoch;
    std::optional<std::uint64_t> fulu_epoch;
    std::optional<std::uint64_t> heze_epoch;
    std::string blob_schedule;
    std::string gas_limit_schedule;
    std::string not_upgraded;
    std::string profile{"default"};
    std::string incident;
    bool full_length{false};
    std::optional<std::uint64_t> others;
    std::optional<std::uint64_t> start_slot;
    std::optional<std::uint64_t> participation;
    std::optional<std::uint64_t> blobs;
    bool transactions{false};
    std::uint64_t epochs_without_finality{0};
    std::uint64_t leak_speed{1};
};

// Of the mainnet profile with a genesis of its own. The first slot of an epoch.
constexpr std::uint64_t kMainnetStartSlot = 15'000'000;
constexpr const char* kMainnetClients = "prysm,lighthouse,teku,prysm,lodestar,teku";

void add_scenario_options(CLI::App& app, Texts& texts) {
    app.add_option("--profile", texts.profile,
                   "chain profile; mainnet imitates mainnet's configuration, current slot, sizes, latencies and clients")
        ->check(CLI::IsMember({"default", "mainnet"}))
        ->capture_default_str();
    app.add_option("--incident", texts.incident, "replay a historical incident")->check(CLI::IsMember(incident_names()));
    app.add_flag("--full-length", texts.full_length, "run the incident for as many epochs as the real one lasted");
    app.add_option("--others", texts.others, "number of active validators without keys, for which the simulator attests")
        ->check(CLI::Range(0, 3'000'000));
    app.add_option("--start-slot", texts.start_slot, "start at this slot, with three epochs of history")
        ->check(CLI::Range(0, 100'000'000));
    app.add_option("--participation", texts.participation,
                   "percentage of the --others and --attest-rest validators that attest")
        ->check(CLI::Range(0, 100));
    app.add_option("--epochs-without-finality", texts.epochs_without_finality,
                   "number of epochs without finality that precede the history of --start-slot")
        ->check(CLI::Range(0, 1'000'000));
    app.add_option("--leak-speed", texts.leak_speed, "factor by which an inactivity leak is accelerated")
        ->check(CLI::Range(0, 1'000'000))
        ->capture_default_str();
    app.add_option("--blobs", texts.blobs, "number of blobs in every block")->check(CLI::Range(0, 128));
    app.add_flag("--transactions", texts.transactions, "fill blocks with as many transactions as in the mainnet profile");
}

void add_chain_options(CLI::App& app, Texts& texts) {
    app.add_option("--validators", texts.validators,
                   "number of validators with interop keys (default: 64, or 1000 in the mainnet profile)")
        ->check(CLI::Range(1, 1'000'000));
    app.add_option("--undeposited", texts.undeposited, "range (FIRST:COUNT) of validators that start without a deposit");
    app.add_option("--queued", texts.queued, "range (FIRST:COUNT) of validators that start in the deposit queue");
    app.add_option("--exited", texts.exited, "range (FIRST:COUNT) of validators that exited in epoch 0");
    app.add_option("--sync-seats", texts.sync_seats, "sync committee seats of the validators with keys (default: drawn)");
    app.add_option("--sync-period", texts.sync_period, "epochs in a sync committee period (default: the preset's)")
        ->check(CLI::Range(2, 512));
    app.add_option("--preset", texts.preset, "consensus preset")
        ->check(CLI::IsMember({"minimal", "mainnet", "gnosis"}))
        ->capture_default_str();
    app.add_option("--slot-ms", texts.slot_ms,
                   "slot duration in milliseconds (default: 2000; 5000 for gnosis; 12000 in the mainnet profile)")
        ->check(CLI::Range(50, 600'000));
    app.add_option("--fork", texts.fork, "fork that is active at the start; gloas unless the epoch of a fork is given")
        ->check(CLI::IsMember({"electra", "fulu", "gloas"}));
    app.add_option("--fulu-epoch", texts.fulu_epoch, "activation epoch of Fulu; earlier epochs use Electra");
    app.add_option("--gloas-epoch", texts.gloas_epoch, "activation epoch of Gloas; Fulu must be active by then");
    app.add_option("--heze-epoch", texts.heze_epoch,
                   "Heze epoch reported in config/spec; the chain does not activate the fork");
    app.add_option("--blob-schedule", texts.blob_schedule, "blob schedule reported in config/spec, as EPOCH:BLOBS,...");
    app.add_option("--genesis-fork-version", texts.genesis_fork_version,
                   "that of another network, whose deposits and cluster locks are then valid here");
    app.add_option("--gas-limit-schedule", texts.gas_limit_schedule,
                   "gas limit schedule reported in config/spec, as EPOCH:GAS,...");
    app.add_option("--proposals-of-ours", texts.proposals_of_ours,
                   "interval in slots between proposals by validators with keys; 0 disables them")
        ->capture_default_str();
    app.add_option("--builder-every", texts.builder_every,
                   "interval in slots between builder blocks offered by the nodes; 0 disables them");
    app.add_option("--seed", texts.seed, "random seed; each seed produces a different chain")->capture_default_str();
    app.add_option("--payload-time-offset", texts.payload_time_offset,
                   "seconds added to the timestamps in blocks, to repeat the same chain on another day")
        ->check(CLI::Range(-1'000'000'000, 1'000'000'000));
}

void add_run_options(CLI::App& app, Options& options, Texts& texts) {
    SimulationOptions& simulation = options.simulation;
    app.add_option("--nodes", simulation.nodes, "number of beacon nodes")->check(CLI::Range(1, 100))->capture_default_str();
    app.add_option("--clients", texts.makes,
                   "consensus clients that the nodes imitate, in rotation: teku,lighthouse,prysm/7.1.2");
    app.add_option("--address", simulation.address, "listen address of the nodes; 0.0.0.0 means all interfaces")
        ->capture_default_str();
    app.add_option("--not-upgraded", texts.not_upgraded,
                   "range (FIRST:COUNT) of nodes that do not support the last fork until they are restarted with it");
    app.add_option("--base-port", options.base_port, "port of node 0; node i listens on this port plus i; 0 selects free ports")
        ->capture_default_str();
    app.add_option("--admin-port", options.admin_port, "port of the admin API; 0 selects a free port")->capture_default_str();
    app.add_option("--genesis-delay-ms", simulation.genesis_delay_ms,
                   "time until genesis in milliseconds, rounded up to a whole second")
        ->capture_default_str();
    app.add_option("--block-ms", simulation.block_ms, "arrival time of a block, in milliseconds into its slot")
        ->capture_default_str();
    app.add_option("--node-lag-ms", simulation.node_lag_ms,
                   "block delay per node in milliseconds; node i sees blocks after i times this delay")
        ->capture_default_str();
    app.add_option("--epochs", simulation.epochs, "exit after this many epochs have been scored; 0 runs until stopped")
        ->capture_default_str();
    app.add_option("--write-keystores", options.keystores, "write EIP-2335 keystores and their passwords to this directory");
    app.add_option("--keys", texts.keys,
                   "range (FIRST:COUNT) of validators to write keystores for (default: all before --attest-rest)");
    app.add_option("--attest-rest", texts.attest_rest,
                   "range (FIRST:COUNT) of validators for which the simulator makes perfect attestations");
    app.add_option("--score", texts.score, "range (FIRST:COUNT) of validators to score (default: all except --attest-rest)");
    app.add_flag("--json", options.json, "print only JSON, without the epoch summaries on stderr");
}

Result<IndexRange> range_within(const std::string& name, const std::string& text, std::uint64_t count,
                                const std::string& what = "validators") {
    auto range = parse_range(text);
    if (!range) return with_context(name, range.error());
    if (range.value().end() > count) {
        return failure(ErrorCode::kInvalidArgument,
                       name + ": " + text + " is out of range; there are only " + std::to_string(count) + " " + what);
    }
    return range;
}

// "40:9,80:12": from which epoch on how much.
Result<std::vector<ScheduleEntry>> parse_schedule(const std::string& name, const std::string& text) {
    std::vector<ScheduleEntry> schedule;
    for (const std::string& part : split(text, ',')) {
        const std::size_t colon = std::min(part.find(':'), part.size());
        const auto epoch = parse_decimal(part.substr(0, colon));
        const auto value = parse_decimal(part.substr(std::min(colon + 1, part.size())));
        if (!epoch || !value)
            return failure(ErrorCode::kInvalidArgument, name + ": '" + part + "' is not in the format EPOCH:NUMBER");
        schedule.push_back({Epoch{epoch.value()}, value.value()});
    }
    return schedule;
}

// By default, the chain starts in the fork before the first one that is scheduled.
std::string first_fork(const Texts& texts) {
    if (!texts.fork.empty()) return texts.fork;
    if (texts.fulu_epoch) return "electra";
    return texts.gloas_epoch ? "fulu" : "gloas";
}

// On a chain that starts in Gloas, a client without a release is `next` if its newest known release lacks a route of Gloas.
Result<std::vector<Build>> parse_clients(const std::string& text, bool gloas) {
    HOLDFAST_TRY(std::vector<Build> builds, parse_builds(text));
    const std::vector<std::string> names = split(text, ',');
    for (std::size_t i = 0; i < builds.size(); ++i) {
        Build& build = builds[i];
        const bool incomplete = lacks(build, "/eth/v4/validator/blocks/") || lacks(build, "/validator/proposer_preferences");
        if (gloas && incomplete && names[i].find('/') == std::string::npos) build.release = kNextRelease;
    }
    return builds;
}

Result<void> complete_forks(ChainConfig& config, const Texts& texts) {
    const std::string fork = first_fork(texts);
    if (fork == "gloas" && (texts.fulu_epoch || texts.gloas_epoch))
        return failure(ErrorCode::kInvalidArgument, "--fork gloas cannot be combined with --fulu-epoch or --gloas-epoch");
    if (!config.mainnet) config.fulu_epoch = Epoch{fork == "electra" ? texts.fulu_epoch.value_or(kFarFutureEpoch.value) : 0};
    config.gloas_epoch = fork == "gloas" ? config.fulu_epoch : Epoch{texts.gloas_epoch.value_or(kFarFutureEpoch.value)};
    if (!texts.genesis_fork_version.empty()) {
        const auto version = parse_hex<ForkVersion>(texts.genesis_fork_version);
        if (!version) return with_context("--genesis-fork-version", version.error());
        config.genesis_fork_version = version.value();
    }
    if (config.gloas_epoch < config.fulu_epoch)
        return failure(ErrorCode::kInvalidArgument,
                       "--gloas-epoch must not precede the Fulu epoch; add --fork fulu or set an earlier --fulu-epoch");
    if (texts.heze_epoch) {
        config.heze_epoch = Epoch{*texts.heze_epoch};
        config.untold.clear();
    }
    if (!texts.blob_schedule.empty()) {
        HOLDFAST_TRY(config.blob_schedule, parse_schedule("--blob-schedule", texts.blob_schedule));
    }
    HOLDFAST_TRY(config.gas_limit_schedule, parse_schedule("--gas-limit-schedule", texts.gas_limit_schedule));
    return success();
}

Result<void> complete_scenario(ChainConfig& config, const Texts& texts) {
    config.others = texts.others.value_or(config.others);
    config.participation = texts.participation.value_or(config.participation);
    config.epochs_without_finality = texts.epochs_without_finality;
    config.leak_speed = texts.leak_speed;
    if (texts.transactions) config.transactions = true;
    if (texts.blobs) config.blobs = {*texts.blobs, 1};
    if (texts.start_slot || config.slot_ms != kMainnetSlotMs) config.mainnet_genesis = false;
    config.start_slot = Slot{texts.start_slot.value_or(config.mainnet ? kMainnetStartSlot : 0)};
    constexpr std::uint64_t kFiftyYearsMs = 50ULL * 365 * 24 * 3600 * 1000;
    if (config.start_slot.value * config.slot_ms > kFiftyYearsMs)
        return failure(ErrorCode::kInvalidArgument, "--start-slot and --slot-ms place genesis more than 50 years in the past");
    if (config.mainnet && config.anchor_slot() < config.first_slot(config.fulu_epoch))
        return failure(ErrorCode::kInvalidArgument,
                       "--start-slot must be at least 13164640 in the mainnet profile, which has no blocks before Fulu");
    return success();
}

Result<void> complete_validators(ChainConfig& config, const Texts& texts) {
    std::vector<IndexRange> earlier;
    const auto read = [&](const std::string& name, const std::string& text) -> Result<IndexRange> {
        if (text.empty()) return IndexRange{};
        HOLDFAST_TRY(const IndexRange range, range_within(name, text, config.validators));
        if (std::ranges::any_of(earlier,
                                [&](IndexRange other) { return other.first < range.end() && range.first < other.end(); }))
            return failure(ErrorCode::kInvalidArgument, "--undeposited, --queued and --exited must not overlap");
        earlier.push_back(range);
        return IndexRange{config.first_index + range.first, range.count};
    };
    HOLDFAST_TRY(config.undeposited, read("--undeposited", texts.undeposited));
    HOLDFAST_TRY(config.queued, read("--queued", texts.queued));
    HOLDFAST_TRY(config.exited, read("--exited", texts.exited));
    config.sync_seats = texts.sync_seats;
    return success();
}

// Ranges on the command line count from the first validator with a key.
void shift_ranges(Options& options) {
    SimulationOptions& simulation = options.simulation;
    const std::uint64_t first = simulation.config.first_index;
    options.keys.first += first;
    simulation.attest_rest.first += first;
    if (simulation.scored) simulation.scored->first += first;
}

Result<void> complete(Options& options, const Texts& texts) {
    HOLDFAST_TRY(ChainConfig config, config_of_preset(texts.preset));
    if (texts.profile == "mainnet") config = mainnet_config();
    config.validators = texts.validators.value_or(config.validators);
    config.slot_ms = texts.slot_ms.value_or(config.slot_ms);
    HOLDFAST_TRY(complete_scenario(config, texts));
    HOLDFAST_TRY(complete_validators(config, texts));
    config.seed = texts.seed;
    config.payload_time_offset = texts.payload_time_offset;
    if (texts.sync_period > 0) config.epochs_per_sync_period = texts.sync_period;
    config.proposals_of_ours = texts.proposals_of_ours;
    HOLDFAST_TRY(complete_forks(config, texts));
    SimulationOptions& simulation = options.simulation;
    simulation.config = config;
    if (simulation.block_ms >= config.slot_ms)
        return failure(ErrorCode::kInvalidArgument, "--block-ms must be less than --slot-ms");
    if (!texts.attest_rest.empty()) {
        HOLDFAST_TRY(simulation.attest_rest, range_within("--attest-rest", texts.attest_rest, config.validators));
    }
    if (!texts.score.empty()) {
        HOLDFAST_TRY(const IndexRange scored, range_within("--score", texts.score, config.validators));
        simulation.scored = scored;
    }
    if (!texts.not_upgraded.empty()) {
        HOLDFAST_TRY(simulation.not_upgraded, range_within("--not-upgraded", texts.not_upgraded, simulation.nodes, "nodes"));
    }
    simulation.builder_every = texts.builder_every.value_or(config.mainnet ? 1 : 0);
    const std::string clients = texts.makes.empty() && config.mainnet ? kMainnetClients : texts.makes;
    HOLDFAST_TRY(simulation.makes, parse_clients(clients, first_fork(texts) == "gloas"));
    // Keys of validators that the simulation attests for would be slashed if a client used them too.
    const IndexRange& rest = simulation.attest_rest;
    options.keys = {0, rest.count == 0 ? config.validators : rest.first};
    if (!texts.keys.empty()) {
        HOLDFAST_TRY(options.keys, range_within("--keys", texts.keys, config.validators));
    }
    if (config.mainnet && texts.keys.empty()) options.undeposited_keys = config.validators / 20;
    shift_ranges(options);
    if (!texts.incident.empty()) {
        HOLDFAST_TRY(options.incident, prepare_incident(texts.incident, texts.full_length, simulation));
    }
    return success();
}

}  // namespace

Result<IndexRange> parse_range(const std::string& text) {
    const std::size_t colon = text.find(':');
    if (colon == std::string::npos)
        return failure(ErrorCode::kInvalidArgument, "'" + text + "' is not a valid FIRST:COUNT range");
    const auto first = parse_decimal(text.substr(0, colon));
    const auto count = parse_decimal(text.substr(colon + 1));
    constexpr std::uint64_t kMost = 1'000'000;
    if (!first || !count || first.value() > kMost || count.value() > kMost) {
        return failure(ErrorCode::kInvalidArgument, "'" + text + "' is not a valid FIRST:COUNT range");
    }
    return IndexRange{first.value(), count.value()};
}

ParsedOptions parse_options(int argc, const char* const* argv) {
    CLI::App app{"Simulate a beacon chain that verifies every message it receives and scores the validators' duties.",
                 "holdfast-sim"};
    app.footer(kExamples);
    Options options;
    Texts texts;
    add_run_options(app, options, texts);
    add_chain_options(app, texts);
    add_scenario_options(app, texts);
    try {
        app.parse(argc, argv);
    } catch (const CLI::ParseError& error) {
        std::ostringstream help;
        std::ostringstream complaint;
        const int code = app.exit(error, help, complaint);
        print_text(help.view());
        print_error_text(complaint.view());
        return {std::nullopt, code == 0 ? 0 : 2};
    }
    Result<void> completed = complete(options, texts);
    if (texts.profile == "mainnet" && (app.count("--preset") > 0 || texts.fulu_epoch || texts.fork == "electra"))
        completed = failure(ErrorCode::kInvalidArgument,
                            "--profile mainnet cannot be combined with --preset, --fork electra or --fulu-epoch");
    if (!completed) {
        print_error_format("holdfast-sim: %s\n", completed.error().message.c_str());
        return {std::nullopt, 2};
    }
    return {std::move(options), 0};
}

}  // namespace holdfast::sim
