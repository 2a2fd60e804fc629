#include "shared/base/assert.hpp"
#include "shared/base/json_reader.hpp"
#include "shared/base/json_writer.hpp"
#include "tests/world/installation/parts.hpp"

namespace holdfast::world {

namespace {

// Web3Signer's API, without slashing protection.
class RemoteSigner {
public:
    RemoteSigner(World& world, Installation& installation, std::size_t instance)
        : world_{world}, installation_{installation}, instance_{instance} {
        world.on_faults_changed([this] { apply_faults(); });
    }

private:
    World& world_;
    Installation& installation_;
    std::size_t instance_;
    Process* process_{nullptr};
    std::deque<net::HttpServer> servers_;

    void apply_faults() {
        const Fault* fault = world_.active(FaultKind::kSignerDown, instance_);
        const bool down = fault != nullptr && fault->amount == 0;
        if (down && process_ != nullptr) std::exchange(process_, nullptr)->kill();
        if (down || process_ != nullptr) return;
        process_ = &world_.system.start_loop(signer_machine(world_, instance_), {"signer"});
        process_->call([this] {
            servers_.emplace_back(process_->executor(), process_->clock(), net::HttpServerOptions{},
                                  [this](net::ServerRequest request) { return respond(std::move(request)); });
            const Result<void> listening = servers_.back().listen("0.0.0.0", kSignerPort);
            HOLDFAST_ASSERT(listening.has_value());
        });
    }

    [[nodiscard]] net::HttpResponse sign(std::string_view public_key, const std::string& body) const {
        const std::optional<std::uint64_t> key = world_.chain().key_of(parse_hex<PublicKey>(public_key).value());
        if (!key || !installation_.plan.folder[*key]) return net::make_error(404, "unknown key");
        Root root;
        JsonReader json{body};
        json.object([&](std::string_view name) {
            if (name != "signingRoot") return json.skip();
            root = json.bytes<Root>();
        });
        return net::make_response(200, "text/plain", to_hex(BeaconChain::sign(*key, root)));
    }

    Task<net::Reply> respond(net::ServerRequest request) {
        constexpr std::string_view kSignPath = "/api/v1/eth2/sign/";
        if (request.path.starts_with(kSignPath)) {
            const Fault* hang = world_.active(FaultKind::kSignerDown, instance_);
            if (hang != nullptr) co_await sleep_for(process_->clock(), hang->end() - world_.now());
            co_return sign(request.path.substr(kSignPath.size()), request.message.body);
        }
        if (request.path == "/api/v1/eth2/publicKeys") {
            JsonWriter json;
            json.list(keys_in(installation_.plan.folder),
                      [&](std::uint64_t key) { json.value(world_.chain().public_key(key)); });
            co_return net::make_response(200, "application/json", json.take());
        }
        // With one key file that it cannot load, Web3Signer reports DOWN and signs with all other keys.
        if (request.path == "/healthcheck" && world_.active(FaultKind::kSignerUnhealthy, instance_) != nullptr) {
            co_return net::make_response(503, "application/json", R"({"status":"DOWN"})");
        }
        co_return net::make_response(200, "application/json", R"({"status":"UP"})");
    }
};

}  // namespace

void add_remote_signers(Installation& installation) {
    for (std::size_t instance = 0; instance < installation.scenario.instances(); ++instance) {
        installation.world.add<RemoteSigner>(installation, instance);
    }
}

}  // namespace holdfast::world
