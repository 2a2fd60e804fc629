#include "signer/tally.hpp"

#include "shared/base/text.hpp"

namespace holdfast::signer {

namespace {

constexpr std::size_t kMessageMax = 400;  // bytes

}  // namespace

void Tally::note(std::string_view type, const std::string& key, const Outcome& outcome, WallTime now) {
    auto found = types_.find(type);
    if (found == types_.end()) found = types_.emplace(std::string{type}, Type{}).first;
    Type& of_type = found->second;
    const auto* failure = std::get_if<Failure>(&outcome);
    if (failure == nullptr) {
        ++of_type.signed_count;
        of_type.signed_at = now;
        return;
    }
    Unsigned& row = of_type.unsigned_by[failure->result_code];
    ++row.count;
    row.when = now;
    row.key = shortened(key, kMessageMax);
    row.message = shortened(failure->message, kMessageMax);
}

std::uint64_t Tally::signed_count() const {
    std::uint64_t sum = 0;
    for (const auto& [name, type] : types_) sum += type.signed_count;
    return sum;
}

std::uint64_t Tally::refused_count() const {
    std::uint64_t sum = 0;
    for (const auto& [name, type] : types_) {
        const auto refused = type.unsigned_by.find(ResultCode::kRefused);
        if (refused != type.unsigned_by.end()) sum += refused->second.count;
    }
    return sum;
}

}  // namespace holdfast::signer
