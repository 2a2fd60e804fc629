// Goal: only valid signatures are returned, the next signer is tried where allowed, and nothing slashable is requested without
// an approval. Method: real HTTP to misbehaving mock signers on loopback.
#include "shared/signing/remote/remote_signer_pool.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <functional>

#include "shared/ethereum/interop_keys.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/signing/remote/added_signers.hpp"
#include "tests/mocks/mock_signer/signer.hpp"
#include "tests/shared/beacon/fake_beacon_node.hpp"
#include "tests/shared/net/net_fixture.hpp"
#include "tests/shared/protection/test_approvals.hpp"

namespace holdfast::signing {
namespace {

using namespace std::chrono_literals;
using holdfast::testing::MockSigner;
using holdfast::testing::MockSignerOptions;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

MockSignerOptions keys_from(std::uint64_t first, std::uint64_t count) {
    MockSignerOptions options;
    options.first_key = first;
    options.key_count = count;
    options.preset = ethereum::kMainnetPreset;
    options.slots_per_epoch = 32;
    options.genesis_version = ForkVersion{{0x10, 0, 0, 0x42}};
    options.capella_version = ForkVersion{{0x40, 0, 0, 0x42}};
    return options;
}

Task<net::Reply> give(net::Reply reply) { co_return reply; }

Task<void> write_for_ever(net::StreamWriter& writer) {
    for (;;) {
        std::string data(1U << 16U, 'a');
        const bool written = co_await writer.write(std::move(data));
        if (!written) co_return;
    }
}

struct RemoteSignerPoolTest : net::NetTest {
    // A mock signer, with an optional handler that replaces signing.
    struct One {
        MockSigner signer;
        std::function<std::optional<net::Reply>(const net::ServerRequest&)> instead;
        int health_status{200};
        std::size_t asked{0};  // signing requests received
        std::optional<net::HttpServer> server{};

        explicit One(const MockSignerOptions& options) : signer{options} {}
    };
    std::deque<One> signers;
    WorkerPool workers{0};
    std::unique_ptr<RemoteSignerPool> pool;
    TaskGroup background{io.get_executor()};
    RemoteSignerPoolOptions options;
    std::vector<std::pair<std::string, SignerOutcome>> outcomes;
    SignedChain chain{beacon::testing::chain_spec(), beacon::testing::chain_genesis(),
                      std::make_shared<ethereum::TypeTable>(beacon::testing::chain_spec())};

    RemoteSignerPoolTest() { options.due_now = net::kLong; }  // tolerates a busy machine
    ~RemoteSignerPoolTest() override {
        cancel(background);
        pool.reset();
        for (One& one : signers) {
            if (one.server) run(one.server->stop(clock.steady()));
        }
    }

    One& add(std::uint64_t first, std::uint64_t count) {
        One& one = signers.emplace_back(keys_from(first, count));
        auto handler = [&one](const net::ServerRequest& request) {
            const bool sign = request.message.method == "POST";
            if (sign) ++one.asked;
            std::optional<net::Reply> other;
            if (request.path == "/healthcheck") other = net::make_response(one.health_status, "text/plain", "");
            if (sign && one.instead) other = one.instead(request);
            return give(other ? std::move(*other) : net::Reply{one.signer.handle(request)});
        };
        one.server.emplace(io.get_executor(), clock, net::HttpServerOptions{}, handler);
        EXPECT_TRUE(one.server->listen("127.0.0.1", 0).has_value());
        return one;
    }
    void open() {
        create();
        EXPECT_TRUE(run(pool->begin(true, clock.steady() + net::kLong)).has_value());
    }
    void create() {
        RemoteSignerPool::Signers list;
        for (One& one : signers) {
            net::HttpClientOptions limits;
            limits.response_bytes_max = 1U << 20U;
            const std::string url = "http://somebody:topsecret@127.0.0.1:" + std::to_string(one.server->port());
            list.push_back(std::make_shared<RemoteSigner>(
                clock, net::make_http_client(io.get_executor(), clock, limits), SignerAddress{url},
                [this](const std::string& name, SignerOutcome outcome, Duration) { outcomes.emplace_back(name, outcome); }));
        }
        options.chain = [this] { return std::optional{chain}; };
        pool = std::make_unique<RemoteSignerPool>(clock, workers, std::move(list), options);
    }

