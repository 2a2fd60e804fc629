#include "cli/setup/inputs/setup_inputs.hpp"

#include <algorithm>
#include <cstdio>
#include <map>
#include <set>

#include "cli/ask.hpp"
#include "cli/chains.hpp"
#include "cli/command.hpp"
#include "cli/exits/exit_chain.hpp"
#include "cli/keys/backup_defaults.hpp"
#include "cli/keys/deposit_data.hpp"
#include "cli/keys/installed_keys.hpp"
#include "cli/keys/key_source.hpp"
#include "cli/new_address.hpp"
#include "cli/protection/history.hpp"
#include "cli/setup/alarms/alarm_options.hpp"
#include "cli/setup/check/other_clients.hpp"
#include "cli/setup/inputs/node_threshold.hpp"
#include "cli/setup/inputs/rocket_pool.hpp"
#include "cli/setup/inputs/setup_differences.hpp"
#include "cli/setup/key_transfer.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/typed_path.hpp"
#include "shared/base/output.hpp"
#include "shared/base/text.hpp"
#include "shared/duties/registry/proposer_settings.hpp"
#include "shared/ethereum/unsafe_address.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/folder_use.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

constexpr Duration kNodeLimit = std::chrono::seconds{5};
constexpr Duration kLookupLimit = std::chrono::seconds{30};

Error invalid_input(std::string message) { return failure(ErrorCode::kInvalidArgument, std::move(message)); }

std::string count_of(std::size_t count, const char* what) {
    return std::to_string(count) + " " + what + (count == 1 ? "" : "s");
}

std::string describe_node(const ProbedNode& node) {
    if (!node.responds()) return "no response: " + node.problem;
    std::string text = node.version + ", head slot " + to_string(node.sync.head_slot);
    if (node.sync.is_optimistic) return text + ", its execution client is behind";
    return text + (node.sync.is_syncing ? ", still syncing" : ", synced");
}

// Continues the line that counts the keys.
std::string describe_deposits(const std::vector<std::string>& urls, const std::set<PublicKey>& keys) {
    const std::optional<std::set<PublicKey>> queued = query_deposits(urls, keys, kLookupLimit);
    if (!queued)
        return ", " + std::to_string(keys.size()) + " unknown, because no synced beacon node returned the deposit queue";
    std::string text = queued->empty() ? "" : ", " + std::to_string(queued->size()) + " with a queued deposit";
    if (keys.size() > queued->size())
        text += ", " + std::to_string(keys.size() - queued->size()) + " with no deposit on this network";
    return text;
}

bool is_folder_with_files(const fs::path& folder) {
    std::error_code error;
    return fs::is_directory(folder, error) && !fs::is_empty(folder, error) && !error;
}

std::vector<std::string> parts_of(const std::string& list) {
    std::vector<std::string> parts;
    for (std::size_t from = 0; from <= list.size();) {
        const std::size_t to = std::min(list.find_first_of(", ", from), list.size());
        if (to > from) parts.push_back(list.substr(from, to - from));
        from = to + 1;
    }
    return parts;
}

Result<std::vector<std::uint16_t>> ports_of(const std::vector<std::string>& texts) {
    std::vector<std::uint16_t> ports;
    for (const std::string& text : texts) {
        const auto number = parse_decimal(text);
        if (!number || number.value() == 0 || number.value() > 65'535) return invalid_input("'" + text + "' is not a port");
        ports.push_back(static_cast<std::uint16_t>(number.value()));
    }
    return ports.empty() ? default_node_ports() : ports;
}

}  // namespace

