#include "stakewise/common/relayer_task.hpp"

#include <json/value.h>

#include <algorithm>
#include <utility>

#include "shared/base/json_tree.hpp"
#include "shared/base/log.hpp"
#include "shared/beacon/json_decode.hpp"
#include "shared/net/url.hpp"
#include "stakewise/common/error_detail.hpp"

namespace holdfast::stakewise {

namespace {

constexpr std::size_t kListMax = 100'000;
constexpr std::size_t kLoggedRefusalsMax = 1000;
// Limits the exits signed in advance per poll, and so the relayer's verification load.
constexpr std::size_t kAheadMax = 128;
// A relayer may delay its response until there is something to sign.
constexpr Duration kRelayerRequestTimeout = std::chrono::seconds{10};

Result<std::uint64_t> number_in(const Json::Value& object, const char* name) {
    if (!object[name].isUInt64()) return failure(ErrorCode::kMalformed, std::string{"field '"} + name + "' is not a number");
    return object[name].asUInt64();
}

template <class Bytes>
Result<Bytes> bytes_in(const Json::Value& object, const char* name) {
    HOLDFAST_TRY(const std::string_view text, beacon::string_field(object, name, 2 + 2 * Bytes::size()));
    Result<Bytes> bytes = parse_hex<Bytes>(text);  // with or without 0x
    if (!bytes) return with_context(std::string{"field '"} + name + "'", bytes.error());
    return bytes;
}

Result<ListedValidator> read_one(const Json::Value& value, bool exits_only) {
    ListedValidator listed;
    HOLDFAST_TRY(listed.key, bytes_in<PublicKey>(value, "public_key"));
    HOLDFAST_TRY(const std::uint64_t index, number_in(value, "validator_index"));
    listed.index = ValidatorIndex{index};
    HOLDFAST_TRY(const Json::Value* shares, beacon::array_field(value, "share_indexes_ready", kListMax));
    for (const Json::Value& share : *shares) {
        if (share.isUInt64()) listed.shares.push_back(share.asUInt64());
    }
    const Json::Value& next = value["exit_indexes"];
    for (const Json::Value& one : next.isArray() ? next : Json::Value{Json::arrayValue}) {
        if (!one.isObject() || !one["validator_index"].isUInt64()) continue;  // another version's format
        std::vector<std::uint64_t>& received = listed.next[ValidatorIndex{one["validator_index"].asUInt64()}];
        for (const Json::Value& share : one["share_indexes_ready"]) {
            if (share.isUInt64()) received.push_back(share.asUInt64());
        }
    }
    if (exits_only) return listed;
    Deposit deposit;
    HOLDFAST_TRY(deposit.vault, bytes_in<Address>(value, "vault"));
    HOLDFAST_TRY(const std::uint64_t amount, number_in(value, "amount"));
    deposit.amount = Gwei{amount};
    HOLDFAST_TRY(const std::string_view type, beacon::string_field(value, "validator_type", 10));
    HOLDFAST_TRY(deposit.type, parse_validator_type(type));
    listed.deposit = deposit;
    return listed;
}

}  // namespace

Result<std::vector<ListedValidator>> read_list(std::string_view json, bool exits_only) {
    HOLDFAST_TRY(const Json::Value root, beacon::parse_json_object(json));
    HOLDFAST_TRY(const Json::Value* all, beacon::array_field(root, exits_only ? "exits" : "validators", kListMax));
    std::vector<ListedValidator> list;
    for (const Json::Value& one : *all) {
        HOLDFAST_TRY(ListedValidator listed, read_one(one, exits_only));
        list.push_back(std::move(listed));
    }
    return list;
}

std::vector<OwnShare> find_own(const std::vector<KnownValidator>& validators, const std::vector<PublicKey>& held,
                               std::vector<std::string>& notes) {
    std::set<PublicKey> unused{held.begin(), held.end()};
    std::set<std::uint64_t> indexes;
    std::vector<OwnShare> own;
    std::vector<const KnownValidator*> without;
    for (const KnownValidator& one : validators) {
        const std::size_t before = own.size();
        for (const ethereum::PublicKeyShare& share : one.shares) {
            if (!std::ranges::count(held, share.key)) continue;
            own.push_back({share.key, share.index, &one});
            unused.erase(share.key);
            indexes.insert(share.index);
        }
        if (own.size() == before) without.push_back(&one);
    }
    for (const auto* one : without)
        notes.push_back("no key share for " + to_hex(one->key) + " of " + one->cluster +
                        ": this node cannot sign for that validator");
    for (const PublicKey& key : unused)
        notes.push_back("the key " + to_hex(key) + " is not a share of any validator in the cluster lock");
    return own;
}

std::string refusal_reason(const ListedValidator& listed, const KnownValidator& validator, KeyState state) {
    if (state == KeyState::kValidator) return "it is already a validator, and the signature could be used to exit it";
    if (state == KeyState::kPending) return "it already has a pending deposit";
    if (!listed.deposit) return {};
    if (listed.deposit->vault != validator.vault)
        return "its deposit would belong to " + to_hex(listed.deposit->vault) + ", not to the cluster's vault " +
               to_hex(validator.vault);
    const Result<void> amount = check_amount(listed.deposit->type, listed.deposit->amount);
    return amount ? "" : amount.error().message;
}

std::string write_signatures(std::uint64_t index, const std::vector<RegistrationSignatures>& all) {
    Json::Value body;
    body["share_index"] = Json::UInt64{index};
    body["shares"] = Json::Value{Json::arrayValue};
    for (const RegistrationSignatures& one : all) {
        if (one.share->index != index) continue;
        Json::Value share;
        share["public_key"] = to_hex(one.share->validator->key);
        share["exit_signature"] = to_hex(one.exit);
        if (one.deposit) {
            share["deposit_signature"] = to_hex(*one.deposit);
            // StakeWise's relayer has no cluster lock and verifies the signatures against these.
            for (const ethereum::PublicKeyShare& node : one.share->validator->shares) {
                Json::Value entry;
                entry["share_index"] = Json::UInt64{node.index};
                entry["public_key_share"] = to_hex(node.key);
                share["public_key_shares"].append(std::move(entry));
            }
        }
        body["shares"].append(std::move(share));
    }
    return json_line(body);
}

std::string write_ahead(std::uint64_t index, const std::vector<SignedAhead>& all) {
    Json::Value body;
    body["share_index"] = Json::UInt64{index};
    for (const SignedAhead& one : all) {
        if (one.share->index != index) continue;
        Json::Value exit;
        exit["public_key"] = to_hex(one.share->validator->key);
        exit["validator_index"] = Json::UInt64{one.index.value};
        exit["exit_signature"] = to_hex(one.exit);
        body["exits"].append(std::move(exit));
    }
    return json_line(body);
}

void write_metrics(Metrics& metrics, const RelayerReport& report, WallTime now) {
    const MetricLabels labels{{"relayer", report.url}};
    double refused = 0;
    for (const auto& one : report.refused) refused += static_cast<double>(one.second);
    metrics.gauge("holdfast_sidecar_relayer_answers", "1 if the relayer responded in the last 30 seconds", labels)
        .set(is_responsive(report, now) ? 1 : 0);
    metrics.gauge("holdfast_sidecar_signed", "Validators signed for since the start", labels)
        .set(static_cast<double>(report.signed_validators));
    metrics.gauge("holdfast_sidecar_refused", "Signatures refused since the start", labels).set(refused);
}

RelayerTask::RelayerTask(std::string url, Dependencies deps) : url_{std::move(url)}, deps_{deps} {
    report_.url = net::redact(url_);
}

Task<void> RelayerTask::run() {
    for (;;) {
        const Result<void> done = co_await poll_once();
        report_.problem = done ? "" : done.error().message;
        if (done) {
            report_.last_response = deps_.clock.now();
            if (failed_.on_success()) log_info("Relayer {} accepts signatures again", report_.url);
        } else if (failed_.on_failure(done.error().message, deps_.clock.steady())) {
            log_warn("Relayer {}: {}", report_.url, done.error().message);
        }
        co_await sleep_for(deps_.clock, deps_.pause);
    }
}

Task<Result<std::string>> RelayerTask::call_relayer(std::string method, std::string path, std::string body) {
    net::HttpRequest request{std::move(method), net::join_url(url_, path), {{"accept", "application/json"}}, std::move(body)};
    if (!request.body.empty()) request.headers.push_back({"content-type", "application/json"});
    const Result<net::HttpResponse> response =
        co_await deps_.client.send(std::move(request), deps_.clock.steady() + kRelayerRequestTimeout);
    if (!response) co_return response.error();
    if (!response.value().ok()) {
        constexpr std::size_t kShown = 500;
        co_return failure(
            ErrorCode::kUnavailable,
            path + " returned status " + std::to_string(response.value().status) + ": " +
                net::strike_out(describe_error_detail(response.value().body), net::secrets_of(url_)).substr(0, kShown));
    }
    co_return response.value().body;
}

Task<Result<void>> RelayerTask::check() {
    std::string method = "GET";
    std::string path = "/info";
    std::string no_body;
    const Result<std::string> reply = co_await call_relayer(std::move(method), std::move(path), std::move(no_body));
    if (!reply) co_return reply.error();
    const Result<Json::Value> info = beacon::parse_json_object(reply.value());
    if (!info || !info.value()["network"].isString())
        co_return failure(ErrorCode::kMalformed, "not a relayer: /info does not name a network");
    const std::string network = info.value()["network"].asString();
    if (network != deps_.network.name)
        co_return failure(ErrorCode::kInvalidArgument,
                          "the relayer is on the chain " + network + ", not on " + std::string{deps_.network.name});
    co_return success();
}

Task<Result<void>> RelayerTask::poll_once() {
    std::string method = "GET";
    std::string path = deps_.exits_only ? "/exits" : "/validators";
    std::string no_body;
    const Result<std::string> reply = co_await call_relayer(std::move(method), std::move(path), std::move(no_body));
    if (!reply) co_return reply.error();
    Result<std::vector<ListedValidator>> list = read_list(reply.value(), deps_.exits_only);
    if (!list) co_return list.error();
    std::vector<ListedValidator> wanted = list.value();
    std::erase_if(wanted, [this](const ListedValidator& one) { return missing(one, 0) == nullptr; });
    if (wanted.empty()) {
        const Result<void> ahead = co_await sign_ahead(std::move(list).value());
        co_return ahead;
    }
    Result<std::vector<RegistrationSignatures>> all = co_await sign(std::move(wanted));
    if (!all) co_return all.error();
    const Result<void> sent = co_await send(std::move(all).value());
    co_return sent;
}

// Returns the first own share, starting at `from`, whose signature for `listed` the relayer lacks; null if there is none.
const OwnShare* RelayerTask::missing(const ListedValidator& listed, std::size_t from) const {
    for (std::size_t i = from; i < deps_.shares.size(); ++i) {
        const OwnShare& share = deps_.shares[i];
        if (share.validator->key == listed.key && !std::ranges::count(listed.shares, share.index)) return &share;
    }
    return nullptr;
}

Task<Result<KeyStates>> RelayerTask::find_deposits(const std::vector<ListedValidator>& listed) const {
    std::set<PublicKey> keys;
    for (const ListedValidator& one : listed) keys.insert(one.key);
    Result<KeyStates> states = co_await deps_.deposits.find(std::move(keys));
    if (!states) co_return with_context("nothing is signed until the keys can be checked for deposits", states.error());
    co_return states;
}

// Called once all current requests are signed.
Task<Result<void>> RelayerTask::sign_ahead(std::vector<ListedValidator> listed) {
    struct AheadRequest {
        const ListedValidator* listed;
        const OwnShare* share;
        ValidatorIndex index;
    };
    std::vector<AheadRequest> requests;
    for (const ListedValidator& one : listed) {
        for (const OwnShare& share : deps_.shares) {
            if (share.validator->key != one.key) continue;
            for (const auto& [index, received] : one.next) {
                if (requests.size() < kAheadMax && !std::ranges::count(received, share.index))
                    requests.push_back({&one, &share, index});
            }
        }
    }
    if (requests.empty()) co_return success();
    const Result<KeyStates> states = co_await find_deposits(listed);
    if (!states) co_return states.error();
    std::map<std::uint64_t, std::vector<SignedAhead>> all;
    std::set<PublicKey> refused;  // counted once per poll, not per exit
    for (const AheadRequest& request : requests) {
        const PublicKey& key = request.listed->key;
        const KeyState state = state_of(states.value(), key);
        // An honest relayer lists a key until it has seen the deposit, so this does not count as a refusal.
        if (state == KeyState::kPending) continue;
        const std::string why = refusal_reason(*request.listed, *request.share->validator, state);
        if (!why.empty()) {
            if (refused.insert(key).second) refuse(key, why);
            continue;
        }
        signing::Message exit = exit_message(deps_.network, request.index);
        const Result<Signature> signature = co_await sign_one(std::move(exit), request.share->share);
        if (!signature) co_return signature.error();
        all[request.share->index].push_back({request.share, request.index, signature.value()});
    }
    for (const auto& [index, exits] : all) {
        std::string method = "POST";
        std::string path = "/signatures";
        std::string body = write_ahead(index, exits);
        const Result<std::string> reply = co_await call_relayer(std::move(method), std::move(path), std::move(body));
        if (!reply) co_return reply.error();
    }
    co_return success();
}

Task<Result<std::vector<RegistrationSignatures>>> RelayerTask::sign(std::vector<ListedValidator> listed) {
    const Result<KeyStates> states = co_await find_deposits(listed);
    if (!states) co_return states.error();
    std::vector<RegistrationSignatures> all;
    for (const ListedValidator& one : listed) {
        const OwnShare* share = missing(one, 0);
        const std::string why = refusal_reason(one, *share->validator, state_of(states.value(), one.key));
        if (!why.empty()) {
            refuse(one.key, why);
            continue;
        }
        while (share != nullptr) {
            signing::Message exit = exit_message(deps_.network, one.index);
            const Result<Signature> exit_signature = co_await sign_one(std::move(exit), share->share);
            if (!exit_signature) co_return exit_signature.error();
            RegistrationSignatures made{share, exit_signature.value(), std::nullopt};
            if (one.deposit) {
                signing::Message deposit = deposit_message(deps_.network, one.key, *one.deposit);
                const Result<Signature> signature = co_await sign_one(std::move(deposit), share->share);
                if (!signature) co_return signature.error();
                made.deposit = signature.value();
            }
            all.push_back(made);
            share = missing(one, static_cast<std::size_t>(share - deps_.shares.data()) + 1);
        }
    }
    co_return all;
}

Task<Result<Signature>> RelayerTask::sign_one(signing::Message message, PublicKey share) {
    std::vector<PublicKey> keys{share};
    const auto made = co_await deps_.signer.sign(std::move(message), std::move(keys), signing::Urgency::kAhead);
    if (!made) co_return made.error();
    if (made.value().empty())
        co_return failure(ErrorCode::kUnavailable, "the key " + to_hex(share) + " is not available for signing");
    co_return made.value().front().signature;
}

Task<Result<void>> RelayerTask::send(std::vector<RegistrationSignatures> all) {
    std::set<std::uint64_t> indexes;
    for (const RegistrationSignatures& one : all) indexes.insert(one.share->index);
    for (const std::uint64_t index : indexes) {
        std::string method = "POST";
        std::string path = deps_.exits_only ? "/exit-signature" : "/signatures";
        std::string body = write_signatures(index, all);
        const Result<std::string> reply = co_await call_relayer(std::move(method), std::move(path), std::move(body));
        if (!reply) co_return reply.error();
    }
    for (const RegistrationSignatures& one : all) {
        log_info("Signed for validator {} with share {} for relayer {}", to_hex(one.share->validator->key), one.share->index,
                 report_.url);
    }
    report_.signed_validators += all.size();
    co_return success();
}

void RelayerTask::refuse(const PublicKey& key, const std::string& why) {
    ++report_.refused[why];
    if (logged_refusals_.size() >= kLoggedRefusalsMax || !logged_refusals_.insert(to_hex(key) + why).second) return;
    log_error("Refused the request of relayer {} to sign for {}: {}", report_.url, to_hex(key), why);
}

}  // namespace holdfast::stakewise
