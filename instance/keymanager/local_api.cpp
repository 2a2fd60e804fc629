#include "instance/keymanager/local_api.hpp"

#include <openssl/crypto.h>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "instance/keymanager/alarms_api.hpp"
#include "instance/keymanager/requests.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/duties/registry/registry_json.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/builder_settings_json.hpp"

namespace holdfast::keymanager {

namespace {

using BuilderList = std::optional<std::vector<signing::ExternalBuilder>>;

BuilderList builders_in(const signing::KeySettings& settings) {
    return settings.builder_config ? settings.builder_config->builders : std::nullopt;
}

// The default list, without the secrets that a URL may hold.
void write_builder_urls(JsonWriter& text, const duties::ValidatorRegistry& registry) {
    using enum duties::SettingOrigin;
    const duties::RegistryEntry defaults = registry.find_unnamed({});
    const duties::ProposerSettings& proposers = registry.proposers();
    duties::SettingOrigin origin = proposers.builders_chosen ? kProposerSettings : kNone;
    if (registry.options().builders) origin = kOptions;
    if (builders_in(registry.stored_defaults())) origin = kCommand;
    if (builders_in(defaults.settings)) origin = defaults.origins.builder_config;
    text.object("builder_urls", [&] {
        text.list("urls", builders_in(proposers.otherwise).value_or(proposers.builders),
                  [&](const signing::ExternalBuilder& builder) { text.value(net::redact(builder.url)); });
        text.member("origin", to_string(origin));
    });
}

}  // namespace

struct LocalApi::Report {
    bool changed{false};
    bool effective{true};         // false: other sources override a new value for every validator
    bool fits_protectors{false};  // unlike keystores and alarms, the change can wait there
    std::vector<Status> statuses{};
    std::vector<std::string> notes{};
};

struct LocalApi::SettingsChange {
    std::vector<PublicKey> keys{};  // or only kDefaultsKey
    bool all{false};                // the defaults, and every validator that would keep another value
    std::vector<Setting> settings{};
    signing::KeySettings values{};  // a setting without a value is removed
    bool changes_builders{false};   // the list is only one field of the setting builder_config
    BuilderList builders{};
};

Task<Result<LocalApi::Report>> LocalApi::add_keys(std::string body) {
    auto parse = [text = std::move(body)]() mutable {
        auto parsed = std::make_unique<Result<KeystoresRequest>>(parse_keystores_with_settings(text));
        OPENSSL_cleanse(text.data(), text.size());
        return parsed;
    };
    const std::unique_ptr<Result<KeystoresRequest>> parsed = co_await manager_.dependencies().workers.run(std::move(parse));
    if (!*parsed) co_return parsed->error();
    std::vector<EncryptedKey> keys = std::move(parsed->value().keys);
    std::string history = std::move(parsed->value().history);
    Manager::ImportedSettings settings = std::move(parsed->value().settings);
    Report report;
    report.statuses = co_await manager_.import_keystores(std::move(keys), std::move(history), std::move(settings), caller_);
    report.changed = std::ranges::find(report.statuses, "imported", &Status::outcome) != report.statuses.end();
    co_return report;
}

Task<Result<LocalApi::Report>> LocalApi::delete_keys(std::string body) {
    Result<std::vector<std::string>> parsed = parse_pubkeys(body);
    if (!parsed) co_return parsed.error();
    std::vector<std::string> keys = std::move(parsed).value();
    Deletion deletion = co_await manager_.remove_from_any_source(std::move(keys), caller_);
    Report report;
    report.statuses = std::move(deletion.statuses);
    report.changed = std::ranges::find(report.statuses, "deleted", &Status::outcome) != report.statuses.end();
    co_return report;
}

Result<LocalApi::SettingsChange> LocalApi::parse_change(const Json::Value& object) const {
    SettingsChange change;
    HOLDFAST_TRY(change.values, read_settings(object["set"]));
    for (const Setting setting : kSettings) {
        const Json::Value& unset = items(object["unset"]);
        const bool removed = std::any_of(unset.begin(), unset.end(),
                                         [setting](const Json::Value& name) { return text_of(name) == to_string(setting); });
        if (!removed && only(setting, change.values).empty()) continue;
        if (setting == Setting::kBuilderConfig) {
            change.changes_builders = true;
            change.builders = builders_in(change.values);
            continue;
        }
        if (setting == Setting::kGasLimitSource && !items(object["validators"]).empty())
            return failure(ErrorCode::kRefused,
                           "nothing was changed: gas-limit-source applies to all validators; omit --validators");
        const bool follows_schedule = change.values.gas_limit_source == signing::GasLimitSource::kSchedule;
        if (is_dv_node_ && (setting == Setting::kFeeRecipient || setting == Setting::kGasLimit || follows_schedule)) {
            return failure(
                ErrorCode::kRefused,
                "the DV cluster sets the fee recipient and gas limit; see `holdfast distributed fee-recipient --help`");
        }
        change.settings.push_back(setting);
    }
    change.all = bool_in(object, "all");
    if (change.all && change.values.fee_recipient && !registry_.followed_address_file().empty()) {
        return failure(ErrorCode::kRefused, "nothing was changed: validators follow the fee recipient file " +
                                                registry_.followed_address_file() +
                                                ", and Rocket Pool penalizes blocks that pay another address. Name the other "
                                                "validators' keys instead of `all`");
    }
    for (const Json::Value& text : items(object["validators"])) {
        HOLDFAST_TRY(const PublicKey named, parse_hex<PublicKey>(text_of(text)));
        const PublicKey key = registry_.share_key(named);
        if (registry_.location(key) == duties::KeyLocation::kUnknown || registry_.status(key) == duties::KeyStatus::kDeleted) {
            return failure(ErrorCode::kRefused, "nothing was changed: this instance does not have the key " + to_hex(named));
        }
        change.keys.push_back(key);
    }
    if (items(object["validators"]).empty()) change.keys.push_back(kDefaultsKey);
    return change;
}

// Names the validators that keep another value, by its source.
void LocalApi::check_effect(const SettingsChange& change, Report& report) const {
    const bool is_default = change.keys.back() == kDefaultsKey;
    std::vector<PublicKey> keys = is_default ? registry_.keys() : change.keys;
    std::erase_if(keys, [this](const PublicKey& key) { return !registry_.may_sign(key); });
    for (const Setting setting : change.settings) {
        // Without a value, the default of the files applies again.
        const bool removed = only(setting, change.values).empty();
        if (removed && !is_default) continue;
        const signing::KeySettings wanted = only(setting, removed ? registry_.find_unnamed({}).settings : change.values);
        std::map<duties::SettingOrigin, std::size_t> others;
        std::size_t count = 0;
        for (const PublicKey& key : keys) {
            const duties::RegistryEntry entry = registry_.find(key);
            if (only(setting, entry.settings) == wanted) continue;
            ++others[entry.origins.of(setting)];
            ++count;
        }
        for (const auto& [origin, keeping] : others) {
            const std::string source{origin == duties::SettingOrigin::kKeymanager
                                         ? "`holdfast set --validators`, `holdfast keys add` or the Keymanager API"
                                         : to_string(origin)};
            report.notes.push_back(std::to_string(keeping) + " of " + count_text(keys.size(), "validator") +
                                   (keeping == 1 ? " keeps" : " keep") + " another " + std::string{to_string(setting)} +
                                   ", from " + source +
                                   (origin == duties::SettingOrigin::kFeeRecipientFile ? "" : "; --validators overrides that"));
        }
        report.effective = report.effective && (keys.empty() || count < keys.size() || (removed && change.all));
    }
    const auto overriding = std::ranges::count_if(keys, [&](const PublicKey& key) { return overrides_builder(key, change); });
    if (overriding > 0) {
        report.notes.push_back("from Gloas on, the builder_config of " +
                               count_text(static_cast<std::size_t>(overriding), "validator") +
                               " outranks this builder setting; --validators overrides that");
    }
    if (change.changes_builders) check_builders(change, report);
    if (change.values.gas_limit && registry_.proposers().otherwise.gas_limit_source == signing::GasLimitSource::kSchedule) {
        report.notes.emplace_back("this gas limit applies only after `holdfast set --gas-limit-source configured`");
        report.effective = false;
    }
    if (!is_default && change.values.fee_recipient && !registry_.followed_address_file().empty()) {
        report.notes.emplace_back(
            "these validators no longer follow a fee recipient file; Rocket Pool penalizes that, except for megapool "
            "validators that pay their megapool");
    }
}

// From Gloas on, `enabled` in a key's builder_config outranks its `builder`.
bool LocalApi::overrides_builder(const PublicKey& key, const SettingsChange& change) const {
    const std::optional<signing::BuilderSettings> config = registry_.find(key).settings.builder_config;
    return change.values.builder && config && config->enabled && config->enabled != change.values.builder;
}

// Those whose own list, or that of a file's defaults, outranks the stored default.
std::vector<PublicKey> LocalApi::keys_with_other_builders(const SettingsChange& change) const {
    const duties::RegistryEntry defaults = registry_.find_unnamed({});
    const bool is_stored = defaults.origins.builder_config == duties::SettingOrigin::kCommand;
    const duties::SettingsByKey& by_key = registry_.proposers().by_key;
    std::vector<PublicKey> keys = registry_.keys();
    std::erase_if(keys, [&](const PublicKey& key) {
        const auto own = by_key.find(registry_.validator_key(key));
        BuilderList builders = own == by_key.end() ? std::nullopt : builders_in(own->second);
        if (!builders && !is_stored) builders = builders_in(defaults.settings);
        return !builders || builders == change.builders || !registry_.may_sign(key);
    });
    return keys;
}

void LocalApi::check_builders(const SettingsChange& change, Report& report) const {
    const bool is_default = change.keys.back() == kDefaultsKey;
    const std::vector<PublicKey> keys = is_default ? registry_.keys() : change.keys;
    if (const std::size_t others = is_default ? keys_with_other_builders(change).size() : 0; others > 0) {
        report.notes.push_back(std::to_string(others) + " of " + count_text(keys.size(), "validator") +
                               (others == 1 ? " keeps" : " keep") +
                               " the builders of a builder_config; --validators overrides that");
        report.effective = report.effective && (others < keys.size() || !change.builders);
    }
    const auto uses_bids = [this](const PublicKey& key) {
        return registry_.proposers().bid_terms(registry_.validator_key(key)).enabled;
    };
    if (change.builders && !change.builders->empty() && !keys.empty() && std::ranges::none_of(keys, uses_bids))
        report.notes.emplace_back("builders are off, so this list applies only after `holdfast set --builder on`");
}

// Changes the list of builders, and gives `enabled` the new value of `builder`. The other fields of a builder_config stay.
// There is one write for all keys that get the same configuration.
Task<Result<bool>> LocalApi::change_builder_configs(SettingsChange change) {
    std::set<PublicKey> get_list;
    if (change.changes_builders) get_list.insert(change.keys.begin(), change.keys.end());
    if (change.changes_builders && change.all) {
        for (const PublicKey& key : keys_with_other_builders(change)) get_list.insert(key);
    }
    std::vector<PublicKey> keys = change.all ? registry_.keys() : std::vector<PublicKey>{};
    keys.insert(keys.end(), change.keys.begin(), change.keys.end());
    std::map<std::string, SettingsChange> groups;
    for (const PublicKey& key : keys) {
        const bool switches = key != kDefaultsKey && overrides_builder(key, change);
        if (!switches && !get_list.contains(key)) continue;
        signing::BuilderSettings config =
            manager_.key_registry().choice(key).builder_config.value_or(signing::BuilderSettings{});
        if (switches) config.enabled = change.values.builder;
        if (get_list.contains(key)) config.builders = change.builders;
        SettingsChange& group = groups[signing::render_builder_settings(config)];
        group.settings.assign(1, Setting::kBuilderConfig);
        if (config != signing::BuilderSettings{}) group.values.builder_config = std::move(config);
        group.keys.push_back(key);
    }
    bool changed = false;
    for (auto& entry : groups) {
        SettingsChange& group = entry.second;
        const Result<bool> stored =
            co_await manager_.set_settings(std::move(group.keys), std::move(group.settings), std::move(group.values), caller_);
        HOLDFAST_CO_TRY(stored);
        changed = changed || stored.value();
    }
    co_return changed;
}

Task<Result<LocalApi::Report>> LocalApi::change_alarms(AlarmChange change) {
    const Result<bool> changed = co_await manager_.set_alarms(std::move(change), caller_);
    if (!changed) co_return changed.error();
    Report report;
    report.changed = changed.value();
    co_return report;
}

Task<Result<LocalApi::Report>> LocalApi::change_settings(std::string body) {
    const Result<Json::Value> object = parse_object(body);
    if (!object) co_return object.error();
    if (object.value().isMember("alarms")) {
        Result<AlarmChange> alarms = parse_alarm_change(object.value()["alarms"]);
        if (!alarms) co_return alarms.error();
        co_return co_await change_alarms(std::move(alarms).value());
    }
    const Result<SettingsChange> change = parse_change(object.value());
    if (!change) co_return change.error();
    SettingsChange copy = change.value();
    const Result<bool> changed =
        co_await manager_.set_settings(std::move(copy.keys), std::move(copy.settings), std::move(copy.values), caller_);
    if (!changed) co_return changed.error();
    Report report;
    report.changed = changed.value();
    // The other validators get no value of their own, so that they follow later changes of the default.
    for (const Setting setting : change.value().settings) {
        if (!change.value().all) break;
        signing::KeySettings wanted = only(setting, change.value().values);
        std::vector<PublicKey> others = registry_.keys();
        std::erase_if(others, [&](const PublicKey& key) {
            // The same gas limit from a file may be without effect.
            const duties::ProposerSettings& proposers = registry_.proposers();
            if (wanted.gas_limit && (proposers.default_gas_limit_from_file ||
                                     proposers.gas_limits_from_files.contains(registry_.validator_key(key))))
                return false;
            return only(setting, wanted.empty() ? manager_.key_registry().choice(key) : registry_.find(key).settings) == wanted;
        });
        std::vector<Setting> one(1, setting);
        const Result<bool> overridden =
            co_await manager_.set_settings(std::move(others), std::move(one), std::move(wanted), caller_);
        if (!overridden) co_return overridden.error();
        report.changed = report.changed || overridden.value();
    }
    copy = change.value();
    const Result<bool> switched = co_await change_builder_configs(std::move(copy));
    if (!switched) co_return switched.error();
    report.changed = report.changed || switched.value();
    check_effect(change.value(), report);
    report.fits_protectors = true;
    co_return report;
}

Task<net::Reply> LocalApi::answer(net::ServerRequest request) {
    const std::string route = request.message.method + " " + request.path;
    std::string body = std::move(request.message.body);
    Result<Report> report = Report{};
    std::map<std::string, bool> partners;
    if (route == "POST /v1/keys") {
        report = co_await add_keys(std::move(body));
    } else if (route == "DELETE /v1/keys") {
        report = co_await delete_keys(std::move(body));
    } else if (route == "POST /v1/settings") {
        report = co_await change_settings(std::move(body));
    } else if (route != "GET /v1/settings") {
        co_return net::make_error(405, "use POST or DELETE for /v1/keys, and GET or POST for /v1/settings");
    }
    if (!report) co_return net::make_error(report.error().code == ErrorCode::kMalformed ? 400 : 409, report.error().message);
    const std::uint64_t change = manager_.key_registry().changes();
    bool delivered = false;
    // The other instance's own confirmation is worth a wait, as long as it can be expected.
    if (report.value().fits_protectors && !manager_.expects_partner()) delivered = co_await pending_.deliver();
    if (delivered) {
        partners = manager_.confirmations(change);
    } else if (request.message.method != "GET") {
        partners = co_await manager_.wait_for_partners();
    }
    JsonWriter text;
    text.object([&] {
        text.member("changed", report.value().changed);
        text.member("effective", report.value().effective);
        text.list("keys", report.value().statuses, [&](const Status& status) {
            text.object([&] {
                text.member("status", status.outcome);
                text.member("message", status.message);
            });
        });
        text.list("notes", report.value().notes, [&](const std::string& note) { text.value(note); });
        text.object("confirmed", [&] {
            for (const auto& partner : partners) text.member(partner.first, partner.second);
        });
        text.member("at_protectors", report.value().fits_protectors && pending_.is_at_protectors(change));
        text.member("awaits_pairing", pending_.awaits_pairing());
        signing::KeySettings options = manager_.dependencies().options;
        options.builder_config.reset();  // its URLs may hold secrets
        text.object("options", [&] { write_settings(text, options); });
        text.object("defaults", [&] { duties::write_entry(text, registry_.find_unnamed({})); });
        write_builder_urls(text, registry_);
        write_alarms_in_effect(text, manager_);
    });
    co_return net::make_response(200, "application/json", text.take_line());
}

}  // namespace holdfast::keymanager
