// `holdfast keys pair`.
#include <filesystem>
#include <string>

#include "cli/keys/installed_keys.hpp"
#include "cli/keys/keys_commands.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/signing/keymanager/key_files.hpp"
#include "shared/signing/keymanager/pairing_key.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kPairProgram = "holdfast keys pair";

Result<std::filesystem::path> find_key_store(const KeyChoice& choice, std::string data_dir) {
    if (data_dir.empty()) {
        HOLDFAST_TRY(const OptionValues options, find_instance_options(choice));
        data_dir = option_text(options, "data-dir");
    }
    if (data_dir.empty()) return failure(ErrorCode::kNotFound, "cannot find the instance's data directory; give --data-dir");
    return std::filesystem::path{data_dir} / keymanager::kStoreFolder;
}

// `partner` is empty to show this instance's key.
Result<void> pair_keys(const std::filesystem::path& store, const std::string& partner) {
    const Result<keymanager::PairingKey> own = keymanager::PairingKey::load(store);
    if (!own && own.error().code == ErrorCode::kNotFound) {
        return failure(ErrorCode::kNotFound, "there is no pairing key in " + store.string() +
                                                 "; a secondary, or a primary with control-listen, creates it when it starts");
    }
    if (!own) return own.error();
    if (partner.empty()) {
        print_format("To pair the other instance with this one, run on its machine:\n  holdfast keys pair %s\n",
                     own.value().public_key().c_str());
        return success();
    }
    if (partner == own.value().public_key()) {
        return failure(ErrorCode::kInvalidArgument, "this is the instance's own key; run the command on the other machine");
    }
    HOLDFAST_TRY(keymanager::approve_pairing_key(store, partner));
    print_text(
        "Approved. At its next contact, within a minute, the instance with that key replaces the previous partner and "
        "receives\n"
        "the keystores of the Keymanager API. A new instance must also approve this one. Unless it has, run on its machine:\n"
        "  holdfast keys pair " +
        own.value().public_key() + "\n");
    return success();
}

}  // namespace

int run_keys_pair(const Words& words) {
    KeyChoice choice{};
    std::string data_dir;
    OptionSet set{kPairProgram,
                  "show this instance's public pairing key; with the other instance's, let that instance receive the keystores "
                  "of the Keymanager API",
                  "Examples:\n"
                  "  sudo holdfast keys pair          on the new machine\n"
                  "  sudo holdfast keys pair 0x02..   on the other machine\n"};
    declare_keystores(set, choice);
    declare_data_dir(set, choice, data_dir);
    Words operands;
    const Form form{.program = kPairProgram, .operands = "[PAIRING-KEY]", .operands_max = 1};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    const Result<std::string> partner = operands.empty() ? std::string{} : keymanager::parse_pairing_key(operands.front());
    if (!partner)
        return complain(kPairProgram, {partner.error().message + "; `holdfast keys pair` on the other machine shows it"});
    const Result<std::filesystem::path> store = find_key_store(choice, data_dir);
    const Result<void> done = store ? pair_keys(store.value(), partner.value()) : store.error();
    return done ? kExitDone : fail(kPairProgram, done.error().message);
}

}  // namespace holdfast::cli
