#include "instance/config/node_access.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include "instance/config/settings.hpp"
#include "shared/base/base64.hpp"
#include "shared/base/file.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/remote/key_list.hpp"
#include "shared/signing/settings_files.hpp"

namespace holdfast::instance {

namespace {

constexpr std::size_t kSecretBytesMax = 16U << 10U;
constexpr std::string_view kBlanks = " \t\r\n";
// Each request sets these itself.
constexpr std::array<std::string_view, 4> kReservedHeaders{"accept", "content-type", "content-length", "eth-consensus-version"};

std::string trimmed(std::string_view text) {
    const auto first = text.find_first_not_of(kBlanks);
    if (first == std::string_view::npos) return {};
    return std::string{text.substr(first, text.find_last_not_of(kBlanks) - first + 1)};
}

// The options for one kind of server.
struct AccessOptions {
    std::string one;  // the prefix of the option names, such as "beacon-node"
    std::string all;  // the name of the URL list in messages
    const std::vector<std::string>& urls;
    const std::vector<std::string>& headers;
    const std::vector<std::string>& ca;
    const std::vector<std::string>& certificate;
    const std::vector<std::string>& key;
};

// One item of an option, and the indices of the nodes that it applies to.
struct ScopedItem {
    std::vector<std::size_t> nodes;
    std::string value;
};

// Parses "VALUE" (all nodes) or "URL VALUE", where URL is a node's full URL or only its scheme, host and port.
Result<ScopedItem> read_item(const std::string& item, const AccessOptions& options) {
    const std::vector<std::string>& urls = options.urls;
    ScopedItem result;
    const bool one = net::Url{item}.is_http_or_https();
    if (!one) {
        result.value = trimmed(item);
        for (std::size_t i = 0; i < urls.size(); ++i) result.nodes.push_back(i);
        return result;
    }
    const auto end = std::min(item.find_first_of(kBlanks), item.size());
    const std::string url = net::without_trailing_slashes(item.substr(0, end));
    result.value = trimmed(item.substr(end));
    if (result.value.empty()) {
        return failure(ErrorCode::kInvalidArgument, "expected a space and a value after " + net::redact(url));
    }
    for (std::size_t i = 0; i < urls.size(); ++i) {
        if (net::without_trailing_slashes(urls[i]) == url || net::origin(urls[i]) == url) result.nodes.push_back(i);
    }
    if (!result.nodes.empty()) return result;
    return failure(ErrorCode::kInvalidArgument, net::redact(url) + " is not one of the " + options.all);
}

bool is_header_name(std::string_view name) {
    constexpr std::string_view kTokenCharacters =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789!#$%&'*+-.^_`|~";
    return !name.empty() && name.find_first_not_of(kTokenCharacters) == std::string_view::npos;
}

// Parses "NAME=VALUE" or "NAME: VALUE". A value of "@FILE" is read from that file.
Result<net::Header> read_header(const std::string& text) {
    const auto sign = text.find_first_of("=:");
    net::Header header{trimmed(text.substr(0, sign)), ""};
    if (sign == std::string::npos || !is_header_name(header.name)) {
        return failure(ErrorCode::kInvalidArgument, "expected NAME=VALUE or `URL NAME=VALUE`");
    }
    std::string lower = header.name;
    std::ranges::transform(lower, lower.begin(), [](unsigned char letter) { return static_cast<char>(std::tolower(letter)); });
    if (std::ranges::find(kReservedHeaders, lower) != kReservedHeaders.end()) {
        return failure(ErrorCode::kInvalidArgument, header.name + " is set by each request and cannot be overridden");
    }
    header.value = trimmed(text.substr(sign + 1));
    if (header.value.starts_with('@')) {
        const std::string file = header.value.substr(1);
        HOLDFAST_TRY(const std::string content, read_text_file(file, kSecretBytesMax));
        header.value = trimmed(content);
    }
    if (header.value.empty()) return failure(ErrorCode::kInvalidArgument, header.name + " has no value");
    const bool plain = std::ranges::none_of(header.value, [](unsigned char c) { return c < ' ' && c != '\t'; });
    if (!plain)
        return failure(ErrorCode::kInvalidArgument,
                       header.name + " has a value with a line break or another control character");
    return header;
}

// Calls `take` for each item of the option `name`, with the nodes that the item applies to.
template <class Take>
void read_items(const std::string& name, const std::vector<std::string>& items, const AccessOptions& options,
                std::vector<std::string>& problems, Take take) {
    for (const std::string& item : items) {
        const Result<ScopedItem> read = read_item(item, options);
        const Result<void> taken = read ? take(read.value()) : Result<void>{read.error()};
        if (!taken) problems.push_back(name + ": " + taken.error().message);
    }
}

// Nodes on one host may differ only in redacted parts of their URLs, so those get a number.
void name_nodes(const std::vector<std::string>& urls, std::vector<NodeAccess>& access) {
    for (std::size_t i = 0; i < urls.size(); ++i) {
        const std::string shown = net::redact(urls[i]);
        const auto same = [&shown](const std::string& url) { return net::redact(url) == shown; };
        const bool alone = std::ranges::count_if(urls, same) == 1;
        access[i].shown = alone ? shown : shown + " (" + std::to_string(i + 1) + ")";
    }
}

// Converts a file with NAME:PASSWORD into a Basic authorization header.
Result<net::Header> read_login(const std::string& file) {
    HOLDFAST_TRY(const std::string content, read_text_file(file, kSecretBytesMax));
    const std::string login = trimmed(content);
    const bool one_line = login.find_first_of("\r\n") == std::string::npos;
    if (!login.contains(':') || !one_line) {
        return failure(ErrorCode::kInvalidArgument, file + " must contain one line with NAME:PASSWORD");
    }
    return net::Header{"authorization", "Basic " + to_base64(login)};
}

std::vector<std::string> read_access(const AccessOptions& options, std::vector<NodeAccess>& access) {
    std::vector<std::string> problems;
    access.assign(options.urls.size(), {});
    name_nodes(options.urls, access);
    read_items(options.one + "-headers", options.headers, options, problems, [&](const ScopedItem& item) -> Result<void> {
        HOLDFAST_TRY(const net::Header header, read_header(item.value));
        for (const std::size_t node : item.nodes) access[node].headers.push_back(header);
        return success();
    });
    const auto read_files = [&](const std::string& name, const std::vector<std::string>& items,
                                std::string net::TlsFiles::*which) {
        read_items(options.one + name, items, options, problems, [&](const ScopedItem& item) -> Result<void> {
            const Result<std::string> content = read_file(item.value, std::size_t{1} << 20U);
            if (!content) return content.error();
            for (const std::size_t node : item.nodes) access[node].tls.*which = item.value;
            return success();
        });
    };
    read_files("-ca", options.ca, &net::TlsFiles::ca_file);
    read_files("-certificate", options.certificate, &net::TlsFiles::certificate_file);
    read_files("-key", options.key, &net::TlsFiles::key_file);
    for (const NodeAccess& node : access) {
        if (node.tls.certificate_file.empty() == node.tls.key_file.empty()) continue;
        problems.push_back(options.one + "-certificate: " + node.shown + " needs both a certificate and its key (" +
                           options.one + "-key)");
    }
    return problems;
}

}  // namespace

std::vector<std::string> read_node_access(Settings& settings) {
    const AccessOptions options{"beacon-node",           "beacon-nodes",
                                settings.beacon_nodes,   settings.beacon_node_headers,
                                settings.beacon_node_ca, settings.beacon_node_certificate,
                                settings.beacon_node_key};
    return read_access(options, settings.node_access);
}

std::vector<std::string> read_signer_access(Settings& settings) {
    const AccessOptions options{"remote-signer",           "remote signers",
                                settings.remote_signers,   settings.remote_signer_headers,
                                settings.remote_signer_ca, settings.remote_signer_certificate,
                                settings.remote_signer_key};
    std::vector<std::string> problems = read_access(options, settings.signer_access);
    read_items("remote-signer-login", settings.remote_signer_login, options, problems,
               [&](const ScopedItem& item) -> Result<void> {
                   HOLDFAST_TRY(const net::Header header, read_login(item.value));
                   for (const std::size_t signer : item.nodes) settings.signer_access[signer].headers.push_back(header);
                   return success();
               });
    return problems;
}

std::vector<std::string> read_signer_keys(Settings& settings) {
    std::vector<std::string> problems;
    settings.signer_keys.clear();
    for (const std::string& item : settings.remote_signer_keys) {
        std::vector<std::string> of_item;
        std::set<PublicKey> keys = signing::read_key_list({item}, of_item);
        if (!of_item.empty() && signing::names_key_file(item) && can_use_copy(settings, item)) {
            keys = signing::read_key_list({signing::last_good_path(settings.data_dir, item)}, problems);
        } else {
            problems.insert(problems.end(), of_item.begin(), of_item.end());
        }
        settings.signer_keys.merge(keys);
    }
    return problems;
}

}  // namespace holdfast::instance
