/*
 * credentials.c - reads a credential from a bearer header (RFC 6750, section 2.1), a cookie or a
 * client certificate.
 */
#include "credentials.h"

#include <strings.h>

#include "requests/forwarder.h"
#include "tls/subject.h"

static void set_token(struct credential *out, struct bytes token)
{
    out->kind = CREDENTIAL_TOKEN;
    out->text = bytes_trim(token);
}

static void set_certificate_name(struct credential *out, struct bytes name)
{
    bool fits = name.len > 0 && name.len <= LIMIT_ID_BYTES;
    out->kind = fits ? CREDENTIAL_CERTIFICATE : CREDENTIAL_UNKNOWN;
    if (fits) {
        memmove(out->name, name.data, name.len);
        out->name[name.len] = '\0';
        out->text = bytes_of(out->name, name.len);
    }
}

/* Reads the name from the client certificate. A forwarded call has the identity of the original
 * client, never that of the forwarding node. */
static void read_certificate(const struct rpc_call *call, struct credential *out)
{
    const char *subject = rpc_call_subject(call);
    bool is_forwarded = rpc_call_metadata(call, METADATA_FORWARDED) != NULL;
    if (is_forwarded) {
        const char *caller = rpc_call_metadata(call, METADATA_CALLER);
        if (caller != NULL && rpc_call_is_from_node(call)) {
            set_certificate_name(out, bytes_of_string(caller));
        }
        return;
    }
    /* METADATA_FOR marks a call from a proxy, whose certificate does not identify the client. */
    if (subject != NULL && rpc_call_metadata(call, METADATA_FOR) == NULL &&
        subject_common_name(subject, out->name)) {
        out->kind = CREDENTIAL_CERTIFICATE;
        out->text = bytes_of_string(out->name);
    }
}

void credential_read(const struct rpc_call *call, struct credential *out)
{
    static const char scheme[] = "bearer ";
    const char *authorization = rpc_call_metadata(call, "authorization");
    out->kind = CREDENTIAL_NONE;
    out->text = bytes_of(NULL, 0);
    if (authorization != NULL) {
        if (strncasecmp(authorization, scheme, sizeof scheme - 1) == 0) {
            set_token(out, bytes_of_string(authorization + sizeof scheme - 1));
        } else {
            out->kind = CREDENTIAL_UNKNOWN;
        }
        return;
    }
    struct bytes cookie = rpc_call_cookie(call, ACCESS_COOKIE);
    /* The console sets the second cookie at a logout, which must work while the node is down. */
    if (cookie.len > 0 && rpc_call_cookie(call, "holdfast-logged-out").len == 0) {
        set_token(out, cookie);
        return;
    }
    read_certificate(call, out);
}
