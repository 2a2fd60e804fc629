// holdfast-sim: a simulated beacon chain. simulator/README.md.
#include <algorithm>
#include <string>
#include <thread>
#include <vector>

#include "shared/base/event_loop.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "simulator/admin.hpp"
#include "simulator/keystore_files.hpp"
#include "simulator/options.hpp"

namespace holdfast::sim {
namespace {

void derive_all(SignatureChecker& keys) {
    const std::size_t threads = std::max(1U, std::thread::hardware_concurrency());
    const std::size_t share = keys.size() / threads + 1;
    std::vector<std::jthread> workers;
    for (std::size_t first = 0; first < keys.size(); first += share) {
        workers.emplace_back([&keys, first, end = std::min(first + share, keys.size())] { keys.derive(first, end); });
    }
}

Result<void> write_all_keystores(const Options& options, const SignatureChecker& keys, Random& random) {
    HOLDFAST_TRY(write_keystores(options.keystores, options.keys, keys, random));
    const IndexRange undeposited{options.simulation.config.keyed().end(), options.undeposited_keys};
    SignatureChecker more{undeposited.count, undeposited.first};
    derive_all(more);
    return write_keystores(options.keystores, undeposited, more, random);
}

std::string start_line(const Options& options, Simulation& simulation, const Admin& admin, Clock& clock) {
    const ChainConfig& config = simulation.options().config;
    Json::Value line;
    for (std::size_t number = 0; number < simulation.size(); ++number) line["nodes"].append(simulation.node(number).url());
    line["admin"] = admin.url();
    line["genesis_time"] = Json::Int64{simulation.time().genesis_seconds()};
    line["genesis_validators_root"] = to_hex(genesis_validators_root_of(config));
    line["slot_ms"] = Json::UInt64{config.slot_ms};
    line["slots_per_epoch"] = Json::UInt64{config.slots_per_epoch};
    line["validators"] = Json::UInt64{config.validators};
    line["fork"] = fork_at(config, config.epoch_of(config.start_slot)).name;
    line["start_slot"] = Json::UInt64{config.start_slot.value};
    line["first_index"] = Json::UInt64{config.first_index};
    if (options.incident) line["incident"] = to_json(*options.incident, config);
    line["seconds_to_genesis"] = to_ms(simulation.time().genesis() - clock.now()) / 1000;
    return one_line(line);
}

// One line for people at the end of each epoch, two slots into the next one.
Task<void> tell_epochs(Simulation& simulation, Clock& clock) {
    const ChainConfig& config = simulation.options().config;
    for (Epoch epoch = config.epoch_of(config.start_slot);; ++epoch) {
        co_await sleep_until(clock, simulation.time().start_of(config.last_slot(epoch) + kInclusionSlots + 1));
        const Json::Value score = simulation.score(true);
        for (const Json::Value& entry : score["epochs"]) {
            if (entry["epoch"].asUInt64() != epoch.value) continue;
            print_error_format(
                "epoch %s: %u duties, %u included, %u correct targets, %u correct heads; %u slashable pairs; "
                "justified %s, finalised %s\n",
                to_string(epoch).c_str(), entry["duties"].asUInt(), entry["included"].asUInt(), entry["right_target"].asUInt(),
                entry["right_head"].asUInt(), score["slashable_pairs"].asUInt(),
                to_string(simulation.head().state.finality.current_justified.epoch).c_str(),
                to_string(simulation.head().state.finality.finalized.epoch).c_str());
        }
    }
}

Task<void> run_to_end(Simulation& simulation, bool& ended) {
    co_await simulation.run();
    ended = true;
}

Task<void> wait_for_signal(StopSignal& signal, bool& ended) {
    co_await signal.wait();
    ended = true;
}

// Ends every task while what it uses is still there.
void close_all(EventLoop& loop, TaskGroup& tasks, Simulation& simulation, Admin& admin) {
    tasks.cancel();
    tasks.spawn("close the admin interface", admin.close());
    tasks.spawn("close the nodes", simulation.close());
    loop.finish(tasks);
}

int fail(const Error& error) {
    print_error_format("holdfast-sim: %s\n", error.message.c_str());
    return 1;
}

int run(const Options& options) {
    EventLoop loop;
    Clock& clock{loop.clock()};
    SystemRandom random;
    WorkerPool pool{2};  // one verifies what was gathered, the other what somebody waits for
    SignatureChecker keys{options.simulation.config.validators, options.simulation.config.first_index};
    derive_all(keys);
    if (!options.keystores.empty()) {
        const auto written = write_all_keystores(options, keys, random);
        if (!written) return fail(written.error());
    }
    Simulation simulation{loop.executor(), clock, random, pool, keys, options.simulation};
    Admin admin{loop.executor(), clock, simulation, &keys};
    auto opened = simulation.open(options.base_port);
    if (opened) opened = admin.open(options.admin_port);
    TaskGroup tasks{loop.executor()};
    if (!opened) {
        close_all(loop, tasks, simulation, admin);
        return fail(opened.error());
    }
    print_line(start_line(options, simulation, admin, clock));

    StopSignal signal{loop.executor()};
    bool ended = false;
    tasks.spawn("signal", wait_for_signal(signal, ended));
    tasks.spawn("chain", run_to_end(simulation, ended));
    if (options.incident) tasks.spawn("incident", play_incident(*options.incident, simulation, clock));
    if (!options.json) tasks.spawn("epochs", tell_epochs(simulation, clock));
    loop.run_until([&ended] { return ended; });
    close_all(loop, tasks, simulation, admin);
    if (options.simulation.epochs != 0) print_line(one_line(simulation.score(true)));
    return 0;
}

}  // namespace
}  // namespace holdfast::sim

int main(int argc, char** argv) {
    const holdfast::sim::ParsedOptions parsed = holdfast::sim::parse_options(argc, argv);
    if (!parsed.options) return parsed.exit_code;
    return holdfast::sim::run(*parsed.options);
}
