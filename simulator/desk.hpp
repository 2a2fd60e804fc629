// Where all nodes hand in what validators do besides attesting: takes it to the books, has its signatures verified, and closes
// the books of each slot. Used on the I/O thread only.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "simulator/aggregate_book.hpp"
#include "simulator/builder_bids.hpp"
#include "simulator/claim_queue.hpp"
#include "simulator/ledger.hpp"
#include "simulator/payload_book.hpp"
#include "simulator/preparation_book.hpp"
#include "simulator/proposal_book.hpp"
#include "simulator/sync_book.hpp"

namespace holdfast::sim {

class Desk {
public:
    // What becomes of a proposed block: it is given to the chain and to the nodes, once; each further node that it is posted to
    // has it at once. False if its parent is not the head of its branch.
    using Propose = std::function<bool(std::size_t node, const Offer& offer, const Root& root)>;

    // The payload of a block has come in time.
    using Reveal = std::function<void(const Block& block)>;

    // Everything passed must outlive it.
    Desk(Chain& chain, Ledger& ledger, ChainTime time, Clock& clock, WorkerPool& pool, const SignatureChecker& keys,
         Propose propose, Reveal reveal);

    // What a node answers.
    struct Posted {
        int status{200};
        std::string message;
    };
    // A signed_block or signed_blinded_block of its fork, and the URL of the builder whose bid is in it. 202: sent on, but not
    // the chain's.
    Task<Posted> post_block(std::size_t node, Object signed_block, std::string builder_url);
    // `head` is that of the receiving node: its branch decides the committees.
    void submit_aggregates(std::vector<Object> signed_aggregates, const Block& head);
    void submit_sync_messages(std::vector<SyncMessage> messages);
    void submit_contributions(std::vector<Object> signed_contributions);
    struct SignedRegistration {
        ethereum::ValidatorRegistration message;
        Signature signature;
    };
    void submit_registrations(std::vector<SignedRegistration> registrations);

    // POST /eth/v1/beacon/pool/voluntary_exits.
    Task<Posted> post_exit(ethereum::SignedVoluntaryExit exit);
    [[nodiscard]] ExitPool& exits() { return exits_; }
    // What the chain knows of a validator after `head`.
    [[nodiscard]] ValidatorFacts facts(const Block& head, std::uint64_t validator) const {
        const auto slashed = slashed_.find(validator);
        const bool known = slashed != slashed_.end() && slashed->second <= head.slot;
        return head.state.exits->facts(validator, head.slot, known);
    }

    // From Gloas on: a signed_execution_payload_envelope.
    Task<Posted> post_envelope(Object signed_envelope);
    void submit_payload_attestations(std::vector<PayloadBook::Message> messages);
    struct SignedPreferences {
        ethereum::ProposerPreferences message;
        Signature signature;
    };
    void submit_preferences(std::vector<SignedPreferences> preferences, const Block& node_head);
    // What is left of `config` when builders have turned away what the proposer of `slot` hasn't signed as it should.
    Task<BuilderConfig> ask_builders(BuilderConfig config, Slot slot);
    // For each entry why its builder has turned it away, if it has.
    Task<std::vector<std::optional<std::string>>> submit_builder_preferences(
        std::vector<Result<BuilderPreferencesEntry>> entries);

    // For a node that tells at once what is wrong with messages: while it is wanted, each submit_...() leaves what there is to
    // say of each of its messages, those that came before included.
    struct Judged {
        std::optional<std::string> fault;  // seen without looking at signatures
        std::vector<Claim> claims;
    };
    void want_judged(bool wanted) { judging_ = wanted; }
    [[nodiscard]] std::vector<Judged> take_judged() { return std::exchange(judged_, {}); }

    // Verifies what was handed in; ends by cancellation.
    Task<void> run() { return claims_.run(); }
    // The books of `slot` are closed: what has not come has been missed.
    Task<void> close(Slot slot);

