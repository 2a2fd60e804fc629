#include "cli/distributed/cluster_terms.hpp"

#include "cli/chains.hpp"
#include "cli/new_address.hpp"
#include "cli/node_chain.hpp"
#include "distributed/lock/deposit_file.hpp"
#include "distributed/lock/lock_check.hpp"
#include "distributed/lock/networks.hpp"
#include "distributed/operations/registration_store.hpp"
#include "shared/base/output.hpp"
#include "shared/base/text.hpp"
#include "shared/ethereum/address.hpp"
#include "shared/ethereum/gas_limit.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kDefaultClusterName = "cluster";

Address parse_address_option(const std::string& option, const std::string& text, const char* if_zero, Problems& problems) {
    const auto address = ethereum::parse_address(text);
    if (!address && !text.empty()) problems.push_back(option + ": " + address.error().message);
    if (address && address.value().is_zero())
        problems.push_back(option + ": " + if_zero + "; give an address that you control");
    return address ? address.value() : Address{};
}

std::vector<std::uint64_t> parse_deposit_amounts(const ClusterTerms& terms, Problems& problems) {
    std::vector<std::uint64_t> ether;
    for (const std::string& text : terms.deposit_amounts) {
        const auto amount = parse_decimal(text);
        if (!amount) {
            problems.push_back("deposit-amounts: '" + text + "' is not a whole number of ETH");
            return {};
        }
        ether.push_back(amount.value());
    }
    if (const auto valid = distributed::check_deposit_amounts(ether, terms.compounding); !valid)
        problems.push_back("deposit-amounts: " + valid.error().message);
    return ether;
}

std::uint64_t seconds_of(WallTime time) {
    return static_cast<std::uint64_t>(std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count());
}

}  // namespace

void declare_threshold(OptionSet& set, ClusterTerms& terms) {
    set.number({.name = "threshold",
                .value = "T",
                .help = "number of nodes needed for a signature; more than half",
                .standard = "two thirds, rounded up"},
               terms.threshold, {0, distributed::kOperatorsMax});
}

