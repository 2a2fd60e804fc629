#include "shared/base/json_fields.hpp"

#include "shared/base/assert.hpp"

namespace holdfast::json {

bool Fields::writes(std::string_view name) {
    if (out_) out_->begin(name);
    return out_ != nullptr;
}

bool Fields::reads(std::string_view name, bool is_required) {
    if (!in_) return false;
    const std::uint64_t bit = std::exchange(next_bit_, next_bit_ << 1U);
    HOLDFAST_ASSERT(bit != 0);
    if (is_required) required_ |= bit;
    if (is_required && is_last_run_) {
        group_.push_back(name);
        if (rules_.names_missing_field) end_group();
    }
    if (pending_ != name) return false;
    const bool may_repeat = !is_required && rules_.strictness == Strictness::kLenient;
    if ((seen_ & bit) != 0 && !may_repeat) in_->fail("duplicate field \"" + std::string{name} + "\" in " + rules_.subject);
    seen_ |= bit;
    pending_.reset();
    return true;
}

void Fields::end_group() {
    const std::vector<std::string_view> group = std::exchange(group_, {});
    if (group.empty() || (required_ & ~seen_) == 0) return;
    std::string names{group.front()};
    for (std::size_t i = 1; i < group.size(); ++i) names.append(i + 1 < group.size() ? ", " : " and ").append(group[i]);
    in_->fail(rules_.subject + (rules_.names_missing_field ? " has no \"" + names + '"' : " must contain " + names));
}

void Fields::begin_run(std::optional<std::string_view> name) {
    pending_ = name;
    is_last_run_ = !name;
    next_bit_ = 1;
    required_ = 0;
}

void Fields::read_unknown(std::string_view name) {
    if (rules_.strictness != Strictness::kClosed) return in_->skip();
    in_->fail("unknown field \"" + std::string{name} + "\" in " + rules_.subject);
}

}  // namespace holdfast::json
