// holdfast report

#include "cli/pair/instance_client.hpp"
#include "cli/pair/instance_commands.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

int run_report(const Words& words) {
    constexpr const char* kReport = "holdfast report";
    constexpr Duration kReportLimit = std::chrono::seconds{30};
    constexpr std::uint64_t kReportEpochsMax = 100'000;
    InstanceOptions options;
    std::uint64_t epochs = 225;
    bool csv = false;
    bool svg = false;
    bool validators = false;
    OptionSet set{kReport, "show the validators' consensus-layer income, as recorded by an instance with --earnings-days",
                  "Examples:\n  holdfast report\n  holdfast report --epochs 1575 --csv > week.csv\n"
                  "  holdfast report --validators --csv > validators.csv\n  holdfast report --svg > day.svg\n"
                  "\nExit codes: 0 done, 1 failed, 2 usage error.\n"};
    options.declare(set);
    set.number({.name = "epochs",
                .help = "number of epochs to report, up to the last complete one; 225 epochs are one day on mainnet"},
               epochs, {1, kReportEpochsMax});
    set.toggle({.name = "csv", .help = "print CSV, with one line per epoch", .in_file = false}, csv);
    set.toggle({.name = "svg", .help = "print a chart as SVG", .in_file = false}, svg);
    set.toggle({.name = "validators", .help = "list every validator; with --csv, one line per validator", .in_file = false},
               validators);
    set.check_with([&](Problems& problems) {
        if (csv && svg) problems.emplace_back("csv: give --csv or --svg, not both");
        if (validators && svg) problems.emplace_back("validators: cannot be combined with --svg");
    });
    std::vector<InstanceAddress> addresses;
    if (const auto code = read_instance_words(set, kReport, words, options, addresses)) return *code;
    InstanceClient client{addresses.front()};
    const std::string form = csv ? "csv" : svg ? "svg" : "text";
    const std::string query = "?form=" + form + "&epochs=" + std::to_string(epochs) + (validators ? "&by=validator" : "");
    const auto body = client.get("/earnings" + query, kReportLimit);
    if (!body && body.error().code == ErrorCode::kNotFound) {
        return fail(kReport, client.name() +
                                 " does not record earnings. Add `earnings-days = 400` to its configuration file, such as "
                                 "/etc/holdfast/primary.toml, or start it with --earnings-days 400; it also needs a data-dir. "
                                 "Recording begins when the instance restarts");
    }
    if (!body) return fail(kReport, body.error().message);
    print_json(body.value());
    return kExitDone;
}

}  // namespace holdfast::cli