void SetupFlags::declare(OptionSet& set) {
    set.list({.name = "beacon-nodes",
              .value = "URL,URL",
              .help = "beacon nodes of any consensus client",
              .standard = "those found on this machine"},
             beacon_nodes);
    declare_threshold(set, threshold);
    set.list({.name = "node-ports",
              .value = "PORT,PORT",
              .help = "ports on this machine that are probed for beacon nodes",
              .standard = "the default client ports: 5052, 5051, 3500, 9596"},
             node_ports);
    set.text({.name = "keystores", .value = "DIR", .help = "key folder of any validator client or deposit tool"},
             keys.keystores);
    set.text({.name = "passwords",
              .value = "DIR",
              .help = "folder of password files: NAME.txt for NAME.json, or files named after the public keys",
              .standard = "the client's usual location"},
             keys.passwords);
    set.text({.name = "password-file", .value = "FILE", .help = "one password for all keystores"}, keys.password_file);
    signers.declare(set);
    set.text({.name = "fee-recipient",
              .value = "ADDRESS",
              .help = "address that receives your block fees; `none` leaves it to the beacon nodes"},
             fee_recipient);
    declare_allow_unsafe_address(set, allow_unsafe_address);
    set.text({.name = "slashing-protection-file",
              .value = "FILE",
              .help = "slashing-protection file (EIP-3076) of your previous client; `none` if the keys have never signed"},
             history);
    set.former_name("history", "slashing-protection-file");
    set.toggle({.name = "new-validators",
                .help = "confirm that keys missing from the slashing-protection file have never signed",
                .in_file = false},
               new_validators);
    set.toggle({.name = "builder", .help = "accept builders' blocks; until the Gloas fork, these come from MEV-Boost"},
               builders.enabled);
    set.list({.name = "builder-urls",
              .value = "URL,URL",
              .help = "with --builder, builders that the beacon nodes query for bids from Gloas on; `none` uses only the bids "
                      "of the p2p network",
              .standard = "not set"},
             builders.urls);
    alarm_urls.declare(set);
    set.toggle({.name = keymanager::kExternalMonitoringOption,
                .help = "other monitoring alerts you, so do not ask for alarms or warn that they are missing"},
               external_monitoring);
    set.check_with([this](Problems& problems) {
        keys.check(problems);
        if (const auto urls = signing::parse_builder_urls(builders.urls); !urls)
            problems.push_back("builder-urls: " + urls.error().message);
        if (!builders.urls.empty() && !builders.enabled) problems.emplace_back("builder-urls: has no effect without --builder");
        if (const auto ports = ports_of(node_ports); !ports) problems.push_back("node-ports: " + ports.error().message);
    });
}

keymanager::AlarmValues SetupFlags::alarms() const {
    keymanager::AlarmValues values = alarm_urls.values();
    if (external_monitoring) values[keymanager::kExternalMonitoringOption] = {"true"};
    return values;
}

void SetupFlags::declare_chain(OptionSet& set) {
    set.text({.name = "chain",
              .value = "NAME",
              .help = chain_names() + "; if given, no beacon node is queried from this machine",
              .standard = "that of the beacon nodes"},
             chain);
    set.check_with([this](Problems& problems) {
        if (!chain.empty() && !find_chain(chain)) problems.push_back("chain: '" + chain + "' is not one of " + chain_names());
    });
}

std::vector<PublicKey> SetupInputs::all_keys() const {
    std::vector<PublicKey> all = keys.loaded.keys;
    all.insert(all.end(), remote_keys.begin(), remote_keys.end());
    return all;
}

Result<duties::ValidatorRegistry> SetupInputs::registry() const {
    OptionValues options = instance_options();
    options.emplace("fee-recipient", OptionValue::text(fee_recipient));
    HOLDFAST_TRY(duties::ProposerOptions general, proposer_options_in(options));
    duties::ValidatorRegistry made;
    made.set_options(std::move(general));
    if (!fee_recipient_file.empty()) made.set_file_address(fee_recipient_file, file_address);
    // The new key folder holds copies, so the old folder's fee recipient files no longer apply.
    made.add_folder_settings({keys.settings.begin(), keys.settings.end()}, keys.disabled);
    return made;
}

OptionValues SetupInputs::instance_options() const {
    OptionValues options = with_alarms(signers.options(), alarms);
    // A slashing usually means that a second client has all the keys.
    options.emplace("on-slashing", OptionValue::text("halt-all"));
    if (!fee_recipient_file.empty()) options.emplace("fee-recipient-file", OptionValue::text(fee_recipient_file));
    if (threshold > 0) options.emplace(kThresholdOption, threshold_value(threshold));
    if (builders.enabled) options.emplace("builder", OptionValue::enabled());
    if (!builders.urls.empty()) options.emplace("builder-urls", OptionValue{OptionValue::Form::kList, builders.urls});
    if (allow_unsafe_address) options.emplace(ethereum::kAllowUnsafeAddressOption, OptionValue::enabled());
    for (const char* name : {"gas-limit", "gas-limit-source", "graffiti", "builder-boost-factor"}) {
        if (const auto found = backup_defaults.find(name); found != backup_defaults.end()) options.insert(*found);
    }
    return options;
}

