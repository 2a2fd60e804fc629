#include "shared/signing/keymanager/followed_sources.hpp"

#include <system_error>

#include "shared/base/file.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/net/url.hpp"

namespace holdfast::keymanager {

namespace {

constexpr std::size_t kPairSourcesBytesMax = 1U << 20U;

std::string pair_sources_file(const std::filesystem::path& store, const std::string& partner) {
    return (store / (partner + ".followed.json")).string();
}

}  // namespace

FollowedSources followed_sources(const std::string& proposer_settings, const std::string& fee_recipient_file,
                                 std::set<std::string> fee_recipient_files) {
    FollowedSources sources;
    const auto add = [&sources](const char* option, const std::string& source) {
        if (source.empty()) return;
        std::error_code ignored;
        const bool is_url = net::Url{source}.is_http_or_https();
        sources[option] = is_url ? source : std::filesystem::absolute(source, ignored).string();
    };
    add("proposer-settings", proposer_settings);
    add("fee-recipient-file", fee_recipient_file);
    fee_recipient_files.erase(fee_recipient_file);
    if (!fee_recipient_files.empty()) add(kFollowedInKeyFolder, *fee_recipient_files.begin());
    return sources;
}

void write_followed_sources(JsonWriter& json, const char* name, const FollowedSources& sources) {
    json.object(name, [&] {
        for (const auto& [option, source] : sources) json.member(option, source);
    });
}

FollowedSources read_followed_sources(const Json::Value& object) {
    FollowedSources sources;
    for (const char* option : {"proposer-settings", "fee-recipient-file", kFollowedInKeyFolder}) {
        if (const Json::Value& source = part(object, option); source.isString()) sources[option] = source.asString();
    }
    return sources;
}

Result<void> save_pair_sources(const std::filesystem::path& store, const std::string& partner, const PairSources& sources) {
    JsonWriter json;
    json.object([&] {
        write_followed_sources(json, "partner", sources.partner);
        write_followed_sources(json, "own", sources.own);
    });
    const std::string file = pair_sources_file(store, partner);
    const std::string text = json.take_line();
    const Result<std::string> before = read_file(file, kPairSourcesBytesMax);
    return before && before.value() == text ? success() : write_private_file(file, text);
}

std::optional<PairSources> load_pair_sources(const std::filesystem::path& store, const std::string& partner) {
    const Result<std::string> text = read_file(pair_sources_file(store, partner), kPairSourcesBytesMax);
    const Result<Json::Value> object = text ? parse_object(text.value()) : text.error();
    if (!object) return std::nullopt;
    return PairSources{read_followed_sources(object.value()["partner"]), read_followed_sources(object.value()["own"])};
}

}  // namespace holdfast::keymanager
