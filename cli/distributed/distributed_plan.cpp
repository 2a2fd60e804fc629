// `holdfast distributed plan`.
#include <algorithm>
#include <filesystem>

#include "cli/ask.hpp"
#include "cli/distributed/cluster_terms.hpp"
#include "cli/distributed/distributed_commands.hpp"
#include "cli/distributed/partial_signing.hpp"
#include "cli/shell_word.hpp"
#include "distributed/dkg/added_validators.hpp"
#include "distributed/dkg/ceremony.hpp"
#include "distributed/lock/enr.hpp"
#include "shared/base/file.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace {

namespace fs = std::filesystem;
using distributed::CeremonyPlan;

constexpr const char* kPlanProgram = "holdfast distributed plan";

struct PlanOptions {
    std::uint64_t validators{0};
    ClusterTerms terms;
    std::string old_lock;
    std::string to;
};

Result<std::vector<distributed::Participant>> read_identities(const Words& files) {
    std::vector<distributed::Participant> all;
    for (const std::string& file : files) {
        HOLDFAST_TRY(const std::string text, read_text_file(file, distributed::kPlanBytesMax));
        HOLDFAST_TRY(const auto nodes, distributed::parse_identities(text, file));
        for (const distributed::Participant& node : nodes) {
            all.push_back(node);
            all.back().link.index = all.size() - 1;
        }
    }
    return all;
}

// The old lock decides these settings, so the options would have no effect.
void refuse_fixed_terms(const PlanOptions& options, const Words& words, Problems& problems) {
    const ClusterTerms& terms = options.terms;
    const auto refuse = [&problems](bool given, const std::string& option, const std::string& advice) {
        if (given) problems.push_back(option + ": not allowed with --old-lock, which keeps the old lock's value" + advice);
    };
    const bool compounding_flag = std::ranges::find(words, "--compounding=false") != words.end();
    const bool adds = options.validators > 0;
    refuse(!terms.chain.empty(), "chain", "");
    refuse(!terms.fork_version.empty(), "fork-version", "");
    refuse(terms.compounding || compounding_flag, "compounding",
           adds ? "; `holdfast distributed deposit sign --compounding` signs such deposits afterwards" : "");
    if (adds) return refuse(terms.threshold != 0, "threshold", "; only a resharing changes it");
    const std::string how_to_change = "; docs/integrate/distributed-operations.md explains how to change it";
    refuse(!terms.fee_recipient.empty(), "fee-recipient", how_to_change);
    refuse(terms.gas_limit != 0, "gas-limit", how_to_change);
    refuse(!terms.withdrawal.empty(), "withdrawal", "");
    refuse(!terms.deposit_amounts.empty(), "deposit-amounts", "");
}

// Nodes keep their index when validators are added. Identities that are not in the lock go last.
void sort_as_in_lock(std::vector<distributed::Participant>& nodes, const distributed::ClusterLock& lock) {
    const auto& operators = lock.definition.operators;
    std::ranges::stable_sort(nodes, {}, [&operators](const distributed::Participant& node) {
        const auto key = distributed::key_of_record(node.record).value();
        return std::ranges::find(operators, key, [](const auto& each) { return distributed::key_of_record(each.enr).value(); });
    });
    for (std::size_t i = 0; i < nodes.size(); ++i) nodes[i].link.index = i;
}

Result<CeremonyPlan> make_plan(const PlanOptions& options, const Words& files, WallTime now) {
    CeremonyPlan plan;
    HOLDFAST_TRY(plan.nodes, read_identities(files));
    Problems problems;
    ClusterTerms terms = options.terms;
    std::optional<distributed::ClusterLock> old;
    const fs::path old_folder = folder_of_lock(options.old_lock);
    if (options.old_lock.empty()) {
        plan.cluster = parse_cluster_terms(terms, true, now, problems);
    } else {
        HOLDFAST_TRY(old, read_verified_lock(options.old_lock));
        HOLDFAST_TRY(distributed::check_not_superseded(old_folder));
        plan.old_lock = old->lock_hash;
        if (options.validators > 0) {
            plan.cluster = parse_added_terms(terms, *old, now, problems);
            terms.threshold = old->definition.threshold;
            sort_as_in_lock(plan.nodes, *old);
        }
        plan.cluster.name = terms.name.empty() ? old->definition.name : terms.name;
        plan.cluster.now = now;
    }
    plan.cluster.addresses = parse_validator_addresses(terms, options.validators, problems);
    SystemRandom random;
    plan.uuid = distributed::make_uuid(random);
    plan.cluster.nodes = plan.nodes.size();
    const bool crashes_only = plan.nodes.front().link.crashes_only;
    plan.cluster.threshold = resolve_threshold(terms, plan.nodes.size(), crashes_only, problems);
    if (plan.adds_validators()) {
        HOLDFAST_TRY(distributed::find_dealers(plan, &*old));
        HOLDFAST_TRY(distributed::check_links_unchanged(plan, old_folder));
    }
    if (problems.empty()) problems = distributed::check_plan(plan);
    if (!problems.empty()) return failure(ErrorCode::kInvalidArgument, problems.front());
    HOLDFAST_TRY(check_plan_addresses(plan.cluster, terms.allow_unsafe_address));
    HOLDFAST_TRY(distributed::find_dealers(plan, old ? &*old : nullptr));
    return plan;
}

}  // namespace

