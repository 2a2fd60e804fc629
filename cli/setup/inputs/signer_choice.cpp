#include "cli/setup/inputs/signer_choice.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "cli/request_loop.hpp"
#include "shared/base/file.hpp"
#include "shared/base/output.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/remote/key_list.hpp"
#include "shared/signing/remote/signer_responses.hpp"

namespace holdfast::cli {

namespace {

using SignerKeys = Result<std::vector<PublicKey>>;

constexpr Duration kSignerTimeout = std::chrono::seconds{10};
constexpr std::size_t kSignerPemBytesMax = 1U << 20U;

SignerKeys list_signer_keys(const std::string& url, const net::TlsFiles& tls) {
    RequestLoop loop{{.tls = tls}};
    net::HttpRequest request;
    request.url = net::join_url(url, "/api/v1/eth2/publicKeys");
    HOLDFAST_TRY(const net::HttpResponse response,
                 run_task(loop, loop.http->send(std::move(request), loop.clock().steady() + kSignerTimeout)));
    if (!response.ok()) return failure(ErrorCode::kUnavailable, "status " + std::to_string(response.status));
    return signing::read_listed_keys(response.body);
}

std::vector<std::string> option_items(const OptionValues& options, std::string_view name) {
    const auto found = options.find(name);
    return found == options.end() ? std::vector<std::string>{} : found->second.items;
}

bool have_same_content(const std::string& one, const std::string& other) {
    const Result<std::string> first = read_file(one, kSignerPemBytesMax);
    const Result<std::string> second = read_file(other, kSignerPemBytesMax);
    return first && second && first.value() == second.value();
}

}  // namespace

void SignerChoice::declare(OptionSet& set) {
    set.list({.name = "remote-signer",
              .value = "URL,URL",
              .help = "URLs of Web3Signer or holdfast-signer, instead of a key folder or in addition to one",
              .standard = "none"},
             urls);
    set.list({.name = "remote-signer-keys",
              .value = "KEY,FILE",
              .help = "remote keys to use: public keys, or files that list them",
              .standard = "all keys that the signers list"},
             keys);
    set.text({.name = "remote-signer-ca", .value = "FILE", .help = "CA certificate of the signers", .standard = "the system's"},
             ca);
    set.text({.name = "remote-signer-certificate", .value = "FILE", .help = "client certificate for the signers"}, certificate);
    set.text({.name = "remote-signer-key", .value = "FILE", .help = "private key of --remote-signer-certificate"}, key);
    set.check_with([this](Problems& problems) {
        for (const std::string& url : urls) {
            if (const Result<void> valid = net::check_url(url); !valid)
                problems.push_back("remote-signer: " + valid.error().message);
        }
        if (urls.empty() && !options().empty())
            problems.emplace_back("remote-signer: is required by the other remote-signer options");
        if (certificate.empty() != key.empty())
            problems.emplace_back("remote-signer-certificate: give it together with remote-signer-key");
    });
}

OptionValues SignerChoice::options() const {
    OptionValues all;
    const auto add = [&all](const char* name, const std::vector<std::string>& items) {
        if (!items.empty() && !items.front().empty()) all.emplace(name, OptionValue{OptionValue::Form::kList, items});
    };
    add("remote-signer", urls);
    add("remote-signer-keys", keys);
    add("remote-signer-ca", {ca});
    add("remote-signer-certificate", {certificate});
    add("remote-signer-key", {key});
    return all;
}

Result<std::vector<PublicKey>> SignerChoice::find_keys() const {
    Problems problems;
    const std::set<PublicKey> named = signing::read_key_list(keys, problems);
    if (!problems.empty()) return failure(ErrorCode::kInvalidArgument, problems.front());
    std::set<PublicKey> listed;
    bool all_responded = true;
    print_text("Remote signers\n");
    for (const std::string& url : urls) {
        const SignerKeys its = list_signer_keys(url, {ca, certificate, key});
        const std::string state = its ? std::to_string(its.value().size()) + " keys"
                                      : "no key list: " + net::strike_out(its.error().message, net::secrets_of(url));
        print_format("  %s  %s\n", net::redact(url).c_str(), state.c_str());
        if (its) listed.insert(its.value().begin(), its.value().end());
        all_responded = all_responded && its.has_value();
    }
    if (!named.empty()) {
        const auto missing = std::ranges::find_if(named, [&listed](const PublicKey& one) { return !listed.contains(one); });
        if (!all_responded || missing == named.end()) return std::vector<PublicKey>{named.begin(), named.end()};
        return failure(ErrorCode::kNotFound, "remote-signer-keys: no signer has " + to_hex(*missing));
    }
    if (!all_responded || listed.empty()) {
        return failure(ErrorCode::kUnavailable,
                       "remote-signer: the keys are unknown, so their slashing-protection data cannot be checked; start each "
                       "signer with its keys, or list them with --remote-signer-keys");
    }
    print_text("Keys that these signers list later are used too; --remote-signer-keys prevents that\n");
    return std::vector<PublicKey>{listed.begin(), listed.end()};
}

std::vector<std::string> SignerChoice::differences(const OptionValues& installed) const {
    std::vector<std::string> names;
    if (!urls.empty() && !std::ranges::is_permutation(urls, option_items(installed, "remote-signer"))) {
        names.emplace_back("remote-signer");
    }
    Problems problems;
    if (!keys.empty()) {
        const std::set<PublicKey> wanted = signing::read_key_list(keys, problems);
        const bool same = wanted == signing::read_key_list(option_items(installed, "remote-signer-keys"), problems);
        if (!same || !problems.empty()) names.emplace_back("remote-signer-keys");
    }
    const auto compare_file = [&](const char* name, const std::string& file) {
        if (!file.empty() && !have_same_content(file, option_text(installed, name))) names.emplace_back(name);
    };
    compare_file("remote-signer-ca", ca);
    compare_file("remote-signer-certificate", certificate);
    compare_file("remote-signer-key", key);
    return names;
}

}  // namespace holdfast::cli
