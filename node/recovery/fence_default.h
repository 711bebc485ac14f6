/*
 * fence_default.h - decides whether a recovery fences the old cluster (fence.h).
 *
 * An explicit --fence-predecessor decides, and a rehearsal never fences. Otherwise the recovery
 * fences, but only if the old cluster appears to be down, so that a mistaken recovery cannot stop a
 * healthy cluster. If it is not known to be down, these functions fail, and the error asks for an
 * explicit value. The checks may block for a few seconds.
 */
#ifndef NODE_FENCE_DEFAULT_H
#define NODE_FENCE_DEFAULT_H

#include "config/options.h"
#include "raft/member_list.h"
#include "storage/data_directory.h"

/* An empty note, which exists if the recovery had an explicit --fence-predecessor on. */
#define FENCE_CONFIRMED_NOTE "replacement-confirmed"

/* Returns true if the directory with this member list needs an explicit --fence-predecessor, and
 * has none. Only a voter's directory has a default, because a standby's is also used for drills. */
bool fence_default_is_missing(const struct node_options *options,
                              const struct member_list *members);

/* For --force-new-cluster. Fails if another of the old `members` accepts connections, or cannot be
 * checked from this machine. The directory may predate the cluster that is in service, so this also
 * checks the new node's peer `address`, as for a restore. */
[[nodiscard]] bool fence_default_for_directory(const struct node_options *options,
                                               const struct member_list *members,
                                               const char *address, bool *fences,
                                               struct error *error);

/* For --restore. A backup does not list the old members, but each running member dials the others.
 * This function therefore listens at the new node's peer address, and fails if a node connects. */
[[nodiscard]] bool fence_default_for_restore(const struct node_options *options, bool *fences,
                                             struct error *error);

/* Records the decision in the new cluster's directory. */
[[nodiscard]] bool fence_default_store(const struct node_options *options,
                                       const struct data_directory *directory, struct error *error);

/* For the start of a provisional cluster (provisional.h), before it opens any port. The recovery
 * has decided only about `listed_address`, and a rehearsal about none. If the node is configured
 * with another peer address, this function listens there as for a restore, unless the recovery had
 * --fence-predecessor on. A copy that fences nothing is checked too, because it would answer that
 * member's clients. */
[[nodiscard]] bool fence_default_for_start(const struct node_options *options,
                                           const struct data_directory *directory,
                                           const char *listed_address, bool is_rehearsal,
                                           struct error *error);

#endif
