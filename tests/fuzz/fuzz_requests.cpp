// Requests of validator clients and tools: to the signer, to the Keymanager API, and to the middleware (--clients-listen).
#include <array>
#include <boost/asio/io_context.hpp>
#include <memory>
#include <vector>

#include "distributed/duties/shared_block.hpp"
#include "distributed/validator_api/client_api.hpp"
#include "distributed/validator_api/returned_block.hpp"
#include "instance/keymanager/requests.hpp"
#include "shared/base/virtual_clock.hpp"
#include "shared/beacon/ssz_json.hpp"
#include "signer/request.hpp"
#include "tests/distributed/dealt.hpp"
#include "tests/distributed/test_transport.hpp"
#include "tests/fuzz/parsers.hpp"
#include "tests/shared/beacon/fake_beacon_node.hpp"
#include "tests/shared/ethereum/default_object.hpp"

namespace holdfast::fuzz::requests_target {
namespace {

using ethereum::ForkName;
using std::chrono::seconds;

bool signing_request(std::string_view body) {
    static const signer::Decoder kDecoder{signer::Chain{Root{}, 8, {}}};
    static_cast<void>(signer::may_have_payload(body));
    Result<Json::Value> json = signer::parse_body(body);
    if (!accepted(json)) return false;
    const Result<signer::SigningRequest> request = kDecoder.decode(json.value());
    if (!accepted(request)) return false;
    require(request.value().type == signer::type_of(json.value()), "decoded as another type than it names");
    require(!signer::describe(request.value()).empty(), "a request without a description");
    static_cast<void>(signer::urgency_of(request.value(), Slot{1}));
    Root other = request.value().signing_root;
    other.bytes[0] ^= 1U;
    json.value().removeMember("signing_root");
    json.value()["signingRoot"] = to_hex(other);
    require(!kDecoder.decode(json.value()), "a wrong signing root was accepted");
    return true;
}

bool keymanager_request(std::string_view body) {
    const bool keystores = accepted(keymanager::parse_keystores(body));
    const bool remote_keys = accepted(keymanager::parse_remote_keys(body));
    return accepted(keymanager::parse_pubkeys(body)) || keystores || remote_keys;
}

const ethereum::TypeTable& types() {
    static const ethereum::TypeTable kTypes{beacon::testing::chain_spec()};
    return kTypes;
}

std::string default_ssz(const ethereum::schema::TypePtr& type) {
    const ethereum::schema::Object object = ethereum::schema::default_object(type);
    return {object.bytes.begin(), object.bytes.end()};
}

net::ServerRequest ssz_request(std::string path, const char* fork, std::string body) {
    net::ServerRequest request;
    request.path = std::move(path);
    request.message = {
        "POST", request.path, {{"content-type", "application/octet-stream"}, {"eth-consensus-version", fork}}, std::move(body)};
    return request;
}

bool signed_block(std::string_view edit) {
    static const std::string kBlock = default_ssz(types().of(ForkName::kFulu).signed_blinded_block);
    const std::string bytes = edited(kBlock, edit);
    static_cast<void>(
        accepted(validator_api::read_returned_block(ssz_request("/eth/v2/beacon/blocks", "fulu", bytes), types())));
    static_cast<void>(accepted(validator_api::read_returned_envelope(ssz_request("/", "gloas", bytes), types())));
    return accepted(validator_api::read_returned_block(ssz_request("/eth/v2/beacon/blinded_blocks", "fulu", bytes), types()));
}

bool shared_block(std::string_view bytes) {
    return accepted(distributed::decode_shared({bytes.begin(), bytes.end()}, ForkName::kFulu, types().of(ForkName::kFulu)));
}

// One DV node with one validator (index 0), in virtual time. It has decided nothing and forwards nothing.
class Middleware {
public:
    Middleware() {
        tasks_.spawn("connect", connect());
        time_.advance(seconds{1});
        api_ = std::make_unique<validator_api::ClientApi>(validator_api::ClientApiDependencies{
            io_.get_executor(), clock_, signer_, signer_, keys_, agreement_, nodes_, {}, &indices, registrations_});
    }
    Middleware(const Middleware&) = delete;
    Middleware& operator=(const Middleware&) = delete;
    ~Middleware() {
        tasks_.cancel();
        time_.advance(seconds{1});
    }

    // 0 if the request is still waiting for its slot.
    int status_of(net::ServerRequest request) {
        tasks_.spawn("request", ask(std::move(request)));
        time_.advance(seconds{12});
        return status_;
    }

private:
    boost::asio::io_context io_;
    VirtualTime time_{io_};
    VirtualClock clock_{time_};
    SeededRandom random_{1};
    WorkerPool workers_{0};
    beacon::BeaconNodes nodes_{io_.get_executor(), clock_, {}, one_node(clock_)};
    distributed::ShareKeys keys_{lock(), 0};
    distributed::TestNetwork network_{4, clock_, random_};
    distributed::Consensus agreement_{clock_, network_.transport(0), {4, 0, seconds{12}}};
    validator_api::DelegatingSigner signer_{clock_, workers_, random_, {lock().validators[0].public_shares[0]}, seconds{12}};
    validator_api::RegistrationsByKey registrations_;
    std::unique_ptr<validator_api::ClientApi> api_;
    TaskGroup tasks_{io_.get_executor()};
    int status_{0};

    static const distributed::ClusterLock& lock() {
        static const distributed::DealtCluster kCluster = distributed::deal(4, 3, 1);
        return kCluster.lock;
    }
    static std::unordered_map<PublicKey, ValidatorIndex> indices() { return {{lock().validators[0].key, ValidatorIndex{0}}}; }
    static std::vector<std::unique_ptr<beacon::BeaconNode>> one_node(Clock& clock) {
        std::vector<std::unique_ptr<beacon::BeaconNode>> nodes;
        nodes.push_back(std::make_unique<beacon::testing::FakeBeaconNode>(clock, "http://node"));
        return nodes;
    }
    Task<void> connect() {
        const Result<void> connected = co_await nodes_.connect(1, clock_.steady() + seconds{1});
        require(connected.has_value(), "the fake beacon node does not connect");
    }
    Task<void> ask(net::ServerRequest request) {
        const net::Reply reply = co_await api_->handle(std::move(request));
        if (const auto* response = std::get_if<net::HttpResponse>(&reply)) status_ = response->status;
    }
};

// The first line is the target. With a body after it, it is a POST.
bool middleware_request(std::string_view text) {
    const std::string_view target = take_line(text);
    const std::size_t question = std::min(target.find('?'), target.size());
    net::ServerRequest request;
    request.path = target.substr(0, question);
    request.query = target.substr(std::min(question + 1, target.size()));
    request.message = {
        text.empty() ? "GET" : "POST", std::string{target}, {{"eth-consensus-version", "fulu"}}, std::string{text}};
    const int status = Middleware{}.status_of(std::move(request));
    require(status != 500, "an internal error");
    return status == 200;
}

constexpr std::array<Parser, 5> kParsers{signing_request, keymanager_request, signed_block, shared_block, middleware_request};

}  // namespace
}  // namespace holdfast::fuzz::requests_target

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    return holdfast::fuzz::run_parser(holdfast::fuzz::requests_target::kParsers, data, size);
}
