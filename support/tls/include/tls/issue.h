/*
 * issue.h - makes certificates: a CA of one's own, and what it signs for nodes and clients. Keys
 * are on the curve P-256.
 *
 * All in PEM, appended to buffers without a closing NUL; keys are to be wiped and kept to the
 * owner. Pure but for the clock and random bytes.
 */
#ifndef TLS_ISSUE_H
#define TLS_ISSUE_H

#include <stddef.h>

#include "base/bytes.h"
#include "base/error.h"

struct tls_pair {
    struct buffer certificate;
    struct buffer key;
};

void tls_pair_free(struct tls_pair *pair); /* wipes the key */

enum tls_holder {
    TLS_AUTHORITY, /* signs others, and is signed by itself */
    TLS_NODE,      /* is connected to, and connects to other nodes */
    TLS_SERVER,    /* is connected to, and passes for no node */
    TLS_CLIENT,    /* connects */
};

struct tls_wish {
    enum tls_holder holder;
    const char *name;         /* the subject's common name, UTF-8: LIMIT_COMMON_NAME at most */
    const char *const *hosts; /* names and addresses of a node or server */
    size_t host_count;
    int days; /* that it is good for, from now on */
};

/* As X.520 has it, in characters. */
#define LIMIT_COMMON_NAME 64

/* `authority` signs it; NULL: for a TLS_AUTHORITY. False: a name that is none, or a CA that is no
 * CA. */
bool tls_issue(const struct tls_wish *wish, const struct tls_pair *authority, struct tls_pair *made,
               struct error *error);

#endif
