# The folders are layers: instance/README.md. Two modules compile faster than one for each.
holdfast_module(instance_services
    SOURCES alarms/alarm_values.cpp alarms/fee_recipient_changes.cpp
        earnings/attestation_income.cpp earnings/database_thread.cpp earnings/duty_miss.cpp earnings/earnings.cpp
        earnings/earnings_database.cpp earnings/earnings_file.cpp earnings/earnings_queries.cpp earnings/fetch_schedule.cpp
        earnings/miss_table.cpp earnings/outcome_queue.cpp earnings/report.cpp earnings/report_chart.cpp
        earnings/report_figures.cpp earnings/report_json.cpp earnings/report_page.cpp earnings/report_query.cpp
        earnings/rewards_fetcher.cpp
        keymanager/access.cpp keymanager/alarms_api.cpp keymanager/api.cpp keymanager/change_log.cpp
        keymanager/key_sync.cpp keymanager/local_api.cpp
        keymanager/manager.cpp keymanager/manager_sync.cpp keymanager/pairing.cpp keymanager/pairing_query.cpp
        keymanager/pairing_secret.cpp
        keymanager/pending_changes.cpp keymanager/pending_message.cpp keymanager/source_without_urls.cpp
        keymanager/protectors.cpp keymanager/registry_writer.cpp keymanager/requests.cpp
        notify/dispatcher.cpp notify/events.cpp notify/message_queue.cpp notify/messages.cpp notify/milestones.cpp
        notify/lost_proposals.cpp
        notify/notifications.cpp notify/ping.cpp notify/receiver.cpp notify/record.cpp notify/warnings.cpp
        validators/detail_page.cpp validators/duty_history.cpp validators/life_stage.cpp validators/list_builder.cpp
        validators/list_page.cpp validators/queue_cache.cpp validators/remaining_duties.cpp validators/validator_json.cpp
        validators/validator_list.cpp validators/validator_pages.cpp validators/validator_text.cpp
    LINKS healthcheck page validator duties protection signing beacon ethereum net storage base OpenSSL::Crypto
        PkgConfig::JSONCPP)

holdfast_local_names(monitoring/ha_metrics.cpp seconds)
holdfast_module(instance
    SOURCES alarms/alarm_settings.cpp
        config/node_access.cpp config/node_list.cpp config/options.cpp config/options_duties.cpp
        config/options_document.cpp
        config/overridden_edits.cpp config/settings.cpp config/settings_proposals.cpp
        failover/aggregators.cpp failover/attestation_preview.cpp failover/commands.cpp failover/drill.cpp failover/driver.cpp
        failover/duty.cpp failover/machine_identity.cpp failover/operator_overrides_file.cpp failover/peer.cpp
        failover/peer_evidence.cpp failover/presence.cpp failover/startup_peer.cpp
        monitoring/check.cpp monitoring/client_diversity.cpp monitoring/documents.cpp monitoring/file_watch.cpp
        monitoring/ha_metrics.cpp monitoring/node_survey.cpp monitoring/problem_watch.cpp monitoring/restart_facts.cpp
        monitoring/shutdown_watch.cpp monitoring/stake_sources.cpp monitoring/upcoming_duties.cpp
        nodes/configured_nodes.cpp nodes/measured.cpp nodes/node_clients.cpp
        process/between_attestations.cpp process/free_memory.cpp process/process_metrics.cpp process/service_manager.cpp
        program/check_mode.cpp program/context.cpp program/control_routes.cpp program/duty_runtime.cpp
        program/dv_node_launch.cpp program/failover_runtime.cpp program/key_runtime.cpp program/listeners.cpp
        program/monitoring_runtime.cpp program/program.cpp program/reading_routes.cpp program/run.cpp
        registry/fee_recipient_watch.cpp registry/live_configuration.cpp registry/peer_exclusions.cpp
        registry/proposer_facts.cpp registry/registry_comparison.cpp registry/settings_follower.cpp registry/source_state.cpp
        registry/entry_changes.cpp registry/received_settings.cpp registry/stored_overrides.cpp
        signing/history_check.cpp signing/history_rules.cpp signing/key_watch.cpp signing/managed_keys.cpp
        signing/remote_signers.cpp signing/signer_client.cpp signing/signer_stack.cpp signing/worker_watch.cpp
        # Last, because its using-declarations would hide the local names of other sources.
        config/options_times.cpp
    LINKS instance_services healthcheck validator duties protection signing_remote signing beacon ethereum net base
        PkgConfig::JSONCPP)
