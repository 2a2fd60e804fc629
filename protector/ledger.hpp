// The protector's memory: the latest records of all validators, each under a small number. Decides batches and says what
// changed, as the text of one journal row; replays such rows. No disk, no thread: the store's writer owns it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "protector/journal.hpp"
#include "protector/recovery/connected_clients.hpp"
#include "shared/base/result.hpp"
#include "shared/protection/adoption.hpp"
#include "shared/protection/generation.hpp"
#include "shared/protection/key_index.hpp"
#include "shared/protection/position.hpp"
#include "shared/protection/rejoin.hpp"
#include "shared/protection/verdict.hpp"

namespace holdfast::protector {

// Who asks, and when: what fence and verdicts look at.
struct Asker {
    std::uint64_t generation{0};
    std::string instance;
    protection::ChainTime latest;  // Continuity::latest(): nothing later is approved
    WallTime wall;
    protection::Bound bound{};               // the protector's loss bound, which may not be stored yet
    std::optional<protection::Mode> mode{};  // of the cluster in which it asks; nothing: the ledger's
    protection::Bound new_key_bound{};       // from when the client loaded the keys
    protection::Bound restart_bound{};       // as `bound`
    Slot live_slot{};
};

struct AttestationBatch {
    std::vector<PublicKey> keys;
    std::vector<protection::AttestationMark> marks;  // one for each key, or one for all
    std::shared_ptr<const ethereum::AttestationData> data;
    Asker asker;
};

struct BlockBatch {
    std::vector<PublicKey> keys;
    std::vector<protection::BlockMark> marks;  // one for each key, or one for all
    Asker asker;
};

struct AcquireCommand {
    std::uint64_t generation{0};
    std::string holder;
    WallTime when;
    std::optional<protection::Mode> mode{};  // as above
};

struct HaltCommand {
    std::vector<PublicKey> keys;
    bool halt{true};            // false: lift it
    protection::Bound bound{};  // for the keys whose halt is lifted
};

struct EnrolCommand {
    std::vector<PublicKey> keys;
};

// Merges upwards (protection/rejoin.hpp). All of it, in one commit. From a file, or what another member knows.
struct ImportCommand {
    std::vector<protection::MemberRecords::Entry> entries;
    bool enrol{true};                    // from a file: all of them
    protection::Tenure tenure{};         // taken over if it is higher than the one in force
    protection::Bound bound{};           // for each of the keys, unless this installation is signing with it
    std::vector<PublicKey> returning{};  // of `entries`: those that have left it lately, whatever their records say
    ConnectedClients::Snapshot connected{};
};

// How far peers have been seen: written with the next commit that has anything else to write, never alone.
struct SeenCommand {
    std::string node;
    protection::Position position;
};

// From now on nothing at or below is voted.
struct FloorCommand {
    protection::Floor floor;
    bool may_lower{false};
    protection::Bound bound{};  // the protector's loss bound
    protection::Bound restart_bound{};
};

// Enough peers' records have been merged. Their restart bound replaces `replaced`, unless that has changed meanwhile.
struct ConfirmCommand {
    protection::Bound replaced;
    protection::Bound restart_bound;
};

// The operator states that no record of these keys is missing beyond `limit`; without a limit, none at all.
struct CompleteCommand {
    std::vector<PublicKey> keys;
    bool all{false};
    protection::Bound limit{};
};

using Command = std::variant<AttestationBatch, BlockBatch, AcquireCommand, HaltCommand, EnrolCommand, ImportCommand,
                             SeenCommand, FloorCommand, ConfirmCommand, CompleteCommand>;

// What came of a command, when it is on disk.
struct Applied {
    std::vector<protection::Verdict> verdicts;  // of batches, in order; all kRefused for one reason if the fence says so
    bool promised{false};                       // of acquire
    std::uint64_t changed{0};                   // validators, of halt, enrol, import and complete
    protection::Tenure tenure;                  // in force afterwards
    protection::Position position;              // after the commit; filled in by the store
    protection::Bound lockout{};  // of attestations: a bound of the protector that refuses a source which the records allow
};

// Of the whole cluster; no part of the data.
struct LedgerSettings {
    protection::Mode mode{protection::Mode::kFenced};
    bool refuse_unknown{false};
};

struct Validator {
    PublicKey key;
    protection::ValidatorRecord record;
};

class Ledger {
public:
    explicit Ledger(LedgerSettings settings = {}) : settings_{settings} {}

    // What changed is changed here and appended to `row`: it counts only once that is on disk. Nothing is appended when
    // nothing changed. A key's second message in a batch is decided after its first.
    Applied apply(const Command& command, std::string& row);