    [[nodiscard]] Domain domain(DomainType type) const {
        return ethereum::domain_at(chain.spec, chain.genesis.validators_root, type, Epoch{2});
    }
    [[nodiscard]] Message randao() const {
        const Epoch epoch{2};
        return {MessageKind::kRandaoReveal, ethereum::ssz::hash_tree_root(epoch), domain(ethereum::kDomainRandao),
                ethereum::ssz::serialize(epoch)};
    }
    [[nodiscard]] signing::Approval attestation(std::vector<PublicKey> keys, std::uint8_t block = 1) const {
        ethereum::AttestationData data;
        data.slot = Slot{70};
        data.target.epoch = Epoch{2};
        data.beacon_block_root.bytes[0] = block;
        const Domain attester_domain = domain(ethereum::kDomainBeaconAttester);
        signing::Approval approval =
            protection::TestApprovals::make(ethereum::attestation_signing_root(data, attester_domain), std::move(keys));
        approval.show({data, attester_domain});
        return approval;
    }
    // Verifies every returned signature and returns their number.
    static std::size_t right(const Result<std::vector<SignedKey>>& made, const Root& root) {
        if (!made) return 0;
        for (const SignedKey& one : made.value()) EXPECT_TRUE(ethereum::bls_verify(one.key, root, one.signature));
        return made.value().size();
    }
    std::size_t reveal(std::vector<PublicKey> keys) {
        const Message message = randao();
        const auto made = run(pool->sign(message, std::move(keys), Urgency::kBlock));
        why = made ? "" : made.error().message;
        return right(made, ethereum::compute_signing_root(message.object_root, message.domain));
    }
    std::string why;  // error of the last reveal()
};

TEST_F(RemoteSignerPoolTest, MayBeEmpty_AcceptsAnEmptyListButNotASignerThatIsDown) {
    options.may_be_empty = true;
    One& one = add(0, 0);
    open();
    create();
    run(one.server->stop(clock.steady()));
    EXPECT_FALSE(run(pool->begin(true, clock.steady() + std::chrono::milliseconds{100})).has_value());
}

TEST_F(RemoteSignerPoolTest, SignsWithEveryKeyOfEverySigner) {
    add(0, 20);
    add(15, 10);
    open();
    ASSERT_THAT(pool->keys(), SizeIs(25));
    EXPECT_EQ(reveal(pool->keys()), 25U);
    const signing::Approval approval = attestation(pool->keys());
    EXPECT_EQ(right(run(pool->sign_approved(approval)), approval.signing_root()), 25U);
    EXPECT_GE(signers[0].signer.counts["ATTESTATION 200"] + signers[1].signer.counts["ATTESTATION 200"], 25U);
    EXPECT_THAT(pool->by_place(pool->keys()), SizeIs(3)) << "the first signer's keys, the second's, and the shared ones";
}

TEST_F(RemoteSignerPoolTest, NothingSlashableWithoutAnApproval) {
    add(0, 1);
    open();
    for (const DomainType type : {ethereum::kDomainBeaconProposer, ethereum::kDomainBeaconAttester}) {
        Message message = randao();
        message.domain = domain(type);
        EXPECT_EQ(run(pool->sign(message, pool->keys(), Urgency::kBlock)).error().code, ErrorCode::kRefused);
    }
    EXPECT_EQ(signers[0].asked, 0U);
}

TEST_F(RemoteSignerPoolTest, ApprovalWithoutObjectIsRejected) {
    add(0, 1);
    open();
    const auto made = run(pool->sign_approved(protection::TestApprovals::make(Root{{1}}, pool->keys())));
    EXPECT_EQ(made.error().code, ErrorCode::kInvalidArgument);
    EXPECT_EQ(signers[0].asked, 0U);
}

TEST_F(RemoteSignerPoolTest, BadResponseFallsBackToNextSigner) {
    add(0, 2);
    add(0, 2);
    const auto respond_with = [this](int status, const std::string& type, const std::string& body) {
        signers[0].instead = [=](const net::ServerRequest&) { return net::Reply{net::make_response(status, type, body)}; };
    };
    const std::string foreign = to_hex(ethereum::bls_sign(ethereum::interop_secret(77), ethereum::HashedMessage{Root{}}));
    const std::vector<std::function<void()>> faults{
        [&] { respond_with(200, "text/html", "<html>It works!</html>"); },
        [&] { respond_with(200, "application/json", "{\"error\":\"no\"}"); },
        [&] { respond_with(200, "application/json", "{\"signature\":\"" + foreign + "\"}"); },
        [&] { respond_with(200, "text/plain", to_hex(Signature{})); },
        [&] { respond_with(404, "text/plain", "no such key"); },
        [&] { respond_with(500, "text/plain", "database"); },
        [&] { signers[0].instead = [](const net::ServerRequest&) { return net::Reply{net::DropConnection{}}; }; },
        [&] {
            signers[0].instead = [](const net::ServerRequest&) {
                return net::Reply{net::StreamResponse{net::make_response(200, "text/plain", ""), write_for_ever}};
            };
        },
    };
    for (std::size_t i = 0; i < faults.size(); ++i) {
        open();  // reopen, because a signer that has failed is tried last
        faults[i]();
        signers[0].asked = 0;
        EXPECT_EQ(reveal(pool->keys()), 2U) << "fault " << i;
        EXPECT_GT(signers[0].asked, 0U) << "fault " << i;
    }
}

TEST_F(RemoteSignerPoolTest, FailedRequestIsRepeatedOnce) {
    add(0, 2);
    open();
    signers[0].instead = [this](const net::ServerRequest&) -> std::optional<net::Reply> {
        if (signers[0].asked > 5) return std::nullopt;
        return net::Reply{net::make_response(500, "text/plain", "database")};
    };
    EXPECT_EQ(reveal(pool->keys()), 0U);
    EXPECT_EQ(reveal(pool->keys()), 2U);
    EXPECT_EQ(signers[0].asked, 7U);
}

TEST_F(RemoteSignerPoolTest, InvalidSignatureIsNeverReturned) {
    add(0, 2);
    open();
    // The signer returns a signature of the right message, but by the other key.
    signers[0].instead = [this](const net::ServerRequest& request) {
        net::ServerRequest other = request;
        const std::vector<PublicKey> keys = signers[0].signer.keys();
        const bool first = request.path.ends_with(to_hex(keys[0]));
        other.path = "/api/v1/eth2/sign/" + to_hex(keys[first ? 1 : 0]);
        return net::Reply{signers[0].signer.handle(other)};
    };
    EXPECT_EQ(reveal(pool->keys()), 0U);
    EXPECT_THAT(why, HasSubstr("invalid signature for this key"));
    EXPECT_EQ(outcomes.back().second, SignerOutcome::kWrong);
}

TEST_F(RemoteSignerPoolTest, RefusalPreventsFallback) {
    add(0, 1);
    add(0, 1);
    open();
    EXPECT_EQ(right(run(pool->sign_approved(attestation(pool->keys()))), attestation({}).signing_root()), 1U);
    const auto made = run(pool->sign_approved(attestation(pool->keys(), 2)));
    ASSERT_FALSE(made.has_value());
    EXPECT_EQ(made.error().code, ErrorCode::kRefused);
    EXPECT_THAT(made.error().message, HasSubstr("slashing protection"));
    EXPECT_EQ(signers[0].asked, 2U);
    EXPECT_EQ(signers[1].asked, 0U);
}

TEST_F(RemoteSignerPoolTest, ClosedPortAffectsOnlyThatSignersKeys) {
    add(0, 3);
    add(2, 3);
    open();
    run(signers[0].server->stop(clock.steady()));
    signers[0].server.reset();
    EXPECT_EQ(reveal(pool->keys()), 3U);
    EXPECT_EQ(reveal({signers[0].signer.keys()[0], signers[0].signer.keys()[1], signers[0].signer.keys()[2]}), 1U);
    signers.pop_front();
}

TEST_F(RemoteSignerPoolTest, UnresponsiveSignerFallsBackToNext) {
    add(0, 1);
    add(0, 1);
    options.due_now = 4s;
    open();
    signers[0].instead = [this](const net::ServerRequest&) {
        auto silence = [this](net::StreamWriter&) { return sleep_for(clock, net::kLong); };
        return net::Reply{net::StreamResponse{net::make_response(200, "text/plain", ""), silence}};
    };
    EXPECT_EQ(reveal(pool->keys()), 1U);
}

TEST_F(RemoteSignerPoolTest, NamedAndExcludedKeys) {
    add(0, 3);
    const std::vector<PublicKey> all = signers[0].signer.keys();
    options.named = {all[0], all[1]};
    options.excluded = {all[1]};
    open();
    EXPECT_THAT(pool->keys(), ElementsAre(all[0]));
    EXPECT_THAT(pool->listed_and_excluded(), ElementsAre(all[1]));
    EXPECT_EQ(run(pool->sign(randao(), {all[1]}, Urgency::kBlock)).error().code, ErrorCode::kNotFound);
    EXPECT_EQ(run(pool->sign(randao(), {all[2]}, Urgency::kBlock)).error().code, ErrorCode::kNotFound);
    EXPECT_EQ(signers[0].asked, 0U);
}

TEST_F(RemoteSignerPoolTest, StatesShowNoSecret) {
    add(0, 2);
    open();
    run(signers[0].server->stop(clock.steady()));
    EXPECT_EQ(reveal(pool->keys()), 0U);
    const RemoteSignerState state = pool->states().at(0);
    EXPECT_EQ(state.keys, 2U);
    for (const std::string& text : {state.name, state.detail, why}) {
        EXPECT_THAT(text, HasSubstr(text == state.detail ? "refused" : "127.0.0.1"));
        EXPECT_THAT(text, ::testing::Not(HasSubstr("topsecret")));
    }
    signers[0].server.reset();
}

struct SignerMonitoringTest : RemoteSignerPoolTest {
    SignerMonitoringTest() {
        options.may_probe = [](const PublicKey&) { return true; };
        options.ahead = options.health_timeout = net::kLong;
        options.health_interval = 10ms;
    }
    static auto fail_with(int status) {
        return [status](const net::ServerRequest&) { return net::Reply{net::make_error(status, "broken")}; };
    }
    static auto fail_attestations_with(int status) {
        return [status](const net::ServerRequest& request) -> std::optional<net::Reply> {
            if (!request.message.body.contains("\"ATTESTATION\"")) return std::nullopt;
            return net::Reply{net::make_error(status, "database")};
        };
    }
    std::size_t lost_after_examining() {
        run(pool->examine());
        return pool->out_of_reach().size();
    }
};

TEST_F(SignerMonitoringTest, FailingHealthPage_IsOnlyAWarning) {
    One& one = add(0, 4);
    one.health_status = 503;
    one.signer.unlisted = 1;
    open();
    one.signer.unlisted = 0;
    EXPECT_EQ(lost_after_examining(), 0U);
    EXPECT_THAT(pool->keys(), SizeIs(4)) << "its list is still read";
    EXPECT_TRUE(pool->states().at(0).well);
    EXPECT_TRUE(pool->has_health_warning());
    one.health_status = 403;
    EXPECT_EQ(lost_after_examining(), 0U);
    EXPECT_FALSE(pool->has_health_warning()) << "a proxy hides the page";
}

TEST_F(SignerMonitoringTest, ListsButDoesNotSign_IsNoticedWithoutADuty) {
    One& one = add(0, 4);
    add(3, 2);
    one.instead = fail_with(500);
    open();
    pool->follow(background);
    EXPECT_TRUE(run_until([&] { return pool->out_of_reach().size() == 3; }));
    EXPECT_THAT(pool->states().at(0).detail, HasSubstr("test signature failed: status 500"));
    one.instead = nullptr;
    EXPECT_TRUE(run_until([&] { return pool->out_of_reach().empty(); }));
    EXPECT_TRUE(run_until([&] { return one.signer.counts.contains("AGGREGATE_AND_PROOF_V2 200"); }));
    turn_for(100ms);
    EXPECT_THAT(one.signer.counts, ElementsAre(::testing::Pair("AGGREGATE_AND_PROOF_V2 200", ::testing::Gt(0)),
                                               ::testing::Pair("AGGREGATION_SLOT 200", 1)))
        << "once per epoch";
}

TEST_F(SignerMonitoringTest, InvalidTestSignature_MakesTheSignerUnusable) {
    add(0, 2).instead = [](const net::ServerRequest&) {
        return net::Reply{net::make_response(200, "text/plain", "0x" + std::string(192, 'a'))};
    };
    open();
    EXPECT_EQ(lost_after_examining(), 2U);
}

TEST_F(SignerMonitoringTest, OneBrokenKey_LeavesTheSignerUsable) {
    One& one = add(0, 3);
    open();
    one.instead = [broken = to_hex(pool->keys().front())](const net::ServerRequest& request) -> std::optional<net::Reply> {
        if (request.path.ends_with(broken)) return net::Reply{net::make_error(500, "broken")};
        return std::nullopt;
    };
    EXPECT_EQ(lost_after_examining(), 0U);
    EXPECT_EQ(one.signer.counts.at("AGGREGATION_SLOT 200"), 1U);
}

TEST_F(SignerMonitoringTest, OutdatedSigner_IsAWarningAndStillSignsAttestations) {
    One& one = add(0, 2);
    open();
    one.instead = [](const net::ServerRequest& request) -> std::optional<net::Reply> {
        if (!request.message.body.contains("\"version\"")) return std::nullopt;
        return net::Reply{net::make_error(400, "Bad Request")};
    };
    EXPECT_EQ(lost_after_examining(), 0U);
    EXPECT_TRUE(pool->has_health_warning());
    EXPECT_THAT(pool->states().at(0).detail, HasSubstr("it rejects messages of fork"));
    one.instead = nullptr;
    EXPECT_EQ(lost_after_examining(), 0U);
    EXPECT_FALSE(pool->has_health_warning());
}

TEST_F(SignerMonitoringTest, HostThatIsNotAllowed_NamesTheFlag) {
    One& one = add(0, 2);
    open();
    one.instead = [](const net::ServerRequest&) { return net::Reply{net::make_error(403, "Host not authorized.")}; };
    EXPECT_EQ(lost_after_examining(), 2U);
    EXPECT_THAT(pool->states().at(0).detail, HasSubstr("--http-host-allowlist"));
}

TEST_F(SignerMonitoringTest, DeletedKeys_AreNotUsedForProbes) {
    const One& one = add(0, 2);
    options.may_probe = [](const PublicKey&) { return false; };
    open();
    EXPECT_EQ(lost_after_examining(), 0U);
    EXPECT_EQ(one.asked, 0U);
}

TEST_F(SignerMonitoringTest, SlashingDatabaseDown_UnusableUntilTheFailedRequestSucceeds) {
    One& one = add(0, 2);
    open();
    one.instead = fail_attestations_with(500);
    EXPECT_FALSE(run(pool->sign_approved(attestation(pool->keys()))).has_value());
    EXPECT_EQ(lost_after_examining(), 2U);
    EXPECT_THAT(pool->states().at(0).detail, HasSubstr("it signs no blocks or attestations"));
    one.instead = nullptr;
    EXPECT_EQ(lost_after_examining(), 0U);
    EXPECT_EQ(lost_after_examining(), 0U);
    EXPECT_EQ(one.signer.counts.at("ATTESTATION 200"), 1U);
}

TEST_F(SignerMonitoringTest, UnusableSigner_StillGetsAttestations) {
    One& one = add(0, 2);
    open();
    one.instead = fail_attestations_with(500);
    EXPECT_FALSE(run(pool->sign_approved(attestation(pool->keys()))).has_value());
    EXPECT_EQ(lost_after_examining(), 2U);
    one.instead = nullptr;
    EXPECT_TRUE(run(pool->sign_approved(attestation(pool->keys()))).has_value());
}

TEST_F(SignerMonitoringTest, FailedBlock_IsForgottenAfterABlock_ButNotAfterAnAttestation) {
    RemoteSigner signer{clock, nullptr, {"http://signer.invalid"}, {}};
    const auto report = [&signer](bool is_block, const Result<Signature>& result) {
        signer.on_approved_result({PublicKey{}, std::make_shared<const std::string>(), is_block}, result);
    };
    const Result<Signature> timeout = failure(ErrorCode::kTimeout, "no response in time");
    report(true, timeout);
    report(false, timeout);
    report(false, Signature{});
    EXPECT_TRUE(signer.failed_request().value_or(RemoteSigner::ApprovedRequest{}).is_block);
    report(true, Signature{});
    EXPECT_FALSE(signer.failed_request().has_value());
}

TEST_F(SignerMonitoringTest, FailedRequestOfADeletedKey_IsNotRepeated) {
    One& one = add(0, 2);
    std::optional<PublicKey> deleted;
    options.may_probe = [&deleted](const PublicKey& key) { return key != deleted; };
    open();
    one.instead = fail_attestations_with(500);
    EXPECT_FALSE(run(pool->sign_approved(attestation({pool->keys().front()}))).has_value());
    one.instead = nullptr;
    deleted = pool->keys().front();
    EXPECT_EQ(lost_after_examining(), 0U);
    EXPECT_FALSE(one.signer.counts.contains("ATTESTATION 200"));
}

TEST_F(SignerMonitoringTest, FailedRequestOfAHaltedKey_IsNotRepeated) {
    One& one = add(0, 2);
    options.is_suspended = [](const PublicKey&) { return true; };
    open();
    one.instead = fail_attestations_with(500);
    EXPECT_FALSE(run(pool->sign_approved(attestation({pool->keys().front()}))).has_value());
    one.instead = nullptr;
    EXPECT_EQ(lost_after_examining(), 0U);
    EXPECT_FALSE(one.signer.counts.contains("ATTESTATION 200"));
}

TEST_F(SignerMonitoringTest, FailedRequestOfABrokenKey_LeavesTheSignerUsable) {
    One& one = add(0, 3);
    open();
    one.instead = [broken = to_hex(pool->keys().front())](const net::ServerRequest& request) -> std::optional<net::Reply> {
        if (request.path.ends_with(broken)) return net::Reply{net::make_error(500, "broken")};
        return std::nullopt;
    };
    EXPECT_FALSE(run(pool->sign_approved(attestation({pool->keys().front()}))).has_value());
    EXPECT_EQ(lost_after_examining(), 0U);
}

TEST_F(SignerMonitoringTest, Refusal_IsReportedUntilTheNextSignature_AndNeverRepeated) {
    One& one = add(0, 2);
    open();
    one.instead = fail_attestations_with(412);
    EXPECT_FALSE(run(pool->sign_approved(attestation(pool->keys()))).has_value());
    one.instead = nullptr;
    EXPECT_EQ(lost_after_examining(), 0U);
    EXPECT_FALSE(one.signer.counts.contains("ATTESTATION 200"));
    EXPECT_TRUE(pool->has_refusal());
    EXPECT_TRUE(run(pool->sign_approved(attestation(pool->keys()))).has_value());
    EXPECT_FALSE(pool->has_refusal());
}

TEST_F(SignerMonitoringTest, NamedKeyThatTheSignerLacks_IsOutOfReach) {
    const PublicKey absent = ethereum::derive_public_key(ethereum::interop_secret(7));
    options.named = {add(0, 2).signer.keys().front(), absent};
    open();
    run(pool->examine());
    EXPECT_THAT(pool->out_of_reach(), ElementsAre(absent));
}

TEST_F(SignerMonitoringTest, ActiveKeysThatVanish_AreReportedUntilTheyReturn) {
    One& one = add(0, 4);
    std::set<PublicKey> exited;
    options.is_active = [&exited](const PublicKey& key) { return !exited.contains(key); };
    const auto signer = std::make_shared<RemoteSigner>(clock, net::make_http_client(io.get_executor(), clock, {}),
                                                       SignerAddress{"http://127.0.0.1:" + std::to_string(one.server->port())},
                                                       RemoteSigner::ResponseHandler{});
    pool = std::make_unique<RemoteSignerPool>(clock, workers, RemoteSignerPool::Signers{signer}, options);
    ASSERT_EQ(lost_after_examining(), 0U);
    one.signer.unlisted = 2;
    ASSERT_EQ(lost_after_examining(), 2U);
    exited.insert(pool->out_of_reach().front());
    ASSERT_THAT(pool->out_of_reach(), SizeIs(1));
    EXPECT_THAT(pool->unlisted(), SizeIs(2));
    // The lists of two epochs.
    for (int i = 0; i < 2; ++i) ASSERT_TRUE(run(signer->list_keys(clock.steady() + net::kLong)).has_value());
    EXPECT_EQ(lost_after_examining(), 0U);
    EXPECT_THAT(pool->keys(), SizeIs(2));
    one.signer.unlisted = 0;
    run(pool->examine());
    EXPECT_THAT(pool->keys(), SizeIs(4));
    EXPECT_THAT(pool->unlisted(), IsEmpty());
}

// The keys are added at run time, each with its own signer.
TEST_F(RemoteSignerPoolTest, AddedSigners_KeysAreAddedAndRemoved) {
    add(0, 2);
    add(2, 2);
    options.only_named = true;
    options.chain = [this] { return std::optional{chain}; };
    AddedSigners added{[this](const std::string& url) {
        RemoteSignerPool::Signers list{std::make_shared<RemoteSigner>(
            clock, net::make_http_client(io.get_executor(), clock, {}), SignerAddress{url}, RemoteSigner::ResponseHandler{})};
        return std::make_unique<RemoteSignerPool>(clock, workers, std::move(list), options);
    }};
    const auto url_of = [this](std::size_t i) { return "http://127.0.0.1:" + std::to_string(signers[i].server->port()); };
    const PublicKey first = ethereum::derive_public_key(ethereum::interop_secret(0));
    const PublicKey second = ethereum::derive_public_key(ethereum::interop_secret(2));
    added.use({{first, url_of(0)}, {second, url_of(1)}});
    EXPECT_THAT(added.by_place({first, second}), SizeIs(2));
    const signing::Approval approval = attestation({first, second});
    EXPECT_EQ(right(run(added.sign_approved(approval)), approval.signing_root()), 2U);
    added.use({{second, url_of(1)}});
    EXPECT_THAT(added.keys(), ElementsAre(second)) << "only the added keys, not all listed ones";
    EXPECT_EQ(right(run(added.sign_approved(approval)), approval.signing_root()), 1U);
    EXPECT_FALSE(run(added.sign(randao(), {first}, Urgency::kBlock)));
}

}  // namespace
}  // namespace holdfast::signing
