// The content of a followed file or URL, as it reaches the other instance of a pair. Each instance publishes what it follows
// itself, and uses the other's version for an option that it lacks. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include <json/forwards.h>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/signing/keymanager/stamp.hpp"

namespace holdfast {
class JsonWriter;
}

namespace holdfast::keymanager {

inline constexpr const char* kProposerSettingsSource = "proposer-settings";
inline constexpr const char* kFeeRecipientSource = "fee-recipient-file";
// The row with the keys that an instance has disabled, or removed from its list file. It only ever stops keys at the other one.
inline constexpr const char* kDisabledKeysSource = "disabled-keys";
inline constexpr std::array kSharedOptions{kProposerSettingsSource, kFeeRecipientSource};

// One version of a source.
struct SourceVersion {
    std::shared_ptr<const std::string> text{};
    Root digest{};
    WallTime date{};            // a file's modification time, or when a URL's content was first seen
    bool is_current{true};      // false for the last valid copy of a source that cannot be read
    bool is_setup_copy{false};  // `holdfast setup` has copied the file from another machine
    bool edited_after_setup{false};
};
[[nodiscard]] SourceVersion make_source_version(std::string text, WallTime date);

// What the instance `stamp.by` follows for one option.
struct SourceRow {
    enum class State : std::uint8_t {
        kFollowed,
        kTooLarge,  // `text` is the last version that fitted, or empty
        kWithdrawn,
    };

    std::string option{};
    State state{State::kFollowed};
    std::shared_ptr<const std::string> text{std::make_shared<const std::string>()};
    Root digest{};  // of the latest version
    Stamp stamp{};
};
// Whether the text fits into a message of key sync.
[[nodiscard]] bool fits_key_sync(const std::string& text);

// What this instance remembers of a source that its own options name.
struct OwnSource {
    enum class Role : std::uint8_t {
        kOriginal,
        kCopy,         // in use until the other instance publishes a version
        kDroppedCopy,  // the other instance's version applies, until the copy is edited
    };

    Role role{Role::kOriginal};
    Root digest{};
    friend bool operator==(const OwnSource&, const OwnSource&) = default;
};
// `before`: null if the option is new. `other`: what the other instance publishes; may be null.
[[nodiscard]] OwnSource classify_source(const OwnSource* before, const SourceVersion& version, const SourceRow* other);

// Write the fields into an open JSON object, and read them back. kMalformed names the invalid field.
void write_row(JsonWriter& text, const SourceRow& row);
[[nodiscard]] Result<SourceRow> read_source_row(const Json::Value& object);
void write_own_source(JsonWriter& text, const OwnSource& source);
[[nodiscard]] Result<OwnSource> read_own_source(const Json::Value& object);

}  // namespace holdfast::keymanager
