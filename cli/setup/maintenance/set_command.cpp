// `holdfast set`: changes the proposer settings, the alarms or the beacon nodes of running instances.
#include <algorithm>
#include <array>

#include "cli/keys.hpp"
#include "cli/new_address.hpp"
#include "cli/screen.hpp"
#include "cli/setup/alarms/alarm_flags.hpp"
#include "cli/setup/alarms/set_alarms.hpp"
#include "cli/setup/check/check_deployment.hpp"
#include "cli/setup/inputs/node_threshold.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/machine_lock.hpp"
#include "cli/setup/maintenance/node_change.hpp"
#include "cli/setup/setup_commands.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/log_format.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/signing/keymanager/key_registry.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kSetProgram = "holdfast set";
constexpr const char* kSetExamples =
    "Examples:\n"
    "  sudo holdfast set                          shows the current defaults and alarms\n"
    "  sudo holdfast set --alarms                 asks for a notification URL and a ping URL\n"
    "  sudo holdfast set --fee-recipient ADDRESS --builder on\n"
    "  sudo holdfast set --builder-urls https://builder.example.com\n"
    "  sudo holdfast set --graffiti hello --validators 0x8f..\n"
    "  sudo holdfast set --add-beacon-node http://10.0.1.9:5052 --attestation-threshold 1\n"
    "\n"
    "Changes reach both instances without a restart. Only --beacon-nodes, and --attestation-threshold on its own, apply to\n"
    "this machine's instance alone.\n"
    "\n"
    "Exit codes: 0 done, 3 stored, but neither at the other instance nor at the protectors, or overridden for all validators,\n"
    "1 failed, 2 usage error.\n";
constexpr std::uint64_t kPlausibleGasLimitMin = 1'000'000;
// The settings that this command changes, by the names of their options.
constexpr std::array<std::string_view, 7> kSettable{
    "fee-recipient", "builder", "builder-boost-factor", "builder-urls", "gas-limit", "gas-limit-source", "graffiti"};

std::string field_of(std::string_view option) {
    if (option == "builder-urls") return "builder_config";
    std::string name{option};
    std::ranges::replace(name, '-', '_');
    return name;
}

struct SetOptions {
    SetupTarget target;
    OptionValues given;
    std::string fee_recipient;
    bool allow_unsafe_address{false};
    std::string graffiti;
    std::uint64_t gas_limit{0};
    bool builder{false};
    std::uint64_t boost_factor{0};
    std::vector<std::string> builder_urls;
    std::vector<std::string> unset;
    std::vector<std::string> validators;
    instance::NodeChange nodes;
    AlarmFlags alarm_urls;
    bool external_monitoring{false};
    // Filled in by check().
    AlarmRequest alarms;
    signing::KeySettings values;
    std::vector<PublicKey> keys;

    [[nodiscard]] bool changes_settings() const { return !values.empty() || !unset.empty(); }
    [[nodiscard]] bool changes_both_lists() const { return !nodes.add.empty() || !nodes.remove.empty(); }
    [[nodiscard]] bool changes_nodes() const { return changes_both_lists() || !nodes.nodes.empty() || nodes.threshold > 0; }
    [[nodiscard]] bool for_all() const { return validators == std::vector<std::string>{"all"}; }

