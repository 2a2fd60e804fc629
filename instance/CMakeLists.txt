add_subdirectory(earnings)
add_subdirectory(keymanager)
add_subdirectory(notify)
add_subdirectory(validator_api)
add_subdirectory(validators)

holdfast_local_names(config/settings_proposals.cpp without_slash)
holdfast_local_names(monitoring/ha_metrics.cpp seconds)
holdfast_module(instance
    SOURCES failover/aggregators.cpp between_attestations.cpp monitoring/check.cpp monitoring/upcoming_duties.cpp failover/commands.cpp distributed/distributed_runtime.cpp monitoring/documents.cpp failover/drill.cpp failover/driver.cpp failover/duty.cpp free_memory.cpp monitoring/ha_metrics.cpp listeners.cpp signing/managed_keys.cpp monitoring/measured.cpp
            config/node_access.cpp node_clients.cpp monitoring/node_survey.cpp config/options.cpp config/options_duties.cpp failover/operator_overrides_file.cpp failover/peer.cpp failover/presence.cpp monitoring/process_metrics.cpp program.cpp signing/remote_signers.cpp run.cpp
            service_manager.cpp config/settings.cpp config/settings_proposals.cpp distributed/share_history.cpp distributed/share_watch.cpp distributed/signature_tester.cpp signing/signer_client.cpp distributed/vault_signing.cpp
            monitoring/client_diversity.cpp failover/machine_identity.cpp failover/peer_exclusions.cpp failover/registry_comparison.cpp config/settings_follower.cpp signing/signer_stack.cpp monitoring/stake_sources.cpp
            signing/history_check.cpp signing/history_rules.cpp config/options_times.cpp
    LINKS validator_pages earnings keymanager notify status_page validator_api healthcheck validator duties distributed_operations distributed_dkg distributed_reshare distributed_p2p distributed stakewise protection signing_remote signing beacon ethereum net base PkgConfig::JSONCPP)
