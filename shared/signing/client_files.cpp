#include "shared/signing/client_files.hpp"

#include <json/value.h>

#include <algorithm>
#include <array>
#include <type_traits>

#include "shared/signing/builder_settings_json.hpp"
#include "shared/signing/fee_recipient_file.hpp"
#include "shared/signing/proposer_config.hpp"
#include "shared/signing/yaml.hpp"
#include "shared/signing/yaml_fields.hpp"

namespace holdfast::signing {
namespace {

namespace fs = std::filesystem;

using Problems = std::vector<std::string>;

constexpr const char* kLodestarStore = "proposerConfigs";

// If the text is invalid, adds a problem and returns none.
std::vector<Json::Value> documents_in(std::string_view text, const fs::path& file, Problems& problems) {
    Result<std::vector<Json::Value>> documents = parse_yaml(text);
    if (documents) return std::move(documents).value();
    problems.push_back(file.string() + " " + documents.error().message);
    return {};
}

std::vector<Json::Value> documents_of(const fs::path& file, Problems& problems) {
    const Result<std::string> text = read_nonempty_file(file);
    if (text) return documents_in(text.value(), file, problems);
    problems.push_back(text.error().message);
    return {};
}

// The files of a directory that are named after a key, followed by `extension`.
std::map<PublicKey, fs::path> files_by_key(const fs::path& folder, const char* extension, Problems& problems) {
    std::map<PublicKey, fs::path> files;
    std::error_code error;
    if (!fs::is_directory(folder, error)) return files;
    for (fs::directory_iterator it{folder, error}, end; !error && it != end; it.increment(error)) {
        const Result<PublicKey> key = parse_hex<PublicKey>(it->path().stem().string());
        if (key && it->path().extension() == extension) files.emplace(key.value(), it->path());
    }
    if (error) problems.push_back("cannot read " + folder.string() + ": " + error.message());
    return files;
}

std::optional<fs::path> first_existing(const std::vector<fs::path>& places) {
    std::error_code error;
    const auto found = std::ranges::find_if(places, [&error](const fs::path& place) { return fs::exists(place, error); });
    return found == places.end() ? std::nullopt : std::optional{*found};
}

// `written` may be a path on another machine or in a container.
std::vector<fs::path> candidate_paths(const fs::path& written, const fs::path& folder) {
    return {folder / written.parent_path().filename() / written.filename(), folder / written.filename(),
            written.is_absolute() ? written : folder / written};
}

KeySettings lighthouse_settings(Fields& entry) {
    KeySettings settings;
    settings.fee_recipient = entry.parsed<Address>("suggested_fee_recipient", parse_fee_recipient);
    settings.graffiti = entry.parsed<Root>("graffiti", parse_graffiti);
    settings.gas_limit = entry.gas_limit("gas_limit");
    settings.builder = entry.boolean("builder_proposals");
    settings.builder_boost_factor = entry.number("builder_boost_factor");
    if (entry.boolean("prefer_builder_proposals").value_or(false)) settings.builder_boost_factor = kBuilderAlways;
    return settings;
}

void read_lighthouse_entry(Fields entry, const fs::path& file, LighthouseKeys& all) {
    const std::optional<PublicKey> named = entry.parsed<PublicKey>("voting_public_key", parse_hex<PublicKey>);
    if (!named) {
        if (!entry.has("voting_public_key")) entry.blame("voting_public_key", "is missing");
        return;
    }
    // An invalid value disables the key.
    const bool enabled = !entry.has("enabled") || entry.boolean("enabled").value_or(false);
    if (!enabled) return all.disabled.push_back(*named);
    if (entry.text("type") != "local_keystore") {
        all.remote.emplace(*named, lighthouse_settings(entry));
        return;
    }
    const fs::path folder = file.parent_path();
    const std::optional<fs::path> keystore = first_existing(candidate_paths(entry.text("voting_keystore_path"), folder));
    if (!keystore) {
        return entry.blame("voting_keystore_path", "file not found at this path or in " + folder.string());
    }
    FoundKey key{*keystore, KeyForm::kKeystore, "Lighthouse", named, {}, {}, lighthouse_settings(entry)};
    if (entry.has("voting_keystore_password")) {
        key.own_password = std::make_shared<WipedText>(entry.text("voting_keystore_password"));
    }
    if (entry.has("voting_keystore_password_path")) {
        const fs::path written = entry.text("voting_keystore_password_path");
        key.passwords = {folder.parent_path() / "secrets" / written.filename(), folder / "secrets" / written.filename(),
                         written};
    }
    all.keys.push_back(std::move(key));
}

// One document of a Web3Signer key configuration file.
void read_signer_entry(Fields entry, const fs::path& file, SignerKeys& all) {
    const std::string type = entry.text("type");
    if (entry.text("keyType") == "SECP256K1") return all.unusable.push_back("not a validator key");
    const fs::path folder = file.parent_path();
    if (type == "file-raw") {
        FoundKey key{file, KeyForm::kPlain, "Web3Signer", {}, {}, {}, {}};
        key.own_password = std::make_shared<WipedText>(entry.text("privateKey"));
        return all.keys.push_back(std::move(key));
    }
    if (type != "file-keystore") return all.unusable.push_back("unsupported vault type " + type);
    const std::optional<fs::path> keystore = first_existing(candidate_paths(entry.text("keystoreFile"), folder));
    if (!keystore) return entry.blame("keystoreFile", "file not found at this path or in " + folder.string());
    FoundKey key{*keystore, KeyForm::kKeystore, "Web3Signer", {}, {}, {}, {}};
    if (entry.has("keystorePasswordFile")) {
        for (const fs::path& path : candidate_paths(entry.text("keystorePasswordFile"), folder)) key.passwords.push_back(path);
    }
    all.keys.push_back(std::move(key));
}

// The value in a small file; nullopt if there is no such file. Only graffiti may be empty.
template <class T>
std::optional<T> value_in(const fs::path& file, Result<T> (*parse)(std::string_view), Problems& problems) {
    const Result<std::string> text = read_nonempty_file(file);
    if (!text) {
        const ErrorCode code = text.error().code;
        const bool is_empty = code == ErrorCode::kInvalidArgument && text.error().cause != ErrorCause::kNotText;
        const bool is_unset = code == ErrorCode::kNotFound || (std::is_same_v<T, Root> && is_empty);
        if (!is_unset) problems.push_back(text.error().message);
        return std::nullopt;
    }
    const std::string_view all = text.value();
    const std::size_t from = all.find_first_not_of(" \t\r\n");
    const Result<T> value = parse(all.substr(from, all.find_last_not_of(" \t\r\n") + 1 - from));
    if (value) return value.value();
    problems.push_back(file.string() + ": " + value.error().message);
    return std::nullopt;
}

// The first document of a file; null if there is none.
Json::Value object_in(const fs::path& file, Problems& problems) {
    std::error_code error;
    if (!fs::exists(file, error)) return {};
    const std::vector<Json::Value> documents = documents_of(file, problems);
    return documents.empty() ? Json::Value{} : documents.front();
}

Result<Root> graffiti_in_hex(std::string_view text) {
    std::string digits{text.starts_with("0x") ? text.substr(2) : text};
    if (digits.size() < 2 * Root::kSize) digits.resize(2 * Root::kSize, '0');
    return parse_hex<Root>(digits);
}

KeySettings lodestar_settings(const fs::path& file, Problems& problems) {
    const Json::Value root = object_in(file, problems);
    Fields fields{root, file.string(), problems};
    KeySettings settings;
    settings.fee_recipient = fields.parsed<Address>("feeRecipient", parse_fee_recipient);
    settings.graffiti = fields.parsed<Root>("graffiti", parse_graffiti);
    settings.strict_fee_recipient = fields.boolean("strictFeeRecipientCheck");
    Fields builder = fields.below("builder");
    settings.gas_limit = builder.gas_limit("gasLimit");
    settings.builder_boost_factor = builder.number("boostFactor");
    apply_builder_selection(builder.text("selection"), settings);
    const Json::Value gloas = builder.select({"builders", "minBid", "maxExecutionPayment"});
    if (!gloas.empty()) settings.builder_config = read_builder_settings(gloas, file.string() + ": builder: ", problems);
    return settings;
}

std::optional<BuilderSettings> teku_builder_config(const Json::Value& config, const fs::path& file,
                                                   std::set<std::string>& warnings) {
    Problems problems;
    BuilderSettings settings = read_builder_settings(config, "", problems);
    if (problems.empty()) return settings;
    warnings.insert(file.string() + ": a builder_config is ignored (" + problems.front() + "); set it in --proposer-settings");
    return std::nullopt;
}

ClientSettings::ByKey parse_teku_store(std::string_view text, const fs::path& file, Problems& problems,
                                       std::set<std::string>& warnings) {
    ClientSettings::ByKey by_key;
    const std::vector<Json::Value> documents = documents_in(text, file, problems);
    if (documents.empty()) return by_key;
    const Json::Value& all = documents.front();
    if (!all.isObject()) {
        problems.push_back(file.string() + ": expected an object");
        return by_key;
    }
    for (const std::string& name : all.getMemberNames()) {
        const auto key = parse_hex<PublicKey>(name);
        Fields fields{all[name], file.string(), problems};
        if (key) {
            by_key[key.value()] = {fields.parsed<Address>("fee_recipient", parse_fee_recipient), fields.gas_limit("gas_limit")};
            if (fields.has("builder_config"))
                by_key[key.value()].builder_config = teku_builder_config(all[name]["builder_config"], file, warnings);
        } else {
            fields.blame(name.c_str(), key.error().message);
        }
    }
    return by_key;
}

}  // namespace

KeySettings nimbus_settings(const fs::path& folder, Problems& problems) {
    KeySettings settings;
    settings.fee_recipient = value_in<Address>(folder / "suggested_fee_recipient.hex", parse_fee_recipient, problems);
    settings.gas_limit = value_in<std::uint64_t>(folder / "suggested_gas_limit.json", parse_decimal, problems);
    settings.graffiti = value_in<Root>(folder / "graffiti.hex", graffiti_in_hex, problems);
    const fs::path file = folder / "payload_builder.json";
    const Json::Value builder = object_in(file, problems);
    settings.builder = Fields{builder, file.string(), problems}.boolean("payloadBuilderEnable");
    return settings;
}

LighthouseKeys read_lighthouse_file(const fs::path& file) {
    LighthouseKeys all;
    const std::vector<Json::Value> documents = documents_of(file, all.problems);
    if (documents.empty() || documents.front().isNull()) return all;
    if (!documents.front().isArray()) {
        all.problems.push_back(file.string() + ": expected a list of keys");
        return all;
    }
    for (const Json::Value& entry : documents.front()) {
        read_lighthouse_entry(Fields{entry, file.string(), all.problems}, file, all);
    }
    return all;
}

SignerKeys read_web3signer_file(const fs::path& file) {
    SignerKeys all;
    const Result<std::string> text = read_nonempty_file(file);
    const auto mentions = [&text](const char* name) { return text && text.value().contains(name); };
    // Syntax errors in unrelated YAML files are ignored.
    if (!mentions("type")) return all;
    const Result<std::vector<Json::Value>> documents = parse_yaml(text.value());
    if (!documents) {
        if (mentions("keystoreFile") || mentions("privateKey")) {
            all.problems.push_back(file.string() + " " + documents.error().message);
        }
        return all;
    }
    constexpr std::array<const char*, 9> kOfSigner{"keystoreFile", "privateKey", "keyVaultName", "serverHost",    "vaultName",
                                                   "secretName",   "keyPath",    "opaqueDataId", "kmsKeyIdentity"};
    for (const Json::Value& entry : documents.value()) {
        const Fields fields{entry, file.string(), all.problems};
        const bool ours =
            fields.has("type") && std::ranges::any_of(kOfSigner, [&](const char* name) { return fields.has(name); });
        if (ours) read_signer_entry(fields, file, all);
    }
    return all;
}

std::string client_of(const FoundKey& key) {
    const fs::path folder = key.file.parent_path();
    const std::string name = key.file.filename().string();
    const bool by_key = parse_hex<PublicKey>(folder.filename().string()).has_value();
    std::error_code error;
    if (key.form == KeyForm::kWallet) return "Prysm";
    if (by_key && name == "keystore.json") return "Nimbus";
    // Rocket Pool stores Lodestar's keys in Lighthouse's layout.
    if (by_key && folder.parent_path().parent_path().filename() == "lodestar") return "Lodestar";
    if (by_key) return folder.parent_path().filename() == "keystores" ? "Lodestar" : "Lighthouse";
    if (name.starts_with("keystore-m_12381_3600_")) return "deposit tool";
    if (folder.filename() == "local" && folder.parent_path().filename() == "key-manager") return "Teku";
    return name.ends_with(".json") ? "" : "ethdo";
}

void ClientSettings::complete(FoundKey& key, Problems& problems) {
    const fs::path folder = key.file.parent_path();
    const bool by_key = parse_hex<PublicKey>(folder.filename().string()).has_value();
    if (by_key) key.settings.fill_up(nimbus_settings(folder, problems));
    if (by_key && key.named) {
        const fs::path file = folder.parent_path().parent_path() / kLodestarStore / to_hex(*key.named);
        key.settings.fill_up(lodestar_settings(file, problems));
    }
}

void ClientSettings::read_stores_in(const fs::path& folder, Problems& problems) {
    read_lodestar_store(folder / kLodestarStore, problems);
    for (const fs::path& store : {folder, folder / "key-manager", folder / "validator" / "key-manager"}) {
        read_teku_store(store, problems);
    }
}

void ClientSettings::read_stores_above(const fs::path& root, Problems& problems) {
    const fs::path name = root.filename();
    const fs::path above = root.parent_path();
    if (name == "keystores" || name == "remoteKeys" || name == "validators")
        read_lodestar_store(above / kLodestarStore, problems);
    if (name == "local" || name == "remote") read_teku_store(above, problems);
    if (name == "keys") read_teku_store(above / "validator" / "key-manager", problems);
}

void ClientSettings::read_lodestar_store(const fs::path& folder, Problems& problems) {
    for (const auto& [key, file] : files_by_key(folder, "", problems))
        lodestar_[key].fill_up(lodestar_settings(file, problems));
}

void ClientSettings::read_teku_store(const fs::path& folder, Problems& problems) {
    const fs::path file = folder / kTekuFile;
    const bool has_file = files_.is_expected(file);
    if ((!has_file && folder.filename() != "key-manager") || !stores_.insert(folder).second) return;
    ByKey by_key;
    const auto parse = [&](std::string_view text, Problems& of_text) {
        by_key = parse_teku_store(text, file, of_text, warnings_);
    };
    if (has_file) files_.load(file, parse, problems);
    for (const auto& [key, graffiti] : files_by_key(folder.parent_path() / "graffiti", ".txt", problems)) {
        by_key[key].graffiti = value_in<Root>(graffiti, parse_graffiti, problems);
    }
    for (const auto& [key, settings] : by_key) teku_[key].fill_up(settings);
}

void ClientSettings::add_node_fee_recipient(FoundKey& key, const fs::path& root, Problems& problems) {
    const fs::path folder = key.file.parent_path();
    // From the key's directory up to two levels above the root.
    constexpr int kFoldersAboveMax = 2;
    int above = 0;
    for (fs::path at = folder; !key.settings.fee_recipient && above <= kFoldersAboveMax; at = at.parent_path()) {
        if (const std::optional<FeeRecipientFile> found = rocket_pool(at, problems)) {
            key.settings.fee_recipient = found->address;
            key.fee_recipient_file = found->file.string();
        }
        if (at == root || above > 0) ++above;
        if (!at.has_relative_path()) break;
    }
}

// Rocket Pool penalizes blocks that pay another fee recipient.
std::optional<ClientSettings::FeeRecipientFile> ClientSettings::rocket_pool(const fs::path& folder, Problems& problems) {
    const auto [place, is_new] = rocket_pool_.try_emplace(folder);
    if (!is_new) return place->second;
    fs::path file;
    for (const char* name : kRocketPoolFiles) {
        if (files_.is_expected(folder / name) &&
            (file.empty() || (!read_nonempty_file(file) && read_nonempty_file(folder / name)))) {
            file = folder / name;
        }
    }
    std::optional<FeeRecipientFile>& found = place->second;
    const auto parse = [&](std::string_view text, Problems& of_text) {
        const Result<Address> address = parse_fee_recipient_file(text);
        if (address) found = FeeRecipientFile{file, address.value()};
        if (!address) of_text.push_back(file.string() + ": " + address.error().message);
    };
    if (!file.empty()) files_.load(file, parse, problems);
    return place->second;
}

}  // namespace holdfast::signing
