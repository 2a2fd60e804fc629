holdfast_module(stakewise
    SOURCES cluster.cpp error_detail.cpp execution.cpp network.cpp relayer_task.cpp signing.cpp ssv.cpp ssv_events.cpp log_range.cpp node_pool.cpp deposit_lookup.cpp
    LINKS base ethereum signing distributed beacon net OpenSSL::Crypto PkgConfig::JSONCPP)
