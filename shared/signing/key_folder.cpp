#include "shared/signing/key_folder.hpp"

#include <openssl/crypto.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <set>
#include <unordered_map>
#include <unordered_set>

#include "shared/base/file.hpp"
#include "shared/base/parallel.hpp"
#include "shared/base/text.hpp"
#include "shared/signing/client_files.hpp"
#include "shared/signing/key_storage.hpp"
#include "shared/signing/key_tables.hpp"
#include "shared/signing/keystore.hpp"
#include "shared/signing/proposer_config.hpp"

namespace holdfast::signing {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kKeyFileBytesMax = 1U << 20U;
// Wallets and lists of many keys.
constexpr std::size_t kWalletBytesMax = 64U << 20U;
// The depth of Rocket Pool's layout, plus one.
constexpr int kFolderDepthMax = 6;
constexpr std::size_t kFilesPerThreadMin = 32;
constexpr std::size_t kProblemsShownMax = 100;
constexpr const char* kNoKeystore = "not a keystore";
constexpr const char* kAtRemoteSigner = "held by a remote signer, usable only through --remote-signer";
constexpr std::array<std::string_view, 12> kRetiredNames{"disabled", "inactive", "exited", "exits",   "old",     "backup",
                                                         "backups",  "archive",  "trash",  "deleted", "removed", "lost+found"};

bool is_uuid(const std::string& name) {
    constexpr std::size_t kUuidSize = 36;
    return name.size() == kUuidSize && name[8] == '-' && name[13] == '-' && name[18] == '-' && name[23] == '-' &&
           name.find_first_not_of("0123456789abcdefABCDEF-") == std::string::npos;
}

// An EIP-3076 file, whose JSON tree could take gigabytes.
bool is_interchange(std::string_view text) {
    return !text.contains(R"("crypto")") && text.contains(R"("interchange_format_version")");
}

struct Listing {
    std::vector<fs::path> files;
    std::vector<fs::path> folders;
    std::vector<fs::path> links;  // symbolic links to directories
    std::error_code error;

