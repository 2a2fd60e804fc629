// mock_vault_cluster VALIDATORS NODES THRESHOLD VAULT FOLDER [CHAIN [NAME]]: creates a DV cluster for a vault, with the
// files of all nodes. The defaults are Hoodi and the name "home". For tests and the demo only, because all keys are generated
// on one machine. ssv-signatures.txt has the signatures with which the vault registers the validators with SSV, in their order.
#include <cstdio>
#include <ctime>
#include <string>
#include <vector>

#include "distributed/lock/node_folder.hpp"
#include "shared/base/file.hpp"
#include "shared/base/random.hpp"
#include "shared/ethereum/bls.hpp"
#include "stakewise/common/network.hpp"
#include "stakewise/common/ssv.hpp"

namespace {

using namespace holdfast;

ethereum::SecretKey new_key(Random& random) {
    ethereum::SecretKey key;
    do {
        for (std::uint8_t& byte : key.writable()) byte = static_cast<std::uint8_t>(random.next());
    } while (!ethereum::check_secret_key(key.view()));
    return key;
}

Result<void> deal(const std::vector<std::string>& arguments) {
    HOLDFAST_TRY(const std::uint64_t validators, parse_decimal(arguments[0]));
    HOLDFAST_TRY(const std::uint64_t nodes, parse_decimal(arguments[1]));
    HOLDFAST_TRY(const std::uint64_t threshold, parse_decimal(arguments[2]));
    HOLDFAST_TRY(const Address vault, parse_hex<Address>(arguments[3]));
    HOLDFAST_TRY(const stakewise::Network* network, stakewise::find_network(arguments.size() > 5 ? arguments[5] : "hoodi"));
    distributed::ClusterPlan plan;
    plan.name = arguments.size() > 6 ? arguments[6] : "home";
    plan.nodes = nodes;
    plan.threshold = threshold;
    plan.fork_version = network->genesis_fork_version;
    Address escrow;
    escrow.bytes.fill(0x55);
    plan.addresses.assign(validators, {.fee_recipient = escrow, .withdrawal = vault});
    plan.registration_time = 1'742'213'400;
    plan.now = WallTime{std::chrono::seconds{std::time(nullptr)}};
    SystemRandom random;
    std::vector<ethereum::SecretKey> keys;
    keys.reserve(validators);
    for (std::uint64_t i = 0; i < validators; ++i) keys.push_back(new_key(random));
    const distributed::DealtCluster cluster = distributed::deal_cluster(plan, keys, random);
    HOLDFAST_TRY(distributed::write_cluster(cluster, arguments[4], false, {}));
    std::string signatures;
    for (std::size_t i = 0; i < keys.size(); ++i)
        signatures +=
            to_hex(ethereum::bls_sign(keys[i].view(), ethereum::HashedMessage{stakewise::ssv_owner_digest(vault, i)})) + "\n";
    return write_private_file(arguments[4] + "/ssv-signatures.txt", signatures);
}

}  // namespace

int main(int argc, char** argv) {
    const std::vector<std::string> arguments{argv + 1, argv + argc};
    if (arguments.size() < 5 || arguments.size() > 7) {
        std::fputs("expected VALIDATORS NODES THRESHOLD VAULT FOLDER [CHAIN [NAME]]\n", stderr);
        return 2;
    }
    const Result<void> dealt = deal(arguments);
    if (!dealt) std::fprintf(stderr, "%s\n", dealt.error().message.c_str());
    return dealt ? 0 : 1;
}
