#include <algorithm>
#include <utility>

#include "tests/world/generator.hpp"

namespace holdfast::world {

namespace {

// All scenarios that are one step simpler.
std::vector<Scenario> simpler_than(const Scenario& scenario) {
    std::vector<Scenario> all;
    const auto offer = [&](const std::function<void(Scenario&)>& change) {
        Scenario other = scenario;
        change(other);
        if (to_text(other) != to_text(scenario) && why_invalid(other).empty()) all.push_back(std::move(other));
    };
    for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
        offer([i](Scenario& s) { s.faults.erase(s.faults.begin() + static_cast<std::ptrdiff_t>(i)); });
    }
    for (std::size_t i = 0; i < scenario.actions.size(); ++i) {
        offer([i](Scenario& s) { s.actions.erase(s.actions.begin() + static_cast<std::ptrdiff_t>(i)); });
    }
    for (const auto setting :
         {&Scenario::builder,      &Scenario::sync_committee,  &Scenario::remote_signer, &Scenario::slasher,
          &Scenario::clients,      &Scenario::early_proposals, &Scenario::extra_quorum,  &Scenario::shared,
          &Scenario::bootstrap,    &Scenario::enrolment,       &Scenario::tls,           &Scenario::halt_all,
          &Scenario::earnings,     &Scenario::fee_source,      &Scenario::api_keys,      &Scenario::spare_keys,
          &Scenario::commands,     &Scenario::irregular,       &Scenario::rejection,     &Scenario::on_duty,
          &Scenario::inactive_keys}) {
        offer([setting](Scenario& s) { s.*setting = 0; });
    }
    offer([](Scenario& s) { s.slots -= s.slots / 8; });
    offer([](Scenario& s) { s.finality = 1; });
    offer([](Scenario& s) { s.gloas = Scenario{}.gloas; });
    offer([](Scenario& s) { s.keys = Scenario{}.keys; });
    offer([](Scenario& s) { s.peer_ms = Scenario{}.peer_ms; });
    offer([](Scenario& s) { s.peers -= s.peers > kPeersMin ? 1 : 0; });
    offer([](Scenario& s) { s.protectors = 1; });
    offer([](Scenario& s) { s.protector_ms = Scenario{}.protector_ms; });
    offer([](Scenario& s) { s.nodes[1] = std::min<std::uint64_t>(s.nodes[1], 1); });
    offer([](Scenario& s) { s.nodes[0] = 1; });
    for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
        const std::uint64_t half = slot_at(scenario.faults[i].length) / 2;
        if (half > 0) offer([i, half](Scenario& s) { s.faults[i].length = start_of(half); });
    }
    for (std::size_t i = 0; i < scenario.actions.size(); ++i) {
        offer([i](Scenario& s) { s.actions[i].keys &= ~s.actions[i].keys + 1; });  // its first key
    }
    return all;
}

}  // namespace

Scenario shrink(Scenario scenario, const std::function<bool(const Scenario&)>& fails) {
    for (;;) {
        std::vector<Scenario> candidates = simpler_than(scenario);
        const auto found = std::ranges::find_if(candidates, fails);
        if (found == candidates.end()) return scenario;
        scenario = std::move(*found);
    }
}

}  // namespace holdfast::world
