#include "tests/world/counts/surface_poller.hpp"

#include "tests/world/counts/readers.hpp"
#include "tests/world/installation/layout.hpp"
#include "tests/world/installation/shell.hpp"

namespace holdfast::world {

namespace {

constexpr Duration kSurfaceTimeout = std::chrono::seconds{1};
// The status text and the history are read less often, to keep the runs short.
constexpr std::uint64_t kHistoryEverySlots = 2;

class SurfacePoller {
public:
    SurfacePoller(World& world, std::vector<Reading>& readings) : world_{world}, shell_{world}, readings_{readings} {
        Process& process = shell_.process();
        process.call([&] { http_ = net::make_http_client(process.executor(), process.clock(), {}); });
        for (std::size_t instance = 0; instance < world.scenario.instances(); ++instance) shell_.spawn(poll(instance));
    }

private:
    World& world_;
    Shell shell_;
    std::vector<Reading>& readings_;
    std::unique_ptr<net::HttpClient> http_;

    // Empty unless the request succeeds.
    Task<std::string> get(std::size_t instance, std::string path) {
        net::HttpRequest request;
        request.url = instance_url(world_, instance) + path;
        const Result<net::HttpResponse> response =
            co_await http_->send(std::move(request), shell_.process().clock().steady() + kSurfaceTimeout);
        co_return response&& response.value().ok() ? response.value().body : std::string{};
    }

    Task<void> poll(std::size_t instance) {
        const Scenario& scenario = world_.scenario;
        for (std::uint64_t slot = scenario.first_slot(); slot <= scenario.end_slot(); ++slot) {
            co_await shell_.wait(start_of(slot) + kSlotTime * 13 / 16 - world_.now());
            const std::string status = co_await get(instance, "/status");
            if (status.empty()) continue;
            Reading reading{slot, instance};
            read_status_json(status, scenario.epoch_slots(), reading);
            const std::string metrics = co_await get(instance, "/metrics");
            if (!metrics.empty()) read_metrics(metrics, reading);
            const std::string page = co_await get(instance, "/");
            read_status_page(page, scenario.epoch_slots(), reading);
            if (slot % kHistoryEverySlots == 0) co_await read_history(reading);
            if (slot % kHistoryEverySlots == 0) co_await run_status_command(reading);
            readings_.insert(std::ranges::upper_bound(readings_, slot, {}, &Reading::slot), std::move(reading));
        }
    }

    // The validators take turns, and all are read in the last slot.
    Task<void> read_history(Reading& reading) {
        const Scenario& scenario = world_.scenario;
        const std::uint64_t turn = reading.slot / kHistoryEverySlots % scenario.active_keys();
        for (std::uint64_t key = 0; key < scenario.active_keys(); ++key) {
            if (key != turn && reading.slot != scenario.end_slot()) continue;
            const std::string path = "/validators/" + std::to_string(key);
            const std::string page = co_await get(reading.instance, path);
            read_validator_page(page, key, scenario.epoch_slots(), reading);
            const std::string json = co_await get(reading.instance, path + "?form=json");
            read_validator_json(json, key, scenario.epoch_slots(), reading);
        }
        const std::string by_epoch = co_await get(reading.instance, "/earnings?form=csv");
        read_earnings_csv(by_epoch, scenario.epoch_slots(), reading);
        const std::string by_validator = co_await get(reading.instance, "/earnings?form=csv&by=validator&epochs=2");
        read_earnings_csv(by_validator, scenario.epoch_slots(), reading);
        const std::string report = co_await get(reading.instance, "/earnings?form=json&epochs=2");
        read_earnings_json(report, scenario.epoch_slots(), reading);
    }

    Task<void> run_status_command(Reading& reading) {
        Machine& machine = world_.instance_machine(reading.instance);
        std::string command = "status --socket " + (directory_of(world_, machine) / "control.sock").string();
        const Shell::Output output = co_await shell_.run(machine, std::move(command));
        read_status_text(output.text, reading);
    }
};

}  // namespace

void add_surface_poller(World& world, std::vector<Reading>& readings) { world.add<SurfacePoller>(readings); }

}  // namespace holdfast::world
