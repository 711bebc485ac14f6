/*
 * visitors.c - the cache of callers. It is a direct-mapped hash table, so a new entry replaces the
 * previous one in its slot. Credentials are compared in full and in constant time.
 */
#include "visitors.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "base/hash.h"
#include "tls/secret.h"
#include "tls/subject.h"

/* ---- credentials ---- */

void shown_read(const struct rpc_call *call, struct shown *out)
{
    static const char scheme[] = "bearer ";
    const char *authorization = rpc_call_metadata(call, "authorization");
    const char *subject = rpc_call_subject(call);
    out->kind = SHOWN_NOTHING;
    out->text = bytes_of(NULL, 0);
    out->address = rpc_call_origin(call);
    if (authorization != NULL) {
        bool is_token = strncasecmp(authorization, scheme, sizeof scheme - 1) == 0;
        out->kind = is_token ? SHOWN_TOKEN : SHOWN_NONSENSE;
        out->text = bytes_trim(bytes_of_string(authorization + (is_token ? sizeof scheme - 1 : 0)));
    } else if (subject != NULL && subject_common_name(subject, out->name)) {
        out->kind = SHOWN_CERTIFICATE;
        out->text = bytes_of_string(out->name);
    }
}

/* ---- reference counting ---- */

struct visitor *visitor_keep(struct visitor *visitor)
{
    visitor->references++;
    return visitor;
}

void visitor_let_go(void *leaving)
{
    struct visitor *visitor = leaving;
    if (visitor != NULL && --visitor->references == 0) {
        hf_client_close(visitor->client);
        secret_free(&visitor->shown);
        free(visitor);
    }
}

/* ---- the table ---- */

static struct visitor **place_of(struct visitors *visitors, const struct shown *shown)
{
    struct hash128 hash = hash128_of_pair(shown->text, bytes_of_string(shown->address));
    return &visitors->known[(hash.low + shown->kind) % LIMIT_VISITORS];
}

struct visitor *visitors_find(struct visitors *visitors, const struct shown *shown)
{
    struct visitor *visitor = *place_of(visitors, shown);
    bool is_it = visitor != NULL && visitor->kind == shown->kind &&
                 strcmp(visitor->address, shown->address) == 0 &&
                 secret_equal(buffer_bytes(&visitor->shown), shown->text);
    return is_it ? visitor : NULL;
}

struct visitor *visitors_add(struct visitors *visitors, const struct shown *shown,
                             const char *token, hf_client *client, struct error *error)
{
    struct visitor **place = place_of(visitors, shown);
    hf_guest guest = HF_GUEST;
    guest.token = token;
    guest.address = shown->address[0] != '\0' ? shown->address : NULL;
    hf_client *own = hf_client_for(client, &guest);
    if (own == NULL) {
        error_set(error, "%s", hf_last_error());
        return NULL;
    }
    struct visitor *visitor = memory_zalloc(sizeof *visitor);
    visitor->references = 1; /* the table's reference */
    visitor->kind = shown->kind;
    visitor->client = own;
    buffer_append_bytes(&visitor->shown, shown->text);
    snprintf(visitor->address, sizeof visitor->address, "%s", shown->address);
    if (shown->kind == SHOWN_CERTIFICATE) {
        snprintf(visitor->name, sizeof visitor->name, "%s", shown->name);
    }
    visitor_let_go(*place);
    *place = visitor;
    return visitor;
}

void visitors_forget(struct visitors *visitors)
{
    for (size_t i = 0; i < LIMIT_VISITORS; i++) {
        visitor_let_go(visitors->known[i]);
        visitors->known[i] = NULL;
    }
}
