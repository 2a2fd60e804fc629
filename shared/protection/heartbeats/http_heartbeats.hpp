// Heartbeats over HTTP. They keep the connections for approvals open, and relay each protector's position to the others, which
// detects a restored database.
#pragma once

#include <map>
#include <string>

#include "shared/protection/heartbeats/heartbeat_channel.hpp"
#include "shared/protection/member_group.hpp"

namespace holdfast::protection {

class HttpHeartbeats final : public HeartbeatChannel {
public:
    // Gets a protector's URL and HeartbeatAnswer::certificates. May be empty.
    using OnCertificates = std::function<void(const std::string& url, const std::string& tag)>;

    HttpHeartbeats(MemberGroup& group, Duration interval, std::function<RequestHead()> make_head,
                   OnCertificates on_certificates)
        : group_{group},
          interval_{interval},
          make_head_{std::move(make_head)},
          on_certificates_{std::move(on_certificates)},
          beating_{group.requests.executor()} {}

    void start_heartbeats(std::function<Beat()> beat) override;
    void beat_now() override;
    [[nodiscard]] bool has_twin() const override;
    void stop_heartbeats() override { beating_.cancel(); }
    Task<Result<std::vector<std::vector<Heard>>>> heard(SteadyTime deadline) override;
    [[nodiscard]] std::vector<std::vector<Heard>> heard_with_beats() const override;
    [[nodiscard]] Duration heard_lately() const override { return interval_ * 3 / 2; }
    Task<Result<std::string>> exchange_split_state(std::size_t protector, std::string state, SteadyTime deadline) override {
        return group_.members.at(protector)->split_state(make_head_(), std::move(state), deadline);
    }

    [[nodiscard]] bool responded_lately(const std::string& member) const;
    // After stop_heartbeats().
    Task<void> join() { return beating_.join(); }

private:
    MemberGroup& group_;
    Duration interval_;
    std::function<RequestHead()> make_head_;
    OnCertificates on_certificates_;
    TaskGroup beating_;
    std::uint64_t beats_wanted_{0};  // how often beat_now() was called
    std::optional<SteadyTime> twin_heard_;
    struct Told {
        SteadyTime when;
        std::vector<Heard> heard;
        Position position;
    };
    std::map<std::string, Told> told_;  // by each member, in answer to its last heartbeat
    Notifier beat_wanted_;

    Task<void> beat_for_ever(MemberPtr member, std::function<Beat()> beat);
};

}  // namespace holdfast::protection
