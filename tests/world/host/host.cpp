#include "tests/world/host/host.hpp"

#include <fstream>
#include <memory>
#include <utility>
#include <vector>

#include "tests/world/host/mocks.hpp"

namespace holdfast::world {

namespace {

std::vector<std::string> strings_of(const Json::Value& list) {
    std::vector<std::string> strings;
    for (const Json::Value& item : list) strings.push_back(item.asString());
    return strings;
}

}  // namespace

Host::Host(System& system)
    : system_{system}, machine_{system.add_machine("host")}, http_{system.start_loop(machine_, {"script"}), events_} {}

Json::Value Host::execute(const Json::Value& command) {
    Json::Value reply;
    if (const Result<void> done = dispatch(command, reply); !done) reply["error"] = done.error().message;
    reply["now"] = Json::Int64{system_.now().count()};
    reply["events"] = std::exchange(events_, Json::Value{Json::arrayValue});
    return reply;
}

Result<void> Host::dispatch(const Json::Value& command, Json::Value& reply) {
    const std::string op = command["op"].asString();
    const auto port = static_cast<std::uint16_t>(command["port"].asUInt());
    if (op == "start") return start(command);
    if (op == "signal") {
        processes_.at(command["id"].asUInt64())->signal(command["number"].asInt());
    } else if (op == "write_fault") {
        std::optional<Process::WriteFault>& fault = processes_.at(command["id"].asUInt64())->write_fault;
        reply["had_begun"] = fault && fault->has_begun;
        fault.reset();
        if (command.isMember("after")) fault = {command["after"].asUInt64(), command["errno"].asInt()};
    } else if (op == "run") {
        system_.scheduler().run_until(Time{command["until"].asInt64()}, [this] { return !events_.empty(); });
    } else if (op == "request") {
        http_.request(command);
    } else if (op == "listen") {
        HOLDFAST_TRY(reply["port"], http_.listen(port));
    } else if (op == "close") {
        http_.close(port);
    } else if (op == "respond") {
        reply["open"] = http_.respond(command);
    } else {
        return failure(ErrorCode::kInvalidArgument, "unknown command: " + op);
    }
    return success();
}

Result<void> Host::start(const Json::Value& command) {
    ProcessOptions options;
    options.name = std::filesystem::path{command["argv"][0].asString()}.filename();
    const MainFunction shipped = shipped_main(options.name);
    const MainFunction main_function = shipped != nullptr ? shipped : mock_main(options.name);
    if (main_function == nullptr) return failure(ErrorCode::kInvalidArgument, options.name + " cannot run in virtual time");
    options.find_program = shipped_main;
    options.arguments = strings_of(command["argv"]);
    options.variables = strings_of(command["variables"]);
    options.directory = command["directory"].asString();
    options.input = command["input"].asString();
    const auto out = std::make_shared<std::ofstream>(command["out"].asString(), std::ios::app);
    const auto log = std::make_shared<std::ofstream>(command["log"].asString(), std::ios::app);
    options.on_output = [out](std::string_view text) { *out << text << std::flush; };
    options.on_error = [log](std::string_view text) { *log << text << std::flush; };
    options.on_exit = [this, out, log, id = command["id"]](int code) {
        out->close();
        log->close();
        Json::Value& event = events_.append(Json::objectValue);
        event["event"] = "exit";
        event["id"] = id;
        event["code"] = code;
    };
    processes_[command["id"].asUInt64()] = &system_.start(machine_, std::move(options), main_function);
    return success();
}

}  // namespace holdfast::world
