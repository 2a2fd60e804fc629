#include "tests/world/installation/shell.hpp"

#include <fstream>
#include <sstream>
#include <utility>

#include "tests/world/installation/layout.hpp"

namespace holdfast::world {

namespace {

constexpr Duration kShellRequestTimeout = std::chrono::seconds{30};

}  // namespace

Shell::Shell(World& world) : world_{world}, process_{world.system.start_loop(operator_machine(world), {"operator"})} {
    process_.call([this] { http_ = net::make_http_client(process_.executor(), process_.clock(), {}); });
}

void Shell::spawn(Task<void> task) {
    const auto held = std::make_shared<Task<void>>(std::move(task));
    process_.post({}, [this, held] { process_.tasks().spawn("operator", std::move(*held)); });
}

Task<Shell::Output> Shell::run(Machine& machine, std::string command) {
    world_.trace("operator", machine.name + "$ holdfast " + command);
    ProcessOptions options{"holdfast", {"holdfast"}};
    std::istringstream words{command};
    for (std::string word; words >> word;) options.arguments.push_back(word);
    Output output;
    bool ended = false;
    options.on_error = [this](std::string_view text) { world_.trace("holdfast", text.substr(0, text.rfind('\n'))); };
    options.on_output = [&output, show = options.on_error](std::string_view text) {
        output.text += text;
        show(text);
    };
    options.on_exit = [&](int code) {
        output.code = code;
        ended = true;
        process_.post({}, [this] { exited_.notify_all(); });
    };
    world_.system.start(machine, std::move(options), shipped_main("holdfast"));
    while (!ended) co_await exited_.wait();
    if (!output.ok()) world_.trace("operator", "exit code " + std::to_string(output.code));
    co_return output;
}

Task<Shell::Output> Shell::must(Machine& machine, std::string command) {
    Output output = co_await run(machine, command);
    if (!output.ok()) world_.recording.errors.push_back("holdfast " + command + ": exit code " + std::to_string(output.code));
    co_return output;
}

Task<net::HttpResponse> Shell::request(std::string method, std::string url, std::string body) {
    net::HttpRequest message;
    message.method = method;
    message.url = url;
    message.headers.push_back({"authorization", "Bearer " + std::string{kKeymanagerToken}});
    if (!body.empty()) message.headers.push_back({"content-type", "application/json"});
    message.body = std::move(body);
    const Result<net::HttpResponse> sent =
        co_await http_->send(std::move(message), process_.clock().steady() + kShellRequestTimeout);
    net::HttpResponse response = sent ? sent.value() : net::make_response(0, "text/plain", sent.error().message);
    if (method != "GET")
        world_.trace("operator", method + " " + url + ": " + std::to_string(response.status) + " " + response.body);
    co_return response;
}

Task<void> Shell::wait(Duration time) { return sleep_for(process_.clock(), std::max(time, Duration{})); }

void put_file(const std::filesystem::path& file, std::string_view content) {
    std::filesystem::create_directories(file.parent_path());
    std::filesystem::remove(file);
    std::ofstream{file} << content;
    std::filesystem::permissions(file, std::filesystem::perms::owner_read | std::filesystem::perms::owner_write);
}

void copy_tree(const std::filesystem::path& from, const std::filesystem::path& to) {
    if (!std::filesystem::exists(from)) return;
    std::filesystem::create_directories(to.parent_path());
    std::filesystem::create_directory(to, from);
    for (const std::filesystem::directory_entry& entry : std::filesystem::directory_iterator{from}) {
        const std::filesystem::path copy = to / entry.path().filename();
        if (entry.is_directory()) copy_tree(entry.path(), copy);
        if (entry.is_regular_file()) std::filesystem::copy_file(entry, copy, std::filesystem::copy_options::overwrite_existing);
    }
}

}  // namespace holdfast::world
