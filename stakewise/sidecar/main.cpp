// The entry point of holdfast-sidecar; see program.hpp.
#include <utility>

#include "shared/base/program_main.hpp"
#include "stakewise/sidecar/options.hpp"
#include "stakewise/sidecar/program.hpp"

int main(int argc, char** argv) {
    using namespace holdfast::sidecar;
    return holdfast::program_main<Options>("holdfast-sidecar", argc, argv, parse_options,
                                           [](Options options) { return Program{std::move(options)}.run(); });
}
