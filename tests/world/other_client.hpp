// Another validator client that has some of our keys. It uses the foreign node, and has slashing protection of its own.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "tests/world/chain_recorder.hpp"

namespace holdfast::world {

class OtherClient {
public:
    OtherClient(World& world, sim::Simulation& simulation, ChainRecorder& recorder)
        : world_{world}, simulation_{simulation}, recorder_{recorder} {}

    // A key that is added comes with its complete history. Those of the fault `second-signer` come with none.
    void set(std::uint64_t key, bool running);
    Task<void> propose(Slot slot);
    void attest(Slot slot);

private:
    struct Watermark {
        std::uint64_t source{0};
        std::uint64_t target{0};
        std::uint64_t block{0};
    };

    World& world_;
    sim::Simulation& simulation_;
    ChainRecorder& recorder_;
    std::set<std::uint64_t> keys_;
    std::map<std::uint64_t, Watermark> watermarks_;

    [[nodiscard]] bool has(std::uint64_t key) const;
    [[nodiscard]] std::size_t node() const { return simulation_.size() - 1; }
    [[nodiscard]] std::optional<sim::Object> sign_block(Slot slot);
};

}  // namespace holdfast::world
