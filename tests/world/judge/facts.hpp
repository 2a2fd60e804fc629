// What the judges of a pair or a single instance share, and the judges themselves. Each returns a violation, or an empty
// string.
#pragma once

#include <string>

#include "tests/world/judge/judge.hpp"
#include "tests/world/judge/key_history.hpp"

namespace holdfast::world {

struct Facts {
    Facts(const Scenario& its_scenario, const Recording& its_recording) : scenario{its_scenario}, recording{its_recording} {}

    const Scenario& scenario;
    const Recording& recording;
    Timeline timeline{scenario, recording};
    Protectors protectors{timeline};
    KeyHistory keys{timeline, protectors};
};

[[nodiscard]] std::string judge_quorum(const Facts& facts);
[[nodiscard]] std::string judge_safety(const Facts& facts);
// Counts lockouts by accepted limit, beside those of a plain client.
[[nodiscard]] std::string judge_splits(const Facts& facts, std::map<std::string, std::uint64_t>& counts);
// Adds the number of duties, and of those that each rule of the reference client excused, to `counts`.
[[nodiscard]] std::string judge_availability(const Facts& facts, std::map<std::string, std::uint64_t>& counts);
[[nodiscard]] std::string judge_proposals(const Facts& facts);
[[nodiscard]] std::string judge_payments(const Facts& facts);
[[nodiscard]] std::string judge_failover(const Facts& facts);
[[nodiscard]] std::string judge_reports(const Facts& facts);
// Counts whether the run lasts long enough to tell.
[[nodiscard]] std::string judge_recovery(const Facts& facts, std::map<std::string, std::uint64_t>& counts);

}  // namespace holdfast::world
