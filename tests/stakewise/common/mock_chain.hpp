// A chain with execution nodes, beacon nodes and an IPFS gateway, as an HttpClient in virtual time. Each host has its own
// faults.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "shared/base/json_tree.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/virtual_clock.hpp"
#include "shared/net/http_client.hpp"
#include "shared/net/url.hpp"
#include "stakewise/common/network.hpp"

namespace holdfast::stakewise {

struct BlockRange {
    std::uint64_t from{0};
    std::uint64_t to{0};
    [[nodiscard]] std::uint64_t size() const { return to - from + 1; }
};

struct MockNode {
    std::uint64_t lag{0};  // in blocks
    bool syncing{false};
    bool optimistic{false};
    bool el_offline{false};
    const Network* other_chain{nullptr};
    Duration delay{};  // of eth_getLogs
    std::function<std::optional<Result<net::HttpResponse>>(BlockRange)> refuse_logs;
    std::vector<BlockRange> served;
    std::size_t log_requests{0};
    std::size_t queue_requests{0};
};

inline Result<net::HttpResponse> rpc_error(int status, int code, const std::string& message) {
    return net::make_response(status, "application/json",
                              R"({"error":{"code":)" + std::to_string(code) + R"(,"message":")" + message + "\"}}");
}

class MockChain final : public net::HttpClient {
public:
    static constexpr std::uint64_t kQueueBlocks = 1000;  // how long a deposit stays pending
    static constexpr std::uint64_t kFirstIndex = 1234;

    struct Event {
        std::uint64_t block{0};
        Address contract;
        std::string topic;
        std::string data;
    };
    struct Deposit {
        std::uint64_t block{0};
        PublicKey key;
        Root credentials;
        Signature signature{};
    };

    Network network = *find_network("mainnet").value();
    std::uint64_t head{26'700'000};
    std::vector<Event> events;
    std::vector<Deposit> deposits;
    std::map<std::string, std::string> files;  // by CID
    std::map<std::string, MockNode> nodes;     // by host
    std::function<void()> after_beacon_list;

    explicit MockChain(Clock& clock) : clock_{clock} {}

    static std::string word(std::uint64_t number) {
        const std::string digits = quantity(number).substr(2);
        return std::string(64 - digits.size(), '0') + digits;
    }
    // An ABI `bytes` value, without its offset.
    static std::string abi_bytes(const std::string& hex) { return word(hex.size() / 2) + hex + std::string(64, '0'); }

    void announce(const std::string& cid, std::uint64_t block) {
        const std::vector<std::uint8_t> bytes{cid.begin(), cid.end()};
        events.push_back({block, network.keeper, "0x3f8d0d126f4c7f870ec9de90e2f4aa192e5e721bd3c48a77547fb9a7550eed32",
                          "0x" + word(32) + abi_bytes(to_hex(bytes.data(), bytes.size()).substr(2))});
    }
    void deposit(const PublicKey& key, std::uint64_t block, const Root& credentials = {}) {
        deposits.push_back({block, key, credentials});
        events.push_back({block, network.deposit_contract, "0x649bbc62d0e31342afea4e5cd82d4049e7e1ee912fc0889aa790803be39038c5",
                          "0x" + word(32) + abi_bytes(to_hex(key).substr(2))});
    }

    Task<Result<net::HttpResponse>> send(net::HttpRequest request, SteadyTime deadline) override {
        MockNode& node = nodes[net::host_of(request.url)];
        const std::size_t ipfs = request.url.find("/ipfs/");
        if (ipfs != std::string::npos) {
            const auto file = files.find(request.url.substr(ipfs + 6, request.url.find('?') - ipfs - 6));
            co_return file == files.end() ? net::make_error(404, "no such file")
                                          : net::make_response(200, "text/plain", file->second);
        }
        const Json::Value body = request.body.empty() ? Json::Value{} : parse_json(request.body).value();
        Json::Value response;
        if (request.url.contains("/eth/v1/")) {
            response["data"] = beacon(node, request.url.substr(request.url.rfind('/') + 1), body);
            co_return net::make_response(200, "application/json", json_line(response));
        }
        if (body["method"] == "eth_getLogs") {
            const BlockRange range{number(body["params"][0]["fromBlock"]), number(body["params"][0]["toBlock"])};
            ++node.log_requests;
            co_await sleep_until(clock_, std::min(deadline, clock_.steady() + node.delay));
            if (clock_.steady() >= deadline) co_return failure(ErrorCode::kTimeout, "timed out");
            const auto refusal = node.refuse_logs ? node.refuse_logs(range) : std::nullopt;
            if (refusal) co_return *refusal;
            node.served.push_back(range);
            response["result"] = logs(node, range, json_line(body));
        } else {
            response["result"] = execution(node, body["method"].asString(), body["params"]);
        }
        co_return net::make_response(200, "application/json", json_line(response));
    }
    Task<Result<void>> stream(net::HttpRequest /*request*/, Duration /*silence_max*/,
                              std::function<bool(std::string_view)> /*on_data*/) override {
        co_return failure(ErrorCode::kInternal, "no streams");
    }

private:
    Clock& clock_;

