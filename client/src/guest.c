/* guest.c - validates and stores the credentials of a delegated caller ("guest"). That is a caller
 * on whose behalf this client makes calls, as a gateway does for its users. */
#include "guest.h"

#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "rpc/client.h"
#include "tls/secret.h"
#include "tls/token.h"

/* This header marks a call as delegated, and holds the delegated caller's address. The node then
 * does not use the connection's certificate to identify the caller. */
#define METADATA_FOR "holdfast-for"

static bool check_token(const char *token, struct error *error)
{
    size_t len = strlen(token);
    if (len == 0 || len > LIMIT_TOKEN_BYTES) {
        return error_set(error, "the token has %zu characters; it must have 1 to %d", len,
                         LIMIT_TOKEN_BYTES);
    }
    return strspn(token, TOKEN_LETTERS) == len ||
           error_set(error, "the token has invalid characters; check for spaces, quotes or "
                            "line breaks");
}

char *authorization_of(const char *token, struct error *error)
{
    struct buffer text = {0};
    if (check_token(token, error)) {
        buffer_printf(&text, "Bearer %s", token);
        buffer_append(&text, "", 1); /* the terminating NUL */
    }
    return (char *)text.data; /* NULL if the token is invalid */
}

static bool check_address(const char *address, struct error *error)
{
    size_t len = strlen(address);
    bool is_printable = len >= 1 && len <= LIMIT_ADDRESS_BYTES;
    for (size_t i = 0; is_printable && i < len; i++) {
        is_printable = address[i] > ' ' && address[i] <= '~';
    }
    return is_printable ||
           error_set(error, "guest.address must be 1 to %d ASCII characters without spaces",
                     LIMIT_ADDRESS_BYTES);
}

struct guest *guest_new(const hf_guest *config, struct error *error)
{
    char *authorization = NULL;
    if (config == NULL || config->size != sizeof *config) {
        error_set(error, config == NULL ? "guest is NULL"
                                        : "guest.size is invalid; initialize it with HF_GUEST");
        return NULL;
    }
    if (config->address != NULL && !check_address(config->address, error)) {
        return NULL;
    }
    if (config->token != NULL) {
        authorization = authorization_of(config->token, error);
        if (authorization == NULL) {
            return NULL;
        }
    }
    struct guest *guest = memory_zalloc(sizeof *guest);
    atomic_init(&guest->references, 1);
    guest->authorization = authorization;
    guest->address = memory_strdup(config->address != NULL ? config->address : "-");
    return guest;
}

struct guest *guest_retain(struct guest *guest)
{
    if (guest != NULL) {
        atomic_fetch_add(&guest->references, 1);
    }
    return guest;
}

void guest_release(struct guest *guest)
{
    if (guest != NULL && atomic_fetch_sub(&guest->references, 1) == 1) {
        free(guest->authorization);
        free(guest->address);
        free(guest);
    }
}

bool guest_equal(const struct guest *a, const struct guest *b)
{
    if (a == b) {
        return true;
    }
    /* A missing token compares as empty, which no valid token is. */
    return a != NULL && b != NULL && strcmp(a->address, b->address) == 0 &&
           secret_equal(bytes_of_string(a->authorization), bytes_of_string(b->authorization));
}

size_t guest_metadata(const struct guest *guest, const char *authorization,
                      struct rpc_metadata *metadata)
{
    size_t count = 0;
    const char *credentials = guest != NULL ? guest->authorization : authorization;
    if (credentials != NULL) {
        metadata[count++] = (struct rpc_metadata){"authorization", credentials};
    }
    if (guest != NULL) {
        metadata[count++] = (struct rpc_metadata){METADATA_FOR, guest->address};
    }
    return count;
}
