#include "tests/world/installation/configuration.hpp"

#include <sstream>

#include "shared/base/assert.hpp"
#include "shared/base/file.hpp"

namespace holdfast::world {

namespace {

FeeSource fee_source_of(const Scenario& scenario) { return static_cast<FeeSource>(scenario.fee_source); }

std::string secure_url(const Scenario& scenario, const Machine& machine, std::uint16_t port) {
    return scenario.tls != 0 ? "https://" + machine.name + ":" + std::to_string(port) : url_of(machine, port);
}

std::string settings_text(const Installation& installation, std::size_t instance) {
    const KeyPlan& plan = installation.plan;
    std::string text = "[keys]\n";
    for (std::uint64_t key = 0; key < installation.scenario.keys; ++key) {
        std::string entry;
        if (plan.file_fees.contains(key)) entry += "fee_recipient = \"" + to_hex(address_of(plan.file_fees.at(key))) + "\"\n";
        if (installation.scenario.builder != 0 && !installation.scenario.uses_builder(key)) entry += "builder = false\n";
        if (plan.disabled.at(instance)[key]) entry += "enabled = false\n";
        if (!entry.empty()) text += "[keys.\"" + to_hex(installation.world.chain().public_key(key)) + "\"]\n" + entry;
    }
    return text;
}

// Each machine has other hardware addresses, as in /sys/class/net.
void give_network_device(const World& world, const Machine& machine) {
    const std::filesystem::path devices = directory_of(world, machine) / "net";
    if (std::filesystem::exists(devices)) return;
    put_file(devices / "eth0/addr_assign_type", "0\n");
    put_file(devices / "eth0/address", "00:16:3e:00:00:" + std::to_string(10 + machine.index) + "\n");
    put_file(devices / "eth0/device", "");
    machine_named(world, machine.name).network_devices = devices;
}

class SettingsServer {
public:
    SettingsServer(World& /*world*/, Installation& installation) : installation_{installation} {
        Process& process = installation.shell.process();
        process.call([&] {
            server_.emplace(process.executor(), process.clock(), net::HttpServerOptions{},
                            [this](net::ServerRequest request) { return respond(std::move(request)); });
            const Result<void> listening = server_->listen("0.0.0.0", kSettingsPort);
            HOLDFAST_ASSERT(listening.has_value());
        });
    }

private:
    Installation& installation_;
    std::optional<net::HttpServer> server_;

