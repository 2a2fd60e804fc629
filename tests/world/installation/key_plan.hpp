// The keys and fee recipients that the operator has configured, and when each instance must know of a change. Records that as
// acts. It follows from the operator's commands and the faults alone.
#pragma once

#include <array>
#include <bitset>
#include <map>
#include <set>
#include <vector>

#include "tests/world/installation/hosts.hpp"

namespace holdfast::world {

using KeySet = std::bitset<1024>;

[[nodiscard]] std::vector<std::uint64_t> keys_in(const KeySet& keys);
[[nodiscard]] KeySet first_keys(std::uint64_t count);

class KeyPlan {
public:
    KeyPlan(World& world, Hosts& hosts);

    // What the operator wants. Call the function for the source after a change.
    KeySet folder;  // in the key folders, or at the remote signers
    std::array<KeySet, kInstances> disabled;
    std::map<std::uint64_t, std::uint64_t> file_fees;  // by key
    std::uint64_t default_fee{1};
    void files_changed();

    std::array<KeySet, kInstances> missing;  // from its key folder, by accident

    KeySet api_keys;
    std::map<std::uint64_t, std::uint64_t> api_fees;
    // Before the first request.
    void api_changed();
    // The instance has accepted the last change, which concerned these keys.
    void api_confirmed(std::size_t instance, const KeySet& keys);
    // Changes that only a lost or restored data directory had. The operator must repeat them all.
    bool api_changes_lost{false};
    // False after the loss of a data directory, until the operator has paired the instances again.
    bool paired{true};

    // Returns false if the instance has neither its settings nor a copy.
    bool on_start(std::size_t instance);
    void on_data_lost(std::size_t instance, bool restored);

    [[nodiscard]] KeySet installed() const { return folder | api_keys; }
    [[nodiscard]] bool has_api_changes(std::size_t instance) const { return instances_[instance].has_api_changes; }
    // Every instance has applied every change.
    [[nodiscard]] bool is_settled() const;
    [[nodiscard]] std::uint64_t fee_of(std::uint64_t key) const;
    // The file with the per-key settings is empty or missing.
    [[nodiscard]] bool settings_damaged(std::size_t instance, Time from) const;

private:
    // A set of keys of which an instance may have an earlier or later version.
    struct Knowledge {
        KeySet certain;
        KeySet possible;

        void blur(const Knowledge& other) { *this = {certain & other.certain, possible | other.possible}; }
    };
    struct Instance {
        Knowledge folder;
        Knowledge api;
        Knowledge disabled;
        Knowledge disabled_at_peer;
        Knowledge recorded;  // the keys that it signs with
        Time started{};
        bool has_settings{false};  // the current ones
        bool has_default_fee{false};
        bool has_api_changes{true};
        bool has_settings_copy{false};
    };

    World& world_;
    Hosts& hosts_;
    std::vector<Instance> instances_;
    Time last_change_{};
    std::uint64_t recorded_default_fee_{1};
    KeySet ever_disabled_;
    std::map<std::uint64_t, std::set<std::uint64_t>> former_fees_;  // by key
    std::map<std::uint64_t, std::uint64_t> recorded_fees_;          // by key; 0: uncertain
    std::vector<OpenAct> open_fees_;

    void tick();
    [[nodiscard]] bool undisturbed(std::size_t instance) const;
    void synchronize();
    void record_keys(std::size_t index);
    void record_fees();
    void record();
};

}  // namespace holdfast::world
