#include "cli/setup/machine/first_sources.hpp"

#include <utility>

#include "shared/base/file.hpp"
#include "shared/duties/registry/received_source.hpp"
#include "shared/duties/registry/settings_source.hpp"

namespace holdfast::cli {

namespace {

// Every version that the instance `by` publishes has a higher stamp.
keymanager::SourceRow first_source_row(const char* option, std::string text, const std::string& by) {
    const keymanager::SourceVersion version = keymanager::make_source_version(std::move(text), {});
    return {.option = option, .text = version.text, .digest = version.digest, .stamp = {1, by}};
}

}  // namespace

bool add_first_source(const OptionValues& running, const std::string& role, const char* option,
                      keymanager::KeyRegistry& registry) {
    const std::string file = option_text(running, option);
    if (file.empty() || duties::is_url(file)) return false;
    if (const keymanager::SourceRow* known = registry.received_source(option))
        return known->state == keymanager::SourceRow::State::kFollowed;
    const std::string name = option_text(running, "instance");
    for (const std::string& path : {file, duties::last_good_path(option_text(running, "data-dir"), file)}) {
        Result<std::string> text = read_text_file(path, duties::kSettingsSourceBytesMax);
        if (!text) continue;
        if (!keymanager::fits_key_sync(text.value())) return false;
        const keymanager::SourceRow row = first_source_row(option, std::move(text).value(), name.empty() ? role : name);
        if (duties::parse_received(row)) return registry.merge(row, {});
    }
    return false;
}

std::string render_first_address(const std::string& other, const Address& address) {
    keymanager::KeyRegistry registry{""};
    registry.merge(first_source_row(keymanager::kFeeRecipientSource, to_hex(address), other), {});
    return registry.render();
}

}  // namespace holdfast::cli
