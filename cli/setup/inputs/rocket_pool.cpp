#include "cli/setup/inputs/rocket_pool.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "cli/setup/machine/machine_files.hpp"
#include "cli/setup/machine/programs.hpp"
#include "shared/base/file.hpp"
#include "shared/base/output.hpp"
#include "shared/duties/registry/settings_source.hpp"

namespace holdfast::cli {

std::string detach_fee_recipient_file(signing::KeystoreLoad& load) {
    if (load.fee_recipient_files.empty()) return {};
    std::string file = load.fee_recipient_files.begin()->second;
    const auto fits = [&](const PublicKey& key) {
        const auto its_file = load.fee_recipient_files.find(key);
        if (its_file != load.fee_recipient_files.end()) return its_file->second == file;
        const auto settings = load.settings.find(key);
        return settings != load.settings.end() && settings->second.fee_recipient.has_value();
    };
    if (!std::ranges::all_of(load.loaded.keys, fits)) return {};
    for (const auto& [key, its_file] : load.fee_recipient_files) {
        load.settings.at(key).fee_recipient.reset();
        if (load.settings.at(key).empty()) load.settings.erase(key);
    }
    load.fee_recipient_files.clear();
    return file;
}

std::string smartnode_warning(const std::string& folder) {
    return "Warning: " + folder +
           " is the key folder of Rocket Pool's Smartnode.\n"
           "  The Smartnode restarts its own validator client, even a stopped one, when the fee recipient changes or\n"
           "  a validator is staked. Two clients with the same keys get them slashed. After this setup, move the keys\n"
           "  out of that folder, but leave the fee recipient file there. See \"Rocket Pool\" in docs/operate/keys.md.";
}

std::string render_drop_in(const std::filesystem::path& file) {
    constexpr std::array<std::string_view, 2> kHomes{"home", "root"};
    const std::string folder = file.parent_path().string();
    const std::string top = file.has_relative_path() ? file.relative_path().begin()->string() : "";
    const bool hidden = std::ranges::find(kHomes, top) != kHomes.end();
    // Such characters would need systemd's escapes; the check proposer_settings then reports the unreadable file.
    if (!hidden || folder.find_first_of(" \t\n\"'\\:%") != std::string::npos) return {};
    return "# Written by holdfast setup: the instance follows " + file.filename().string() +
           " in this folder.\n[Service]\nProtectHome=tmpfs\nBindReadOnlyPaths=-" + folder + "\n";
}

Result<void> prepare_to_follow(const Layout& layout, const std::string& instance, const std::string& file) {
    HOLDFAST_TRY(const std::string content, read_text_file(file, duties::kSettingsSourceBytesMax));
    HOLDFAST_TRY(make_folder_at(layout.data_of(instance), Access::kPrivate));
    HOLDFAST_TRY(write_private_file(duties::last_good_path(layout.data_of(instance).string(), file), content));
    return allow_instances_to_read(layout, "fee-recipient-file", file);
}

Result<void> allow_instances_to_read(const Layout& layout, const std::string& option, const std::string& file) {
    const std::string drop_in = render_drop_in(file);
    if (!layout.is_system() || drop_in.empty()) return success();
    // A temporary standby on this machine runs in the secondary's unit.
    for (const char* unit : {"holdfast-primary.service.d", "holdfast-secondary.service.d"}) {
        const std::filesystem::path target = layout.root / "etc/systemd/system" / unit / (option + ".conf");
        HOLDFAST_TRY(make_folder_at(target.parent_path(), Access::kPublic));
        HOLDFAST_TRY(const bool is_new, write_new_file(target, drop_in, Access::kPublic));
        print_format("%s %s\n", is_new ? "Wrote" : "Found", target.c_str());
    }
    const Result<ProgramResult> reloaded = run_program({"systemctl", "daemon-reload"});
    if (!reloaded || reloaded.value().code != 0)
        print_text("Warning: systemctl daemon-reload failed; run it before the start\n");
    return success();
}

}  // namespace holdfast::cli
