// Marks a key directory as in use, so that other local programs can check before removing a key. The mark is a shared lock on
// the directory itself: it leaves no file behind and ends with the process.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/signing/key_folder.hpp"

namespace holdfast::signing {

// The mode of the protector cluster that guards the keys. A cluster has one mode, so different modes mean different clusters.
enum class FolderUser : std::uint8_t { kFencedCluster, kSharedCluster };

class FolderUse {
public:
    // If the directory cannot be opened or the file system has no locks, it is used without a mark.
    explicit FolderUse(const std::filesystem::path& folder, FolderUser user = FolderUser::kFencedCluster);
    FolderUse(const FolderUse&) = delete;
    FolderUse& operator=(const FolderUse&) = delete;
    ~FolderUse();

    // An error message if a program of another protector cluster uses the same keys; otherwise empty.
    [[nodiscard]] std::string conflict() const;

private:
    int file_;
    std::string folder_;
    FolderUser user_;
};

[[nodiscard]] bool folder_in_use(const std::filesystem::path& folder);
// For every command that copies keys in order to sign with them: kRefused if a program on this machine signs with the keys of
// `folder`. It may have been given a directory above `folder`, or one between it and these keystores.
[[nodiscard]] Result<void> check_keys_not_in_use(const std::filesystem::path& folder, const std::vector<FoundKey>& keys);

}  // namespace holdfast::signing