    void declare(OptionSet& set) {
        constexpr const char* kUnchanged = "unchanged";
        set.text({.name = "fee-recipient", .value = "ADDRESS", .help = "address that receives the block fees"}, fee_recipient);
        declare_allow_unsafe_address(set, allow_unsafe_address);
        set.choice({.name = "builder", .help = "on or off: whether to accept builders' blocks", .standard = kUnchanged},
                   builder, {{"on", true}, {"off", false}, {"true", true}, {"false", false}});
        set.number({.name = "builder-boost-factor",
                    .value = "PERCENT",
                    .help = "weight of a builder's bid when it is compared with a locally built block",
                    .standard = kUnchanged},
                   boost_factor, {});
        set.list(
            {.name = "builder-urls",
             .value = "URL,URL",
             .help =
                 "builders that the beacon nodes query for bids from Gloas on; `none` uses only the bids of the p2p network",
             .standard = kUnchanged},
            builder_urls);
        set.number({.name = "gas-limit", .value = "GAS", .help = "gas limit", .standard = kUnchanged}, gas_limit,
                   {1, ~std::uint64_t{0} >> 1U});
        set.choice(
            {.name = "gas-limit-source",
             .help = "schedule or configured: which gas limit applies where a configured one differs from the chain's schedule",
             .standard = kUnchanged},
            values.gas_limit_source,
            {{"schedule", signing::GasLimitSource::kSchedule}, {"configured", signing::GasLimitSource::kConfigured}});
        set.text({.name = "graffiti", .value = "TEXT", .help = "graffiti, at most 32 bytes"}, graffiti);
        set.toggle({.name = "alarms", .help = "ask for a notification URL and a ping URL, and test them", .in_file = false},
                   alarms.ask);
        alarm_urls.declare(set);
        set.choice({.name = keymanager::kExternalMonitoringOption,
                    .help = "on or off: other monitoring alerts you, so do not warn that alarms are missing",
                    .standard = kUnchanged},
                   external_monitoring, {{"on", true}, {"off", false}, {"true", true}, {"false", false}});
        set.list({.name = "unset", .value = "NAME,..", .help = "remove values set earlier, so that the files apply again"},
                 unset);
        set.list({.name = "validators",
                  .value = "KEY,..",
                  .help = "public keys that get these settings as their own, or `all`",
                  .standard = "change the defaults"},
                 validators);
        set.list({.name = "add-beacon-node", .value = "URL", .help = "add a beacon node to both instances"}, nodes.add);
        set.list({.name = "remove-beacon-node", .value = "URL", .help = "remove a beacon node from both instances"},
                 nodes.remove);
        set.list({.name = "beacon-nodes", .value = "URL,URL", .help = "all beacon nodes of this machine's instance"},
                 nodes.nodes);
        declare_threshold(set, nodes.threshold);
        set.toggle({.name = "force",
                    .help = "accept beacon nodes that do not respond or are not synced, and alarm URLs whose test fails",
                    .in_file = false},
                   nodes.force);
        target.declare_for_change(set);
        set.record_in(given);
        set.set_common({"fee-recipient", "builder", "builder-boost-factor", "builder-urls", "gas-limit", "gas-limit-source",
                        "graffiti", "unset", "validators", "add-beacon-node", "remove-beacon-node", "beacon-nodes",
                        kThresholdOption, "alarms", "notify-file", "ping-url-file", keymanager::kExternalMonitoringOption});
        set.check_with([this](Problems& problems) { check(problems); });
    }

    // Moves the names of alarms out of `unset`.
    void check_alarms(Problems& problems) {
        alarms.values = alarm_urls.values();
        alarms.force = nodes.force;
        if (alarms.ask && (!alarms.values.empty() || target.yes))
            problems.emplace_back("alarms: asks for the URLs, so it cannot be combined with them or with --yes");
        if (given.contains(keymanager::kExternalMonitoringOption))
            alarms.values[keymanager::kExternalMonitoringOption] = {external_monitoring ? "true" : "false"};
        for (const char* name : keymanager::kAlarmOptions) {
            if (std::erase(unset, name) == 0) continue;
            alarms.unset.emplace_back(name);
            if (alarms.values.contains(name) || alarms.ask) problems.push_back("unset: " + std::string{name} + " is set too");
        }
    }

