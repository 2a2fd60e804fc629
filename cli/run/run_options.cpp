#include "cli/run/run_options.hpp"

#include <filesystem>
#include <utility>
#include <variant>

#include "cli/run/environment.hpp"
#include "cli/run_directory.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/one_machine.hpp"
#include "instance/config/options.hpp"
#include "shared/duties/registry/settings_source.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kRunExamples =
    "Every option can also be set in the environment, such as HOLDFAST_BEACON_NODES for --beacon-nodes.\n"
    "Flags override environment variables, which override the configuration file.\n\n"
    "Examples:\n"
    "  holdfast run --data-dir ~/holdfast --beacon-nodes http://127.0.0.1:5052 --fee-recipient ADDRESS \\\n"
    "    --keystores validator_keys --password-file password.txt --slashing-protection-file export.json\n"
    "  holdfast run --beacon-nodes http://consensus:5052 --fee-recipient ADDRESS --listen 0.0.0.0:8009 \\\n"
    "    --keymanager-listen 0.0.0.0:7500\n\n"
    "Exit codes: 0 stopped by a signal, 1 possibly transient failure, 2 the options, the data directory or the\n"
    "slashing-protection data need attention.\n";

constexpr std::uint64_t kRunStartTimeout = 86'400;

// The installation determines these, or they are for distributed validators.
std::vector<std::string> options_not_for_run() {
    return {"cluster",
            "instance",
            "ca",
            "certificate",
            "key",
            "control-socket",
            "check",
            "test-notifications",
            "require-history",
            "distributed",
            "dv-node-dir",
            "cluster-node",
            "clients-listen",
            "stakewise-relayer",
            "stakewise-relayer-ca",
            "stakewise-lock"};
}

std::string absolute_path(const std::string& path) {
    std::error_code error;
    std::string whole = std::filesystem::absolute(path, error).lexically_normal().string();
    while (whole.size() > 1 && whole.ends_with('/')) whole.pop_back();
    return error ? path : whole;
}

// Other commands read primary.toml from other working directories.
void make_paths_absolute(const std::vector<OptionInfo>& infos, OptionValues& values) {
    for (const OptionInfo& info : infos) {
        const auto given = values.find(info.name);
        if (given == values.end() || (info.value != "DIR" && info.value != "FILE" && info.value != "SOURCE")) continue;
        std::string& path = given->second.items.front();
        if (!path.empty() && !duties::is_url(path)) path = absolute_path(path);
    }
}

void add_run_defaults(const Layout& layout, OptionValues& primary) {
    const auto number = [](std::uint64_t value) { return OptionValue{OptionValue::Form::kBare, {std::to_string(value)}}; };
    primary.insert_or_assign("data-dir", OptionValue::text(layout.data_of(kFirstInstance).string()));
    primary.insert_or_assign("control-socket", OptionValue::text(layout.socket_of(kFirstInstance).string()));
    primary.emplace("earnings-days", number(kSetupEarningsDays));
    primary.emplace("start-timeout", number(kRunStartTimeout));
    primary.emplace("keystores", OptionValue::text(layout.keystores().string()));
    if (!primary.contains("keymanager-listen")) return;
    primary.emplace("ready-without-keys", OptionValue::enabled());
    if (option_text(primary, "keymanager-no-token") != "true") {
        primary.emplace("keymanager-token-file", OptionValue::text((layout.root / "keymanager-token").string()));
    }
}

void check_own_options(const RunOptions& options, const std::string& data_dir, Problems& problems) {
    std::error_code error;
    if (parse_decimal(options.history) && !std::filesystem::exists(options.history, error)) {
        problems.emplace_back(
            "slashing-protection-file: expected an EIP-3076 file; to set the retention of earnings, use --earnings-days");
    }
    if (absolute_path(data_dir) == "/") problems.emplace_back("data-dir: must not be the root directory");
    if (data_dir.starts_with('~')) problems.emplace_back("data-dir: only a shell expands ~; write the full path");
    const OptionValues& given = options.primary;
    if (!given.contains("keystores") && !given.contains("remote-signer") && !given.contains("keymanager-listen")) {
        problems.emplace_back("keystores: is required, unless the keys come from --remote-signer or --keymanager-listen");
    }
}

}  // namespace

