// holdfast-byzantine-node: a Byzantine DV peer with valid keys. As leader it proposes a different invalid value to each peer.
// It votes both for and against every proposal, sends invalid contents for every block, and responds to every partial signature
// with an invalid one. In each slot it also sends hundreds of messages that are expensive to verify.
#include <CLI/CLI.hpp>
#include <cstdio>
#include <set>

#include "shared/base/event_loop.hpp"
#include "shared/base/log.hpp"
#include "shared/base/program.hpp"
#include "shared/base/task_group.hpp"
#include "shared/distributed/p2p/http_transport.hpp"
#include "shared/distributed/peer_messages.hpp"
#include "shared/ethereum/hash.hpp"

namespace holdfast::testing {
namespace {

using namespace distributed;

constexpr ConsensusKind kKinds[] = {ConsensusKind::kAttestation,        ConsensusKind::kBlock,
                                    ConsensusKind::kAggregate,          ConsensusKind::kContribution,
                                    ConsensusKind::kPayloadAttestation, ConsensusKind::kLateAttestation};
constexpr std::uint64_t kRounds = 3;
constexpr std::size_t kFloodMessages = 200;      // per slot
constexpr std::size_t kJustificationSize = 256;  // the maximum for a QBFT message

class ByzantinePeer {
public:
    ByzantinePeer(Transport& post, std::size_t nodes, std::size_t me) : transport_{post}, nodes_{nodes}, me_{me} {}

    void begin_slot(Slot slot) {
        signed_.clear();
        for (const ConsensusKind kind : kKinds) {
            for (std::uint64_t round = 1; round <= kRounds; ++round) {
                if (leader_of({kind, slot}, round, nodes_) == me_) propose({kind, slot}, round);
            }
        }
        flood({ConsensusKind::kPayloadAttestation, slot});
    }

    void on_message(std::span<const std::uint8_t> body) {
        const Result<PeerMessage> message = decode(body);
        if (!message) return;
        if (const auto* consensus_message = std::get_if<ConsensusMessage>(&message.value()))
            answer(consensus_message->qbft_message);
        if (const auto* shares = std::get_if<PartialSignatures>(&message.value())) answer(*shares);
    }

private:
    Transport& transport_;
    std::size_t nodes_;
    std::size_t me_;
    std::set<Root> signed_;

    void send_signed(QbftMessage qbft_message, std::size_t to, Octets value = {}) {
        qbft_message.author = me_;
        qbft_message.signature = transport_.sign(signed_part(qbft_message));
        transport_.send(Lane::kPriority, encode(ConsensusMessage{std::move(qbft_message), std::move(value)}), to);
    }

    template <class Tell>
    void to_each(Tell tell) {
        for (std::size_t node = 0; node < nodes_; ++node) {
            if (node != me_) tell(node);
        }
    }

    // Sends a different value to each peer.
    void propose(const ConsensusId& id, std::uint64_t round) {
        to_each([&](std::size_t node) {
            Octets value(100 + node, static_cast<std::uint8_t>(node));
            QbftMessage qbft_message{
                .kind = QbftType::kProposal, .instance = id, .round = round, .value = ethereum::sha256(value)};
            send_signed(std::move(qbft_message), node, std::move(value));
        });
    }

    // Floods the peers with proposals that repeat one justification.
    void flood(const ConsensusId& id) {
        QbftMessage qbft_message{.kind = QbftType::kProposal, .instance = id, .author = me_, .round = 2};
        while (leader_of(id, qbft_message.round, nodes_) != me_) ++qbft_message.round;
        QbftMessage reason{.kind = QbftType::kRoundChange, .instance = id, .author = me_, .round = qbft_message.round};
        reason.signature = transport_.sign(signed_part(reason));
        qbft_message.signature = transport_.sign(signed_part(qbft_message));
        qbft_message.justification.assign(kJustificationSize, reason);
        const Octets body = encode(ConsensusMessage{std::move(qbft_message), {}});
        for (std::size_t i = 0; i < kFloodMessages; ++i) transport_.send(Lane::kPriority, body, {});
    }

