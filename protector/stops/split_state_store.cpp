#include "protector/stops/split_state_store.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/file.hpp"
#include "shared/base/log.hpp"

namespace holdfast::protector {

namespace {

// A pair has two. The others are those of renamed instances.
constexpr std::size_t kSplitStatesMax = 8;
constexpr std::size_t kSplitStatesFileBytesMax = 1U << 20U;

}  // namespace

void SplitStateStore::load(const StateDirectory& directory) {
    file_ = directory.file("split-states.json");
    const Result<std::string> text = read_file(file_.path(), kSplitStatesFileBytesMax);
    if (!text && text.error().code == ErrorCode::kNotFound) return;
    Result<protection::SplitStatesFile> stored = text ? protection::parse_split_states_file(text.value()) : text.error();
    if (stored) {
        content_ = std::move(stored).value();
    } else {
        log_warn("Ignoring {}: {}. Running instances send their states again", file_.path(), stored.error().message);
    }
}

std::string SplitStateStore::state_of(const std::string& instance) const {
    const auto found = std::ranges::find(content_.entries, instance, &protection::SplitStatesFile::Entry::instance);
    return found == content_.entries.end() ? "" : found->state;
}

Task<Result<void>> SplitStateStore::keep(std::string instance, std::string state, SteadyTime deadline) {
    if (state != state_of(instance)) {
        std::erase_if(content_.entries, [&instance](const auto& entry) { return entry.instance == instance; });
        content_.entries.push_back({std::move(instance), std::move(state)});
        if (content_.entries.size() > kSplitStatesMax) content_.entries.erase(content_.entries.begin());
        file_.store(render(content_));
    }
    co_return co_await file_.flush(deadline);
}

}  // namespace holdfast::protector
