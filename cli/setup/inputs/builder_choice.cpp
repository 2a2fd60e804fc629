#include "cli/setup/inputs/builder_choice.hpp"

#include <algorithm>
#include <array>
#include <sstream>
#include <string_view>
#include <utility>

#include "cli/chains.hpp"
#include "shared/base/time_text.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/builder_settings.hpp"

namespace holdfast::cli {

namespace {

// From the schedule in geth 1.17.12. They only select setup's questions: an instance follows its beacon nodes.
constexpr std::array<std::pair<std::string_view, std::uint64_t>, 3> kGloasEpochs{
    {{"mainnet", 505'600}, {"hoodi", 143'616}, {"sepolia", 353'024}}};
// A later fork counts as not scheduled. That also keeps its time within range.
constexpr Duration kGloasHorizon = std::chrono::years{100};
constexpr const char* kDecideLater = "later";

std::vector<std::string> split_builder_urls(std::string answer) {
    std::ranges::replace(answer, ',', ' ');
    std::istringstream words{answer};
    std::vector<std::string> urls;
    for (std::string url; words >> url;) urls.push_back(url);
    return urls;
}

Result<void> check_builder_answer(const std::string& answer) {
    if (answer == kDecideLater) return success();
    HOLDFAST_TRY(signing::parse_builder_urls(split_builder_urls(answer)));
    return success();
}

}  // namespace

std::optional<WallTime> gloas_time(const protection::ChainIdentity& chain, std::optional<Epoch> of_node) {
    for (const auto& [name, epoch] : kGloasEpochs) {
        if (!of_node && name == chain_name_of(chain.genesis_validators_root)) of_node = Epoch{epoch};
    }
    const Duration length = static_cast<std::int64_t>(chain.slots_per_epoch) * chain.slot_duration;
    if (!of_node || std::cmp_greater(of_node->value, kGloasHorizon / length)) return std::nullopt;
    // Also before its genesis, a chain that starts in Gloas has no MEV-Boost.
    if (*of_node == Epoch{0}) return WallTime{};
    return chain.genesis_time + static_cast<std::int64_t>(of_node->value) * length;
}

Result<BuilderChoice> choose_builders(BuilderChoice given, std::optional<WallTime> gloas, WallTime now,
                                      const Prompter& prompter) {
    if (given.enabled || !prompter.possible()) return given;
    const bool has_forked = gloas && *gloas <= now;
    HOLDFAST_TRY(given.enabled, prompter.agree(has_forked ? "Use builders? Their blocks may pay more than your own"
                                                          : "Use MEV-Boost? Your beacon nodes must be connected to it",
                                               false));
    if (!given.enabled || !gloas) return given;
    const std::string question = "Builder URLs, separated by commas, or none for only the bids of the p2p network";
    const std::string notice =
        "MEV-Boost ends with the Gloas fork at " + clock_text(*gloas, now) + " UTC, and listed builders replace it.\n";
    HOLDFAST_TRY(const std::string answer, prompter.ask(has_forked ? question : notice + question,
                                                        has_forked ? "none" : kDecideLater, check_builder_answer));
    if (answer != kDecideLater) given.urls = split_builder_urls(answer);
    return given;
}

std::string describe_builders(const BuilderChoice& choice, const std::string& exceptions, std::optional<WallTime> gloas,
                              WallTime now) {
    const bool has_forked = gloas && *gloas <= now;
    const std::string name = has_forked ? "Builders" : "MEV-Boost";
    if (!choice.enabled) return name + ": off" + exceptions + "; --builder turns " + (has_forked ? "them" : "it") + " on\n";
    std::string state = name + ": on" + exceptions + "\n";
    if (!gloas && choice.urls.empty()) return state;
    std::string urls;
    for (const std::string& url : choice.urls) urls += (urls.empty() ? "" : ", ") + (url == "none" ? url : net::redact(url));
    return state + (has_forked ? "Builder URLs: " : "Builder URLs from the Gloas fork on: ") +
           (urls.empty() ? "not chosen; set them with `holdfast set --builder-urls`" : urls) + "\n";
}

}  // namespace holdfast::cli
