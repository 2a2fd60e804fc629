#include "distributed/dkg/added_validators.hpp"

#include <sstream>
#include <string>
#include <system_error>

#include "distributed/p2p/listen_file.hpp"
#include "distributed/reshare/past_shares.hpp"
#include "shared/base/file.hpp"

namespace holdfast::distributed {
namespace {

// The node's entry of nodes.toml, without the signature, which differs in a plan.
std::string link_text(ClusterNode node) {
    node.signature = {};
    return render_nodes({&node, 1});
}

}  // namespace

Result<void> check_links_unchanged(const CeremonyPlan& plan, const std::filesystem::path& old_folder) {
    const std::string file = (old_folder / kNodesFile).string();
    if (std::error_code error; !std::filesystem::exists(file, error)) return success();
    const auto loaded = load_nodes(file);
    if (const auto* problems = std::get_if<Problems>(&loaded)) return failure(ErrorCode::kMalformed, problems->front());
    for (const ClusterNode& node : std::get<0>(loaded)) {
        if (node.index < plan.nodes.size() && link_text(node) == link_text(plan.nodes[node.index].link)) continue;
        return failure(ErrorCode::kRefused, "the identity of node " + std::to_string(node.index) +
                                                " has another URL, certificate or fault model than " + file +
                                                ", so its running peers would reject it. Its operator must run `holdfast "
                                                "distributed identity NEWFOLDER --old FOLDER --new`, without --url");
    }
    return success();
}

Result<void> carry_over_node_files(const std::filesystem::path& old_folder, const std::filesystem::path& new_folder) {
    for (const char* name : {kListenFile, kOldLockFile, kHistoryTakenFile}) {
        const Result<std::string> text = read_file((old_folder / name).string(), kLockBytesMax);
        if (!text && text.error().code == ErrorCode::kNotFound) continue;
        if (!text) return text.error();
        HOLDFAST_TRY(write_private_file((new_folder / name).string(), text.value()));
    }
    return success();
}

Result<void> mark_superseded(const std::filesystem::path& old_folder, const ClusterLock& new_lock, std::size_t first) {
    std::string text = "The lock with the hash " + to_hex(new_lock.lock_hash) + " adds these validators:\n";
    for (std::size_t i = first; i < new_lock.validators.size(); ++i) text += to_hex(new_lock.validators[i].key) + "\n";
    return write_private_file((old_folder / kSupersededFile).string(), text);
}

std::vector<PublicKey> read_added_validators(const std::filesystem::path& folder) {
    std::vector<PublicKey> keys;
    const Result<std::string> text = read_file((folder / kSupersededFile).string(), kLockBytesMax);
    if (!text) return keys;
    std::istringstream lines{text.value()};
    for (std::string line; std::getline(lines, line);) {
        if (const auto key = parse_hex<PublicKey>(line)) keys.push_back(key.value());
    }
    return keys;
}

Result<void> check_not_superseded(const std::filesystem::path& folder) {
    const std::filesystem::path file = folder / kSupersededFile;
    if (std::error_code error; !std::filesystem::exists(file, error)) return success();
    return failure(ErrorCode::kRefused,
                   "the lock beside " + file.string() +
                       " lacks validators that were added later: use the folder that has them. If they will "
                       "never be deposited, delete that file");
}

Result<void> mark_reshared(const std::filesystem::path& old_folder) {
    return write_private_file((old_folder / kResharedFile).string(), "A resharing has created new shares of these keys.\n");
}

Result<void> check_not_reshared(const std::filesystem::path& folder) {
    const std::filesystem::path file = folder / kResharedFile;
    if (std::error_code error; !std::filesystem::exists(file, error)) return success();
    return failure(ErrorCode::kRefused,
                   "the shares beside " + file.string() +
                       " were reshared or are being reshared, and the new cluster would lack the added validators: add them to "
                       "the new folders. If all operators have deleted those, delete that file");
}

}  // namespace holdfast::distributed
