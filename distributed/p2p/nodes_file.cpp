#include "distributed/p2p/nodes_file.hpp"

#include <toml++/toml.h>

#include <algorithm>
#include <array>
#include <set>

#include "distributed/lock/enr.hpp"
#include "shared/base/file.hpp"
#include "shared/base/toml_error.hpp"
#include "shared/base/toml_table.hpp"
#include "shared/net/certificates.hpp"
#include "shared/net/url.hpp"

namespace holdfast::distributed {
namespace {

constexpr std::size_t kFileBytesMax = 4U << 20U;
constexpr std::size_t kUrlsMax = 2;
constexpr std::string_view kLinkName = "node/";
constexpr std::string_view kFaultModel = "fault-model";
constexpr std::string_view kCrash = "crash";

class NodeReader {
public:
    NodeReader(const toml::table& table, NodesForm form, std::string where, Problems& problems)
        : table_{table}, planned_{form == NodesForm::kPlanned}, where_{std::move(where)}, problems_{problems} {}

    ClusterNode read() {
        for (const auto& [key, value] : table_) {
            if (planned_ && key.str() == "index") {
                report("index",
                       "this node already has key shares: a plan needs the identity of a new folder (`holdfast distributed "
                       "identity`, with --old for a resharing)");
            } else if (!is_known(key.str())) {
                report(key.str(), "unknown setting");
            }
        }
        ClusterNode node;
        if (!planned_) node.index = read_index();
        node.urls = read_urls();
        if (table_.contains(kFaultModel)) {
            node.crashes_only = table_[kFaultModel].value_exact<std::string>() == kCrash;
            if (!node.crashes_only) report(kFaultModel, "expected \"crash\"; omit the setting to tolerate Byzantine nodes");
        }
        if (node.tls()) read_certificate(node);
        if (node.tls() || planned_) read_signature(node);
        return node;
    }

private:
    const toml::table& table_;
    bool planned_;
    std::string where_;
    Problems& problems_;

    void report(std::string_view name, const std::string& what) {
        problems_.push_back(where_ + std::string{name} + ": " + what);
    }

    [[nodiscard]] bool is_known(std::string_view name) const {
        static constexpr std::array<std::string_view, 4> kKnown{"url", "fault-model", "signature", "certificate"};
        if (std::ranges::find(kKnown, name) != kKnown.end()) return true;
        return planned_ ? name == "record" || name == "exchange" : name == "index";
    }

    std::size_t read_index() {
        const auto index = table_["index"].value_exact<std::int64_t>();
        if (index && *index >= 0 && *index < static_cast<std::int64_t>(kOperatorsMax)) return static_cast<std::size_t>(*index);
        report("index", "expected a number from 0 to " + std::to_string(kOperatorsMax - 1));
        return 0;
    }

    std::vector<std::string> read_urls() {
        std::vector<std::string> urls;
        if (const auto one = table_["url"].value_exact<std::string>()) urls.push_back(*one);
        if (const toml::array* several = table_["url"].as_array()) {
            for (const toml::node& each : *several) urls.push_back(each.value_exact<std::string>().value_or(""));
        }
        if (urls.empty() || urls.size() > kUrlsMax) {
            report("url", "expected a URL such as \"https://10.0.0.1:3610\", or a list of two for a node that is a pair");
            return {};
        }
        for (std::string& url : urls) {
            url = net::without_trailing_slashes(url);
            if (const auto good = net::check_server_url(url); !good) {
                report("url", good.error().message);
                return {};
            }
            if (net::Url{url}.is_https() != net::Url{urls.front()}.is_https())
                report("url", "both URLs must use the same scheme");
            // Both machines of a pair have the same files, so they listen on the same port.
            if (net::port_of(url) != net::port_of(urls.front())) report("url", "both URLs must have the same port");
        }
        return urls;
    }

    void read_certificate(ClusterNode& node) {
        node.certificate = table_["certificate"].value_exact<std::string>().value_or("");
        if (node.certificate.empty()) report("certificate", "required for an https URL");
    }

