// holdfast-host ORIGIN SEED: runs programs in virtual time for a test script. ORIGIN is the initial Unix time in seconds.
// Each line of standard input is a command in JSON (host.hpp), and each line of standard output is a reply.
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <memory>
#include <string>

#include "tests/world/host/host.hpp"

int main(int argc, char** argv) {
    using namespace holdfast;
    if (argc != 3) {
        std::fputs("usage: holdfast-host ORIGIN SEED\n", stderr);
        return 2;
    }
    world::System& system =
        world::System::create(WallTime{std::chrono::seconds{std::stoll(argv[1])}}, {}, std::stoull(argv[2]));
    // Never destroyed, like the System whose processes refer to it.
    static world::Host& host = *new world::Host{system};  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)
    const std::unique_ptr<Json::CharReader> reader{Json::CharReaderBuilder{}.newCharReader()};
    Json::StreamWriterBuilder writer;
    writer["indentation"] = "";
    char* line = nullptr;  // std::getline on std::cin reads one character at a time
    std::size_t capacity = 0;
    for (ssize_t size = 0; (size = ::getline(&line, &capacity, stdin)) > 0;) {
        Json::Value command;
        if (!reader->parse(line, line + size, &command, nullptr)) return 2;
        const std::string reply = Json::writeString(writer, host.execute(command));
        std::cout << reply << std::endl;
    }
    std::free(line);  // NOLINT(cppcoreguidelines-no-malloc): allocated by getline
    return 0;
}
