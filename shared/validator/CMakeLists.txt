holdfast_local_names(inclusion.cpp of)
holdfast_module(validator
    SOURCES block_times.cpp chain_liveness.cpp checked_clock.cpp clock_comparison.cpp cluster_chain.cpp committee_sizes.cpp doppelganger.cpp doppelganger_watch.cpp duty_cache.cpp duty_metrics.cpp engine.cpp engine_checks.cpp engine_duties.cpp engine_metrics.cpp engine_safety.cpp inclusion.cpp inclusion_book.cpp node_liveness.cpp node_metrics.cpp protector_metrics.cpp slashing_detection.cpp slot_sequencer.cpp takeover.cpp validator_lookup.cpp validator_metrics.cpp validator_set.cpp outcome_window.cpp outcome_checks.cpp recent_heads.cpp
            checkpoint_check.cpp chain_scan.cpp doppelganger_evidence.cpp foreign_signers.cpp
            signature_records.cpp halt_watch.cpp evidence.cpp evidence_messages.cpp evidence_watch.cpp preview_watch.cpp signing_guard.cpp engine_reports.cpp validator_watch.cpp
    LINKS health duties distributed_duties distributed protection signing beacon ethereum base PkgConfig::JSONCPP)
target_link_libraries(holdfast_validator PRIVATE PkgConfig::SIMDJSON)
