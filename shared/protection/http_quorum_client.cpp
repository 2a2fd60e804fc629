// In this order: approvals, going on duty, halts, records, disputes, status.
#include "shared/protection/http_quorum_client.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/tick.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/ethereum/ssz.hpp"
#include "shared/protection/admin/import_check.hpp"
#include "shared/protection/approval_issuer.hpp"
#include "shared/protection/key_index.hpp"
#include "shared/protection/quorum_overlap.hpp"
#include "shared/protection/quorum_tally.hpp"
#include "shared/protection/rules.hpp"
#include "shared/protection/stops/confirmed_lifts.hpp"
#include "shared/protection/stops/dispute_messages.hpp"
#include "shared/protection/stops/halt_messages.hpp"
#include "shared/protection/stops/halts.hpp"
#include "shared/protection/wire.hpp"

namespace holdfast::protection {
namespace {

std::vector<PublicKey> without_repeats(std::vector<PublicKey> keys) {
    if (keys.size() < 2) return keys;
    KeyIndex seen{keys.size()};
    std::size_t kept = 0;
    const auto key_at = [&keys](std::uint32_t place) -> const PublicKey& { return keys[place]; };
    for (const PublicKey& key : keys) {
        if (seen.find(key, key_at) != KeyIndex::kNone) continue;
        seen.insert(key, static_cast<std::uint32_t>(kept));
        keys[kept++] = key;
    }
    keys.resize(kept);
    return keys;
}

bool names_rival(const Verdict& verdict) {
    return verdict.reason == Reason::kOtherVoteForTarget || verdict.reason == Reason::kOtherBlockForSlot;
}

// Verifies only those that could end a halt.
std::vector<SignedLift> verified_lifts(std::vector<MemberHalts>& responses, const HaltRecords& known,
                                       const std::string& authorities) {
    std::set<HaltId> active;
    for (const HaltRecord* halt : known.active()) active.insert(halt->id);
    for (const MemberHalts& response : responses) {
        for (const HaltRecord& halt : response.records) {
            if (halt.active() && known.find(halt.id) == nullptr) active.insert(halt.id);
        }
    }
    std::vector<SignedLift> verified;
    for (MemberHalts& response : responses) {
        for (SignedLift& lift : response.signed_lifts) {
            const bool matters = std::ranges::any_of(lift.ids, [&active](HaltId id) { return active.contains(id); });
            if (matters && !std::ranges::contains(verified, lift) && lift.is_by_operator(authorities))
                verified.push_back(std::move(lift));
        }
    }
    return verified;
}

Result<void> check_cluster(const Cluster& cluster) {
    HOLDFAST_TRY(check_quorum(cluster.quorum, cluster.members.size()));
    std::set<std::string> seen;
    for (const ClusterMember& member : cluster.members) {
        const bool is_new = seen.insert(member.name).second && seen.insert(member.url).second;
        if (!is_new) return failure(ErrorCode::kInvalidArgument, "protector " + member.name + " is listed twice");
    }
    return success();
}

}  // namespace

// One question to all members and what has come back so far; shared with the requests, some of which outlive the decision.
struct HttpQuorumClient::Round {
    std::vector<PublicKey> keys;
    Root signing_root;
    QuorumTally::Explain explain;
    std::uint64_t request_id;
    QuorumTally tally;
    // What is heard later doesn't count: a member that lost its memory rejoins when requests that it may have answered are
    // over. By both clocks, since a process that was stopped hears late answers before its alarms, and a machine's steady clock
    // stands still while the machine is suspended.
    SteadyTime counted_until{};
    WallTime counted_until_wall{};
    std::vector<std::vector<std::size_t>> approved_groups{};
    Notifier changed{};
    std::set<std::size_t> responded{};
    // By the first response that approves the message or names a rival one.
    enum class Place : std::uint8_t { kUnknown, kFirst, kSecond } place{Place::kUnknown};

    Round(std::vector<PublicKey> its_keys, const Root& its_root, QuorumTally::Explain its_explain, std::uint64_t its_id,
          QuorumTally its_tally)
        : keys{std::move(its_keys)},
          signing_root{its_root},
          explain{std::move(its_explain)},
          request_id{its_id},
          tally{std::move(its_tally)} {}

