holdfast_test(net_test
    SOURCES certificate_watch_test.cpp client_test.cpp http_test.cpp net_fixture.cpp overload_test.cpp server_test.cpp sse_test.cpp stream_test.cpp
            test_certificates.cpp tls_reload_test.cpp tls_test.cpp unix_test.cpp url_test.cpp endpoint_test.cpp connections_test.cpp browser_guard_test.cpp
            listener_limits_test.cpp tls_handshake_test.cpp read_rate_test.cpp tagged_exchange_test.cpp
    LINKS net
    LABELS unit threads net)
