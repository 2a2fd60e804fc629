#include "instance/config/options.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "instance/config/engine_options.hpp"
#include "shared/base/event_loop.hpp"

namespace holdfast::instance {
namespace {

namespace fs = std::filesystem;

class OptionsTest : public testing::Test {
protected:
    Part part{Part::kPrimary};
    fs::path folder;

    void SetUp() override {
        std::string pattern = testing::TempDir() + "holdfast-options-XXXXXX";
        ASSERT_NE(::mkdtemp(pattern.data()), nullptr);
        folder = pattern;
        write_cluster(3, 2);
    }
    void TearDown() override { fs::remove_all(folder); }

    std::string write(const std::string& name, const std::string& text) const {
        std::ofstream{folder / name} << text;
        return (folder / name).string();
    }
    // Of so many members on loopback, or with HTTPS elsewhere.
    std::string write_cluster(std::size_t members, std::size_t quorum, bool tls = false,
                              const std::string& name = "cluster.toml",
                              protection::Mode mode = protection::Mode::kFenced) const {
        protection::Cluster cluster;
        cluster.mode = mode;
        cluster.name = "test";
        cluster.quorum = quorum;
        cluster.chain = {WallTime{std::chrono::seconds{1'606'824'023}}, {}, std::chrono::seconds{12}, 32};
        cluster.chain.genesis_validators_root.bytes.fill(7);
        for (std::size_t i = 1; i <= members; ++i) {
            const std::string host = tls ? "https://10.0.0." + std::to_string(i) : "http://127.0.0.1";
            cluster.members.push_back({"p" + std::to_string(i), host + ":770" + std::to_string(i)});
        }
        return write(name, render_cluster(cluster));
    }
    std::vector<std::string> good() const {
        std::vector<std::string> all{"--beacon-nodes", "http://127.0.0.1:5052,http://10.0.0.7:3500",
                                     "--keystores",    folder.string(),
                                     "--cluster",      (folder / "cluster.toml").string()};
        if (part == Part::kSecondary) all.insert(all.end(), {"--primary", "http://127.0.0.1:7772"});
        return all;
    }
    std::vector<std::string> good_with(std::vector<std::string> more) const {
        std::vector<std::string> all = good();
        all.insert(all.end(), more.begin(), more.end());
        return all;
    }
    // `name` of the good ones with another value.
    std::vector<std::string> changed(const std::string& name, const std::string& value) const {
        std::vector<std::string> all = good();
        for (std::size_t i = 0; i + 1 < all.size(); ++i) {
            if (all[i] == name) all[i + 1] = value;
        }
        return all;
    }
    Settings settings(const std::vector<std::string>& arguments) const {
        Settings result{part};
        for (const std::string& problem : parse(arguments, result)) ADD_FAILURE() << problem;
        return result;
    }
    Problems problems(const std::vector<std::string>& arguments) const {
        Settings result{part};
        return parse(arguments, result);
    }
    static Problems parse(const std::vector<std::string>& arguments, Settings& result) {
        const OptionSet::Outcome outcome = make_options(result).parse(arguments);
        const auto* found = std::get_if<Problems>(&outcome);
        return found == nullptr ? Problems{} : *found;
    }
    static void expect_one(const Problems& found, const std::vector<std::string>& words) {
        ASSERT_EQ(found.size(), 1U) << (found.empty() ? "no problem" : found[0] + " | " + found.back());
        for (const std::string& word : words)
            EXPECT_NE(found[0].find(word), std::string::npos) << found[0] << " lacks " << word;
    }
};

TEST_F(OptionsTest, FlagsAndDefaults) {
    const Settings s = settings(good());
    EXPECT_EQ(s.beacon_nodes, (std::vector<std::string>{"http://127.0.0.1:5052", "http://10.0.0.7:3500"}));
    ASSERT_TRUE(s.cluster);
    EXPECT_EQ(s.cluster->quorum, 2U);
    EXPECT_EQ(s.cluster->members.size(), 3U);
    EXPECT_EQ(s.instance, "primary");
    EXPECT_EQ(s.tls_files().ca_file, "") << "plain HTTP on loopback";
    EXPECT_EQ(s.threshold(), 2U);
    EXPECT_EQ(s.listen, "127.0.0.1:7770");
    EXPECT_EQ(s.start_timeout, 300U);
    EXPECT_EQ(s.log_level, LogLevel::kInfo);
    EXPECT_FALSE(s.check);
    EXPECT_GE(s.threads(), 1U);
}

TEST_F(OptionsTest, ValuesAsTemplatesProduceThem) {
    EXPECT_EQ(settings(good_with({"--log-level", "WARNING"})).log_level, LogLevel::kWarn);
    const std::string file = write("c.toml", "graffiti = \"hello\"\n");
    EXPECT_EQ(settings(good_with({"--config", file, "--graffiti", ""})).graffiti, "");
    EXPECT_EQ(settings(good_with({"--config", file, "--graffiti=", "--check"})).graffiti, "");
    EXPECT_EQ(settings(good_with({"--config", write("empty.toml", "graffiti = \"\"\n")})).graffiti, "");
}

TEST_F(OptionsTest, FlagsWinOverTheFile) {
    const std::string file =
        write("c.toml", "instance = \"other\"\nlog-level = \"debug\"\nbeacon-nodes = [\"http://127.0.0.1:1\"]\n");
    const Settings s =
        settings(good_with({"--config=" + file, "--check", "--attestation-threshold", "1", "--log-level", "warn"}));
    EXPECT_EQ(s.instance, "other");
    EXPECT_EQ(s.log_level, LogLevel::kWarn);
    EXPECT_EQ(s.beacon_nodes.size(), 2U);
    EXPECT_EQ(s.threshold(), 1U);
    EXPECT_TRUE(s.check);
}

TEST_F(OptionsTest, AFileAloneSuffices) {
    const std::string file =
        write("c.toml", "beacon-nodes = [\"http://127.0.0.1:1\", \"http://127.0.0.1:2\"]\nkeystores = \"" + folder.string() +
                            "\"\ncluster = \"" + (folder / "cluster.toml").string() + "\"\nstart-timeout = 7\n");
    const Settings s = settings({"--config", file});
    EXPECT_EQ(s.beacon_nodes.size(), 2U);
    EXPECT_TRUE(s.cluster);
    EXPECT_EQ(s.start_timeout, 7U);
}

TEST_F(OptionsTest, KeymanagerApi) {
    const std::vector<std::string> usual{"--keymanager-listen", "127.0.0.1:7500", "--data-dir", folder.string()};
    const auto with = [&usual](std::vector<std::string> more) {
        more.insert(more.begin(), usual.begin(), usual.end());
        return more;
    };
    EXPECT_EQ(settings(good_with(usual)).keymanager_token_file, (folder / "keymanager-token").string());
    EXPECT_EQ(settings(good_with(with({"--keymanager-token-file", "/x"}))).keymanager_token_file, "/x");
    EXPECT_EQ(settings(good_with(with({"--keymanager-no-token"}))).keymanager_token_file, "");
    expect_one(problems(good_with(with({"--keymanager-no-token", "--keymanager-token-file", "/x"}))), {"set only one of them"});
    expect_one(problems(good_with(with({"--keymanager-retired", "old,primary"}))), {"is this instance itself"});
    expect_one(problems(good_with({"--keymanager-listen", "127.0.0.1:7500"})), {"keymanager-listen", "data-dir"});
    expect_one(problems(good_with({"--keymanager-listen", "127.0.0.1:7770", "--data-dir", folder.string()})),
               {"choose another port"});
    const std::vector<std::string> open{"--keymanager-listen", "0.0.0.0:7500", "--data-dir", folder.string()};
    EXPECT_TRUE(problems(good_with(open)).empty());
    std::vector<std::string> without_token = open;
    without_token.emplace_back("--keymanager-no-token");
    expect_one(problems(good_with(without_token)), {"not a loopback address", "use a token"});
}

TEST_F(OptionsTest, ClusterFiles) {
    expect_one(problems(changed("--cluster", (folder / "none.toml").string())), {"cluster", "none.toml"});
    expect_one(problems(changed("--cluster", write_cluster(4, 2, false, "half.toml"))), {"cluster", "2 of 4", "3"});
    expect_one(problems(changed("--cluster", write("broken.toml", "quorum = = 3"))), {"cluster", "broken.toml"});
    expect_one(problems(good_with({"--instance", "a/b"})), {"instance", "a/b"});
}

TEST_F(OptionsTest, FilesOfTls) {
    const std::vector<std::string> arguments = changed("--cluster", write_cluster(4, 3, true, "tls.toml"));
    const Problems missing = problems(arguments);
    ASSERT_EQ(missing.size(), 3U);
    EXPECT_NE(missing[0].find("ca: " + (folder / "ca.pem").string() + " does not exist"), std::string::npos) << missing[0];
    EXPECT_NE(missing[1].find((folder / "primary.pem").string()), std::string::npos) << missing[1];
    EXPECT_NE(missing[2].find((folder / "primary.key").string()), std::string::npos) << missing[2];
    for (const char* name : {"ca.pem", "primary.pem", "primary.key", "other.pem"}) write(name, "x");
    EXPECT_EQ(settings(arguments).tls_files().certificate_file, (folder / "primary.pem").string());
    std::vector<std::string> own = arguments;
    own.insert(own.end(), {"--certificate", (folder / "other.pem").string()});
    EXPECT_EQ(settings(own).tls_files().certificate_file, (folder / "other.pem").string());
}

TEST_F(OptionsTest, UnknownFlagAndUnknownKey) {
    expect_one(problems(good_with({"--clusterr", "x"})), {"clusterr"});
    expect_one(problems(good_with({"--quorum", "3"})), {"quorum"});
    expect_one(problems(good_with({"stray"})), {"stray"});
    const std::string file = write("c.toml", "log-level = \"info\"\n\nclusterr = \"x\"\n");
    expect_one(problems(good_with({"--config", file})), {"clusterr"});
    const std::string nested = write("d.toml", "[cluster]\nvalue = 3\n");
    expect_one(problems(good_with({"--config", nested})), {"cluster"});
    const std::string only_flag = write("e.toml", "check = \"yes\"\n");
    expect_one(problems(good_with({"--config", only_flag})), {"check"});
}

TEST_F(OptionsTest, UnreadableAndMalformedFiles) {
    expect_one(problems(good_with({"--config", (folder / "absent.toml").string()})), {"absent.toml"});
    expect_one(problems(good_with({"--config", write("c.toml", "cluster = = 3\n")})), {"c.toml"});
}

TEST_F(OptionsTest, DirectoriesAndFiles) {
    expect_one(problems(changed("--keystores", (folder / "none").string())), {"keystores", "does not exist"});
    const std::string file = write("file", "x");
    expect_one(problems(changed("--keystores", file)), {"keystores", "is not a directory"});
    expect_one(problems(good_with({"--passwords", (folder / "none").string()})), {"passwords", "does not exist"});
    expect_one(problems(good_with({"--password-file", folder.string()})), {"password-file", "is a directory"});
    expect_one(problems(good_with({"--passwords", folder.string(), "--password-file", file})), {"passwords", "password-file"});
}

TEST_F(OptionsTest, Urls) {
    expect_one(problems(changed("--beacon-nodes", "ftp://127.0.0.1")), {"beacon-nodes"});
    expect_one(problems(changed("--beacon-nodes", "http://127.0.0.1:1,http://127.0.0.1:1/")), {"beacon-nodes", "twice"});
    expect_one(problems(changed("--beacon-nodes", ",")), {"beacon-nodes"});
}

TEST_F(OptionsTest, OtherValues) {
    expect_one(problems(good_with({"--attestation-threshold", "3"})), {"attestation-threshold", "3"});
    for (const char* listen : {"7770", "127.0.0.1", "127.0.0.1:99999", ":7770", "127.0.0.1:x"}) {
        expect_one(problems(good_with({"--listen", listen})), {"listen", listen});
    }
    expect_one(problems(good_with({"--log-level", "loud"})), {"log-level", "loud"});
    expect_one(problems(good_with({"--start-timeout", "0"})), {"start-timeout"});
    expect_one(problems(good_with({"--listen"})), {"listen"});
}

TEST_F(OptionsTest, WhatBlocksAreToBeLike) {
    const std::string key =
        "0x93247f2209abcacf57b75a51dafae777f9dd38bc7053d1af526f220a7489a6d3a2753e5f3e8b1cfe39b56f43611df74a";
    const std::string one = "0x8943545177806ed17b9f23f0a21ee5948ecaa776";
    const std::string two = "0x0000000000000000000000000000000000000abc";
    const std::string file = write("keys.toml", "[keys.\"" + key + "\"]\nfee_recipient = \"" + two + "\"\n");
    const duties::ProposerSettings s =
        settings(good_with({"--fee-recipient", one, "--graffiti", "hello", "--gas-limit", "45000000", "--builder",
                            "--builder-boost-factor", "120", "--proposer-settings", file}))
            .initial_registry.proposers();
    const PublicKey named = parse_hex<PublicKey>(key).value();
    EXPECT_EQ(s.fee_recipient({}), parse_hex<Address>(one).value());
    EXPECT_EQ(s.fee_recipient(named), parse_hex<Address>(two).value());
    EXPECT_EQ(s.gas_limit(named, std::nullopt), 45'000'000U);
    EXPECT_EQ(s.graffiti(named).value().bytes[0], 'h');
    EXPECT_TRUE(s.use_builder);
    EXPECT_EQ(s.builder_boost_factor, 120U);
    EXPECT_FALSE(settings(good()).initial_registry.proposers().use_builder);
    EXPECT_FALSE(settings(good()).initial_registry.proposers().fee_recipient({}));
    expect_one(problems(good_with({"--fee-recipient", "0x12"})), {"fee-recipient"});
    expect_one(problems(good_with({"--graffiti", std::string(33, 'x')})), {"graffiti", "32"});
    expect_one(problems(good_with({"--gas-limit", "0"})), {"gas-limit"});
    expect_one(problems(good_with({"--proposer-settings", (folder / "none.toml").string()})),
               {"proposer-settings", "none.toml"});
    expect_one(problems(good_with({"--proposer-settings", write("bad.toml", "[keys.\"0x12\"]\n")})), {"proposer-settings"});
}

TEST_F(OptionsTest, SettingsInTheFolderOfKeys_UnderThoseOfTheOperator) {
    const std::string key =
        "[keys.\"0x93247f2209abcacf57b75a51dafae777f9dd38bc7053d1af526f220a7489a6d3a2753e5f3e8b1cfe39b56f43611df74a\"]\n";
    const PublicKey named = parse_hex<PublicKey>(key.substr(7, 98)).value();
    write("settings.toml", key + "gas_limit = 1\ngraffiti = \"theirs\"\nbuilder = true\nenabled = false\n");
    const std::string file = write("keys.toml", key + "gas-limit = 2\n");
    const Settings s = settings(good_with({"--gas-limit", "3", "--proposer-settings", file}));
    EXPECT_EQ(s.initial_registry.proposers().gas_limit(named, std::nullopt), 2U);
    EXPECT_EQ(s.initial_registry.proposers().gas_limit({}, std::nullopt), 3U);
    EXPECT_EQ(s.initial_registry.proposers().graffiti(named).value().bytes[0], 't');
    EXPECT_TRUE(s.initial_registry.proposers().uses_builder(named));
    EXPECT_FALSE(s.initial_registry.proposers().uses_builder({}));
    EXPECT_EQ(s.initial_registry.excluded_keys(), std::vector<PublicKey>{named});
    write("settings.toml", key + "gas_limit = low\n");
    expect_one(problems(good()), {"keystores", "settings.toml", "line 2"});
}

TEST_F(OptionsTest, ProposalNodesAreAmongTheBeaconNodes) {
    EXPECT_TRUE(settings(good()).proposal_node_indices().empty());
    EXPECT_EQ(settings(good_with({"--proposal-nodes", "http://10.0.0.7:3500/"})).proposal_node_indices(),
              std::vector<std::size_t>{1});
    expect_one(problems(good_with({"--proposal-nodes", "http://127.0.0.1:1"})), {"proposal-nodes", "http://127.0.0.1:1"});
}

TEST_F(OptionsTest, BlockCutoffIsAtMostFourSeconds) {
    EXPECT_EQ(settings(good_with({"--block-cutoff", "2500ms"})).block_cutoff, std::chrono::milliseconds{2500});
    expect_one(problems(good_with({"--block-cutoff", "5s"})), {"block-cutoff", "5s"});
}

TEST_F(OptionsTest, WhatKeepsKeysSafe) {
    EXPECT_TRUE(settings(good()).doppelganger_detection);
    EXPECT_FALSE(settings(good_with({"--doppelganger-detection", "off"})).doppelganger_detection);
    EXPECT_TRUE(settings(good()).watches_for_doppelgangers());
    EXPECT_FALSE(settings(good_with({"--distributed"})).watches_for_doppelgangers());
    EXPECT_EQ(settings(good_with({})).on_slashing, validator::OnSlashing::kHaltAll);
    EXPECT_EQ(settings(good_with({"--on-slashing", "halt-validator"})).on_slashing, validator::OnSlashing::kHaltValidator);
    expect_one(problems(good_with({"--on-slashing", "nothing"})), {"on-slashing", "nothing"});
}

TEST_F(OptionsTest, TheDataDirectoryMustBeThere) {
    EXPECT_EQ(settings(good_with({"--data-dir", folder.string()})).data_dir, folder.string());
    expect_one(problems(good_with({"--data-dir", (folder / "none").string()})), {"data-dir", "does not exist"});
}

TEST_F(OptionsTest, ControlListeners) {
    EXPECT_EQ(settings(good_with({"--control-listen", "127.0.0.1:7772"})).control_listen, "127.0.0.1:7772");
    expect_one(problems(good_with({"--control-listen", "7772"})), {"control-listen", "7772"});
    expect_one(problems(good_with({"--control-listen", "0.0.0.0:7772"})), {"control-listen", "0.0.0.0:7772", "loopback"});
    expect_one(problems(good_with({"--control-listen", "127.0.0.1:7770"})), {"control-listen", "listen", "7770"});
    const std::string path = (folder / "control.sock").string();
    EXPECT_EQ(settings(good_with({"--control-socket", path})).control_socket_path(), path);
    EXPECT_EQ(settings(good_with({"--control-socket", "none"})).control_socket_path(), "");
    expect_one(problems(good_with({"--control-socket", "/nonexistent/x.sock"})), {"control-socket", "/nonexistent"});
    expect_one(problems(good_with({"--control-socket", (folder / std::string(120, 'x')).string()})), {"control-socket", "107"});
}

TEST_F(OptionsTest, TheControlSocketIsWhereTheCommandLooks) {
    ASSERT_EQ(::setenv("HOLDFAST_RUN", folder.c_str(), 1), 0);
    EXPECT_EQ(settings(good_with({})).control_socket_path(), folder / "primary.sock");
    ASSERT_EQ(::unsetenv("HOLDFAST_RUN"), 0);
}

TEST_F(OptionsTest, WithCertificatesTheControlListenerMayBeAnywhere) {
    for (const char* name : {"ca.pem", "primary.pem", "primary.key"}) write(name, "x");
    std::vector<std::string> arguments = changed("--cluster", write_cluster(4, 3, true, "tls.toml"));
    arguments.insert(arguments.end(), {"--control-listen", "0.0.0.0:7772"});
    EXPECT_EQ(settings(arguments).control_listen, "0.0.0.0:7772");
}

TEST_F(OptionsTest, TimesOfTheFailover) {
    const healthcheck::FailoverTimes times =
        settings(good_with({"--poll-interval", "700ms", "--fall", "4", "--rise", "5", "--polls-to-suspect", "2",
                            "--failback-after", "30s", "--failback-after-max", "60s"}))
            .failover_times();
    EXPECT_EQ(times.poll_interval, std::chrono::milliseconds{700});
    EXPECT_EQ(times.fall, 4U);
    EXPECT_EQ(times.rise, 5U);
    EXPECT_EQ(times.polls_to_suspect, 2U);
    EXPECT_EQ(times.failback_after, std::chrono::seconds{30});
    EXPECT_EQ(times.failback_after_try, std::chrono::seconds{60});
    EXPECT_EQ(settings(good_with({})).failover_times().failback_after_try, std::chrono::hours{24});
    expect_one(problems(good_with({"--poll-interval", "5"})), {"poll-interval", "'5'", "500ms"});
    expect_one(problems(good_with({"--fall", "0"})), {"fall"});
    expect_one(problems(good_with({"--vacancy", "1s"})), {"vacancy", "witness-age"});
    const std::string file = write("times.toml", "poll-timeout = \"600ms\"\nstop-timeout = \"1s\"\n");
    EXPECT_EQ(problems(good_with({"--config", file})).size(), 2U) << "both are said at once";
}

class SecondaryOptionsTest : public OptionsTest {
protected:
    SecondaryOptionsTest() { part = Part::kSecondary; }
};

TEST_F(SecondaryOptionsTest, FlagsAndDefaults) {
    const Settings s = settings(good());
    EXPECT_EQ(s.instance, "secondary");
    EXPECT_EQ(s.listen, "127.0.0.1:7771");
    EXPECT_EQ(s.primary_url, "http://127.0.0.1:7772");
    EXPECT_EQ(settings(changed("--primary", "http://127.0.0.1:7772/")).primary_url, "http://127.0.0.1:7772");
    EXPECT_TRUE(s.automatic_failback);
    EXPECT_FALSE(settings(good_with({"--failback", "manual"})).automatic_failback);
    EXPECT_EQ(settings(good_with({"--accept-drift", "version,keys"})).accept_drift,
              (std::vector<std::string>{"version", "keys"}));
}

TEST_F(SecondaryOptionsTest, WrongValues) {
    expect_one(problems(good_with({"--failback", "never"})), {"failback", "never"});
    expect_one(problems(good_with({"--accept-drift", "colour"})), {"accept-drift", "colour", "version"});
    expect_one(problems(changed("--primary", "10.0.0.5:7772")), {"primary", "10.0.0.5:7772"});
    expect_one(problems(changed("--primary", "https://10.0.0.5:7772")), {"primary", "https", "certificates"});
    EXPECT_EQ(problems({}).size(), 4U) << "what every instance needs, and the primary";
}

TEST_F(SecondaryOptionsTest, ASharedClusterHasNothingToTakeOver) {
    const std::string shared = write_cluster(4, 3, false, "shared.toml", protection::Mode::kShared);
    expect_one(problems(changed("--cluster", shared)), {"cluster", "shared"});
}

TEST_F(SecondaryOptionsTest, ADeadPrimaryIsNoticedWithinASlot) {
    expect_one(problems(good_with({"--polls-to-suspect", "30"})), {"polls-to-suspect", "12000 ms"});
}

TEST_F(OptionsTest, APrimaryPollsNobody) {
    EXPECT_TRUE(problems(good_with({"--polls-to-suspect", "30"})).empty());
    expect_one(problems(good_with({"--primary", "http://127.0.0.1:1"})), {"primary"});
}

TEST_F(OptionsTest, EverythingWrongIsSaidAtOnce) {
    EXPECT_EQ(problems({}).size(), 3U);
    const Problems found = problems({"--beacon-nodes", "nonsense", "--keystores", "/nonexistent", "--cluster", "/nonexistent",
                                     "--listen", "x", "--colour"});
    EXPECT_EQ(found.size(), 5U);
}

TEST_F(OptionsTest, KeysAreInKeystoresOrAtSigners) {
    std::vector<std::string> arguments = good();
    const auto keystores = std::ranges::find(arguments, "--keystores");
    arguments.erase(keystores, keystores + 2);
    expect_one(problems(arguments), {"keystores", "remote-signer"});
    arguments.insert(arguments.end(), {"--remote-signer", "https://127.0.0.1:9000"});
    EXPECT_TRUE(problems(arguments).empty());
    arguments.insert(arguments.end(), {"--remote-signer-keys", "0x12"});
    expect_one(problems(arguments), {"remote-signer-keys"});
}

TEST_F(OptionsTest, AFileOfSignerKeysMustListSome) {
    const auto with = [this](const std::string& text) {
        return good_with({"--remote-signer", "https://127.0.0.1:9000", "--remote-signer-keys", write("keys.txt", text)});
    };
    const std::string one = "0x" + std::string(96, 'a');
    const std::string two = "0x" + std::string(96, 'b');
    EXPECT_EQ(settings(with("# ours\n[\"" + one + "\",\"" + two + "\"]\n")).signer_keys.size(), 2U);
    expect_one(problems(with("# none\n")), {"lists no public key"});
    expect_one(problems(with(one + "\n0x12\n")), {"keys.txt line 2"});
}

TEST_F(OptionsTest, ProposerSettingsMayBeAnotherClientsProposerConfig) {
    const std::string key = "0x" + std::string(96, 'a');
    const std::string own = "0x" + std::string(40, '1');
    const std::string others = "0x" + std::string(40, '2');
    const std::string file = write(
        "config.json", R"({"proposer_config": {")" + key + R"(": {"fee_recipient": ")" + own +
                           R"("}}, "default_config": {"builder": {"enabled": true}, "fee_recipient": ")" + others + "\"}}");
    const duties::ProposerSettings proposers =
        settings(good_with({"--proposer-settings", file, "--fee-recipient", "0x" + std::string(40, '3')}))
            .initial_registry.proposers();
    EXPECT_EQ(proposers.fee_recipient(parse_hex<PublicKey>(key).value()), parse_hex<Address>(own).value());
    EXPECT_EQ(proposers.fee_recipient(PublicKey{}), parse_hex<Address>(others).value());
    EXPECT_TRUE(proposers.anybody_uses_builders());
}

TEST_F(OptionsTest, APrimarySendsFeeRecipientsOnlyOnDuty) {
    WorkerPool workers{0};
    const auto plain = settings(good_with({}));
    EventLoop loop;
    StateFiles files{loop.executor(), loop.clock()};
    EXPECT_TRUE(engine_options(plain, plain.initial_registry, workers, files).proposers.prepare_on_duty_only);
}

TEST_F(OptionsTest, ASignerOverPlainHttpIsARisk) {
    Settings s{Part::kPrimary};
    s.control_socket = "none";
    s.remote_signers = {"http://127.0.0.1:9000", "http://10.0.0.7:9000"};
    EXPECT_TRUE(read_signer_access(s).empty());
    const std::vector<std::string> risks = find_risks(s);
    ASSERT_EQ(risks.size(), 1U);
    EXPECT_NE(risks[0].find("10.0.0.7"), std::string::npos);
}

TEST_F(OptionsTest, RisksAreNamed) {
    Settings s{Part::kPrimary};
    s.control_socket = "none";
    s.beacon_nodes = {"a", "b", "c", "d"};
    s.cluster.emplace();
    s.cluster->quorum = 3;
    s.cluster->members.resize(4);
    EXPECT_TRUE(find_risks(s).empty());
    s.attestation_threshold = 2;
    EXPECT_EQ(find_risks(s).size(), 1U);
    s.cluster->members.resize(1);
    s.cluster->quorum = 1;
    EXPECT_EQ(find_risks(s).size(), 2U);
}

// It opens no control socket, so that it can't be made is no risk.
TEST_F(OptionsTest, CheckRisksNoControlSocket) {
    Settings s{Part::kPrimary};
    s.check = true;
    for (const std::string& risk : find_risks(s)) EXPECT_EQ(risk.find("control socket"), std::string::npos) << risk;
}

TEST_F(SecondaryOptionsTest, APrimaryOverPlainHttpIsARisk) {
    Settings s{Part::kSecondary};
    s.control_socket = "none";
    for (const char* url : {"http://127.0.0.1:7772", "http://[::1]:7772", "https://10.0.0.5:7772", "http://localhost:1"}) {
        s.primary_url = url;
        EXPECT_TRUE(find_risks(s).empty()) << url;
    }
    for (const char* url : {"http://10.0.0.5:7770", "http://[fd00::1]:7770"}) {
        s.primary_url = url;
        EXPECT_EQ(find_risks(s).size(), 1U) << url;
    }
}

TEST_F(OptionsTest, DvNodeDir_KeepsItsFormerNameInFiles) {
    for (const std::string name : {"dv-node-dir", "cluster-node"}) {
        Settings from_flag{Part::kPrimary};
        static_cast<void>(parse({"--" + name, "/node1"}, from_flag));
        EXPECT_EQ(from_flag.cluster_node, name == "dv-node-dir" ? "/node1" : "") << name;
        Settings from_file{Part::kPrimary};
        static_cast<void>(parse({"--config", write("alias.toml", name + " = '/node2'\n")}, from_file));
        EXPECT_EQ(from_file.cluster_node, "/node2") << name;
    }
}

}  // namespace
}  // namespace holdfast::instance
