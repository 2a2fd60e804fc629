#include "simulator/consensus_client.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>

#include "shared/base/types.hpp"
#include "simulator/replies.hpp"

namespace holdfast::sim {
namespace {

struct KnownClient {
    Client client;
    std::string_view name;
    Release newest;  // the newest release that the quirk table covers
    // Format of node/version, with {} for the release. The commit hashes are fictitious.
    const char* version;
};

// Sources of the formats: sigp/lighthouse 2e0eb6d common/lighthouse_version/src/lib.rs; OffchainLabs/prysm c40b59a
// beacon-chain/rpc/eth/node/handlers.go; Consensys/teku 90ed09b VersionProvider.java; status-im/nimbus-eth2 f54a036
// beacon_chain/version.nim; ChainSafe/lodestar 6de0736 packages/beacon-node/src/api/impl/node/index.ts; grandinetech/grandine
// bc5c0db grandine_version/src/lib.rs.
constexpr KnownClient kKnownClients[] = {
    {Client::kLighthouse, "lighthouse", {8, 2, 0}, "Lighthouse/v{}-51a5b0d/x86_64-linux"},
    {Client::kPrysm, "prysm", {7, 1, 6}, "Prysm/v{}-51a5b0d (linux amd64)"},
    {Client::kTeku, "teku", {26, 8, 0}, "teku/v{}/linux-x86_64/-eclipseadoptium-openjdk64bitservervm-java-21"},
    {Client::kNimbus, "nimbus", {26, 6, 2}, "Nimbus/v{}-51a5b0-stateofus"},
    {Client::kLodestar, "lodestar", {1, 44, 0}, "Lodestar/v{}/51a5b0d"},
    {Client::kGrandine, "grandine", {2, 0, 0}, "Grandine/{}-51a5b0d1/x86_64-linux"}};

const KnownClient* known(Client client) {
    const auto* const found = std::ranges::find(kKnownClients, client, &KnownClient::client);
    return found == std::end(kKnownClients) ? nullptr : found;
}

std::string text_of(const Release& release) { return fmt::format("{}.{}.{}", release.major, release.minor, release.patch); }

Result<Release> parse_release(const std::string& text) {
    if (text == "next") return kNextRelease;
    std::uint32_t numbers[3] = {};
    const std::vector<std::string> parts = split(text, '.');
    bool good = !parts.empty() && parts.size() <= std::size(numbers);
    for (std::size_t i = 0; good && i < parts.size(); ++i) {
        const auto number = parse_decimal(parts[i]);
        good = number && number.value() < 10'000;
        if (good) numbers[i] = static_cast<std::uint32_t>(number.value());
    }
    if (good) return Release{numbers[0], numbers[1], numbers[2]};
    return failure(ErrorCode::kInvalidArgument, "invalid client version '" + text + "'; expected a version such as 25.9.0");
}

}  // namespace

Result<Build> parse_build(std::string_view text) {
    const std::size_t slash = text.find('/');
    const std::string_view name = text.substr(0, slash);
    const auto* const found = std::ranges::find(kKnownClients, name, &KnownClient::name);
    if (found == std::end(kKnownClients)) {
        std::string names;
        for (const KnownClient& one : kKnownClients) names += (names.empty() ? "" : ", ") + std::string{one.name};
        return failure(ErrorCode::kInvalidArgument,
                       fmt::format("unknown consensus client '{}'; choose one of {}", name, names));
    }
    if (slash == std::string_view::npos) return Build{found->client, found->newest};
    HOLDFAST_TRY(const Release release, parse_release(std::string{text.substr(slash + 1)}));
    return Build{found->client, release};
}

Result<std::vector<Build>> parse_builds(std::string_view text) {
    std::vector<Build> builds;
    for (const std::string& one : split(std::string{text}, ',')) {
        HOLDFAST_TRY(const Build build, parse_build(one));
        builds.push_back(build);
    }
    return builds;
}

std::string to_string(const Build& build) {
    const KnownClient* const client = known(build.client);
    if (client == nullptr) return {};
    return std::string{client->name} + "/" + (build.release == kNextRelease ? "next" : text_of(build.release));
}

std::string version_text(const Build& build) {
    const KnownClient* const client = known(build.client);
    if (client == nullptr) return "holdfast-sim/0.1";
    // Prysm omits the commit before 7.1.4.
    if (build.client == Client::kPrysm && build.release < Release{7, 1, 4})
        return "Prysm/v" + text_of(build.release) + " (linux amd64)";
    const Release release = build.release == kNextRelease ? Release{client->newest.major + 1, 0, 0} : build.release;
    return fmt::format(fmt::runtime(client->version), text_of(release));
}

}  // namespace holdfast::sim
