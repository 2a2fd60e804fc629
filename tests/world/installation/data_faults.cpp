#include "tests/world/installation/configuration.hpp"
#include "tests/world/installation/key_procedures.hpp"
#include "tests/world/installation/parts.hpp"
#include "tests/world/installation/protector_procedures.hpp"

namespace holdfast::world {

namespace {

class DataFaults {
public:
    DataFaults(World& world, Installation& installation) : world_{world}, installation_{installation} {
        for (const Fault& fault : world.scenario.faults) {
            const bool of_protectors = fault.kind == FaultKind::kLoseDisk || fault.kind == FaultKind::kRestoreDisk;
            if (of_protectors || fault.kind == FaultKind::kLoseData || fault.kind == FaultKind::kRestoreData) {
                plan_loss(fault, of_protectors);
            }
            if (fault.kind != FaultKind::kEmptyFile && fault.kind != FaultKind::kMissingFile) continue;
            if (static_cast<DamagedFile>(fault.amount) == DamagedFile::kSomeKeystores) {
                world.scheduler().at(fault.start, [this, &fault] { set_keystores(fault, false); });
                world.scheduler().at(fault.end(), [this, &fault] { set_keystores(fault, true); });
                continue;
            }
            world.scheduler().at(fault.start, [this, &fault] { damage_file(fault); });
            world.scheduler().at(fault.end(), [this] { write_settings(installation_); });
        }
    }

private:
    World& world_;
    Installation& installation_;

    [[nodiscard]] std::vector<std::size_t> targets_of(const Fault& fault, bool of_protectors) const {
        std::vector<std::size_t> targets;
        const std::size_t count = of_protectors ? installation_.hosts.protectors.size() : world_.scenario.instances();
        for (std::size_t target = 0; target < count; ++target) {
            if (fault.hits(target)) targets.push_back(target);
        }
        return targets;
    }

    [[nodiscard]] std::filesystem::path data_of(std::size_t target, bool of_protectors) const {
        return directory_of(world_, of_protectors ? protector_machine(world_, target) : world_.instance_machine(target)) /
               "data";
    }

    void plan_loss(const Fault& fault, bool of_protectors) {
        const bool restored = fault.kind == FaultKind::kRestoreDisk || fault.kind == FaultKind::kRestoreData;
        const std::filesystem::path snapshots = installation_.new_path();
        const Time taken = std::max(fault.start - start_of(fault.amount), 2 * world_.scenario.epoch_time());
        world_.scheduler().at(taken, [=, this, &fault] {
            for (const std::size_t target : targets_of(fault, of_protectors)) {
                if (restored) copy_tree(data_of(target, of_protectors), snapshots / std::to_string(target));
            }
        });
        // After the killed processes have closed their files.
        world_.scheduler().at(fault.start + Time{1}, [=, this, &fault] {
            for (const std::size_t target : targets_of(fault, of_protectors)) {
                std::filesystem::remove_all(data_of(target, of_protectors));
                copy_tree(snapshots / std::to_string(target), data_of(target, of_protectors));
                of_protectors ? damage_protector(target) : damage_instance(fault, target, restored);
            }
            if (of_protectors) plan_repair(fault, restored);
        });
    }

    void damage_instance(const Fault& fault, std::size_t instance, bool restored) {
        installation_.plan.on_data_lost(instance, restored);
        world_.scheduler().at(fault.end(), [this, instance] {
            installation_.enqueue([this, instance] { return repair_instance(installation_, instance); });
        });
    }

    void damage_protector(std::size_t protector) {
        record_act(world_, Act::Kind::kRecordsLost, bit_of(protector));
        installation_.hosts.damaged.insert(protector);
        installation_.records_complete = false;
    }

    void plan_repair(const Fault& fault, bool restored) {
        const bool by_mistake = !restored && fault.amount == 1;
        const bool by_itself = !restored && !by_mistake && world_.scenario.bootstrap != 0 && can_rejoin(installation_);
        for (const std::size_t protector : targets_of(fault, true)) {
            if (by_mistake) installation_.hosts.protectors[protector].start({"--init"});
            if (!by_itself) continue;
            installation_.hosts.damaged.erase(protector);
            installation_.hosts.rejoining.insert(protector);
        }
        // A protector that starts anyway goes unnoticed for a while.
        const bool starts = restored || by_mistake || world_.scenario.bootstrap != 0;
        const Time delay = start_of(mix(world_.scenario.seed, 77) % (starts ? 14 : 3));
        // Also during another procedure, which may be waiting for a quorum.
        world_.scheduler().at(fault.end() + delay + Time{1},
                              [this] { installation_.shell.spawn(repair_protectors(installation_)); });
    }

    [[nodiscard]] std::filesystem::path file_of(std::size_t instance, DamagedFile file) const {
        const std::filesystem::path data = data_of(instance, false);
        switch (file) {
            case DamagedFile::kKeyRegistryJournal: return data / "keymanager/registry.sqlite-journal";
            case DamagedFile::kAcceptedSettings: return data / "accepted-settings";
            case DamagedFile::kHalts: return data / "instance-halts.json";
            case DamagedFile::kDuties: return data / "duties.json";
            default:
                return installation_.plan.settings_damaged(instance, world_.now()) ? settings_file(installation_, instance)
                                                                                   : "";
        }
    }

    void set_keystores(const Fault& fault, bool present) {
        const KeySet keys = first_keys(2) & installation_.plan.folder;
        for (const std::size_t instance : targets_of(fault, false)) {
            const std::filesystem::path folder = installation_.directory(instance) / "etc/keystores";
            for (const std::uint64_t key : keys_in(keys))
                std::filesystem::remove(folder / (to_hex(world_.chain().public_key(key)) + ".json"));
            if (present) write_keystores(world_, keys, folder);
            installation_.plan.missing.at(instance) = present ? KeySet{} : keys;
        }
    }

    void damage_file(const Fault& fault) {
        for (const std::size_t instance : targets_of(fault, false)) {
            const std::filesystem::path file = file_of(instance, static_cast<DamagedFile>(fault.amount));
            if (!file.empty() && std::filesystem::remove(file) && fault.kind == FaultKind::kEmptyFile) put_file(file, "");
        }
    }
};

}  // namespace

void add_data_faults(Installation& installation) { installation.world.add<DataFaults>(installation); }

}  // namespace holdfast::world
