#include "instance/keymanager/pending_message.hpp"

#include <algorithm>
#include <vector>

#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/net/url.hpp"

namespace holdfast::keymanager {

namespace {

// Also in a comment or an unused field. JSON may escape the slashes.
bool contains_url(std::string_view text) {
    constexpr std::size_t kSchemeSize = 10;
    for (std::size_t at = text.find("http"); at != std::string_view::npos; at = text.find("http", at + 1)) {
        std::string start{text.substr(at, kSchemeSize)};
        std::erase(start, '\\');
        if (net::Url{start}.is_http_or_https()) return true;
    }
    return false;
}

// Collects rendered rows until the message is full.
struct PendingRows {
    std::size_t bytes_left{0};
    bool complete{true};
    std::vector<std::string> sources{};
    std::vector<std::string> settings{};

    template <class... Row>
    void add(std::vector<std::string>& list, const Row&... row) {
        JsonWriter text;
        text.object([&] { write_row(text, row...); });
        std::string json = text.take();
        if (json.size() >= bytes_left) {
            complete = false;
            return;
        }
        bytes_left -= json.size() + 1;
        list.push_back(std::move(json));
    }

    void add_sources(const KeyRegistry::ChangeSet& unconfirmed, const char* option) {
        for (const SourceRow& row : unconfirmed.sources) {
            if (row.option != option) continue;
            // A source applies whole or not at all.
            if (contains_url(*row.text) || row.state == SourceRow::State::kTooLarge) {
                complete = false;
            } else {
                add(sources, row);
            }
        }
    }

    void add_settings(const PublicKey& key, ChoiceRow row) {
        const std::optional<signing::BuilderSettings>& config = row.choice.builder_config;
        if (config && config->builders && !config->builders->empty()) {
            // With the stamp 0, the recipient keeps its own configuration until key sync brings this one.
            const auto index = static_cast<std::size_t>(Setting::kBuilderConfig);
            complete = false;
            row.choice.builder_config.reset();
            row.changed.at(index) = 0;
            if (row.changed == ChoiceRow{}.changed) return;
        }
        add(settings, key, row);
    }
};

bool sets_fee_recipient(const ChoiceRow& row) { return row.changed.at(static_cast<std::size_t>(Setting::kFeeRecipient)) != 0; }

}  // namespace

PendingText render_pending(const KeyRegistry::ChangeSet& unconfirmed, std::size_t bytes_max) {
    PendingRows rows{bytes_max};
    rows.add_sources(unconfirmed, kDisabledKeysSource);
    rows.add_sources(unconfirmed, kFeeRecipientSource);
    for (const auto& [key, row] : unconfirmed.choices) {
        if (key == kDefaultsKey) rows.add_settings(key, row);
    }
    for (const auto& [key, row] : unconfirmed.choices) {
        if (key != kDefaultsKey && sets_fee_recipient(row)) rows.add_settings(key, row);
    }
    rows.add_sources(unconfirmed, kProposerSettingsSource);
    for (const auto& [key, row] : unconfirmed.choices) {
        if (key != kDefaultsKey && !sets_fee_recipient(row)) rows.add_settings(key, row);
    }
    JsonWriter text;
    text.object([&] {
        text.decimal("upto", unconfirmed.upto);
        text.member("complete", rows.complete);
        text.list("sources", rows.sources, [&](const std::string& row) { text.splice(row); });
        text.list("settings", rows.settings, [&](const std::string& row) { text.splice(row); });
    });
    return {text.take(), rows.complete};
}

Result<PendingMessage> parse_pending(const std::string& json) {
    HOLDFAST_TRY(const Json::Value object, parse_object(json));
    PendingMessage message{.complete = bool_in(object, "complete")};
    HOLDFAST_TRY(message.changes.upto, required_number(object, "upto"));
    for (const Json::Value& one : items(object["sources"])) {
        HOLDFAST_TRY(message.changes.sources.emplace_back(), read_source_row(one));
    }
    for (const Json::Value& one : items(object["settings"])) {
        HOLDFAST_TRY(message.changes.choices.emplace_back(), read_choice_row(one));
    }
    return message;
}

}  // namespace holdfast::keymanager
