#include "cli/distributed/distributed_commands.hpp"

namespace holdfast::cli {

CommandGroup distributed_group() {
    return {"holdfast distributed",
            "manage distributed validator (DV) clusters in Obol's format",
            {{"check", "verify every hash, signature, share and file of a cluster", run_distributed_check},
             {"create", "create a cluster on one machine, from new or existing keys", run_distributed_create},
             {"identity", "create a node's address and certificate for the other nodes", run_distributed_identity},
             {"plan", "write the plan to generate keys (DKG), add validators or reshare", run_distributed_plan},
             {"generate", "carry out a plan with the other operators", run_distributed_generate},
             {"test", "test a running cluster before the deposit, ending with a threshold signature", run_distributed_test},
             {"status", "show the state of every node", run_distributed_status},
             {"deposit", "sign further deposits with partial signatures exchanged as files", run_distributed_deposit},
             {"fee-recipient", "show or change the fee recipient and gas limit", run_distributed_fee_recipient},
             {"exit", "exit validators with partial signatures exchanged as files", run_distributed_exit},
             {"combine", "recover the validator keys from a threshold of shares", run_distributed_combine},
             {"history", "convert slashing-protection data between validator keys and shares", run_distributed_history},
             {"stop", "permanently stop a node's old shares after a resharing", run_distributed_stop},
             {"take", "import the old shares' slashing-protection data into a new node", run_distributed_take}},
            "Examples:\n"
            "  holdfast distributed create --dir cluster --nodes 4 --validators 1 --chain hoodi \\\n"
            "    --fee-recipient 0x.. --withdrawal 0x..\n"
            "  holdfast distributed check cluster\n"};
}

}  // namespace holdfast::cli
