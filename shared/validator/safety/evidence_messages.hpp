// Evidence as JSON: between the instances of a pair, and in the data directory. Unknown fields are ignored.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/validator/safety/evidence.hpp"

namespace holdfast::validator {

// The request and the response of POST /v1/evidence.
struct EvidenceMessage {
    std::size_t nodes{0};                    // how many beacon nodes the sender has
    std::vector<Claim> claims{};             // for the recipient's nodes to check
    std::map<Claim, NodeReports> reports{};  // what the sender's nodes say about the recipient's claims
};

[[nodiscard]] std::string render_evidence_message(const EvidenceMessage& message);
[[nodiscard]] Result<EvidenceMessage> parse_evidence_message(std::string_view text);

// Leaves out proven evidence, which has become a halt. `clock` converts the end of each stop.
[[nodiscard]] std::string render_evidence_file(const EvidenceBook& book, const Clock& clock);
[[nodiscard]] Result<std::vector<Evidence>> parse_evidence_file(std::string_view text, const Clock& clock);

}  // namespace holdfast::validator
