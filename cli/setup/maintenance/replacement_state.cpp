#include "cli/setup/maintenance/replacement_state.hpp"

#include <array>
#include <cstdint>
#include <optional>

#include "cli/ask.hpp"
#include "cli/command.hpp"
#include "cli/pair/instance_client.hpp"
#include "cli/setup/inputs/rocket_pool.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/first_sources.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "cli/setup/maintenance/machine_address.hpp"
#include "cli/setup/one_machine.hpp"
#include "healthcheck/routes.hpp"
#include "shared/base/file.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/program.hpp"
#include "shared/duties/registry/settings_source.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/keymanager/followed_sources.hpp"
#include "shared/signing/keymanager/key_files.hpp"
#include "shared/signing/remote/key_list.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

constexpr const char* kPackedRegistry = "book.json";
constexpr const char* kPackedSources = "followed.toml";
constexpr std::array<const char*, 2> kFollowedOptions{"proposer-settings", "fee-recipient-file"};

std::string packed_content_name(const std::string& option) { return "followed-" + option; }

std::string other_instance_of(const std::string& instance) {
    return instance == kFirstInstance ? kSecondInstance : kFirstInstance;
}

// The rest of a path in a machine's configuration folder; empty for any other source.
fs::path path_in_settings(const std::string& source) {
    constexpr std::string_view kFolder = "/etc/holdfast/";
    const std::string normal = fs::path{source}.lexically_normal().string();
    const std::size_t at = normal.rfind(kFolder);
    return duties::is_url(source) || at == std::string::npos ? fs::path{} : fs::path{normal.substr(at + kFolder.size())};
}

bool is_copy_by_setup(const std::string& source) { return path_in_settings(source).parent_path() == "files"; }

bool is_readable_source(const std::string& source) {
    return !duties::is_url(source) && read_file(source, duties::kSettingsSourceBytesMax);
}

// The rows keep their stamps, so every later change supersedes them. Added keys come only with their keystores.
keymanager::KeyRegistry copy_stored_settings(const keymanager::KeyRegistry& stored, const std::string& instance) {
    keymanager::KeyRegistry registry{instance};
    const keymanager::KeyRegistry::ChangeSet rows = stored.since(0, {}, SIZE_MAX);
    for (const auto& [key, row] : rows.keys) {
        if (row.state == keymanager::KeyState::kGone) registry.merge(key, row, {});
    }
    for (const auto& [key, row] : rows.choices) registry.merge(key, row, {});
    for (const keymanager::SourceRow& row : rows.sources) registry.merge(row, {});
    registry.merge(stored.alarms());
    return registry;
}

std::string source_in(const keymanager::FollowedSources& sources, const std::string& option) {
    const auto found = sources.find(option);
    return found == sources.end() ? "" : found->second;
}

