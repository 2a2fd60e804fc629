// A protector's status page: the content of GET /v1/status, its instances and peers, and its problems with remedies. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "protector/peers.hpp"
#include "shared/page/page.hpp"
#include "shared/protection/messages.hpp"
#include "shared/protection/witness.hpp"

namespace holdfast::protector {

struct ProtectorView {
    protection::StatusAnswer status;
    std::vector<protection::Heard> instances;  // most recent heartbeat first
    std::vector<PeerSeen> peers;
    std::size_t quorum{0};
    WallTime now;
};

[[nodiscard]] page::Content protector_page(const ProtectorView& view);
// The page shown until there is a database, for example during a rejoin.
[[nodiscard]] page::Content starting_page(std::string_view node, std::string_view detail);

}  // namespace holdfast::protector
