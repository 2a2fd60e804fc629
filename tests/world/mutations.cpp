#include "tests/world/mutations.hpp"

#include <array>
#include <string_view>
#include <utility>
#include <vector>

#include "healthcheck/failover_rule.hpp"
#include "shared/protection/rules.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::world {

namespace {

struct Switch {
    std::string name;
    bool on{true};
    bool consulted{false};
};

// The compiler spells out the enumerator at the end of the function's name.
template <auto Enumerator>
std::string enumerator_name() {
    const std::string_view function = __PRETTY_FUNCTION__;
    const std::string_view rest = function.substr(function.find("Rule::k") + std::string_view{"Rule::"}.size());
    return std::string{rest.substr(0, rest.find_first_of(";]"))};
}

// By enumerator, without kNone.
template <class Rule>
auto& switches_of() {
    static auto switches = []<std::size_t... Index>(std::index_sequence<Index...>) {
        return std::array{Switch{enumerator_name<static_cast<Rule>(Index + 1)>()}...};
    }
    (std::make_index_sequence<static_cast<std::size_t>(Rule::kLast)>{});
    return switches;
}

template <class Rule>
void add_switches([[maybe_unused]] std::vector<Switch*>& all) {
#ifdef HOLDFAST_RULE_SWITCHES
    for (Switch& one : switches_of<Rule>()) all.push_back(&one);
    rule_filter<Rule> = [](Rule rule) {
        Switch& one = switches_of<Rule>().at(static_cast<std::size_t>(rule) - 1);
        one.consulted = true;
        return one.on;
    };
#endif
}

std::vector<Switch*> all_switches() {
    std::vector<Switch*> all;
    add_switches<protection::Rule>(all);
    add_switches<SafetyRule>(all);
    add_switches<healthcheck::FailoverRule>(all);
    return all;
}

}  // namespace

Rules all_rules() {
    Rules names;
    for (const Switch* one : all_switches()) names.insert(one->name);
    return names;
}

void switch_rules_off(const Rules& rules) {
    for (Switch* one : all_switches()) {
        one->on = !rules.contains(one->name);
        one->consulted = false;
    }
}

Rules skipped_rules() {
    Rules names;
    for (const Switch* one : all_switches()) {
        if (one->consulted && !one->on) names.insert(one->name);
    }
    return names;
}

}  // namespace holdfast::world
