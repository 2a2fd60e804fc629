// Helpers for the commands that sign with a node's shares: opening the shares, and reading and reporting partial
// signature files. These functions block on disk I/O.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/command.hpp"
#include "cli/keys/key_choice.hpp"
#include "distributed/lock/node_folder.hpp"
#include "distributed/operations/combination.hpp"
#include "shared/base/file.hpp"

namespace holdfast::cli {

// Declares --keystores, --passwords and --password-file.
void declare_share_options(OptionSet& set, KeyChoice& keys, const char* default_folder = "FOLDER/validator_keys");
// The validators' public keys among a command's operands. Either they or --all must be given.
[[nodiscard]] std::set<PublicKey> read_named_keys(const Words& names, bool all, Problems& problems);
// The named validators, or all if none is named, in the lock's order. A share of this node names its validator.
[[nodiscard]] Result<std::vector<PublicKey>> select_validators(const distributed::NodeFolder& folder,
                                                               const std::set<PublicKey>& named);
// Decrypts the node's shares of these validators, even while a validator client uses them.
[[nodiscard]] Result<signing::LoadedKeys> open_shares(const distributed::NodeFolder& folder, KeyChoice choice,
                                                      const std::vector<PublicKey>& validators);
// Returns `given`, or by default "partial-KIND-node2.json". Fails if the file exists.
[[nodiscard]] Result<std::string> new_partial_path(const std::string& given, const std::string& kind, std::size_t node);

// `path` is a node's folder or a lock file. The lock is verified.
[[nodiscard]] Result<distributed::ClusterLock> read_verified_lock(const std::string& path);
// The folder that holds the lock of such a path.
[[nodiscard]] std::filesystem::path folder_of_lock(const std::string& path);

// A file that cannot be used is added to `ignored`: the others may still be enough.
template <class Message>
[[nodiscard]] std::vector<distributed::NamedPartialFile<Message>> read_partial_files(
    const Words& paths, Result<distributed::PartialFile<Message>> (*parse)(std::string_view),
    std::vector<std::string>& ignored) {
    std::vector<distributed::NamedPartialFile<Message>> files;
    for (const std::string& path : paths) {
        const Result<std::string> text = read_text_file(path, distributed::kOperationFileBytesMax);
        if (!text) {
            ignored.push_back(text.error().message);
            continue;
        }
        Result<distributed::PartialFile<Message>> parsed = parse(text.value());
        if (parsed) {
            files.push_back({path, std::move(parsed).value()});
        } else {
            ignored.push_back(path + ": " + parsed.error().message);
        }
    }
    return files;
}

// Prints each line on standard error, after `label` and a colon.
void report_lines(const char* label, const std::vector<std::string>& lines);

}  // namespace holdfast::cli
