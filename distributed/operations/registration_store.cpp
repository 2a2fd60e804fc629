#include "distributed/operations/registration_store.hpp"

#include <set>
#include <system_error>
#include <utility>

#include "distributed/operations/operation_files.hpp"
#include "shared/base/file.hpp"

namespace holdfast::distributed {
namespace {

namespace fs = std::filesystem;

constexpr const char* kNoOverrides = "[]";

// A missing file counts as an empty list.
Result<std::string> read_overrides_text(const fs::path& path) {
    std::error_code error;
    if (fs::symlink_status(path, error).type() == fs::file_type::not_found) return std::string{kNoOverrides};
    // Opening a pipe would block.
    if (fs::is_other(path, error)) return failure(ErrorCode::kInvalidArgument, path.string() + " is not a regular file");
    return read_text_file(path.string(), kOperationFileBytesMax);
}

}  // namespace

RegistrationStore::RegistrationStore(const ClusterLock& lock, const fs::path& folder, const fs::path& data_dir)
    : registrations_{lock},
      file_{folder / kOverridesFile},
      applied_file_{(data_dir.empty() ? folder : data_dir) / kAppliedOverridesFile} {}

Result<RegistrationStore> RegistrationStore::open(const ClusterLock& lock, const fs::path& folder, const fs::path& data_dir) {
    RegistrationStore store{lock, folder, data_dir};
    std::vector<fs::path> copies{store.applied_file_};
    // The node may have run without a data directory before.
    if (!data_dir.empty()) copies.push_back(folder / kAppliedOverridesFile);
    std::string invalid;
    for (const fs::path& copy : copies) {
        const auto merged = store.merge_text(read_overrides_text(copy), copy);
        if (!merged) invalid = merged.error().message;
        if (merged && copy == store.applied_file_) store.saved_ = merged.value();
    }
    store.reload();
    if (store.file_is_invalid_) invalid = store.problem_;
    if (!invalid.empty() && store.registrations_.overrides().empty()) {
        return failure(ErrorCode::kMalformed, invalid +
                                                  "; the fee recipients are unknown. Replace the file with another node's " +
                                                  kOverridesFile + ", or delete it if the lock's addresses are correct");
    }
    return store;
}

Result<std::vector<SignedRegistration>> RegistrationStore::merge_text(const Result<std::string>& text, const fs::path& path) {
    if (!text) return text.error();
    Result<std::vector<SignedRegistration>> parsed = parse_overrides(text.value());
    if (!parsed) return with_context(path.string(), parsed.error());
    if (const Result<void> merged = registrations_.merge(parsed.value()); !merged) {
        return with_context(path.string(), merged.error());
    }
    return parsed;
}

bool RegistrationStore::reload() {
    const Result<std::string> text = read_overrides_text(file_);
    if (text && text.value() == text_) return false;
    text_ = text ? std::optional{text.value()} : std::nullopt;
    const std::vector<SignedRegistration> before = registrations_.overrides();
    const auto merged = merge_text(text, file_);
    file_is_invalid_ = !merged;
    if (!merged) {
        problem_ = merged.error().message;
        return false;
    }
    const std::string mismatch = registrations_.mismatch(merged.value());
    problem_ = mismatch.empty() ? "" : file_.string() + ": " + mismatch;
    return registrations_.overrides() != before;
}

Result<bool> RegistrationStore::adopt(std::string_view text) {
    HOLDFAST_TRY(std::vector<SignedRegistration> newer, parse_overrides(text));
    std::set<PublicKey> seen;
    std::erase_if(newer, [&](const SignedRegistration& one) {
        const SignedRegistration* current = registrations_.find(one.message.pubkey);
        return current == nullptr || one.message.timestamp <= current->message.timestamp ||
               !seen.insert(one.message.pubkey).second;
    });
    if (newer.empty()) return false;
    HOLDFAST_TRY(registrations_.merge(newer));
    reload();
    if (!file_is_invalid_) static_cast<void>(write_overrides(registrations_, file_));
    text_.reset();
    return true;
}

Result<void> RegistrationStore::save_applied() {
    std::vector<SignedRegistration> overrides = registrations_.overrides();
    if (overrides.empty() || overrides == saved_) return success();
    HOLDFAST_TRY(write_overrides(registrations_, applied_file_));
    saved_ = std::move(overrides);
    return success();
}

Result<void> write_overrides(const Registrations& registrations, const fs::path& file) {
    return write_file(file.string(), render_overrides(registrations.overrides()), {0644});
}

Result<Registrations> add_registrations(const ClusterLock& lock, const fs::path& folder,
                                        const std::vector<SignedRegistration>& registrations) {
    HOLDFAST_TRY(const RegistrationStore store, RegistrationStore::open(lock, folder));
    Registrations all = store.registrations();
    HOLDFAST_TRY(all.merge(registrations));
    if (all.overrides() != store.registrations().overrides()) {
        HOLDFAST_TRY(write_overrides(all, folder / kOverridesFile));
    }
    return all;
}

Result<void> carry_over_registrations(const ClusterLock& old_lock, const fs::path& old_folder, const fs::path& new_folder) {
    HOLDFAST_TRY(const RegistrationStore old_store, RegistrationStore::open(old_lock, old_folder));
    const Result<Registrations> added = add_registrations(old_lock, new_folder, old_store.registrations().overrides());
    if (!added) return added.error();
    return success();
}

}  // namespace holdfast::distributed
