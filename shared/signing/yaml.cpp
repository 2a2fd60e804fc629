#include "shared/signing/yaml.hpp"

#include <yaml.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <cstdio>
#include <deque>
#include <map>
#include <new>
#include <string>
#include <utility>

#include "shared/base/assert.hpp"

namespace holdfast::signing {
namespace {

constexpr std::size_t kYamlDepthMax = 17;
// Lighthouse's definitions of 100,000 keys have 1.3 million values and 70 MB. A value takes up to 200 bytes in the tree.
constexpr std::size_t kYamlValuesMax = 1'500'000;
constexpr std::size_t kYamlBytesMax = std::size_t{96} << 20U;
constexpr std::string_view kMergeKey = "<<";

// Reads event by event: libyaml's own tree would double the memory, and takes quadratic time for deep nesting.
class YamlEvents {
public:
    YamlEvents(std::string_view text, const char* format) : format_{format} {
        HOLDFAST_ASSERT(yaml_parser_initialize(&parser_) == 1);
        yaml_parser_set_input_string(&parser_, reinterpret_cast<const unsigned char*>(text.data()), text.size());
    }
    YamlEvents(const YamlEvents&) = delete;
    YamlEvents& operator=(const YamlEvents&) = delete;
    ~YamlEvents() {
        yaml_event_delete(&event_);
        yaml_parser_delete(&parser_);
    }

    Result<void> next() {
        yaml_event_delete(&event_);
        if (yaml_parser_parse(&parser_, &event_) == 1) return success();
        const bool marked = parser_.problem_mark.line > 0 || parser_.problem_mark.column > 0;
        return error_in(
            (marked ? parser_.problem_mark.line : parser_.mark.line) + 1,
            std::string{"invalid "} + format_ + ": " + (parser_.problem == nullptr ? "syntax error" : parser_.problem));
    }

    [[nodiscard]] bool is(yaml_event_type_t type) const { return event_.type == type; }
    [[nodiscard]] std::size_t line() const { return event_.start_mark.line + 1; }
    [[nodiscard]] std::size_t position() const { return event_.start_mark.index + 1; }
    // Empty unless the event is a scalar.
    [[nodiscard]] std::string_view text() const {
        if (!is(YAML_SCALAR_EVENT)) return {};
        return {reinterpret_cast<const char*>(event_.data.scalar.value), event_.data.scalar.length};
    }
    [[nodiscard]] bool is_null() const {
        const std::string_view word = text();
        return event_.data.scalar.style == YAML_PLAIN_SCALAR_STYLE &&
               (word.empty() || word == "~" || word == "null" || word == "Null" || word == "NULL");
    }
    // The anchor that the event defines or refers to; empty if there is none.
    [[nodiscard]] std::string anchor() const {
        const yaml_char_t* name = nullptr;
        if (is(YAML_ALIAS_EVENT)) name = event_.data.alias.anchor;
        if (is(YAML_SCALAR_EVENT)) name = event_.data.scalar.anchor;
        if (is(YAML_SEQUENCE_START_EVENT)) name = event_.data.sequence_start.anchor;
        if (is(YAML_MAPPING_START_EVENT)) name = event_.data.mapping_start.anchor;
        return name == nullptr ? "" : reinterpret_cast<const char*>(name);
    }
    [[nodiscard]] static Error error_in(std::size_t line, const std::string& what) {
        return failure(ErrorCode::kMalformed, "line " + std::to_string(line) + ": " + what);
    }
    [[nodiscard]] Error error(const std::string& what) const { return error_in(line(), what); }

private:
    const char* format_;
    yaml_parser_t parser_{};
    yaml_event_t event_{};
};

// Calls `read` at the first event of each document's root.
template <class Read>
Result<void> for_each_document(YamlEvents& events, const Read& read) {
    while (!events.is(YAML_STREAM_END_EVENT)) {
        const bool begins = events.is(YAML_DOCUMENT_START_EVENT);
        HOLDFAST_TRY(events.next());
        if (!begins) continue;
        HOLDFAST_TRY(read());
    }
    return success();
}

// Measures what YamlBuilder would build, and finds syntax errors and undefined aliases.
class YamlLimits {
public:
    YamlLimits(std::string_view text, const char* format) : events_{text, format} {}

    Result<void> check() {
        return for_each_document(events_, [this]() -> Result<void> {
            anchors_.clear();
            HOLDFAST_TRY(measure(0, Role::kValue));
            return success();
        });
    }

private:
    struct Size {
        std::size_t values{0};
        std::size_t bytes{0};
        std::size_t depth{0};
    };
    enum class Role : std::uint8_t { kValue, kKey, kMerged };

    YamlEvents events_;
    std::map<std::string, Size> anchors_;
    Size total_;

    Result<void> add(std::size_t values, std::size_t bytes) {
        total_.values += values;
        total_.bytes += bytes;
        if (total_.values > kYamlValuesMax) return events_.error("too many values");
        if (total_.bytes > kYamlBytesMax) return events_.error("too much text, counting each use of an alias");
        return success();
    }

