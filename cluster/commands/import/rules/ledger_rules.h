/*
 * ledger_rules.h - reads the ledger's settings and pending adjustments. These determine
 * how the ledger treats an import.
 */
#ifndef CLUSTER_LEDGER_RULES_H
#define CLUSTER_LEDGER_RULES_H

#include <holdfast/messages.h>

#include "cli/cli.h"

struct ledger_rules {
    int64_t largest_adjustment; /* maximum units in one adjustment; 0 means unlimited */
    /* True if an adjustment above that maximum waits for approval instead of being refused. */
    bool larger_adjustments_wait;
    /* True if units that are marked as damaged or under inspection regain that mark when one feed
     * omits them and a later feed finds them again. */
    bool keep_missing_marks;
};

/* Reads the settings, which keep their defaults if the user may not read them. Returns false after
 * reporting that the cluster did not answer. */
bool ledger_rules_read_settings(struct ledger_rules *rules, struct cli *cli);

/* Finds out whether the ledger has no stock levels. `is_empty` is false if the user may not list
 * them. Returns false after reporting that the cluster did not answer. */
bool ledger_is_empty(struct cli *cli, bool counts_retired, bool *is_empty);

/* Passes each pending adjustment that the user may read to `visit`. Returns false after reporting
 * that the cluster did not answer. */
typedef void (*pending_visitor)(void *user, const hf_v1_waiting_adjustment *pending);
bool pending_adjustments_visit(struct cli *cli, pending_visitor visit, void *user);

#endif
