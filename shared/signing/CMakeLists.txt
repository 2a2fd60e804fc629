holdfast_cold(builder_settings_json.cpp client_files.cpp fee_recipient_file.cpp folder_use.cpp key_folder.cpp key_locks.cpp
    key_storage.cpp key_tables.cpp keystore_progress.cpp proposer_config.cpp settings_files.cpp yaml.cpp
    keymanager/key_registry.cpp keymanager/key_files.cpp keymanager/pairing_key.cpp keymanager/stored_alarms.cpp
    keymanager/followed_sources.cpp keymanager/registry_database.cpp keymanager/shared_sources.cpp)
holdfast_module(signing
    SOURCES approval.cpp builder_settings.cpp builder_settings_json.cpp client_files.cpp folder_use.cpp guarded_signer.cpp
        key_folder.cpp key_locks.cpp key_settings.cpp key_storage.cpp key_tables.cpp key_vault.cpp keystore.cpp
        keystore_directory.cpp keystore_progress.cpp local_door.cpp message.cpp keystore_cache.cpp prepared_message.cpp
        yaml.cpp proposer_config.cpp fee_recipient_file.cpp scrypt.cpp settings_files.cpp keymanager/key_registry.cpp
        keymanager/key_files.cpp keymanager/pairing_key.cpp keymanager/stored_alarms.cpp keymanager/followed_sources.cpp
        keymanager/registry_database.cpp keymanager/shared_sources.cpp
    LINKS ethereum json_tree storage base net PkgConfig::JSONCPP OpenSSL::Crypto unistring)
target_link_libraries(holdfast_signing PRIVATE PkgConfig::SODIUM PkgConfig::YAML PkgConfig::TOMLPLUSPLUS)
add_subdirectory(remote)
