#include "cli/setup/check/check_files.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "cli/certificates.hpp"
#include "cli/keys/installed_keys.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "cli/shell_word.hpp"
#include "shared/base/file.hpp"
#include "shared/base/options_file.hpp"
#include "shared/base/secret_files.hpp"
#include "shared/base/text.hpp"
#include "shared/signing/key_folder.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

constexpr std::size_t kPemBytesMax = 1U << 20U;
constexpr std::size_t kExposedFilesListedMax = 4;  // per folder
constexpr Duration kWarnBefore = std::chrono::hours{24 * 30};

std::vector<fs::path> files_in(const fs::path& folder, const char* extension) {
    std::vector<fs::path> files;
    std::error_code error;
    for (const fs::directory_entry& entry : fs::directory_iterator{folder, error}) {
        if (entry.path().extension() == extension) files.push_back(entry.path());
    }
    return files;
}

// The files that an instance warns about when it loads its keys. Its --check reports a key folder that cannot be read.
std::set<fs::path> keystores_and_passwords(const Layout& layout) {
    std::set<fs::path> files;
    std::error_code error;
    for (const char* part : {"primary", "secondary"}) {
        const Result<OptionValues> options = read_options_file(layout.file_of(part).string());
        if (!options || option_text(options.value(), "keystores").empty()) continue;
        const auto option = [&options](const char* name) { return option_text(options.value(), name); };
        const auto folder =
            signing::read_key_folder({option("keystores"), option("passwords"), option("password-file"), {}, true});
        if (!folder) continue;
        for (const signing::FoundKey& key : folder.value().keys) {
            files.insert(key.file);
            if (key.own_password) continue;
            for (const std::string& password : key.passwords) {
                if (!fs::exists(password, error) || fs::is_directory(password, error)) continue;
                files.insert(password);
                break;
            }
        }
    }
    return files;
}

// Applies open_to_other_users() as the instance does: in a system installation, its group is not this process's.
bool is_open_for_instance(const Layout& layout, const fs::path& file) {
    if (!open_to_other_users(file)) return false;
    std::error_code error;
    const bool open_to_all = (fs::status(file, error).permissions() & fs::perms::others_all) != fs::perms::none;
    return open_to_all || !layout.is_system() || !has_group_of(file, kInstanceUser);
}

std::string restrict_files_command(const fs::path& folder) {
    return "find -L " + shell_word(folder.string()) + " -maxdepth 1 -type f -exec chmod 600 {} +";
}

void report_exposed(const fs::path& folder, const std::vector<fs::path>& files, Findings& findings) {
    if (files.size() > kExposedFilesListedMax) {
        return findings.fail(std::to_string(files.size()) + " files in " + folder.string() + " can be read by other users",
                             restrict_files_command(folder));
    }
    for (const fs::path& file : files)
        findings.fail(file.string() + " can be read by other users", "chmod 600 " + shell_word(file.string()));
}

void check_configuration_mode(const Layout& layout, const fs::path& file, Findings& findings) {
    if (!is_open_for_instance(layout, file)) return;
    const std::string word = shell_word(file.string());
    const std::string chown = layout.is_system() ? std::string{"chown "} + kInstanceUser + ": " + word + " && " : "";
    findings.note("other users can read " + file.string() + ", including any secrets in its URLs", chown + "chmod 600 " + word);
}

// Whether the configuration names it as the key for a beacon node or a signer, which have their own CAs.
bool is_key_for_other_service(const Layout& layout, const fs::path& key) {
    for (const auto& [part, option] : {std::pair{"primary", "remote-signer-key"},
                                       {"secondary", "remote-signer-key"},
                                       {"primary", "beacon-node-key"},
                                       {"secondary", "beacon-node-key"},
                                       {"signer", "server-key"}}) {
        const Result<OptionValues> options = read_options_file(layout.file_of(part).string());
        if (!options) continue;
        for (const std::string& item : option_list(options.value(), option)) {
            // FILE, or `URL FILE`.
            std::error_code error;
            if (fs::equivalent(item, key, error) || fs::equivalent(item.substr(item.find(' ') + 1), key, error)) return true;
        }
    }
    return false;
}

