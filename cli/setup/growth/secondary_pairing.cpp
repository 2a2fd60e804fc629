#include "cli/setup/growth/secondary_pairing.hpp"

#include "cli/setup/machine/config_files.hpp"
#include "shared/signing/keymanager/key_files.hpp"

namespace holdfast::cli {

namespace {

std::filesystem::path store_of_primary(const Layout& layout) {
    return std::filesystem::path{value_in(layout.file_of("primary"), "data-dir")} / keymanager::kStoreFolder;
}

}  // namespace

Result<void> invite_secondary(const Layout& layout) {
    const std::filesystem::path store = store_of_primary(layout);
    if (std::error_code error; !std::filesystem::exists(store, error)) {
        return failure(ErrorCode::kRefused, "the primary has never run, because " + store.string() +
                                                " does not exist; start it, and run this again");
    }
    const keymanager::PairingKey key = keymanager::PairingKey::generate();
    HOLDFAST_TRY(keymanager::approve_pairing_key(store, key.public_key()));
    return key.save(store, keymanager::kInvitedKeyFile);
}

Result<keymanager::PairingKey> invited_secondary_key(const Layout& layout) {
    return keymanager::PairingKey::load(store_of_primary(layout), keymanager::kInvitedKeyFile);
}

Result<std::string> pairing_key_of_primary(const Layout& layout) {
    const std::filesystem::path store = store_of_primary(layout);
    const Result<keymanager::PairingKey> stored = keymanager::PairingKey::load(store);
    if (stored) return stored.value().public_key();
    if (stored.error().code == ErrorCode::kIo) return stored.error();
    const keymanager::PairingKey key = keymanager::PairingKey::generate();
    HOLDFAST_TRY(key.save(store));
    return key.public_key();
}

void withdraw_invitation(const Layout& layout) {
    static_cast<void>(keymanager::write_pairing_approvals(store_of_primary(layout), {}));
}

}  // namespace holdfast::cli
