/*
 * backup.h - reading backups and the log from a single node. Like the calls in node.h, each call
 * makes one attempt at the given endpoint. Include holdfast.h instead; its rules for values,
 * ownership and errors apply here too.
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
    /* The remaining fields are set only with HF_OK. */
    const char *backup_id;
    uint64_t node_id;
    const char *cluster_id;
    uint64_t log_index; /* index of the last log entry in the backup */
    int64_t taken_at_ms;
    size_t file_count;
    const hf_backup_file *files;
} hf_backup;

/* Begins a backup of everything acknowledged before this call. The backup expires if it is not
 * used for a minute. Returns HF_REFUSED if the node cannot serve a backup now. `holdfast backup`
 * performs all the steps and verifies the copy. */
HF_API HF_MUST_CHECK hf_verdict hf_begin_backup(hf_client *client, const char *endpoint,
                                                const hf_call_options *options, hf_backup **out);

typedef struct hf_backup_part {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    /* The remaining fields are set only with HF_OK. */
    const void *data;
    size_t size;
} hf_backup_part;

/* Reads the chunk of a file that starts at `offset`. `file` is an index into hf_backup.files. Read
 * each file sequentially. Returns HF_REFUSED if the backup has expired. */
HF_API HF_MUST_CHECK hf_verdict hf_read_backup(hf_client *client, const char *endpoint,
                                               const char *backup_id, uint32_t file,
                                               uint64_t offset, const hf_call_options *options,
                                               hf_backup_part **out);

typedef struct hf_backup_range {
    uint32_t file;
    uint64_t offset;
    uint32_t max_bytes; /* 0 for the node's maximum; must be 0 if max_reads is 0 */
} hf_backup_range;

typedef void (*hf_backup_part_callback)(void *user, hf_backup_part *part);

/* Like hf_read_backup, but asynchronous. Up to hf_incremental_backup.max_reads calls may be in
 * flight; submit them in order. Returns 0, or a negative verdict, in which case the callback is not
 * called. */
HF_API HF_MUST_CHECK int hf_submit_read_backup(hf_client *client, const char *endpoint,
                                               const char *backup_id, const hf_backup_range *range,
                                               const hf_call_options *options,
                                               hf_backup_part_callback callback, void *user);

/* Completes a backup after all files have been read. (*out)->data is the backup's description,
 * which must be stored with the files. */
HF_API HF_MUST_CHECK hf_verdict hf_finish_backup(hf_client *client, const char *endpoint,
                                                 const char *backup_id,
                                                 const hf_call_options *options,
                                                 hf_backup_part **out);
/* Tells the node that the copy of its last finished backup has passed verification. */
HF_API hf_verdict hf_confirm_backup(hf_client *client, const char *endpoint, const char *backup_id,
                                    const hf_call_options *options);
/* Discards an unfinished backup. */
HF_API hf_verdict hf_abandon_backup(hf_client *client, const char *endpoint, const char *backup_id,
                                    const hf_call_options *options);

/* Identifies the contents of an immutable file: copies of the same file have the same identity. The
 * identity is all zeros for a file that can change. */
typedef struct hf_file_identity {
    uint8_t bytes[16];
} hf_file_identity;

typedef struct hf_incremental_backup {
    hf_backup backup;
    const hf_file_identity *identities; /* with HF_OK: one for each of backup.files */
    uint32_t max_reads; /* reads that the node accepts at once; 0 (release 0.9.0) means one */
} hf_incremental_backup;

typedef struct hf_skipped_file {
    uint32_t file;     /* an index into hf_backup.files */
    uint32_t checksum; /* CRC-32C of the earlier copy */
} hf_skipped_file;

/* Like hf_begin_backup, but also returns each file's identity. You can skip a file if an earlier
 * backup has a file with the same nonzero identity. */
HF_API HF_MUST_CHECK hf_verdict hf_begin_incremental_backup(hf_client *client, const char *endpoint,
                                                            const hf_call_options *options,
                                                            hf_incremental_backup **out);
/* Like hf_finish_backup, for an incremental backup. `skipped` lists the files that were not
 * read. */
HF_API HF_MUST_CHECK hf_verdict hf_finish_incremental_backup(
    hf_client *client, const char *endpoint, const char *backup_id, const hf_skipped_file *skipped,
    size_t skipped_count, const hf_call_options *options, hf_backup_part **out);

/* An entry of the Raft log. `data` is opaque to the client. */
typedef struct hf_log_entry {
    uint64_t term;
    uint32_t type;
    int64_t time_ms; /* 0 if the entry has no ledger time */
    const void *data;
    size_t size;
} hf_log_entry;

/* A node that is or was a member of the cluster. Its incarnation is a random number, which tells
 * apart nodes that have the same id. */
typedef struct hf_registration {
    uint64_t node_id;
    uint64_t incarnation;
} hf_registration;

/* An earlier cluster from which this one descends through a restore or recovery. */
typedef struct hf_ancestor {
    const char *cluster_id;
    /* The highest index of the ancestor's log that was known at the time of the recovery. */
    uint64_t known_index;
    int64_t left_at_ms; /* time of the recovery that replaced the ancestor; 0 if unknown */
} hf_ancestor;

/* The fields are described in ReadLogResponse (cluster.proto). */
typedef struct hf_log {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    /* The remaining fields are set only with HF_OK. */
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

/* Asks a node to keep its log entries from from_index onward, so that the reader can still fetch
 * them. The node's retention limits still apply. */
typedef struct hf_log_hold {
    uint64_t reader_id; /* any nonzero number that identifies the reader */
    uint64_t from_index;
} hf_log_hold;

/* Reads committed log entries from a node, starting at from_index. If from_index is 0, returns only
 * the node's position in the log. `hold` may be NULL. `holdfast archive` is built on this call. */
HF_API HF_MUST_CHECK hf_verdict hf_read_log(hf_client *client, const char *endpoint,
                                            uint64_t from_index, const hf_log_hold *hold,
                                            const hf_call_options *options, hf_log **out);

#ifdef __cplusplus
}
#endif

#endif
