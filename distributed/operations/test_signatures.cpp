#include "distributed/operations/test_signatures.hpp"

#include "distributed/cryptography/threshold.hpp"
#include "shared/base/json_reader.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/text.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/ethereum/ssz.hpp"

namespace holdfast::distributed {
namespace {

using ByValidator = std::map<std::uint32_t, Signature>;

// Keeps the signatures that are valid for `key_of(position)`.
template <class KeyOf>
ByValidator keep_valid(const ByValidator& all, std::size_t validators, KeyOf key_of, const ethereum::HashedMessage& message,
                       Random& random) {
    std::vector<std::uint32_t> positions;
    std::vector<ethereum::DecodedPublicKey> keys;
    std::vector<Signature> signatures;
    for (const auto& [position, signature] : all) {
        if (position >= validators) break;
        positions.push_back(position);
        keys.push_back(ethereum::DecodedPublicKey::decode(key_of(position)).value());
        signatures.push_back(signature);
    }
    ByValidator valid;
    if (keys.empty()) return valid;
    const std::vector<bool> verdicts = ethereum::bls_verify_each(keys, message, signatures, random);
    for (std::size_t i = 0; i < positions.size(); ++i) {
        if (verdicts[i]) valid.emplace(positions[i], signatures[i]);
    }
    return valid;
}

// Empty if no validator is missing.
std::string describe_missing(const ClusterLock& lock, const ByValidator& valid) {
    const std::size_t count = lock.validators.size();
    if (valid.size() == count) return "";
    std::uint32_t first = 0;
    while (valid.contains(first)) ++first;
    return "none for " + std::to_string(count - valid.size()) + " of " + count_text(count, "validator") + ", such as " +
           to_short_hex(lock.validators[first].key);
}

}  // namespace

signing::Message test_message(const Domain& domain) {
    const Slot genesis{0};
    return {signing::MessageKind::kSelectionProof, ethereum::ssz::hash_tree_root(genesis), domain,
            ethereum::ssz::serialize(genesis), genesis};
}

Duration test_timeout(std::size_t validators) {
    return std::chrono::seconds{8} + std::chrono::milliseconds{10} * static_cast<std::int64_t>(validators);
}

std::string render_test_signatures(const TestSignatures& signatures) {
    JsonWriter json{JsonWriter::Layout::kLines};
    json.object([&] {
        json.member("domain", signatures.domain);
        json.list("nodes", signatures.nodes, [&](const ByValidator& node) {
            json.object([&] {
                for (const auto& [position, signature] : node) json.member(std::to_string(position), signature);
            });
        });
    });
    return json.take_line();
}

Result<TestSignatures> parse_test_signatures(std::string_view json) {
    JsonReader reader{json};
    TestSignatures result;
    const auto read_node = [&] {
        if (result.nodes.size() == kOperatorsMax) return reader.fail("too many nodes");
        ByValidator& node = result.nodes.emplace_back();
        reader.object([&](std::string_view name) {
            const auto position = parse_decimal(name);
            if (!position || position.value() >= kValidatorsMax) return reader.fail("expected the position of a validator");
            node.emplace(static_cast<std::uint32_t>(position.value()), reader.bytes<Signature>());
        });
    };
    reader.object([&](std::string_view name) {
        if (name == "domain") {
            result.domain = reader.bytes<Domain>();
        } else if (name == "nodes") {
            reader.array(read_node);
        } else {
            reader.skip();
        }
    });
    reader.end();
    HOLDFAST_TRY(reader.result());
    return result;
}

void check_test_signatures(const ClusterLock& lock, const TestSignatures& signatures, Random& random, const Report& report) {
    const std::size_t count = lock.validators.size();
    const ethereum::HashedMessage message{
        ethereum::compute_signing_root(test_message(signatures.domain).object_root, signatures.domain)};
    std::map<std::uint32_t, std::vector<ethereum::SignatureShare>> partial;
    for (std::size_t node = 0; node < lock.definition.operators.size(); ++node) {
        const auto share_of = [&](std::size_t position) { return lock.validators[position].public_shares[node]; };
        const ByValidator valid = node < signatures.nodes.size()
                                      ? keep_valid(signatures.nodes[node], count, share_of, message, random)
                                      : ByValidator{};
        for (const auto& [position, signature] : valid) partial[position].push_back({node + 1, signature});
        std::string problem = describe_missing(lock, valid);
        if (!problem.empty())
            problem +=
                ". The node must run this release, from its newest folder, with all its shares loaded, not halted, and "
                "enrolled at its protectors if they refuse unknown keys";
        if (!report({"partial signatures of node " + std::to_string(node), problem})) return;
    }
    ByValidator combined;
    for (auto& [position, shares] : partial) {
        if (shares.size() < lock.definition.threshold) continue;
        shares.resize(lock.definition.threshold);
        if (const auto signature = ethereum::combine_signatures(shares)) combined.emplace(position, signature.value());
    }
    const auto key_of = [&lock](std::size_t position) { return lock.validators[position].key; };
    report({"threshold signature of each validator",
            describe_missing(lock, keep_valid(combined, count, key_of, message, random))});
}

}  // namespace holdfast::distributed
