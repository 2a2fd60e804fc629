#include "instance/keymanager/protectors.hpp"

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <map>
#include <optional>
#include <utility>

#include "shared/base/task_group.hpp"
#include "shared/protection/error_message.hpp"
#include "shared/protection/halts.hpp"
#include "shared/protection/interchange.hpp"
#include "shared/protection/key_record.hpp"
#include "shared/protection/messages.hpp"

namespace holdfast::keymanager {

namespace {

constexpr Duration kLimit = std::chrono::seconds{15};
constexpr int kNoRecord = 404;

std::string sentence_of(const net::HttpResponse& response) {
    std::string sentence = protection::error_message(response.body);
    return sentence.empty() ? "it answers with status " + std::to_string(response.status) : sentence;
}

}  // namespace

struct HttpProtectors::Round {
    Clock& clock;
    net::HttpClient& http;
    const protection::Cluster& cluster;
    std::string cluster_id;
    const char* method;
    std::string path;
    std::string body;
    SteadyTime deadline;
    std::vector<std::optional<std::string>> answers{};  // in the order of the members; of a 200
    std::vector<std::string> problems{};

    [[nodiscard]] net::HttpRequest request(std::size_t member, const std::string& to) const {
        net::HttpRequest made;
        made.method = method;
        made.url = cluster.members[member].url + to;
        made.headers.push_back({std::string{protection::kClusterHeader}, cluster_id});
        if (!body.empty()) made.headers.push_back({"content-type", std::string{protection::kJsonType}});
        made.body = body;
        return made;
    }
};

std::shared_ptr<HttpProtectors::Round> HttpProtectors::make_round(const char* method, std::string path,
                                                                  std::string body) const {
    auto round = std::make_shared<Round>(Round{clock_, http_, cluster_, to_hex(cluster_.id()), method, std::move(path),
                                               std::move(body), clock_.steady() + kLimit});
    round->answers.resize(cluster_.members.size());
    round->problems.resize(cluster_.members.size());
    return round;
}

Task<void> HttpProtectors::ask_one(std::shared_ptr<Round> round, std::size_t member) {
    net::HttpRequest request = round->request(member, round->path);
    Result<net::HttpResponse> response = co_await round->http.send(std::move(request), round->deadline);
    if (!response) {
        round->problems[member] = response.error().message;
    } else if (response.value().status != 200) {
        round->problems[member] = sentence_of(response.value());
    } else {
        round->answers[member] = std::move(response.value().body);
    }
}

Task<void> HttpProtectors::ask_all(std::shared_ptr<Round> round) {
    const Executor executor = co_await boost::asio::this_coro::executor;
    TaskGroup group{executor};
    for (std::size_t i = 0; i < cluster_.members.size(); ++i) group.spawn("ask protector", ask_one(round, i));
    co_await group.join();
}

Error HttpProtectors::too_few(const Round& round, std::size_t needed, const std::string& what) const {
    std::string text =
        "fewer than " + std::to_string(needed) + " of " + std::to_string(cluster_.members.size()) + " protectors " + what + ":";
    for (std::size_t i = 0; i < cluster_.members.size(); ++i) {
        if (!round.problems[i].empty()) text += " " + cluster_.members[i].name + ": " + round.problems[i] + ";";
    }
    text.pop_back();
    return failure(ErrorCode::kUnavailable, std::move(text));
}

Task<Result<void>> HttpProtectors::bring(std::vector<Record> history) {
    const auto round =
        make_round("POST", "/v1/interchange", protection::render_interchange(history, cluster_.chain.genesis_validators_root));
    co_await ask_all(round);
    std::size_t taken = 0;
    for (std::size_t i = 0; i < round->answers.size(); ++i) {
        if (!round->answers[i]) continue;
        const auto answer = protection::parse_keys_answer(*round->answers[i]);
        const bool is_it = answer && answer.value().node == cluster_.members[i].name;
        if (!is_it) round->problems[i] = answer ? "another protector answers there" : answer.error().message;
        taken += is_it ? 1 : 0;
    }
    if (taken >= cluster_.quorum) co_return success();
    co_return too_few(*round, cluster_.quorum, "have taken the keys' history");
}

// A protector that knows nothing of a key doesn't say who it is: so it is asked that first.
Task<void> HttpProtectors::read_one(std::shared_ptr<Round> round, std::size_t member, std::vector<PublicKey> keys,
                                    std::shared_ptr<std::vector<std::vector<Record>>> into) {
    const std::string& name = round->cluster.members[member].name;
    net::HttpRequest who = round->request(member, "/v1/status");
    const Result<net::HttpResponse> status = co_await round->http.send(std::move(who), round->deadline);
    if (!status) {
        round->problems[member] = status.error().message;
        co_return;
    }
    const auto said = protection::parse_status_answer(status.value().body);
    if (!said || said.value().node != name) {
        round->problems[member] = said ? "another protector answers there" : said.error().message;
        co_return;
    }
    std::vector<Record> records;
    for (const PublicKey& key : keys) {
        net::HttpRequest request = round->request(member, "/v1/records?pubkey=" + to_hex(key));
        const Result<net::HttpResponse> response = co_await round->http.send(std::move(request), round->deadline);
        if (!response) {
            round->problems[member] = response.error().message;
            co_return;
        }
        if (response.value().status == kNoRecord) continue;
        if (response.value().status != 200) {
            round->problems[member] = sentence_of(response.value());
            co_return;
        }
        Result<protection::MemberRecord> record = protection::parse_record(response.value().body);
        if (!record || record.value().node != name || record.value().record.key != key) {
            round->problems[member] = record ? "it answers for another" : record.error().message;
            co_return;
        }
        records.push_back(std::move(record.value().record));
    }
    into->push_back(std::move(records));
}

Task<Result<std::vector<Record>>> HttpProtectors::read(std::vector<PublicKey> keys) {
    const auto round = make_round("GET", "", "");
    // As many as it takes for many keys.
    round->deadline += std::chrono::milliseconds{10} * static_cast<std::int64_t>(keys.size());
    const auto answers = std::make_shared<std::vector<std::vector<Record>>>();
    const Executor executor = co_await boost::asio::this_coro::executor;
    TaskGroup group{executor};
    for (std::size_t i = 0; i < cluster_.members.size(); ++i) {
        group.spawn("read records", read_one(round, i, keys, answers));
    }
    co_await group.join();
    // One of them has recorded whatever had a quorum.
    const std::size_t needed = cluster_.members.size() - cluster_.quorum + 1;
    if (answers->size() < needed) co_return too_few(*round, needed, "have said what the keys signed");
    std::map<PublicKey, protection::ValidatorRecord> highest;
    for (const std::vector<Record>& records : *answers) {
        for (const Record& record : records) {
            const auto [place, is_new] = highest.try_emplace(record.key, record.record);
            if (!is_new) protection::merge_upwards(place->second, record.record);
        }
    }
    std::vector<Record> result;
    result.reserve(highest.size());
    for (auto& [key, record] : highest) result.push_back({key, std::move(record)});
    co_return result;
}

Task<Result<std::set<PublicKey>>> HttpProtectors::halted() {
    const auto round = make_round("GET", "/v1/records?halted=true", "");
    co_await ask_all(round);
    std::map<PublicKey, std::size_t> counts;
    std::size_t answered = 0;
    for (std::size_t i = 0; i < round->answers.size(); ++i) {
        if (!round->answers[i]) continue;
        const auto answer = protection::parse_halts_answer(*round->answers[i]);
        if (!answer || answer.value().node != cluster_.members[i].name) continue;
        ++answered;
        for (const protection::Halt& halt : answer.value().halts) ++counts[halt.key];
    }
    if (answered < cluster_.quorum) co_return too_few(*round, cluster_.quorum, "have said which keys are halted");
    std::set<PublicKey> halted;
    for (const auto& [key, count] : counts) {
        if (count > cluster_.members.size() - cluster_.quorum) halted.insert(key);
    }
    co_return halted;
}

Task<Result<void>> HttpProtectors::halt(std::vector<PublicKey> keys) {
    protection::QuorumClient* const quorum = quorum_();
    if (quorum == nullptr) co_return failure(ErrorCode::kUnavailable, "the protectors are not known yet");
    co_return co_await quorum->halt(std::move(keys), clock_.steady() + kLimit);
}

Task<Result<std::map<std::string, Duration>>> HttpProtectors::instances() {
    protection::QuorumClient* const quorum = quorum_();
    if (quorum == nullptr) co_return failure(ErrorCode::kUnavailable, "the protectors are not known yet");
    const auto answers = co_await quorum->heard(clock_.steady() + kLimit);
    if (!answers) co_return answers.error();
    std::map<std::string, Duration> heard;
    for (const std::vector<protection::Heard>& answer : answers.value()) {
        for (const protection::Heard& one : answer) {
            const auto [place, is_new] = heard.emplace(one.beat.instance, one.age);
            if (!is_new) place->second = std::min(place->second, one.age);
        }
    }
    co_return heard;
}

}  // namespace holdfast::keymanager
