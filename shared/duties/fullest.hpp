// The fullest of what nodes give for one question: an aggregate, a contribution. All are asked; a full one ends it, else it is
// over a moment after the first that is right. While no node has anything, each is asked again by itself.
// Or one is asked first, and the others if it has nothing right soon.
#pragma once

#include <algorithm>
#include <bit>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "shared/base/log.hpp"
#include "shared/base/time.hpp"
#include "shared/duties/retrying_request.hpp"

namespace holdfast::duties {

struct FullestSettings {
    std::size_t full{0};  // votes of one that can't be bettered
    Duration wait{};      // after the first that is right
    Duration again{};     // between two questions to a node while there is none
    SteadyTime end;
    std::optional<std::size_t> first{};  // the node that is asked first, and alone if all goes well
};

template <class T>
struct Fullest {
    std::optional<T> best;
    std::vector<std::pair<std::size_t, std::size_t>> votes_of;  // by node
    std::string why_not;                                        // while there is none: what the last node said
};

[[nodiscard]] inline std::size_t count_set_bits(std::span<const std::uint8_t> bytes) {
    std::size_t count = 0;
    for (const std::uint8_t byte : bytes) count += static_cast<std::size_t>(std::popcount(byte));
    return count;
}

// `question` is put to the nodes; `fault` says what is wrong with an answer, nothing if it is right.
template <class T>
Task<Fullest<T>> ask_for_fullest(const DutyParts& parts, typename RetryingRequest<T>::Send question,
                                 std::function<std::string(const T&)> fault, FullestSettings settings) {
    Fullest<T> result;
    result.why_not = "no beacon node is synced";
    std::vector<std::size_t> only;
    if (settings.first) only.push_back(*settings.first);
    RetryingRequest<T> asking{parts, settings.again, std::move(question), std::move(only)};
    SteadyTime until = settings.end;
    SteadyTime alone_until = settings.first ? parts.clock.steady() + settings.again : SteadyTime::min();
    while (parts.clock.steady() < until && !asking.over()) {
        const bool alone = parts.clock.steady() < alone_until;
        if (!alone && !result.best) asking.ask_all();
        const SteadyTime look_again = alone ? std::min(until, alone_until) : until;
        std::optional<beacon::NodeAnswer<T>> answer = co_await asking.next(look_again);
        if (!answer) continue;
        const std::size_t node = answer->node;
        const std::string wrong = answer->result ? fault(answer->result.value()) : answer->result.error().message;
        if (!wrong.empty()) {
            // Grandine returns an empty contribution where other clients return 404.
            if (answer->result && answer->result.value().votes > 0)
                log_warn("Invalid response from beacon node {}: {}", node + 1, wrong);
            result.why_not = wrong;
            alone_until = SteadyTime::min();
            continue;
        }
        if (!result.best) until = std::min(settings.end, parts.clock.steady() + settings.wait);
        asking.settle();
        T given = std::move(answer->result).value();
        result.votes_of.emplace_back(node, given.votes);
        if (!result.best || given.votes > result.best->votes) result.best.emplace(std::move(given));
        if (result.best->votes >= settings.full) break;
    }
    co_return result;
}

}  // namespace holdfast::duties
