#include "cli/keys/key_copies.hpp"

#include <algorithm>
#include <iterator>
#include <set>

#include "cli/keys/key_choice.hpp"
#include "shared/base/file.hpp"
#include "shared/base/program.hpp"
#include "shared/protection/interchange.hpp"

namespace holdfast::cli {

namespace {

// A link would break when the original is removed.
Result<signing::KeystoreLoad> open_copies(signing::KeyFolder& copies) {
    std::error_code error;
    for (signing::FoundKey& key : copies.keys) {
        if (std::filesystem::is_symlink(key.file, error)) return failure(ErrorCode::kRefused, key.file.string() + " is a link");
    }
    Prompter no_prompts{false};
    return open_keys(copies, no_prompts, KeyUse::kBesideOthers);
}

Result<void> check_room(const std::filesystem::path& folder, std::size_t keys) {
    // Two files, and the key's share of the settings and the slashing-protection data.
    constexpr std::uintmax_t kBytesPerKey = std::uintmax_t{9} * 1024;
    const std::filesystem::path probe = folder / kWriteTestFile;
    HOLDFAST_TRY(write_private_file(probe.string(), "\n"));
    std::error_code error;
    std::filesystem::remove(probe, error);
    const std::filesystem::space_info space = std::filesystem::space(folder, error);
    if (error || space.capacity == 0 || space.free >= (keys + 1) * kBytesPerKey) return success();
    return failure(ErrorCode::kIo, "no space left for the keys in " + folder.string());
}

}  // namespace

signing::KeyFolder choose_keys(const signing::KeyFolder& folder, const std::vector<PublicKey>& wanted, Problems& problems) {
    std::set<PublicKey> missing{wanted.begin(), wanted.end()};
    signing::KeyFolder chosen;
    for (const signing::FoundKey& key : folder.keys) {
        if (key.named && missing.erase(*key.named) == 1) chosen.keys.push_back(key);
    }
    for (const PublicKey& key : missing)
        problems.push_back("key " + to_hex(key) + " is not in the folder, or is disabled there");
    return chosen;
}

Result<void> add_history(const Connection& connection, const std::vector<PublicKey>& keys, RecordUnion& into) {
    RecordedHistory recorded = read_recorded_history(connection);
    const std::size_t enough = enough_for_history(connection.cluster);
    if (exit_code(recorded.outcomes, enough) == kExitFailed) {
        return failure(ErrorCode::kUnavailable,
                       render_table(recorded.outcomes) + "at least " + std::to_string(enough) + " of " +
                           std::to_string(connection.cluster.members.size()) +
                           " protectors must respond; otherwise the latest records of these keys could be missing");
    }
    recorded.select(keys);
    into.add(recorded.records.all());
    return success();
}

Result<signing::KeyFolder> copies_in(const std::filesystem::path& folder, const std::vector<PublicKey>& keys) {
    if (std::error_code error; !std::filesystem::is_directory(folder, error)) return signing::KeyFolder{};
    HOLDFAST_TRY(signing::KeyFolder present, signing::read_key_folder({folder, {}, {}, {}, true}));
    std::ranges::move(present.disabled_files, std::back_inserter(present.keys));
    Problems absent;
    signing::KeyFolder copies = choose_keys(present, keys, absent);
    copies.remote_settings = std::move(present.remote_settings);
    copies.remote_settings.merge(present.disabled_settings);
    return copies;
}

Result<void> check_destination(const signing::KeystoreLoad& load, const std::filesystem::path& folder) {
    HOLDFAST_TRY(signing::store_keys({}, {}, folder, {}));
    HOLDFAST_TRY(signing::KeyFolder copies, copies_in(folder, load.loaded.keys));
    const auto refuse = [&folder](const std::string& why) {
        return failure(ErrorCode::kRefused,
                       folder.string() + " already has a copy of a key, " + why + ". Choose another folder with --to");
    };
    const Result<signing::KeystoreLoad> opened = open_copies(copies);
    if (!opened) return refuse("which cannot be opened: " + opened.error().message);
    const auto recipient = [](const auto& settings, const PublicKey& key) {
        return settings.contains(key) ? settings.at(key).fee_recipient : std::nullopt;
    };
    const std::set<PublicKey> copied{opened.value().loaded.keys.begin(), opened.value().loaded.keys.end()};
    for (const PublicKey& key : load.loaded.keys) {
        const std::optional<Address> wanted = recipient(load.settings, key);
        const std::optional<Address> listed = recipient(copies.remote_settings, key);
        if (copied.contains(key) ? recipient(opened.value().settings, key) != wanted : wanted && listed && listed != wanted)
            return refuse("or its settings, with another fee recipient: " + to_hex(key));
    }
    return check_room(folder, load.loaded.keys.size() - copied.size());
}

Result<void> write_copied_history(const RecordUnion& history, const Root& genesis_validators_root,
                                  const std::filesystem::path& folder) {
    if (history.all().empty()) return success();
    const std::filesystem::path file = folder / kCopiedHistoryFile;
    RecordUnion all;
    std::error_code error;
    if (std::filesystem::exists(file, error)) {
        HOLDFAST_TRY(const std::string before, read_text_file(file.string(), protection::kInterchangeBytesMax));
        auto entries = protection::parse_interchange(before, genesis_validators_root);
        if (!entries) return with_context(file.string(), entries.error());
        all.add(std::move(entries).value());
    }
    all.add(history.all());
    return write_private_file(file.string(), protection::render_interchange(all.all(), genesis_validators_root) + "\n");
}

Result<void> write_copies(const signing::KeystoreLoad& load, const RecordUnion& history, const Root& genesis_validators_root,
                          const std::filesystem::path& folder) {
    HOLDFAST_TRY(write_copied_history(history, genesis_validators_root, folder));
    HOLDFAST_TRY(write_keys(load, folder.string()));
    HOLDFAST_TRY(signing::KeyFolder copies, copies_in(folder, load.loaded.keys));
    HOLDFAST_TRY(const signing::KeystoreLoad opened, open_copies(copies));
    if (opened.loaded.keys.size() == load.loaded.keys.size()) return success();
    return failure(ErrorCode::kIo, folder.string() + " lacks some of the keystores that were written to it");
}

}  // namespace holdfast::cli
