holdfast_local_names(server_transport.cpp kToken)
holdfast_local_names(tls_transport.cpp kToken)
holdfast_module(net
    SOURCES certificate_watch.cpp certificates.cpp client_tls.cpp curl_handles.cpp curl_loop.cpp curl_transfer.cpp failures.cpp http.cpp http_client_curl.cpp http_server.cpp name_cache.cpp openssl.cpp
            request_reader.cpp server_connection.cpp server_state.cpp server_transport.cpp sse.cpp tls_context.cpp
            tls_socket.cpp tls_transport.cpp unix_listener.cpp url.cpp endpoint.cpp common_options.cpp listener_options.cpp system_trust.cpp browser_guard.cpp
            certificate_record.cpp peer_certificates.cpp tagged_exchange.cpp loopback_guard.cpp signed_text.cpp
    LINKS base CURL::libcurl OpenSSL::SSL OpenSSL::Crypto)
