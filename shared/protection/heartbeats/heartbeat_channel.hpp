// An instance's heartbeats to the protectors, and what they report of the other instances (witness.hpp).
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/protection/witness.hpp"

namespace holdfast::protection {

// What an instance says of itself in a heartbeat.
struct Beat {
    bool on_duty{false};
    bool well{false};
    std::optional<ChainHead> head{};
    SplitNote split{};
};

class HeartbeatChannel {
public:
    using Lists = std::vector<std::vector<Heard>>;  // one for each protector that responded

    virtual ~HeartbeatChannel() = default;

    // Until they are stopped, every protector gets the result of `beat` twice a second.
    virtual void start_heartbeats(std::function<Beat()> beat) = 0;
    // Sends the next ones at once, unless they are stopped.
    virtual void beat_now() = 0;
    virtual void stop_heartbeats() = 0;
    // A protector recently heard another process under our name.
    [[nodiscard]] virtual bool has_twin() const = 0;
    // kUnavailable without a quorum of responses.
    virtual Task<Result<Lists>> heard(SteadyTime deadline) = 0;
    // The same from the responses to heartbeats within heard_lately(). Empty without a quorum of them.
    [[nodiscard]] virtual Lists heard_with_beats() const = 0;
    // The interval, plus half of it for a late response.
    [[nodiscard]] virtual Duration heard_lately() const = 0;

    // Reads our state for chain splits at the protector with this index, after replacing it unless `state` is empty. kNotFound
    // if that protector's release keeps none.
    virtual Task<Result<std::string>> exchange_split_state(std::size_t protector, std::string state, SteadyTime deadline) = 0;
};

}  // namespace holdfast::protection
