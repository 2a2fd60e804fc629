// Sends validator client requests to a running holdfast-signer and prints each signature's latency as one JSON line for
// scripts/prove signer-speed (tests/scenarios/prove_signer_speed.py). Uses plain sockets and one thread to keep its load low.
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/config.hpp"
#include "shared/base/program.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/interop_keys.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::bench {
namespace {

using Milliseconds = std::chrono::duration<double, std::milli>;
using TimePoint = std::chrono::steady_clock::time_point;

constexpr ForkVersion kFork{{0x70, 0, 0, 0x01}};

void must(bool done, const std::string& what) {
    if (done) return;
    std::fprintf(stderr, "holdfast_signer_bench: %s\n", what.c_str());
    std::exit(kExitFailed);  // NOLINT(concurrency-mt-unsafe): there is one thread
}

double since(TimePoint start) { return Milliseconds{std::chrono::steady_clock::now() - start}.count(); }

// A persistent HTTP connection with one request at a time.
class Connection {
public:
    Connection(int epoll, std::uint16_t port, std::uint32_t number)
        : epoll_{epoll}, socket_{::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)} {
        must(socket_ >= 0, "cannot create a socket: raise `ulimit -n`");
        const int on = 1;
        ::setsockopt(socket_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
        sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_port = htons(port);
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        const int connected = ::connect(socket_, reinterpret_cast<sockaddr*>(&address), sizeof address);
        must(connected == 0 || errno == EINPROGRESS, "cannot connect to the signer");
        event_.events = EPOLLIN | EPOLLOUT | EPOLLET;
        event_.data.u32 = number;
        must(::epoll_ctl(epoll_, EPOLL_CTL_ADD, socket_, &event_) == 0, "epoll_ctl failed");
    }
    Connection(const Connection&) = delete;
    Connection& operator=(const Connection&) = delete;
    ~Connection() { ::close(socket_); }

    void send(const std::string& request) {
        out_ = request;
        write();
    }

    // Call after an epoll event. True if the response is complete.
    bool advance() {
        write();
        std::array<char, 65536> buffer;  // NOLINT(cppcoreguidelines-pro-type-member-init): read into
        while (true) {
            const ssize_t got = ::recv(socket_, buffer.data(), buffer.size(), 0);
            if (got < 0 && errno == EAGAIN) break;
            must(got > 0, "the signer closed a connection");
            in_.append(buffer.data(), static_cast<std::size_t>(got));
        }
        return take_response();
    }
    [[nodiscard]] const std::string& answer() const { return response_; }

private:
    int epoll_;
    int socket_;
    epoll_event event_{};
    std::string out_;
    std::string in_;
    std::string response_;

    void write() {
        while (!out_.empty()) {
            const ssize_t sent = ::send(socket_, out_.data(), out_.size(), MSG_NOSIGNAL);
            if (sent < 0 && (errno == EAGAIN || errno == ENOTCONN)) return;
            must(sent > 0, "a connection was refused");
            out_.erase(0, static_cast<std::size_t>(sent));
        }
    }

    bool take_response() {
        constexpr std::string_view kLength = "ontent-length: ";
        const std::size_t head = in_.find("\r\n\r\n");
        if (head == std::string::npos) return false;
        const std::size_t length = std::min(in_.find(kLength), head);
        std::size_t body = 0;
        std::from_chars(in_.data() + length + kLength.size(), in_.data() + head, body);
        if (length == head || in_.size() < head + 4 + body) return false;
        response_ = in_.substr(head + 4, body);
        must(in_.find(" 200 ") < in_.find("\r\n"), "not signed: " + response_);
        in_.clear();
        return true;
    }
};

class Client {
public:
    explicit Client(std::uint16_t port) : port_{port}, epoll_{::epoll_create1(EPOLL_CLOEXEC)} {}
    Client(const Client&) = delete;
    Client& operator=(const Client&) = delete;
    ~Client() {
        connections_.clear();
        ::close(epoll_);
    }

