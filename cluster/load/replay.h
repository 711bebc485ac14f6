/*
 * replay.h - one replay: a file of orders, and how it shall run. replay.c reads the command line
 * and the file; then come the two stages below, each of which asks the cluster.
 *
 * Both stages say themselves what went wrong, and set the verb's exit code: they return false then.
 */
#ifndef CLUSTER_REPLAY_H
#define CLUSTER_REPLAY_H

#include "cli/verb.h"
#include "histogram.h"
#include "replay_plan.h"

struct replay {
    struct verb *verb;
    struct orders orders;
    struct replay_plan plan;
    hf_line *lines;  /* plan.lines, as the library takes them */
    int64_t stock;   /* units on hand of every SKU at the start */
    int64_t clients; /* invoices, or batches of them, under way at once */
    int64_t batch;   /* invoices that go together in one call */
    bool overwrite;  /* set stocks that are there already, too */
};

static inline const char *replay_invoice_id(const struct replay *replay, size_t invoice)
{
    return id_table_text(&replay->orders.invoices, replay->plan.invoices[invoice].invoice);
}

/* ---- before the first order (replay_prepare.c) ---- */

/* How many ids were found, and the first of them, for people. */
#define REPLAY_NAMED 3
struct replay_found {
    size_t count;
    const char *names[REPLAY_NAMED];
};

/* What the cluster has already of what the file names. */
struct replay_present {
    struct replay_found stocks;
    struct replay_found orders;
    const char *held_sku; /* more units of it are held than --stock would leave; NULL: none */
    int64_t held;
};

/* Looks, and changes nothing. */
bool replay_look(const struct replay *replay, struct replay_present *present);

/* Gives every SKU of the file its stock. Without `overwrite` one that has appeared since the look
 * is refused, not reset. */
bool replay_set_stocks(const struct replay *replay);

/* ---- the orders (replay_run.c) ---- */

struct replay_outcome {
    uint64_t granted;
    uint64_t refused;
    uint64_t reserve_lines;
    int64_t units_sold;
    int64_t returned_units;
    double seconds; /* from the first call to the end of the last one */
    struct histogram latency;
};

/* Runs every invoice of the plan. */
bool replay_run(const struct replay *replay, struct replay_outcome *outcome);

#endif