    // Who proposes in `slot`, on the branch of `head`; whether a client must do it for the block to be.
    [[nodiscard]] ValidatorIndex proposer(const Block& head, Slot slot) const;
    [[nodiscard]] bool proposed_by_client(const Block& head, Slot slot) const;
    // A block that nobody had to sign, and its root.
    struct Made {
        Root root;
        Inclusion inclusion;
        std::vector<ValidatorIndex> leaving;
    };
    [[nodiscard]] Made make_block(const Block& parent, Slot slot, std::size_t branch = 0);
    // A draft of what a block of `slot` on `parent` says; `inclusion` is set to what it includes.
    [[nodiscard]] BlockDraft draft(const Block& parent, Slot slot, Inclusion& inclusion, std::size_t branch = 0);
    // From Gloas on: the hash of the last execution block, with the payload of `parent` (full) or without it (empty).
    [[nodiscard]] Root execution_head(const Block& parent, bool full) const;
    [[nodiscard]] const Object* signed_block(const Root& root) const;

    [[nodiscard]] ProposalBook& proposals() { return proposals_; }
    [[nodiscard]] AggregateBook& aggregates() { return aggregates_; }
    [[nodiscard]] SyncBook& sync() { return sync_; }
    [[nodiscard]] PreparationBook& preparation() { return preparation_; }
    [[nodiscard]] PayloadBook& payloads() { return payloads_; }
    [[nodiscard]] ClaimQueue& claims() { return claims_; }
    [[nodiscard]] Ledger& ledger() { return ledger_; }
    [[nodiscard]] const Types& types() const { return types_; }
    [[nodiscard]] DutyScore& score() { return score_; }
    // The states from `slot` on have the validator as slashed.
    void slash(std::uint64_t validator, Slot slot) { slashed_.try_emplace(validator, slot); }

private:
    Chain& chain_;
    Ledger& ledger_;
    ChainTime time_;
    Clock& clock_;
    const SignatureChecker& keys_;
    Propose propose_;
    Reveal reveal_;
    Types types_;
    Domains domains_;
    ClaimQueue claims_;
    ProposalBook proposals_;
    AggregateBook aggregates_;
    SyncBook sync_;
    PreparationBook preparation_;
    PayloadBook payloads_;
    ExitPool exits_;
    DutyScore score_;
    std::map<std::uint64_t, Slot> slashed_;
    std::unordered_map<Root, Object> signed_blocks_;
    std::map<Slot, std::set<Leaf>> received_;  // digests of messages, by the slot in which they came
    bool judging_{false};
    std::vector<Judged> judged_;

    [[nodiscard]] Slot now() const { return time_.slot_at(clock_.now()); }
    [[nodiscard]] std::uint64_t ms_into(Slot slot) const;
    [[nodiscard]] std::vector<Claim> claims_of(const Object& signed_block) const;
    bool known(std::size_t node, Slot slot, const Root& root);
    [[nodiscard]] Posted take_block(std::size_t node, const Object& signed_block, const Root& root, bool names_builder);
    [[nodiscard]] Claim claim_of(const BuilderAddress& address, std::uint64_t proposer) const;
    // Whether who publishes a block says whose bid is in it, as the node did that made it; counted if not.
    bool names_builder(const Root& block, const std::string& url);
    void keep(const Root& root, const Object& block, const Signature& signature);
    // False for a message that has come before, byte for byte: by another node.
    [[nodiscard]] bool first_time(std::string_view kind, const Bytes& message);
    [[nodiscard]] bool gloas(Slot slot) const;
    [[nodiscard]] bool payload_in_time(Slot slot) const;
    void close_proposals(Slot slot);
    void close_payloads(Slot slot);
    Task<void> close_aggregates(Slot slot);
    Task<void> close_sync(Slot slot);
    void prune(Slot slot);
    void judge(const std::optional<std::string>& fault, const std::vector<Claim>& claims) {
        if (judging_) judged_.push_back({fault, claims});
    }
};

}  // namespace holdfast::sim
