#include "protector/stops/halt_store.hpp"

#include <algorithm>
#include <unordered_set>

#include "shared/base/busy_guard.hpp"
#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/protection/admin/admin_client.hpp"
#include "shared/protection/stops/confirmed_lifts.hpp"
#include "shared/protection/stops/halt_messages.hpp"

namespace holdfast::protector {

using protection::HaltReason;
using protection::HaltRecord;

namespace {

using FlaggedKeys = std::unordered_set<PublicKey>;

// A halt without a record may be that of a moved key. It gets a record of its own before another halt lists the key, so that
// lifting the other halt does not clear its flag.
HaltRecord record_for_flags(const protection::HaltRecords& known, const std::vector<HaltRecord>& changes,
                            const FlaggedKeys& flagged, const std::string& seed) {
    HaltRecord kept{protection::make_halt_id(HaltReason::kUnspecified, seed)};
    FlaggedKeys by_name;
    for (const HaltRecord& change : changes) {
        for (const PublicKey& key : change.keys) {
            if (!flagged.contains(key) || known.listed().contains(key)) continue;
            const HaltRecord* own = known.find(change.id);
            if (own != nullptr && own->lifted.contains(key)) continue;
            if (!protection::is_incident(change.reason)) by_name.insert(key);
            kept.keys.insert(key);
        }
    }
    std::erase_if(kept.keys, [&by_name](const PublicKey& key) { return by_name.contains(key); });
    return kept;
}

protection::HaltsFile content_of(const StoredHalts& stored) {
    return {.records = stored.records.all(), .signed_lifts = stored.signed_lifts};
}

void log_halt(const HaltRecord& halt) {
    if (!halt.active()) return;
    log_warn("Halt {} covers {}{}: {}", std::to_string(halt.id), halt.covers_unlisted() ? "the whole installation, with " : "",
             count_text(halt.keys.size(), "validator"), describe(halt));
}

}  // namespace

Result<StoredHalts> load_halts(const std::string& directory) {
    StoredHalts stored{directory + "/halts.json", {}};
    const Result<std::string> text = read_file(stored.file, protection::kHaltsFileBytesMax);
    if (!text && text.error().code == ErrorCode::kNotFound) return stored;
    if (!text) return text.error();
    const Result<protection::HaltsFile> content = protection::parse_halts_file(text.value());
    if (!content) {
        return failure(ErrorCode::kMalformed, stored.file + " is damaged (" + content.error().message +
                                                  "); move it away: the keys stay halted, and the instances restore the file");
    }
    stored.records.merge(content.value().records);
    stored.signed_lifts = content.value().signed_lifts;
    return stored;
}

Result<void> add_copied_halts(StoredHalts& stored, const std::vector<HaltRecord>& copied) {
    if (stored.records.merge(copied).empty()) return success();
    return write_private_file(stored.file, render(content_of(stored)));
}

Task<std::vector<HaltRecord>> copy_halts(Clock& clock, net::HttpClient& http, const protection::Cluster& cluster,
                                         std::string node) {
    protection::CallOptions options;
    options.timeout = std::chrono::seconds{2};
    for (const protection::ClusterMember& member : cluster.members) {
        if (member.name != node) options.members.push_back(member.name);
    }
    protection::AdminClient client{clock, http, cluster};
    auto call = protection::halt_records_call();
    const auto replies = co_await client.send(std::move(call), std::move(options));
    std::vector<std::vector<HaltRecord>> copies;
    copies.reserve(replies.size());
    for (const auto& reply : replies) copies.push_back(reply.value.records);
    co_return protection::without_unconfirmed_lifts({}, copies, cluster.quorum, clock.now());
}

Task<Result<std::uint64_t>> HaltStore::halt(HaltRecord halt, bool by_operator) {
    while (changing_) co_await changed_.wait();
    const BusyGuard turn{changing_, changed_};
    if (by_operator) from_operators_.insert(halt.id);
    std::vector<HaltRecord> changes;
    if (!halt.keys.empty()) changes.push_back(std::move(halt));
    std::vector<PublicKey> none;
    co_return co_await apply(std::move(changes), std::move(none));
}

Task<Result<std::uint64_t>> HaltStore::lift(protection::Lift lift, std::string proof) {
    while (changing_) co_await changed_.wait();
    const BusyGuard turn{changing_, changed_};
    const std::vector<PublicKey> unrecorded = co_await flagged_only();
    const FlaggedKeys flagged{unrecorded.begin(), unrecorded.end()};
    const WallTime now = membership_.wall();
    std::vector<HaltRecord> changes = records().lift(lift, now);
    if (!proof.empty() && !changes.empty()) {
        std::vector<protection::SignedLift>& kept = stored_.signed_lifts;
        if (kept.size() == protection::kSignedLiftsMax) kept.erase(kept.begin());
        kept.emplace_back(protection::SignedLift::of(lift)).proof = std::move(proof);
    }
    HaltRecord older{protection::kOlderHaltsId};
    for (const PublicKey& key : lift.keys) {
        if (flagged.contains(key)) older.lifted.emplace(key, now);
    }
    if (!older.lifted.empty()) changes.push_back(std::move(older));
    co_return co_await apply(std::move(changes), std::move(lift.keys));
}

Task<Result<std::uint64_t>> HaltStore::merge(std::vector<HaltRecord> others, bool from_instance) {
    if (others.empty() && in_step_ && !changing_) co_return std::uint64_t{0};
    while (changing_) co_await changed_.wait();
    const BusyGuard turn{changing_, changed_};
    for (HaltRecord& other : others) {
        const HaltRecord* own = records().find(other.id);
        if (own != nullptr && from_instance && from_operators_.contains(other.id)) {
            std::erase_if(other.lifted, [own](const auto& lift) { return own->keys.contains(lift.first); });
        }
    }
    // A flag without a record stays: it may be newer than any lift that is passed on.
    std::vector<PublicKey> none;
    co_return co_await apply(std::move(others), std::move(none));
}

Task<void> HaltStore::flag_covered(std::vector<PublicKey> keys) {
    std::vector<HaltRecord> changes = records().list_covered(keys);
    const Result<std::uint64_t> flagged = co_await merge(std::move(changes), false);
    if (!flagged) log_error("Cannot record a halt: {}", flagged.error().message);
}

Task<std::vector<PublicKey>> HaltStore::flagged_only() {
    const std::vector<protection::Halt> flags = co_await store_.halts();
    std::vector<PublicKey> keys;
    for (const protection::Halt& flag : flags) {
        if (!records().listed().contains(flag.key)) keys.push_back(flag.key);
    }
    co_return keys;
}

// Flags are set before the file is written and cleared after it, so every key that the file lists has its flag after a crash.
Task<Result<std::uint64_t>> HaltStore::apply(std::vector<HaltRecord> changes, std::vector<PublicKey> lifted) {
    const std::vector<protection::Halt> flags = co_await store_.halts();
    FlaggedKeys flagged;
    for (const protection::Halt& flag : flags) flagged.insert(flag.key);
    HaltRecord kept = record_for_flags(records(), changes, flagged, membership_.node() + to_string(store_.position()));
    if (!kept.keys.empty()) changes.push_back(std::move(kept));

    to_release_.insert(records().listed().begin(), records().listed().end());
    to_release_.insert(lifted.begin(), lifted.end());
    in_step_ = false;
    for (const protection::HaltId id : stored_.records.merge(changes)) {
        log_halt(*records().find(id));
        unsaved_ = true;
    }
    HaltCommand set{{}, true};
    HaltCommand clear{{}, false, membership_.bound_now()};
    for (const PublicKey& key : records().listed()) {
        if (!flagged.contains(key)) set.keys.push_back(key);
    }
    for (const protection::Halt& flag : flags) {
        if (to_release_.contains(flag.key) && !records().listed().contains(flag.key)) clear.keys.push_back(flag.key);
    }
    std::ranges::sort(set.keys);
    const std::uint64_t changed = set.keys.size() + clear.keys.size();
    if (!set.keys.empty()) {
        Command command = std::move(set);
        co_await store_.apply(std::move(command));
    }
    const Result<void> saved = co_await save();
    if (!clear.keys.empty()) {
        Command command = std::move(clear);
        co_await store_.apply(std::move(command));
    }
    to_release_.clear();
    in_step_ = true;
    if (!saved) co_return saved.error();
    co_return changed;
}

Task<Result<void>> HaltStore::save() {
    if (!unsaved_ || stored_.file.empty()) co_return success();
    auto work = [file = stored_.file, content = content_of(stored_)] { return write_private_file(file, render(content)); };
    const Result<void> written = co_await workers_.run(std::move(work));
    if (!written) co_return written.error();
    unsaved_ = false;
    co_return success();
}

}  // namespace holdfast::protector
