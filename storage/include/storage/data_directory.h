/*
 * data_directory.h - opens a node's data directory and maintains its manifest.
 *
 *   DIR/lock                  locked while the directory is open
 *   DIR/manifest              identity, term, vote, snapshot, state generation and lineage
 *   DIR/log/<number>.log      segments of the Raft log
 *   DIR/state.<generation>/   the state database, and the next generation while it is received
 *   DIR/checkpoint.<index>/   a temporary checkpoint of the state
 *   DIR/replaced-state/       an earlier state database that is kept as evidence
 *   DIR/lost-*.sst            a table that was removed from the state (state/lost_tables.h)
 *
 * The manifest names the current state generation. To install a snapshot, the node receives it as
 * the next generation, and then updates the manifest to name that generation. Opening the directory
 * removes all other generations and all checkpoints. It creates DIR if necessary, but not DIR's
 * parents.
 *
 * Threads: open and close must not overlap with other calls. All other functions may be called from
 * any thread. Manifest updates are serialized.
 *
 * Errors: opening fails if another process has locked the directory, if the directory is damaged,
 * or if it has another cluster id, node id or format. The error names the problem and the fix, and
 * the directory is left unchanged. A failed write or sync is fatal. Opening does not check the
 * incarnation, the random number that identifies the directory. The incarnation is registered in
 * the log, and the peers reject a node that has a wrong one.
 */
#ifndef STORAGE_DATA_DIRECTORY_H
#define STORAGE_DATA_DIRECTORY_H

#include "base/error.h"
#include "base/lineage.h"
#include "storage/file.h"
#include "storage/snapshot.h"

/* An empty file that exists while --restore fills the directory. */
#define DATA_RESTORE_MARKER "restoring"

struct data_directory;

struct data_directory_options {
    const struct file_system *files;
    const char *path;
    uint64_t cluster_id; /* 0 accepts any cluster, but requires an existing directory */
    uint64_t node_id;
    /* A random number that identifies this directory, as opposed to an earlier directory of the
     * same node. It is used only if the directory is new. */
    uint64_t new_incarnation;
};

/* options->path and options->files are copied. The file system's context must stay valid until the
 * directory is closed. */
struct data_directory *data_directory_open(const struct data_directory_options *options,
                                           struct error *error);
void data_directory_close(struct data_directory *directory);

/* The cluster and node that a directory belongs to. data_directory_owner reads them and the latest
 * snapshot from the manifest, which must exist, without locking or changing anything. */
struct data_owner {
    uint64_t cluster_id;
    uint64_t node_id;
    struct snapshot snapshot;
};
[[nodiscard]] bool data_directory_owner(const struct file_system *files, const char *path,
                                        struct data_owner *owner, struct error *error);

/* Returns true if data_directory_open created the manifest. */
bool data_directory_is_new(const struct data_directory *directory);
/* Returns true if the state's directory existed when the data directory was opened. */
bool data_directory_has_state(const struct data_directory *directory);
uint64_t data_directory_cluster_id(const struct data_directory *directory);
/* Returns the id of the cluster that this one replaced through a restore or --force-new-cluster.
 * Returns 0 if there is none, or if it is not known yet. */
uint64_t data_directory_predecessor(const struct data_directory *directory);
uint64_t data_directory_incarnation(const struct data_directory *directory);
uint64_t data_directory_term(const struct data_directory *directory);
uint64_t data_directory_voted_for(const struct data_directory *directory);
uint64_t data_directory_generation(const struct data_directory *directory);
/* Copies the latest snapshot. Its index is 0 if there is none. */
void data_directory_snapshot(const struct data_directory *directory, struct snapshot *snapshot);
/* Copies the state's lineage: the nodes that the state was copied from. The lineage is cleared once
 * the state has been verified. */
void data_directory_lineage(const struct data_directory *directory, struct lineage *lineage);
/* Returns true if the log has held an entry since the node was created or the last snapshot was
 * installed. */
bool data_directory_log_begun(const struct data_directory *directory);
/* The directory owns these paths. The state path is valid until the next install. The log directory
 * always exists, whereas the state database creates its own directory. */
const char *data_directory_log_path(const struct data_directory *directory);
const char *data_directory_state_path(const struct data_directory *directory);

/* Each function below updates the manifest atomically, using two writes and two syncs. The update
 * is durable when the function returns true. */

/* Stores the term and the vote (docs/internals/replication.md, rule 3). */
[[nodiscard]] bool data_directory_store_hard_state(struct data_directory *directory, uint64_t term,
                                                   uint64_t voted_for, struct error *error);