    void on_result(std::size_t member, const std::string& why_not, Result<VerdictAnswer> result) {
        responded.insert(member);
        if (result && place == Place::kUnknown) {
            if (std::ranges::any_of(result.value().verdicts, &Verdict::yes)) place = Place::kFirst;
            if (std::ranges::any_of(result.value().verdicts, names_rival)) place = Place::kSecond;
        }
        take(result ? tally.on_answer(member, std::move(result.value().verdicts), result.value().head.tenure)
                    : tally.on_failure(member, why_not));
    }
    void take(QuorumTally::Step step) {
        if (!step.approved.empty()) approved_groups.push_back(std::move(step.approved));
        changed.notify_all();
    }
};

Result<std::unique_ptr<HttpQuorumClient>> HttpQuorumClient::create(Executor executor, Clock& clock, Random& random,
                                                                   net::HttpClient& http, HttpQuorumOptions options) {
    HOLDFAST_TRY(check_cluster(options.cluster));
    return std::unique_ptr<HttpQuorumClient>{
        new HttpQuorumClient{std::move(executor), clock, random, http, std::move(options)}};
}

HttpQuorumClient::HttpQuorumClient(Executor executor, Clock& clock, Random& random, net::HttpClient& http,
                                   HttpQuorumOptions options)
    : options_{std::move(options)},
      cluster_id_{options_.cluster.id()},
      clock_{clock},
      random_{random},
      next_request_{random.next()},
      requests_{std::move(executor)} {
    const Root& root = options_.cluster.chain.genesis_validators_root;
    for (const ClusterMember& member : options_.cluster.members) {
        members_.push_back(std::make_shared<QuorumMember>(member, cluster_id_, root, http, clock, options_.on_latency));
    }
}

RequestHead HttpQuorumClient::make_head() {
    return {cluster_id_, options_.instance, generation_, options_.cluster.chain.genesis_validators_root, ++next_request_};
}

std::vector<std::string> HttpQuorumClient::names() const {
    std::vector<std::string> result;
    for (const ClusterMember& member : options_.cluster.members) result.push_back(member.name);
    return result;
}

Task<Decision> HttpQuorumClient::approve_attestation(ethereum::AttestationData data, Domain domain, std::vector<PublicKey> keys,
                                                     SteadyTime deadline, Slot live_slot) {
    keys = without_repeats(std::move(keys));
    if (keys.empty()) co_return Decision{};
    const AttestationMark mark{data.source.epoch, data.target.epoch, ethereum::attestation_signing_root(data, domain)};
    const RequestHead head = make_head();
    auto body = std::make_shared<const std::string>(wire::encode_attestation_request(head, data, domain, keys));
    QuorumTally::Explain sentence = [mark](const Verdict& verdict) { return explain(verdict, mark); };
    QuorumTally tally{names(), quorum(), keys.size()};
    auto round =
        std::make_shared<Round>(std::move(keys), mark.signing_root, std::move(sentence), head.request_id, std::move(tally));
    std::string path{"/v1/attestations?"};
    if (live_slot != Slot{}) path += std::string{kLiveSlotParameter} + "=" + to_string(live_slot) + "&";
    Decision decision = co_await ask(std::move(round), std::move(path), std::move(body), deadline);
    co_return decision;
}

Task<Decision> HttpQuorumClient::approve_block(ethereum::BeaconBlockHeader header, Domain domain, PublicKey key,
                                               SteadyTime deadline) {
    const Root signing_root = ethereum::compute_signing_root(ethereum::ssz::hash_tree_root(header), domain);
    const BlockMark mark{header.slot, signing_root};
    const RequestHead head = make_head();
    std::vector<PublicKey> keys{key};
    const std::vector<BlockMark> marks{mark};
    auto body = std::make_shared<const std::string>(wire::encode_block_request(head, keys, marks));
    QuorumTally::Explain sentence = [mark](const Verdict& verdict) { return explain(verdict, mark); };
    QuorumTally tally{names(), quorum(), keys.size()};
    auto round = std::make_shared<Round>(std::move(keys), signing_root, std::move(sentence), head.request_id, std::move(tally));
    std::string path{"/v1/blocks?"};
    Decision decision = co_await ask(std::move(round), std::move(path), std::move(body), deadline);
    co_return decision;
}

void HttpQuorumClient::note_keys(const std::vector<PublicKey>& keys, SteadyTime when) {
    std::unordered_map<PublicKey, SteadyTime> loaded;
    for (const PublicKey& key : keys) {
        const auto known = loaded_.find(key);
        loaded.emplace(key, known == loaded_.end() ? when : known->second);
    }
    loaded_ = std::move(loaded);
}

// An age does not depend on this machine's wall clock.
std::string HttpQuorumClient::keys_age(const std::vector<PublicKey>& keys) {
    const SteadyTime now = clock_.steady();
    Duration age = Duration::max();
    for (const PublicKey& key : keys) age = std::min(age, now - loaded_.try_emplace(key, now).first->second);
    return std::string{kKeysAgeParameter} + "=" + std::to_string(age / std::chrono::milliseconds{1});
}

Task<Preview> HttpQuorumClient::preview(ethereum::AttestationData data, std::vector<PublicKey> keys, Slot live_slot,
                                        SteadyTime deadline) {
    const auto body = std::make_shared<const std::string>(wire::encode_attestation_request(make_head(), data, Domain{}, keys));
    const std::string query = keys_age(keys) + "&" + std::string{kLiveSlotParameter} + "=" + to_string(live_slot);
    const auto responses = std::make_shared<std::vector<MemberPreview>>(members_.size());
    TaskGroup asking{requests_.executor()};
    for (std::size_t i = 0; i < members_.size(); ++i) {
        std::shared_ptr<MemberPreview> response{responses, &(*responses)[i]};
        if (members_[i]->status().decides())
            asking.spawn("preview at protector", members_[i]->preview(query, body, keys.size(), std::move(response), deadline));
    }
    co_await asking.join();
    Preview preview = combine_previews(*responses, quorum(), keys, data.target.epoch);
    // A protector that reports a wait of its own is available as soon as that ends.
    const std::vector<MemberStatus> states = members();
    dissent_until_.clear();
    for (const std::size_t i : preview.dissenters) {
        const ChainIdentity& chain = options_.cluster.chain;
        const auto passes = [&data](const Verdict& verdict) {
            return verdict.yes() || ends_with_time(verdict, data.target.epoch);
        };
        const bool ends_now =
            (data.slot.value + 1) % chain.slots_per_epoch == 0 && std::ranges::all_of(*(*responses)[i].verdicts, passes);
        if (states[i].votes() && !ends_now) dissent_until_[i] = clock_.steady() + 2 * chain.slot_duration;
    }
    co_return preview;
}

Task<Decision> HttpQuorumClient::ask(std::shared_ptr<Round> round, std::string path, Body body, SteadyTime deadline) {
    path += keys_age(round->keys);
    promises_.reset();
    round->counted_until = clock_.steady() + options_.cluster.chain.slot_duration;
    round->counted_until_wall = clock_.now() + options_.cluster.chain.slot_duration;
    std::size_t asked = 0;
    if (options_.ordered) asked = co_await ask_in_order(round, path, body, deadline);
    for (std::size_t i = asked; i < members_.size(); ++i) {
        requests_.spawn("ask protector " + members_[i]->status().name, ask_one(members_[i], i, round, path, body, deadline));
    }
    if (round->counted_until < deadline && in_force(Rule::kLateResponseIgnored)) deadline = round->counted_until;
    co_await wait(round, deadline);
    co_return conclude(*round);
}

// Asks the members one by one until a response shows which instance is first, and returns how many it has asked. The second
// instance pauses, and then asks the rest too, because the first may have failed. Safety does not depend on the order.
Task<std::size_t> HttpQuorumClient::ask_in_order(std::shared_ptr<Round> round, std::string path, Body body,
                                                 SteadyTime deadline) {
    const Duration patience = (std::min(deadline, round->counted_until) - clock_.steady()) / 4;
    const std::vector<MemberStatus> states = members();
    std::size_t asked = 0;
    // Every quorum has one of the first N - Q + 1 members.
    for (; asked + quorum() <= members_.size() && round->place == Round::Place::kUnknown; ++asked) {
        const MemberStatus& state = states[asked];
        requests_.spawn("ask protector " + state.name, ask_one(members_[asked], asked, round, path, body, deadline));
        const SteadyTime until = clock_.steady() + patience;
        bool waits = state.decides() && !state.unresponsive;
        while (waits && !round->responded.contains(asked)) waits = co_await round->changed.wait_until(clock_, until);
    }
    if (round->place == Round::Place::kSecond && asked < members_.size()) co_await sleep_for(clock_, patience);
    co_return asked;
}

Task<void> HttpQuorumClient::ask_one(MemberPtr member, std::size_t index, std::shared_ptr<Round> round, std::string path,
                                     Body body, SteadyTime deadline) {
    const std::size_t count = round->keys.size();
    auto result = co_await member->verdicts(std::move(path), std::move(body), round->request_id, count, deadline);
    const bool too_late = clock_.steady() >= round->counted_until || clock_.now() >= round->counted_until_wall;
    if (too_late && in_force(Rule::kLateResponseIgnored)) {
        result = failure(ErrorCode::kTimeout, "the response arrived more than a slot after the request");
    }
    const std::string why_not = result ? std::string{} : result.error().message;
    round->on_result(index, why_not, std::move(result));
}

// Until every key is decided, the grace after the first approval is over, or the deadline.
Task<void> HttpQuorumClient::wait(std::shared_ptr<Round> round, SteadyTime deadline) {
    bool grace = false;
    while (!round->tally.decided()) {
        if (!grace && !round->approved_groups.empty()) {
            grace = true;
            deadline = std::min(deadline, clock_.steady() + options_.straggler_grace);
        }
        const bool in_time = co_await round->changed.wait_until(clock_, deadline);
        if (!in_time) break;
    }
}

Decision HttpQuorumClient::conclude(Round& round) {
    Decision decision;
    std::vector<bool> approved(round.keys.size(), false);
    for (const auto& group : round.approved_groups) {
        std::vector<PublicKey> keys;
        keys.reserve(group.size());
        for (const std::size_t i : group) {
            keys.push_back(round.keys[i]);
            approved[i] = true;
            halted_.erase(round.keys[i]);
        }
        decision.approvals.push_back(ApprovalIssuer::issue(round.signing_root, std::move(keys)));
    }
    for (std::size_t i = 0; i < members_.size(); ++i) {
        if (!members_[i]->last_failure().empty()) round.tally.note(i, "no response (" + members_[i]->last_failure() + ")");
    }
    for (std::size_t i = 0; i < approved.size(); ++i) {
        if (approved[i]) continue;
        if (round.tally.halted(i)) halted_.insert(round.keys[i]);
        const auto kind = round.tally.fenced(i)    ? Denial::Kind::kFenced
                          : round.tally.refused(i) ? Denial::Kind::kRefused
                                                   : Denial::Kind::kNoQuorum;
        decision.denials.push_back(
            {round.keys[i], kind, round.tally.explain(i, round.explain), round.tally.record(i), round.tally.bounded(i)});
        // The instance stops a halted key as soon as it learns of the halt. A conflicting record is still reported.
        decision.denials.back().suspended =
            kind == Denial::Kind::kRefused && round.tally.halted(i) && round.tally.record(i).index() == 0;
        decision.denials.back().preceded = options_.ordered && round.place == Round::Place::kSecond;
    }
    return decision;
}

Task<void> HttpQuorumClient::stop() {
    heartbeats_.stop_heartbeats();
    requests_.cancel();
    co_await heartbeats_.join();
    co_await requests_.join();
}

namespace {

// A round in which a rival has asked too: what is still out may decide it, but then it is asked again above the rival.
constexpr Duration kContestedRound = std::chrono::milliseconds{100};
// Before it is asked again: some for the answers that are still out, and a random time, so that one of two rivals comes first.
constexpr Duration kPauseMin = std::chrono::milliseconds{20};
constexpr std::uint64_t kBackoffMsMin = 50;
constexpr std::uint64_t kBackoffMsMax = 500;
// Enough for TCP, TLS and one request over a link with a round trip of 400 ms.
constexpr Duration kReadTenuresMax = std::chrono::milliseconds{1500};

}  // namespace

// Shared with the requests, some of which outlive the acquisition.
struct HttpQuorumClient::AcquireRun {
    Acquisition machine;
    Notifier changed{};
    std::size_t unread{0};                               // protectors whose status request failed
    std::shared_ptr<Gathering<AcquireAnswer>> promises;  // of the current round

