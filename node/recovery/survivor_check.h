/*
 * survivor_check.h - verifies the state and the log from which --force-new-cluster makes a cluster.
 *
 * The new cluster's only member has no peer to repair it, and every other member must begin with a
 * copy of its state. Damage that a standby has survived so far would keep the cluster from growing.
 */
#ifndef NODE_SURVIVOR_CHECK_H
#define NODE_SURVIVOR_CHECK_H

#include "core/core.h"

struct survivor_check {
    struct error problem;  /* the first one; empty if the state is sound */
    struct error log_loss; /* empty unless the log has lost acknowledged entries */
    struct ledger_audit audit;
};

/* Both steps return false only if they cannot tell. */

/* Verifies the checksums of the state's files. Call it before the state is opened, because an open
 * database replaces its files. */
bool survivor_check_files(struct survivor_check *check, const char *data, uint64_t node_id,
                          struct error *error);
/* Then compares the log with its mark, and audits the records of the opened state. */
bool survivor_check_records(struct survivor_check *check, const struct core *core,
                            struct error *error);

bool survivor_is_sound(const struct survivor_check *check);
/* Prints the result, and the damage that the node had recorded. */
void survivor_check_print(const struct survivor_check *check, const struct core *core);

#endif
