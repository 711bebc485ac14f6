/*
 * backups.h - provides a checkpoint of this node's state to a backup client.
 *
 * The checkpoint is created on request and read in parts. It is removed when the client has
 * finished, when no request has arrived for the configured time (checkpoint_kept_ms), or when disk
 * space is critically low.
 *
 *   idle -> taking (pool) -> held <-> reading (pool)
 *                              \-> removing (pool) -> idle
 *
 * Backups are independent of snapshots (snapshots.h). They do not keep the log from being trimmed,
 * and no follower waits for them. The checkpoint's files are hard links, so they take extra space
 * only after the database has deleted its own links.
 *
 * There is one backup at a time, and one part is read at a time. The caller is responsible for rate
 * limiting. All functions run on the event loop, and files are read in the thread pool. Request
 * arguments are validated. Damage is recorded, and any other disk error is fatal (core_fail).
 */
#ifndef NODE_CORE_BACKUPS_H
#define NODE_CORE_BACKUPS_H

#include "base/hash.h"
#include "core/pool_work.h"
#include "storage/backup.h"

struct core;
struct backups;

struct backups *backups_new(struct core *core);
/* Frees the module. None of its jobs may be running in the pool. */
void backups_free(struct backups *backups); /* NULL is allowed */
/* Removes a checkpoint that is no longer needed. Called by core_upkeep. */
void backups_upkeep(struct backups *backups);
/* Returns true while a checkpoint is being created. The state must not be replaced during that
 * time. */
bool backups_is_taking(const struct backups *backups);

/* A pending call of backups_begin or backups_read. The caller must keep it valid until `ended` is
 * called. If the function returns true, `ended` is called exactly once, and never before the
 * function returns. */
struct backup_wait {
    void (*ended)(struct backup_wait *wait);
    bool ok;            /* whether the operation succeeded */
    struct error error; /* set if `ok` is false */
    struct buffer data; /* bytes read by backups_read; the caller frees them */
};

/* Starts creating a backup that includes every entry applied so far. Returns false and sets `why`
 * if that is not possible now. */
[[nodiscard]] bool backups_begin(struct backups *backups, struct backup_wait *wait,
                                 struct error *why);

/* backups_find returns the description of the backup with this name, or NULL if it does not exist.
 * The checksums are not filled in until backups_finish. backups_name returns the current backup's
 * unique name. */
const struct backup_description *backups_find(const struct backups *backups, struct hash128 name);
struct hash128 backups_name(const struct backups *backups);

/* Starts reading up to `max_bytes` of a file, given by its position in the description's list.
 * Returns false and sets `why` if the backup is gone, the position is invalid, or another part is
 * being read. */
[[nodiscard]] bool backups_read(struct backups *backups, struct hash128 name, size_t file,
                                uint64_t offset, size_t max_bytes, struct backup_wait *wait,
                                struct error *why);

/* Returns the identity of a file of the current backup. Copies of the same immutable file have the
 * same identity. The result is empty for a file that can change. */
struct bytes backups_identity(const struct backups *backups, size_t file);
/* A client that already has a file with the same identity can skip it and supply its checksum.
 * Check with backups_may_skip before calling backups_skip. */
[[nodiscard]] bool backups_may_skip(const struct backups *backups, struct hash128 name, size_t file,
                                    struct error *why);
void backups_skip(struct backups *backups, size_t file, uint32_t checksum);

/* Completes the backup, and returns its encoded description with the checksums. The files are then
 * removed, but this call can be repeated until another backup begins. Returns false if the backup
 * is gone, or if a file was neither skipped nor read completely. */
[[nodiscard]] bool backups_finish(struct backups *backups, struct hash128 name,
                                  struct bytes *description, struct error *why);
/* Gives up the backup, so that the next upkeep removes it. */
void backups_abandon(struct backups *backups, struct hash128 name);

#endif
