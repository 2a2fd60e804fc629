#include "tests/world/installation/spare_client.hpp"

#include "tests/world/installation/key_procedures.hpp"

namespace holdfast::world {

SpareClient::SpareClient(World& world, Installation& installation) : world_{world}, installation_{installation} {
    if (!world.scenario.has_spare_client()) return;
    for (std::size_t protector = 0; protector < kProtectorsMax; ++protector) {
        world.network().tap_servers([this, protector](Process& server, net::HttpHandler handler) -> net::HttpHandler {
            if (&server.machine() != &protector_machine(world_, protector)) return handler;
            return [this, protector, handler = std::move(handler)](net::ServerRequest request) {
                if (!import_ || request.path != "/v1/interchange" || request.message.method != "POST")
                    return handler(std::move(request));
                return receive_import(protector, *import_, std::move(request), handler);
            };
        });
    }
}

Task<void> SpareClient::perform(const Action& action) {
    if (action.kind == ActionKind::kImportSpare)
        co_return co_await import_data(static_cast<SpareImportMethod>(action.amount), action.target);
    const bool starts = action.kind == ActionKind::kStartSpare;
    if (starts) {
        keys_ |= installation_.plan.installed() & (action.keys == 0 ? ~KeySet{} : KeySet{action.keys});
        installation_.records_complete = false;
    }
    for (const std::uint64_t key : keys_in(keys_)) world_.chain().set_other_client(key, starts);
}

Task<void> SpareClient::import_data(SpareImportMethod method, std::size_t target) {
    if (keys_.none()) co_return;
    const std::string data = interchange(world_, keys_, world_.now(), true);
    const std::string file = installation_.new_path();
    put_file(file, data);
    import_ = Import{world_.now(), method == SpareImportMethod::kOneProtector ? std::optional{target} : std::nullopt};
    if (method == SpareImportMethod::kKeysAdd) {
        co_await run_keys_add(installation_, target, keys_, data);
    } else if (method == SpareImportMethod::kProtectionImport) {
        co_await installation_.protection("import " + file);
    } else {
        const std::string command = "protection import " + file + installation_.cluster_option();
        for (const std::size_t before = world_.recording.spare_imports.size();;) {
            co_await installation_.shell.run(operator_machine(world_), command);
            if (world_.recording.spare_imports.size() > before) break;
            co_await installation_.shell.wait(kSlotTime);
        }
    }
    import_.reset();
}

Task<net::Reply> SpareClient::receive_import(std::size_t protector, Import import, net::ServerRequest request,
                                             const net::HttpHandler& handler) {
    if (import.only_protector.value_or(protector) != protector) co_return net::make_error(503, "the request was lost");
    net::Reply reply = co_await handler(std::move(request));
    const auto* response = std::get_if<net::HttpResponse>(&reply);
    if (response != nullptr && response->ok())
        world_.recording.spare_imports.push_back({world_.now(), import.exported, protector});
    co_return reply;
}

}  // namespace holdfast::world
