// Measures the lower bounds on a slot's attestation latency on this machine. Prints one JSON line, from which scripts/prove
// duty-speed and signer-speed (tests/harness/duty_limits.py) compute the limits shown beside their results.
#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <string>
#include <thread>
#include <vector>

#include "bench/raw_limits.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/interop_keys.hpp"

namespace holdfast::bench {
namespace {

using Milliseconds = std::chrono::duration<double, std::milli>;

constexpr std::size_t kTimes = 300;

double took(const std::function<void()>& work) {
    const auto start = std::chrono::steady_clock::now();
    work();
    return Milliseconds{std::chrono::steady_clock::now() - start}.count();
}

// Returns the times in ascending order.
std::vector<double> take_times(const std::function<void()>& work) {
    std::vector<double> times(kTimes);
    for (double& time : times) time = took(work);
    std::ranges::sort(times);
    return times;
}

// Writes and flushes 4 KiB of a file whose blocks are already allocated.
class Flushes {
public:
    explicit Flushes(const std::string& directory)
        : file_{directory + "/flushes"}, descriptor_{::open(file_.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600)} {
        make_one();
    }
    Flushes(const Flushes&) = delete;
    Flushes& operator=(const Flushes&) = delete;
    ~Flushes() {
        ::close(descriptor_);
        ::unlink(file_.c_str());
    }
    void make_one() {
        ++page_[0];
        const bool done = ::pwrite(descriptor_, page_.data(), page_.size(), 0) == static_cast<ssize_t>(page_.size()) &&
                          ::fdatasync(descriptor_) == 0;
        if (done) return;
        std::perror("holdfast_duty_limits: cannot flush");
        std::exit(1);  // NOLINT(concurrency-mt-unsafe): there is one thread
    }

private:
    std::string file_;
    int descriptor_{-1};
    std::array<char, 4096> page_{};
};

// Four threads, each of which writes and flushes its own page before it responds with a few bytes. The caller waits for three.
class BareQuorum {
public:
    explicit BareQuorum(const std::string& directory) {
        for (std::size_t i = 0; i < kMembers; ++i) {
            std::array<int, 2> ends{};
            if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) std::abort();
            sockets_[i] = {ends[0], POLLIN, 0};
            threads_[i] = std::thread{[file = directory + "/member-" + std::to_string(i), socket = ends[1]] {
                std::filesystem::create_directories(file);
                Flushes flushes{file};
                std::array<char, kBytes> bytes{};
                while (::recv(socket, bytes.data(), bytes.size(), MSG_WAITALL) == kBytes) {
                    flushes.make_one();
                    if (::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL) != kBytes) break;
                }
                ::close(socket);
            }};
        }
        decide();  // waits until all threads are running
    }
    BareQuorum(const BareQuorum&) = delete;
    BareQuorum& operator=(const BareQuorum&) = delete;
    ~BareQuorum() {
        for (const pollfd& one : sockets_) ::close(one.fd);
        for (std::thread& thread : threads_) thread.join();
    }

    // The time until three have responded. Returns only when all have.
    double decide() {
        const std::array<char, kBytes> request{};
        std::array<char, kBytes> response{};
        double decided = 0;
        const auto start = std::chrono::steady_clock::now();
        for (const pollfd& one : sockets_) {
            if (::send(one.fd, request.data(), request.size(), MSG_NOSIGNAL) != kBytes) std::abort();
        }
        for (std::size_t responses = 0; responses < kMembers;) {
            if (::poll(sockets_.data(), sockets_.size(), -1) < 0) std::abort();
            for (const pollfd& one : sockets_) {
                if ((one.revents & POLLIN) == 0) continue;
                if (::recv(one.fd, response.data(), response.size(), MSG_WAITALL) != kBytes) std::abort();
                if (++responses == kNeeded) decided = Milliseconds{std::chrono::steady_clock::now() - start}.count();
            }
        }
        return decided;
    }

private:
    static constexpr std::size_t kMembers = 4;
    static constexpr std::size_t kNeeded = 3;
    static constexpr ssize_t kBytes = 400;
    std::array<pollfd, kMembers> sockets_{};
    std::array<std::thread, kMembers> threads_;
};

double time_of_a_decision(const std::string& directory) {
    BareQuorum quorum{directory};
    std::vector<double> times(kTimes);
    for (double& time : times) time = quorum.decide();
    std::ranges::sort(times);
    return times[kTimes / 2];
}

// The amortized time per signature when all processors sign one message with plain blst. As in a slot, they are idle before
// each burst: a virtual machine then signs more slowly than under sustained load.
double time_of_a_signature() {
    constexpr std::size_t kEach = 160;
    constexpr std::size_t kBursts = 15;
    const ethereum::HashedMessage message{Root{{1}}};
    const auto secret = ethereum::interop_secret(1);
    const auto sign = [&] {
        for (std::size_t i = 0; i < kEach; ++i) static_cast<void>(ethereum::bls_sign(secret, message));
    };
    std::vector<std::thread> threads(std::max(1U, std::thread::hardware_concurrency()));
    std::vector<double> times(kBursts);
    for (double& time : times) {
        std::this_thread::sleep_for(std::chrono::milliseconds{500});
        time = took([&] {
            for (std::thread& thread : threads) thread = std::thread{sign};
            for (std::thread& thread : threads) thread.join();
        });
    }
    std::ranges::sort(times);
    return times[kBursts / 2] / static_cast<double>(kEach * threads.size());
}

void print(const char* directory) {
    Root root;
    const std::vector<double> hashes = take_times([&root] {
        ++root.bytes[0];
        const ethereum::HashedMessage message{root};
        static_cast<void>(message.point());
    });
    const double signature = time_of_a_signature();
    Flushes flushes{directory};
    const std::vector<double> flush = take_times([&flushes] { flushes.make_one(); });
    const TrivialServer server{nullptr};
    RoundTrips trips{server.url(), nullptr};
    trips.make_one();
    const std::vector<double> trip = take_times([&trips] { trips.make_one(); });
    constexpr std::size_t kMedian = kTimes / 2;
    constexpr std::size_t kP99 = kTimes * 99 / 100;
    std::printf(R"({"hash_ms": %.4f, "signature_ms": %.5f, "flush_ms": %.4f, "flush_p99_ms": %.4f, "round_trip_ms": %.4f)"
                R"(, "quorum_ms": %.4f})"
                "\n",
                hashes[kMedian], signature, flush[kMedian], flush[kP99], trip[kMedian], time_of_a_decision(directory));
}

}  // namespace
}  // namespace holdfast::bench

int main(int argc, char** argv) {
    if (argc != 2) {
        std::fputs("usage: holdfast_duty_limits DIRECTORY\nDIRECTORY must be on the protectors' disk.\n", stderr);
        return 2;
    }
    holdfast::bench::print(argv[1]);
    return 0;
}
