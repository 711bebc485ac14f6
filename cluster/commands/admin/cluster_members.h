/*
 * cluster_members.h - the steps of a membership change, shared by the subcommands that combine
 * them. On failure, the functions print the error and set the exit code.
 */
#ifndef CLUSTER_CLUSTER_MEMBERS_H
#define CLUSTER_CLUSTER_MEMBERS_H

#include "cli/cli.h"

/* ---- defined in cluster_members.c ---- */

/* Parses the first operand as a node id. Returns false if it is invalid. */
bool members_read_id(struct cli *cli, uint64_t *id);
/* Reports a membership change that failed with `verdict`. */
void members_fail(struct cli *cli, hf_verdict verdict, const char *message);
void members_print_json(const hf_membership *membership);
/* Sleeps between two polls of the cluster. */
void members_pause(void);
/* Waits until a standby has caught up, promotes it, and prints the result. */
void members_promote(struct cli *cli, uint64_t id);

/* ---- defined in cluster_replace.c ---- */

/* Adds the empty node at `endpoint` as a standby, starts it, and prints the result. */
void members_add_empty(struct cli *cli, uint64_t id, const char *peer_address,
                       const char *endpoint);

#endif
