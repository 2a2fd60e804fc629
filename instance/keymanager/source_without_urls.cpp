#include "instance/keymanager/source_without_urls.hpp"

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "shared/base/json_tree.hpp"
#include "shared/base/text.hpp"
#include "shared/duties/registry/received_source.hpp"
#include "shared/duties/registry/registry_json.hpp"
#include "shared/ethereum/hash.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/builder_settings_json.hpp"
#include "shared/signing/key_storage.hpp"
#include "shared/signing/proposer_config.hpp"

namespace holdfast::keymanager {

namespace {

using SourceBuilders = std::vector<signing::ExternalBuilder>;

// Also in a comment or an unused field. JSON may escape the slashes.
bool contains_url(std::string_view text) {
    constexpr std::size_t kSchemeSize = 10;
    for (std::size_t at = text.find_first_of("hH"); at != std::string_view::npos; at = text.find_first_of("hH", at + 1)) {
        std::string start{text.substr(at, kSchemeSize)};
        std::erase(start, '\\');
        if (net::Url{start}.is_http_or_https()) return true;
    }
    return false;
}

// The lists of a file that are not empty. An empty list holds no URL, and turns builders off.
struct BuilderLists {
    SourceBuilders general{};  // [[builders]], or those of default_config
    std::map<PublicKey, SourceBuilders> by_key{};

    [[nodiscard]] bool empty() const { return general.empty() && by_key.empty(); }
    [[nodiscard]] Root digest() const {
        std::string text = signing::render_builder_settings({.builders = general});
        for (const auto& [key, list] : by_key) text += to_hex(key) + signing::render_builder_settings({.builders = list});
        return ethereum::sha256(octets_of(text));
    }
};

SourceBuilders take_builder_list(signing::KeySettings& settings) {
    std::optional<signing::BuilderSettings>& config = settings.builder_config;
    if (!config || !config->builders || config->builders->empty()) return {};
    return std::exchange(config->builders, std::nullopt).value_or(SourceBuilders{});
}

BuilderLists take_builder_lists(duties::ProposerFile& file) {
    BuilderLists lists{file.builders.empty() ? take_builder_list(file.defaults) : std::exchange(file.builders, {})};
    for (auto& [key, settings] : file.by_key) {
        SourceBuilders list = take_builder_list(settings);
        if (!list.empty()) lists.by_key.emplace(key, std::move(list));
    }
    return lists;
}

// In a proposer configuration, a list turns builders on, which the new version may have turned off.
void put_builder_list(SourceBuilders list, bool is_proposer_config, signing::KeySettings& settings) {
    if (list.empty() || (is_proposer_config && settings.builder != true)) return;
    settings.fill_up({.builder_config = signing::BuilderSettings{.builders = std::move(list)}});
}

void put_builder_lists(BuilderLists lists, bool is_proposer_config, duties::ProposerFile& file) {
    if (is_proposer_config) {
        put_builder_list(std::move(lists.general), true, file.defaults);
    } else {
        file.builders = std::move(lists.general);
    }
    for (auto& [key, list] : lists.by_key) {
        if (file.by_key.contains(key)) put_builder_list(std::move(list), is_proposer_config, file.by_key.at(key));
    }
}

Json::Value proposer_config_entry(const signing::KeySettings& settings) {
    Json::Value entry{Json::objectValue};
    if (settings.fee_recipient) entry["fee_recipient"] = to_hex(*settings.fee_recipient);
    if (settings.gas_limit) entry["gas_limit"] = std::to_string(*settings.gas_limit);
    if (settings.graffiti) entry["graffiti"] = duties::graffiti_text(settings);
    if (settings.strict_fee_recipient) entry["strict_fee_recipient_check"] = *settings.strict_fee_recipient;
    Json::Value builder = signing::builder_settings_tree(settings.builder_config.value_or(signing::BuilderSettings{}));
    if (settings.builder) builder["enabled"] = *settings.builder;
    if (settings.builder_boost_factor) builder["boost_factor"] = std::to_string(*settings.builder_boost_factor);
    if (!builder.empty()) entry["builder"] = std::move(builder);
    return entry;
}

std::string render_as_proposer_config(const duties::ProposerFile& file) {
    Json::Value root;
    root["default_config"] = proposer_config_entry(file.defaults);
    Json::Value& entries = root["proposer_config"] = Json::objectValue;
    for (const auto& [key, settings] : file.by_key) entries[to_hex(key)] = proposer_config_entry(settings);
    return json_line(root);
}

std::string render_as_toml(const duties::ProposerFile& file) {
    const std::set<PublicKey> disabled{file.disabled.begin(), file.disabled.end()};
    std::string text = "[keys]\n";
    for (const auto& [key, settings] : file.by_key) {
        text += signing::render_key_settings(key, settings);
        if (disabled.contains(key)) text += "enabled = false\n";
    }
    const Json::Value tree = signing::builder_settings_tree({.builders = file.builders});
    for (const Json::Value& builder : tree["builders"]) {
        text += "[[builders]]\n";
        for (const std::string& name : builder.getMemberNames()) {
            // The only other value is a list of public keys, which is the same in JSON and TOML.
            const Json::Value& value = builder[name];
            text += name + " = " + (value.isString() ? toml_text(value.asString()) : json_line(value)) + '\n';
        }
    }
    return text;
}

// In the format that the row has. The new digest tells the file's owner that this is not its file. Returns false, and
// changes nothing, if the text is too large for key sync, as it can be once YAML aliases are expanded.
bool replace_source_text(const duties::ProposerFile& file, SourceRow& row) {
    const SourceVersion version = make_source_version(
        signing::is_proposer_config(*row.text) ? render_as_proposer_config(file) : render_as_toml(file), {});
    if (!fits_key_sync(*version.text)) return false;
    row.text = version.text;
    row.digest = version.digest;
    return true;
}

}  // namespace

Result<PendingSource> remove_urls(const SourceRow& row) {
    PendingSource source{row};
    if (row.option != kProposerSettingsSource || row.state != SourceRow::State::kFollowed) return source;
    HOLDFAST_TRY(duties::ProposerFile file, duties::parse_received(row));
    const BuilderLists lists = take_builder_lists(file);
    if (lists.empty() && !contains_url(*row.text)) return source;
    if (!lists.empty()) source.builders_digest = lists.digest();
    if (!replace_source_text(file, source.row)) return failure(ErrorCode::kInvalidArgument, "the source is too large");
    --source.row.stamp.number;
    return source;
}

Result<PendingSource> keep_known_builders(PendingSource source, const std::optional<SourceRow>& known) {
    if (!source.builders_digest || !known) return source;
    if (known->stamp > source.row.stamp) return PendingSource{*known};
    Result<duties::ProposerFile> previous = duties::parse_received(*known);
    // A withdrawn source has no text.
    if (!previous) return source;
    HOLDFAST_TRY(duties::ProposerFile file, duties::parse_received(source.row));
    put_builder_lists(take_builder_lists(previous.value()), signing::is_proposer_config(*source.row.text), file);
    if (!replace_source_text(file, source.row)) return source;
    if (take_builder_lists(file).digest() == source.builders_digest) source.builders_digest.reset();
    return source;
}

}  // namespace holdfast::keymanager
