#include "protector/options.hpp"

#include <utility>

#include "shared/net/common_options.hpp"
#include "shared/net/url.hpp"
#include "shared/protection/admin/own_files.hpp"

namespace holdfast::protector {
namespace {

using Start = StoreOptions::Start;

constexpr const char* kSummary =
    "run one protector of a slashing-protection quorum, which records what validators sign and refuses conflicting messages";

constexpr const char* kExamples =
    "Examples:\n"
    "  Use the same command for every start, including the first one and after losing the disk:\n"
    "    holdfast-protector --cluster /etc/holdfast/cluster.toml --node-id p1 --data-dir /var/lib/holdfast/p1 --bootstrap\n"
    "  Without --bootstrap, start a protector of a new cluster once with --init, and one that has lost its database once\n"
    "  with --rejoin.\n"
    "\n"
    "Exit codes: 0 stopped on request, 1 failure that may be temporary, 2 usage error or unusable data directory.\n";

// As typed, before it is understood.
struct Typed {
    std::string cluster;
    std::string listen;
    std::string metrics_listen;
    std::string ca;
    std::string certificate;
    std::string key;
    bool init{false};
    bool rejoin{false};
    bool check{false};
};

void declare_start(OptionSet& set, Options& options, Typed& typed) {
    set.toggle(
        {.name = "bootstrap",
         .help = "open the database; if there is none, rejoin, or create one if all protectors are new (for every start)"},
        options.bootstrap);
    set.toggle({.name = "init", .help = "create an empty database, then run; fails if a database exists", .in_file = false},
               typed.init);
    set.toggle({.name = "rejoin",
                .help = "rebuild the database from the other protectors' records, then run; fails if a database exists",
                .in_file = false},
               typed.rejoin);
    set.toggle({.name = "replace-without-majority",
                .help = "with --rejoin at a new address, proceed even if no majority of the protectors confirms it. If the "
                        "others are only unreachable, this can create two quorums and get validators slashed",
                .in_file = false},
               options.replace_without_majority);
    set.toggle({.name = "change-cluster",
                .help = "switch to the protectors, quorum or mode in a changed cluster file",
                .in_file = false},
               options.change_cluster);
}

void declare(OptionSet& set, Options& options, Typed& typed) {
    set.text({.name = "cluster", .value = "FILE", .help = "file that defines the protector cluster", .required = true},
             typed.cluster);
    set.text({.name = "node-id", .value = "NAME", .help = "name of this protector in the cluster file", .required = true},
             options.node_id);
    set.text({.name = "data-dir", .value = "DIR", .help = "database directory; must not be shared", .required = true},
             options.data_directory);
    declare_start(set, options, typed);
    set.toggle({.name = "check", .help = "validate the configuration and exit", .in_file = false}, typed.check);
    set.text({.name = "listen",
              .value = "ADDRESS:PORT",
              .help = "listen address of the API",
              .standard = "host and port of its URL in the cluster file; 0.0.0.0 if the host is a name"},
             typed.listen);
    set.text({.name = "metrics-listen",
              .value = "ADDRESS:PORT",
              .help = "listen address for /livez, /readyz, /healthz, /metrics and the status page, in plain HTTP",
              .standard = "none"},
             typed.metrics_listen);
    const auto beside = [](const char* name) { return std::string{name} + " beside the cluster file"; };
    set.text(
        {.name = "ca", .value = "FILE", .help = "CA certificate of the protector cluster, PEM", .standard = beside("ca.pem")},
        typed.ca);
    set.text({.name = "certificate",
              .value = "FILE",
              .help = "this protector's TLS certificate, PEM",
              .standard = beside("NAME.pem")},
             typed.certificate);
    set.text(
        {.name = "key", .value = "FILE", .help = "private key of the TLS certificate, PEM", .standard = beside("NAME.key")},
        typed.key);
    net::add_log_level(set, options.log_level);
}

void understand_start(const Typed& typed, Options& options, Problems& problems) {
    if (int{typed.init} + int{typed.rejoin} + int{options.change_cluster} > 1) {
        problems.emplace_back("init: only one of --init, --rejoin and --change-cluster may be given");
    }
    if (options.replace_without_majority && !typed.rejoin) problems.emplace_back("replace-without-majority: requires --rejoin");
    // A flag for one start overrides the standing option.
    if (typed.init || typed.rejoin || options.change_cluster) options.bootstrap = false;
    if (typed.init) options.start = Start::kInit;
    if (typed.rejoin) options.start = Start::kRejoin;
}

void understand_tls(const Typed& typed, Options& options, Problems& problems) {
    options.tls = protection::own_files(typed.cluster, options.node_id, {typed.ca, typed.certificate, typed.key});
    protection::check_own_files(*options.tls, problems);
}

void understand_listen(const Typed& typed, const protection::ClusterMember* self, Options& options, Problems& problems) {
    if (!typed.listen.empty()) {
        auto endpoint = net::parse_endpoint(typed.listen);
        if (endpoint) options.listen = endpoint.value();
        if (!endpoint) problems.push_back("listen: " + endpoint.error().message);
        if (endpoint && self != nullptr && !self->tls() && !endpoint.value().is_loopback()) {
            problems.push_back("listen: '" + typed.listen + "' is not a loopback address, but " + self->name +
                               " has a plain HTTP URL, which is for loopback only");
        }
    } else if (self != nullptr) {
        options.listen = endpoint_of(self->url);
    }
    if (typed.metrics_listen.empty()) return;
    auto endpoint = net::parse_endpoint(typed.metrics_listen);
    if (endpoint) {
        options.metrics_listen = endpoint.value();
    } else {
        problems.push_back("metrics-listen: " + endpoint.error().message);
    }
}

void understand(const Typed& typed, Options& options, Problems& problems) {
    const protection::ClusterMember* self = nullptr;
    auto loaded = typed.cluster.empty() ? std::variant<protection::Cluster, Problems>{Problems{}}
                                        : protection::load_cluster(typed.cluster);
    if (auto* cluster = std::get_if<protection::Cluster>(&loaded)) {
        options.cluster = std::move(*cluster);
        self = options.cluster.member(options.node_id);
        if (self == nullptr && !options.node_id.empty()) {
            problems.push_back("node-id: '" + options.node_id + "' is not a protector of the cluster in " + typed.cluster);
        }
    } else {
        for (std::string& problem : std::get<Problems>(loaded)) problems.push_back(std::move(problem));
    }
    understand_start(typed, options, problems);
    understand_listen(typed, self, options, problems);
    if (self != nullptr && self->tls()) understand_tls(typed, options, problems);
    if (self != nullptr && !self->tls() && !(typed.ca + typed.certificate + typed.key).empty()) {
        problems.push_back("certificate: " + self->name +
                           " has a plain HTTP URL in the cluster file, so it uses no certificates");
    }
}

}  // namespace

net::Endpoint endpoint_of(std::string_view url) {
    const std::uint16_t port = net::port_of(url);
    const net::Endpoint given{net::host_of(url), port};
    // A mistyped IPv4 address is not a host name: listening on it must fail, not fall back to all interfaces.
    if (!given.address.empty() && given.address.find_first_not_of("0123456789.") == std::string::npos) return given;
    const Result<net::Endpoint> numeric = net::parse_endpoint(given.text());
    return numeric ? numeric.value() : net::Endpoint{"0.0.0.0", port};
}

std::variant<Options, OptionSet::Answer, Problems> parse_options(const std::vector<std::string>& arguments) {
    Options options;
    Typed typed;
    OptionSet set{"holdfast-protector", kSummary, kExamples};
    declare(set, options, typed);
    set.check_with([&typed, &options](Problems& problems) { understand(typed, options, problems); });
    auto outcome = set.parse(arguments);
    if (auto* answer = std::get_if<OptionSet::Answer>(&outcome)) return std::move(*answer);
    if (auto* problems = std::get_if<Problems>(&outcome)) return std::move(*problems);
    if (typed.check) return OptionSet::Answer{"The configuration is valid.\n"};
    return options;
}

}  // namespace holdfast::protector
