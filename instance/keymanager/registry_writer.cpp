#include "instance/keymanager/registry_writer.hpp"

#include <string>
#include <utility>
#include <vector>

namespace holdfast::keymanager {

// A write may replace a queued one, so it has all rows since the last that succeeded.
StateFiles::Write RegistryWriter::make_write() const {
    const bool has_all = progress_->needs_all_rows;
    auto rows = std::make_shared<const std::vector<StoredRow>>(registry_.stored_rows(has_all ? 0 : progress_->upto.load()));
    return [files = files_, progress = progress_, rows = std::move(rows), has_all, upto = registry_.changes()] {
        Result<void> written = has_all ? files.complete_registry(*rows) : files.update_registry(*rows);
        if (written) {
            progress->upto = upto;
            if (has_all) progress->needs_all_rows = false;
        } else if (written.error().code == ErrorCode::kNotFound || written.error().code == ErrorCode::kMalformed) {
            progress->needs_all_rows = true;
        }
        return written;
    };
}

Result<void> RegistryWriter::begin(std::uint64_t loaded) {
    progress_->upto = loaded;
    progress_->needs_all_rows = !files_.is_current();
    return make_write()();
}

void RegistryWriter::store() { disk_.store(files_.folder().string(), make_write()); }

Task<Result<void>> RegistryWriter::save() {
    const std::string folder = files_.folder().string();
    const bool was_lost = is_lost();
    store();
    const Result<void> written = co_await disk_.flush(folder);
    if (written || was_lost || !is_lost()) co_return written;
    store();
    co_return co_await disk_.flush(folder);
}

}  // namespace holdfast::keymanager
