// Lets a command wait for asynchronous requests. All calls block.
#pragma once

#include <memory>
#include <optional>
#include <utility>

#include "shared/base/event_loop.hpp"
#include "shared/base/task_group.hpp"
#include "shared/net/http_client.hpp"

namespace holdfast::cli {

inline void run_task(EventLoop& loop, Task<void> task) {
    TaskGroup group{loop.executor()};
    group.spawn("command", std::move(task));
    loop.finish(group);
}

template <class T>
Task<void> store_result(Task<T> task, std::optional<T>& into) {
    into = co_await std::move(task);
}

// The task must not end by cancellation.
template <class T>
T run_task(EventLoop& loop, Task<T> task) {
    std::optional<T> result;
    run_task(loop, store_result(std::move(task), result));
    return std::move(result).value();
}

struct RequestLoop : EventLoop {
    explicit RequestLoop(net::HttpClientOptions options = {})
        : http{net::make_http_client(executor(), clock(), std::move(options))} {}

    std::unique_ptr<net::HttpClient> http;
};

}  // namespace holdfast::cli
