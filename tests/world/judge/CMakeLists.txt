# The judges contain no product code.
holdfast_module(world_judge
    SOURCES failover.cpp judge.cpp key_history.cpp lockouts.cpp losses.cpp messages.cpp payments.cpp proposals.cpp protectors.cpp
            quorum.cpp recovery.cpp reference.cpp reports.cpp safety.cpp spare_conflicts.cpp splits.cpp timeline.cpp
    LINKS world_scenario)
holdfast_module(world_observers SOURCES monitor.cpp protector_observer.cpp reference_client.cpp LINKS world_core world_judge world_programs)
