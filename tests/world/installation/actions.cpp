// The first installation, and the scenario's actions.
#include "tests/world/installation/configuration.hpp"
#include "tests/world/installation/key_procedures.hpp"
#include "tests/world/installation/network_faults.hpp"
#include "tests/world/installation/pair_procedures.hpp"
#include "tests/world/installation/parts.hpp"
#include "tests/world/installation/protector_procedures.hpp"
#include "tests/world/installation/spare_client.hpp"

namespace holdfast::world {

namespace {

Task<void> install(Installation& installation) {
    World& world = installation.world;
    const Scenario& scenario = world.scenario;
    const KeySet installed = first_keys(scenario.keys - scenario.spare_keys);
    for (const std::uint64_t key : keys_in(first_keys(scenario.keys) & ~installed)) world.chain().set_other_client(key, true);
    co_await create_protectors(installation);
    installation.plan.folder = installed & ~first_keys(scenario.api_keys);
    record_act(world, Act::Kind::kImport, 0, keys_in(installation.plan.folder));
    co_await enrol_keys(installation, installation.plan.folder);
    write_settings(installation);
    // Simulated pools hold only the attestations of keys, so an instance that starts after its attestation was due has nothing
    // to aggregate. On the mainnet preset, the status would still show that in the first judged slot.
    const Time into_slot = world.now() % kSlotTime;
    if (scenario.mainnet != 0) co_await installation.shell.wait(kSlotTime - into_slot);
    for (std::size_t instance = 0; instance < scenario.instances(); ++instance) {
        const std::filesystem::path folder = installation.directory(instance) / "etc/keystores";
        if (scenario.remote_signer == 0) write_keystores(world, installation.plan.folder, folder);
        installation.hosts.instances[instance].start();
    }
    // After the slot's aggregation, for the same reason.
    co_await installation.shell.wait(std::chrono::seconds{7} + (scenario.mainnet != 0 ? into_slot : Time{}));
    co_await import_through_api(installation, 0, first_keys(scenario.api_keys), History::kNone);
}

Task<void> run_protection(Installation& installation, Act::Kind kind, std::uint64_t targets, std::string command) {
    const OpenAct act{installation.world, kind, targets};
    command = "protection " + command + installation.cluster_option();
    const Shell::Output output = co_await installation.shell.run(operator_machine(installation.world), command);
    act.finish(output.ok());
}

// The operator makes only true statements.
Task<void> declare(Installation& installation, ActionKind kind) {
    const auto has_had = [&](FaultKind fault) {
        return installation.scenario.find(fault, Time{}, installation.world.now()) != nullptr;
    };
    using enum FaultKind;
    if (!installation.records_complete || has_had(kSecondSigner)) co_return;
    if (kind == ActionKind::kComplete) {
        co_await run_protection(installation, Act::Kind::kComplete, 0, "complete --all --nothing-missing");
    } else if (!has_had(kProtectorClockAhead) && !has_had(kProtectorClockBehind)) {
        co_await run_protection(installation, Act::Kind::kEndWait, 0, "resume --not-restored");
    }
}

Task<void> export_and_import(Installation& installation, std::uint64_t slots) {
    const std::string file = installation.new_path();
    co_await installation.protection("export --while-signing --overwrite " + file);
    co_await installation.shell.wait(start_of(slots));
    const OpenAct act{installation.world, Act::Kind::kImport, 0, keys_in(installation.plan.installed())};
    co_await installation.protection("import " + file);
    act.finish();
}

Task<void> change_files(Installation& installation, const Action& action) {
    KeyPlan& plan = installation.plan;
    const KeySet keys{action.keys};
    const bool enables = action.kind == ActionKind::kEnable;
    if (action.kind == ActionKind::kDisable) plan.disabled.at(action.target) |= keys;
    for (KeySet& disabled : plan.disabled) disabled &= enables ? ~keys : ~KeySet{};
    if (action.kind == ActionKind::kSetDefaultFee) plan.default_fee = action.amount;
    for (const std::uint64_t key : keys_in(action.kind == ActionKind::kSetFee ? keys : KeySet{}))
        plan.file_fees[key] = action.amount;
    return apply_settings(installation, enables || action.kind == ActionKind::kSetDefaultFee);
}

Task<void> perform(Installation& installation, SpareClient& spare, const Action& action) {
    using enum ActionKind;
    const std::size_t at = action.target;
    const KeySet keys = KeySet{action.keys} & first_keys(installation.scenario.keys);
    const auto history = static_cast<History>(action.amount);
    installation.world.trace("ACTION", to_text(action));
    switch (action.kind) {
        case kFailover: return move_duty(installation, at, 1, action.amount == 1);
        case kFailback: return move_duty(installation, at, 0, action.amount == 1);
        case kPause: return pause_failover(installation, at, action.amount);
        case kResume: return resume_failover(installation, at);
        case kMaintain: return maintain_instance(installation, at, action.amount);
        case kDismiss: return run_protection(installation, Act::Kind::kDismiss, bit_of(at), "dismiss " + instance_name(at));
        case kAcceptBranch: return accept_branch(installation, at, action.amount == 1);
        case kBackupRestore: return restore_backup(installation, at, action.amount);
        case kImport: return import_into_folders(installation, at, keys, history);
        case kApiImport: return import_through_api(installation, at, keys, history);
        case kDelete: return delete_keys(installation, at, keys, action.amount == 1);
        case kDisable:
        case kEnable:
        case kSetFee:
        case kSetDefaultFee: return change_files(installation, action);
        case kApiSetFee: return set_api_fee(installation, at, keys, action.amount);
        case kApiSettings: return set_api_extras(installation, at, keys, action.amount == 0);
        case kHalt: return halt_keys(installation, keys);
        case kLift: return lift_keys(installation, keys & installation.halted & ~installation.deleted);
        case kLiftAll: return lift_all(installation);
        case kComplete:
        case kEndWait: return declare(installation, action.kind);
        case kImportExport: return export_and_import(installation, action.amount);
        case kRestartProtectors: return restart_protectors(installation);
        case kAddProtector:
        case kSetQuorum:
        case kRemoveProtector: return change_members(installation, action);
        case kEditCluster: return edit_cluster(installation, action.keys % 256, action.amount, action.keys / 256);
        case kRenewCertificates: return renew_certificates(installation);
        case kRestartAll: return check_restart(installation, action.amount == 1);
        case kStartSpare:
        case kStopSpare:
        case kImportSpare: return spare.perform(action);
        case kReplaceProtector: break;
    }
    return replace_protector(installation, at);
}

void schedule_actions(Installation& installation) {
    Scheduler& scheduler = installation.world.scheduler();
    auto& spare = installation.world.add<SpareClient>(installation);
    for (const Action& action : installation.scenario.actions) {
        scheduler.at(action.start, [&] { installation.enqueue([&] { return perform(installation, spare, action); }); });
    }
    for (const Fault& fault : installation.scenario.faults) {
        if (fault.kind != FaultKind::kHalt) continue;
        const KeySet keys = first_keys(std::min(fault.amount, installation.scenario.keys));
        scheduler.at(fault.start, [&installation, keys] {
            installation.enqueue([&installation, keys] { return halt_keys(installation, keys); });
        });
    }
}

}  // namespace

void add_installation(World& world) {
    add_network_faults(world);
    auto& installation = world.add<Installation>();
    for (std::size_t instance = 0; instance < world.scenario.instances(); ++instance) {
        installation.hosts.add_instance([&world, &installation, instance] {
            return instance_command(installation, instance, world.instance_machine(instance),
                                    world.scenario.nodes_of(instance));
        });
    }
    add_settings_server(installation);
    add_data_faults(installation);
    add_false_reports(installation);
    add_copies(installation);
    add_approval_faults(installation);
    if (world.scenario.remote_signer != 0) add_remote_signers(installation);
    installation.enqueue([&installation] { return install(installation); });
    schedule_actions(installation);
}

}  // namespace holdfast::world
