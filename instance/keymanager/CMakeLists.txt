holdfast_module(keymanager
    SOURCES access.cpp api.cpp key_sync.cpp local_api.cpp manager.cpp manager_sync.cpp pairing.cpp protectors.cpp requests.cpp
    LINKS healthcheck duties protection keymanager_store signing ethereum net base OpenSSL::Crypto PkgConfig::JSONCPP)