// Returns the notes. `packed`: the new instance's registry.
std::string add_followed_sources(const LocalInstance& survivor, const fs::path& store, keymanager::KeyRegistry& packed,
                                 SetupBundle& bundle) {
    const std::string& name = bundle.plan.instance;
    const std::optional<keymanager::PairSources> known = keymanager::load_pair_sources(store, name);
    const keymanager::PairSources last = known.value_or(keymanager::PairSources{});
    const keymanager::FollowedSources own = keymanager::followed_sources(option_text(survivor.options, "proposer-settings"),
                                                                         option_text(survivor.options, "fee-recipient-file"));
    OptionValues followed;
    std::string notes;
    for (const char* option : kFollowedOptions) {
        const std::string ours = option_text(survivor.options, option);
        const std::string in_use =
            is_readable_source(ours) ? ours : duties::last_good_path(option_text(survivor.options, "data-dir"), ours);
        const keymanager::SourceRow* published = packed.find_source(option, name);
        const bool has_published = published != nullptr && published->state == keymanager::SourceRow::State::kFollowed;
        const Result<std::string> content =
            has_published ? Result<std::string>{*published->text} : read_file(in_use, duties::kSettingsSourceBytesMax);
        // An edit of the survivor's option since their last contact is the later instruction.
        const std::string lost = source_in(own, option) == source_in(last.own, option) ? source_in(last.partner, option) : "";
        if (!lost.empty() && (has_published || !is_copy_by_setup(lost))) {
            followed.emplace(option, OptionValue::text(lost));
            bundle.options.erase(option);
            if (content) bundle.more_files.emplace(packed_content_name(option), content.value());
            notes.append("The new ").append(name).append(" follows ").append(duties::shown_source(lost));
            notes.append(" as `").append(option).append("`, like the old one.\n");
        } else if (add_first_source(survivor.options, survivor.part, option, packed)) {
            bundle.options.erase(option);
            if (known) continue;
            notes.append("Warning: the new ").append(name).append(" gets `").append(option).append("` from ").append(ours);
            notes.append(". If the old one followed a file that changes, such as Rocket Pool's, set that option in the new ");
            notes.append(name).append(".toml and restart it.\n");
        } else if (!ours.empty() && !duties::is_url(ours)) {
            if (content) bundle.options.insert_or_assign(option, OptionValue::text(in_use));
            if (!lost.empty()) continue;
            notes.append("Warning: the new ").append(name).append(" gets only a copy of ").append(ours);
            notes.append(". If the old one followed a file that changes, such as Rocket Pool's, set `").append(option);
            notes.append("` in the new ").append(name).append(".toml and restart it.\n");
        }
    }
    if (const std::string file = source_in(last.partner, keymanager::kFollowedInKeyFolder); !file.empty()) {
        notes += "Warning: the old " + name + " followed " + file +
                 " in its key folder. The new one gets only the current address; see \"Rocket Pool\" in "
                 "docs/integrate/staking-pools.md.\n";
    }
    if (!followed.empty()) bundle.more_files.emplace(kPackedSources, render_options(followed));
    return notes.empty() ? notes : "\n" + notes;
}

// The survivor's own file is not in use if it has given way to the lost instance's list.
void replace_outdated_key_list(const keymanager::KeyRegistry& stored, SetupBundle& bundle) {
    const keymanager::SourceRow* received = stored.received_source(signing::kKeyListOption);
    if (received == nullptr || !stored.has_dropped_copy(signing::kKeyListOption)) return;
    bundle.more_files[path_in_settings(option_text(bundle.options, signing::kKeyListOption)).string()] = *received->text;
}

// Returns the value for the option. `content`: the survivor's, if it had any.
Result<std::string> follow_source(const Layout& layout, const std::string& instance, const std::string& option,
                                  std::string source, const Result<std::string>& content) {
    // The operator's own file in the configuration folder was lost with that folder.
    if (const fs::path inside = path_in_settings(source); !inside.empty()) {
        source = (layout.settings() / inside).string();
        if (content) {
            HOLDFAST_TRY(make_folder_at(fs::path{source}.parent_path(), Access::kPublic));
            HOLDFAST_TRY(write_new_file(source, content.value(), Access::kPrivate));
            HOLDFAST_TRY(layout.is_system() ? change_owner(source, kInstanceUser) : success());
        }
    }
    if (content) {
        HOLDFAST_TRY(write_private_file(duties::last_good_path(layout.data_of(instance).string(), source), content.value()));
    }
    if (duties::is_url(source)) return source;
    if (!is_readable_source(source)) {
        const std::string missing =
            "the old " + instance + " followed " + source + " as `" + option + "`, which is missing here";
        if (!content) return failure(ErrorCode::kNotFound, missing + ". Create that file, and repeat this command");
        print_warning(missing + ". Until you create it and restart the " + instance + ", the " + other_instance_of(instance) +
                      "'s version from the archive applies, and `holdfast check` fails");
    }
    HOLDFAST_TRY(allow_instances_to_read(layout, option, source));
    return source;
}

