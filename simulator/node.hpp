// One simulated beacon node: a view on the chain, the faults it has been given, and the Beacon API on a port of its own.
// Shapes and errors are those of Prysm v7.1 (simulator/README.md lists the calls). Used on the I/O thread only.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "shared/base/notifier.hpp"
#include "shared/base/random.hpp"
#include "shared/net/http_server.hpp"
#include "simulator/chain.hpp"
#include "simulator/desk.hpp"
#include "simulator/event_hub.hpp"
#include "simulator/faults.hpp"
#include "simulator/fork_choice.hpp"
#include "simulator/fork_view.hpp"
#include "simulator/intake.hpp"
#include "simulator/quirks.hpp"

namespace holdfast::sim {

// What all nodes of a simulation share; everything outlives them.
struct World {
    Chain& chain;
    ChainTime time;
    Clock& clock;
    Random& random;
    Intake& intake;
    Desk& desk;
    const SignatureChecker& keys;
    Executor executor;
    std::string address;             // where all nodes listen
    std::uint64_t builder_every{0};  // every so many slots a builder offers a block; 0: never
};

class Node {
public:
    Node(World& world, std::size_t number);
    Node(const Node&) = delete;
    Node& operator=(const Node&) = delete;

    // Listens on the world's address; port 0 takes any free one, which the node then keeps over restarts.
    Result<void> open(std::uint16_t port);
    // Cuts all connections and closes the port.
    Task<void> close();
    [[nodiscard]] bool is_open() const { return server_ != nullptr; }
    [[nodiscard]] std::uint16_t port() const { return port_; }
    [[nodiscard]] std::string url() const { return "http://" + world_.address + ":" + std::to_string(port_); }

    // A block reaches the node by gossip.
    void receive(const Block& block);
    // The same from a validator client. If the block outweighs the head, it replaces it, and the events go out.
    void import_block(const Block& block);
    [[nodiscard]] bool can_extend(const Block& parent) const { return !head_is_stuck() && has_block(parent); }
    // An attestation with a valid signature reaches the node by gossip, unless a fault prevents that.
    void receive(const ethereum::SingleAttestation& attestation);
    // It has seen an attestation of the validator with this target.
    void set_live(std::uint64_t validator, Epoch epoch);
    // From now on it accepts only blocks of this branch, and switches to the branch's head.
    void follow(std::size_t branch);
    [[nodiscard]] std::size_t branch() const { return branch_; }
    // For so long it answers no request and imports no block; then it catches up with both.
    void stall(Duration length);
    // From Gloas on: the payload of a block has come.
    void receive_payload(const Block& block);
    void set_faults(const Faults& faults);
    // From now on it answers as this make and version.
    void set_build(const Build& build);
    // What a real node has in memory only: fee recipients, subscriptions, preferences, the attestations that it saw.
    void forget();
    [[nodiscard]] const Faults& faults() const { return faults_; }
    // What the node knows of the forks ahead: of all at first. It does not follow the chain beyond one that it does not know.
    void set_forks(const ForkView& forks);
    [[nodiscard]] const ForkView& forks() const { return forks_; }
    [[nodiscard]] const Block& head() const { return *head_; }
    [[nodiscard]] bool head_is_stuck() const { return faults_.stale_head || faults_.stuck; }
    [[nodiscard]] Json::Value status() const;

    // Somebody is slashed: the event, whether it is a proposer or an attester.
    void send_slashing_event(std::uint64_t validator, bool by_blocks);

