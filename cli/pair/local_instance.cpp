#include "cli/pair/local_instance.hpp"

#include <algorithm>
#include <utility>

#include "cli/pair/instance_client.hpp"
#include "cli/pair/served_entry.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/shell_word.hpp"
#include "cli/unfinished_setup.hpp"
#include "healthcheck/routes.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/program.hpp"
#include "shared/base/release.hpp"
#include "shared/protection/cluster.hpp"

namespace holdfast::cli {

namespace {

constexpr Duration kReadLimit = std::chrono::seconds{30};

// Before step 1, the machine signs alone, and the others later copy its records, keys and settings.
bool is_changing_cluster(const Layout& layout) {
    const Result<OptionValues> protector = read_options_file(layout.file_of("protector").string());
    const auto loaded = protection::load_cluster(protector ? option_text(protector.value(), "cluster") : "");
    const auto* cluster = std::get_if<protection::Cluster>(&loaded);
    std::error_code error;
    return cluster == nullptr || cluster->members.size() > 1 || std::filesystem::exists(rollback_export(layout), error);
}

std::string configured_socket(const OptionValues& options, const std::string& role, const std::string& folder) {
    if (std::string socket = option_text(options, "control-socket"); !socket.empty()) return socket;
    const std::string name = option_text(options, "instance");
    return folder + "/" + (name.empty() ? role : name) + ".sock";
}

Result<LocalInstance> ask_instance_at(const std::filesystem::path& socket) {
    LocalInstance instance{.address = socket_address(socket.string()), .has_file = false};
    HOLDFAST_TRY(const std::string body, InstanceClient{instance.address}.get("/v1/options", kReadLimit));
    HOLDFAST_TRY(const Json::Value document, parse_object(body));
    instance.part = text_in(document, "role");
    const Json::Value& options = part(document, "options");
    for (auto option = options.begin(); option != options.end(); ++option) {
        OptionValue& value = instance.options[option.name()];
        if (!option->isArray()) value = OptionValue::text(text_of(*option));
        if (option->isArray()) value.form = OptionValue::Form::kList;
        for (const Json::Value& item : items(*option)) value.items.push_back(text_of(item));
    }
    instance.options = with_stored_nodes(std::move(instance.options));
    return instance;
}

// A command for another installation must not reach this machine's instance.
bool belongs_to(const LocalInstance& instance, const std::filesystem::path& settings) {
    std::error_code error;
    if (settings == Layout{}.settings() && !std::filesystem::exists(Layout{}.cluster_file(), error)) return true;
    const std::filesystem::path cluster = option_text(instance.options, "cluster");
    return std::filesystem::equivalent(cluster.parent_path(), settings.empty() ? "." : settings, error);
}

}  // namespace

Result<LocalInstance> LocalInstance::find(const std::filesystem::path& settings, bool changes_only_settings) {
    std::error_code error;
    if (std::filesystem::exists(settings / kLastClusterFile, error)) {
        const Layout layout = layout_of_settings(settings);
        if (changes_only_settings ? protection::has_temporary_standby(settings) : is_changing_cluster(layout)) {
            return failure(ErrorCode::kRefused,
                           "`holdfast setup grow` is in progress; finish it first. If it was interrupted, resume it with " +
                               resume_growth_command(layout));
        }
    }
    for (const char* role : {"primary", "secondary"}) {
        const std::filesystem::path file = settings / (std::string{role} + ".toml");
        if (!std::filesystem::exists(file, error)) continue;
        HOLDFAST_TRY(OptionValues values, read_instance_options(file));
        const std::string socket = configured_socket(values, role, run_folder());
        return LocalInstance{role, std::move(values), socket_address(socket)};
    }
    return failure(ErrorCode::kNotFound, "there is no primary.toml or secondary.toml in " + settings.string() +
                                             "; run this on the machine of an instance");
}

Result<LocalInstance> LocalInstance::locate(const std::filesystem::path& settings, bool changes_only_settings) {
    Result<LocalInstance> configured = find(settings, changes_only_settings);
    if (configured || configured.error().code != ErrorCode::kNotFound) return configured;
    std::vector<LocalInstance> running;
    std::error_code error;
    for (const std::filesystem::directory_entry& entry : std::filesystem::directory_iterator{run_folder(), error}) {
        if (entry.path().extension() != ".sock") continue;
        Result<LocalInstance> instance = ask_instance_at(entry.path());
        if (instance && belongs_to(instance.value(), settings)) running.push_back(std::move(instance).value());
    }
    if (running.size() == 1) return std::move(running.front());
    return failure(ErrorCode::kNotFound, "there is no primary.toml or secondary.toml in " + settings.string() + ", and " +
                                             (running.empty() ? "no instance responds" : "several instances respond") + " in " +
                                             run_folder() + "; run this on the machine or in the container of an instance");
}

Result<Json::Value> LocalInstance::call(const std::string& method, const std::string& path, std::string body) const {
    constexpr Duration kChangeLimit = std::chrono::minutes{5};
    InstanceClient client{address};
    const Result<std::string> response = client.call(method, path, std::move(body), kChangeLimit);
    if (response) return parse_object(response.value());
    if (response.error().code != ErrorCode::kNotFound) return response.error();
    return failure(ErrorCode::kRefused, describe_unsupported_release("the running " + part));
}

Result<std::vector<duties::RegistryEntry>> LocalInstance::entries() const {
    InstanceClient client{address};
    std::vector<duties::RegistryEntry> all;
    for (std::string query;;) {
        HOLDFAST_TRY(const std::string body, client.get(std::string{healthcheck::route::kRegistry.path} + query, kReadLimit));
        HOLDFAST_TRY(const Json::Value listed, parse_object(body));
        if (items(listed["validators"]).empty()) return all;
        for (const Json::Value& entry : listed["validators"]) {
            HOLDFAST_TRY(all.emplace_back(), read_served_entry(entry));
            query = "?after=" + text_in(entry, "pubkey");
        }
    }
}

Result<std::set<PublicKey>> LocalInstance::enabled_keys() const {
    HOLDFAST_TRY(const std::vector<duties::RegistryEntry> all, entries());
    std::set<PublicKey> keys;
    for (const duties::RegistryEntry& entry : all) {
        if (entry.key && entry.status == duties::KeyStatus::kEnabled) keys.insert(*entry.key);
    }
    return keys;
}

std::string LocalInstance::unconfirmed(const Json::Value& response) const {
    const Json::Value& partners = holdfast::part(response, "confirmed");
    const std::string expected = option_text(options, "expect-secondary");
    if (expected != "no" && bool_in(response, "awaits_pairing")) {
        return "the instances are not paired, so the other one would use its previous keys and settings after a takeover. Run "
               "`holdfast keys pair` on each machine, and the command that it prints on the other";
    }
    const bool none_confirmed =
        std::none_of(partners.begin(), partners.end(), [](const Json::Value& one) { return one == true; });
    const bool in_pair = part == "secondary" || expected == "yes" || (expected != "no" && !partners.empty());
    if (!in_pair || !none_confirmed || bool_in(response, "at_protectors")) return {};
    return "the other instance has not confirmed the change. It gets it when both are running and in contact; until then, it "
           "would use its previous keys and settings after a takeover. See `holdfast status` on its machine";
}

std::string LocalInstance::confirmed(const Json::Value& response) {
    std::string names = "this instance";
    const Json::Value& partners = holdfast::part(response, "confirmed");
    for (auto partner = partners.begin(); partner != partners.end(); ++partner) {
        if (*partner == true) names += " and " + partner.name();
    }
    const bool waits = bool_in(response, "at_protectors") && names == "this instance";
    return waits ? names + ", and at the protectors for the other instance" : names;
}

std::string leaving_during_growth(const std::filesystem::path& settings) {
    // cluster.toml may still describe the cluster that the protector has left.
    const Result<OptionValues> protector = read_options_file((settings / "protector.toml").string());
    std::string cluster = protector ? option_text(protector.value(), "cluster") : "";
    if (cluster.empty()) cluster = (settings / "cluster.toml").string();
    return "Stopping the primary may NOT stop the keys: the growth's second instance (holdfast-secondary on this machine) or "
           "the new secondary can sign with them. To use them in another client without finishing, first run `holdfast "
           "protection halt KEY... --cluster " +
           shell_word(cluster) + "`, and then `holdfast protection export FILE` with the same option";
}

void act_as_instance(Identity& identity, const std::filesystem::path& folder) {
    const Result<LocalInstance> instance = LocalInstance::locate(folder);
    if (!instance) return;
    const OptionValues& options = instance.value().options;
    identity.acts_as_instance = true;
    identity.person = options.contains("instance") ? option_text(options, "instance") : instance.value().part;
    identity.ca = option_text(options, "ca");
    identity.certificate = option_text(options, "certificate");
    identity.key = option_text(options, "key");
}

InstanceAddress socket_address(const std::string& path) { return {path, "http://localhost", path, {}}; }

Result<InstanceStatus> local_status(const Layout& layout, const std::string& part) {
    std::string socket = layout.socket_of(part).string();
    // An instance that setup has not configured may have another name.
    if (std::error_code error; !std::filesystem::exists(socket, error)) {
        const Result<OptionValues> options = read_options_file(layout.file_of(part).string());
        if (options) socket = configured_socket(options.value(), part, layout.run().string());
    }
    return fetch_status(socket_address(socket));
}

Result<InstanceStatus> fetch_status(const InstanceAddress& address) {
    InstanceClient client{address};
    HOLDFAST_TRY(const std::string body, client.get("/status", std::chrono::seconds{5}));
    return parse_status(body);
}

}  // namespace holdfast::cli
