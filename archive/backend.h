/*
 * backend.h - what each kind of destination provides to store.c. Objects are plain bytes here.
 */
#ifndef ARCHIVE_BACKEND_H
#define ARCHIVE_BACKEND_H

#include "archive/store.h"

enum backend_result {
    BACKEND_OK,
    BACKEND_FAILED,    /* with an error */
    BACKEND_NOT_FOUND, /* get */
    BACKEND_EXISTS,    /* put */
};

struct backend_ops {
    /* Durable when it returns BACKEND_OK or BACKEND_EXISTS. */
    enum backend_result (*put)(struct archive_store *store, const char *name, struct bytes object,
                               struct error *error);
    /* `object` is empty. */
    enum backend_result (*get)(struct archive_store *store, const char *name, struct buffer *object,
                               struct error *error);
    bool (*remove)(struct archive_store *store, const char *name, struct error *error);
    bool (*list)(struct archive_store *store, const char *folder, archive_visit_object visit,
                 void *context, struct error *error);
    /* Creates the place for the objects, if it can. May be NULL. */
    bool (*prepare)(struct archive_store *store, struct error *error);
    /* May be NULL. */
    void (*close)(struct archive_store *store);
};

struct archive_store {
    const struct backend_ops *ops;
    char *name;
    const atomic_bool *cancelled;      /* may be NULL */
    archive_report_retry report_retry; /* NULL: requests are retried only briefly */
    void *retry_context;
    struct s3 *s3; /* NULL for a directory */
};

extern const struct backend_ops directory_backend;
extern const struct backend_ops s3_backend;

/* Sets store->s3 from store->name and the environment. */
bool s3_open(struct archive_store *store, struct error *error);

#endif
