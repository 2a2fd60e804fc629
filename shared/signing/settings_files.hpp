// The files of a key directory that hold the settings of many keys: settings.toml, a proposer configuration, and the lists of
// other clients. Losing one must not silently enable keys or change their fee recipients, so an instance records which files it
// has used and keeps a copy of each. Blocks on the disk.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "shared/base/result.hpp"

namespace holdfast::signing {

// Where an instance keeps the last valid content of a file or URL. The name holds a digest of `source`, so a copy is never used
// for another one.
[[nodiscard]] std::string last_good_path(const std::string& data_dir, const std::string& source);
// The form of a key directory's path that all paths below start with.
[[nodiscard]] std::filesystem::path normal_folder(const std::filesystem::path& folder);
// Like read_text_file(), but a file with only white space is kInvalidArgument.
[[nodiscard]] Result<std::string> read_nonempty_file(const std::filesystem::path& file);

// The content of each file that was used; empty for a file that must not be copied.
using SettingsTexts = std::map<std::filesystem::path, std::string>;

class SettingsFiles {
public:
    using Problems = std::vector<std::string>;
    // Parses a file's content, replacing the result of an earlier call, and adds its errors to the list.
    using Parser = std::function<void(std::string_view text, Problems& problems)>;

    // `data_dir` may be empty. `used_before` adds to the files that are recorded there.
    SettingsFiles(std::string data_dir, const std::filesystem::path& folder, std::set<std::filesystem::path> used_before);

    [[nodiscard]] const std::set<std::filesystem::path>& used_before() const { return used_before_; }
    // Whether the file exists, or is missing although it was used before.
    [[nodiscard]] bool is_expected(const std::filesystem::path& file) const;
    // Parses the file, or its copy if the file is missing, empty or invalid. If neither is valid, adds to `problems`.
    void load(const std::filesystem::path& file, const Parser& parse, Problems& problems);
    // For a file that may hold passwords, and so gets no copy. Returns false, and adds to `problems`, if it is missing.
    bool require(const std::filesystem::path& file, Problems& problems);

    [[nodiscard]] SettingsTexts take_used() { return std::move(used_); }
    // For each file whose copy is in use, a message that says why.
    [[nodiscard]] const std::map<std::filesystem::path, std::string>& replaced() const { return replaced_; }

private:
    std::string data_dir_;
    std::string list_;  // the file that records used_before_
    std::set<std::filesystem::path> used_before_;
    SettingsTexts used_;
    std::map<std::filesystem::path, std::string> replaced_;

    [[nodiscard]] std::string how_to_forget() const;
};

// Records the files that were used, with their copies.
[[nodiscard]] Result<void> save_settings_files(const std::string& data_dir, const std::filesystem::path& folder,
                                               const SettingsTexts& used);

}  // namespace holdfast::signing
