holdfast_module(cli_setup
    SOURCES setup_inputs.cpp check_command.cpp check_files.cpp check_running.cpp findings.cpp first_duty.cpp growth.cpp
            machine_files.cpp machine_lock.cpp machine_plan.cpp member_change.cpp protector_cluster_view.cpp new_protector.cpp node_search.cpp one_machine.cpp local_address.cpp
            setup_bundle.cpp config_files.cpp programs.cpp standby_restart.cpp services.cpp setup_commands.cpp setup_grow.cpp
            setup_install.cpp setup_one.cpp setup_pair.cpp derived_options.cpp setup_differences.cpp key_transfer.cpp rocket_pool.cpp signer_choice.cpp advice.cpp
            check_deployment.cpp fault_tolerance.cpp node_change.cpp node_threshold.cpp set_command.cpp setup_rejoin.cpp setup_replace.cpp
    LINKS cli instance duties keymanager_store signing beacon protection ethereum net base PkgConfig::JSONCPP)
