# Uses only the header of signing's Approval, so that a protector links no code that handles keys.
holdfast_cold(admin_calls.cpp admin_client.cpp cluster.cpp control_messages.cpp dispute_messages.cpp disputes.cpp
    foreign_members.cpp halt_messages.cpp halt_records.cpp
    http_heartbeats.cpp import_check.cpp interchange.cpp member_status.cpp membership_change.cpp
    own_files.cpp rejoin.cpp status_message.cpp witness.cpp)
holdfast_module(protection
    SOURCES acquisition.cpp adoption.cpp cluster.cpp control_messages.cpp error_message.cpp foreign_members.cpp generation.cpp halts.cpp http_quorum_client.cpp
            interchange.cpp json_forms.cpp member_status.cpp
            messages.cpp position.cpp quorum_member.cpp quorum_tally.cpp rejoin.cpp status_message.cpp membership_change.cpp verdict.cpp wire.cpp
            wire_parts.cpp wire_records.cpp witness.cpp own_files.cpp
            disputes.cpp dispute_messages.cpp key_record.cpp
            halt_messages.cpp halt_records.cpp
            admin_calls.cpp admin_client.cpp import_check.cpp
            bound.cpp preview.cpp http_heartbeats.cpp
    LINKS base net ethereum)
target_link_libraries(holdfast_protection PRIVATE PkgConfig::TOMLPLUSPLUS)
