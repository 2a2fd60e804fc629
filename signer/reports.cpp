#include "signer/reports.hpp"

#include <algorithm>
#include <cctype>
#include <vector>

#include "shared/base/log.hpp"
#include "signer/request.hpp"

namespace holdfast::signer {

namespace {

constexpr std::size_t kLoggedPerSlotMax = 1000;
const std::vector<double> kSignSeconds{0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5};
const std::vector<double> kResponseSeconds{0.0005, 0.001, 0.002, 0.003, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2};

double seconds(Duration duration) { return to_ms(duration) / 1000; }

// Messages quote client input, which must not be able to forge a log line.
std::string on_one_line(std::string text) {
    std::ranges::replace_if(
        text, [](unsigned char c) { return std::iscntrl(c) != 0; }, ' ');
    return text;
}

}  // namespace

void Reports::on_outcome(std::string_view type, const std::string& key, const Outcome& outcome, Slot slot) {
    tally_.note(type, key, outcome, clock_.now());
    if (slot != slot_) logged_.clear();
    slot_ = slot;
    const auto* failure = std::get_if<Failure>(&outcome);
    const ResultCode result_code = failure == nullptr ? ResultCode::kSigned : failure->result_code;
    count(type, result_code);
    // An exit is irreversible, so each one is logged, without a rate limit.
    if (type == kVoluntaryExitType && (result_code == ResultCode::kSigned || result_code == ResultCode::kRefused)) {
        log_warn("{} a voluntary exit for {}", result_code == ResultCode::kSigned ? "Signed" : "Refused", key);
    } else if (failure != nullptr) {
        log(type, key, *failure);
    } else if (!no_quorum_.why().empty() && (type == "ATTESTATION" || type == "BLOCK_V2")) {
        if (no_quorum_.on_success()) log_info("The protector quorum is approving requests again");
    }
}

void Reports::count(std::string_view type, ResultCode result_code) {
    auto of_type = outcome_counters_.find(type);
    if (of_type == outcome_counters_.end()) of_type = outcome_counters_.try_emplace(std::string{type}).first;
    auto counter = of_type->second.find(result_code);
    if (counter == of_type->second.end()) {
        const MetricLabels labels{{"type", std::string{type}}, {"result", std::string{to_string(result_code)}}};
        const Counter made =
            metrics_.counter("holdfast_signer_requests_total", "Signing requests by type and result, counted per key", labels);
        counter = of_type->second.emplace(result_code, made).first;
    }
    counter->second.add();
}

void Reports::log(std::string_view type, const std::string& key, const Failure& failure) {
    if (failure.result_code == ResultCode::kNoQuorum) {
        // A missing quorum affects all keys, so it is not logged per key.
        if (no_quorum_.on_failure(failure.message, clock_.steady())) log_warn("Signing failed: {}", failure.message);
        return;
    }
    const bool by_key = failure.result_code == ResultCode::kRefused;
    const std::string what = std::string{type} + " " + std::string{to_string(failure.result_code)} + (by_key ? " " + key : "");
    if (logged_.size() >= kLoggedPerSlotMax || !logged_.insert(what).second) return;
    log_warn("{}", on_one_line("Request" + (key.empty() ? "" : " for " + key) + " failed: " + failure.message));
}

void Reports::on_duration(std::string_view type, Duration duration) {
    auto found = durations_.find(type);
    if (found == durations_.end()) {
        const Histogram made =
            metrics_.histogram("holdfast_signer_answer_seconds", "Time taken to respond to a signing request", kSignSeconds,
                               {{"type", std::string{type}}});
        found = durations_.emplace(std::string{type}, made).first;
    }
    found->second.observe(seconds(duration));
}

void Reports::on_protector_latency(const std::string& member, Duration latency) {
    metrics_
        .histogram("sp_member_answer_seconds", "Time taken by the protector to respond to an approval request",
                   kResponseSeconds, {{"member", member}})
        .observe(seconds(latency));
}

}  // namespace holdfast::signer
