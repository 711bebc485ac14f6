/*
 * tls_fixture.h - a directory with a CA and certificates of it, for tests that speak TLS.
 */
#ifndef TEST_TLS_FIXTURE_H
#define TEST_TLS_FIXTURE_H

#include "tls/issue.h"

struct tls_fixture {
    char directory[64];
    struct tls_pair authority;
};

/* ca.crt in a directory of its own. */
void tls_fixture_open(struct tls_fixture *fixture);
/* NAME.crt and NAME.key: for localhost and 127.0.0.1, if it is a node's. */
void tls_fixture_add(struct tls_fixture *fixture, const char *name, enum tls_holder holder,
                     int days);
/* A node's, for these. */
void tls_fixture_add_for(struct tls_fixture *fixture, const char *name, const char *const *hosts,
                         size_t host_count);
/* A node's that has no host, but a subject that looks like one. */
void tls_fixture_add_unnamed(struct tls_fixture *fixture, const char *name, const char *subject);
/* The path of a file in it; static, eight at a time. */
const char *tls_fixture_path(const struct tls_fixture *fixture, const char *name);
void tls_fixture_write(const struct tls_fixture *fixture, const char *name, struct bytes text);
void tls_fixture_close(struct tls_fixture *fixture);

#endif