    [[nodiscard]] bool has(const char* name) const {
        return std::ranges::any_of(files, [name](const fs::path& file) { return file.filename() == name; });
    }
};

// The kubelet keeps a Secret's files in a dated directory "..2026_01_02_…", points the link "..data" at it, and links each
// top-level name into "..data". Only those names outlast an update, so they are read as if they were the plain tree.
constexpr const char* kKubeletLink = "..data";

bool is_kubelet_link(const fs::path& link) {
    std::error_code error;
    return fs::read_symlink(link, error) == kKubeletLink / link.filename();
}

Listing list(const fs::path& folder) {
    Listing all;
    std::error_code gone;
    const bool kubelet = fs::is_symlink(folder / kKubeletLink, gone);
    for (fs::directory_iterator it{folder, all.error}, end; !all.error && it != end; it.increment(all.error)) {
        if (kubelet && it->path().filename().string().starts_with("..")) continue;
        if (!it->is_directory(gone)) {
            all.files.push_back(it->path());
        } else {
            (it->is_symlink(gone) && !is_kubelet_link(it->path()) ? all.links : all.folders).push_back(it->path());
        }
    }
    // Within one directory this is the order of the paths, whose own comparison walks every component.
    const auto text = [](const fs::path& path) -> const std::string& { return path.native(); };
    for (auto* paths : {&all.files, &all.folders, &all.links}) std::ranges::sort(*paths, {}, text);
    return all;
}

// For a directory or file that is named after its key, as in Lighthouse, Lodestar and Nimbus.
std::optional<PublicKey> key_in_name(const fs::path& path) {
    const auto key = parse_hex<PublicKey>(path.filename().string());
    return key ? std::optional{key.value()} : std::nullopt;
}

bool is_rocket_pool_file(const fs::path& file) {
    return std::ranges::any_of(kRocketPoolFiles, [&file](const char* name) { return file.filename() == name; });
}

std::string joined(const fs::path& folder, const std::string& name) {
    return folder.native() + (folder.empty() || folder.native().ends_with('/') ? "" : "/") + name;
}

// What a file's name and content say about it.
struct FileContent {
    enum class Kind : std::uint8_t { kIgnored, kUnrelated, kProposerConfig, kJson, kMisnamed, kInvalid };
    Kind kind{Kind::kIgnored};
    JsonFacts facts{};       // for kJson and kMisnamed
    std::string keystore{};  // see FoundKey
    std::string problem{};   // for kInvalid
};

bool is_blank(std::string_view text) { return text.find_first_not_of(" \t\r\n") == std::string_view::npos; }

// What a file that is not text is meant to be shows in its ASCII characters. They serve only to identify it: a file that
// Holdfast uses must be text, and any other must not stop the start.
std::string ascii_of(const fs::path& file) {
    Result<std::string> bytes = read_file(file.string(), kWalletBytesMax);
    if (!bytes) return {};
    std::erase_if(bytes.value(), [](unsigned char byte) { return byte == 0 || byte > 0x7F; });
    std::ranges::replace(bytes.value(), '\r', '\n');
    return std::move(bytes).value();
}

bool is_not_text(const Result<std::string>& text) { return !text && text.error().cause == ErrorCause::kNotText; }

// Only its name can identify an empty file.
std::string empty_file_problem(const fs::path& file, std::string_view content) {
    const std::string name = lower(file.filename().string());
    if (!is_blank(content) || name.starts_with('.') || !name.contains("proposer")) return {};
    return file.string() + " is empty, so the keys' fee recipients are unknown: restore or remove it";
}

// A keystore with another extension is not loaded, because it may have been renamed to disable it.
FileContent classify_other_file(const fs::path& file) {
    // Smaller than any keystore, so that password files are not read.
    constexpr std::uintmax_t kKeystoreBytesMin = 300;
    std::error_code error;
    const std::uintmax_t size = fs::file_size(file, error);
    if (error || size < kKeystoreBytesMin || size > kKeyFileBytesMax) return {};
    Result<std::string> text = read_text_file(file.string(), kKeyFileBytesMax);
    if (!text) return {};
    const WipedText content{std::move(text).value()};
    const auto mentions = [&content](const char* field) { return content.text().contains(field); };
    if (!mentions(R"("crypto")") || !mentions(R"("checksum")")) return {};
    return {FileContent::Kind::kMisnamed, look_at_json(content.text())};
}

class FolderReader {
public:
    explicit FolderReader(const KeyFolderOptions& options)
        : options_{options},
          root_{normal_folder(options.folder)},
          files_{options.history.data_dir, root_, options.history.used_before} {
        found_.disabled = options.disabled;
    }

    Result<KeyFolder> read() {
        const Listing listing = list(root_);
        if (listing.error) {
            return failure(ErrorCode::kIo,
                           "cannot read the keystore directory " + options_.folder.string() + ": " + listing.error.message());
        }
        read_own_settings();
        visit(root_, listing, 0);
        settings_.read_stores_above(root_, problems_);
        remove_disabled();
        for (FoundKey& key : found_.keys) ClientSettings::complete(key, problems_);
        merge_duplicates();
        read_proposer_config();
        if (!problems_.empty()) return failure(ErrorCode::kInvalidArgument, joined_lines());
        parallel_for(found_.keys.size(), std::min(options_.threads, found_.keys.size() / kFilesPerThreadMin),
                     [this](std::size_t i) { add_password_files(found_.keys[i]); });
        for (FoundKey& key : found_.keys) complete(key);
        for (FoundKey& key : found_.disabled_files) {
            add_password_files(key);
            key.settings = key.own_settings = own_settings_of(*key.named, key.settings);
        }
        if (!problems_.empty()) return failure(ErrorCode::kInvalidArgument, joined_lines());
        complete_remote_settings();
        report_settings_files();
        report_misnamed();
        report_skipped();
        if (!found_.keys.empty() || options_.may_be_empty) return std::move(found_);
        std::string none = "no keystore (*.json) in " + options_.folder.string();
        for (const std::string& note : found_.notes) none += "; " + note;
        return failure(ErrorCode::kNotFound, none);
    }

private:
    const KeyFolderOptions& options_;
    fs::path root_;
    fs::path above_root_{root_.parent_path()};
    SettingsFiles files_;
    KeyFolder found_;
    std::vector<std::string> problems_;
    std::vector<std::pair<std::string, std::vector<std::string>>> skipped_;  // skipped items, by reason
    std::set<fs::path> claimed_;                                             // keystores that another file refers to
    KeyTables own_;                                                          // contents of kKeySettingsFile
    ClientSettings settings_{files_};
    std::vector<fs::path> proposer_files_;
    ProposerConfig proposer_config_;
    struct MisnamedKeystore {
        fs::path file;
        std::optional<PublicKey> key;
    };
    std::vector<MisnamedKeystore> misnamed_;

