holdfast_module(stakewise
    SOURCES cluster.cpp error_detail.cpp network.cpp relayer_task.cpp signing.cpp ssv.cpp node_pool.cpp deposit_lookup.cpp
    LINKS base ethereum signing distributed beacon net OpenSSL::Crypto PkgConfig::JSONCPP)
# What is read from execution clients. An instance needs none of it.
holdfast_module(stakewise_execution SOURCES execution.cpp log_range.cpp ssv_events.cpp LINKS stakewise)
