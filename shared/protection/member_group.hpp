// The protectors of a cluster, and requests that go to all of them and need a quorum of responses.
#pragma once

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/base/task_group.hpp"
#include "shared/protection/quorum_member.hpp"

namespace holdfast::protection {

using MemberPtr = std::shared_ptr<QuorumMember>;

// Shared with the requests, some of which outlive the caller.
template <class T>
struct Gathering {
    std::vector<T> answers{};
    std::size_t failures{0};
    Notifier changed{};
};

struct MemberGroup {
    Clock& clock;
    const std::vector<MemberPtr>& members;
    TaskGroup& requests;
    std::size_t quorum;
    Duration grace;

    // Starts `request(member)` for each protector.
    template <class Request, class T = typename std::invoke_result_t<Request, MemberPtr>::value_type::value_type>
    [[nodiscard]] std::shared_ptr<Gathering<T>> ask_all(const char* what, Request request) const {
        auto gathering = std::make_shared<Gathering<T>>();
        for (const MemberPtr& member : members) requests.spawn(what, ask_into(member, gathering, request(member)));
        return gathering;
    }

    // Until all have responded or failed, or `deadline`. After a quorum, the others get only `grace` and `more_grace`, and
    // none if they are known to be down.
    template <class T>
    Task<void> gather(std::shared_ptr<Gathering<T>> gathering, SteadyTime deadline, Duration more_grace = {}) {
        while (gathering->answers.size() + gathering->failures < members.size()) {
            const auto available = std::ranges::count_if(members, [](const MemberPtr& member) {
                return member->status().decides() || member->status().failed_requests == 0;
            });
            if (gathering->answers.size() >= std::max(quorum, static_cast<std::size_t>(available))) break;
            if (gathering->answers.size() >= quorum) deadline = std::min(deadline, clock.steady() + grace + more_grace);
            const bool in_time = co_await gathering->changed.wait_until(clock, deadline);
            if (!in_time) break;
        }
    }

    template <class T>
    [[nodiscard]] Error too_few(const Gathering<T>& gathering, const std::string& what) const {
        std::string text = "only " + std::to_string(gathering.answers.size()) + " of " + std::to_string(members.size()) +
                           " protectors " + what + ", " + std::to_string(quorum) + " are needed";
        for (const MemberPtr& member : members) {
            if (!member->last_failure().empty()) text += "; " + member->status().name + ": " + member->last_failure();
        }
        return failure(ErrorCode::kUnavailable, text);
    }

    template <class T>
    static Task<void> ask_into(MemberPtr /*keeps it alive*/, std::shared_ptr<Gathering<T>> gathering, Task<Result<T>> request) {
        Result<T> response = co_await std::move(request);
        if (response) {
            gathering->answers.push_back(std::move(response).value());
        } else {
            ++gathering->failures;
        }
        gathering->changed.notify_all();
    }

    // The result is in the member's status.
    static Task<void> ask_status(MemberPtr member, SteadyTime deadline) {
        [[maybe_unused]] const auto response = co_await member->ask_status(deadline);
    }
};

}  // namespace holdfast::protection