    [[nodiscard]] std::string shown(const fs::path& path) const { return path.lexically_relative(root_).string(); }

    [[nodiscard]] std::string joined_lines() const {
        std::string text;
        std::set<std::string_view> seen;
        for (const std::string& problem : problems_) {
            if (seen.size() == kProblemsShownMax) return text + "\nfurther problems are not shown";
            if (seen.insert(problem).second) text += (text.empty() ? "" : "\n") + problem;
        }
        return text;
    }

    void read_own_settings() {
        const fs::path file = root_ / kKeySettingsFile;
        if (!files_.is_expected(file)) return;
        const auto parse = [&](std::string_view text, Problems& problems) {
            own_ = parse_key_settings(text, file.string(), problems);
        };
        files_.load(file, parse, problems_);
        found_.disabled.insert(found_.disabled.end(), own_.disabled.begin(), own_.disabled.end());
    }

    void report_settings_files() {
        for (const auto& [file, why] : files_.replaced()) {
            found_.notes.push_back(why);
            // An instance follows Rocket Pool's file, and reports its state from then on.
            if (!is_rocket_pool_file(file)) found_.settings_problem = why;
        }
        std::ranges::copy(settings_.warnings(), std::back_inserter(found_.notes));
        found_.settings_files = files_.take_used();
    }

    [[nodiscard]] bool is_followed(const fs::path& file) const {
        const std::string& followed = options_.history.followed;
        std::error_code error;
        return !followed.empty() && (normal_folder(followed) == file || fs::equivalent(followed, file, error));
    }

    // Such a file may now be empty or invalid, so that its content does not identify it.
    [[nodiscard]] bool was_proposer_config(const fs::path& file) const {
        const fs::path name = file.filename();
        return files_.used_before().contains(file) && name != kKeySettingsFile && name != kLighthouseFile &&
               name != kTekuFile && !is_rocket_pool_file(file);
    }

    void skip(const std::string& why, const std::string& what) {
        const auto known = std::ranges::find(skipped_, why, [](const auto& one) { return one.first; });
        if (known != skipped_.end()) {
            known->second.push_back(what);
        } else {
            skipped_.push_back({why, {what}});
        }
    }

    void visit(const fs::path& folder, const Listing& listing, int depth) {
        if (listing.has(kLighthouseFile) || files_.used_before().contains(folder / kLighthouseFile)) {
            return read_lighthouse(folder, listing);
        }
        const std::optional<PublicKey> named = key_in_name(folder);
        if (!named) settings_.read_stores_in(folder, problems_);
        const std::size_t before = found_.keys.size() + found_.disabled.size();
        for (const fs::path& file : listing.files) {
            const std::string extension = file.extension().string();
            if (extension == ".yaml" || extension == ".yml") read_signer_file(file);
        }
        const bool disabled = listing.has(kNimbusDisabled);  // it looks at every file, and there may be many
        std::vector<FileContent> contents(listing.files.size());
        parallel_for(contents.size(), std::min(options_.threads, contents.size() / kFilesPerThreadMin),
                     [&](std::size_t i) { contents[i] = classify(listing.files[i]); });
        for (std::size_t i = 0; i < contents.size(); ++i) add_file(listing.files[i], std::move(contents[i]), disabled);
        const bool has_keystore = found_.keys.size() + found_.disabled.size() > before;
        // Nimbus has the same files for a key at a remote signer.
        if (named && !has_keystore && disabled) found_.disabled.push_back(*named);
        if (named && !has_keystore && !disabled) found_.remote_settings[*named].fill_up(nimbus_settings(folder, problems_));
        // Subdirectories next to keystores are never loaded: keys may have been moved there to disable them.
        if (depth == 0 && has_keystore) return report_keys_below(listing);
        for (const fs::path& link : listing.links) {
            if (!is_retired(link)) skip("symbolic link to a directory", shown(link));
        }
        for (const fs::path& below : listing.folders) descend(below, depth + 1);
    }