InputCollector::InputCollector(const SetupFlags& flags, const Layout& layout, Prompter& prompter)
    : flags_{flags}, layout_{layout}, prompter_{prompter} {}

Result<SetupInputs> InputCollector::collect() {
    inputs_.alarms = flags_.alarms();
    HOLDFAST_TRY(collect_nodes());
    HOLDFAST_TRY(collect_keys());
    HOLDFAST_TRY(confirm_network());
    collect_signers();
    if (problems_.empty()) problems_ = find_conflicts_with_earlier_run(inputs_, layout_);
    print_validators();
    check_folder_addresses();
    HOLDFAST_TRY(collect_fee_recipient());
    HOLDFAST_TRY(collect_history());
    if (!problems_.empty()) return invalid_input("options are missing or invalid; nothing was written");
    BuilderChoice builders = flags_.builders;
    builders.enabled = builders.enabled || option_text(inputs_.backup_defaults, "builder") == "true";
    if (builders.enabled && builders.urls.empty()) builders.urls = option_list(inputs_.backup_defaults, "builder-urls");
    HOLDFAST_TRY(inputs_.builders,
                 choose_builders(std::move(builders), gloas_time(inputs_.chain, gloas_epoch_), wall_now(), prompter_));
    HOLDFAST_TRY(const duties::ValidatorRegistry registry, inputs_.registry());
    print_builder(registry);
    print_fee_recipients(registry);
    HOLDFAST_TRY(refuse_beside(find_other_clients(layout_, inputs_.all_keys(), {inputs_.key_origin})));
    return std::move(inputs_);
}

Result<void> InputCollector::resolve_input(const char* option, const std::string& given, const std::string& question,
                                           const std::string& default_value, const std::string& missing,
                                           const std::function<Result<void>(const std::string&)>& accept_input) {
    if (given.empty() && prompter_.possible()) {
        HOLDFAST_TRY(prompter_.ask(question, default_value, accept_input));
        return success();
    }
    if (given.empty()) {
        problems_.push_back(std::string{option} + ": " + missing);
    } else if (const auto accepted = accept_input(given); !accepted) {
        problems_.push_back(std::string{option} + ": " + accepted.error().message);
    }
    return success();
}

Result<void> InputCollector::collect_nodes() {
    if (const auto chain = find_chain(flags_.chain)) {
        inputs_.chain = *chain;
        inputs_.beacon_nodes = flags_.beacon_nodes;
        return success();
    }
    const auto accept_urls = [this](const std::string& list) -> Result<void> {
        const std::vector<std::string> urls = parts_of(list);
        for (const std::string& url : urls) {
            HOLDFAST_TRY(net::check_url(url));
        }
        return accept_nodes(probe_nodes(urls, kNodeLimit));
    };
    std::string named;
    for (const std::string& url : flags_.beacon_nodes) named += (named.empty() ? "" : ",") + url;
    std::string ports;
    if (named.empty()) {
        HOLDFAST_TRY(const std::vector<std::uint16_t> wanted, ports_of(flags_.node_ports));
        for (const std::uint16_t port : wanted) ports += (ports.empty() ? "" : ", ") + std::to_string(port);
        const std::vector<ProbedNode> found = find_local_nodes(wanted, kNodeLimit);
        if (!found.empty()) {
            if (const auto accepted = accept_nodes(found); !accepted)
                problems_.push_back("beacon-nodes: " + accepted.error().message);
            return success();
        }
        if (prompter_.possible()) print_line("No beacon node responds on this machine (ports " + ports + ").");
    }
    return resolve_input(
        "beacon-nodes", named, "Beacon node URLs (http://ADDRESS:PORT), separated by commas", "",
        "no beacon node responds on this machine (ports " + ports + "); start one, or give its URL with --beacon-nodes",
        accept_urls);
}

