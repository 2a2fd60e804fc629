// Typed access to an object from parse_yaml(). Internal to this directory.
#pragma once

#include <json/value.h>

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"

namespace holdfast::signing {

// The fields of one object. Errors are added to a list of problems.
class Fields {
public:
    Fields(const Json::Value& object, std::string file, std::vector<std::string>& problems)
        : object_{object}, file_{std::move(file)}, problems_{problems} {}

    // A null field counts as absent.
    [[nodiscard]] bool has(const char* name) const { return object_.isObject() && !object_[name].isNull(); }
    [[nodiscard]] bool is_object(const char* name) const { return has(name) && object_[name].isObject(); }
    [[nodiscard]] bool is_empty_text(const char* name) const { return has(name) && object_[name] == Json::Value{""}; }
    [[nodiscard]] std::string text(const char* name) const {
        return has(name) && object_[name].isString() ? object_[name].asString() : "";
    }
    // The "FILE line N: " prefix for an error; N is 0 if unknown.
    [[nodiscard]] std::string line(const char* name) const {
        const std::ptrdiff_t line = has(name) ? object_[name].getOffsetStart() : object_.getOffsetStart();
        return file_ + " line " + std::to_string(line) + ": ";
    }
    void blame(const char* name, const std::string& what) { problems_.push_back(line(name) + name + ": " + what); }

    template <class T>
    std::optional<T> parsed(const char* name, Result<T> (*parse)(std::string_view)) {
        if (!has(name)) return std::nullopt;
        const Result<T> value = parse(text(name));
        if (value) return value.value();
        blame(name, value.error().message);
        return std::nullopt;
    }
    std::optional<std::uint64_t> number(const char* name) { return parsed<std::uint64_t>(name, parse_decimal); }
    // Clients write 0 for their default.
    std::optional<std::uint64_t> gas_limit(const char* name) {
        const std::optional<std::uint64_t> limit = number(name);
        return limit == 0U ? std::nullopt : limit;
    }
    std::optional<std::size_t> list_size(const char* name) {
        if (!has(name)) return std::nullopt;
        if (object_[name].isArray()) return object_[name].size();
        blame(name, "expected a list");
        return std::nullopt;
    }
    [[nodiscard]] std::vector<std::string> names() const {
        return object_.isObject() ? object_.getMemberNames() : std::vector<std::string>{};
    }
    // The fields with these names, as an object.
    [[nodiscard]] Json::Value select(std::initializer_list<const char*> wanted) const {
        Json::Value selected{Json::objectValue};
        for (const char* name : wanted) {
            if (has(name)) selected[name] = object_[name];
        }
        return selected;
    }
    std::optional<bool> boolean(const char* name) {
        if (!has(name)) return std::nullopt;
        const std::string word = text(name);
        if (word == "true" || word == "True" || word == "TRUE") return true;
        if (word == "false" || word == "False" || word == "FALSE") return false;
        blame(name, "expected true or false, found '" + word + "'");
        return std::nullopt;
    }
    [[nodiscard]] Fields below(const char* name) const {
        return {is_object(name) ? object_[name] : Json::Value::nullSingleton(), file_, problems_};
    }

private:
    const Json::Value& object_;
    std::string file_;
    std::vector<std::string>& problems_;
};

}  // namespace holdfast::signing