    void descend(const fs::path& folder, int depth) {
        if (is_retired(folder)) {
            if (has_keys(folder)) skip("directory name suggests retired keys", shown(folder));
            return;
        }
        if (depth > kFolderDepthMax) return;
        const Listing listing = list(folder);
        if (listing.error) {
            problems_.push_back("cannot read " + folder.string() + ": " + listing.error.message());
        } else {
            visit(folder, listing, depth);
        }
    }

    // Checks only the directory and its direct subdirectories.
    [[nodiscard]] static bool has_keys(const fs::path& folder) {
        const auto is_keystore = [](const fs::path& file) {
            if (file.extension() != ".json") return false;
            const Result<std::string> text = read_text_file(file.string(), kKeyFileBytesMax);
            return text && look_at_json(text.value()).named.has_value();
        };
        const Listing listing = list(folder);
        return std::ranges::any_of(listing.files, is_keystore) ||
               std::ranges::any_of(listing.folders,
                                   [&](const fs::path& below) { return std::ranges::any_of(list(below).files, is_keystore); });
    }

    void report_keys_below(const Listing& listing) {
        for (const fs::path& below : listing.folders) {
            if (has_keys(below)) skip("subdirectory of a keystore directory; specify it directly to load it", shown(below));
        }
    }

    void read_lighthouse(const fs::path& folder, const Listing& listing) {
        const fs::path file = folder / kLighthouseFile;
        if (!files_.require(file, problems_)) return;
        LighthouseKeys all = read_lighthouse_file(file);
        std::ranges::move(all.problems, std::back_inserter(problems_));
        for (const auto& [key, settings] : all.remote) skip(kAtRemoteSigner, to_short_hex(key));
        found_.remote_settings.merge(all.remote);
        if (listing.has("builder_definitions.yml")) {
            found_.notes.push_back(shown(folder / "builder_definitions.yml") +
                                   " is not read; if it lists builders, set them in --proposer-settings");
        }
        std::unordered_set<PublicKey> named;
        for (const PublicKey& key : all.disabled) named.insert(key);
        for (const FoundKey& key : all.keys) named.insert(*key.named);
        found_.disabled.insert(found_.disabled.end(), all.disabled.begin(), all.disabled.end());
        std::ranges::move(all.keys, std::back_inserter(found_.keys));
        for (const fs::path& below : listing.folders) {
            const std::optional<PublicKey> key = key_in_name(below);
            if (key && !named.contains(*key)) skip(std::string{"not in "} + kLighthouseFile, shown(below));
        }
    }

    // Clients receive this file's path as a flag, so only its content identifies it.
    void read_proposer_config() {
        std::erase_if(proposer_files_, [this](const fs::path& file) { return is_followed(file); });
        for (const fs::path& file : files_.used_before()) {
            if (proposer_files_.empty() && was_proposer_config(file) && !is_followed(file)) proposer_files_.push_back(file);
        }
        if (proposer_files_.empty()) return;
        const fs::path& file = proposer_files_.front();
        if (proposer_files_.size() > 1) {
            return problems_.push_back(file.string() + " and " + proposer_files_[1].string() +
                                       " are both proposer configurations; keep only one in the key directory");
        }
        const auto parse = [&](std::string_view text, Problems& problems) {
            proposer_config_ = parse_proposer_config(text, file.string(), problems);
            if (!problems.empty()) problems.front() += "; correct this file, or move it out of the key directory";
        };
        files_.load(file, parse, problems_);
        found_.proposer_config = file.string();
        found_.notes.push_back("fee recipients and builder settings are taken from " + shown(file));
        found_.notes.insert(found_.notes.end(), proposer_config_.warnings.begin(), proposer_config_.warnings.end());
        found_.defaults = proposer_config_.defaults;
    }

