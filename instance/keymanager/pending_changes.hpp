// Leaves the changes that the paired instance has not confirmed at the protectors, sealed with the pairing keys, and merges
// those that it has left. A message pairs nobody, confirms nothing and is no contact. I/O thread only.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "instance/keymanager/key_sync.hpp"
#include "shared/base/task_group.hpp"
#include "shared/protection/admin/sealed_messages.hpp"

namespace holdfast::keymanager {

class PendingChanges {
public:
    // `http` holds the instance's certificate. All references must outlive the object and its tasks.
    PendingChanges(Manager& manager, const KeySync& key_sync, net::HttpClient& http, const protection::Cluster& cluster);

    // Once the keys are loaded. The tasks end by cancellation.
    void start(TaskGroup& tasks);
    // Returns once the messages of all protectors are merged, or two seconds after those of a quorum.
    Task<void> wait_for_first_read();
    // Waits until the other instance or a quorum has all changes so far. Returns false if neither has.
    Task<bool> deliver();
    // Whether a quorum holds every change up to this number that the other instance lacks.
    [[nodiscard]] bool is_at_protectors(std::uint64_t change) const;

    // Another instance has made contact, but the two have not approved each other, so no change reaches it.
    [[nodiscard]] bool awaits_pairing() const;
    // Describes changes that the other instance has announced, and that do not apply here; otherwise empty.
    [[nodiscard]] std::string missing_changes() const;
    // Names a protector whose message does not open; otherwise empty.
    [[nodiscard]] std::string unreadable_message() const;

private:
    struct Outgoing {
        protection::SealedMessage message{};
        std::uint64_t upto{0};
        bool covers_all{false};  // it is complete, and no imported key waits for key sync
    };
    struct Protector {
        protection::ClusterMember member;
        bool was_asked{false};
        bool was_read{false};
        std::string holds{};         // the id of our message there
        std::string read_id{};       // of the partner's latest message there
        std::uint64_t sent_upto{0};  // of the last attempt
        std::uint64_t held_upto{0};  // of the message that it holds, if that covers all
        SteadyTime next_poll{};
        std::string problem{};
    };

    Manager& manager_;
    const KeySync& key_sync_;
    net::HttpClient& http_;
    Clock& clock_;
    std::size_t quorum_;
    std::vector<Protector> protectors_;
    std::optional<Outgoing> outgoing_;
    std::uint64_t built_upto_{0};  // outgoing_ reflects the changes up to this one
    SyncProgress built_for_{};
    // The latest of the partner's changes that its complete and its incomplete messages stand for.
    std::uint64_t received_upto_{0};
    std::uint64_t announced_upto_{0};
    std::string numbered_by_;                  // the pairing key to which these two belong
    std::set<std::string> announced_sources_;  // the options of the sources in the partner's messages
    Notifier changed_;

    [[nodiscard]] bool is_paired() const;
    [[nodiscard]] bool is_outdated() const;
    [[nodiscard]] bool has_quorum_read() const;
    [[nodiscard]] bool may_withdraw(const Protector& protector) const;
    Task<void> keep_message_current();
    Task<void> build_message();
    Task<void> serve(Protector& protector);
    Task<void> exchange(Protector& protector);
    Task<void> merge(Protector& protector, protection::SealedMessage message);
};

}  // namespace holdfast::keymanager