[[nodiscard]] bool data_directory_store_predecessor(struct data_directory *directory,
                                                    uint64_t cluster_id, struct error *error);
/* Records a snapshot of the current state. The snapshot must be newer than the previous one, and
 * the database must have flushed up to its index. The log may be trimmed afterwards. */
[[nodiscard]] bool data_directory_store_snapshot(struct data_directory *directory,
                                                 const struct snapshot *snapshot,
                                                 struct error *error);
/* Records that the log holds an entry. Call it after the first entry is durable and before that
 * entry is acknowledged. Later calls do nothing. */
[[nodiscard]] bool data_directory_begin_log(struct data_directory *directory, struct error *error);
/* Clears the lineage after the state of `generation` has been verified. Does nothing if that
 * generation has been replaced, or if the lineage is already empty. */
[[nodiscard]] bool data_directory_clear_lineage(struct data_directory *directory,
                                                uint64_t generation, struct error *error);

/* Repairs the manifest, which has two slots for its record. Writes the in-memory record to both
 * slots. The damaged slot (0 or 1) is written first, so that a crash cannot leave both damaged. The
 * in-memory record is the newest, so no vote is lost. */
[[nodiscard]] bool data_directory_repair_manifest(struct data_directory *directory,
                                                  uint64_t damaged_slot, struct error *error);

/* ---- notes ---- */

/* A note is a small, optional, checksummed file, DIR/<name>. Earlier releases ignore notes. Each
 * note may be used by one thread at a time. */
#define DATA_NOTE_MAX_BYTES (1u << 20)

/* Replaces the note atomically; it is synced when this returns true. */
[[nodiscard]] bool data_directory_store_note(const struct data_directory *directory,
                                             const char *name, struct bytes content,
                                             struct error *error);
/* Appends the note's content to `content`. *found is false if the note is missing, is damaged or
 * belongs to another directory. Returns false only if the disk fails. */
[[nodiscard]] bool data_directory_load_note(const struct data_directory *directory,
                                            const char *name, struct buffer *content, bool *found,
                                            struct error *error);

/* ---- installing a state from another node ---- */

/* Returns the path of the staging directory, where the next state generation is received. The
 * string is valid until the next install. The receiver (checkpoint.h) creates the staging
 * directory. If the staged state is never installed, the next data_directory_open removes it. */
const char *data_directory_staging_path(const struct data_directory *directory);
/*
 * Atomically makes the staged state the current one, and records its snapshot and lineage. The
 * staged files must be complete and synced, and the snapshot must be newer than the previous one.
 * The log then continues after the snapshot. The caller must keep this order:
 * 1. Wait until no append to the log is running or queued.
 * 2. Call this function.
 * 3. Call log_store_reset.
 * 4. Close the old state database, and call data_directory_remove_old.
 *
 * If the node crashes after step 2, the next start completes the remaining steps.
 */
[[nodiscard]] bool data_directory_install(struct data_directory *directory,
                                          const struct snapshot *snapshot,
                                          const struct lineage *lineage, struct error *error);
/* Makes the staged state the current one for a repair, without changing the snapshot or the log.
 * The staged state's applied index must be at least the snapshot's index. The log must hold the
 * entry at that applied index. Call data_directory_remove_old afterwards. */
[[nodiscard]] bool data_directory_replace_state(struct data_directory *directory,
                                                const struct lineage *lineage, struct error *error);
/* Removes all earlier generations. This can be slow, because a state's files are large. */
[[nodiscard]] bool data_directory_remove_old(struct data_directory *directory, struct error *error);
/* Keeps the previous generation, which must be closed, as DIR/replaced-state, in place of any that
 * was kept before. Call data_directory_remove_old afterwards. */
[[nodiscard]] bool data_directory_keep_old(struct data_directory *directory, struct error *error);
/* Measures the free disk space. If it is less than `wanted_bytes`, first deletes
 * DIR/replaced-state, which can be slow. */
[[nodiscard]] bool data_directory_make_space(struct data_directory *directory,
                                             uint64_t wanted_bytes, uint64_t *free_bytes,
                                             struct error *error);

/* ---- checkpoints for other nodes ---- */

/* Returns the path for a checkpoint at `index`. It is next to the state, because the two share
 * files through hard links. The caller frees the string and removes the checkpoint after use. The
 * next data_directory_open removes any leftover checkpoint. */
char *data_directory_checkpoint_path(const struct data_directory *directory, uint64_t index);
/* Returns the path of the single checkpoint that backups are read from. The caller frees it. */
char *data_directory_backup_path(const struct data_directory *directory);

#endif
