#include "instance/config/options.hpp"

namespace holdfast::instance {

namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

constexpr OptionSet::Range kCounts{1, 100};

void add_health(OptionSet& options, Settings& settings) {
    healthcheck::FailoverTimes& times = settings.times;
    options.duration({.name = "sample-interval", .help = "interval between samples of this instance's health checks"},
                     times.sample_interval, milliseconds{10}, seconds{10});
    options.number({.name = "fall", .value = "N", .help = "consecutive failed samples after which a health check fails"},
                   settings.fall, kCounts);
    options.number({.name = "rise", .value = "N", .help = "consecutive successful samples after which a health check recovers"},
                   settings.rise, kCounts);
}

void add_looks(OptionSet& options, healthcheck::FailoverTimes& times) {
    options.duration({.name = "look-interval",
                      .help = "interval between heartbeat queries to the protectors while a failover decision is pending"},
                     times.look_interval, milliseconds{50}, minutes{1});
    options.duration({.name = "look-timeout", .help = "timeout of a heartbeat query to the protectors"}, times.look_timeout,
                     milliseconds{10}, minutes{1});
    options.duration({.name = "witness-age", .help = "maximum heartbeat age at which an instance is considered alive"},
                     times.witness_age, milliseconds{50}, minutes{5});
    options.duration({.name = "vacancy", .help = "time without heartbeats after which an instance is considered down"},
                     times.vacancy, milliseconds{50}, minutes{10});
    options.duration({.name = "patience", .help = "time that the other instance may stay on duty while it is unhealthy"},
                     times.patience, milliseconds{50}, minutes{10});
}

void add_handovers(OptionSet& options, healthcheck::FailoverTimes& times) {
    options.duration(
        {.name = "handover-timeout", .help = "time that a drained instance waits for the other instance to take over"},
        times.handover_timeout, milliseconds{100}, minutes{10});
    options.duration({.name = "stop-timeout", .help = "time that a shutdown waits for the handover to complete"},
                     times.stop_timeout, milliseconds{100}, hours{1});
    options.duration({.name = "acquire-timeout", .help = "timeout of one attempt to go on duty"}, times.acquire_timeout,
                     milliseconds{100}, minutes{10});
}

void add_polls(OptionSet& options, Settings& settings) {
    healthcheck::FailoverTimes& times = settings.times;
    options.duration({.name = "poll-interval", .help = "interval between the secondary's health polls of the primary"},
                     times.poll_interval, milliseconds{50}, minutes{1});
    options.duration({.name = "poll-timeout", .help = "timeout of one health poll of the primary"}, times.poll_timeout,
                     milliseconds{10}, minutes{1});
    options.number({.name = "polls-to-suspect",
                    .value = "N",
                    .help = "consecutive failed polls after which the secondary suspects the primary"},
                   settings.polls_to_suspect, kCounts);
    options.duration({.name = "start-grace",
                      .help = "time that a newly started secondary waits for a primary that it has not yet seen on duty"},
                     times.start_grace, Duration{}, hours{1});
    options.duration({.name = "failback-after", .help = "time that the primary must stay ready before an automatic failback"},
                     times.failback_after, Duration{}, hours{24});
    options.duration({.name = "failback-after-max",
                      .help = "upper limit for --failback-after, which doubles with each takeover; if given, it also limits "
                              "the wait of one day after the primary has lost duties"},
                     times.failback_after_max, Duration{}, hours{24 * 7});
}

}  // namespace

void add_times(OptionSet& options, Settings& settings) {
    add_health(options, settings);
    add_polls(options, settings);
    add_looks(options, settings.times);
    add_handovers(options, settings.times);
}

}  // namespace holdfast::instance
