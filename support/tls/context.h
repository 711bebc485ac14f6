/*
 * context.h - what a context is, for the files of this folder.
 */
#ifndef TLS_CONTEXT_PRIVATE_H
#define TLS_CONTEXT_PRIVATE_H

#include <openssl/ssl.h>

#include "tls/context.h"

/* What tells one state of a file from another; all zero: there is none. */
struct file_stamp {
    uint64_t device;
    uint64_t inode;
    int64_t bytes;
    int64_t written_s;
    int64_t written_ns;
};

struct file_stamps {
    struct file_stamp certificate;
    struct file_stamp key;
    struct file_stamp authorities;
    struct file_stamp other_authorities;
};

/* The certificates of the two files of CAs; NULL if there is no such file. */
struct trust {
    STACK_OF(X509) * authorities;
    STACK_OF(X509) * other_authorities;
};

struct tls_context {
    SSL_CTX *ssl; /* never NULL once it is open */
    bool is_server;
    bool is_between_nodes;
    char *certificate;
    char *key;
    char *authorities;
    char *other_authorities;
    struct trust trust; /* as `ssl` has it */
    bool takes_unnamed;
    struct file_stamps used; /* what was taken last, or refused */
    struct file_stamps seen; /* at the last look */
    uint64_t looked_ms;
    uint32_t generation; /* tickets of an older one are not used */
};

/* For a client's contexts: the server has given a ticket (session.c). */
int keep_ticket(SSL *ssl, SSL_SESSION *ticket);

#endif
