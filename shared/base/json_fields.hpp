// Declares the fields of a JSON object once, for both JsonWriter and JsonReader.
//
//   void checkpoint_fields(json::Fields& fields, Checkpoint& checkpoint) {
//       fields.required("epoch", checkpoint.epoch);
//       fields.required("root", checkpoint.root);
//   }
//   constexpr json::Object kCheckpointJson{checkpoint_fields, {"a checkpoint", json::Strictness::kClosed}};
//
// Such a field list runs once to write an object, in the order of its fields, and once for each field that is read. It must
// declare the same fields in every run, at most 64, and must not change the value while writing.
//
// The format of a field is any object with write(JsonWriter&, const T&) and read(JsonReader&, T&).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "shared/base/json_reader.hpp"
#include "shared/base/json_writer.hpp"

namespace holdfast::json {

// The default format. Integers are quoted.
struct Plain {
    template <class T>
    static void write(JsonWriter& out, const T& value) {
        out.value(value);
    }
    static void write(JsonWriter& out, std::uint64_t value) { out.decimal(value); }
    static void read(JsonReader& in, bool& value) { value = in.boolean(); }
    static void read(JsonReader& in, std::string& value) { value = in.string(); }
    static void read(JsonReader& in, std::uint64_t& value) { value = in.decimal(); }
    template <class Tag>
    static void read(JsonReader& in, Number<Tag>& number) {
        number.value = in.decimal();
    }
    template <std::size_t N, class Tag>
    static void read(JsonReader& in, FixedBytes<N, Tag>& value) {
        value = in.bytes<FixedBytes<N, Tag>>();
    }
};

// A format made of two functions.
template <class T>
struct Format {
    T (*parse)(JsonReader&){};
    void (*write)(JsonWriter&, const T&){Plain::write<T>};

    void read(JsonReader& in, T& value) const { value = parse(in); }
};

// An unquoted integer.
inline constexpr Format<std::uint64_t> kCount{[](JsonReader& in) { return in.count(); },
                                              [](JsonWriter& out, const std::uint64_t& value) { out.count(value); }};

// An array, for a vector or a set. Reading appends.
template <class Element = Plain>
struct List {
    constexpr explicit List(Element format = {}, std::size_t limit = SIZE_MAX, const char* error = "")
        : element{format}, size_max{limit}, too_long{error} {}

    void write(JsonWriter& out, const auto& values) const {
        out.list(values, [&](const auto& value) { element.write(out, value); });
    }
    template <class Values>
    void read(JsonReader& in, Values& values) const {
        in.array([&] {
            typename Values::value_type value{};
            element.read(in, value);
            values.insert(values.end(), std::move(value));
            if (values.size() > size_max) in.fail(too_long);
        });
    }

    Element element;
    std::size_t size_max;
    const char* too_long;
};

enum class Strictness : std::uint8_t {
    kClosed,      // rejects unknown and duplicate fields
    kExtensible,  // skips unknown fields, so that later versions can add some
    kLenient,     // also accepts duplicates of fields that are not required
};

struct Rules {
    const char* subject{""};  // names the object in errors
    Strictness strictness{Strictness::kLenient};
    bool names_missing_field{false};  // otherwise the error lists all required fields
};

class Fields {
public:
    // Writes into an object that `out` has begun.
    explicit Fields(JsonWriter& out) : out_{&out} {}
    Fields(JsonReader& in, Rules rules) : in_{&in}, rules_{rules} {}

    template <class T, class F = Plain>
    void required(std::string_view name, T& value, const F& format = {}) {
        if (writes(name)) format.write(*out_, value);
        if (reads(name, true)) format.read(*in_, value);
    }
    // The following fields may be missing in the input. This one is always written.
    template <class T, class F = Plain>
    void optional(std::string_view name, T& value, const F& format = {}) {
        written_if(true, name, value, format);
    }
    template <class T, class F = Plain>
    void written_if(bool condition, std::string_view name, T& value, const F& format = {}) {
        if (condition && writes(name)) format.write(*out_, value);
        if (reads(name)) format.read(*in_, value);
    }
    // Not written if it is empty, zero or false.
    template <class T, class F = Plain>
    void omit_empty(std::string_view name, T& value, const F& format = {}) {
        written_if(value != T{}, name, value, format);
    }
    template <class T, class F = Plain>
    void omit_empty(std::string_view name, std::optional<T>& value, const F& format = {}) {
        if (value && writes(name)) format.write(*out_, *value);
        if (reads(name)) format.read(*in_, value.emplace());
    }
    // Written as null if it is empty.
    template <class T, class F>
    void nullable(std::string_view name, std::optional<T>& value, const F& format) {
        if (writes(name)) value ? format.write(*out_, *value) : out_->null();
        if (reads(name)) in_->null() ? value.reset() : format.read(*in_, value.emplace());
    }
    // Unknown to the reader.
    void write_only(std::string_view name, const auto& value) {
        if (writes(name)) out_->value(value);
    }
    // Declares a field that the caller reads itself. True if its value is next in the input.
    bool reads(std::string_view name, bool is_required = false);
    // The required fields up to here get an error of their own.
    void end_group();

    // Reads an object with the field list `declare(fields)`. With `is_document`, no text may follow it.
    template <class Declare>
    void read(Declare declare, bool is_document = false) {
        in_->object([&](std::string_view name) {
            begin_run(name);
            declare(*this);
            if (pending_) read_unknown(name);
        });
        if (is_document) in_->end();
        if (seen_ != 0 && (required_ & ~seen_) == 0) return;
        // A last run collects the names for the error.
        begin_run(std::nullopt);
        declare(*this);
        end_group();
    }

private:
    JsonWriter* out_{nullptr};
    JsonReader* in_{nullptr};
    Rules rules_;
    std::optional<std::string_view> pending_;  // the name in the input, until a field has matched it
    std::uint64_t next_bit_{1};                // a field's bit is its position in the list
    std::uint64_t seen_{0};
    std::uint64_t required_{0};  // declared so far in this run
    bool is_last_run_{false};
    std::vector<std::string_view> group_;

    bool writes(std::string_view name);
    void begin_run(std::optional<std::string_view> name);
    void read_unknown(std::string_view name);
};

// The format of a struct.
template <class T>
class Object {
public:
    using Validate = void (*)(JsonReader&, const T&);

    // `validate` runs after reading, and calls JsonReader::fail() to reject the value.
    constexpr explicit Object(void (*declare)(Fields&, T&), Rules rules = {}, Validate validate = nullptr)
        : declare_{declare}, rules_{rules}, validate_{validate} {}

    // Writes into an object that `out` has begun.
    void write_fields(JsonWriter& out, const T& value) const {
        Fields fields{out};
        declare_(fields, const_cast<T&>(value));  // not changed while writing
    }
    void write(JsonWriter& out, const T& value) const {
        out.object([&] { write_fields(out, value); });
    }
    void read(JsonReader& in, T& value, bool is_document = false) const {
        Fields{in, rules_}.read([&](Fields& fields) { declare_(fields, value); }, is_document);
        if (validate_) validate_(in, value);
    }

    [[nodiscard]] std::string render(const T& value) const {
        JsonWriter out;
        write(out, value);
        return out.take();
    }
    // kMalformed with the first error.
    [[nodiscard]] Result<T> parse(std::string_view text) const {
        JsonReader in{text};
        T value{};
        read(in, value, true);
        HOLDFAST_TRY(in.result());
        return value;
    }

private:
    void (*declare_)(Fields&, T&);
    Rules rules_;
    Validate validate_;
};

}  // namespace holdfast::json
