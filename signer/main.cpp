// Entry point of holdfast-signer; see program.hpp.
#include <utility>

#include "shared/base/program_main.hpp"
#include "signer/options.hpp"
#include "signer/program.hpp"

int main(int argc, char** argv) {
    using namespace holdfast::signer;
    return holdfast::program_main<Options>("holdfast-signer", argc, argv, parse_options,
                                           [](Options options) { return Program{std::move(options)}.run(); });
}
