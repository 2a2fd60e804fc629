holdfast_module(validator
    SOURCES clock/block_times.cpp safety/chain_liveness.cpp clock/checked_clock.cpp clock/clock_comparison.cpp cluster_chain.cpp
        committee_sizes.cpp doppelganger.cpp safety/doppelganger_watch.cpp duty_cache.cpp duty_metrics.cpp engine.cpp
        engine_checks.cpp engine_duties.cpp engine_metrics.cpp engine_safety.cpp inclusion.cpp inclusion_book.cpp
        safety/node_liveness.cpp metrics/node_metrics.cpp metrics/protector_metrics.cpp slashing_detection.cpp
        clock/slot_sequencer.cpp takeover.cpp validator_lookup.cpp metrics/validator_metrics.cpp validator_set.cpp
        reports/outcome_window.cpp reports/outcome_checks.cpp recent_heads.cpp reports/checkpoint_check.cpp
        reports/duty_keys.cpp reports/sync_outcome.cpp reports/publication_probe.cpp
        safety/chain_scan.cpp safety/doppelganger_evidence.cpp safety/foreign_signers.cpp safety/signature_records.cpp
        safety/search_progress.cpp safety/checked_approver.cpp safety/doppelganger_look_back.cpp
        safety/look_back.cpp safety/look_back_collector.cpp safety/baseline_file.cpp safety/baseline_store.cpp
        safety/halt_watch.cpp safety/evidence.cpp safety/evidence_messages.cpp safety/evidence_watch.cpp
        reports/preview_watch.cpp safety/signing_guard.cpp reports/engine_reports.cpp reports/last_duty.cpp validator_watch.cpp
        record/duty_record.cpp record/duty_recorder.cpp record/findings.cpp record/followed_chain.cpp
        record/slot_record.cpp record/slot_results.cpp
        split/chain_reader.cpp split/hold_messages.cpp split/hold_recovery.cpp split/hold_rule.cpp split/hold_store.cpp
        split/other_instance.cpp split/slow_head.cpp split/split_watch.cpp split/split_watch_reports.cpp split/split_watch_tests.cpp
        split/stake_loss.cpp split/verified_head.cpp
    LINKS health duties protection signing beacon ethereum base PkgConfig::JSONCPP)
target_link_libraries(holdfast_validator PRIVATE PkgConfig::SIMDJSON)
