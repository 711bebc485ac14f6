/* credentials.h - extracts the credential from a call, without validating it. */
#ifndef NODE_ACCESS_CREDENTIALS_H
#define NODE_ACCESS_CREDENTIALS_H

#include "base/bytes.h"
#include "base/limits.h"
#include "rpc/server.h"

/* The header in which a node passes on the name from a client's certificate when it forwards the
 * client's call. The header is trusted only if the call comes from a node. */
#define METADATA_CALLER "holdfast-caller"

/* Header with which a proxy, such as the gateway, marks a call that it makes on behalf of a client.
 * The value is that client's address. The connection's certificate then does not identify the
 * caller. Any client may send the header, because it can only reduce the sender's permissions. */
#define METADATA_FOR "holdfast-for"

/* The cookie in which the console stores its token. */
#define ACCESS_COOKIE "holdfast-token"

enum credential_kind {
    CREDENTIAL_NONE,
    CREDENTIAL_TOKEN,       /* a Holdfast token or a JWT */
    CREDENTIAL_CERTIFICATE, /* the name in a verified client certificate */
    CREDENTIAL_UNKNOWN,     /* malformed, such as an Authorization scheme other than Bearer */
};

struct credential {
    enum credential_kind kind;
    struct bytes text; /* points into the call or into `name` */
    char name[LIMIT_ID_BYTES + 1];
};

/* Reads the call's credential. The Authorization header takes precedence over the cookie. Both take
 * precedence over a client certificate, because a client might present a certificate just to
 * establish the TLS connection. */
void credential_read(const struct rpc_call *call, struct credential *out);

#endif
