// Reads the validators that an account has registered with SSV from the events of SSV's contract.
#pragma once

#include <json/value.h>

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "stakewise/common/execution.hpp"
#include "stakewise/common/network.hpp"

namespace holdfast::stakewise {

class SsvScan {
public:
    struct Dependencies {
        const Network& network;
        Address owner;
        std::uint64_t from{0};  // the first block; 0: where the contract was deployed
        std::function<void(std::uint64_t block, std::uint64_t head)> on_progress{};
        // Gets the state to pass to resume(): once a second and before each retry, and only of blocks that are safe from
        // reorgs.
        std::function<void(const std::string& state)> save{};
        std::uint64_t first_nonce{0};  // the number of the owner's registrations before `from`
    };
    explicit SsvScan(Dependencies deps);

    // Continues an earlier scan. kMalformed, or kInvalidArgument if that had another chain, owner or first block.
    [[nodiscard]] Result<void> resume(std::string_view state);
    [[nodiscard]] std::uint64_t next_block() const { return next_; }

    // One line for each registration that SSV's nodes reject, unless its validator was removed or registered again.
    [[nodiscard]] std::vector<std::string> rejected() const;

    // The validators that SSV's nodes run now, oldest first, as a keyshares file (read_ssv_shares). Retries with backoff.
    // kNotFound if there are none; kInvalidArgument if the chain has no SSV; kUnavailable if the nodes keep failing.
    Task<Result<std::string>> run(ExecutionNodes& nodes, Clock& clock);

private:
    struct Registered {
        std::string key;
        std::vector<std::uint64_t> operators;
        std::string shares;
        std::uint64_t nonce{0};
    };
    struct State {
        std::vector<Registered> validators{};
        std::map<std::string, std::string> rejected{};  // the reason, by key
        std::uint64_t nonce{0};                         // of the next registration
    };
    Dependencies deps_;
    std::uint64_t next_;
    State state_;
    bool unsaved_{false};

    Task<Result<void>> scan(ExecutionNode& node, std::uint64_t head, Clock& clock);
    Result<void> apply(const ChainEvent& event, State& state) const;
    [[nodiscard]] std::string identity() const;
    [[nodiscard]] Json::Value keyshares() const;
    void save();
};

}  // namespace holdfast::stakewise
