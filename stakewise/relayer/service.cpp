#include "stakewise/relayer/service.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <utility>
#include <variant>

#include "shared/base/json_tree.hpp"
#include "shared/base/log.hpp"
#include "stakewise/common/error_detail.hpp"
#include "stakewise/relayer/listing.hpp"
#include "stakewise/relayer/parallel_map.hpp"

namespace holdfast::relayer {

namespace {

constexpr int kOk = 200;
constexpr int kNotFound = 404;
constexpr int kMethodNotAllowed = 405;
constexpr int kUnavailable = 503;

// Operators and sidecars give up after ten seconds.
constexpr Duration kLongPollMax = std::chrono::seconds{4};
constexpr Duration kProgressLogInterval = std::chrono::seconds{30};
constexpr Duration kRefusalLogInterval = std::chrono::minutes{1};
constexpr std::size_t kRefusalsLoggedMax = 100;  // different ones, per interval
constexpr std::size_t kRefusalBytesLogged = 2000;
constexpr Duration kHeadReuseMax = std::chrono::milliseconds{200};
constexpr Gwei kFundingMin{1'000'000'000};
// VALIDATOR_REGISTRY_LIMIT of the consensus specification: no chain has more.
constexpr std::uint64_t kValidatorsMax = std::uint64_t{1} << 40U;

// POST routes. /validators is the first generation's; it is restricted because its caller decides what the nodes sign.
constexpr std::array<std::string_view, 5> kOperatorCalls{"/register", "/fund", "/withdraw", "/consolidate", "/validators"};

net::HttpResponse json(const Json::Value& value) { return net::make_response(kOk, "application/json", json_line(value)); }
net::HttpResponse refusal(int status, const std::string& detail) { return detail_response(status, detail); }

std::string unknown_vault(const Address& vault) {
    return "no cluster lock of this relayer has validators for the vault " + to_hex(vault);
}

Json::Value signature_response(const ethereum::Secp256k1Signature& signature) {
    Json::Value output;
    output["validators_manager_signature"] = to_hex(signature);
    return output;
}

}  // namespace

// An operator's registration request.
struct Service::Registration {
    Address vault;
    ValidatorIndex start;
    stakewise::ValidatorType type{};
    std::vector<Gwei> amounts;

