#include "shared/net/http.hpp"

#include <algorithm>

#include "shared/base/json_writer.hpp"
#include "shared/base/text.hpp"

namespace holdfast::net {

std::optional<std::string_view> find_header(const Headers& headers, std::string_view name) {
    for (const Header& header : headers) {
        if (equal_ignoring_case(header.name, name)) return header.value;
    }
    return std::nullopt;
}

std::size_t HttpRequest::content_size() const {
    std::size_t size = content().size();
    for (const std::string_view part : tail.parts) size += part.size();
    return size;
}

HttpResponse make_response(int status, std::string content_type, std::string body) {
    HttpResponse response;
    response.status = status;
    response.headers.push_back(Header{"content-type", std::move(content_type)});
    response.body = std::move(body);
    return response;
}

HttpResponse make_error(int status, std::string_view message) {
    JsonWriter json{JsonWriter::Layout::kSpaced};
    json.object([&] {
        json.count("code", static_cast<std::uint64_t>(status));
        json.member("message", message);
    });
    return make_response(status, "application/json", json.take());
}

}  // namespace holdfast::net
