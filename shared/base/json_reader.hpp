// Reads typed values from a JSON document in the order of the text. simdjson's On-Demand API does the parsing and builds no
// tree, because a request may carry 100,000 keys. This class adds the types, the limits and the errors, which give the line,
// the field and the offending text. After the first error every call is a no-op, so callers check result() once at the end.
// For random access to values, use json_tree.hpp.
//
// The document is an object or an array with at most 16 levels. Duplicate fields reach the caller: json_fields.hpp refuses
// them.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"

namespace holdfast {

inline constexpr std::size_t kJsonBytesMax = 0xFFFF'FFFF;  // simdjson's limit
// simdjson reads up to this many bytes past the end of its input.
inline constexpr std::size_t kJsonPaddingBytes = 64;

// A view of a document. A std::string with kJsonPaddingBytes of spare capacity is parsed in place; any other text is copied.
struct JsonText {
    // NOLINTBEGIN(google-explicit-constructor): converts like std::string_view
    JsonText(std::string_view text) : view{text} {}
    JsonText(const char* text) : view{text} {}
    JsonText(const std::string& text) : view{text}, is_padded{text.capacity() - text.size() >= kJsonPaddingBytes} {}
    // NOLINTEND(google-explicit-constructor)

    std::string_view view;
    bool is_padded{false};
};

class JsonReader {
public:
    // kLenient is for files written by other programs: numbers may be unquoted, and hex strings may lack the 0x prefix.
    enum class Form : std::uint8_t { kStrict, kLenient };

    // The text must outlive the reader.
    explicit JsonReader(JsonText text, Form form = Form::kStrict);
    JsonReader(const JsonReader&) = delete;
    JsonReader& operator=(const JsonReader&) = delete;
    ~JsonReader();

    // Calls on_member(name) for each member; it must read the value. Names must not contain escapes.
    void object(const std::function<void(std::string_view)>& on_member);
    void array(const std::function<void()>& on_item);

    // A string without escapes, as a view into the text.
    std::string_view plain_string();
    std::string string();
    // A number in quotes, as in the Beacon API.
    std::uint64_t decimal();
    // An unquoted non-negative integer.
    std::uint64_t count();
    bool boolean();
    // Consumes the next value and returns true if it is null.
    bool null();
    template <class Bytes>
    Bytes bytes() {
        Bytes value;
        hex(value.data(), Bytes::kSize);
        return value;
    }
    // Validates and skips one value of any type.
    void skip();
    // Fails if anything but whitespace follows.
    void end();

    // The offset at which the next value begins or, once it has been read, ends.
    [[nodiscard]] std::size_t at() const;

    void fail(std::string what);
    [[nodiscard]] bool failed() const { return failed_; }
    // kMalformed with the first error: "line 12, data[3].pubkey: expected ..., found ...". An unclosed string and a control
    // character in a string are found before any value is read, so their errors have no location.
    [[nodiscard]] Result<void> result() const;

private:
    struct Parser;

    std::string_view text_;
    Form form_;
    std::unique_ptr<Parser> parser_;
    int depth_{0};
    bool failed_{false};
    std::size_t line_{0};  // of the error; 0 if unknown
    std::string path_;     // JSON path of the error, built while the calls unwind
    std::string problem_;

    void start(bool is_padded);
    // Whether the next value can be read. Fails if there is none.
    bool has_value();
    bool is_string();
    std::string_view until_quote(const char* first);
    void enter();
    void check_value_was_read();
    void hex(std::uint8_t* data, std::size_t size);
    // Prepends a field name or an array index to the path of the error.
    void prepend_path(const std::string& step);
    void fail_at(std::size_t offset, std::string what);
    // Fails with "expected WHAT, found ...", and quotes the text at `offset`.
    void fail_expecting(const std::string& what, std::size_t offset);
};

}  // namespace holdfast
