# Earnings, the Keymanager API, notifications, the validator API and the validator pages. One module compiles a third faster than five.
holdfast_module(instance_services
    SOURCES earnings/earnings.cpp earnings/earnings_file.cpp earnings/report.cpp earnings/report_page.cpp
        earnings/report_chart.cpp earnings/attestation_income.cpp earnings/earnings_database.cpp earnings/earnings_queries.cpp
        earnings/fetch_schedule.cpp earnings/report_figures.cpp earnings/rewards_fetcher.cpp keymanager/access.cpp
        keymanager/api.cpp keymanager/key_sync.cpp keymanager/local_api.cpp keymanager/manager.cpp keymanager/manager_sync.cpp
        keymanager/pairing.cpp keymanager/pairing_query.cpp keymanager/protectors.cpp keymanager/requests.cpp
        notify/events.cpp notify/dispatcher.cpp
        notify/message_queue.cpp notify/messages.cpp notify/milestones.cpp notify/warnings.cpp notify/record.cpp
        notify/notifications.cpp notify/ping.cpp notify/receiver.cpp ../distributed/validator_api/block_calls.cpp ../distributed/validator_api/client_api.cpp
        ../distributed/validator_api/client_calls.cpp ../distributed/validator_api/delegating_signer.cpp ../distributed/validator_api/returned_block.cpp
        validators/detail_page.cpp validators/list_builder.cpp validators/list_page.cpp validators/validator_json.cpp
        validators/validator_list.cpp validators/validator_pages.cpp validators/validator_text.cpp
        validators/life_stage.cpp validators/queue_cache.cpp validators/remaining_duties.cpp
        alarms/alarm_values.cpp alarms/fee_recipient_changes.cpp keymanager/alarms_api.cpp
    LINKS healthcheck page validator distributed_duties distributed duties protection signing
        beacon ethereum net storage base OpenSSL::Crypto PkgConfig::JSONCPP)

holdfast_local_names(monitoring/ha_metrics.cpp seconds)
holdfast_module(instance
    SOURCES failover/aggregators.cpp process/between_attestations.cpp monitoring/check.cpp monitoring/upcoming_duties.cpp
        failover/commands.cpp ../distributed/instance/distributed_runtime.cpp monitoring/documents.cpp failover/drill.cpp
        failover/attestation_preview.cpp alarms/alarm_settings.cpp registry/fee_recipient_watch.cpp
        failover/driver.cpp failover/duty.cpp process/free_memory.cpp monitoring/ha_metrics.cpp program/listeners.cpp signing/managed_keys.cpp
        nodes/measured.cpp config/node_access.cpp nodes/node_clients.cpp monitoring/node_survey.cpp config/options.cpp
        config/options_duties.cpp failover/operator_overrides_file.cpp failover/peer.cpp failover/presence.cpp failover/startup_peer.cpp
        process/process_metrics.cpp program/program.cpp signing/remote_signers.cpp program/run.cpp process/service_manager.cpp config/settings.cpp
        config/settings_proposals.cpp ../distributed/instance/share_history.cpp ../distributed/instance/share_watch.cpp ../distributed/instance/signature_tester.cpp
        signing/signer_client.cpp ../stakewise/instance/vault_signing.cpp monitoring/client_diversity.cpp failover/machine_identity.cpp
        registry/peer_exclusions.cpp registry/registry_comparison.cpp registry/settings_follower.cpp signing/signer_stack.cpp
        monitoring/stake_sources.cpp signing/history_check.cpp signing/history_rules.cpp config/options_times.cpp
        config/node_list.cpp config/overridden_edits.cpp nodes/configured_nodes.cpp failover/peer_evidence.cpp
        program/failover_runtime.cpp registry/live_configuration.cpp registry/proposer_facts.cpp
        monitoring/file_watch.cpp monitoring/problem_watch.cpp monitoring/restart_facts.cpp monitoring/shutdown_watch.cpp
    LINKS instance_services healthcheck validator duties distributed stakewise protection signing_remote signing beacon ethereum net base PkgConfig::JSONCPP)
