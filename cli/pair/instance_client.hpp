// One instance, as a command speaks with it. All calls block.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "cli/pair/instance_options.hpp"
#include "healthcheck/document.hpp"
#include "shared/base/event_loop.hpp"
#include "shared/net/http_client.hpp"

namespace holdfast::cli {

class InstanceClient {
public:
    explicit InstanceClient(InstanceAddress address);
    InstanceClient(const InstanceClient&) = delete;
    InstanceClient& operator=(const InstanceClient&) = delete;
    ~InstanceClient();

    [[nodiscard]] const std::string& name() const { return address_.name; }
    [[nodiscard]] Clock& clock() { return clock_; }

    // The body of an answer; a failure with a sentence if there is none or it isn't 200. kNotFound: 404.
    Result<std::string> get(const std::string& path, Duration limit);
    // The same for a request with a JSON body.
    Result<std::string> call(const std::string& method, const std::string& path, std::string body, Duration limit);
    // The instance's sentence about a command.
    Result<std::string> command(const healthcheck::CommandText& command, Duration limit);
    Result<std::string> command_at(const std::string& path, std::string request, Duration limit);
    // GET /healthz, whether healthy or not.
    Result<healthcheck::HealthDocument> health(Duration limit);
    // Each line of an endless answer, until its end or `on_line` returns false.
    Result<void> lines(const std::string& path, Duration silence_max, const std::function<bool(std::string_view)>& on_line);

    void sleep(Duration duration);

private:
    InstanceAddress address_;
    EventLoop loop_;
    Clock& clock_{loop_.clock()};
    std::unique_ptr<net::HttpClient> http_;

    [[nodiscard]] net::HttpRequest request(const std::string& method, const std::string& path) const;
    Result<net::HttpResponse> send(net::HttpRequest request, Duration limit);
    [[nodiscard]] Error explain(const Error& error) const;
};

}  // namespace holdfast::cli
