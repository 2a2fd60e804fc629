#include "instance/keymanager/pending_message.hpp"

#include <algorithm>
#include <vector>

#include "instance/keymanager/source_without_urls.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"

namespace holdfast::keymanager {

namespace {

void write_pending_source(JsonWriter& text, const PendingSource& source) {
    write_row(text, source.row);
    if (source.builders_digest) text.member("builders_digest", *source.builders_digest);
}

Result<PendingSource> read_pending_source(const Json::Value& object, const std::optional<SourceRow>& known) {
    PendingSource source;
    HOLDFAST_TRY(source.row, read_source_row(object));
    if (!object.isMember("builders_digest")) return source;
    HOLDFAST_TRY(source.builders_digest, parse_hex<Root>(text_in(object, "builders_digest")));
    return keep_known_builders(std::move(source), known);
}

// Collects rendered rows until the message is full.
struct PendingRows {
    std::size_t bytes_left{0};
    bool complete{true};
    bool lacks_builders{false};  // of a source; only the recipient knows whether it has them already
    std::vector<std::string> sources{};
    std::vector<std::string> settings{};

    template <class Write>
    void add(std::vector<std::string>& list, Write write) {
        JsonWriter text;
        text.object([&] { write(text); });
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
            const Result<PendingSource> source = remove_urls(row);
            if (!source || row.state == SourceRow::State::kTooLarge) {
                complete = false;
                continue;
            }
            lacks_builders = lacks_builders || source.value().builders_digest;
            add(sources, [&source](JsonWriter& text) { write_pending_source(text, source.value()); });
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
        add(settings, [&](JsonWriter& text) { write_row(text, key, row); });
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
    return {text.take(), rows.complete && !rows.lacks_builders};
}

Result<PendingMessage> parse_pending(const std::string& json, const std::optional<SourceRow>& known) {
    HOLDFAST_TRY(const Json::Value object, parse_object(json));
    PendingMessage message{.complete = bool_in(object, "complete")};
    HOLDFAST_TRY(message.changes.upto, required_number(object, "upto"));
    for (const Json::Value& one : items(object["sources"])) {
        HOLDFAST_TRY(PendingSource source, read_pending_source(one, known));
        message.complete = message.complete && !source.builders_digest;
        message.changes.sources.push_back(std::move(source.row));
    }
    for (const Json::Value& one : items(object["settings"])) {
        HOLDFAST_TRY(message.changes.choices.emplace_back(), read_choice_row(one));
    }
    return message;
}

}  // namespace holdfast::keymanager
