// Applies a function to many inputs on all threads of a pool.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "shared/base/task_group.hpp"
#include "shared/base/worker_pool.hpp"

namespace holdfast::relayer {

template <class In, class Out>
struct ParallelMap {
    std::vector<In> inputs;
    std::vector<Out> results;
};

template <class Out, class In, class Work>
Task<void> do_one(WorkerPool& workers, std::shared_ptr<ParallelMap<In, Out>> all, std::size_t position, Work work) {
    auto step = [all, position, work] {
        all->results[position] = work(all->inputs[position]);
        return true;
    };
    co_await workers.run(std::move(step));
}

// results[i] = work(inputs[i]). `work` is copied for each input, and may still run after this task has been cancelled.
template <class Out, class In, class Work>
Task<std::vector<Out>> parallel_map(WorkerPool& workers, Executor executor, std::vector<In> inputs, Work work) {
    auto all = std::make_shared<ParallelMap<In, Out>>();
    all->results.resize(inputs.size());
    all->inputs = std::move(inputs);
    TaskGroup group{std::move(executor)};
    for (std::size_t i = 0; i < all->inputs.size(); ++i) group.spawn("parallel map", do_one<Out>(workers, all, i, work));
    co_await group.join();
    co_return std::move(all->results);
}

}  // namespace holdfast::relayer