    // Returns the depth of the node at the current event.
    Result<std::size_t> measure(std::size_t level, Role role) {
        if (level > kYamlDepthMax) return events_.error("nested too deeply");
        const std::string anchor = events_.anchor();
        if (events_.is(YAML_ALIAS_EVENT)) {
            const auto known = anchors_.find(anchor);
            if (known == anchors_.end()) return events_.error("an alias refers to no complete anchor");
            if (level + known->second.depth > kYamlDepthMax) return events_.error("nested too deeply");
            HOLDFAST_TRY(add(known->second.values, known->second.bytes));
            return known->second.depth;
        }
        const Size before = total_;
        const bool is_mapping = events_.is(YAML_MAPPING_START_EVENT);
        HOLDFAST_TRY(add(role == Role::kKey && anchor.empty() ? 0 : 1, events_.text().size()));
        std::size_t depth = 0;
        if (!events_.is(YAML_SCALAR_EVENT)) {
            HOLDFAST_TRY(depth, measure_members(level + 1, is_mapping, role));
        }
        const Size size{total_.values - before.values, total_.bytes - before.bytes, depth};
        // A merged mapping is built, and then copied.
        if (is_mapping && role == Role::kMerged) {
            HOLDFAST_TRY(add(size.values, size.bytes));
        }
        if (anchor.empty()) return depth;
        anchors_[anchor] = size;
        HOLDFAST_TRY(add(1, anchor.size()));
        return depth;
    }

    Result<std::size_t> measure_members(std::size_t level, bool is_mapping, Role role) {
        std::size_t depth = 0;
        for (;;) {
            HOLDFAST_TRY(events_.next());
            if (events_.is(YAML_MAPPING_END_EVENT) || events_.is(YAML_SEQUENCE_END_EVENT)) return depth;
            if (is_mapping) {
                role = events_.text() == kMergeKey ? Role::kMerged : Role::kValue;
                HOLDFAST_TRY(measure(level, Role::kKey));
                HOLDFAST_TRY(events_.next());
            }
            HOLDFAST_TRY(const std::size_t below, measure(level, role));
            depth = std::max(depth, below + 1);
        }
    }
};

// For a text that has passed YamlLimits.
class YamlBuilder {
public:
    YamlBuilder(std::string_view text, const char* format) : events_{text, format} {}

    Result<std::vector<Json::Value>> read() {
        std::vector<Json::Value> all;
        HOLDFAST_TRY(for_each_document(events_, [&] {
            anchors_.clear();
            return build(all.emplace_back());
        }));
        return all;
    }

private:
    using Sources = std::vector<const Json::Value*>;

    YamlEvents events_;
    std::map<std::string, const Json::Value*> anchors_;  // jsoncpp never moves a member or an element
    std::deque<Json::Value> outside_;                    // merged mappings and anchored keys, which are not in the tree

    // Builds the node at the current event.
    Result<void> build(Json::Value& to) {
        const std::string anchor = events_.anchor();
        if (events_.is(YAML_ALIAS_EVENT)) {
            to = *anchors_.at(anchor);
            return success();
        }
        const std::size_t line = events_.line();
        const std::size_t position = events_.position();
        if (events_.is(YAML_SEQUENCE_START_EVENT)) {
            HOLDFAST_TRY(build_sequence(to));
        } else if (events_.is(YAML_MAPPING_START_EVENT)) {
            HOLDFAST_TRY(build_mapping(to, line));
        } else if (!events_.is_null()) {
            to = Json::Value{events_.text().data(), events_.text().data() + events_.text().size()};
        }
        to.setOffsetStart(static_cast<std::ptrdiff_t>(line));
        to.setOffsetLimit(static_cast<std::ptrdiff_t>(position));
        if (!anchor.empty()) {
            anchors_[anchor] = &to;
            to.setComment(std::string{"//"}, Json::commentBefore);  // for has_anchor()
        }
        return success();
    }

    Result<void> build_sequence(Json::Value& to) {
        to = Json::Value{Json::arrayValue};
        for (;;) {
            HOLDFAST_TRY(events_.next());
            if (events_.is(YAML_SEQUENCE_END_EVENT)) return success();
            HOLDFAST_TRY(build(to.append(Json::Value{})));
        }
    }

    // An alias is not copied.
    Result<const Json::Value*> build_outside() {
        if (events_.is(YAML_ALIAS_EVENT)) return anchors_.at(events_.anchor());
        Json::Value& value = outside_.emplace_back();
        HOLDFAST_TRY(build(value));
        return &value;
    }

    Result<std::string> read_key() {
        if (events_.is(YAML_SCALAR_EVENT) && events_.anchor().empty()) return std::string{events_.text()};
        HOLDFAST_TRY(const Json::Value* key, build_outside());
        if (!key->isString()) return events_.error("a mapping key is not a string");
        return key->asString();
    }

