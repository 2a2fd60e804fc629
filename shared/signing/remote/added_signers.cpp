#include "shared/signing/remote/added_signers.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>
#include <utility>

namespace holdfast::signing {

void AddedSigners::use(const std::map<PublicKey, std::string>& keys) {
    std::map<std::string, std::set<PublicKey>> by_url;
    for (const auto& [url, pool] : pools_) by_url[url];
    for (const auto& [key, url] : keys) by_url[url].insert(key);
    places_.clear();
    without_signer_.clear();
    for (auto& [url, theirs] : by_url) {
        std::unique_ptr<RemoteSignerPool>& pool = pools_[url];
        if (!pool) pool = make_(url);
        if (!pool) {
            without_signer_.insert(without_signer_.end(), theirs.begin(), theirs.end());
            continue;
        }
        for (const PublicKey& key : theirs) places_.emplace(key, pool.get());
        pool->name(std::move(theirs));
    }
}

std::vector<RemoteSignerPool*> AddedSigners::pools() const {
    std::vector<RemoteSignerPool*> all;
    for (const auto& [url, pool] : pools_) {
        if (pool && pool->key_count() > 0) all.push_back(pool.get());
    }
    return all;
}

std::vector<PublicKey> AddedSigners::keys() const {
    std::vector<PublicKey> all;
    all.reserve(places_.size());
    for (const auto& [key, pool] : places_) all.push_back(key);
    return all;
}

std::map<RemoteSignerPool*, std::vector<PublicKey>> AddedSigners::split(const std::vector<PublicKey>& keys) const {
    std::map<RemoteSignerPool*, std::vector<PublicKey>> parts;
    for (const PublicKey& key : keys) {
        const auto place = places_.find(key);
        if (place != places_.end()) parts[place->second].push_back(key);
    }
    return parts;
}

std::vector<std::vector<PublicKey>> AddedSigners::by_place(std::vector<PublicKey> keys) const {
    std::vector<std::vector<PublicKey>> places;
    for (auto& [pool, theirs] : split(keys)) {
        std::ranges::move(pool->by_place(std::move(theirs)), std::back_inserter(places));
    }
    return places;
}

Result<std::vector<SignedKey>> AddedSigners::conclude(std::vector<SignedKey> made, std::optional<Error> why_not) {
    if (!made.empty()) return made;
    return why_not ? *why_not : failure(ErrorCode::kNotFound, "no remote signer is configured for the key");
}

Task<Result<std::vector<SignedKey>>> AddedSigners::sign_approved(signing::Approval approval) {
    std::vector<SignedKey> made;
    std::optional<Error> why_not;
    const std::map<RemoteSignerPool*, std::vector<PublicKey>> parts = split(approval.keys());
    for (const auto& part : parts) {
        const std::set<PublicKey> theirs{part.second.begin(), part.second.end()};
        signing::Approval its = approval;
        its.narrow([&theirs](const PublicKey& key) { return theirs.contains(key); });
        Result<std::vector<SignedKey>> signatures = co_await part.first->sign_approved(std::move(its));
        if (!signatures) {
            why_not = signatures.error();
        } else {
            std::ranges::move(signatures.value(), std::back_inserter(made));
        }
    }
    co_return conclude(std::move(made), std::move(why_not));
}

Task<Result<std::vector<SignedKey>>> AddedSigners::sign(Message message, std::vector<PublicKey> keys, Urgency urgency) {
    std::vector<SignedKey> made;
    std::optional<Error> why_not;
    std::map<RemoteSignerPool*, std::vector<PublicKey>> parts = split(keys);
    for (auto& part : parts) {
        Message same = message;
        Result<std::vector<SignedKey>> signatures = co_await part.first->sign(std::move(same), std::move(part.second), urgency);
        if (!signatures) {
            why_not = signatures.error();
        } else {
            std::ranges::move(signatures.value(), std::back_inserter(made));
        }
    }
    co_return conclude(std::move(made), std::move(why_not));
}

}  // namespace holdfast::signing
