holdfast_test(duties_test
    SOURCES attestation/attestation_consensus_test.cpp attestation/attester_duties_test.cpp attestation/duty_book_test.cpp
        cross_check/duty_cross_check_test.cpp proposal/duty_outlook_test.cpp attestation/kept_votes_test.cpp
        missed_reasons_test.cpp possible_reasons_test.cpp refetching_test.cpp unknown_duties_test.cpp
        registry/validator_registry_test.cpp registry/settings_source_test.cpp proposal/block_choice_test.cpp
        proposal/builder_registrations_test.cpp duty_report_test.cpp proposal/fee_recipient_history_test.cpp
        proposal/external_builders_test.cpp proposal/preparation_sender_test.cpp proposal/proposal_choosing_test.cpp
        proposal/proposal_duty_test.cpp proposal/proposal_publishing_test.cpp proposal/proposer_preparation_test.cpp
        registry/key_states_test.cpp
        registry/proposer_settings_test.cpp proposal/signed_block_test.cpp proposal/proposal_problems_test.cpp
        attestation/aggregation_duty_test.cpp sync_committee/head_majority_test.cpp ptc/payload_attestation_duty_test.cpp
        ptc/payload_duties_test.cpp performing_test.cpp attestation/selection_proofs_test.cpp parallel_signing_test.cpp
        sync_committee/sync_committee_duty_test.cpp sync_committee/sync_duties_test.cpp sync_committee/sync_members_test.cpp
    LINKS duties beacon_testing distributed_duties distributed_testing
    LABELS unit duties)
target_compile_definitions(duties_test PRIVATE HOLDFAST_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
