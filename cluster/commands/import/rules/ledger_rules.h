/*
 * ledger_rules.h - reads the ledger's version, settings and pending adjustments. These determine
 * how the ledger treats an import.
 */
#ifndef CLUSTER_LEDGER_RULES_H
#define CLUSTER_LEDGER_RULES_H

#include <holdfast/messages.h>

#include "cli/cli.h"

/* The first ledger version in which an imported quantity may be negative. This version also added:
 * - damaged and inspection quantities (--marks) in feeds, which are dated stock lists
 * - feeds that list every stock level (--complete)
 * - the request fields orders_until and net_of_backordered
 * - the dry run of an undo */
#define IMPORT_SIGNED_VERSION 5

struct ledger_rules {
    unsigned version;           /* 0 if no node reported it */
    int64_t largest_adjustment; /* maximum units in one adjustment; 0 means unlimited */
    /* True if an adjustment above that maximum waits for approval instead of being refused. */
    bool larger_adjustments_wait;
    /* True if units that are marked as damaged or under inspection regain that mark when one feed
     * omits them and a later feed finds them again. */
    bool keep_missing_marks;
};

/* Returns whether the ledger has the rules of `version`. An unknown version counts as the newest,
 * because the ledger itself refuses what it does not support. */
static inline bool ledger_rules_have(const struct ledger_rules *rules, unsigned version)
{
    return rules->version == 0 || rules->version >= version;
}

/* Reads the version. If no node answers, the error is left for the next call to the cluster to
 * report. */
void ledger_rules_read_version(struct ledger_rules *rules, struct cli *cli);
/* Reads the settings, which keep their defaults if the user may not read them. Returns false after
 * reporting that the cluster did not answer. */
bool ledger_rules_read_settings(struct ledger_rules *rules, struct cli *cli);
/* Checks that the ledger has at least `version`. If not, reports that `feature`, such as "--marks",
 * needs a newer version, and returns false. */
bool ledger_rules_require(const struct ledger_rules *rules, struct cli *cli, unsigned version,
                          const char *feature);

/* Finds out whether the ledger has no stock levels. `is_empty` is false if the user may not list
 * them. Returns false after reporting that the cluster did not answer. */
bool ledger_is_empty(struct cli *cli, bool counts_retired, bool *is_empty);

/* Passes each pending adjustment that the user may read to `visit`. Returns false after reporting
 * that the cluster did not answer. */
typedef void (*pending_visitor)(void *user, const hf_v1_waiting_adjustment *pending);
bool pending_adjustments_visit(struct cli *cli, pending_visitor visit, void *user);

#endif
