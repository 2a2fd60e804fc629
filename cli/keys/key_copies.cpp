#include "cli/keys/key_copies.hpp"

#include <algorithm>
#include <set>

#include "cli/keys/key_choice.hpp"
#include "shared/base/file.hpp"
#include "shared/base/program.hpp"
#include "shared/protection/interchange.hpp"

namespace holdfast::cli {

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

Result<void> write_copies(const signing::KeystoreLoad& load, const RecordUnion& history, const Root& genesis_validators_root,
                          const std::filesystem::path& folder) {
    HOLDFAST_TRY(write_keys(load, folder.string()));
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

}  // namespace holdfast::cli
