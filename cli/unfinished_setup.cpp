#include "cli/unfinished_setup.hpp"

#include "cli/shell_word.hpp"
#include "shared/base/file.hpp"
#include "shared/base/options_file.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

Layout layout_of_settings(const fs::path& settings) {
    std::error_code error;
    return {fs::absolute(settings / "cluster.toml", error).lexically_normal().parent_path().parent_path().parent_path()};
}

std::string setup_command(const Layout& layout, const std::string& words) {
    std::error_code error;
    const bool uses_systemd =
        layout.is_system() && fs::exists("/run/systemd/system", error) && !fs::exists(layout.pid_file("protector"), error);
    const std::string command = layout.is_system() ? "sudo holdfast setup " + words
                                                   : "holdfast setup " + words + " --root " + shell_word(layout.root.string());
    return "`" + command + (uses_systemd ? "`" : " --start background`");
}

std::string resume_growth_command(const Layout& layout) {
    std::error_code error;
    return setup_command(layout, fs::exists(ssh_growth_marker(layout), error) ? "grow --ssh" : "grow");
}

fs::path ssh_growth_marker(const Layout& layout) { return layout.settings() / protection::kSshGrowthFile; }

fs::path rollback_export(const Layout& layout) { return layout.settings() / "rollback-slashing-protection.json"; }

fs::path installation_marker(const Layout& layout) { return layout.settings() / "install.pending"; }

Result<void> write_installation_marker(const Layout& layout, const std::string& archive, const std::string& options) {
    std::error_code error;
    const OptionValues values{{"archive", OptionValue::text(fs::absolute(archive, error).string())},
                              {"options", OptionValue::text(options)}};
    return write_private_file(installation_marker(layout).string(), render_options(values));
}

std::string how_to_finish_installation(const Layout& layout) {
    std::error_code error;
    if (!fs::exists(installation_marker(layout), error)) return {};
    const Result<OptionValues> stored = read_options_file(installation_marker(layout).string());
    const OptionValues marker = stored ? stored.value() : OptionValues{};
    const std::string archive = option_text(marker, "archive");
    if (!fs::exists(archive, error)) {
        return "its archive is no longer here. Install another copy, or run `sudo holdfast check` on the machine that created "
               "it, which shows how to resume";
    }
    return "resume it with " + setup_command(layout, "install " + shell_word(archive) + option_text(marker, "options")) +
           ". In a growth, `holdfast setup grow` must run on the first machine too";
}

}  // namespace holdfast::cli
