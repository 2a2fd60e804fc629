#include "cli/protection/signing_instances.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <variant>

#include "cli/keys/installed_keys.hpp"
#include "cli/protection/halts.hpp"
#include "cli/protection/recorded_history.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "healthcheck/sight.hpp"

namespace holdfast::cli {

namespace {

constexpr Duration kInstancesTimeout = std::chrono::seconds{3};

// The protectors forget heartbeats when they restart, so a stopped instance may be known only from this machine's files.
std::set<std::string> configured_instances(const Connection& connection) {
    const std::filesystem::path settings = std::filesystem::path{connection.cluster_file}.parent_path();
    std::set<std::string> names;
    std::error_code error;
    for (const std::string role : {"primary", "secondary"}) {
        const std::filesystem::path file = settings / (role + ".toml");
        if (!std::filesystem::exists(file, error)) continue;
        const std::string name = value_in(file, "instance");
        names.insert(name.empty() ? role : name);
        // Only setup's names are known here.
        if (!name.empty() && name != role) continue;
        if (role == "secondary") names.insert("primary");
        if (value_in(file, "expect-secondary") == "yes") names.insert("secondary");
    }
    return names;
}

void add_heartbeats(const Connection& connection, const std::vector<ProtectorProbe>& responding, SigningInstances& found) {
    protection::CallOptions options{.timeout = kInstancesTimeout};
    std::set<std::string> just_started;
    for (const ProtectorProbe& probe : responding) {
        options.members.push_back(probe.member);
        if (!probe.answer->tenure.holder.empty()) found.silent.insert(probe.answer->tenure.holder);
        if (std::chrono::seconds{probe.answer->uptime_seconds} < kInstancesTimeout) just_started.insert(probe.member);
    }
    const HeardInstances heard = ask_all(connection.cluster, connection.tls, protection::heard_instances_call(), options);
    std::size_t listening = 0;
    for (const auto& reply : heard) {
        if (reply.ok && !just_started.contains(reply.member)) ++listening;
        for (const protection::Heard& one : reply.value)
            (is_running(one) ? found.standby : found.silent).insert(one.beat.instance);
    }
    for (const std::string& name : found.standby) found.silent.erase(name);
    // The protectors remember it after a growth. During one, the primary stands for that machine.
    found.silent.erase(healthcheck::kTemporaryStandby);
    found.on_duty = instance_on_duty(heard);
    found.standby.erase(found.on_duty);
    if (connection.cluster.mode == protection::Mode::kShared) {
        found.unknown = "signers do not report to the protectors of a shared cluster";
    } else if (found.on_duty.empty() && listening < enough_for_history(connection.cluster)) {
        found.unknown = just_started.empty() ? "too few protectors respond" : "a protector has only just started";
    }
}

// A halt is certain only at so many protectors that every quorum includes one of them.
bool are_halted(const Connection& connection, const std::vector<ProtectorProbe>& responding, const KeySelection& selection) {
    const std::vector<PublicKey> keys =
        selection ? *selection : keystore_keys_of(connection.cluster_file, connection.run_data_dir);
    std::size_t refusing = 0;
    for (const ProtectorProbe& probe : responding) {
        const Halts halts = query_halts(connection, {.timeout = kInstancesTimeout, .members = {probe.member}});
        const auto is_halted = [&](const PublicKey& key) { return halts.validators.contains(key) || halts.records.halts(key); };
        const bool covers_known = !halts.validators.empty() && halts.validators.size() >= probe.answer->validators;
        if ((selection ? !keys.empty() : covers_known) && std::ranges::all_of(keys, is_halted)) ++refusing;
    }
    return refusing >= enough_for_history(connection.cluster);
}

}  // namespace

std::string instance_on_duty(const HeardInstances& heard) {
    std::map<std::uint64_t, std::string> by_generation;
    for (const auto& reply : heard) {
        for (const protection::Heard& one : reply.value) {
            if (is_running(one) && one.beat.on_duty) by_generation[one.beat.generation] = one.beat.instance;
        }
    }
    return by_generation.empty() ? "" : by_generation.rbegin()->second;
}

SigningInstances find_signing_instances(const Connection& connection, const KeySelection& keys) {
    SigningInstances found{.silent = configured_instances(connection), .of_all_keys = !keys};
    std::vector<ProtectorProbe> responding = probe_protectors(connection.cluster, connection.tls, kInstancesTimeout);
    std::erase_if(responding, [](const ProtectorProbe& probe) { return !probe.answer; });
    if (responding.empty()) {
        found.unknown = "no protector responds";
        return found;
    }
    add_heartbeats(connection, responding, found);
    found.halted = are_halted(connection, responding, keys);
    return found;
}

SigningInstances find_signing_instances(const std::string& cluster_file, const std::string& operator_name) {
    Connection connection;
    connection.reads_only_status = true;
    OptionSet set{"holdfast", "", ""};
    connection.declare_identity(set, Identity::Need::kCluster);
    Words words{"--cluster", cluster_file};
    if (!operator_name.empty()) words.insert(words.end(), {"--operator", operator_name});
    const OptionSet::Outcome outcome = set.parse(words);
    if (const auto* problems = std::get_if<Problems>(&outcome)) return {.unknown = problems->front()};
    return find_signing_instances(connection);
}

std::string describe(const SigningInstances& instances) {
    if (instances.halted) {
        return instances.of_all_keys ? "No instance can sign: the protectors have halted all keys that they know.\n"
                                     : "No instance can sign with these keys: the protectors have halted them.\n";
    }
    std::string text;
    if (!instances.unknown.empty()) text += "It is UNKNOWN which instances are signing: " + instances.unknown + ".\n";
    if (!instances.on_duty.empty()) text += "The instance `" + instances.on_duty + "` is ON DUTY, and can still sign.\n";
    for (const std::string& name : instances.standby) text += "The instance `" + name + "` is running, and can take over.\n";
    for (const std::string& name : instances.silent) {
        text += "The instance `" + name + "` " +
                (instances.unknown.empty() ? "is stopped, starting or unreachable. It can sign again when it returns.\n"
                                           : "can sign whenever it runs and reaches its protectors.\n");
    }
    if (text.empty()) text = "No instance is running, but any that has the keys can sign when it starts.\n";
    return text +
           "Before another client gets the keys, stop them with `holdfast keys delete`, or they can be slashed; see\n"
           "docs/operate/leave.md.\n";
}

void warn_unless_halted(const SigningInstances& instances) {
    if (instances.halted) return;
    std::string text = describe(instances);
    text.pop_back();
    print_warning("the keys are NOT stopped.\n" + text);
}

void write_signing(JsonWriter& json, const SigningInstances& instances) {
    const auto write_name = [&json](const std::string& name) { json.value(name); };
    const auto unless_empty = [](const std::string& text) { return text.empty() ? std::nullopt : std::optional{text}; };
    json.object("signing", [&] {
        json.member("halted", instances.halted);
        json.member("on_duty", unless_empty(instances.on_duty));
        json.list("standby", instances.standby, write_name);
        json.list("silent", instances.silent, write_name);
        json.member("unknown", unless_empty(instances.unknown));
    });
}

}  // namespace holdfast::cli
