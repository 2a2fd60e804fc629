// Whether a message on the chain was signed by this installation, judged by the protectors' records. Every message is recorded
// at a quorum before it is signed, so any quorum that is read afterwards has it, or a later one of the same key. What
// too many intact protectors lack was therefore never signed, whatever another one says. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <unordered_map>
#include <vector>

#include "shared/protection/record_source.hpp"

namespace holdfast::validator {

enum class Signer : std::uint8_t {
    kUs,
    kUnknown,  // a later or imported record has replaced it, so there is no evidence
    kOther,
};

class SignatureRecords {
public:
    // `spare_protectors`: as RecordSource has it. No genuine record has a target after `latest`.
    SignatureRecords(const std::vector<protection::RecordedAttestations>& responses, std::size_t spare_protectors,
                     Epoch latest);

    // `data`: the attestation's data, SSZ-encoded. kOther is only meaningful if the records were read for all targets from
    // `target` on.
    [[nodiscard]] Signer signer_of(const PublicKey& key, Epoch target, std::span<const std::uint8_t> data) const;
    // The latest target for which an instance of this installation asked for approval. Imported records do not count.
    [[nodiscard]] std::optional<Epoch> latest_own(const PublicKey& key) const;
    [[nodiscard]] std::optional<Slot> latest_own_slot(const PublicKey& key) const;
    // How many protectors have that attestation.
    [[nodiscard]] std::size_t holders_of_latest_own(const PublicKey& key) const;
    // The target of the key's newest record at any protector, if that record was imported. Two conflicting records that a
    // protector has merged look the same, so an imported record yields to an own one of its target that more protectors have.
    [[nodiscard]] std::optional<Epoch> raised_by_import(const PublicKey& key) const;
    // Of any key.
    [[nodiscard]] std::optional<Slot> latest_own_slot() const { return latest_own_slot_; }
    [[nodiscard]] Epoch highest_target() const { return highest_target_; }
    // Whether `quorum` of the protectors are sure to have lost no record of that epoch.
    [[nodiscard]] bool complete(Epoch target, std::size_t quorum) const;

private:
    struct Message {
        Epoch target;
        std::vector<std::uint8_t> data;  // empty if imported
        Slot slot;
        Root signing_root;
    };

    struct Entry {
        std::uint32_t message{0};  // index into messages_
        std::uint16_t protector{0};
        bool is_refuted{false};  // too many protectors have nothing as recent
    };
    using Entries = std::vector<Entry>;

    std::size_t spare_protectors_;
    std::vector<Message> messages_;
    std::unordered_map<PublicKey, Entries> by_key_;
    std::vector<Epoch> floors_;
    std::optional<Slot> latest_own_slot_;
    Epoch highest_target_;

    [[nodiscard]] std::size_t index_of(const protection::RecordGroup& group);
    [[nodiscard]] std::vector<const Message*> unrefuted(const PublicKey& key) const;
    // Whether too many protectors with complete records of `target` have no entry for which `counts` is true.
    template <class Predicate>
    [[nodiscard]] bool too_many_lack(const Entries& entries, Epoch target, Predicate counts) const;
};

// `latest`: the key's latest block at each protector of a quorum.
[[nodiscard]] Signer signer_of_block(const std::vector<std::optional<protection::BlockMark>>& latest,
                                     const protection::BlockMark& block, std::size_t spare_protectors);

}  // namespace holdfast::validator
