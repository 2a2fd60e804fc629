// Copies what the engine and the registry already know into the rows of a ValidatorList. It sends no request to a beacon node.
#pragma once

#include <functional>
#include <vector>

#include "instance/validators/validator_list.hpp"
#include "shared/base/task.hpp"
#include "shared/validator/engine.hpp"

namespace holdfast::instance {

// Runs on the I/O thread in short steps, and awaits `pause` between them. The engine must have started.
Task<std::vector<ValidatorRow>> build_validator_rows(const validator::Engine& engine, const duties::ValidatorRegistry& registry,
                                                     ethereum::ChainSpec spec, Epoch now, std::function<Task<void>()> pause);

}  // namespace holdfast::instance
