/*
 * ledger_rules.h - reads what determines how the ledger treats an import: its version, its settings
 * and its pending adjustments.
 */
#ifndef CLUSTER_LEDGER_RULES_H
#define CLUSTER_LEDGER_RULES_H

#include <holdfast/messages.h>

#include "cli/cli.h"

/* The first ledger version in which an observed quantity may be negative. This version also
 * added damaged and inspection quantities in feeds (--marks), complete feeds, orders_until,
 * net_of_backordered and the dry run of an undo. */
#define IMPORT_SIGNED_VERSION 5

struct ledger_rules {
    unsigned version;           /* 0 if no node reported it */
    int64_t largest_adjustment; /* 0: unlimited */
    bool larger_adjustments_wait;
    bool keep_missing_marks;
};

/* Returns whether the ledger has the rules of `version`. An unknown version counts as the newest,
 * because the ledger itself refuses what it does not support. */
static inline bool ledger_rules_have(const struct ledger_rules *rules, unsigned version)
{
    return rules->version == 0 || rules->version >= version;
}

/* Reads the version. Reports no error: if no node answers, the next call fails. */
void ledger_rules_read_version(struct ledger_rules *rules, struct cli *cli);
/* Reads the settings, which keep their defaults if the user may not read them. Returns false after
 * reporting that the cluster did not answer. */
bool ledger_rules_read_settings(struct ledger_rules *rules, struct cli *cli);
/* Returns false after reporting that `feature`, such as "--marks", needs a newer ledger version. */
bool ledger_rules_require(const struct ledger_rules *rules, struct cli *cli, unsigned version,
                          const char *feature);

/* Passes each pending adjustment that the user may read to `visit`. Returns false after reporting
 * that the cluster did not answer. */
typedef void (*pending_visitor)(void *user, const hf_v1_waiting_adjustment *pending);
bool pending_adjustments_visit(struct cli *cli, pending_visitor visit, void *user);

#endif
