/*
 * manifest.h - the manifest: a small record with the node's identity and its persistent Raft state.
 * The file holds two copies, in slots of 4096 bytes.
 *
 *   offset  type  field
 *        0  u32   magic
 *        4  u32   format
 *        8  u32   crc: the CRC-32C of the slot without this field
 *       12  u32   log begun (0 or 1)
 *       16  u64   sequence
 *       24  u64   cluster id
 *       32  u64   node id
 *       40  u64   incarnation
 *       48  u64   term
 *       56  u64   voted for
 *       64  u64   state generation
 *       72  u64   snapshot index (0 if there is no snapshot)
 *       80  u64   snapshot term (0 if there is no snapshot)
 *       88  u64   index of the snapshot's configuration
 *       96  u32   length of the configuration
 *      100        the configuration, then the lineage (a u32 count and u64 node ids), then zeros
 *     4088  u64   id of the predecessor cluster (0 if none or unknown; earlier releases ignore it)
 *
 * Every format keeps the slot size and the positions of magic, format and crc, so that an older
 * program can distinguish a newer record from a damaged one. Format 1 had no snapshot and no `log
 * begun`. It is read as format 2 with zeros in those fields, and is rewritten as format 2.
 *
 * `log begun` is set when the log stores its first entry, and cleared when a snapshot is installed
 * (storage/log_store.h). While the flag is set, an empty log means that entries were lost.
 *
 * An update writes and syncs slot 0, then writes and syncs slot 1, and is acknowledged only
 * afterwards. This has three consequences:
 * - One damaged slot is harmless. The other slot holds either the last acknowledged record or the
 *   unacknowledged one after it. Even the unacknowledged record is safe to use: Raft lets a node
 *   raise its term or cast a vote without informing anyone, and a snapshot's data is durable before
 *   the manifest names it.
 * - A torn write need not be distinguished from later damage. If updates alternated between the
 *   slots, the difference would matter: falling back to the older slot could then lose a vote.
 * - Two damaged slots cannot result from a crash, so the node must not start.
 *
 * When the data directory is opened, the newest valid record is written to both slots before it is
 * used.
 */
#ifndef STORAGE_MANIFEST_H
#define STORAGE_MANIFEST_H

#include "base/bytes.h"
#include "base/error.h"
#include "base/lineage.h"
#include "storage/snapshot.h"

#define MANIFEST_FORMAT     2u
#define MANIFEST_OLD_FORMAT 1u
#define MANIFEST_SLOT_BYTES ((size_t)4096)
#define MANIFEST_BYTES      (2 * MANIFEST_SLOT_BYTES)

struct manifest {
    uint64_t sequence; /* incremented by each update */
    uint64_t cluster_id;
    /* The cluster that this one succeeds, for example after a restore. */
    uint64_t predecessor_id;
    uint64_t node_id;
    /* Identifies this data directory, so that peers can detect a replaced one. */
    uint64_t incarnation;
    uint64_t term;
    uint64_t voted_for;
    uint64_t state_generation;
    bool log_begun;
    struct snapshot snapshot;
    struct lineage lineage; /* the nodes that the state was copied from */
};

/* Replaces the contents of `slot` with the encoded manifest. */
void manifest_encode(const struct manifest *manifest, struct buffer *slot);
/* Returns true if the slot holds a valid record with a correct checksum. */
bool manifest_slot_is_valid(struct bytes slot);
/* Decodes both slots from the file's content, and returns the newest valid record in *manifest.
 * `path` is used only in error messages. */
[[nodiscard]] bool manifest_choose(struct bytes content, const char *path,
                                   struct manifest *manifest, struct error *error);

#endif
