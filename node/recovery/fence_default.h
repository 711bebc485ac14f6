/*
 * fence_default.h - decides whether a recovery fences the old cluster (fence.h).
 *
 * An explicit --fence-predecessor decides, and a rehearsal never fences. Otherwise the recovery
 * fences, but only if the old cluster appears to be down, so that a mistaken recovery cannot stop a
 * healthy cluster. If it is not known to be down, these functions fail, and the error asks for an
 * explicit value. Both may block for a few seconds.
 */
#ifndef NODE_FENCE_DEFAULT_H
#define NODE_FENCE_DEFAULT_H

#include "config/options.h"
#include "raft/member_list.h"

/* Returns true if the directory with this member list needs an explicit --fence-predecessor, and
 * has none. Only a voter's directory has a default, because a standby's is also used for drills. */
bool fence_default_is_missing(const struct node_options *options,
                              const struct member_list *members);

/* For --force-new-cluster. Fails if another of the old `members` accepts connections, or cannot be
 * checked from this machine. The directory may predate the cluster that is in service, so this also
 * checks the new node's peer `address`, as for a restore. */
bool fence_default_for_directory(const struct node_options *options,
                                 const struct member_list *members, const char *address,
                                 bool *fences, struct error *error);

/* For --restore. A backup does not list the old members, but each running member dials the others.
 * This function therefore listens at the new node's peer address, and fails if a node connects. */
bool fence_default_for_restore(const struct node_options *options, bool *fences,
                               struct error *error);

#endif
