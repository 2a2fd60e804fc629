// While this exists, new worker pools do their work in place, as tests in virtual time require.
#pragma once

#include "shared/base/environment.hpp"

namespace holdfast {

class WithoutThreads final : public Environment {
public:
    WithoutThreads() {
        log_level() = previous_.log_level();
        set_current_environment(this);
    }
    ~WithoutThreads() override { set_current_environment(&previous_); }

    [[nodiscard]] std::size_t threads(std::size_t /*wanted*/) const override { return 0; }

private:
    Environment& previous_{current_environment()};
};

}  // namespace holdfast
