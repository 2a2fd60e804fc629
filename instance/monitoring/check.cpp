#include "instance/monitoring/check.hpp"

#include <algorithm>
#include <ctime>
#include <iomanip>
#include <string>

#include "healthcheck/document.hpp"
#include "instance/monitoring/client_diversity.hpp"
#include "instance/monitoring/node_survey.hpp"
#include "shared/base/text.hpp"
#include "shared/beacon/clients/unsupported_route.hpp"
#include "shared/duties/attestation/dispute_watch.hpp"
#include "shared/net/url.hpp"
#include "shared/validator/clock/clock_comparison.hpp"
#include "shared/validator/validator_set.hpp"

namespace holdfast::instance {

namespace {

using Grade = CheckReport::Grade;

std::string utc(WallTime time) {
    const std::time_t seconds = std::chrono::system_clock::to_time_t(std::chrono::time_point_cast<std::chrono::seconds>(time));
    std::tm parts{};
    gmtime_r(&seconds, &parts);
    char text[32];
    const std::size_t size = std::strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S UTC", &parts);
    return {text, size};
}

bool settled(const std::vector<beacon::NodeState>& states) {
    return std::ranges::none_of(states, [](const beacon::NodeState& s) { return s.fitness == beacon::Fitness::kUnknown; });
}

Task<void> wait_until_settled(Clock& clock, beacon::BeaconNodes& nodes, SteadyTime deadline) {
    while (clock.steady() < deadline && !settled(nodes.states())) co_await sleep_for(clock, std::chrono::milliseconds{50});
}

void print_chain(const beacon::BeaconNodes& nodes, CheckReport& out) {
    out << "chain\n  genesis " << utc(nodes.genesis().time) << ", validators root " << to_hex(nodes.genesis().validators_root)
        << "\n  slots of " << to_ms(nodes.spec().slot_duration()) / 1000 << " s, epochs of " << nodes.spec().slots_per_epoch()
        << " slots\n";
}

// `genesis`: of the nodes that are not foreign, once known.
void print_nodes(const beacon::BeaconNodes& nodes, const std::string& genesis, CheckReport& out) {
    out << "beacon nodes\n";
    for (const beacon::NodeState& state : nodes.states()) {
        out << "  " << state.index + 1 << "  " << std::left << std::setw(40) << state.url << "  " << std::setw(11)
            << (state.fitness == beacon::Fitness::kFit ? "synced" : beacon::to_string(state.fitness)) << "  ";
        if (!state.version.empty()) out << state.version << ", head slot " << state.head_slot.value << ", ";
        if (!genesis.empty() && !state.version.empty() && state.fitness != beacon::Fitness::kForeign)
            out << "genesis " << genesis << ", ";
        out << state.detail << "\n";
    }
}

// The fork that the chain is on, those to come, and what is to be done before them. False if duties can't be performed now.
bool print_forks(const beacon::BeaconNodes& nodes, WallTime now, CheckReport& out) {
    const ethereum::ChainSpec spec = nodes.spec();
    const Epoch epoch = spec.epoch_of(ethereum::SlotClock{spec, nodes.genesis().time}.slot_at(now));
    out << "forks\n  on " << spec.fork_at(epoch).called << " since epoch " << spec.fork_at(epoch).epoch.value;
    for (const ethereum::Fork& fork : spec.forks()) {
        if (fork.epoch > epoch) out << ", " << fork.called << " activates at epoch " << fork.epoch.value;
    }
    out << "\n";
    bool ok = true;
    for (const beacon::ForkWarning& warning : nodes.fork_warnings()) {
        out.add(warning.stops_duties ? Grade::kFailed : Grade::kNodeWarning, warning.text);
        ok = ok && !warning.stops_duties;
    }
    return ok;
}

void print_protectors(const protection::QuorumClient& quorum, CheckReport& out) {
    out << "protectors (quorum " << quorum.quorum() << ")\n";
    std::size_t number = 0;
    for (const protection::MemberStatus& member : quorum.members()) {
        const char* word = !member.reachable ? "unreachable" : member.votes() ? "available" : "unavailable";
        out << "  " << ++number << "  " << std::left << std::setw(12) << member.name << "  " << std::setw(32) << member.url
            << "  " << std::setw(11) << word << "  " << member.detail << "\n";
    }
}

bool print_verdict(health::Check check, const std::string& what, std::size_t have, std::size_t all, std::size_t need,
                   CheckReport& out) {
    const bool ok = have >= need;
    out.add(ok ? Grade::kOk : Grade::kFailed,
            what + ": " + std::to_string(have) + " of " + std::to_string(all) + ", " + std::to_string(need) + " needed", check);
    return ok;
}

// Says what the chain knows of the keys; no verdict, for keys may still be pending. Some of those that are active.
Task<std::vector<ValidatorIndex>> print_keys(beacon::BeaconNodes& nodes, std::vector<PublicKey> keys, Duration limit,
                                             CheckReport& out) {
    validator::ValidatorSet set{keys};
    const Result<std::vector<beacon::Validator>> found = co_await nodes.validators(std::move(keys), limit);
    out << "keys\n  " << count_text(set.keys().size(), "key") << " found";
    if (found) {
        set.apply(found.value());
        out << ", " << set.active().size() << " active on chain (" << validator::describe(set) << ")\n";
        for (const PublicKey& key : set.unknown()) out << "  " << to_hex(key) << " is not a validator on this chain\n";
    } else {
        out << ", could not be looked up: " << found.error().message << "\n";
    }
    constexpr std::size_t kSome = 64;
    std::vector<ValidatorIndex> some;
    for (const auto& [key, index] : set.active()) {
        if (some.size() < kSome) some.push_back(index);
    }
    co_return some;
}

// For a response, "status 400: not enabled" without the node and the path.
std::string without_place(const Error& error) { return error.http_status == 0 ? error.message : without_context(error); }

void print_survey(const std::vector<NodeReport>& reports, CheckReport& out) {
    out << "beacon API support\n";
    for (const NodeReport& report : reports) {
        std::string name{beacon::to_string(beacon::identify_client(report.version))};
        name.resize(std::max<std::size_t>(name.size(), 11), ' ');
        const std::string head = "  " + std::to_string(report.node + 1) + "  " + name + "  " + report.version + "  ";
        if (report.lacks.empty()) out << head << "supports all required endpoints\n";
        for (const MissingAbility& lack : report.lacks) {
            const std::string helps = beacon::remedy(report.version, lack.ability, lack.error);
            out << head << "lacks " << beacon::to_string(lack.ability) << " (" << without_place(lack.error) << ")"
                << (helps.empty() ? "" : ": " + helps) << "\n";
        }
    }
}

const char* instead_of(beacon::Ability ability) {
    switch (ability) {
        case beacon::Ability::kLiveness:
            return "doppelganger detection reads the chain's blocks instead, which takes up to a quarter of an epoch longer";
        case beacon::Ability::kEvents: return "attestations wait for the deadline";
        case beacon::Ability::kBlockHeaders:
            return "a chain split can go unnoticed. If a node is behind a proxy, let that pass /eth/v1/beacon/headers/{slot}";
        case beacon::Ability::kBuilders: return "the beacon nodes build blocks locally";
        case beacon::Ability::kPreferences: return "builders do not receive the fee recipients";
        default: return "";
    }
}

// False if a duty can't be performed.
bool print_shortages(const std::vector<NodeReport>& reports, std::size_t threshold, CheckReport& out) {
    bool ok = true;
    for (const Shortage& shortage : find_shortages(reports, threshold)) {
        ok = ok && !shortage.ends_duty;
        std::string text = std::string{beacon::to_string(shortage.ability)} + ": ";
        text += reports.empty() ? "cannot be checked because no beacon node is synced"
                                : "supported by " + std::to_string(shortage.have) + " of " + std::to_string(reports.size()) +
                                      " synced beacon nodes, " + std::to_string(shortage.need) + " needed";
        shortage.ends_duty ? out.fail(text) : out.warn(text + "; " + instead_of(shortage.ability));
    }
    return ok;
}

// `states`: the nodes' states at `now`.
bool print_clock(const beacon::BeaconNodes& nodes, const std::vector<beacon::NodeState>& states, WallTime now,
                 CheckReport& out) {
    const ethereum::SlotClock slots{nodes.spec(), nodes.genesis().time};
    const std::string off = validator::compare_clocks(states, nodes.threshold(), slots, now).text;
    const bool old_heads = !validator::compare_clocks(states, nodes.threshold(), slots, now, Slot{0}).text.empty();
    if (off.empty() && old_heads) {
        out.warn(
            "clock: cannot be checked: the beacon nodes report an old head and no sync distance, as in a long run of empty "
            "slots");
        return true;
    }
    out.add(off.empty() ? Grade::kOk : Grade::kFailed,
            "clock: " + (off.empty() ? "this machine and the beacon nodes are in the same slot" : off));
    return off.empty();
}

// Only a warning: starting with repaired nodes is how a dispute ends.
Task<void> print_disputes(protection::QuorumClient& quorum, SteadyTime deadline, CheckReport& out) {
    std::vector<protection::Dispute> none;
    const protection::DisputeExchange known = co_await quorum.exchange_disputes(std::move(none), deadline);
    for (const protection::Dispute& dispute : known.disputes) {
        if (dispute.open()) out.warn("checkpoints: " + duties::explain_open_dispute(dispute));
    }
}

Task<Result<healthcheck::HealthDocument>> ask_peer(Clock& clock, net::HttpClient& http, std::string url, Duration limit) {
    net::HttpRequest request;
    request.url = std::move(url);
    const Result<net::HttpResponse> answer = co_await http.send(std::move(request), clock.steady() + limit);
    if (!answer) co_return answer.error();
    co_return healthcheck::parse_health(answer.value().body);
}

// Says whether the primary is there and does the same; false if it does something else.
Task<bool> print_peer(Clock& clock, CheckPeer peer, Duration limit, CheckReport& out) {
    if (peer.url.empty()) co_return true;
    out << "primary\n  " << net::redact(peer.url) << "  ";
    const Result<healthcheck::HealthDocument> health = co_await ask_peer(clock, peer.http, peer.url + "/healthz", limit);
    if (!health) {
        out << health.error().message << "\n";
        co_return true;
    }
    out << health.value().state << ", " << health.value().reason << "\n";
    const bool known = !health.value().configuration.keys.empty();
    const auto differences = known ? healthcheck::differences(peer.ours, health.value().configuration, peer.accepted_drift)
                                   : std::vector<healthcheck::Difference>{};
    for (const healthcheck::Difference& difference : differences) {
        if (difference.accepted) {
            out << "differs from the primary, as accepted: " << difference.sentence << "\n";
        } else {
            out.add(difference.grave ? Grade::kFailed : Grade::kWarning, "differs from the primary: " + difference.sentence);
        }
    }
    co_return std::ranges::none_of(differences, &healthcheck::Difference::blocks);
}

}  // namespace

Task<bool> run_check(Executor executor, Clock& clock, beacon::BeaconNodes& nodes, QuorumMaker make_quorum,
                     std::vector<PublicKey> keys, CheckWishes wishes, CheckLimits limits, CheckPeer peer, CheckReport& out) {
    const std::size_t key_count = keys.size();
    const Result<void> connected = co_await nodes.connect(wishes.threshold, clock.steady() + limits.connect);
    if (!connected) {
        print_nodes(nodes, "", out);
        out.fail(connected.error().message);
        co_return false;
    }
    const Result<protection::QuorumClient*> made = make_quorum();
    if (!made) {
        out.fail(made.error().message);
        co_return false;
    }
    protection::QuorumClient& quorum = *made.value();
    nodes.start();
    co_await quorum.refresh(clock.steady() + limits.connect);
    co_await wait_until_settled(clock, nodes, clock.steady() + limits.settle);
    print_chain(nodes, out);
    print_nodes(nodes, to_short_hex(nodes.genesis().validators_root), out);
    const bool on_known_fork = print_forks(nodes, clock.now(), out);
    print_protectors(quorum, out);
    SurveyOptions survey{wishes.doppelganger_detection, wishes.builder, {}};
    survey.validators = co_await print_keys(nodes, std::move(keys), limits.connect, out);
    const std::vector<protection::MemberStatus> members = quorum.members();
    const auto voting = static_cast<std::size_t>(std::ranges::count_if(members, &protection::MemberStatus::votes));
    const std::size_t fit = nodes.fit_count();
    // Polling stops here, and the later steps can wait for timeouts. The clock check needs the states and time of one moment.
    const std::vector<beacon::NodeState> last_states = nodes.states();
    const WallTime last_states_time = clock.now();
    // From here on their events are free for a look.
    co_await nodes.stop();
    std::vector<NodeReport> reports;
    const bool begun = last_states_time >= nodes.genesis().time;
    if (begun) reports = co_await survey_nodes(std::move(executor), clock, nodes, std::move(survey), limits.connect);
    if (begun) print_survey(reports, out);
    if (!peer.ours.keys.empty()) out.add_digests(peer.ours.keys, peer.ours.fee_recipients);
    const bool same = co_await print_peer(clock, std::move(peer), limits.connect, out);
    out << "\n";
    bool ok = same && on_known_fork;
    ok = print_verdict(health::Check::kBeaconNodes, "beacon nodes synced", fit, nodes.size(), wishes.threshold, out) && ok;
    const std::string diversity = client_diversity_warning(nodes.states(), wishes.threshold);
    if (!diversity.empty()) out.warn(diversity);
    co_await print_disputes(quorum, clock.steady() + limits.connect, out);
    if (begun) ok = print_clock(nodes, last_states, last_states_time, out) && ok;
    ok = print_shortages(reports, wishes.threshold, out) && ok;
    ok = print_verdict(health::Check::kProtectors, "protectors available", voting, members.size(), quorum.quorum(), out) && ok;
    ok = print_verdict(health::Check::kSigner, "keys loaded", key_count, key_count, 1, out) && ok;
    co_return ok;
}

}  // namespace holdfast::instance
