// holdfast-mock-signer: runs MockSigner as a process. It prints {"url": "http://127.0.0.1:PORT"} once it listens. With TLS
// files it adds {"tls_url": "https://127.0.0.1:PORT"}, which requires a client certificate.
#include <CLI/CLI.hpp>
#include <cstdio>

#include "shared/base/event_loop.hpp"
#include "shared/signing/keystore_directory.hpp"
#include "tests/mocks/mock_signer/signer.hpp"

namespace holdfast::testing {
namespace {

struct Listening {
    std::uint16_t port{0};
    std::uint16_t tls_port{0};
    net::TlsFiles tls{};
};

Task<net::Reply> give(net::Reply reply) { co_return reply; }

int run(const MockSignerOptions& options, const Listening& where, const std::string& keystores) {
    EventLoop loop;
    Clock& clock{loop.clock()};
    MockSigner signer{options};
    if (!keystores.empty()) {
        signing::KeystoreSource source;
        source.keystores = keystores;
        source.passwords = keystores;
        source.beside_others = true;
        const auto load = signing::load_keystores(source, Progress{});
        if (!load) {
            std::fprintf(stderr, "%s\n", load.error().message.c_str());
            return 1;
        }
        for (std::size_t i = 0; i < load.value().loaded.keys.size(); ++i) signer.add(load.value().loaded.vault.at(i));
    }
    const auto answer = [&signer](const net::ServerRequest& request) { return give(signer.handle(request)); };
    net::HttpServer server{loop.executor(), clock, {}, answer};
    Result<void> listening = server.listen("127.0.0.1", where.port);
    const bool tls = !where.tls.certificate_file.empty();
    net::HttpServerOptions secure;
    if (tls) secure.tls = where.tls;
    net::HttpServer tls_server{loop.executor(), clock, secure, answer};
    if (listening && tls) listening = tls_server.listen("127.0.0.1", where.tls_port);
    if (!listening) {
        std::fprintf(stderr, "%s\n", listening.error().message.c_str());
        return 1;
    }
    std::printf(R"({"url": "http://127.0.0.1:%u")", static_cast<unsigned>(server.port()));
    if (tls) std::printf(R"(, "tls_url": "https://127.0.0.1:%u")", static_cast<unsigned>(tls_server.port()));
    std::printf("}\n");
    std::fflush(stdout);
    loop.run();
    return 0;
}

}  // namespace
}  // namespace holdfast::testing

int main(int argc, char** argv) {
    using namespace holdfast;
    holdfast::testing::MockSignerOptions options;
    holdfast::testing::Listening where;
    std::string genesis;
    std::string capella;
    std::string keystores;
    CLI::App app{"Run a mock Web3Signer with test keys.", "holdfast-mock-signer"};
    app.add_option("--port", where.port, "HTTP port; 0 picks a free one");
    app.add_option("--tls-port", where.tls_port, "HTTPS port; 0 picks a free one");
    app.add_option("--certificate", where.tls.certificate_file, "TLS certificate, PEM");
    app.add_option("--key", where.tls.key_file, "private key of the TLS certificate");
    app.add_option("--client-ca", where.tls.ca_file, "client certificates, or their CA");
    app.add_option("--first-key", options.first_key, "index of the first interop key");
    app.add_option("--keys", options.key_count, "number of interop keys");
    app.add_option("--slots-per-epoch", options.slots_per_epoch, "slots per epoch of the chain");
    app.add_option("--genesis-version", genesis, "GENESIS_FORK_VERSION")->required();
    app.add_option("--capella-version", capella, "CAPELLA_FORK_VERSION")->required();
    app.add_option("--keystores", keystores, "directory of additional keystores and their passwords");
    CLI11_PARSE(app, argc, argv);
    const Result<ForkVersion> first = parse_hex<ForkVersion>(genesis);
    const Result<ForkVersion> exits = parse_hex<ForkVersion>(capella);
    if (!first || !exits) {
        std::fprintf(stderr, "a fork version must be 0x followed by 8 hexadecimal digits\n");
        return 2;
    }
    options.genesis_version = first.value();
    options.capella_version = exits.value();
    return holdfast::testing::run(options, where, keystores);
}
