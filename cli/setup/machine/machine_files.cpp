#include "cli/setup/machine/machine_files.hpp"

#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <system_error>

#include "shared/base/file.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

Error file_failure(const std::string& doing, const fs::path& what, const std::error_code& error) {
    return failure(ErrorCode::kIo, "cannot " + doing + " " + what.string() + ": " + error.message());
}

const passwd* find_user(const char* user) { return ::getpwnam(user); }  // NOLINT(concurrency-mt-unsafe): one thread

Result<void> change_owner_of_entry(const fs::path& what, const passwd& owner) {
    if (::lchown(what.c_str(), owner.pw_uid, owner.pw_gid) == 0) return success();
    return file_failure(std::string{"make "} + owner.pw_name + " the owner of", what,
                        std::error_code{errno, std::generic_category()});
}

}  // namespace

Result<void> make_folder_at(const fs::path& folder, Access access) {
    std::error_code error;
    if (fs::is_directory(folder, error)) return success();
    fs::create_directories(folder, error);
    if (error) return file_failure("create the folder", folder, error);
    const fs::perms rights = access == Access::kPrivate ? fs::perms::owner_all : static_cast<fs::perms>(0755);
    fs::permissions(folder, rights, error);
    if (error) return file_failure("set the permissions of", folder, error);
    return success();
}

Result<bool> write_new_file(const fs::path& file, std::string_view content, Access access) {
    std::error_code error;
    if (fs::exists(fs::symlink_status(file, error))) return false;
    HOLDFAST_TRY(write_file(file.string(), content, {access == Access::kPublic ? 0644U : 0600U}));
    return true;
}

bool user_exists(const char* user) { return find_user(user) != nullptr; }

bool has_group_of(const fs::path& file, const char* user) {
    const passwd* owner = find_user(user);
    struct stat status {};
    return owner != nullptr && ::stat(file.c_str(), &status) == 0 && status.st_gid == owner->pw_gid;
}

Result<void> change_owner(const fs::path& what, const char* user) {
    const passwd* owner = find_user(user);
    if (owner == nullptr || ::geteuid() != 0) return success();
    HOLDFAST_TRY(change_owner_of_entry(what, *owner));
    std::error_code error;
    if (!fs::is_directory(fs::symlink_status(what, error))) return success();
    for (const fs::directory_entry& entry : fs::recursive_directory_iterator{what, error}) {
        HOLDFAST_TRY(change_owner_of_entry(entry.path(), *owner));
    }
    if (error) return file_failure("read the folder", what, error);
    return success();
}

std::string toml_list(const std::vector<std::string>& texts) {
    std::string all;
    for (const std::string& text : texts) all += (all.empty() ? "" : ", ") + toml_text(text);
    return "[" + all + "]";
}

}  // namespace holdfast::cli
