// Asks this instance's beacon nodes about its own evidence and the other instance's, applies the rule in evidence.hpp, and
// stores the result. Slashing detection and doppelganger detection report evidence here, and act on its status. I/O thread
// only.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/base/state_files.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/validator/safety/chain_scan.hpp"
#include "shared/validator/safety/evidence_messages.hpp"

namespace holdfast::validator {

[[nodiscard]] bool is_slashed(const beacon::Validator& validator);
[[nodiscard]] Claim claim_of(const PublicKey& key, const Sighting& sighting);

struct EvidenceOptions {
    StateDirectory data_dir{};  // empty: a restart forgets evidence and denials
    bool has_peer{false};       // another instance may deny evidence
};

class EvidenceWatch {
public:
    // Called after each change, with the evidence that has just become proof.
    using Listener = std::function<void(const std::vector<Evidence>& proven)>;
    static constexpr const char* kFileName = "instance-evidence.json";

    // Reads the file, and blocks on the disk for that. The references must outlive the object.
    EvidenceWatch(Clock& clock, beacon::BeaconNodes& nodes, const EvidenceOptions& options);

    void subscribe(Listener listener) { listeners_.push_back(std::move(listener)); }
    // These take effect at the next settle(). `node` is empty if it is not known which node showed the claim.
    void report(Claim claim, std::optional<std::size_t> node, bool against_all = false);
    void forget_slashing(const PublicKey& key) { book_.forget_slashing(key); }
    void settle(Duration elapsed = {});

    // Runs until cancelled. `requests` gets the tasks that query the nodes.
    Task<void> run(TaskGroup& requests);

    // Whether there are claims for the other instance to check.
    [[nodiscard]] bool has_claims() const;
    [[nodiscard]] EvidenceMessage message_for_peer() const;
    void on_peer(const EvidenceMessage& message);

    [[nodiscard]] const EvidenceBook& book() const { return book_; }

private:
    struct NodeSchedule {
        bool busy{false};
        SteadyTime due{};
    };

    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    EvidenceOptions options_;
    StateFile file_;
    EvidenceBook book_;
    ChainScanner scanner_;
    std::vector<Listener> listeners_;
    std::vector<std::string> node_ids_;  // by index
    std::map<std::size_t, NodeSchedule> schedules_;
    std::map<Claim, NodeReports> peer_claims_;  // with our nodes' reports
    SteadyTime peer_heard_{};
    std::size_t peer_nodes_{0};
    Notifier changed_;

    [[nodiscard]] Duration slot() const { return nodes_.spec().slot_duration(); }
    [[nodiscard]] std::string node_id(std::size_t node);
    void ask_again_now();
    [[nodiscard]] std::vector<Claim> claims_for(std::size_t node, bool slashings);
    void record(const Claim& claim, std::size_t node, bool shows);
    Task<void> ask(std::size_t node);
    Task<void> check_slashings(std::size_t node, std::vector<Claim> claims);
    Task<bool> has_head(std::size_t node, Claim claim);
    Task<void> name_head(std::size_t node);
    Task<void> check_messages(std::size_t node);
};

}  // namespace holdfast::validator
