#include "shared/validator/slashing_detection.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/health/problems.hpp"
#include "shared/signing/safety_rule.hpp"
#include "shared/validator/safety/foreign_signers.hpp"

namespace holdfast::validator {

namespace {

// The same in every process, so that a slashing is halted only once.
protection::HaltId slashing_id(protection::HaltReason reason, const PublicKey& key) {
    return protection::make_halt_id(reason, to_hex(key));
}

bool was_halted_as_slashed(const HaltWatch& halts, const PublicKey& key) {
    constexpr HaltWatch::Reason kReason = HaltWatch::Reason::kSlashed;
    return halts.is_recorded(slashing_id(kReason, key), kReason, {key});
}

std::string names(const std::vector<PublicKey>& keys) {
    std::string text;
    for (const PublicKey& key : keys) text += (text.empty() ? "" : ", ") + to_hex(key);
    return text;
}

}  // namespace

SlashingDetection::SlashingDetection(Clock& clock, beacon::BeaconNodes& nodes, protection::QuorumClient& quorum,
                                     const ethereum::SlotClock& slots, HaltWatch& halts, EvidenceWatch& evidence,
                                     std::function<bool(const PublicKey&)> established, std::function<void()> on_change,
                                     SlashingOptions options)
    : clock_{clock},
      nodes_{nodes},
      quorum_{quorum},
      slots_{slots},
      halts_{halts},
      evidence_{evidence},
      established_{std::move(established)},
      on_change_{std::move(on_change)},
      options_{options} {
    evidence_.subscribe([this](const std::vector<Evidence>& proven) { on_evidence(proven); });
}

void SlashingDetection::on_event(std::size_t node, const beacon::SlashingEvent& event) {
    for (const ValidatorIndex index : event.validators) {
        const auto known = known_.find(index);
        if (known == known_.end() || confirmed_.contains(known->second.key)) continue;
        const Claim claim{Claim::Kind::kSlashingEvent, known->second.key, index};
        if (evidence_.book().find(claim) == nullptr) {
            log_warn("Beacon node {} reports a slashing of validator {} for two {}", nodes_.node(node).url(), index.value,
                     event.by_blocks ? "blocks" : "attestations");
        }
        evidence_.report(claim, node);
    }
    evidence_.settle();
}

// Of one node, whichever it was: enough to stop, and to ask all.
void SlashingDetection::on_validators(const std::vector<beacon::Validator>& validators) {
    for (const beacon::Validator& validator : validators) {
        known_[validator.index].key = validator.key;
        if (is_slashed(validator) && !confirmed_.contains(validator.key))
            evidence_.report({Claim::Kind::kSlashedState, validator.key, validator.index}, std::nullopt);
    }
    evidence_.settle();
    for (const beacon::Validator& validator : validators) {
        if (!is_slashed(validator) && !reports_.contains(validator.key)) known_[validator.index].seen_unslashed = true;
    }
}

void SlashingDetection::forget(const std::vector<PublicKey>& keys) {
    if (keys.empty()) return;
    const std::set<PublicKey> removed{keys.begin(), keys.end()};
    std::erase_if(known_, [&removed](const auto& entry) { return removed.contains(entry.second.key); });
    for (const PublicKey& key : keys) {
        evidence_.forget_slashing(key);
        confirmed_.erase(key);
        reports_.erase(key);
        fresh_.erase(key);
    }
    update();
}

void SlashingDetection::on_halts(const HaltWatch::Change& change) {
    if (!change.lifted.empty()) std::erase_if(fresh_, [this](const PublicKey& key) { return !reports_.contains(key); });
    update();
}

void SlashingDetection::update_report(const Evidence& evidence) {
    const PublicKey& key = evidence.claim.key;
    const auto [entry, is_new] = reports_.try_emplace(key);
    Report& report = entry->second;
    if (is_new) {
        const auto known = known_.find(evidence.claim.validator);
        if (known != known_.end() && known->second.seen_unslashed) {
            log_error("Validator {} appears to be slashed; its key has stopped signing", to_hex(key));
            fresh_.insert(key);
            if (established_(key)) report.signed_here = true;
        } else if (evidence.status != Evidence::Status::kDenied) {
            log_warn("Validator {} was already slashed; its key will not sign", to_hex(key));
        }
        if (!report.signed_here && options_.records == nullptr) report.signed_here = false;
    }
    if (std::exchange(report.status, evidence.status) != evidence.status && evidence.status == Evidence::Status::kDenied)
        log_warn("Another beacon node denies that validator {} is slashed; only this key stops, for two epochs", to_hex(key));
}

void SlashingDetection::on_evidence(const std::vector<Evidence>& proven) {
    using enum Evidence::Status;
    for (const Evidence& evidence : proven) {
        if (evidence.claim.is_slashing() && confirmed_.insert(evidence.claim.key).second) update_report(evidence);
    }
    std::set<PublicKey> stopped;
    dismissed_ = 0;
    for (const auto& [id, evidence] : evidence_.book().all()) {
        if (!evidence.claim.is_slashing() || evidence.status == kProven) continue;
        if (evidence.status == kDismissed) {
            ++dismissed_;
        } else {
            stopped.insert(evidence.claim.key);
            update_report(evidence);
        }
    }
    if (reports_.empty()) return;
    std::erase_if(reports_, [&](const auto& entry) {
        if (confirmed_.contains(entry.first) || stopped.contains(entry.first)) return false;
        fresh_.erase(entry.first);
        log_warn("No second beacon node shows validator {} as slashed; resuming its duties", to_hex(entry.first));
        return true;
    });
    halt_confirmed();
    wake_.notify_all();
}

// A key that is new, halted, or known to be slashed says nothing about the other keys.
bool SlashingDetection::halts_all(const PublicKey& key, const Report& report) const {
    return options_.on_slashing == OnSlashing::kHaltAll && report.signed_here.value_or(false) && !halts_.halted(key) &&
           !was_halted_as_slashed(halts_, key) && in_force(SafetyRule::kSlashingHaltsInstallation);
}

void SlashingDetection::halt_confirmed() {
    using Reason = HaltWatch::Reason;
    for (const PublicKey& key : confirmed_) {
        const auto report = reports_.find(key);
        if (report == reports_.end() || !report->second.signed_here) continue;
        const bool all = halts_all(key, report->second);
        const std::string evidence = "validator " + to_hex(key);
        if (fresh_.contains(key)) log_error("Validator {} is slashed; halting it", to_hex(key));
        halts_.halt_keys(slashing_id(Reason::kSlashed, key), Reason::kSlashed, {key}, evidence);
        if (all) halts_.halt_installation(slashing_id(Reason::kSlashing, key), Reason::kSlashing, evidence);
        reports_.erase(report);
    }
    update();
    if (on_change_) on_change_();
}

void SlashingDetection::update() {
    stops_all_ = std::ranges::any_of(reports_, [this](const auto& entry) {
        return entry.second.status != Evidence::Status::kDenied && halts_all(entry.first, entry.second);
    });
}

Epoch SlashingDetection::current_epoch() const { return nodes_.spec().epoch_of(slots_.slot_at(clock_.now())); }

Task<void> SlashingDetection::run() {
    for (;;) {
        const bool undecided = std::ranges::any_of(reports_, [](const auto& entry) { return !entry.second.signed_here; });
        if (undecided) co_await read_records();
        if (reports_.empty()) {
            co_await wake_.wait();
        } else {
            co_await wake_.wait_until(clock_, clock_.steady() + options_.retry);
        }
    }
}

// A validator that was slashed while this instance was down is a new incident. One that was slashed before it came is not.
Task<void> SlashingDetection::read_records() {
    if (!halts_.known()) co_return;
    const Epoch now = current_epoch();
    const protection::RecordQuery query{
        .first = now - std::min<std::uint64_t>(now.value, 1), .last = now + 1, .with_status = true, .with_earlier = true};
    const auto read = co_await read_signature_records(*options_.records, query, clock_.steady() + options_.call_timeout);
    if (!read) co_return;
    const SignatureRecords& records = read.value();
    for (auto& [key, report] : reports_) {
        if (report.signed_here) continue;
        report.signed_here = halts_.unless_imported_since(key, records.latest_own(quorum_.recorded_key(key))).has_value();
        const bool known = halts_.halted(key) || was_halted_as_slashed(halts_, key);
        if (*report.signed_here && !known) fresh_.insert(key);
    }
    halt_confirmed();
}

HealthCheck SlashingDetection::check() const {
    HealthCheck check{Check::kSlashing, fresh_.empty(), "no validator is slashed"};
    if (!confirmed_.empty()) check.detail = count_text(confirmed_.size(), "was", "were") + " already slashed";
    if (dismissed_ > 0) check.detail += "; a beacon node's report on " + count_text(dismissed_, "validator") + " was denied";
    const auto denied = [this](const PublicKey& key) {
        const auto report = reports_.find(key);
        return report != reports_.end() && report->second.status == Evidence::Status::kDenied;
    };
    if (!fresh_.empty()) {
        check.detail = std::ranges::all_of(fresh_, denied)
                           ? "stopped for two epochs, because one beacon node reports a slashing that another denies: "
                           : "slashed: ";
        check.detail += names({fresh_.begin(), fresh_.end()});
    }
    if (!std::ranges::any_of(fresh_, [this](const PublicKey& key) { return confirmed_.contains(key); })) {
        check.problem = std::ranges::all_of(fresh_, denied) && !stops_all_ ? health::ProblemCode::kSlashingDenied
                                                                           : health::ProblemCode::kSlashingReported;
    }
    if (stops_all_) check.detail += "; all validators are stopped, and will be halted unless another beacon node denies this";
    if (const std::string halt = halts_.explain(HaltWatch::Reason::kSlashing); !halt.empty()) {
        check.ok = false;
        check.problem.reset();
        check.detail = fresh_.empty() ? halt : check.detail + "; " + halt;
    }
    return check;
}

}  // namespace holdfast::validator
