// What the relayer and the sidecar read: IPFS blocks and CIDs, JSON-RPC and ABI data, JWTs, request bodies, and SSV's files.
#include <openssl/hmac.h>

#include <array>
#include <boost/asio/io_context.hpp>
#include <vector>

#include "shared/base/task_group.hpp"
#include "shared/base/virtual_clock.hpp"
#include "shared/ethereum/hash.hpp"
#include "stakewise/common/relayer_task.hpp"
#include "stakewise/common/ssv.hpp"
#include "stakewise/common/ssv_events.hpp"
#include "stakewise/relayer/account_keystore.hpp"
#include "stakewise/relayer/body.hpp"
#include "stakewise/relayer/chain.hpp"
#include "stakewise/relayer/ipfs.hpp"
#include "stakewise/relayer/listing.hpp"
#include "stakewise/relayer/node_names.hpp"
#include "stakewise/relayer/token.hpp"
#include "tests/fuzz/encodings.hpp"
#include "tests/fuzz/parsers.hpp"
#include "tests/fuzz/scratch.hpp"
#include "tests/fuzz/slow_keystore.hpp"

namespace holdfast::fuzz::stakewise_target {
namespace {

constexpr WallTime kNow{std::chrono::seconds{1'800'000'000}};

std::string as_text(const Root& root) { return {root.bytes.begin(), root.bytes.end()}; }

bool cid(std::string_view text) {
    const std::string_view name = take_line(text);
    return accepted(relayer::open_ipfs_block(name, text));
}

// Under its true CID (version 1, dag-pb, SHA-256), so that it is decoded.
bool ipfs_block(std::string_view block) {
    const std::string name = "b" + base32("\x01\x70\x12\x20" + as_text(ethereum::sha256(as_octets(block))));
    require(!relayer::open_ipfs_block(name, std::string{block} + "x"), "another block was accepted for the CID");
    const Result<std::string> file = relayer::open_ipfs_block(name, block);
    require(!file || block.contains(file.value()), "the file is not part of its block");
    return accepted(file);
}

bool abi(std::string_view data) {
    bool any = false;
    for (std::size_t place = 0; place < 3; ++place) {
        const auto bytes = stakewise::dynamic_bytes(as_octets(data), place);
        const auto numbers = stakewise::dynamic_numbers(as_octets(data), place);
        require(!bytes || bytes.value().data() + bytes.value().size() <= as_octets(data).data() + data.size(),
                "bytes beyond the data");
        require(!numbers || numbers.value().size() < data.size() / 32, "more numbers than words");
        any = accepted(bytes) || accepted(numbers) || any;
    }
    return any;
}

// Returns `body` to every request.
class FixedResponses final : public net::HttpClient {
public:
    std::string body;
    bool synced{false};  // except to the probe's, which then show a synced node at block 1

    Task<Result<net::HttpResponse>> send(net::HttpRequest request, SteadyTime /*deadline*/) override {
        const auto calls = [&](const char* method) { return synced && request.body.contains(method); };
        std::string text = body;
        if (calls("eth_chainId") || calls("eth_syncing")) text = R"({"result":"0x0"})";
        if (calls("eth_getBlockByNumber")) text = R"({"result":{"number":"0x1","timestamp":"0x6553f100"}})";
        co_return net::make_response(200, "application/json", std::move(text));
    }
    Task<Result<void>> stream(net::HttpRequest /*request*/, Duration /*silence_max*/,
                              std::function<bool(std::string_view)> /*on_data*/) override {
        co_return success();
    }
};

Task<void> make_every_call(FixedResponses& client, Clock& clock, bool& any) {
    stakewise::Network network;
    network.ssv.bytes.fill(1);
    const std::vector<std::string> urls{"http://localhost"};
    stakewise::ExecutionNode node{client, clock, urls.front()};
    const auto head = co_await node.probe(network, std::chrono::seconds{1});
    const auto finalized = co_await node.finalized();
    const auto returned = co_await node.call(Address{}, 0, 0);
    client.synced = true;
    stakewise::ExecutionNodes nodes{client, clock, network, urls};
    stakewise::SsvScan scan{{network, Address{}}};
    const auto keyshares = co_await scan.run(nodes, clock);
    require(!keyshares || parse_json(keyshares.value()), "the keyshares file is not JSON");
    any = accepted(head) || accepted(finalized) || accepted(returned) || accepted(keyshares);
}

bool json_rpc(std::string_view body) {
    boost::asio::io_context io;
    VirtualTime time{io};
    VirtualClock clock{time};
    FixedResponses client;
    client.body = body;
    bool any = false;
    TaskGroup tasks{io.get_executor()};
    tasks.spawn("calls", make_every_call(client, clock, any));
    time.advance(std::chrono::hours{1});
    require(tasks.size() == 0, "a call did not return");
    return any;
}

bool oracles(std::string_view json) {
    const auto read = relayer::read_oracles(json, "", 0);
    require(!read || (read.value().threshold > 0 && read.value().threshold <= read.value().keys.size()),
            "an impossible threshold was accepted");
    return accepted(read);
}

bool forged_token(std::string_view header) {
    require(!accepted(relayer::check_token(header, std::vector<std::uint8_t>(32, 1), kNow)), "a forged token was accepted");
    return false;
}

// The JWT's header is the first line, its claims are the rest.
bool signed_token(std::string_view text) {
    const std::vector<std::uint8_t> secret(32, 2);
    std::string token = base64_url(take_line(text));
    token += "." + base64_url(text);
    Root mac;
    HMAC(EVP_sha256(), secret.data(), 32, as_octets(token).data(), token.size(), mac.data(), nullptr);
    const std::string header = "Bearer " + token + "." + base64_url(as_text(mac));
    if (!accepted(relayer::check_token(header, secret, kNow))) return false;
    require(!relayer::check_token(header, secret, kNow + std::chrono::minutes{3}), "a token does not expire");
    return true;
}

bool request_body(std::string_view text) {
    relayer::Body shares{text};
    static_cast<void>(relayer::read_shares(shares, false));
    static_cast<void>(relayer::read_ahead(shares));
    relayer::Body call{text};
    static_cast<void>(call.bytes<Address>(call.root(), "vault"));
    static_cast<void>(call.bytes_list<PublicKey>("public_keys"));
    static_cast<void>(call.amounts("amounts"));
    require(shares.good() || shares.refusal().status == 422, "a refusal with another status");
    require(call.good() || call.refusal().status == 422, "a refusal with another status");
    return shares.good() || call.good();
}

bool relayer_list(std::string_view json) {
    const bool validators = accepted(stakewise::read_list(json, false));
    return accepted(stakewise::read_list(json, true)) || validators;
}

bool ssv_keyshares(std::string_view json) {
    return accepted(stakewise::read_ssv_shares({Scratch::write("keyshares.json", json)}, Address{}));
}

bool keystores(std::string_view json) {
    if (is_slow_keystore(json)) return false;
    const bool of_operator = accepted(stakewise::SsvOperatorKey::open(json, "password"));
    return accepted(relayer::decrypt_account(json, "password")) || of_operator;
}

bool small_files(std::string_view text) {
    const bool is_secret = accepted(relayer::parse_token_secret(text));
    return accepted(relayer::NodeNames::parse(text)) || is_secret;
}

constexpr std::array<Parser, 12> kParsers{cid,          ipfs_block,   abi,          json_rpc,      oracles,   forged_token,
                                          signed_token, request_body, relayer_list, ssv_keyshares, keystores, small_files};

}  // namespace
}  // namespace holdfast::fuzz::stakewise_target

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    return holdfast::fuzz::run_parser(holdfast::fuzz::stakewise_target::kParsers, data, size);
}
