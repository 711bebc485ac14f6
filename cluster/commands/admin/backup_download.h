/*
 * backup_download.h - reads the files of a node's backup in order, with several parts in flight
 * (base/part_window.h). `holdfast backup` and the archiver use it, each from one thread.
 */
#ifndef CLUSTER_BACKUP_DOWNLOAD_H
#define CLUSTER_BACKUP_DOWNLOAD_H

#include <holdfast/holdfast.h>
#include <stdatomic.h>

/* The timeout of one call, and how long a call is retried after its first failure. */
constexpr uint32_t BACKUP_RETRY_MS = 15000;

/* Returns true, after a pause, if a call that ended with this verdict should be retried.
 * *until_ns must be 0 before the first attempt. */
bool backup_pause_for_retry(hf_verdict verdict, uint64_t *until_ns);

struct backup_source {
    hf_client *client;
    const char *endpoint;
    const hf_incremental_backup *backup;
    const hf_skipped_file *skipped; /* files that are not read */
    size_t skipped_count;
    const atomic_bool *is_stopping; /* ends the download with HF_CLOSED; may be nullptr */
};

struct backup_download;

/* Everything that `source` points to must outlive the download. */
struct backup_download *backup_download_open(const struct backup_source *source);
/* Returns the next part, or the failure that ends the download. Transient failures are retried. A
 * part lies within one file, and is valid until the next call. Some data must still be unread. */
const hf_backup_part *backup_download_next(struct backup_download *download);
/* Waits for the calls in flight, and frees the download. */
void backup_download_close(struct backup_download *download);

#endif
