# Notifications to the operator: --notify.
holdfast_module(notify
    SOURCES events.cpp dispatcher.cpp notifications.cpp receiver.cpp
    LINKS status_page healthcheck duties net base)
