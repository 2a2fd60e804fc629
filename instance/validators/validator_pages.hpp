// Serves GET /validators and GET /validators/ID (docs/reference/validators.md) without delaying duties: requests take turns,
// wait while attestations are being signed, and share one copy of the list. For the I/O thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "instance/earnings/income.hpp"
#include "instance/validators/validator_list.hpp"
#include "instance/validators/validator_text.hpp"
#include "shared/net/http_server.hpp"

namespace holdfast::instance {

class ValidatorPages {
public:
    using Pause = std::function<Task<void>()>;

    // The interval between two requests' turns.
    static constexpr Duration kTurn = std::chrono::milliseconds{20};
    // A request waits at most this long for urgent work to end.
    static constexpr Duration kYieldMax = std::chrono::seconds{3};
    // A request that would wait longer for its turn is rejected.
    static constexpr Duration kQueueMax = std::chrono::seconds{5};

    struct Sources {
        // Nothing until the validators are known. The functions below are called only after that.
        std::function<std::optional<ViewContext>()> context;
        // The rows in ascending order of their keys. Awaits the pause after each short step.
        std::function<Task<std::vector<ValidatorRow>>(Epoch, Pause)> build;
        std::function<duties::RegistryEntry(const PublicKey&)> settings;
        // Null if income is not recorded.
        std::function<IncomeSource*()> income;
        // Whether attestations are being signed or sent. May be called at any time.
        std::function<bool()> urgent;
        std::function<Task<QueueFacts>(QueueRequest)> queues;
        // The validator's recent duties in the engine's record, newest first.
        std::function<std::vector<duties::DutyOutcome>(ValidatorIndex)> outcomes;
        // Asks a beacon node for disabled keys, which the engine does not follow. Empty on failure.
        std::function<Task<std::vector<beacon::Validator>>(std::vector<PublicKey>)> look_up;
    };

    // `clock` and what the sources use must outlive all requests.
    ValidatorPages(Clock& clock, Sources sources);

    Task<net::HttpResponse> answer(net::ServerRequest request);

private:
    Clock& clock_;
    Sources sources_;
    SteadyTime next_turn_{};
    std::unique_ptr<const ValidatorList> list_;  // replaced only during a turn: pointers into it must not outlive a co_await
    SteadyTime list_expires_{};
    std::size_t building_{0};
    std::map<PublicKey, ValidatorIndex> disabled_indices_;
    SteadyTime next_lookup_{};

    Task<void> wait_for_turn();
    Task<void> pause(SteadyTime yield_until);
    Task<void> update_list(Epoch epoch);
    // True if it has waited for a beacon node.
    Task<bool> look_up_disabled();
    // Waits for a turn, and brings the list up to date. Nothing until the validators are known.
    Task<std::optional<ViewContext>> prepare();
    [[nodiscard]] QueueRequest queues_for(const net::ServerRequest& request, const std::string& id,
                                          const ViewContext& context) const;
    [[nodiscard]] net::HttpResponse answer_list(const net::ServerRequest& request, bool json, const ViewContext& context) const;
    Task<net::HttpResponse> answer_detail(std::string id, std::string form, ViewContext context);
};

}  // namespace holdfast::instance
