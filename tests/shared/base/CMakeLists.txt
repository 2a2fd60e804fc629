holdfast_test(base_test
    SOURCES base64_test.cpp tick_test.cpp log_throttle_test.cpp config_test.cpp file_test.cpp json_reader_test.cpp json_tree_test.cpp json_writer_test.cpp log_test.cpp metrics_test.cpp new_files_test.cpp program_test.cpp progress_test.cpp task_test.cpp text_test.cpp time_text_test.cpp
            toml_editor_test.cpp toml_error_test.cpp types_test.cpp
            worker_pool_test.cpp service_lifecycle_test.cpp parse_limits_test.cpp resource_limits_test.cpp
            log_queue_test.cpp state_files_test.cpp
    LINKS json_tree base PkgConfig::TOMLPLUSPLUS
    LABELS unit threads base)
