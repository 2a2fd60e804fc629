// Goal: signatures from third-party validator clients are accepted even before the DV cluster reaches consensus, but only for
// the agreed message. Method: the shares of a dealt cluster and client-like requests, in virtual time.
#include "distributed/validator_api/client_api.hpp"

#include "shared/beacon/messages/proposers.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "tests/distributed/dealt.hpp"
#include "tests/distributed/test_transport.hpp"
#include "tests/shared/duties/committee_fixture.hpp"

namespace holdfast::validator_api {
namespace {

using namespace std::chrono_literals;
using signing::SignedKey;

constexpr std::uint64_t kSlot = 5;
constexpr std::size_t kNode = 1;
constexpr std::size_t kValidators = 2;

class ClientApiTest : public duties::CommitteeFixture {
protected:
    distributed::DealtCluster cluster = distributed::deal(4, 3, kValidators);
    distributed::ShareKeys keys{cluster.lock, kNode};
    SeededRandom random{1};
    WorkerPool workers{0};
    distributed::TestNetwork network{4, clock, random};
    distributed::Consensus consensus_{clock, network.transport(kNode), {4, kNode, 12s}};
    RegistrationsByKey registrations;
    std::unique_ptr<DelegatingSigner> delegating_signer;
    std::unique_ptr<ClientApi> api;
    std::optional<net::HttpResponse> response;
    std::optional<std::vector<SignedKey>> made;

    // Starts one second into the slot.
    void begin() {
        connect_nodes();
        std::vector<PublicKey> shares;
        for (const auto& validator : cluster.lock.validators) shares.push_back(validator.public_shares[kNode]);
        delegating_signer = std::make_unique<DelegatingSigner>(clock, workers, random, std::move(shares), 12s);
        auto indices = [this] {
            std::unordered_map<PublicKey, ValidatorIndex> all;
            for (std::size_t i = 0; i < kValidators; ++i) all.emplace(cluster.lock.validators[i].key, ValidatorIndex{i});
            return all;
        };
        api = std::make_unique<ClientApi>(ClientApiDependencies{.executor = io.get_executor(),
                                                                .clock = clock,
                                                                .client_signer = *delegating_signer,
                                                                .group_signer = door,
                                                                .keys = keys,
                                                                .consensus = consensus_,
                                                                .nodes = *nodes,
                                                                .upstreams = {},
                                                                .validators = std::move(indices),
                                                                .registrations = registrations});
        go_to(kSlot, 1s);
    }
    // The message that all sync committee members sign.
    [[nodiscard]] signing::Message message(const Root& head) const {
        const Epoch epoch = nodes->spec().epoch_of(Slot{kSlot});
        signing::Message what;
        what.kind = signing::MessageKind::kSyncCommitteeMessage;
        what.object_root = head;
        what.domain =
            ethereum::domain_at(nodes->spec(), nodes->genesis().validators_root, ethereum::kDomainSyncCommittee, epoch);
        what.slot = Slot{kSlot};
        return what;
    }
    // Signs and submits it, as a client does.
    void send_messages(const Root& head) {
        const signing::Message wanted = message(head);
        const ethereum::HashedMessage signed_root{ethereum::compute_signing_root(wanted.object_root, wanted.domain)};
        Json::Value body{Json::arrayValue};
        for (std::size_t i = 0; i < kValidators; ++i) {
            Json::Value one;
            one["slot"] = std::to_string(kSlot);
            one["beacon_block_root"] = to_hex(head);
            one["validator_index"] = std::to_string(i);
            one["signature"] = to_hex(ethereum::bls_sign(cluster.nodes[kNode].shares[i].view(), signed_root));
            body.append(one);
        }
        net::ServerRequest request;
        request.message.method = "POST";
        request.message.url = request.path = "/eth/v1/beacon/pool/sync_committees";
        request.message.body = body.toStyledString();
        spawn(ask(std::move(request)));
        time.advance(100ms);
    }
    // With an invalid signature, which is checked last.
    std::string send_preferences(const Address& recipient) {
        net::ServerRequest request;
        request.message.method = "POST";
        request.message.url = request.path = "/eth/v1/validator/proposer_preferences";
        request.message.body = beacon::encode_preferences({{{Root{}, Slot{kSlot + 1}, ValidatorIndex{0}, recipient, 1}, {}}});
        spawn(ask(std::move(request)));
        time.advance(100ms);
        return response ? response->body : "no response";
    }
    // Requests signatures, as the engine does once the cluster has agreed on the head.
    void want(const Root& head) {
        spawn(sign(message(head)));
        time.advance(100ms);
    }

private:
    Task<void> ask(net::ServerRequest request) {
        net::Reply reply = co_await api->handle(std::move(request));
        response = std::get<net::HttpResponse>(std::move(reply));
    }
    Task<void> sign(signing::Message what) {
        auto signatures =
            co_await delegating_signer->sign(std::move(what), delegating_signer->keys(), signing::Urgency::kAttestation);
        made = signatures ? std::move(signatures).value() : std::vector<SignedKey>{};
    }
};

// Some clients sign immediately when a head event arrives.
TEST_F(ClientApiTest, SyncMessagesBeforeConsensus_AcceptedAfterIt) {
    begin();
    send_messages(duties::root_of(7));
    time.advance(2s);
    EXPECT_FALSE(response) << response->body;
    want(duties::root_of(7));
    ASSERT_TRUE(response);
    EXPECT_EQ(response->status, 200) << response->body;
    ASSERT_TRUE(made);
    EXPECT_EQ(made->size(), kValidators);
}

TEST_F(ClientApiTest, Preferences_AreCheckedAgainstTheCurrentRegistration) {
    const PublicKey key = cluster.lock.validators[0].key;
    registrations[key].message = {Address{{1}}, 1, 1, key};
    begin();
    registrations[key].message.fee_recipient = Address{{2}};
    EXPECT_THAT(send_preferences(Address{{1}}), testing::HasSubstr("the cluster uses fee recipient " + to_hex(Address{{2}})));
    EXPECT_THAT(send_preferences(Address{{2}}), testing::HasSubstr("not a valid signature by this node's key share"));
}

TEST_F(ClientApiTest, SyncMessagesForAnotherHead_Rejected) {
    begin();
    send_messages(duties::root_of(8));
    want(duties::root_of(7));
    ASSERT_TRUE(response);
    EXPECT_EQ(response->status, 400);
    EXPECT_THAT(response->body, testing::HasSubstr("2 of 2 are not valid signatures"));
    time.advance(12s);
    ASSERT_TRUE(made);
    EXPECT_TRUE(made->empty());
}

TEST_F(ClientApiTest, UnrequestedSyncMessages_RejectedWithinTheSlot) {
    begin();
    send_messages(duties::root_of(7));
    go_to(kSlot, 11s);
    ASSERT_TRUE(response);
    EXPECT_EQ(response->status, 400);
}

}  // namespace
}  // namespace holdfast::validator_api
