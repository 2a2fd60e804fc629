#include "instance/earnings/report_figures.hpp"

#include <algorithm>
#include <functional>

#include "instance/earnings/attestation_income.hpp"

namespace holdfast::instance {

namespace {

using validator::AttestationCounts;

constexpr std::size_t kWorstShown = 5;

// What `counts` lost of these ideal rewards. Rewards scale with the network's participation and penalties do not, so a penalty
// is the reward divided by the participation. A missed head has no penalty.
double estimated_loss(const AttestationCounts& counts, const AttestationCounts& all, double source, double target,
                      double head) {
    if (counts.due == 0) return 0;
    constexpr double kParticipationMin = 0.01;
    const auto lost = [&](std::uint64_t AttestationCounts::*flag, double reward, bool penalty) {
        const double participation = all.due == 0 ? 1 : std::max(kParticipationMin, ratio(all.*flag, all.due));
        return (1 - ratio(counts.*flag, counts.due)) * reward * (penalty ? 1 + 1 / participation : 1);
    };
    return lost(&AttestationCounts::source, source, true) + lost(&AttestationCounts::target, target, true) +
           lost(&AttestationCounts::head, head, false);
}

// As a share of the ideal reward; more than 1 with penalties.
double lost_share(const AttestationCounts& counts, const AttestationCounts& all) {
    return estimated_loss(counts, all, kSourceWeight, kTargetWeight, kHeadWeight) /
           (kSourceWeight + kTargetWeight + kHeadWeight);
}

double ideal_gwei(const EpochRecord& record) {
    if (record.attestations) return static_cast<double>(record.attestations->ideal());
    return static_cast<double>(record.ours.due) * static_cast<double>(record.value) / 1000;
}

}  // namespace

double ratio(std::uint64_t part, std::uint64_t of) { return of == 0 ? 0 : static_cast<double>(part) / static_cast<double>(of); }

AttestationCounts attestation_counts(const EpochRecord& record) {
    if (!record.attestations) return record.ours;
    const AttestationTotals& totals = *record.attestations;
    // Only blocks show an attestation that earned nothing, and the head during a leak.
    const std::uint64_t included = std::min(std::max(totals.included, record.ours.included), totals.due);
    const std::uint64_t head = totals.head + std::min(totals.head_unknown, record.ours.head);
    return {totals.due, included, 0, totals.source, totals.target, head};
}

std::optional<double> missed_gwei(const EpochRecord& record) {
    if (record.attestations) return static_cast<double>(record.attestations->ideal() - record.attestations->reward);
    if (record.value == 0) return std::nullopt;
    return lost_share(record.ours, record.all) * ideal_gwei(record);
}

std::optional<double> average_missed_gwei(const EpochRecord& record) {
    if (record.all.due == 0 || ideal_gwei(record) <= 0) return std::nullopt;
    if (!record.attestations) return lost_share(record.all, record.all) * ideal_gwei(record);
    const AttestationTotals& totals = *record.attestations;
    return estimated_loss(record.all, record.all, static_cast<double>(totals.ideal_source),
                          static_cast<double>(totals.ideal_target), static_cast<double>(totals.ideal_head));
}

Effectiveness effectiveness(const EpochRecord* first, const EpochRecord* end) {
    AttestationCounts ours;
    AttestationCounts all;
    double missed = 0;
    double ideal = 0;
    double average_missed = 0;
    double average_ideal = 0;
    for (const EpochRecord* record = first; record != end; ++record) {
        ours.add(attestation_counts(*record));
        all.add(record->all);
        missed += missed_gwei(*record).value_or(0);
        ideal += ideal_gwei(*record);
        if (const std::optional<double> average = average_missed_gwei(*record)) {
            average_missed += *average;
            average_ideal += ideal_gwei(*record);
        }
    }
    const auto left = [](double lost) { return std::max(0.0, 100 * (1 - lost)); };
    Effectiveness result;
    if (ours.due > 0) result.ours = left(ideal > 0 ? missed / ideal : lost_share(ours, all));
    if (all.due > 0) result.average = left(average_ideal > 0 ? average_missed / average_ideal : lost_share(all, all));
    return result;
}

Effectiveness effectiveness(const Period& period) {
    return effectiveness(period.records.data(), period.records.data() + period.records.size());
}

IncomeSummary summary_of(const Period& period) {
    IncomeSummary summary;
    summary.first = period.first;
    summary.last = period.last;
    summary.gaps = period.epochs();
    for (const EpochRecord& record : period.records) {
        if (record.complete()) --summary.gaps;
        const AttestationTotals totals = record.attestations.value_or(AttestationTotals{});
        summary.income.add({totals.reward, record.proposal_reward, record.sync_reward, totals.ideal() - totals.reward});
    }
    return summary;
}

std::vector<std::pair<Epoch, Epoch>> gaps_of(const Period& period) {
    std::vector<std::pair<Epoch, Epoch>> gaps;
    Epoch next = period.first;
    for (const EpochRecord& record : period.records) {
        if (!record.complete()) continue;
        if (record.epoch > next) gaps.emplace_back(next, record.epoch - 1);
        next = record.epoch + 1;
    }
    if (next <= period.last) gaps.emplace_back(next, period.last);
    return gaps;
}

std::vector<EpochRecord> worst_epochs(const Period& period) {
    const auto loss = [](const EpochRecord& record) {
        return missed_gwei(record).value_or(lost_share(record.ours, record.all));
    };
    std::vector<EpochRecord> worst;
    for (const EpochRecord& record : period.records) {
        if (loss(record) <= 0) continue;
        worst.insert(std::ranges::upper_bound(worst, loss(record), std::ranges::greater{}, loss), record);
        if (worst.size() > kWorstShown) worst.pop_back();
    }
    return worst;
}

std::vector<ValidatorTotals> listed_validators(const Period& period, std::size_t count) {
    std::vector<ValidatorTotals> listed = period.validators;
    if (listed.size() <= count) return listed;
    std::ranges::stable_sort(listed, std::ranges::greater{}, [](const ValidatorTotals& one) { return one.income.missed; });
    listed.resize(count);
    return listed;
}

ValidatorTotals sum_of_validators(const Period& period) {
    ValidatorTotals sum;
    for (const ValidatorTotals& one : period.validators) {
        sum.due += one.due;
        sum.included += one.included;
        sum.proposals_due += one.proposals_due;
        sum.proposed += one.proposed;
        sum.payloads_missed += one.payloads_missed;
        sum.income.add(one.income);
    }
    return sum;
}

std::vector<MissTotal> miss_totals(const Period& period) {
    using duties::DutyKind;
    auto counts = period.miss_counts;
    const auto stored = [&period](DutyKind kind) {
        std::uint64_t sum = 0;
        for (const auto& [key, count] : period.miss_counts) sum += key.first == duties::to_string(kind) ? count : 0;
        return sum;
    };
    const auto add_rest = [&counts](DutyKind kind, std::uint64_t missed, std::uint64_t known) {
        if (missed > known) counts[{std::string{duties::to_string(kind)}, ""}] += missed - known;
    };
    const ValidatorTotals sum = sum_of_validators(period);
    add_rest(DutyKind::kAttestation, sum.due - sum.included, stored(DutyKind::kAttestation));
    add_rest(DutyKind::kProposal, sum.proposals_due - sum.proposed, stored(DutyKind::kProposal));
    add_rest(DutyKind::kEnvelope, sum.payloads_missed, stored(DutyKind::kEnvelope));
    std::vector<MissTotal> totals;
    totals.reserve(counts.size());
    for (const auto& [key, count] : counts) totals.push_back({key.first, key.second, count});
    std::ranges::stable_sort(totals, std::ranges::greater{}, &MissTotal::count);
    return totals;
}

std::uint64_t unlisted_misses(const Period& period) {
    std::uint64_t count = 0;
    for (const MissTotal& total : miss_totals(period)) count += total.count;
    for (const DutyMiss& miss : period.misses) count -= miss.validators.size() + miss.unnamed;
    return count;
}

BlockValues block_values(const Period& period) {
    BlockValues values;
    for (const ProposalResult& proposal : period.proposals) {
        if (!proposal.done()) continue;
        values.sum += proposal.value.value_or(0);
        if (!proposal.value) ++values.unknown;
    }
    return values;
}

}  // namespace holdfast::instance
