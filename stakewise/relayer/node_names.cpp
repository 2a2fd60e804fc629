#include "stakewise/relayer/node_names.hpp"

#include <openssl/crypto.h>

#include <sstream>

#include "shared/base/base64.hpp"
#include "shared/base/types.hpp"

namespace holdfast::relayer {

namespace {

constexpr std::size_t kWordMax = 200;

// RFC 7617.
std::string basic_header(const std::string& name, const std::string& password) {
    return "Basic " + to_base64(name + ":" + password);
}

}  // namespace

Result<NodeNames> NodeNames::parse(std::string_view text) {
    NodeNames names;
    std::istringstream lines{std::string{text}};
    std::size_t number = 0;
    for (std::string line; std::getline(lines, line);) {
        ++number;
        const auto wrong = [number](const std::string& what) {
            return failure(ErrorCode::kMalformed, "line " + std::to_string(number) + " " + what);
        };
        std::istringstream words{line};
        std::string index_text;
        if (!(words >> index_text) || index_text.starts_with('#')) continue;
        std::string name;
        std::string password;
        words >> name >> password;
        std::string cluster;
        std::getline(words >> std::ws, cluster);
        if (cluster.starts_with('#')) cluster.clear();
        while (!cluster.empty() && std::isspace(static_cast<unsigned char>(cluster.back())) != 0) cluster.pop_back();
        const Result<std::uint64_t> index = parse_decimal(index_text);
        if (!index || password.empty()) return wrong("must contain a share index, a name, and a password or -");
        if (name.size() > kWordMax || password.size() > kWordMax || name.contains(':'))
            return wrong("has a name or password that is too long, or a name with a colon");
        const bool open = password == "-";
        const Entry entry{name, open ? "" : basic_header(name, password)};
        if (!names.entries_.emplace(Node{cluster, index.value()}, entry).second) return wrong("repeats node " + index_text);
    }
    return names;
}

const NodeNames::Entry* NodeNames::find(const Node& node) const {
    auto found = entries_.find(node);
    if (found == entries_.end()) found = entries_.find({"", node.second});
    return found == entries_.end() ? nullptr : &found->second;
}

std::string NodeNames::of(const Node& node) const {
    const Entry* entry = find(node);
    return entry == nullptr ? "" : entry->name;
}

std::string NodeNames::short_text(const Node& node) const {
    const std::string name = of(node);
    return std::to_string(node.second) + (name.empty() ? "" : " (" + name + ")");
}

std::string NodeNames::text(const Node& node) const {
    const std::string name = of(node);
    return "node " + std::to_string(node.second) + " of " + node.first + (name.empty() ? "" : " (" + name + ")");
}

bool NodeNames::may_submit(const Node& node, std::string_view authorization) const {
    const Entry* entry = find(node);
    if (entry == nullptr || entry->header.empty()) return true;
    return authorization.size() == entry->header.size() &&
           CRYPTO_memcmp(authorization.data(), entry->header.data(), authorization.size()) == 0;
}

}  // namespace holdfast::relayer
