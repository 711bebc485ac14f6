/* tls_files.h - creates a TLS context from the application's hf_tls settings. */
#ifndef CLIENT_TLS_FILES_H
#define CLIENT_TLS_FILES_H

#include <holdfast/holdfast.h>

#include "tls/context.h"

/* Validates the settings and loads their files. Returns NULL and sets `error` if a field or a file
 * is invalid. */
struct tls_context *tls_files_open(const hf_tls *tls, struct error *error);

#endif
