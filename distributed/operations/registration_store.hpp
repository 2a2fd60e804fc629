// A node's builder registrations on disk. The operator installs kOverridesFile in the node's folder. The instance keeps what it
// has applied in kAppliedOverridesFile, so that a damaged, deleted or older kOverridesFile never reverts a change, even across
// a restart. Blocks on the disk; for one thread at a time.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "distributed/operations/registrations.hpp"
#include "shared/base/result.hpp"

namespace holdfast::distributed {

inline constexpr const char* kOverridesFile = "builder_registrations_overrides.json";
// Has the same format. Stored in the data directory, or in the node's folder if there is none.
inline constexpr const char* kAppliedOverridesFile = "builder_registrations_applied.json";

class RegistrationStore {
public:
    // Reads all files. Fails if one is invalid and no other has overrides, because the fee recipients are then unknown. `lock`
    // is verified, and must outlive the object. `data_dir` may be empty.
    [[nodiscard]] static Result<RegistrationStore> open(const ClusterLock& lock, const std::filesystem::path& folder,
                                                        const std::filesystem::path& data_dir = {});

    // Reads kOverridesFile again. Returns whether a registration has changed.
    bool reload();
    // Adopts the newer registrations of a peer's overrides file, which carry their validators' signatures. Returns whether
    // there were any. Updates kOverridesFile if it can, because a resharing reads that; otherwise reload() reports it as
    // outdated.
    Result<bool> adopt(std::string_view text);
    // Writes kAppliedOverridesFile, unless it is up to date.
    Result<void> save_applied();

    [[nodiscard]] const Registrations& registrations() const { return registrations_; }
    // The problem with kOverridesFile, starting with its path; empty if there is none.
    [[nodiscard]] const std::string& problem() const { return problem_; }

private:
    Registrations registrations_;
    std::filesystem::path file_;
    std::filesystem::path applied_file_;
    std::optional<std::string> text_;  // of file_, when it was last read
    std::vector<SignedRegistration> saved_;
    std::string problem_;
    bool file_is_invalid_{false};

    RegistrationStore(const ClusterLock& lock, const std::filesystem::path& folder, const std::filesystem::path& data_dir);
    Result<std::vector<SignedRegistration>> merge_text(const Result<std::string>& text, const std::filesystem::path& path);
};

// Replaces an overrides file atomically. It holds no secret, and is readable by all, since the node may run as another user.
[[nodiscard]] Result<void> write_overrides(const Registrations& registrations, const std::filesystem::path& file);

// Adds those of `registrations` that are newer to the overrides file in `folder`, and returns what is then in force there.
// Writes nothing if none is newer.
[[nodiscard]] Result<Registrations> add_registrations(const ClusterLock& lock, const std::filesystem::path& folder,
                                                      const std::vector<SignedRegistration>& registrations);

// For a resharing: adds the overrides of the old node folder to the new one. Registrations are signed by the validators' keys,
// so they stay valid. Writes nothing if there are none; may be repeated.
[[nodiscard]] Result<void> carry_over_registrations(const ClusterLock& old_lock, const std::filesystem::path& old_folder,
                                                    const std::filesystem::path& new_folder);

}  // namespace holdfast::distributed