    Result<void> build_mapping(Json::Value& to, std::size_t line) {
        to = Json::Value{Json::objectValue};
        const Json::Value* merged = nullptr;
        for (;;) {
            HOLDFAST_TRY(events_.next());
            if (events_.is(YAML_MAPPING_END_EVENT)) break;
            const bool merges = events_.text() == kMergeKey;
            HOLDFAST_TRY(const std::string key, read_key());
            if (merges ? merged != nullptr : to.isMember(key)) return YamlEvents::error_in(line, "'" + key + "' appears twice");
            HOLDFAST_TRY(events_.next());
            if (merges) {
                HOLDFAST_TRY(merged, build_outside());
            } else {
                HOLDFAST_TRY(build(to[key]));
            }
        }
        if (merged == nullptr) return success();
        return merge(*merged, to, line);
    }

    // The merge key of YAML 1.1: the mapping's own members take precedence, then those of earlier sources.
    static Result<void> merge(const Json::Value& merged, Json::Value& mapping, std::size_t line) {
        Sources sources;
        if (merged.isArray()) {
            for (const Json::Value& source : merged) sources.push_back(&source);
        } else {
            sources.push_back(&merged);
        }
        for (const Json::Value* source : sources) {
            if (!source->isObject()) return YamlEvents::error_in(line, "'<<' needs a mapping or a list of mappings");
            for (const std::string& name : source->getMemberNames()) {
                if (!mapping.isMember(name)) mapping[name] = (*source)[name];
            }
        }
        return success();
    }
};

// The value of the escape `\uXXXX` at the start of `text`; 0 if there is none.
std::uint32_t escaped_unit(std::string_view text) {
    std::uint32_t unit = 0;
    if (text.size() < 6 || !text.starts_with("\\u")) return 0;
    return std::from_chars(text.data() + 2, text.data() + 6, unit, 16).ptr == text.data() + 6 ? unit : 0;
}

// Copies the character or escape at the start of `rest`, which is inside a JSON string. Returns its length.
std::size_t copy_string_character(std::string_view rest, std::string& to) {
    const auto escape = [&to](std::uint32_t code, std::size_t length) {
        std::array<char, 11> text{};
        std::snprintf(text.data(), text.size(), "\\U%08X", code);
        to += text.data();
        return length;
    };
    const auto byte = [rest](std::size_t at) { return at < rest.size() ? static_cast<std::uint8_t>(rest[at]) : 0U; };
    if (const std::uint32_t high = escaped_unit(rest); high >> 10U == 0x36) {
        const std::uint32_t low = escaped_unit(rest.substr(6));
        if (low >> 10U == 0x37) return escape(0x10000 + ((high & 0x3ffU) << 10U) + (low & 0x3ffU), 12);
    }
    if (byte(0) == 0x7f) return escape(0x7f, 1);
    if (byte(0) == 0xc2 && byte(1) >= 0x80 && byte(1) < 0xa0) return escape(byte(1), 2);
    if (rest.starts_with("\u2028") || rest.starts_with("\u2029")) return escape(0x2000 + (byte(2) & 0x3fU), 3);
    const std::string_view copied = rest.substr(0, rest.front() == '\\' ? 2 : 1);
    to += copied;
    return copied.size();
}

// libyaml reads YAML 1.1, which lacks these parts of JSON: surrogate pairs, unescaped control characters and line separators in
// strings, tabs outside a mapping, and a line break before a colon. The result has the same values on the same lines.
std::string json_as_yaml(std::string_view json) {
    std::string yaml;
    yaml.reserve(json.size());
    bool in_string = false;
    for (std::size_t at = 0; at < json.size();) {
        const char c = json[at];
        if (in_string && c != '"') {
            at += copy_string_character(json.substr(at), yaml);
            continue;
        }
        yaml += c == '\t' ? ' ' : c;
        ++at;
        if (c != '"') continue;
        in_string = !in_string;
        const std::size_t next = in_string ? at : json.find_first_not_of(" \t\r\n", at);
        if (in_string || next == std::string_view::npos || json[next] != ':') continue;
        yaml.append(":").append(json.substr(at, next - at));
        at = next + 1;
    }
    return yaml;
}

}  // namespace

Result<std::vector<Json::Value>> parse_yaml(std::string_view text, const char* format) {
    const Error no_memory = failure(ErrorCode::kMalformed, "is too large for the available memory");
    try {
        std::string converted;
        if (text.substr(std::min(text.find_first_not_of(" \t\r\n"), text.size())).starts_with('{')) {
            converted = json_as_yaml(text);
            text = converted;
        }
        HOLDFAST_TRY(YamlLimits(text, format).check());
        return YamlBuilder{text, format}.read();
    } catch (const std::bad_alloc&) {
        return no_memory;
    } catch (const Json::RuntimeError&) {  // jsoncpp could not allocate a string
        return no_memory;
    }
}

}  // namespace holdfast::signing
