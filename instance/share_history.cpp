#include "instance/share_history.hpp"

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <memory>
#include <string>
#include <unordered_map>
#include <utility>

#include "shared/base/task_group.hpp"
#include "shared/protection/error_message.hpp"
#include "shared/protection/key_record.hpp"
#include "shared/protection/messages.hpp"
#include "shared/validator/validator_set.hpp"

namespace holdfast::instance {

namespace {

// A validator that has had duties for so many epochs has a history.
constexpr Epoch kLongAtWork{16};
constexpr Duration kHistoryPause = std::chrono::seconds{1};
// Of all questions to one protector.
constexpr Duration kHistoryLimit = std::chrono::seconds{10};
constexpr Duration kHistoryLimitForEach = std::chrono::milliseconds{10};
constexpr std::size_t kAnyOf = 100;
constexpr int kNothingRecorded = 404;

// Empty if it is the record that was asked for.
std::string problem_of(const Result<net::HttpResponse>& response, const std::string& member, const PublicKey& share) {
    if (!response) return response.error().message;
    if (response.value().status != 200) {
        const std::string sentence = protection::error_message(response.value().body);
        return sentence.empty() ? "it answers with status " + std::to_string(response.value().status) : sentence;
    }
    const Result<protection::MemberRecord> record = protection::parse_record(response.value().body);
    if (!record) return record.error().message;
    return record.value().node == member && record.value().record.key == share ? "" : "another protector answers there";
}

}  // namespace

struct ShareHistory::Round {
    net::HttpClient& http;
    const protection::Cluster& cluster;
    std::vector<PublicKey> shares;
    SteadyTime deadline;
    std::unordered_map<PublicKey, std::size_t> known{};  // by how many protectors
    std::size_t answered{0};
    std::string problem{};  // of one that hasn't

    [[nodiscard]] std::size_t knowing(const PublicKey& share) const {
        const auto found = known.find(share);
        return found == known.end() ? 0 : found->second;
    }
    [[nodiscard]] std::size_t silent() const { return cluster.members.size() - answered; }
};

Task<void> ShareHistory::ask_one(std::shared_ptr<Round> round, std::size_t member) {
    const protection::ClusterMember& who = round->cluster.members[member];
    std::vector<PublicKey> known;
    for (const PublicKey& share : round->shares) {
        net::HttpRequest request;
        request.url = who.url + "/v1/records?pubkey=" + to_hex(share);
        request.headers.push_back({std::string{protection::kClusterHeader}, to_hex(round->cluster.id())});
        const Result<net::HttpResponse> response = co_await round->http.send(std::move(request), round->deadline);
        if (response && response.value().status == kNothingRecorded) continue;
        const std::string problem = problem_of(response, who.name, share);
        if (!problem.empty()) {
            round->problem = who.name + ": " + problem;
            co_return;
        }
        known.push_back(share);
    }
    ++round->answered;
    for (const PublicKey& share : known) ++round->known[share];
}

Task<Result<void>> ShareHistory::ask_until(std::vector<PublicKey> shares, SteadyTime deadline, Judge judge) {
    const Executor executor = co_await boost::asio::this_coro::executor;
    const Duration limit = kHistoryLimit + kHistoryLimitForEach * static_cast<std::int64_t>(shares.size());
    for (;;) {
        const SteadyTime end = std::min(deadline, clock_.steady() + limit);
        const auto round = std::make_shared<Round>(Round{http_, cluster_, shares, end});
        TaskGroup group{executor};
        for (std::size_t i = 0; i < cluster_.members.size(); ++i) group.spawn("ask for history", ask_one(round, i));
        co_await group.join();
        const std::optional<Result<void>> said = judge(*round);
        if (said) co_return *said;
        if (clock_.steady() + kHistoryPause >= deadline) {
            co_return failure(ErrorCode::kUnavailable,
                              "too few protectors say what they know of its shares; " + round->problem);
        }
        co_await sleep_for(clock_, kHistoryPause);
    }
}

Task<Result<void>> ShareHistory::know_all(std::vector<PublicKey> shares, SteadyTime deadline) {
    if (shares.empty()) co_return success();
    Judge judge = [needed = enough()](const Round& round) -> std::optional<Result<void>> {
        const auto lacks = [&](std::size_t others) {
            return std::ranges::count_if(round.shares,
                                         [&](const PublicKey& share) { return round.knowing(share) + others < needed; });
        };
        if (lacks(0) == 0) return success();
        const auto missing = lacks(round.silent());
        if (missing == 0) return std::nullopt;
        return failure(ErrorCode::kRefused, "the protectors don't know what was signed with the shares before these, for " +
                                                std::to_string(missing) + " of " + std::to_string(round.shares.size()) +
                                                " validators: `holdfast distributed take` tells them");
    };
    const Result<void> said = co_await ask_until(std::move(shares), deadline, std::move(judge));
    co_return said;
}

Task<Result<void>> ShareHistory::know_any(std::vector<PublicKey> shares, SteadyTime deadline) {
    if (shares.empty()) co_return success();
    shares.resize(std::min(shares.size(), kAnyOf));
    Judge judge = [needed = enough()](const Round& round) -> std::optional<Result<void>> {
        if (!round.known.empty()) return success();
        if (round.answered < needed) return std::nullopt;
        return failure(
            ErrorCode::kRefused,
            "these validators have been at work for long, and the protectors know nothing of the shares here: what was signed "
            "before, with these or others or the whole keys, is missing there. `holdfast distributed history` and `holdfast "
            "protection import` bring it; where nobody has it, `holdfast distributed take FOLDER --no-letters` lets the node "
            "begin above all that can have been signed");
    };
    const Result<void> said = co_await ask_until(std::move(shares), deadline, std::move(judge));
    co_return said;
}

Task<Result<void>> ShareHistory::know_long_at_work(beacon::BeaconNodes& nodes, std::vector<PublicKey> validators,
                                                   const covalidators::ShareKeys* keys, SteadyTime deadline) {
    const ethereum::ChainSpec spec = nodes.spec();
    const Epoch now = spec.epoch_of(ethereum::SlotClock{spec, nodes.genesis().time}.slot_at(clock_.now()));
    if (now < kLongAtWork || validators.empty()) co_return success();
    validator::ValidatorSet ours{validators};
    const auto found = co_await nodes.validators(std::move(validators), deadline - clock_.steady());
    if (!found) co_return found.error();
    ours.apply(found.value());
    std::vector<PublicKey> shares = ours.active_since(now - kLongAtWork.value);
    if (keys != nullptr) shares = keys->shares_of(std::move(shares));
    const Result<void> known = co_await know_any(std::move(shares), deadline);
    co_return known;
}

}  // namespace holdfast::instance
