// Switches for mutation tests. Each safety and failover rule is an enumerator, and the code applies the rule only if
// in_force(rule). A test program switches one rule off, and a simulation must then fail.
//
// In a release, in_force() is the constant true. The modules that cmake/rule_switches.cmake lists consult a filter instead, and
// only in a Dev build with tests. No shipped program sets a filter.
//
// Call in_force() last in a condition: the filter then learns in which runs the rule made a difference.
#pragma once

namespace holdfast {

#ifdef HOLDFAST_RULE_SWITCHES

// Returns whether a rule is in force. Null: all rules are. Set it only while no other thread runs.
template <class Rule>
inline bool (*rule_filter)(Rule) = nullptr;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)

// The two versions need different symbols, because one program may link both.
inline namespace with_switches {
template <class Rule>
[[nodiscard]] bool in_force(Rule rule) {
    return rule_filter<Rule> == nullptr || rule_filter<Rule>(rule);
}
}  // namespace with_switches

#else

template <class Rule>
[[nodiscard]] constexpr bool in_force(Rule /*rule*/) {
    return true;
}

#endif

}  // namespace holdfast
