// Shows a browser an error as a page with the instance's navigation.
#pragma once

#include <string>

#include "shared/net/http.hpp"
#include "shared/page/components.hpp"

namespace holdfast::page {

struct PageFrame {
    std::string instance;
    std::string program;
    Section section{};
    bool has_earnings{false};
    std::string root{};  // as for write_navigation()
};

// Converts a response of net::make_error(), and keeps its status. After a 503 the page reloads itself. Any other response is
// returned as it is.
[[nodiscard]] net::HttpResponse with_error_page(net::HttpResponse response, const PageFrame& page_frame);

}  // namespace holdfast::page