    Task<net::Reply> respond(net::ServerRequest request) {
        const Result<std::string> text = read_file(settings_file(installation_, request.path == "/primary" ? 0 : 1), 1U << 20U);
        co_return text ? net::make_response(200, "text/plain", text.value()) : net::make_error(404, "not found");
    }
};

}  // namespace

std::string protector_url(const Installation& installation, std::size_t protector) {
    if (installation.scenario.tls == 0) return url_of(protector_machine(installation.world, protector), kProtectorPort);
    return "https://" + protector_host(installation.world, protector) + ":" + std::to_string(kProtectorPort);
}

std::string chain_options(const World& world) {
    return " --genesis-time " + std::to_string(kGenesis.time_since_epoch() / std::chrono::seconds{1}) +
           " --genesis-validators-root " + to_hex(world.chain().genesis_validators_root()) + " --slots-per-epoch " +
           std::to_string(world.scenario.epoch_slots());
}

void copy_cluster_files(const Installation& installation, const std::string& name, const Machine& machine) {
    const std::filesystem::path etc = directory_of(installation.world, machine) / "etc";
    copy_tree(installation.home() / name, etc);
    std::filesystem::create_directories(etc);
    std::filesystem::copy_file(installation.home() / "cluster.toml", etc / "cluster.toml",
                               std::filesystem::copy_options::overwrite_existing);
}

Arguments protector_command(const World& world, const Machine& machine, const std::string& name) {
    const std::filesystem::path directory = directory_of(world, machine);
    Arguments command{"holdfast-protector", "--cluster",       directory / "etc/cluster.toml", "--node-id", name,
                      "--data-dir",         directory / "data"};
    command.insert(command.end(), {"--metrics-listen", machine.address + ":" + std::to_string(kProtectorMetricsPort)});
    if (world.scenario.bootstrap != 0) command.emplace_back("--bootstrap");
    return command;
}

Arguments instance_command(const Installation& installation, std::size_t instance, const Machine& machine,
                           const std::vector<std::size_t>& nodes) {
    const World& world = installation.world;
    const Scenario& scenario = installation.scenario;
    const std::filesystem::path directory = directory_of(world, machine);
    const bool secondary = instance == 1 && scenario.shared == 0;
    const bool foreign = world.instance_on(machine) == kForeignSigner;
    std::ostringstream out;
    const auto set = [&out](std::string_view name, const std::string& value) { out << name << " = \"" << value << "\"\n"; };
    const auto address = [&machine](std::uint16_t port) { return machine.address + ":" + std::to_string(port); };
    std::string urls;
    for (const std::size_t node : nodes) urls += (urls.empty() ? "" : ",") + world.chain().node_url(node);
    set("beacon-nodes", urls);
    set("instance", instance_name(instance));
    set("cluster", directory / "etc/cluster.toml");
    set("keystores", directory / "etc/keystores");
    set("data-dir", directory / "data");
    set("listen", address(kListenPort));
    set("control-listen", scenario.host_names != 0 ? "0.0.0.0:" + std::to_string(kControlPort) : address(kControlPort));
    set("control-socket", directory / "control.sock");
    set("keymanager-listen", address(kKeymanagerPort));
    set("keymanager-token-file", directory / "etc/token");
    set("fee-recipient", to_hex(address_of(installation.plan.default_fee)));
    set("on-slashing", scenario.halt_all != 0 ? "halt-all" : "halt-validator");
    if (scenario.tls != 0) set("first-pairing-secret-file", directory / "etc/first-pairing-secret");
    if (scenario.strict != 0) out << "strict-fee-recipient-check = true\n";
    if (!foreign) set("notify", "json " + notification_url(world));
    if (!foreign && !world.ping_url.empty()) set("ping-url", world.ping_url);
    if (scenario.remote_signer != 0) set("remote-signer", signer_url(world, instance));
    if (secondary) set("primary", secure_url(scenario, world.instance_machine(0), kControlPort));
    if (secondary && !installation.accept_drift.empty()) set("accept-drift", installation.accept_drift);
    if (fee_source_of(scenario) == FeeSource::kFile) set("proposer-settings", directory / "etc/proposers.toml");
    if (fee_source_of(scenario) == FeeSource::kUrl) {
        set("proposer-settings", url_of(operator_machine(world), kSettingsPort) + "/" + instance_name(instance));
    }
    if (scenario.builder != 0) out << "builder = true\nbuilder-urls = [\"none\"]\n";
    set("gas-limit-source", "configured");
    if (scenario.earnings != 0) out << "earnings-days = 1\n";
    if (installation.plan.folder.none() || scenario.remote_signer != 0) out << "ready-without-keys = true\n";

    const std::filesystem::path file = directory / "etc" / (secondary ? "secondary.toml" : "primary.toml");
    put_file(file, out.str());
    put_file(directory / "etc/token", kKeymanagerToken);
    put_file(directory / "etc/first-pairing-secret", "the secret in both archives of holdfast setup pair");
    for (const char* name : {"data", "etc/keystores"}) {
        std::filesystem::create_directories(directory / name);
        std::filesystem::permissions(directory / name, std::filesystem::perms::owner_all);
    }
    give_network_device(world, machine);
    return {secondary ? "holdfast-secondary" : "holdfast-primary", "--config", file};
}

void write_keystores(const World& world, const KeySet& keys, const std::filesystem::path& folder) {
    for (const std::uint64_t key : keys_in(keys)) {
        const std::string name = to_hex(world.chain().public_key(key));
        put_file(folder / (name + ".json"), world.chain().keystore(key));
        put_file(folder / (name + ".txt"), kKeystorePassword);
    }
}

std::filesystem::path settings_file(const Installation& installation, std::size_t instance) {
    const World& world = installation.world;
    if (fee_source_of(world.scenario) == FeeSource::kUrl) {
        return directory_of(world, operator_machine(world)) / (instance_name(instance) + ".toml");
    }
    const bool in_folder = fee_source_of(world.scenario) == FeeSource::kFolder;
    return installation.directory(instance) / (in_folder ? "etc/keystores/settings.toml" : "etc/proposers.toml");
}

void write_settings(const Installation& installation) {
    for (std::size_t instance = 0; instance < installation.scenario.instances(); ++instance) {
        if (installation.plan.settings_damaged(instance, installation.world.now())) continue;
        put_file(settings_file(installation, instance), settings_text(installation, instance));
    }
}

void add_settings_server(Installation& installation) { installation.world.add<SettingsServer>(installation); }

}  // namespace holdfast::world
