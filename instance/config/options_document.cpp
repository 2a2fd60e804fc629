#include "instance/config/options_document.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>

#include "shared/base/json_writer.hpp"
#include "shared/duties/registry/settings_source.hpp"

namespace holdfast::instance {

namespace {

constexpr auto kServedPaths = std::to_array<std::string_view>({"cluster", "ca", "certificate", "key", "data-dir", "keystores",
                                                               "passwords", "password-file", "remote-signer-keys",
                                                               "proposer-settings", "fee-recipient-file", "dv-node-dir"});
constexpr auto kServedValues = std::to_array<std::string_view>(
    {"instance", "expect-secondary", "beacon-nodes", "attestation-threshold", "remote-signer", "distributed", "fee-recipient",
     "graffiti", "gas-limit", "gas-limit-source", "builder", "builder-boost-factor", "builder-urls"});

// A command may run in another working directory.
std::string with_absolute_path(const std::string& option, const std::string& item) {
    const bool is_key = option == "remote-signer-keys" && item.starts_with("0x");
    if (item.empty() || is_key || duties::is_url(item)) return item;
    std::error_code error;
    const std::filesystem::path path = std::filesystem::absolute(item, error);
    return error ? item : path.string();
}

}  // namespace

std::string render_options_document(const Settings& settings) {
    JsonWriter json;
    json.object([&] {
        json.member("role", to_string(settings.part));
        json.object("options", [&] {
            for (const auto& [name, value] : settings.given_options) {
                const bool is_path = std::ranges::contains(kServedPaths, name);
                if (!is_path && !std::ranges::contains(kServedValues, name)) continue;
                const auto served = [&](const std::string& item) { return is_path ? with_absolute_path(name, item) : item; };
                if (value.form == OptionValue::Form::kList) {
                    json.list(name, value.items, [&](const std::string& item) { json.value(served(item)); });
                } else {
                    json.member(name, served(value.items.front()));
                }
            }
        });
    });
    return json.take_line();
}

}  // namespace holdfast::instance
