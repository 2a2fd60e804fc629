// What a simulated node's calls have in common: how they answer and what they look for in a request.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "shared/net/http_server.hpp"
#include "simulator/forms.hpp"

namespace holdfast::sim {

[[nodiscard]] net::HttpResponse json_reply(std::string body);
[[nodiscard]] net::HttpResponse ssz_reply(const Bytes& bytes);
[[nodiscard]] net::HttpResponse plain_reply(int status, std::string body);
[[nodiscard]] net::HttpResponse empty_reply();
// 400 for some of the messages in a list; the others have been taken.
struct Failure {
    std::size_t index{0};
    std::string message;
};
[[nodiscard]] net::HttpResponse failures_reply(const std::vector<Failure>& failures);

// By the header Accept: octet-stream with at least the weight of JSON.
[[nodiscard]] bool wants_ssz(const net::ServerRequest& request);
[[nodiscard]] bool sends_ssz(const net::ServerRequest& request);
// The values of a parameter that may be given more than once, between commas.
[[nodiscard]] std::string all_of(const net::ServerRequest& request, std::string_view name);
[[nodiscard]] std::vector<std::string> split(const std::string& text, char separator);

}  // namespace holdfast::sim
