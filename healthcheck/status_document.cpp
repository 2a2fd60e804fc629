// The JSON form of /status: all of /healthz, and more.
#include <algorithm>

#include "healthcheck/document.hpp"
#include "healthcheck/document_forms.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/health/problems.hpp"
#include "shared/net/url.hpp"

namespace holdfast::healthcheck {

namespace {

using duties::SlotReport;

std::string_view word(Poll::Outcome outcome) {
    switch (outcome) {
        case Poll::Outcome::kAnswered: return "answered";
        case Poll::Outcome::kRefused: return "refused";
        case Poll::Outcome::kSilent: return "silent";
    }
    return "unknown";
}

void append_poll(JsonWriter& text, const Poll& poll) {
    text.object("last_poll", [&] {
        text.member("outcome", word(poll.outcome));
        text.member("performs", poll.performs());
        text.member("sentence", poll.sentence);
    });
}

void append_peer(JsonWriter& text, const PeerDocument& peer) {
    text.object("peer", [&] {
        text.member("url", net::redact(peer.url));
        text.member("last_answer", peer.last_answer);
        text.member("round_trip_ms", peer.round_trip);
        append_poll(text, peer.last_poll);
        if (peer.health) {
            text.object("health", [&] { append_members(text, *peer.health); });
        } else {
            text.null("health");
        }
        const auto append_differences = [&](const char* name, bool accepted) {
            text.array(name, [&] {
                for (const Difference& difference : peer.differences) {
                    if (difference.accepted == accepted) text.value(difference.sentence);
                }
            });
        };
        append_differences("differences", false);
        append_differences("accepted_differences", true);
    });
}

void append_protector(JsonWriter& text, const protection::MemberStatus& member, const MachineNames& machines, SteadyTime now) {
    text.object([&] {
        text.member("name", member.name);
        text.member("machine", machines.machine_of(member.name));
        text.member("url", net::redact(member.url));
        text.member("votes", member.votes());
        text.member("attests_from", member.attests_from);
        text.member("proposes_from", member.proposes_from);
        text.member("reachable", member.reachable);
        text.member("foreign", member.foreign);
        text.member("state", member.state);
        text.decimal("generation", member.tenure.generation);
        text.member("holder", member.tenure.holder);
        text.member("since", member.tenure.since);
        text.member("detail", member.detail);
        text.member("twin", member.twin);
        text.member("latency_ms", member.last_latency);
        std::optional<Duration> age;
        if (member.last_answer) age = std::max(now - *member.last_answer, Duration::zero());
        text.member("last_answer_age_ms", age);
        text.count("approved", member.approved);
        text.count("refused", member.refused);
        text.count("fenced", member.fenced);
        text.count("failed_requests", member.failed_requests);
    });
}

void append_node(JsonWriter& text, const beacon::NodeState& node) {
    text.object([&] {
        text.member("url", net::redact(node.url));
        text.member("fit", node.fitness == beacon::Fitness::kFit);
        text.member("fitness", beacon::to_string(node.fitness));
        text.member("detail", node.detail);
        text.member("head_slot", node.head_slot);
        text.count("score", static_cast<std::uint64_t>(std::max(node.score, 0)));
        text.member("version", node.version);
    });
}

void append_signer(JsonWriter& text, const signing::RemoteSignerState& signer) {
    text.object([&] {
        text.member("url", signer.name);
        text.member("reachable", signer.reachable);
        text.member("well", signer.well);
        text.count("keys", signer.keys);
        text.member("version", signer.version);
        text.member("detail", signer.detail);
    });
}

void append_surroundings(JsonWriter& text, const StatusDocument& status) {
    text.object("protectors", [&] {
        text.count("quorum", status.quorum);
        text.array("members", [&] {
            for (const auto& member : status.protectors) append_protector(text, member, status.machines, status.steady_now);
        });
    });
    text.object("beacon_nodes", [&] {
        text.count("threshold", status.threshold);
        text.array("nodes", [&] {
            for (const auto& node : status.beacon_nodes) append_node(text, node);
        });
    });
    text.array("remote_signers", [&] {
        for (const signing::RemoteSignerState& signer : status.remote_signers) append_signer(text, signer);
    });
    text.object("validators", [&] {
        text.count("known", status.validators);
        text.count("active", status.active_validators);
        text.count("held_back", status.held_back);
    });
}

void append_checkpoint(JsonWriter& text, const char* name, const ethereum::Checkpoint& checkpoint) {
    text.object(name, [&] {
        text.member("epoch", checkpoint.epoch);
        text.member("root", checkpoint.root);
    });
}

void append_vote(JsonWriter& text, const SlotReport& report) {
    if (!report.vote) return text.null("vote");
    const ethereum::AttestationData& data = report.vote->data;
    text.object("vote", [&] {
        text.member("head", data.beacon_block_root);
        append_checkpoint(text, "source", data.source);
        append_checkpoint(text, "target", data.target);
        text.member("index", data.index);
        text.member("by_event", report.vote->by_event);
        text.count("confirmed_by", report.vote->confirmed_by);
    });
}

void append_gave_up(JsonWriter& text, const SlotReport& report) {
    if (!report.gave_up) return text.null("gave_up");
    text.object("gave_up", [&] {
        text.member("reason", duties::code_of(report.gave_up->reason));
        text.member("detail", report.gave_up->detail);
    });
}

void append_times(JsonWriter& text, const SlotReport& report) {
    text.member("deadline_ms", report.deadline);
    text.member("head_event_ms", report.head_event);
    text.member("started_ms", report.started);
    text.member("decided_ms", report.decided);
    text.member("approved_ms", report.approved);
    text.member("posted_ms", report.posted);
}

void append_missed(JsonWriter& text, const duties::BasicReport& report) {
    text.object("missed", [&] {
        for (const auto& [reason, missed] : report.missed) text.count(duties::code_of(reason), missed.count);
    });
    text.object("missed_details", [&] {
        for (const auto& [reason, missed] : report.missed) text.member(duties::code_of(reason), missed.detail);
    });
}

void append_other_duty(JsonWriter& text, const duties::DutyReport& report) {
    text.object([&] {
        text.member("duty", duties::to_string(report.kind));
        text.member("slot", report.slot);
        text.member("epoch", report.epoch);
        text.count("due", report.due);
        text.count("done", report.done);
        text.member("only_decided", report.only_decided);
        text.member("what", report.what);
        append_missed(text, report);
        text.member("deadline_ms", report.deadline);
        text.member("started_ms", report.started);
        text.member("decided_ms", report.decided);
        text.member("approved_ms", report.approved);
        text.member("posted_ms", report.posted);
    });
}

void append_report(JsonWriter& text, const SlotReport& report) {
    text.object([&] {
        text.member("slot", report.slot);
        text.member("epoch", report.epoch);
        text.count("due", report.due);
        text.count("attested", report.attested);
        text.member("adopted", report.adopted);
        text.member("only_decided", report.only_decided);
        text.member("caught_up", report.caught_up);
        text.count("waiting", report.waiting);
        append_missed(text, report);
        append_times(text, report);
        append_vote(text, report);
        append_gave_up(text, report);
    });
}

void append_missed_in(JsonWriter& text, const SlotOutcome& outcome) {
    text.array("missed", [&] {
        for (const MissedInSlot& missed : outcome.missed) {
            text.object([&] {
                text.member("duty", duties::to_string(missed.duty));
                text.member("reason", duties::code_of(missed.reason));
                text.count("count", missed.count);
                text.member("detail", missed.detail);
                text.array("validators", [&] {
                    for (const ValidatorIndex validator : missed.validators) text.value(to_string(validator));
                });
            });
        }
    });
}

void append_slots(JsonWriter& text, const StatusDocument& status) {
    text.array("slots", [&] {
        for (const SlotOutcome& outcome : status.slots) {
            text.object([&] {
                text.member("slot", outcome.slot);
                text.count("due", outcome.due);
                text.count("attested", outcome.attested);
                text.count("included", outcome.included);
                text.count("waiting", outcome.waiting);
                text.count("pending", outcome.pending);
                text.count("unknown", outcome.unknown);
                text.member("duties_known", outcome.duties_known);
                text.member("performed", outcome.performed);
                text.member("block_due", outcome.block_due);
                text.member("block_done", outcome.block_done);
                append_missed_in(text, outcome);
            });
        }
    });
    text.array("awake", [&] {
        for (const RunningSlots& awake : status.awake) {
            text.object([&] {
                text.member("first", awake.first);
                text.member("last", awake.last);
            });
        }
    });
    text.array("coming", [&] {
        for (const UpcomingSlot& coming : status.coming) {
            text.object([&] {
                text.member("slot", coming.slot);
                text.count("attestations", coming.attestations);
                text.member("block", coming.block);
            });
        }
    });
}

void append_other(JsonWriter& text, const StatusDocument& status) {
    if (!status.other) return text.null("other");
    text.object("other", [&] {
        text.member("instance", status.other->instance);
        text.member("answers", status.other->answers);
        text.member("on_duty", status.other->on_duty);
        text.member("ready", status.other->ready);
    });
}

void append_last_epoch(JsonWriter& text, const StatusDocument& status) {
    std::size_t due = 0;
    std::size_t attested = 0;
    std::size_t missed = 0;
    for (const SlotOutcome& outcome : status.slots) {
        if (outcome.epoch + 1 != status.epoch || !outcome.performed) continue;
        due += outcome.due;
        attested += outcome.attested;
        for (const MissedInSlot& one : outcome.missed) missed += one.duty == duties::DutyKind::kAttestation ? one.count : 0;
    }
    if (due == 0) return text.null("last_epoch");
    text.object("last_epoch", [&] {
        text.member("epoch", *status.epoch - 1);
        text.count("due", due);
        text.count("attested", attested);
        text.count("missed", missed);
    });
}

void append_outcome(JsonWriter& text, const std::optional<Performance>& performance) {
    if (!performance || !performance->progress.outcome) return text.null("outcome");
    const validator::Outcome& outcome = *performance->progress.outcome;
    text.object("outcome", [&] {
        text.member("first_slot", outcome.first_slot);
        text.member("last_slot", outcome.last_slot);
        text.count("due", outcome.due);
        text.count("included", outcome.included);
        text.object("missed", [&] {
            for (const auto& [reason, count] : outcome.missed) text.count(reason, count);
        });
        text.count("unknown_slots", outcome.unknown_slots);
        text.count("wrong_head", outcome.wrong_head);
        text.count("network_due", outcome.network_due);
        text.count("network_included", outcome.network_included);
        text.member("poor", outcome.poor);
        text.object("sync_committee", [&] {
            text.count("due", outcome.sync.due);
            text.count("included", outcome.sync.included);
            text.count("network_due", outcome.sync.network_due);
            text.count("network_included", outcome.sync.network_included);
        });
        text.member("sentence", outcome.text());
    });
}

void append_first_vote(JsonWriter& text, const StatusDocument& status) {
    if (!status.first_vote) return text.null("first_in_chain");
    text.object("first_in_chain", [&] {
        text.member("slot", status.first_vote->slot);
        text.count("validators", status.first_vote->validators);
        text.member("block_slot", status.first_vote->block_slot);
        text.member("block", status.first_vote->block);
    });
}

void append_duties(JsonWriter& text, const StatusDocument& status) {
    text.array("recent", [&] {
        for (const SlotReport& report : status.recent) append_report(text, report);
    });
    text.array("other_duties", [&] {
        for (const duties::DutyReport& report : status.other_duties) append_other_duty(text, report);
    });
    append_slots(text, status);
    append_last_epoch(text, status);
    append_outcome(text, status.health.performance);
    append_first_vote(text, status);
    text.object("restart", [&] {
        text.member("safe_now", status.restart.safe_now);
        text.member("sentence", status.restart.sentence);
        text.member("next_proposal", status.restart.next_proposal);
        text.member("next_attestation", status.restart.next_attestation);
        text.member("sync_committee_until", status.restart.sync_committee_until);
        text.member("idle_ms", status.restart.idle);
        text.member("safe_for_ms", status.restart.safe_for);
    });
}

void append_changes(JsonWriter& text, const StatusDocument& status) {
    text.array("changes", [&] {
        for (const ChangeAt& at : status.changes) {
            text.object([&] {
                text.member("when", at.when);
                text.member("from", at.change.from);
                text.member("to", at.change.to);
                text.member("why", at.change.why);
            });
        }
    });
    text.member("failback_at", status.failback_at);
    text.count("takeovers", status.takeovers);
    text.object("certificate", [&] {
        text.member("expires", status.certificate.expires);
        text.member("ca_expires", status.certificate.ca_expires);
        text.member("problem", status.certificate.problem);
    });
}

void append_diagnosis(JsonWriter& text, const StatusDocument& status) {
    text.object("verdict", [&] {
        text.member("signing", status.verdict.signing);
        text.member("failover_ready", status.verdict.failover_ready);
        text.member("signing_text", status.verdict.signing_text);
        text.member("signing_state", name_of(status.verdict.state));
        text.member("duties_text", status.verdict.duties_text);
        text.member("failover_text", status.verdict.failover_text);
        text.member("action", status.verdict.action);
        if (status.verdict.signing_from) text.member("signing_from", *status.verdict.signing_from);
    });
    text.list("problems", status.problems, [&](const Problem& problem) {
        const page::Problem words = in_words(problem, status.now);
        text.object([&] {
            text.member("id", words.id);
            text.member("severity", to_string(problem.severity));
            text.member("failing", problem.failing);
            text.member("what", words.what);
            text.member("detail", words.detail);
            text.member("advice", words.advice);
            text.member("since", words.since);
            text.member("machine", problem.machine);
            text.member("consequence", problem.consequence);
            text.member("code", row_of(problem.code).name);
            text.member("subject", problem.subject);
            text.member("effect", to_string(problem.effect));
            text.member("advisory", is_advisory(problem));
        });
    });
}

}  // namespace

std::string render(const StatusDocument& status) {
    JsonWriter text;
    text.object([&] {
        append_members(text, status.health);
        append_diagnosis(text, status);
        text.member("alarm", status.alarm);
        text.member("paused_since", status.paused_since);
        text.member("now", status.now);
        text.member("slot", status.slot);
        text.member("epoch", status.epoch);
        text.count("slots_per_epoch", status.slots_per_epoch);
        text.member("slot_ms", status.slot_duration);
        text.member("into_slot_ms", status.into_slot);
        append_other(text, status);
        if (status.peer) {
            append_peer(text, *status.peer);
        } else {
            text.null("peer");
        }
        text.member("seen", status.seen);
        text.list("stored_overrides", status.facts.proposers.stored_overrides,
                  [&](const std::string& sentence) { text.value(sentence); });
        append_surroundings(text, status);
        append_duties(text, status);
        append_changes(text, status);
        if (status.stake) {
            text.object("stake", [&] { write_stake_members(text, *status.stake); });
        } else {
            text.null("stake");
        }
    });
    return text.take_line();
}

}  // namespace holdfast::healthcheck
