/* change.h - sends the command of a subcommand that changes the ledger. */
#ifndef CLUSTER_CHANGE_H
#define CLUSTER_CHANGE_H

#include "cli.h"
#include "output/render.h"

struct change_outcome {
    bool is_applied; /* the verdict is OK, and the result is not a replay */
    /* True if the command must be sent again to finish its work: a count (stocktake) still has
     * lines to post, or an undo still has stock levels to restore. */
    bool is_unfinished;
};

/* Sends the request with the id from --request-id, and prints the result. */
struct change_outcome change_run_request(struct cli *cli, hf_request *request);

#endif