bool lacks_first_sync(const Layout& layout, const fs::path& bundle, const std::string& instance) {
    if (std::error_code error; !fs::exists(bundle / kPackedRegistry, error)) return false;
    const auto registry = keymanager::KeyFiles{layout.data_of(instance) / keymanager::kStoreFolder}.load_registry(instance);
    return registry && registry.value().partners().empty();
}

Result<std::string> survivor_url(const fs::path& cluster_file, const MachinePlan& plan) {
    HOLDFAST_TRY(const protection::Cluster cluster, read_cluster_file(cluster_file));
    HOLDFAST_TRY(const SetupBundle machine, find_machine(cluster, other_instance_of(plan.instance)));
    return https_url(machine.host, net::port_of("https://" + plan.control_listen));
}

// The request uses the admin certificate, because the archive's other certificates shut out the old machine once they are seen.
// False if the survivor does not respond, or runs a release without that route.
bool survivor_refuses(const fs::path& bundle, const MachinePlan& plan, const keymanager::PairingKey& key) {
    const auto file = [&](const std::string& name) { return (bundle / "cluster" / plan.operator_name / name).string(); };
    const Result<std::string> url = survivor_url(bundle / "cluster" / plan.protector / "cluster.toml", plan);
    if (!url) return false;
    const net::TlsFiles files{file("ca.pem"), file(plan.operator_name + ".pem"), file(plan.operator_name + ".key")};
    InstanceClient survivor{{url.value(), url.value(), {}, files}};
    const Result<std::string> response =
        survivor.get(std::string{healthcheck::route::kPairing.path} + "?key=" + key.public_key(), std::chrono::seconds{5});
    if (!response) return false;
    const Result<Json::Value> object = parse_object(response.value());
    return object && object.value()["approved"] == Json::Value{false};
}

}  // namespace

Result<std::string> add_replacement_state(const LocalInstance& survivor, SetupBundle& bundle) {
    const fs::path store = fs::path{option_text(survivor.options, "data-dir")} / keymanager::kStoreFolder;
    HOLDFAST_TRY(const keymanager::KeyRegistry stored, keymanager::KeyFiles{store}.load_registry(""));
    keymanager::KeyRegistry packed = copy_stored_settings(stored, bundle.plan.instance);
    if (const Result<keymanager::PairingKey> key = keymanager::PairingKey::load(store))
        bundle.more_files.emplace(kPackedPartnerKey, key.value().public_key());
    std::string notes = add_followed_sources(survivor, store, packed, bundle);
    replace_outdated_key_list(stored, bundle);
    bundle.more_files[kPackedRegistry] = packed.render();
    return notes;
}

Result<void> install_replacement_state(const Layout& layout, const fs::path& bundle, const std::string& instance,
                                       OptionValues& options) {
    std::error_code error;
    if (!fs::exists(bundle / kPackedRegistry, error)) return success();
    const fs::path store = layout.data_of(instance) / keymanager::kStoreFolder;
    HOLDFAST_TRY(const std::string packed, read_file((bundle / kPackedRegistry).string(), SIZE_MAX));
    HOLDFAST_TRY(const keymanager::KeyRegistry registry, keymanager::KeyRegistry::parse(packed, instance));
    HOLDFAST_TRY(make_folder_at(store.parent_path(), Access::kPrivate));
    HOLDFAST_TRY(keymanager::KeyFiles{store}.save_registry(registry));
    if (!fs::exists(bundle / kPackedSources, error)) return success();
    HOLDFAST_TRY(const OptionValues followed, read_options_file((bundle / kPackedSources).string()));
    for (const char* option : kFollowedOptions) {
        if (!followed.contains(option)) continue;
        const Result<std::string> content = read_file((bundle / packed_content_name(option)).string(), SIZE_MAX);
        HOLDFAST_TRY(std::string source, follow_source(layout, instance, option, option_text(followed, option), content));
        options.insert_or_assign(option, OptionValue::text(std::move(source)));
    }
    return success();
}