    void answer(const QbftMessage& received) {
        if (received.kind != QbftType::kProposal) return;
        transport_.send(Lane::kBulk, encode(ContentsMessage{received.instance, received.value, Octets(1000, 1)}), {});
        to_each([&](std::size_t node) {
            for (const QbftType kind : {QbftType::kPrepare, QbftType::kCommit, QbftType::kDecided}) {
                QbftMessage lie{.kind = kind, .instance = received.instance, .round = received.round, .value = received.value};
                if (node % 2 == 0) lie.value.bytes[0] ^= 1U;
                send_signed(std::move(lie), node);
            }
            QbftMessage change{
                .kind = QbftType::kRoundChange, .instance = received.instance, .round = received.round + 1 + node};
            send_signed(std::move(change), node);
        });
    }

    // Echoes other peers' partial signatures as its own.
    void answer(const PartialSignatures& received) {
        PartialSignatures lies;
        for (const PartialSignatures::Signed& one : received.all) {
            if (signed_.insert(one.message.root).second) lies.all.push_back(one);
        }
        if (!lies.all.empty()) transport_.send(Lane::kPriority, encode(lies), {});
    }
};

struct PeerOptions {
    std::string folder;
    std::int64_t genesis_time{0};
    std::int64_t slot_ms{0};
};

Task<void> lie(Clock& clock, ByzantinePeer& peer, const PeerOptions& options) {
    const WallTime genesis{std::chrono::seconds{options.genesis_time}};
    const Duration length = std::chrono::milliseconds{options.slot_ms};
    for (;;) {
        const std::int64_t next = std::max<std::int64_t>(0, (clock.now() - genesis) / length + 1);
        co_await sleep_until(clock, genesis + next * length);
        peer.begin_slot(Slot{static_cast<std::uint64_t>(next)});
    }
}

Task<void> end_by_signal(StopSignal& signal, TaskGroup& tasks, HttpTransport& transport) {
    co_await signal.wait();
    tasks.cancel();
    co_await transport.stop();
}

int run(const PeerOptions& options) {
    const auto fail = [](const std::string& why) {
        std::fprintf(stderr, "%s\n", why.c_str());
        return kExitFailed;
    };
    const auto node = open_node_folder(options.folder);
    if (!node) return fail(node.error().message);
    auto settings = read_transport_settings(node.value());
    if (!settings) return fail(settings.error().message);
    settings.value().version = "lying";
    EventLoop loop;
    Clock& clock{loop.clock()};
    SystemRandom random;
    Metrics metrics;
    HttpTransport transport{loop.executor(), clock, random, metrics, std::move(settings).value()};
    ByzantinePeer peer{transport, node.value().lock.definition.operators.size(), node.value().node};
    if (const auto started = transport.start(); !started) return fail(started.error().message);
    transport.on_message(
        [&peer](std::size_t /*author*/, Lane /*lane*/, std::span<const std::uint8_t> body) { peer.on_message(body); });
    StopSignal signal{loop.executor()};
    TaskGroup lying{loop.executor()};
    TaskGroup ending{loop.executor()};
    lying.spawn("lie", lie(clock, peer, options));
    ending.spawn("end", end_by_signal(signal, lying, transport));
    std::printf("lying\n");
    std::fflush(stdout);
    loop.finish(ending);
    return kExitDone;
}

}  // namespace
}  // namespace holdfast::testing

int main(int argc, char** argv) {
    holdfast::testing::PeerOptions options;
    CLI::App app{"Run a Byzantine DV peer for scenario tests.", "holdfast-byzantine-node"};
    app.add_option("folder", options.folder, "DV node directory")->required();
    app.add_option("--genesis-time", options.genesis_time, "genesis time, in Unix seconds")->required();
    app.add_option("--slot-ms", options.slot_ms, "slot duration, in milliseconds")->required();
    CLI11_PARSE(app, argc, argv);
    holdfast::prepare_process();
    return holdfast::testing::run(options);
}
