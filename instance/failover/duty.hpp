// What the driver needs of the engine and the quorum: a face that tests can wear.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "healthcheck/coordinator.hpp"
#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/protection/quorum_client.hpp"
#include "shared/validator/engine.hpp"

namespace holdfast::instance {

class Duty : public healthcheck::DutyView {
public:
    // As Engine's.
    virtual Task<Result<void>> take_over(SteadyTime deadline) = 0;
    virtual void stand_down() = 0;
    virtual void close_after(Slot last) = 0;
    virtual void reopen() = 0;
    // Whom the protectors hear.
    virtual Task<healthcheck::Sight> look(SteadyTime deadline) = 0;
    // What heartbeats say has changed.
    virtual void beat_now() = 0;
};

class EngineDuty final : public Duty {
public:
    using MoreChecks = std::function<std::vector<validator::HealthCheck>()>;
    using NeededHosts = std::function<std::vector<std::string>()>;
    // A takeover waits for it, and fails with it.
    using BeforeDuty = std::function<Task<Result<void>>(SteadyTime deadline)>;

    // Everything passed must outlive the object. `self`: our name. `more_checks`: of parts other than the engine.
    EngineDuty(Clock& clock, validator::Engine& engine, protection::QuorumClient& quorum, std::string self,
               const healthcheck::FailoverTimes& times, MoreChecks more_checks = {}, NeededHosts needed_hosts = {},
               BeforeDuty before_duty = {})
        : clock_{clock},
          engine_{engine},
          quorum_{quorum},
          self_{std::move(self)},
          times_{times},
          more_checks_{std::move(more_checks)},
          needed_hosts_{std::move(needed_hosts)},
          before_duty_{std::move(before_duty)} {}

    Task<Result<void>> take_over(SteadyTime deadline) override;
    void stand_down() override {
        ++stand_downs_;
        engine_.stand_down();
    }
    void close_after(Slot last) override { engine_.close_after(last); }
    void reopen() override { engine_.reopen(); }
    [[nodiscard]] std::vector<validator::HealthCheck> checks() const override;
    [[nodiscard]] validator::Progress progress() const override { return engine_.reports().progress(); }
    [[nodiscard]] Duration slot_duration() const override;
    [[nodiscard]] std::uint64_t slots_per_epoch() const override { return engine_.slots_per_epoch(); }
    [[nodiscard]] healthcheck::AcceptedBranch accepted_branch() const override;
    [[nodiscard]] std::vector<std::string> needed_hosts() const override {
        return needed_hosts_ ? needed_hosts_() : std::vector<std::string>{};
    }
    [[nodiscard]] healthcheck::DrainView drain_view() const override;
    [[nodiscard]] std::optional<std::string> fenced_by() const override;
    [[nodiscard]] bool has_twin() const override { return quorum_.heartbeats().has_twin(); }
    Task<healthcheck::Sight> look(SteadyTime deadline) override;
    [[nodiscard]] std::optional<healthcheck::Sight> glance() const override;
    void beat_now() override { quorum_.heartbeats().beat_now(); }

private:
    Clock& clock_;
    validator::Engine& engine_;
    protection::QuorumClient& quorum_;
    std::string self_;
    healthcheck::FailoverTimes times_;
    MoreChecks more_checks_;
    NeededHosts needed_hosts_;
    BeforeDuty before_duty_;
    std::uint64_t stand_downs_{0};

    [[nodiscard]] healthcheck::Sight see(const std::vector<std::vector<protection::Heard>>& heard,
                                         const healthcheck::FailoverTimes& times) const;
};

}  // namespace holdfast::instance
