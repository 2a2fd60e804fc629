#include "shared/base/json_reader.hpp"

#include <simdjson.h>
#include <unistr.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "shared/base/parse_limits.hpp"

namespace holdfast {
namespace {

namespace ondemand = simdjson::ondemand;

static_assert(kJsonPaddingBytes >= simdjson::SIMDJSON_PADDING && kJsonBytesMax <= simdjson::SIMDJSON_MAXSIZE_BYTES);

constexpr std::string_view kJsonSpace = " \n\r\t";
constexpr int kJsonDepthMax = 16;
constexpr std::size_t kShownMax = 40;  // characters of input quoted in an error

// simdjson's index takes four bytes for each token. A large document may have one token in three bytes; an EIP-3076 file has
// one in five to ten.
bool has_too_many_tokens(std::string_view text) {
    constexpr std::size_t kAlwaysAllowed = 4'000'000;
    return text.size() > kAlwaysAllowed && count_json_tokens(text) > std::max(kAlwaysAllowed, text.size() / 3);
}

// Replaces each byte that is not UTF-8 with '?'.
void mask_invalid_utf8(std::string& text) {
    const auto* const bytes = reinterpret_cast<const std::uint8_t*>(text.data());
    std::size_t at = 0;
    while (const std::uint8_t* invalid = u8_check(bytes + at, text.size() - at)) {
        at = static_cast<std::size_t>(invalid - bytes);
        text[at] = '?';
    }
}

// The first word or string of `rest`, for an error.
std::string excerpt_of(std::string_view rest) {
    if (rest.empty()) return "the end of the input";
    const std::size_t end = rest.front() == '"' ? end_of_json_string(rest, 0) + 1 : rest.find_first_of(",:]} \n\r\t");
    const std::size_t size = std::clamp<std::size_t>(end, 1, rest.size());
    std::string shown{rest.substr(0, std::min(size, kShownMax))};
    std::ranges::replace_if(
        shown, [](char c) { return c < 0x20 || c > 0x7E; }, '?');
    if (size > kShownMax) shown += "... (" + std::to_string(size) + " characters)";
    return shown;
}

}  // namespace

// On-Demand validates only what is read, and its behaviour after an error is undefined. So JsonReader reads every value exactly
// once, and stops at the first error.
struct JsonReader::Parser {
    std::string copy;
    // The text or its copy, with the same offsets. It is followed by a NUL, which On-Demand reads as an invalid token if the
    // document is truncated.
    std::string_view input;
    ondemand::parser library;
    ondemand::document document;
    std::optional<ondemand::value> next;  // until it has been read

