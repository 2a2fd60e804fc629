// Our keys on the chain: which are validators, under which index, in which state; and which of them are held back (another
// client may be at work with them, or they are being slashed). Those have no duty of any kind. Pure.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "shared/beacon/messages/chain_types.hpp"
#include "shared/duties/registry/key_states.hpp"

namespace holdfast::validator {

class ValidatorSet {
public:
    using Indices = std::unordered_map<PublicKey, ValidatorIndex>;

    explicit ValidatorSet(std::vector<PublicKey> keys);

    // Other keys are ours from now on. Of those that stay all is as it was; of new ones nothing is known before apply().
    struct KeyChange {
        std::vector<PublicKey> added;
        std::vector<PublicKey> removed;
        std::vector<PublicKey> left;      // see has_left(); they may be among `added`
        std::vector<PublicKey> returned;  // they had left
        bool absence_changed{false};
        [[nodiscard]] bool empty() const { return added.empty() && removed.empty() && !absence_changed; }
    };
    // The absent keys stay ours, so that their duties and other signers are known.
    KeyChange use_keys(std::vector<PublicKey> keys, duties::AbsentKeys absent = {});
    [[nodiscard]] const duties::AbsentKeys& absent() const { return absent_; }
    // The key no longer counts as permitted to sign here.
    [[nodiscard]] bool has_left(const PublicKey& key) const;

    // Takes what a node said of our keys; others' keys are ignored, a key that it does not name is unknown to the chain.
    // True if active() or with_index() has changed.
    bool apply(const std::vector<beacon::Validator>& validators);
    // Those whose activation was announced for `now` or before are active from then on, before any node calls them so: some
    // have a duty in their first slot. Those whose exit was announced for it have no duty from then on. True if active() has
    // changed.
    bool begin_epoch(Epoch now);
    // Who may sign anything; everybody until it is told. Asked again by look_again(), which is true if active() or with_index()
    // has changed.
    void hold_back(std::function<bool(const PublicKey&)> allows);
    bool look_again();

    [[nodiscard]] const std::vector<PublicKey>& keys() const { return keys_; }
    // Those that have duties now.
    [[nodiscard]] const Indices& active() const { return *active_; }
    // Those that are or were validators: one that has exited may still sit in a sync committee.
    [[nodiscard]] const Indices& with_index() const { return *with_index_; }
    // Those that have had duties since that epoch or longer, the oldest first, as far as nodes say it.
    [[nodiscard]] std::vector<PublicKey> active_since(Epoch epoch) const;
    // As active(), also those that are held back.
    [[nodiscard]] const Indices& active_on_chain() const { return *active_on_chain_; }
    [[nodiscard]] bool is_active(ValidatorIndex index) const {
        return std::ranges::any_of(active_on_chain(), [index](const auto& one) { return one.second == index; });
    }
    // The sum of all balances, active or not, as of the last apply().
    [[nodiscard]] Gwei total_balance() const { return total_balance_; }
    // Another number when others are in active_on_chain() or active() than before.
    [[nodiscard]] std::uint64_t version() const { return version_; }
    [[nodiscard]] std::size_t held_back() const { return active_on_chain_->size() - active_->size(); }
    // As the chain has them, by index.
    [[nodiscard]] std::vector<beacon::Validator> on_chain() const;
    // As the chain has it; nothing for a key that it does not know.
    [[nodiscard]] std::optional<beacon::Validator> find(const PublicKey& key) const;
    [[nodiscard]] std::vector<PublicKey> unknown() const;
    // Those that have duties but are leaving, each with the first epoch in which it has none.
    [[nodiscard]] const std::unordered_map<PublicKey, Epoch>& leaving() const { return exits_; }
    // Keys by status; "unknown" for those that the chain does not know. Counted when it has changed only.
    [[nodiscard]] const std::map<std::string, std::size_t>& by_status() const;
    [[nodiscard]] bool known() const { return applied_; }

private:
    struct Known {
        PublicKey key;
        ValidatorIndex index;
        std::uint32_t status{0};  // its place in words_
        bool active{false};
        std::optional<Epoch> since{};  // active, if a node said it
        std::optional<Epoch> activates{};
        std::optional<Epoch> exits{};
        std::optional<Epoch> withdrawable{};
        Gwei balance{};
        Gwei effective_balance{};
        std::optional<Root> withdrawal_credentials{};
    };
    using SharedIndices = std::shared_ptr<const Indices>;

    std::vector<PublicKey> keys_;                     // sorted
    duties::AbsentKeys absent_;                       // of keys_
    std::vector<Known> known_;                        // those on the chain, by key
    std::vector<std::string> words_;                  // every status that was ever heard
    std::unordered_map<PublicKey, Epoch> activates_;  // of those that are pending
    std::unordered_map<PublicKey, Epoch> exits_;      // of those that are active
    std::function<bool(const PublicKey&)> allows_;
    // Mostly one and the same.
    SharedIndices active_on_chain_{std::make_shared<const Indices>()};
    SharedIndices active_{active_on_chain_};
    SharedIndices with_index_{active_on_chain_};
    std::uint64_t version_{0};
    Gwei total_balance_{};
    bool applied_{false};
    mutable std::map<std::string, std::size_t> by_status_;  // empty: to be counted

    [[nodiscard]] const Known* find_known(const PublicKey& key) const;
    [[nodiscard]] beacon::Validator validator_of(const Known& known) const;
    [[nodiscard]] std::uint32_t place_of(const std::string& status);
    // Who of known_ is active has changed, or may have.
    void renew_active();
};

// As the Beacon API calls one that was `active`, from its exit epoch on.
[[nodiscard]] std::string status_after_exit(const std::string& active);

// "60 active_ongoing, 4 pending_queued"
[[nodiscard]] std::string describe(const ValidatorSet& set);

}  // namespace holdfast::validator
