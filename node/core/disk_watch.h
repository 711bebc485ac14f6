/*
 * disk_watch.h - monitors free disk space and background errors of the state database, so that the
 * node can react before a write fails.
 *
 * A full disk is fatal (rule 2 in docs/internals/replication.md). When free space falls below
 * core_config.disk_reserve_bytes:
 * - The leader refuses commands, because they grow the log. It still accepts commands that revoke a
 *   user's access or change settings. Reads continue, and so do the cluster's own entries
 * (barriers, expiry and membership changes).
 * - The leader transfers leadership, because another node may have space.
 * - A follower keeps replicating, because the cluster may need it for a majority.
 * - A snapshot is taken early, because trimming the log frees space (see snapshots.c).
 *
 * Commands are accepted again once free space exceeds the reserve by an eighth, which prevents
 * flapping.
 *
 * The leader cannot always tell which voter has space, because earlier releases do not report it.
 * The leader therefore transfers leadership to the reachable voter with the next id. If that voter
 * is low on space too, it does the same, and so on. This pass through the voters is a "round". If a
 * target does not take over or dies, the next voter is tried.
 *
 * Each node takes part in at most one round per DISK_HANDOVER_MS, which keeps leadership stable
 * when all disks are low. Between rounds, a leader transfers only to a voter that reports enough
 * space.
 *
 * All functions run on the event loop. Free space is measured in the thread pool, because statvfs
 * may block. A failed measurement is fatal (core_fail), and database errors go to damage_or_fail.
 */
#ifndef NODE_CORE_DISK_WATCH_H
#define NODE_CORE_DISK_WATCH_H

#include <stdint.h>

#include "base/error.h"
#include "core/membership/contacts.h"

struct core;
struct disk_watch;

struct disk_watch *disk_watch_new(struct core *core);
/* Frees the watch. No measurement may be running in the pool. */
void disk_watch_free(struct disk_watch *watch); /* NULL is allowed */

/* Starts a check when one is due, and transfers leadership if the disk is low. Called by
 * core_upkeep. */
void disk_watch_upkeep(struct disk_watch *watch);

/* Gets the last measured free space. Returns false before the first measurement. */
bool disk_watch_free_bytes(const struct disk_watch *watch, uint64_t *free_bytes);
/* Returns true if free space fell below the reserve and has not yet recovered to 9/8 of it. */
bool disk_watch_is_low(const struct disk_watch *watch);
/* Returns true if there is too little space even for a backup. A backup keeps obsolete files alive,
 * but an operator needs one before purging history, so it may use a part of the reserve. */
bool disk_watch_is_critical(const struct disk_watch *watch);
/* Returns the disk status that this node reports to its leader. */
enum peer_disk disk_watch_report(const struct disk_watch *watch);
/* Returns true and sets `why` if this node, as the leader, must refuse commands. */
[[nodiscard]] bool disk_watch_refuses(const struct disk_watch *watch, struct error *why);

#endif
