holdfast_local_names(attestation_json.cpp malformed)
holdfast_local_names(sync_book.cpp kTargetAggregators)
holdfast_local_names(node_payloads.cpp read_list)
holdfast_local_names(node_preparation.cpp read_list)
holdfast_module(sim
    SOURCES aggregate_book.cpp block_forge.cpp chain.cpp chain_config.cpp committees.cpp digest.cpp duty_score.cpp exits.cpp
        fork_choice.cpp life_admin.cpp life_cycle.cpp node_registry.cpp
        fork_view.cpp forms.cpp ledger.cpp merkle.cpp payload_book.cpp pool.cpp preparation_book.cpp proposal_book.cpp
        proposers.cpp signature_check.cpp slashing_watch.cpp slot_plan.cpp spec_values.cpp sync_book.cpp mainnet_profile.cpp
        admin.cpp arrivals.cpp attestation_json.cpp builder_bids.cpp claim_queue.cpp desk.cpp desk_blocks.cpp desk_builders.cpp
        desk_payloads.cpp event_hub.cpp faults.cpp intake.cpp keystore_files.cpp consensus_client.cpp client_routes.cpp
        client_spec.cpp quirk_table.cpp quirks.cpp node.cpp node_api.cpp node_blocks.cpp node_builders.cpp node_committees.cpp
        node_duties.cpp node_exits.cpp node_failures.cpp node_gossip.cpp node_duty_quirks.cpp node_quirks.cpp node_payloads.cpp
        node_preparation.cpp node_rewards.cpp options.cpp replies.cpp simulation.cpp branch_admin.cpp incidents.cpp
        node_timing.cpp balances.cpp rewards.cpp
    LINKS base net ethereum blst PkgConfig::JSONCPP OpenSSL::Crypto spdlog::spdlog CLI11::CLI11)
holdfast_program(holdfast-sim SOURCES main.cpp LINKS sim)
