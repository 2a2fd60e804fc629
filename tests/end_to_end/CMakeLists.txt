# The programs on the simulated chain, mostly in virtual time. No test depends on another.
foreach(name
        adoption all_duties attesting bad_input catch_up checks client_mix clients cluster_nodes containers disabled_keys
        dispute distributed distributed_attesting distributed_fees distributed_life distributed_manual distributed_operations
        distributed_pair distributed_problems distributed_readiness
        duties evidence exits failover faulty_duties faulty_signer followed_settings
        fee_changes first_attestation fork_problems preferences idle_pair standby_registrations services
        forgotten_history forks gloas_parents halts harness incidents keymanager kills nodes notifications orphaned_block
        older_secondary outcome page protector quorum read_only_data_dir real_processes recovery remote_signer replacing safety secondary
        shared_mode signer signer_isolation signer_rivals stakewise stakewise_byzantine stakewise_infrastructure
        stakewise_keys stakewise_node tls validators)
    holdfast_python_test(end_to_end_${name} MODULE ${name}_test LABELS process end_to_end)
endforeach()
holdfast_python_test(end_to_end_key_life_at_primary MODULE key_life_test -k AtPrimary LABELS process end_to_end)
holdfast_python_test(end_to_end_key_life_at_secondary MODULE key_life_test -k AtSecondary LABELS process end_to_end)
holdfast_python_test(end_to_end_key_faults MODULE key_faults_test LABELS process end_to_end)
holdfast_python_test(end_to_end_key_moves MODULE key_moves_test LABELS process end_to_end)
holdfast_python_test(end_to_end_fleet MODULE fleet_test LABELS process end_to_end)
holdfast_python_test(end_to_end_bounds MODULE bounds_test LABELS process end_to_end)
holdfast_python_test(end_to_end_burned_fees MODULE burned_fees_test LABELS process end_to_end)
holdfast_python_test(end_to_end_chain_split MODULE chain_split_test LABELS process end_to_end)
holdfast_python_test(end_to_end_rejecting_node MODULE rejecting_node_test LABELS process end_to_end)
holdfast_python_test(end_to_end_lodestar_faults MODULE lodestar_faults_test LABELS process end_to_end)
holdfast_python_test(end_to_end_publication_probe MODULE publication_probe_test LABELS process end_to_end)
holdfast_python_test(end_to_end_failing_node MODULE failing_node_test LABELS process end_to_end)
holdfast_python_test(end_to_end_hung_disk MODULE hung_disk_test LABELS process end_to_end)
foreach(name hold hold_detection hold_lifetime hold_ordinary_faults hold_reports)
    holdfast_python_test(end_to_end_${name} MODULE ${name}_test LABELS process end_to_end)
endforeach()
holdfast_python_test(end_to_end_few_validators MODULE few_validators_test LABELS process end_to_end)
holdfast_python_test(incident_verdict MODULE incident_verdict_test LABELS unit end_to_end)
holdfast_python_test(end_to_end_slow_receiver MODULE slow_receiver_test LABELS process end_to_end)
holdfast_python_test(end_to_end_hanging_signer MODULE hanging_signer_test LABELS process end_to_end)
