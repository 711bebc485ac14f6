/*
 * certificates.h - the certificates for a run with TLS. Each run has its own CA, and one
 * certificate that all nodes and clients share. The files are stored in the run's directory.
 */
#ifndef JEPSEN_CERTIFICATES_H
#define JEPSEN_CERTIFICATES_H

#include <holdfast/holdfast.h>
#include <limits.h>

#include "network.h"

struct certificates {
    char authority[PATH_MAX];
    char certificate[PATH_MAX];
    char key[PATH_MAX];
    hf_tls clients; /* settings for libholdfast, which point to the paths above */
};

/* Creates the CA and a certificate that is valid for the addresses of hosts 1 to `host_count`. */
[[nodiscard]] bool certificates_make(struct certificates *certificates, const char *directory,
                                     const struct network *network, uint32_t host_count,
                                     struct error *error);

#endif