void declare_terms(OptionSet& set, ClusterTerms& terms) {
    set.text({.name = "name", .help = "name of the DV cluster", .standard = kDefaultClusterName}, terms.name);
    set.text({.name = "chain", .value = "NAME", .help = chain_names() + ", or the URL of a beacon node on the chain"},
             terms.chain);
    set.text({.name = "fork-version", .value = "0x..", .help = "genesis fork version, instead of --chain"}, terms.fork_version);
    set.list({.name = "fee-recipient",
              .value = "0x..",
              .help = "address that receives the block fees, or one for each validator, separated by commas"},
             terms.fee_recipient);
    set.list(
        {.name = "withdrawal",
         .value = "0x..",
         .help = "withdrawal address, or one for each validator, separated by commas; cannot be changed after the deposit"},
        terms.withdrawal);
    declare_allow_unsafe_address(set, terms.allow_unsafe_address);
    set.number({.name = "gas-limit",
                .help = "gas limit in the builder registrations",
                .standard = "60000000; 17000000 on Gnosis and Chiado"},
               terms.gas_limit, {1, 1'000'000'000});
    set.toggle({.name = "compounding", .help = "use compounding (0x02) withdrawal credentials", .in_file = false},
               terms.compounding);
    set.list(
        {.name = "deposit-amounts",
         .value = "ETH,ETH",
         .help = "deposits to sign for each validator: 1 to 32 ETH each, up to 2048 with --compounding; at least 32 in total",
         .standard = "1,32"},
        terms.deposit_amounts);
}

std::uint64_t resolve_threshold(const ClusterTerms& terms, std::uint64_t nodes, bool crashes_only, Problems& problems) {
    const std::uint64_t usual = crashes_only ? nodes / 2 + 1 : distributed::safe_threshold(nodes);
    const std::uint64_t threshold = terms.threshold == 0 ? usual : terms.threshold;
    if (threshold > nodes) problems.emplace_back("threshold: the cluster has only " + std::to_string(nodes) + " nodes");
    if (2 * threshold <= nodes) {
        problems.push_back(
            "threshold: " + std::to_string(threshold) + " of " + std::to_string(nodes) +
            ": two parts of the cluster could sign conflicting attestations, which is slashable; use more than half");
    }
    return threshold;
}

distributed::ClusterPlan parse_cluster_terms(const ClusterTerms& terms, bool new_keys, WallTime now, Problems& problems) {
    distributed::ClusterPlan plan;
    plan.name = terms.name.empty() ? kDefaultClusterName : terms.name;
    plan.deposit_ether = parse_deposit_amounts(terms, problems);
    plan.compounding = terms.compounding;
    plan.now = now;
    plan.registration_time = seconds_of(now);
    if (terms.name.size() > 256) problems.emplace_back("name: must be at most 256 bytes long");
    if (terms.chain.empty() == terms.fork_version.empty()) {
        problems.emplace_back("chain: give either --chain (" + chain_names() + ") or --fork-version");
    } else if (terms.chain.empty()) {
        const auto version = parse_hex<ForkVersion>(terms.fork_version);
        if (!version) problems.emplace_back("fork-version: expected 0x and 8 hexadecimal digits");
        if (version) plan.fork_version = version.value();
    } else if (is_node_url(terms.chain)) {
        const auto chain = fetch_node_chain(terms.chain);
        if (!chain) problems.push_back("chain: " + chain.error().message);
        if (chain) plan.fork_version = chain.value().fork_version;
        if (chain && new_keys) plan.registration_time = seconds_of(chain.value().identity.genesis_time);
    } else if (const auto network = distributed::find_network(terms.chain)) {
        plan.fork_version = network->fork_version;
        // The earliest possible timestamp, so that any later registration supersedes this one.
        if (new_keys) plan.registration_time = static_cast<std::uint64_t>(network->genesis_time);
    } else {
        problems.push_back("chain: '" + terms.chain + "' is unknown; expected " + chain_names());
    }
    plan.gas_limit = terms.gas_limit != 0 ? terms.gas_limit : ethereum::default_gas_limit(plan.fork_version);
    return plan;
}

distributed::ClusterPlan parse_added_terms(ClusterTerms terms, const distributed::ClusterLock& lock, WallTime now,
                                           Problems& problems) {
    const distributed::ClusterDefinition& definition = lock.definition;
    terms.fork_version = to_hex(definition.fork_version);
    terms.compounding = definition.compounding;
    if (terms.gas_limit == 0) terms.gas_limit = distributed::gas_limit_of(lock);
    if (terms.deposit_amounts.empty()) {
        for (const Gwei amount : definition.deposit_amounts)
            terms.deposit_amounts.push_back(std::to_string(amount.value / distributed::kGweiPerEther));
    }
    distributed::ClusterPlan plan = parse_cluster_terms(terms, true, now, problems);
    plan.registration_time = lock.validators.front().registration.message.timestamp;
    return plan;
}

std::vector<distributed::ValidatorAddresses> parse_validator_addresses(const ClusterTerms& terms, std::size_t validators,
                                                                       Problems& problems) {
    using distributed::ValidatorAddresses;
    std::vector<ValidatorAddresses> all(validators);
    const auto parse = [&](const std::string& option, const std::vector<std::string>& texts, const char* if_zero,
                           Address ValidatorAddresses::*field) {
        std::vector<Address> given;
        given.reserve(texts.size());
        for (const std::string& text : texts) given.push_back(parse_address_option(option, text, if_zero, problems));
        if (given.size() > 1 && given.size() != validators) {
            return problems.push_back(option + ": got " + std::to_string(given.size()) +
                                      " addresses; give one, or as many as --validators");
        }
        for (std::size_t i = 0; i < validators && !given.empty(); ++i) all[i].*field = given[i % given.size()];
    };
    parse("fee-recipient", terms.fee_recipient, distributed::kZeroFeeRecipient, &ValidatorAddresses::fee_recipient);
    parse("withdrawal", terms.withdrawal, distributed::kZeroWithdrawal, &ValidatorAddresses::withdrawal);
    return all;
}

Result<void> check_plan_addresses(const distributed::ClusterPlan& plan, bool allow_unsafe) {
    std::set<Address> withdrawals;
    std::set<Address> fee_recipients;
    for (const distributed::ValidatorAddresses& addresses : plan.addresses) {
        withdrawals.insert(addresses.withdrawal);
        fee_recipients.insert(addresses.fee_recipient);
    }
    // The zero address stands for one that is missing or invalid, which is reported elsewhere.
    withdrawals.erase(Address{});
    fee_recipients.erase(Address{});
    const ethereum::PublicNetwork* network = ethereum::find_public_network(plan.fork_version);
    HOLDFAST_TRY(check_new_addresses("withdrawal", withdrawals, network, allow_unsafe));
    return check_new_addresses("fee-recipient", fee_recipients, network, allow_unsafe);
}

void show_addresses(std::span<const distributed::ValidatorAddresses> validators, std::size_t first, bool compounding,
                    Screen& screen) {
    // One line for each run of validators with the same address.
    const auto show = [&](const std::string& label, Address distributed::ValidatorAddresses::*field) {
        for (std::size_t begin = 0, end = 0; begin < validators.size(); begin = end) {
            while (end < validators.size() && validators[end].*field == validators[begin].*field) ++end;
            std::string line = label + ethereum::checksummed(validators[begin].*field);
            if (end - begin < validators.size()) {
                line += end - begin == 1 ? " (validator " : " (validators " + std::to_string(first + begin) + " to ";
                line += std::to_string(first + end - 1) + ")";
            }
            screen.line(line);
        }
    };
    show("  withdrawal address  ", &distributed::ValidatorAddresses::withdrawal);
    screen.line(std::string{"  credentials         "} + (compounding ? "0x02 (compounding)" : "0x01"));
    show("  fee recipient       ", &distributed::ValidatorAddresses::fee_recipient);
}

std::string threshold_warning(std::uint64_t threshold, std::uint64_t nodes) {
    // Two conflicting signatures have at least this many signers in common.
    const std::uint64_t overlap = 2 * threshold - nodes;
    const std::string head = "Risk: with a threshold of " + std::to_string(threshold) + " of " + std::to_string(nodes) + ", ";
    if (overlap == 1) {
        return head +
               "a single node that is compromised or loses its slashing-protection data is enough for a slashing. With 3 of 4 "
               "it takes two.\n";
    }
    if (threshold >= distributed::safe_threshold(nodes)) return "";
    return head + std::to_string(overlap) +
           " nodes that are compromised or lose their slashing-protection data are enough for a slashing. A threshold of " +
           std::to_string(distributed::safe_threshold(nodes)) + " tolerates more.\n";
}

std::string describe_network(const ForkVersion& fork_version) {
    const auto network = distributed::find_network(fork_version);
    return (network ? std::string{network->name} : "unknown") + " (genesis fork version " + to_hex(fork_version) + ")";
}

std::string describe_deposits(const distributed::DistributedValidator& validator) {
    std::string text;
    for (const distributed::SignedDeposit& deposit : validator.deposits) {
        const Gwei amount = deposit.message.amount;
        text += (text.empty() ? "" : ", ") + std::to_string(amount.value / distributed::kGweiPerEther) + " ETH (" +
                distributed::deposit_file_name(amount) + ")";
    }
    return text.empty() ? "none" : text;
}

Result<std::vector<distributed::ValidatorAddresses>> read_addresses(const distributed::ClusterLock& lock,
                                                                    const std::filesystem::path& folder) {
    HOLDFAST_TRY(const auto store, distributed::RegistrationStore::open(lock, folder));
    std::vector<distributed::ValidatorAddresses> addresses = lock.definition.validators;
    for (std::size_t i = 0; i < addresses.size(); ++i) {
        const PublicKey& key = lock.validators[i].key;
        if (store.registrations().is_overridden(key))
            addresses[i].fee_recipient = store.registrations().find(key)->message.fee_recipient;
    }
    return addresses;
}

void print_cluster_summary(const distributed::ClusterLock& lock, const std::filesystem::path& folder) {
    const auto& definition = lock.definition;
    const std::uint64_t nodes = definition.operators.size();
    Screen screen;
    screen.gap();
    screen.line(definition.name + ": " + count_text(lock.validators.size(), "validator") + ", any " +
                std::to_string(definition.threshold) + " of " + std::to_string(nodes) + " nodes sign");
    screen.line("  network             " + describe_network(definition.fork_version));
    const auto addresses = read_addresses(lock, folder);
    show_addresses(addresses ? addresses.value() : definition.validators, 0, definition.compounding, screen);
    if (!addresses) screen.line("  Cannot read the changed fee recipients: " + addresses.error().message);
    screen.line("  signed deposits     " + describe_deposits(lock.validators.back()));
    print_text(screen.text(false) + threshold_warning(definition.threshold, nodes));
}

}  // namespace holdfast::cli
