#include "cli/setup/machine/first_sources.hpp"

#include <utility>

#include "shared/base/file.hpp"
#include "shared/duties/registry/received_source.hpp"
#include "shared/duties/registry/settings_source.hpp"

namespace holdfast::cli {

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
        const keymanager::SourceVersion version = keymanager::make_source_version(std::move(text).value(), {});
        // Every version that the instance publishes has a higher stamp.
        const keymanager::SourceRow row{
            .option = option, .text = version.text, .digest = version.digest, .stamp = {1, name.empty() ? role : name}};
        if (duties::parse_received(row)) return registry.merge(row, {});
    }
    return false;
}

}  // namespace holdfast::cli
