#include "tests/world/installation/key_procedures.hpp"

#include <spdlog/fmt/fmt.h>

#include "shared/base/assert.hpp"
#include "shared/base/file.hpp"
#include "shared/base/json_writer.hpp"
#include "tests/world/installation/configuration.hpp"
#include "tests/world/installation/pair_procedures.hpp"
#include "tests/world/installation/protector_procedures.hpp"

namespace holdfast::world {

namespace {

// Stops the other client, and returns its slashing-protection data; empty if the operator has none.
std::string take_from_other_client(Installation& installation, const KeySet& keys, History history) {
    World& world = installation.world;
    for (const std::uint64_t key : keys_in(keys)) world.chain().set_other_client(key, false);
    installation.deleted &= ~keys;
    if (history != History::kCurrent && world.now() > start_of(installation.scenario.first_slot()))
        installation.records_complete = false;
    if (history == History::kNone) return {};
    return interchange(world, keys,
                       history == History::kCurrent ? Time::max() : world.now() - 2 * installation.scenario.epoch_time());
}

// Repeats the request until the response has a success status and reports no error for any key.
Task<void> insist_on_request(Installation& installation, std::string method, std::string url, std::string body) {
    for (const Time begun = installation.world.now();;) {
        const net::HttpResponse response = co_await installation.shell.request(method, url, body);
        if (response.ok() && !response.body.contains(R"("status":"error")")) co_return;
        co_await installation.shell.wait(kSlotTime);
        const Time from = installation.world.now() - 2 * installation.scenario.epoch_time();
        if (begun > from || !installation.quiet_since(from) || !installation.plan.paired) continue;
        installation.world.recording.errors.push_back(fmt::format("{} {} keeps failing: {}", method, url, response.body));
        co_return;
    }
}

std::string import_request(const World& world, const KeySet& keys, const std::string& history) {
    JsonWriter json;
    json.object([&] {
        json.list("keystores", keys_in(keys), [&](std::uint64_t key) { json.value(world.chain().keystore(key)); });
        json.list("passwords", keys_in(keys), [&](std::uint64_t /*key*/) { json.value(kKeystorePassword); });
        if (!history.empty()) json.member("slashing_protection", history);
    });
    return json.take();
}

// The options of `holdfast keys add` and `keys import` for these keys.
std::string key_source(Installation& installation, const KeySet& keys, const std::string& history) {
    const std::string folder = installation.new_path();
    write_keystores(installation.world, keys, folder);
    if (history.empty()) return " --from " + folder + " --slashing-protection-file none";
    const std::string file = installation.new_path();
    put_file(file, history);
    return " --from " + folder + " --slashing-protection-file " + file + " --new-validators";
}

Task<void> post_keystores(Installation& installation, std::size_t at, KeySet keys, std::string history) {
    const OpenAct act{installation.world, Act::Kind::kImport, 0, keys_in(keys)};
    installation.plan.api_keys |= keys;
    installation.plan.api_changed();
    if (installation.scenario.commands != 0) {
        co_await run_keys_add(installation, at, keys, history);
    } else {
        const std::string body = import_request(installation.world, keys, history);
        co_await insist_on_request(installation, "POST", installation.keymanager_url(at) + "/eth/v1/keystores", body);
    }
    installation.plan.api_confirmed(at, keys);
    act.finish();
}

Task<void> delete_through_api(Installation& installation, std::size_t at, KeySet keys) {
    JsonWriter json;
    json.object([&] {
        json.list("pubkeys", keys_in(keys), [&](std::uint64_t key) { json.value(installation.world.chain().public_key(key)); });
    });
    // The keys are halted too if the other instance does not confirm the deletion.
    const OpenAct halt{installation.world, Act::Kind::kHalt, 0, keys_in(keys)};
    installation.plan.api_keys &= ~keys;
    std::erase_if(installation.plan.api_fees, [&](const auto& entry) { return keys[entry.first]; });
    installation.plan.api_changed();
    co_await insist_on_request(installation, "DELETE", installation.keymanager_url(at) + "/eth/v1/keystores", json.take());
    halt.finish(false);
    installation.plan.api_confirmed(at, keys);
}

Task<void> delete_from_folders(Installation& installation, KeySet keys) {
    if (installation.scenario.remote_signer != 0) co_return co_await halt_keys(installation, keys);
    const OpenAct act{installation.world, Act::Kind::kHalt, 0, keys_in(keys)};
    for (std::size_t instance = 0; instance < installation.scenario.instances(); ++instance) {
        const std::string command =
            fmt::format("keys delete --while-running --keystores {} --to {}{}{}",
                        (installation.directory(instance) / "etc/keystores").string(), installation.new_path().string(),
                        installation.cluster_option(), installation.key_words(keys));
        co_await installation.insist(installation.world.instance_machine(instance), command);
        if (instance == 0) act.finish();
    }
    installation.halted |= keys;
}

Task<void> import_folder(Installation& installation, std::size_t instance, std::string source) {
    const std::string to = installation.directory(instance) / "etc/keystores";
    const std::string command = "keys import --to " + to + source + installation.cluster_option();
    co_await installation.insist(installation.world.instance_machine(instance), command);
    for (std::size_t other = 0; other < installation.scenario.instances(); ++other) {
        if (other != instance) copy_tree(to, installation.directory(other) / "etc/keystores");
    }
}

std::string key_setting_url(const Installation& installation, std::size_t at, std::uint64_t key, std::string_view setting) {
    return fmt::format("{}/eth/v1/validator/{}/{}", installation.keymanager_url(at),
                       to_hex(installation.world.chain().public_key(key)), setting);
}

// Only a running instance that has been told of every key can change their settings.
Task<bool> has_key(Installation& installation, std::size_t at, std::uint64_t key) {
    for (;;) {
        const net::HttpResponse response =
            co_await installation.shell.request("GET", key_setting_url(installation, at, key, "gas_limit"));
        if (response.status != 0 && response.status != 503) co_return response.ok();
        co_await installation.shell.wait(kSlotTime);
    }
}

Task<void> set_key_fee(Installation& installation, std::size_t at, std::uint64_t key, std::uint64_t fee) {
    const std::string address = to_hex(address_of(fee));
    if (installation.scenario.commands == 0) {
        const std::string method = fee == 0 ? "DELETE" : "POST";
        const std::string body = fee == 0 ? "" : R"({"ethaddress":")" + address + R"("})";
        co_return co_await insist_on_request(installation, method, key_setting_url(installation, at, key, "feerecipient"),
                                             body);
    }
    // The command expects the directories of `holdfast setup`.
    const std::filesystem::path root = installation.new_path();
    std::filesystem::create_directories(root / "etc");
    std::filesystem::create_directory_symlink(installation.directory(at) / "etc", root / "etc/holdfast");
    const std::string command =
        fmt::format("set --root {} --validators {} {}", root.string(), to_hex(installation.world.chain().public_key(key)),
                    fee == 0 ? "--unset fee-recipient" : "--fee-recipient " + address);
    co_await installation.insist(installation.world.instance_machine(at), command);
}

Task<void> pair_again(Installation& installation, std::size_t instance) {
    const std::string command = "keys pair --data-dir ";
    World& world = installation.world;
    const std::string show = command + (installation.directory(instance) / "data").string();
    Shell::Output shown = co_await installation.shell.run(world.instance_machine(instance), show);
    // An instance has no pairing key until it has started.
    while (!shown.ok()) {
        co_await installation.shell.wait(kSlotTime);
        shown = co_await installation.shell.run(world.instance_machine(instance), show);
    }
    const std::size_t key = shown.text.find("0x");
    if (key == std::string::npos) co_return world.recording.errors.push_back("holdfast keys pair shows no key: " + shown.text);
    const std::string word = shown.text.substr(key, shown.text.find_first_of(" \n", key) - key);
    co_await installation.insist(world.instance_machine(1 - instance),
                                 command + (installation.directory(1 - instance) / "data").string() + " " + word);
}

}  // namespace

std::string interchange(const World& world, const KeySet& keys, Time until, bool only_foreign) {
    const auto counts = [&](const auto& made) {
        return made.time < until && (!only_foreign || made.instance == kForeignSigner);
    };
    std::string data;
    for (const std::uint64_t key : keys_in(keys)) {
        std::string attestation;
        std::string block;
        for (const Recording::Attestation& made : world.recording.attestations) {
            if (made.key != key || !counts(made)) continue;
            attestation = fmt::format(R"({{"source_epoch":"{}","target_epoch":"{}"}})", made.source, made.target);
        }
        for (const Recording::Block& made : world.recording.blocks) {
            if (made.key == key && counts(made)) block = fmt::format(R"({{"slot":"{}"}})", made.slot);
        }
        data += fmt::format(R"({}{{"pubkey":"{}","signed_blocks":[{}],"signed_attestations":[{}]}})", data.empty() ? "" : ",",
                            to_hex(world.chain().public_key(key)), block, attestation);
    }
    return fmt::format(R"({{"metadata":{{"interchange_format_version":"5","genesis_validators_root":"{}"}},"data":[{}]}})",
                       to_hex(world.chain().genesis_validators_root()), data);
}

Task<void> run_keys_add(Installation& installation, std::size_t at, KeySet keys, std::string history) {
    const std::string command = "keys add" + key_source(installation, keys, history) + " --cluster " +
                                (installation.directory(at) / "etc/cluster.toml").string();
    co_await installation.insist(installation.world.instance_machine(at), command);
}

Task<void> enrol_keys(Installation& installation, KeySet keys) {
    if (installation.scenario.enrolment != 0 && keys.any())
        co_await installation.protection("enrol" + installation.key_words(keys));
}

Task<void> halt_keys(Installation& installation, KeySet keys) {
    if (keys.none()) co_return;
    const OpenAct act{installation.world, Act::Kind::kHalt, 0, keys_in(keys)};
    installation.halted |= keys;
    co_await installation.protection("halt" + installation.key_words(keys));
    act.finish();
}

Task<void> lift_keys(Installation& installation, KeySet keys) {
    if (keys.none()) co_return;
    const OpenAct act{installation.world, Act::Kind::kLift, 0, keys_in(keys)};
    installation.halted &= ~keys;
    co_await installation.protection("lift" + installation.key_words(keys));
    act.finish();
}

Task<void> lift_all(Installation& installation) {
    const KeySet keys = first_keys(installation.scenario.keys) & ~installation.halted;
    const OpenAct act{installation.world, Act::Kind::kLift, 0, keys_in(keys), 1};
    co_await installation.protection("lift --all");
    act.finish();
}

Task<void> import_into_folders(Installation& installation, std::size_t at, KeySet keys, History history) {
    keys &= ~installation.plan.installed();
    if (keys.none()) co_return;
    const KeySet returning = keys & installation.deleted;
    const std::string data = take_from_other_client(installation, keys, history);
    const OpenAct act{installation.world, Act::Kind::kImport, 0, keys_in(keys)};
    co_await enrol_keys(installation, keys);
    if (installation.scenario.remote_signer == 0) {
        co_await import_folder(installation, at, key_source(installation, keys, data));
    } else if (!data.empty()) {
        const std::string file = installation.new_path();
        put_file(file, data);
        co_await installation.protection("import " + file);
    } else {
        co_await installation.protection("enrol" + installation.key_words(keys));
    }
    act.finish();
    installation.plan.folder |= keys;
    installation.plan.files_changed();
    co_await lift_keys(installation, returning);
    co_await apply_settings(installation, true);
}

Task<void> import_through_api(Installation& installation, std::size_t at, KeySet keys, History history) {
    keys &= ~installation.plan.installed() & ~installation.plan.disabled.at(at);
    if (keys.none()) co_return;
    const KeySet returning = keys & installation.deleted;
    const std::string data = take_from_other_client(installation, keys, history);
    co_await lift_keys(installation, returning);
    co_await enrol_keys(installation, keys);
    co_await post_keystores(installation, at, keys, data);
}

Task<void> delete_keys(Installation& installation, std::size_t at, KeySet keys, bool to_other_client) {
    // `holdfast keys delete` refuses a key that is disabled in the folder.
    const KeySet disabled = installation.plan.disabled[0] | installation.plan.disabled[1];
    const KeySet in_folders = keys & installation.plan.folder & ~disabled;
    const KeySet in_api = keys & installation.plan.api_keys;
    if (in_api.any()) co_await delete_through_api(installation, at, in_api);
    if (in_folders.any()) co_await delete_from_folders(installation, in_folders);
    keys = in_api | in_folders;
    installation.deleted |= keys;
    if (to_other_client) {
        installation.world.scheduler().at(installation.world.now() + 2 * installation.scenario.epoch_time(),
                                          [&installation, keys] {
                                              for (const std::uint64_t key : keys_in(keys & installation.deleted))
                                                  installation.world.chain().set_other_client(key, true);
                                          });
    }
    if (in_folders.none()) co_return;
    installation.plan.folder &= ~keys;
    installation.accept_drift = "keys";
    co_await apply_settings(installation, true);
}

Task<void> apply_settings(Installation& installation, bool needs_restart) {
    write_settings(installation);
    installation.plan.files_changed();
    const bool read_at_start = static_cast<FeeSource>(installation.scenario.fee_source) == FeeSource::kFolder;
    if (needs_restart || read_at_start) co_await restart_instances(installation);
}

Task<void> set_api_fee(Installation& installation, std::size_t at, KeySet keys, std::uint64_t fee) {
    KeyPlan& plan = installation.plan;
    for (const std::uint64_t key : keys_in(keys & plan.installed())) {
        const bool known = co_await has_key(installation, at, key);
        if (!known || (fee == 0 && plan.api_fees.erase(key) == 0)) continue;
        if (fee != 0) plan.api_fees[key] = fee;
        plan.api_changed();
        co_await set_key_fee(installation, at, key, fee);
        plan.api_confirmed(at, {});
    }
}

Task<void> set_api_extras(Installation& installation, std::size_t at, KeySet keys, bool remove) {
    const std::string method = remove ? "DELETE" : "POST";
    const std::string gas_limit = remove ? "" : R"({"gas_limit":"45000000"})";
    const std::string graffiti = remove ? "" : R"({"graffiti":"simulated"})";
    for (const std::uint64_t key : keys_in(keys & installation.plan.installed())) {
        co_await installation.shell.request(method, key_setting_url(installation, at, key, "gas_limit"), gas_limit);
        co_await installation.shell.request(method, key_setting_url(installation, at, key, "graffiti"), graffiti);
    }
}

Task<void> repair_instance(Installation& installation, std::size_t instance) {
    KeyPlan& plan = installation.plan;
    const auto all_run = [&installation] { return std::ranges::all_of(installation.hosts.instances, &Service::running); };
    const auto disk_is_full = [&world = installation.world] {
        return world.scenario.find(FaultKind::kDiskFull, world.now(), world.now() + 2 * kSlotTime) != nullptr;
    };
    while (!all_run() || disk_is_full()) co_await installation.shell.wait(kSlotTime);
    co_await installation.shell.wait(kSlotTime);
    if (!plan.paired) {
        co_await pair_again(installation, instance);
        co_await pair_again(installation, 1 - instance);
        co_await installation.shell.wait(std::chrono::minutes{1});
        plan.paired = true;
    }
    if (!plan.api_changes_lost) co_return;
    const KeySet keys = plan.api_keys & ~installation.halted & ~plan.disabled.at(instance);
    if (keys.any()) co_await post_keystores(installation, instance, keys, "");
    for (const auto& [key, fee] : std::map{plan.api_fees}) co_await set_api_fee(installation, instance, KeySet{}.set(key), fee);
    plan.api_changes_lost = keys != plan.api_keys;
}

Task<void> restore_backup(Installation& installation, std::size_t at, std::uint64_t slots) {
    World& world = installation.world;
    KeyPlan& plan = installation.plan;
    const KeySet keys = plan.installed() & ~plan.disabled[0] & ~plan.disabled[1];
    if (keys.none() || keys != plan.installed() || installation.scenario.remote_signer != 0) co_return;
    while (!plan.has_api_changes(at)) co_await installation.shell.wait(kSlotTime);
    const std::string backup = installation.new_path();
    const std::string folder = installation.directory(at) / "etc/keystores";
    const std::string password = installation.new_path();
    HOLDFAST_ASSERT(write_private_file(password, "password of the backup").has_value());
    co_await installation.insist(world.instance_machine(at),
                                 fmt::format("keys backup --all --to {} --new-password-file {} --keystores {}{}", backup,
                                             password, folder, installation.cluster_option()));
    co_await installation.shell.wait(start_of(slots));

    for (Service& service : installation.hosts.instances) service.kill();
    for (Service& service : installation.hosts.protectors) service.kill();
    co_await installation.shell.wait(kSlotTime);
    record_act(world, Act::Kind::kRecordsLost, bit_of(installation.hosts.protectors.size()) - 1);
    installation.records_complete = false;
    for (std::size_t instance = 0; instance < installation.scenario.instances(); ++instance) {
        std::filesystem::remove_all(installation.directory(instance));
    }
    co_await create_protectors(installation);
    const OpenAct act{world, Act::Kind::kImport, 0, keys_in(keys)};
    co_await import_folder(installation, 0, " --from " + backup + " --password-file " + password);
    co_await enrol_keys(installation, keys);
    act.finish();
    co_await halt_keys(installation, installation.halted & keys);
    // The backup has the settings of the key folder and the Keymanager API, but not `proposer-settings`.
    for (const auto& [key, fee] : std::exchange(plan.api_fees, {})) plan.file_fees[key] = fee;
    if (static_cast<FeeSource>(installation.scenario.fee_source) != FeeSource::kFolder) write_settings(installation);
    plan.folder = keys;
    plan.api_keys.reset();
    plan.files_changed();
    for (Service& service : installation.hosts.instances) service.start();
}

}  // namespace holdfast::world