Result<void> check_not_cancelled(const Layout& layout, const fs::path& bundle, const MachinePlan& plan, Services& services) {
    if (!lacks_first_sync(layout, bundle, plan.instance)) return success();
    std::error_code error;
    // A configured instance keeps its pairing key, which may be from an earlier archive.
    const bool is_configured = fs::exists(layout.file_of(plan.instance), error);
    const Result<keymanager::PairingKey> key =
        keymanager::PairingKey::load(is_configured ? layout.data_of(plan.instance) / keymanager::kStoreFolder : bundle);
    if (!key || !survivor_refuses(bundle, plan, key.value())) return success();
    if (is_configured && services.starting() != StartMethod::kPrint) {
        HOLDFAST_TRY(services.disable(plan.instance));
    }
    const std::string other = other_instance_of(plan.instance);
    std::string message = "the " + other + " does not approve this " + plan.instance +
                          "'s pairing key, because the replacement was cancelled or a later one has finished. ";
    if (is_configured || fs::exists(layout.database(), error)) {
        message += "The " + plan.instance + " must not run. Stop the services here, and move " + layout.settings().string() +
                   " and " + layout.data_of("").string() + " away. Then";
    } else {
        message += "Nothing was changed. To replace the " + plan.instance + " after all,";
    }
    return failure(ErrorCode::kRefused, message + " run `sudo holdfast setup replace " + plan.instance + "` on the " + other +
                                            "'s machine, and install the new archive");
}

Result<void> wait_for_survivor(const Layout& layout, const fs::path& bundle, const MachinePlan& plan, const Services& services,
                               Duration limit) {
    if (services.starting() == StartMethod::kPrint || services.runs(plan.instance)) return success();
    if (!lacks_first_sync(layout, bundle, plan.instance)) return success();
    const std::string other = other_instance_of(plan.instance);
    HOLDFAST_TRY(const std::string url, survivor_url(layout.cluster_file(), plan));
    const auto file = [&layout](const std::string& name) { return (layout.settings() / name).string(); };
    InstanceClient survivor{{url, url, {}, {file("ca.pem"), file(plan.instance + ".pem"), file(plan.instance + ".key")}}};
    const std::string problem = "the " + other + " does not respond at " + url +
                                ", and may have newer keys and fee recipients than the archive. Start it, and check that port. "
                                "If it is lost too, start the " +
                                plan.instance + " with the archive's settings: " + services.start_instruction(plan.instance);
    const SteadyTime give_up = survivor.clock().steady() + limit;
    for (bool first = true; !survivor.health(std::chrono::seconds{2}); first = false) {
        if (survivor.clock().steady() >= give_up) return failure(ErrorCode::kTimeout, problem + "\nThen repeat this command");
        if (first) print_line("Waiting, because " + problem);
        if (services.runs(plan.instance)) break;
        survivor.sleep(std::chrono::seconds{2});
    }
    return success();
}

Result<void> wait_for_first_sync(const Layout& layout, const fs::path& bundle, const MachinePlan& plan, Duration limit) {
    constexpr Duration kUsualTime = std::chrono::seconds{10};
    const std::string problem = "the instances have not synchronized their keys and settings yet. Check that the " +
                                other_instance_of(plan.instance) +
                                " runs, that the secondary reaches the primary's control port, and what `holdfast status` says";
    for (Duration waited{}; lacks_first_sync(layout, bundle, plan.instance); waited += std::chrono::seconds{1}) {
        if (waited >= limit) return failure(ErrorCode::kTimeout, problem + ". Then repeat this command");
        if (waited == kUsualTime) print_line("Waiting, because " + problem);
        pause_for(std::chrono::seconds{1});
    }
    return success();
}

}  // namespace holdfast::cli
