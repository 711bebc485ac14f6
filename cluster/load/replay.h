/*
 * replay.h - the state and the stages of `holdfast replay`, a load test that runs a file of
 * invoices as orders. replay.c reads the command line and the file, and then runs the two stages
 * below, which call the cluster.
 *
 * If a stage fails, it reports the error, sets the exit code and returns false.
 */
#ifndef CLUSTER_REPLAY_H
#define CLUSTER_REPLAY_H

#include "cli/cli.h"
#include "histogram.h"
#include "replay_plan.h"

struct replay {
    struct cli *cli;
    struct orders orders;
    struct replay_plan plan;
    hf_line *lines;  /* plan.lines, converted for the client library */
    int64_t stock;   /* the initial units on hand of every SKU */
    int64_t clients; /* the number of invoices, or batches of invoices, in flight at once */
    int64_t batch;   /* the number of invoices per call */
    bool overwrite;  /* true if existing stock levels are reset too */
};

static inline const char *replay_invoice_id(const struct replay *replay, size_t invoice)
{
    return id_table_text(&replay->orders.invoices, replay->plan.invoices[invoice].invoice);
}

/* ---- stage 1: preparation (replay_prepare.c) ---- */

/* struct replay_found counts the SKUs or order ids that already exist in the cluster. `names` holds
 * the first few of them, for error messages. */
#define REPLAY_MAX_LISTED_IDS 3
struct replay_found {
    size_t count;
    const char *names[REPLAY_MAX_LISTED_IDS];
};

/* The stock levels and orders in the file that already exist in the cluster. */
struct replay_existing {
    struct replay_found stocks;
    struct replay_found orders;
    const char *held_sku; /* a SKU whose reserved units exceed the initial stock, or NULL */
    int64_t held;         /* the reserved units of held_sku */
};

/* Finds the stock levels and orders that already exist. Changes nothing. */
bool replay_find_existing(const struct replay *replay, struct replay_existing *existing);

/* Sets the initial stock of every SKU in the file. Without `overwrite`, fails if another client has
 * created one of the stock levels since replay_find_existing. */
bool replay_set_stocks(const struct replay *replay);

/* ---- stage 2: the orders (replay_run.c) ---- */

struct replay_outcome {
    uint64_t granted;       /* orders that were reserved */
    uint64_t refused;       /* orders that were refused for insufficient stock */
    uint64_t reserve_lines; /* the lines of all granted and refused orders */
    int64_t units_sold;
    int64_t returned_units;
    double seconds; /* from the start of the first call to the end of the last */
    struct histogram latency;
};

/* Runs every invoice of the plan. */
bool replay_run(const struct replay *replay, struct replay_outcome *outcome);

#endif
