#include "instance/failover/drill.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"

namespace holdfast::instance {

namespace {

// After a slot's end, so that what was done in its last moment is in the primary's status.
constexpr Duration kAfterSlot = std::chrono::milliseconds{200};

std::string point_text(const ethereum::Checkpoint& checkpoint) {
    return to_string(checkpoint.epoch) + ":" + to_hex(checkpoint.root);
}

std::string point_text(const Json::Value& checkpoint) {
    return text_in(checkpoint, "epoch") + ":" + text_in(checkpoint, "root");
}

DrillVote vote_for(const ethereum::AttestationData& data) {
    return {to_hex(data.beacon_block_root), point_text(data.source), point_text(data.target), std::nullopt};
}

void append_vote(JsonWriter& text, std::string_view name, const DrillVote& vote, bool performs) {
    text.object(name, [&] {
        if (!vote.head.empty()) {
            text.member("head", vote.head);
            text.member("source", vote.source);
            text.member("target", vote.target);
        }
        text.member("decided_ms", vote.decided);
        text.count("due", vote.due);
        if (performs) text.count("attested", vote.attested);
    });
}

// Nothing for what is no time within a slot.
std::optional<Duration> of_ms(const Json::Value& ms) {
    constexpr double kMax = 1e6;
    if (!ms.isNumeric() || ms.asDouble() < 0 || ms.asDouble() > kMax) return std::nullopt;
    return std::chrono::duration_cast<Duration>(std::chrono::duration<double, std::milli>{ms.asDouble()});
}

Result<std::optional<DrillVote>> read_vote(const Json::Value& document, Slot slot) {
    for (const Json::Value& report : items(part(document, "recent"))) {
        HOLDFAST_TRY(const std::uint64_t number, required_number(report, "slot"));
        if (number != slot.value || bool_in(report, "adopted")) continue;
        DrillVote vote;
        HOLDFAST_TRY(vote.due, required_number(report, "due"));
        vote.attested = number_in(report, "attested");
        vote.decided = of_ms(part(report, "decided_ms"));
        const Json::Value& data = part(report, "vote");
        if (data.isObject()) {
            vote.head = text_in(data, "head");
            vote.source = point_text(part(data, "source"));
            vote.target = point_text(part(data, "target"));
        }
        return std::optional{vote};
    }
    return std::optional<DrillVote>{};
}

std::string note_on(const std::optional<DrillVote>& ours, const std::optional<DrillVote>& primary) {
    if (!ours && !primary) return "no duty in this slot";
    if (!ours) return "the secondary decided nothing in this slot";
    if (!primary) return "the primary did nothing in this slot";
    if (ours->head.empty()) return "the secondary decided no attestation";
    if (primary->head.empty()) return "the primary decided no attestation";
    if (!ours->same_vote(*primary)) return "the attestation differs from the primary's";
    return ours->due == primary->due ? "" : "the number of duties differs from the primary's";
}

struct Compared {
    std::optional<DrillVote> ours;
    std::optional<DrillVote> primary;
    std::string note;
    bool same{false};  // nothing is wrong, even if there was nothing to compare