    void read_signer_file(const fs::path& file) {
        if (was_proposer_config(file) || is_followed(file)) return proposer_files_.push_back(file);
        const Result<std::string> read = read_text_file(file.string(), kWalletBytesMax);
        if (!read && !is_not_text(read)) return;
        const std::string content = read ? read.value() : ascii_of(file);
        if (is_proposer_config(content)) return proposer_files_.push_back(file);
        if (const std::string problem = empty_file_problem(file, content); !problem.empty())
            return problems_.push_back(problem);
        if (is_blank(content)) return skip("empty file", shown(file));
        const bool has_key = content.contains("keystoreFile") || content.contains("privateKey");
        if (!read && has_key) return problems_.push_back(read.error().message);
        SignerKeys all = read_web3signer_file(file);
        std::ranges::move(all.problems, std::back_inserter(problems_));
        for (const std::string& why : all.unusable) skip(why, shown(file));
        for (FoundKey& key : all.keys) {
            if (key.form == KeyForm::kKeystore) {
                claimed_.insert(key.file.lexically_normal());
                const Result<std::string> text = read_text_file(key.file.string(), kKeyFileBytesMax);
                if (text) key.named = look_at_json(text.value()).named;
            }
            found_.keys.push_back(std::move(key));
        }
    }

    // Called by several threads at once.
    [[nodiscard]] FileContent classify(const fs::path& file) const {
        using Kind = FileContent::Kind;
        const std::string name = file.filename().string();
        if (file.extension() != ".json" && !is_uuid(name)) return classify_other_file(file);
        if (name.starts_with('.') || name == kTekuFile) return {Kind::kUnrelated};
        if (was_proposer_config(file) || is_followed(file)) return {Kind::kProposerConfig};
        if (claimed_.contains(file)) return {Kind::kIgnored};
        std::error_code error;
        const std::uintmax_t size = fs::file_size(file, error);
        if (!error && size > kWalletBytesMax) return {Kind::kUnrelated};
        Result<std::string> text = read_text_file(file.string(), kWalletBytesMax);
        if (!text && !is_not_text(text)) return {Kind::kJson};
        std::string content = text ? std::move(text.value()) : ascii_of(file);
        // Commands import the file of this name, so they must not report it as skipped.
        if (is_interchange(content)) return {name == "slashing_protection.json" ? Kind::kIgnored : Kind::kUnrelated};
        if (is_proposer_config(content)) return {Kind::kProposerConfig};
        if (std::string problem = empty_file_problem(file, content); !problem.empty())
            return {.kind = Kind::kInvalid, .problem = std::move(problem)};
        const JsonFacts facts = look_at_json(content);
        if (!facts.named && name.starts_with("deposit_data")) return {Kind::kUnrelated};
        // A keystore that is not text is read again, and then gets its error.
        return {Kind::kJson, facts, text && facts.named && size <= kKeyFileBytesMax ? std::move(content) : std::string{}};
    }

