#include "distributed/duties/shared_choice.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "shared/protection/octets.hpp"

namespace holdfast::distributed {

namespace {

// Bounds the committees of a slot and the subcommittees of a sync committee.
constexpr std::size_t kCommitteesMax = 64;

}  // namespace

Octets encode_choice(const Choice& choice) {
    std::string bytes;
    protection::append_number(bytes, static_cast<std::uint32_t>(choice.size()));
    for (const auto& [committee, object] : choice) {
        protection::append_number(bytes, committee);
        protection::append_number(bytes, static_cast<std::uint32_t>(object.size()));
        bytes.append(reinterpret_cast<const char*>(object.data()), object.size());
    }
    return {bytes.begin(), bytes.end()};
}

Result<Choice> decode_choice(const Octets& value) {
    protection::OctetReader from{std::string_view{reinterpret_cast<const char*>(value.data()), value.size()}};
    Choice choice;
    const std::size_t count = from.count(sizeof(std::uint64_t) + sizeof(std::uint32_t), kCommitteesMax);
    for (std::size_t i = 0; i < count; ++i) {
        const auto committee = from.number<std::uint64_t>();
        const std::size_t size = from.number<std::uint32_t>();
        const std::uint8_t* bytes = from.take(size);
        if (bytes == nullptr) break;
        if (!choice.emplace(committee, std::vector<std::uint8_t>{bytes, bytes + size}).second)
            from.fail("duplicate committee index");
    }
    HOLDFAST_TRY(from.end());
    return choice;
}

Task<std::optional<Choice>> agree_on_choice(Consensus& agreement, ConsensusId id, Choice ours, ValidateChoice validate,
                                            SteadyTime until) {
    Consensus::Check check = [&ours, &validate](std::uint64_t round, const Octets& value) {
        const Result<Choice> choice = decode_choice(value);
        if (!choice) return Validation::kBad;
        Validation worst = Validation::kGood;
        for (const auto& [committee, object] : choice.value()) {
            const Validation validation = validate(committee, object);
            if (validation == Validation::kBad) return validation;
            if (validation != Validation::kGood) worst = validation;
        }
        const bool lacks_some =
            std::ranges::any_of(ours, [&choice](const auto& entry) { return !choice.value().contains(entry.first); });
        // In the first round, reject a leader that has fewer objects than we do.
        return lacks_some && round == 1 ? Validation::kBad : worst;
    };
    Consensus::OnDecided on_decided = [](const Octets& /*value*/) {};
    const Consensus::Subscription subscription = agreement.subscribe(id, std::move(check), std::move(on_decided));
    if (!ours.empty()) agreement.propose(id, encode_choice(ours));
    const std::optional<Octets> value = co_await agreement.await_decision(id, until);
    if (!value) co_return std::nullopt;
    Result<Choice> choice = decode_choice(*value);
    if (!choice) co_return std::nullopt;
    co_return std::move(choice).value();
}

}  // namespace holdfast::distributed
