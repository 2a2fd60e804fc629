#include "shared/validator/slashing_detection.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/signing/safety_rule.hpp"
#include "shared/validator/signature_records.hpp"

namespace holdfast::validator {

namespace {

// A slashing is in a block within a few slots; one that no other node knows after so long is not coming.
constexpr std::uint64_t kDoubtEpochs = 2;
// Nodes whose reports confirm a slashing, where there are so many.
constexpr std::size_t kReportsNeeded = 2;

// The same in every process, so that a slashing is halted only once.
protection::HaltId slashing_id(protection::HaltReason reason, const PublicKey& key) {
    return protection::make_halt_id(reason, to_hex(key));
}

void append(std::vector<PublicKey>& to, const std::vector<PublicKey>& keys) { to.insert(to.end(), keys.begin(), keys.end()); }

std::string names(const std::vector<PublicKey>& keys) {
    std::string text;
    for (const PublicKey& key : keys) text += (text.empty() ? "" : ", ") + to_hex(key);
    return text;
}

}  // namespace

bool is_slashed(const beacon::Validator& validator) { return validator.status.ends_with("_slashed"); }

SlashingRule::SlashingRule(std::size_t nodes, std::size_t threshold) : nodes_{nodes}, threshold_{threshold} {}

SlashingRule::Change SlashingRule::suspect(const std::vector<PublicKey>& keys, Epoch now) {
    Change change;
    for (const PublicKey& key : keys) {
        if (confirmed_.contains(key)) continue;
        const bool is_new = suspected_.try_emplace(key, Suspicion{now, {}, {}, {}}).second;
        if (is_new) change.suspected.push_back(key);
    }
    return change;
}

SlashingRule::Change SlashingRule::on_event(std::size_t node, const std::vector<PublicKey>& keys, Epoch now) {
    Change change = suspect(keys, now);
    for (const PublicKey& key : keys) {
        const auto entry = suspected_.find(key);
        if (entry == suspected_.end()) continue;
        entry->second.events.insert(node);
        conclude(key, change);
    }
    return change;
}

SlashingRule::Change SlashingRule::on_status(std::size_t node, const std::vector<beacon::Validator>& validators, Epoch now) {
    Change change;
    for (const beacon::Validator& validator : validators) {
        const bool slashed = is_slashed(validator);
        if (slashed) append(change.suspected, suspect({validator.key}, now).suspected);
        const auto entry = suspected_.find(validator.key);
        if (entry == suspected_.end()) continue;
        (slashed ? entry->second.slashed : entry->second.not_slashed).insert(node);
        (slashed ? entry->second.not_slashed : entry->second.slashed).erase(node);
        conclude(validator.key, change);
    }
    return change;
}

void SlashingRule::conclude(const PublicKey& key, Change& change) {
    const Suspicion& suspicion = suspected_.at(key);
    std::set<std::size_t> reporting = suspicion.events;
    reporting.insert(suspicion.slashed.begin(), suspicion.slashed.end());
    if (reporting.empty()) return;
    if (reporting.size() < std::min(kReportsNeeded, nodes_) && in_force(SafetyRule::kSlashingNeedsTwoNodes)) return;
    suspected_.erase(key);
    confirmed_.insert(key);
    change.confirmed.push_back(key);
}

SlashingRule::Change SlashingRule::on_epoch(Epoch now) {
    Change change;
    for (const auto& [key, suspicion] : suspected_) {
        const bool old = now >= suspicion.since + kDoubtEpochs;
        if (old && suspicion.not_slashed.size() >= threshold_) change.resumed.push_back(key);
    }
    for (const PublicKey& key : change.resumed) suspected_.erase(key);
    return change;
}

void SlashingRule::forget(const PublicKey& key) {
    suspected_.erase(key);
    confirmed_.erase(key);
}

std::vector<PublicKey> SlashingRule::suspected() const {
    std::vector<PublicKey> keys;
    for (const auto& [key, suspicion] : suspected_) keys.push_back(key);
    return keys;
}

SlashingDetection::SlashingDetection(Clock& clock, beacon::BeaconNodes& nodes, protection::QuorumClient& quorum,
                                     const ethereum::SlotClock& slots, HaltWatch& halts,
                                     std::function<bool(const PublicKey&)> established, std::function<void()> on_change,
                                     SlashingOptions options)
    : clock_{clock},
      nodes_{nodes},
      quorum_{quorum},
      slots_{slots},
      halts_{halts},
      established_{std::move(established)},
      on_change_{std::move(on_change)},
      options_{options},
      rule_{nodes.count(), nodes.threshold()} {}

void SlashingDetection::on_event(std::size_t node, const beacon::SlashingEvent& event) {
    std::vector<PublicKey> ours;
    for (const ValidatorIndex index : event.validators) {
        const auto key = known_.find(index);
        if (key != known_.end()) ours.push_back(key->second.key);
    }
    if (ours.empty()) return;
    rule_.set_nodes(nodes_.count(), nodes_.threshold());
    apply(rule_.on_event(node, ours, current_epoch()),
          std::string{event.by_blocks ? "two blocks" : "two attestations"} + ", reported by " + nodes_.node(node).url());
}

// Of one node, whichever it was: enough to stop, and to ask all.
void SlashingDetection::on_validators(const std::vector<beacon::Validator>& validators) {
    std::vector<PublicKey> slashed;
    for (const beacon::Validator& validator : validators) {
        known_[validator.index].key = validator.key;
        if (is_slashed(validator)) slashed.push_back(validator.key);
    }
    apply(rule_.suspect(slashed, current_epoch()), "validator status");
    for (const beacon::Validator& validator : validators) {
        if (!is_slashed(validator) && !reports_.contains(validator.key)) known_[validator.index].seen_unslashed = true;
    }
}

void SlashingDetection::forget(const std::vector<PublicKey>& keys) {
    if (keys.empty()) return;
    const std::set<PublicKey> removed{keys.begin(), keys.end()};
    std::erase_if(known_, [&removed](const auto& entry) { return removed.contains(entry.second.key); });
    for (const PublicKey& key : keys) {
        rule_.forget(key);
        reports_.erase(key);
        fresh_.erase(key);
    }
    update();
}

void SlashingDetection::on_halts(const HaltWatch::Change& change) {
    if (!change.lifted.empty()) std::erase_if(fresh_, [this](const PublicKey& key) { return !reports_.contains(key); });
    update();
}

void SlashingDetection::apply(const SlashingRule::Change& change, const std::string& source) {
    if (change.suspected.empty() && change.confirmed.empty() && change.resumed.empty()) return;
    std::set<PublicKey> seen_unslashed;
    const std::set<PublicKey> suspected{change.suspected.begin(), change.suspected.end()};
    for (const auto& [index, known] : known_) {
        if (known.seen_unslashed && suspected.contains(known.key)) seen_unslashed.insert(known.key);
    }
    for (const PublicKey& key : change.suspected) {
        Report& report = reports_.insert_or_assign(key, Report{source, std::nullopt}).first->second;
        if (seen_unslashed.contains(key)) {
            log_error("Validator {} appears to be slashed ({}); its key has stopped signing", to_hex(key), source);
            fresh_.insert(key);
            if (established_(key)) report.signed_here = true;
        } else {
            log_warn("Validator {} was already slashed; its key will not sign", to_hex(key));
        }
        if (!report.signed_here && options_.records == nullptr) report.signed_here = false;
    }
    for (const PublicKey& key : change.resumed) {
        reports_.erase(key);
        fresh_.erase(key);
        log_warn("Validator {} is not slashed according to {} beacon nodes; resuming its duties", to_hex(key),
                 nodes_.threshold());
    }
    halt_confirmed();
    wake_.notify_all();
}

// A key that is new, halted, or known to be slashed says nothing about the other keys.
bool SlashingDetection::halts_all(const PublicKey& key, const Report& report) const {
    return options_.on_slashing == OnSlashing::kHaltAll && report.signed_here.value_or(false) && !halts_.halted(key) &&
           !halts_.has(slashing_id(HaltWatch::Reason::kSlashed, key)) && in_force(SafetyRule::kSlashingHaltsInstallation);
}

void SlashingDetection::halt_confirmed() {
    using Reason = HaltWatch::Reason;
    for (const PublicKey& key : rule_.confirmed()) {
        const auto report = reports_.find(key);
        if (report == reports_.end() || !report->second.signed_here) continue;
        const bool all = halts_all(key, report->second);
        const std::string evidence = "validator " + to_hex(key);
        if (fresh_.contains(key)) log_error("Validator {} is slashed ({}); halting it", to_hex(key), report->second.source);
        halts_.halt_keys(slashing_id(Reason::kSlashed, key), Reason::kSlashed, {key}, evidence);
        if (all) halts_.halt_installation(slashing_id(Reason::kSlashing, key), Reason::kSlashing, evidence);
        reports_.erase(report);
    }
    update();
    if (on_change_) on_change_();
}

void SlashingDetection::update() {
    stops_all_ = std::ranges::any_of(reports_, [this](const auto& entry) { return halts_all(entry.first, entry.second); });
}

Epoch SlashingDetection::current_epoch() const { return nodes_.spec().epoch_of(slots_.slot_at(clock_.now())); }

Task<void> SlashingDetection::run() {
    for (;;) {
        const bool undecided = std::ranges::any_of(reports_, [](const auto& entry) { return !entry.second.signed_here; });
        if (undecided) co_await read_records();
        if (!rule_.suspected().empty()) co_await confirm();
        if (reports_.empty()) {
            co_await wake_.wait();
        } else {
            co_await wake_.wait_until(clock_, clock_.steady() + options_.retry);
        }
    }
}

// What each node says of those that are suspected.
Task<void> SlashingDetection::confirm() {
    rule_.set_nodes(nodes_.count(), nodes_.threshold());
    for (std::size_t node = 0; node < nodes_.size(); ++node) {
        if (!nodes_.fit(node)) continue;
        std::vector<PublicKey> keys = rule_.suspected();
        if (keys.empty()) co_return;
        const Result<std::vector<beacon::Validator>> answer =
            co_await nodes_.node(node).validators(std::move(keys), clock_.steady() + options_.call_timeout);
        if (answer) apply(rule_.on_status(node, answer.value(), current_epoch()), "validator status");
    }
    apply(rule_.on_epoch(current_epoch()), "");
}

// A validator that was slashed while this instance was down is a new incident. One that was slashed before it came is not.
Task<void> SlashingDetection::read_records() {
    if (!halts_.known()) co_return;
    const Epoch now = current_epoch();
    const protection::RecordQuery query{
        .first = now - std::min<std::uint64_t>(now.value, 1), .last = now + 1, .with_earlier = true};
    const auto responses = co_await options_.records->recorded_attestations(query, clock_.steady() + options_.call_timeout);
    if (!responses) co_return;
    const SignatureRecords records{responses.value()};
    for (auto& [key, report] : reports_) {
        if (report.signed_here) continue;
        report.signed_here = halts_.unless_imported_since(key, records.latest_own(quorum_.recorded_key(key))).has_value();
        const bool known = halts_.halted(key) || halts_.has(slashing_id(HaltWatch::Reason::kSlashed, key));
        if (*report.signed_here && !known) fresh_.insert(key);
    }
    halt_confirmed();
}

HealthCheck SlashingDetection::check() const {
    HealthCheck check{"slashing", fresh_.empty(), kNoValidatorSlashed};
    check.moves_duty = false;
    if (!rule_.confirmed().empty()) check.detail = count_text(rule_.confirmed().size(), "was", "were") + " already slashed";
    if (!fresh_.empty()) check.detail = "slashed: " + names({fresh_.begin(), fresh_.end()});
    if (stops_all_) check.detail += "; all validators are stopped until other beacon nodes confirm or refute this";
    if (const std::string halt = halts_.explain(HaltWatch::Reason::kSlashing); !halt.empty()) {
        check.ok = false;
        check.detail = fresh_.empty() ? halt : check.detail + "; " + halt;
    }
    return check;
}

}  // namespace holdfast::validator