    simdjson::error_code iterate(std::string_view padded) {
        input = padded;
        return library.iterate(input.data(), input.size(), input.size() + kJsonPaddingBytes).get(document);
    }
    std::string& make_copy(std::string_view text) {
        copy.reserve(text.size() + kJsonPaddingBytes);
        return copy.assign(text);
    }
    ondemand::value take() { return *std::exchange(next, std::nullopt); }
    [[nodiscard]] std::size_t offset_of(const char* place) const { return static_cast<std::size_t>(place - input.data()); }
    // The offset of the next token, or of the offending token after a syntax error.
    std::size_t token_offset() {
        const char* place = nullptr;
        if (document.current_location().get(place) != simdjson::SUCCESS) return input.size();
        return std::min(offset_of(place), input.size());
    }
};

JsonReader::JsonReader(JsonText text, Form form) : text_{text.view}, form_{form}, parser_{std::make_unique<Parser>()} {
    start(text.is_padded);
}

JsonReader::~JsonReader() = default;

void JsonReader::start(bool is_padded) {
    const auto refuse = [this](const char* problem) {
        failed_ = true;
        problem_ = problem;
    };
    const std::size_t first = std::min(text_.find_first_not_of(kJsonSpace), text_.size());
    if (!text_.substr(first).starts_with('{') && !text_.substr(first).starts_with('[')) {
        return fail_expecting("a JSON object or array", first);
    }
    if (has_too_many_tokens(text_)) return refuse("the JSON has too many values for its size");
    simdjson::error_code error = parser_->iterate(is_padded ? text_ : parser_->make_copy(text_));
    if (error == simdjson::UTF8_ERROR) {
        // Stored files may have such bytes in strings. A string without escapes is taken from the text, and keeps them.
        mask_invalid_utf8(parser_->make_copy(text_));
        error = parser_->iterate(parser_->copy);
    }
    if (error == simdjson::SUCCESS) error = parser_->document.get_value().get(parser_->next.emplace());
    switch (error) {
        case simdjson::SUCCESS: return;
        case simdjson::UNCLOSED_STRING: return refuse("invalid JSON: a quote is missing, or the text is truncated");
        case simdjson::UNESCAPED_CHARS: return refuse("invalid JSON: a string contains a line break or control character");
        // Later versions of simdjson check the last bracket first.
        case simdjson::INCOMPLETE_ARRAY_OR_OBJECT: return refuse("invalid JSON: the text is truncated, or has trailing text");
        case simdjson::MEMALLOC: return refuse("not enough memory to parse the JSON");
        default: return refuse(simdjson::error_message(error));
    }
}

std::size_t JsonReader::at() const {
    if (failed_) return 0;
    const std::size_t token = parser_->token_offset();
    return parser_->next ? token : text_.substr(0, token).find_last_not_of(kJsonSpace) + 1;
}

void JsonReader::fail(std::string what) { fail_at(at(), std::move(what)); }

void JsonReader::fail_at(std::size_t offset, std::string what) {
    if (failed_) return;
    line_ = 1 + static_cast<std::size_t>(std::ranges::count(text_.substr(0, offset), '\n'));
    failed_ = true;
    problem_ = std::move(what);
}

void JsonReader::fail_expecting(const std::string& what, std::size_t offset) {
    if (!failed_) fail_at(offset, "expected " + what + ", found " + excerpt_of(text_.substr(offset)));
}

void JsonReader::prepend_path(const std::string& step) { path_ = step + (path_.empty() || path_[0] == '[' ? "" : ".") + path_; }

Result<void> JsonReader::result() const {
    if (!failed_) return success();
    if (line_ == 0) return failure(ErrorCode::kMalformed, problem_);
    return failure(ErrorCode::kMalformed,
                   "line " + std::to_string(line_) + (path_.empty() ? "" : ", " + path_) + ": " + problem_);
}

bool JsonReader::has_value() {
    if (!failed_ && !parser_->next) fail("the value was read twice");
    return !failed_;
}

void JsonReader::check_value_was_read() {
    if (!failed_ && parser_->next) fail("unexpected value");
}

bool JsonReader::is_string() { return has_value() && text_.substr(at()).starts_with('"'); }

void JsonReader::enter() {
    if (++depth_ > kJsonDepthMax) fail("nested too deeply");
}

void JsonReader::object(const std::function<void(std::string_view)>& on_member) {
    if (!has_value()) return;
    const std::size_t from = at();
    ondemand::object members;
    if (parser_->take().get_object().get(members) != simdjson::SUCCESS) return fail_expecting("'{'", from);
    enter();
    if (failed_) return;
    for (auto member : members) {
        ondemand::field field;
        if (std::move(member).get(field) != simdjson::SUCCESS) {
            return fail_expecting("the next field or '}'", parser_->token_offset());
        }
        const std::string_view name = until_quote(field.key().raw());
        if (failed_) return;
        parser_->next = field.value();
        on_member(name);
        check_value_was_read();
        if (failed_) return prepend_path(std::string{name.substr(0, kShownMax)});
    }
    --depth_;
}

void JsonReader::array(const std::function<void()>& on_item) {
    if (!has_value()) return;
    const std::size_t from = at();
    ondemand::array items;
    if (parser_->take().get_array().get(items) != simdjson::SUCCESS) return fail_expecting("'['", from);
    enter();
    if (failed_) return;
    std::size_t number = 0;
    for (auto item : items) {
        if (std::move(item).get(parser_->next.emplace()) != simdjson::SUCCESS) {
            return fail_expecting("',' or ']'", parser_->token_offset());
        }
        on_item();
        check_value_was_read();
        if (failed_) return prepend_path("[" + std::to_string(number) + "]");
        ++number;
    }
    --depth_;
}

// The string that begins at `first`, which simdjson has found to be closed. get_string() would copy every string, and double
// the memory for an import.
std::string_view JsonReader::until_quote(const char* first) {
    const std::string_view rest = text_.substr(parser_->offset_of(first));
    const std::string_view content = rest.substr(0, rest.find('"'));
    if (!content.contains('\\')) return content;
    fail("expected a string without escapes");
    return {};
}

std::string_view JsonReader::plain_string() {
    if (!has_value()) return {};
    const std::size_t from = at();
    ondemand::raw_json_string raw;
    if (parser_->take().get_raw_json_string().get(raw) == simdjson::SUCCESS) return until_quote(raw.raw());
    fail_expecting("a string", from);
    return {};
}

std::string JsonReader::string() {
    if (!is_string() || !parser_->next->raw_json_token().contains('\\')) return std::string{plain_string()};
    std::string_view value;
    if (parser_->take().get_string().get(value) != simdjson::SUCCESS) fail("invalid escape sequence in a string");
    return std::string{value};
}

std::uint64_t JsonReader::decimal() {
    const std::size_t from = at();
    if (is_string()) {
        const Result<std::uint64_t> value = parse_decimal(plain_string());
        if (value) return value.value();
    } else if (form_ == Form::kLenient) {
        return count();
    }
    fail_expecting("a whole number in quotes", from);
    return 0;
}

std::uint64_t JsonReader::count() {
    if (!has_value()) return 0;
    const std::size_t from = at();
    std::uint64_t value = 0;
    if (parser_->take().get_uint64().get(value) != simdjson::SUCCESS) fail_expecting("a whole number", from);
    return value;
}

bool JsonReader::boolean() {
    if (!has_value()) return false;
    const std::size_t from = at();
    bool value = false;
    if (parser_->take().get_bool().get(value) != simdjson::SUCCESS) fail_expecting("true or false", from);
    return value;
}

bool JsonReader::null() {
    bool is_null = false;
    if (!has_value() || parser_->next->is_null().get(is_null) != simdjson::SUCCESS) return false;
    if (is_null) parser_->next.reset();
    return is_null;
}

void JsonReader::hex(std::uint8_t* data, std::size_t size) {
    const std::size_t from = at();
    const std::string_view text = is_string() ? plain_string() : std::string_view{};
    if (failed_ || ((form_ == Form::kLenient || text.starts_with("0x")) && from_hex(text, data, size))) return;
    fail_expecting("0x and " + std::to_string(2 * size) + " hexadecimal digits", from);
}

void JsonReader::skip() {
    if (!has_value()) return;
    const std::size_t from = at();
    ondemand::json_type type{};
    if (parser_->next->type().get(type) != simdjson::SUCCESS) return fail_expecting("a value", from);
    if (type == ondemand::json_type::object) return object([this](std::string_view) { skip(); });
    if (type == ondemand::json_type::array) return array([this] { skip(); });
    if (type == ondemand::json_type::string) return static_cast<void>(string());
    if (type == ondemand::json_type::boolean) return static_cast<void>(boolean());
    if (!null() && parser_->take().get_double().error() != simdjson::SUCCESS) fail_expecting("a value", from);
}

void JsonReader::end() {
    if (failed_) return;
    const std::size_t token = parser_->token_offset();
    if (token != text_.size()) fail_at(token, "unexpected trailing text: " + excerpt_of(text_.substr(token)));
}

}  // namespace holdfast
