/*
 * store.c - adds and verifies the trailer of every object, and leaves the I/O to a backend.
 *
 * The trailer is "HFA1" followed by the XXH3-128 of the object's name and content. Hashing the name
 * detects an object that is stored under the wrong name.
 */
#include <limits.h>
#include <stdlib.h>

#include "backend.h"
#include "base/codec.h"
#include "base/hash.h"

#define MAGIC 0x31414648u /* "HFA1" */

struct archive_store *archive_store_open(const char *destination, struct error *error)
{
    size_t len = strlen(destination);
    bool is_bucket = strncmp(destination, "s3://", strlen("s3://")) == 0;
    /* The length limit leaves space in a path for the object names that are appended to it. */
    if (len == 0 || len > PATH_MAX - 2 * ARCHIVE_NAME_BYTES ||
        (!is_bucket && strstr(destination, "://") != NULL)) {
        error_refuse(error, ERROR_ARGUMENT,
                     "invalid destination '%.200s': use a directory or s3://BUCKET/PREFIX",
                     destination);
        return NULL;
    }
    struct archive_store *store = memory_zalloc(sizeof *store);
    store->ops = is_bucket ? &s3_backend : &directory_backend;
    store->name = memory_strdup(destination);
    /* Remove trailing slashes, but not those of "s3://" or of the root directory. */
    size_t min_len = is_bucket ? strlen("s3://") : 1;
    while (len > min_len && store->name[len - 1] == '/') {
        store->name[--len] = '\0';
    }
    if (is_bucket && !s3_open(store, error)) {
        archive_store_close(store);
        return NULL;
    }
    return store;
}

void archive_store_close(struct archive_store *store)
{
    if (store == NULL) {
        return;
    }
    if (store->ops->close != NULL) {
        store->ops->close(store);
    }
    free(store->name);
    free(store);
}

const char *archive_store_name(const struct archive_store *store)
{
    return store->name;
}

void archive_store_cancel_on(struct archive_store *store, const atomic_bool *cancelled)
{
    store->cancelled = cancelled;
}

void archive_store_retry_reads(struct archive_store *store, archive_report_retry report,
                               void *context)
{
    store->report_retry = report;
    store->retry_context = context;
}

static bool strip_trailer(const struct archive_store *store, const char *name,
                          struct buffer *object, struct error *error)
{
    size_t len = object->len;
    /* If the object is too short for a trailer, the reader stays failed and the MAGIC check
     * fails. */
    struct reader trailer = {.failed = true};
    if (len >= ARCHIVE_TRAILER_BYTES) {
        object->len -= ARCHIVE_TRAILER_BYTES;
        trailer = reader_of(bytes_of(object->data + object->len, ARCHIVE_TRAILER_BYTES));
    }
    if (read_u32(&trailer) != MAGIC) {
        return error_refuse(error, ERROR_DAMAGED, "%s/%s is truncated or damaged (%zu bytes)",
                            store->name, name, len);
    }
    struct hash128 stored;
    stored.low = read_u64(&trailer);
    stored.high = read_u64(&trailer);
    return hash128_equal(stored, hash128_of_pair(bytes_of_string(name), buffer_bytes(object))) ||
           error_refuse(error, ERROR_DAMAGED, "%s/%s is damaged (checksum mismatch)", store->name,
                        name);
}

bool archive_store_get(struct archive_store *store, const char *name, struct buffer *content,
                       struct error *error)
{
    buffer_clear(content);
    enum backend_result result = store->ops->get(store, name, content, error);
    if (result == BACKEND_NOT_FOUND) {
        return error_refuse(error, ERROR_DAMAGED, "%s/%s is missing", store->name, name);
    }
    return result == BACKEND_OK && strip_trailer(store, name, content, error);
}

static bool replace_if_damaged(struct archive_store *store, const char *name, struct bytes object,
                               struct error *error)
{
    struct buffer existing = {0};
    bool is_intact = archive_store_get(store, name, &existing, error);
    buffer_free(&existing);
    return is_intact || (error->kind == ERROR_DAMAGED && store->ops->remove(store, name, error) &&
                         store->ops->put(store, name, object, error) != BACKEND_FAILED);
}

bool archive_store_put(struct archive_store *store, const char *name, struct bytes content,
                       struct error *error)
{
    assert(content.len <= ARCHIVE_OBJECT_BYTES - ARCHIVE_TRAILER_BYTES);
    struct hash128 hash = hash128_of_pair(bytes_of_string(name), content);
    struct buffer object = {0};
    buffer_reserve(&object, content.len + ARCHIVE_TRAILER_BYTES);
    buffer_append_bytes(&object, content);
    write_u32(&object, MAGIC);
    write_u64(&object, hash.low);
    write_u64(&object, hash.high);
    enum backend_result result = store->ops->put(store, name, buffer_bytes(&object), error);
    bool stored =
        result == BACKEND_OK ||
        (result == BACKEND_EXISTS && replace_if_damaged(store, name, buffer_bytes(&object), error));
    buffer_free(&object);
    return stored;
}

bool archive_store_remove(struct archive_store *store, const char *name, struct error *error)
{
    return store->ops->remove(store, name, error);
}

bool archive_store_list(struct archive_store *store, const char *folder, archive_visit_object visit,
                        void *context, struct error *error)
{
    return store->ops->list(store, folder, visit, context, error);
}
