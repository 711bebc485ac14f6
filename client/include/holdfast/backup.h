/*
 * backup.h - reading backups and the log from a single node. The rules of node.h for single-node
 * calls apply. Include holdfast.h instead; its rules for values, ownership and errors apply here
 * too.
 */
#ifndef HF_BACKUP_H
#define HF_BACKUP_H

#include "client.h"
#include "verdicts.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef struct hf_backup_file {
    const char *name;
    uint64_t size;
} hf_backup_file;

typedef struct hf_backup {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    /* with HF_OK */
    const char *backup_id;
    uint64_t node_id;
    const char *cluster_id;
    uint64_t log_index; /* the last entry in the backup */
    int64_t taken_at_ms;
    size_t file_count;
    const hf_backup_file *files;
} hf_backup;

/* Begins a backup of everything acknowledged before this call. The backup expires after one idle
 * minute. Returns HF_REFUSED if the node cannot serve a backup now. `holdfast backup` performs all
 * the steps and verifies the copy. */
HF_API HF_MUST_CHECK hf_verdict hf_begin_backup(hf_client *client, const char *endpoint,
                                                const hf_call_options *options, hf_backup **out);

typedef struct hf_backup_part {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    /* with HF_OK */
    const void *data;
    size_t size;
} hf_backup_part;

/* Reads a chunk at `offset`. `file` is an index into `files`. Read each file sequentially. Returns
 * HF_REFUSED if the backup has expired. */
HF_API HF_MUST_CHECK hf_verdict hf_read_backup(hf_client *client, const char *endpoint,
                                               const char *backup_id, uint32_t file,
                                               uint64_t offset, const hf_call_options *options,
                                               hf_backup_part **out);
/* Completes a backup after all files have been read. Returns the description to store with them. */
HF_API HF_MUST_CHECK hf_verdict hf_finish_backup(hf_client *client, const char *endpoint,
                                                 const char *backup_id,
                                                 const hf_call_options *options,
                                                 hf_backup_part **out);
/* Discards an unfinished backup. */
HF_API hf_verdict hf_abandon_backup(hf_client *client, const char *endpoint, const char *backup_id,
                                    const hf_call_options *options);

/* Equal for copies of the same immutable file. All zeros if the file can change. */
typedef struct hf_file_identity {
    uint8_t bytes[16];
} hf_file_identity;

typedef struct hf_incremental_backup {
    hf_backup backup;
    const hf_file_identity *identities; /* with HF_OK: one for each of backup.files */
} hf_incremental_backup;

typedef struct hf_skipped_file {
    uint32_t file;     /* an index into `files` */
    uint32_t checksum; /* CRC-32C of the earlier copy */
} hf_skipped_file;

/* Like hf_begin_backup. A file need not be read if an earlier backup has one with its identity. */
HF_API HF_MUST_CHECK hf_verdict hf_begin_incremental_backup(hf_client *client, const char *endpoint,
                                                            const hf_call_options *options,
                                                            hf_incremental_backup **out);
/* Like hf_finish_backup, after all files but `skipped` have been read. */
HF_API HF_MUST_CHECK hf_verdict hf_finish_incremental_backup(
    hf_client *client, const char *endpoint, const char *backup_id, const hf_skipped_file *skipped,
    size_t skipped_count, const hf_call_options *options, hf_backup_part **out);

typedef struct hf_log_entry {
    uint64_t term;
    uint32_t type;
    int64_t time_ms; /* 0 if the entry has no ledger time */
    const void *data;
    size_t size;
} hf_log_entry;

typedef struct hf_registration {
    uint64_t node_id;
    uint64_t incarnation;
} hf_registration;

typedef struct hf_ancestor {
    const char *cluster_id;
    uint64_t known_index;
    int64_t left_at_ms; /* 0 if it is not known */
} hf_ancestor;

/* The members are described in ReadLogResponse (cluster.proto). */
typedef struct hf_log {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    /* with HF_OK */
    const char *cluster_id;
    const char *predecessor_cluster_id;
    uint64_t node_id;
    uint64_t first_index;
    uint64_t applied_index;
    const char *digest;
    int64_t ledger_time_ms;
    bool age_known;
    uint64_t age_ms;
    uint64_t previous_term;
    uint32_t previous_checksum;
    size_t entry_count;
    const hf_log_entry *entries;
    size_t registration_count;
    const hf_registration *registrations;
    size_t ancestor_count;
    const hf_ancestor *ancestors;
} hf_log;

/* Asks a node not to trim its log from this index on, as far as its limits allow. */
typedef struct hf_log_hold {
    uint64_t reader_id; /* any number but 0 */
    uint64_t from_index;
} hf_log_hold;

/* Reads committed log entries from a node, beginning at `from_index`; with 0, only the node's
 * position. `hold` may be NULL. `holdfast archive` is built on this call. */
HF_API HF_MUST_CHECK hf_verdict hf_read_log(hf_client *client, const char *endpoint,
                                            uint64_t from_index, const hf_log_hold *hold,
                                            const hf_call_options *options, hf_log **out);

#ifdef __cplusplus
}
#endif

#endif
