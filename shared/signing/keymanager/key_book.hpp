// What the Keymanager API has changed: which keys came and went, and what single keys want. Each instance of a pair has a book
// of its own; what one writes goes to the other, and of two rows on the same thing the newer counts. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <json/forwards.h>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/signing/key_settings.hpp"

namespace holdfast {
class JsonWriter;
}

namespace holdfast::keymanager {

// Of all stamps that two instances give, no two are the same, and each is newer than what its giver knew.
struct Stamp {
    std::uint64_t number{0};
    std::string by{};
    friend auto operator<=>(const Stamp&, const Stamp&) = default;
};

enum class KeyState : std::uint8_t {
    kUsed,
    kLeaving,  // nothing may be signed with it; its history is not out yet
    kGone,
};

struct KeyRow {
    KeyState state{KeyState::kUsed};
    bool remote{false};  // it lies in a remote signer
    std::string url{};   // that signer's; empty: those of --remote-signer
    std::string path{};  // where it was derived, as its keystore says; may be empty
    Stamp stamp{};
    friend bool operator==(const KeyRow&, const KeyRow&) = default;
};

// Fee recipient, gas limit and graffiti, as far as they were set.
struct ChoiceRow {
    signing::KeySettings choice{};
    Stamp stamp{};
    friend bool operator==(const ChoiceRow&, const ChoiceRow&) = default;
};

class KeyBook {
public:
    // `owner`: the name of this instance.
    explicit KeyBook(std::string owner) : owner_{std::move(owner)} {}

    // Writes a row, with a new stamp.
    void put(const PublicKey& key, KeyRow row);
    void choose(const PublicKey& key, const signing::KeySettings& choice);
    // Takes a row that `from` has written or passed on; false if what is here is as new or newer.
    bool take(const PublicKey& key, const KeyRow& row, const std::string& from);
    bool take(const PublicKey& key, const ChoiceRow& row, const std::string& from);
    // The other instance takes part from now on. False if that was known.
    bool meet(const std::string& partner) { return partners_.insert(partner).second; }

    // Null if there is none.
    [[nodiscard]] const KeyRow* find(const PublicKey& key) const;
    [[nodiscard]] signing::KeySettings choice(const PublicKey& key) const;
    // Whether a key may sign, as far as this book has a say.
    [[nodiscard]] bool allows(const PublicKey& key) const;
    [[nodiscard]] std::vector<PublicKey> in_state(KeyState state) const;
    [[nodiscard]] std::vector<PublicKey> chosen() const;
    [[nodiscard]] const std::set<std::string>& partners() const { return partners_; }

    // Grows with each change, from 1 on; counted anew in each run.
    [[nodiscard]] std::uint64_t changes() const { return changes_; }
    struct Part {
        std::vector<std::pair<PublicKey, KeyRow>> keys{};
        std::vector<std::pair<PublicKey, ChoiceRow>> choices{};
        std::uint64_t upto{0};  // with all changes up to this one
        bool more{false};
    };
    // What has changed after the change `after`, the oldest first, at most `max` rows; without what came from `except`.
    [[nodiscard]] Part since(std::uint64_t after, const std::string& except, std::size_t max) const;

    // As a file. kMalformed for what isn't one.
    [[nodiscard]] std::string render() const;
    [[nodiscard]] static Result<KeyBook> parse(std::string_view text, const std::string& owner);

private:
    struct Change {
        std::uint64_t number{0};
        std::string from{};  // empty: our own
    };
    template <class Row>
    struct Entry {
        Row row{};
        Change change{};
    };

    std::string owner_;
    std::map<PublicKey, Entry<KeyRow>> keys_;
    std::map<PublicKey, Entry<ChoiceRow>> choices_;
    std::set<std::string> partners_;
    std::uint64_t highest_{0};  // of all stamps
    std::uint64_t changes_{0};

    template <class Row>
    bool take_into(std::map<PublicKey, Entry<Row>>& rows, const PublicKey& key, const Row& row, const std::string& from);
    template <class Row>
    void write(std::map<PublicKey, Entry<Row>>& rows, const PublicKey& key, Row row);
};

// Members of an object that `text` has begun, and the same read again; kMalformed with the member.
void write_row(JsonWriter& text, const PublicKey& key, const KeyRow& row);
void write_row(JsonWriter& text, const PublicKey& key, const ChoiceRow& row);
[[nodiscard]] Result<std::pair<PublicKey, KeyRow>> read_key_row(const Json::Value& object);
[[nodiscard]] Result<std::pair<PublicKey, ChoiceRow>> read_choice_row(const Json::Value& object);

}  // namespace holdfast::keymanager
