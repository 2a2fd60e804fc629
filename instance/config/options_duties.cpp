#include "instance/config/options.hpp"

#include "shared/ethereum/unsafe_address.hpp"

namespace holdfast::instance {

namespace {

constexpr std::uint64_t kHistoryMax = 3650;
constexpr std::uint64_t kGasLimitMax = ~std::uint64_t{0} >> 1U;

}  // namespace

void add_duties(OptionSet& options, Settings& settings) {
    options.text({.name = "fee-recipient",
                  .value = "ADDRESS",
                  .help = "fee recipient for keys without their own setting, as 0x and 40 hexadecimal digits",
                  .standard = "none"},
                 settings.fee_recipient);
    options.text(
        {.name = "fee-recipient-file",
         .value = "SOURCE",
         .help =
             "file or URL with an address that overrides --fee-recipient, such as Rocket Pool's rp-fee-recipient.txt; changes "
             "apply without a restart",
         .standard = "none"},
        settings.fee_recipient_file);
    options.toggle({.name = "strict-fee-recipient-check",
                    .help = "miss a proposal rather than sign a block that pays another fee recipient"},
                   settings.strict_fee_recipient);
    options.toggle({.name = ethereum::kAllowUnsafeAddressOption,
                    .help = "accept a well-known test account or a burn address as a fee recipient, and report no problem"},
                   settings.allow_unsafe_address);
    options.text({.name = "graffiti",
                  .value = "TEXT",
                  .help = "graffiti for proposed blocks, at most 32 bytes",
                  .standard = "none",
                  .may_be_empty = true},
                 settings.graffiti);
    options.number({.name = "gas-limit",
                    .value = "GAS",
                    .help = "gas limit sent to builders and, from Gloas on, published to the network",
                    .standard = "the chain's schedule, or 60000000; 17000000 on Gnosis and Chiado"},
                   settings.gas_limit, {1, kGasLimitMax});
    options.choice(
        {.name = "gas-limit-source",
         .help = "schedule or configured: which gas limit applies where a configured one differs from the chain's schedule",
         .standard = "undecided; a difference is reported"},
        settings.gas_limit_source,
        {{"schedule", duties::GasLimitSource::kSchedule}, {"configured", duties::GasLimitSource::kConfigured}});
    options.text(
        {.name = "proposer-settings",
         .value = "SOURCE",
         .help = "file or URL with per-key fee recipients, gas limits, graffiti and builders, as TOML or as a Teku, Prysm "
                 "or Lodestar proposer configuration; changes apply without a restart",
         .standard = "none"},
        settings.proposer_settings);
    options.toggle({.name = "builder", .help = "accept builders' blocks; until the Gloas fork, these come from MEV-Boost"},
                   settings.builder);
    options.number({.name = "builder-boost-factor",
                    .value = "PERCENT",
                    .help = "weight of a builder's bid when it is compared with a locally built block"},
                   settings.builder_boost_factor, {});
    options.list(
        {.name = "builder-urls",
         .value = "URL,URL",
         .help = "builders that the beacon nodes query for bids from Gloas on; `none` uses only the bids of the p2p network",
         .standard = "not set"},
        settings.builder_urls);
    options.number({.name = "builder-min-bid", .value = "GWEI", .help = "minimum builder bid to accept, from Gloas on"},
                   settings.builder_min_bid, {});
    options.list({.name = "proposal-nodes",
                  .value = "URL,URL",
                  .help = "subset of --beacon-nodes to request blocks from",
                  .standard = "all"},
                 settings.proposal_nodes);
    options.duration({.name = "block-cutoff",
                      .help = "time into the slot until which slower beacon nodes may still deliver a better block",
                      .standard = "a sixth of the slot"},
                     settings.block_cutoff, std::chrono::milliseconds{100}, std::chrono::seconds{4});
    options.choice({.name = "doppelganger-detection",
                    .help = "on or off: sign with a key only after ruling out that another client uses it"},
                   settings.doppelganger_detection, {{"on", true}, {"off", false}});
    options.choice({.name = "doppelganger-after-gap",
                    .help = "check or wait: after more than two epochs without signing, check the recent blocks for another "
                            "client, or wait two more epochs"},
                   settings.doppelganger_checks_gaps, {{"check", true}, {"wait", false}});
    options.choice({.name = "chain-split-hold",
                    .help = "on or off: in a pair, sign no new source checkpoint if the chain lost stake where the other "
                            "instance stopped following it"},
                   settings.chain_split_hold, {{"on", true}, {"off", false}});
    options.toggle({.name = "require-history",
                    .help = "refuse to sign for an active validator whose slashing-protection data is missing or outdated"},
                   settings.require_history);
    options.toggle({.name = "new-validators",
                    .help = "with --require-history, declare that keys without slashing-protection data have never signed; "
                            "verified against the chain"},
                   settings.new_validators);
    options.number({.name = "last-signed-epoch",
                    .value = "EPOCH",
                    .help = "with --require-history, replace lost slashing-protection data by declaring that no key has signed "
                            "after this recent epoch",
                    .standard = "none"},
                   settings.last_signed_epoch, {0, Settings::kEpochMax});
    options.toggle(
        {.name = "distributed",
         .help = "run behind distributed validator middleware (Charon): --beacon-nodes names the middleware, and the keys "
                 "are key shares"},
        settings.distributed);
    options.text({.name = "dv-node-dir",
                  .value = "DIR",
                  .help = "run as the DV cluster node defined by this directory (see `holdfast distributed create`)",
                  .standard = "none"},
                 settings.cluster_node);
    options.former_name("cluster-node", "dv-node-dir");
    options.text({.name = "clients-listen",
                  .value = "ADDRESS:PORT",
                  .help = "with --dv-node-dir, loopback address of the validator API for third-party validator clients that "
                          "hold this node's key shares, such as 127.0.0.1:3600",
                  .standard = "none; this instance signs"},
                 settings.clients_listen);
    options.list({.name = "stakewise-relayer",
                  .value = "URL,URL",
                  .help = "StakeWise relayers for which this node signs a vault's deposits and exits with its key shares",
                  .standard = "none"},
                 settings.stakewise_relayers);
    options.text({.name = "stakewise-relayer-ca",
                  .value = "FILE",
                  .help = "CA certificate to trust for --stakewise-relayer",
                  .standard = "the system's trust store"},
                 settings.stakewise_relayer_ca);
    options.text({.name = "stakewise-lock",
                  .value = "FILE",
                  .help = "cluster-lock.json of the DV cluster, which identifies the StakeWise vault's validators",
                  .standard = "next to the keystore directory"},
                 settings.stakewise_lock);
    options.choice(
        {.name = "on-slashing",
         .help = "halt-validator or halt-all: whether a slashing stops only the slashed validator or all validators"},
        settings.on_slashing,
        {{"halt-validator", validator::OnSlashing::kHaltValidator}, {"halt-all", validator::OnSlashing::kHaltAll}});
    options.text({.name = "data-dir",
                  .value = "DIR",
                  .help = "directory for persistent state: upcoming duties, Keymanager API keys and earnings",
                  .standard = "none"},
                 settings.data_dir);
    options.number({.name = "earnings-days",
                    .value = "DAYS",
                    .help = "record the validators' income in --data-dir for `holdfast report`, and keep it for this many days",
                    .standard = "not recorded",
                    .alias_of = "history"},
                   settings.history, {1, kHistoryMax});
    // Setup has stored this name. In a file that has both, it wins.
    options.number({.name = "history", .value = "DAYS", .help = "former name of --earnings-days", .hidden = true},
                   settings.history, {1, kHistoryMax});
}

}  // namespace holdfast::instance
