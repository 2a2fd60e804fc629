#include "distributed/dkg/message_store.hpp"

#include <algorithm>
#include <utility>

namespace holdfast::distributed {
namespace {

constexpr std::size_t kVersionsMax = 2;

}  // namespace

Result<bool> DkgMessageStore::take(std::string message) {
    HOLDFAST_TRY(const DkgMessage read, read_dkg_message(message));
    if (read.plan != plan_) return failure(ErrorCode::kRefused, "the message belongs to another plan");
    if (read.author >= authors_.size()) return failure(ErrorCode::kRefused, "the message's author is not in the plan");
    const DkgMessageId id = id_of(message, read);
    std::vector<Entry>& versions = stored_messages_[{read.author, read.kind}];
    const bool is_known = std::ranges::find(versions, id.content, &Entry::content) != versions.end();
    if (is_known || versions.size() == kVersionsMax) return false;
    if (!is_dkg_message_of(authors_[read.author], message, read)) {
        if (versions.empty()) stored_messages_.erase({read.author, read.kind});
        return failure(ErrorCode::kRefused, "invalid signature of node " + std::to_string(read.author));
    }
    versions.push_back({id.content, std::move(message)});
    if (versions.size() == kVersionsMax && !equivocator_) equivocator_ = id.author;
    return true;
}

const DkgMessageStore::Entry* DkgMessageStore::first(std::size_t author, CeremonyKind kind) const {
    const auto found = stored_messages_.find({static_cast<std::uint16_t>(author), kind});
    return found == stored_messages_.end() ? nullptr : &found->second.front();
}

std::optional<std::string_view> DkgMessageStore::find(std::size_t author, CeremonyKind kind) const {
    const Entry* entry = first(author, kind);
    if (entry == nullptr) return std::nullopt;
    return read_dkg_message(entry->bytes).value().body;
}

std::optional<Root> DkgMessageStore::content_of(std::size_t author, CeremonyKind kind) const {
    const Entry* entry = first(author, kind);
    if (entry == nullptr) return std::nullopt;
    return entry->content;
}

std::vector<DkgMessageId> DkgMessageStore::ids() const {
    std::vector<DkgMessageId> all;
    for (const auto& [message_key, entries] : stored_messages_) {
        for (const Entry& entry : entries) all.push_back({message_key.first, message_key.second, entry.content});
    }
    return all;
}

std::vector<std::string> DkgMessageStore::missing_in(std::span<const DkgMessageId> ids) const {
    std::map<MessageKey, std::vector<Root>> theirs;
    for (const DkgMessageId& id : ids) theirs[{id.author, id.kind}].push_back(id.content);
    std::vector<std::string> missing;
    std::size_t bytes = 0;
    for (const auto& [message_key, entries] : stored_messages_) {
        const std::vector<Root>& known = theirs[message_key];
        for (const Entry& entry : entries) {
            // A peer that has two versions ignores a third.
            if (known.size() >= kVersionsMax || std::ranges::find(known, entry.content) != known.end()) continue;
            if (!missing.empty() && bytes + entry.bytes.size() > kDkgMessageBytesMax) return missing;
            bytes += entry.bytes.size();
            missing.push_back(entry.bytes);
        }
    }
    return missing;
}

}  // namespace holdfast::distributed