    void read_signature(ClusterNode& node) {
        const auto signature = parse_hex<NodeSignature>(table_["signature"].value_exact<std::string>().value_or(""));
        if (!signature) return report("signature", "expected 0x and 128 hexadecimal digits");
        node.signature = signature.value();
    }
};

std::string quoted(const std::string& url) { return "\"" + url + "\""; }  // check_server_url() rejects quotes

// The bytes that the ENR key signs for a certificate, together with the lock hash.
std::array<std::uint8_t, 34> signed_bytes(std::size_t node, const std::array<std::uint8_t, 32>& fingerprint) {
    std::array<std::uint8_t, 34> bytes{static_cast<std::uint8_t>(node), static_cast<std::uint8_t>(node >> 8U)};
    std::ranges::copy(fingerprint, bytes.begin() + 2);
    return bytes;
}

Error node_error(const ClusterNode& node, const std::string& what) {
    return failure(ErrorCode::kRefused, "node " + std::to_string(node.index) + ": " + what);
}

}  // namespace

std::string link_name(std::size_t node) { return std::string{kLinkName} + std::to_string(node); }

std::string link_name(const ethereum::Secp256k1PublicKey& enr_key) {
    return std::string{kLinkName} + to_hex(ethereum::address_of(enr_key));
}

std::variant<std::vector<ClusterNode>, Problems> parse_nodes(std::string_view text, const std::string& file_name,
                                                             NodesForm form) {
    toml::table root;
    try {
        root = parse_toml(text);
    } catch (const toml::parse_error& error) {
        return Problems{file_name + " " + describe_toml_error(error.source().begin.line, error.description())};
    }
    Problems problems;
    std::vector<ClusterNode> nodes;
    for (const auto& [key, value] : root) {
        if (key.str() == "node" || (form == NodesForm::kPlanned && key.str() == "plan")) continue;
        problems.push_back(file_name + ": " + std::string{key.str()} + ": unknown setting");
    }
    const toml::array* tables = root["node"].as_array();
    if (tables == nullptr) return Problems{file_name + ": expected at least one [[node]] table"};
    for (const toml::node& each : *tables) {
        const std::string place = file_name + ": node table " + std::to_string(nodes.size() + 1) + ": ";
        const toml::table* table = each.as_table();
        if (table == nullptr) return Problems{place + "expected a [[node]] table"};
        nodes.push_back(NodeReader{*table, form, place, problems}.read());
        if (form == NodesForm::kPlanned) nodes.back().index = nodes.size() - 1;
    }
    if (!problems.empty()) return problems;
    std::ranges::stable_sort(nodes, {}, &ClusterNode::index);
    return nodes;
}

std::variant<std::vector<ClusterNode>, Problems> load_nodes(const std::string& file) {
    const auto text = read_text_file(file, kFileBytesMax);
    if (!text) return Problems{text.error().message};
    return parse_nodes(text.value(), file);
}

std::string render_nodes(std::span<const ClusterNode> nodes, NodesForm form) {
    const bool planned = form == NodesForm::kPlanned;
    std::string text;
    for (const ClusterNode& node : nodes) {
        if (!text.empty()) text += "\n";
        text += "[[node]]\n";
        if (!planned) text += "index = " + std::to_string(node.index) + "\n";
        text += "url = ";
        text += node.urls.size() == 1 ? quoted(node.urls[0]) : "[" + quoted(node.urls[0]) + ", " + quoted(node.urls[1]) + "]";
        text += "\n";
        if (node.crashes_only) text.append(kFaultModel).append(" = \"").append(kCrash).append("\"\n");
        if (node.tls() || planned) text += "signature = \"" + to_hex(node.signature) + "\"\n";
        if (node.tls()) {
            text += "certificate = '''\n" + node.certificate;
            if (!node.certificate.ends_with('\n')) text += "\n";
            text += "'''\n";
        }
    }
    return text;
}

std::string certificate_name(const ClusterNode& node) {
    const auto certificate_info = net::look_at_certificate(node.certificate);
    return certificate_info ? certificate_info.value().common_name : "";
}

Result<void> check_node(const ClusterNode& node, const ClusterLock& lock) {
    const auto& operators = lock.definition.operators;
    if (node.index >= operators.size())
        return node_error(node, "the lock only has nodes 0 to " + std::to_string(operators.size() - 1));
    if (!node.tls()) return success();
    const auto certificate_info = net::look_at_certificate(node.certificate);
    if (!certificate_info) return node_error(node, "certificate: " + certificate_info.error().message);
    HOLDFAST_TRY(const auto key, key_of_record(operators[node.index].enr));
    if (certificate_info.value().common_name != link_name(node.index) && certificate_info.value().common_name != link_name(key))
        return node_error(node, "its certificate is for '" + certificate_info.value().common_name + "'");
    if (certificate_info.value().signs_others) return node_error(node, "its certificate must not be a CA certificate");
    const auto bytes = signed_bytes(node.index, certificate_info.value().fingerprint);
    if (!verify_for_purpose(key, SignaturePurpose::kCertificate, cluster_id(lock), bytes, node.signature))
        return node_error(node, "its certificate was not signed with the node's ENR key for this lock");
    return success();
}

Problems check_nodes(std::span<const ClusterNode> nodes, const ClusterLock& lock) {
    Problems problems;
    std::set<std::size_t> seen;
    std::set<std::string> urls;
    for (const ClusterNode& node : nodes) {
        const std::string name = "node " + std::to_string(node.index);
        if (!seen.insert(node.index).second) problems.push_back(name + " appears twice");
        if (const auto good = check_node(node, lock); !good) problems.push_back(good.error().message);
        if (node.tls() != nodes.front().tls())
            problems.push_back(name + ": all nodes must use the same URL scheme, http or https");
        if (node.crashes_only != nodes.front().crashes_only)
            problems.push_back(name + ": fault-model must be the same on all nodes");
        for (const std::string& url : node.urls) {
            if (!urls.insert(url).second)
                problems.push_back(std::string(name).append(": its URL ").append(url).append(" appears twice"));
        }
    }
    for (std::size_t node = 0; node < lock.definition.operators.size(); ++node) {
        if (!seen.contains(node)) problems.push_back("node " + std::to_string(node) + " is missing");
    }
    return problems;
}

std::vector<net::Endpoint> where_to_listen(const ClusterNode& own) {
    const std::string host = net::host_of(own.urls.front());
    if (own.tls()) return {{!host.contains(':') ? "0.0.0.0" : "::", net::port_of(own.urls.front())}};
    std::vector<net::Endpoint> all;
    for (const std::string& url : own.urls) {
        const std::string address = net::host_of(url);
        all.push_back({address == "localhost" ? "127.0.0.1" : address, net::port_of(url)});
    }
    return all;
}

std::size_t quorum_of(std::span<const ClusterNode> nodes) {
    const bool crashes_only = !nodes.empty() && nodes.front().crashes_only;
    return crashes_only ? nodes.size() / 2 + 1 : (2 * nodes.size() + 2) / 3;
}

Result<NodeSignature> sign_certificate(const ClusterNode& node, const ClusterLock& lock,
                                       std::span<const std::uint8_t, 32> secret) {
    HOLDFAST_TRY(const auto certificate_info, net::look_at_certificate(node.certificate));
    return sign_for_purpose(secret, SignaturePurpose::kCertificate, cluster_id(lock),
                            signed_bytes(node.index, certificate_info.fingerprint));
}

}  // namespace holdfast::distributed
