/*
 * cert_files.h - a directory of certificates: ca.crt and ca.key, which sign the others, and
 * NAME.crt and NAME.key of each node and client.
 */
#ifndef CLUSTER_CERT_FILES_H
#define CLUSTER_CERT_FILES_H

#include <limits.h>

#include "tls/issue.h"

/* How long they are good for, while nobody says otherwise. */
#define CERT_AUTHORITY_DAYS 3650
#define CERT_DAYS           1825

struct cert_paths {
    char certificate[PATH_MAX];
    char key[PATH_MAX];
};

/* Of a node or client, or of the CA, which is called CERT_AUTHORITY. */
#define CERT_AUTHORITY "ca"
bool cert_files_find(const char *directory, const char *name, struct cert_paths *paths,
                     struct error *error);

/* Makes the directory, too, if need be. A CA that is there stays, and that is an error: whatever it
 * has signed would be worthless. */
bool cert_files_make_authority(const char *directory, int days, struct cert_paths *made,
                               struct error *error);
/* What makes certificates for others. tls_pair_free it in any case. */
bool cert_files_read_authority(const char *directory, struct tls_pair *authority,
                               struct error *error);
/* Signed by the directory's CA. Files that are there are replaced only if `replaces`: each at once,
 * the key first. */
bool cert_files_make(const char *directory, const char *name, const struct tls_wish *wish,
                     bool replaces, struct cert_paths *made, struct error *error);

#endif
