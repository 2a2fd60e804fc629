// Decides when changed fee recipients are notified, and by which instance. Pure.
//
// Changes are collected until none has come for a while. The instances wait for different times, and the second one stays
// silent if the first has notified the same addresses. So a change that only one of them has is still notified.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "instance/alarms/announced_fees.hpp"
#include "shared/base/time.hpp"
#include "shared/duties/registry/validator_registry.hpp"

namespace holdfast::instance {

struct KeyFeeRecipient {
    PublicKey key{};
    std::optional<Address> address{};
    duties::SettingOrigin origin{duties::SettingOrigin::kNone};
};

class FeeRecipientChanges {
public:
    // `stored`: render() of the previous run. Without a valid one, the first addresses are no change.
    FeeRecipientChanges(bool is_primary, std::string_view stored);

    // `current`: the keys that may sign. `excluded`: disabled and deleted keys, which are forgotten. Other keys are remembered,
    // because a remote signer may list them only later.
    void observe(const std::vector<KeyFeeRecipient>& current, const std::vector<PublicKey>& excluded, SteadyTime now);
    void on_other_instance(const AnnouncedFees& other, SteadyTime now);
    // Returns the text of a notification that is due. Without `can_notify`, the changes are left to the other instance.
    [[nodiscard]] std::optional<std::string> take_due(SteadyTime now, bool can_notify);

    [[nodiscard]] const AnnouncedFees& announced() const { return announced_; }
    // Whether render() has changed since the last call.
    [[nodiscard]] bool take_unsaved();
    // A header, AnnouncedFees::number, and a line "KEY ADDRESS" or "KEY none" for each key. Changes that are not notified yet
    // are left out, so that a restart finds them again.
    [[nodiscard]] std::string render() const;

private:
    using Addresses = std::map<PublicKey, std::optional<Address>>;
    struct Change {
        std::optional<Address> from{};
        std::optional<Address> to{};
        duties::SettingOrigin origin{};
        std::set<PublicKey> keys{};
    };
    struct Pending {
        SteadyTime first{};
        SteadyTime last{};
        bool at_start{false};           // found by the first observe()
        Addresses before{};             // of the changed keys
        std::vector<Change> changes{};  // the first few
        bool has_more{false};
    };

    bool is_primary_;
    bool is_new_{true};  // nothing was stored, and the other instance has not been heard
    bool has_observed_{false};
    bool unsaved_{false};
    Addresses known_;
    std::map<PublicKey, SteadyTime> added_;  // keys that were added a moment ago
    std::optional<Pending> pending_;
    std::string digest_;            // of the current addresses
    std::string inherited_digest_;  // what the other instance had when this one was new
    AnnouncedFees announced_;
    std::uint64_t other_number_{0};

    void add_change(const KeyFeeRecipient& current, const std::optional<Address>& before, SteadyTime now);
    void settle();
    [[nodiscard]] static std::string describe(const Pending& pending);
};

}  // namespace holdfast::instance
