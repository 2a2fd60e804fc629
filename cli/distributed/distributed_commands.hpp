// `holdfast distributed ...`: commands for distributed validator (DV) clusters.
#pragma once

#include "cli/command.hpp"

namespace holdfast::cli {

[[nodiscard]] CommandGroup distributed_group();

int run_distributed_check(const Words& words);
int run_distributed_create(const Words& words);
int run_distributed_plan(const Words& words);
int run_distributed_generate(const Words& words);
int run_distributed_combine(const Words& words);
int run_distributed_history(const Words& words);
int run_distributed_identity(const Words& words);
int run_distributed_status(const Words& words);
int run_distributed_test(const Words& words);
int run_distributed_stop(const Words& words);
int run_distributed_take(const Words& words);
int run_distributed_deposit(const Words& words);
int run_distributed_exit(const Words& words);
int run_distributed_fee_recipient(const Words& words);

}  // namespace holdfast::cli