void check_pair(const Layout& layout, const fs::path& key, const std::string& authority, WallTime now, Findings& findings) {
    fs::path file = key;
    file.replace_extension(".pem");
    const std::string renew = "run holdfast cluster renew --dir " + shell_word(layout.cluster_folder().string()) +
                              " on the machine that has the cluster folder, and copy the new files here";
    const auto pem = read_file(file.string(), kPemBytesMax);
    const auto facts = pem ? read_certificates(pem.value()) : pem.error();
    if (!facts) return findings.fail(key.string() + " has no certificate next to it: " + facts.error().message, renew);
    const auto ours = is_signed_by(pem.value(), authority);
    if (!ours || !ours.value()) {
        return findings.fail(file.string() + " is not signed by the CA in " + (layout.settings() / "ca.pem").string(), renew);
    }
    const auto days = std::chrono::duration_cast<std::chrono::hours>(facts.value().front().ends - now).count() / 24;
    const std::string extend = "run holdfast setup renew";
    const std::string when = file.string() + " expires in " + std::to_string(days) + " days";
    if (facts.value().front().ends <= now)
        return findings.fail(file.string() + " has expired: all connections with it are refused", extend);
    if (facts.value().front().ends - now < kWarnBefore) return findings.note(when, extend);
    findings.pass(when);
}

}  // namespace

void check_secrets(const Layout& layout, Findings& findings) {
    const std::vector<fs::path> tls_keys = files_in(layout.settings(), ".key");
    const std::set<fs::path> validator_files = keystores_and_passwords(layout);
    const std::size_t failures_before = findings.failure_count();
    for (const fs::path& key : tls_keys) {
        if (open_to_other_users(key)) report_exposed(layout.settings(), {key}, findings);
    }
    std::map<fs::path, std::vector<fs::path>> exposed;
    for (const fs::path& file : validator_files) {
        if (is_open_for_instance(layout, file)) exposed[file.parent_path()].push_back(file);
    }
    for (const auto& [folder, files] : exposed) {
        if (is_open_for_instance(layout, folder)) {
            report_exposed(folder, files, findings);
        } else {
            findings.note("only the mode of " + folder.string() + " protects " + count_text(files.size(), "file", "files") +
                              " in it, so the instance logs a warning",
                          restrict_files_command(folder));
        }
    }
    if (findings.failure_count() == failures_before && !(tls_keys.empty() && validator_files.empty()))
        findings.pass("keys and passwords are readable only by their owners");
    std::error_code error;
    const fs::file_status keystores = fs::status(layout.keystores(), error);
    if (fs::exists(keystores) && (keystores.permissions() & fs::perms::others_write) != fs::perms::none) {
        findings.fail(layout.keystores().string() + " can be changed by other users",
                      "chmod 700 " + shell_word(layout.keystores().string()));
    }
}

void check_leftover_secrets(const Layout& layout, Findings& findings) {
    for (const fs::path& folder : {layout.cluster_folder() / "archives", layout.archives()}) {
        for (const fs::path& archive : files_in(folder, ".gz")) {
            const bool of_instance = archive.filename() == "primary.tar.gz" || archive.filename() == "secondary.tar.gz";
            findings.note(archive.string() + (of_instance ? " holds keys and their passwords" : " holds a protector's TLS key"),
                          "once its machine is installed: rm " + shell_word(archive.string()));
        }
    }
    for (const char* part : {"primary", "secondary"}) {
        const Result<OptionValues> options = read_options_file(layout.file_of(part).string());
        if (!options) continue;
        check_configuration_mode(layout, layout.file_of(part), findings);
        const Result<Installation> installation = read_installation(key_choice_of(options.value()), options.value(), "", true);
        const std::vector<PublicKey> keys = installation ? installation.value().deleted_keystores() : std::vector<PublicKey>{};
        if (keys.empty()) continue;
        std::string named;
        for (std::size_t i = 0; i < std::min(keys.size(), kExposedFilesListedMax); ++i) named += " " + to_hex(keys[i]);
        const char* const more = keys.size() > kExposedFilesListedMax ? ", with the other deleted keys too" : "";
        findings.note("this machine still has the keystore and password of " + count_text(keys.size(), "deleted key"),
                      "holdfast keys delete" + named + " --to DIR" + more);
    }
}

void check_certificates(const Layout& layout, WallTime now, Findings& findings) {
    std::vector<fs::path> keys = files_in(layout.settings(), ".key");
    std::erase_if(keys, [&layout](const fs::path& key) { return is_key_for_other_service(layout, key); });
    if (keys.empty()) return;
    const auto authority = read_file((layout.settings() / "ca.pem").string(), kPemBytesMax);
    if (!authority) return findings.fail(authority.error().message, "copy ca.pem from the cluster folder to this machine");
    for (const fs::path& key : keys) check_pair(layout, key, authority.value(), now, findings);
}

}  // namespace holdfast::cli
