#include "instance/registry/source_state.hpp"

#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/duties/registry/settings_source.hpp"
#include "shared/net/url.hpp"

namespace holdfast::instance {

constexpr std::size_t kProblemBytesMax = 400;

std::string without_secrets(std::string message, const std::string& location) {
    if (duties::is_url(location)) {
        const std::string with_path = net::redact_query(location);
        const std::size_t at = message.find(with_path);
        if (at != std::string::npos) message.replace(at, with_path.size(), net::redact(location));
        message = net::strike_out(std::move(message), net::secrets_of(location));
    }
    return shortened(message, kProblemBytesMax);
}

void SourceState::report(const Result<void>& outcome, SteadyTime now) {
    if (outcome) {
        if (problem.on_success()) log_info("The settings from {} are up to date again", duties::shown_source(location));
    } else if (problem.on_failure(without_secrets(outcome.error().message, location), now)) {
        log_warn("Proposer settings: {}; the last valid version stays in use", problem.why());
    }
}

}  // namespace holdfast::instance
