#include "tests/world/endurance.hpp"

#include <algorithm>
#include <array>
#include <iomanip>
#include <map>
#include <sstream>

#include "tests/world/installation/layout.hpp"
#include "tests/world/judge/facts.hpp"
#include "tests/world/run.hpp"

namespace holdfast::world {

namespace {

constexpr std::uint64_t kSlotsPerHour = 300;
constexpr std::size_t kPeriods = 7;
// The last period's peak may exceed that of the first three by this share.
constexpr double kGrowthMax = 0.05;

// One short fault every hour. None of them ends a process, which would hide a leak.
Scenario endurance_scenario(std::uint64_t hours) {
    using enum FaultKind;
    Scenario scenario;
    scenario.epochs = hours * kSlotsPerHour / kSlotsPerEpoch;
    scenario.protectors = 2;
    scenario.builder = scenario.sync_committee = scenario.earnings = 1;
    const std::array<Fault, 8> faults{{{kNodeDown, 1},
                                       {kCutPair, 1},
                                       {kReorg, 0, {}, {}, 2},
                                       {kFreeze, 1},
                                       {kDiskHang, 1},
                                       {kEmptySlots, 0},
                                       {kStuck, 1},
                                       {kIsolate, 2}}};
    for (std::uint64_t hour = 0; hour < hours; ++hour) {
        Fault& fault = scenario.faults.emplace_back(faults.at(hour % faults.size()));
        fault.start = start_of(kFirstSlot + hour * kSlotsPerHour + 10) + kSlotTime / 7;
        fault.length = fault.kind == kReorg ? kSlotTime : 5 * kSlotTime;
    }
    return scenario;
}

class ResourceMeter {
public:
    explicit ResourceMeter(World& world) : world_{world} {
        world.network().tap_servers([this](Process& process, net::HttpHandler handler) {
            if (process.name() == process.machine().name && process.name() != "beacon" && process.name() != "operator")
                programs_[process.name()] = &process;
            return handler;
        });
        world.scheduler().at(start_of(kFirstSlot) + kSlotTime * 11 / 12, [this] { sample(); });
    }

    // The peak of each period.
    std::map<std::string, std::array<std::uint64_t, kPeriods>> peaks;

private:
    World& world_;
    std::map<std::string, const Process*> programs_;

    void sample() {
        const std::uint64_t slots = world_.scenario.end_slot() + kTrailingSlots - kFirstSlot;
        const std::size_t period = (slot_at(world_.now()) - kFirstSlot) * kPeriods / slots;
        for (const auto& [name, process] : programs_) {
            const auto note = [&, &program = name](const char* what, std::uint64_t amount) {
                std::uint64_t& peak = peaks[program + ": " + what].at(period);
                peak = std::max(peak, amount);
            };
            std::uint64_t files = 0;
            std::uint64_t bytes = 0;
            for (const auto& entry : std::filesystem::recursive_directory_iterator{directory_of(world_, process->machine())}) {
                ++files;
                bytes += entry.is_regular_file() ? entry.file_size() : 0;
            }
            if (!process->alive()) world_.recording.errors.push_back(name + " has exited");
            note("memory, KiB", process->heap_bytes / 1024);
            note("files", files);
            note("size of the files, KiB", bytes / 1024);
            note("connections", world_.network().open_connections(*process));
        }
        world_.scheduler().at(world_.now() + 3 * kSlotTime, [this] { sample(); });
    }
};

// The judges of reports and failover take quadratic time, and are left out.
std::string report(const Scenario& scenario, const Recording& recording, const ResourceMeter& meter) {
    std::ostringstream out;
    for (const auto& [what, peaks] : meter.peaks) {
        out << std::left << std::setw(36) << what << std::right;
        for (const std::uint64_t peak : peaks) out << std::setw(8) << peak;
        const auto early = static_cast<double>(std::max({peaks[0], peaks[1], peaks[2]}));
        out << (static_cast<double>(peaks.back()) > early * (1 + kGrowthMax) + 1 ? "  FAILED: grows\n" : "\n");
    }
    const Facts facts{scenario, recording};
    std::map<std::string, std::uint64_t> counts;
    const std::string error = recording.errors.empty() ? "" : recording.errors.front();
    for (const std::string& violation :
         {error, judge_safety(facts), judge_payments(facts), judge_availability(facts, counts)}) {
        if (!violation.empty()) out << "FAILED: " << violation << '\n';
    }
    for (const auto& [name, count] : counts) out << std::setw(10) << count << ' ' << name << '\n';
    return out.str();
}

}  // namespace

bool run_endurance(std::uint64_t hours, std::ostream& out) {
    constexpr std::uint64_t kCpuSecondsPerHour = 300;
    const Scenario scenario = endurance_scenario(hours);
    const ResourceMeter* meter = nullptr;
    const RunOptions options{false, kCpuSecondsPerHour * hours,
                             [&meter](World& world) { meter = &world.add<ResourceMeter>(); }};
    const std::string text = run_scenario(
        scenario, [&](const Recording& recording) { return report(scenario, recording, *meter); }, options);
    out << "Peaks in each seventh of " << hours << " hours:\n" << text << '\n';
    return !text.contains("FAILED") && !text.starts_with("crash");
}

}  // namespace holdfast::world
