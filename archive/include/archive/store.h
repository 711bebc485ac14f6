/*
 * store.h - the destination of an archive: named objects in a directory or an S3-compatible bucket.
 *
 * Objects are written once, atomically and durably, and are never modified. Each ends with a
 * checksum of its name and content, which is added and verified here.
 *
 * Threads: one thread at a time per store; open one for each thread. All calls block.
 * Errors: the message names the destination or the object. The kind is ERROR_ARGUMENT for an
 * invalid destination or missing credentials, ERROR_DAMAGED for a missing, truncated or modified
 * object, and ERROR_OTHER if the destination is unreachable, full, or denies access.
 */
#ifndef ARCHIVE_STORE_H
#define ARCHIVE_STORE_H

#include <stdatomic.h>

#include "base/bytes.h"
#include "base/error.h"

#define ARCHIVE_NAME_BYTES    160         /* the longest object name, including the NUL */
#define ARCHIVE_OBJECT_BYTES  (64u << 20) /* the largest object */
#define ARCHIVE_TRAILER_BYTES 20          /* the size of the checksum trailer */

struct archive_store;

/* Opens a store without accessing the destination, which is a path or s3://BUCKET[/PREFIX]. A
 * bucket is configured by the AWS_* environment variables and the credentials file. Returns NULL on
 * failure. */
struct archive_store *archive_store_open(const char *destination, struct error *error);
void archive_store_close(struct archive_store *store); /* NULL is allowed */
const char *archive_store_name(const struct archive_store *store);
/* Registers a cancellation flag. Once another thread sets *cancelled, requests to a bucket fail
 * within about a second. */
void archive_store_cancel_on(struct archive_store *store, const atomic_bool *cancelled);
/* Enables extended retries for reads from a bucket. A read is then retried for at least ten
 * minutes, instead of about a second, on throttling, server errors, timeouts and expired
 * credentials. `report` is called periodically with the latest failure. */
typedef void (*archive_report_retry)(void *context, const char *failure);
void archive_store_retry_reads(struct archive_store *store, archive_report_retry report,
                               void *context);

/* Stores an object. Succeeds without writing if an intact object with this name exists, and
 * replaces a damaged one. */
[[nodiscard]] bool archive_store_put(struct archive_store *store, const char *name,
                                     struct bytes content, struct error *error);
/* Downloads and verifies an object, replacing the contents of `content`. */
[[nodiscard]] bool archive_store_get(struct archive_store *store, const char *name,
                                     struct buffer *content, struct error *error);
/* Removes an object. Also succeeds if the object does not exist. */
[[nodiscard]] bool archive_store_remove(struct archive_store *store, const char *name,
                                        struct error *error);

struct archive_object {
    const char *name; /* the full name; valid only during the callback */
    uint64_t size;    /* including the trailer */
    int64_t written_ms;
};
/* Receives one object of a listing. To stop the listing, the callback sets `error` and returns
 * false. */
typedef bool (*archive_visit_object)(void *context, const struct archive_object *object,
                                     struct error *error);
/* Visits every object below `folder`, which is "" or ends with '/', in any order. */
[[nodiscard]] bool archive_store_list(struct archive_store *store, const char *folder,
                                      archive_visit_object visit, void *context,
                                      struct error *error);

#endif
