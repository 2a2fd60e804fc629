#include "shared/signing/settings_files.hpp"

#include <cstdint>
#include <sstream>
#include <system_error>

#include "shared/base/file.hpp"
#include "shared/base/types.hpp"
#include "shared/ethereum/hash.hpp"

namespace holdfast::signing {
namespace {

namespace fs = std::filesystem;

// Lighthouse's definitions of 100,000 keys.
constexpr std::size_t kSettingsFileBytesMax = 96U << 20U;

// The list has one path per line.
std::string list_path(const std::string& data_dir, const fs::path& folder) {
    return last_good_path(data_dir, normal_folder(folder).string());
}

Result<void> write_if_changed(const std::string& file, const std::string& text) {
    const Result<std::string> before = read_file(file, kSettingsFileBytesMax);
    if (before ? before.value() == text : text.empty()) return success();
    return write_private_file(file, text);
}

}  // namespace

std::string last_good_path(const std::string& data_dir, const std::string& source) {
    const std::vector<std::uint8_t> bytes{source.begin(), source.end()};
    return data_dir + "/last-good-" + to_hex(ethereum::sha256(bytes)).substr(2, 16);
}

fs::path normal_folder(const fs::path& folder) {
    std::error_code error;
    const fs::path normal = fs::absolute(folder, error).lexically_normal();
    return normal.has_filename() ? normal : normal.parent_path();
}

Result<std::string> read_nonempty_file(const fs::path& file) {
    Result<std::string> text = read_text_file(file.string(), kSettingsFileBytesMax);
    if (!text || text.value().find_first_not_of(" \t\r\n") != std::string::npos) return text;
    return failure(ErrorCode::kInvalidArgument, file.string() + " is empty; restore it, or delete it if it is not needed");
}

SettingsFiles::SettingsFiles(std::string data_dir, const fs::path& folder, std::set<fs::path> used_before)
    : data_dir_{std::move(data_dir)}, used_before_{std::move(used_before)} {
    if (data_dir_.empty()) return;
    list_ = list_path(data_dir_, folder);
    const Result<std::string> list = read_file(list_, kSettingsFileBytesMax);
    std::istringstream lines{list ? list.value() : std::string{}};
    for (std::string line; std::getline(lines, line);) used_before_.insert(line);
}

bool SettingsFiles::is_expected(const fs::path& file) const {
    std::error_code error;
    // A dangling link counts as a file that cannot be read.
    return used_before_.contains(file) || fs::exists(fs::symlink_status(file, error));
}

std::string SettingsFiles::how_to_forget() const {
    return list_.empty() ? "; if it was removed on purpose, restart"
                         : "; if it was removed on purpose, delete " + list_ + " and restart";
}

void SettingsFiles::load(const fs::path& file, const Parser& parse, Problems& problems) {
    Problems of_file;
    Result<std::string> text = read_nonempty_file(file);
    if (text) {
        parse(text.value(), of_file);
    } else {
        const bool is_lost = text.error().code == ErrorCode::kNotFound && used_before_.contains(file);
        of_file.push_back(is_lost ? file.string() + " is missing" + how_to_forget() : text.error().message);
    }
    if (!of_file.empty() && !data_dir_.empty() && used_before_.contains(file)) {
        Problems of_copy;
        text = read_nonempty_file(last_good_path(data_dir_, file.string()));
        if (text) parse(text.value(), of_copy);
        if (text && of_copy.empty()) {
            replaced_[file] =
                "the last valid copy of a file in the key folder is in use until the next start: " + of_file.front();
            of_file.clear();
        }
    }
    if (of_file.empty()) used_[file] = std::move(text).value();
    problems.insert(problems.end(), of_file.begin(), of_file.end());
}

bool SettingsFiles::require(const fs::path& file, Problems& problems) {
    used_.try_emplace(file);
    std::error_code error;
    if (!used_before_.contains(file) || fs::exists(file, error)) return true;
    problems.push_back(file.string() + " is missing, so it is unknown which keys are disabled" + how_to_forget());
    return false;
}

// The copies come first, so that the list never names a file without one.
Result<void> save_settings_files(const std::string& data_dir, const fs::path& folder, const SettingsTexts& used) {
    std::string list;
    for (const auto& [file, text] : used) {
        list.append(file.string()).push_back('\n');
        if (text.empty()) continue;
        HOLDFAST_TRY(write_if_changed(last_good_path(data_dir, file.string()), text));
    }
    return write_if_changed(list_path(data_dir, folder), list);
}

}  // namespace holdfast::signing
