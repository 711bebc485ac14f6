/*
 * cluster_members.h - the steps of a membership change, for the commands that combine them.
 * Failures are reported, and set the exit code.
 */
#ifndef CLUSTER_CLUSTER_MEMBERS_H
#define CLUSTER_CLUSTER_MEMBERS_H

#include "cli/verb.h"

/* cluster_members.c */

/* Parses the first operand. */
bool members_read_id(struct verb *verb, uint64_t *id);
/* Reports a change whose verdict is not HF_OK. */
void members_fail(struct verb *verb, hf_verdict verdict, const char *message);
void members_print_json(const hf_membership *membership);
/* Sleeps between two polls of the cluster. */
void members_pause(void);
/* Waits until a standby has caught up, promotes it, and prints the result. */
void members_promote(struct verb *verb, uint64_t id);

/* cluster_replace.c */

/* Adds the empty node at `endpoint` as a standby, starts it, and prints the result. */
void members_add_empty(struct verb *verb, uint64_t id, const char *peer_address,
                       const char *endpoint);

#endif
