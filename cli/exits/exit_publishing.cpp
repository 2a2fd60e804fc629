#include "cli/exits/exit_publishing.hpp"

#include <filesystem>
#include <set>

#include "cli/request_loop.hpp"
#include "shared/base/file.hpp"
#include "shared/beacon/http_beacon_node.hpp"
#include "shared/beacon/messages/exits.hpp"

namespace holdfast::cli {

namespace {

constexpr std::size_t kFileBytesMax = 64U << 20U;

using SignedExits = std::vector<ethereum::SignedVoluntaryExit>;

Task<void> publish_to(const Clock& clock, beacon::BeaconNode& node, const SignedExits& exits, Duration limit,
                      ExitDelivery& delivery) {
    for (std::size_t i = 0; i < exits.size(); ++i) {
        auto body = std::make_shared<const std::string>(beacon::encode_exit(exits[i]));
        const Result<void> accepted = co_await node.publish_exit(std::move(body), clock.steady() + limit);
        if (accepted) {
            delivery.accepted[i] = true;
        } else {
            delivery.refusals.push_back("validator " + to_string(exits[i].message.validator_index) + ": " +
                                        accepted.error().message);
        }
    }
}

Result<SignedExits> read_exit_folder(const std::string& folder) {
    std::set<std::string> files;
    std::error_code error;
    for (const std::filesystem::directory_entry& entry : std::filesystem::directory_iterator{folder, error}) {
        if (entry.path().extension() == ".json" && entry.is_regular_file(error)) files.insert(entry.path().string());
    }
    if (files.empty()) return failure(ErrorCode::kNotFound, folder + " has no readable .json file");
    SignedExits all;
    for (const std::string& file : files) {
        HOLDFAST_TRY(const SignedExits exits, read_exits(file));
        all.insert(all.end(), exits.begin(), exits.end());
    }
    return all;
}

}  // namespace

ExitDelivery publish_exits(const std::vector<std::string>& urls, const SignedExits& exits, Duration limit) {
    ExitDelivery delivery{std::vector<bool>(exits.size(), false), {}};
    RequestLoop loop;
    std::vector<std::unique_ptr<beacon::BeaconNode>> nodes;
    TaskGroup tasks{loop.executor()};
    for (const std::string& url : urls) {
        nodes.push_back(beacon::make_http_beacon_node(*loop.http, loop.clock(), url));
        tasks.spawn("publish exits", publish_to(loop.clock(), *nodes.back(), exits, limit, delivery));
    }
    loop.finish(tasks);
    return delivery;
}

std::string render_exits(const SignedExits& exits) {
    if (exits.size() == 1) return beacon::encode_exit(exits.front()) + "\n";
    std::string text = "[";
    for (const ethereum::SignedVoluntaryExit& exit : exits)
        text += (text.size() > 1 ? ",\n" : "\n") + beacon::encode_exit(exit);
    return text + "\n]\n";
}

Result<SignedExits> read_exits(const std::string& file) {
    if (std::error_code error; std::filesystem::is_directory(file, error)) return read_exit_folder(file);
    HOLDFAST_TRY(const std::string text, read_text_file(file, kFileBytesMax));
    Result<SignedExits> exits = beacon::decode_exits(text);
    if (!exits) return with_context(file + " has no signed exit", exits.error());
    if (exits.value().empty()) return failure(ErrorCode::kMalformed, file + " has no signed exit: its list is empty");
    return exits;
}

}  // namespace holdfast::cli
