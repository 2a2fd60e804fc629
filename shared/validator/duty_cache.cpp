#include "shared/validator/duty_cache.hpp"

#include <simdjson.h>

#include <algorithm>
#include <array>
#include <memory>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "shared/base/file.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/log.hpp"
#include "shared/ethereum/hash.hpp"

namespace holdfast::validator {

using beacon::AttesterDuties;
using beacon::AttesterDuty;
using beacon::ProposerDuties;
using beacon::ProposerDuty;
using beacon::Validator;

namespace {

constexpr std::uint64_t kVersion = 1;
constexpr std::size_t kBytesMax = std::size_t{256} << 20U;

using KeyOf = std::unordered_map<ValidatorIndex, PublicKey>;

std::string digest(std::vector<PublicKey> keys) {
    std::ranges::sort(keys);
    std::vector<std::uint8_t> all;
    for (const PublicKey& key : keys) all.insert(all.end(), key.bytes.begin(), key.bytes.end());
    return to_hex(ethereum::sha256(all));
}

template <std::size_t N>
void write_row(JsonWriter& json, const std::array<std::uint64_t, N>& numbers) {
    json.list(numbers, [&](std::uint64_t number) { json.count(number); });
}

void write_epoch(JsonWriter& json, Epoch epoch, const std::optional<Root>& dependent_root) {
    json.count("epoch", epoch.value);
    json.member("dependent_root", dependent_root);
}

void write_duties(JsonWriter& json, const AttesterDuties& of) {
    write_epoch(json, of.epoch, of.dependent_root);
    json.list("duties", of.duties, [&](const AttesterDuty& duty) {
        write_row<6>(json, {duty.validator_index.value, duty.slot.value, duty.committee_index.value, duty.committee_length,
                            duty.committees_at_slot, duty.validator_committee_index});
    });
}

void write_duties(JsonWriter& json, const ProposerDuties& of) {
    write_epoch(json, of.epoch, of.dependent_root);
    json.list("duties", of.duties, [&](const ProposerDuty& duty) {
        write_row<2>(json, {duty.validator_index.value, duty.slot.value});
    });
}

Error malformed(const std::string& what) { return failure(ErrorCode::kMalformed, what); }

// The functions below throw simdjson_error for a missing field or a value of the wrong type.
using Element = simdjson::dom::element;

template <std::size_t N>
Result<std::array<std::uint64_t, N>> take_row(simdjson::dom::array row) {
    if (row.size() != N) return malformed("a duty is not an array of " + std::to_string(N) + " numbers");
    std::array<std::uint64_t, N> numbers{};
    std::size_t count = 0;
    for (const Element number : row) numbers.at(count++) = number.get_uint64();
    return numbers;
}

Result<PublicKey> take_key(const KeyOf& keys, std::uint64_t index) {
    const auto key = keys.find(ValidatorIndex{index});
    if (key == keys.end()) return malformed("validator " + std::to_string(index) + " is not among the validators");
    return key->second;
}

Result<std::optional<Root>> take_dependent_root(Element of_epoch) {
    const Element text = of_epoch["dependent_root"];
    if (text.is_null()) return std::optional<Root>{};
    HOLDFAST_TRY(const Root root, parse_hex<Root>(text.get_string().value()));
    return std::optional{root};
}

Result<AttesterDuties> take_attesters(Element value, const KeyOf& keys) {
    HOLDFAST_TRY(const std::optional<Root> root, take_dependent_root(value));
    AttesterDuties duties{Epoch{value["epoch"].get_uint64().value()}, root.value_or(Root{}), {}};
    for (const Element item : value["duties"].get_array()) {
        HOLDFAST_TRY(const auto n, take_row<6>(item));
        HOLDFAST_TRY(const PublicKey key, take_key(keys, n[0]));
        duties.duties.push_back({key, ValidatorIndex{n[0]}, Slot{n[1]}, CommitteeIndex{n[2]}, n[3], n[4], n[5]});
    }
    return duties;
}

Result<ProposerDuties> take_proposers(Element value, const KeyOf& keys) {
    HOLDFAST_TRY(const std::optional<Root> root, take_dependent_root(value));
    ProposerDuties duties{Epoch{value["epoch"].get_uint64().value()}, {}, root};
    for (const Element item : value["duties"].get_array()) {
        HOLDFAST_TRY(const auto n, take_row<2>(item));
        HOLDFAST_TRY(const PublicKey key, take_key(keys, n[0]));
        duties.duties.push_back({key, ValidatorIndex{n[0]}, Slot{n[1]}});
    }
    return duties;
}

Result<KeptDuties> take_duties(Element root, const Root& chain, const std::vector<PublicKey>& keys) {
    if (root["version"].get_uint64().value() != kVersion) return malformed("it has a different format version");
    if (root["chain"].get_string().value() != to_hex(chain)) {
        return failure(ErrorCode::kInvalidArgument, "it belongs to a different chain");
    }
    KeptDuties duties;
    duties.chain = chain;
    KeyOf key_of;
    for (const Element row : root["validators"].get_array()) {
        const ValidatorIndex index{row.at(0).get_uint64().value()};
        HOLDFAST_TRY(key_of[index], parse_hex<PublicKey>(row.at(1).get_string().value()));
        duties.validators.push_back({index, key_of[index], std::string{row.at(2).get_string().value()}});
    }
    const std::unordered_set<PublicKey> held{keys.begin(), keys.end()};
    const auto is_gone = [&held](const auto& one) { return !held.contains(one.key); };
    std::erase_if(duties.validators, is_gone);
    if (duties.validators.empty() && root["keys"].get_string().value() != digest(keys)) {
        return failure(ErrorCode::kInvalidArgument, "it belongs to a different set of keys");
    }
    for (const Element value : root["attesters"].get_array()) {
        HOLDFAST_TRY(AttesterDuties of, take_attesters(value, key_of));
        std::erase_if(of.duties, is_gone);
        duties.attesters.push_back(std::move(of));
    }
    for (const Element value : root["proposers"].get_array()) {
        HOLDFAST_TRY(ProposerDuties of, take_proposers(value, key_of));
        std::erase_if(of.duties, is_gone);
        duties.proposers.push_back(std::move(of));
    }
    return duties;
}

}  // namespace

bool KeptDuties::has(Epoch epoch) const {
    return std::ranges::any_of(attesters, [epoch](const AttesterDuties& duties) { return duties.epoch == epoch; });
}

std::string encode(const KeptDuties& duties, const std::vector<PublicKey>& keys) {
    JsonWriter json;
    const auto write_any = [&](const auto& of) { json.object([&] { write_duties(json, of); }); };
    json.object([&] {
        json.count("version", kVersion);
        json.member("chain", duties.chain);
        json.member("keys", digest(keys));
        json.list("validators", duties.validators, [&](const Validator& one) {
            json.array([&] {
                json.count(one.index.value);
                json.value(one.key);
                json.value(one.status);
            });
        });
        json.list("attesters", duties.attesters, write_any);
        json.list("proposers", duties.proposers, write_any);
    });
    return json.take_line();
}

Result<KeptDuties> decode_duties(std::string_view text, const Root& chain, const std::vector<PublicKey>& keys) {
    try {
        simdjson::dom::parser parser;
        return take_duties(parser.parse(text.data(), text.size()), chain, keys);
    } catch (const simdjson::simdjson_error& error) {
        return malformed(std::string{"invalid content: "} + error.what());
    }
}

Task<std::optional<KeptDuties>> DutyCache::load(Root chain, std::vector<PublicKey> keys) {
    if (!on()) co_return std::nullopt;
    auto work = [path = file_.path(), chain, keys = std::move(keys)]() -> std::unique_ptr<Result<KeptDuties>> {
        const Result<std::string> text = read_file(path, kBytesMax);
        if (!text) return std::make_unique<Result<KeptDuties>>(text.error());
        return std::make_unique<Result<KeptDuties>>(decode_duties(text.value(), chain, keys));
    };
    const std::unique_ptr<Result<KeptDuties>> result = co_await file_.reader().run(std::move(work));
    if (*result) co_return std::move(*result).value();
    if (result->error().code != ErrorCode::kNotFound) {
        log_warn("Ignoring the duty cache {}: {}", file_.path(), result->error().message);
    }
    co_return std::nullopt;
}

void DutyCache::store(KeptDuties duties, std::vector<PublicKey> keys) const {
    file_.store([duties = std::move(duties), keys = std::move(keys)] { return encode(duties, keys); });
}

}  // namespace holdfast::validator
