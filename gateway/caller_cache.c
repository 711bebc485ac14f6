/*
 * caller_cache.c - the cache of callers. It is a direct-mapped hash table, so a new entry replaces
 * the previous one in its slot. Credentials are compared in full and in constant time.
 */
#include "caller_cache.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "base/hash.h"
#include "tls/secret.h"
#include "tls/subject.h"

/* ---- credentials ---- */

void call_credentials_read(const struct rpc_call *call, struct credentials *out)
{
    static const char scheme[] = "bearer ";
    const char *authorization = rpc_call_metadata(call, "authorization");
    const char *subject = rpc_call_subject(call);
    out->kind = CREDENTIALS_NONE;
    out->text = bytes_of(NULL, 0);
    out->address = rpc_call_origin(call);
    if (authorization != NULL) {
        bool is_token = strncasecmp(authorization, scheme, sizeof scheme - 1) == 0;
        out->kind = is_token ? CREDENTIALS_TOKEN : CREDENTIALS_MALFORMED;
        size_t scheme_len = is_token ? sizeof scheme - 1 : 0;
        out->text = bytes_trim(bytes_of_string(authorization + scheme_len));
    } else if (subject != NULL && subject_common_name(subject, out->name)) {
        out->kind = CREDENTIALS_CERTIFICATE;
        out->text = bytes_of_string(out->name);
    }
}

/* ---- reference counting ---- */

struct cached_caller *cached_caller_retain(struct cached_caller *cached_caller)
{
    cached_caller->references++;
    return cached_caller;
}

void cached_caller_release(void *entry)
{
    struct cached_caller *cached_caller = entry;
    if (cached_caller != NULL && --cached_caller->references == 0) {
        hf_client_close(cached_caller->client);
        secret_free(&cached_caller->credentials);
        free(cached_caller);
    }
}

/* ---- the table ---- */

static struct cached_caller **slot_of(struct caller_cache *caller_cache,
                                      const struct credentials *credentials)
{
    struct hash128 hash = hash128_of_pair(credentials->text, bytes_of_string(credentials->address));
    return &caller_cache->slots[(hash.low + credentials->kind) % CALLER_CACHE_SLOTS];
}

struct cached_caller *caller_cache_find(struct caller_cache *caller_cache,
                                        const struct credentials *credentials)
{
    struct cached_caller *cached_caller = *slot_of(caller_cache, credentials);
    bool matches = cached_caller != NULL && cached_caller->kind == credentials->kind &&
                   strcmp(cached_caller->address, credentials->address) == 0 &&
                   secret_equal(buffer_bytes(&cached_caller->credentials), credentials->text);
    return matches ? cached_caller : NULL;
}

struct cached_caller *caller_cache_add(struct caller_cache *caller_cache,
                                       const struct credentials *credentials, const char *token,
                                       hf_client *client, struct error *error)
{
    struct cached_caller **slot = slot_of(caller_cache, credentials);
    hf_guest delegation = HF_GUEST;
    delegation.token = token;
    delegation.address = credentials->address[0] != '\0' ? credentials->address : NULL;
    hf_client *delegated_client = hf_client_for(client, &delegation);
    if (delegated_client == NULL) {
        error_set(error, "%s", hf_last_error());
        return NULL;
    }
    struct cached_caller *cached_caller = memory_zalloc(sizeof *cached_caller);
    cached_caller->references = 1; /* the table's reference */
    cached_caller->kind = credentials->kind;
    cached_caller->client = delegated_client;
    buffer_append_bytes(&cached_caller->credentials, credentials->text);
    snprintf(cached_caller->address, sizeof cached_caller->address, "%s", credentials->address);
    if (credentials->kind == CREDENTIALS_CERTIFICATE) {
        snprintf(cached_caller->name, sizeof cached_caller->name, "%s", credentials->name);
    }
    cached_caller_release(*slot);
    *slot = cached_caller;
    return cached_caller;
}

void caller_cache_clear(struct caller_cache *caller_cache)
{
    for (size_t i = 0; i < CALLER_CACHE_SLOTS; i++) {
        cached_caller_release(caller_cache->slots[i]);
        caller_cache->slots[i] = NULL;
    }
}
