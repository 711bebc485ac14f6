/* context.h - the definition of struct tls_context, private to this folder. */
#ifndef TLS_CONTEXT_PRIVATE_H
#define TLS_CONTEXT_PRIVATE_H

#include <openssl/ssl.h>

#include "tls/context.h"

/* File metadata for detecting changes. It is all zeros if there is no file. */
struct file_stamp {
    uint64_t device;
    uint64_t inode;
    int64_t bytes;
    int64_t modified_s;
    int64_t modified_ns;
};

struct file_stamps {
    struct file_stamp certificate;
    struct file_stamp key;
    struct file_stamp authorities;
    struct file_stamp other_authorities;
};

/* The certificates from the two CA files. The CAs in other_authorities cannot issue node
 * certificates. Each list is NULL if its file is not configured. */
struct trust {
    STACK_OF(X509) * authorities;
    STACK_OF(X509) * other_authorities;
};

struct tls_context {
    SSL_CTX *ssl; /* never NULL in an open context */
    bool is_server;
    bool is_between_nodes;
    /* The next four members are file paths. */
    char *certificate;
    char *key;
    char *authorities;
    char *other_authorities;
    struct trust trust; /* the CAs that are loaded into `ssl` */
    bool is_client_cert_optional;
    struct file_stamps used; /* the files as last loaded or rejected */
    struct file_stamps seen; /* the files at the last check */
    bool is_postponed;       /* the files in `used` wait for their certificate to become valid */
    uint64_t checked_ms;
    uint32_t generation; /* incremented by each reload, to invalidate older session tickets */
};

/* OpenSSL's callback for a client that has received a session ticket. Defined in session.c. */
int keep_ticket(SSL *ssl, SSL_SESSION *ticket);

#endif
