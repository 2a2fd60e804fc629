// The files of a distributed validator: cluster locks, node records (RLP), nodes.toml, deposit files, stop statements, partial
// signatures and registration overrides.
#include <array>
#include <variant>

#include "distributed/duties/shared_choice.hpp"
#include "distributed/lock/deposit_file.hpp"
#include "distributed/lock/enr.hpp"
#include "distributed/lock/lock.hpp"
#include "distributed/lock/lock_check.hpp"
#include "distributed/operations/combination.hpp"
#include "distributed/operations/operation_files.hpp"
#include "distributed/operations/registrations.hpp"
#include "distributed/p2p/nodes_file.hpp"
#include "distributed/p2p/nodes_view.hpp"
#include "distributed/reshare/stop_receipt.hpp"
#include "tests/distributed/dealt.hpp"
#include "tests/fuzz/encodings.hpp"
#include "tests/fuzz/parsers.hpp"

namespace holdfast::fuzz::distributed_target {
namespace {

using distributed::ClusterLock;
using distributed::ClusterNode;

const distributed::DealtCluster& cluster() {
    static const distributed::DealtCluster kCluster = distributed::deal(4, 3, 1);
    return kCluster;
}

bool lock(std::string_view json) {
    if (!round_trips(json, distributed::parse_lock, distributed::render_lock)) return false;
    return accepted(distributed::verify_lock(distributed::parse_lock(json).value()));
}

bool node_record(std::string_view rlp) { return accepted(distributed::key_of_record("enr:" + base64_url(rlp))); }

bool nodes_file(std::string_view text) {
    const auto parsed = distributed::parse_nodes(text, distributed::kNodesFile);
    const auto* nodes = std::get_if<std::vector<ClusterNode>>(&parsed);
    if (nodes == nullptr) return false;
    static_cast<void>(distributed::check_nodes(*nodes, cluster().lock));
    const auto again = distributed::parse_nodes(distributed::render_nodes(*nodes), distributed::kNodesFile);
    require(again == parsed, "the nodes change when they are rendered and parsed");
    return true;
}

bool nodes_view(std::string_view json) {
    if (!round_trips(json, distributed::parse_nodes_view, distributed::render_nodes_view)) return false;
    static_cast<void>(distributed::node_problems(distributed::parse_nodes_view(json).value()));
    return true;
}

bool deposits(std::string_view edit) {
    static const std::string kFile = distributed::render_deposits(cluster().lock, 0).json;
    return accepted(distributed::check_deposits(cluster().lock, edited(kFile, edit)));
}

bool stop_statement(std::string_view edit) {
    static const std::string kStatement = distributed::write_stop_receipt({1, {protection::ValidatorRecord{}}}, cluster().lock,
                                                                          Root{}, cluster().nodes[1].enr_key.view());
    const std::string json = edited(kStatement, edit);
    static_cast<void>(accepted(distributed::cluster_of_receipt(json)));
    const Result<distributed::StopReceipt> stopped = distributed::read_stop_receipt(json, cluster().lock, Root{});
    require(!stopped || stopped.value().node == 1, "a statement was accepted for a node that did not sign it");
    return accepted(stopped);
}

bool choice(std::string_view bytes) {
    const auto parse = [](std::string_view text) { return distributed::decode_choice({text.begin(), text.end()}); };
    return round_trips(bytes, parse, [](const distributed::Choice& parsed) {
        const distributed::Octets encoded = distributed::encode_choice(parsed);
        return std::string{encoded.begin(), encoded.end()};
    });
}

// The file is attributed to the cluster and its validator, so that its signatures get verified.
template <class Message>
std::vector<distributed::NamedPartialFile<Message>> as_ours(distributed::PartialFile<Message> file) {
    file.lock_hash = cluster().lock.lock_hash;
    file.parts.front().message.pubkey = cluster().lock.validators[0].key;
    return {{"file", std::move(file)}};
}

bool partial_exits(std::string_view json) {
    if (!round_trips(json, distributed::parse_partial_exits, distributed::render_partial_exits)) return false;
    const auto files = as_ours(distributed::parse_partial_exits(json).value());
    require(distributed::combine_exits(cluster().lock, files).complete.empty(), "one node completed an exit");
    return true;
}

bool partial_registrations(std::string_view json) {
    if (!round_trips(json, distributed::parse_partial_registrations, distributed::render_partial_registrations)) return false;
    const auto files = as_ours(distributed::parse_partial_registrations(json).value());
    require(distributed::combine_registrations(cluster().lock, files).complete.empty(), "one node completed a registration");
    return true;
}

bool overrides(std::string_view json) {
    if (!round_trips(json, distributed::parse_overrides, distributed::render_overrides)) return false;
    std::vector<distributed::SignedRegistration> parsed = distributed::parse_overrides(json).value();
    if (!parsed.empty()) parsed.front().message.pubkey = cluster().lock.validators[0].key;
    distributed::Registrations registrations{cluster().lock};
    static_cast<void>(accepted(registrations.merge(parsed)));
    static_cast<void>(registrations.mismatch(parsed));
    require(registrations.overrides().empty(), "a registration was adopted without the validator's signature");
    return true;
}

constexpr std::array<Parser, 10> kParsers{
    lock,          node_record,           nodes_file, nodes_view, deposits, stop_statement, choice,
    partial_exits, partial_registrations, overrides};

}  // namespace
}  // namespace holdfast::fuzz::distributed_target

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    return holdfast::fuzz::run_parser(holdfast::fuzz::distributed_target::kParsers, data, size);
}
