add_subdirectory(common)
add_subdirectory(relayer)
add_subdirectory(sidecar)
# Lets a DV node do the sidecar's job.
holdfast_module(stakewise_instance
    SOURCES instance/vault_extension.cpp instance/vault_options.cpp instance/vault_signing.cpp
    LINKS stakewise distributed_instance)
