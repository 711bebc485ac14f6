/* tls_files.c - validates the TLS settings and loads their files. See tls_files.h. */
#include "tls_files.h"

#include <stddef.h>

struct tls_context *tls_files_open(const hf_tls *tls, struct error *error)
{
    if (tls->size != sizeof(*tls)) { /* hf_tls has the same size in all releases */
        error_set(error, "tls.size is %zu; initialize it with HF_TLS", tls->size);
        return NULL;
    }
    if ((tls->certificate_file == NULL) != (tls->key_file == NULL)) {
        error_set(error, "%s is missing; a client certificate and its key must be set together",
                  tls->key_file == NULL ? "the key" : "the certificate");
        return NULL;
    }
    const struct tls_config config = {
        .certificate = tls->certificate_file,
        .key = tls->key_file,
        .authorities = tls->ca_file,
    };
    return tls_context_open(&config, error);
}
