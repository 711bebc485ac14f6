/*
 * survivor_check.h - verifies the state and the log from which --force-new-cluster creates a
 * cluster.
 *
 * The surviving node becomes the new cluster's only member, so no peer can repair its state. Every
 * later member starts with a copy of that state. A damaged state would therefore prevent the new
 * cluster from adding members, even if the old node never noticed the damage.
 */
#ifndef NODE_SURVIVOR_CHECK_H
#define NODE_SURVIVOR_CHECK_H

#include "core/core.h"

struct survivor_check {
    struct error problem;  /* the first problem found in the state; empty if there is none */
    struct error log_loss; /* empty unless the log has lost acknowledged entries */
    struct ledger_audit audit;
};

/* The check has two steps. Each records damage in `check`, and returns false only if it could not
 * be carried out. */

/* Step 1: verifies the checksums of the state's files. Call it before the state is opened, because
 * an open database replaces its files. */
[[nodiscard]] bool survivor_check_files(struct survivor_check *check, const char *data,
                                        uint64_t node_id, struct error *error);
/* Step 2: audits the records of the opened state. Also detects lost log entries, by comparing the
 * end of the log with a separately recorded position (storage/log_mark.h). */
[[nodiscard]] bool survivor_check_records(struct survivor_check *check, const struct core *core,
                                          struct error *error);

bool survivor_state_is_intact(const struct survivor_check *check);
/* Prints the result, and any damage that the node had recorded earlier. */
void survivor_check_print(const struct survivor_check *check, const struct core *core);

#endif