    void send(std::size_t connection, const std::string& request) {
        while (connections_.size() <= connection) {
            const auto number = static_cast<std::uint32_t>(connections_.size());
            connections_.push_back(std::make_unique<Connection>(epoll_, port_, number));
        }
        connections_[connection]->send(request);
    }

    // Returns the connections whose responses are complete. Exits if nothing happens for 30 seconds.
    std::vector<std::size_t> wait() {
        constexpr int kTimeoutMs = 30'000;
        std::vector<std::size_t> done;
        while (done.empty()) {
            std::array<epoll_event, 256> events{};
            const int count = ::epoll_wait(epoll_, events.data(), static_cast<int>(events.size()), kTimeoutMs);
            must(count > 0, "the signer does not respond");
            for (const epoll_event& event : std::span{events}.first(static_cast<std::size_t>(count))) {
                if (connections_[event.data.u32]->advance()) done.push_back(event.data.u32);
            }
        }
        return done;
    }

    [[nodiscard]] const std::string& answer(std::size_t connection) const { return connections_[connection]->answer(); }

    // Sends one request on each connection concurrently. Returns each latency in ms.
    std::vector<double> ask(const std::vector<std::string>& requests) {
        std::vector<double> times(requests.size());
        const TimePoint start = std::chrono::steady_clock::now();
        for (std::size_t i = 0; i < requests.size(); ++i) send(i, requests[i]);
        for (std::size_t left = requests.size(); left > 0;) {
            for (const std::size_t i : wait()) {
                times[i] = since(start);
                --left;
            }
        }
        return times;
    }

private:
    std::uint16_t port_;
    int epoll_;
    std::vector<std::unique_ptr<Connection>> connections_;
};

struct Options {
    std::uint64_t port{0};
    std::string what{"votes"};
    std::string root;
    std::uint64_t keys{1};
    std::uint64_t slots{10};
    std::uint64_t first_target{1};
};

std::string post(const std::string& path, const std::string& body) {
    return "POST /api/v1/eth2/sign" + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\nAccept: application/json\r\n" +
           "Content-Type: application/json\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
}

// Builds the request bodies for one chain.
class Requests {
public:
    explicit Requests(const std::string& root) : root_text_{root} {
        const auto parsed = parse_hex<Root>(root);
        must(parsed.has_value(), "--root must be 32 bytes in hexadecimal");
        root_ = parsed.value();
    }

    [[nodiscard]] std::string attestation(Epoch target) const {
        const ethereum::AttestationData data{Slot{target.value}, {}, root_, {Epoch{0}, root_}, {target, root_}};
        const Domain domain = ethereum::compute_domain(ethereum::kDomainBeaconAttester, kFork, root_);
        return R"({"type":"ATTESTATION",)" + fork_info(ethereum::attestation_signing_root(data, domain)) +
               R"(,"attestation":{"slot":")" + to_string(data.slot) + R"(","index":"0","beacon_block_root":")" + root_text_ +
               R"(","source":{"epoch":"0","root":")" + root_text_ + R"("},"target":{"epoch":")" + to_string(target) +
               R"(","root":")" + root_text_ + R"("}}})";
    }

    [[nodiscard]] Root proof_root(Slot slot) const {
        Root object;
        for (std::size_t i = 0; i < sizeof slot.value; ++i) {
            object.bytes[i] = static_cast<std::uint8_t>(slot.value >> (8 * i));
        }
        return ethereum::compute_signing_root(object, ethereum::compute_domain(ethereum::kDomainSelectionProof, kFork, root_));
    }

    [[nodiscard]] std::string proof(Slot slot) const {
        return R"({"type":"AGGREGATION_SLOT",)" + fork_info(proof_root(slot)) + R"(,"aggregation_slot":{"slot":")" +
               to_string(slot) + R"("}})";
    }

    [[nodiscard]] static std::string registration(const std::string& key) {
        return R"({"type":"VALIDATOR_REGISTRATION","validator_registration":{"fee_recipient":")"
               "0x" +
               std::string(40, 'a') + R"(","gas_limit":"60000000","timestamp":"1700000000","pubkey":")" + key + R"("}})";
    }

