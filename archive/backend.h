/*
 * backend.h - the interface between store.c and each kind of destination (directory or bucket). A
 * backend treats objects as opaque bytes, and store.c handles their checksums.
 */
#ifndef ARCHIVE_BACKEND_H
#define ARCHIVE_BACKEND_H

#include "archive/store.h"

enum backend_result {
    BACKEND_OK,
    BACKEND_FAILED,    /* the error is set */
    BACKEND_NOT_FOUND, /* returned only by get */
    BACKEND_EXISTS,    /* returned only by put */
};

struct backend_ops {
    /* Creates an object. The object is durable if the result is BACKEND_OK or BACKEND_EXISTS. */
    enum backend_result (*put)(struct archive_store *store, const char *name, struct bytes object,
                               struct error *error);
    /* Reads an object into `object`, which must be empty. */
    enum backend_result (*get)(struct archive_store *store, const char *name, struct buffer *object,
                               struct error *error);
    bool (*remove)(struct archive_store *store, const char *name, struct error *error);
    bool (*list)(struct archive_store *store, const char *folder, archive_visit_object visit,
                 void *context, struct error *error);
    /* Creates the destination itself, such as the directory. May be NULL. */
    bool (*prepare)(struct archive_store *store, struct error *error);
    /* May be NULL. */
    void (*close)(struct archive_store *store);
};

struct archive_store {
    const struct backend_ops *ops;
    char *name;
    const atomic_bool *cancelled;      /* may be NULL */
    archive_report_retry report_retry; /* NULL unless extended retries are enabled */
    void *retry_context;
    struct s3 *s3; /* NULL for a directory */
};

extern const struct backend_ops directory_backend;
extern const struct backend_ops s3_backend;

/* Initializes store->s3 from store->name and the environment. */
[[nodiscard]] bool s3_open(struct archive_store *store, struct error *error);

#endif