Result<void> InputCollector::accept_nodes(const std::vector<ProbedNode>& nodes) {
    print_line("Beacon nodes");
    const ProbedNode* first = nullptr;
    for (const ProbedNode& node : nodes) {
        print_line("  " + net::redact(node.url) + "  " + describe_node(node));
        if (!node.responds()) continue;
        if (first == nullptr) first = &node;
        if (node.chain->genesis_validators_root == first->chain->genesis_validators_root) continue;
        return invalid_input("the beacon nodes are on different chains: " + net::redact(first->url) + " on " +
                             describe_chain(first->chain->genesis_validators_root) + " and " + net::redact(node.url) + " on " +
                             describe_chain(node.chain->genesis_validators_root) +
                             "; give only nodes of one chain with --beacon-nodes");
    }
    if (first == nullptr) return invalid_input("none of the beacon nodes responds");
    print_line("Chain: " + describe_chain(first->chain->genesis_validators_root));
    inputs_.chain = *first->chain;
    queried_node_ = first->url;
    genesis_fork_version_ = first->genesis_fork_version;
    gloas_epoch_ = first->gloas_epoch;
    inputs_.beacon_nodes.clear();
    // A responding node goes first, because one-off queries use the first node.
    inputs_.beacon_nodes.push_back(first->url);
    for (const ProbedNode& node : nodes) {
        if (&node != first) inputs_.beacon_nodes.push_back(node.url);
        if (node.responds() && !node.sync.is_syncing && !node.sync.is_optimistic) synced_nodes_.push_back(node.url);
    }
    return success();
}

Result<void> InputCollector::collect_keys() {
    // Keys installed by an earlier run.
    const std::string own = layout_.keystores().string();
    if (!flags_.signers.urls.empty() && flags_.keys.keystores.empty() && !is_folder_with_files(own)) return success();
    return resolve_input("keystores", is_folder_with_files(own) && flags_.keys.keystores.empty() ? own : flags_.keys.keystores,
                         "Folder with your keys", "",
                         "is required: the key folder of your previous client or of the deposit tool; or --remote-signer",
                         [this](const std::string& folder) { return accept_keys(typed_path(folder)); });
}

Result<void> InputCollector::accept_keys(const std::string& folder) {
    if (folder.empty()) return invalid_input("enter a folder, such as validator_keys");
    const bool remote = !flags_.signers.urls.empty();
    HOLDFAST_TRY(signing::KeyFolder found,
                 signing::read_key_folder({folder, flags_.keys.passwords, flags_.keys.password_file, {}, remote}));
    HOLDFAST_TRY(signing::check_keys_not_in_use(folder, found.keys));
    HOLDFAST_TRY(inputs_.keys, open_for_transfer(found, prompter_, remote));
    for (const std::string& warning : inputs_.keys.warnings) print_line(abridged(warning));
    inputs_.key_origin = folder;
    HOLDFAST_TRY(inputs_.backup_defaults, read_backup_defaults(folder));
    foreign_deposits_ = foreign_deposit_warning(folder, found, inputs_.keys.loaded.keys,
                                                {inputs_.chain.genesis_validators_root, genesis_fork_version_});
    withdrawal_addresses_ = withdrawal_addresses_of(folder, found, inputs_.keys.loaded.keys);
    inputs_.proposer_config = found.proposer_config;
    if (inputs_.keys.fee_recipient_files.empty()) return success();
    print_line(smartnode_warning(folder));
    const PublicKey some_key = inputs_.keys.fee_recipient_files.begin()->first;
    inputs_.file_address = inputs_.keys.settings.at(some_key).fee_recipient.value_or(Address{});
    inputs_.fee_recipient_file = detach_fee_recipient_file(inputs_.keys);
    return success();
}

Result<void> InputCollector::confirm_network() {
    // Without a chain, a problem has already been recorded.
    if (foreign_deposits_.empty() || inputs_.chain.slots_per_epoch == 0) return success();
    print_line("Warning: " + foreign_deposits_);
    if (!prompter_.possible()) return success();
    HOLDFAST_TRY(const bool agreed, prompter_.agree("Use these keys on this network anyway", false));
    if (agreed) return success();
    return failure(ErrorCode::kCancelled,
                   "nothing was written; give beacon nodes of the deposit's network with --beacon-nodes");
}

