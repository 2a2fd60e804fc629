// Reads a request's JSON field by field and reports all errors together, as StakeWise's relayer does: status 422 and
// {"detail": [{"type", "loc", "msg", "input"}]}. Hexadecimal may be in either case, with or without 0x. Unknown fields are
// ignored.
#pragma once

#include <json/value.h>

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/types.hpp"
#include "shared/net/http.hpp"

namespace holdfast::relayer {

// {"detail": ...}
[[nodiscard]] net::HttpResponse detail_response(int status, Json::Value detail);

class Body {
public:
    explicit Body(std::string_view text);

    // The accessors read the field `name` of `object`, which is at the given location in the body (empty: the root). If the
    // field
    // is missing or invalid, they record an error and return a placeholder.
    using Location = std::vector<Json::Value>;
    [[nodiscard]] std::uint64_t number(const Json::Value& object, const char* name, const Location& location = {});
    // Requires 1 to kElementsMax elements.
    [[nodiscard]] const Json::Value& list(const Json::Value& object, const char* name, const Location& location = {});
    template <class Bytes>
    [[nodiscard]] Bytes bytes(const Json::Value& object, const char* name, const Location& location = {}) {
        Bytes value;
        decode_bytes(object[name], with(location, name), value.data(), Bytes::kSize);
        return value;
    }
    template <class Bytes>
    [[nodiscard]] std::vector<Bytes> bytes_list(const char* name) {
        const Json::Value& all = list(root_, name);
        std::vector<Bytes> values(all.size());
        for (Json::ArrayIndex i = 0; i < all.size(); ++i) {
            decode_bytes(all[i], {name, i}, values[i].data(), Bytes::kSize);
        }
        return values;
    }
    [[nodiscard]] std::vector<Gwei> amounts(const char* name);

    [[nodiscard]] const Json::Value& root() const { return root_; }
    void add_error(const Location& location, std::string_view message, const Json::Value& input = {});
    [[nodiscard]] bool good() const { return problems_.empty(); }
    // The 422 response. Requires that an error was recorded.
    [[nodiscard]] net::HttpResponse refusal() const;

    static constexpr Json::ArrayIndex kElementsMax = 10'000;

private:
    Json::Value root_{Json::objectValue};
    Json::Value problems_{Json::arrayValue};

    void decode_bytes(const Json::Value& value, const Location& location, std::uint8_t* data, std::size_t size);
    static Location with(Location location, const char* name);
};

}  // namespace holdfast::relayer
