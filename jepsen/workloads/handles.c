/* handles.c - shares the handles of the client library among clients (see handles.h). */
#include "handles.h"

#include <assert.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"

struct handle {
    struct handle *older;
    struct handle_options options;
    char *endpoints; /* the storage of options.endpoints */
    hf_client *library;
    uint32_t users;
};

struct handles {
    pthread_mutex_t lock;
    struct handle *newest;
    struct client_traffic closed_traffic; /* of the handles that are closed */
};

struct handles *handles_open(void)
{
    struct handles *handles = memory_zalloc(sizeof *handles);
    pthread_mutex_init(&handles->lock, NULL);
    return handles;
}

void handles_close(struct handles *handles)
{
    assert(handles->newest == NULL);
    pthread_mutex_destroy(&handles->lock);
    free(handles);
}

static bool options_equal(const struct handle_options *a, const struct handle_options *b)
{
    return a->host == b->host && strcmp(a->endpoints, b->endpoints) == 0 &&
           a->timeout_ms == b->timeout_ms && a->tls == b->tls && a->resends == b->resends &&
           a->ignores_hints == b->ignores_hints;
}

/* Opens a handle without users. The caller must hold the lock. */
static struct handle *add_handle(struct handles *handles, const struct handle_options *options,
                                 struct error *error)
{
    hf_options library_options;
    hf_options_init(&library_options);
    library_options.endpoints = options->endpoints;
    library_options.timeout_ms = options->timeout_ms;
    library_options.no_resend = !options->resends;
    hf_client *library = hf_client_open_tls(&library_options, options->tls);
    if (library == NULL) {
        error_set(error, "%s: %s", options->endpoints, hf_last_error());
        return NULL;
    }
    hf_client_set_leader_hints(library, !options->ignores_hints);
    struct handle *handle = memory_alloc(sizeof *handle);
    *handle = (struct handle){.older = handles->newest,
                              .options = *options,
                              .endpoints = memory_strdup(options->endpoints),
                              .library = library};
    handle->options.endpoints = handle->endpoints;
    handles->newest = handle;
    return handle;
}

hf_client *handles_take(struct handles *handles, const struct handle_options *options,
                        const hf_client *replaced, struct error *error)
{
    hf_client *library = NULL;
    pthread_mutex_lock(&handles->lock);
    struct handle *handle = handles->newest;
    while (handle != NULL && !options_equal(&handle->options, options)) {
        handle = handle->older;
    }
    if (handle == NULL || handle->library == replaced) {
        handle = add_handle(handles, options, error);
    }
    if (handle != NULL) {
        handle->users++;
        library = handle->library;
    }
    pthread_mutex_unlock(&handles->lock);
    return library;
}

void handles_release(struct handles *handles, const hf_client *library)
{
    pthread_mutex_lock(&handles->lock);
    struct handle **link = &handles->newest;
    while ((*link)->library != library) {
        link = &(*link)->older;
    }
    struct handle *handle = *link;
    bool is_unused = --handle->users == 0;
    if (is_unused) {
        *link = handle->older;
        client_add_traffic(library, &handles->closed_traffic);
    }
    pthread_mutex_unlock(&handles->lock);
    /* Closing waits for the library's thread, which must not hold up the other clients. */
    if (is_unused) {
        hf_client_close(handle->library);
        free(handle->endpoints);
        free(handle);
    }
}

struct client_traffic handles_traffic(struct handles *handles)
{
    pthread_mutex_lock(&handles->lock);
    struct client_traffic traffic = handles->closed_traffic;
    for (const struct handle *handle = handles->newest; handle != NULL; handle = handle->older) {
        client_add_traffic(handle->library, &traffic);
    }
    pthread_mutex_unlock(&handles->lock);
    return traffic;
}