void InputCollector::collect_signers() {
    if (flags_.signers.urls.empty()) return;
    inputs_.signers = flags_.signers;
    Result<std::vector<PublicKey>> found = flags_.signers.find_keys();
    if (!found) return problems_.push_back(found.error().message);
    std::set<PublicKey> excluded{inputs_.keys.loaded.keys.begin(), inputs_.keys.loaded.keys.end()};
    excluded.insert(inputs_.keys.disabled.begin(), inputs_.keys.disabled.end());
    inputs_.remote_keys = std::move(found).value();
    std::erase_if(inputs_.remote_keys, [&excluded](const PublicKey& key) { return excluded.contains(key); });
    apply_folder_defaults(inputs_.keys, inputs_.remote_keys);
}

void InputCollector::print_validators() {
    const std::size_t count = inputs_.all_keys().size();
    if (count == 0) return;
    const std::string keys = count_of(count, "key");
    if (queried_node_.empty()) return print_line(keys);
    const auto found = look_up_validators(queried_node_, inputs_.all_keys(), kLookupLimit);
    if (!found) return print_line(keys + "; cannot look them up on the chain: " + found.error().message);
    active_ = static_cast<std::size_t>(std::ranges::count_if(found.value(), &beacon::Validator::attests));
    std::string text = keys + ": " + std::to_string(active_) + " active on the chain";
    if (found.value().size() > active_) text += ", " + std::to_string(found.value().size() - active_) + " pending or exited";
    std::set<PublicKey> without_index;
    for (const PublicKey& key : inputs_.all_keys()) without_index.insert(key);
    for (const beacon::Validator& validator : found.value()) without_index.erase(validator.key);
    if (!without_index.empty()) text += describe_deposits(synced_nodes_, without_index);
    print_line(text);
}

Result<void> InputCollector::collect_fee_recipient() {
    const std::string of_backup = option_text(inputs_.backup_defaults, "fee-recipient");
    const std::string& given = flags_.fee_recipient.empty() && !prompter_.possible() ? of_backup : flags_.fee_recipient;
    return resolve_input("fee-recipient", given, "Fee recipient address, or none", of_backup,
                         "is required: the address that receives your block fees, or `none` to leave it to the beacon nodes",
                         [this](const std::string& text) -> Result<void> {
                             if (text == kNoneValue) return success();
                             HOLDFAST_TRY(const Address address, duties::parse_fee_recipient(text));
                             HOLDFAST_TRY(check_fee_recipients("fee recipient", {address}));
                             inputs_.fee_recipient = text;
                             return success();
                         });
}

Result<void> InputCollector::check_fee_recipients(const std::string& what, const std::set<Address>& addresses) {
    const ethereum::PublicNetwork* network = ethereum::find_public_network(inputs_.chain.genesis_validators_root);
    HOLDFAST_TRY(check_new_addresses(what, addresses, network, flags_.allow_unsafe_address));
    // The instance's option also hides later mistakes, so it is set only if it is needed.
    const auto is_unsafe = [network](const Address& address) {
        return ethereum::find_unsafe_address(address, network).has_value();
    };
    if (flags_.allow_unsafe_address && std::ranges::any_of(addresses, is_unsafe)) inputs_.allow_unsafe_address = true;
    return success();
}

void InputCollector::check_folder_addresses() {
    std::set<Address> fee_recipients = fee_recipients_of(inputs_.keys);
    if (!inputs_.fee_recipient_file.empty()) fee_recipients.insert(inputs_.file_address);
    const Result<void> fees = check_fee_recipients("fee recipient in " + inputs_.key_origin, fee_recipients);
    if (!fees) problems_.push_back(fees.error().message);
    const Result<void> withdrawals =
        check_new_addresses("withdrawal address in the deposit data", withdrawal_addresses_,
                            ethereum::find_public_network(inputs_.chain.genesis_validators_root), flags_.allow_unsafe_address);
    if (!withdrawals) problems_.push_back(withdrawals.error().message);
}

Result<void> InputCollector::collect_history() {
    return resolve_input(
        "slashing-protection-file", flags_.history,
        "Slashing-protection file (EIP-3076) exported by your previous client,\nor none if these keys have never signed", "",
        "is required: the slashing-protection file (EIP-3076) exported by your previous client; or `none` if these "
        "keys have never signed",
        [this](const std::string& file) { return accept_history(typed_path(file)); });
}

