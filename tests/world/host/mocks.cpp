// The main functions of the mocks, compiled again under other names.
#include "tests/world/host/mocks.hpp"

int mock_signer_main(int argc, char** argv);
int mock_middleware_main(int argc, char** argv);
int mock_vault_main(int argc, char** argv);

// NOLINTBEGIN(bugprone-suspicious-include)
#define main mock_signer_main
#include "tests/mocks/mock_signer/main.cpp"
#undef main
#define main mock_middleware_main
#include "tests/mocks/mock_middleware/main.cpp"
#undef main
#define main mock_vault_main
#include "tests/mocks/mock_vault/main.cpp"
#undef main
// NOLINTEND(bugprone-suspicious-include)

namespace holdfast::world {

MainFunction mock_main(std::string_view program) {
    if (program == "holdfast-mock-signer") return mock_signer_main;
    if (program == "holdfast-mock-middleware") return mock_middleware_main;
    return program == "mock_vault_cluster" ? mock_vault_main : nullptr;
}

}  // namespace holdfast::world
