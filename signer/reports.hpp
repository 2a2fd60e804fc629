// Records request outcomes in the metrics and the log. The log matters because some clients, such as Prysm, hide the reason for
// a failure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "shared/base/log_throttle.hpp"
#include "shared/base/metrics.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "signer/outcome.hpp"
#include "signer/tally.hpp"

namespace holdfast::signer {

class Reports {
public:
    // Both must outlive the object.
    Reports(Metrics& metrics, Clock& clock) : metrics_{metrics}, clock_{clock} {}

    // `type` is the API's request type, or "unknown". `key` is the requested key, if known. `slot` is the current slot. Per
    // slot, a refusal is logged once per key and any other failure once per type.
    void on_outcome(std::string_view type, const std::string& key, const Outcome& outcome, Slot slot);
    // Time from receiving the complete request to having the complete response.
    void on_duration(std::string_view type, Duration duration);
    void on_protector_latency(const std::string& member, Duration latency);
    [[nodiscard]] const Tally& tally() const { return tally_; }

private:
    Metrics& metrics_;
    Clock& clock_;
    // By request type, created on demand.
    std::map<std::string, std::map<ResultCode, Counter>, std::less<>> outcome_counters_;
    std::map<std::string, Histogram, std::less<>> durations_;
    Slot slot_;
    std::set<std::string> logged_;  // in the current slot
    LogThrottle no_quorum_;
    Tally tally_;

    void count(std::string_view type, ResultCode result_code);
    void log(std::string_view type, const std::string& key, const Failure& failure);
};

}  // namespace holdfast::signer