Result<void> InputCollector::accept_history(const std::string& file) {
    if (file == kNoneValue) {
        if (active_ > 0)
            print_line(
                "Warning: active validators without slashing-protection data. This is safe only if they have never signed");
        return success();
    }
    if (file.empty()) return invalid_input("enter a file name, or none");
    // Without a chain the file cannot be checked, and a problem has already been recorded.
    if (inputs_.chain.slots_per_epoch == 0) return success();
    HOLDFAST_TRY(const History history, read_history(file, inputs_.chain));
    const std::vector<PublicKey> keys = inputs_.all_keys();
    const auto findings = protection::check_import(keys, history.entries, {}, inputs_.chain, wall_now());
    const Problems future = describe_future(findings);
    if (findings.far_future()) return invalid_input(future.front() + "; give a file without such records");
    for (const std::string& warning : future) print_line("Warning: " + warning);
    const std::size_t lacking = findings.uncovered.size();
    print_line("The slashing-protection file covers " + std::to_string(keys.size() - lacking) + " of " +
               count_of(keys.size(), "key"));
    bool never_signed = flags_.new_validators;
    if (lacking > 0 && !never_signed && prompter_.possible()) {
        HOLDFAST_TRY(never_signed, prompter_.agree("Are you sure that the other keys have never signed", false));
    }
    if (!never_signed) {
        HOLDFAST_TRY(check_covers(findings, file));
    }
    inputs_.history = file;
    return success();
}

// The previous client had this as a flag, which its folder does not show.
void InputCollector::print_builder(const duties::ValidatorRegistry& registry) const {
    const auto own = std::ranges::count_if(inputs_.all_keys(), [&](const PublicKey& key) {
        return registry.find(key).settings.builder != inputs_.builders.enabled;
    });
    const std::string except =
        own == 0 ? "" : ", except for " + count_of(static_cast<std::size_t>(own), "key") + " with a per-key setting";
    print_text(describe_builders(inputs_.builders, except, gloas_time(inputs_.chain, gloas_epoch_), wall_now()));
}

void InputCollector::print_fee_recipients(const duties::ValidatorRegistry& registry) const {
    std::map<std::string, std::vector<PublicKey>> own;
    std::size_t others = 0;
    for (const PublicKey& key : inputs_.all_keys()) {
        const duties::RegistryEntry entry = registry.find(key);
        if (entry.origins.fee_recipient == duties::SettingOrigin::kKeyFolder) {
            own[to_hex(entry.settings.fee_recipient.value_or(Address{}))].push_back(key);
        } else {
            ++others;
        }
    }
    print_line("Fee recipients");
    if (inputs_.fee_recipient_file.empty()) {
        const std::string default_value = inputs_.fee_recipient.empty() ? "the beacon nodes' own" : inputs_.fee_recipient;
        print_line("  " + default_value + "  " + count_of(others, "key") + ", the default");
    } else {
        print_line("  " + to_hex(inputs_.file_address) + "  " + count_of(others, "key") + ", the default: it follows " +
                   inputs_.fee_recipient_file + ", which overrides --fee-recipient");
    }
    for (const auto& [address, keys] : own) {
        print_line("  " + address + "  " + count_of(keys.size(), "key") +
                   ", from the key folder: " + to_short_hex(keys.front()) + (keys.size() > 1 ? ", ..." : ""));
    }
    if (!own.empty()) print_line("Addresses from the key folder are copied once; change them with `holdfast set --validators`");
    if (!inputs_.keys.fee_recipient_files.empty()) {
        print_line("Warning: " + inputs_.keys.fee_recipient_files.begin()->second +
                   " is NOT followed, because it does not apply to all keys; see \"Rocket Pool\" in docs/operate/keys.md");
    }
    if (!inputs_.proposer_config.empty()) {
        print_line(inputs_.proposer_config +
                   " is copied once: later changes have no effect. To follow it, set it as `proposer-settings` in the "
                   "instance's configuration, and remove the copied settings from settings.toml");
    }
}

}  // namespace holdfast::cli
