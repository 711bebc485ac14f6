/*
 * backups.h - a checkpoint of this node's state for somebody who copies it away: taken when it is
 * asked for, read in parts, removed when it has been read or nobody asks any more.
 *
 *   idle -> taking (pool) -> held <-> reading (pool)
 *                              \-> removing (pool) -> idle
 *
 * It is apart from snapshots.h: it needs no log after it, so it holds back none, and no follower
 * waits for it. Its files are hard links: it costs the room of what the state has left behind
 * since.
 *
 * Bounds: one backup, one part at a time. It goes when nobody has asked for it in
 * CHECKPOINT_KEPT_MS, and when the disk gets low. What a part costs in time is its owner's to
 * bound. Threads: the loop's; files are read in the pool. Errors: our own disk's end the process
 * (core_fail); what is asked for is judged.
 */
#ifndef NODE_CORE_BACKUPS_H
#define NODE_CORE_BACKUPS_H

#include "base/hash.h"
#include "core/pool_work.h"
#include "storage/backup.h"

struct core;
struct backups;

struct backups *backups_new(struct core *core);
/* Nothing of it may run in the pool. */
void backups_free(struct backups *backups); /* NULL is allowed */
/* Removes what is not needed any more: core_upkeep. */
void backups_upkeep(struct backups *backups);
/* Is the state being read to make one? Then it must not be replaced. */
bool backups_is_taking(const struct backups *backups);

/* Somebody who waits for a checkpoint, or for a part of it. The caller's, until `ended`, which is
 * called once if the call was true, and never from within it. */
struct backup_wait {
    void (*ended)(struct backup_wait *wait);
    bool ok;            /* else why not: */
    struct error error; /* the node stops */
    struct buffer data; /* of a part; the caller's */
};

/* Takes one, of all that is applied now or more. False: not now, and why. */
bool backups_begin(struct backups *backups, struct backup_wait *wait, struct error *why);

/* The one that is there: its name, which no other one has, and what it says of itself, without
 * sums. NULL: it is gone, or never was. */
const struct backup_description *backups_find(const struct backups *backups, struct hash128 name);
struct hash128 backups_name(const struct backups *backups);

/* Reads up to max_bytes of a file of the list. False: it is gone, there is no such byte, or another
 * part is being read; and why. */
bool backups_read(struct backups *backups, struct hash128 name, size_t file, uint64_t offset,
                  size_t max_bytes, struct backup_wait *wait, struct error *why);

/* Of a file of the backup that is there: equal for copies of the same immutable file. Empty if the
 * file can change. */
struct bytes backups_identity(const struct backups *backups, size_t file);
/* A file with an identity need not be read if the client has a copy, and supplies its checksum. */
bool backups_may_skip(const struct backups *backups, struct hash128 name, size_t file,
                      struct error *why);
void backups_skip(struct backups *backups, size_t file, uint32_t checksum);

/* All files have been skipped or read, each from its beginning to its end: the description, with
 * the sums of what was read. The files go; the description can be asked for until another backup
 * begins. False: some have not, or it is gone. */
bool backups_finish(struct backups *backups, struct hash128 name, struct bytes *description,
                    struct error *why);
/* Nobody will read the rest. */
void backups_abandon(struct backups *backups, struct hash128 name);

#endif
