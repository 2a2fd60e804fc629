#include "distributed/dkg/message_folder.hpp"

#include <algorithm>
#include <system_error>

#include "distributed/dkg/dkg_message.hpp"
#include "shared/base/file.hpp"
#include "shared/ethereum/hash.hpp"

namespace holdfast::distributed {
namespace {

namespace fs = std::filesystem;
constexpr const char* kMessageExtension = ".letter";

}  // namespace

bool DkgMessageFolder::exists() const {
    std::error_code error;
    return fs::is_directory(path_, error);
}

Result<void> DkgMessageFolder::make() const {
    std::error_code error;
    fs::create_directories(path_, error);
    if (!error) fs::permissions(path_, fs::perms::owner_all, error);
    if (!error) return success();
    return failure(ErrorCode::kIo, "cannot create the folder " + path_.string() + ": " + error.message());
}

Result<std::vector<std::string>> DkgMessageFolder::read() const {
    std::vector<fs::path> files;
    std::error_code error;
    for (const auto& entry : fs::directory_iterator{path_, error}) {
        if (entry.path().extension() == kMessageExtension) files.push_back(entry.path());
    }
    if (error) return failure(ErrorCode::kIo, "cannot read the folder " + path_.string() + ": " + error.message());
    std::ranges::sort(files);
    std::vector<std::string> messages;
    for (const fs::path& file : files) {
        HOLDFAST_TRY(messages.emplace_back(), read_file(file.string(), kDkgMessageBytesMax));
    }
    return messages;
}

Result<void> DkgMessageFolder::keep(std::string_view message) const {
    const Root digest = ethereum::sha256({reinterpret_cast<const std::uint8_t*>(message.data()), message.size()});
    return write_private_file((path_ / (to_hex(digest).substr(2, 32) + kMessageExtension)).string(), message);
}

void DkgMessageFolder::remove() const {
    std::error_code error;
    fs::remove_all(path_, error);
}

}  // namespace holdfast::distributed
