holdfast_local_names(service.cpp kOk)
holdfast_module(relayer
    SOURCES account_keystore.cpp body.cpp registry.cpp chain.cpp claims.cpp intake.cpp ipfs.cpp listing.cpp manager.cpp node_names.cpp options.cpp
            oracle_shares.cpp program.cpp reports.cpp service.cpp shares.cpp status.cpp status_page.cpp store.cpp token.cpp operator_access.cpp
    LINKS base net page ethereum beacon signing storage stakewise_execution)

holdfast_program(holdfast-relayer SOURCES main.cpp LINKS relayer)
