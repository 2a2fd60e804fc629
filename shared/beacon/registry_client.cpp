#include "shared/beacon/registry_client.hpp"

#include <algorithm>
#include <string>

#include "shared/base/json_writer.hpp"
#include "shared/beacon/chain_encode.hpp"
#include "shared/beacon/messages/large_json.hpp"
#include "shared/beacon/messages/response_decode.hpp"

namespace holdfast::beacon {
namespace {

constexpr const char* kHeadValidatorsPath = "/eth/v1/beacon/states/head/validators";
constexpr const char* kPendingDepositsPath = "/eth/v1/beacon/states/head/pending_deposits";
constexpr const char* kPendingConsolidationsPath = "/eth/v1/beacon/states/head/pending_consolidations";
constexpr std::size_t kPendingDepositsMax = 1'000'000;

Result<std::vector<LargeValue>> verified_list(const LargeJson& json, std::size_t size_max) {
    HOLDFAST_TRY(const bool optimistic, bool_field_or(json.root(), "execution_optimistic", false));
    HOLDFAST_TRY(refuse_optimistic(optimistic));
    return array_field(json.root(), "data", size_max);
}

Result<KeyCredentials> decode_key_credentials(const LargeValue& value) {
    KeyCredentials one;
    HOLDFAST_TRY(one.key, bytes_field<PublicKey>(value, "pubkey"));
    HOLDFAST_TRY(one.withdrawal_credentials, bytes_field<Root>(value, "withdrawal_credentials"));
    return one;
}

Result<PendingDeposit> decode_pending_deposit(const LargeValue& value) {
    HOLDFAST_TRY(const KeyCredentials credentials, decode_key_credentials(value));
    HOLDFAST_TRY(const std::uint64_t amount, number_field(value, "amount"));
    HOLDFAST_TRY(const Signature signature, bytes_field<Signature>(value, "signature"));
    return PendingDeposit{credentials, Gwei{amount}, signature};
}

Result<std::vector<KeyCredentials>> decode_validator_credentials(std::string_view body, const std::vector<PublicKey>& keys) {
    HOLDFAST_TRY(const LargeJson json, LargeJson::parse(body));
    HOLDFAST_TRY(const std::vector<LargeValue> data, verified_list(json, keys.size()));
    const auto decode = [](const LargeValue& value) -> Result<KeyCredentials> {
        HOLDFAST_TRY(const LargeValue validator, object_field(value, "validator"));
        return decode_key_credentials(validator);
    };
    return decode_requested<KeyCredentials>(data, keys, decode, [](const KeyCredentials& one) { return one.key; });
}

Result<std::vector<ValidatorIndex>> decode_existing(std::string_view body, const std::vector<ValidatorIndex>& indices) {
    HOLDFAST_TRY(const LargeJson json, LargeJson::parse(body));
    HOLDFAST_TRY(const std::vector<LargeValue> data, verified_list(json, indices.size()));
    const auto decode = [](const LargeValue& value) -> Result<ValidatorIndex> {
        HOLDFAST_TRY(const std::uint64_t index, number_field(value, "index"));
        return ValidatorIndex{index};
    };
    return decode_requested<ValidatorIndex>(data, indices, decode, [](ValidatorIndex index) { return index; });
}

}  // namespace

Result<std::vector<PendingDeposit>> decode_pending_deposits(std::string_view body) {
    HOLDFAST_TRY(const LargeJson json, LargeJson::parse(body));
    HOLDFAST_TRY(const std::vector<LargeValue> data, verified_list(json, kPendingDepositsMax));
    std::vector<PendingDeposit> deposits;
    deposits.reserve(data.size());
    for (const LargeValue& value : data) {
        const Result<PendingDeposit> one = decode_pending_deposit(value);
        if (!one) return at_element(deposits.size(), one.error());
        deposits.push_back(one.value());
    }
    return deposits;
}

Task<Result<std::vector<PendingDeposit>>> RegistryClient::pending_deposits(SteadyTime deadline) {
    net::HttpRequest request = get_request(kPendingDepositsPath);
    Result<net::HttpResponse> response = co_await link_.send_ok(std::move(request), deadline);
    if (!response) co_return response.error();
    auto decode = [body = std::move(response.value().body)] { return decode_pending_deposits(body); };
    Result<std::vector<PendingDeposit>> deposits = co_await workers_.run(std::move(decode));
    co_return link_.decoded(kPendingDepositsPath, std::move(deposits));
}

Task<Result<QueuedDeposits>> RegistryClient::find_deposits(DepositSearch search, SteadyTime deadline) {
    net::HttpRequest request = get_request(kPendingDepositsPath, kSszOrJson);
    Result<net::HttpResponse> response = co_await link_.send_ok(std::move(request), deadline);
    if (!response) co_return response.error();
    auto decode = [search, received = std::move(response).value()]() mutable -> Result<QueuedDeposits> {
        const std::string body = std::move(received.body);  // so that this thread frees it
        HOLDFAST_TRY(const auto queue, is_ssz(received) ? decode_pending_deposits_ssz(body) : decode_pending_deposits(body));
        return find_queued_deposits(queue, search);
    };
    Result<QueuedDeposits> found = co_await workers_.run(std::move(decode));
    if (!found) co_return link_.failed(kPendingDepositsPath, found.error());
    // A deposit may have left the queue since the caller looked up the validators.
    std::vector<PublicKey> missing;
    for (const auto& [key, balance] : search.balances) {
        if (balance.value == 0 && !found.value().contains(key)) missing.push_back(key);
    }
    const Result<std::vector<KeyCredentials>> registered = co_await credentials(std::move(missing), deadline);
    if (!registered) co_return found;
    for (const KeyCredentials& one : registered.value())
        found.value()[one.key].activation = search.now + (search.rules.activation_delay - 1);
    co_return found;
}

Task<Result<std::vector<Consolidation>>> RegistryClient::pending_consolidations(SteadyTime deadline) {
    net::HttpRequest request = get_request(kPendingConsolidationsPath);
    Result<net::HttpResponse> response = co_await link_.send_ok(std::move(request), deadline);
    if (!response) co_return response.error();
    auto decode = [body = std::move(response.value().body)] {
        Result<std::vector<Consolidation>> all = decode_consolidations(body);
        if (all) std::ranges::sort(all.value(), {}, &Consolidation::source);
        return all;
    };
    Result<std::vector<Consolidation>> all = co_await workers_.run(std::move(decode));
    co_return link_.decoded(kPendingConsolidationsPath, std::move(all));
}

Task<Result<std::vector<KeyCredentials>>> RegistryClient::credentials(std::vector<PublicKey> keys, SteadyTime deadline) {
    // An empty list would select every validator.
    if (keys.empty()) co_return std::vector<KeyCredentials>{};
    net::HttpRequest request = post_request(kHeadValidatorsPath, encode_ids(keys));
    const Result<net::HttpResponse> response = co_await link_.send_ok(std::move(request), deadline);
    if (!response) co_return response.error();
    co_return link_.decoded(kHeadValidatorsPath, decode_validator_credentials(response.value().body, keys));
}

Task<Result<std::vector<ValidatorIndex>>> RegistryClient::existing(std::vector<ValidatorIndex> indices, SteadyTime deadline) {
    if (indices.empty()) co_return indices;
    JsonWriter json;
    json.object([&] { json.list("ids", indices, [&](ValidatorIndex index) { json.value(index); }); });
    net::HttpRequest request = post_request(kHeadValidatorsPath, json.take());
    const Result<net::HttpResponse> response = co_await link_.send_ok(std::move(request), deadline);
    if (!response) co_return response.error();
    co_return link_.decoded(kHeadValidatorsPath, decode_existing(response.value().body, indices));
}

}  // namespace holdfast::beacon