    explicit AcquireRun(Acquisition its_machine) : machine{std::move(its_machine)} {}
};

Task<Result<Promise>> HttpQuorumClient::acquire(SteadyTime deadline) {
    if (options_.cluster.mode == Mode::kShared) co_return Promise{};
    promises_.reset();
    auto run = std::make_shared<AcquireRun>(Acquisition{members_.size(), quorum(), options_.instance});
    co_await read_tenures(run, deadline);
    std::uint64_t backoff = kBackoffMsMin;
    while (clock_.steady() < deadline) {
        co_await run_round(run, deadline);
        if (run->machine.state() == Acquisition::State::kPromised) {
            const Promise promise = run->machine.promise();
            generation_ = promise.generation;
            promises_ = run->promises;
            co_return promise;
        }
        run->machine.give_up();
        co_await sleep_for(clock_, kPauseMin + std::chrono::milliseconds{random_.below(backoff)});
        if (run->machine.state() == Acquisition::State::kLost) break;
        backoff = std::min(2 * backoff, kBackoffMsMax);
    }
    co_return acquire_failure(*run);
}

Task<void> HttpQuorumClient::read_tenures(std::shared_ptr<AcquireRun> run, SteadyTime deadline) {
    // Heartbeat responses carry the generation in force, which saves a round trip. A newer one comes with a refusal.
    for (std::size_t i = 0; i < members_.size(); ++i) {
        if (heartbeats_.responded_lately(members_[i]->status().name)) run->machine.on_tenure(i, members_[i]->status().tenure);
    }
    if (run->machine.state() != Acquisition::State::kReading) co_return;
    for (std::size_t i = 0; i < members_.size(); ++i) {
        requests_.spawn("tenure at protector", read_tenure(members_[i], i, run, deadline));
    }
    // Without a quorum's responses, the refusal of a generation that is too low would look like a lost race.
    deadline = std::min(deadline, clock_.steady() + kReadTenuresMax);
    while (run->machine.state() == Acquisition::State::kReading && run->unread + quorum() <= members_.size()) {
        const bool in_time = co_await run->changed.wait_until(clock_, deadline);
        if (!in_time) break;
    }
}

Task<void> HttpQuorumClient::read_tenure(MemberPtr member, std::size_t index, std::shared_ptr<AcquireRun> run,
                                         SteadyTime deadline) {
    const auto answer = co_await member->ask_status(deadline);
    if (answer) run->machine.on_tenure(index, answer.value().tenure);
    if (!answer) ++run->unread;
    run->changed.notify_all();
}

Task<void> HttpQuorumClient::run_round(std::shared_ptr<AcquireRun> run, SteadyTime deadline) {
    RequestHead head = make_head();
    head.generation = run->machine.ask();
    run->promises = std::make_shared<Gathering<AcquireAnswer>>();
    const auto body = std::make_shared<const std::string>(render(AcquireRequest{head}));
    for (std::size_t i = 0; i < members_.size(); ++i) {
        requests_.spawn("generation from protector", ask_promise(members_[i], i, run, body, head, deadline));
    }
    // Promises are counted together for a slot at most, for the same reason as verdicts.
    deadline = std::min(deadline, clock_.steady() + options_.cluster.chain.slot_duration);
    bool contested = false;
    while (run->machine.state() == Acquisition::State::kAsking) {
        if (!contested && run->machine.contested()) {
            contested = true;
            deadline = std::min(deadline, clock_.steady() + kContestedRound);
        }
        const bool in_time = co_await run->changed.wait_until(clock_, deadline);
        if (!in_time) break;
    }
}

Task<void> HttpQuorumClient::ask_promise(MemberPtr member, std::size_t index, std::shared_ptr<AcquireRun> run, Body body,
                                         RequestHead head, SteadyTime deadline) {
    const std::shared_ptr<Gathering<AcquireAnswer>> promises = run->promises;
    auto answer = co_await member->acquire(std::move(body), head.request_id, deadline);
    if (answer) {
        const AcquireAnswer& said = answer.value();
        const PromiseAnswer promise{said.promised, said.head.tenure, said.highest_target, said.highest_slot};
        run->machine.on_answer(index, head.generation, promise);
    } else {
        run->machine.on_failure(index, head.generation);
    }
    const bool usable = answer && answer.value().promised && answer.value().head.tenure.generation == head.generation;
    if (usable) promises->answers.push_back(std::move(answer).value());
    if (!usable) ++promises->failures;
    promises->changed.notify_all();
    run->changed.notify_all();
}

Error HttpQuorumClient::acquire_failure(const AcquireRun& run) const {
    if (run.machine.state() == Acquisition::State::kLost) {
        return failure(ErrorCode::kRefused, "another instance went on duty: " + describe(run.machine.highest()));
    }
    std::string text = "fewer than " + std::to_string(quorum()) + " protectors agreed to the takeover:";
    const char* separator = " ";
    for (const MemberPtr& member : members_) {
        const std::string& why = member->last_failure();
        text += separator + member->status().name + ": " + (why.empty() ? describe(member->status().tenure) : why);
        separator = "; ";
    }
    return failure(ErrorCode::kUnavailable, text);
}

// Asked before each step of each duty, and mostly nobody is above us.
std::optional<Tenure> HttpQuorumClient::fenced_by() const {
    const auto is_above = [this](const MemberPtr& member) { return member->status().tenure.generation > generation_; };
    if (std::ranges::none_of(members_, is_above)) return std::nullopt;
    std::vector<KnownTenure> known;
    for (const MemberPtr& member : members_) known.push_back({member->status().tenure, member->status().decides()});
    return protection::fenced_by(known, quorum(), generation_);
}

// What was read of a member that has not promised our generation could change afterwards: so it promises first.
Task<Result<RecordsAnswer>> HttpQuorumClient::promised_records(MemberPtr member, Epoch target, Body body, RequestHead head,
                                                               SteadyTime deadline) {
    if (member->status().tenure.generation < head.generation) {
        const auto promise = co_await member->acquire(std::move(body), head.request_id, deadline);
        if (!promise) co_return promise.error();
    }
    auto records = co_await member->records(target, deadline);
    if (records && records.value().head.tenure.generation < head.generation) {
        records = failure(ErrorCode::kUnavailable, "it has not agreed to takeover " + std::to_string(head.generation));
    }
    co_return records;
}

Task<std::vector<std::vector<RecordGroup>>> HttpQuorumClient::records_from_promises(Epoch target, SteadyTime deadline) {
    std::vector<std::vector<RecordGroup>> records;
    const std::shared_ptr<Gathering<AcquireAnswer>> promises = promises_;
    if (!promises) co_return records;
    co_await group_.gather(promises, deadline);
    // Members that have had their grace are not waited for again.
    promises->failures = members_.size();
    for (const AcquireAnswer& promise : promises->answers) {
        if (!promise.records_from || target < *promise.records_from || target > *promise.records_from + 1) continue;
        std::ranges::copy_if(promise.groups, std::back_inserter(records.emplace_back()),
                             [target](const RecordGroup& group) { return group.mark.target == target; });
    }
    // A member without them is in another epoch. Asking it may save an attestation.
    if (records.size() < promises->answers.size()) records.clear();
    co_return records;
}

Task<Result<AdoptionPlan>> HttpQuorumClient::adoption(Epoch target, SteadyTime deadline) {
    const std::vector<std::vector<RecordGroup>> known = co_await records_from_promises(target, deadline);
    if (known.size() >= quorum()) co_return plan_adoption(known, quorum(), members_.size());
    const RequestHead head = make_head();
    const auto body = std::make_shared<const std::string>(render(AcquireRequest{head}));
    const auto gathering = group_.ask_all("records of protector", [&](const MemberPtr& member) {
        return promised_records(member, target, body, head, deadline);
    });
    co_await group_.gather(gathering, deadline);
    if (gathering->answers.size() < quorum()) co_return group_.too_few(*gathering, "returned their records");
    std::vector<std::vector<RecordGroup>> answers;
    for (RecordsAnswer& answer : gathering->answers) answers.push_back(std::move(answer.groups));
    co_return plan_adoption(answers, quorum(), members_.size());
}

// The older first: a record that moves on meanwhile is then seen twice, not never.
Task<Result<RecordsAnswer>> HttpQuorumClient::records_since(MemberPtr member, Epoch first, SteadyTime deadline) {
    auto older = co_await member->records(first, deadline);
    if (!older) co_return older;
    auto newer = co_await member->records(first + 1, deadline);
    if (!newer) co_return newer;
    RecordsAnswer both = std::move(older).value();
    std::ranges::move(newer.value().groups, std::back_inserter(both.groups));
    co_return both;
}

Task<Result<std::vector<PublicKey>>> HttpQuorumClient::used_since(Epoch first, SteadyTime deadline) {
    const auto gathering =
        group_.ask_all("records of protector", [&](const MemberPtr& member) { return records_since(member, first, deadline); });
    co_await group_.gather(gathering, deadline);
    if (gathering->answers.size() < quorum()) co_return group_.too_few(*gathering, "returned their records");
    std::vector<std::vector<RecordGroup>> answers;
    for (RecordsAnswer& answer : gathering->answers) answers.push_back(std::move(answer.groups));
    co_return keys_in_use(answers, quorum());
}

Task<HaltExchange> HttpQuorumClient::exchange_halts(std::shared_ptr<const HaltRecords> known, SteadyTime deadline) {
    const auto gathering = group_.ask_all(
        "halts at protector", [&](const MemberPtr& member) { return member->exchange_halts(make_head(), known, deadline); });
    co_await group_.gather(gathering, deadline);

    HaltExchange exchange;
    const std::vector<SignedLift> signed_lifts = verified_lifts(gathering->answers, *known, authorities_);
    std::map<PublicKey, std::size_t> flags;
    std::vector<std::vector<HaltRecord>> copies;
    for (MemberHalts& response : gathering->answers) {
        copies.push_back(std::move(response.records));
        for (const PublicKey& key : std::set(std::from_range, response.flagged)) ++flags[key];
    }
    exchange.records = without_unconfirmed_lifts(*known, copies, quorum(), group_.clock.now(), signed_lifts);
    const auto can_change_listed = [&known](const HaltRecord& record) {
        return record.active() || known->find(record.id) != nullptr;
    };
    if (std::ranges::any_of(exchange.records, can_change_listed)) {
        auto merged = std::make_shared<HaltRecords>(*known);
        merged->merge(exchange.records);
        known = std::move(merged);
    }
    exchange.quorum = gathering->answers.size() >= quorum();
    if (!exchange.quorum) co_return exchange;
    for (const auto& [key, count] : flags) {
        if (count >= blocking_set_size(members_.size(), quorum())) exchange.blocked.insert(key);
        if (gathering->answers.size() < count + quorum()) exchange.flagged.insert(key);
    }
    halted_ = known->listed();
    halted_.insert(exchange.blocked.begin(), exchange.blocked.end());
    co_return exchange;
}

Task<Result<void>> HttpQuorumClient::halt(HaltReason reason, std::vector<PublicKey> keys, SteadyTime deadline) {
    const std::string target = halt_target(reason, make_halt_id(reason, std::to_string(random_.next())));
    const auto body = std::make_shared<const std::string>(render(KeysRequest{make_head(), std::move(keys)}));
    const auto gathering =
        group_.ask_all("halt at protector", [&](const MemberPtr& member) { return member->halt(target, body, deadline); });
    co_await group_.gather(gathering, deadline);
    if (gathering->answers.size() < quorum()) co_return group_.too_few(*gathering, "recorded the halt");
    co_return success();
}

namespace {

// Older targets first: a record that advances meanwhile is then seen twice instead of never.
Task<Result<RecordedAttestations>> read_attestations(std::shared_ptr<QuorumMember> member, RecordQuery query,
                                                     SteadyTime deadline) {
    RecordedAttestations result{.protector = member->status().name};
    for (Epoch target = query.first; target <= query.last; target = target + 1) {
        const bool with_earlier = query.with_earlier && target == query.first;
        Result<RecordsAnswer> records = co_await member->records(target, deadline, query.from_slot, with_earlier);
        if (!records) co_return records.error();
        std::ranges::move(records.value().groups, std::back_inserter(result.groups));
    }
    if (!query.with_status) co_return result;
    const Result<StatusAnswer> status = co_await member->ask_status(deadline);
    if (!status) co_return status.error();
    result.floor = status.value().floor;
    result.highest_target = status.value().highest_target;
    co_return result;
}

}  // namespace

Task<Result<std::vector<RecordedAttestations>>> HttpQuorumClient::recorded_attestations(RecordQuery query,
                                                                                        SteadyTime deadline) {
    const auto gathering = group_.ask_all("records of protector",
                                          [&](const MemberPtr& member) { return read_attestations(member, query, deadline); });
    // Only all the others can refute one protector's record, so a distant one gets the time for its requests.
    const auto requests = static_cast<std::int64_t>(query.last - query.first) + 2;
    Duration slowest{};
    for (const MemberPtr& member : members_) slowest = std::max(slowest, member->status().last_latency);
    co_await group_.gather(gathering, deadline, std::min<Duration>(requests * slowest, std::chrono::seconds{1}));
    if (gathering->answers.size() < quorum()) co_return group_.too_few(*gathering, "returned their records");
    co_return std::exchange(gathering->answers, {});
}

Task<Result<std::vector<std::optional<BlockMark>>>> HttpQuorumClient::recorded_blocks(PublicKey key, SteadyTime deadline) {
    const auto gathering =
        group_.ask_all("record of protector", [&](const MemberPtr& member) { return member->latest_block(key, deadline); });
    co_await group_.gather(gathering, deadline);
    if (gathering->answers.size() < quorum()) co_return group_.too_few(*gathering, "returned their records");
    co_return gathering->answers;
}

Task<DisputeExchange> HttpQuorumClient::exchange_disputes(std::vector<Dispute> known, SteadyTime deadline) {
    const auto body = std::make_shared<const std::string>(render(DisputesRequest{make_head(), known}));
    const auto gathering =
        group_.ask_all("disputes at protector", [&](const MemberPtr& member) { return member->disputes(body, deadline); });
    co_await group_.gather(gathering, deadline);
    Disputes merged;
    const ChainIdentity& chain = options_.cluster.chain;
    const ChainTime now = chain_time_at(chain, clock_.now());
    merged.merge(
        without_unconfirmed_changes(known, gathering->answers, quorum(), now.epoch, now.slot.value + chain.slots_per_epoch));
    DisputeExchange exchange{merged.all(), gathering->answers.size() >= quorum()};
    co_return exchange;
}

std::vector<MemberStatus> HttpQuorumClient::members() const {
    std::vector<MemberStatus> result;
    result.reserve(members_.size());
    const ChainIdentity& chain = options_.cluster.chain;
    // A single validator makes one request per epoch, and a standby makes none.
    const Duration timeouts_expire = 2 * static_cast<std::int64_t>(chain.slots_per_epoch) * chain.slot_duration;
    for (const MemberPtr& member : members_) {
        MemberStatus& status = result.emplace_back(member->status());
        apply_floor(status, member->floor(), chain, clock_.now());
        const std::optional<SteadyTime> timed_out = member->unresponsive_at();
        status.unresponsive = timed_out && clock_.steady() - *timed_out < timeouts_expire;
        if (status.unresponsive && status.decides()) status.detail = "requests for approval time out: check its disk";
        const auto dissent = dissent_until_.find(result.size() - 1);
        status.dissents = dissent != dissent_until_.end() && clock_.steady() < dissent->second;
    }
    mark_slow_clocks(result, options_.cluster.chain);
    return result;
}

Task<void> HttpQuorumClient::refresh(SteadyTime deadline) {
    TaskGroup asking{requests_.executor()};
    for (const MemberPtr& member : members_) asking.spawn("status of protector", MemberGroup::ask_status(member, deadline));
    co_await asking.join();
}

Task<void> HttpQuorumClient::warm(SteadyTime deadline) {
    constexpr Duration kWarmFor = std::chrono::seconds{2};
    TaskGroup asking{requests_.executor()};
    for (const MemberPtr& member : members_) {
        const auto& last = member->status().last_answer;
        if (last && clock_.steady() - *last < kWarmFor) continue;
        asking.spawn("connection to protector", MemberGroup::ask_status(member, deadline));
    }
    co_await asking.join();
}

}  // namespace holdfast::protection
