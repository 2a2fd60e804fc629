// `holdfast keys list`.
#include <algorithm>
#include <cstdio>
#include <string>

#include "cli/installed_keys.hpp"
#include "cli/keys_commands.hpp"
#include "cli/text_table.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kListProgram = "holdfast keys list";

std::string graffiti_text(const signing::KeySettings& settings) {
    if (!settings.graffiti) return {};
    std::string text{reinterpret_cast<const char*>(settings.graffiti->data()), Root::kSize};
    while (text.ends_with('\0')) text.pop_back();
    return is_utf8(text) ? text : to_hex(*settings.graffiti);
}

// For a terminal, on which control characters would take effect.
std::string shown_graffiti(const signing::KeySettings& settings) {
    const std::string text = graffiti_text(settings);
    const auto is_c0 = [](unsigned char c) { return c < 0x20 || c == 0x7f; };
    const auto is_c1 = [](unsigned char first, unsigned char second) { return first == 0xc2 && second < 0xa0; };
    const bool control = std::ranges::any_of(text, is_c0) || std::ranges::adjacent_find(text, is_c1) != text.end();
    return control ? to_hex(settings.graffiti.value_or(Root{})) : text;
}

std::string builder_text(const signing::KeySettings& settings) {
    std::string text = !settings.builder ? "" : *settings.builder ? "yes" : "no";
    if (const auto& factor = settings.builder_boost_factor) {
        text += (text.empty() ? "" : ", ") + (*factor == ~std::uint64_t{0} ? "always" : std::to_string(*factor) + " %");
    }
    return text;
}

std::string name_of(const signing::FoundKey& key) {
    if (key.named) return to_hex(*key.named);
    return key.form == signing::KeyForm::kWallet ? "(several in a wallet)" : "(not said)";
}

void write_key(JsonWriter& json, const signing::FoundKey& key) {
    const signing::KeySettings& own = key.settings;
    if (key.named) json.member("pubkey", *key.named);
    json.member("file", key.file.string());
    json.member("client", key.origin);
    if (own.fee_recipient) json.member("fee_recipient", *own.fee_recipient);
    if (own.gas_limit) json.decimal("gas_limit", *own.gas_limit);
    if (own.graffiti) json.member("graffiti", graffiti_text(own));
    if (own.builder) json.member("builder", *own.builder);
    if (own.builder_boost_factor) json.decimal("builder_boost_factor", *own.builder_boost_factor);
}

std::string json_of(const signing::KeyFolder& folder) {
    JsonWriter json;
    json.object([&] {
        json.list("keys", folder.keys, [&](const signing::FoundKey& key) { json.object([&] { write_key(json, key); }); });
        json.list("disabled", folder.disabled, [&](const PublicKey& key) { json.value(key); });
        json.list("notes", folder.notes, [&](const std::string& note) { json.value(note); });
    });
    return json.take_line();
}

std::string table_of(const signing::KeyFolder& folder) {
    TextTable table{{"KEY", "CLIENT", "FEE RECIPIENT", "GAS LIMIT", "GRAFFITI", "BUILDER"}};
    for (const signing::FoundKey& key : folder.keys) {
        const signing::KeySettings& own = key.settings;
        table.add({name_of(key), key.origin, own.fee_recipient ? to_hex(*own.fee_recipient) : "",
                   own.gas_limit ? std::to_string(*own.gas_limit) : "", shown_graffiti(own), builder_text(own)});
    }
    std::string text = table.text() + "\n" + std::to_string(folder.keys.size()) + " keys";
    if (!folder.disabled.empty()) text += ", " + std::to_string(folder.disabled.size()) + " more are disabled";
    text += "\n";
    for (const std::string& note : folder.notes) text += note + "\n";
    return text;
}

}  // namespace

int run_keys_list(const Words& words) {
    std::string keystores = standard_key_folder().string();
    std::string data_dir;
    bool json = false;
    OptionSet set{kListProgram, "which keys a folder has, with their settings, and what in it is none; opens nothing",
                  "Example:\n  holdfast keys list --keystores /var/lib/lighthouse/validators\n"};
    set.text({.name = "keystores", .value = "DIR", .help = "a folder of keys, of any client"}, keystores);
    declare_data_dir(set, data_dir);
    set.toggle({.name = "json", .help = "print JSON, for programs", .in_file = false}, json);
    Words none;
    if (const auto code = read_words(set, {.program = kListProgram}, words, none)) return *code;
    auto folder = find_installed_keys({keystores}, data_dir);
    if (!folder && folder.error().code == ErrorCode::kNotFound) {
        auto disabled = signing::read_key_folder({keystores, {}, {}, {}, true});
        if (disabled && !disabled.value().disabled.empty()) folder = std::move(disabled);
    }
    if (!folder) return fail(kListProgram, folder.error().message);
    std::fputs((json ? json_of(folder.value()) : table_of(folder.value())).c_str(), stdout);
    return kExitDone;
}

}  // namespace holdfast::cli
