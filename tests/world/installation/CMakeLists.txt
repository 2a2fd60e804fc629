# Machines, services and their faults, for pairs and clusters alike.
holdfast_module(world_hosts SOURCES hosts.cpp network_faults.cpp service.cpp shell.cpp LINKS world_core world_programs)

holdfast_module(world_installation
    SOURCES actions.cpp approval_faults.cpp configuration.cpp conflict_probe.cpp copies.cpp data_faults.cpp
            forbidden_requests.cpp installation.cpp key_plan.cpp key_procedures.cpp pair_procedures.cpp protector_procedures.cpp
            remote_signers.cpp restart_check.cpp
    LINKS world_hosts)
