// One simulated machine that a test script drives with commands. The other side is tests/harness/simulation.py.
//
//   op        arguments                                           effect
//   start     id, argv, variables, directory, input, out, log     starts a program, which appends to the files `out` and `log`
//   signal    id, number                                          as kill(2)
//   run       until                                               advances the time until then, or until there is an event
//   write_fault  id, after, errno                                 sets Process::write_fault, or clears it; returns had_begun
//   request, listen, close, respond                               see HttpBridge
//
// Every reply has `now` and `events`, and `error` if the command failed. Times are in nanoseconds. The end of a program causes
// the event "exit": {id, code}.
#pragma once

#include <json/json.h>

#include <cstdint>
#include <map>

#include "tests/world/host/http_bridge.hpp"
#include "tests/world/os/system.hpp"

namespace holdfast::world {

class Host {
public:
    explicit Host(System& system);

    Json::Value execute(const Json::Value& command);

private:
    System& system_;
    Machine& machine_;
    Json::Value events_{Json::arrayValue};
    HttpBridge http_;
    std::map<std::uint64_t, Process*> processes_;

    Result<void> dispatch(const Json::Value& command, Json::Value& reply);
    Result<void> start(const Json::Value& command);
};

}  // namespace holdfast::world