    // An answer as the HTTP server would give it, faults included.
    Task<net::Reply> answer(net::ServerRequest request);

private:
    World& world_;
    std::size_t number_;
    std::uint16_t port_{0};
    std::unique_ptr<net::HttpServer> server_;
    const Block* head_;
    const Block* missed_{nullptr};  // the heaviest block that it could not import yet
    ImportedBlocks imported_;
    Faults faults_;
    Quirks manners_;
    ForkView forks_;
    Notifier faults_changed_;
    std::shared_ptr<EventHub> hub_;
    std::map<std::string, std::uint64_t> requests_;  // by path, ids left out
    std::uint64_t garbage_{0};
    std::optional<std::pair<Slot, ethereum::AttestationData>> frozen_;
    std::size_t branch_{0};
    SteadyTime stalled_until_{};
    SeededRandom latencies_;
    std::set<PublicKey> registered_;                 // with builders, through this node
    std::map<Epoch, std::set<std::uint64_t>> live_;  // the validators whose attestations it has seen, by target

    // Of a node that makes one block for a slot.
    struct Made {
        std::string path;
        bool ssz{false};
        net::HttpResponse response;
    };
    std::map<std::uint64_t, Epoch> told_;                  // when a validator's fee recipient was last told
    std::set<std::pair<Slot, std::uint64_t>> aggregated_;  // slots and committees subscribed to for an aggregator
    std::optional<Made> made_;
    std::uint64_t preferences_since_{0};  // those that were taken before have been forgotten

