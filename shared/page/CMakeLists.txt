# page.html, page.css and page.js are embedded in the programs.
set(files ${CMAKE_CURRENT_BINARY_DIR}/files.cpp)
add_custom_command(OUTPUT ${files} DEPENDS page.html page.css page.js embed.cmake VERBATIM
                   COMMAND ${CMAKE_COMMAND} -D OUT=${files} -D FROM=${CMAKE_CURRENT_SOURCE_DIR} -P ${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake)
holdfast_alone(${files})
holdfast_module(page
    SOURCES html.cpp page.cpp components.cpp error_page.cpp shared_page.cpp number_text.cpp ${files}
    LINKS net base OpenSSL::Crypto)
