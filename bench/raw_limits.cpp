#include "bench/raw_limits.hpp"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <numeric>
#include <string_view>

#include "shared/base/random.hpp"

namespace holdfast::bench {

namespace {

constexpr std::string_view kAnswer = "HTTP/1.1 200 OK\r\ncontent-type: text/plain\r\ncontent-length: 2\r\n\r\nok";

void must(bool done, const char* what) {
    if (done) return;
    std::fprintf(stderr, "benchmark: can't %s\n", what);
    std::abort();
}

// How long the request at the front is, 0 if it isn't whole yet.
std::size_t whole_request(std::string_view text) {
    const auto end = text.find("\r\n\r\n");
    if (end == std::string_view::npos) return 0;
    constexpr std::string_view kLength = "Content-Length: ";
    const auto length = text.find(kLength);
    std::size_t body = 0;
    if (length < end) std::from_chars(text.data() + length + kLength.size(), text.data() + end, body);
    const std::size_t size = end + 4 + body;
    return text.size() < size ? 0 : size;
}

void serve(int socket) {
    std::string text;
    char buffer[4096];
    while (true) {
        const long got = ::recv(socket, buffer, sizeof buffer, 0);
        if (got <= 0) return;
        text.append(buffer, static_cast<std::size_t>(got));
        while (const std::size_t size = whole_request(text)) {
            text.erase(0, size);
            must(::send(socket, kAnswer.data(), kAnswer.size(), MSG_NOSIGNAL) == static_cast<long>(kAnswer.size()), "answer");
        }
    }
}

}  // namespace

std::string fresh_directory(const std::string& name) {
    const char* base = std::getenv("HOLDFAST_BENCH_DIR");  // NOLINT(concurrency-mt-unsafe)
    const auto path = (base == nullptr ? std::filesystem::current_path() : std::filesystem::path{base}) / ("bench-" + name);
    std::filesystem::remove_all(path);
    return path.string();
}

RawDatabase::RawDatabase(const std::string& directory, std::size_t rows) : order_(rows) {
    std::filesystem::create_directories(directory);
    sqlite3* raw = nullptr;
    must(sqlite3_open((directory + "/raw.sqlite").c_str(), &raw) == SQLITE_OK, "open a database");
    database_.reset(raw);
    run("PRAGMA journal_mode=WAL; PRAGMA synchronous=FULL; CREATE TABLE r(id INTEGER PRIMARY KEY, source, target, root BLOB)");
    select_ = prepare("SELECT target FROM r WHERE id = ?1");
    write_ = prepare("REPLACE INTO r VALUES(?1, ?2, ?3, ?4)");
    std::iota(order_.begin(), order_.end(), 0);
    SeededRandom random{2};
    for (std::size_t i = rows - 1; i > 0; --i) std::swap(order_[i], order_[random.below(i + 1)]);
    decide(rows);
}

RawDatabase::Statement RawDatabase::prepare(const char* sql) const {
    sqlite3_stmt* statement = nullptr;
    must(sqlite3_prepare_v2(database_.get(), sql, -1, &statement, nullptr) == SQLITE_OK, sql);
    return Statement{statement};
}

void RawDatabase::run(const char* sql) const {
    must(sqlite3_exec(database_.get(), sql, nullptr, nullptr, nullptr) == SQLITE_OK, sql);
}

void RawDatabase::decide(std::size_t count) {
    static constexpr char kRoot[32] = {};
    ++target_;
    run("BEGIN IMMEDIATE");
    for (std::size_t i = 0; i < count; ++i, at_ = (at_ + 1) % order_.size()) {
        sqlite3_bind_int64(select_.get(), 1, order_[at_]);
        const int found = sqlite3_step(select_.get());
        must(found == SQLITE_DONE || (found == SQLITE_ROW && sqlite3_column_int64(select_.get(), 0) < target_), "select");
        sqlite3_reset(select_.get());
        sqlite3_bind_int64(write_.get(), 1, order_[at_]);
        sqlite3_bind_int64(write_.get(), 2, target_ - 1);
        sqlite3_bind_int64(write_.get(), 3, target_);
        sqlite3_bind_blob(write_.get(), 4, kRoot, sizeof kRoot, SQLITE_STATIC);
        must(sqlite3_step(write_.get()) == SQLITE_DONE, "upsert");
        sqlite3_reset(write_.get());
    }
    run("COMMIT");
}

TrivialServer::TrivialServer() : listener_{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)} {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    must(::bind(listener_, reinterpret_cast<sockaddr*>(&address), size) == 0 && ::listen(listener_, 1) == 0, "listen");
    ::getsockname(listener_, reinterpret_cast<sockaddr*>(&address), &size);
    url_ = "http://127.0.0.1:" + std::to_string(ntohs(address.sin_port)) + "/";
    thread_ = std::thread{[listener = listener_] {
        while (true) {
            const int socket = ::accept(listener, nullptr, nullptr);
            if (socket < 0) break;
            const int on = 1;
            ::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
            serve(socket);
            ::close(socket);
        }
    }};
}

TrivialServer::~TrivialServer() {
    ::shutdown(listener_, SHUT_RDWR);
    thread_.join();
    ::close(listener_);
}

}  // namespace holdfast::bench
