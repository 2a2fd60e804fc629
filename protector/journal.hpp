// The journal: what the ledger changes, as it stands on the disk until it is folded into the table of latest records. A row is
// a sequence of groups; journal.cpp has for each how it is written and, below, how it is read.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "shared/protection/generation.hpp"
#include "shared/protection/octets.hpp"
#include "shared/protection/position.hpp"
#include "shared/protection/verdict.hpp"

namespace holdfast::protector {

using ValidatorId = std::uint32_t;

namespace journal {

using Ids = std::vector<ValidatorId>;

// Seen for the first time; their numbers begin with `first`.
struct NewValidators {
    ValidatorId first{0};
    std::vector<PublicKey> keys;
};
// One message of many validators: those of a slot share a group, so that 3,000 decisions are 12 kB.
struct Votes {
    protection::AttestationMark mark;
    std::shared_ptr<const ethereum::AttestationData> data;
    Ids ids;
};
struct Blocks {
    protection::BlockMark mark;
    Ids ids;
};
struct Halts {
    bool halted{true};  // false: lifted
    Ids ids;
};
struct Enrolments {
    Ids ids;
};
// Imported, or taken over at a rejoin.
struct Records {
    struct One {
        ValidatorId id{0};
        protection::ValidatorRecord record;
    };
    std::vector<One> all;
};
// How far another member was seen.
struct Seen {
    std::string node;
    protection::Position position;
};
// From a rejoin on, or after a doubt about this memory.
struct Begun {
    protection::Floor floor;
    std::uint64_t incarnation{1};
};

// Replaces the bounds of these validators.
struct Bounds {
    protection::Bound bound;
    Ids ids;
};
// Replaces the protector's loss bound, or its restart bound.
struct OwnBound {
    protection::Bound bound;
    bool restart{false};
};

// A Tenure: the generation in force from now on.
using Group =
    std::variant<NewValidators, Votes, Blocks, Halts, Enrolments, Records, protection::Tenure, Seen, Begun, Bounds, OwnBound>;

void append(std::string& row, const Group& group);
// Nothing if what follows is no group; the reader has failed then, or is at a kind that this version doesn't know.
[[nodiscard]] std::optional<Group> read(protection::OctetReader& row);

}  // namespace journal
}  // namespace holdfast::protector
