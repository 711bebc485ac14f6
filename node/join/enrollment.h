/*
 * enrollment.h - how an empty node that runs with --join gets its identity.
 *
 *   EMPTY ── prepare ──► PREPARED ── commit ──► MEMBER
 *
 * Prepare stores the plan in the data directory and does nothing else. Commit creates the manifest
 * from the plan and then removes the plan. `holdfast cluster init` prepares every founder before it
 * commits the first one. So a founder that is EMPTY while another is a MEMBER has lost its disk,
 * and is never mistaken for the rest of an interrupted init.
 */
#ifndef NODE_JOIN_ENROLLMENT_H
#define NODE_JOIN_ENROLLMENT_H

#include "config/options.h"
#include "holdfast/v1/cluster.pb-c.h"

/* A stored plan always has a cluster id. */
typedef Holdfast__V1__PrepareEnrollmentRequest enrollment_plan;

/* 0 if the text is not 16 hexadecimal digits. */
uint64_t enrollment_cluster_id(const char *text);

/* Validates a plan, whose cluster id may still be empty, for the node at this peer address. */
bool enrollment_check(const enrollment_plan *plan, const char *peer_address, struct error *error);

/* *plan is NULL if none is stored. Free it with enrollment_free. */
bool enrollment_load(const char *data, enrollment_plan **plan, struct error *error);
bool enrollment_store(const char *data, const enrollment_plan *plan, struct error *error);
void enrollment_free(enrollment_plan *plan); /* NULL is allowed */

/* Makes the data directory that of the planned node. The manifest is the commit point. */
bool enrollment_commit(const char *data, const enrollment_plan *plan, struct error *error);
/* Before a node starts: completes a commit that a crash interrupted, if any. */
bool enrollment_recover(const char *data, struct error *error);

/* The fields that every answer has. The response points into the options. */
Holdfast__V1__EnrollmentResponse enrollment_response(const struct node_options *options);

#endif