    // The verdicts of preview_attestation() on the first mark, whatever the generation.
    [[nodiscard]] Applied preview(const AttestationBatch& batch) const;
    // A new member's memory: everything of `plan`, as journal text.
    void rejoin(const protection::RejoinPlan& plan, std::string& row);

    // Takes over a row of the table of latest records. Rows come with ids 0, 1, 2 ...; kMalformed otherwise, or for a known
    // key.
    Result<void> load(ValidatorId id, Validator validator);
    // Takes over a journal row; what is already newer here stays. kMalformed if it is none.
    Result<void> replay(std::string_view row);

    // Beside the validators; kept in the table of singular facts when the journal is folded.
    struct Facts {
        protection::Tenure tenure;
        protection::Floor floor;
        std::uint64_t incarnation{1};
        protection::SeenPositions seen;
        protection::Bound bound{};  // of loss
        protection::Bound restart_bound{};
    };
    [[nodiscard]] const Facts& facts() const { return facts_; }
    void load(Facts facts) { facts_ = std::move(facts); }

    // Validators whose last attestation is for `target`, by message.
    [[nodiscard]] std::vector<protection::RecordGroup> records_for(Epoch target, bool with_earlier = false) const;
    [[nodiscard]] const std::vector<Validator>& validators() const { return validators_; }
    // Nothing if that key has no record.
    [[nodiscard]] const Validator* find(const PublicKey& key) const;
    // Do both remember the same? What was seen of others may lag behind on a disk, and doesn't count.
    friend bool operator==(const Ledger& a, const Ledger& b);
    // Ids changed since the last call, ascending.
    [[nodiscard]] std::vector<ValidatorId> take_changed();

private:
    LedgerSettings settings_;
    Facts facts_;
    std::vector<Validator> validators_;
    protection::KeyIndex ids_;
    std::vector<ValidatorId> changed_;  // each once
    std::vector<bool> is_changed_;

    // Not on disk yet.
    std::map<std::string, protection::Position> seen_to_write_;

    // KeyIndex::kNone if it has no number yet.
    [[nodiscard]] ValidatorId known_id(const PublicKey& key) const;
    ValidatorId id_of(const PublicKey& key);
    void add(Validator validator);
    void note_changed(ValidatorId id);
    void prefetch(std::span<const PublicKey> keys) const;

    Applied apply_one(const AttestationBatch& batch, std::string& row);
    Applied apply_one(const BlockBatch& batch, std::string& row);
    Applied apply_one(const AcquireCommand& command, std::string& row);
    Applied apply_one(const HaltCommand& command, std::string& row);
    Applied apply_one(const EnrolCommand& command, std::string& row);
    Applied apply_one(const ImportCommand& command, std::string& row);
    Applied apply_one(const SeenCommand& command, std::string& row);
    Applied apply_one(const FloorCommand& command, std::string& row);
    Applied apply_one(const ConfirmCommand& command, std::string& row);
    Applied apply_one(const CompleteCommand& command, std::string& row);
    template <class Mark, class BatchOf>
    Applied apply_batch(const BatchOf& batch, std::string& row);
    template <class Mark, class BatchOf>
    std::vector<protection::Verdict> decide_all(const BatchOf& batch, std::string& row);
    [[nodiscard]] protection::VotingTerms terms_for(const Asker& asker) const;
    [[nodiscard]] protection::Bound find_lockout(const AttestationBatch& batch) const;
    // Their numbers; those that have it already are left out.
    journal::Ids change_flag(const std::vector<PublicKey>& keys, bool protection::ValidatorRecord::*flag, bool value,
                             std::string& row);
    void raise_bounds(journal::Ids ids, const protection::Bound& bound, std::string& row);
    void bound_imported(journal::Ids ids, const ImportCommand& command, std::string& row);
    void set_bounds(journal::Ids ids, const protection::Bound& bound, std::string& row);
    void set_own_bounds(protection::Bound loss, protection::Bound restart, std::string& row);
    void hold(protection::Tenure tenure, std::string& row);
    void append_new_validators(std::size_t from, std::string& row) const;

    // Replay: false if it doesn't fit what came before.
    template <class Change>
    bool change_each(const journal::Ids& ids, Change change);
    bool take(const journal::NewValidators& group);
    bool take(const journal::Votes& group);
    bool take(const journal::Blocks& group);
    bool take(const journal::Halts& group);
    bool take(const journal::Enrolments& group);
    bool take(const journal::Records& group);
    bool take(const protection::Tenure& tenure);
    bool take(const journal::Seen& group);
    bool take(const journal::Begun& group);
    bool take(const journal::Bounds& group);
    bool take(const journal::OwnBound& group);
};

}  // namespace holdfast::protector