    static std::string quantity(std::uint64_t number) {
        std::ostringstream text;
        text << "0x" << std::hex << number;
        return text.str();
    }
    static std::uint64_t number(const Json::Value& value) { return std::stoull(value.asString(), nullptr, 16); }

    [[nodiscard]] Json::Value logs(const MockNode& node, BlockRange range, const std::string& filter) const {
        Json::Value list{Json::arrayValue};
        for (const Event& event : events) {
            if (event.block < range.from || event.block > std::min(range.to, head - node.lag)) continue;
            if (!filter.contains(to_hex(event.contract))) continue;
            Json::Value one;
            one["address"] = to_hex(event.contract);
            one["topics"].append(event.topic);
            one["blockNumber"] = quantity(event.block);
            one["data"] = event.data;
            list.append(one);
        }
        return list;
    }

    [[nodiscard]] Json::Value execution(const MockNode& node, const std::string& method, const Json::Value& parameters) const {
        if (method == "eth_chainId") return quantity((node.other_chain != nullptr ? *node.other_chain : network).chain_id);
        if (method == "eth_syncing") return node.syncing ? Json::Value{Json::objectValue} : Json::Value{false};
        if (method == "eth_call") return "0x" + word(head - node.lag);
        const std::uint64_t age = node.lag + (parameters[0] == "finalized" ? 64 : 0);
        const auto now = static_cast<std::uint64_t>(clock_.now().time_since_epoch() / std::chrono::seconds{1});
        Json::Value block;
        block["number"] = quantity(head - age);
        block["timestamp"] = quantity(now - 12 * age);
        return block;
    }

    Json::Value beacon(MockNode& node, const std::string& route, const Json::Value& body) {
        Json::Value data;
        if (route == "genesis") {
            data["genesis_time"] = "1";
            data["genesis_fork_version"] = "0x00000000";
            data["genesis_validators_root"] =
                to_hex((node.other_chain != nullptr ? *node.other_chain : network).genesis_validators_root);
        } else if (route == "syncing") {
            const auto slot = static_cast<std::uint64_t>((clock_.now() - network.genesis_time) / network.slot_duration);
            data["head_slot"] = std::to_string(slot - node.lag);
            data["is_syncing"] = node.syncing;
            data["is_optimistic"] = node.optimistic;
            data["el_offline"] = node.el_offline;
        } else if (route == "root") {
            data["root"] = "0x" + word((head - node.lag) * 100 + deposits.size());
        } else {
            node.queue_requests += route == "pending_deposits" ? 1U : 0U;
            data = beacon_list(head - node.lag, route == "pending_deposits", body["ids"]);
            if (after_beacon_list) after_beacon_list();
        }
        return data;
    }

    [[nodiscard]] Json::Value beacon_list(std::uint64_t at, bool queue, const Json::Value& ids) const {
        Json::Value list{Json::arrayValue};
        std::vector<Json::Value> validators;
        std::map<std::string, std::uint64_t> indices;
        for (const Deposit& one : deposits) {
            Json::Value entry;
            entry["pubkey"] = to_hex(one.key);
            entry["withdrawal_credentials"] = to_hex(one.credentials);
            entry["amount"] = "32000000000";
            entry["signature"] = to_hex(one.signature);
            if (one.block + kQueueBlocks > at) {
                if (queue && one.block <= at) list.append(entry);
            } else if (indices.emplace(to_hex(one.key), kFirstIndex + validators.size()).second) {
                validators.push_back(entry);
            }
        }
        for (const Json::Value& id : ids) {
            const std::string text = id.asString();
            if (text.starts_with("0x") && !indices.contains(text)) continue;
            const std::uint64_t index = text.starts_with("0x") ? indices[text] : std::stoull(text);
            if (index >= kFirstIndex + validators.size()) continue;
            Json::Value entry;
            entry["index"] = std::to_string(index);
            entry["status"] = "active_ongoing";
            if (index >= kFirstIndex) entry["validator"] = validators[index - kFirstIndex];
            list.append(entry);
        }
        return list;
    }
};

class MockChainTest : public testing::Test {
protected:
    boost::asio::io_context io;
    VirtualTime time{io};
    VirtualClock clock{time};
    MockChain mock{clock};

    // Advances the time until the task has finished.
    template <class T>
    T finish(Task<T> task) {
        std::optional<T> result;
        TaskGroup group{io.get_executor()};
        group.spawn("test", store(std::move(task), result));
        while (!result) time.advance(std::chrono::milliseconds{50});
        return std::move(*result);
    }

private:
    template <class T>
    static Task<void> store(Task<T> task, std::optional<T>& result) {
        T value = co_await std::move(task);
        result.emplace(std::move(value));
    }
};

}  // namespace holdfast::stakewise
