# The Keymanager API's storage in an instance's data directory.
holdfast_module(keymanager_store SOURCES key_registry.cpp key_files.cpp pairing_key.cpp LINKS signing ethereum json_tree base OpenSSL::Crypto PkgConfig::JSONCPP)
