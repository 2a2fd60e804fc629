holdfast_cold(config.cpp config_reader.cpp new_files.cpp options_file.cpp parse_limits.cpp program.cpp progress.cpp
    resource_limits.cpp secret_files.cpp service_lifecycle.cpp systemd.cpp toml_editor.cpp toml_error.cpp)
holdfast_module(base
    SOURCES alarms.cpp assert.cpp base64.cpp log_throttle.cpp progress.cpp config.cpp config_reader.cpp file.cpp json_fields.cpp json_reader.cpp json_writer.cpp log.cpp metrics.cpp new_files.cpp notifier.cpp program.cpp aes_gcm.cpp
            random.cpp real_clock.cpp result.cpp systemd.cpp task_group.cpp text.cpp time.cpp time_text.cpp toml_editor.cpp toml_error.cpp types.cpp virtual_clock.cpp worker_pool.cpp service_lifecycle.cpp
            parse_limits.cpp options_file.cpp resource_limits.cpp secret_files.cpp environment.cpp event_loop.cpp output.cpp
            file_stamps.cpp file_thread.cpp log_queue.cpp service_process.cpp state_files.cpp
    LINKS holdfast_boost OpenSSL::Crypto spdlog::spdlog)
# Private, so that dependent modules do not compile against these libraries.
target_link_libraries(holdfast_base PRIVATE CLI11::CLI11 PkgConfig::PROMETHEUS PkgConfig::SIMDJSON PkgConfig::SYSTEMD
    PkgConfig::TOMLPLUSPLUS unistring)
# The commit is looked up at every build, and compiled into this one small file.
set(version_source ${CMAKE_CURRENT_BINARY_DIR}/version.cpp)
add_custom_target(holdfast_version BYPRODUCTS ${version_source} VERBATIM COMMENT "Looking up the commit"
    COMMAND ${CMAKE_COMMAND} -D OUT=${version_source} -D ROOT=${CMAKE_SOURCE_DIR} -D VERSION=${PROJECT_VERSION}
            -P ${CMAKE_SOURCE_DIR}/cmake/write_version.cmake)
target_sources(holdfast_base PRIVATE ${version_source})
add_dependencies(holdfast_base holdfast_version)
# jsoncpp trees are a separate library because the protector reads JSON only with simdjson.
holdfast_module(json_tree SOURCES json_tree.cpp LINKS base PkgConfig::JSONCPP)