    void add_file(const fs::path& file, FileContent content, bool disabled) {
        if (content.kind == FileContent::Kind::kIgnored) return;
        if (content.kind == FileContent::Kind::kInvalid) return problems_.push_back(content.problem);
        if (content.kind == FileContent::Kind::kUnrelated) return skip(kNoKeystore, shown(file));
        if (content.kind == FileContent::Kind::kProposerConfig) return proposer_files_.push_back(file);
        if (content.kind == FileContent::Kind::kMisnamed) return misnamed_.push_back({file, content.facts.named});
        FoundKey key;
        key.file = file;
        key.keystore = std::move(content.keystore);
        const JsonFacts& facts = content.facts;
        if (facts.kind == JsonKind::kSomethingElse) return skip(kNoKeystore, shown(file));
        if (facts.kind == JsonKind::kRemoteKey) return skip(kAtRemoteSigner, shown(file));
        if (facts.kind == JsonKind::kShare) return skip("key share, not a full key", shown(file));
        // Unrelated files may also be named with a UUID.
        if (file.extension() != ".json" && !facts.named) return;
        if (facts.kind == JsonKind::kWallet) key.form = KeyForm::kWallet;
        key.named = facts.named ? facts.named : key_in_name(file.parent_path());
        key.origin = client_of(key);
        if (disabled && key.named) {
            found_.disabled.push_back(*key.named);
        } else if (disabled) {
            skip("disabled", shown(file));
        } else {
            found_.keys.push_back(std::move(key));
        }
    }

    // Also removes copies of the key in other clients' directories.
    void remove_disabled() {
        std::unordered_set<PublicKey> disabled;
        for (const PublicKey& key : found_.disabled) {
            if (disabled.insert(key).second) skip("disabled", to_short_hex(key));
        }
        for (FoundKey& key : std::exchange(found_.keys, {}))
            (key.named && disabled.contains(*key.named) ? found_.disabled_files : found_.keys).push_back(std::move(key));
    }

    // Rocket Pool stores each key in every client's layout. Two files for one key in the same directory are probably a mistake;
    // both are kept, and the caller that decrypts them decides.
    void merge_duplicates() {
        std::unordered_map<PublicKey, std::size_t> places;
        std::vector<FoundKey> once;
        for (FoundKey& key : found_.keys) {
            const bool is_new = !key.named || places.try_emplace(*key.named, once.size()).second;
            if (!is_new) {
                FoundKey& first = once[places.at(*key.named)];
                note_conflict(first, key);
                first.settings.fill_up(key.settings);
                first.copies.push_back({key.file, key.origin});
                skip("duplicate of a key in another file", shown(key.file));
                if (first.file.parent_path() != key.file.parent_path()) continue;
            }
            once.push_back(std::move(key));
        }
        found_.keys = std::move(once);
    }

    void note_conflict(const FoundKey& used, const FoundKey& copy) {
        const std::optional<Address>& ours = used.settings.fee_recipient;
        const std::optional<Address>& other = copy.settings.fee_recipient;
        if (!ours || !other || ours == other) return;
        found_.notes.push_back("two fee recipients for one key: " + to_hex(*ours) + " for " + shown(used.file) +
                               " is used, not " + to_hex(*other) + " for " + shown(copy.file) + "; " + kKeySettingsFile +
                               " can override this choice");
    }

    // Called by several threads at once.
    void add_password_files(FoundKey& key) const {
        if (!options_.password_file.empty()) {
            key.passwords = {options_.password_file};
            key.own_password.reset();
            return;
        }
        std::vector<std::string> places = password_candidates(key);
        // The locations in the client's own files come first, unless the user specified a password directory.
        key.passwords.insert(options_.passwords.empty() ? key.passwords.end() : key.passwords.begin(),
                             std::make_move_iterator(places.begin()), std::make_move_iterator(places.end()));
    }

    // `of_client`: from the files that a client keeps with the key. Teku ranks its API's settings below the key's entry in a
    // proposer configuration.
    [[nodiscard]] KeySettings own_settings_of(const PublicKey& key, const KeySettings& of_client) const {
        const auto in = [&key](const std::map<PublicKey, KeySettings>& all) {
            const auto found = all.find(key);
            return found == all.end() ? KeySettings{} : found->second;
        };
        KeySettings settings = in(own_.by_key);
        for (const KeySettings& weaker :
             {of_client, in(settings_.of_lodestar()), in(proposer_config_.by_key), in(settings_.of_teku())}) {
            settings.fill_up(weaker);
        }
        return settings;
    }

