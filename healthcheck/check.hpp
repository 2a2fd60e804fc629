// What one check says, steadied: a check turns bad after `fall` bad samples in a row, good after `rise` good ones. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "healthcheck/times.hpp"
#include "shared/validator/health.hpp"

namespace holdfast::healthcheck {

using health::Check;
using health::Impact;

// One check with its verdict.
struct CheckState {
    std::string name;
    bool ok{false};
    WallTime since;                                // the verdict's
    std::string detail;                            // of the last sample; while the verdict is bad, of the last bad one
    bool moves_duty{true};                         // by its impact
    bool last_sample_good{false};                  // whatever the verdict
    Impact impact{Impact::kUnable};                // while it is bad
    bool partial{false};                           // the last bad sample was a partial failure
    std::string remedy{};                          // while it reports a stop: how to end that
    std::optional<WallTime> planned_until{};       // of the same sample as `detail`
    std::string cause{};                           // likewise: HealthCheck::cause
    std::string summary{};                         // the sentence of `problem`, or empty
    std::optional<health::ProblemCode> problem{};  // HealthCheck::problem of the last bad sample; not in /healthz
    friend bool operator==(const CheckState&, const CheckState&) = default;

    // The name is a string because the state may come from another release.
    [[nodiscard]] bool is(Check id) const { return name == health::row_of(id).name; }
    // What its failure means.
    [[nodiscard]] health::ProblemCode code() const;
    // It fails, and /healthz must not return 200 even if no duty moves.
    [[nodiscard]] bool fails_health() const;
    // It fails, and that stops signing.
    [[nodiscard]] bool reports_stop() const;
};

// Null if it passes or is absent.
[[nodiscard]] const CheckState* find_failing(std::span<const CheckState> checks, Check id);

// All checks of a process. A check that was never seen before starts with its first sample's verdict.
class Checks {
public:
    Checks(std::uint32_t rise, std::uint32_t fall) : rise_{rise}, fall_{fall} {}

    // One sample of every check, in the order in which they are shown. A check that is missing in it is forgotten.
    void sample(const std::vector<validator::HealthCheck>& raw, WallTime now);

    [[nodiscard]] const std::vector<CheckState>& all() const { return states_; }
    // Every check that moves duty is good, and there was a sample.
    [[nodiscard]] bool ok() const;
    // No check says that the instance is unable to sign, and there was a sample.
    [[nodiscard]] bool able() const { return !states_.empty() && first_bad(Impact::kUnable) == nullptr; }
    // Null if no check with that impact is bad.
    [[nodiscard]] const CheckState* first_bad(Impact impact) const;
    // ok(), and no other check says that duties are being lost.
    [[nodiscard]] bool healthy() const;
    // ok() of the last samples, whatever the verdicts.
    [[nodiscard]] bool last_samples_good() const;
    // "beacon_nodes: 0 of 3 fit, 2 needed; protectors: ..."; empty if it is able.
    [[nodiscard]] std::string why_not() const;

private:
    std::uint32_t rise_;
    std::uint32_t fall_;
    std::vector<CheckState> states_;
    std::vector<std::uint32_t> against_;  // samples in a row that contradict the verdict, parallel to states_
};

}  // namespace holdfast::healthcheck
