// The entry point of holdfast-relayer; see program.hpp.
#include <utility>

#include "shared/base/program_main.hpp"
#include "stakewise/relayer/options.hpp"
#include "stakewise/relayer/program.hpp"

int main(int argc, char** argv) {
    using namespace holdfast::relayer;
    return holdfast::program_main<Options>("holdfast-relayer", argc, argv, parse_options,
                                           [](Options options) { return Program{std::move(options)}.run(); });
}
