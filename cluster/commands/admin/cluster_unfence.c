/*
 * cluster_unfence.c - `holdfast cluster unfence`: lets a fenced cluster serve requests again, by
 * lifting the fence on every member. A cluster is fenced when a recovered cluster replaces it
 * (node/recovery/fence.h).
 */
#include <inttypes.h>
#include <stdio.h>

#include "cli/subcommand.h"
#include "every_node.h"
#include "output/render.h"
#include "split_brain.h"

static void lift(struct cli *cli, const struct node_answer *node)
{
    hf_fence *fence;
    hf_verdict verdict = CLI_CALL(cli, hf_lift_fence(cli->client, node->endpoint, NULL, &fence));
    if (cli->output == OUTPUT_JSON) {
        PRINT_JSON(render_fence, node->endpoint, fence);
    } else if (verdict == HF_OK) {
        printf("node %" PRIu64 " (%s): %s\n", fence->node_id, node->endpoint,
               fence->unchanged ? "was not fenced" : "the fence is lifted");
    }
    if (verdict != HF_OK) {
        cli_fail_node(cli, node->endpoint, verdict, fence->message, "");
    }
    hf_free(fence);
}

static void lift_all(struct cli *cli, const struct endpoints *, struct nodes *nodes)
{
    if (split_brain_print_other_clusters(nodes, "holdfast cluster unfence: ")) {
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "nothing was changed. Name only the fenced cluster's nodes in --endpoints");
        return;
    }
    for (size_t i = 0; i < nodes->count; i++) {
        const struct node_answer *node = &nodes->items[i];
        if (node_answered(node)) {
            lift(cli, node);
        } else if (node->status != NULL) {
            cli_fail_node(cli, node->endpoint, node->status->verdict, node->status->message, "");
        } else {
            /* The member was not queried, because no node knows its client address. The usual cause
             * is that a node of the recovered cluster now runs in place of this member. */
            fprintf(stderr,
                    "warning: node %" PRIu64 " was skipped, because its client address is "
                    "unknown. If it is running, name it in --endpoints\n",
                    node->node_id);
        }
    }
}

static void run_unfence(struct cli *cli)
{
    nodes_run(cli, lift_all);
}

const struct subcommand cluster_unfence_subcommand = {
    .name = "cluster unfence",
    .title = "Let a fenced cluster serve again",
    .summary = "Lift the fence on every member of a cluster that was replaced by a recovery. Exits "
               "with status 3 if a node cannot be reached.",
    .details = "By default, a recovery fences the old cluster. Stop the new cluster "
               "before you lift the fence, or both will sell the same units. The same recovery "
               "cannot fence these nodes again.",
    .examples = "holdfast cluster unfence --endpoints db1.example.com:7070\n",
    .run = run_unfence,
};