    void check(Problems& problems) {
        check_alarms(problems);
        const auto parse = [&problems](const char* name, const auto& parsed, auto& into) {
            if (parsed) into = parsed.value();
            if (!parsed) problems.push_back(std::string{name} + ": " + parsed.error().message);
        };
        if (!fee_recipient.empty()) parse("fee-recipient", signing::parse_fee_recipient(fee_recipient), values.fee_recipient);
        if (!graffiti.empty()) parse("graffiti", signing::parse_graffiti(graffiti), values.graffiti);
        if (gas_limit > 0) values.gas_limit = gas_limit;
        if (gas_limit > 0 && gas_limit < kPlausibleGasLimitMin)
            print_error_text("warning: gas-limit is in gas, not in millions, and this value makes your blocks smaller\n");
        if (given.contains("builder")) values.builder = builder;
        if (given.contains("builder-boost-factor")) values.builder_boost_factor = boost_factor;
        if (!builder_urls.empty())
            parse("builder-urls", signing::parse_builder_urls(builder_urls), values.builder_config.emplace().builders);
        for (const std::string& name : unset) {
            if (std::ranges::find(kSettable, name) == kSettable.end()) {
                problems.push_back("unset: '" + name +
                                   "' is not one of fee-recipient, builder, builder-boost-factor, builder-urls, gas-limit, "
                                   "gas-limit-source, graffiti, notify, ping-url, external-monitoring");
            }
            if (given.contains(name)) problems.push_back("unset: --" + name + " is given too");
        }
        for (const std::string& text : for_all() ? std::vector<std::string>{} : validators) add_key(text, keys, problems);
        if (given.contains("validators") && (validators.empty() || !changes_settings())) {
            problems.emplace_back("validators: give public keys or `all`, and a setting to change");
        }
        if (changes_nodes() && changes_settings()) problems.emplace_back("beacon-nodes: change them in a separate command");
        if (!alarms.empty() && (changes_nodes() || changes_settings()))
            problems.emplace_back("alarms: change them in a separate command");
        if (changes_both_lists() && !nodes.nodes.empty())
            problems.emplace_back("beacon-nodes: cannot be combined with --add-beacon-node or --remove-beacon-node");
    }
};

std::vector<std::string> builder_urls_row(const Json::Value& builders) {
    const std::string origin = text_in(builders, "origin");
    if (origin.empty() || origin == "none") return {"builder-urls", "not set", ""};
    std::string urls;
    for (const Json::Value& url : items(part(builders, "urls"))) urls += (urls.empty() ? "" : ",") + text_of(url);
    return {"builder-urls", urls.empty() ? "none" : urls, origin};
}

void print_defaults(const Json::Value& response) {
    const Json::Value& defaults = part(response, "defaults");
    TextTable table{{"DEFAULT", "VALUE", "ORIGIN"}};
    for (const std::string_view option : kSettable) {
        if (option == "builder-urls") {
            table.add(builder_urls_row(part(response, "builder_urls")));
            continue;
        }
        const std::string field = field_of(option);
        const Json::Value& value = part(defaults, field.c_str());
        std::string text = value.isNull() ? "not set" : text_of(value);
        if (value.isBool()) text = value.asBool() ? "on" : "off";
        table.add({std::string{option}, text, text_in(part(defaults, "origins"), field.c_str())});
    }
    Screen screen;
    screen.table(table);
    print_text(screen.text(false));
}

Result<void> check_fee_recipient(const SetOptions& options, const LocalInstance& instance) {
    if (!options.values.fee_recipient) return success();
    // An instance without a readable cluster file reports the address itself.
    const Result<protection::Cluster> cluster = read_cluster_file(option_text(instance.options, "cluster"));
    if (!cluster) return success();
    return check_new_addresses("fee-recipient", {*options.values.fee_recipient},
                               ethereum::find_public_network(cluster.value().chain.genesis_validators_root),
                               options.allow_unsafe_address);
}

int change_settings(const SetOptions& options, const LocalInstance& instance) {
    if (const auto checked = check_fee_recipient(options, instance); !checked)
        return complain(kSetProgram, {checked.error().message});
    JsonWriter json;
    json.object([&] {
        json.object("set", [&] { keymanager::write_settings(json, options.values); });
        json.list("unset", options.unset, [&](const std::string& name) { json.value(field_of(name)); });
        json.list("validators", options.keys, [&](const PublicKey& key) { json.value(key); });
        json.member("all", options.for_all());
    });
    const Result<Json::Value> response = instance.call("POST", "/v1/settings", json.take_line());
    if (!response) return fail(kSetProgram, response.error().message);
    if ((options.values.gas_limit_source || options.values.builder_config) && !response.value().isMember("builder_urls"))
        return fail(kSetProgram, "the running instance is an earlier version; restart it, and repeat this command");
    if (options.keys.empty()) print_defaults(response.value());
    print_format("Stored at %s. `holdfast keys list` shows each validator's settings.\n",
                 LocalInstance::confirmed(response.value()).c_str());
    for (const Json::Value& note : items(part(response.value(), "notes")))
        report_error(kSetProgram, "warning: " + text_of(note));
    const std::string unconfirmed = instance.unconfirmed(response.value());
    if (!unconfirmed.empty()) report_error(kSetProgram, "warning: " + unconfirmed);
    print_result(bool_in(response.value(), "changed"));
    return unconfirmed.empty() && bool_in(response.value(), "effective") ? kExitDone : kExitPartly;
}

