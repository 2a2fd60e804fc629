// What clients tell ahead of time: where blocks shall pay to, registrations with builders, preferences. Pure: signatures are
// judged elsewhere.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "shared/ethereum/validator_messages.hpp"
#include "simulator/chain_config.hpp"

namespace holdfast::sim {

class PreparationBook {
public:
    explicit PreparationBook(const ChainConfig& config) : config_{config} {}

    void prepare(std::size_t node, ValidatorIndex validator, const Address& payee);
    // What that node was told last; nothing if it was told nothing.
    [[nodiscard]] std::optional<Address> payee(std::size_t node, ValidatorIndex validator) const;
    // The node has been restarted.
    void forget(std::size_t node) { payees_.erase(node); }
    // What any node was told last.
    [[nodiscard]] Address wanted_payee(ValidatorIndex validator) const;

    // `now`: Unix seconds.
    [[nodiscard]] std::optional<std::string> fault_of(const ethereum::ValidatorRegistration& registration,
                                                      std::int64_t now) const;
    void take(std::uint64_t validator, const ethereum::ValidatorRegistration& registration);
    [[nodiscard]] bool registered(ValidatorIndex validator) const { return registrations_.contains(validator.value); }
    [[nodiscard]] std::size_t registered() const { return registrations_.size(); }
    // The newest of each validator, by index.
    [[nodiscard]] const std::map<std::uint64_t, ethereum::ValidatorRegistration>& registrations() const {
        return registrations_;
    }

    // `proposer`: who proposes in the slot that they are for; `dependent`: of its epoch.
    [[nodiscard]] std::optional<std::string> fault_of(const ethereum::ProposerPreferences& preferences, Slot now,
                                                      ValidatorIndex proposer, const Root& dependent) const;
    // The first for a slot are those that count, unless the chain has reorganised. False if others come after them.
    bool take(const ethereum::ProposerPreferences& preferences);
    // Nothing either if they are among the first `forgotten` that were taken.
    [[nodiscard]] std::optional<Address> preferred_payee(Slot slot, ValidatorIndex validator,
                                                         std::uint64_t forgotten = 0) const;
    [[nodiscard]] std::uint64_t preferences_taken() const { return preferences_taken_; }

private:
    ChainConfig config_;
    std::map<std::size_t, std::map<std::uint64_t, Address>> payees_;  // by node, by validator
    std::map<std::uint64_t, Address> wanted_;
    std::map<std::uint64_t, ethereum::ValidatorRegistration> registrations_;
    struct Preferred {
        Address payee;
        Root dependent_root;
        std::uint64_t number{0};
        // Of a conflicting later message, which only a node that has forgotten the first accepts.
        Address later_payee{};
        std::uint64_t later_number{0};
    };
    std::map<std::pair<Slot, std::uint64_t>, Preferred> preferences_;
    std::uint64_t preferences_taken_{0};
};

}  // namespace holdfast::sim
