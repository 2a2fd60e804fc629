// The shipped main functions, compiled again under other names.
#include "tests/world/os/system.hpp"

int holdfast_main(int argc, char** argv);
int primary_main(int argc, char** argv);
int secondary_main(int argc, char** argv);
int dv_node_main(int argc, char** argv);
int protector_main(int argc, char** argv);
int signer_main(int argc, char** argv);
int relayer_main(int argc, char** argv);
int sidecar_main(int argc, char** argv);
int sim_main(int argc, char** argv);

// NOLINTBEGIN(bugprone-suspicious-include)
#define main holdfast_main
#include "cli/main.cpp"
#undef main
#define main primary_main
#include "primary/main.cpp"
#undef main
#define main secondary_main
#include "secondary/main.cpp"
#undef main
#define main dv_node_main
#include "distributed/main.cpp"
#undef main
#define main protector_main
#include "protector/main.cpp"
#undef main
#define main signer_main
#include "signer/main.cpp"
#undef main
#define main relayer_main
#include "stakewise/relayer/main.cpp"
#undef main
#define main sidecar_main
#include "stakewise/sidecar/main.cpp"
#undef main
#define main sim_main
#include "simulator/main.cpp"
#undef main
// NOLINTEND(bugprone-suspicious-include)

namespace holdfast::world {

MainFunction shipped_main(std::string_view program) {
    if (program == "holdfast") return holdfast_main;
    if (program == "holdfast-primary") return primary_main;
    if (program == "holdfast-secondary") return secondary_main;
    if (program == "holdfast-dv-node") return dv_node_main;
    if (program == "holdfast-protector") return protector_main;
    if (program == "holdfast-signer") return signer_main;
    if (program == "holdfast-relayer") return relayer_main;
    if (program == "holdfast-sidecar") return sidecar_main;
    return program == "holdfast-sim" ? sim_main : nullptr;
}

}  // namespace holdfast::world
