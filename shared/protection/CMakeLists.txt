# Uses only the header of signing's Approval, so that a protector links no code that handles keys.
holdfast_cold(admin/admin_calls.cpp admin/admin_client.cpp cluster.cpp stops/dispute_messages.cpp stops/disputes.cpp
    reports/foreign_members.cpp stops/halt_messages.cpp stops/halt_records.cpp admin/import_check.cpp interchange.cpp
    membership_change.cpp admin/certificate_sync.cpp admin/link_probe.cpp admin/own_files.cpp rejoin.cpp status_message.cpp
    reports/shutdown_notices.cpp admin/sealed_messages.cpp stops/confirmed_lifts.cpp stops/split_state_messages.cpp
    stops/signed_lift.cpp)
holdfast_module(protection
    SOURCES acquisition.cpp adoption.cpp cluster.cpp control_messages.cpp reports/error_message.cpp reports/foreign_members.cpp
        generation.cpp stops/halts.cpp http_quorum_client.cpp interchange.cpp json_forms.cpp reports/member_status.cpp
        messages.cpp position.cpp quorum_member.cpp quorum_tally.cpp rejoin.cpp status_message.cpp membership_change.cpp
        verdict.cpp wire.cpp wire_parts.cpp wire_records.cpp witness.cpp admin/own_files.cpp stops/disputes.cpp
        stops/dispute_messages.cpp admin/key_record.cpp stops/halt_messages.cpp stops/halt_records.cpp admin/admin_calls.cpp
        admin/admin_client.cpp admin/import_check.cpp bound.cpp reports/preview.cpp heartbeats/http_heartbeats.cpp
        admin/certificate_sync.cpp admin/link_probe.cpp reports/shutdown_notices.cpp release_check.cpp
        admin/sealed_messages.cpp stops/confirmed_lifts.cpp peer_copy.cpp stops/split_state_messages.cpp stops/signed_lift.cpp
    LINKS base net ethereum)
target_link_libraries(holdfast_protection PRIVATE PkgConfig::TOMLPLUSPLUS)
