#include "cli/keys/backup_keystores.hpp"

#include <utility>
#include <vector>

#include "cli/keys/key_copies.hpp"
#include "shared/base/file.hpp"
#include "shared/signing/key_storage.hpp"
#include "shared/signing/keystore.hpp"

namespace holdfast::cli {

namespace {

constexpr std::size_t kBackupPasswordMin = 8;
constexpr std::size_t kBackupPasswordBytesMax = 1U << 20U;

BackupPassword as_backup_password(std::string text) { return std::make_shared<const signing::WipedText>(std::move(text)); }

// Control characters, such as a file's last line break, are no part of a keystore's password.
Result<BackupPassword> normalized_backup_password(const signing::WipedText& given) {
    HOLDFAST_TRY(std::string text, signing::normalise_password(given.text()));
    BackupPassword password = as_backup_password(std::move(text));
    if (password->text().size() >= kBackupPasswordMin) return password;
    return failure(ErrorCode::kInvalidArgument,
                   "the backup's password must have at least " + std::to_string(kBackupPasswordMin) + " characters");
}

// An interrupted backup keeps the settings that it had written.
Result<void> check_backed_up_recipients(const signing::KeystoreLoad& load, const std::filesystem::path& folder) {
    HOLDFAST_TRY(const signing::KeyFolder copies, copies_in(folder, load.loaded.keys));
    if (copies.keys.size() != load.loaded.keys.size())
        return failure(ErrorCode::kIo, folder.string() + " lacks some of the keystores that were written to it");
    for (const signing::FoundKey& copy : copies.keys) {
        const auto settings = load.settings.find(copy.named.value_or(PublicKey{}));
        const auto wanted = settings == load.settings.end() ? std::nullopt : settings->second.fee_recipient;
        if (copy.own_settings.fee_recipient == wanted) continue;
        return failure(
            ErrorCode::kRefused,
            copy.file.string() + " has another fee recipient from an earlier attempt. Choose another folder with --to");
    }
    return success();
}

}  // namespace

Result<BackupPassword> choose_backup_password(const std::string& file, const Prompter& prompter) {
    if (!file.empty()) {
        HOLDFAST_TRY(std::string text, read_password_file(file, kBackupPasswordBytesMax));
        return normalized_backup_password(*as_backup_password(std::move(text)));
    }
    if (!prompter.possible())
        return failure(ErrorCode::kInvalidArgument, "is required without a terminal, because the backup is encrypted");
    HOLDFAST_TRY(std::string typed, prompter.ask_secret("New password for the backup"));
    const BackupPassword first = as_backup_password(std::move(typed));
    HOLDFAST_TRY(BackupPassword password, normalized_backup_password(*first));
    HOLDFAST_TRY(std::string repeated, prompter.ask_secret("Repeat the password"));
    if (as_backup_password(std::move(repeated))->text() == first->text()) return password;
    return failure(ErrorCode::kInvalidArgument, "the two passwords differ; nothing was written");
}

Result<void> write_backup_keystores(const signing::KeystoreLoad& load, const signing::WipedText& password,
                                    const std::filesystem::path& folder) {
    HOLDFAST_TRY(signing::store_keys({}, load.settings, folder, {}));
    const std::vector<std::string> keystores = signing::encrypt_keystores(load.loaded.vault, password.text());
    for (std::size_t i = 0; i < load.loaded.keys.size(); ++i) {
        const std::string stem = (folder / to_hex(load.loaded.keys[i])).string();
        HOLDFAST_TRY(write_file(stem + ".json", keystores.at(i), {.owner_of = folder.string()}));
        HOLDFAST_TRY(const std::string written, read_file(stem + ".json", SIZE_MAX));
        if (written != keystores[i]) return failure(ErrorCode::kIo, stem + ".json differs from what was written to it");
        // An interrupted backup of 0.5.0 has the password of the replaced keystore.
        std::error_code ignored;
        std::filesystem::remove(stem + ".txt", ignored);
    }
    // All share one derivation, which is slow.
    if (!keystores.empty()) {
        HOLDFAST_TRY(signing::decrypt_keystore(keystores.front(), password.text()));
    }
    return check_backed_up_recipients(load, folder);
}

}  // namespace holdfast::cli
