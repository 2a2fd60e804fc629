#include "shared/page/error_page.hpp"

#include <string_view>

#include "shared/base/json_reader.hpp"
#include "shared/page/page.hpp"

namespace holdfast::page {

net::HttpResponse with_error_page(net::HttpResponse response, const PageFrame& page_frame) {
    if (response.status < 400 || net::find_header(response.headers, "content-type") != "application/json") return response;
    std::string message;
    JsonReader json{response.body};
    json.object([&](std::string_view member) {
        if (member != "message") return json.skip();
        message = json.string();
    });
    const bool temporary = response.status == 503;
    const std::string headline = temporary ? "Not available yet" : "This page cannot be shown";
    Html html;
    write_top(html, page_frame.instance, page_frame.program, "");
    write_navigation(html, page_frame.section, page_frame.has_earnings, page_frame.root);
    html.element("main", {}, [&] {
        html.element("section", {{"class", "headline"}}, [&] {
            html.element("h1", {}, headline);
            html.element("p", {}, "Reason: " + message + "." + (temporary ? " This page reloads itself." : ""));
        });
    });
    net::HttpResponse shown = static_page({headline + ": " + page_frame.instance, PageStatus::kNotice, html.take()});
    shown.status = response.status;
    if (temporary) shown.headers.push_back({"refresh", "10"});
    return shown;
}

}  // namespace holdfast::page
