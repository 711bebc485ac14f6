/* change.h - sends the command of a subcommand that changes the ledger. */
#ifndef CLUSTER_CHANGE_H
#define CLUSTER_CHANGE_H

#include "cli.h"
#include "output/render.h"

struct change_outcome {
    /* True if the command must be sent again to finish its work: a count (stocktake) still has
     * lines to post, or an undo still has stock levels to restore. */
    bool is_unfinished;
};

/* Reviews the request (checks/review.h), sends it with the id from --request-id, and prints the
 * result. */
struct change_outcome change_run_request(struct cli *cli, hf_request *request);

#endif