    [[nodiscard]] stakewise::Deposit deposit(std::size_t position) const { return {vault, type, amounts[position]}; }
};

Task<net::Reply> Service::handle(net::ServerRequest request, Listener listener) {
    const std::string path = request.path;
    const bool get = request.message.method == "GET" || request.message.method == "HEAD";
    const bool post = request.message.method == "POST";
    const bool operator_path = std::ranges::find(kOperatorCalls, path) != kOperatorCalls.end();
    if (operator_path && post) {
        net::Reply reply = co_await handle_operator_call(std::move(request), listener);
        co_return reply;
    }
    if (path == "/info" && get) co_return info();
    // Sidecar calls are not served here, so there is no reason to expose this listener to them.
    if (listener == Listener::kOperator)
        co_return refusal(kNotFound,
                          "this listener serves only the operator's calls; sidecars use the relayer's --listen address");
    if ((path == "/validators" || path == "/exits") && get) {
        net::Reply reply = co_await list(path == "/exits");
        co_return reply;
    }
    if ((path == "/signatures" || path == "/exit-signature") && post) {
        net::Reply reply = co_await receive_shares(std::move(request));
        co_return reply;
    }
    const bool known = path == "/info" || path == "/validators" || path == "/exits" || path == "/signatures" ||
                       path == "/exit-signature" || operator_path;
    co_return refusal(known ? kMethodNotAllowed : kNotFound, known ? "Method Not Allowed" : "Not Found");
}

net::HttpResponse Service::info() const {
    Json::Value value;
    value["network"] = std::string{deps_.network.name};
    value["validators_manager_address"] = to_hex(deps_.manager.address());
    return json(value);
}

// --- the operator ---

Task<net::Reply> Service::handle_operator_call(net::ServerRequest request, Listener listener) {
    std::optional<net::HttpResponse> refused =
        refuse_operator(deps_.access, listener, request.message.headers, deps_.clock.now());
    if (refused) {
        log_refusal(request, *refused);
        co_return std::move(*refused);
    }
    std::string path = request.path;
    std::string text = std::move(request.message.body);
    net::Reply reply = co_await run_operator_call(path, std::move(text));
    const auto* response = std::get_if<net::HttpResponse>(&reply);
    if (response != nullptr && !response->ok()) log_refusal(request, *response);
    co_return reply;
}

Task<net::Reply> Service::run_operator_call(const std::string& path, std::string text) {
    if (path == "/register") return register_validators(std::move(text));
    if (path == "/validators") return prepare_exits(std::move(text));
    return sign_for_vault(path.substr(1), std::move(text));
}

// StakeWise's operator logs the reason only at debug level, and repeats its call every block.
void Service::log_refusal(const net::ServerRequest& request, const net::HttpResponse& response) {
    const SteadyTime now = deps_.clock.steady();
    std::erase_if(logged_refusals_, [now](const auto& one) { return now - one.second >= kRefusalLogInterval; });
    const std::string reason = stakewise::describe_error_detail(response.body).substr(0, kRefusalBytesLogged);
    if (logged_refusals_.size() >= kRefusalsLoggedMax || !logged_refusals_.emplace(request.path + reason, now).second) return;
    log_warn("Refused {} from {} with status {}: {}", request.path, request.peer, response.status, reason);
}

Task<Result<Chain::Head>> Service::update_chain() {
    Result<Chain::Head> head = co_await deps_.chain.update();
    deps_.registry.set_deposited(deps_.chain.deposited());
    if (deps_.chain.oracles_pending() || deps_.chain.is_catching_up()) follow_.notify_all();
    co_return head;
}

Task<Result<void>> Service::check_keys() {
    const Result<void> checked = co_await deps_.chain.check_keys();
    deps_.registry.set_deposited(deps_.chain.deposited());
    co_return checked;
}

Task<net::Reply> Service::register_validators(std::string text) {
    const SteadyTime deadline = deps_.clock.steady() + kLongPollMax;
    Body body{text};
    Registration batch{body.bytes<Address>(body.root(), "vault"),
                       ValidatorIndex{body.number(body.root(), "validators_start_index")}, stakewise::ValidatorType::kOrdinary,
                       body.amounts("amounts")};
    const Json::Value& type_text = body.root()["validator_type"];
    const auto type = stakewise::parse_validator_type(type_text.isString() ? type_text.asString() : "");
    if (type) {
        batch.type = type.value();
        for (Json::ArrayIndex i = 0; i < batch.amounts.size(); ++i) {
            const Result<void> amount = stakewise::check_amount(batch.type, batch.amounts[i]);
            if (!amount) body.add_error({"amounts", i}, amount.error().message);
        }
    } else {
        body.add_error({"validator_type"}, type.error().message, type_text);
    }
    if (batch.start.value >= kValidatorsMax)
        body.add_error({"validators_start_index"}, "the index exceeds the validator registry limit",
                       Json::UInt64{batch.start.value});
    if (body.good() && !deps_.registry.has_vault(batch.vault)) body.add_error({"vault"}, unknown_vault(batch.vault));
    if (!body.good()) co_return body.refusal();

    if (deps_.chain.is_catching_up()) co_return refuse_registration(batch.vault, deps_.chain.problem());
    const Result<void> checked = co_await check_keys();
    if (!checked) co_return refuse_registration(batch.vault, checked.error().message);
    Result<Chain::Head> head = co_await update_chain();
    const SteadyTime updated = deps_.clock.steady();
    if (!head) co_return refuse_registration(batch.vault, head.error().message);
    const std::vector<PublicKey> keys =
        deps_.registry.request_registration(batch.vault, batch.start, batch.type, batch.amounts, deps_.clock.now());
    if (keys.empty())
        log_warn("All validators of the vault {} already have a deposit: its cluster needs new keys", to_hex(batch.vault));
    std::vector<PublicKey> to_save = keys;
    const Result<void> saved = co_await save_requests(std::move(to_save));
    if (!saved) log_error("{}", saved.error().message);
    changed_.notify_all();
    work_.notify_all();

    Registration batch_copy = batch;
    co_await wait_for(keys, std::move(batch_copy), deadline);
    // Sign for the current deposit root, and leave out keys that have received a deposit since.
    if (deps_.clock.steady() - updated > kHeadReuseMax) head = co_await update_chain();
    if (!head) co_return refuse_registration(batch.vault, head.error().message);
    std::vector<PublicKey> signed_keys = ready(keys, batch);
    log_missing(keys, signed_keys.size());
    if (!batch.amounts.empty()) report_outcome(batch.vault, keys, !signed_keys.empty());
    // The operator registers what it gets, and asks for the rest next time.
    if (is_ambiguous_batch(batch.type, signed_keys.size())) signed_keys.pop_back();
    co_return registration(signed_keys, batch, head.value());
}

net::HttpResponse Service::refuse_registration(const Address& vault, const std::string& why) {
    deps_.reports.on_unserved(vault, why);
    return refusal(kUnavailable, why);
}

// Unless the request was served, the first of `keys` is what it waits for.
void Service::report_outcome(const Address& vault, const std::vector<PublicKey>& keys, bool served) {
    if (served) return deps_.reports.on_served(vault);
    if (keys.empty()) return deps_.reports.on_unserved(vault, "all its validators already have a deposit");
    const Validator& first = *deps_.registry.find(keys.front());
    deps_.reports.on_unserved(vault, missing_text(first, deps_.chain.oracles() != nullptr, deps_.reports.names()));
}

Task<void> Service::wait_for(const std::vector<PublicKey>& keys, Registration batch, SteadyTime deadline) {
    while (!stopping_ && (deps_.chain.oracles_pending() || ready(keys, batch).size() < keys.size())) {
        const bool woken = co_await changed_.wait_until(deps_.clock, deadline);
        if (!woken) co_return;
    }
}

// The longest prefix of `keys` that is signed as requested. Indexes follow from the position, so there can be no gaps.
std::vector<PublicKey> Service::ready(const std::vector<PublicKey>& keys, const Registration& batch) const {
    std::vector<PublicKey> found;
    for (const PublicKey& key : keys) {
        const Validator& one = *deps_.registry.find(key);
        const std::size_t position = found.size();
        const bool as_requested = one.requested && one.requested->index == batch.start + position &&
                                  one.requested->deposit == batch.deposit(position);
        if (!as_requested || !deps_.registry.is_ready(one, deps_.chain.oracles().get())) break;
        found.push_back(key);
    }
    return found;
}

net::HttpResponse Service::registration(const std::vector<PublicKey>& keys, const Registration& batch,
                                        const Chain::Head& head) {
    Json::Value output;
    output["validators"] = Json::Value{Json::arrayValue};
    output["validators_manager_signature"] = Json::Value{};
    if (keys.empty()) return json(output);
    ValidatorBytes list;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        const Validator& one = *deps_.registry.find(keys[i]);
        const Signature& signature = *one.deposit()->aggregate;
        add_registration(list, keys[i], batch.deposit(i), signature);
        Json::Value entry;
        entry["public_key"] = to_hex(keys[i]);
        entry["amount"] = Json::UInt64{batch.amounts[i].value};
        entry["deposit_signature"] = to_hex(signature);
        // Anyone with the full signature could exit the validator.
        entry["exit_signature"] = deps_.reveal_exits ? Json::Value{to_hex(*one.exit()->aggregate)} : Json::Value{};
        entry["oracles_exit_signature_shares"] = oracle_shares_value(*one.split);
        output["validators"].append(std::move(entry));
    }
    const Root digest = manager_digest(deps_.network.chain_id, batch.vault, head.registry_root, list);
    output["validators_manager_signature"] = to_hex(deps_.manager.sign(digest));
    deps_.reports.on_manager_signature("register");
    log_info("Signed the registration of {} of {} validators for the vault {}, starting at index {}", keys.size(),
             batch.amounts.size(), to_hex(batch.vault), batch.start.value);
    return json(output);
}

void Service::log_missing(const std::vector<PublicKey>& keys, std::size_t ready) {
    if (ready == keys.size()) {
        if (waiting_.on_success()) log_info("All requested validators are signed");
        return;
    }
    const std::string why =
        missing_text(*deps_.registry.find(keys[ready]), deps_.chain.oracles() != nullptr, deps_.reports.names());
    if (waiting_.on_failure(why, deps_.clock.steady())) log_info("Registration is waiting: {}", why);
}

Task<Result<void>> Service::save_requests(std::vector<PublicKey> keys) {
    std::vector<StoredRequest> requests;
    for (const PublicKey& key : keys) {
        const Validator* one = deps_.registry.find(key);
        if (one != nullptr && one->requested && !one->is_stored()) requests.push_back({key, *one->requested});
    }
    if (requests.empty()) co_return success();
    auto write = [&store = deps_.store, requests] { return store.save_requests(requests); };
    const Result<void> saved = co_await deps_.disk.run(std::move(write));
    if (!saved) co_return saved;
    for (const StoredRequest& one : requests) deps_.registry.set_stored(one.key, one.requested);
    co_return saved;
}

// A key must withdraw to the vault. Calls that add stake look this up even for keys in the vault's cluster locks, because the
// first deposit determines the withdrawal credentials, and a reorg may have removed it.
Task<Result<std::set<PublicKey>>> Service::keys_outside_vault(Address vault, std::set<PublicKey> keys, std::string call) {
    std::erase_if(keys, [&](const PublicKey& key) {
        const Validator* one = deps_.registry.find(key);
        if (one == nullptr || one->known.vault != vault) return false;
        return call == "withdraw" || (call == "consolidate" && !one->deposited);
    });
    if (keys.empty()) co_return keys;
    std::set<PublicKey> wanted = keys;
    const Result<std::set<PublicKey>> owned = co_await deps_.chain.beacon().owned_by(vault, std::move(wanted));
    if (!owned) co_return owned.error();
    for (const PublicKey& key : owned.value()) keys.erase(key);
    co_return keys;
}

Task<net::Reply> Service::sign_for_vault(std::string call, std::string text) {
    Body body{text};
    const auto vault = body.bytes<Address>(body.root(), "vault");
    const bool fund = call == "fund";
    const bool consolidate = call == "consolidate";
    const char* keys_field = consolidate ? "source_public_keys" : "public_keys";
    const auto keys = body.bytes_list<PublicKey>(keys_field);
    const auto targets = consolidate ? body.bytes_list<PublicKey>("target_public_keys") : keys;
    const auto amounts = consolidate ? std::vector<Gwei>(keys.size()) : body.amounts("amounts");
    if (body.good() && (targets.size() != keys.size() || amounts.size() != keys.size()))
        body.add_error({}, "the lists have different lengths");
    if (body.good() && !deps_.registry.has_vault(vault)) body.add_error({"vault"}, unknown_vault(vault));
    // The operator builds this list itself, so it cannot be shortened here.
    if (fund && is_ambiguous_batch(stakewise::ValidatorType::kCompounding, keys.size())) {
        body.add_error({keys_field}, "the vault rejects the funding of " + std::to_string(keys.size()) +
                                         " validators at once; set the operator's VALIDATORS_FUNDING_BATCH_SIZE to 21 or less");
    }
    if (!body.good()) co_return body.refusal();
    if (fund) {
        if (deps_.chain.is_catching_up()) co_return refusal(kUnavailable, deps_.chain.problem());
        const Result<Chain::Head> head = co_await update_chain();
        if (!head) co_return refusal(kUnavailable, head.error().message);
    }
    std::set<PublicKey> all{keys.begin(), keys.end()};
    all.insert(targets.begin(), targets.end());
    // A top-up has no valid signature, so as a key's first deposit it would be lost.
    const Result<std::set<PublicKey>> outside = co_await keys_outside_vault(vault, std::move(all), call);
    if (!outside) co_return refusal(kUnavailable, outside.error().message);
    const auto check_key = [&](const char* field, Json::ArrayIndex position, const PublicKey& key) {
        if (outside.value().contains(key))
            body.add_error({field, position}, to_hex(key) + " has no deposit that withdraws to the vault " + to_hex(vault));
    };
    Result<stakewise::StakeObstacles> obstacles = stakewise::StakeObstacles{};
    std::set<PublicKey> recipients{targets.begin(), targets.end()};
    if (fund || consolidate) obstacles = co_await deps_.chain.beacon().find_obstacles(std::move(recipients));
    if (!obstacles) co_return refusal(kUnavailable, obstacles.error().message);
    const auto check_recipient = [&](const char* field, Json::ArrayIndex position) {
        const auto found = obstacles.value().find(targets[position]);
        if (found == obstacles.value().end()) return;
        if (consolidate && keys[position] == targets[position]) {
            // A switch to 0x02 moves no stake, and applies before the later requests.
            if (found->second == stakewise::StakeObstacle::kNotCompounding) obstacles.value().erase(found);
            return;
        }
        body.add_error({field, position},
                       to_hex(found->first) + " " + std::string{describe(found->second)} + ", so it cannot use more stake");
    };
    ValidatorBytes list;
    for (Json::ArrayIndex i = 0; i < keys.size(); ++i) {
        check_key(keys_field, i, keys[i]);
        if (fund) {
            check_recipient(keys_field, i);
            if (amounts[i] < kFundingMin || amounts[i] > stakewise::kDepositMax)
                body.add_error({"amounts", i}, "expected 1 to 2048 ETH");
            add_funding(list, keys[i], vault, amounts[i]);
        } else if (consolidate) {
            check_key("target_public_keys", i, targets[i]);
            check_recipient("target_public_keys", i);
            add_consolidation(list, keys[i], targets[i]);
        } else {
            add_withdrawal(list, keys[i], amounts[i]);
        }
    }
    if (!body.good()) co_return body.refusal();
    const Result<std::uint64_t> nonce = co_await deps_.chain.nonce_of(vault);
    if (!nonce) co_return refusal(kUnavailable, nonce.error().message);
    const Root digest = manager_digest(deps_.network.chain_id, vault, as_word(nonce.value()), list);
    deps_.reports.on_manager_signature(call);
    log_info("Signed a {} request for {} validators of the vault {}, nonce {}", call, keys.size(), to_hex(vault),
             nonce.value());
    co_return json(signature_response(deps_.manager.sign(digest)));
}

// First-generation operators have the keys and deposit signatures themselves and need only the exits. They poll every second.
Task<net::Reply> Service::prepare_exits(std::string text) {
    Body body{text};
    const auto keys = body.bytes_list<PublicKey>("public_keys");
    for (Json::ArrayIndex i = 0; i < keys.size(); ++i) {
        if (deps_.registry.find(keys[i]) == nullptr)
            body.add_error({"public_keys", i}, to_hex(keys[i]) + " is not in the relayer's cluster locks");
    }
    if (!body.good()) co_return body.refusal();
    // While the chain cannot be read, the oracle configuration may be outdated.
    if (!deps_.chain.problem().empty()) co_return refusal(kUnavailable, deps_.chain.problem());
    if (deps_.chain.block() == 0) co_return refusal(kUnavailable, "the execution chain has not been read yet");
    const Result<void> checked = co_await check_keys();
    if (!checked) co_return refusal(kUnavailable, checked.error().message);
    const Result<ValidatorIndex> start = co_await deps_.chain.next_index();
    if (!start) co_return refusal(kUnavailable, start.error().message);
    for (std::size_t i = 0; i < keys.size(); ++i)
        deps_.registry.request_signatures(keys[i], start.value() + i, std::nullopt, deps_.clock.now());
    std::vector<PublicKey> to_save = keys;
    const Result<void> saved = co_await save_requests(std::move(to_save));
    if (!saved) log_error("{}", saved.error().message);
    changed_.notify_all();
    work_.notify_all();
    Json::Value output;
    std::vector<PublicKey> waiting;
    for (const PublicKey& key : keys) {
        const Validator& one = *deps_.registry.find(key);
        const bool ready = deps_.registry.is_ready(one, deps_.chain.oracles().get());
        Json::Value entry;
        entry["public_key"] = to_hex(key);
        entry["oracles_exit_signature_shares"] = ready ? oracle_shares_value(*one.split) : Json::Value{};
        output["validators"].append(std::move(entry));
        if (!ready) waiting.push_back(key);
    }
    output["ready"] = waiting.empty();
    // This operator registers only whole batches.
    if (!keys.empty()) report_outcome(deps_.registry.find(keys.front())->known.vault, waiting, waiting.empty());
    co_return json(output);
}

// --- the sidecars ---

Task<net::Reply> Service::list(bool exits_only) {
    const SteadyTime deadline = deps_.clock.steady() + kLongPollMax;
    const net::LongPolls::Permit permit = long_polls_.try_acquire();
    while (permit && !stopping_ && !has_something_to_sign(deps_.registry, exits_only)) {
        const bool woken = co_await changed_.wait_until(deps_.clock, deadline);
        if (!woken) break;
    }
    co_return json(exits_only ? exits_value(deps_.registry) : validators_value(deps_.registry));
}

Task<net::Reply> Service::receive_shares(net::ServerRequest request) {
    const bool exits_only = request.path == "/exit-signature";
    std::string authorization{net::find_header(request.message.headers, "authorization").value_or("")};
    std::string text = std::move(request.message.body);
    net::HttpResponse response = co_await intake_.receive(std::move(text), std::move(authorization), exits_only);
    work_.notify_all();
    co_return response;
}

// --- in the background ---

Task<void> Service::work() {
    for (;;) {
        std::vector<AggregationJob> jobs = deps_.registry.jobs(deps_.chain.oracles());
        if (jobs.empty()) {
            co_await work_.wait();
            continue;
        }
        auto make = [&network = deps_.network](const AggregationJob& job) {
            SystemRandom random;
            return run_aggregation(job, network, random);
        };
        const std::vector<AggregationResult> all =
            co_await parallel_map<AggregationResult>(deps_.workers, deps_.executor, std::move(jobs), make);
        for (const AggregationResult& done : all) {
            const Validator& before = *deps_.registry.find(done.key);
            const bool first = !before.is_signed();
            deps_.registry.finish(done);
            const Validator& after = *deps_.registry.find(done.key);
            if (!done.problem.empty()) log_error("{}", done.problem);
            if (first && after.is_signed()) deps_.reports.on_ready(deps_.clock.now() - after.requested->first);
        }
        changed_.notify_all();
    }
}

Task<void> Service::follow() {
    LogThrottle failed;
    std::optional<SteadyTime> progress_logged;
    std::set<PublicKey> logged = deps_.chain.deposited();
    for (;;) {
        const Result<Chain::Head> head = co_await update_chain();
        const SteadyTime now = deps_.clock.steady();
        if (head) {
            if (failed.on_success()) log_info("An execution node is usable again");
        } else if (!deps_.chain.is_catching_up()) {
            if (failed.on_failure(head.error().message, now)) log_warn("{}", head.error().message);
        } else if (!progress_logged || now - *progress_logged >= kProgressLogInterval) {
            log_info("{}", head.error().message);
            progress_logged = now;
        }
        for (const PublicKey& key : deps_.chain.deposited()) {
            if (logged.insert(key).second) log_info("Validator {} has received its deposit", to_hex(key));
        }
        co_await deps_.chain.renew_oracles();
        deps_.registry.expire(deps_.clock.now());
        work_.notify_all();
        changed_.notify_all();
        if (deps_.chain.oracles_pending()) continue;  // announced while the last one was fetched
        co_await follow_.wait_until(deps_.clock, deps_.clock.steady() + deps_.chain.update_pause());
    }
}

Task<void> Service::watch_beacon() {
    return deps_.chain.watch_beacon([this] { deps_.registry.set_deposited(deps_.chain.deposited()); });
}

void Service::stop() {
    stopping_ = true;
    changed_.notify_all();
}

}  // namespace holdfast::relayer
