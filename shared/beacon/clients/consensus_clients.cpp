#include "shared/beacon/clients/consensus_clients.hpp"

#include <algorithm>
#include <array>
#include <cctype>

#include "shared/beacon/clients/unsupported_route.hpp"

namespace holdfast::beacon {

namespace {

struct ClientEntry {
    ConsensusClient client;
    std::string_view word;  // lower-case substring of the version
    std::string_view name;
};
constexpr std::array kClients{
    ClientEntry{ConsensusClient::kLighthouse, "lighthouse", "Lighthouse"},
    ClientEntry{ConsensusClient::kTeku, "teku", "Teku"},
    ClientEntry{ConsensusClient::kPrysm, "prysm", "Prysm"},
    ClientEntry{ConsensusClient::kNimbus, "nimbus", "Nimbus"},
    ClientEntry{ConsensusClient::kLodestar, "lodestar", "Lodestar"},
    ClientEntry{ConsensusClient::kGrandine, "grandine", "Grandine"},
    ClientEntry{ConsensusClient::kCaplin, "caplin", "Caplin"},
    ClientEntry{ConsensusClient::kCaplin, "erigon", "Caplin"},
};

// Flags that enable features which are off by default.
struct FlagEntry {
    ConsensusClient client;
    Ability ability;
    std::string_view flags;
};
constexpr std::array kFlags{
    FlagEntry{ConsensusClient::kTeku, Ability::kLiveness, "--beacon-liveness-tracking-enabled"},
    FlagEntry{ConsensusClient::kGrandine, Ability::kLiveness, "--track-liveness"},
    FlagEntry{ConsensusClient::kLighthouse, Ability::kBuilders, "--builder URL"},
    FlagEntry{ConsensusClient::kTeku, Ability::kBuilders, "--builder-endpoint=URL"},
    FlagEntry{ConsensusClient::kPrysm, Ability::kBuilders, "--http-mev-relay=URL"},
    FlagEntry{ConsensusClient::kNimbus, Ability::kBuilders, "--payload-builder=true --payload-builder-url=URL"},
    FlagEntry{ConsensusClient::kLodestar, Ability::kBuilders, "--builder --builder.urls URL"},
    FlagEntry{ConsensusClient::kGrandine, Ability::kBuilders, "--builder-url URL"},
    FlagEntry{ConsensusClient::kCaplin, Ability::kBuilders, "--caplin.mev-relay-url=URL"},
};

}  // namespace

ConsensusClient identify_client(std::string_view version) {
    // The version number and the platform follow the first slash.
    std::string word{version.substr(0, version.find('/'))};
    std::ranges::transform(word, word.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    const auto* found = std::ranges::find_if(kClients, [&word](const ClientEntry& entry) { return word.contains(entry.word); });
    return found == kClients.end() ? ConsensusClient::kUnknown : found->client;
}

std::string_view to_string(ConsensusClient client) {
    const auto* found = std::ranges::find(kClients, client, &ClientEntry::client);
    return found == kClients.end() ? "beacon node" : found->name;
}

std::string_view to_string(Ability ability) {
    switch (ability) {
        case Ability::kAttesterDuties: return "attester duties";
        case Ability::kProposerDuties: return "proposer duties";
        case Ability::kSyncDuties: return "sync committee duties";
        case Ability::kAttestationData: return "attestation data";
        case Ability::kBlocks: return "block production";
        case Ability::kEvents: return "events";
        case Ability::kBlockHeaders: return "block headers";
        case Ability::kLiveness: return "liveness";
        case Ability::kBuilders: return "builders";
        case Ability::kPayloadDuties: return "payload timeliness duties";
        case Ability::kPreferences: return "proposer preferences";
    }
    return "";
}

std::string remedy(std::string_view version, Ability lacks, const Error& error) {
    const ConsensusClient client = identify_client(version);
    const std::string name{to_string(client)};
    if (lacks == Ability::kBlockHeaders) return {};  // every client has the route
    if (is_unsupported_route(error))
        return "this version does not support it; update the " +
               (client == ConsensusClient::kUnknown ? "node" : name + " node");
    const auto* found =
        std::ranges::find_if(kFlags, [&](const FlagEntry& entry) { return entry.client == client && entry.ability == lacks; });
    if (found != kFlags.end()) return "start " + name + " with " + std::string{found->flags};
    if (client == ConsensusClient::kUnknown && lacks == Ability::kLiveness) return "enable liveness tracking on the node";
    return {};
}

}  // namespace holdfast::beacon