    // Where the node's make has an answer of its own; nothing for all that it answers like the others, of which the request may
    // be brought into their form.
    std::optional<net::HttpResponse> answer_of_make(net::ServerRequest& request);
    std::optional<net::HttpResponse> adapt(net::ServerRequest& request) const;
    std::optional<net::HttpResponse> post_of_make(const net::ServerRequest& request);
    std::optional<net::HttpResponse> duties_of_make(const net::ServerRequest& request);
    std::optional<net::HttpResponse> subscribe_of_make(const net::ServerRequest& request);
    net::HttpResponse one_block(const net::ServerRequest& request);
    // Gives an answer the form that it has at the node's make. `had_block`: it had one of the current slot before.
    void dress(const net::ServerRequest& request, net::HttpResponse& response, bool had_block) const;
    [[nodiscard]] std::optional<Address> prepared_payee(ValidatorIndex proposer) const;
    // Messages at a make that says which of them are wrong; nothing for all other calls.
    Task<std::optional<net::HttpResponse>> tell_failures(net::ServerRequest request);
    std::optional<net::HttpResponse> take_singly(const net::ServerRequest& request);
    [[nodiscard]] bool names_failures(const std::string& path) const;
    [[nodiscard]] std::vector<Desk::Judged> judge_attestations(const std::string& body);
    // Those that wait for a verdict or a sum; nothing for all other calls.
    Task<std::optional<net::HttpResponse>> route_slow(net::ServerRequest request);
    net::Reply route(const net::ServerRequest& request);
    std::optional<net::HttpResponse> route_get(const net::ServerRequest& request, const std::vector<std::string>& parts);
    std::optional<net::HttpResponse> route_post(const net::ServerRequest& request, const std::vector<std::string>& parts);
    std::optional<net::HttpResponse> route_beacon(const net::ServerRequest& request);
    std::optional<net::HttpResponse> route_config(const std::string& path);
    net::HttpResponse genesis() const;
    net::HttpResponse syncing() const;
    net::HttpResponse state(const net::ServerRequest& request, const std::string& id, const std::string& what);
    // Empty if the validator has none of the statuses.
    [[nodiscard]] std::string validator_entry(std::uint64_t index, const std::vector<std::string>& statuses) const;
    [[nodiscard]] net::HttpResponse validator(const std::string& id) const;
    [[nodiscard]] bool in_registry(std::uint64_t index) const;
    net::HttpResponse validators(const net::ServerRequest& request) const;
    // What is about voluntary exits.
    Task<net::HttpResponse> post_exit(net::ServerRequest request);
    [[nodiscard]] net::HttpResponse waiting_exits() const;
    [[nodiscard]] net::HttpResponse pending(const std::string& what) const;
    net::HttpResponse block_root(const std::string& id) const;
    net::HttpResponse header(const std::string& id) const;
    [[nodiscard]] static std::optional<net::HttpResponse> no_content_type(const net::ServerRequest& request);
    // The chain as this node takes it to be.
    [[nodiscard]] const ChainConfig& config() const { return forks_.config(); }
    [[nodiscard]] const ethereum::BlockTypes& types_at(Epoch epoch) const { return world_.desk.types().at(config(), epoch); }
    [[nodiscard]] bool follows(const Block& block) const { return forks_.follows(config().epoch_of(block.slot)); }
    void import_later(const Block& block);
    void catch_up();
    [[nodiscard]] bool serves_data_of(Slot slot, Slot current) const;
    [[nodiscard]] bool is_live(std::uint64_t validator, Epoch epoch) const;
    // False for a block of another branch, or one after a stuck head.
    [[nodiscard]] bool can_import(const Root& block) const;
    [[nodiscard]] bool loses_gossip(const ethereum::SingleAttestation& attestation) const;
    // Passes on those that the node accepts and does not lose.
    void gossip(std::vector<ethereum::SingleAttestation> attestations);
    [[nodiscard]] std::optional<net::HttpResponse> refusal(const net::ServerRequest& request) const;
    [[nodiscard]] Object with_false_attestation(const Block& block, const Object& signed_block) const;
    // Whether it can serve the block by its root.
    [[nodiscard]] bool has_block(const Block& block) const;
    // The value of a manner that applies to realistic nodes only; 0 for others.
    [[nodiscard]] std::uint64_t if_realistic(Quirk manner) const;
    [[nodiscard]] bool has_peers() const { return !faults_.no_peers && !faults_.disconnected; }
    [[nodiscard]] bool is_stalled() const;
    [[nodiscard]] bool is_syncing() const;
    [[nodiscard]] bool is_optimistic() const;
    [[nodiscard]] std::uint64_t sync_distance() const;
    [[nodiscard]] std::uint64_t latency_ms(const net::ServerRequest& request);
    [[nodiscard]] std::uint64_t builder_wait_ms() const;
    [[nodiscard]] bool asks_builder(Slot slot) const;
    [[nodiscard]] bool gets_builder_block(Slot slot) const;
    // A request that the node or, for a blinded block, the relay rejects for its size or its time.
    [[nodiscard]] std::optional<net::HttpResponse> over_limit(const net::ServerRequest& request) const;
    // Whether the chain never sees what is posted here.
    [[nodiscard]] bool loses_posts() const { return faults_.disconnected || discards_posts(); }
    [[nodiscard]] bool discards_posts() const { return faults_.drop_posts || !forks_.follows(current_epoch()); }
    [[nodiscard]] Epoch current_epoch() const;
    [[nodiscard]] Result<Epoch> epoch_up_to(const std::string& text, Epoch last) const;
    [[nodiscard]] Result<std::vector<std::uint64_t>> asked_validators(const std::string& body) const;
    net::HttpResponse attester_duties(const net::ServerRequest& request, const std::string& epoch);
    [[nodiscard]] ValidatorIndex proposer_at(const Block& branch, Slot slot) const;
    [[nodiscard]] net::HttpResponse proposer_duties(const std::string& epoch, bool v2) const;
    net::HttpResponse sync_duties(const net::ServerRequest& request, const std::string& epoch);
    net::HttpResponse attestation_data(const net::ServerRequest& request);
    net::HttpResponse post_attestations(const net::ServerRequest& request);
    net::HttpResponse garbage();
    // `wanted`: of builders, from Gloas on.
    net::HttpResponse produce_block(const net::ServerRequest& request, const std::string& slot, const BuilderConfig* wanted);
    struct BlockWish {
        Slot slot;
        Signature randao_reveal;
        Root graffiti;
        bool include_payload{false};  // from Gloas on
    };
    [[nodiscard]] static Result<BlockWish> read_wish(const net::ServerRequest& request, const std::string& slot, bool gloas);
    [[nodiscard]] Offer make_offer(const BlockWish& wish, bool blinded, const std::optional<Bid>& bid) const;
    [[nodiscard]] bool builders_bid(Slot slot) const;
    net::HttpResponse offer_block(const net::ServerRequest& request, const BlockWish& wish);
    net::HttpResponse offer_gloas_block(const net::ServerRequest& request, const BlockWish& wish, const BuilderConfig& wanted);
    Task<net::HttpResponse> produce_gloas_block(net::ServerRequest request);
    Task<net::HttpResponse> post_builder_preferences(net::ServerRequest request);
    [[nodiscard]] std::optional<net::HttpResponse> not_for_gloas(const net::ServerRequest& request) const;
    net::HttpResponse own_envelope(const net::ServerRequest& request, const std::string& slot, const std::string& root) const;
    // Of a payload that this node has made; null if there is none.
    [[nodiscard]] const Offer* own_offer(const Root& block) const;
    net::HttpResponse versioned(const net::ServerRequest& request, const Object& object, net::Headers headers) const;
    [[nodiscard]] Address payee_of(ValidatorIndex proposer, Slot slot) const;
    Task<net::HttpResponse> post_block(net::ServerRequest request, bool is_blinded);
    [[nodiscard]] Result<Object> read_block(const net::ServerRequest& request, const std::string& version,
                                            bool is_blinded) const;
    [[nodiscard]] static Result<Object> read_object(const net::ServerRequest& request, const ethereum::schema::TypePtr& type);
    net::HttpResponse block(const net::ServerRequest& request, const std::string& id, bool is_blinded) const;
    Task<net::HttpResponse> aggregate(net::ServerRequest request);
    net::HttpResponse post_aggregates(const net::ServerRequest& request);
    net::HttpResponse post_sync_messages(const net::ServerRequest& request);
    Task<net::HttpResponse> contribution(net::ServerRequest request);
    net::HttpResponse post_contributions(const net::ServerRequest& request);
    net::HttpResponse prepare_proposers(const net::ServerRequest& request);
    net::HttpResponse register_validators(const net::ServerRequest& request);
    Task<net::HttpResponse> post_envelope(net::ServerRequest request);
    net::HttpResponse ptc_duties(const net::ServerRequest& request, const std::string& epoch);
    net::HttpResponse payload_attestation_data(const net::ServerRequest& request);
    net::HttpResponse post_payload_attestations(const net::ServerRequest& request);
    net::HttpResponse post_preferences(const net::ServerRequest& request);
    static net::HttpResponse subscribe_sync(const net::ServerRequest& request);
    [[nodiscard]] net::HttpResponse liveness(const net::ServerRequest& request, const std::string& epoch) const;
    [[nodiscard]] net::HttpResponse attestation_rewards(const net::ServerRequest& request, const std::string& epoch) const;
    [[nodiscard]] net::HttpResponse block_reward(const std::string& id) const;
    [[nodiscard]] net::HttpResponse sync_rewards(const net::ServerRequest& request, const std::string& id) const;
    // The error for a rewards request that needs the state of `slot`, if the node does not have it.
    [[nodiscard]] std::optional<net::HttpResponse> missing_state(Slot slot, bool for_attestations) const;

    // The block that a name means: "head", "genesis", "finalized", "justified", a slot or a root; null if there is none.
    [[nodiscard]] const Block* block_of(const std::string& id) const;
    [[nodiscard]] ethereum::AttestationData data_for(Slot slot);
    [[nodiscard]] Root shown(const Root& root) const;
    [[nodiscard]] ethereum::Checkpoint shown(ethereum::Checkpoint checkpoint) const;
    [[nodiscard]] bool shows_payload(const Block& block) const;
    void send_head_event(const Block& block);
    void send_head_v2(const Block& block);
    void send_reorg_event(const Block& old_head, const Block& new_head);
    void publish(const std::string& topic, const std::string& data);
};

}  // namespace holdfast::sim
