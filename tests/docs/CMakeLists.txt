holdfast_python_test(docs_pages MODULE pages_test LABELS tidy docs)
holdfast_python_test(docs_site MODULE site_test LABELS docs PATH ${CMAKE_SOURCE_DIR}/scripts)
holdfast_python_test(docs_commands MODULE commands_test LABELS process docs PROGRAMS ${HOLDFAST_PROGRAMS}
                     PATH ${CMAKE_SOURCE_DIR}/scripts)
holdfast_python_test(docs_metrics MODULE metrics_test LABELS process docs PROGRAMS ${HOLDFAST_PROGRAMS} holdfast-host
                     PATH ${CMAKE_SOURCE_DIR}/scripts)
holdfast_python_test(docs_audit MODULE audit_test LABELS tidy docs)
