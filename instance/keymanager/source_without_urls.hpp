// A followed proposer-settings file in the form that may wait at the protectors: its settings and disabled keys, without
// comments, unused fields and lists of builders. The recipient keeps its own lists until key sync brings the file. Pure.
#pragma once

#include <optional>

#include "shared/signing/keymanager/shared_sources.hpp"

namespace holdfast::keymanager {

struct PendingSource {
    SourceRow row{};
    std::optional<Root> builders_digest{};  // of the lists of builders that `row` lacks; none if it lacks none
};

// A row without URLs is returned unchanged. Otherwise the result's stamp lies between those of the previous version and of
// `row`, so that `row` replaces it later. Fails if the text is invalid or too large.
[[nodiscard]] Result<PendingSource> remove_urls(const SourceRow& row);

// Adds the lists of builders from `known`, which is the recipient's latest version of that source, if it has one.
// `builders_digest` is reset if those are the lists that were removed, or if `known` is a later version.
[[nodiscard]] Result<PendingSource> keep_known_builders(PendingSource source, const std::optional<SourceRow>& known);

}  // namespace holdfast::keymanager
