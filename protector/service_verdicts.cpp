// The calls that ask for verdicts.

#include <algorithm>
#include <utility>

#include "protector/service.hpp"
#include "shared/base/log.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/protection/reports/preview.hpp"
#include "shared/protection/stops/dispute_messages.hpp"
#include "shared/protection/wire.hpp"

namespace holdfast::protector {

using net::HttpResponse;
using net::make_error;
using protection::AttestationMark;
using protection::BlockMark;
using protection::Verdict;

namespace {

constexpr std::size_t kInlineKeysMax = 512;  // rendering the JSON of so many takes less than a millisecond

template <class Mark>
const Mark& mark_of(const std::vector<Mark>& marks, std::size_t i) {
    return marks.size() == 1 ? marks.front() : marks[i];
}

std::string describe_lasting_refusal(const protection::AttestationRequest& request, const std::vector<Verdict>& verdicts) {
    const AttestationMark& mark = request.marks.front();
    for (std::size_t i = 0; i < verdicts.size(); ++i) {
        if (verdicts[i].yes() || verdicts[i].reason == protection::Reason::kHalted || ends_with_time(verdicts[i], mark.target))
            continue;
        return "it would refuse the next attestation of " + to_short_hex(request.keys[i]) + ": " + explain(verdicts[i], mark);
    }
    return {};
}

Command make_command(const protection::AttestationRequest& request, Asker asker) {
    return AttestationBatch{request.keys, request.marks, request.data, std::move(asker)};
}

Command make_command(const protection::BlockRequest& request, Asker asker) {
    return BlockBatch{request.keys, request.marks, std::move(asker)};
}

}  // namespace

// One line for a request with refusals: an operator must see them, not 100,000 times. What is fenced off is expected after a
// takeover, and said once.
template <class Mark>
void Service::log_refusals(const Question& question, const std::vector<PublicKey>& keys, const std::vector<Mark>& marks,
                           const Applied& applied) {
    const auto refused = [](const Verdict& verdict) { return !verdict.yes(); };
    const auto first = std::find_if(applied.verdicts.begin(), applied.verdicts.end(), refused);
    if (first == applied.verdicts.end() || first->reason == protection::Reason::kNotVoting) return;
    if (first->reason == protection::Reason::kFenced) {
        parts_.refusals.note(Refusal::kFenced, question.client.text(), "fenced by " + describe(applied.tenure));
        return;
    }
    const auto i = static_cast<std::size_t>(first - applied.verdicts.begin());
    const auto count = std::count_if(first, applied.verdicts.end(), refused);
    log_warn("{}: refused {} of {} keys for {}; first {}: {}", question.route.path, count, keys.size(), question.client.text(),
             to_short_hex(keys[i]), explain(*first, mark_of(marks, i)));
}

template <class Mark>
Service::Answer Service::render_verdicts(Question& question, protection::RequestHead head, std::vector<PublicKey> keys,
                                         std::vector<Mark> marks, Applied applied) {
    if (question.route.call != Call::kPreview) log_refusals(question, keys, marks, applied);
    protection::AnswerHead answer{parts_.membership.node(), head.request_id, applied.tenure, applied.position};
    if (question.octets()) {
        co_return net::make_response(200, std::string{protection::kOctetType},
                                     protection::wire::encode_answer(answer, applied.verdicts));
    }
    if (keys.size() <= kInlineKeysMax) {
        co_return json_response(protection::render_answer(answer, keys, marks, applied.verdicts));
    }
    auto work = [answer = std::move(answer), keys = std::move(keys), marks = std::move(marks),
                 verdicts = std::move(applied.verdicts)] { return protection::render_answer(answer, keys, marks, verdicts); };
    std::string text = co_await parts_.workers.run(std::move(work));
    co_return json_response(std::move(text));
}

Asker Service::make_asker(const Question& question, const protection::RequestHead& head) const {
    Membership& membership = parts_.membership;
    membership.look();
    Asker asker{head.generation, question.asker(head), membership.latest(), membership.wall(), membership.loss_bound()};
    asker.restart_bound = membership.restart_bound();
    if (const auto text = question.request.parameter(protection::kLiveSlotParameter)) {
        if (const auto slot = parse_decimal(*text)) asker.live_slot = Slot{slot.value()};
    }
    asker.mode = membership.succession().find(question.cluster)->mode;
    if (const auto age = question.request.parameter(protection::kKeysAgeParameter)) {
        // An unreadable age counts as none, and the limit prevents an overflow.
        constexpr std::uint64_t kAgeMax = std::chrono::milliseconds{std::chrono::years{100}}.count();
        const auto milliseconds = parse_decimal(*age);
        const auto limited = static_cast<std::int64_t>(milliseconds ? std::min(milliseconds.value(), kAgeMax) : 0);
        asker.new_key_bound = membership.bound_now(std::chrono::milliseconds{limited});
    }
    return asker;
}

Service::Answer Service::attestations(Question& question) {
    const auto parser =
        question.octets() ? &protection::wire::decode_attestation_request : &protection::parse_attestation_request;
    auto parsed = co_await parse(question, parser);
    if (!parsed) co_return make_error(400, parsed.error().message);
    protection::AttestationRequest& request = parsed.value();
    Refused refused = refuse(question, request.head);
    if (refused) co_return std::move(*refused);
    if (halts_.may_lack_flags()) co_await halts_.flag_covered(request.keys);
    if (request.data) {
        const ethereum::AttestationData& data = *request.data;
        if (ethereum::type_of(request.domain) != ethereum::kDomainBeaconAttester) {
            co_return make_error(400, "domain: expected a beacon attester domain");
        }
        const Root root = ethereum::attestation_signing_root(data, request.domain);
        request.marks = {AttestationMark{data.source.epoch, data.target.epoch, root}};
        clients_.on_request(question.request.peer, request.data, parts_.membership.now().epoch);
    }
    if (!request.marks.empty()) parts_.membership.on_attestation(request.marks.front());
    std::optional<Applied> applied = refuse_disputed(question, request);
    if (!applied) {
        Command command = make_command(request, make_asker(question, request.head));
        applied = co_await parts_.store.apply(std::move(command));
        const bool fenced = !applied->verdicts.empty() && applied->verdicts.front().reason == protection::Reason::kFenced;
        if (request.data && !fenced) parts_.membership.on_verdicts(*request.data, applied->lockout);
    }
    HttpResponse response = co_await render_verdicts(question, std::move(request.head), std::move(request.keys),
                                                     std::move(request.marks), std::move(*applied));
    co_return response;
}

Service::Answer Service::preview(Question& question) {
    const auto parser =
        question.octets() ? &protection::wire::decode_attestation_request : &protection::parse_attestation_request;
    auto parsed = co_await parse(question, parser);
    if (!parsed) co_return make_error(400, parsed.error().message);
    protection::AttestationRequest& request = parsed.value();
    Refused refused = refuse(question, request.head);
    if (refused) co_return std::move(*refused);
    if (!request.data) co_return make_error(400, "a preview needs the attestation data");
    request.marks = {AttestationMark{request.data->source.epoch, request.data->target.epoch, Root{}}};
    AttestationBatch batch{request.keys, request.marks, request.data, make_asker(question, request.head)};
    Applied applied = co_await parts_.store.preview(std::move(batch));
    applied.position = parts_.store.position();
    // The status follows the instance on duty: a standby may be on another chain. A later epoch shows a slow clock here.
    const Epoch epoch = parts_.membership.now().epoch;
    if (request.head.generation >= applied.tenure.generation && request.data->target.epoch >= epoch) {
        if (request.data->target.epoch == epoch) parts_.membership.on_verdicts(*request.data, applied.lockout);
        refusal_ = {describe_lasting_refusal(request, applied.verdicts),
                    parts_.clock.steady() + 2 * parts_.membership.cluster().chain.slot_duration};
    }
    HttpResponse response = co_await render_verdicts(question, std::move(request.head), std::move(request.keys),
                                                     std::move(request.marks), std::move(applied));
    co_return response;
}

Service::Answer Service::blocks(Question& question) {
    const auto parser = question.octets() ? &protection::wire::decode_block_request : &protection::parse_block_request;
    auto parsed = co_await parse(question, parser);
    if (!parsed) co_return make_error(400, parsed.error().message);
    protection::BlockRequest& request = parsed.value();
    Refused refused = refuse(question, request.head);
    if (refused) co_return std::move(*refused);
    if (halts_.may_lack_flags()) co_await halts_.flag_covered(request.keys);
    Command command = make_command(request, make_asker(question, request.head));
    Applied applied = co_await parts_.store.apply(std::move(command));
    HttpResponse response = co_await render_verdicts(question, std::move(request.head), std::move(request.keys),
                                                     std::move(request.marks), std::move(applied));
    co_return response;
}

// The call that exchanges checkpoint disputes, and their effect on attestations.

Service::Answer Service::disputes(Question& question) {
    auto parsed = co_await parse(question, &protection::parse_disputes_request);
    if (!parsed) co_return net::make_error(400, parsed.error().message);
    Refused refused = refuse(question, parsed.value().head);
    if (refused) co_return std::move(*refused);
    for (const protection::Dispute& dispute : disputes_.merge(parsed.value().disputes)) {
        log_warn("Checkpoint dispute {}, reported by {}: {}", to_string(dispute.state), question.client.text(),
                 describe(dispute));
    }
    const Result<void> saved = co_await disputes_.save();
    if (!saved) co_return net::make_error(503, "cannot record disputes: " + saved.error().message);
    co_return json_response(render(protection::DisputesResponse{parts_.membership.node(), disputes_.disputes().all()}));
}

// Refuses with a reason that every client version knows and treats as "retry later".
std::optional<Applied> Service::refuse_disputed(const Question& question, const protection::AttestationRequest& request) {
    if (request.marks.empty()) return std::nullopt;
    const Epoch target = std::ranges::max(request.marks, {}, &protection::AttestationMark::target).target;
    const protection::Dispute* dispute = disputes_.disputes().blocking(target);
    if (dispute == nullptr) return std::nullopt;
    parts_.refusals.note(Refusal::kNotVoting, question.client.text(), describe(*dispute));
    const protection::AnswerHead head = answer_head();
    Applied applied;
    applied.verdicts.assign(request.keys.size(), {protection::Outcome::kRefused, protection::Reason::kNotVoting, {}});
    applied.tenure = head.tenure;
    applied.position = head.position;
    return applied;
}

}  // namespace holdfast::protector
