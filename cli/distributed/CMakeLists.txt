holdfast_module(cli_distributed
    SOURCES checklist.cpp cluster_terms.cpp distributed_check.cpp distributed_combine.cpp distributed_commands.cpp distributed_create.cpp
        distributed_generate.cpp distributed_history.cpp distributed_identity.cpp distributed_plan.cpp distributed_status.cpp
        distributed_stop.cpp distributed_take.cpp generation.cpp node_link.cpp participant.cpp handover.cpp
        partial_signing.cpp distributed_deposit.cpp distributed_exit.cpp distributed_test_command.cpp node_requests.cpp distributed_fee_recipient.cpp
    LINKS cli cli_exits distributed_operations duties distributed_p2p distributed signing net ethereum base)
