#include "stakewise/common/execution.hpp"

#include <json/value.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <chrono>
#include <utility>

#include "shared/base/json_tree.hpp"
#include "shared/beacon/json_decode.hpp"
#include "shared/ethereum/networks.hpp"
#include "shared/net/url.hpp"

namespace holdfast::stakewise {

namespace {

constexpr Duration kCallTimeout = std::chrono::seconds{10};
constexpr Duration kLogsTimeout = std::chrono::seconds{30};
constexpr Duration kRangeRetryPause = std::chrono::milliseconds{100};
// A rate-limited request is retried after pauses that double from the first to the last of these.
constexpr Duration kRetryPauseMin = std::chrono::milliseconds{250};
constexpr Duration kRetryPauseMax = std::chrono::seconds{2};
constexpr Duration kBackoffMax = std::chrono::seconds{60};
constexpr std::uint64_t kRetryAfterSecondsMax = 300;
constexpr std::uint64_t kTimestampMax = 9'000'000'000;  // fits WallTime
constexpr std::size_t kErrorTextMax = 200;
constexpr std::size_t kWord = 32;
constexpr std::size_t kEventsMax = 100'000;
constexpr std::size_t kDataMax = 1U << 20U;

std::string quantity(std::uint64_t number) {
    std::array<char, 16> digits{};
    const auto end = std::to_chars(digits.data(), digits.data() + digits.size(), number, 16);
    return "0x" + std::string{digits.data(), end.ptr};
}

Result<std::uint64_t> to_number(const Json::Value& value) {
    const std::string text = value.isString() ? value.asString() : "";
    std::uint64_t number = 0;
    const char* end = text.data() + text.size();
    if (text.size() < 3 || !text.starts_with("0x")) return failure(ErrorCode::kMalformed, "the result is not a number");
    const auto read = std::from_chars(text.data() + 2, end, number, 16);
    if (read.ec != std::errc{} || read.ptr != end) return failure(ErrorCode::kMalformed, "the result is not a number");
    return number;
}

Result<Octets> to_octets(const Json::Value& value) {
    const std::string text = value.isString() ? value.asString() : "";
    if (!text.starts_with("0x") || text.size() % 2 != 0 || text.size() > 2 * kDataMax)
        return failure(ErrorCode::kMalformed, "the result is not hexadecimal");
    Octets octets(text.size() / 2 - 1);
    HOLDFAST_TRY(from_hex(text, octets.data(), octets.size()));
    return octets;
}

Result<ChainEvent> to_event(const Json::Value& value) {
    ChainEvent event;
    HOLDFAST_TRY(event.contract, beacon::bytes_field<Address>(value, "address"));
    HOLDFAST_TRY(const Json::Value* topics, beacon::array_field(value, "topics", 4));
    if (topics->empty() || !(*topics)[0].isString()) return failure(ErrorCode::kMalformed, "an event has no topic");
    HOLDFAST_TRY(event.topic, parse_hex<Root>((*topics)[0].asString()));
    HOLDFAST_TRY(event.block, to_number(value["blockNumber"]));
    HOLDFAST_TRY(event.data, to_octets(value["data"]));
    return event;
}

Result<std::vector<ChainEvent>> to_events(const Json::Value& value) {
    if (!value.isArray() || value.size() > kEventsMax)
        return failure(ErrorCode::kMalformed, "the result is not a list of events");
    std::vector<ChainEvent> events;
    for (const Json::Value& one : value) {
        if (bool_in(one, "removed")) continue;
        HOLDFAST_TRY(ChainEvent event, to_event(one));
        events.push_back(std::move(event));
    }
    return events;
}

Result<NodeHead> to_head(const Json::Value& block) {
    HOLDFAST_TRY(const std::uint64_t number, to_number(part(block, "number")));
    HOLDFAST_TRY(const std::uint64_t timestamp, to_number(part(block, "timestamp")));
    return NodeHead{number, WallTime{std::chrono::seconds{static_cast<std::int64_t>(std::min(timestamp, kTimestampMax))}}};
}

Json::Value block_parameters(const char* tag) {
    Json::Value parameters{Json::arrayValue};
    parameters.append(tag);
    parameters.append(false);
    return parameters;
}

Json::Value filter_parameters(const EventQuery& query, std::uint64_t from, std::uint64_t to) {
    Json::Value filter;
    for (const Address& contract : query.contracts) filter["address"].append(to_hex(contract));
    Json::Value topics{Json::arrayValue};
    for (const Root& topic : query.topics) topics.append(to_hex(topic));
    filter["topics"].append(std::move(topics));
    if (query.subject) filter["topics"].append(to_hex(*query.subject));
    filter["fromBlock"] = quantity(from);
    filter["toBlock"] = quantity(to);
    Json::Value parameters{Json::arrayValue};
    parameters.append(std::move(filter));
    return parameters;
}

// JSON-RPC has no code for a rate limit: providers use -32005 for it, and also for too many results.
bool mentions_rate_limit(std::string text) {
    constexpr std::array<std::string_view, 11> kPhrases{"rate limit",   "rate-limit",    "ratelimit",     "too many requests",
                                                        "request rate", "request limit", "request count", "per second",
                                                        "capacity",     "quota",         "throttl"};
    std::ranges::transform(text, text.begin(), [](unsigned char letter) { return static_cast<char>(std::tolower(letter)); });
    return std::ranges::any_of(kPhrases, [&text](std::string_view phrase) { return text.contains(phrase); });
}

// Returns the `result` field. kUnavailable: a rate limit or overload; kRefused: any other error of the node.
Result<Json::Value> result_of(const net::HttpResponse& response, const std::vector<std::string>& secrets) {
    Result<Json::Value> parsed = beacon::parse_json_object(response.body);
    const Json::Value error = parsed ? part(parsed.value(), "error") : Json::Value{};
    if (response.ok() && error.isNull()) {
        if (!parsed) return parsed.error();
        if (!parsed.value().isMember("result")) return failure(ErrorCode::kMalformed, "the response has no result");
        return std::move(parsed.value()["result"]);
    }
    // Secrets are removed before the text is cut, or half of one might remain.
    const std::string message =
        net::strike_out(error.isString() ? error.asString() : text_in(error, "message"), secrets).substr(0, kErrorTextMax);
    const bool limited =
        response.status == 429 || response.status == 503 || number_in(error, "code") == 429 || mentions_rate_limit(message);
    return failure(limited ? ErrorCode::kUnavailable : ErrorCode::kRefused,
                   message.empty() ? "error with status " + std::to_string(response.status) : message);
}

Duration retry_after(const net::HttpResponse& response) {
    const Result<std::uint64_t> seconds = parse_decimal(net::find_header(response.headers, "retry-after").value_or(""));
    return std::chrono::seconds{seconds ? static_cast<std::int64_t>(std::min(seconds.value(), kRetryAfterSecondsMax)) : 0};
}

std::string chain_with_id(std::uint64_t id) {
    for (const ethereum::PublicNetwork& network : ethereum::public_networks()) {
        if (network.chain_id == id) return std::string{network.name};
    }
    return "chain " + std::to_string(id);
}

std::vector<std::string> execution_names(const std::vector<std::string>& urls) {
    std::vector<std::string> names;
    names.reserve(urls.size());
    for (const std::string& url : urls) names.push_back(net::redact(url));
    return names;
}

}  // namespace

Result<std::uint64_t> word_number(std::span<const std::uint8_t> word) {
    const bool small = word.size() == kWord && std::ranges::all_of(word.first(kWord - 8), [](auto byte) { return byte == 0; });
    if (!small) return failure(ErrorCode::kMalformed, "a contract returned something other than a 64-bit number");
    std::uint64_t number = 0;
    for (const std::uint8_t byte : word.last(8)) number = number << 8U | byte;
    return number;
}

Result<std::span<const std::uint8_t>> dynamic_bytes(std::span<const std::uint8_t> data, std::size_t position) {
    const Error short_data = failure(ErrorCode::kMalformed, "a contract's result or event ends too early");
    if (data.size() < kWord * (position + 1)) return short_data;
    HOLDFAST_TRY(const std::uint64_t start, word_number(data.subspan(kWord * position, kWord)));
    if (start > data.size() || data.size() - start < kWord) return short_data;
    HOLDFAST_TRY(const std::uint64_t size, word_number(data.subspan(start, kWord)));
    if (size > data.size() - start - kWord) return short_data;
    return data.subspan(start + kWord, size);
}

Result<std::vector<std::uint64_t>> dynamic_numbers(std::span<const std::uint8_t> data, std::size_t position) {
    const Error short_data = failure(ErrorCode::kMalformed, "a contract's event ends too early");
    if (data.size() < kWord * (position + 1)) return short_data;
    HOLDFAST_TRY(const std::uint64_t start, word_number(data.subspan(kWord * position, kWord)));
    if (start > data.size() || data.size() - start < kWord) return short_data;
    HOLDFAST_TRY(const std::uint64_t count, word_number(data.subspan(start, kWord)));
    if (count > (data.size() - start) / kWord - 1) return short_data;
    std::vector<std::uint64_t> numbers(count);
    for (std::size_t i = 0; i < count; ++i) {
        HOLDFAST_TRY(numbers[i], word_number(data.subspan(start + kWord * (i + 1), kWord)));
    }
    return numbers;
}

ExecutionNode::ExecutionNode(net::HttpClient& client, Clock& clock, std::string url)
    : client_{client}, clock_{clock}, url_{std::move(url)}, name_{net::redact(url_)} {}

Error ExecutionNode::failed(std::string_view method, Error error) const {
    error.message = net::strike_out(std::move(error.message), net::secrets_of(url_));
    return with_context(name_ + ": " + std::string{method}, std::move(error));
}

Task<Result<Json::Value>> ExecutionNode::request(const char* method, Json::Value parameters, Duration timeout) {
    if (is_rate_limited()) co_return failure(ErrorCode::kUnavailable, name_ + ": waiting after a rate limit or overload");
    Json::Value body;
    body["jsonrpc"] = "2.0";
    body["id"] = 1;
    body["method"] = method;
    body["params"] = std::move(parameters);
    for (Duration pause = kRetryPauseMin;; pause *= 2) {
        net::HttpRequest message{"POST", url_, {{"content-type", "application/json"}}, json_line(body)};
        const Result<net::HttpResponse> response = co_await client_.send(std::move(message), clock_.steady() + timeout);
        if (!response) co_return failed(method, response.error());
        Result<Json::Value> result = result_of(response.value(), net::secrets_of(url_));
        if (result) co_return result;
        if (result.error().code != ErrorCode::kUnavailable) co_return failed(method, result.error());
        const Duration wait = std::max(pause, retry_after(response.value()));
        if (wait > kRetryPauseMax) {
            if (clock_.steady() - paused_until_ > kBackoffMax) backoff_ = {};
            backoff_ = std::clamp<Duration>(2 * backoff_, kRetryPauseMax, kBackoffMax);
            paused_until_ = clock_.steady() + std::max(backoff_, retry_after(response.value()));
            co_return failed(method, result.error());
        }
        co_await sleep_for(clock_, wait);
    }
}

Task<Result<NodeHead>> ExecutionNode::probe(const Network& network, Duration timeout) {
    Json::Value parameters{Json::arrayValue};
    const Result<Json::Value> chain = co_await request("eth_chainId", std::move(parameters), timeout);
    if (!chain) co_return chain.error();
    const Result<std::uint64_t> id = to_number(chain.value());
    if (!id) co_return failed("eth_chainId", id.error());
    if (id.value() != network.chain_id) {
        co_return failure(ErrorCode::kInvalidArgument,
                          name_ + ": is on " + chain_with_id(id.value()) + ", not on " + std::string{network.name});
    }
    // Some providers do not offer this method. The head's age decides then.
    parameters = Json::Value{Json::arrayValue};
    const Result<Json::Value> syncing = co_await request("eth_syncing", std::move(parameters), timeout);
    if (!syncing && syncing.error().code != ErrorCode::kRefused) co_return syncing.error();
    if (syncing && (syncing.value().isObject() || syncing.value() == Json::Value{true}))
        co_return failure(ErrorCode::kUnavailable, name_ + ": is syncing");
    parameters = block_parameters("latest");
    const Result<Json::Value> block = co_await request("eth_getBlockByNumber", std::move(parameters), timeout);
    if (!block) co_return block.error();
    const Result<NodeHead> head = to_head(block.value());
    if (!head) co_return failed("eth_getBlockByNumber", head.error());
    co_return head;
}

Task<Result<std::uint64_t>> ExecutionNode::finalized() {
    Json::Value parameters = block_parameters("finalized");
    const Result<Json::Value> block = co_await request("eth_getBlockByNumber", std::move(parameters), kCallTimeout);
    if (!block) co_return block.error();
    if (!block.value().isObject()) co_return std::uint64_t{0};
    const Result<std::uint64_t> number = to_number(block.value()["number"]);
    if (!number) co_return failed("eth_getBlockByNumber", number.error());
    co_return number;
}

Task<Result<EventPage>> ExecutionNode::events(EventQuery query, ScanOrder order) {
    for (;;) {
        const std::uint64_t blocks = std::min(range_.size() - 1, query.to - query.from) + 1;
        const std::uint64_t from = order == ScanOrder::kOldestFirst ? query.from : query.to - (blocks - 1);
        const std::uint64_t to = from + (blocks - 1);
        const bool paused = is_rate_limited();
        Json::Value parameters = filter_parameters(query, from, to);
        const Result<Json::Value> result = co_await request("eth_getLogs", std::move(parameters), kLogsTimeout);
        Result<std::vector<ChainEvent>> events =
            result ? to_events(result.value()) : Result<std::vector<ChainEvent>>{result.error()};
        if (events) {
            range_.on_success(blocks);
            backoff_ = {};  // only here: cheap requests may pass a limit that logs still hit
            co_return EventPage{from, to, std::move(events).value()};
        }
        Error error = result ? failed("eth_getLogs", events.error()) : events.error();
        if (paused || error.code == ErrorCode::kNobodyThere) co_return error;
        if (is_rate_limited()) {
            range_.on_rate_limit(blocks);
            co_return error;
        }
        if (error.code == ErrorCode::kTimeout) {
            range_.on_timeout(blocks);
            co_return error;
        }
        const bool try_again = range_.on_error(blocks);
        // After a broken connection the caller should try another node first.
        if (error.code == ErrorCode::kUnavailable) co_return error;
        if (!try_again) {
            error.message += ", even for block " + std::to_string(from) + " alone";
            co_return failure(ErrorCode::kRefused, std::move(error.message));
        }
        co_await sleep_for(clock_, kRangeRetryPause);
    }
}

Task<Result<Octets>> ExecutionNode::call(Address contract, std::uint32_t function, std::uint64_t block) {
    const std::array<std::uint8_t, 4> selector{static_cast<std::uint8_t>(function >> 24U),
                                               static_cast<std::uint8_t>(function >> 16U),
                                               static_cast<std::uint8_t>(function >> 8U), static_cast<std::uint8_t>(function)};
    Json::Value transaction;
    transaction["to"] = to_hex(contract);
    transaction["data"] = to_hex(selector.data(), selector.size());
    Json::Value parameters{Json::arrayValue};
    parameters.append(std::move(transaction));
    parameters.append(quantity(block));
    const Result<Json::Value> result = co_await request("eth_call", std::move(parameters), kCallTimeout);
    if (!result) co_return result.error();
    Result<Octets> octets = to_octets(result.value());
    if (!octets) co_return failed("eth_call", octets.error());
    co_return octets;
}

ExecutionNodes::ExecutionNodes(net::HttpClient& client, Clock& clock, const Network& network,
                               const std::vector<std::string>& urls, std::function<void()> on_failure)
    : pool_{{clock, "execution", execution_names(urls), network.slot_duration,
             [this, &network](std::size_t node, Duration timeout) { return nodes_[node].probe(network, timeout); },
             std::move(on_failure)}} {
    for (const std::string& url : urls) nodes_.emplace_back(client, clock, url);
}

Task<Result<void>> ExecutionNodes::run(Work work) {
    return pool_.run([this, work = std::move(work)](std::size_t node, std::uint64_t head) { return work(nodes_[node], head); });
}

bool ExecutionNodes::is_rate_limited() const { return std::ranges::any_of(nodes_, &ExecutionNode::is_rate_limited); }

}  // namespace holdfast::stakewise
