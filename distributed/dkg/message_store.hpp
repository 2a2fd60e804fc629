// All DKG messages that a node holds, including its own. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "distributed/dkg/dkg_message.hpp"

namespace holdfast::distributed {

class DkgMessageStore {
public:
    // `authors`: the ENR public keys of the plan's nodes.
    DkgMessageStore(const Root& plan, std::vector<ethereum::Secp256k1PublicKey> authors)
        : plan_{plan}, authors_{std::move(authors)} {}

    // Returns whether the message is new; kMalformed or kRefused unless an author signed it for this plan. Two different
    // messages of one kind and author are both kept as proof of equivocation; further ones are ignored.
    Result<bool> take(std::string message);

    // The body of the author's first message of this kind, if one is stored.
    [[nodiscard]] std::optional<std::string_view> find(std::size_t author, CeremonyKind kind) const;
    [[nodiscard]] std::optional<Root> content_of(std::size_t author, CeremonyKind kind) const;
    // A node that signed two different messages of one kind.
    [[nodiscard]] std::optional<std::size_t> equivocator() const { return equivocator_; }

    // The ids of all messages, sorted.
    [[nodiscard]] std::vector<DkgMessageId> ids() const;
    // Messages that a peer with these ids lacks, as many as fit into one packet.
    [[nodiscard]] std::vector<std::string> missing_in(std::span<const DkgMessageId> ids) const;

private:
    struct Entry {
        Root content;
        std::string bytes;
    };
    using MessageKey = std::pair<std::uint16_t, CeremonyKind>;
    Root plan_;
    std::vector<ethereum::Secp256k1PublicKey> authors_;
    std::map<MessageKey, std::vector<Entry>> stored_messages_;  // one or two per author and kind
    std::optional<std::size_t> equivocator_;

    [[nodiscard]] const Entry* first(std::size_t author, CeremonyKind kind) const;
};

}  // namespace holdfast::distributed