    void complete(FoundKey& key) {
        if (key.named) key.settings = own_settings_of(*key.named, key.settings);
        key.own_settings = key.settings;
        key.settings.fill_up(proposer_config_.defaults);
        settings_.add_node_fee_recipient(key, root_, problems_);
    }

    void complete_remote_settings() {
        using ByKey = std::map<PublicKey, KeySettings>;
        ByKey& remote = found_.remote_settings;
        for (const ByKey* source : std::array<const ByKey*, 4>{&own_.by_key, &settings_.of_lodestar(), &proposer_config_.by_key,
                                                               &settings_.of_teku()}) {
            for (const auto& [key, settings] : *source) remote.try_emplace(key);
        }
        for (const PublicKey& key : found_.disabled) {
            if (const auto entry = remote.extract(key)) found_.disabled_settings[key] = own_settings_of(key, entry.mapped());
        }
        for (const FoundKey& key : found_.keys) {
            if (key.named) remote.erase(*key.named);
        }
        for (auto& [key, settings] : remote) {
            settings = own_settings_of(key, settings);
            if (!settings.empty()) settings.fill_up(proposer_config_.defaults);
        }
        std::erase_if(remote, [](const auto& entry) { return entry.second.empty(); });
    }

    // Strings, because a key has a dozen candidates, and constructing a path takes longer than looking the file up.
    [[nodiscard]] std::vector<std::string> password_candidates(const FoundKey& key) const {
        const std::string name = key.file.stem().string();
        const std::string hex = key.named ? to_hex(*key.named) : name;
        const fs::path folder = key.file.parent_path();
        if (const fs::path& given = options_.passwords; !given.empty()) {
            return {joined(given, name + ".txt"), joined(given, hex), joined(given, hex + ".txt"),
                    joined(given / folder.lexically_relative(root_), name + ".txt")};
        }
        std::vector<std::string> places{joined(folder, name + ".txt"), joined(folder, name + ".password"),
                                        folder.string() + "-passwords/" + name + ".txt", joined(folder, "secret")};
        std::vector<std::string> shared;
        fs::path at = folder;
        for (int depth = 0; depth <= kFolderDepthMax; ++depth, at = at.parent_path()) {
            places.push_back(joined(at, "secrets/" + hex));
            places.push_back(joined(at, "passwords/" + name + ".txt"));
            if (at == above_root_) break;  // a shared password there belongs to another directory
            for (const char* one : {"password.txt", "passphrase.txt", "wallet-password.txt"}) shared.push_back(joined(at, one));
            if (!at.has_relative_path()) break;
        }
        std::ranges::move(shared, std::back_inserter(places));
        return places;
    }

    // A backup copy of a key that was found needs no message.
    void report_misnamed() {
        if (misnamed_.empty()) return;
        std::set<PublicKey> known{found_.disabled.begin(), found_.disabled.end()};
        for (const FoundKey& key : found_.keys) {
            if (key.named) known.insert(*key.named);
        }
        for (const auto& [file, key] : misnamed_) {
            if (claimed_.contains(file) || (key && known.contains(*key))) continue;
            skip("keystore whose name does not end in .json", shown(file));
        }
    }

    void report_skipped() {
        // Files that are not keystores matter least, so they come last.
        std::stable_partition(skipped_.begin(), skipped_.end(), [](const auto& one) { return one.first != kNoKeystore; });
        for (const auto& [why, what] : skipped_) {
            const std::size_t more = what.size() - 1;
            found_.notes.push_back("skipped (" + why + "): " + what.front() +
                                   (more == 0 ? "" : " (and " + std::to_string(more) + " more)"));
        }
    }
};

}  // namespace

WipedText::~WipedText() { OPENSSL_cleanse(text_.data(), text_.size()); }

bool is_retired(const fs::path& folder) {
    std::string name = folder.filename().string();
    std::ranges::transform(name, name.begin(), [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
    return name.starts_with('.') || std::ranges::find(kRetiredNames, name) != kRetiredNames.end();
}

Result<KeyFolder> read_key_folder(const KeyFolderOptions& options) { return FolderReader{options}.read(); }

}  // namespace holdfast::signing
