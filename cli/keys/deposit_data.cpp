#include "cli/keys/deposit_data.hpp"

#include <json/value.h>

#include <filesystem>
#include <map>
#include <set>

#include "cli/chains.hpp"
#include "cli/command.hpp"
#include "shared/base/file.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/text.hpp"
#include "shared/ethereum/networks.hpp"

namespace holdfast::cli {

namespace {

constexpr std::size_t kDepositDataBytesMax = 64U << 20U;

std::set<std::filesystem::path> deposit_files_of(const std::string& path, const signing::KeyFolder& folder) {
    std::set<std::filesystem::path> folders{path};
    for (const signing::FoundKey& key : folder.keys) folders.insert(key.file.parent_path());
    std::set<std::filesystem::path> files;
    for (const std::filesystem::path& one : folders) {
        std::error_code error;
        for (std::filesystem::directory_iterator entry{one, error}, end; !error && entry != end; entry.increment(error)) {
            const std::string name = entry->path().filename().string();
            if (name.starts_with("deposit") && name.ends_with(".json") && entry->is_regular_file(error))
                files.insert(entry->path());
        }
    }
    return files;
}

Result<Json::Value> read_deposits(const std::filesystem::path& file) {
    HOLDFAST_TRY(const std::string text, read_text_file(file.string(), kDepositDataBytesMax));
    Result<Json::Value> deposits = parse_json(text);
    if (!deposits) return with_context(file.string(), deposits.error());
    return deposits;
}

// The deposit tools differ in whether they write the prefix.
template <class Bytes>
Result<Bytes> deposit_field(const Json::Value& deposit, const char* name) {
    const std::string text = text_in(deposit, name);
    return parse_hex<Bytes>(text.starts_with("0x") ? text : "0x" + text);
}

std::optional<ForkVersion> deposit_fork_version(const Json::Value& deposit) {
    if (const auto version = deposit_field<ForkVersion>(deposit, "fork_version")) return version.value();
    const ethereum::PublicNetwork* named = ethereum::find_public_network(text_in(deposit, "network_name"));
    return named == nullptr ? std::nullopt : std::optional{named->genesis_fork_version};
}

}  // namespace

std::set<Address> withdrawal_addresses_of(const std::string& path, const signing::KeyFolder& folder,
                                          const std::vector<PublicKey>& keys) {
    const std::set<PublicKey> wanted{keys.begin(), keys.end()};
    std::set<Address> addresses;
    for (const std::filesystem::path& file : deposit_files_of(path, folder)) {
        const Result<Json::Value> deposits = read_deposits(file);
        if (!deposits) continue;
        for (const Json::Value& deposit : items(deposits.value())) {
            const Result<PublicKey> key = deposit_field<PublicKey>(deposit, "pubkey");
            const Result<Root> credentials = deposit_field<Root>(deposit, "withdrawal_credentials");
            // Credentials that begin with 0x00 name a BLS key.
            if (!key || !wanted.contains(key.value()) || !credentials || credentials.value().bytes.front() == 0) continue;
            Address address;
            std::ranges::copy(std::span{credentials.value().bytes}.last(Address::kSize), address.bytes.begin());
            addresses.insert(address);
        }
    }
    return addresses;
}

std::string foreign_deposit_warning(const std::string& path, const signing::KeyFolder& folder,
                                    const std::vector<PublicKey>& keys, const DepositNetwork& network) {
    const ethereum::PublicNetwork* ours = ethereum::find_public_network(network.genesis_validators_root);
    std::set<PublicKey> unmatched{keys.begin(), keys.end()};
    std::map<PublicKey, std::string> foreign;
    std::string unreadable;
    for (const std::filesystem::path& file : deposit_files_of(path, folder)) {
        const Result<Json::Value> deposits = read_deposits(file);
        // An empty file has no deposit that could be for another network.
        if (std::error_code error; !deposits && !std::filesystem::is_empty(file, error))
            unreadable = "the deposit data may be for another network: " + without_controls(deposits.error().message);
        if (!deposits) continue;
        for (const Json::Value& deposit : items(deposits.value())) {
            const Result<PublicKey> key = deposit_field<PublicKey>(deposit, "pubkey");
            const std::optional<ForkVersion> version = deposit_fork_version(deposit);
            if (!key || !version || !unmatched.contains(key.value())) continue;
            const ethereum::PublicNetwork* its = ethereum::find_public_network(*version);
            if (network.genesis_fork_version ? version == network.genesis_fork_version : its == ours) {
                unmatched.erase(key.value());
                foreign.erase(key.value());
            } else {
                const std::string name = its == nullptr ? "the fork version " + to_hex(*version) : std::string{its->name};
                foreign.emplace(key.value(), without_controls(file.string()) + " is for " + name);
            }
        }
    }
    if (foreign.empty()) return unmatched.empty() ? "" : unreadable;
    const std::string chain = (ours == nullptr ? "the chain with " : "") + describe_chain(network.genesis_validators_root);
    return "the deposit data of " + count_text(foreign.size(), "key") + " is for another network: " + foreign.begin()->second +
           ", but this installation follows " + chain + ". A validator that is deposited there would miss all its duties";
}

}  // namespace holdfast::cli