private:
    std::string root_text_;
    Root root_;

    [[nodiscard]] std::string fork_info(const Root& signing_root) const {
        const std::string fork = to_hex(kFork);
        return R"("fork_info":{"fork":{"previous_version":")" + fork + R"(","current_version":")" + fork +
               R"(","epoch":"0"},"genesis_validators_root":")" + root_text_ + R"("},"signingRoot":")" + to_hex(signing_root) +
               "\"";
    }
};

class Bench {
public:
    explicit Bench(const Options& options)
        : options_{options}, requests_{options.root}, client_{static_cast<std::uint16_t>(options.port)} {
        static_cast<void>(client_.ask({"GET /api/v1/eth2/publicKeys HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n"}));
        const std::string& list = client_.answer(0);
        for (std::size_t at = list.find("0x"); at != std::string::npos; at = list.find("0x", at + 1)) {
            keys_.push_back(list.substr(at, 2 + 2 * sizeof(PublicKey)));
        }
        must(keys_.size() >= options.keys, "the signer has fewer keys than --keys");
        keys_.resize(options.keys);
    }

    void run() {
        const TimePoint start = std::chrono::steady_clock::now();
        if (options_.what == "votes") return votes();
        if (options_.what == "batches") return batches();
        if (options_.what == "proofs") return proofs();
        must(options_.what == "registrations", "--what must be votes, batches, proofs or registrations");
        registrations(start);
    }

private:
    Options options_;
    Requests requests_;
    Client client_;
    std::vector<std::string> keys_;

    static void print(const char* what, const std::vector<double>& times) {
        std::printf("\"%s\": [", what);
        for (std::size_t i = 0; i < times.size(); ++i) std::printf("%s%.3f", i == 0 ? "" : ", ", times[i]);
        std::printf("]");
    }

    // "slots": the time to each slot's last signature; "ms": the time of each signature since the start of its slot.
    void all_slots(const std::vector<std::vector<double>>& times) {
        std::vector<double> slots;
        std::vector<double> each;
        for (const std::vector<double>& slot : times) {
            slots.push_back(std::ranges::max(slot));
            each.insert(each.end(), slot.begin(), slot.end());
        }
        std::printf("{");
        print("slots", slots);
        std::printf(", ");
        print("ms", each);
        std::printf("}\n");
    }

    // One request per key, concurrently, each on its own connection.
    void votes() {
        std::vector<std::vector<double>> times;
        for (std::uint64_t slot = 0; slot < options_.slots; ++slot) {
            const std::string body = requests_.attestation(Epoch{options_.first_target + slot});
            std::vector<std::string> texts;
            texts.reserve(keys_.size());
            for (const std::string& key : keys_) texts.push_back(post("/" + key, body));
            times.push_back(client_.ask(texts));
        }
        all_slots(times);
    }

    // One request for all keys.
    void batches() {
        std::string identifiers;
        for (const std::string& key : keys_) identifiers.append(identifiers.empty() ? "\"" : ",\"").append(key).append("\"");
        std::vector<std::vector<double>> times;
        for (std::uint64_t slot = 0; slot < options_.slots; ++slot) {
            const std::string attestation = requests_.attestation(Epoch{options_.first_target + slot});
            std::string body = R"({"identifiers":[)";
            body.append(identifiers).append(R"(],"signing_request":)").append(attestation).append("}");
            const std::string text = post("", body);
            const double took = client_.ask({text}).front();
            const std::string& answer = client_.answer(0);
            must(!answer.contains("\"error\""), "not signed: " + answer.substr(0, 1000));
            times.emplace_back(keys_.size(), took);
        }
        all_slots(times);
    }