std::optional<int> read_run_options(const Words& words, const std::vector<std::string>& environment, RunOptions& options) {
    std::string data_dir{kRunDataDirectory};
    options.protector_port = Ports{}.protector;
    instance::Settings settings{instance::Part::kPrimary};
    settings.start_timeout = kRunStartTimeout;
    settings.on_slashing = validator::OnSlashing::kHaltAll;
    settings.ready_without_keys = true;
    settings.history = kSetupEarningsDays;
    OptionSet set{kRunProgram, "run a validator client and its protector in the foreground, with one data directory",
                  kRunExamples};
    set.text({.name = "data-dir", .value = "DIR", .help = "directory for all state; must be persistent"}, data_dir);
    set.text({.name = "slashing-protection-file",
              .value = "FILE",
              .help = "slashing-protection data (EIP-3076) of the previous client; imported again if it changes",
              .standard = "none"},
             options.history);
    set.former_name("history", "slashing-protection-file");
    set.number({.name = "earnings-days", .value = "DAYS", .help = "number of days for which earnings are kept"},
               settings.history, {1, 3650});
    set.number({.name = "protector-port", .value = "PORT", .help = "loopback port of the protector"}, options.protector_port,
               {1, 65'535});
    set.text({.name = "keymanager-token-file",
              .value = "FILE",
              .help = "file with the Keymanager API token; created if missing",
              .standard = "keymanager-token in the data-dir"},
             settings.keymanager_token_file);
    // The primary's help for these two mentions --require-history, which is always on here.
    set.toggle({.name = "new-validators",
                .help = "declare that keys without slashing-protection data have never signed; verified against the chain"},
               settings.new_validators);
    set.number({.name = "last-signed-epoch",
                .value = "EPOCH",
                .help = "replace lost slashing-protection data by declaring that no key has signed after this recent epoch",
                .standard = "none"},
               settings.last_signed_epoch, {0, instance::Settings::kEpochMax});
    set.adopt(instance::make_options(settings), options_not_for_run());
    set.set_common({"config", "data-dir", "keystores", "password-file", "slashing-protection-file", "new-validators",
                    "remote-signer", "fee-recipient", "graffiti", "builder", "attestation-threshold", "listen",
                    "keymanager-listen", "notify", "log-level"});
    OptionVariables found = find_option_variables(environment, set.options());
    set.use_variables(std::move(found.variables));
    set.record_in(options.primary);
    set.check_with(
        [&found](Problems& problems) { problems.insert(problems.end(), found.problems.begin(), found.problems.end()); });
    set.check_with([&](Problems& problems) { check_own_options(options, data_dir, problems); });
    Words none;
    if (const auto code =
            read_words(set, {.program = kRunProgram, .repeatable = {"beacon-nodes", "remote-signer"}}, words, none)) {
        return code;
    }
    options.layout.root = absolute_path(data_dir);
    options.unknown_variables = std::move(found.unknown);
    options.log_level = settings.log_level;
    // As in `holdfast setup`.
    options.new_validators = settings.new_validators || options.history == kNoneValue;
    if (options.history == kNoneValue) options.history.clear();
    if (settings.last_signed_epoch != instance::Settings::kNoEpoch) {
        options.last_signed_epoch = std::to_string(settings.last_signed_epoch);
    }
    // A secondary inherits primary.toml, and must not inherit statements about this start.
    for (const char* own : {"slashing-protection-file", "protector-port", "new-validators", "last-signed-epoch"})
        options.primary.erase(own);
    make_paths_absolute(set.options(), options.primary);
    add_run_defaults(options.layout, options.primary);
    return std::nullopt;
}

Problems check_primary_file(const std::string& file, instance::Settings& settings) {
    OptionSet::Outcome outcome = instance::make_options(settings).parse({"--config", file});
    auto* problems = std::get_if<Problems>(&outcome);
    if (problems == nullptr) return {};
    std::erase_if(*problems, [](const std::string& problem) { return problem.starts_with("cluster:"); });
    return std::move(*problems);
}

}  // namespace holdfast::cli
