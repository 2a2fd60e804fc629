// Goal: locks of other programs parse and have the expected hashes; a malformed lock is rejected with its line and field.
// Method: the samples in $HOLDFAST_SHARED/dv-samples, and a handwritten lock.
#include "distributed/lock/lock.hpp"

#include <gtest/gtest.h>

#include "distributed/lock/lock_hash.hpp"
#include "tests/distributed/samples.hpp"

namespace holdfast::distributed {
namespace {

ClusterLock small_lock() {
    ClusterLock lock;
    ClusterDefinition& definition = lock.definition;
    definition.name = "a \"name\" <with> \\ and ü";
    definition.creator = {Address{{1}}, {ethereum::Secp256k1Signature{{2}}}};
    definition.operators = {{Address{{3}}, "enr:-x", {{}}, {{}}}, {}};
    definition.uuid = "U";
    definition.num_validators = 1;
    definition.threshold = 2;
    definition.validators = {{Address{{4}}, Address{{5}}}};
    definition.deposit_amounts = {Gwei{7}, Gwei{8}};
    definition.target_gas_limit = 9;
    definition.compounding = true;
    lock.validators = {{PublicKey{{6}}, {PublicKey{{7}}, PublicKey{{8}}}, {}, {SignedDeposit{}}}};
    lock.node_signatures.resize(2);
    return lock;
}

std::string failure_of(const std::string& json) {
    const auto lock = parse_lock(json);
    return lock ? "" : lock.error().message;
}

std::string replaced(std::string text, const std::string& from, const std::string& to) {
    const std::size_t at = text.find(from);
    EXPECT_NE(at, std::string::npos) << from;
    return at == std::string::npos ? text : text.replace(at, from.size(), to);
}

TEST(Lock, Samples_HashAsExpected) {
    const auto found = samples();
    if (found.empty()) GTEST_SKIP() << "no samples here (HOLDFAST_SHARED)";
    for (const Sample& sample : found) {
        SCOPED_TRACE(sample.folder);
        const ClusterLock lock = sample.lock();
        const Json::Value expected = sample.expected();
        EXPECT_EQ(config_hash(lock.definition), bytes_of<Root>(expected["config_hash"]));
        EXPECT_EQ(definition_hash(lock.definition), bytes_of<Root>(expected["definition_hash"]));
        EXPECT_EQ(lock_hash(lock), bytes_of<Root>(expected["lock_hash"]));
        ASSERT_EQ(lock.validators.size(), expected["validators"].size());
        for (Json::ArrayIndex i = 0; i < expected["validators"].size(); ++i) {
            const Json::Value& validator = expected["validators"][i];
            EXPECT_EQ(lock.validators[i].key, bytes_of<PublicKey>(validator["public_key"]));
            for (const auto& share : lock.validators[i].indexed_shares()) {
                EXPECT_EQ(share.key, bytes_of<PublicKey>(validator["shares"][std::to_string(share.index)]["public"]));
            }
            ASSERT_EQ(lock.validators[i].deposits.size(), validator["deposits"].size());
            for (Json::ArrayIndex d = 0; d < validator["deposits"].size(); ++d) {
                EXPECT_EQ(deposit_data_root(lock.validators[i].deposits[d]),
                          bytes_of<Root>(validator["deposits"][d]["data_root"]));
            }
        }
        EXPECT_EQ(parse_lock(render_lock(lock)).value(), lock);
    }
}

TEST(Lock, RenderedAndRead_IsTheSame) {
    ClusterLock lock = small_lock();
    EXPECT_EQ(parse_lock(render_lock(lock)).value(), lock);
    lock.definition.version = 11;
    lock.definition.creator.config_signature.resize(3);
    EXPECT_EQ(parse_lock(render_lock(lock)).value(), lock);
}

// The expected values were computed by another program, dv-samples/check.py, from this lock.
TEST(Lock, EachVersion_HashesInItsOwnWay) {
    struct Case {
        std::uint64_t version;
        const char* config;
        const char* lock;
    };
    for (const Case& expected : {Case{8, "0x0cf4649d1133197d0433ae9c8861abca6f495524e607211a0b54c7aa2843ebb4",
                                      "0x848d0af3e129c679e8e5aad43688a9ebef3c242394d7af6c3ec92773ac7ec2b9"},
                                 Case{9, "0x002847927a95b1faf98c56bd51a0eb78e16e5d785cf6a4a0168b370f83cbf5e6",
                                      "0x8ef2ec1233e31b2aafe5c0aa21f4fd9e9d7d16a5e2739747c38d14cce3d94fa0"},
                                 Case{10, "0x1500833c0d0707737d8c3c4e0ca1d430f39ed2f00d89a392696af3a021ad5dda",
                                      "0x5263afa42ba60b6d0c76ea18df9f68dfe6fdc14e0b3ee06c7bd258e87b004e4a"},
                                 Case{11, "0x516a9e97e0ab80174a12ee60ddeb56ca0db6bd2735b157cc2170faefc33f9147",
                                      "0x157aca624fd3185d17d59ff488360e44000313ba4d31487e94596a58861ae13d"}}) {
        ClusterLock lock = small_lock();
        lock.definition.version = expected.version;
        EXPECT_EQ(to_hex(config_hash(lock.definition)), expected.config) << expected.version;
        EXPECT_EQ(to_hex(lock_hash(lock)), expected.lock) << expected.version;
    }
}

// An older version does not hash these fields, so the operators have not signed them.
TEST(Lock, FieldsOfLaterVersions_Dropped) {
    const std::string json = replaced(render_lock(small_lock()), "v1.10.0", "v1.8.0");
    const ClusterLock lock = parse_lock(json).value();
    EXPECT_EQ(lock.definition.target_gas_limit, 0U);
    EXPECT_FALSE(lock.definition.compounding);
}

TEST(Lock, MalformedLock_ErrorNamesLineAndField) {
    const std::string json = render_lock(small_lock());
    EXPECT_EQ(failure_of("[]"), "line 1: expected '{', found [");
    EXPECT_EQ(failure_of("{}"), "line 1: cluster_definition is missing");
    EXPECT_EQ(failure_of(replaced(json, "v1.10.0", "v1.12.0")),
              "line 23, cluster_definition.version: unsupported version: expected v1.0.0 to v1.11.0");
    EXPECT_EQ(failure_of(replaced(json, "\"threshold\": 2", "\"threshold\": -2")),
              "line 26, cluster_definition.threshold: expected a whole number, found -2");
    EXPECT_EQ(failure_of(replaced(json, "\"distributed_public_key\": \"0x06", "\"distributed_public_key\": \"0xg6")),
              "line 47, distributed_validators[0].distributed_public_key: expected 0x and 96 hexadecimal digits, found "
              "\"0xg600000000000000000000000000000000000... (100 characters)");
    EXPECT_EQ(failure_of(replaced(json, "\"uuid\"", "\"name\"")), "line 22, cluster_definition.name: duplicate field");
    EXPECT_EQ(failure_of(replaced(json, "\"uuid\"", "\"uid\"")), "line 44, cluster_definition: uuid is missing");
    EXPECT_FALSE(failure_of(json + "x").empty());
    ClusterLock several = small_lock();
    several.definition.operators[1].enr_signature.resize(2);
    EXPECT_NE(failure_of(render_lock(several)).find("several signatures of one account"), std::string::npos);
}

}  // namespace
}  // namespace holdfast::distributed
