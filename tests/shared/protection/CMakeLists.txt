holdfast_test(protection_test
    SOURCES acquisition_test.cpp adoption_test.cpp cluster_test.cpp control_messages_test.cpp error_message_test.cpp
        foreign_members_test.cpp forms_property_test.cpp generation_test.cpp interchange_test.cpp key_index_test.cpp
        member_status_test.cpp messages_test.cpp position_test.cpp quorum_client_test.cpp quorum_property_test.cpp
        quorum_takeover_test.cpp quorum_tally_test.cpp rejoin_test.cpp membership_change_test.cpp verdict_test.cpp
        wire_test.cpp witness_test.cpp own_files_test.cpp disputes_test.cpp admin_client_test.cpp import_check_test.cpp
        preview_test.cpp halt_messages_test.cpp confirmed_lifts_test.cpp peer_copy_test.cpp
    LINKS protection
    LABELS unit protection)
