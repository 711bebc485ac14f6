/*
 * cert_files.h - manages a directory of certificates. It holds the certificate authority (ca.crt
 * and ca.key), and a NAME.crt and NAME.key, signed by that CA, for each node and client.
 */
#ifndef CLUSTER_CERT_FILES_H
#define CLUSTER_CERT_FILES_H

#include <limits.h>

#include "tls/issue.h"

/* Default validity periods. */
#define CERT_AUTHORITY_DAYS 3650
#define CERT_DAYS           1825

struct cert_paths {
    char certificate[PATH_MAX];
    char key[PATH_MAX];
};

/* The base name of the CA's files. */
#define CERT_AUTHORITY "ca"
/* Computes the paths of NAME.crt and NAME.key, which need not exist. Fails if they are too long. */
[[nodiscard]] bool cert_files_paths(const char *directory, const char *name,
                                    struct cert_paths *paths, struct error *error);

/* Creates a CA, and the directory if necessary. Fails if the directory already has a CA, because
 * replacing it would invalidate every certificate that it has signed. */
[[nodiscard]] bool cert_files_make_authority(const char *directory, int days,
                                             struct cert_paths *created, struct error *error);
/* Reads the CA's certificate and key. The caller must call tls_pair_free on `authority`, even after
 * a failure. */
[[nodiscard]] bool cert_files_read_authority(const char *directory, struct tls_pair *authority,
                                             struct error *error);
/* Creates NAME.crt and NAME.key, signed by the directory's CA. Fails if either file exists,
 * unless `overwrite` is set. Each file is replaced atomically, the key first. */
[[nodiscard]] bool cert_files_make(const char *directory, const char *name,
                                   const struct tls_certificate_spec *spec, bool overwrite,
                                   struct cert_paths *created, struct error *error);

#endif
