// The simulated operating system behaves like the real one wherever the programs depend on it.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <sqlite3.h>
#include <sys/file.h>

#include <csignal>
#include <iostream>

#include "shared/base/environment.hpp"
#include "shared/base/event_loop.hpp"
#include "shared/base/log.hpp"
#include "shared/base/program.hpp"
#include "tests/world/os/system.hpp"

namespace holdfast::world {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

Task<net::Reply> echo(net::ServerRequest request) {
    co_return net::make_response(200, "text/plain", request.path + "?" + request.query + " " + request.message.body);
}

Task<void> serve_until_signal(net::HttpServer& server, StopSignal& signal, Clock& clock) {
    co_await signal.wait();
    co_await server.stop(clock.steady());
}

// Locks the file argv[1] and a database beside it, and serves port 80 until SIGTERM.
int server_main(int /*argc*/, char** argv) {
    const std::string path = argv[1];
    if (current_environment().lock_file(::open(path.c_str(), O_CREAT | O_RDWR, 0600), LOCK_EX | LOCK_NB) != 0) return 3;
    sqlite3* database = nullptr;
    sqlite3_open((path + ".sqlite").c_str(), &database);
    const char* sql =
        "PRAGMA locking_mode=EXCLUSIVE; PRAGMA journal_mode=WAL; CREATE TABLE IF NOT EXISTS t(x); INSERT INTO t VALUES(1)";
    if (sqlite3_exec(database, sql, nullptr, nullptr, nullptr) != SQLITE_OK) return 4;
    EventLoop loop;
    StopSignal signal{loop.executor()};
    net::HttpServer server{loop.executor(), loop.clock(), {}, echo};
    if (!server.listen("0.0.0.0", 80)) return 5;
    std::cout << "row " << sqlite3_last_insert_rowid(database) << ", " << path_variable("GREETING") << "\n";
    TaskGroup tasks{loop.executor()};
    tasks.spawn("serve", serve_until_signal(server, signal, loop.clock()));
    loop.run();
    log_warn("Stopped");
    return sqlite3_close(database);
}

Task<void> ask(net::HttpClient& client, std::string url, SteadyTime deadline,
               std::optional<Result<net::HttpResponse>>& result) {
    net::HttpRequest request{"POST", std::move(url), {}, "body"};
    result = co_await client.send(std::move(request), deadline);
}

class SimulatedSystem : public ::testing::Test {
protected:
    System& system{System::create(WallTime{seconds{1'800'000'000}}, Time{}, 1)};
    Machine& near{system.add_machine("near")};
    Machine& far{system.add_machine("far")};
    Process& caller{system.start_loop(near, {"caller"})};
    std::unique_ptr<net::HttpClient> client;
    std::filesystem::path directory{make_temporary_directory()};
    std::string printed;

    void SetUp() override {
        caller.call([this] { client = net::make_http_client(caller.executor(), caller.clock(), {}); });
    }
    void TearDown() override { std::filesystem::remove_all(directory); }

    void wait(Duration duration) { system.scheduler().run_until(system.now() + duration); }
    Process& start_server() {
        const auto keep = [this](std::string_view text) { printed += text; };
        Process& process =
            system.start(far, {"server", {"server", directory / "lock"}, {"GREETING=hello"}, "", "", keep, keep}, server_main);
        wait(seconds{1});
        return process;
    }
    Result<net::HttpResponse> request(const std::string& url = "http://far.example/") {
        std::optional<Result<net::HttpResponse>> result;
        caller.call([&] { caller.tasks().spawn("ask", ask(*client, url, caller.clock().steady() + seconds{2}, result)); });
        system.scheduler().run_until(Time::max(), [&] { return result.has_value(); });
        return result.value();
    }
};

TEST_F(SimulatedSystem, ANewConnectionCostsThreeRoundTripsAndAReusedOneCostsOne) {
    const Process& server = start_server();
    system.network().set_round_trip(near, far, milliseconds{100});
    EXPECT_EQ(request(url_of(far, 80) + "/a%20b?c=d").value().body, "/a b?c=d body");
    EXPECT_EQ(system.now(), milliseconds{1300});
    EXPECT_TRUE(request(url_of(far, 80)));
    EXPECT_EQ(system.now(), milliseconds{1400});
    EXPECT_EQ(system.network().open_connections(server), 1U);
}

TEST_F(SimulatedSystem, LoopbackIsTheCallersOwnMachine) {
    start_server();
    EXPECT_EQ(request("http://127.0.0.1/").error().code, ErrorCode::kNobodyThere);
}

TEST_F(SimulatedSystem, ACutLinkAndAFrozenServerTimeOut) {
    Process& server = start_server();
    system.network().set_cut(near, far, true);
    EXPECT_EQ(request().error().code, ErrorCode::kTimeout);
    system.network().set_cut(near, far, false);
    server.signal(SIGSTOP);
    EXPECT_EQ(request().error().code, ErrorCode::kTimeout);
    server.signal(SIGCONT);
    EXPECT_TRUE(request());
}

TEST_F(SimulatedSystem, AProgramHasItsOwnOutputVariablesAndClock) {
    far.clock_error = milliseconds{250};
    Process& server = start_server();
    server.signal(SIGTERM);
    wait(seconds{1});
    EXPECT_EQ(server.exit_code(), 0);
    EXPECT_TRUE(printed.starts_with("row 1, hello\n2027-01-1")) << printed;
    EXPECT_TRUE(printed.ends_with(":01.250 warning Stopped\n")) << printed;
    EXPECT_EQ(path_variable("GREETING"), "");
}

TEST_F(SimulatedSystem, AKillReleasesLocksAndPortsAndKeepsCommittedData) {
    Process& first = start_server();
    EXPECT_EQ(start_server().exit_code(), 3);
    first.kill();
    EXPECT_EQ(first.exit_code(), -SIGKILL);
    EXPECT_EQ(request().error().code, ErrorCode::kNobodyThere);
    EXPECT_TRUE(start_server().alive());
    EXPECT_TRUE(request());
    EXPECT_EQ(printed, "row 1, hello\nrow 2, hello\n");
}

TEST_F(SimulatedSystem, ASignalThatIsNotCaughtEndsTheProcess) {
    Process& server = start_server();
    server.signal(SIGHUP);
    EXPECT_EQ(server.exit_code(), -SIGHUP);
}

}  // namespace
}  // namespace holdfast::world
