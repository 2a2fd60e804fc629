#include "shared/signing/remote/combined_signer.hpp"

#include <algorithm>
#include <utility>

namespace holdfast::signing {

namespace {

// Merges two results. A failure is returned only if there is no signature.
Result<std::vector<SignedKey>> together(Result<std::vector<SignedKey>> first, Result<std::vector<SignedKey>> second) {
    if (!first) return second && !second.value().empty() ? second : first;
    if (!second) return first.value().empty() ? second : first;
    std::ranges::move(second.value(), std::back_inserter(first.value()));
    return first;
}

}  // namespace

CombinedSigner::CombinedSigner(std::unique_ptr<SigningDoor> local, std::unique_ptr<SigningDoor> remote)
    : local_{std::move(local)}, remote_{std::move(remote)} {
    on_keys();
}

void CombinedSigner::on_keys() {
    const std::vector<PublicKey> keys = local_->keys();
    local_keys_ = {keys.begin(), keys.end()};
}

std::vector<PublicKey> CombinedSigner::keys() const {
    std::vector<PublicKey> all = local_->keys();
    for (const PublicKey& key : remote_->keys()) {
        if (!local_keys_.contains(key)) all.push_back(key);
    }
    return all;
}

std::size_t CombinedSigner::key_count() const {
    if (local_keys_.empty() || remote_->key_count() == 0) return local_->key_count() + remote_->key_count();
    return keys().size();
}

// Removes the local keys from `keys` and returns them.
std::vector<PublicKey> CombinedSigner::split(std::vector<PublicKey>& keys) const {
    const auto remote =
        std::stable_partition(keys.begin(), keys.end(), [this](const PublicKey& key) { return !local_keys_.contains(key); });
    std::vector<PublicKey> local{remote, keys.end()};
    keys.erase(remote, keys.end());
    return local;
}

std::vector<std::vector<PublicKey>> CombinedSigner::by_place(std::vector<PublicKey> keys) const {
    std::vector<PublicKey> local = split(keys);
    std::vector<std::vector<PublicKey>> places;
    if (!keys.empty()) places = remote_->by_place(std::move(keys));
    if (!local.empty()) places.insert(places.begin(), std::move(local));
    return places;
}

void CombinedSigner::prepare(const Root& signing_root, std::size_t signatures) {
    if (!local_keys_.empty()) local_->prepare(signing_root, std::min(signatures, local_keys_.size()));
}

Task<Result<std::vector<SignedKey>>> CombinedSigner::sign_approved(signing::Approval approval) {
    signing::Approval rest = approval;
    approval.narrow([this](const PublicKey& key) { return local_keys_.contains(key); });
    rest.narrow([this](const PublicKey& key) { return !local_keys_.contains(key); });
    if (rest.keys().empty()) co_return co_await local_->sign_approved(std::move(approval));
    if (approval.keys().empty()) co_return co_await remote_->sign_approved(std::move(rest));
    Result<std::vector<SignedKey>> made = co_await local_->sign_approved(std::move(approval));
    Result<std::vector<SignedKey>> others = co_await remote_->sign_approved(std::move(rest));
    co_return together(std::move(made), std::move(others));
}

Task<Result<std::vector<SignedKey>>> CombinedSigner::sign(Message message, std::vector<PublicKey> keys, Urgency urgency) {
    std::vector<PublicKey> ours = split(keys);
    if (keys.empty()) co_return co_await local_->sign(std::move(message), std::move(ours), urgency);
    if (ours.empty()) co_return co_await remote_->sign(std::move(message), std::move(keys), urgency);
    Result<std::vector<SignedKey>> made = co_await local_->sign(message, std::move(ours), urgency);
    Result<std::vector<SignedKey>> others = co_await remote_->sign(std::move(message), std::move(keys), urgency);
    co_return together(std::move(made), std::move(others));
}

}  // namespace holdfast::signing
