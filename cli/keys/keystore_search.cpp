#include "cli/keys/keystore_search.hpp"

#include <algorithm>
#include <set>
#include <string>

#include "shared/base/file.hpp"
#include "shared/signing/keystore.hpp"

namespace holdfast::cli {

namespace {

namespace fs = std::filesystem;

void examine_key_file(const fs::path& file, KeystoreSearch& found) {
    constexpr std::size_t kBytesMax = 64U << 20U;
    constexpr std::size_t kUuidSize = 36;  // ethdo's file names
    const bool yaml = file.extension() == ".yaml" || file.extension() == ".yml";
    if (!yaml && file.extension() != ".json" && (file.has_extension() || file.filename().native().size() != kUuidSize)) return;
    Result<std::string> text = read_text_file(file.string(), kBytesMax);
    // A keystore in another encoding still holds a key. Its member names are ASCII.
    if (!text && text.error().cause == ErrorCause::kNotText) text = read_file(file.string(), kBytesMax);
    if (text) std::erase(text.value(), '\0');
    if (!text && text.error().code == ErrorCode::kIo) found.unreadable.push_back(file);
    // Web3Signer's type file-raw holds an unencrypted key.
    if (!text || !text.value().contains(yaml ? "file-raw" : R"("crypto")")) return;
    std::optional<PublicKey> key = signing::look_at_json(text.value()).named;
    if (const auto named = parse_hex<PublicKey>(file.parent_path().filename().string()); named && !key) key = named.value();
    found.files.push_back({file, key});
}

}  // namespace

KeystoreSearch search_keystores(const fs::path& path) {
    KeystoreSearch found;
    std::set<fs::path> visited;
    for (std::vector<fs::path> pending{path}; !pending.empty();) {
        const fs::path next = std::move(pending.back());
        pending.pop_back();
        std::error_code error;
        if (fs::is_regular_file(next, error)) examine_key_file(next, found);
        if (!fs::is_directory(next, error) || !visited.insert(resolved_path(next)).second) continue;
        for (fs::directory_iterator it{next, error}, end; !error && it != end; it.increment(error))
            pending.push_back(it->path());
        if (error && next.filename() != "lost+found") found.unreadable.push_back(next);
    }
    std::ranges::sort(found.files, {}, &KeystoreSearch::File::path);
    return found;
}

fs::path resolved_path(const fs::path& path) {
    std::error_code error;
    const fs::path absolute = fs::absolute(path, error);
    // The first pass stops resolving at a missing folder, which a later ".." may cancel.
    fs::path resolved = fs::weakly_canonical(fs::weakly_canonical(absolute, error), error);
    if (error || resolved.empty()) resolved = absolute.lexically_normal();
    return resolved.has_filename() ? resolved : resolved.parent_path();
}

bool is_within(const fs::path& path, const fs::path& folder) {
    if (path.empty() || folder.empty()) return false;
    const fs::path outer = resolved_path(folder);
    std::error_code error;
    for (fs::path at = resolved_path(path);; at = at.parent_path()) {
        // A bind mount gives one folder two paths.
        if (at == outer || fs::equivalent(at, outer, error)) return true;
        if (!at.has_relative_path()) return false;
    }
}

}  // namespace holdfast::cli
