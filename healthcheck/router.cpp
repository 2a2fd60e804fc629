#include "healthcheck/router.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "shared/net/browser_guard.hpp"
#include "shared/net/listener_limits.hpp"
#include "shared/protection/cluster.hpp"

namespace holdfast::healthcheck {

namespace {

bool listener_serves(Listener listener, Access access) {
    switch (access) {
        case Access::kPublic: return true;
        case Access::kControl: return listener != Listener::kStatus;
        case Access::kPeer: return listener == Listener::kPlainControl || listener == Listener::kTlsControl;
        case Access::kSocket: return listener == Listener::kSocket;
    }
    return false;
}

bool matches_path(const Route& route, std::string_view path) {
    return route.path.ends_with('*') ? path.starts_with(route.path.substr(0, route.path.size() - 1)) : path == route.path;
}

bool matches_method(const Route& route, const std::string& method) {
    return (" " + std::string{route.methods} + ",").contains(" " + method + ",");
}

bool has_json_body(const RoutedRequest& request) {
    const std::string_view header = net::find_header(request.message.headers, "content-type").value_or("");
    std::string type{header.substr(0, header.find(';'))};
    type.erase(type.find_last_not_of(" \t") + 1);
    std::ranges::transform(type, type.begin(),
                           [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; });
    return type == "application/json";
}

net::HttpResponse not_authorized(const RoutedRequest& request, const char* reason) {
    const std::string who = request.common_name.empty() ? "a client without a certificate" : "\"" + request.common_name + "\"";
    return net::make_error(403, who + " is not authorized: " + reason);
}

std::optional<net::HttpResponse> refuse_browser(const RoutedRequest& request) {
    if (net::is_from_web_page(request.message.headers)) {
        return net::make_error(403, request.path + " cannot be called from a web page; use the holdfast command");
    }
    if (request.message.method == "GET") {
        // After DNS rebinding, a page's GET has neither Origin nor Sec-Fetch-Site. Only its Host identifies it.
        return request.listener == Listener::kPlainControl ? net::refuse_web_page(request.message.headers) : std::nullopt;
    }
    if (!has_json_body(request)) return net::make_error(415, request.path + " requires content-type application/json");
    return std::nullopt;
}

Task<net::Reply> as_reply_task(net::Reply reply) { co_return reply; }

}  // namespace

bool RoutedRequest::has_access(Access access) const {
    if (!listener_serves(listener, access)) return false;
    if (listener != Listener::kTlsControl) return true;
    const protection::Role role = protection::parse_common_name(common_name).role;
    return role == protection::Role::kInstance || (role == protection::Role::kOperator && access != Access::kPeer);
}

std::string RoutedRequest::caller() const {
    if (listener == Listener::kSocket) return peer;
    return listener == Listener::kTlsControl ? common_name : "a client at " + peer;
}

std::string RoutedRequest::caller_with_address() const {
    return listener == Listener::kTlsControl ? caller() + " at " + peer.substr(0, peer.rfind(':')) : caller();
}

// Serves one listener.
class Router::Dispatcher {
public:
    explicit Dispatcher(std::vector<Entry> entries) : entries_{std::move(entries)} {}

    static Task<net::Reply> respond(std::shared_ptr<const Dispatcher> self, RoutedRequest request) {
        net::Reply reply = co_await self->dispatch(request);
        auto* response = std::get_if<net::HttpResponse>(&reply);
        if (response != nullptr && !net::find_header(response->headers, "cache-control")) {
            response->headers.push_back({"cache-control", "no-store"});
        }
        co_return reply;
    }

private:
    std::vector<Entry> entries_;
    net::LongPolls waiting_{net::HttpServerOptions{}};

    Task<net::Reply> dispatch(RoutedRequest& request) const {
        if (!request.has_access(Access::kPublic)) {
            co_return not_authorized(request, "this API is for operators and validator instances");
        }
        const Entry* entry = find(request);
        if (entry == nullptr) co_return not_found(request.path);
        const Route& route = entry->route;
        if (!request.has_access(route.access)) co_return not_authorized(request, "only the other instance may use this route");
        if (route.access == Access::kControl) {
            if (auto refused = refuse_browser(request)) co_return std::move(*refused);
        }
        net::LongPolls::Permit permit;
        if (route.pace == Pace::kWaiting) {
            permit = waiting_.try_acquire();
            if (!permit) co_return net::make_error(503, "too many requests are waiting: try again later");
        }
        co_return co_await entry->handler(request);
    }

    [[nodiscard]] const Entry* find(const RoutedRequest& request) const {
        const auto found = std::ranges::find_if(entries_, [&request](const Entry& entry) {
            return matches_path(entry.route, request.path) && matches_method(entry.route, request.message.method);
        });
        return found == entries_.end() ? nullptr : &*found;
    }

    [[nodiscard]] net::HttpResponse not_found(const std::string& path) const {
        std::string methods;
        std::string paths;
        std::string_view previous;
        for (const Entry& entry : entries_) {
            const Route& route = entry.route;
            if (matches_path(route, path)) methods.append(methods.empty() ? "" : ", ").append(route.methods);
            if (std::exchange(previous, route.path) != route.path) paths.append(paths.empty() ? "" : ", ").append(route.path);
        }
        if (methods.empty()) return net::make_error(404, "not found; available paths: " + paths);
        net::HttpResponse response = net::make_error(405, path + " accepts only " + methods);
        response.headers.push_back({"allow", methods});
        return response;
    }
};

void Router::add(const Route& route, Handler handler) { entries_.push_back({route, std::move(handler)}); }

void Router::add(const Route& route, ImmediateHandler handler) {
    add(route,
        Handler{[respond = std::move(handler)](const RoutedRequest& request) { return as_reply_task(respond(request)); }});
}

std::vector<Router::Entry> Router::served_by(Listener listener) const {
    std::vector<Entry> served = entries_;
    std::erase_if(served, [listener](const Entry& entry) { return !listener_serves(listener, entry.route.access); });
    return served;
}

net::HttpHandler Router::handler(Listener listener) const {
    return [dispatcher = std::make_shared<const Dispatcher>(served_by(listener)), listener](net::ServerRequest request) {
        RoutedRequest routed{std::move(request), listener};
        return Dispatcher::respond(dispatcher, std::move(routed));
    };
}

net::HttpServerOptions Router::server_options(Listener listener) const {
    net::HttpServerOptions options;
    options.body_bytes_max = route::kSmall;
    options.body_bytes_max_of = [served = served_by(listener)](std::string_view path) {
        std::size_t limit = route::kSmall;
        for (const Entry& entry : served) {
            if (matches_path(entry.route, path)) limit = std::max(limit, entry.route.body_bytes_max);
        }
        return limit;
    };
    return options;
}

}  // namespace holdfast::healthcheck