    // Two selection proofs per key, sequentially on one connection, in two passes; then the plain BLS signing rate.
    void proofs() {
        constexpr std::uint64_t kSlots = 64;
        std::vector<std::string> texts;
        for (std::uint64_t epoch = 0; epoch < 2; ++epoch) {
            for (std::size_t i = 0; i < keys_.size(); ++i) {
                texts.push_back(post("/" + keys_[i], requests_.proof(Slot{epoch * kSlots + i % kSlots})));
            }
        }
        std::array<double, 2> seconds{};
        for (double& one : seconds) {
            const TimePoint start = std::chrono::steady_clock::now();
            for (const std::string& text : texts) static_cast<void>(client_.ask({text}));
            one = since(start) / 1000;
        }
        const auto count = static_cast<double>(texts.size());
        std::printf(R"({"proofs": %zu, "per_second": %.0f, "again_per_second": %.0f})"
                    "\n",
                    texts.size(), count / seconds[0], count / seconds[1]);
    }

    // Requests all registrations concurrently, each on a new connection, and one attestation when half of them are signed.
    void registrations(TimePoint start) {
        const std::string attestation = post("/" + keys_.front(), requests_.attestation(Epoch{options_.first_target}));
        const std::size_t last = keys_.size() + 1;  // connection 0 was used to list the keys
        for (std::size_t i = 1; i < last; ++i) client_.send(i, post("/" + keys_[i - 1], Requests::registration(keys_[i - 1])));
        std::size_t signed_ones = 0;
        std::size_t waiting = 0;  // when the attestation was signed
        double took = 0;
        TimePoint asked{};
        while (signed_ones < keys_.size() || took == 0) {
            for (const std::size_t i : client_.wait()) {
                if (i == last) {
                    took = since(asked);
                    waiting = keys_.size() - signed_ones;
                } else if (++signed_ones == keys_.size() / 2) {
                    asked = std::chrono::steady_clock::now();
                    client_.send(last, attestation);
                }
            }
        }
        std::printf(R"({"registrations": %zu, "seconds": %.3f, "attestation_ms": %.3f, "waiting": %zu})"
                    "\n",
                    keys_.size(), since(start) / 1000, took, waiting);
    }
};

}  // namespace
}  // namespace holdfast::bench

int main(int argc, char** argv) {
    using namespace holdfast;
    prepare_process();  // raises the limit on open files
    bench::Options options;
    OptionSet set{"holdfast_signer_bench", "measure the signing latency of a running holdfast-signer",
                  "Example:\n  holdfast_signer_bench --port 9000 --root $GENESIS_VALIDATORS_ROOT --keys 100\n"};
    set.number({.name = "port", .help = "port of the signer on 127.0.0.1", .required = true}, options.port, {1, 65'535});
    set.text({.name = "root", .help = "genesis validators root of the signer's chain", .required = true}, options.root);
    set.text({.name = "what", .help = "workload: votes (attestations), batches, proofs or registrations"}, options.what);
    set.number({.name = "keys", .help = "number of keys to sign with"}, options.keys, {1, 1'000'000});
    set.number({.name = "slots", .help = "number of consecutive slots, for the workloads votes and batches"}, options.slots,
               {1, 1'000'000});
    set.number({.name = "first-target", .help = "target epoch of the first attestation; incremented for each slot"},
               options.first_target, {1, 1'000'000'000'000});
    const auto outcome = set.parse({argv + 1, argv + argc});
    if (const auto* answer = std::get_if<OptionSet::Answer>(&outcome)) {
        std::fputs(answer->text.c_str(), stdout);
        return 0;
    }
    if (const auto* problems = std::get_if<Problems>(&outcome)) {
        for (const std::string& problem : *problems) std::fprintf(stderr, "holdfast_signer_bench: %s\n", problem.c_str());
        return kExitUsage;
    }
    bench::Bench{options}.run();
    return 0;
}
