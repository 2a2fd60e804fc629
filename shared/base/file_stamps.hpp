// Tells whether a file has changed, for code on the I/O thread, where stat() must not wait for a hung disk. Thread-safe.
#pragma once

#include <string>

namespace holdfast {

inline constexpr const char* kMissingFileStamp = "none;";

// Changes whenever the file is replaced or written. After poll_file_stamps(), only the first call for a path asks the disk.
// Later calls return what a thread last saw, which is up to a second old while the disk works.
[[nodiscard]] std::string file_stamp(const std::string& path);
// For long-running programs. The thread begins with the first file.
void poll_file_stamps();
// Makes the next call for each path ask the disk again.
void forget_file_stamps();

}  // namespace holdfast
