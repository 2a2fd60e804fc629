#include "cli/history.hpp"

#include <algorithm>
#include <unordered_set>

#include "shared/base/file.hpp"
#include "shared/base/progress.hpp"
#include "shared/protection/interchange.hpp"
#include "shared/protection/verdict.hpp"

namespace holdfast::cli {

namespace {

// Complete histories are large; what goes over the wire is reduced.
constexpr std::size_t kHistoryBytesMax = std::size_t{16} << 30U;
constexpr Duration kHistoryLimit = std::chrono::minutes{5};
// Clocks differ a little, and files are written while others sign.
constexpr std::uint64_t kEpochsAheadMax = 2;
constexpr Duration kSilenceMax = std::chrono::hours{24};
constexpr std::size_t kFutureNamedMax = 20;

std::string about(Duration duration) {
    constexpr std::int64_t kHour = 3600;
    constexpr std::int64_t kDay = 24 * kHour;
    constexpr std::int64_t kYear = 365 * kDay;
    const std::int64_t seconds = duration / std::chrono::seconds{1};
    const auto count = [seconds](std::int64_t unit, const std::string& name) {
        const std::int64_t number = (seconds + unit / 2) / unit;
        return "about " + std::to_string(number) + " " + name + (number == 1 ? "" : "s");
    };
    if (seconds >= 2 * kYear) return count(kYear, "year");
    if (seconds >= 2 * kDay) return count(kDay, "day");
    return seconds >= 2 * kHour ? count(kHour, "hour") : count(60, "minute");
}

// How long `slots` take; what doesn't fit into a Duration is for good.
Duration length_of(std::uint64_t slots, const protection::ChainIdentity& chain) {
    const auto most = static_cast<std::uint64_t>(Duration::max() / chain.slot_duration);
    return slots >= most ? Duration::max() : chain.slot_duration * static_cast<std::int64_t>(slots);
}

std::string describe(Duration silence) { return silence == Duration::max() ? "for good" : "for " + about(silence); }

// What a record would keep its validator from, at `slot`; empty if it is no more than clocks may differ. `longest` grows with
// it.
std::string silence_of(const protection::ValidatorRecord& record, const protection::ChainIdentity& chain, std::uint64_t slot,
                       Duration& longest) {
    const std::uint64_t epoch = slot / chain.slots_per_epoch;
    // Some files have a source above its target: that silences, too.
    const Epoch target = record.attestation ? std::max(record.attestation->source, record.attestation->target) : Epoch{};
    if (target.value > epoch + kEpochsAheadMax) {
        const std::uint64_t epochs = std::min(target.value - epoch, ~std::uint64_t{0} / chain.slots_per_epoch);
        const Duration silence = length_of(epochs * chain.slots_per_epoch, chain);
        longest = std::max(longest, silence);
        return " has a vote for epoch " + to_string(target) + ": it would not attest " + describe(silence);
    }
    if (record.block && record.block->slot.value > slot + kEpochsAheadMax * chain.slots_per_epoch) {
        const Slot block = record.block->slot;
        const Duration silence = length_of(block.value - slot, chain);
        longest = std::max(longest, silence);
        return " has a block of slot " + to_string(block) + ": it would not propose " + describe(silence);
    }
    return {};
}

}  // namespace

Result<History> read_history(const std::string& file, const protection::ChainIdentity& chain) {
    HOLDFAST_TRY(const std::string text, read_text_file(file, kHistoryBytesMax));
    const Progress bar = make_progress_bar("reading " + file);
    auto entries = protection::parse_interchange(text, chain.genesis_validators_root, bar);
    if (!entries) return with_context(file, entries.error());
    if (bar) bar(text.size(), text.size());
    History history{std::move(entries.value()), {}};
    history.text = protection::render_interchange(history.entries, chain.genesis_validators_root);
    if (history.text.size() <= protection::kInterchangeBytesMax) return history;
    return failure(ErrorCode::kInvalidArgument, file + " has more validators than one import takes; split it");
}

FutureMarks find_future(const History& history, const protection::ChainIdentity& chain, WallTime now) {
    const Duration since = std::max(now - chain.genesis_time, Duration{});
    const auto slot = static_cast<std::uint64_t>(since / chain.slot_duration);
    FutureMarks found;
    Problems& sentences = found.sentences;
    Duration longest{};
    std::size_t count = 0;
    for (const protection::MemberRecords::Entry& entry : history.entries) {
        const std::string silence = silence_of(entry.record, chain, slot, longest);
        if (silence.empty()) continue;
        if (++count <= kFutureNamedMax) sentences.push_back(to_hex(entry.key) + silence);
    }
    if (count == 0) return {};
    if (count > kFutureNamedMax) {
        sentences.push_back("and " + std::to_string(count - kFutureNamedMax) + " more such validators");
    }
    sentences.push_back("now is epoch " + std::to_string(slot / chain.slots_per_epoch) +
                        " by this machine's clock: if that is right, the history is of a client whose clock was wrong");
    found.for_long = longest > kSilenceMax;
    return found;
}

std::vector<PublicKey> without_history(const std::vector<PublicKey>& keys, const History& history) {
    std::unordered_set<PublicKey> known;
    for (const auto& entry : history.entries) known.insert(entry.key);
    std::vector<PublicKey> lacking;
    std::ranges::copy_if(keys, std::back_inserter(lacking), [&known](const PublicKey& key) { return !known.contains(key); });
    return lacking;
}

Result<void> check_covers(const History& history, const std::string& file, const std::vector<PublicKey>& keys) {
    const std::vector<PublicKey> lacking = without_history(keys, history);
    if (lacking.empty()) return success();
    return failure(ErrorCode::kInvalidArgument, file + " has nothing of " + std::to_string(lacking.size()) +
                                                    " of these keys, first " + to_hex(lacking.front()) +
                                                    ": if they have never signed anything, say --new-validators");
}

std::vector<MemberOutcome> send_history(const Connection& connection, const History& history) {
    const Question question{
        .method = "POST", .path = "/v1/interchange", .body = history.text, .limit = kHistoryLimit, .patience = connection.wait};
    return keys_outcomes(ask_all(connection.cluster, connection.tls, question, make_progress_bar("members asked")),
                         "validators changed");
}

}  // namespace holdfast::cli
