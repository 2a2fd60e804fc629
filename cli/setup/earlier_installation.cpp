#include "cli/setup/earlier_installation.hpp"

#include "cli/command.hpp"
#include "instance/config/node_list.hpp"
#include "shared/signing/keymanager/key_files.hpp"

namespace holdfast::cli {

namespace {

bool has_keys_or_settings(const keymanager::KeyRegistry& registry) {
    return !registry.in_state(keymanager::KeyState::kUsed).empty() || !registry.chosen().empty() ||
           !registry.choice(keymanager::kDefaultsKey).empty() || !registry.alarms().values().empty();
}

// "PATH" or "PATH and PATH"; empty if there are none. A damaged store counts.
std::string paths_with_changes(const Layout& layout, const std::string& name) {
    const keymanager::KeyFiles store{layout.data_of(name) / keymanager::kStoreFolder};
    const Result<keymanager::KeyRegistry> registry = store.load_registry(name);
    std::string paths = !registry || has_keys_or_settings(registry.value()) ? store.folder().string() : "";
    const std::string nodes = instance::stored_nodes_file(layout.data_of(name).string());
    if (std::error_code error; std::filesystem::exists(nodes, error)) paths += (paths.empty() ? "" : " and ") + nodes;
    return paths;
}

}  // namespace

Result<void> refuse_stored_changes(const Layout& layout, const std::string& instance) {
    const std::string paths = paths_with_changes(layout, instance);
    if (paths.empty()) return success();
    return failure(ErrorCode::kRefused,
                   "an earlier installation left keys or settings that would override this setup; nothing was written. To "
                   "continue that installation, restore " +
                       layout.settings().string() + ". To start again, move " + paths +
                       " to a safe place: you may have no other copy of added keys. See docs/reference/setup.md");
}

void warn_of_stored_changes(const Layout& layout, const std::string& instance) {
    const std::string paths = paths_with_changes(layout, instance);
    if (paths.empty()) return;
    print_warning("the keys and settings in " + paths +
                  " still apply, and can override those of this setup. Check the result with `holdfast keys list`");
}

}  // namespace holdfast::cli