int run_distributed_plan(const Words& words) {
    PlanOptions options;
    OptionSet set{
        kPlanProgram,
        "write the plan of a DKG ceremony: the participants and the validators' settings. One operator runs it and sends the "
        "plan to the others",
        "Examples:\n"
        "  holdfast distributed plan anna.toml ben.toml carl.toml mine/identity.toml --validators 2 --chain hoodi \\\n"
        "    --fee-recipient 0x.. --withdrawal 0x.. --out plan.toml\n"
        "  Add validators to a cluster:\n"
        "    holdfast distributed plan anna.toml ben.toml carl.toml mine/identity.toml --validators 2 \\\n"
        "      --old-lock old/cluster-lock.json --fee-recipient 0x..,0x.. --withdrawal 0x..,0x.. --out plan.toml\n"
        "  Reshare existing keys to other nodes, or with another threshold:\n"
        "    holdfast distributed plan anna.toml ben.toml mine/identity.toml eva.toml \\\n"
        "      --old-lock old/cluster-lock.json --out plan.toml\n"};
    const std::string most = std::to_string(distributed::kPlannedValidatorsMax);
    set.number(
        {.name = "validators", .value = "V", .help = "number of new validator keys, at most " + most, .standard = "none"},
        options.validators, {0, distributed::kValidatorsMax});
    declare_threshold(set, options.terms);
    declare_terms(set, options.terms);
    set.text(
        {.name = "old-lock",
         .value = "FILE",
         .help =
             "reshare the keys of this lock, with a threshold of its nodes; with --validators, add to it, with all its nodes"},
        options.old_lock);
    set.text({.name = "out", .value = "FILE", .help = "the plan file to create", .required = true}, options.to);
    set.check_with([&options, &most, &words](Problems& problems) {
        std::error_code error;
        if (!options.to.empty() && fs::exists(options.to, error)) problems.push_back("out: " + options.to + " already exists");
        if (options.validators > distributed::kPlannedValidatorsMax)
            problems.push_back("validators: a plan holds at most " + most +
                               " new keys; add more with further plans and --old-lock");
        const ClusterTerms& terms = options.terms;
        if (options.old_lock.empty()) {
            if (options.validators == 0)
                problems.emplace_back("validators: give either --validators for new keys or --old-lock for a resharing");
            (void)parse_cluster_terms(terms, true, {}, problems);
        } else {
            refuse_fixed_terms(options, words, problems);
            if (options.validators == 0) return;
        }
        if (terms.fee_recipient.empty()) problems.emplace_back("fee-recipient: is missing");
        if (terms.withdrawal.empty()) problems.emplace_back("withdrawal: is missing");
        (void)parse_validator_addresses(terms, options.validators, problems);
    });
    Words files;
    const Form form{
        .program = kPlanProgram, .operands = "FILE...", .operands_min = 1, .operands_max = distributed::kOperatorsMax};
    if (const auto code = read_words(set, form, words, files)) return *code;
    const auto plan = make_plan(options, files, wall_now());
    if (!plan) return fail(kPlanProgram, plan.error().message);
    if (const auto written = write_private_file(options.to, distributed::render_plan(plan.value())); !written)
        return fail(kPlanProgram, written.error().message);
    print_format(
        "Send %s to all %zu operators; it contains no secrets. Its fingerprint:\n  %s\n"
        "Each operator then runs, with the folder of their identity:\n  holdfast distributed generate FOLDER --plan %s%s\n%s",
        options.to.c_str(), plan.value().nodes.size(), distributed::fingerprint(distributed::plan_hash(plan.value())).c_str(),
        shell_word(options.to).c_str(), options.old_lock.empty() ? "" : " --old OLDFOLDER",
        threshold_warning(plan.value().cluster.threshold, plan.value().nodes.size()).c_str());
    return kExitDone;
}

}  // namespace holdfast::cli