    [[nodiscard]] bool has_both() const { return ours && primary && !ours->head.empty() && !primary->head.empty(); }
    void fail(const std::string& why) {
        note = same ? why : note + "; " + why;
        same = false;
    }
};

// Compares what both would attest. Returns nothing if the primary offers no preview: a listener that accepts no drills responds
// with 403 or 404.
Task<std::optional<Compared>> compare_previews(const DrillSources& sources, Slot slot) {
    net::HttpRequest request;
    request.url = sources.peer.document().url + "/v1/drill?preview=" + to_string(slot);
    const SteadyTime deadline = sources.clock.steady_at(sources.slots.start_of(slot + 1)) + kAfterSlot;
    const Result<net::HttpResponse> response = co_await sources.http.send(std::move(request), deadline);
    Compared compared;
    if (!response) {
        compared.note = "cannot query the primary: " + response.error().message;
        co_return compared;
    }
    const int status = response.value().status;
    if (status == 403 || status == 404 || status == 409) co_return std::nullopt;
    const Result<Json::Value> body = parse_object(response.value().body);
    if (!body || !response.value().ok()) {
        compared.note = "the primary decided no attestation: ";
        compared.note += body ? text_in(body.value(), "message") : "unreadable response with status " + std::to_string(status);
        co_return compared;
    }
    const Json::Value& data = body.value();
    compared.primary = DrillVote{text_in(data, "head"), text_in(data, "source"), text_in(data, "target"), std::nullopt};
    const Result<ethereum::AttestationData> ours = co_await sources.preview(slot);
    if (!ours) {
        compared.note = "the secondary decided no attestation: " + ours.error().message;
        co_return compared;
    }
    compared.ours = vote_for(ours.value());
    compared.note = note_on(compared.ours, compared.primary);
    compared.same = compared.note.empty();
    co_return compared;
}

// What would keep the standby from signing or proposing; empty if nothing would.
std::string standby_problem(const healthcheck::HealthDocument& own) {
    using health::Check;
    if (own.checks.empty()) return "the secondary has not run its checks yet";
    for (const Check id : {Check::kBeaconNodes, Check::kExecutionClients, Check::kForks, Check::kSigner, Check::kWorkers,
                           Check::kRemoteSigners, Check::kProtectors, Check::kPreparation, Check::kConfiguration, Check::kHalts,
                           Check::kSlashing, Check::kDuties, Check::kAllDuties}) {
        const auto check = std::ranges::find_if(own.checks, [id](const auto& one) { return one.is(id); });
        if (check == own.checks.end() || check->last_sample_good) continue;
        // Duties may be unknown for a moment when an epoch begins.
        if ((id == Check::kDuties || id == Check::kAllDuties) && check->ok) continue;
        // A difference that permits a takeover is normal during an upgrade. A halt of some keys leaves the others.
        if ((id == Check::kConfiguration || id == Check::kHalts) && check->partial) continue;
        // A confirmed slashing binds both instances, and is covered by the halts.
        if (id == Check::kSlashing && !check->problem) continue;
        return "the secondary's check " + check->name + " fails: " + check->detail;
    }
    return "";
}

Compared compare(std::optional<DrillVote> ours, const Result<std::string>& status, Slot slot) {
    Compared compared{std::move(ours), std::nullopt, "", false};
    if (!status) {
        compared.note = "cannot query the primary: " + status.error().message;
        return compared;
    }
    Result<std::optional<DrillVote>> primary = vote_in(status.value(), slot);
    if (!primary) {
        compared.note = primary.error().message;
        return compared;
    }
    compared.primary = std::move(primary).value();
    compared.note = note_on(compared.ours, compared.primary);
    compared.same = compared.note.empty() || (!compared.ours && !compared.primary);
    return compared;
}

std::string line(Slot slot, const Compared& compared) {
    JsonWriter text;
    text.object([&] {
        text.member("slot", slot);
        if (compared.ours) append_vote(text, "ours", *compared.ours, false);
        if (compared.primary) append_vote(text, "primary", *compared.primary, true);
        text.member("same", compared.same);
        text.member("note", compared.note);
        text.member("compared", compared.has_both());
    });
    return text.take_line();
}

std::string last_line(std::uint64_t slots, std::uint64_t same, std::uint64_t compared) {
    JsonWriter text;
    text.object([&] {
        text.member("done", true);
        text.count("slots", slots);
        text.count("same", same);
        text.count("compared", compared);
    });
    return text.take_line();
}

}  // namespace

std::optional<DrillVote> vote_of(const std::deque<duties::SlotReport>& recent, Slot slot) {
    for (const duties::SlotReport& report : recent) {
        if (report.slot != slot || report.adopted) continue;
        DrillVote vote = report.vote ? vote_for(report.vote->data) : DrillVote{};
        vote.due = report.due;
        vote.attested = report.attested;
        vote.decided = report.decided;
        return vote;
    }
    return std::nullopt;
}

Result<std::optional<DrillVote>> vote_in(const std::string& status, Slot slot) {
    const Result<Json::Value> document = parse_object(status);
    if (document) {
        Result<std::optional<DrillVote>> vote = read_vote(document.value(), slot);
        if (vote) return vote;
    }
    return failure(ErrorCode::kMalformed, "cannot parse the primary's status");
}

net::HttpResponse preview_response(const Result<ethereum::AttestationData>& data) {
    if (!data) return net::make_error(503, data.error().message);
    const DrillVote vote = vote_for(data.value());
    JsonWriter text;
    text.object([&] {
        text.member("head", vote.head);
        text.member("source", vote.source);
        text.member("target", vote.target);
    });
    return net::make_response(200, "application/json", text.take_line());
}

Task<void> run_drill(DrillSources sources, std::uint64_t slots, net::StreamWriter& writer) {
    // The health check relies on a test signature that may be an epoch old.
    const std::string signer_problem = co_await sources.test_signers();
    Slot slot = sources.slots.slot_at(sources.clock.now());
    if (sources.clock.now() > sources.slots.start_of(slot) + sources.spec.attestation_due(slot)) slot = slot + 1;
    // Every active validator attests within any two epochs.
    const std::uint64_t slots_max = std::max(slots, 2 * sources.spec.slots_per_epoch());
    std::uint64_t done = 0;
    std::uint64_t same = 0;
    std::uint64_t comparisons = 0;
    for (; done < slots || (comparisons == 0 && same == done); ++done, slot = slot + 1) {
        co_await sleep_until(sources.clock, sources.slots.start_of(slot) + sources.spec.attestation_due(slot));
        const std::optional<Compared> previews = co_await compare_previews(sources, slot);
        co_await sleep_until(sources.clock, sources.slots.start_of(slot + 1) + kAfterSlot);
        const Result<std::string> status = co_await sources.peer.status();
        Compared compared = compare(vote_of(sources.recent, slot), status, slot);
        if (compared.same && !compared.has_both() && previews) compared = *previews;
        if (compared.has_both()) ++comparisons;
        std::string problem = standby_problem(sources.health());
        if (problem.empty() && !signer_problem.empty()) problem = "the secondary's remote signers fail: " + signer_problem;
        if (const healthcheck::Deficit deficit = sources.deficit(); problem.empty() && deficit.misses_duties())
            problem = deficit.why;
        if (!problem.empty()) compared.fail(problem);
        if (compared.same && comparisons == 0 && done + 1 == slots_max) {
            compared.fail(
                "nothing was compared: this primary reports only slots with a duty; repeat the drill when a validator is "
                "active");
        }
        if (compared.same) ++same;
        std::string text = line(slot, compared);
        const bool there = co_await writer.write(std::move(text));
        if (!there) co_return;
    }
    std::string text = last_line(done, same, comparisons);
    co_await writer.write(std::move(text));
}

}  // namespace holdfast::instance
