/*
 * handles.h - a pool of handles of the client library (hf_client).
 *
 * Clients with equal options share a handle, as the threads of an order service do. The library
 * batches only calls that use the same handle. A handle is closed when its last user releases it.
 *
 * A handle's sockets belong to the network namespace of the thread that opened it, so only clients
 * on one host can share it. All functions are thread-safe, except handles_close.
 */
#ifndef JEPSEN_HANDLES_H
#define JEPSEN_HANDLES_H

#include "base/error.h"
#include "client/private.h"

struct handle_options {
    uint32_t host;
    const char *endpoints;
    uint32_t timeout_ms;
    const hf_tls *tls;  /* NULL for plaintext; must outlive the handle */
    bool resends;       /* the library also retries a command that may have been executed */
    bool ignores_hints; /* the library stays with `endpoints`, even if they are followers */
};

struct handles;

struct handles *handles_open(void);
/* Frees the pool. All handles must have been released. */
void handles_close(struct handles *handles);

/* Returns the newest handle with these options. Opens one if there is none, or if the newest is
 * `replaced`, which may be NULL. Returns NULL on error. */
hf_client *handles_take(struct handles *handles, const struct handle_options *options,
                        const hf_client *replaced, struct error *error);
void handles_release(struct handles *handles, const hf_client *library);

/* Returns the total traffic of all handles, including those that are closed. */
struct client_traffic handles_traffic(struct handles *handles);

#endif