Result<bool> change_other_nodes(const Layout& layout, const LocalInstance& local, const instance::NodeChange& change) {
    HOLDFAST_TRY(const std::optional<InstanceAddress> other, find_other_instance(layout, local.part));
    if (!other) return false;
    return change_nodes_at(*other, local.part == "primary" ? "secondary" : "primary", change);
}

int change_nodes(const SetOptions& options, const LocalInstance& local) {
    const Layout layout = options.target.layout();
    std::error_code error;
    if (std::filesystem::exists(layout.file_of("run"), error)) {
        return complain(kSetProgram, {"beacon-nodes: `holdfast run` takes them from its options; change those and restart it"});
    }
    if (!local.has_file)
        return complain(kSetProgram, {"beacon-nodes: this instance has them as arguments; change those and restart it"});
    instance::NodeChange change = options.nodes;
    if (!options.changes_both_lists()) {
        const std::size_t before = option_list(local.options, "beacon-nodes").size();
        const std::size_t count = change.nodes.empty() ? before : change.nodes.size();
        if (change.threshold == 0 && count == before) change.threshold = threshold_in(local.options);
        const Prompter prompter{!options.target.yes};
        if (count == 2 && change.threshold == 0 && !prompter.possible()) {
            return complain(kSetProgram,
                            {std::string{"attestation-threshold: is required with two beacon nodes; "} + kTwoNodesChoice});
        }
        const Result<std::uint64_t> threshold = choose_threshold(count, change.threshold, prompter);
        if (!threshold) return complain(kSetProgram, {threshold.error().message});
        change.threshold = threshold.value();
    }
    const auto lock = MachineLock::take(layout);
    if (!lock) return fail(kSetProgram, lock.error().message);
    Services services{layout, options.target.how()};
    const Result<bool> here = change_local_nodes(layout, services, local, change);
    if (!here) return fail(kSetProgram, here.error().message);
    const Result<bool> there = options.changes_both_lists() ? change_other_nodes(layout, local, change) : Result<bool>{false};
    print_text(describe_deployment(layout, local.part));
    if (!there) {
        report_error(kSetProgram, "warning: the other instance keeps its beacon nodes: " + there.error().message +
                                      ". Repeat this command, or use --beacon-nodes on its machine");
    }
    if (!change.remove.empty() && !here.value() && there && !there.value())
        report_error(kSetProgram, "warning: nothing was removed: no instance has that beacon node");
    print_result(here.value() || (there && there.value()));
    return there ? kExitDone : kExitPartly;
}

}  // namespace

int run_set(const Words& words) {
    SetOptions options;
    OptionSet set{kSetProgram,
                  "change fee recipient, builder settings, graffiti, alarms or beacon nodes of a running installation",
                  kSetExamples};
    options.declare(set);
    Words none;
    const Form form{.program = kSetProgram,
                    .repeatable = {"unset", "validators", "beacon-nodes", "add-beacon-node", "remove-beacon-node", "notify",
                                   "builder-urls"}};
    if (const auto code = read_words(set, form, words, none)) return *code;
    const Result<LocalInstance> instance = LocalInstance::locate(options.target.layout().settings(), true);
    if (!instance) return fail(kSetProgram, instance.error().message);
    if (!options.alarms.empty()) return set_alarms(kSetProgram, options.alarms, instance.value());
    if (options.changes_nodes()) return change_nodes(options, instance.value());
    if (options.changes_settings()) return change_settings(options, instance.value());
    const Result<Json::Value> current = instance.value().call("GET", "/v1/settings");
    if (!current) return fail(kSetProgram, current.error().message);
    print_defaults(current.value());
    print_line("");
    print_alarms(current.value());
    return kExitDone;
}

}  // namespace holdfast::cli
