#include "instance/keymanager/pairing_query.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "shared/base/json_writer.hpp"
#include "shared/signing/keymanager/key_files.hpp"
#include "shared/signing/keymanager/pairing_key.hpp"

namespace holdfast::keymanager {

namespace {

// A pairing is stored before its approval is removed, so the approvals are read first.
Result<bool> is_approved_or_paired(const std::filesystem::path& store, const std::string& key) {
    const std::vector<std::string> approved = approved_pairing_keys(store);
    if (std::ranges::find(approved, key) != approved.end()) return true;
    HOLDFAST_TRY(const KeyRegistry registry, KeyFiles{store}.load_registry(""));
    return std::ranges::any_of(registry.pairing().keys, [&key](const auto& partner) { return partner.second == key; });
}

}  // namespace

Task<net::Reply> report_pairing(FileThread& reader, std::string data_dir, std::string key) {
    const Result<std::string> parsed = parse_pairing_key(key);
    if (!parsed) co_return net::make_error(400, "key: " + parsed.error().message);
    auto read = [store = std::filesystem::path{data_dir} / kStoreFolder, wanted = parsed.value()] {
        return is_approved_or_paired(store, wanted);
    };
    const Result<bool> approved = co_await reader.try_run(std::move(read));
    if (!approved) co_return net::make_error(500, approved.error().message);
    JsonWriter text;
    text.object([&] { text.member("approved", approved.value()); });
    co_return net::make_response(200, "application/json", text.take_line());
}

}  // namespace holdfast::keymanager
