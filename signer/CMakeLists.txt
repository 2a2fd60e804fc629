holdfast_module(signer
    SOURCES access.cpp chain.cpp health.cpp key_ring.cpp options.cpp outcome.cpp program.cpp signature_cache.cpp reports.cpp request.cpp
            service.cpp signatures.cpp signer_page.cpp tally.cpp attestation_batcher.cpp
    LINKS healthcheck page base net ethereum beacon signing protection)

holdfast_program(holdfast-signer SOURCES main.cpp LINKS signer)
