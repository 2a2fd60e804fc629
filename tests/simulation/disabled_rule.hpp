// Switches one rule off for its lifetime (shared/base/rule_switch.hpp). The target needs holdfast_rule_switches().
#pragma once

#include "shared/base/rule_switch.hpp"

namespace holdfast {

template <class Rule>
class DisabledRule {
public:
    explicit DisabledRule(Rule rule) {
        disabled() = rule;
        rule_filter<Rule> = [](Rule consulted) { return consulted != disabled(); };
    }
    DisabledRule(const DisabledRule&) = delete;
    DisabledRule& operator=(const DisabledRule&) = delete;
    ~DisabledRule() { rule_filter<Rule> = nullptr; }

private:
    static Rule& disabled() {
        static Rule rule{};
        return rule;
    }
};

}  // namespace holdfast
