// The system's certificate authorities, loaded once. Only for the sources of this folder that include curl.
#pragma once

#include <curl/curl.h>

namespace holdfast::net {

// Makes `easy` verify servers against libcurl's default CA bundle and directory through a shared store, which is reloaded when
// either changes. Debian's libcurl would parse the bundle for every connection and block the loop for tens of milliseconds.
void use_system_trust(CURL* easy);

}  // namespace holdfast::net
