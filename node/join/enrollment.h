/*
 * enrollment.h - how an empty node that runs with --join gets its node id and cluster id.
 *
 *   EMPTY ── prepare ──► PREPARED ── commit ──► MEMBER
 *
 * Prepare only stores these ids, called the plan, in the data directory. Commit creates the
 * manifest from the plan and then removes the plan.
 *
 * The initial members of a cluster are called founders. `holdfast cluster init` prepares every
 * founder before it commits the first one. An interrupted init therefore never leaves one founder
 * EMPTY while another is a MEMBER. If that combination occurs, the empty founder has lost its disk.
 *
 * In the functions below, `data` is the path of the data directory.
 */
#ifndef NODE_JOIN_ENROLLMENT_H
#define NODE_JOIN_ENROLLMENT_H

#include "config/options.h"
#include "holdfast/v1/cluster.pb-c.h"

/* A stored plan always has a cluster id. */
typedef Holdfast__V1__PrepareEnrollmentRequest enrollment_plan;

/* Parses a cluster id. Returns 0 if the text is not 16 lower-case hexadecimal digits. */
uint64_t enrollment_cluster_id(const char *text);

/* Validates a plan for the node at this peer address. Only the first founder's plan may omit the
 * cluster id, because that founder chooses the id. */
[[nodiscard]] bool enrollment_check(const enrollment_plan *plan, const char *peer_address,
                                    struct error *error);

/* Loads the stored plan, or sets *plan to NULL if there is none. Free it with enrollment_free. */
[[nodiscard]] bool enrollment_load(const char *data, enrollment_plan **plan, struct error *error);
[[nodiscard]] bool enrollment_store(const char *data, const enrollment_plan *plan,
                                    struct error *error);
void enrollment_free(enrollment_plan *plan); /* NULL is allowed */

/* Initializes the data directory from the plan. Writing the manifest is the commit point. */
[[nodiscard]] bool enrollment_commit(const char *data, const enrollment_plan *plan,
                                     struct error *error);
/* Completes a commit that a crash interrupted, if any. Call it before the node starts. */
[[nodiscard]] bool enrollment_recover(const char *data, struct error *error);

/* Returns a response with the fields that all enrollment methods report. It points into
 * `options`. */
Holdfast__V1__EnrollmentResponse enrollment_response(const struct node_options *options);

#endif
