#include "tests/simulation/pair/scenes.hpp"

#include <algorithm>
#include <array>

namespace holdfast::simulation::pair {

using healthcheck::Command;

namespace {

constexpr Time kWarmUp = 20 * kSecond;
constexpr Time kMinute = 60 * kSecond;
// From a death that is refused at once, of a primary that nobody calls well any more, to the secondary's generation: one poll,
// one look, one acquisition.
constexpr Time kRefusedToDuty = 750 * kMillisecond;
// The simulated network takes up to 20 ms one way.
constexpr Time kKilledToDuty = 300 * kMillisecond;
constexpr Time kSilentToDuty = 1400 * kMillisecond;
// A drain that takes a poll's interval is seen by the secondary. Then: one close poll, one acquisition.
constexpr Time kSeenDraining = 600 * kMillisecond;
constexpr Time kDrainedToDuty = 300 * kMillisecond;

void begin(World& world) {
    world.begin();
    world.run_for(kWarmUp);
    world.run_to_slot(world.ground().base.random_time(world.ground().setup.base.slot));
}

std::uint64_t moves(World& world) { return world.ground().watch.counts.generations; }

void expect(World& world, bool holds, const std::string& what) {
    if (!holds && !world.failed()) world.ground().fail(what);
}

void expect_on_duty(World& world, std::size_t number) {
    const std::vector<std::size_t> who = world.ground().watch.on_duty();
    expect(world, who.size() == 1 && who[0] == number,
           "scene: the " + party_name(number) + " should be on duty; " + party_name(kPrimary) + ": " +
               world.party(kPrimary).says() + "; " + party_name(kSecondary) + ": " + world.party(kSecondary).says());
}

void expect_no_move(World& world, std::uint64_t before) { expect(world, moves(world) == before, "scene: duty has moved"); }

void cut_pair(World& world, bool is_cut) {
    Ground& ground = world.ground();
    ground.base.network.cut(ground.endpoint(kPrimary), ground.endpoint(kSecondary), is_cut);
}

// A primary without nodes is relieved.
void nodes_gone(World& world) {
    begin(world);
    world.truth(kPrimary).nodes_fit = 0;
    world.run_for(kMinute);
    expect_on_duty(world, kSecondary);
}

// Only the link between the two is broken.
void pair_link_cut(World& world) {
    begin(world);
    const std::uint64_t before = moves(world);
    cut_pair(world, true);
    world.run_for(kMinute);
    expect_no_move(world, before);
    cut_pair(world, false);
    world.run_for(kMinute);
    expect_on_duty(world, kPrimary);
}

// Every second sample is bad: that is no failure.
void blips(World& world) {
    begin(world);
    const std::uint64_t before = moves(world);
    const Time sample = time_of(world.ground().setup.times.sample_interval);
    world.alternate([&world](bool good) { world.truth(kPrimary).nodes_fit = good ? 3 : 1; }, sample, sample,
                    world.ground().now() + kMinute);
    world.run_for(kMinute);
    expect_no_move(world, before);
}

// Three of four samples are bad: that is one.
void mostly_bad(World& world) {
    begin(world);
    const Time sample = time_of(world.ground().setup.times.sample_interval);
    world.alternate(world.nodes_of(kPrimary), 3 * sample, sample, world.ground().now() + kMinute);
    world.run_for(kMinute);
    expect_on_duty(world, kSecondary);
}

// It starts with such a clock, so that it knows no better. One that is a slot behind shows by itself in a part of each slot
// only: that is no health that comes and goes.
void clock_wrong_from_the_start(World& world) {
    begin(world);
    world.kill(kPrimary, 5 * kSecond);
    world.truth(kPrimary).clock_ahead = -world.ground().setup.base.slot - 300 * kMillisecond;
    for (int minutes = 0; minutes < 10; ++minutes) {
        world.run_for(kMinute);
        expect_on_duty(world, kSecondary);
        expect(world, world.party(kPrimary).ready(), "scene: it would not even replace a dead secondary");
    }
}

void expect_nothing_missed(World& world, Slot from) {
    Ground& ground = world.ground();
    for (Slot slot = from; slot + 1 < ground.slot_at(ground.now()); slot = slot + 1)
        expect(world, ground.watch.missing(slot, ground.start_of(slot + 1)) == 0,
               "scene: slot " + to_string(slot) + " was missed");
}

// For a moment or for good, by hours or days: duties go on where they are.
void clock_jumps(World& world) {
    begin(world);
    world.run_slots(5);
    const std::uint64_t before = moves(world);
    const Slot from = world.ground().slot_at(world.ground().now()) + 1;
    constexpr Time kHour = 60 * kMinute;
    for (const Time ahead : {kHour, Time{0}, -kHour, Time{0}, 72 * kHour}) {
        world.truth(kPrimary).clock_ahead = ahead;
        world.run_for(600 * kMillisecond + world.ground().base.random_time(kMinute));
    }
    expect_no_move(world, before);
    expect_nothing_missed(world, from);
}

// Once wrong, at any time before: the one that stands by takes over all the same.
void clock_jumped_before(World& world) {
    begin(world);
    world.run_slots(5);
    const Slot from = world.ground().slot_at(world.ground().now()) + 1;
    world.truth(kSecondary).clock_ahead = 60 * kMinute;
    world.run_for(600 * kMillisecond);
    world.truth(kSecondary).clock_ahead = 0;
    world.run_for(kMinute);
    world.ground().setup.dead_hosts_refuse = true;
    world.kill(kPrimary, kMinute);
    world.run_for(30 * kSecond);
    expect_on_duty(world, kSecondary);
    expect_nothing_missed(world, from);
}

// It falls ill and dies: one refused connection is enough then.
void ill_then_dead(World& world) {
    world.ground().setup.dead_hosts_refuse = true;
    begin(world);
    world.truth(kPrimary).nodes_fit = 0;
    while (world.party(kPrimary).well() && !world.failed()) world.run_for(10 * kMillisecond);
    world.run_for(50 * kMillisecond);
    const std::uint64_t before = moves(world);
    world.kill(kPrimary, kMinute);
    world.run_for(kRefusedToDuty);
    expect(world, moves(world) == before + 1, "scene: a death that is refused at once was not noticed at once");
}

// A death closes connections, and is noticed at once.
void killed(World& world) {
    world.ground().setup.dead_hosts_refuse = true;
    begin(world);
    const std::uint64_t before = moves(world);
    world.kill(kPrimary, kMinute);
    world.run_for(kKilledToDuty);
    expect(world, moves(world) == before + 1, "scene: a death was not noticed at once");
}

// Silence is noticed when a quorum has heard nothing for a second.
void silent(World& world) {
    begin(world);
    const std::uint64_t before = moves(world);
    world.freeze(kPrimary, kMinute);
    world.run_for(kSilentToDuty);
    expect(world, moves(world) == before + 1, "scene: silence was not noticed in time");
}

// Connections that are reset at random are no death.
void resets(World& world) {
    begin(world);
    const std::uint64_t before = moves(world);
    world.reset_connections(world.ground().now() + 5 * kMinute);
    world.run_for(5 * kMinute);
    expect_no_move(world, before);
}

// Nor are links that lose some packets.
void lossy(World& world) {
    begin(world);
    const std::uint64_t before = moves(world);
    Network::Weather weather;
    weather.lost_percent = 5;
    weather.resend_after = 200 * kMillisecond;
    world.ground().base.network.set_weather(weather);
    world.run_for(20 * kMinute);
    world.ground().base.network.set_weather({});
    expect_no_move(world, before);
}

// A zombie: it comes back fenced, and becomes standby by itself.
void frozen(World& world) {
    begin(world);
    const Time how_long = 5 * kSecond + world.ground().base.random_time(55 * kSecond);
    world.freeze(kPrimary, how_long);
    world.run_for(how_long + 10 * kSecond);
    expect_on_duty(world, kSecondary);
    expect(world, world.party(kPrimary).ready(), "scene: the zombie is not ready: " + world.party(kPrimary).says());
}

// A primary that drains is polled closely, and relieved at the first poll that finds it drained.
void relieved(World& world) {
    begin(world);
    world.run_to_slot(50 * kMillisecond);  // its duties come first
    const Time before = world.ground().now();
    world.party(kPrimary).command(Command::kFailover);
    while (!world.party(kPrimary).drained() && !world.failed()) world.run_for(10 * kMillisecond);
    const bool seen_draining = world.ground().now() - before > kSeenDraining;
    world.run_for(5 * kSecond);
    expect_on_duty(world, kSecondary);
    const Time gap = world.ground().watch.last_gap();
    expect(world, !seen_draining || gap <= kDrainedToDuty,
           "scene: a drained primary was relieved after " + std::to_string(gap / kMillisecond) + " ms");
}

// The operator has moved duty: it stays where it is.
void held(World& world) {
    begin(world);
    world.party(kPrimary).command(Command::kFailover);
    world.run_for(kMinute);
    expect_on_duty(world, kSecondary);
    const std::uint64_t before = moves(world);
    world.run_for(20 * kMinute);
    expect_no_move(world, before);
    world.party(kPrimary).command(Command::kFailback);
    world.run_for(kMinute);
    expect_on_duty(world, kPrimary);
}

// Also when the primary was restarted, and has forgotten it.
void held_for_good(World& world) {
    begin(world);
    world.party(kPrimary).command(Command::kFailover);
    world.run_for(kMinute);
    world.kill(kPrimary, 10 * kSecond);
    world.party(kPrimary).lose_orders();
    world.run_for(20 * kMinute);
    expect_on_duty(world, kSecondary);
    world.party(kPrimary).command(Command::kFailback);
    world.run_for(kMinute);
    expect_on_duty(world, kPrimary);
}

// A failback as the policy says, and not earlier.
void failback(World& world) {
    begin(world);
    world.kill(kPrimary, 5 * kSecond);
    world.run_for(4 * kMinute);
    expect_on_duty(world, kSecondary);
    world.run_for(3 * kMinute);
    expect_on_duty(world, kPrimary);
}

// A primary that comes back without its nodes gets nothing.
void back_but_ill(World& world) {
    begin(world);
    world.kill(kPrimary, 5 * kSecond);
    world.truth(kPrimary).nodes_fit = 0;
    world.run_for(10 * kMinute);
    expect_on_duty(world, kSecondary);
}

// The one that is to take duty dies at the wrong moment.
void unanswered_handover(World& world) {
    begin(world);
    world.party(kPrimary).command(Command::kFailover);
    while (!world.party(kPrimary).drained() && !world.failed()) world.run_for(10 * kMillisecond);
    world.kill(kSecondary, 10 * kMinute);
    world.run_for(2 * kMinute);
    expect_on_duty(world, kPrimary);
}

void paused(World& world) {
    begin(world);
    world.party(kSecondary).command(Command::kPause);
    world.run_for(kSecond);
    const std::uint64_t before = moves(world);
    world.kill(kPrimary, 10 * kMinute);
    world.run_for(kMinute);
    expect_no_move(world, before);
    world.party(kSecondary).command(Command::kResume);
    world.run_for(kMinute);
    expect_on_duty(world, kSecondary);
}

// A pause holds over every restart, as long as one of the two remembers it.
void paused_for_good(World& world) {
    begin(world);
    world.party(kSecondary).command(Command::kPause);
    world.run_for(kSecond);
    for (const std::size_t number : {kPrimary, kSecondary, kPrimary, kSecondary}) {
        world.kill(number, 2 * kSecond);
        world.party(number).lose_orders();
        world.run_for(30 * kSecond);
        expect(world, world.party(number).paused(), "scene: the " + party_name(number) + " has forgotten the pause");
    }
    const std::uint64_t before = moves(world);
    world.kill(kPrimary, 10 * kMinute);
    world.run_for(kMinute);
    expect_no_move(world, before);
    world.party(kSecondary).command(Command::kResume);
    world.run_for(kMinute);
    expect_on_duty(world, kSecondary);
}

// A primary that comes back sees that somebody is on duty.
void restarted(World& world) {
    begin(world);
    world.kill(kPrimary, 10 * kSecond);
    world.run_for(kMinute);
    expect_on_duty(world, kSecondary);
}

// The one on duty fails while the primary is on standby.
void secondary_fails(World& world) {
    begin(world);
    world.party(kPrimary).command(Command::kFailover);
    world.run_for(kMinute);
    expect_on_duty(world, kSecondary);
    world.truth(kSecondary).nodes_fit = 0;
    world.run_for(kMinute);
    expect_on_duty(world, kPrimary);
    world.truth(kSecondary).nodes_fit = world.ground().setup.nodes;
}

// Nobody could take it: so it isn't given away.
void nobody_ready(World& world) {
    begin(world);
    world.truth(kSecondary).nodes_fit = 0;
    world.run_for(10 * kSecond);
    const std::uint64_t before = moves(world);
    world.party(kPrimary).command(Command::kFailover);
    world.run_for(10 * kSecond);
    expect_no_move(world, before);
    expect_on_duty(world, kPrimary);
}

// Force takes it at once, whoever has it; and there is no automatic failback.
void forced(World& world) {
    begin(world);
    world.party(kSecondary).command(Command::kForceFailover);
    world.run_for(2 * kSecond);
    expect_on_duty(world, kSecondary);
    world.run_for(20 * kMinute);
    expect_on_duty(world, kSecondary);
    world.party(kPrimary).command(Command::kForceFailback);
    world.run_for(2 * kSecond);
    expect_on_duty(world, kPrimary);
}

// Other fee recipients are a reason to complain, and none to let everything die.
void differs(World& world) {
    world.ground().setup.fees_differ = true;
    begin(world);
    expect(world, world.party(kSecondary).ready(), "scene: the difference keeps it from being ready");
    world.run_for(10 * kSecond);
    expect_on_duty(world, kPrimary);
    world.kill(kPrimary, kMinute);
    world.run_for(10 * kSecond);
    expect_on_duty(world, kSecondary);
}

// An acquisition that got a part of the protectors leaves the one on duty without a quorum.
void half_acquired(World& world) {
    Ground& ground = world.ground();
    if (ground.setup.base.quorum == ground.setup.base.members || ground.setup.base.members < 3) return;
    begin(world);
    const std::size_t down = ground.setup.base.members - ground.setup.base.quorum;
    ground.protectors[0].acquire(9, party_name(kSecondary), wall_of(ground.now()), {}, [](const ReplyPtr&) {});
    for (std::size_t i = 0; i < down; ++i) ground.protectors[1 + i].crash();
    world.run_for(2 * kMinute);
    expect(world,
           ground.watch.on_duty().size() == 1 && ground.watch.missing(ground.slot_at(ground.now()) - 1, ground.now()) == 0,
           "scene: nobody gets a quorum");
}

// Supply of all that both need ends, and comes back.
void both_out(World& world) {
    begin(world);
    const std::uint64_t before = moves(world);
    world.truth(kPrimary).nodes_fit = world.truth(kSecondary).nodes_fit = 0;
    world.run_for(2 * kMinute);
    expect_no_move(world, before);
    for (const std::size_t number : {kPrimary, kSecondary}) {
        const std::string says = world.party(number).says();
        expect(world, says.find("0 of 3 fit") != std::string::npos, "scene: it doesn't say why: " + says);
        world.truth(number).nodes_fit = world.ground().setup.nodes;
    }
    world.run_slots(1);
    expect_on_duty(world, kPrimary);
    expect_no_move(world, before);
}

constexpr std::array kScenes{
    Scene{"nodes gone", nodes_gone},
    Scene{"pair link cut", pair_link_cut},
    Scene{"blips", blips},
    Scene{"mostly bad", mostly_bad},
    Scene{"clock wrong from the start", clock_wrong_from_the_start},
    Scene{"clock jumps", clock_jumps},
    Scene{"clock jumped before", clock_jumped_before},
    Scene{"ill, then dead", ill_then_dead},
    Scene{"killed", killed},
    Scene{"silent", silent},
    Scene{"resets", resets},
    Scene{"lossy", lossy},
    Scene{"frozen", frozen},
    Scene{"relieved", relieved},
    Scene{"held", held},
    Scene{"held for good", held_for_good},
    Scene{"failback", failback},
    Scene{"back, but ill", back_but_ill},
    Scene{"unanswered handover", unanswered_handover},
    Scene{"paused", paused},
    Scene{"paused for good", paused_for_good},
    Scene{"restarted", restarted},
    Scene{"secondary fails", secondary_fails},
    Scene{"nobody ready", nobody_ready},
    Scene{"forced", forced},
    Scene{"differs", differs},
    Scene{"half acquired", half_acquired},
    Scene{"both out", both_out},
};

}  // namespace

std::span<const Scene> scenes() { return kScenes; }

const Scene& scene(std::string_view name) {
    const auto found = std::ranges::find_if(kScenes, [&](const Scene& one) { return one.name == name; });
    return found == kScenes.end() ? kScenes.front() : *found;
}

Outcome play(const Scene& scene, std::uint64_t seed, std::size_t trace_lines) {
    PairSetup setup = make_pair_setup(seed, scene.story);
    setup.fees_differ = false;
    World world{setup, trace_lines};
    scene.play(world);
    world.heal();
    world.check_one_on_duty();
    return world.end();
}

}  // namespace holdfast::simulation::pair
