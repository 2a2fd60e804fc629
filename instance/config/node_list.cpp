#include "instance/config/node_list.hpp"

#include <algorithm>
#include <filesystem>

#include "shared/base/file.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/net/url.hpp"

namespace holdfast::instance {
namespace {

void write_urls(JsonWriter& json, const char* name, const std::vector<std::string>& urls) {
    json.list(name, urls, [&json](const std::string& url) { json.value(url); });
}

std::vector<std::string> urls_in(const Json::Value& object, const char* name) {
    std::vector<std::string> urls;
    for (const Json::Value& url : items(part(object, name))) urls.push_back(text_of(url));
    return urls;
}

void write_node_list(JsonWriter& json, const char* name, const NodeList& list) {
    json.object(name, [&] {
        write_urls(json, "nodes", list.urls);
        json.count("threshold", list.threshold);
    });
}

NodeList node_list_in(const Json::Value& object) { return {urls_in(object, "nodes"), number_in(object, "threshold")}; }

}  // namespace

std::string render(const NodeChange& change) {
    JsonWriter json;
    json.object([&] {
        write_urls(json, "nodes", change.nodes);
        write_urls(json, "add", change.add);
        write_urls(json, "remove", change.remove);
        json.count("threshold", change.threshold);
        json.member("force", change.force);
    });
    return json.take_line();
}

Result<NodeChange> parse_node_change(std::string_view json) {
    HOLDFAST_TRY(const Json::Value object, parse_object(json));
    return NodeChange{urls_in(object, "nodes"), urls_in(object, "add"), urls_in(object, "remove"),
                      number_in(object, "threshold"), bool_in(object, "force")};
}

bool same_node(std::string_view url, std::string_view other) {
    return net::without_trailing_slashes(url) == net::without_trailing_slashes(other);
}

Result<NodeList> changed_list(const NodeList& list, const NodeChange& change) {
    NodeList result{change.nodes.empty() ? list.urls : change.nodes, change.threshold};
    for (const std::string& gone : change.remove) {
        // Status and checks show only HOST:PORT.
        std::erase_if(result.urls, [&](const std::string& url) {
            const std::string origin = net::origin(url);
            return same_node(url, gone) || same_node(origin, gone) || net::Url{url}.host_and_port() == gone;
        });
    }
    for (const std::string& added : change.add) {
        const auto same = [&added](const std::string& url) { return same_node(url, added); };
        if (std::ranges::none_of(result.urls, same)) result.urls.push_back(added);
    }
    if (result.threshold == 0 && result.urls.size() == list.urls.size()) result.threshold = list.threshold;
    if (result.urls.empty()) return failure(ErrorCode::kRefused, "no beacon node would remain");
    if (result.urls.size() == 2 && result.threshold == 0 && result != list) {
        return failure(ErrorCode::kRefused,
                       "two beacon nodes need --attestation-threshold: 1 for fallback, or 2 for agreement");
    }
    return result;
}

std::string stored_nodes_file(const std::string& data_dir) { return data_dir + "/beacon-nodes.json"; }

Result<NodeList> read_stored_nodes(const std::string& data_dir, const NodeList& configured) {
    constexpr std::size_t kFileBytesMax = 1U << 20U;
    const std::string file = stored_nodes_file(data_dir);
    if (std::error_code error; data_dir.empty() || !std::filesystem::exists(file, error)) return configured;
    HOLDFAST_TRY(const std::string text, read_file(file, kFileBytesMax));
    const Result<Json::Value> stored = parse_object(text);
    if (!stored || number_in(stored.value(), "version") != 1 || urls_in(part(stored.value(), "chosen"), "nodes").empty()) {
        return failure(ErrorCode::kMalformed, file + " is damaged; delete it to use the configured nodes");
    }
    if (node_list_in(part(stored.value(), "configured")) != configured) return configured;
    return node_list_in(part(stored.value(), "chosen"));
}

Result<void> store_nodes(const std::string& data_dir, const NodeList& configured, const NodeList& chosen) {
    JsonWriter json;
    json.object([&] {
        json.count("version", 1);
        write_node_list(json, "configured", configured);
        write_node_list(json, "chosen", chosen);
    });
    // Node providers put API keys in their URLs.
    return write_private_file(stored_nodes_file(data_dir), json.take_line());
}

}  // namespace holdfast::instance
